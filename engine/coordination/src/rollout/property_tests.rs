//! Rollout invariants under arbitrary event orders.

use super::*;
use crate::control_log::CommandReply;
use crate::test_bench::Bench;
use proptest::prelude::*;

const CONFIG: RolloutConfig = RolloutConfig { budget: 1e-5 };
const NODES: [(u64, &str); 5] = [(1, "eu"), (2, "eu"), (3, "us"), (4, "us"), (5, "ap")];

#[derive(Clone, Debug)]
enum Event {
    Ready {
        bundle: usize,
        node: u64,
    },
    /// A node scores this many more rows.
    Rows {
        node: u64,
        rows: u64,
    },
    /// The leader changes and loses its rollout state.
    NewLeader,
    /// Time advances and the leader runs one step.
    Step {
        seconds: u64,
    },
}

fn any_event() -> impl Strategy<Value = Event> {
    prop_oneof![
        (0..3usize, 1..6u64).prop_map(|(bundle, node)| Event::Ready { bundle, node }),
        (1..6u64, 1..400u64).prop_map(|(node, rows)| Event::Rows { node, rows }),
        Just(Event::NewLeader),
        (0..30u64).prop_map(|seconds| Event::Step { seconds }),
    ]
}

/// A cluster that reports accurate measurements of three bundles, the second of which is poisoned.
struct World {
    bench: Bench,
    controller: RolloutController,
    now: u64,
    /// Rows scored, by node, bundle and stage.
    rows: BTreeMap<(u64, u64, u64), u64>,
    versions: Vec<u64>,
}

impl World {
    fn new() -> Self {
        let mut bench = Bench::with_nodes(&NODES);
        let versions = (1..=3u8).map(|hash| {
            let new = Command::RegisterBundle { hash: [hash; 32], evidence: "".into() };
            let CommandReply::Version(version) = bench.run(new) else { panic!() };
            bench.run(Command::SetFlag { name: auto_flag(version), value: Some("1".into()) });
            version
        });
        let versions = versions.collect();
        let controller = RolloutController::new(CONFIG);
        Self { bench, controller, now: 0, rows: BTreeMap::new(), versions }
    }

    fn reports(&self) -> TrialReports {
        let mut reports = TrialReports::new();
        for ((node, version, since), rows) in &self.rows {
            let (rows, poisoned) = (*rows, *version == self.versions[1]);
            let uses = self.bench.log.bundles().used_in(region(*node)) == Some(*version);
            let new = if poisoned { rows * 9 / 10 } else { rows / 1_000 };
            let pairs = PairedCounts { rows, new, ..PairedCounts::default() };
            let live = LiveCounts { rows, alarms: new, batches: rows / 50, late: 0 };
            let none = LiveCounts::default();
            let (with, without) = if uses { (live, none) } else { (none, live) };
            let (version, since) = (*version, *since);
            let report = TrialReport { version, since, uses, pairs, with, without };
            reports.entry(*node).or_default().push(report);
        }
        reports
    }

    fn apply(&mut self, event: &Event) {
        match event {
            Event::Ready { bundle, node } => {
                let version = self.versions[*bundle];
                let known = self.bench.log.bundles().all();
                if !matches!(
                    known[&version].stage,
                    BundleStage::Registered | BundleStage::RolledBack
                ) {
                    let (node, evidence) = (*node, "".into());
                    self.bench.run(Command::MarkBundleReady { version, node, evidence });
                }
            }
            Event::Rows { node, rows } => {
                let bundles = self.bench.log.bundles().all();
                let keys = bundles.iter().map(|(version, b)| (*node, *version, b.since()));
                for key in keys.collect::<Vec<_>>() {
                    *self.rows.entry(key).or_default() += rows;
                }
            }
            Event::NewLeader => self.controller = RolloutController::new(CONFIG),
            Event::Step { seconds } => {
                self.now += seconds;
                let now = Duration::from_secs(self.now);
                let reports = self.reports();
                for command in self.controller.step(now, &self.bench.log, &reports) {
                    // The bench asserts that no command is rejected.
                    self.bench.run(command);
                }
            }
        }
    }

    fn stage(&self, bundle: usize) -> &BundleStage {
        &self.bench.log.bundles().all()[&self.versions[bundle]].stage
    }
}

fn region(node: u64) -> &'static str {
    NODES.iter().find(|(n, _)| *n == node).unwrap().1
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(300))]

    #[test]
    fn stages_are_exclusive_and_poisoned_bundle_never_activates(
        all in prop::collection::vec(any_event(), 1..120)
    ) {
        let mut world = World::new();
        for event in &all {
            world.apply(event);
            let stages: Vec<&BundleStage> = (0..3).map(|b| world.stage(b)).collect();
            let active = stages.iter().filter(|s| ***s == BundleStage::Active).count();
            let tried = stages.iter().filter(|s| matches!(s, BundleStage::Canary(_))).count();
            prop_assert!(active <= 1 && tried <= 1, "{stages:?}");
            prop_assert_ne!(world.stage(1), &BundleStage::Active);
        }
        // Liveness: the poisoned bundle is eventually rolled back, and a good one becomes active.
        for _ in 0..12 {
            for node in 1..=5 {
                for bundle in 0..3 {
                    world.apply(&Event::Ready { bundle, node });
                }
                world.apply(&Event::Rows { node, rows: 300 });
                world.apply(&Event::Step { seconds: 0 });
            }
            world.apply(&Event::Step { seconds: 61 });
        }
        prop_assert_eq!(world.stage(1), &BundleStage::RolledBack);
        let good = [world.stage(0), world.stage(2)];
        prop_assert!(good.contains(&&BundleStage::Active), "{:?}", good);
    }
}
