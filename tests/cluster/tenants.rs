//! Tests that nothing of a tenant is lost without notice.

use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::files::corrupt;
use crate::support::http::{metrics, value};
use crate::support::nodes::Layout;
use crate::support::queries::warnings;
use crate::support::scenarios::budgets::expensive_rule;
use crate::support::scenarios::logons::{OUTSIDE, failed, repeat};
use crate::support::wait::until;
use std::fs;

/// Starts a node with the tenant `acme`, and writes 60 records to `auth.log`.
fn start() -> Cluster {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    cluster.run("tenants add acme");
    let log = repeat(60, |secs| failed(secs, "xanthe", OUTSIDE));
    fs::write(cluster.dir().join("auth.log"), log).unwrap();
    cluster
}

fn records(cluster: &Cluster, tenant: &str) -> Option<u64> {
    cluster.json(&format!("--tenant {tenant} search xanthe --output json"))["matched"].as_u64()
}

#[test]
fn each_tenant_has_its_own_positions() {
    let cluster = start();
    cluster.run("tenants add globex");

    for tenant in ["acme", "globex", "default"] {
        cluster.run(&format!("--tenant {tenant} send auth.log --year 2026"));
        assert_eq!(records(&cluster, tenant), Some(60), "{tenant}");
    }

    cluster.run("--tenant acme send auth.log --year 2026 --state positions");
    assert_eq!(records(&cluster, "acme"), Some(60));
}

#[test]
fn tenants_certificate_is_refused_for_the_default_tenant() {
    let cluster = start();
    cluster.run("ca issue ann --operator --tenant acme --folder watchfire-cluster");
    let config = cluster.dir().join("watchfire-cluster/operator.toml");
    fs::write(&config, fs::read_to_string(&config).unwrap().replace("operator.", "ann.")).unwrap();

    let refusal = try_run(cluster.dir(), &["--tenant", "default", "findings", "list"]).unwrap_err();

    assert!(refusal.contains("is for tenant acme"), "{refusal}");
}

#[test]
fn provider_sees_the_losses_of_a_tenant() {
    let cluster = start();
    cluster.run("tenants set acme --archive-gb 0.000001");
    cluster.run("--tenant acme send auth.log --year 2026");

    // A restart seals the journal, which then exceeds the quota.
    cluster.nodes.restart("eu-1");

    let expected = "tenant acme: archived records deleted before their retention ended or before \
                    their upload: 60";
    until("the provider is warned", || warnings(cluster.dir()).contains(expected).then_some(()));
    let metrics = metrics(cluster.port, &cluster.auth);
    assert!(value(&metrics, "watchfire_tenant_warnings{tenant=\"acme\"}") >= Some(1.0));
}

#[test]
fn saved_erasures_cover_the_tenants_after_a_restore() {
    const CONFIG: &str = "--config watchfire-cluster/eu-1.toml";

    let cluster = start();
    let while_stopped = |work: &dyn Fn()| {
        cluster.nodes.kill("eu-1");
        work();
        cluster.nodes.start("eu-1");
        cluster.settle();
        until("the records are back", || (records(&cluster, "acme")? == 60).then_some(()));
    };
    cluster.run("--tenant acme send auth.log --year 2026");
    while_stopped(&|| drop(cluster.run(&format!("backup create {CONFIG} --out backup"))));
    cluster.run("--tenant acme privacy erase xanthe --yes");
    fs::write(cluster.dir().join("erasures.json"), cluster.run("privacy list --output json"))
        .unwrap();
    while_stopped(&|| {
        fs::remove_dir_all(cluster.dir().join("watchfire-cluster/eu-1")).unwrap();
        cluster.run(&format!("backup restore {CONFIG} --from backup"));
    });

    cluster.run("privacy apply erasures.json");

    assert_eq!(records(&cluster, "acme"), Some(0));
}

#[test]
fn content_counts_against_the_quota_of_its_tenant() {
    let cluster =
        Cluster::start_with(|nodes| nodes.configure_all("[tenants.acme]\ncontent_mb = 1"));
    cluster.run("tenants add acme");
    let list: String = (0..20_000).map(|number| format!("h{number}.evil.net\n")).collect();
    fs::write(cluster.dir().join("list.txt"), list).unwrap();
    fs::write(cluster.dir().join("rule.yml"), expensive_rule("Large")).unwrap();
    let as_acme = |command: &str| {
        let line = format!("--tenant acme {command}");
        try_run(cluster.dir(), &line.split(' ').collect::<Vec<_>>())
    };

    as_acme("indicators add first list.txt").unwrap();
    for command in ["indicators add second list.txt", "rules add rule.yml"] {
        let refusal = as_acme(command).unwrap_err();
        assert!(refusal.contains("its quota is 1 MiB"), "{refusal}");
    }

    as_acme("indicators remove first").unwrap();
    as_acme("indicators add second list.txt").unwrap();
}

#[test]
fn corrupt_databases_of_a_tenant_do_not_stop_the_node() {
    let cluster = start();
    let data = cluster.dir().join("watchfire-cluster/eu-1/tenants/acme");
    cluster.nodes.kill("eu-1");
    for file in ["events.redb", "threats.redb"] {
        corrupt(&data.join(file));
    }

    cluster.nodes.start("eu-1");
    cluster.settle();

    for tenant in ["default", "acme"] {
        cluster.run(&format!("--tenant {tenant} send auth.log --year 2026"));
        assert_eq!(records(&cluster, tenant), Some(60), "{tenant}");
    }
    for file in ["events.redb.corrupt", "threats.redb.corrupt"] {
        assert!(warnings(cluster.dir()).contains(file));
        fs::remove_file(data.join(file)).unwrap();
    }
    assert!(!warnings(cluster.dir()).contains("corrupt"));
}
