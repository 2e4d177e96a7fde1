//! Pushes risk levels as Security Event Tokens (RFC 8417, RFC 8935), following OpenID CAEP 1.0.

use crate::protocol::{
    ChannelDriver, DeliveryContext, DeliveryStep, HttpRequest, NotificationChannel, RiskChange,
    RiskChannel, SendOutcome, single_request,
};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use domain::Host;
use domain::entity::Entity;
use host::address::{EgressPolicy, url_host};
use ring::digest::{SHA256, digest};
use ring::rand::SystemRandom;
use ring::rsa::{KeyPair, PublicKeyComponents};
use ring::signature::RSA_PKCS1_SHA256;
use rustls::pki_types::PrivateKeyDer;
use rustls::pki_types::pem::PemObject as _;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

const RISK_LEVEL_CHANGE: &str =
    "https://schemas.openid.net/secevent/caep/event-type/risk-level-change";
const VERIFICATION: &str = "https://schemas.openid.net/secevent/ssf/event-type/verification";

const INVALID_KEY: &str = "the key must be an unencrypted RSA key of 2048 to 4096 bits in PEM; \
                           create one with `openssl genrsa -out caep.key 2048`";

/// A receiver of OpenID Shared Signals.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CaepChannel {
    /// URL of the receiver's push endpoint.
    #[schema(value_type = String)]
    pub url: Secret,
    /// The `iss` claim, under which the receiver knows this cluster.
    pub issuer: String,
    /// The `aud` claim.
    pub audience: String,
    /// The RSA private key in PEM.
    #[schema(value_type = String)]
    pub key: Secret,
    /// The bearer token that the endpoint requires.
    #[schema(value_type = Option<String>)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<Secret>,
}

/// Returns the subject identifier (RFC 9493) and the principal of an entity.
fn subject(entity: &Entity) -> (Value, &'static str) {
    match entity {
        Entity::User(name) if name.contains('@') => {
            (json!({ "format": "email", "email": name }), "USER")
        }
        Entity::User(name) => (json!({ "format": "opaque", "id": name }), "USER"),
        Entity::Host(Host::Ip(address)) => {
            (json!({ "format": "ip-addresses", "ip-addresses": [address] }), "DEVICE")
        }
        _ => (json!({ "format": "opaque", "id": entity.to_string() }), "DEVICE"),
    }
}

/// Returns the payload of a risk level change event.
fn risk_event(change: &RiskChange, principal: &str) -> Value {
    let RiskChange { risk, previous, .. } = change;
    // A rise, or a first report, names the first contribution to the risk.
    let reason = match risk.parts.first() {
        Some(part) if *previous < Some(risk.level()) => part.title.as_str(),
        _ => "Findings were closed or have aged",
    };

    let mut event = json!({
        "event_timestamp": risk.at.secs(),
        "initiating_entity": "system",
        "principal": principal,
        "current_level": risk.level().name().to_uppercase(),
        "risk_reason": reason,
        "reason_admin": { "en": reason },
    });
    if let Some(previous) = previous {
        event["previous_level"] = previous.name().to_uppercase().into();
    }
    event
}

/// An RSA public key as a JWK (RFC 7517).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema)]
pub struct SigningKey {
    /// The key's thumbprint (RFC 7638).
    kid: String,
    /// `RSA`.
    kty: &'static str,
    /// `RS256`.
    alg: &'static str,
    /// `sig`.
    #[serde(rename = "use")]
    usage: &'static str,
    /// The modulus.
    n: String,
    /// The exponent.
    e: String,
}

