//! JWT access tokens ([RFC 9068](https://www.rfc-editor.org/rfc/rfc9068)), which clients may
//! present instead of an API key. They are validated as RFC 8725 recommends.

use super::issuer::Issuer;
use super::problem::Problem;
use super::signatures::TAKEN;
use admin::api_config::Group;
use admin::set;
use axum::http::StatusCode;
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::{Header, Validation, decode, decode_header};
use regions::control_log::Access;
use regions::control_log::access::Caller;
use serde_json::Value;
use threat::Text;

/// The required claims, in addition to `iat`.
const NEEDED: [&str; 4] = ["iss", "sub", "aud", "exp"];

/// The tolerated clock skew.
const SKEW: u64 = 60;

/// The claims used for a display name, in order of preference. They do not establish identity.
const NAMES: [&str; 3] = ["preferred_username", "email", "sub"];

/// The size limit for the display name, which leaves room for the suffix.
const NAME_BYTES: usize = 40;

/// The length of the identity suffix: enough hex digits to make a collision infeasible.
const MARK_DIGITS: usize = 16;

/// Returns whether a secret is a JWT. API keys and session secrets contain no dots.
pub fn is_token(shown: &str) -> bool {
    shown.contains('.')
}

/// Returns whether `name` has the suffix that marks an OIDC user.
pub fn is_marked(name: &str) -> bool {
    let mark = name.rsplit_once('~').map(|(_, mark)| mark);
    mark.is_some_and(|m| m.len() == MARK_DIGITS && m.chars().all(|c| c.is_ascii_hexdigit()))
}

/// Decodes a token's header without verifying the token.
///
/// # Errors
/// Returns 401 if the token is malformed or its algorithm is not accepted.
pub fn header(token: &str) -> Result<Header, Problem> {
    let header = decode_header(token).ok().filter(|header| TAKEN.contains(&header.alg));
    header.ok_or_else(|| refused("this is no token that is signed by EdDSA, ES256 or RS256"))
}

fn refused(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::UNAUTHORIZED, detail)
}

impl Issuer {
    /// Authenticates an access token.
    ///
    /// # Errors
    /// Returns 401 if the token is invalid, 403 if its subject has no access, and 503 until the
    /// issuer's metadata has been fetched.
    pub fn caller(&self, token: &str, access: &Access) -> Result<Caller, Problem> {
        let header = header(token)?;
        // The same keys also sign other token types, such as ID and logout tokens.
        let kind = header.typ.as_deref().unwrap_or("jwt").to_lowercase();
        if !["jwt", "at+jwt"].contains(&kind.trim_start_matches("application/")) {
            return Err(refused("this is no access token"));
        }
        let Some(audience) = &self.settings.audience else {
            return Err(refused(
                "no tokens are taken here; `audience` under [api.openid] has it so",
            ));
        };
        let claims = self.claims(token, &header, audience)?;
        if claims.get("cnf").is_some() {
            return Err(refused(
                "the token counts only with proof of a key, which is not taken here",
            ));
        }
        self.known(&claims, access)
    }

    /// Verifies a token for `audience` and returns its claims.
    ///
    /// # Errors
    /// Returns 401 if the token is invalid, and 503 until the issuer's metadata has been fetched.
    pub fn claims(&self, token: &str, header: &Header, audience: &str) -> Result<Value, Problem> {
        self.about()?;
        let key = self.key(header).ok_or_else(|| refused("the issuer has no such key"))?;
        let mut wanted = Validation::new(header.alg);
        wanted.set_issuer(&[&self.settings.issuer]);
        wanted.set_audience(&[audience]);
        wanted.set_required_spec_claims(&NEEDED);
        (wanted.leeway, wanted.validate_nbf) = (SKEW, true);
        let claims = decode::<Value>(token, &key, &wanted).map_err(|error| {
            refused(match error.kind() {
                ErrorKind::InvalidSignature => "no key of the issuer made the signature".into(),
                ErrorKind::ExpiredSignature => "the token has ended: get a new one".into(),
                ErrorKind::ImmatureSignature => {
                    "the token does not count yet: do the clocks of its issuer and this node agree?"
                        .into()
                }
                ErrorKind::InvalidIssuer => "the token is of another issuer".into(),
                ErrorKind::InvalidAudience => {
                    format!("the token is for somebody else: its `aud` has to be {audience}")
                }
                ErrorKind::MissingRequiredClaim(claim) => format!("the token has no `{claim}`"),
                _ => "this is no token that can be read".into(),
            })
        })?;
        let claims = claims.claims;
        if !claims["iat"].is_number() || claims["sub"] == "" {
            return Err(refused("the token has no `iat` or no `sub`"));
        }
        Ok(claims)
    }

    /// Maps verified claims to a caller with a role and regions.
    ///
    /// # Errors
    /// Returns 403 if the user is disabled or in no configured group.
    pub fn known(&self, claims: &Value, access: &Access) -> Result<Caller, Problem> {
        let refused = |detail: String| Problem::new(StatusCode::FORBIDDEN, detail);
        let name = self.name(claims, access);
        if access.people().get(&name).is_some_and(|person| person.locked) {
            return Err(refused(format!("an administrator keeps {name} out")));
        }
        let Some(group) = self.group(claims) else {
            let claim = &self.settings.claim;
            return Err(refused(format!("{name} is in no group that may come in, by `{claim}`")));
        };
        let regions = set(&group.regions);
        Ok(Caller { name, role: group.role, kind: None, regions })
    }

    /// Returns the local user name: a display name plus a hash of the issuer and subject. The
    /// suffix keeps OIDC users distinct from local accounts, and stable when they are renamed at
    /// the issuer.
    fn name(&self, claims: &Value, access: &Access) -> Text {
        let subject = claims["sub"].as_str().unwrap_or_default();
        let hash = blake3::hash(format!("{}\0{subject}", self.settings.issuer).as_bytes()).to_hex();
        let mark = format!("~{}", &hash[..MARK_DIGITS]);
        if let Some(name) = access.people().keys().find(|name| name.ends_with(&mark)) {
            return name.clone();
        }
        let words = NAMES.iter().find_map(|claim| claims[claim].as_str()).unwrap_or_default();
        let fits = |c: &char| c.is_alphanumeric() || "@.-_+".contains(*c);
        let words: String = words.chars().filter(fits).collect();
        format!("{}{mark}", &words[..words.floor_char_boundary(NAME_BYTES)]).into()
    }

    /// Returns the first configured group that the claims include.
    fn group(&self, claims: &Value) -> Option<&Group> {
        let claim = &self.settings.claim;
        let found = claims.get(claim).or_else(|| claims.pointer(claim))?;
        let is_in = |group: &&Group| match found {
            Value::Array(all) => all.iter().any(|one| *one == *group.name),
            // `scope` is a space-separated list, whereas a group name may contain spaces.
            Value::String(all) if claim == "scope" => all.split(' ').any(|one| one == group.name),
            one => *one == *group.name,
        };
        self.settings.groups.iter().find(is_in)
    }
}
