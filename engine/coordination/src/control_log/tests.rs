use super::limits::*;
use super::*;
use domain::Text;

/// A control log with a single client.
#[derive(Default)]
struct Bench {
    log: ControlLog,
    sequence: u64,
}

impl Bench {
    fn run(&mut self, command: Command) -> CommandReply {
        self.sequence += 1;
        let request =
            CommandRequest { client: Client::default(), sequence: self.sequence, command };
        self.log.apply(self.sequence, &request)
    }

    /// Creates admitted nodes 1 in region `a` and 2 in region `b`.
    fn two_regions() -> Self {
        let mut bench = Self::default();
        for (node, region) in [(1, "a"), (2, "b")] {
            assert_eq!(bench.run(Command::AddRegion { region: region.into() }), CommandReply::Done);
            assert_eq!(bench.run(join(node, region, 1)), CommandReply::Done);
            assert_eq!(bench.run(Command::AdmitNode { node }), CommandReply::Done);
        }
        bench
    }

    fn with_workload() -> Self {
        let mut bench = Self::two_regions();
        assert_eq!(bench.run(define(7, [0, 1])), CommandReply::Done);
        bench
    }

    /// Advances a new bundle to the canary stage and returns its version.
    fn canary(&mut self, hash: u8) -> u64 {
        let evidence = Text::from("auc 0.99");
        let register = Command::RegisterBundle { hash: [hash; 32], evidence: evidence.clone() };
        let CommandReply::Version(version) = self.run(register) else { panic!("no version") };
        let steps = [
            Command::ShadowBundle { version, evidence: evidence.clone() },
            Command::MarkBundleReady { version, node: 1, evidence: evidence.clone() },
            Command::CanaryBundle { version, region: "a".into(), evidence },
        ];
        for step in steps {
            // A node that was ready earlier yields `Unchanged`.
            assert_eq!(self.run(step).rejection(), None);
        }
        version
    }

    fn activate(&mut self, version: u64) -> CommandReply {
        let expected_epoch = self.log.bundles().epoch();
        self.run(Command::ActivateBundle { version, expected_epoch, evidence: "good".into() })
    }

    fn roll_back(&mut self, version: u64) -> CommandReply {
        let expected_epoch = self.log.bundles().epoch();
        self.run(Command::RollbackBundle { version, expected_epoch, evidence: "bad".into() })
    }
}

fn join(node: u64, region: &str, incarnation: u64) -> Command {
    let (name, address) = (format!("n{node}").into(), format!("10.0.0.{node}:7000").into());
    Command::JoinNode { node, name, region: region.into(), address, incarnation }
}

fn define(workload: u32, shards: impl IntoIterator<Item = u32>) -> Command {
    let shards = shards.into_iter().collect();
    Command::DefineWorkload { workload, shards, home: "a".into(), failover: "b".into() }
}

const fn assign(owner: Option<u64>, expected_epoch: u64) -> Command {
    Command::AssignWorkload { workload: 7, owner, expected_epoch }
}

fn refused(reply: &CommandReply) -> &Rejection {
    reply.rejection().expect("a refusal")
}

#[test]
fn assignment_with_stale_epoch_is_rejected() {
    let mut bench = Bench::with_workload();
    assert_eq!(bench.run(assign(Some(1), 0)), CommandReply::Epoch(1));
    // A proposer with a stale view.
    let stale = Rejection::StaleEpoch { expected: 0, current: 1 };
    assert_eq!(bench.run(assign(Some(2), 0)), CommandReply::Rejected(stale));
    assert_eq!(bench.run(assign(Some(2), 1)), CommandReply::Epoch(2));
    assert_eq!(bench.run(assign(None, 2)), CommandReply::Epoch(3));
    // Epochs are not reused after the workload is removed and redefined.
    assert_eq!(
        bench.run(Command::RemoveWorkload { workload: 7, expected_epoch: 3 }),
        CommandReply::Done
    );
    assert_eq!(bench.run(define(7, [0, 1])), CommandReply::Done);
    assert_eq!(bench.run(assign(Some(1), 0)), CommandReply::Epoch(4));
    assert_eq!(bench.log.workloads().for_shard(1).and_then(|w| w.owner), Some(1));
}

#[test]
fn rehome_requires_expected_placement() {
    let mut bench = Bench::with_workload();
    let mut rehome = |home: &str, failover: &str, expected: (&str, &str), expected_epoch| {
        bench.run(Command::RehomeWorkload {
            workload: 7,
            home: home.into(),
            failover: failover.into(),
            expected_home: expected.0.into(),
            expected_failover: expected.1.into(),
            expected_epoch,
        })
    };
    let stale = Rejection::StaleEpoch { expected: 5, current: 0 };
    assert_eq!(rehome("b", "a", ("a", "b"), 5), CommandReply::Rejected(stale));
    assert_eq!(rehome("b", "a", ("a", "b"), 0), CommandReply::Done);
    let placed = Rejection::WorkloadMoved { home: "b".into(), failover: "a".into() };
    assert_eq!(rehome("b", "b", ("a", "b"), 0), CommandReply::Rejected(placed));
}

