use super::*;
use crate::grouping::BackgroundSeverity;
use crate::{Action, ClosingReason, TriageStatus, Update};
use coordination::findings::SourceCount;
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::terms::{TermKind, TermRank};
use domain::{FindingClass as Class, Host, Severity};
use proptest::prelude::*;
use proptest::sample::{Index, select};

const ENTITIES: [&str; 14] = [
    "45.0.0.1",
    "45.0.0.2",
    "45.0.0.3",
    "45.0.0.4",
    "45.0.0.5",
    "2001:db8::1",
    "2001:db8::2",
    "10.0.0.1",
    "10.0.0.2",
    "web1",
    "web1.east.local",
    "web1.west.local",
    "user ann",
    "flood 10.0.0.0/24",
];
const TARGETS: [&str; 7] = [
    "10.0.0.1:22/tcp",
    "10.0.0.2:22/tcp",
    "10.0.0.3:22/tcp",
    "web1",
    "web1.east.local",
    "gate1",
    "account ann",
];
const CLASSES: [Class; 9] = [
    Class::BruteForce,
    Class::BruteForce,
    Class::BruteForce,
    Class::Scan,
    Class::Scan,
    Class::Anomaly,
    Class::LateralMovement,
    Class::InsiderMisuse,
    Class::CommandAndControl,
];
const TERMS: [(TermKind, &str); 11] = [
    (TermKind::Activity, "0000000000000001 High hostile"),
    (TermKind::Activity, "0000000000000001 High unusual"),
    (TermKind::Activity, "0000000000000002 Medium unusual 60"),
    (TermKind::Reach, "0000000000000001 0 execution web1"),
    (TermKind::Alias, "10.0.0.1"),
    (TermKind::Alias, "45.0.0.1"),
    (TermKind::Synonym, "10.0.0.2 web1.west.local"),
    (TermKind::User, "ann"),
    (TermKind::Principal, r"EAST\ann"),
    (TermKind::Principal, r"WEST\ann"),
    (TermKind::Destination, "45.0.0.2"),
];

fn finding(
    name: &str,
    class: Class,
    severity: Severity,
    hour: i64,
    targets: &[&str],
) -> ReplicatedFinding {
    let (entity, technique) = match name.split_once(' ') {
        Some(("user", name)) => (Entity::User(name.into()), None),
        Some((_, target)) => (Entity::crowd(Some(&Host::parse(target))), Some("T1498".into())),
        None => (Entity::Host(Host::parse(name)), None),
    };
    let seen = Timestamp::from_micros(hour * 3_600_000_000);
    let mut finding = Finding {
        id: FindingId::new(&entity, class, hour),
        entity,
        class,
        technique,
        severity,
        score: 1.0,
        first_seen: seen,
        last_seen: seen,
        count: 30,
        targets: Indicators::default(),
        rules: Indicators::default(),
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    };
    for target in targets {
        finding.targets.add(target, 1);
    }
    let count = SourceCount { source: 0, segment: 0, offset: 0, verdicts: finding.count };
    ReplicatedFinding::from_finding(&finding, count)
}

/// A node that checks each update of its tracker against the whole derivation.
#[derive(Default)]
struct Node {
    tracker: Tracker,
    findings: BTreeMap<FindingId, ReplicatedFinding>,
    filings: Filings,
    records: Records,
    changes: Changes,
    background_severity: BackgroundSeverity,
    hour: i64,
}

impl Node {
    fn stamp(&self) -> Stamp {
        Stamp {
            wall: Timestamp::from_micros((1_000 + self.hour) * 3_600_000_000),
            ..Stamp::default()
        }
    }

