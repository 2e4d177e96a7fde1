//! Aggregates flagged verdicts into findings: one per entity, class and event-time hour, with
//! counts.
//!
//! A flood becomes one finding about its target, not one per source. When the table is under
//! pressure, the class and sender that fill it share one overflow finding per hour.

use crate::ensemble::{REPEAT_LIMIT, RULE_THREAT};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use threat::entity::Entity;
use threat::limits::THREAT_RULES;
use threat::quota::{Holder, Quota};
use threat::threats::Indicators;
use threat::{
    Ballot, Body, DetectorKind, Event, Host, RuleHit, Severity, SourceId, Text, Threat,
    ThreatClass, ThreatId, Timestamp, Verdict,
};

/// Maximum number of open findings, so that a flood of forged sources cannot exhaust memory. At
/// about 1 KiB each, this is 100 MB. Events that do not fit are counted and still recorded in the
/// ledger.
pub const OPEN_THREATS: usize = 100_000;

/// Maximum number of external sources with their own finding against one target, per class,
/// severity and hour. An exposed SSH server sees a few hundred, and more cannot be triaged
/// individually.
pub const MAX_SOURCES_PER_TARGET: usize = 256;

/// Window fields that count the sources of a destination's connections. A rule that matches on one
/// describes the target, and the source of the event may be forged.
const TARGET_FIELDS: [&str; 2] = ["window.dst.sources_10m", "window.dst.failed_sources_10m"];

/// The sender that restored findings are charged to.
const RESTORED: u64 = u64::MAX;

/// Number of event-time hours after which a finding's hour has expired and the finding can close.
pub const CLOSE_AFTER_HOURS: i64 = 2;

/// Time for which an expired finding must stay unchanged before it closes. A source that was
/// disconnected, or is in another time zone, reports hours that have expired for all others.
/// Without this delay, its finding would close and reopen with every event. A source with a
/// constant lag delivers an hour of events within one hour.
pub const CLOSE_AFTER_QUIET: Duration = Duration::from_secs(2 * 3_600);

/// Maximum stored length of a domain. Valid names have at most 255 bytes, and invalid queries must
/// not bloat a finding.
const DOMAIN_BYTES: usize = 1_024;

/// The hash of a target, with the class, severity and hour of the attacks on it.
type Attack = (u64, ThreatClass, Severity, i64);

/// An open finding and the quota that it is charged to.
#[derive(Debug)]
struct Open {
    threat: Threat,
    holder: Holder,
    attack: Option<Attack>,
}

/// Counts of events that a [`FindingAggregator`] could not record in full since it started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FoldingLosses {
    /// Events merged into an overflow finding because their class or sender had used its share.
    pub merged: u64,
    /// Events that got no finding because the table was full.
    pub refused: u64,
}

/// A node's open findings.
#[derive(Debug)]
pub struct Folder {
    open: BTreeMap<ThreatId, Open>,
    changed: BTreeSet<ThreatId>,
    /// The time of each open finding's last change.
    changed_at: BTreeMap<ThreatId, Duration>,
    quota: Quota,
    /// The number of open findings of external sources, by attack.
    attackers: BTreeMap<Attack, usize>,
    losses: FoldingLosses,
}

impl Default for Folder {
    fn default() -> Self {
        Self {
            open: BTreeMap::new(),
            changed: BTreeSet::new(),
            changed_at: BTreeMap::new(),
            quota: Quota::new(OPEN_THREATS),
            attackers: BTreeMap::new(),
            losses: FoldingLosses::default(),
        }
    }
}

/// The outcome of adding a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Folded {
    /// The verdict opened a new finding.
    New(ThreatId),
    /// The verdict updated an open finding.
    Grown(ThreatId),
    /// The table was full, so the verdict was only counted.
    TurnedAway,
}

impl Folder {
    /// Restores findings from a checkpoint.
    pub fn restore(&mut self, threats: impl IntoIterator<Item = Threat>) {
        for threat in threats {
            let holder = Holder::new(RESTORED, threat.class, threat.severity);
            self.insert(Open { threat, holder, attack: None });
        }
    }

