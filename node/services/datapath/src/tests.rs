//! Tests the data path with several nodes in one process.

mod accounts;
#[path = "../../../../tests/support/conn.rs"]
mod conn;
mod copies;
mod entities;
mod feedback;
mod hours;
mod ledger;
mod long_records;
mod merging;
mod multi_source;
mod parity;
mod streams;
mod view;

use super::*;
use crate::protocol::message::Durability;
use crate::recovery::ledger::{WHOLE_SOURCE, ledger_key};
use crate::sender::{SendProgress, SingleLogSender};
use ::coordination::clock::Replica;
use actors::detection::models::ModelHost;
use actors::detection::observer::VerdictObserver;
use actors::detection::provider::FixedValue;
use actors::ports::{NoFaults, ThreadMode};
use cluster::consensus::FatalHandler;
use cluster::replication::{self, FindingQuery};
use cluster::transport::{Credentials, Identity, MemoryConnector, TransportServer, authority};
use domain::SourceNames;
use host::{ReadError, SystemClock};
use models::bundle::Bundle;
use models::calibration::Budget;
use pipeline::supervision_tree::{EDGE, LEARNING, idle};
use rules::RuleSet;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::sync::{LazyLock, Mutex};
use std::time::{Duration, SystemTime};
use store::LedgerEntry;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use view::{FakeControlLog, FakeView};

const SHARDS: usize = 32;

/// The workloads of the identity site, and of the site that receives all logs.
const IDENTITY: u32 = 64;
const SITE: u32 = 65;

/// Ends a test that hangs. No test may depend on the speed of the machine.
const HANG_TIMEOUT: Duration = Duration::from_secs(120);

/// Yields until [`HANG_TIMEOUT`] has passed.
fn attempts() -> impl Iterator<Item = ()> {
    let started = std::time::Instant::now();
    std::iter::from_fn(move || (started.elapsed() < HANG_TIMEOUT).then_some(()))
}

/// The built-in rules, which take longer to load than a node takes to start.
static RULES: LazyLock<Arc<RuleSet>> = LazyLock::new(|| Arc::new(RuleSet::built_in()));

struct TestNode {
    listener: TransportServer,
    data: Arc<DataPath>,
    findings: Arc<Replication>,
    running: JoinHandle<Result<(), Error>>,
}

impl TestNode {
    /// Simulates a crash: peers are not notified.
    async fn kill(self) {
        drop(self.listener);
        self.running.abort();
        let _ = self.running.await;
    }
}

struct TestCluster {
    net: MemoryConnector,
    authority: authority::CertifiedKeyPem,
    dir: tempfile::TempDir,
    log: FakeControlLog,
    /// The number of acknowledged events in the log being sent.
    acknowledged: watch::Sender<u64>,
    /// The model bundle for all nodes.
    bundle: Option<Arc<Bundle>>,
}

impl TestCluster {
    /// Creates a cluster with one site, which the last node owns. The first has the identity site.
    fn new(nodes: &[(u64, &str)]) -> Self {
        let log = FakeControlLog::default();
        {
            let mut state = log.0.lock().unwrap();
            state.nodes = nodes.iter().map(|(node, region)| (*node, (*region).into())).collect();
            state.sites = [("identity", IDENTITY), ("eu", SITE)].into();
            state.owners = [(IDENTITY, nodes[0].0), (SITE, nodes[nodes.len() - 1].0)].into();
        }
        Self {
            net: MemoryConnector::default(),
            authority: authority::create("acme", SystemTime::now()).unwrap(),
            dir: tempfile::tempdir().unwrap(),
            log,
            acknowledged: watch::Sender::new(0),
            bundle: None,
        }
    }

    fn assign(&self, workload: u32, owner: u64) {
        self.log.0.lock().unwrap().owners.insert(workload, owner);
    }

    fn transport(&self, identity: &Identity) -> Arc<Transport> {
        let (now, life) = (SystemTime::now(), authority::CERTIFICATE_LIFETIME);
        let issued = authority::issue(&self.authority.key, identity, now, life).unwrap();
        let authorities = &self.authority.certificate;
        let credentials =
            Credentials::from_pem(authorities, &issued.certificate, &issued.key).unwrap();
        Arc::new(Transport::new(credentials, Arc::new(self.net.clone()), None, 1))
    }