    fn settings(&self) -> Settings<'static> {
        Settings { background_severity: self.background_severity, ..Settings::default() }
    }

    fn merge(&mut self, record: &ReplicatedFinding) {
        let own = self.findings.entry(record.id).or_insert_with(|| record.clone());
        own.join(record).unwrap();
        self.changes.findings.push((record.id, Some(own.clone())));
    }

    fn store(&mut self, records: Vec<Record>) {
        for record in self.records.changes(records) {
            self.changes.records.push((record.key(), Some(record.clone())));
            self.records.merge([record]);
        }
    }

    fn act(&mut self, ids: &[IncidentId], action: &Action) {
        let part = self.tracker.select(ids.iter().copied());
        let Ok(effects) = part.plan(ids[0], action, &"ann".into(), self.stamp()) else { return };
        self.store(effects.records);
        for (id, update) in effects.findings {
            let mut state = TriageState::default();
            state.apply(&update, self.stamp());
            let mut record = self.findings[&id].clone();
            record.merge_triage(&state);
            self.merge(&record);
        }
    }

    fn update(&mut self) -> Snapshot {
        self.hour += 1;
        let changes = std::mem::take(&mut self.changes);
        let added = self.tracker.update(changes, self.settings(), self.stamp());
        self.records.merge(added);
        self.tracker.snapshot([].iter(), self.stamp().wall)
    }

    fn update_and_compare(&mut self) -> Snapshot {
        let mut records = self.records.clone();
        let snapshot = self.update();

        let all: Vec<_> = self.findings.values().cloned().collect();
        let mut whole = Derivation::default();
        for _ in 0..=MAX_PASSES {
            whole = Derivation::with_settings(
                &all,
                &self.filings,
                self.settings(),
                records,
                self.stamp(),
            );
            records = whole.records.clone();
        }

        assert_eq!(snapshot.list.incidents, whole.list.incidents);
        assert_eq!(self.records, records);
        for incident in &snapshot.list.incidents {
            assert_eq!(
                self.tracker.select([incident.id]).history(incident.id),
                whole.history(incident.id)
            );
        }
        for (name, hour) in ENTITIES.iter().flat_map(|name| [(name, 30), (name, 240)]) {
            let at = Timestamp::from_micros(hour * 3_600_000_000);
            let index = self.tracker.risk_index_for(name, at);
            assert_eq!(index.lookup(name, None, at), whole.assessment.risk.lookup(name, None, at));
        }
        snapshot
    }
}

