//! Failure agreement under flap damping, among coordinators that only exchange heartbeats.

use super::limits::{HEARTBEAT_INTERVAL, TICK_INTERVAL};
use super::*;
use coordination::control_log::{Client, Command, CommandRequest};

/// Enough outages to reach the longest damping period.
const OUTAGES: usize = 6;

/// Voters of one region, with ids from 1.
struct Voters {
    log: ControlLog,
    coordinators: Vec<Coordinator>,
    now: Duration,
}

impl Voters {
    fn start(count: u64) -> Self {
        let ids: BTreeSet<u64> = (1..=count).collect();
        let mut commands = vec![Command::AddRegion { region: "eu".into() }];
        for &node in &ids {
            commands.push(Command::JoinNode {
                node,
                name: format!("eu-{node}").into(),
                region: "eu".into(),
                address: format!("eu-{node}:1").into(),
                incarnation: 1,
            });
            commands.push(Command::AdmitNode { node });
        }

        let mut log = ControlLog::default();
        for (sequence, command) in (1..).zip(commands) {
            let request = CommandRequest { client: Client::default(), sequence, command };
            assert_eq!(log.apply(sequence, &request).rejection(), None);
        }

        let mut coordinators: Vec<_> = ids.iter().map(|id| Coordinator::new(*id, 1)).collect();
        for coordinator in &mut coordinators {
            coordinator.observe(Duration::ZERO, &log, &ids);
        }
        Self { log, coordinators, now: Duration::ZERO }
    }

    /// Runs for `seconds`, during which heartbeats arrive if `is_linked(from, to)`. Returns each
    /// successive set of nodes that node 1 counts as failed.
    fn run(&mut self, seconds: u64, is_linked: impl Fn(u64, u64) -> bool) -> Vec<Vec<u64>> {
        let end = self.now + Duration::from_secs(seconds);
        let mut history = Vec::new();
        while self.now < end {
            self.now += TICK_INTERVAL;
            for sender in 0..self.coordinators.len() {
                self.tick(sender, &is_linked);
            }
            history.push(self.failed_nodes());
        }
        history.dedup();
        history
    }

    fn tick(&mut self, index: usize, is_linked: impl Fn(u64, u64) -> bool) {
        let sender = &mut self.coordinators[index];
        sender.tick(self.now);

        // Real nodes do not send their heartbeats at the same moment.
        let local_time = self.now + TICK_INTERVAL * index as u32;
        if !local_time.as_millis().is_multiple_of(HEARTBEAT_INTERVAL.as_millis()) {
            return;
        }

        let from = sender.me;
        let heartbeat = sender.next_heartbeat(self.now, &self.log);
        for receiver in &mut self.coordinators {
            if receiver.me != from && is_linked(from, receiver.me) {
                receiver.on_heartbeat(self.now, from, heartbeat.clone());
            }
        }
    }

    /// Causes repeated outages, and returns five seconds after the last.
    fn flap(&mut self, is_linked_during_outage: impl Fn(u64, u64) -> bool) {
        for _ in 0..OUTAGES {
            self.run(35, |_, _| true);
            self.run(4, &is_linked_during_outage);
        }
        self.run(5, |_, _| true);
    }

    fn failed_nodes(&self) -> Vec<u64> {
        let failed = self.coordinators[0].failed(self.now);
        let ids = self.coordinators.iter().map(|coordinator| coordinator.me);
        ids.filter(|id| failed.contains(&Subject::Node(*id))).collect()
    }
}

#[test]
fn failure_is_agreed_promptly_when_the_quorum_needs_a_damped_voter() {
    for (count, flapping) in [(3, vec![2]), (5, vec![2, 3])] {
        let mut voters = Voters::start(count);
        voters.flap(|from, _| !flapping.contains(&from));
        assert_eq!(voters.failed_nodes(), flapping);

        let crashed = count;
        let history = voters.run(3, |from, to| from != crashed && to != crashed);

        assert!(voters.failed_nodes().contains(&crashed), "{count} voters: {history:?}");
        let is_healthy = |node: &u64| *node != crashed && !flapping.contains(node);
        assert!(!history.iter().flatten().any(is_healthy), "{count} voters: {history:?}");
    }
}

#[test]
fn voter_stays_damped_when_the_quorum_can_spare_it() {
    let mut voters = Voters::start(5);
    voters.flap(|from, _| from != 2);

    let history = voters.run(10, |from, to| from != 5 && to != 5);

    assert_eq!(history, [vec![2], vec![2, 5]]);
}

#[test]
fn voter_with_flapping_inbound_links_stays_failed() {
    let mut voters = Voters::start(3);
    voters.flap(|_, to| to != 2);

    for _ in 0..OUTAGES {
        assert_eq!(voters.run(4, |_, to| to != 2), [[2]]);
        assert_eq!(voters.run(10, |_, _| true), [[2]]);
    }
}

#[test]
fn repeated_full_partitions_fail_no_node() {
    let mut voters = Voters::start(3);
    voters.flap(|_, _| false);

    let history = voters.run(40, |_, _| true);

    assert!(history.iter().all(Vec::is_empty), "{history:?}");
}