#[test]
fn workloads_go_to_admitted_nodes_of_their_regions() {
    let mut bench = Bench::with_workload();
    bench.run(Command::AddRegion { region: "c".into() });
    bench.run(join(3, "c", 1));
    bench.run(join(4, "a", 1));
    bench.run(Command::AdmitNode { node: 3 });
    assert_eq!(refused(&bench.run(assign(Some(3), 0))), &Rejection::OutsideRegions(3));
    assert_eq!(refused(&bench.run(assign(Some(4), 0))), &Rejection::NotAdmitted(4));
    let unknown_node = bench.run(assign(Some(9), 0));
    assert_eq!(refused(&unknown_node).to_string(), "node 9 not found");
    let taken = bench.run(define(8, [1, 2]));
    assert_eq!(refused(&taken).to_string(), "shard 1 belongs to workload 7");
    assert!(matches!(refused(&bench.run(define(8, [MAX_SHARDS]))), Rejection::TooLarge { .. }));
    assert_eq!(refused(&bench.run(define(8, []))), &Rejection::Empty(ObjectKind::Shard));
}

#[test]
fn node_leaves_only_when_unused_and_cannot_rejoin() {
    let mut bench = Bench::with_workload();
    bench.run(assign(Some(1), 0));
    let leave = bench.run(Command::RemoveNode { node: 1 });
    assert_eq!(refused(&leave).to_string(), "node 1 is in use by workload 7");
    bench.run(assign(Some(2), 1));
    assert_eq!(bench.run(Command::RemoveNode { node: 1 }), CommandReply::Done);
    assert_eq!(refused(&bench.run(join(1, "a", 2))), &Rejection::NodeLeft(1));
}

#[test]
fn evicted_departed_ids_cannot_be_reused() {
    let mut nodes = Nodes::default();
    nodes.add_region(&"a".into()).unwrap();
    let node = |id: u64| Node {
        name: format!("n{id}").into(),
        region: "a".into(),
        address: Text::default(),
        incarnation: 1,
        admitted: false,
    };
    nodes.join(5, node(5)).unwrap();
    for id in 10..20 + MAX_DEPARTED_NODES as u64 {
        nodes.join(id, node(id)).unwrap();
        nodes.leave(id).unwrap();
    }
    assert_eq!(nodes.join(10, node(10)), Err(Rejection::NodeLeft(10)));
    assert_eq!(nodes.join(1, node(1)), Err(Rejection::NodeLeft(1)));
    // A current member is unaffected, even though its id is below all departed ones.
    assert!(!nodes.has_left(5));
    assert_eq!(nodes.join(5, Node { incarnation: 2, ..node(5) }), Ok(CommandReply::Done));
}

#[test]
fn stale_incarnation_is_rejected() {
    let mut bench = Bench::two_regions();
    assert_eq!(bench.run(join(1, "a", 1)), CommandReply::Unchanged);
    assert_eq!(bench.run(join(1, "a", 3)), CommandReply::Done);
    assert!(bench.log.nodes().members()[&1].admitted, "the node stays admitted");
    let stale = Rejection::StaleIncarnation { given: 2, known: 3 };
    assert_eq!(refused(&bench.run(join(1, "a", 2))), &stale);
}

#[test]
fn bundle_activates_and_rolls_back() {
    let mut bench = Bench::two_regions();
    let first = bench.canary(1);
    assert_eq!(bench.log.bundles().used_in("a"), Some(first));
    assert_eq!(bench.log.bundles().used_in("b"), None);
    assert_eq!(bench.activate(first), CommandReply::Epoch(1));
    // Rolling back the first bundle falls back to locally trained models.
    assert_eq!(bench.roll_back(first), CommandReply::Epoch(2));
    assert_eq!(bench.log.bundles().active(), None);
    assert_eq!(bench.canary(1), first);
    assert_eq!(bench.activate(first), CommandReply::Epoch(3));
    let second = bench.canary(2);
    let third = bench.run(Command::RegisterBundle { hash: [3; 32], evidence: "".into() });
    assert_eq!(third, CommandReply::Version(3));
    assert_eq!(bench.activate(second), CommandReply::Epoch(4));
    assert_eq!(bench.log.bundles().active(), Some(second));
    let retire = bench.run(Command::RetireBundle { version: first });
    assert!(
        matches!(refused(&retire), Rejection::WrongStage { .. }),
        "a rollback target cannot be retired"
    );
    let late = Command::RollbackBundle { version: second, expected_epoch: 3, evidence: "".into() };
    assert_eq!(refused(&bench.run(late)), &Rejection::StaleEpoch { expected: 3, current: 4 });
    assert_eq!(bench.roll_back(second), CommandReply::Epoch(5));
    assert_eq!(bench.log.bundles().active(), Some(first));
    let steps = &bench.log.bundles().all()[&second].steps;
    assert_eq!(
        steps.last().map(|step| (&step.stage, step.evidence.as_str())),
        Some((&BundleStage::RolledBack, "bad"))
    );
    assert_eq!(bench.run(Command::RetireBundle { version: second }), CommandReply::Done);
}