#[derive(Clone, Debug)]
enum Step {
    Add(Vec<ReplicatedFinding>),
    Remove(Index),
    File(Index, (TermKind, &'static str)),
    Name(Index),
    Act(Index, Action),
    Merge(Index, Index),
    Unmerge(Index),
    Split(Index),
    ToggleBackgroundSeverity,
}

fn steps() -> impl Strategy<Value = Step> {
    let severities = vec![Severity::Low, Severity::Medium, Severity::High, Severity::Critical];
    let hours = select(vec![0, 1, 2, 23, 26, 47, 49, 73, 100, 240]);
    let targets = prop::collection::vec(select(&TARGETS[..]), 0..3);
    let findings =
        (select(&ENTITIES[..]), select(&CLASSES[..]), select(severities), hours, targets).prop_map(
            |(name, class, severity, hour, targets)| finding(name, class, severity, hour, &targets),
        );

    let update = |status, reason| {
        Action::Update(Update { status: Some(status), reason, ..Update::default() })
    };
    let actions = vec![
        Action::Comment("seen".into()),
        update(TriageStatus::Open, None),
        update(TriageStatus::Closed, None),
        update(TriageStatus::Closed, Some(ClosingReason::FalsePositive)),
        update(TriageStatus::Closed, Some(ClosingReason::TruePositive)),
        Action::Update(Update { contained: Some(true), ..Update::default() }),
        Action::Annotate(crate::Annotation::Severity(Some(Severity::Low))),
    ];

    prop_oneof![
        12 => prop::collection::vec(findings, 1..4).prop_map(Step::Add),
        1 => any::<Index>().prop_map(Step::Remove),
        3 => (any::<Index>(), select(&TERMS[..])).prop_map(|(at, term)| Step::File(at, term)),
        1 => any::<Index>().prop_map(Step::Name),
        4 => (any::<Index>(), select(actions)).prop_map(|(at, action)| Step::Act(at, action)),
        1 => any::<(Index, Index)>().prop_map(|(one, other)| Step::Merge(one, other)),
        1 => any::<Index>().prop_map(Step::Unmerge),
        1 => any::<Index>().prop_map(Step::Split),
        1 => Just(Step::ToggleBackgroundSeverity),
    ]
}

fn perform(node: &mut Node, step: Step, incidents: &[IncidentRecord]) {
    let ids: Vec<FindingId> = node.findings.keys().copied().collect();
    let mut file = |at: Index, change: &dyn Fn(&mut Filing)| {
        let id = *at.get(&ids);
        let filing = node.filings.entry(id).or_default();
        change(filing);
        node.changes.filings.push((id, Some(filing.clone())));
    };

    match step {
        Step::Add(records) => records.iter().for_each(|record| node.merge(record)),
        _ if ids.is_empty() => {}
        Step::File(at, (kind, text)) => {
            file(at, &|own| _ = own.terms.add(kind, TermRank::LAST, text))
        }
        Step::Name(at) => {
            file(at, &|own| own.host_name = Some((Timestamp::default(), "web1".into())))
        }
        Step::Remove(at) => {
            node.findings.remove(at.get(&ids));
            node.changes.findings.push((*at.get(&ids), None));
        }
        Step::Act(at, action) => node.act(&[at.get(incidents).id], &action),
        Step::Merge(one, other) => {
            let other = other.get(incidents).id;
            node.act(&[one.get(incidents).id, other], &Action::Merge(other));
        }
        Step::Unmerge(at) => {
            let incident = at.get(incidents);
            if let Some(alias) = incident.aliases.first() {
                node.act(&[incident.id], &Action::Unmerge(*alias));
            }
        }
        Step::Split(at) => {
            let incident = at.get(incidents);
            node.act(&[incident.id], &Action::Split(incident.findings().take(1).collect()));
        }
        Step::ToggleBackgroundSeverity => {
            node.background_severity = match node.background_severity {
                BackgroundSeverity::Low => BackgroundSeverity::Findings,
                BackgroundSeverity::Findings => BackgroundSeverity::Low,
            };
        }
    }
}

proptest! {
    #[test]
    fn every_update_equals_the_whole_derivation(steps in prop::collection::vec(steps(), 1..30)) {
        let mut node = Node::default();
        let mut incidents = Vec::new();
        for step in steps {
            perform(&mut node, step, &incidents);
            incidents = node.update_and_compare().list.incidents;
        }
    }
}

#[test]
fn a_change_derives_only_the_incident_that_it_touches() {
    let mut node = Node::default();
    for number in 0..200 {
        let targets = [&*format!("gate{}", number % 4)];
        node.merge(&finding(
            &format!("45.0.0.{number}"),
            Class::BruteForce,
            Severity::High,
            0,
            &targets,
        ));
        node.merge(&finding(&format!("10.1.0.{number}"), Class::Execution, Severity::Low, 0, &[]));
    }
    assert_eq!(node.update().list.incidents.len(), 204);

    let derived_by = |node: &mut Node| {
        let before = node.tracker.derived();
        node.update_and_compare();
        node.tracker.derived() - before
    };

    node.merge(&finding("45.0.1.1", Class::BruteForce, Severity::High, 1, &["gate0"]));
    assert_eq!(derived_by(&mut node), 1);

    let break_in =
        finding("45.0.1.2", Class::BruteForce, Severity::Critical, 1, &["gate0", "account root"]);
    node.merge(&break_in);
    assert_eq!(derived_by(&mut node), 1);

    let id = node.update().list.of_finding(break_in.id).unwrap().id;
    node.act(
        &[id],
        &Action::Update(Update { status: Some(TriageStatus::Closed), ..Update::default() }),
    );
    assert_eq!(derived_by(&mut node), 1);
}