    /// Adds a flagged verdict. `repeats` is the number of earlier similar events from the same
    /// entity.
    pub fn fold(
        &mut self,
        source: SourceId,
        event: &Event,
        verdict: &Verdict,
        repeats: u32,
    ) -> Folded {
        let ((class, technique), hour) = (classify(verdict), event.time.hour());
        let mut entity = entity_of(event, class);
        let mut id = ThreatId::of(&entity, class, hour);
        let holder = Holder::new(source.0.into(), class, verdict.severity);
        let mut attack = None;
        if !self.open.contains_key(&id) {
            if let Some(target) = external_target(event, &entity) {
                let key = (target.hash64(), class, verdict.severity, hour);
                let is_flood = (is_about_target(verdict) && repeats < REPEAT_LIMIT)
                    || self.attackers.get(&key).is_some_and(|n| *n >= MAX_SOURCES_PER_TARGET);
                if is_flood {
                    entity = Entity::crowd(Some(target));
                    id = ThreatId::of(&entity, class, hour);
                } else {
                    attack = Some(key);
                }
            }
            if !self.quota.admits(holder) && !self.open.contains_key(&id) {
                self.losses.merged += 1;
                (entity, attack) = (Entity::crowd(None), None);
                id = ThreatId::of(&entity, class, hour);
            }
        }
        let known = self.open.contains_key(&id);
        if !known && self.open.len() < OPEN_THREATS {
            let threat = fresh(id, entity, class, technique, event.time);
            self.insert(Open { threat, holder, attack });
        }
        let Some(open) = self.open.get_mut(&id) else {
            self.losses.refused += 1;
            return Folded::TurnedAway;
        };
        grow(&mut open.threat, event, verdict);
        self.changed.insert(id);
        if known { Folded::Grown(id) } else { Folded::New(id) }
    }

    fn insert(&mut self, open: Open) {
        self.quota.charge(open.holder, 1);
        if let Some(attack) = open.attack {
            *self.attackers.entry(attack).or_default() += 1;
        }
        self.open.insert(open.threat.id, open);
    }

    fn remove(&mut self, id: ThreatId) -> Option<Threat> {
        self.changed_at.remove(&id);
        let Open { threat, holder, attack } = self.open.remove(&id)?;
        self.quota.release(holder, 1);
        if let Some(attack) = attack
            && let Some(count @ 2..) = self.attackers.remove(&attack)
        {
            self.attackers.insert(attack, count - 1);
        }
        Some(threat)
    }

    /// Returns the findings that changed since the last call, and records `now` as their change
    /// time.
    pub fn take_changed(&mut self, now: Duration) -> Vec<Threat> {
        let changed = std::mem::take(&mut self.changed);
        self.changed_at.extend(changed.iter().map(|id| (*id, now)));
        changed.into_iter().filter_map(|id| self.get(id).cloned()).collect()
    }

    /// Closes and returns the findings that have expired at event time `latest` and have been
    /// unchanged for [`CLOSE_AFTER_QUIET`]. `now` is monotonic time since startup. The quiet period
    /// is skipped once the table is 10% full.
    pub fn close(&mut self, latest: Timestamp, now: Duration) -> Vec<Threat> {
        let crowded = self.open.len() >= OPEN_THREATS / 10;
        let quiet = |id| {
            let changed_at = self.changed_at.get(id).copied().unwrap_or_default();
            let quiet = now.saturating_sub(changed_at) >= CLOSE_AFTER_QUIET;
            (quiet || crowded) && !self.changed.contains(id)
        };
        let over = self.open.iter().filter(|(id, open)| over(&open.threat, latest) && quiet(id));
        let over: Vec<ThreatId> = over.map(|(id, _)| *id).collect();
        over.into_iter().filter_map(|id| self.remove(id)).collect()
    }

    /// Returns the open findings.
    pub fn open(&self) -> impl Iterator<Item = &Threat> {
        self.open.values().map(|open| &open.threat)
    }

    pub fn open_count(&self) -> usize {
        self.open.len()
    }

    pub fn get(&self, id: ThreatId) -> Option<&Threat> {
        self.open.get(&id).map(|open| &open.threat)
    }

    pub const fn losses(&self) -> FoldingLosses {
        self.losses
    }
}

/// Returns the target of an event that is blamed on an external address.
fn external_target<'e>(event: &'e Event, blamed: &Entity) -> Option<&'e Host> {
    let is_external = matches!(blamed, Entity::Host(host @ Host::Ip(_)) if !host.is_internal());
    // Sites with public addresses mark their own hosts in the flow.
    let is_local = matches!(&event.body, Body::Flow(flow) if flow.local_orig == Some(true));
    let target = event.dst.as_ref().filter(|_| is_external && !is_local && event.src.is_some())?;
    // A name from a log must not make the entity too long to be replicated.
    Some(&target.host).filter(|host| !matches!(host, Host::Name(name) if name.len() > DOMAIN_BYTES))
}

