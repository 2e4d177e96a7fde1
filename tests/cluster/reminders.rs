//! Tests that channels hear of held responses, expiring keys and response targets.

use crate::noise::{INTRUDER, break_in, send};
use crate::support::cluster::Cluster;
use crate::support::mock::MockService;
use crate::support::nodes::Layout;
use crate::support::scenarios::ingest::Site;
use bootstrap::{Identity, authority};
use node_config::adapters::cluster_files::write_key_pair;
use serde_json::json;
use std::time::Duration;

fn start_with_chat() -> (Site, MockService) {
    let site = Site::start();
    let chat = MockService::recorder();
    site.cluster.add(&format!("soc slack http://{}/ --plain", chat.address));
    site.cluster.settle();
    (site, chat)
}

#[test]
fn key_is_announced_before_it_expires() {
    let (site, chat) = start_with_chat();

    site.cluster.run("access key relay --role shipper --for 1d");
    site.cluster.run("access key lasting --role shipper");

    chat.wait_for("API key relay expires");
    let status = site.cluster.run("cluster status");
    assert!(status.contains("API key relay expires") && !status.contains("lasting"), "{status}");
    let (_, metrics) = site.cluster.get_text(0, "/metrics").unwrap();
    let gauge = metrics.lines().find(|line| line.starts_with("watchfire_api_keys_expiring"));
    assert!(gauge.is_some_and(|line| line.ends_with(" 1")), "{gauge:?}");
    assert_eq!(chat.accepted().len(), 1);
}

#[test]
fn certificate_is_announced_before_it_expires() {
    let cluster = Cluster::start_in(Layout::one_region(1), |nodes| {
        let day = Duration::from_hours(24);
        let key = std::fs::read_to_string(nodes.data("ca.key")).unwrap();
        let identity = Identity::node("dev", "eu", "eu-1").unwrap();
        let issued = authority::issue(&key, &identity, host::clock::now() - day * 80, day * 90);
        write_key_pair(&nodes.data("eu-1.pem"), &nodes.data("eu-1.key"), &issued.unwrap()).unwrap();
    });
    let chat = MockService::recorder();

    cluster.run(&format!("notify add soc slack http://{}/ --internal", chat.address));

    chat.wait_for("certificate of node eu-1 expires");
}

#[test]
fn filtered_channel_hears_of_a_fault_only_if_no_other_would() {
    let site = Site::start();
    let filtered = MockService::recorder();
    let filter = "--class scan --severity high";
    site.cluster.add(&format!("scans slack http://{}/ --plain {filter}", filtered.address));

    site.cluster.run("access key first --role shipper --for 1d");
    filtered.wait_for("API key first expires");

    let general = MockService::recorder();
    site.cluster.add(&format!("soc slack http://{}/ --plain", general.address));
    site.cluster.settle();
    site.cluster.run("access key second --role shipper --for 1d");
    general.wait_for("API key second expires");
    site.cluster.settle();
    assert_eq!(filtered.count("API key second"), 0);
}

#[test]
fn webhook_subscribes_to_reminders() {
    let site = Site::start();
    let soar = MockService::recorder();
    site.cluster.add(&format!("soar webhook http://{}/ --plain --event key.*", soar.address));

    site.cluster.run("access key relay --role shipper --for 1d");

    soar.wait_for("key.expiring");
}

#[test]
fn warning_ends_although_its_cause_ended_while_every_node_was_down() {
    let target = "[response_targets]\ncritical = { close_minutes = 0.001 }\n";
    let site = Site::start_with(|nodes| nodes.configure_all(target));
    let cluster = &site.cluster;
    let nodes = &cluster.nodes;
    let chat = MockService::recorder();
    cluster.add(&format!("soc slack http://{}/ --plain", chat.address));
    send(&site, &break_in());
    chat.wait_for("Target to close");
    cluster.wait_for_stored_alerts(|alerts| alerts.contains(INTRUDER));

    nodes.names().iter().for_each(|name| nodes.kill(name));
    nodes.edit_all_configs(|config| config.replace(target, ""));
    nodes.names().iter().for_each(|name| nodes.start(name));

    chat.wait_for("Resolved: Target to close");
    cluster.settle();
    assert_eq!(chat.count("Target to close"), 2, "{:#?}", chat.accepted());

    cluster.run(&format!("privacy erase {INTRUDER} --yes --force"));
    cluster.wait_for_stored_alerts(|alerts| alerts.contains("***") && !alerts.contains(INTRUDER));
}

#[test]
fn automatic_run_asks_the_channels_for_its_approval() {
    let (site, chat) = start_with_chat();
    let firewall = MockService::recorder();
    let request = json!({ "type": "http-api", "command": "POST /__address__:value HTTP/1.1" });
    site.cluster.add_playbook("block", 0.9, &request, &firewall);
    site.cluster.set_up_responses("[[automatic]]\nplaybook = 'block'\nseverity = 'critical'\n");

    send(&site, &break_in());

    chat.wait_for("waits for approval");
    assert!(firewall.accepted().is_empty());
}

#[test]
fn shell_step_with_text_waits_and_is_announced() {
    let (site, chat) = start_with_chat();
    let cluster = &site.cluster;
    let command = json!({ "type": "bash", "command": "test -v __account__:value" });
    cluster.add_playbook("lock", 0.9, &command, &chat);
    // The shell stays disabled, so a step that is not held back fails at once.
    let rule = "[[automatic]]\nplaybook = 'lock'\nseverity = 'critical'\napproval = false\n";
    cluster.set_up_responses(rule);
    let start = |account: &str| {
        let request = json!({ "playbook": "lock", "values": { "__account__": account } });
        let (_, started) = cluster.request(1, "POST /api/v1/responses", &request);
        cluster.settle();
        cluster.run(&format!("respond show {}", started["id"].as_str().unwrap()))
    };

    let plain = start("ann");
    assert!(plain.contains("`bash` is disabled"), "{plain}");
    let held = start("x[$(id)]");
    assert!(held.contains("may run it as code"), "{held}");
    chat.wait_for("waits for approval");
    assert!(cluster.run("cluster status").contains("passes values to a shell"));

    let playbook = std::fs::read_to_string(cluster.dir().join("playbook.json")).unwrap();
    let step = playbook.split('"').find(|word| word.starts_with("action--")).unwrap();
    cluster
        .set_up_responses(&format!("{rule}[[safe_for_text]]\nplaybook = 'lock'\nstep = '{step}'"));
    let declared = start("x[$(id)]");
    assert!(declared.contains("`bash` is disabled"), "{declared}");
}
