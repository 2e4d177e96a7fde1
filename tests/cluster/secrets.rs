//! Tests that secrets are readable neither on a node's disk nor by a viewer.

use crate::refusals::Peer;
use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::files::{decrypt, master_keys};
use crate::support::nodes::Layout;
use crate::support::wait::until;
use flate2::read::GzDecoder;
use model_service::rollout::Rollout;
use model_service::rollout::message::{ModelRequest, ModelResponse};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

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

#[test]
fn urls_of_stored_rules_and_packs_become_secrets_after_an_upgrade() {
    const PIN: &str = "feature_level = 5\n";
    const RULE: &str = "title: Canary used
logsource: {product: watchfire, category: authentication}
detection: {selection: {user: canary}, condition: selection}
level: high
";
    let cluster =
        Cluster::start_with(|nodes| nodes.edit_all_configs(|text| format!("{PIN}{text}")));
    let url = format!("https://git.example.com/soc.yml?token={OWN_SECRET}&v=1.0");
    let source = json!({
        "from": url, "license": format!("as stated by {url}"),
        "files": { format!("soc.yml?token={OWN_SECRET}&v=1.0"): RULE },
    });
    let name = format!("soc.yml?token={OWN_SECRET}&v=1");
    let rules = json!({ "format": 1, "sources": { name: source }, "off": [] });
    let packs = json!({ "format": 1, "packs": { "shop": {
        "name": "shop", "version": "1.0.0", "description": "", "license": "MIT", "signer": "",
        "origin": { "index": format!("https://git.example.com/{OWN_SECRET}") }, "parsers": [],
    }}});
    for (document, content) in [("rules.json", rules), ("packs.json", packs)] {
        let (status, body) =
            cluster.request(0, &format!("PUT /api/v1/documents/{document}"), &content);
        assert_eq!(status, 204, "{body}");
    }

    cluster.nodes.edit_all_configs(|text| text.replace(PIN, ""));
    for name in cluster.nodes.names() {
        cluster.nodes.restart(name);
        cluster.settle_all();
    }

    let viewer = cluster.sign_in(1, "vic", "viewer");
    for document in ["rules.json", "packs.json"] {
        viewer.wait_for(&format!("/api/v1/documents/{document}"), "https://git.example.com/…");
    }
    for route in ["documents/rules.json", "documents/packs.json", "rules", "audit"] {
        let reply = viewer.get(&format!("/api/v1/{route}"));
        assert!(reply.status == 200 && !reply.body.contains(OWN_SECRET), "{route}: {}", reply.body);
    }
    assert!(cluster.run("rules list --source soc").contains("Canary used"));

    let stored_urls = |role: &str| {
        let peer = Peer::operator(&cluster, role, &format!("--role {role}"));
        let all = peer.call::<Rollout>(&ModelRequest::Documents.into()).unwrap().header;
        let ModelResponse::Documents(all) = all else { panic!("no documents") };
        let request = ModelRequest::Chunk { hash: all["source-urls.json"].hash, offset: 0 };
        let packed = peer.call::<Rollout>(&request.into())?.body;
        Ok::<_, String>(io::read_to_string(GzDecoder::new(&packed[..])).unwrap())
    };
    assert!(stored_urls("viewer").unwrap_err().contains("download denied"));
    assert!(stored_urls("detection-engineer").unwrap().contains(&url));

    cluster.run("rules remove soc");
    cluster.settle();
    let left = stored_urls("admin").unwrap();
    assert!(!left.contains(&url) && left.contains("shop"), "{left}");
}
