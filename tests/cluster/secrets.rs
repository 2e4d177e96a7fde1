//! Tests that secrets are readable neither on a node's disk nor by a viewer.

use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::files::{decrypt, master_keys};
use crate::support::nodes::Layout;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

const PASSWORD: &str = "correct horse battery";

/// The start of a password's hash. The keys of second factors are stored beside it.
const PASSWORD_HASH: &str = "$argon2id$";
const OWN_SECRET: &str = "zq-hook-4711";
const TENANT_SECRET: &str = "zq-hook-4712";
const SECRETS: [&str; 3] = [PASSWORD_HASH, OWN_SECRET, TENANT_SECRET];

fn files(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

/// Returns the secrets that can be read in a directory without a key.
fn readable(dir: &Path) -> BTreeSet<&'static str> {
    let mut found = BTreeSet::new();
    for file in files(dir) {
        let bytes = fs::read(file).unwrap();
        let text = String::from_utf8_lossy(&bytes);
        found.extend(SECRETS.into_iter().filter(|secret| text.contains(secret)));
    }
    found
}

/// Returns a short playbook that calls a webhook with a secret path.
fn playbook(secret: &str) -> Value {
    let id = |kind: &str| format!("{kind}--0b7f0c56-5a0c-4d0e-8c3d-000000000001");
    json!({
        "type": "playbook", "spec_version": "cacao-2.0", "id": id("playbook"), "name": "page",
        "created_by": id("identity"), "workflow_start": id("start"),
        "created": "2026-01-05T08:00:00.000Z", "modified": "2026-01-05T08:00:00.000Z",
        "workflow": {
            id("start"): { "type": "start", "on_completion": id("action") },
            id("action"): {
                "type": "action", "agent": id("http-api"), "on_completion": id("end"),
                "commands": [{ "type": "http-api", "command": "POST /page HTTP/1.1" }],
            },
            id("end"): { "type": "end" },
        },
        "agent_definitions": { id("http-api"): {
            "type": "http-api", "name": "pager",
            "address": { "url": [format!("https://pager.example.com/{secret}")] },
        }},
    })
}

fn store_secrets(cluster: &Cluster) {
    let ann = cluster.sign_in(0, "ann", "responder");
    ann.submit("password", &[("password", PASSWORD), ("again", PASSWORD)]);
    let (status, body) = cluster.request(0, "POST /api/v1/playbooks", &playbook(OWN_SECRET));
    assert!(status < 300, "{body}");

    cluster.run("tenants add acme");
    fs::write(cluster.dir().join("playbook.json"), playbook(TENANT_SECRET).to_string()).unwrap();
    cluster.run("--tenant acme playbook publish playbook.json");
    cluster.settle();
}

/// Turns a stopped node into one that has never had a master key.
fn remove_vault(data: &Path) {
    let keys = master_keys(data);
    for file in files(data) {
        fs::write(&file, decrypt(&file, &keys)).unwrap();
    }
    fs::remove_file(data.join("vault.json")).unwrap();
    fs::remove_file(data.with_added_extension("vault-key")).unwrap();
}

#[test]
fn secrets_are_encrypted_by_default_and_at_the_first_start_after_an_upgrade() {
    let cluster = Cluster::start();
    store_secrets(&cluster);
    let audit = cluster.get(0, "/api/v1/audit").to_string();
    assert!(audit.contains("POST /api/v1/playbooks") && !audit.contains(OWN_SECRET), "{audit}");

    for name in cluster.nodes.names() {
        let data = cluster.nodes.data(name);
        cluster.nodes.kill(name);
        assert_eq!(readable(&data), BTreeSet::new(), "{name}");

        remove_vault(&data);
        assert_eq!(readable(&data), BTreeSet::from(SECRETS), "{name}");
    }

    for name in cluster.nodes.names() {
        cluster.nodes.start(name);
    }
    cluster.settle_all();
    until("the migration", || try_run(cluster.dir(), &["vault", "status"]).ok());
    let credentials = json!({ "name": "ann", "password": PASSWORD });
    assert_eq!(cluster.request(1, "POST /api/v1/sessions", &credentials).0, 201);
    assert!(cluster.run("--tenant acme playbook list").contains("page"));

    for name in cluster.nodes.names() {
        cluster.nodes.kill(name);
        assert_eq!(readable(&cluster.nodes.data(name)), BTreeSet::new(), "{name}");
    }
}

#[test]
fn rotation_in_the_default_scope_leaves_nothing_under_the_old_key() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    store_secrets(&cluster);
    let key_file = cluster.dir().join("watchfire-cluster/eu-1.vault-key");

    cluster.run("vault keygen --add watchfire-cluster/eu-1.vault-key");
    cluster.run("vault rotate");
    cluster.nodes.kill("eu-1");
    let new_key = fs::read_to_string(&key_file).unwrap().lines().next().unwrap().to_owned();

    fs::remove_file(&key_file).unwrap();
    cluster.nodes.start("eu-1");
    assert_eq!(cluster.nodes.wait_for_exit("eu-1"), Some(1));
    assert!(cluster.log(0).contains("put your copy of that key there"), "{}", cluster.log(0));

    fs::write(&key_file, new_key).unwrap();
    cluster.nodes.start("eu-1");
    cluster.settle_all();
    assert!(cluster.run("--tenant acme playbook list").contains("page"));
}
