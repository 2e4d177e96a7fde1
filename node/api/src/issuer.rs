//! A cache of the OIDC issuer's discovery document and signing keys (JWKS).
//!
//! The cache is refreshed when a token names an unknown key or the keys are stale. Cached data
//! stays in use while the issuer is unreachable.

use super::limits::{CODES, CODES_PER_SECOND, ISSUER_ASKED, ISSUER_PER_SECOND, KEYS_FRESH};
use super::problem::Problem;
use super::rates::Rates;
use super::signatures;
use crate::adapters::issuer::get;
use actors::ports::{Clock, Threads};
use admin::api_config::OpenId;
use axum::http::StatusCode;
use host::http::{is_local, is_safe};
use jsonwebtoken::jwk::{Jwk, PublicKeyUse};
use jsonwebtoken::{DecodingKey, Header};
use serde::Deserialize;
use serde_json::{Value, from_value};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use threat::lock;

/// The trusted OIDC issuer and its cached metadata.
pub struct Issuer {
    pub settings: OpenId,
    clock: Arc<dyn Clock>,
    asked: Rates,
    /// Rate limit on authorization code exchanges.
    pub exchanged: Rates,
    /// Lets one task refresh on behalf of all waiters.
    asking: tokio::sync::Mutex<()>,
    said: Mutex<Said>,
}

/// The result of the last successful fetch; empty before the first.
#[derive(Default)]
struct Said {
    keys: Vec<Jwk>,
    about: Option<About>,
    at: Option<Duration>,
}

/// The issuer's OpenID Connect Discovery document.
#[derive(Clone, Deserialize)]
pub struct About {
    issuer: String,
    jwks_uri: String,
    /// The endpoint that browsers are redirected to.
    pub authorization_endpoint: Option<String>,
    /// The endpoint that exchanges an authorization code for tokens.
    pub token_endpoint: Option<String>,
    /// The endpoint that may return further claims about a user.
    pub userinfo_endpoint: Option<String>,
    /// The client authentication methods that the token endpoint accepts.
    #[serde(default)]
    pub token_endpoint_auth_methods_supported: Vec<String>,
}

impl Issuer {
    pub fn new(settings: OpenId, clock: Arc<dyn Clock>) -> Arc<Self> {
        signatures::install();
        let asked = Rates::new(Arc::clone(&clock), ISSUER_PER_SECOND, ISSUER_ASKED);
        let exchanged = Rates::new(Arc::clone(&clock), CODES_PER_SECOND, CODES);
        let (asking, said) = (tokio::sync::Mutex::default(), Mutex::default());
        Arc::new(Self { settings, clock, asked, exchanged, asking, said })
    }

    /// Returns the signing key named by a token's header, if the issuer has one for that algorithm.
    pub fn key(&self, header: &Header) -> Option<DecodingKey> {
        let fits = |key: &&Jwk| {
            let (common, is_for_secrets) = (&key.common, Some(PublicKeyUse::Encryption));
            let algorithm = common.key_algorithm.is_none_or(|is| is == header.alg.into());
            common.key_id == header.kid && common.public_key_use != is_for_secrets && algorithm
        };
        let said = lock(&self.said);
        let keys = said.keys.iter().filter(fits).filter_map(|key| DecodingKey::from_jwk(key).ok());
        keys.into_iter().find(|key| key.family() == header.alg.family())
    }

    /// Returns the cached discovery document.
    ///
    /// # Errors
    /// Returns 503 until the first successful fetch.
    pub fn about(&self) -> Result<About, Problem> {
        lock(&self.said).about.clone().ok_or_else(|| {
            let detail = "the issuer was not reached yet: the log of this node says why";
            Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail)
        })
    }

    /// Fetches the metadata unless it is already cached.
    pub async fn hear_first(&self) {
        if self.about().is_err() {
            self.hear(None).await;
        }
    }

    /// Refreshes the cache if the token's key is unknown or the keys are stale. Waits for the
    /// refresh only if the key is unknown.
    pub async fn hear_for(self: &Arc<Self>, header: &Header) {
        let before = lock(&self.said).at;
        let is_old = before.is_none_or(|at| self.clock.now() >= at + KEYS_FRESH);
        let lacks = self.key(header).is_none();
        if !lacks && !is_old {
            return;
        }
        let issuer = Arc::clone(self);
        let heard = tokio::spawn(async move { issuer.hear(before).await });
        if lacks {
            // A failure has been logged and leaves the key unknown.
            let _heard = heard.await.is_ok();
        }
    }

    /// Fetches the metadata, unless another task has done so since `before` or the rate limit is
    /// reached.
    async fn hear(&self, before: Option<Duration>) {
        let _one = self.asking.lock().await;
        if lock(&self.said).at != before || self.asked.take("").is_err() {
            return;
        }
        let settings = self.settings.clone();
        let said = Threads::default().wait(move || ask(&settings)).await;
        match said.unwrap_or_else(|error| Err(error.to_string())) {
            Ok((about, keys)) => {
                let at = Some(self.clock.now());
                *lock(&self.said) = Said { keys, about: Some(about), at };
            }
            Err(error) => tracing::warn!("issuer {}: {error}", self.settings.issuer),
        }
    }
}

fn ask(settings: &OpenId) -> Result<(About, Vec<Jwk>), String> {
    let issuer = &settings.issuer;
    let at = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
    let about = get(&at, None).map_err(|error| format!("{at}: {error}"))?;
    let about: About = from_value(about).map_err(|error| format!("{at}: {error}"))?;
    if about.issuer != *issuer {
        return Err(format!("it calls itself {:?}: `issuer` has to be the same", about.issuer));
    }
    let About { jwks_uri, authorization_endpoint, token_endpoint, userinfo_endpoint, .. } = &about;
    let others = [authorization_endpoint, token_endpoint, userinfo_endpoint].into_iter().flatten();
    for at in others.chain([jwks_uri]) {
        if !is_safe(at) || is_local(at) && !is_local(issuer) {
            return Err(format!("it names {at:?}, which is not https"));
        }
    }
    let at = jwks_uri;
    let mut keys = get(at, None).map_err(|error| format!("{at}: {error}"))?;
    // Skip keys of unsupported types instead of rejecting the whole set.
    let keys = keys["keys"].as_array_mut().map(std::mem::take).unwrap_or_default();
    let keys = keys.into_iter().filter_map(|key: Value| from_value(key).ok()).collect();
    Ok((about, keys))
}
