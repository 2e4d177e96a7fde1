use crate::*;
use coordination::clock::{Replica, Stamp};
use coordination::findings::{ReplicatedFinding, SourceCount, TriageState};
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::{Filing, Filings, Finding, FindingClass, FindingId, Host, Severity, Timestamp};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

fn finding(host: &str, hour: i64, targets: &[&str]) -> ReplicatedFinding {
    let (entity, class) = (Entity::Host(Host::parse(host)), FindingClass::Scan);
    let seen = Timestamp::from_micros(hour * 3_600_000_000);
    let mut finding = Finding {
        id: FindingId::new(&entity, class, hour),
        entity,
        class,
        technique: None,
        severity: Severity::High,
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
    // A custom rule keeps the scans of external hosts out of the background.
    finding.rules.add("Custom scan rule", 1);
    targets.iter().for_each(|target| finding.targets.add(target, 1));
    let count = SourceCount { source: 0, segment: 0, offset: 0, verdicts: finding.count };
    ReplicatedFinding::from_finding(&finding, count)
}

/// A node that stores what it files.
#[derive(Clone, Default)]
struct Node {
    id: u64,
    clock: i64,
    findings: BTreeMap<FindingId, ReplicatedFinding>,
    filings: Filings,
    records: Records,
}

impl Node {
    fn new(id: u64) -> Self {
        Self { id, ..Self::default() }
    }

    fn stamp(&mut self) -> Stamp {
        self.clock += 1_000;
        let replica = Replica { node: self.id, incarnation: 0 };
        Stamp { wall: Timestamp::from_micros(self.clock), counter: 0, replica }
    }

    /// Adds a finding and returns the ID of its incident.
    fn add(&mut self, finding: ReplicatedFinding) -> IncidentId {
        let id = finding.id;
        self.findings.entry(id).or_insert(finding);
        self.snapshot().list.of_finding(id).unwrap().id
    }

    fn snapshot(&mut self) -> Derivation {
        let findings: Vec<_> = self.findings.values().cloned().collect();
        let stamp = self.stamp();
        let snapshot = Derivation::new(&findings, &self.filings, self.records.clone(), stamp);
        self.records.merge(snapshot.changes.iter().cloned());
        snapshot
    }

    fn get(&mut self, id: IncidentId) -> IncidentRecord {
        self.snapshot().list.resolve(id).unwrap().clone()
    }

    fn act_as(&mut self, author: &str, id: IncidentId, action: &Action) -> Result<(), Error> {
        let (snapshot, stamp) = (self.snapshot(), self.stamp());
        let effects = snapshot.plan(id, action, &author.into(), stamp)?;
        self.records.merge(effects.records);
        for (finding, update) in effects.findings {
            let mut state = TriageState::default();
            state.apply(&update, stamp);
            self.findings.get_mut(&finding).unwrap().merge_triage(&state);
        }
        Ok(())
    }

    fn act(&mut self, id: IncidentId, action: Action) {
        self.act_as("ann", id, &action).unwrap();
    }

    fn receive(&mut self, other: &Self) {
        self.clock = self.clock.max(other.clock);
        for (id, finding) in &other.findings {
            let own = self.findings.entry(*id).or_insert_with(|| finding.clone());
            finding.triage().into_iter().for_each(|state| _ = own.merge_triage(state));
        }
        self.records.merge(other.records.iter().map(|(_, record)| record.clone()));
    }

    fn history(&mut self, id: IncidentId) -> Vec<HistoryItem> {
        let id = self.get(id).id;
        self.snapshot().history(id)
    }

    fn comments(&mut self, id: IncidentId) -> BTreeMap<String, CommentId> {
        let comment = |item: HistoryItem| match item.activity {
            Activity::Comment { id, text, .. } => Some((text?, id)),
            _ => None,
        };
        self.history(id).into_iter().filter_map(comment).collect()
    }
}

fn set(status: TriageStatus, findings: Option<Vec<FindingId>>) -> Action {
    Action::Update(Update { status: Some(status), findings, ..Update::default() })
}

fn assign(name: &str) -> Action {
    Action::Update(Update { assignee: Some(Some(name.into())), ..Update::default() })
}

#[test]
fn id_survives_earlier_findings_and_the_loss_of_its_anchor() {
    let (mut node, anchor) = (Node::new(1), finding("10.0.0.1", 5, &[]));
    let id = node.add(anchor.clone());
    assert_eq!(Some(id), IncidentId::for_findings([&anchor.to_finding()]));
    assert_eq!(node.add(finding("10.0.0.1", 2, &[])), id);
    node.findings.remove(&anchor.id);
    assert_eq!(node.get(id).id, id);
    assert_eq!(node.snapshot().obsolete(), [anchor.id.0].into());
    node.findings.clear();
    assert_eq!(node.snapshot().obsolete().len(), node.records.len());
}

#[test]
fn closing_spares_unseen_findings_and_a_later_attack_opens_a_linked_incident() {
    let (mut node, seen) = (Node::new(1), finding("10.0.0.1", 1, &[]));
    let id = node.add(seen.clone());
    node.add(finding("10.0.0.1", 2, &[]));
    node.act(id, set(TriageStatus::Closed, Some(vec![seen.id])));
    let partly = node.get(id);
    assert_eq!((partly.status, partly.closed_findings), (TriageStatus::Open, vec![seen.id]));

    let (status, reason) = (Some(TriageStatus::Closed), Some(ClosingReason::FalsePositive));
    node.act(id, Action::Update(Update { status, reason, ..Update::default() }));
    let closed = node.get(id);
    assert!(closed.closing_reason == reason && closed.closed_at > Some(closed.opened_at));
    let next = node.add(finding("10.0.0.1", 3, &[]));
    assert_eq!((next == id, node.get(next).previous), (false, Some(id)));
    // The ID of release 0.1.0 stands for the latest incident.
    assert_eq!(node.get(closed.keys[0]).id, next);

    node.act(id, set(TriageStatus::Open, None));
    let reopened = node.get(next);
    assert_eq!((reopened.id, reopened.summary.findings.len()), (id, 3));
}

#[test]
fn incidents_merge_when_an_address_gets_its_name() {
    let (mut node, address) = (Node::new(1), finding("10.0.0.1", 1, &[]));
    let (older, newer) = (node.add(address.clone()), node.add(finding("ws1", 1, &[])));
    node.act(newer, Action::Comment("seen".into()));
    let host_name = Some((Timestamp::default(), "ws1".into()));
    node.filings.insert(address.id, Filing { host_name, ..Filing::default() });
    let merged = node.get(newer);
    assert_eq!((merged.id, merged.aliases, merged.comments), (older, vec![newer], 1));
    // A person's decision is not overruled.
    node.act(older, Action::Unmerge(newer));
    assert_eq!((node.get(older).comments, node.get(newer).comments), (0, 1));
}

#[test]
fn unmerging_returns_later_findings_to_their_own_incident() {
    let mut node = Node::new(1);
    let [one, other] = ["ws1", "ws2"].map(|host| node.add(finding(host, 1, &[])));
    node.act(other, Action::Merge(one));
    assert_eq!(node.add(finding("ws2", 2, &[])), one);
    assert_eq!(node.get(one).summary.actor_count, 2);
    node.act(one, Action::Unmerge(other));
    assert_eq!([one, other].map(|id| node.get(id).summary.findings.len()), [1, 2]);
}

#[test]
fn split_parts_stay_apart_after_the_original_is_closed() {
    let mut node = Node::new(1);
    let findings = [1, 2, 3].map(|hour| finding("ws1", hour, &[]));
    let [original, ..] = findings.clone().map(|finding| node.add(finding));

    node.act(original, Action::Split(vec![findings[0].id]));
    node.act(original, Action::Split(vec![findings[1].id]));
    assert_eq!(node.add(finding("ws1", 4, &[])), original);
    node.act(original, set(TriageStatus::Closed, None));

    assert_eq!(node.snapshot().list.open().count(), 2);
}

#[test]
fn findings_leave_only_an_unhandled_incident_and_both_histories_say_so() {
    for is_handled in [false, true] {
        let mut node = Node::new(1);
        let id = node.add(finding("203.0.113.1", 1, &["10.0.0.1"]));
        assert_eq!(node.add(finding("203.0.113.2", 1, &["10.0.0.1"])), id);
        if is_handled {
            node.act(id, assign("bob"));
        }
        // The anchor's host turns out to sweep the network, which gives it its own group.
        let sweep = node.add(finding("203.0.113.1", 2, &["10.0.0.2", "10.0.0.3"]));
        assert_eq!(sweep == id, is_handled);
        for id in [id, sweep] {
            let moves =
                node.history(id).into_iter().filter(|it| it.description().starts_with("moved 1"));
            assert_eq!(moves.count(), usize::from(!is_handled));
        }
    }
}

#[test]
fn concurrent_assignments_both_show_until_the_next() {
    let (mut one, mut other) = (Node::new(1), Node::new(2));
    let id = one.add(finding("ws1", 1, &[]));
    other.receive(&one);
    one.act(id, assign("bob"));
    other.act(id, assign("eve"));
    one.receive(&other);
    assert_eq!(one.get(id).assignees, ["bob", "eve"]);
    one.act(id, assign("eve"));
    assert_eq!(one.get(id).assignees, ["eve"]);
}

#[test]
fn merging_keeps_the_assignee_of_the_incident_that_was_acted_on() {
    let mut node = Node::new(1);
    let [one, other] = ["ws1", "ws2"].map(|host| node.add(finding(host, 1, &[])));
    node.act(one, assign("bob"));
    node.act(other, assign("eve"));
    node.act(one, Action::Merge(other));
    assert_eq!(node.get(one).assignees, ["bob"]);
    node.act(one, Action::Unmerge(other));
    assert_eq!(node.get(other).assignees, ["eve"]);
}

#[test]
fn comment_is_changed_by_its_author_and_erased_from_every_replica() {
    let (mut one, mut other) = (Node::new(1), Node::new(2));
    let id = one.add(finding("ws1", 1, &[]));
    one.act(id, Action::Comment("secret".into()));
    other.receive(&one);
    let comment = one.comments(id)["secret"];
    let edit = |text: Option<&str>, is_admin| Action::EditComment {
        id: comment,
        text: text.map(Into::into),
        is_admin,
    };
    assert_eq!(one.act_as("bob", id, &edit(None, false)), Err(Error::NotAuthor));
    assert_eq!(one.act_as("bob", id, &edit(Some("forged"), true)), Err(Error::NotAuthor));
    assert_eq!(one.act_as("ann", id, &edit(Some(" "), false)), Err(Error::CommentLength));
    one.act_as("bob", id, &edit(None, true)).unwrap();
    other.receive(&one);
    assert!(!format!("{:?}", other.records).contains("secret"));
}

#[test]
fn separated_incident_without_findings_keeps_its_id_and_comments() {
    let (mut one, mut other) = (Node::new(1), Node::new(2));
    let first = one.add(finding("ws1", 0, &[]));
    one.add(finding("ws1", 3, &[]));
    let second = other.add(finding("ws1", 3, &[]));
    other.receive(&one);
    other.act(first, Action::Comment("note".into()));
    let alias = other.get(first).aliases[0];
    other.act(first, Action::Unmerge(alias));
    assert!(other.snapshot().obsolete().is_empty());
    assert!(other.comments(second).contains_key("note"));
}

/// Applies one of several kinds of step, and records the IDs shown and the comments written.
fn step(
    nodes: &mut [Node; 3],
    (kind, at, a, b): (u8, usize, usize, usize),
    shown: &mut BTreeSet<IncidentId>,
    comments: &mut Vec<(IncidentId, String)>,
) {
    let peer = nodes[a % 3].clone();
    let node = &mut nodes[at];
    let list = node.snapshot().list.incidents;
    shown.extend(list.iter().map(|it| it.id));
    let pick = |n: usize| list.get(n % list.len().max(1));
    let (host, target) =
        (["ws1", "ws2", "203.0.113.1", "203.0.113.2"][a % 4], format!("10.0.0.{}", b % 4));
    match (kind, pick(a).zip(pick(b))) {
        (0..3, _) | (_, None) => {
            _ = shown.insert(node.add(finding(host, b as i64 % 4, &[&target])))
        }
        (3 | 4, _) => node.receive(&peer),
        (5, Some((one, _))) => {
            comments.push((one.id, comments.len().to_string()));
            node.act(one.id, Action::Comment((comments.len() - 1).to_string()));
        }
        (6, Some((one, _))) => {
            node.act(one.id, set([TriageStatus::Closed, TriageStatus::Open][b % 2], None))
        }
        (7, Some((one, other))) => _ = node.act_as("ann", one.id, &Action::Merge(other.id)),
        (8, Some((one, _))) => {
            let findings = one.findings().skip(b % 3).take(1).collect();
            _ = node.act_as("ann", one.id, &Action::Split(findings));
        }
        (_, Some((one, _))) => {
            one.aliases.first().into_iter().for_each(|it| node.act(one.id, Action::Unmerge(*it)))
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(400))]

    #[test]
    fn partitions_lose_no_comment_and_no_id(
        steps in prop::collection::vec((0..10_u8, 0..3_usize, 0..12_usize, 0..12_usize), 1..40),
    ) {
        let mut nodes = [1, 2, 3].map(Node::new);
        let (mut shown, mut comments) = (BTreeSet::new(), Vec::new());
        steps.into_iter().for_each(|it| step(&mut nodes, it, &mut shown, &mut comments));
        let [mut forward, mut backward] = [nodes[0].clone(), nodes[2].clone()];
        nodes.iter().for_each(|it| forward.receive(it));
        nodes.iter().rev().for_each(|it| backward.receive(it));
        prop_assert_eq!(&forward.records, &backward.records);

        // Filing comes to rest.
        prop_assert!((0..4).any(|_| forward.snapshot().changes.is_empty()));
        let snapshot = forward.snapshot();
        prop_assert!(snapshot.obsolete().is_empty());
        let filed = snapshot.list.incidents.iter().flat_map(IncidentRecord::findings);
        prop_assert_eq!(filed.count(), forward.findings.len());
        for id in shown {
            prop_assert!(snapshot.list.resolve(id).is_some(), "{}", id);
        }
        for (id, text) in comments {
            prop_assert!(forward.comments(id).contains_key(&text), "{}", id);
        }
    }
}

fn retag(add: &[&str], remove: &[&str]) -> Action {
    let names = |tags: &[&str]| tags.iter().map(|tag| (*tag).into()).collect();
    Action::Annotate(Annotation::Tags { add: names(add), remove: names(remove) })
}

#[test]
fn tag_that_is_added_during_a_partition_survives_a_removal_elsewhere() {
    let mut one = Node::new(1);
    let mut other = Node::new(2);
    let id = one.add(finding("10.0.0.1", 5, &[]));
    other.receive(&one);

    one.act(id, retag(&["shared", "gone"], &[]));
    one.act(id, retag(&[], &["shared", "gone"]));
    other.act(id, retag(&["Shared"], &[]));
    one.receive(&other);
    other.receive(&one);

    assert_eq!(one.get(id).annotations.tags, ["shared".into()].into());
    assert_eq!(one.history(id), other.history(id));
}

#[test]
fn chosen_severity_outlasts_more_of_the_same_attack() {
    let mut node = Node::new(1);
    let id = node.add(finding("10.0.0.1", 5, &[]));
    node.act(id, Action::Annotate(Annotation::Severity(Some(Severity::Low))));

    node.add(finding("10.0.0.1", 6, &[]));
    assert_eq!(node.get(id).summary.severity, Severity::Low);

    node.act(id, Action::Annotate(Annotation::Severity(None)));
    assert_eq!(node.get(id).summary.severity, Severity::High);
}

#[test]
fn returning_a_closed_incident_to_work_is_recorded_as_reopening() {
    let mut node = Node::new(1);
    let id = node.add(finding("10.0.0.1", 5, &[]));
    node.act(id, set(TriageStatus::Closed, None));

    node.act(id, set(TriageStatus::InProgress, None));

    assert!(node.history(id).iter().any(|item| item.description() == "reopened 1 finding"));
}
