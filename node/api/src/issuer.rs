//! What the issuer says of itself, as this node last heard it: where it signs people in, and its
//! keys. It is asked anew when a token names another key, and now and then. While it is away, what
//! is known serves.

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

/// The issuer that is believed, and what it said.
pub struct Issuer {
    /// What the node is told of it.
    pub settings: OpenId,
    clock: Arc<dyn Clock>,
    asked: Rates,
    /// Codes that it exchanged for who somebody is.
    pub exchanged: Rates,
    /// One asks, for all who wait.
    asking: tokio::sync::Mutex<()>,
    said: Mutex<Said>,
}

/// What it said, and when; nothing as long as it was not heard.
#[derive(Default)]
struct Said {
    keys: Vec<Jwk>,
    about: Option<About>,
    at: Option<Duration>,
}

/// What it says of itself, by OpenID Connect Discovery.
#[derive(Clone, Deserialize)]
pub struct About {
    issuer: String,
    jwks_uri: String,
    /// Where browsers are sent.
    pub authorization_endpoint: Option<String>,
    /// Where a code is exchanged for who somebody is.
    pub token_endpoint: Option<String>,
    /// Where there may be more about somebody.
    pub userinfo_endpoint: Option<String>,
    /// How the API shows its secret there.
    #[serde(default)]
    pub token_endpoint_auth_methods_supported: Vec<String>,
}

impl Issuer {
    /// One that was not asked yet.
    pub fn new(settings: OpenId, clock: Arc<dyn Clock>) -> Arc<Self> {
        signatures::install();
        let asked = Rates::new(Arc::clone(&clock), ISSUER_PER_SECOND, ISSUER_ASKED);
        let exchanged = Rates::new(Arc::clone(&clock), CODES_PER_SECOND, CODES);
        let (asking, said) = (tokio::sync::Mutex::default(), Mutex::default());
        Arc::new(Self { settings, clock, asked, exchanged, asking, said })
    }

    /// The key that a token names, if the issuer has it for such signatures.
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

    /// What it says of itself.
    ///
    /// # Errors
    /// 503 as long as it was not heard.
    pub fn about(&self) -> Result<About, Problem> {
        lock(&self.said).about.clone().ok_or_else(|| {
            let detail = "the issuer was not reached yet: the log of this node says why";
            Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail)
        })
    }

    /// Hears it once, if it was never heard.
    pub async fn hear_first(&self) {
        if self.about().is_err() {
            self.hear(None).await;
        }
    }

    /// Hears what the issuer says if a token needs it. Only who has an unknown key waits for it.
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
            // What went wrong is in the log, and the key is still unknown.
            let _heard = heard.await.is_ok();
        }
    }

    /// Asks, unless somebody heard it since, or it was asked too often.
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
    // Keys of kinds that are not known here are no reason to do without the others.
    let keys = keys["keys"].as_array_mut().map(std::mem::take).unwrap_or_default();
    let keys = keys.into_iter().filter_map(|key: Value| from_value(key).ok()).collect();
    Ok((about, keys))
}
