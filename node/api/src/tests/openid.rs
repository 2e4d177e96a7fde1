//! Tests for OIDC sign-in.

use super::issuer::{Issuer, Key};
use super::tokens::with;
use super::{Said, Server, Settings};
use admin::api_config::OpenId;
use regions::control_log::Command;
use regions::roles::Role;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use threat::{Timestamp, lock};

/// A browser's state after the issuer has redirected it back.
struct Back {
    cookie: String,
    shown: Value,
}

struct World {
    key: Key,
    issuer: Issuer,
    server: Server,
    _secret: tempfile::NamedTempFile,
}

impl World {
    async fn start() -> Self {
        let key = Key::ed();
        let issuer = Issuer::start(vec![key.jwk("a")]);
        let secret = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(secret.path(), "a secret/\n").unwrap();
        let openid = OpenId { client_secret: Some(secret.path().into()), ..issuer.settings() };
        let server = Server::with(Settings { openid: Some(openid), ..Settings::default() }).await;
        Self { key, issuer, server, _secret: secret }
    }

    /// Starts a login and has the issuer authorize it, with `overrides` applied to the claims.
    async fn go(&self, code: &str, changed: &Value) -> Back {
        let said = self.server.ask("GET /api/v1/openid", &[], &Value::Null).await;
        assert_eq!(said.status, 303, "{said:?}");
        let line = |name: &str| said.head.lines().find_map(|line| line.strip_prefix(name)).unwrap();
        let cookie = line("set-cookie: ").split(';').next().unwrap().to_owned();
        let (at, query) = line("location: ").split_once('?').unwrap();
        assert_eq!(at, format!("{}/authorize", self.issuer.address));
        let query: BTreeMap<String, String> =
            form_urlencoded::parse(query.as_bytes()).into_owned().collect();
        let text = |name: &str| query[name].clone();
        let asked = ["response_type", "client_id", "scope", "code_challenge_method"].map(text);
        assert_eq!(asked, ["code", "page", "openid profile", "S256"]);
        let claims = with(self.issuer.claims(), &json!({ "aud": "page", "nonce": text("nonce") }));
        let token = self.key.sign(json!({ "kid": "a" }), &with(claims, changed));
        let given = (text("code_challenge"), text("redirect_uri"), token);
        lock(&self.issuer.state).codes.insert(code.into(), given);
        Back { cookie, shown: json!({ "code": code, "state": text("state") }) }
    }

    async fn end(&self, back: &Back) -> Said {
        let cookie = format!("Cookie: {}", back.cookie);
        self.server.ask("POST /api/v1/sessions", &[&cookie], &back.shown).await
    }

    /// Requests `/api/v1/me` with the session cookie set by `response`.
    async fn me(&self, said: &Said) -> Said {
        let cookies = said.head.lines().filter_map(|line| line.strip_prefix("set-cookie: "));
        let cookie = cookies.filter_map(|all| all.split(';').next()).next_back().unwrap();
        self.server.ask("GET /api/v1/me", &[&format!("Cookie: {cookie}")], &Value::Null).await
    }

    async fn put(&self, name: &str, role: Role, locked: bool) {
        let now = Timestamp::from_micros(0);
        let command = Command::PutPerson { name: name.into(), role, locked, now };
        self.server.api.shared.agreement.propose(command).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_person_signs_in_through_the_issuer_and_is_nobody_else() {
    let world = World::start().await;
    world.put("ann", Role::Admin, false).await;
    let said = world.end(&world.go("1", &json!({})).await).await;
    assert_eq!((said.status, &said.body["role"]), (201, &json!("analyst")), "{said:?}");
    let name = said.body["name"].as_str().unwrap().to_owned();
    assert!(name.starts_with("ann~"), "it is not the administrator ann: {name}");
    assert_eq!(world.me(&said).await.body["name"], name);
    let noted = world.server.api.shared.agreement.read(|log| format!("{:?}", log.audit())).unwrap();
    assert!(noted.contains(&name) && noted.contains("signed in by OpenID Connect"), "{noted}");

    // A renamed user keeps their identity. Group changes apply from the next sign-in.
    let changed = json!({ "preferred_username": "bob", "groups": ["ops"] });
    let again = world.end(&world.go("2", &changed).await).await;
    assert_eq!(again.body["name"], name);
    assert_eq!(world.me(&said).await.body["role"], "platform-operator");
    let other = world.end(&world.go("3", &json!({ "sub": "8" })).await).await;
    assert_ne!(other.body["name"], name);

    // A disabled user is also rejected when using an access token.
    world.put(&name, Role::Analyst, true).await;
    assert_eq!(world.me(&said).await.status, 401);
    assert_eq!(world.end(&world.go("4", &json!({})).await).await.status, 403);
    let token = world.key.sign(json!({ "kid": "a" }), &world.issuer.claims());
    let shown = format!("Authorization: Bearer {token}");
    assert_eq!(world.server.ask("GET /api/v1/me", &[&shown], &Value::Null).await.status, 403);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_an_issuer_sends_back_counts_once_and_where_it_was_asked_for() {
    let world = World::start().await;
    let (first, own) = (world.go("1", &json!({})).await, world.go("2", &json!({})).await);
    let elsewhere = Back { cookie: own.cookie.clone(), shown: first.shown };
    let injected = with(own.shown.clone(), &json!({ "code": "1" }));
    let injected = Back { cookie: own.cookie.clone(), shown: injected };
    for (back, told) in [(&elsewhere, "did not begin this"), (&injected, "did not take the code")] {
        let said = world.end(back).await;
        assert!(said.status == 401 && said.body["detail"].as_str().unwrap().contains(told));
    }
    assert_eq!(world.end(&own).await.status, 201);
    let said = world.end(&own).await;
    assert_eq!(said.status, 401, "a code counts once: {said:?}");
    for (changed, status) in [
        (json!({ "nonce": "other" }), 401),
        (json!({ "nonce": null }), 401),
        (json!({ "aud": "watchfire" }), 401),
        (json!({ "azp": "other" }), 401),
        (json!({ "exp": 1 }), 401),
        (json!({ "groups": [] }), 403),
    ] {
        let said = world.end(&world.go("3", &changed).await).await;
        assert_eq!(said.status, status, "{changed}: {said:?}");
    }
    let back = world.go("4", &json!({})).await;
    lock(&world.issuer.state).is_away = true;
    assert_eq!(world.end(&back).await.status, 503);
}
