use super::super::traffic::{Connection, FirewallVerdict, Protocol, Traffic};
use super::*;
use crate::actions::tests::{Namespace, failed, key, run, run_to_end, succeeded};
use std::cell::RefCell;
use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

impl Nftables {
    /// Returns the seconds remaining on the action request's rule, or `None` if it is not in force.
    fn probe(
        &self,
        key: &ActionKey,
        rule: &FirewallRule,
        replies: &[IoReply],
    ) -> Progress<Option<u32>> {
        match self.place.classify_replies(replies).last().map(Table::read) {
            None => Progress::Request(self.list()),
            Some(Ok(table)) => Progress::Done(table.in_force(key, rule)),
            Some(Err(reason)) => Progress::Unknown(reason),
        }
    }
}

fn deny(network: &str) -> FirewallRule {
    let traffic = Traffic::Network(network.parse().unwrap());
    FirewallRule { verdict: FirewallVerdict::Deny, traffic }
}

fn firewall(namespace: &Namespace) -> Nftables {
    Nftables { program: namespace.argv(&["nft"]), ..Nftables::default() }
}

/// Returns the seconds remaining on a rule.
fn remaining_secs(namespace: &Namespace, word: &str, rule: &FirewallRule) -> Option<u32> {
    let probe = |replies: &[IoReply]| firewall(namespace).probe(&key(word), rule, replies);
    match run_to_end(probe, |request| namespace.perform(request)) {
        Progress::Done(left) => left,
        other => panic!("{other:?}"),
    }
}

fn put(namespace: &Namespace, word: &str, rule: &FirewallRule, seconds: u32) -> Progress<u32> {
    let put = |replies: &[IoReply]| firewall(namespace).apply(&key(word), rule, seconds, replies);
    run_to_end(put, |request| namespace.perform(request))
}

fn undo(namespace: &Namespace, word: &str, rule: &FirewallRule) -> Progress<()> {
    let undo = |replies: &[IoReply]| firewall(namespace).remove(Some(&key(word)), rule, replies);
    run_to_end(undo, |request| namespace.perform(request))
}

fn is_about(next: &Progress<u32>, seconds: u32) -> bool {
    matches!(next, Progress::Done(left) if (seconds - 5..=seconds).contains(left))
}

#[test]
#[ignore = "needs root and nftables"]
fn each_traffic_kind_is_applied_and_undone() {
    let namespace = Namespace::with("nft");
    let connection = Connection {
        source: Some("203.0.113.7/32".parse().unwrap()),
        destination_port: Some(22),
        protocol: Some(Protocol::Tcp),
        ..Connection::default()
    };
    let narrow = Connection {
        source: Some("203.0.113.0/24".parse().unwrap()),
        source_port: Some(1),
        destination: Some("10.0.0.0/8".parse().unwrap()),
        protocol: None,
        destination_port: None,
    };
    let mut rules: Vec<FirewallRule> =
        ["203.0.113.7/32", "203.0.113.0/24", "2001:db8::7/128", "2001:db8::/64"].map(deny).into();
    for connection in [connection, narrow] {
        let traffic = Traffic::Connection(connection);
        rules.push(FirewallRule { verdict: FirewallVerdict::Deny, traffic });
    }
    rules.push(FirewallRule { verdict: FirewallVerdict::Allow, ..deny("203.0.113.7/32") });
    for (n, rule) in rules.iter().enumerate() {
        let next = put(&namespace, &n.to_string(), rule, 600);
        assert!(is_about(&next, 600), "{rule}: {next:?}");
    }
    for (n, rule) in rules.iter().enumerate() {
        assert!(remaining_secs(&namespace, &n.to_string(), rule).is_some(), "{rule}");
        assert_eq!(undo(&namespace, &n.to_string(), rule), Progress::Done(()), "{rule}");
        assert_eq!(remaining_secs(&namespace, &n.to_string(), rule), None, "{rule}");
    }
}

