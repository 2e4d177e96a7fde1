//! Tests of node identity, barred names, versioned updates and legacy snapshots.

use super::limits::MAX_NAME_BYTES;
use super::snapshot::FORMAT_WITH_SITES;
use super::*;
use domain::codec;
use domain::exception::{Error, Exception};
use domain::{Text, Timestamp};

fn run(log: &mut ControlLog, command: Command) -> CommandReply {
    let sequence = log.applied() + 1;
    log.apply(sequence, &CommandRequest { client: Client::default(), sequence, command })
}

/// Returns a log with node `n1` in region `a` and node `n2` in region `b`.
fn two_regions() -> ControlLog {
    let mut log = ControlLog::default();
    for (node, region) in [(1, "a"), (2, "b")] {
        assert_eq!(run(&mut log, Command::AddRegion { region: region.into() }), CommandReply::Done);
        assert_eq!(run(&mut log, join(node, region, 1)), CommandReply::Done);
    }
    log
}

fn join(node: u64, region: &str, incarnation: u64) -> Command {
    let name = format!("n{node}").into();
    Command::JoinNode { node, name, region: region.into(), address: "h:1".into(), incarnation }
}

fn refused(reply: CommandReply) -> Rejection {
    reply.rejection().expect("a refusal").clone()
}

#[test]
fn node_id_is_permanently_bound_to_name_and_region() {
    let mut log = two_regions();
    let join = |node: u64, name: &str, region: &str| {
        let (name, region) = (name.into(), region.into());
        Command::JoinNode { node, name, region, address: "h:1".into(), incarnation: 9 }
    };
    let before = log.nodes().clone();
    for (node, name, region) in [(1, "n2", "b"), (1, "new", "a"), (1, "n1", "b"), (3, "n1", "a")] {
        let reply = run(&mut log, join(node, name, region));
        assert!(
            matches!(refused(reply), Rejection::Exists { kind: ObjectKind::Node, .. }),
            "{node} {name}"
        );
    }
    assert_eq!(log.nodes(), &before);
    assert_eq!(run(&mut log, Command::RemoveNode { node: 1 }), CommandReply::Done);
    assert_eq!(refused(run(&mut log, join(1, "new", "a"))), Rejection::NodeLeft(1));
}

#[test]
fn exception_replaces_one_with_same_id() {
    let mut log = two_regions();
    let exception = |until: i64, reason: &str| Exception {
        host: Some("10.0.0.5".into()),
        reason: reason.into(),
        until: Timestamp::from_micros(until),
        ..Exception::default()
    };
    let add = |until, reason| Command::AddException(Box::new(exception(until, reason)));
    assert_eq!(run(&mut log, add(1, "ours")), CommandReply::Done);
    let changed = log.exceptions().changed();
    assert_eq!(run(&mut log, add(1, "ours")), CommandReply::Unchanged);
    assert_eq!(log.exceptions().changed(), changed);
    assert_eq!(run(&mut log, add(2, "ours")), CommandReply::Done);
    assert_eq!(refused(run(&mut log, add(2, ""))), Rejection::Exception(Error::NoReason));
    let id = exception(2, "").id();
    assert_eq!(log.exceptions().all()[&id].until, Timestamp::from_micros(2));
    assert_eq!(run(&mut log, Command::RemoveException(id)), CommandReply::Done);
    assert_eq!(run(&mut log, Command::RemoveException(id)), CommandReply::Unchanged);
    assert!(log.exceptions().changed() > changed && log.exceptions().all().is_empty());
}

#[test]
fn barred_name_cannot_join_until_unbarred() {
    let mut log = two_regions();
    let bar = |name: &str, operator| Command::BarName { name: name.into(), operator };
    let unbar = |name: &str, operator| Command::UnbarName { name: name.into(), operator };
    assert_eq!(run(&mut log, bar("n3", true)), CommandReply::Done);
    // Operator names and node names are separate namespaces.
    assert_eq!(run(&mut log, join(3, "a", 0)), CommandReply::Done);
    assert_eq!(run(&mut log, bar("n4", false)), CommandReply::Done);
    assert_eq!(run(&mut log, bar("n4", false)), CommandReply::Unchanged);
    assert_eq!(refused(run(&mut log, join(4, "a", 0))), Rejection::Barred("n4".into()));
    // A barred member remains a member; removal is a separate step.
    assert_eq!(run(&mut log, bar("n2", false)), CommandReply::Done);
    assert_eq!(refused(run(&mut log, join(2, "b", 2))), Rejection::Barred("n2".into()));
    assert!(log.nodes().members().contains_key(&2));
    assert_eq!(run(&mut log, unbar("n4", true)), CommandReply::Unchanged);
    assert_eq!(run(&mut log, unbar("n4", false)), CommandReply::Done);
    assert_eq!(run(&mut log, join(4, "a", 0)), CommandReply::Done);
    let long = "x".repeat(MAX_NAME_BYTES + 1);
    assert!(matches!(refused(run(&mut log, bar(&long, false))), Rejection::TooLarge { .. }));
}

