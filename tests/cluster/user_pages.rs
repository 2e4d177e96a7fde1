//! Tests of the Users page on three nodes, through its forms and without script.

use crate::support::cluster::Cluster;
use crate::support::http::http_request;
use crate::support::queries::items;
use crate::support::session::{self, Session, between};
use serde_json::Value;

fn assert_hidden(cluster: &Cluster, admin: &Session, secret: &str) {
    let audit = cluster.get(0, "/api/v1/audit").to_string();
    assert!(audit.contains("POST /api/v1/"), "{audit}");
    for text in [admin.get("/users").body, admin.get("/audit").body, audit] {
        assert!(!text.contains(secret), "{text}");
    }
}

#[test]
fn invited_user_signs_in_until_locked_or_removed() {
    let cluster = Cluster::start();
    let admin = Session::admin(&cluster);
    admin.wait_for("/users", "Invite a user");
    let name = "<b>ann/1";
    let invite = [("act", "invite"), ("name", name), ("role", "analyst"), ("region", "us")];
    let link = admin.post("user", &invite).secret().to_owned();
    assert!(link.starts_with("http://node/sign-in#wfl_"), "{link}");
    let page = admin.wait_for("/users", "&lt;b&gt;ann/1");
    assert!(between(&page, "id=\"invitations\"", "</section>").contains("<td>us</td>"), "{page}");
    assert_hidden(&cluster, &admin, link.split_once('#').unwrap().1);

    let ann = Session::sign_in(cluster.port + 1, &link);
    assert!(Session::try_sign_in(cluster.port + 2, &link).is_none(), "a link works once");
    let page = ann.wait_for("/users", "<td>analyst</td><td>us</td>");
    assert!(page.contains("cannot change users") && !page.contains("/do/user"), "{page}");
    let promote = [("act", "set"), ("user", name), ("role", "responder"), ("back", "/users#users")];
    assert_eq!(ann.post("user", &promote).status, 403);

    admin.wait_for("/users", "2 users");
    assert!(admin.post("user", &invite).body.contains("already exists"));
    let next = admin.submit("user", &promote);
    assert!(next.starts_with("/users?done=") && next.ends_with("#users"), "{next}");
    assert!(admin.get(next.trim_end_matches("#users")).body.contains("ann/1 saved"));
    ann.wait_for("/users", "<td>responder</td><td>all regions</td>");

    for act in ["set", "lock", "remove"] {
        let reply = admin.post("user", &[("act", act), ("user", "admin"), ("role", "viewer")]);
        assert!(reply.status == 409 && reply.body.contains("only administrator"), "{reply:?}");
    }
    admin.submit("user", &[("act", "lock"), ("user", name)]);
    ann.wait_until_signed_out();
    admin.wait_for("/users", "Locked");
    admin.submit("user", &[("act", "set"), ("user", name), ("role", "viewer")]);
    admin.wait_for("/users", "<td>viewer</td><td>all regions</td><td><b class=\"bad\">Locked");
    admin.submit("user", &[("act", "unlock"), ("user", name)]);
    cluster.settle();
    ann.wait_until_signed_out();
    let ann = Session::sign_in(cluster.port + 1, &session::invite(cluster.dir(), name, "viewer"));
    ann.wait_for("/me", "read-only access");
    admin.submit("user", &[("act", "remove"), ("user", name)]);
    ann.wait_until_signed_out();

    let reply = admin.post("user", &[("act", "invite"), ("name", "ben"), ("role", "admin")]);
    let page = admin.wait_for("/users", "<b>ben</b>");
    let id = between(&page, "<b>ben</b> <code class=\"soft\">", "<");
    admin.submit("user", &[("act", "revoke"), ("id", id)]);
    assert!(Session::try_sign_in(cluster.port, reply.secret()).is_none());
}

#[test]
fn created_key_works_until_revoked() {
    let cluster = Cluster::start();
    let admin = Session::admin(&cluster);
    admin.wait_for("/users", "Create an API key");
    let create = |role, days| {
        admin.post("user", &[("act", "key"), ("name", "report"), ("role", role), ("days", days)])
    };
    assert!(create("viewer", "0").body.contains("days must be between"));
    let key = create("viewer", "30").secret().to_owned();
    let status = |key: &str, line: &str| {
        let auth = format!("Authorization: Bearer {key}");
        http_request(cluster.port + 2, line, &auth, &Value::Null).unwrap().0
    };
    cluster.settle();
    assert_eq!(status(&key, "GET /users"), 200);
    assert_eq!(status(&key, "DELETE /api/v1/people/admin"), 403);
    let page = admin.wait_for("/users", "<b>report</b>");
    assert_hidden(&cluster, &admin, &key);

    let id = between(&page, "<b>report</b> <code class=\"soft\">", "<");
    admin.submit("user", &[("act", "revoke"), ("id", id)]);
    cluster.settle();
    assert_eq!(status(&key, "GET /api/v1/me"), 401);
    assert!(items(&cluster.get(2, "/api/v1/keys")).all(|key| key["name"] != "report"));

    let key = create("shipper", "30").secret().to_owned();
    cluster.settle();
    assert_eq!(status(&key, "GET /users"), 403);
}

#[test]
fn pseudonyms_page_lets_its_forms_send_their_origin() {
    let cluster = Cluster::start();
    cluster.run("privacy pseudonyms viewer");
    let admin = Session::admin(&cluster);
    admin.wait_for("/pseudonyms", "Sign out");
    assert_eq!(admin.get("/pseudonyms").header("referrer-policy"), "same-origin");
}

#[test]
fn sign_out_without_a_quorum_reports_its_failure() {
    let cluster = Cluster::start();
    let admin = Session::admin(&cluster);
    let ann = cluster.sign_in(0, "ann", "analyst");
    assert_eq!(ann.submit("sign-out", &[]), "/sign-in");
    cluster.nodes.kill("us-1");
    cluster.nodes.kill("ap-1");

    let reply = admin.post("sign-out", &[]);

    assert!(reply.status == 503 && reply.body.contains("still signed in"), "{reply:?}");
}
