//! Tests for JWT access tokens.

use super::issuer::{Issuer, Key, encode, message, now};
use super::{Said, Server, Settings};
use ring::hmac;
use serde_json::{Value, json};
use threat::lock;

async fn server(issuer: &Issuer) -> Server {
    Server::with(Settings { openid: Some(issuer.settings()), ..Settings::default() }).await
}

async fn show(server: &Server, token: &str) -> Said {
    let shown = format!("Authorization: Bearer {token}");
    server.ask("GET /api/v1/me", &[&shown], &Value::Null).await
}

/// Applies `overrides` to `claims`. A null value removes the claim.
pub fn with(mut claims: Value, changed: &Value) -> Value {
    for (name, value) in changed.as_object().unwrap() {
        claims[name] = value.clone();
    }
    claims.as_object_mut().unwrap().retain(|_, value| !value.is_null());
    claims
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_counts_by_what_its_issuer_signed() {
    let (key, foreign) = (Key::ed(), Key::ed());
    let issuer = Issuer::start(vec![json!({ "kty": "new", "kid": "?" }), key.jwk("a")]);
    let (server, now, header) = (server(&issuer).await, now(), json!({ "kid": "a" }));
    for (changed, status, told) in [
        (json!({}), 200, ""),
        (json!({ "exp": now - 30 }), 200, ""),
        (json!({ "exp": now - 90 }), 401, "has ended"),
        (json!({ "nbf": now + 90 }), 401, "does not count yet"),
        (json!({ "nbf": "soon" }), 401, "no token that can be read"),
        (json!({ "aud": "other" }), 401, "its `aud` has to be watchfire"),
        (json!({ "aud": null }), 401, "no `aud`"),
        (json!({ "iss": "https://login.example.com" }), 401, "of another issuer"),
        (json!({ "exp": null }), 401, "no `exp`"),
        (json!({ "iat": null }), 401, "no `iat`"),
        (json!({ "sub": null }), 401, "no `sub`"),
        (json!({ "cnf": { "jkt": "a" } }), 401, "proof of a key"),
        (json!({ "groups": ["all"] }), 403, "in no group"),
        (json!({ "groups": null }), 403, "in no group"),
    ] {
        let claims = with(issuer.claims(), &changed);
        let said = show(&server, &key.sign(header.clone(), &claims)).await;
        assert_eq!(said.status, status, "{changed}: {said:?}");
        let detail = said.body["detail"].as_str().unwrap_or_default();
        assert!(detail.contains(told), "{changed}: {detail}");
    }
    let claims = issuer.claims();
    let said = show(&server, &key.sign(header.clone(), &claims)).await;
    let name = said.body["name"].as_str().unwrap();
    assert!(name.starts_with("ann~") && name.len() == 20, "it is no local ann: {name}");
    assert_eq!(said.body["role"], "analyst", "the first group of the settings counts");

    // Tokens that are unsigned, signed with the public key as an HMAC secret, or signed by another
    // key.
    let unsigned = format!("{}.", message(&json!({ "alg": "none", "kid": "a" }), &claims));
    let shared = message(&json!({ "alg": "HS256", "kid": "a" }), &claims);
    let secret = hmac::Key::new(hmac::HMAC_SHA256, key.public());
    let shared = format!("{shared}.{}", encode(hmac::sign(&secret, shared.as_bytes()).as_ref()));
    let own = json!({ "kid": "a", "jwk": foreign.jwk("a"), "jku": issuer.address });
    let mut changed = key.sign(header.clone(), &claims);
    changed.replace_range(changed.len() - 6..changed.len() - 2, "AAAA");
    for (token, told) in [
        (unsigned, "EdDSA, ES256 or RS256"),
        (shared, "EdDSA, ES256 or RS256"),
        ("a.b".into(), "EdDSA, ES256 or RS256"),
        (foreign.sign(own, &claims), "no key of the issuer made"),
        (changed, "no key of the issuer made"),
        (Key::ec().sign(header, &claims), "no such key"),
        (key.sign(json!({ "kid": "a", "typ": "logout+jwt" }), &claims), "no access token"),
    ] {
        let said = show(&server, &token).await;
        let detail = said.body["detail"].as_str().unwrap();
        assert!(said.status == 401 && detail.contains(told), "{told}: {said:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_keys_of_the_issuer_count_at_once_and_known_ones_while_it_is_away() {
    let (first, second) = (Key::ed(), Key::ec());
    let issuer = Issuer::start(vec![first.jwk("1")]);
    let (server, claims) = (server(&issuer).await, issuer.claims());
    let by_first = first.sign(json!({ "kid": "1", "typ": "at+jwt" }), &claims);
    let by_second = second.sign(json!({ "kid": "2" }), &claims);
    assert_eq!(show(&server, &by_first).await.status, 200);
    lock(&issuer.state).keys = vec![second.jwk("2")];
    assert_eq!(show(&server, &by_second).await.status, 200);
    assert_eq!(show(&server, &by_first).await.status, 401, "the issuer took it back");

    lock(&issuer.state).is_away = true;
    let before = lock(&issuer.state).asked;
    for _ in 0..20 {
        let unknown = Key::ed().sign(json!({ "kid": "3" }), &claims);
        assert_eq!(show(&server, &unknown).await.status, 401);
        assert_eq!(show(&server, &by_second).await.status, 200);
    }
    let asked = lock(&issuer.state).asked - before;
    assert!(asked <= 2, "strangers made it ask {asked} times");
}