#[test]
#[ignore = "needs root and nftables"]
fn shared_rule_persists_until_last_owner_is_undone() {
    let namespace = Namespace::with("nft");
    let rule = deny("203.0.113.7/32");
    assert!(is_about(&put(&namespace, "first", &rule, 900), 900));
    assert!(is_about(&put(&namespace, "second", &rule, 300), 300));
    assert_eq!(undo(&namespace, "first", &rule), Progress::Done(()));
    assert_eq!(remaining_secs(&namespace, "first", &rule), None);
    // The element expires with the remaining owner, not with the longer one that was undone.
    let listing = run_list(&namespace);
    let seconds = listing.remaining_secs(&rule).unwrap();
    assert!((290..=300).contains(&seconds), "{seconds}");
    assert_eq!(undo(&namespace, "second", &rule), Progress::Done(()));
    assert_eq!(run_list(&namespace).remaining_secs(&rule), None);
    // Undo is idempotent.
    assert_eq!(undo(&namespace, "second", &rule), Progress::Done(()));
}

fn run_list(namespace: &Namespace) -> Table {
    Table::read(&namespace.perform(&firewall(namespace).list())).unwrap()
}

#[test]
#[ignore = "needs root and nftables"]
fn rule_expires_in_kernel() {
    let namespace = Namespace::with("nft");
    let rule = deny("2001:db8::/64");
    assert!(matches!(put(&namespace, "short", &rule, 1), Progress::Done(0..=1)));
    assert_eq!(run(&namespace.argv(&["sleep", "1.2"]), "").error(), None);
    assert_eq!(remaining_secs(&namespace, "short", &rule), None);
    // An expired element does not block a new one.
    assert!(is_about(&put(&namespace, "again", &rule, 60), 60));
}

#[test]
#[ignore = "needs root and nftables"]
fn concurrent_change_causes_retry_without_loss() {
    let namespace = Namespace::with("nft");
    let rule = deny("203.0.113.7/32");
    for round in 0..3 {
        let (own, other) = (format!("own {round}"), format!("other {round}"));
        let was_between = RefCell::new(false);
        let next = run_to_end(
            |replies| firewall(&namespace).apply(&key(&own), &rule, 600, replies),
            |request| {
                if request.is_mutating() && !was_between.replace(true) {
                    assert!(is_about(&put(&namespace, &other, &rule, 500), 500));
                }
                namespace.perform(request)
            },
        );
        assert!(is_about(&next, 600), "{next:?}");
        assert!(remaining_secs(&namespace, &other, &rule).is_some());
    }
}

#[test]
#[ignore = "needs root and nftables"]
fn lost_reply_or_retry_leaves_one_effect() {
    let namespace = Namespace::with("nft");
    let rule = deny("203.0.113.7/32");
    let put = |replies: &[IoReply]| firewall(&namespace).apply(&key("one"), &rule, 600, replies);
    // The change is applied but its reply is lost, so it is read back.
    let next = run_to_end(put, |request| {
        let reply = namespace.perform(request);
        if request.is_mutating() { IoReply::Lost("killed".into()) } else { reply }
    });
    assert!(is_about(&next, 600), "{next:?}");
    // A retry changes nothing.
    let next = run_to_end(put, |request| {
        assert!(!request.is_mutating());
        namespace.perform(request)
    });
    assert!(is_about(&next, 600), "{next:?}");
    assert_eq!(run_list(&namespace).owners_of(&rule, None).len(), 1);
    assert_eq!(run_list(&namespace).generation, Some(1));
}

#[test]
#[ignore = "needs root and nftables"]
fn flushed_chain_is_repaired() {
    let namespace = Namespace::with("nft");
    let rule = deny("203.0.113.7/32");
    assert!(is_about(&put(&namespace, "one", &rule, 600), 600));
    let flush = namespace.argv(&["nft", "flush", "chain", "inet", table::NAME, "arriving"]);
    assert_eq!(run(&flush, "").error(), None);
    assert_eq!(remaining_secs(&namespace, "one", &rule), None);
    assert!(is_about(&put(&namespace, "one", &rule, 600), 600));
}

