//! Aggregates flagged verdicts into findings: one per entity, class and event-time hour.
//!
//! A flood becomes one finding about its target, not one per source. When the table is under
//! pressure, the class and sender that fill it share one overflow finding per hour.
//!
//! An *overflow finding* is that of a crowd without a target. A *quota* divides the table among
//! *holders*: combinations of log source, class and severity.
//!
//! A *sender* is the log source that delivered an event, whereas an attack's *source* is the
//! attacker's address. A finding is *open* while it is in the table and can still gain events.

use crate::ensemble::{MIN_RULE_SEVERITY, REPEAT_LIMIT};
use crate::taint::Taints;
use domain::entity::Entity;
use domain::event::AuthOutcome;
use domain::findings::{ACCOUNT_PREFIX, Indicators};
use domain::limits::MAX_FINDING_RULES;
use domain::quota::{Quota, QuotaHolder};
use domain::targets::call_target;
use domain::{
    Ballot, Body, DetectorKind, Event, Finding, FindingClass, FindingId, Host, RuleHit, Severity,
    SourceId, Text, Timestamp, Verdict, Vote,
};
use features::domain_logon::DomainLogon;
use features::floods;
use smart_default::SmartDefault;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Maximum number of open findings, so that a flood of forged sources cannot exhaust memory. At
/// about 1 KiB each, this is 100 MB. Events that do not fit are counted and still recorded in the
/// ledger.
pub const MAX_OPEN_FINDINGS: usize = 100_000;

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
const MAX_DOMAIN_BYTES: usize = 1_024;

/// The longest account name in a finding's targets.
const MAX_ACCOUNT_BYTES: usize = 128;

/// Identifies the attacks of one class and severity on one target in one hour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct AttackKey {
    target_hash: u64,
    class: FindingClass,
    severity: Severity,
    hour: i64,
}

/// An open finding and the quota that it is charged to.
#[derive(Debug)]
struct OpenFinding {
    finding: Finding,
    holder: QuotaHolder,
    /// The attack in whose count of `attackers` the finding is included, if any.
    attack: Option<AttackKey>,
}

/// Counts of events that a [`FindingAggregator`] could not record in full since it started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AggregationLosses {
    /// Events merged into an overflow finding because their class or sender had used its share.
    pub merged: u64,
    /// Events that got no finding because the table was full.
    pub refused: u64,
}

/// A node's open findings.
#[derive(Debug, SmartDefault)]
pub struct FindingAggregator {
    pub taints: Taints,
    open: BTreeMap<FindingId, OpenFinding>,
    changed: BTreeSet<FindingId>,
    /// The time of each open finding's last change.
    changed_at: BTreeMap<FindingId, Duration>,
    #[default(Quota::new(MAX_OPEN_FINDINGS))]
    quota: Quota,
    /// The number of open findings of external sources, by attack.
    attackers: BTreeMap<AttackKey, usize>,
    losses: AggregationLosses,
}

/// The entity and the kind of attack that a finding is about.
#[derive(Clone, Debug)]
pub struct FindingSubject {
    pub entity: Entity,
    pub class: FindingClass,
    pub technique: Option<Text>,
}

/// The outcome of adding a verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AggregateOutcome {
    New(FindingId),
    Updated(FindingId),
    /// The table was full, so the verdict was only counted.
    Rejected,
}

impl FindingAggregator {
    /// Restores findings from a checkpoint.
    pub fn restore(&mut self, findings: impl IntoIterator<Item = Finding>) {
        for finding in findings {
            let holder = QuotaHolder::new(RESTORED, finding.class, finding.severity);
            self.insert(OpenFinding { finding, holder, attack: None });
        }
    }

    /// Adds a flagged verdict. `repeats` counts the entity's earlier similar events.
    pub fn add(
        &mut self,
        source: SourceId,
        event: &Event,
        verdict: &Verdict,
        repeats: u32,
    ) -> AggregateOutcome {
        let (class, technique) = classify(verdict);
        let subject = FindingSubject { entity: finding_entity(event, verdict), class, technique };
        self.add_as(subject, source, event, verdict, repeats)
    }

