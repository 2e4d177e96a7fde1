//! Tests that the API keys and links of a user end with their access.

use crate::support::cluster::Cluster;
use crate::support::http::http_request;
use crate::support::session::Session;
use crate::support::wait::until;
use serde_json::{Value, json};

/// An API key that a test has created.
struct Key {
    header: String,
}

impl Key {
    fn new((status, created): (u16, Value)) -> Self {
        assert_eq!(status, 201, "{created}");
        Self { header: format!("Authorization: Bearer {}", created["key"].as_str().unwrap()) }
    }

    fn call(&self, port: u16, line: &str, body: &Value) -> (u16, Value) {
        let (status, _, body) = http_request(port, line, &self.header, body).unwrap();
        (status, body)
    }

    /// Returns whether each node knows the key. A shipper's is known, but may not read.
    fn is_accepted(&self, cluster: &Cluster) -> [bool; 3] {
        [0, 1, 2].map(|node| {
            let (status, _) = self.call(cluster.port + node, "GET /api/v1/me", &Value::Null);
            status != 401
        })
    }
}

/// What the administrator ann has created.
struct Created {
    key: Key,
    /// A key that was created with `key`.
    derived: Key,
    shipper: Key,
    /// A key that she created as a guest of the tenant acme.
    in_tenant: Key,
    /// A link for another administrator, which she has created with `key`.
    link: String,
}

impl Created {
    fn by_ann(cluster: &Cluster) -> Self {
        cluster.sign_in(0, "boss", "admin");
        let ann = cluster.sign_in(0, "ann", "admin");
        cluster.run("tenants add acme");
        cluster.run("tenants grant ann --role admin acme");
        cluster.settle();

        let port = cluster.port;
        let admin = |name: &str| json!({ "name": name, "role": "admin" });
        let key = Key::new(ann.call(port, "POST /api/v1/keys", &admin("reports")));
        let derived = Key::new(key.call(port, "POST /api/v1/keys", &admin("spare")));
        let shipper = json!({ "name": "vector", "role": "shipper" });
        let shipper = Key::new(ann.call(port, "POST /api/v1/keys", &shipper));
        let in_tenant = Key::new(ann.call(port, "POST /t/acme/api/v1/keys", &admin("export")));
        let (_, invited) = key.call(port, "POST /api/v1/links", &admin("ann2"));
        cluster.settle();

        let link = invited["link"].as_str().unwrap().to_owned();
        Self { key, derived, shipper, in_tenant, link }
    }

    /// Asserts whether the keys that follow her work on all nodes. The shipper's always does.
    #[track_caller]
    fn assert_keys_work(&self, cluster: &Cluster, works: bool) {
        cluster.settle();
        let keys = [&self.key, &self.derived, &self.in_tenant, &self.shipper];
        let accepted = keys.map(|key| key.is_accepted(cluster));
        assert_eq!(accepted, [[works; 3], [works; 3], [works; 3], [true; 3]]);
    }

    fn link_works(&self, cluster: &Cluster) -> bool {
        (0..3).any(|node| Session::try_sign_in(cluster.port + node, &self.link).is_some())
    }
}

fn remove_ann(cluster: &Cluster) {
    assert_eq!(cluster.request(1, "DELETE /api/v1/people/ann", &Value::Null).0, 204);
}

#[test]
fn lock_suspends_keys_and_links_until_the_unlock() {
    let cluster = Cluster::start();
    let created = Created::by_ann(&cluster);

    let locked = cluster.run("access lock ann");

    created.assert_keys_work(&cluster, false);
    assert!(!created.link_works(&cluster));
    let state_of = |name: &str| {
        let line = locked.lines().find(|line| line.contains(name));
        line.unwrap_or_else(|| panic!("{locked}")).rsplit_once(": ").unwrap().1
    };
    let states = ["key reports", "key spare", "link ann2", "in tenant acme"].map(state_of);
    assert_eq!(states, ["suspended"; 4]);
    assert!(state_of("key vector").starts_with("still valid"), "{locked}");
    assert_eq!(cluster.run("access list").matches(", by ann, suspended").count(), 3);
    let page = cluster.sign_in(2, "boss", "admin").get("/users").body;
    assert_eq!(page.matches("Suspended").count(), 3, "{page}");
    assert!(cluster.exits_with(1, "access invite ann").contains("is locked"));

    cluster.run("access unlock ann");

    created.assert_keys_work(&cluster, true);
    assert!(created.link_works(&cluster));
}

#[test]
fn removal_revokes_keys_and_links_for_good() {
    let cluster = Cluster::start();
    let created = Created::by_ann(&cluster);

    remove_ann(&cluster);
    cluster.sign_in(0, "ann", "viewer");

    created.assert_keys_work(&cluster, false);
    assert!(!created.link_works(&cluster));
}

#[test]
fn upgrade_revokes_the_keys_of_users_who_were_removed_before() {
    const PIN: &str = "feature_level = 5\n";
    let cluster =
        Cluster::start_with(|nodes| nodes.edit_all_configs(|text| format!("{PIN}{text}")));
    let created = Created::by_ann(&cluster);
    remove_ann(&cluster);
    // Replicas of the previous release keep the keys, so all others must too.
    created.assert_keys_work(&cluster, true);

    cluster.nodes.edit_all_configs(|text| text.replace(PIN, ""));
    for (node, name) in (0..).zip(cluster.nodes.names()) {
        cluster.nodes.restart(name);
        cluster.wait_ready(node);
    }
    until("the level rises", || (created.key.is_accepted(&cluster) == [false; 3]).then_some(()));

    created.assert_keys_work(&cluster, false);
    assert!(!created.link_works(&cluster));
    assert_eq!(cluster.get(0, "/api/v1/me")["role"], "admin", "an operator's key stays");
}

#[test]
fn grant_does_not_unlock_a_guest_whom_the_tenant_has_locked() {
    let cluster = Cluster::start();
    let created = Created::by_ann(&cluster);
    cluster.run("--tenant acme access lock ann@provider");

    let refused = cluster.exits_with(1, "tenants grant ann --role analyst acme");

    assert!(refused.contains("tenant acme has locked"), "{refused}");
    cluster.settle();
    assert_eq!(created.in_tenant.is_accepted(&cluster), [false; 3]);
    assert_eq!(created.key.is_accepted(&cluster), [true; 3]);
}
