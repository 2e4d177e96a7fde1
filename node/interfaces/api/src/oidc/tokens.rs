//! JWT access tokens ([RFC 9068](https://www.rfc-editor.org/rfc/rfc9068)), which clients may
//! present instead of an API key. They are validated as RFC 8725 recommends.

use super::issuer::Issuer;
use super::signatures::ACCEPTED_ALGORITHMS;
use admin::region_set;
use coordination::control_log::AccessControl;
use coordination::control_log::access::AuthenticatedCaller;
use domain::Text;
use http_server::problem::Problem;
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::{Header, Validation, decode, decode_header};
use node_config::api::GroupMapping;
use serde_json::Value;

/// The required claims, in addition to `iat`.
const REQUIRED_CLAIMS: [&str; 4] = ["iss", "sub", "aud", "exp"];

const MAX_CLOCK_SKEW_SECS: u64 = 60;

/// The claims used for a display name, in order of preference. They do not establish identity.
const NAME_CLAIMS: [&str; 3] = ["preferred_username", "email", "sub"];

/// The size limit for the display name, which leaves room for the suffix.
const MAX_NAME_BYTES: usize = 40;

/// The length of the identity suffix: enough hex digits to make a collision infeasible.
const SUFFIX_DIGITS: usize = 16;

/// Returns whether a secret is a JWT. API keys and session secrets contain no dots.
pub fn is_jwt(secret: &str) -> bool {
    secret.contains('.')
}

/// Returns whether `name` has the suffix that marks an OIDC user, as in `ann~3fa92b01c770d4e5`.
pub fn is_oidc_user(name: &str) -> bool {
    let suffix = name.rsplit_once('~').map(|(_, suffix)| suffix);
    suffix.is_some_and(|suffix| {
        suffix.len() == SUFFIX_DIGITS && suffix.chars().all(|c| c.is_ascii_hexdigit())
    })
}

/// Decodes a token's header without verifying the token.
///
/// # Errors
/// Returns 401 if the token is malformed or its algorithm is not accepted.
pub fn parse_header(token: &str) -> Result<Header, Problem> {
    let header =
        decode_header(token).ok().filter(|header| ACCEPTED_ALGORITHMS.contains(&header.alg));
    header.ok_or_else(|| Problem::unauthorized("expected a JWT signed with EdDSA, ES256 or RS256"))
}

/// Explains why a token for `audience` is invalid.
fn describe_rejection(error: &ErrorKind, audience: &str) -> String {
    match error {
        ErrorKind::InvalidSignature => "invalid token signature".into(),
        ErrorKind::ExpiredSignature => "the token has expired".into(),
        ErrorKind::ImmatureSignature => {
            "the token is not valid yet; compare the node and issuer clocks".into()
        }
        ErrorKind::InvalidIssuer => "the token is from another issuer".into(),
        ErrorKind::InvalidAudience => format!("invalid audience: `aud` must be {audience}"),
        ErrorKind::MissingRequiredClaim(claim) => format!("the token has no `{claim}`"),
        _ => "the token is malformed".into(),
    }
}

/// Explains why the token's `claim` gives the user `name` no access.
fn describe_missing_group(name: &str, claims: &Value, claim: &str) -> String {
    // Entra ID replaces the claim by a reference if it would list too many groups.
    let is_overage = claims["_claim_names"].get(claim).is_some() || claims["hasgroups"] == true;
    if is_overage {
        format!(
            "{name} is in more groups than the issuer puts into a token; assign app roles \
             and set `claim = \"roles\"`, or emit only the groups assigned to Watchfire"
        )
    } else {
        format!("{name} is in no group that has access (token claim `{claim}`)")
    }
}

impl Issuer {
    /// Authenticates an access token.
    ///
    /// # Errors
    /// Returns 401 if the token is invalid, 403 if its subject has no access, and 503 until the
    /// issuer's metadata has been fetched.
    pub fn authenticate(
        &self,
        token: &str,
        access: &AccessControl,
        tenant: Option<&str>,
    ) -> Result<AuthenticatedCaller, Problem> {
        let header = parse_header(token)?;
        // The same keys also sign other token types, such as ID and logout tokens.
        let kind = header.typ.as_deref().unwrap_or("jwt").to_lowercase();
        if !["jwt", "at+jwt"].contains(&kind.trim_start_matches("application/")) {
            return Err(Problem::unauthorized("the token is not an access token"));
        }
        let Some(audience) = &self.settings.audience else {
            return Err(Problem::unauthorized(
                "access tokens are disabled; set `audience` under [api.openid]",
            ));
        };

        let claims = self.verify(token, &header, audience)?;
        // `cnf` binds a token to a key of the client, which this API cannot check.
        if claims.get("cnf").is_some() {
            return Err(Problem::unauthorized("proof-of-possession tokens are not supported"));
        }
        self.resolve_caller(&claims, access, tenant)
    }