#[test]
fn bundle_cannot_skip_stages() {
    let mut bench = Bench::two_regions();
    bench.run(Command::RegisterBundle { hash: [1; 32], evidence: "".into() });
    let version = 1;
    let ready = Command::MarkBundleReady { version, node: 1, evidence: "".into() };
    let canary = |r: &str| Command::CanaryBundle { version, region: r.into(), evidence: "".into() };
    let registered = Rejection::WrongStage { version, stage: BundleStage::Registered };
    assert_eq!(refused(&bench.run(ready.clone())), &registered);
    assert_eq!(refused(&bench.run(canary("a"))), &registered);
    assert_eq!(refused(&bench.activate(version)), &registered);
    bench.run(Command::ShadowBundle { version, evidence: "".into() });
    assert!(matches!(refused(&bench.run(canary("a"))), Rejection::NotReady { .. }));
    bench.run(ready);
    assert!(matches!(refused(&bench.run(canary("b"))), Rejection::NotReady { .. }));
    assert_eq!(bench.run(canary("a")), CommandReply::Done);
    let long = Text::from("x".repeat(MAX_EVIDENCE_BYTES + 1));
    let long = bench.run(Command::ShadowBundle { version, evidence: long });
    assert!(matches!(refused(&long), Rejection::TooLarge { kind: ObjectKind::Evidence, .. }));
}

#[test]
fn playbook_retains_newest_and_active_versions() {
    let mut bench = Bench::default();
    let publish = |version| Command::PublishPlaybook {
        name: "block".into(),
        version,
        hash: [version as u8; 32],
    };
    bench.run(publish(1));
    let activate = Command::ActivatePlaybook { name: "block".into(), version: 1 };
    assert_eq!(bench.run(activate), CommandReply::Done);
    for version in 2..40 {
        assert_eq!(bench.run(publish(version)), CommandReply::Done);
    }
    let versions = &bench.log.playbooks().all()["block"].versions;
    assert_eq!(versions.len(), MAX_PLAYBOOK_VERSIONS);
    assert!(versions.contains_key(&1) && !versions.contains_key(&2));
    assert_eq!(refused(&bench.run(publish(3))), &Rejection::OldVersion { given: 3, newest: 39 });
}

#[test]
fn evicted_client_is_rejected() {
    let mut log = ControlLog::default();
    let request = |opened, nonce, sequence| CommandRequest {
        client: Client { opened, nonce },
        sequence,
        command: Command::AddRegion { region: "a".into() },
    };
    assert_eq!(log.apply(1, &request(0, 0, 1)), CommandReply::Done);
    for n in 1..=MAX_CLIENTS as u64 {
        log.apply(1 + n, &request(1, n, 1));
    }
    assert_eq!(log.client_count(), MAX_CLIENTS);
    let gone = Client { opened: 0, nonce: 0 };
    let forgotten = Rejection::ClientEvicted(gone);
    assert_eq!(log.apply(2_000, &request(0, 0, 1)), CommandReply::Rejected(forgotten));
    assert!(matches!(
        log.apply(2_000, &request(2_001, 0, 1)).rejection(),
        Some(Rejection::FutureClient(_))
    ));
    // A client opened later is accepted.
    assert_eq!(log.apply(2_000, &request(1, 9_999, 1)), CommandReply::Unchanged);
}

#[test]
fn retry_with_evicted_reply_is_rejected() {
    let mut bench = Bench::default();
    for n in 0..=MAX_REPLIES_PER_CLIENT {
        bench.run(Command::SetFlag { name: "x".into(), value: Some(n.to_string().into()) });
    }
    let command = Command::SetFlag { name: "x".into(), value: Some("0".into()) };
    let old = CommandRequest { client: Client::default(), sequence: 1, command };
    let reply = bench.log.apply(999, &old);
    assert_eq!(reply, CommandReply::Rejected(Rejection::ReplyEvicted { sequence: 1 }));
    assert_eq!(bench.log.settings().flags()["x"].as_str(), MAX_REPLIES_PER_CLIENT.to_string());
}
