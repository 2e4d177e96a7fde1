use super::super::traffic::{Connection, Protocol, Traffic, Verdict};
use super::*;
use crate::actions::tests::{Namespace, converse, failed, key, run, wrote};
use std::cell::RefCell;
use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

fn deny(network: &str) -> Ruling {
    let traffic = Traffic::Network(network.parse().unwrap());
    Ruling { verdict: Verdict::Deny, traffic }
}

fn firewall(namespace: &Namespace) -> Nftables {
    Nftables { program: namespace.argv(&["nft"]), ..Nftables::default() }
}

/// Returns the seconds remaining on a rule.
fn left(namespace: &Namespace, word: &str, ruling: &Ruling) -> Option<u32> {
    let look = |replies: &[Reply]| firewall(namespace).look(&key(word), ruling, replies);
    match converse(look, |request| namespace.perform(request)) {
        Next::Done(left) => left,
        other => panic!("{other:?}"),
    }
}

fn put(namespace: &Namespace, word: &str, ruling: &Ruling, seconds: u32) -> Next<u32> {
    let put = |replies: &[Reply]| firewall(namespace).put(&key(word), ruling, seconds, replies);
    converse(put, |request| namespace.perform(request))
}

fn undo(namespace: &Namespace, word: &str, ruling: &Ruling) -> Next<()> {
    let undo = |replies: &[Reply]| firewall(namespace).remove(Some(&key(word)), ruling, replies);
    converse(undo, |request| namespace.perform(request))
}

fn is_about(next: &Next<u32>, seconds: u32) -> bool {
    matches!(next, Next::Done(left) if (seconds - 5..=seconds).contains(left))
}

#[test]
fn each_kind_of_traffic_is_put_in_force_and_taken_back() {
    let Some(namespace) = Namespace::with("nft") else { return };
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
    let mut rulings: Vec<Ruling> =
        ["203.0.113.7/32", "203.0.113.0/24", "2001:db8::7/128", "2001:db8::/64"].map(deny).into();
    for connection in [connection, narrow] {
        let traffic = Traffic::Connection(connection);
        rulings.push(Ruling { verdict: Verdict::Deny, traffic });
    }
    rulings.push(Ruling { verdict: Verdict::Allow, ..deny("203.0.113.7/32") });
    for (n, ruling) in rulings.iter().enumerate() {
        let next = put(&namespace, &n.to_string(), ruling, 600);
        assert!(is_about(&next, 600), "{ruling}: {next:?}");
    }
    for (n, ruling) in rulings.iter().enumerate() {
        assert!(left(&namespace, &n.to_string(), ruling).is_some(), "{ruling}");
        assert_eq!(undo(&namespace, &n.to_string(), ruling), Next::Done(()), "{ruling}");
        assert_eq!(left(&namespace, &n.to_string(), ruling), None, "{ruling}");
    }
}

#[test]
fn what_two_orders_deny_stays_denied_until_both_are_undone() {
    let Some(namespace) = Namespace::with("nft") else { return };
    let ruling = deny("203.0.113.7/32");
    assert!(is_about(&put(&namespace, "first", &ruling, 900), 900));
    assert!(is_about(&put(&namespace, "second", &ruling, 300), 300));
    assert_eq!(undo(&namespace, "first", &ruling), Next::Done(()));
    assert_eq!(left(&namespace, "first", &ruling), None);
    // The element expires with the remaining owner, not with the longer one that was undone.
    let listing = run_list(&namespace);
    let seconds = listing.seconds_of(&ruling).unwrap();
    assert!((290..=300).contains(&seconds), "{seconds}");
    assert_eq!(undo(&namespace, "second", &ruling), Next::Done(()));
    assert_eq!(run_list(&namespace).seconds_of(&ruling), None);
    // Undo is idempotent.
    assert_eq!(undo(&namespace, "second", &ruling), Next::Done(()));
}

fn run_list(namespace: &Namespace) -> Table {
    Table::read(&namespace.perform(&firewall(namespace).list())).unwrap()
}

#[test]
fn a_denial_lapses_in_the_kernel() {
    let Some(namespace) = Namespace::with("nft") else { return };
    let ruling = deny("2001:db8::/64");
    assert!(matches!(put(&namespace, "short", &ruling, 1), Next::Done(0..=1)));
    assert_eq!(run(&namespace.argv(&["sleep", "1.2"]), "").refusal(), None);
    assert_eq!(left(&namespace, "short", &ruling), None);
    // An expired element does not block a new one.
    assert!(is_about(&put(&namespace, "again", &ruling, 60), 60));
}