    /// Verifies a token for `audience` and returns its claims.
    ///
    /// # Errors
    /// Returns 401 if the token is invalid, and 503 until the issuer's metadata has been fetched.
    pub fn verify(&self, token: &str, header: &Header, audience: &str) -> Result<Value, Problem> {
        // Without the metadata there are no keys. That is a 503, not an invalid token.
        self.discovery()?;
        let unknown = "unknown signing key: the token's key is not among the OIDC issuer's keys";
        let key = self.key(header).ok_or_else(|| Problem::unauthorized(unknown))?;

        let mut validation = Validation::new(header.alg);
        validation.set_issuer(&[&self.settings.issuer]);
        validation.set_audience(&[audience]);
        validation.set_required_spec_claims(&REQUIRED_CLAIMS);
        validation.leeway = MAX_CLOCK_SKEW_SECS;
        validation.validate_nbf = true;

        let claims = decode::<Value>(token, &key, &validation)
            .map_err(|error| Problem::unauthorized(describe_rejection(error.kind(), audience)))?
            .claims;
        if !claims["iat"].is_number() || claims["sub"] == "" {
            return Err(Problem::unauthorized("the token has no `iat` or no `sub`; it needs both"));
        }
        Ok(claims)
    }

    /// Maps verified claims to a caller with a role and regions in a tenant.
    ///
    /// # Errors
    /// Returns 403 if the user is disabled or in no configured group.
    pub fn resolve_caller(
        &self,
        claims: &Value,
        access: &AccessControl,
        tenant: Option<&str>,
    ) -> Result<AuthenticatedCaller, Problem> {
        let name = self.user_name(claims, access);
        if access.users().get(&name).is_some_and(|person| person.locked) {
            return Err(Problem::forbidden(format!("user {name} is disabled")));
        }

        let Some(group) = self.find_group(claims, tenant) else {
            let detail = describe_missing_group(&name, claims, &self.settings.claim);
            return Err(Problem::forbidden(detail));
        };
        let regions = region_set(&group.regions);
        Ok(AuthenticatedCaller { name, role: group.role, kind: None, regions, site: None })
    }

    /// Returns the local user name: a display name plus a hash of the issuer and subject. The
    /// suffix keeps OIDC users distinct from local accounts, and stable when they are renamed at
    /// the issuer.
    fn user_name(&self, claims: &Value, access: &AccessControl) -> Text {
        let subject = claims["sub"].as_str().unwrap_or_default();
        let hash = blake3::hash(format!("{}\0{subject}", self.settings.issuer).as_bytes()).to_hex();
        let suffix = format!("~{}", &hash[..SUFFIX_DIGITS]);
        if let Some(name) = access.users().keys().find(|name| name.ends_with(&suffix)) {
            return name.clone();
        }

        let display_name =
            NAME_CLAIMS.iter().find_map(|claim| claims[claim].as_str()).unwrap_or_default();
        let is_allowed = |c: &char| c.is_alphanumeric() || "@.-_+".contains(*c);
        let display_name: String = display_name.chars().filter(is_allowed).collect();
        let end = display_name.floor_char_boundary(MAX_NAME_BYTES);
        format!("{}{suffix}", &display_name[..end]).into()
    }

    /// Returns the first configured group of a tenant that the claims include.
    pub fn find_group(&self, claims: &Value, tenant: Option<&str>) -> Option<&GroupMapping> {
        let claim = &self.settings.claim;
        // The setting is a claim's name, or a JSON pointer such as `/realm_access/roles`.
        let value = claims.get(claim).or_else(|| claims.pointer(claim))?;
        let is_member = |group: &&GroupMapping| match value {
            Value::Array(names) => names.iter().any(|name| *name == *group.name),
            // Scopes are a space-separated list, whereas a group name may contain spaces.
            Value::String(names) if claim == "scope" || claim == "scp" => {
                names.split(' ').any(|name| name == group.name)
            }
            name => *name == *group.name,
        };

        self.settings.groups.iter().filter(|group| group.applies_to(tenant)).find(is_member)
    }
}