    /// Like [`Self::add`], with the finding's entity, class and technique chosen by the caller.
    pub fn add_as(
        &mut self,
        subject: FindingSubject,
        source: SourceId,
        event: &Event,
        verdict: &Verdict,
        repeats: u32,
    ) -> AggregateOutcome {
        let FindingSubject { mut entity, class, technique } = subject;
        let hour = event.time.hour();
        let mut id = FindingId::new(&entity, class, hour);
        let holder = QuotaHolder::new(source.0.into(), class, verdict.severity);
        // A finding that is not open yet may be redirected to a crowd, an entity that stands for
        // many sources: that of a flooded target, or the targetless one if the quota is used up.
        let mut attack = None;

        if !self.open.contains_key(&id) {
            if let Some(target) = external_target(event, &entity) {
                let key = AttackKey {
                    target_hash: target.hash64(),
                    class,
                    severity: verdict.severity,
                    hour,
                };
                // A rule about the target says nothing about this source, unless the source keeps
                // repeating itself.
                let is_flood = (is_about_target(verdict) && repeats < REPEAT_LIMIT)
                    || self
                        .attackers
                        .get(&key)
                        .is_some_and(|count| *count >= MAX_SOURCES_PER_TARGET);
                if is_flood {
                    entity = Entity::crowd(Some(target));
                    id = FindingId::new(&entity, class, hour);
                } else {
                    attack = Some(key);
                }
            }

            if !self.quota.admits(holder) && !self.open.contains_key(&id) {
                self.losses.merged += 1;
                entity = Entity::crowd(None);
                attack = None;
                id = FindingId::new(&entity, class, hour);
            }
        }

        let exists = self.open.contains_key(&id);
        if !exists && self.open.len() < MAX_OPEN_FINDINGS {
            let finding = new_finding(id, entity, class, technique, event.time);
            self.insert(OpenFinding { finding, holder, attack });
        }
        let Some(open) = self.open.get_mut(&id) else {
            self.losses.refused += 1;
            return AggregateOutcome::Rejected;
        };

        update_finding(&mut open.finding, event, verdict);
        if self.taints.affects(&open.finding.entity, event) {
            open.finding.mark_untrusted();
        }
        self.changed.insert(id);
        if exists { AggregateOutcome::Updated(id) } else { AggregateOutcome::New(id) }
    }

    /// Adds the votes of a second verdict on an event that the finding already counts. That happens
    /// when an event is flagged both by itself and as part of its entity's window.
    pub fn add_votes(&mut self, id: FindingId, verdict: &Verdict) {
        if let Some(open) = self.open.get_mut(&id) {
            record_votes(&mut open.finding, verdict);
            self.changed.insert(id);
        }
    }

    fn insert(&mut self, open: OpenFinding) {
        self.quota.charge(open.holder, 1);
        if let Some(attack) = open.attack {
            *self.attackers.entry(attack).or_default() += 1;
        }
        self.open.insert(open.finding.id, open);
    }

    fn remove(&mut self, id: FindingId) -> Option<Finding> {
        self.changed_at.remove(&id);
        let OpenFinding { finding, holder, attack } = self.open.remove(&id)?;
        self.quota.release(holder, 1);
        // Decrement the count, and leave the entry out once it reaches zero.
        if let Some(attack) = attack
            && let Some(count @ 2..) = self.attackers.remove(&attack)
        {
            self.attackers.insert(attack, count - 1);
        }
        Some(finding)
    }

    /// Returns the findings changed since the last call, and records `now` as their change time.
    pub fn take_changed(&mut self, now: Duration) -> Vec<Finding> {
        let changed = std::mem::take(&mut self.changed);
        self.changed_at.extend(changed.iter().map(|id| (*id, now)));
        changed.into_iter().filter_map(|id| self.get(id).cloned()).collect()
    }

    /// Closes and returns the findings that have expired at event time `latest` and have been
    /// unchanged for [`CLOSE_AFTER_QUIET`]. `now` is monotonic time since startup. The quiet period
    /// is skipped once the table is 10% full. A finding stays open until `take_changed` has
    /// returned its last change.
    pub fn close(&mut self, latest: Timestamp, now: Duration) -> Vec<Finding> {
        let is_crowded = self.open.len() >= MAX_OPEN_FINDINGS / 10;
        let can_close = |id| {
            let changed_at = self.changed_at.get(id).copied().unwrap_or_default();
            let is_quiet = now.saturating_sub(changed_at) >= CLOSE_AFTER_QUIET;
            (is_quiet || is_crowded) && !self.changed.contains(id)
        };

        let expired: Vec<FindingId> = self
            .open
            .iter()
            .filter(|(id, open)| is_expired(&open.finding, latest) && can_close(id))
            .map(|(id, _)| *id)
            .collect();
        expired.into_iter().filter_map(|id| self.remove(id)).collect()
    }