fn jwk(key: &KeyPair) -> SigningKey {
    let PublicKeyComponents::<Vec<u8>> { n, e } = key.public().into();
    let n = BASE64.encode(n);
    let e = BASE64.encode(e);
    // RFC 7638 hashes exactly these members, in this order and without whitespace.
    let canonical = format!(r#"{{"e":"{e}","kty":"RSA","n":"{n}"}}"#);
    let kid = BASE64.encode(digest(&SHA256, canonical.as_bytes()));
    SigningKey { kid, kty: "RSA", alg: "RS256", usage: "sig", n, e }
}

impl CaepChannel {
    fn key_pair(&self) -> Option<KeyPair> {
        match PrivateKeyDer::from_pem_slice(self.key.expose().as_bytes()).ok()? {
            PrivateKeyDer::Pkcs1(key) => KeyPair::from_der(key.secret_pkcs1_der()).ok(),
            PrivateKeyDer::Pkcs8(key) => KeyPair::from_pkcs8(key.secret_pkcs8_der()).ok(),
            _ => None,
        }
    }

    pub fn public_key(&self) -> Option<SigningKey> {
        self.key_pair().as_ref().map(jwk)
    }

    /// Returns the claims for a change. Without one, they are a verification event, used as a test.
    fn claims(&self, change: Option<&RiskChange>, ctx: DeliveryContext<'_>) -> Value {
        let (id, subject, events) = match change {
            None => {
                let stream = json!({ "format": "opaque", "id": self.audience });
                (format!("test-{:x}", ctx.now.micros()), stream, json!({ VERIFICATION: {} }))
            }
            Some(change) => {
                let (subject, principal) = subject(&change.risk.entity);
                let mut event = risk_event(change, principal);
                if let Some(region) = ctx.detached_region {
                    let reason = event["risk_reason"].as_str().unwrap_or_default();
                    let marked = format!("[{region} detached] {reason}");
                    event["reason_admin"]["en"] = marked.into();
                }
                (change.id.clone(), subject, json!({ RISK_LEVEL_CHANGE: event }))
            }
        };
        json!({
            "iss": self.issuer, "aud": self.audience, "iat": ctx.now.secs(), "jti": id, "txn": id,
            "sub_id": subject, "events": events,
        })
    }

    fn sign(&self, claims: &Value) -> Option<String> {
        let key = self.key_pair()?;
        let header = json!({ "alg": "RS256", "typ": "secevent+jwt", "kid": jwk(&key).kid });
        let signed = [&header, claims].map(|part| BASE64.encode(part.to_string())).join(".");

        let mut signature = vec![0; key.public().modulus_len()];
        key.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), signed.as_bytes(), &mut signature)
            .ok()?;
        Some(format!("{signed}.{}", BASE64.encode(signature)))
    }
}

impl NotificationChannel for CaepChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Risk(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        policy.check_url(self.url.expose())?;
        if !self.issuer.starts_with("https://") || self.audience.is_empty() {
            let reason = "the issuer must be an https URL, and the audience must not be empty";
            return Err(SettingsError::invalid("claims", reason));
        }
        if self.token.iter().any(|token| token.expose().contains(char::is_control)) {
            let reason = "the token contains a line break or control character";
            return Err(SettingsError::invalid("token", reason));
        }
        if self.key_pair().is_none() {
            return Err(SettingsError::invalid("key", INVALID_KEY));
        }
        Ok(())
    }

    fn destination(&self) -> String {
        url_host(self.url.expose())
    }
}

impl RiskChannel for CaepChannel {
    /// Returns the request on the first call, and the outcome once `ctx` has its response.
    fn step(&self, change: Option<&RiskChange>, ctx: DeliveryContext<'_>) -> DeliveryStep {
        let Some(token) = self.sign(&self.claims(change, ctx)) else {
            return DeliveryStep::Done(SendOutcome::Retry {
                reason: INVALID_KEY.into(),
                after_secs: None,
            });
        };
        single_request(ctx, || {
            let mut request = HttpRequest::post(self.url.expose().into(), token)
                .with_header("content-type", "application/secevent+jwt".into())
                .with_header("accept", "application/json".into());
            if let Some(bearer) = &self.token {
                request.headers.push(("authorization", format!("Bearer {}", bearer.expose())));
            }
            request
        })
    }
}
