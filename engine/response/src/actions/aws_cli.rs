//! Builds command lines for the `aws` CLI, and classifies its errors.

use super::IoRequest;
use crate::document::Secret;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// An integration's own access key, which replaces any credentials in the node's environment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AwsCredentials {
    pub access_key_id: String,
    pub secret_access_key: Secret,
}

impl AwsCredentials {
    fn env(&self) -> Vec<(&'static str, Secret)> {
        vec![
            ("AWS_ACCESS_KEY_ID", Secret(self.access_key_id.clone())),
            ("AWS_SECRET_ACCESS_KEY", self.secret_access_key.clone()),
            // An inherited token belongs to another key. The CLI ignores an empty one.
            ("AWS_SESSION_TOKEN", Secret::default()),
            ("AWS_SECURITY_TOKEN", Secret::default()),
        ]
    }
}

/// The settings that all calls of one actuator share.
pub(super) struct AwsCli<'a> {
    pub program: &'a [String],
    pub region: &'a str,
    pub endpoint: Option<&'a str>,
    pub credentials: Option<&'a AwsCredentials>,
}

impl AwsCli<'_> {
    /// Returns the request for a call. `mutates` says whether it changes anything.
    pub fn request(
        &self,
        service: &str,
        operation: &str,
        params: &Value,
        mutates: bool,
    ) -> IoRequest {
        let mut argv = self.program.to_vec();
        argv.push(format!("--region={}", self.region));
        if let Some(url) = self.endpoint {
            argv.push(format!("--endpoint-url={url}"));
        }

        // JSON stops the CLI from reading values as options, shorthand or `file://` references.
        argv.extend(["--output=json", service, operation, "--cli-input-json"].map(String::from));
        argv.push(params.to_string());

        let env = self.credentials.map(AwsCredentials::env).unwrap_or_default();
        IoRequest::Program { argv, env, input: String::new(), mutates }
    }
}

/// Returns the code from the CLI's `An error occurred (CODE) when calling …`.
pub(super) fn error_code(reason: &str) -> Option<&str> {
    let (_, rest) = reason.split_once("An error occurred (")?;
    rest.split(')').next()
}

/// Returns whether AWS definitively rejected the request. After a connection or server error, it
/// may still take effect.
pub(super) fn is_final(reason: &str) -> bool {
    // These prefixes of the code mean a server error; `5` stands for a bare status such as 503.
    let faults = ["Internal", "Server", "ServiceFailure", "ServiceUnavailable", "Unavailable", "5"];
    error_code(reason).is_some_and(|code| !faults.iter().any(|fault| code.starts_with(fault)))
}
