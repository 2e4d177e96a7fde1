//! Test fixtures for notification channels.

use super::notices::{IncidentNotice, TrackedFinding, group};
use super::protocol::{ChannelResponse, DeliveryContext};
use super::{Notifier, NotifierDeps};
use actors::detection::provider::FixedValue;
use actors::ports::ThreadMode;
use cluster::replication::ReplicatedFinding;
use cluster::testing::{MemberSpec, TestMember, TestNetwork};
use cluster::topology::cluster_view;
use cluster::transport::NoopHandler;
use coordination::clock::{Replica, Stamp};
use coordination::findings::{SourceCount, TriageState, TriageStatus, TriageUpdate};
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::{Finding, FindingClass, FindingId, Host, Severity, Text, Timestamp};
use host::SystemClock;
use incident_service::{IncidentDeps, IncidentService};
use rules::RuleSet;
use std::collections::BTreeMap;
use std::sync::Arc;
use store::Store;

/// Text with characters that are special in some output format.
pub const HOSTILE: &str =
    "a|b=c\\d\"e'\r\nf <!channel> <b>&amp; [g](http://evil.example) *h* x^y\tz";

/// Returns a delivery context with a fixed time and node.
pub fn context(responses: &[ChannelResponse]) -> DeliveryContext<'_> {
    DeliveryContext {
        now: Timestamp::from_micros(1_782_000_000_000_000),
        node: "eu-1",
        detached_region: None,
        is_batched: false,
        responses,
    }
}

/// Returns a scan finding on a host.
pub fn record(host: &str, severity: Severity) -> ReplicatedFinding {
    record_with_class(host, FindingClass::Scan, severity)
}

/// Returns a finding on a host.
pub fn record_with_class(host: &str, class: FindingClass, severity: Severity) -> ReplicatedFinding {
    build_record(
        Entity::Host(Host::parse(host)),
        class,
        severity,
        "192.0.2.7:22/tcp",
        "Ports swept",
    )
}

/// Returns a finding whose every string is [`HOSTILE`].
pub fn hostile() -> ReplicatedFinding {
    let entity = Entity::User(HOSTILE.into());
    build_record(entity, FindingClass::BruteForce, Severity::High, HOSTILE, HOSTILE)
}

/// Closes a finding as an analyst would.
pub fn closed(mut record: ReplicatedFinding) -> ReplicatedFinding {
    let (mut triage, replica) = (TriageState::default(), Replica { node: 1, incarnation: 1 });
    let stamp = Stamp { wall: Timestamp::from_micros(1), counter: 0, replica };
    triage.apply(
        &TriageUpdate { status: Some(TriageStatus::Closed), ..TriageUpdate::default() },
        stamp,
    );
    record.merge_triage(&triage);
    record
}

fn build_record(
    entity: Entity,
    class: FindingClass,
    severity: Severity,
    target: &str,
    rule: &str,
) -> ReplicatedFinding {
    let first_seen = Timestamp::from_micros(1_781_999_000_000_000);
    let one =
        |text: &str| Indicators { counts: BTreeMap::from([(Text::from(text), 1)]), overflow: 0 };
    let finding = Finding {
        id: FindingId::new(&entity, class, first_seen.hour()),
        entity,
        class,
        technique: class.technique().map(Text::from),
        severity,
        score: 3.5,
        first_seen,
        last_seen: first_seen.plus_secs(60.0),
        count: 42,
        targets: one(target),
        rules: one(rule),
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    };
    ReplicatedFinding::from_finding(
        &finding,
        SourceCount { source: 1, segment: 1, offset: 100, verdicts: 42 },
    )
}

/// Returns a notice whose every string is hostile.
pub fn hostile_notice() -> IncidentNotice {
    let record = hostile();
    let records = incidents::Records::default();
    let all = [record.clone()];
    let derived = incidents::Derivation::new(&all, &BTreeMap::new(), records, Default::default());
    let known = BTreeMap::from([(record.id, TrackedFinding { record, delivered: None })]);
    let grouped = group(&known, &Default::default(), &derived.into_snapshot(), 1_000_000_000_000);
    let mut notice = grouped.notices[0].clone();
    // Grouping shortens a long name, but the channels must be tested with all of its characters.
    notice.incident.title = format!("Brute force against account {HOSTILE}");
    notice.incident.advice += HOSTILE;
    notice
}

/// Compares with a golden file; `UPDATE_GOLDEN=1` rewrites it.
pub fn golden(name: &str, actual: &str) {
    let path = format!("{}/tests/golden/{name}", env!("CARGO_MANIFEST_DIR"));
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        std::fs::create_dir_all(std::path::Path::new(&path).parent().unwrap()).unwrap();
        std::fs::write(&path, actual).unwrap();
    }
    let golden = std::fs::read_to_string(&path).unwrap_or_default();
    assert_eq!(actual, golden, "run with UPDATE_GOLDEN=1 to rewrite {path}");
}

/// The notification service of a single-node cluster.
pub struct TestNode {
    pub service: Arc<Notifier>,
    pub running: TestMember,
    _dir: tempfile::TempDir,
}

impl TestNode {
    pub async fn start() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let spec = MemberSpec { name: "eu-1", id: Some(1), incarnation: 1, seed: "" };
        let running = TestNetwork::default().start(spec, dir.path(), Arc::new(NoopHandler)).await;
        let member = &running.member;
        let incidents = IncidentService::open(IncidentDeps {
            transport: Arc::clone(&running.transport),
            view: Arc::new(cluster_view(member)),
            findings: Arc::clone(member.replication()),
            store: Arc::new(Store::open(&dir.path().join("events.redb")).unwrap()),
            threads: ThreadMode::Inline,
            clock: Arc::new(SystemClock::start()),
            rules: Arc::new(FixedValue(Arc::new(RuleSet::load_only(&[]).0))),
            settled: Arc::new(incident_service::SettledStore::open(dir.path()).unwrap()),
            is_edge: false,
        });
        let service = Notifier::new(NotifierDeps {
            console_url: None,
            incidents: incidents.unwrap(),
            transport: Arc::clone(&running.transport),
            view: member.reader(),
            me: member.me().clone(),
            cluster: Arc::new(cluster_view(member)),
            findings: Arc::clone(member.replication()),
            data: dir.path().to_owned(),
            traces: Arc::default(),
            losses: Default::default(),
            clock: Arc::new(SystemClock::start()),
        });
        Self { service, running, _dir: dir }
    }

    pub async fn end(self) {
        self.running.member.shutdown().await.unwrap();
    }
}