/// Returns `true` if all rules that flag `verdict` describe the target and not the source.
fn is_about_target(verdict: &Verdict) -> bool {
    let counts_sources =
        |hit: &RuleHit| hit.fields.iter().any(|(name, _)| TARGET_FIELDS.contains(&name.as_str()));
    let mut decisive = verdict.rules.iter().filter(|hit| hit.severity >= RULE_THREAT).peekable();
    decisive.peek().is_some() && decisive.all(counts_sources)
}

/// Returns `true` if a finding's hour has expired at event time `now`.
pub fn over(threat: &Threat, now: Timestamp) -> bool {
    threat.last_seen.hour() < now.hour() - CLOSE_AFTER_HOURS
}

/// Returns the finding class and ATT&CK technique of a verdict. Rules of at least medium severity
/// take precedence, then rules with a known technique, then higher severity. Without a rule hit,
/// the class is insider misuse or anomaly, depending on the voters.
pub fn classify(verdict: &Verdict) -> (ThreatClass, Option<Text>) {
    let gravest = verdict.rules.iter().max_by_key(|h| {
        let named = h.technique.as_deref().and_then(ThreatClass::of_technique).is_some();
        (h.severity >= Severity::Medium, named, h.severity)
    });
    match gravest {
        None => {
            let unlike_itself = verdict.votes.iter().any(|v| {
                v.detector == DetectorKind::Users
                    && matches!(v.ballot, Ballot::Voted { threat: true, .. })
            });
            let class =
                if unlike_itself { ThreatClass::InsiderMisuse } else { ThreatClass::Anomaly };
            (class, class.technique().map(Text::from))
        }
        Some(hit) => {
            let class = hit
                .technique
                .as_deref()
                .and_then(ThreatClass::of_technique)
                .unwrap_or(ThreatClass::Signature);
            let technique = hit.technique.clone().or_else(|| class.technique().map(Text::from));
            (class, technique)
        }
    }
}

/// Returns the entity that a verdict's finding is about.
pub fn blamed(event: &Event, verdict: &Verdict) -> Entity {
    entity_of(event, classify(verdict).0)
}

/// Returns the account for insider misuse, and otherwise the event's actor.
fn entity_of(event: &Event, class: ThreatClass) -> Entity {
    match (&event.user, class) {
        (Some(user), ThreatClass::InsiderMisuse) => Entity::User(user.clone()),
        _ => event.actor(),
    }
}

fn fresh(
    id: ThreatId,
    entity: Entity,
    class: ThreatClass,
    technique: Option<Text>,
    time: Timestamp,
) -> Threat {
    Threat {
        id,
        entity,
        class,
        technique,
        severity: Severity::Informational,
        score: 0.0,
        first_seen: time,
        last_seen: time,
        count: 0,
        targets: Indicators::default(),
        rules: Indicators::default(),
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    }
}

fn grow(threat: &mut Threat, event: &Event, verdict: &Verdict) {
    if verdict.severity > threat.severity && threat.count > 0 {
        // The technique follows the most severe event, not the first one.
        threat.technique = classify(verdict).1.or(threat.technique.take());
    }
    threat.severity = threat.severity.max(verdict.severity);
    threat.score = threat.score.max(verdict.score);
    threat.first_seen = threat.first_seen.min(event.time);
    threat.last_seen = threat.last_seen.max(event.time);
    threat.count += 1;
    if let Some(target) = target_of(event) {
        threat.targets.add(&target, 1);
    }
    for hit in &verdict.rules {
        threat.rules.add_within(THREAT_RULES, &hit.title, 1);
    }
    for vote in &verdict.votes {
        match vote.ballot {
            Ballot::Voted { threat: true, .. } => {
                *threat.voters.entry(vote.detector).or_default() += 1;
            }
            Ballot::Missing(_) => *threat.missing.entry(vote.detector).or_default() += 1,
            _ => {}
        }
    }
    if let Some(label) = &event.label {
        threat.labels.add(label, 1);
    }
}