    pub fn open_findings(&self) -> impl Iterator<Item = &Finding> {
        self.open.values().map(|open| &open.finding)
    }

    /// Returns the open findings, ordered by ID.
    pub fn into_findings(self) -> Vec<Finding> {
        self.open.into_values().map(|open| open.finding).collect()
    }

    pub fn open_count(&self) -> usize {
        self.open.len()
    }

    pub fn get(&self, id: FindingId) -> Option<&Finding> {
        self.open.get(&id).map(|open| &open.finding)
    }

    pub const fn losses(&self) -> AggregationLosses {
        self.losses
    }
}

/// Returns the target of an event that is blamed on an external address.
fn external_target<'e>(event: &'e Event, entity: &Entity) -> Option<&'e Host> {
    let is_external = matches!(entity, Entity::Host(host @ Host::Ip(_)) if !host.is_internal());
    if !is_external || event.src.is_none() || event.is_src_internal() {
        return None;
    }

    match &event.dst.as_ref()?.host {
        // A name from a log must not make the entity too long to be replicated.
        Host::Name(name) if name.len() > MAX_DOMAIN_BYTES => None,
        target => Some(target),
    }
}

/// Returns `true` if all rules that flag `verdict` describe the target and not the source, as in
/// "many sources fail to reach this host".
fn is_about_target(verdict: &Verdict) -> bool {
    let counts_sources =
        |hit: &RuleHit| hit.fields.iter().any(|(name, _)| TARGET_FIELDS.contains(&name.as_str()));
    let mut decisive =
        verdict.rules.iter().filter(|hit| hit.severity >= MIN_RULE_SEVERITY).peekable();
    decisive.peek().is_some() && decisive.all(counts_sources)
}

/// Returns `true` if a finding's hour has expired at event time `now`.
pub fn is_expired(finding: &Finding, now: Timestamp) -> bool {
    finding.last_seen.hour() < now.hour() - CLOSE_AFTER_HOURS
}

/// Returns the finding class and ATT&CK technique of a verdict. Flood rules take precedence, then
/// rules of at least medium severity, rules with a known technique, and higher severity. Without a
/// rule hit, the class is insider misuse or anomaly, depending on the voters.
pub fn classify(verdict: &Verdict) -> (FindingClass, Option<Text>) {
    let class_of = |hit: &RuleHit| hit.technique.as_deref().and_then(FindingClass::from_technique);
    let rank = |hit: &&RuleHit| {
        let class = class_of(hit);
        let is_decisive = hit.severity >= Severity::Medium;
        // Insider misuse stands for the broad ATT&CK technique Valid Accounts. Among rules below
        // medium severity, any other technique says more.
        let is_specific = is_decisive || class != Some(FindingClass::InsiderMisuse);
        (is_decisive, class.is_some(), hit.severity, is_specific)
    };

    let hit = floods::hit(verdict).or_else(|| verdict.rules.iter().max_by_key(rank));
    let by_users = |vote: &Vote| vote.detector == DetectorKind::Users && vote.ballot.is_flagged();
    let class = match hit {
        Some(hit) => class_of(hit).unwrap_or(FindingClass::Signature),
        None if verdict.votes.iter().any(by_users) => FindingClass::InsiderMisuse,
        None => FindingClass::Anomaly,
    };

    let technique = hit.and_then(|hit| hit.technique.clone());
    (class, technique.or_else(|| class.technique().map(Text::from)))
}

/// Returns the entity that a verdict's finding is about.
pub fn finding_entity(event: &Event, verdict: &Verdict) -> Entity {
    if let Some(target) = floods::hit(verdict).and_then(floods::target) {
        return Entity::crowd(Some(&Host::parse(target)));
    }

    let (class, _) = classify(verdict);
    entity_for_class(event, class)
}

