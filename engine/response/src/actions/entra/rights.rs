//! Reads an application's rights from the claims of its access token.
//!
//! Graph cannot try a change without making it. Microsoft does not promise the token's format, so
//! a token that cannot be read yields no problems.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Deserialize;

/// The least permissions for disabling a user and for revoking their sessions.
const PERMISSIONS: [&str; 2] = ["User.EnableDisableAccount.All", "User.RevokeSessions.All"];

/// The permissions that include both.
const BROADER_PERMISSIONS: [&str; 2] = ["User.ReadWrite.All", "Directory.ReadWrite.All"];

/// The IDs of the directory roles that may disable any administrator: Privileged Authentication
/// Administrator and Global Administrator.
const ADMINISTRATOR_ROLES: [&str; 2] =
    ["7be44c8a-adaf-4e2a-84d6-ab2649e08a13", "62e90394-69f5-4237-9190-012177145e10"];

#[derive(Deserialize)]
struct Claims {
    #[serde(default, rename = "roles")]
    permissions: Vec<String>,
    #[serde(default, rename = "wids")]
    directory_roles: Vec<String>,
}

fn claims(token: &str) -> Option<Claims> {
    let payload = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    serde_json::from_slice(&payload).ok()
}

fn has_any(granted: &[String], wanted: &[&str]) -> bool {
    granted.iter().any(|name| wanted.contains(&name.as_str()))
}

/// Returns a problem for each right that the holder of `token` lacks.
pub fn missing(token: &str) -> Vec<String> {
    let Some(Claims { permissions, directory_roles }) = claims(token) else { return Vec::new() };

    let mut problems = Vec::new();
    for permission in PERMISSIONS {
        if !has_any(&permissions, &[permission]) && !has_any(&permissions, &BROADER_PERMISSIONS) {
            problems.push(format!("the application lacks {permission}: grant it, and consent"));
        }
    }
    if !has_any(&directory_roles, &ADMINISTRATOR_ROLES) {
        let problem = "administrators cannot be disabled: assign the role Privileged \
            Authentication Administrator to the application";
        problems.push(problem.into());
    }
    problems
}