#[test]
fn unverified_success_is_not_reported_done() {
    let rule = deny("203.0.113.7/32");
    let put = |change: IoReply| {
        let put = |replies: &[IoReply]| Nftables::default().apply(&key("one"), &rule, 600, replies);
        run_to_end(put, |request| match request.is_mutating() {
            true => change.clone(),
            false => failed("Error: No such file or directory"),
        })
    };
    assert!(matches!(put(succeeded("")), Progress::Failed(_)));
    assert!(matches!(put(IoReply::Lost("timeout".into())), Progress::Unknown(_)));
    // Without the program the state is unknown, so the undo must not succeed.
    let absent = failed(r#"exec of "nft" failed: No such file or directory"#);
    let undo = |replies: &[IoReply]| Nftables::default().remove(None, &rule, replies);
    assert!(matches!(run_to_end(undo, |_| absent.clone()), Progress::Failed(_)));
    let refused = put(failed("Operation not permitted"));
    assert_eq!(refused, Progress::Failed("exit code 1: Operation not permitted".into()));
}

/// Opens a connection between two local addresses and reports whether data gets through, at the
/// start and after each input line.
const PROBE_SCRIPT: &str = r#"
import socket, sys
server = socket.create_server(("198.51.100.1", 4000))
client = socket.create_connection(("198.51.100.1", 4000), 5, ("203.0.113.7", 0))
there, _ = server.accept()
there.settimeout(0.5)
while True:
    client.sendall(b"x")
    try:
        there.recv(9)
        print("open", flush=True)
    except TimeoutError:
        print("cut", flush=True)
    if not sys.stdin.readline():
        break
"#;

#[test]
#[ignore = "needs root, nftables and Python"]
fn established_connections_are_cut() {
    assert_cut_by(&deny("203.0.113.7/32"));
    let connection = Connection {
        source: Some("203.0.113.7/32".parse().unwrap()),
        destination_port: Some(4000),
        protocol: Some(Protocol::Tcp),
        ..Connection::default()
    };
    assert_cut_by(&FirewallRule {
        verdict: FirewallVerdict::Deny,
        traffic: Traffic::Connection(connection),
    });
}

fn assert_cut_by(rule: &FirewallRule) {
    let namespace = Namespace::with("python3");
    testkit::require_program("nft");
    for arguments in
        ["link set lo up", "addr add 203.0.113.7 dev lo", "addr add 198.51.100.1 dev lo"]
    {
        let words: Vec<&str> = ["ip"].into_iter().chain(arguments.split(' ')).collect();
        assert_eq!(run(&namespace.argv(&words), "").error(), None);
    }
    let argv = namespace.argv(&["python3", "-c", PROBE_SCRIPT]);
    let mut child = Command::new(&argv[0]);
    let mut child =
        child.args(&argv[1..]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut output = BufReader::new(child.stdout.take().unwrap()).lines();
    assert_eq!(output.next().unwrap().unwrap(), "open");
    assert!(is_about(&put(&namespace, "one", rule, 600), 600));
    child.stdin.as_mut().unwrap().write_all(b"\n").unwrap();
    assert_eq!(output.next().unwrap().unwrap(), "cut");
    drop(child.stdin.take());
    child.wait().unwrap();
}

#[test]
#[ignore = "needs root and nftables"]
fn rate_limit_expires_in_kernel_and_is_cleaned_up() {
    let namespace = Namespace::with("nft");
    let limit = |word: &str, address: &str, seconds| {
        let target = serde_json::json!({ "dst_addr": address, "packets_per_second": 50 });
        let command =
            format!(r#"{{"action":"deny","target":{{"x-watchfire:rate_limit":{target}}}}}"#);
        let now = domain::Timestamp::default();
        let command = OpenC2Command::parse(&command, now).unwrap();
        let operation = firewall(&namespace).plan(&command, seconds).unwrap();
        let task = crate::actions::ActuatorTask::new(&key(word), "edge", operation);
        let apply = |replies: &[IoReply]| task.apply(&SafetyPolicy::default(), false, now, replies);
        let outcome = run_to_end(apply, |request| namespace.perform(request));
        assert!(matches!(outcome, Progress::Done(_)), "{outcome:?}");
    };
    let listing = || run(&namespace.argv(&["nft", "list", "ruleset"]), "").text().to_owned();
    limit("short", "192.0.2.80", 2);
    assert_eq!(run(&namespace.argv(&["sleep", "2.2"]), "").error(), None);
    assert!(!listing().contains("192.0.2.80"));
    // A retry adds nothing.
    (0..2).for_each(|_| limit("long", "192.0.2.81", 604_800));
    assert_eq!(listing().matches("limit rate over 50/second").count(), 3);
}