/// Returns the account for insider misuse and for its sign-ins to a service, and otherwise the
/// event's actor. What happens on a host is about that host, whichever account did it.
fn entity_for_class(event: &Event, class: FindingClass) -> Entity {
    match (&event.user, class) {
        (Some(user), FindingClass::InsiderMisuse) if !event.is_host_activity() => {
            Entity::User(user.clone())
        }
        (Some(user), _) if is_about_account(event, class) => Entity::User(user.clone()),
        _ => event.actor(),
    }
}

/// Returns whether a finding on a sign-in is about the account. Guessing is about its source, as is
/// a failure that only the models flag, because the attacker chooses the names.
fn is_about_account(event: &Event, class: FindingClass) -> bool {
    let Body::Authentication(auth) = &event.body else { return false };
    let is_guess = match class {
        FindingClass::BruteForce | FindingClass::Scan | FindingClass::Discovery => true,
        FindingClass::Anomaly => auth.outcome != AuthOutcome::Success,
        _ => auth.invalid_user,
    };
    let is_plausible = event.user.as_ref().is_some_and(|user| user.len() <= MAX_ACCOUNT_BYTES);

    event.is_service_sign_in() && is_plausible && !is_guess
}

fn new_finding(
    id: FindingId,
    entity: Entity,
    class: FindingClass,
    technique: Option<Text>,
    time: Timestamp,
) -> Finding {
    Finding {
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

/// Counts a flagged event in its finding, with the event's targets and rules.
fn update_finding(finding: &mut Finding, event: &Event, verdict: &Verdict) {
    if verdict.severity > finding.severity && finding.count > 0 {
        // The technique follows the most severe event, not the first one.
        let (_, technique) = classify(verdict);
        finding.technique = technique.or(finding.technique.take());
    }

    record_votes(finding, verdict);
    finding.first_seen = finding.first_seen.min(event.time);
    finding.last_seen = finding.last_seen.max(event.time);
    finding.count += 1;

    // A flood's target is recorded without its port, because the ports are often random.
    let flooded =
        floods::hit(verdict).and(floods::receiver(event)).map(|receiver| receiver.host.to_string());
    if let Some(target) = flooded.or_else(|| event_target(event)) {
        finding.targets.add(&target, 1);
    }
    if let Some(account) = guessed_account(event, verdict) {
        let account = &account[..account.floor_char_boundary(MAX_ACCOUNT_BYTES)];
        finding.targets.add(&format!("{ACCOUNT_PREFIX}{account}"), 1);
    }

    for hit in &verdict.rules {
        finding.rules.add_within(MAX_FINDING_RULES, &hit.title, 1);
    }
    if let Some(label) = &event.label {
        finding.labels.add(label, 1);
    }
}

/// The built-in rule with which failures report a successful logon that was delivered before them.
const LATE_BREAK_IN_RULE: &str = "6d0b1f0e-52c7-4b8e-9d51-3f6a0c7be214";

/// Returns whether the verdict of a failed logon stands for a successful one.
pub(crate) fn reports_earlier_logon(verdict: &Verdict) -> bool {
    verdict.rules.iter().any(|hit| hit.id == LATE_BREAK_IN_RULE)
}

/// Returns the account of a successful logon that a rule attributes to brute force.
fn guessed_account<'e>(event: &'e Event, verdict: &Verdict) -> Option<&'e str> {
    let is_success = match &event.body {
        Body::Authentication(auth) => {
            auth.outcome == AuthOutcome::Success || reports_earlier_logon(verdict)
        }
        _ => DomainLogon::of(event).is_some_and(|logon| logon.is_success),
    };
    let is_guessed = is_success && matches!(classify(verdict), (FindingClass::BruteForce, _));
    event.user.as_deref().filter(|_| is_guessed)
}

/// Raises the finding's severity and score to the verdict's, and counts which detectors flagged the
/// event and which were unavailable.
fn record_votes(finding: &mut Finding, verdict: &Verdict) {
    finding.severity = finding.severity.max(verdict.severity);
    finding.score = finding.score.max(verdict.score);
    for vote in &verdict.votes {
        match vote.ballot {
            ballot if ballot.is_flagged() => *finding.voters.entry(vote.detector).or_default() += 1,
            Ballot::Missing(_) => *finding.missing.entry(vote.detector).or_default() += 1,
            _ => {}
        }
    }
}