#[test]
fn who_comes_in_between_is_noticed_and_nothing_is_lost() {
    let Some(namespace) = Namespace::with("nft") else { return };
    let ruling = deny("203.0.113.7/32");
    for round in 0..3 {
        let (own, other) = (format!("own {round}"), format!("other {round}"));
        let was_between = RefCell::new(false);
        let next = converse(
            |replies| firewall(&namespace).put(&key(&own), &ruling, 600, replies),
            |request| {
                if request.changes() && !was_between.replace(true) {
                    assert!(is_about(&put(&namespace, &other, &ruling, 500), 500));
                }
                namespace.perform(request)
            },
        );
        assert!(is_about(&next, 600), "{next:?}");
        assert!(left(&namespace, &other, &ruling).is_some());
    }
}

#[test]
fn a_lost_reply_or_a_crash_at_any_moment_leaves_one_effect() {
    let Some(namespace) = Namespace::with("nft") else { return };
    let ruling = deny("203.0.113.7/32");
    let put = |replies: &[Reply]| firewall(&namespace).put(&key("one"), &ruling, 600, replies);
    // The change is applied but its reply is lost, so it is read back.
    let next = converse(put, |request| {
        let reply = namespace.perform(request);
        if request.changes() { Reply::Lost("killed".into()) } else { reply }
    });
    assert!(is_about(&next, 600), "{next:?}");
    // A retry changes nothing.
    let next = converse(put, |request| {
        assert!(!request.changes());
        namespace.perform(request)
    });
    assert!(is_about(&next, 600), "{next:?}");
    assert_eq!(run_list(&namespace).owners_of(&ruling, None).len(), 1);
    assert_eq!(run_list(&namespace).turn, Some(1));
}

#[test]
fn a_table_whose_rules_are_gone_is_made_whole() {
    let Some(namespace) = Namespace::with("nft") else { return };
    let ruling = deny("203.0.113.7/32");
    assert!(is_about(&put(&namespace, "one", &ruling, 600), 600));
    let flush = namespace.argv(&["nft", "flush", "chain", "inet", table::NAME, "arriving"]);
    assert_eq!(run(&flush, "").refusal(), None);
    assert_eq!(left(&namespace, "one", &ruling), None);
    assert!(is_about(&put(&namespace, "one", &ruling, 600), 600));
}

#[test]
fn success_that_cannot_be_read_back_is_none() {
    let ruling = deny("203.0.113.7/32");
    let put = |change: Reply| {
        let put = |replies: &[Reply]| Nftables::default().put(&key("one"), &ruling, 600, replies);
        converse(put, |request| match request.changes() {
            true => change.clone(),
            false => failed("Error: No such file or directory"),
        })
    };
    assert!(matches!(put(wrote("")), Next::Failed(_)));
    assert!(matches!(put(Reply::Lost("timeout".into())), Next::Unknown(_)));
    // Without the program the state is unknown, so the undo must not succeed.
    let absent = failed(r#"exec of "nft" failed: No such file or directory"#);
    let undo = |replies: &[Reply]| Nftables::default().remove(None, &ruling, replies);
    assert!(matches!(converse(undo, |_| absent.clone()), Next::Failed(_)));
    let refused = put(failed("Operation not permitted"));
    assert_eq!(refused, Next::Failed("exit code 1: Operation not permitted".into()));
}

/// Opens a connection between two local addresses and reports whether data gets through, at the
/// start and after each input line.
const TALK: &str = r#"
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
fn connections_that_are_open_are_cut() {
    is_cut_by(&deny("203.0.113.7/32"));
    let connection = Connection {
        source: Some("203.0.113.7/32".parse().unwrap()),
        destination_port: Some(4000),
        protocol: Some(Protocol::Tcp),
        ..Connection::default()
    };
    is_cut_by(&Ruling { verdict: Verdict::Deny, traffic: Traffic::Connection(connection) });
}

fn is_cut_by(ruling: &Ruling) {
    let Some(namespace) = Namespace::with("python3") else { return };
    if Namespace::with("nft").is_none() {
        return;
    }
    for arguments in
        ["link set lo up", "addr add 203.0.113.7 dev lo", "addr add 198.51.100.1 dev lo"]
    {
        let words: Vec<&str> = ["ip"].into_iter().chain(arguments.split(' ')).collect();
        assert_eq!(run(&namespace.argv(&words), "").refusal(), None);
    }
    let argv = namespace.argv(&["python3", "-c", TALK]);
    let mut talk = Command::new(&argv[0]);
    let mut talk =
        talk.args(&argv[1..]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut says = BufReader::new(talk.stdout.take().unwrap()).lines();
    assert_eq!(says.next().unwrap().unwrap(), "open");
    assert!(is_about(&put(&namespace, "one", ruling, 600), 600));
    talk.stdin.as_mut().unwrap().write_all(b"\n").unwrap();
    assert_eq!(says.next().unwrap().unwrap(), "cut");
    drop(talk.stdin.take());
    talk.wait().unwrap();
}
