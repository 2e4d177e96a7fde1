//! Signed tokens of the issuer, which programs and people show in the place of a key: access tokens
//! by [RFC 9068](https://www.rfc-editor.org/rfc/rfc9068), checked as RFC 8725 asks for.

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

/// Claims without which a token says too little, beside the time at which it was made.
const NEEDED: [&str; 4] = ["iss", "sub", "aud", "exp"];

/// Seconds by which clocks may differ.
const SKEW: u64 = 60;

/// Claims that say who somebody is in words, the best first. They are no proof.
const NAMES: [&str; 3] = ["preferred_username", "email", "sub"];

/// Bytes of such words, which leave room for the mark in a name.
const NAME_BYTES: usize = 40;

/// Digits of a mark: nobody finds another person with the same.
const MARK_DIGITS: usize = 16;

/// Whether what was shown is a token: keys and sessions have no dots.
pub fn is_token(shown: &str) -> bool {
    shown.contains('.')
}

/// Whether a name is one that the issuer's people have here.
pub fn is_marked(name: &str) -> bool {
    let mark = name.rsplit_once('~').map(|(_, mark)| mark);
    mark.is_some_and(|m| m.len() == MARK_DIGITS && m.chars().all(|c| c.is_ascii_hexdigit()))
}

/// What a token says of itself, if it is one that could be taken.
///
/// # Errors
/// 401.
pub fn header(token: &str) -> Result<Header, Problem> {
    let header = decode_header(token).ok().filter(|header| TAKEN.contains(&header.alg));
    header.ok_or_else(|| refused("this is no token that is signed by EdDSA, ES256 or RS256"))
}

fn refused(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::UNAUTHORIZED, detail)
}

impl Issuer {
    /// Who shows a token.
    ///
    /// # Errors
    /// 401 when it does not count, 403 when whoever has it may do nothing here, 503 as long as the
    /// issuer was not heard.
    pub fn caller(&self, token: &str, access: &Access) -> Result<Caller, Problem> {
        let header = header(token)?;
        // Tokens for people's browsers, for signing out and so on are signed by the same keys.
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

    /// What the issuer says in a token for `audience`.
    ///
    /// # Errors
    /// 401 when it does not count, 503 as long as the issuer was not heard.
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

    /// Whom claims are about, and what they may do.
    ///
    /// # Errors
    /// 403 when they may do nothing, or are locked out.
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

    /// How somebody is called here: in words, with a mark of who they are to the issuer. So they
    /// are nobody else who is known here, and stay who they are under another name.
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

    /// The first group of the settings that somebody is in.
    fn group(&self, claims: &Value) -> Option<&Group> {
        let claim = &self.settings.claim;
        let found = claims.get(claim).or_else(|| claims.pointer(claim))?;
        let is_in = |group: &&Group| match found {
            Value::Array(all) => all.iter().any(|one| *one == *group.name),
            // Scopes are words in one text; the name of a group may have spaces.
            Value::String(all) if claim == "scope" => all.split(' ').any(|one| one == group.name),
            one => *one == *group.name,
        };
        self.settings.groups.iter().find(is_in)
    }
}
