//! Tests protected hosts against the system's resolver.

use crate::support::cluster::Cluster;
use crate::support::command::{ChildGuard, run, text};
use crate::support::nodes::Layout;
use crate::support::queries::{findings, warnings};
use crate::support::scenarios::logons::{OUTSIDE, break_in};
use crate::support::wait::until;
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