/// Returns an event's target: `host:port/protocol`, a host, a queried domain, or an API call.
pub fn event_target(event: &Event) -> Option<String> {
    if let Some(call) = event.api_call() {
        return Some(call_target(call.operation, event.src.as_ref().map(|src| &src.host)));
    }
    // A sign-in to a cloud service has no target host that a response could act on.
    if event.is_service_sign_in() {
        return None;
    }
    if let Body::Dns(dns) = &event.body {
        let domain = features::rows::registered_domain(dns.query.as_deref()?);
        return Some(domain[..domain.floor_char_boundary(MAX_DOMAIN_BYTES)].to_owned());
    }
    // A response must block the server behind a proxy, and not the proxy.
    if let Some(name) = event.server_name()
        && event.is_proxied()
        && !event.is_from_access_log()
    {
        return Some(name[..name.floor_char_boundary(MAX_DOMAIN_BYTES)].to_owned());
    }

    let dst = event.dst.as_ref()?;
    let protocol = match &event.body {
        Body::Flow(flow) => flow.protocol.name(),
        _ => "tcp",
    };
    Some(match (dst.port, &dst.host) {
        (None, host) => host.to_string(),
        (Some(port), Host::Ip(std::net::IpAddr::V6(ip))) => format!("[{ip}]:{port}/{protocol}"),
        (Some(port), host) => format!("{host}:{port}/{protocol}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::{Flow, Origin};
    use domain::verdict::Absence;
    use domain::{Endpoint, VerdictSource, Vote};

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
            flagged: true,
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

    fn add(
        aggregator: &mut FindingAggregator,
        event: &Event,
        verdict: &Verdict,
    ) -> AggregateOutcome {
        aggregator.add(SourceId(0), event, verdict, 0)
    }

    /// Returns the address `n` of the network `first`.0.0.0/8.
    fn address(first: u32, n: usize) -> String {
        std::net::Ipv4Addr::from_bits((first << 24) + n as u32).to_string()
    }

    fn entity_of_new(aggregator: &FindingAggregator, outcome: AggregateOutcome) -> String {
        let AggregateOutcome::New(id) = outcome else { panic!("no new finding: {outcome:?}") };
        aggregator.get(id).unwrap().entity.to_string()
    }

    #[test]
    fn target_rule_names_only_persistent_sources() {
        let (mut aggregator, mut probed) =
            (FindingAggregator::default(), verdict(&[("T1595", Severity::Medium)]));
        probed.rules[0].fields.push((TARGET_FIELDS[1].into(), "20".into()));
        (0..1_000).for_each(|n| _ = add(&mut aggregator, &event(0.0, &address(60, n)), &probed));
        let found: Vec<_> =
            aggregator.open_findings().map(|t| (t.entity.to_string(), t.count)).collect();
        assert_eq!(found, [("many sources against fd00::1".to_owned(), 1_000)]);
        let persistent =
            aggregator.add(SourceId(0), &event(0.0, "45.0.0.1"), &probed, REPEAT_LIMIT);
        assert_eq!(entity_of_new(&aggregator, persistent), "45.0.0.1");
    }

    #[test]
    fn flood_does_not_absorb_more_severe_attacker() {
        let (mut aggregator, mut guess) =
            (FindingAggregator::default(), verdict(&[("T1110", Severity::Medium)]));
        (0..1_000).for_each(|n| _ = add(&mut aggregator, &event(0.0, &address(60, n)), &guess));
        assert_eq!(aggregator.open_count(), MAX_SOURCES_PER_TARGET + 1);
        guess.severity = Severity::Critical;
        let severe = add(&mut aggregator, &event(0.0, "45.0.0.1"), &guess);
        assert_eq!(entity_of_new(&aggregator, severe), "45.0.0.1");
        aggregator.take_changed(Duration::ZERO);
        aggregator.close(Timestamp::from_secs_f64(86_400.0).unwrap(), Duration::MAX);
        assert!(aggregator.attackers.is_empty());
    }

    #[test]
    fn class_over_quota_overflows_and_leaves_room() {
        let (mut aggregator, scan) =
            (FindingAggregator::default(), verdict(&[("T1046", Severity::High)]));
        for n in 0..MAX_OPEN_FINDINGS + 100 {
            add(&mut aggregator, &event(0.0, &address(10, n)), &scan);
        }
        assert_eq!(aggregator.losses(), AggregationLosses { merged: 25_100, refused: 0 });
        assert_eq!(aggregator.open_findings().find(|t| t.entity.is_crowd()).unwrap().count, 25_100);
        let guess = verdict(&[("T1110", Severity::High)]);
        let other_class = add(&mut aggregator, &event(0.0, "45.0.0.1"), &guess);
        assert_eq!(entity_of_new(&aggregator, other_class), "45.0.0.1");
        let other_sender = aggregator.add(SourceId(1), &event(0.0, "45.0.0.2"), &scan, 0);
        assert_eq!(entity_of_new(&aggregator, other_sender), "45.0.0.2");
    }

    #[test]
    fn one_hour_of_verdicts_is_one_finding() {
        let mut aggregator = FindingAggregator::default();
        let scan = verdict(&[("T1046", Severity::High)]);
        for i in 0..500 {
            add(&mut aggregator, &event(f64::from(i), "10.0.0.1"), &scan);
        }
        add(&mut aggregator, &event(4_000.0, "10.0.0.1"), &scan);
        add(&mut aggregator, &event(10.0, "10.0.0.2"), &scan);
        let mut counts: Vec<u64> = aggregator.open_findings().map(|t| t.count).collect();
        counts.sort_unstable();
        assert_eq!(counts, [1, 1, 500]);
        let first = aggregator.open_findings().find(|t| t.count == 500).unwrap();
        assert_eq!(
            first.targets.top()[0],
            (&Text::from("[fd00::1]:22/tcp".replace("tcp", "unknown_transport")), 500)
        );
        assert_eq!(first.missing[&DetectorKind::Forest], 500);
    }

    #[test]
    fn finding_closes_when_expired_and_quiet() {
        let mut aggregator = FindingAggregator::default();
        let hour = |n: f64| Timestamp::from_secs_f64(n * 3_600.0).unwrap();
        let tenth = |n: u32| CLOSE_AFTER_QUIET / 10 * n;
        add(&mut aggregator, &event(0.0, "10.0.0.1"), &verdict(&[]));
        assert_eq!(aggregator.take_changed(tenth(1)).len(), 1);
        assert!(aggregator.take_changed(tenth(2)).is_empty());
        assert!(aggregator.close(hour(1.0), tenth(60)).is_empty());
        // Another source is hours ahead, while this one is still reporting older events.
        assert!(aggregator.close(hour(4.0), tenth(10)).is_empty());
        add(&mut aggregator, &event(60.0, "10.0.0.1"), &verdict(&[]));
        assert!(aggregator.close(hour(4.0), tenth(11)).is_empty());
        assert_eq!(aggregator.take_changed(tenth(11)).len(), 1);
        assert!(aggregator.close(hour(4.0), tenth(20)).is_empty());
        let closed = aggregator.close(hour(4.0), tenth(21));
        assert_eq!(closed.iter().map(|finding| finding.count).collect::<Vec<_>>(), [2]);
        assert_eq!(aggregator.open_findings().count(), 0);
    }

    #[test]
    fn users_vote_classifies_as_insider_misuse() {
        let mut flagged = verdict(&[]);
        flagged.votes[1].detector = DetectorKind::Users;
        assert_eq!(classify(&flagged).0, FindingClass::Anomaly);
        flagged.votes[1].ballot = Ballot::Voted { score: 9.0, tail: 6.0, flagged: true };
        assert_eq!(classify(&flagged), (FindingClass::InsiderMisuse, Some("T1078".into())));
        flagged.rules = verdict(&[("T1110", Severity::Medium)]).rules;
        assert_eq!(classify(&flagged).0, FindingClass::BruteForce);
    }

    #[test]
    fn most_severe_rule_with_technique_sets_class() {
        let class = |hits: &[(&str, Severity)]| classify(&verdict(hits)).0;
        assert_eq!(class(&[]), FindingClass::Anomaly);
        assert_eq!(class(&[("", Severity::High)]), FindingClass::Signature);
        assert_eq!(
            class(&[("", Severity::Critical), ("T1110.001", Severity::Medium)]),
            FindingClass::BruteForce
        );
        assert_eq!(
            class(&[("T1110", Severity::Low), ("", Severity::Medium)]),
            FindingClass::Signature
        );
    }
}
