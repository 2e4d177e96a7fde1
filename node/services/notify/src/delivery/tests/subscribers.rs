//! Tests of the messages that a machine channel receives while its sender's replicas lag.

use crate::config::ChannelConfig;
use crate::delivery::DeliveryLoop;
use crate::delivery_state::DeliveryState;
use crate::tests::{TestNode, closed, record};
use actors::ports::Clock;
use cluster::replication::ReplicatedFinding;
use cluster::topology::{ClusterView, Owner, Peer, WorkloadRegions};
use coordination::findings::TriageUpdate;
use domain::terms::{TermKind, TermRank};
use domain::{Classification, Filing, Severity, Timestamp};
use futures_util::FutureExt as _;
use incidents::Action;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use tokio::time::timeout;

const CHANNEL: &str = "cases";

/// A manual clock, and a cluster with one peer in another region.
#[derive(Debug, Default)]
struct Surroundings {
    secs: AtomicU64,
    is_cut: AtomicBool,
}

impl Clock for Surroundings {
    fn now(&self) -> Duration {
        Duration::from_secs(self.secs.load(Relaxed))
    }

    fn wall(&self) -> Timestamp {
        Timestamp::from_micros(1_782_000_000_000_000).plus_secs(self.now().as_secs_f64())
    }
}

impl ClusterView for Surroundings {
    fn node_id(&self) -> u64 {
        1
    }

    fn region(&self) -> String {
        "eu".into()
    }

    fn shards(&self) -> usize {
        1
    }

    fn owner(&self, _: usize) -> Option<Owner> {
        Some(Owner { workload: 0, node: 1, address: String::new() })
    }

    fn has_lease(&self, _: u32) -> bool {
        true
    }

    fn leased_workloads(&self) -> BTreeMap<u32, u64> {
        BTreeMap::from([(0, 1)])
    }

    fn is_assigned(&self, _: u32) -> bool {
        true
    }

    fn regions_of(&self, _: u32) -> Option<WorkloadRegions> {
        None
    }

    /// Returns a peer at the node's own address, where [`Sender::connect`] serves its state.
    fn peers(&self) -> Vec<Peer> {
        vec![Peer { node: 2, region: "us".into(), address: "eu-1".into() }]
    }

    fn live_peers(&self) -> Vec<Peer> {
        if self.is_cut.load(Relaxed) { Vec::new() } else { self.peers() }
    }
}

/// A node that delivers to a file.
struct Sender {
    node: TestNode,
    surroundings: Arc<Surroundings>,
    delivery: DeliveryLoop,
}

impl Sender {
    async fn start(format: &str, filter: Value) -> Self {
        let mut node = TestNode::start().await;
        let surroundings = Arc::<Surroundings>::default();
        let deps = &mut Arc::get_mut(&mut node.service).unwrap().deps;
        deps.clock = Arc::<Surroundings>::clone(&surroundings);
        deps.cluster = Arc::<Surroundings>::clone(&surroundings);

        let spec = json!({ "target": { "kind": "file", "format": format }, "filter": filter });
        let spec = serde_json::from_value(spec).unwrap();
        let config = ChannelConfig::new(CHANNEL, spec, "me", Timestamp::default(), "salt".into());
        let notifier = Arc::clone(&node.service);
        // This creates the directory of the file.
        notifier.store.replace(CHANNEL, &DeliveryState::default()).unwrap();
        let delivery =
            DeliveryLoop::new(notifier, config.unwrap().into(), DeliveryState::default());
        Self { node, surroundings, delivery }
    }

    async fn of_incidents() -> Self {
        Self::start("ocsf", json!({ "incidents": true, "query": "noise:false" })).await
    }

    async fn receive(&self, finding: ReplicatedFinding) {
        self.node.service.deps.findings.merge(vec![finding]).await.unwrap();
    }

    fn receive_filing(&self, finding: &ReplicatedFinding) {
        let mut filing = Filing::default();
        filing.terms.add(TermKind::Process, TermRank::by_size(1.0), "inventory.exe");
        self.node.service.deps.findings.filings().record([(finding.id, filing)].into());
    }

    fn cut_and_heal(&mut self) {
        self.surroundings.is_cut.store(true, Relaxed);
        self.delivery.observe_regions();
        self.surroundings.is_cut.store(false, Relaxed);
    }

    fn connect(&self, peer: &Self) {
        self.node.running.services.register(&peer.node.service);
    }

    fn messages(&self) -> Vec<Value> {
        let path = self.node.service.store.findings_path(CHANNEL);
        let text = std::fs::read_to_string(path).unwrap_or_default();
        text.lines().map(|line| line.parse().unwrap()).collect()
    }

    /// Runs a round after `secs`, and returns its messages.
    async fn round_after(&mut self, secs: u64) -> Vec<Value> {
        self.surroundings.secs.fetch_add(secs, Relaxed);
        self.node.service.deps.incidents.snapshot().await.unwrap();
        let earlier = self.messages().len();
        self.delivery.round().await;
        assert_eq!(self.delivery.failures, 0, "{:?}", self.node.service.statuses);
        self.messages().split_off(earlier)
    }
}

