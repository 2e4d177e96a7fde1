//! Tests that entity state survives the loss of its owner.

use super::*;
use crate::limits::MAX_PART_STATE_BYTES;
use crate::protocol::lane::call;
use crate::protocol::message::{DataRequest, DataResponse};
use crate::recovery::checkpoint_replication::part_len;
use actors::detection::observer::VerdictObserver;
use cluster::topology::Peer;
use domain::Verdict;
use features::FeatureBatch;
use features::window_fields::WindowField;
use std::time::Instant;
use store::EntityState;

/// A checkpoint interval that elapses during a test.
const OFTEN: Duration = Duration::from_millis(100);

/// A checkpoint interval that never elapses during a test.
const NEVER: Duration = Duration::from_secs(3_600);

/// The events sent before the failure. Every third is from the brute-forcing host.
const BEFORE: usize = 600;

/// The features and verdict of the last event: its source's failures in the past hour, its repeat
/// count and its history length.
#[derive(Clone, Debug, Default, PartialEq)]
struct LastEvent {
    failures: f32,
    repeats: u32,
    tokens: usize,
    verdict: Option<Verdict>,
}

#[derive(Default)]
struct Probe(Mutex<LastEvent>);

impl VerdictObserver for Probe {
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], _: Duration) {
        let (Some(window), Some(repeats)) = (features.windows.last(), features.repeats.last())
        else {
            return;
        };
        *self.0.lock().unwrap() = LastEvent {
            failures: window.get(WindowField::AuthFailuresSrc1h),
            repeats: *repeats,
            tokens: features.blocks[0].block.history.last().unwrap().as_slice().len(),
            verdict: verdicts.last().cloned(),
        };
    }
}

impl TestCluster {
    /// Creates three nodes in two regions, with node 1 owning all workloads.
    fn owned_by_one() -> Self {
        let cluster = Self::new(&[(1, "eu"), (2, "us"), (3, "us")]);
        let mut state = cluster.log.0.lock().unwrap();
        state.owners.values_mut().for_each(|owner| *owner = 1);
        state.failover = "us".into();
        drop(state);
        cluster
    }

    /// Waits until the replicas hold a checkpoint of node 1 that was captured after `at`.
    async fn wait_replicated_after(&self, at: Instant) {
        for () in attempts() {
            if self.log.0.lock().unwrap().sent.get(&1).is_some_and(|taken| *taken > at) {
                return;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        panic!("no checkpoint reached the other region");
    }

    async fn request(&self, node: u64, message: DataRequest) -> DataResponse {
        let transport = self.transport(&Identity::node("acme", "eu", "n-9").unwrap());
        let peer = Peer { node, region: String::new(), address: node.to_string() };
        call(&transport, &peer, &message, HANG_TIMEOUT).await.unwrap()
    }

    /// Returns the node in the other region that holds the site's state, or the one
    /// that does not.
    async fn find_node(&self, is_replica: bool) -> u64 {
        for node in [2, 3] {
            let DataResponse::CheckpointVersions(versions) =
                self.request(node, DataRequest::CheckpointVersions).await
            else {
                panic!("no marks")
            };
            if versions.iter().any(|(held, _)| *held == SITE) == is_replica {
                return node;
            }
        }
        panic!("exactly one of the two must receive it");
    }
}

/// The fate of the owner before the last event.
#[derive(Clone, Copy, Debug, PartialEq)]
enum OwnerFate {
    Survives,
    Restarts,
    /// The owner dies and a node in the other region takes over. `sent` is whether that node was
    /// the replica.
    Dies {
        sent: bool,
    },
}

async fn last_event(interval: Duration, fate: OwnerFate) -> LastEvent {
    let cluster = TestCluster::owned_by_one();
    let probe = Arc::new(Probe::default());
    let mut nodes = BTreeMap::new();
    for node in 1..=3 {
        nodes.insert(node, cluster.start_with(node, probe.clone(), interval).await);
    }
    let mut sent = SendProgress::default();
    assert!(cluster.send(&log(BEFORE), &[1], Durability::Global, &mut sent).await);
    let mut owner = 1;
    if fate != OwnerFate::Survives {
        if interval == OFTEN {
            cluster.wait_replicated_after(Instant::now()).await;
        }
        if let OwnerFate::Dies { sent } = fate {
            owner = if interval == OFTEN { cluster.find_node(sent).await } else { 2 };
        }
        nodes.remove(&1).unwrap().kill().await;
    }
    match fate {
        OwnerFate::Survives => {}
        OwnerFate::Restarts => {
            nodes.insert(1, cluster.start_with(1, probe.clone(), interval).await);
        }
        OwnerFate::Dies { .. } => {
            let mut state = cluster.log.0.lock().unwrap();
            state.nodes.remove(&1);
            state.owners.values_mut().for_each(|node_id| *node_id = owner);
            state.epoch += 1;
        }
    }
    *probe.0.lock().unwrap() = LastEvent::default();
    assert!(cluster.send(&log(BEFORE + 1), &[owner], Durability::Local, &mut sent).await);
    assert_eq!(sent.counts.events, BEFORE as u64 + 1);
    for (_, node) in nodes {
        node.kill().await;
    }
    let last = probe.0.lock().unwrap().clone();
    assert!(last.verdict.is_some());
    last
}

#[tokio::test(flavor = "multi_thread")]
async fn successor_scores_like_previous_owner() {
    let baseline = last_event(OFTEN, OwnerFate::Survives).await;
    // The sshd lines within one second count as one attempt.
    assert!(
        baseline.failures > 50.0 && baseline.repeats >= 200 && baseline.tokens > 0,
        "{baseline:?}"
    );
    for fate in
        [OwnerFate::Restarts, OwnerFate::Dies { sent: true }, OwnerFate::Dies { sent: false }]
    {
        assert_eq!(last_event(OFTEN, fate).await, baseline, "{fate:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn entity_state_is_lost_without_checkpoints() {
    // Negative control for the test above.
    for fate in [OwnerFate::Restarts, OwnerFate::Dies { sent: true }] {
        let last = last_event(NEVER, fate).await;
        assert_eq!((last.failures, last.repeats, last.tokens), (1.0, 0, 0), "{fate:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn operators_cannot_read_checkpoints() {
    let cluster = TestCluster::owned_by_one();
    let node = cluster.start(1).await;
    // Wait until the node serves requests.
    assert!(cluster.send(&log(3), &[1], Durability::Local, &mut SendProgress::default()).await);
    let transport = cluster.transport(&Identity::operator("acme", "me").unwrap());
    let peer = Peer { node: 1, region: String::new(), address: "1".into() };
    for message in
        [DataRequest::CheckpointVersions, DataRequest::Fetch { workload: 0, after: None }]
    {
        let response = call(&transport, &peer, &message, HANG_TIMEOUT).await.unwrap();
        assert!(matches!(response, DataResponse::Refused(_)), "{response:?}");
    }
    node.kill().await;
}

#[test]
fn checkpoint_parts_are_bounded_and_nonempty() {
    let state = |bytes: usize| EntityState {
        workload: 0,
        kind: 0,
        key: 0,
        epoch: 1,
        sequence: 1,
        owner: 0,
        bytes: vec![0; bytes],
    };
    assert_eq!(part_len(&[]), 0);
    assert_eq!(part_len(&[state(MAX_PART_STATE_BYTES + 1), state(1)]), 1);
    let many = vec![state(1_000); 1_000];
    assert!((200..=MAX_PART_STATE_BYTES / 1_000).contains(&part_len(&many)));
}