    fn path(&self, node: u64) -> PathBuf {
        self.dir.path().join(format!("{node}.redb"))
    }

    fn findings(&self, node: u64) -> replication::ReplicaStorage {
        let dir = self.dir.path().join(format!("{node}"));
        std::fs::create_dir_all(&dir).unwrap();
        for () in attempts() {
            let fatal = FatalHandler::new(|e| panic!("{e}"));
            match replication::ReplicaStorage::open(&dir, "acme", fatal) {
                Err(replication::Error::Store(store::Error::InUse { .. })) => {
                    std::thread::sleep(Duration::from_millis(20));
                }
                opened => return opened.unwrap(),
            }
        }
        panic!("node {node} did not stop")
    }

    async fn start(&self, node: u64) -> TestNode {
        let observer = Arc::new(actors::detection::observer::NoopObserver);
        self.start_with(node, observer, limits::CHECKPOINT_INTERVAL).await
    }

    async fn start_with(
        &self,
        node: u64,
        watch: Arc<dyn VerdictObserver>,
        interval: Duration,
    ) -> TestNode {
        let view = FakeView { me: node, log: self.log.clone() };
        let identity = Identity::node("acme", &view.region(), &format!("n-{node}")).unwrap();
        let transport = self.transport(&identity);
        transport.set_node_id(node);
        let data = Arc::new(DataPath::default());
        let listener = TransportServer::start(
            &transport,
            Box::new(self.net.listen(&node.to_string())),
            data.clone(),
        );
        let store = Arc::new(self.store(node));
        let pipeline = PipelineDeps {
            shards: 2,
            memory: Default::default(),
            rules: Arc::new(FixedValue(Arc::clone(&RULES))),
            budget: Budget::PerMillion(10.0),
            windows: Default::default(),
            stall_timeout: HANG_TIMEOUT,
            sources: SourceNames::default(),
            restored_findings: pipeline::recorder::load_open_findings(&store, &Default::default())
                .unwrap(),
            evict_expired: true,
            models: ModelHost::new(self.bundle.clone()),
            internal_networks: Arc::new(FixedValue::default()),
            reports_generic_anomalies: false,
            disabled_models: Arc::new(FixedValue::default()),
            learner: None,
            exceptions: Arc::new(FixedValue::default()),
            recorder: Arc::new(pipeline::recorder::NullRecorder),
            watch,
            forecasts: None,
            losses: Default::default(),
            buggify: Arc::new(NoFaults),
            threads: ThreadMode::default(),
            clock: Arc::new(SystemClock::start()),
        };
        let findings = Replication::new(
            format!("n-{node}"),
            Replica { node, incarnation: 1 },
            self.findings(node),
            Arc::new(|| domain::Timestamp::from_micros(1_000_000)),
            Arc::clone(&transport),
        );
        let (view, shared) = (Arc::new(view), Arc::clone(&findings));
        let deps = DataPathDeps {
            traces: Arc::default(),
            pipeline,
            store,
            output: None,
            archive: None,
            transport,
            view,
            findings: shared,
            consensus: idle("consensus"),
            services: Vec::new(),
            learning: LEARNING.map(idle),
            edge: EDGE.map(idle),
            checkpoint_interval: interval,
            capacity: NodeCapacity {
                cores: 1,
                cpu_time: || Duration::from_secs(1),
                configured: None,
            },
        };
        let running = tokio::spawn(Arc::clone(&data).run(deps));
        TestNode { listener, data, findings, running }
    }

    /// Sends a log, resuming from the position in `sent`.
    async fn send(
        &self,
        log: &[u8],
        to: &[u64],
        durability: Durability,
        sent: &mut SendProgress,
    ) -> bool {
        self.send_within(HANG_TIMEOUT, log, to, durability, sent).await
    }

