//! Tests for region-scoped roles.

use super::issuer::{Issuer, Key};
use super::{Server, Settings};
use regions::control_log::Command;
use regions::roles::Role;
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread")]
async fn who_is_limited_to_regions_lets_nobody_in_and_is_told() {
    let key = Key::ec();
    let issuer = Issuer::start(vec![key.jwk("a")]);
    let mut openid = issuer.settings();
    openid.groups[0].regions = vec!["eu".into()];
    let server = Server::with(Settings { openid: Some(openid), ..Settings::default() }).await;
    let add = Command::AddRegion { region: "eu".into() };
    server.api.shared.agreement.propose(add).await.unwrap();
    let admin = server.key(Role::Admin).await;
    let make = async |key: &str, region: &str| {
        let new = json!({ "name": "a", "role": "admin", "regions": [region] });
        server.ask("POST /api/v1/keys", &[key], &new).await
    };
    assert_eq!(make(&admin, "moon").await.status, 404);
    let made = make(&admin, "eu").await;
    let limited = format!("Authorization: Bearer {}", made.body["key"].as_str().unwrap());
    let me = server.ask("GET /api/v1/me", &[&limited], &Value::Null).await;
    assert_eq!((&me.body["role"], &me.body["regions"]), (&json!("admin"), &json!(["eu"])));
    let said = make(&limited, "eu").await;
    let detail = said.body["detail"].as_str().unwrap();
    assert!(said.status == 403 && detail.contains("people:write in eu alone"), "{detail}");

    let token = key.sign(json!({ "kid": "a" }), &issuer.claims());
    let shown = format!("Authorization: Bearer {token}");
    let me = server.ask("GET /api/v1/me", &[&shown], &Value::Null).await;
    assert_eq!(me.body["regions"], json!(["eu"]), "{me:?}");
}