#[test]
fn legacy_snapshots_decode() {
    let mut log = two_regions();
    let (home, failover, shards) = ("a".into(), "b".into(), [0, 1].into());
    run(&mut log, Command::DefineWorkload { workload: 7, shards, home, failover });
    let legacy = (
        (log.applied, log.epoch, &log.nodes, &log.workloads, &log.bundles),
        (&log.playbooks, &log.settings, &log.retired, &log.clients),
    );
    let bytes = codec::encode(1, &legacy).unwrap();
    assert_eq!(ControlLog::decode(&bytes).unwrap(), log);
    assert!(ControlLog::decode(&codec::encode(FORMAT_WITH_SITES, &legacy).unwrap()).is_err());
    run(&mut log, Command::BarName { name: "n9".into(), operator: false });
    let legacy = (
        (log.applied, log.epoch, &log.nodes, &log.workloads, &log.bundles),
        (&log.playbooks, &log.settings, &log.retired, &log.clients, &log.barred),
    );
    let bytes = codec::encode(2, &legacy).unwrap();
    assert_eq!(ControlLog::decode(&bytes).unwrap(), log);
    let reason = Text::from("a scanner");
    let until = Timestamp::from_micros(1);
    let exception = Exception { host: Some("n1".into()), reason, until, ..Exception::default() };
    run(&mut log, Command::AddException(Box::new(exception)));
    assert_eq!(log.exceptions().all().len(), 1);
    let legacy = (
        (log.applied, log.epoch, &log.nodes, &log.workloads, &log.bundles, &log.playbooks),
        (&log.settings, &log.retired, &log.clients, &log.barred, &log.exceptions),
    );
    let bytes = codec::encode(3, &legacy).unwrap();
    assert_eq!(ControlLog::decode(&bytes).unwrap(), log);
}

#[test]
fn document_update_requires_current_version() {
    let mut log = two_regions();
    let put = |expected, hash: Option<u8>| Command::PutDocument {
        name: "rules".into(),
        expected,
        hash: hash.map(|h| [h; 32]),
        by: "a".into(),
    };
    let CommandReply::Version(first) = run(&mut log, put(None, Some(1))) else {
        panic!("not created")
    };
    assert_eq!(run(&mut log, put(None, Some(1))), CommandReply::Unchanged);
    assert!(matches!(
        refused(run(&mut log, put(None, Some(2)))),
        Rejection::ConcurrentChange { .. }
    ));
    let CommandReply::Version(second) = run(&mut log, put(Some(first), Some(2))) else {
        panic!("not changed")
    };
    assert!(second > first && log.documents().all()["rules"].hash == [2; 32]);
    assert!(matches!(
        refused(run(&mut log, put(Some(first), None))),
        Rejection::ConcurrentChange { .. }
    ));
    assert_eq!(run(&mut log, put(Some(second), None)), CommandReply::Done);
    assert!(log.documents().all().is_empty());
}

#[test]
fn only_one_concurrent_run_update_succeeds() {
    let mut log = two_regions();
    let put = |id: &str, expected, state: u8, outcome: Option<&str>| Command::PutRun {
        id: id.into(),
        expected,
        state: vec![state],
        outcome: outcome.map(Text::from),
        lasts: Timestamp::from_micros(i64::from(state)),
    };
    let CommandReply::Version(first) = run(&mut log, put("a", None, 1, None)) else {
        panic!("not started")
    };
    let CommandReply::Version(second) = run(&mut log, put("a", Some(first), 2, None)) else {
        panic!("not changed")
    };
    for late in [None, Some(first)] {
        assert!(matches!(
            refused(run(&mut log, put("a", late, 3, None))),
            Rejection::ConcurrentChange { .. }
        ));
    }
    assert_eq!(log.runs().all()["a"].state, [2]);
    assert_eq!(ControlLog::decode(&log.encode().unwrap()).unwrap(), log);

    // The ended run whose effects expire first is evicted, but its outcome is retained.
    run(&mut log, put("a", Some(second), 4, Some("well")));
    run(&mut log, put("longer", None, 5, Some("")));
    for n in 2..super::limits::MAX_RUNS {
        assert!(matches!(
            run(&mut log, put(&format!("b{n}"), None, 0, None)),
            CommandReply::Version(_)
        ));
    }
    assert!(matches!(run(&mut log, put("c", None, 0, None)), CommandReply::Version(_)));
    assert!(!log.runs().all().contains_key("a") && log.runs().all().contains_key("longer"));
    assert!(matches!(run(&mut log, put("c2", None, 0, None)), CommandReply::Version(_)));
    assert!(matches!(refused(run(&mut log, put("d", None, 0, None))), Rejection::Full { .. }));
    assert_eq!(log.runs().outcomes(), &["well"]);
}