    /// Like [`Self::send`], but gives up after `timeout` without progress.
    async fn send_within(
        &self,
        timeout: Duration,
        log: &[u8],
        to: &[u64],
        durability: Durability,
        sent: &mut SendProgress,
    ) -> bool {
        let transport = self.transport(&Identity::operator("acme", "me").unwrap());
        let sending = SingleLogSender {
            site: None,
            transport: &transport,
            nodes: to.iter().map(ToString::to_string).collect(),
            source: "firewall".into(),
            durability,
            options: parsers::DecoderOptions {
                reference_year: 2026,
                ..parsers::DecoderOptions::default()
            },
            timeout,
        };
        let mut rest = &log[sent.at.as_ref().map_or(0, |at| at.offset as usize)..];
        let read = |buffer: &mut Vec<u8>| -> Result<usize, ReadError> {
            let (chunk, others) = rest.split_at(rest.len().min(50_000));
            buffer.extend_from_slice(chunk);
            rest = others;
            Ok(chunk.len())
        };
        let on_progress = |sent: &SendProgress, _: Option<&str>| {
            self.acknowledged.send_replace(sent.counts.events);
        };
        sending.send(sent, read, on_progress).await.is_ok()
    }

    /// Opens the store of a killed node, once its actors have released it.
    fn store(&self, node: u64) -> Store {
        for () in attempts() {
            match Store::open(&self.path(node)) {
                Err(store::Error::InUse { .. }) => std::thread::sleep(Duration::from_millis(20)),
                opened => return opened.unwrap(),
            }
        }
        panic!("node {node} did not stop")
    }

    /// Counts the distinct events with a verdict in the stores of these stopped nodes.
    fn analyzed(&self, nodes: &[u64]) -> BTreeMap<String, u64> {
        let mut entries: BTreeMap<(String, u64), LedgerEntry> = BTreeMap::new();
        for node in nodes {
            let store = self.store(*node);
            let view = store.view().unwrap();
            for source in view.ledger_sources().unwrap() {
                let ledger = view.ledger(&source).unwrap();
                assert!(ledger.folded.is_none(), "the test log must fit into one request");
                for entry in ledger.entries {
                    let state = entries.entry((source.clone(), entry.end)).or_insert(entry.clone());
                    assert_eq!(
                        state.events, entry.events,
                        "nodes disagree on the count of {source}"
                    );
                }
            }
        }
        let mut sums = BTreeMap::new();
        for ((source, _), entry) in entries {
            *sums.entry(source).or_default() += entry.events;
        }
        sums
    }
}

/// Generates failed logins from many hosts, one of which is brute-forcing.
fn log(events: usize) -> Vec<u8> {
    let mut text = String::new();
    for n in 0..events {
        let host = if n % 3 == 0 { 7 } else { n * 31 % 200 };
        let (minute, second) = (n / 600 % 60, n / 10 % 60);
        writeln!(
            text,
            "Jan 10 10:{minute:02}:{second:02} gate sshd[{n}]: Failed password for root from \
             10.1.0.{host} port {} ssh2",
            1_024 + n % 60_000
        )
        .unwrap();
    }
    text.into_bytes()
}

/// Returns the expected event count by ledger key.
fn expected(log: &[u8]) -> BTreeMap<String, u64> {
    let options =
        parsers::DecoderOptions { reference_year: 2026, ..parsers::DecoderOptions::default() };
    let mut decoder = parsers::Decoder::new(domain::SourceId(0), options);
    decoder.push(log);
    decoder.finish();
    let batches = std::iter::from_fn(|| decoder.flush_batch());
    let events = batches.map(|batch| batch.events.len() as u64).sum();
    [(ledger_key(WHOLE_SOURCE, "firewall"), events)].into()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_event_is_analyzed_once_by_its_owner() {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "us"), (3, "ap")]);
    let mut nodes = Vec::new();
    for node in 1..=3 {
        nodes.push(cluster.start(node).await);
    }
    let log = log(6_000);
    let mut sent = SendProgress::default();
    assert!(cluster.send(&log, &[1], Durability::Local, &mut sent).await);
    assert_eq!((sent.counts.events, sent.counts.quarantined), (6_000, 0));
    assert_eq!(sent.analyzed_by, [(3, 6_000)].into());
    // Resending everything through another node counts nothing twice.
    assert!(cluster.send(&log, &[2], Durability::Local, &mut SendProgress::default()).await);
    let mut shared = Vec::new();
    for node in nodes {
        shared.extend(node.findings.list(&FindingQuery::default()).await.records);
        node.kill().await;
    }
    assert_eq!(cluster.analyzed(&[1, 2, 3]), expected(&log));
    // Only its owner has a finding for the brute-forcing host.
    let findings = |node: u64| {
        let store = cluster.store(node);
        store.view().unwrap().findings(&store::FindingQuery::default()).unwrap()
    };
    let all: Vec<domain::Finding> = (1..=3).flat_map(findings).collect();
    let brute_force: Vec<_> = all.iter().filter(|t| t.entity.to_string() == "10.1.0.7").collect();
    assert_eq!(brute_force.len(), 1, "{all:?}");
    // The replicated findings count each verdict once, despite the duplicates.
    let counted = |t: &domain::Finding| (t.id, t.count);
    let shared: BTreeMap<_, u64> = shared.iter().map(|r| (r.id, r.verdicts())).collect();
    assert_eq!(shared, all.iter().map(counted).collect());
}

