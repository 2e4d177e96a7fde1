//! Tests for region-scoped roles.

use super::issuer::{MockIssuer, SigningKey};
use super::{ApiConfig, TestServer};
use coordination::control_log::Command;
use coordination::roles::Role;
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread")]
async fn region_scoped_caller_cannot_grant_access() {
    let key = SigningKey::ec();
    let issuer = MockIssuer::start(vec![key.jwk("a")]);
    let mut openid = issuer.config();
    openid.groups[0].regions = vec!["eu".into()];
    let server =
        TestServer::with_config(ApiConfig { openid: Some(openid), ..ApiConfig::default() }).await;
    let add = Command::AddRegion { region: "eu".into() };
    server.api.state.control.propose(add).await.unwrap();
    let admin = server.create_key(Role::Admin).await;
    let create_key = async |key: &str, region: &str| {
        let new = json!({ "name": "a", "role": "admin", "regions": [region] });
        server.request("POST /api/v1/keys", &[key], &new).await
    };
    assert_eq!(create_key(&admin, "moon").await.status, 404);
    let created = create_key(&admin, "eu").await;
    let limited = format!("Authorization: Bearer {}", created.body["key"].as_str().unwrap());
    let me = server.request("GET /api/v1/me", &[&limited], &Value::Null).await;
    assert_eq!((&me.body["role"], &me.body["regions"]), (&json!("admin"), &json!(["eu"])));
    let response = create_key(&limited, "eu").await;
    let detail = response.body["detail"].as_str().unwrap();
    assert!(response.status == 403 && detail.contains("people:write only in eu"), "{detail}");

    let token = key.sign(json!({ "kid": "a" }), &issuer.claims());
    let header = format!("Authorization: Bearer {token}");
    let me = server.request("GET /api/v1/me", &[&header], &Value::Null).await;
    assert_eq!(me.body["regions"], json!(["eu"]), "{me:?}");
}
