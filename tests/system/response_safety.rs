//! Tests that responses spare protected hosts, and can be undone while they are in effect.

use crate::support::cluster::Cluster;
use crate::support::command::{ChildGuard, run, text};
use crate::support::mock::MockService;
use crate::support::nodes::Layout;
use crate::support::queries::{findings, warnings};
use crate::support::scenarios::logons::{OUTSIDE, break_in};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::fs;
use std::process::{Command, Stdio};

/// Restarts the only node in a mount namespace, where the file `hosts` replaces DNS.
fn restart_with_hosts_file(cluster: &Cluster) -> ChildGuard {
    const SCRIPT: &str = "mount --bind hosts /etc/hosts && mount --bind nss /etc/nsswitch.conf && \
                          exec \"$0\" node --config watchfire-cluster/eu-1.toml";

    fs::write(cluster.dir().join("nss"), "hosts: files\n").unwrap();
    cluster.nodes.kill("eu-1");
    let mut node = Command::new("unshare");
    node.args(["--mount", "sh", "-c", SCRIPT, env!("CARGO_BIN_EXE_watchfire")]);
    node.current_dir(cluster.dir()).stdout(Stdio::null()).stderr(Stdio::null());
    let node = ChildGuard(node.spawn().unwrap());
    cluster.settle();
    node
}

fn protect(cluster: &Cluster, gateway: &str) {
    cluster.set_up_responses(&format!(
        "[site.safety]\ngateways = ['{gateway}']\n[site.actuators.edge]\ntype = 'nftables'\n\
         [site.categories]\nfirewall = ['edge']\n"
    ));
}

#[test]
fn failed_lookup_never_removes_protection() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let dir = cluster.dir();
    fs::write(dir.join("hosts"), format!("{OUTSIDE} gateway.test\n")).unwrap();
    let _node = restart_with_hosts_file(&cluster);
    fs::write(dir.join("block.json"), cluster.run("playbook sample block-address")).unwrap();
    fs::write(dir.join("auth.log"), break_in(0, "kim", OUTSIDE)).unwrap();
    cluster.run("playbook publish block.json");
    assert!(run(dir, &["playbook", "activate", "block address", "1"]).status.success());
    cluster.run("send auth.log --year 2026");
    let assert_block_is_refused = |reason: &str| {
        let finding = findings(dir, &["--entity", OUTSIDE]).remove(0);
        let id = finding["id"].as_str().unwrap();
        let plan = run(dir, &["respond", "plan", "block address", "--finding", id]);
        let plan = text(&plan.stdout) + &text(&plan.stderr);
        assert!(plan.contains(reason), "{plan}");
    };

    protect(&cluster, "unknown.test");
    assert_block_is_refused("unknown.test does not resolve");
    assert!(warnings(dir).contains("no address can be blocked"));

    protect(&cluster, "gateway.test");
    assert_block_is_refused("is protected");

    // A restarted manager repeats the lookups at once.
    fs::write(dir.join("hosts"), "").unwrap();
    cluster.run("actors restart eu-1 node/edge/responses");
    until("the lookup fails", || warnings(dir).contains("last known addresses").then_some(()));
    assert_block_is_refused("is protected");
}

#[test]
fn run_in_effect_outlasts_later_runs() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let firewall = MockService::recorder();
    let request = |method| json!({ "type": "http-api", "command": format!("{method} / HTTP/1.1") });
    cluster.set_up_responses("[site.safety]\neffects_per_hour = 1\n");
    cluster.add_playbook("block", 0.9, &request("POST"), &firewall);
    let path = cluster.dir().join("playbook.json");
    let mut playbook: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    let mut steps = playbook["workflow"].as_object_mut().unwrap().values_mut();
    steps.find(|step| step["type"] == "action").unwrap()["step_extensions"] = json!({
        "extension-definition--79df7a37-4a48-4824-8baa-5382a5415bc2": { "undo": request("DELETE") },
    });
    playbook["modified"] = json!("2026-01-06T08:00:00.000Z");
    fs::write(&path, playbook.to_string()).unwrap();
    cluster.run("playbook publish playbook.json");
    cluster.run("playbook activate block 2");
    cluster.settle();
    let first = cluster.json("respond run block --output json");
    cluster.settle();

    for _ in 0..260 {
        until("another run starts", || {
            let body = json!({ "playbook": "block" });
            (cluster.request(0, "POST /api/v1/responses", &body).0 < 300).then_some(())
        });
    }
    cluster.settle();

    let requests = firewall.accepted().len();
    cluster.run(&format!("respond undo {}", first["run"].as_str().unwrap()));
    cluster.settle();
    assert_eq!(firewall.accepted().len(), requests + 1);
}
