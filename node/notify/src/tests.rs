//! Test fixtures for notification channels.

use super::sending::Around;
use super::stories::{Story, fold};
use super::{Needs, Sinks};
use cluster::fabric::Silent;
use cluster::replication::Record;
use cluster::testing::{MemberSpec, TestMember, TestNetwork};
use cluster::topology::cluster_view;
use host::SystemClock;
use regions::clock::{Replica, Stamp};
use regions::threats::{Count, Handling, Said, Status};
use std::collections::BTreeMap;
use std::sync::Arc;
use threat::entity::Entity;
use threat::threats::Indicators;
use threat::{Host, Severity, Text, Threat, ThreatClass, ThreatId, Timestamp};

/// Text with characters that are special in some output format.
pub const HOSTILE: &str =
    "a|b=c\\d\"e'\r\nf <!channel> <b>&amp; [g](http://evil.example) *h* x^y\tz";

/// Returns a fixed delivery context.
pub fn around() -> Around<'static> {
    Around { now: Timestamp::from_micros(1_782_000_000_000_000), node: "eu-1" }
}

/// Returns a scan finding on a host.
pub fn record(host: &str, severity: Severity) -> Record {
    record_of(host, ThreatClass::Scan, severity)
}

/// Returns a finding on a host.
pub fn record_of(host: &str, class: ThreatClass, severity: Severity) -> Record {
    named(Entity::Host(Host::parse(host)), class, severity, "192.0.2.7:22/tcp", "Ports swept")
}

/// Returns a finding whose every string is [`HOSTILE`].
pub fn hostile() -> Record {
    let entity = Entity::User(HOSTILE.into());
    named(entity, ThreatClass::BruteForce, Severity::High, HOSTILE, HOSTILE)
}

/// Closes a finding as an analyst would.
pub fn closed(mut record: Record) -> Record {
    let (mut handling, replica) = (Handling::default(), Replica { node: 1, incarnation: 1 });
    let stamp = Stamp { wall: Timestamp::from_micros(1), counter: 0, replica };
    handling.say(&Said { status: Some(Status::Closed), ..Said::default() }, stamp);
    record.handle(&handling);
    record
}

fn named(
    entity: Entity,
    class: ThreatClass,
    severity: Severity,
    target: &str,
    rule: &str,
) -> Record {
    let first_seen = Timestamp::from_micros(1_781_999_000_000_000);
    let one =
        |text: &str| Indicators { kept: BTreeMap::from([(Text::from(text), 1)]), turned_away: 0 };
    let threat = Threat {
        id: ThreatId::of(&entity, class, first_seen.hour()),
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
    Record::of(&threat, Count { source: 1, segment: 1, offset: 100, verdicts: 42 })
}

/// Returns a notice whose every string is hostile.
pub fn hostile_story() -> Story {
    let record = hostile();
    let known = BTreeMap::from([(record.id, (record, None))]);
    let mut story = fold(&known, 1_000_000_000_000).stories.remove(0);
    story.incident.advice += HOSTILE;
    story
}

/// Compares with a golden file; `UPDATE_GOLDEN=1` rewrites it.
pub fn golden(name: &str, got: &str) {
    let path = format!("{}/tests/golden/{name}", env!("CARGO_MANIFEST_DIR"));
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        std::fs::create_dir_all(std::path::Path::new(&path).parent().unwrap()).unwrap();
        std::fs::write(&path, got).unwrap();
    }
    let golden = std::fs::read_to_string(&path).unwrap_or_default();
    assert_eq!(got, golden, "UPDATE_GOLDEN=1 writes {path} anew");
}

/// The notification service of a single-node cluster.
pub struct TestNode {
    pub sinks: Arc<Sinks>,
    pub running: TestMember,
    _dir: tempfile::TempDir,
}

impl TestNode {
    pub async fn start() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let spec = MemberSpec { name: "eu-1", id: Some(1), incarnation: 1, seed: "" };
        let running = TestNetwork::default().start(spec, dir.path(), Arc::new(Silent)).await;
        let member = &running.member;
        let sinks = Sinks::new(Needs {
            fabric: Arc::clone(&running.fabric),
            view: member.view(),
            me: member.me().clone(),
            cluster: Arc::new(cluster_view(member)),
            threats: Arc::clone(member.replication()),
            data: dir.path().to_owned(),
            losses: Default::default(),
            clock: Arc::new(SystemClock::start()),
        });
        Self { sinks, running, _dir: dir }
    }

    pub async fn end(self) {
        self.running.member.shutdown().await.unwrap();
    }
}