fn scan(severity: Severity) -> ReplicatedFinding {
    record("10.0.0.5", severity)
}

/// Returns the other side of a cut, which has delivered the incident of `finding`.
async fn peer_that_sent(finding: ReplicatedFinding) -> Sender {
    let mut peer = Sender::of_incidents().await;
    peer.receive(finding).await;
    assert_eq!(peer.round_after(1).await.len(), 1);
    peer
}

#[tokio::test(flavor = "multi_thread")]
async fn state_older_than_the_one_sent_beyond_a_cut_is_not_sent() {
    let mut sender = Sender::of_incidents().await;
    sender.receive(scan(Severity::Medium)).await;
    let peer = peer_that_sent(scan(Severity::High)).await;
    sender.connect(&peer);
    sender.cut_and_heal();
    assert!(sender.round_after(60).await.is_empty());

    sender.receive(scan(Severity::Critical)).await;
    sender.round_after(1).await;
    sender.round_after(60).await;
    assert_eq!(sender.messages()[0]["severity"], "Critical");
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_fetch_after_a_cut_is_retried_before_sending() {
    let mut sender = Sender::of_incidents().await;
    sender.receive(scan(Severity::High)).await;
    sender.cut_and_heal();
    assert!(sender.round_after(1).await.is_empty());

    let peer = peer_that_sent(scan(Severity::High)).await;
    sender.connect(&peer);
    assert!(sender.round_after(1).await.is_empty());
    assert!(sender.round_after(60).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn peer_that_keeps_failing_does_not_silence_the_channel() {
    let mut sender = Sender::of_incidents().await;
    sender.receive(scan(Severity::High)).await;
    sender.cut_and_heal();
    for _ in 0..3 {
        sender.round_after(1).await;
    }
    assert_eq!(sender.messages().len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn replayed_incident_is_created_with_the_id_of_its_last_message() {
    let mut sender = peer_that_sent(scan(Severity::Medium)).await;
    sender.receive(scan(Severity::High)).await;
    let last = sender.round_after(1).await.remove(0);

    for _ in 0..2 {
        let mut state = sender.node.service.store.load(CHANNEL).unwrap();
        state.forget_incident(state.sent_incidents().pop_first().unwrap());
        sender.delivery.state = state;
        sender.delivery.idle_digest = None;

        let replayed = sender.round_after(1).await.remove(0);
        assert_eq!(replayed["metadata"]["uid"], last["metadata"]["uid"]);
        assert_eq!(replayed["activity_name"], "Create");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn missing_open_incident_is_closed_once_no_peer_can_have_it() {
    let mut peer = peer_that_sent(scan(Severity::High)).await;
    peer.receive(closed(record("10.9.0.6", Severity::High))).await;
    assert_eq!(peer.round_after(1).await.len(), 1);
    let mut sender = Sender::of_incidents().await;
    sender.delivery.state = peer.delivery.state.clone();

    sender.surroundings.is_cut.store(true, Relaxed);
    assert!(sender.round_after(1).await.is_empty());
    assert!(sender.round_after(60).await.is_empty());
    sender.surroundings.is_cut.store(false, Relaxed);
    assert!(sender.round_after(1).await.is_empty());

    let messages = sender.round_after(60).await;
    assert_eq!(messages.len(), 1);
    let ended = &messages[0]["unmapped"]["watchfire"];
    assert_eq!(ended["id"], peer.messages()[0]["metadata"]["correlation_uid"]);
    assert!(ended["status"] == "closed" && ended["deleted"] == true, "{ended}");

    sender.delivery.idle_digest = None;
    assert!(sender.round_after(60).await.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn later_baseline_replaces_an_earlier_one() {
    let mut sender = Sender::of_incidents().await;
    let notifier = Arc::clone(&sender.node.service);
    for severity in Severity::ALL {
        sender.receive(scan(severity)).await;
        notifier.prepare_channel(CHANNEL, &sender.delivery.config.spec).await.unwrap();
        sender.delivery.state = notifier.store.load(CHANNEL).unwrap();
        assert!(sender.round_after(0).await.is_empty(), "{severity:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn baseline_keeps_the_record_of_a_delivery() {
    let sender = peer_that_sent(scan(Severity::High)).await;
    let notifier = &sender.node.service;
    notifier.prepare_channel(CHANNEL, &sender.delivery.config.spec).await.unwrap();
    assert_eq!(notifier.store.load(CHANNEL).unwrap(), sender.delivery.state);
}

#[tokio::test(flavor = "multi_thread")]
async fn baseline_of_a_node_that_missed_a_delivery_loses_the_merge() {
    let peer = peer_that_sent(scan(Severity::High)).await;
    let lagging = Sender::of_incidents().await;
    lagging.receive(scan(Severity::High)).await;
    lagging.surroundings.secs.store(60, Relaxed);
    let notifier = &lagging.node.service;
    notifier.prepare_channel(CHANNEL, &lagging.delivery.config.spec).await.unwrap();

    let mut merged = notifier.store.load(CHANNEL).unwrap();
    merged.merge(&peer.delivery.state.page(None, usize::MAX));
    assert_eq!(merged, peer.delivery.state);
}

#[tokio::test(flavor = "multi_thread")]
async fn escalation_after_a_restart_is_sent_at_once() {
    let mut sender = peer_that_sent(scan(Severity::High)).await;
    let DeliveryLoop { notifier, config, state, .. } = sender.delivery;
    sender.delivery = DeliveryLoop::new(notifier, config, state);

    sender.receive(scan(Severity::Critical)).await;
    assert_eq!(sender.round_after(1).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn noise_whose_filing_arrives_late_is_not_sent() {
    let mut sender = Sender::of_incidents().await;
    let on_host = |number: u8| record(&format!("10.{number}.0.1"), Severity::Medium);
    let classification = Some(Some(Classification::FalsePositive));
    let label = TriageUpdate { classification, ..TriageUpdate::default() };
    for finding in (1..=12).map(on_host) {
        sender.receive_filing(&finding);
        sender.receive(finding.clone()).await;
        sender.node.service.deps.findings.apply_triage(finding.id, &label).await.unwrap();
    }
    sender.round_after(1).await;

    sender.receive(on_host(20)).await;
    assert!(sender.round_after(1).await.is_empty());
    sender.receive_filing(&on_host(20));
    assert!(sender.round_after(60).await.is_empty());

    // Without the familiar program, a finding is only delayed.
    sender.receive(on_host(21)).await;
    sender.round_after(1).await;
    assert_eq!(sender.round_after(60).await.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn incident_that_looks_relevant_waits_for_its_filing_too() {
    let mut sender = Sender::of_incidents().await;
    let on_host = |number: u8| record(&format!("10.{number}.0.1"), Severity::Medium);
    // Two thirds of these findings were true, but none with the familiar program.
    for number in 1..=90 {
        let finding = on_host(number);
        let mut classification = Classification::TruePositive;
        if number % 3 == 0 {
            classification = Classification::FalsePositive;
            sender.receive_filing(&finding);
        }
        let label =
            TriageUpdate { classification: Some(Some(classification)), ..TriageUpdate::default() };
        sender.receive(finding.clone()).await;
        sender.node.service.deps.findings.apply_triage(finding.id, &label).await.unwrap();
    }
    while !sender.round_after(60).await.is_empty() {}
    sender.round_after(60).await;

    sender.receive(on_host(100)).await;
    assert!(sender.round_after(1).await.is_empty());
    let sent = sender.round_after(60).await.remove(0);
    assert!(sent["unmapped"]["watchfire"]["relevance"].as_f64() > Some(0.5), "{sent}");
}

#[tokio::test(flavor = "multi_thread")]
async fn channel_without_confidence_delivers_during_a_regrouping() {
    let mut sender = Sender::start("ecs", json!({})).await;
    sender.receive(scan(Severity::High)).await;
    let mut regrouping = Box::pin(sender.node.service.deps.incidents.snapshot());
    assert!(regrouping.as_mut().now_or_never().is_none());

    timeout(Duration::from_secs(20), sender.delivery.round()).await.unwrap();
    assert_eq!(sender.messages().len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn prompt_snapshot_during_a_regrouping_is_the_previous_one() {
    let sender = Sender::of_incidents().await;
    let incidents = &sender.node.service.deps.incidents;
    let previous = incidents.snapshot().await.unwrap();
    sender.receive(scan(Severity::High)).await;
    let mut regrouping = Box::pin(incidents.snapshot());
    assert!(regrouping.as_mut().now_or_never().is_none());

    let prompt = timeout(Duration::from_secs(20), incidents.prompt_snapshot()).await.unwrap();
    assert!(Arc::ptr_eq(&prompt.unwrap(), &previous));
}

#[tokio::test(flavor = "multi_thread")]
async fn prompt_snapshot_is_available_after_a_comment() {
    let sender = Sender::of_incidents().await;
    sender.receive(scan(Severity::High)).await;
    let incidents = &sender.node.service.deps.incidents;
    let id = incidents.snapshot().await.unwrap().list.incidents[0].id;
    incidents.act(id, &Action::Comment("Seen".into()), &"me".into()).await.unwrap().unwrap();

    let mut regrouping = Box::pin(incidents.snapshot());
    assert!(regrouping.as_mut().now_or_never().is_none());
    assert!(incidents.prompt_snapshot().await.is_some());
    drop(regrouping);
    assert_eq!(incidents.prompt_snapshot().await.unwrap().list.incidents[0].comments, 1);
}