/// Sends a log to node 1, kills node 2 once `after` events are acknowledged, and reassigns its
/// site to node 3. Returns whether the survivors account for every event.
async fn survives(regions: [&str; 3], durability: Durability, after: u64) -> bool {
    let cluster = TestCluster::new(&[(1, regions[0]), (2, regions[1]), (3, regions[2])]);
    cluster.assign(SITE, 2);
    let (one, two, three) =
        (cluster.start(1).await, cluster.start(2).await, cluster.start(3).await);
    let log = log(EVENTS as usize);
    let mut sent = SendProgress::default();
    let mut acknowledged = cluster.acknowledged.subscribe();
    let sending = cluster.send(&log, &[1, 3], durability, &mut sent);
    let failing = async {
        acknowledged.wait_for(|events| *events >= after).await.unwrap();
        // Crash at some point within the next chunk.
        tokio::time::sleep(Duration::from_millis(after % 97)).await;
        two.kill().await;
        tokio::time::sleep(Duration::from_millis(300)).await;
        let mut state = cluster.log.0.lock().unwrap();
        state.nodes.remove(&2);
        state.owners.values_mut().filter(|owner| **owner == 2).for_each(|owner| *owner = 3);
    };
    let (done, ()) = tokio::join!(sending, failing);
    assert!(done, "the sender gave up: {sent:?}");
    assert_eq!(sent.counts.events, EVENTS);
    one.kill().await;
    three.kill().await;
    cluster.analyzed(&[1, 3]) == expected(&log)
}

/// Five chunks of events.
const EVENTS: u64 = 24_000;

/// Crash points, from before the first acknowledgement to after the second to last.
const CRASH_POINTS: [u64; 4] = [0, 4_000, 9_000, 19_000];

#[tokio::test(flavor = "multi_thread")]
async fn region_durability_survives_node_loss() {
    for after in CRASH_POINTS {
        assert!(survives(["eu"; 3], Durability::Region, after).await, "killed after {after}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn global_durability_survives_region_loss() {
    for after in CRASH_POINTS {
        let survives = survives(["eu", "us", "ap"], Durability::Global, after).await;
        assert!(survives, "killed after {after}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unreplicated_verdicts_are_lost_with_their_node() {
    // Negative control for the tests above.
    assert!(!survives(["eu", "us", "ap"], Durability::Region, 9_000).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn global_acknowledgement_requires_a_remote_replica() {
    let cluster = TestCluster::new(&[(1, "eu"), (2, "us")]);
    let one = cluster.start(1).await;
    cluster.assign(SITE, 1);
    let log = log(300);
    let mut sent = SendProgress::default();
    let several_attempts = 4 * limits::APPEND_TIMEOUT;
    assert!(
        !cluster.send_within(several_attempts, &log, &[1], Durability::Global, &mut sent).await
    );
    assert_eq!(sent.counts.events, 0, "node 2 never ran");
    // A single node is a majority of its region. Then the other region comes up.
    assert!(cluster.send(&log, &[1], Durability::Region, &mut sent).await);
    let two = cluster.start(2).await;
    let mut resent = SendProgress::default();
    assert!(cluster.send(&log, &[1], Durability::Global, &mut resent).await);
    one.kill().await;
    two.kill().await;
    assert_eq!(
        cluster.analyzed(&[2]),
        expected(&log),
        "must include events analyzed before the node joined"
    );
}
