//! Tests of each user's default filter, on three nodes.

use crate::support::cluster::Cluster;
use crate::support::queries::items;
use crate::support::session::{Session, between};
use serde_json::{Value, json};

const PUT: &str = "PUT /api/v1/me/preferences";

fn save(cluster: &Cluster, user: &Session, filter: &str) -> (u16, Value) {
    cluster.settle();
    let response = user.call(cluster.port, PUT, &json!({ "default_filter": filter }));
    cluster.settle();
    response
}

/// Returns a user's filter, on which all nodes must agree.
fn saved(cluster: &Cluster, user: &Session) -> Value {
    cluster.settle();
    let [first, second, third] = [0, 1, 2]
        .map(|node| user.call(cluster.port + node, "GET /api/v1/me/preferences", &Value::Null));
    assert!(first.0 == 200 && first == second && first == third, "{first:?} {second:?} {third:?}");
    first.1["default_filter"].clone()
}

fn start_with_two_incidents() -> Cluster {
    let cluster = Cluster::start();
    cluster.attack("ws1");
    cluster.attack("db1");
    cluster.settle();
    cluster
}

#[test]
fn default_filter_applies_in_the_api_of_any_node_on_request() {
    let cluster = start_with_two_incidents();
    let ann = cluster.sign_in(0, "ann", "viewer");
    let ben = cluster.sign_in(0, "ben", "viewer");
    assert_eq!(save(&cluster, &ann, "host:db1").0, 204);

    let count = |user: &Session, query: &str| {
        let line = format!("GET /api/v1/incidents?{query}");
        items(&user.call(cluster.port + 2, &line, &Value::Null).1).count()
    };
    assert_eq!(count(&ann, "default_filter=true"), 1);
    assert_eq!(count(&ann, "default_filter=true&q="), 2);
    assert_eq!(count(&ann, ""), 2);
    assert_eq!(count(&ben, "default_filter=true"), 2);

    for invalid in ["severity>=loud", &"x".repeat(257)] {
        assert_eq!(save(&cluster, &ann, invalid).0, 422, "{invalid}");
    }
    for name in cluster.nodes.names() {
        cluster.nodes.restart(name);
        cluster.settle_all();
    }
    assert_eq!(saved(&cluster, &ann), "host:db1");
}

#[test]
fn filter_finds_an_incident_that_is_more_severe_than_its_findings() {
    let cluster = start_with_two_incidents();
    let raised = cluster.get(0, "/api/v1/incidents?q=host:db1")[0]["id"].clone();
    cluster.run(&format!("incidents severity {} critical", raised.as_str().unwrap()));
    cluster.settle();

    let ids = |query: &str| -> Vec<Value> {
        let listed = cluster.get(2, &format!("/api/v1/incidents?q={query}"));
        items(&listed).map(|incident| incident["id"].clone()).collect()
    };
    assert_eq!(ids("severity%3E%3Dhigh"), [raised]);
    assert!(ids("severity%3E%3Dhigh+host:ws1").is_empty());
    assert_eq!(ids("severity:medium").len(), 2, "the findings' own severity still matches");
    assert!(cluster.run("incidents list --search severity>=high").contains("db1"));
}

#[test]
fn api_key_cannot_reach_the_filter_of_its_namesake() {
    let cluster = Cluster::start();
    let name = cluster.get(0, "/api/v1/me")["name"].as_str().unwrap().to_owned();
    let user = cluster.sign_in(0, &name, "analyst");
    assert_eq!(save(&cluster, &user, "host:db1").0, 204);

    assert_eq!(cluster.get(0, "/api/v1/me/preferences"), json!({ "default_filter": null }));
    assert_eq!(cluster.request(0, PUT, &json!({ "default_filter": null })).0, 409);
    assert_eq!(saved(&cluster, &user), "host:db1");
}

#[test]
fn queue_opens_with_the_default_filter_until_it_is_removed() {
    let cluster = start_with_two_incidents();
    let ann = cluster.sign_in(1, "ann", "analyst");
    ann.wait_for("/incidents?q=host:db1", "Save as my default filter");

    let next = ann.submit("default-filter", &[("q", "host:db1"), ("back", "/incidents")]);
    let page = ann.get(&next).body;
    assert!(page.contains("1 open incident with this filter"), "{page}");
    assert!(page.contains("This is your default filter"), "{page}");
    assert!(!between(&page, "id=\"list\"", "</section>").contains("ws1"), "{page}");

    // The filter stays off when the last other parameter is removed.
    let page = ann.wait_for("/incidents?q=&map=on", "2 open incidents");
    assert!(page.contains("href=\"/incidents?q=\" aria-current"), "{page}");
    assert_eq!(ann.post("default-filter", &[("q", "severity>=loud")]).status, 422);

    let next = ann.submit("default-filter", &[("q", ""), ("back", "/incidents")]);
    assert!(ann.get(&next).body.contains("2 open incidents"));
    ann.submit("undo", &[("token", next.split_once("done=").unwrap().1)]);
    assert_eq!(saved(&cluster, &ann), "host:db1");
}

#[test]
fn default_filter_ends_with_its_user_or_an_erasure() {
    let cluster = Cluster::start();
    let [ann, ben, cid] = ["ann", "ben", "cid"].map(|name| cluster.sign_in(0, name, "analyst"));
    for (user, filter) in [(&ann, "user=Mallory"), (&ben, "tag:phishing"), (&cid, "user=malloryx")]
    {
        assert_eq!(save(&cluster, user, filter).0, 204);
    }

    cluster.run("privacy erase mallory --yes");
    cluster.run("privacy erase ben --yes");
    let filters = [&ann, &ben, &cid].map(|user| saved(&cluster, user));
    assert_eq!(json!(filters), json!([null, null, "user=malloryx"]));
    assert!(!cluster.get(0, "/api/v1/audit").to_string().contains("Mallory"));

    assert_eq!(cluster.request(0, "DELETE /api/v1/people/cid", &Value::Null).0, 204);
    assert_eq!(saved(&cluster, &cluster.sign_in(0, "cid", "analyst")), Value::Null);
}
