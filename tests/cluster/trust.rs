//! Tests that records which anyone could have written start no action without approval.

use crate::noise::{INTRUDER, break_in, line, send};
use crate::os::TcpStream;
use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::logs::now;
use crate::support::mock::MockService;
use crate::support::ports::reserve_ports;
use crate::support::queries::findings;
use crate::support::scenarios::ingest::Site;
use crate::support::wait::until;
use serde_json::json;
use std::io::Write as _;
use std::time::Duration;

const HELD: &str = "comes from an untrusted source";

/// Returns the firewall that a rule on `records` calls without approval.
fn block_automatically(cluster: &Cluster, records: &str) -> MockService {
    let firewall = MockService::recorder();
    let block = json!({ "type": "http-api", "command": "POST / HTTP/1.1" });
    cluster.add_playbook("block", 0.9, &block, &firewall);
    cluster.set_up_responses(&format!(
        "[[automatic]]\non = '{records}'\nplaybook = 'block'\nseverity = 'critical'\n\
         approval = false"
    ));
    firewall
}

/// Returns the journal entries of a break-in, written by the user `uid`.
fn journal_break_in(uid: u32, source: &str) -> String {
    let entry = |age: i64| {
        let outcome = if age == 0 { "Accepted" } else { "Failed" };
        let port = 4_000 + age;
        let message = format!("{outcome} password for user{uid} from {source} port {port} ssh2");
        let entry = json!({
            "_HOSTNAME": format!("server{uid}"), "_UID": uid.to_string(),
            "SYSLOG_IDENTIFIER": "sshd", "MESSAGE": message,
            "__REALTIME_TIMESTAMP": ((now().as_second() - age) * 1_000_000).to_string(),
        });
        format!("{entry}\n")
    };
    (0..30).rev().map(entry).collect()
}

#[test]
fn journal_entries_of_an_ordinary_user_need_approval() {
    for records in ["finding", "incident"] {
        let site = Site::start();
        let firewall = block_automatically(&site.cluster, records);

        send(&site, &journal_break_in(1_001, "198.51.100.21"));
        until("the run is held", || site.cluster.run("respond list").contains(HELD).then_some(()));
        assert!(firewall.accepted().is_empty());

        send(&site, &journal_break_in(0, "192.0.2.22"));
        until("the real break-in is blocked", || (firewall.accepted().len() == 1).then_some(()));
    }
}

/// Starts a cluster with a plain listener that has `settings`, and returns its address.
fn start_with_listener(settings: &str) -> (Site, String) {
    let address = format!("127.0.0.1:{}", reserve_ports());
    let listener = format!("[[syslog]]\nlisten = '{address}'\n{settings}\n");
    (Site::start_with(|nodes| nodes.configure("eu-1", &listener)), address)
}

fn send_syslog(address: &str, log: &str) {
    // A refused connection may be closed before the write.
    let _refused = TcpStream::connect(address).unwrap().write_all(log.as_bytes());
}

/// Forges failed logons, lets `meanwhile` happen, and checks that a real logon blocks nobody.
fn assert_real_logon_is_held(meanwhile: impl Fn(&Cluster)) {
    let (site, address) = start_with_listener("trusted = false");
    let cluster = &site.cluster;
    let firewall = block_automatically(cluster, "finding");

    // These are two hours old, so the logon's finding does not contain them.
    let failure = format!("Failed password for root from {INTRUDER}");
    let forged: String = (0..25).map(|n| line(7_200 - n, "db1", &failure)).collect();
    send_syslog(&address, &forged);
    until("the failures are analyzed", || {
        cluster.run("search Failed").contains(INTRUDER).then_some(())
    });
    meanwhile(cluster);
    let logon = line(0, "db1", &format!("Accepted password for root from {INTRUDER}"));
    send(&site, &logon);

    until("the run is held", || cluster.run("respond list").contains(HELD).then_some(()));
    assert!(firewall.accepted().is_empty());
}

#[test]
fn forged_failures_do_not_turn_a_real_logon_into_a_block() {
    assert_real_logon_is_held(|_| {});
}

#[test]
fn forged_failures_stay_untrusted_after_a_restart() {
    assert_real_logon_is_held(|cluster| {
        // The owner writes a checkpoint every ten seconds.
        sleep(Duration::from_secs(25));
        cluster.nodes.restart("eu-1");
        cluster.settle();
    });
}

#[test]
fn listener_without_authentication_needs_approval_unless_it_is_declared_trusted() {
    let (site, address) = start_with_listener("");
    let cluster = &site.cluster;
    let firewall = block_automatically(cluster, "finding");
    send_syslog(&address, &break_in());
    until("the run is held", || cluster.run("respond list").contains(HELD).then_some(()));
    assert!(firewall.accepted().is_empty());
    drop(site);

    let (site, address) = start_with_listener("trusted = true");
    let firewall = block_automatically(&site.cluster, "finding");
    send_syslog(&address, &break_in());
    until("the break-in is blocked", || (firewall.accepted().len() == 1).then_some(()));
}

#[test]
fn connection_from_outside_the_senders_is_refused() {
    let (site, address) = start_with_listener("senders = ['192.0.2.0/24']");
    let cluster = &site.cluster;

    send_syslog(&address, &break_in());

    until("the status warns", || {
        cluster.run("cluster status").contains("not in `senders`").then_some(())
    });
    assert!(!cluster.run("findings list").contains(INTRUDER));
}

#[test]
fn evidence_from_a_listener_has_no_line_number() {
    let (site, address) = start_with_listener("");
    send_syslog(&address, &break_in());

    let id = until("the break-in is reported", || {
        Some(findings(site.cluster.dir(), &[]).first()?["id"].as_str()?.to_owned())
    });
    site.cluster.settle();

    let explained = site.cluster.run(&format!("explain {id}"));
    let source = explained.lines().find(|line| line.contains("source: syslog#")).unwrap();
    assert!(!source.contains("line"), "{source}");
}