/// Returns an event's target: `host:port/protocol`, a host, or a queried domain.
pub fn target_of(event: &Event) -> Option<String> {
    if let Body::Dns(dns) = &event.body {
        let domain = crate::features::rows::registered_domain(dns.query.as_deref()?);
        return Some(domain[..domain.floor_char_boundary(DOMAIN_BYTES)].to_owned());
    }
    let dst = event.dst.as_ref()?;
    let protocol = match &event.body {
        Body::Flow(flow) => flow.protocol.name(),
        _ => "tcp",
    };
    Some(match (dst.port, &dst.host) {
        (None, host) => host.to_string(),
        (Some(port), host @ threat::Host::Ip(std::net::IpAddr::V6(_))) => {
            format!("[{host}]:{port}/{protocol}")
        }
        (Some(port), host) => format!("{host}:{port}/{protocol}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::event::{Flow, Origin};
    use threat::verdict::Absence;
    use threat::{Endpoint, VerdictSource, Vote};

    fn event(secs: f64, src: &str) -> Event {
        let mut e = Event::new(
            Timestamp::from_secs_f64(secs).unwrap(),
            Origin::new("zeek", "conn"),
            Body::Flow(Flow::default()),
        );
        e.src = Some(Endpoint { host: Host::parse(src), port: Some(1) });
        e.dst = Some(Endpoint { host: Host::parse("fd00::1"), port: Some(22) });
        e
    }

    fn verdict(hits: &[(&str, Severity)]) -> Verdict {
        Verdict {
            event: 0,
            threat: true,
            score: 1.0,
            severity: Severity::High,
            source: VerdictSource::Rules,
            votes: [DetectorKind::Forest, DetectorKind::Sequence, DetectorKind::Bayes]
                .map(|detector| Vote { detector, ballot: Ballot::Missing(Absence::Down) }),
            rules: hits
                .iter()
                .map(|(technique, severity)| RuleHit {
                    id: (*technique).into(),
                    title: (*technique).into(),
                    severity: *severity,
                    technique: (!technique.is_empty()).then(|| (*technique).into()),
                    fields: Vec::new(),
                    correlation: false,
                })
                .collect(),
            bundle: 0,
            inputs: 0,
        }
    }

    fn fold(folder: &mut Folder, event: &Event, verdict: &Verdict) -> Folded {
        folder.fold(SourceId(0), event, verdict, 0)
    }

    /// Returns the address `n` of the network `first`.0.0.0/8.
    fn address(first: u32, n: usize) -> String {
        std::net::Ipv4Addr::from_bits((first << 24) + n as u32).to_string()
    }

    fn entity_of_new(folder: &Folder, folded: Folded) -> String {
        let Folded::New(id) = folded else { panic!("no new finding: {folded:?}") };
        folder.get(id).unwrap().entity.to_string()
    }

    #[test]
    fn a_rule_about_the_target_names_only_persistent_sources() {
        let (mut folder, mut probed) = (Folder::default(), verdict(&[("T1595", Severity::Medium)]));
        probed.rules[0].fields.push((TARGET_FIELDS[1].into(), "20".into()));
        (0..1_000).for_each(|n| _ = fold(&mut folder, &event(0.0, &address(60, n)), &probed));
        let found: Vec<_> = folder.open().map(|t| (t.entity.to_string(), t.count)).collect();
        assert_eq!(found, [("many sources against fd00::1".to_owned(), 1_000)]);
        let persistent = folder.fold(SourceId(0), &event(0.0, "45.0.0.1"), &probed, REPEAT_LIMIT);
        assert_eq!(entity_of_new(&folder, persistent), "45.0.0.1");
    }

    #[test]
    fn a_crowd_of_attackers_does_not_absorb_a_more_severe_one() {
        let (mut folder, mut guess) = (Folder::default(), verdict(&[("T1110", Severity::Medium)]));
        (0..1_000).for_each(|n| _ = fold(&mut folder, &event(0.0, &address(60, n)), &guess));
        assert_eq!(folder.open_count(), MAX_SOURCES_PER_TARGET + 1);
        guess.severity = Severity::Critical;
        let severe = fold(&mut folder, &event(0.0, "45.0.0.1"), &guess);
        assert_eq!(entity_of_new(&folder, severe), "45.0.0.1");
        folder.take_changed(Duration::ZERO);
        folder.close(Timestamp::from_secs_f64(86_400.0).unwrap(), Duration::MAX);
        assert!(folder.attackers.is_empty());
    }

    #[test]
    fn a_class_that_fills_the_table_overflows_and_leaves_room() {
        let (mut folder, scan) = (Folder::default(), verdict(&[("T1046", Severity::High)]));
        for n in 0..OPEN_THREATS + 100 {
            fold(&mut folder, &event(0.0, &address(10, n)), &scan);
        }
        assert_eq!(folder.losses(), FoldingLosses { merged: 25_100, refused: 0 });
        assert_eq!(folder.open().find(|t| t.entity.is_crowd()).unwrap().count, 25_100);
        let guess = verdict(&[("T1110", Severity::High)]);
        let other_class = fold(&mut folder, &event(0.0, "45.0.0.1"), &guess);
        assert_eq!(entity_of_new(&folder, other_class), "45.0.0.1");
        let other_sender = folder.fold(SourceId(1), &event(0.0, "45.0.0.2"), &scan, 0);
        assert_eq!(entity_of_new(&folder, other_sender), "45.0.0.2");
    }

    #[test]
    fn an_hour_of_verdicts_is_one_threat_with_the_count_inside() {
        let mut folder = Folder::default();
        let scan = verdict(&[("T1046", Severity::High)]);
        for i in 0..500 {
            fold(&mut folder, &event(f64::from(i), "10.0.0.1"), &scan);
        }
        fold(&mut folder, &event(4_000.0, "10.0.0.1"), &scan);
        fold(&mut folder, &event(10.0, "10.0.0.2"), &scan);
        let mut counts: Vec<u64> = folder.open().map(|t| t.count).collect();
        counts.sort_unstable();
        assert_eq!(counts, [1, 1, 500]);
        let first = folder.open().find(|t| t.count == 500).unwrap();
        assert_eq!(
            first.targets.top()[0],
            (&Text::from("[fd00::1]:22/tcp".replace("tcp", "unknown_transport")), 500)
        );
        assert_eq!(first.missing[&DetectorKind::Forest], 500);
    }

    #[test]
    fn what_changed_is_told_once_and_what_is_over_and_quiet_is_closed() {
        let mut folder = Folder::default();
        let hour = |n: f64| Timestamp::from_secs_f64(n * 3_600.0).unwrap();
        let tenth = |n: u32| CLOSE_AFTER_QUIET / 10 * n;
        fold(&mut folder, &event(0.0, "10.0.0.1"), &verdict(&[]));
        assert_eq!(folder.take_changed(tenth(1)).len(), 1);
        assert!(folder.take_changed(tenth(2)).is_empty());
        assert!(folder.close(hour(1.0), tenth(60)).is_empty());
        // Another source is hours ahead, while this one is still reporting older events.
        assert!(folder.close(hour(4.0), tenth(10)).is_empty());
        fold(&mut folder, &event(60.0, "10.0.0.1"), &verdict(&[]));
        assert!(folder.close(hour(4.0), tenth(11)).is_empty());
        assert_eq!(folder.take_changed(tenth(11)).len(), 1);
        assert!(folder.close(hour(4.0), tenth(20)).is_empty());
        let closed = folder.close(hour(4.0), tenth(21));
        assert_eq!(closed.iter().map(|threat| threat.count).collect::<Vec<_>>(), [2]);
        assert_eq!(folder.open().count(), 0);
    }

    #[test]
    fn an_account_that_acts_unlike_itself_is_told_as_such() {
        let mut told = verdict(&[]);
        told.votes[1].detector = DetectorKind::Users;
        assert_eq!(classify(&told).0, ThreatClass::Anomaly);
        told.votes[1].ballot = Ballot::Voted { score: 9.0, tail: 6.0, threat: true };
        assert_eq!(classify(&told), (ThreatClass::InsiderMisuse, Some("T1078".into())));
        told.rules = verdict(&[("T1110", Severity::Medium)]).rules;
        assert_eq!(classify(&told).0, ThreatClass::BruteForce);
    }

    #[test]
    fn the_gravest_rule_that_names_something_gives_the_class() {
        let class = |hits: &[(&str, Severity)]| classify(&verdict(hits)).0;
        assert_eq!(class(&[]), ThreatClass::Anomaly);
        assert_eq!(class(&[("", Severity::High)]), ThreatClass::Signature);
        assert_eq!(
            class(&[("", Severity::Critical), ("T1110.001", Severity::Medium)]),
            ThreatClass::BruteForce
        );
        assert_eq!(
            class(&[("T1110", Severity::Low), ("", Severity::Medium)]),
            ThreatClass::Signature
        );
    }
}
