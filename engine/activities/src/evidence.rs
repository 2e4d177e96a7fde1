//! Records the matches and plain steps of placed events, and collects the results to publish.

use crate::activity::{Evidence, PlainStep, StepId, Target};
use crate::news::{FiledTerm, News};
use crate::placement::Placement;
use crate::record::SessionKind;
use crate::table::{Activities, Node, Role};
use domain::activity::{ActivityId, Observation, Reach, Trace, Weight};
use domain::terms::{MAX_TERMS_PER_KIND, TermKind, TermRank};
use domain::timeline::{Cause, Match};
use domain::{Severity, SiteId, Timestamp};

/// The plain steps of one activity that join a timeline. The archive has the rest.
const MAX_MAJOR_STEPS: usize = 256;
const MAX_MINOR_STEPS: usize = 64;

impl Activities {
    pub fn take_news(&mut self) -> News {
        std::mem::take(&mut self.news)
    }

    /// Records that a placed event has become part of a finding, and returns its trace. `evidence`
    /// is `None` if only the models have flagged it.
    pub fn add_match(&mut self, placement: Placement, evidence: Option<Evidence>) -> Trace {
        let Placement { site, mut trace, .. } = placement;
        if let Some(evidence) = evidence {
            if evidence.weight == Weight::Hostile {
                trace.activity = self.join_logon(site, trace.activity);
            }
            self.add_evidence(site, trace.activity, evidence);
        }

        trace.is_confirmed = self.is_confirmed(site, trace.activity);
        trace
    }

    /// Returns whether an activity is confirmed, and has a match of at least medium severity.
    pub fn is_serious(&self, site: SiteId, id: ActivityId) -> bool {
        self.get(site, id).is_some_and(|activity| {
            activity.is_confirmed()
                && activity.evidence.iter().any(|own| own.severity >= Severity::Medium)
        })
    }

    /// Records a placed event that is in no finding. `describe` is called only if it is new.
    pub fn add_plain_step(&mut self, placement: Placement, describe: impl FnOnce() -> Match) {
        let Placement { site, trace, step: Some(id), is_change, .. } = placement else { return };
        let activity_id = trace.activity;
        let Some(activity) = self.activities.get_mut(&(site, activity_id)) else { return };

        let is_confirmed = activity.is_confirmed();
        let is_known =
            activity.attached.contains(&id) || activity.recent.iter().any(|step| step.id == id);
        if is_known || (is_change && !is_confirmed) {
            return;
        }
        if is_confirmed && !has_room(&activity.attached, id) {
            self.losses += 1;
            return;
        }

        let event =
            Match { causes: vec![Cause::related()], trace: Some(trace.into()), ..describe() };
        let event = event.into_stored();
        self.step_bytes += event.weight();
        activity.remember(PlainStep { id, event });
        if is_confirmed {
            self.publish(site, activity_id);
        }
    }

    pub(crate) fn add_target(
        &mut self,
        site: SiteId,
        id: ActivityId,
        time: Timestamp,
        target: Target,
    ) {
        let targets = &mut self.edit(site, id).targets;
        targets.retain(|(_, own)| {
            own.host != target.host || (own.is_execution && !target.is_execution)
        });
        if targets.len() == MAX_TERMS_PER_KIND {
            targets.remove(0);
        }
        targets.push((time, target));
        self.publish(site, id);
    }

    fn add_evidence(&mut self, site: SiteId, id: ActivityId, evidence: Evidence) {
        self.edit(site, id).add_evidence(evidence);
        // Only now is the activity one that checkpoints include.
        let activity = self.edit(site, id);
        let origin = activity.origin.as_ref().map(ToString::to_string);
        let observation = Observation {
            activity: Some(id),
            severity: evidence.severity,
            weight: evidence.weight,
            remote_start: activity.is_remote.then_some(activity.started),
        };

        self.news.file(&evidence, TermKind::Activity, observation.to_string());
        if let Some(origin) = origin {
            // An origin counts as an attacker, which an administrator's address must not.
            let is_hostile = evidence.weight == Weight::Hostile;
            let kind = if is_hostile { TermKind::Origin } else { TermKind::Peer };
            self.news.file(&evidence, kind, origin);
        }
        self.publish(site, id);
    }

    /// Files the hosts that an activity has accessed once it has a finding, and releases its plain
    /// steps once it is confirmed.
    fn publish(&mut self, site: SiteId, id: ActivityId) {
        let Some(activity) = self.activities.get_mut(&(site, id)) else { return };
        let Some(anchor) = activity.anchor().copied() else { return };

        for (time, Target { host, is_execution }) in activity.targets.drain(..) {
            let reach = Reach { activity: id, time, is_execution, host: host.into() };
            let rank =
                TermRank::new(if is_execution { Severity::High } else { Severity::Low }, time);
            let text = reach.to_string();
            self.news.terms.push(FiledTerm {
                finding: anchor.finding,
                kind: TermKind::Reach,
                rank,
                text,
            });
        }

        if !activity.is_confirmed() {
            return;
        }
        for PlainStep { id: step, mut event } in activity.recent.drain(..) {
            activity.attached.push(step);
            event.finding = Some(anchor.finding);
            if let Some(trace) = &mut event.trace {
                trace.activity = id;
                trace.is_confirmed = true;
            }
            self.news.related.push(event);
        }
    }

    /// Joins a hostile tree with the logon under which it runs, and returns the ID of the whole.
    /// The events that name only that logon, such as a new account, then belong to it too.
    fn join_logon(&mut self, site: SiteId, id: ActivityId) -> ActivityId {
        let Some(tree) = self.get(site, id) else { return id };
        let Some(key) = tree.logon else { return id };
        let since = tree.last_seen;

        if let Some(session) = self.find(site, key, since) {
            self.merge(site, id, session.activity);
            return session.activity;
        }
        let role = Role::Session(SessionKind::Console);
        self.bind(
            site,
            key,
            Node { activity: id, role, process: None, program: 0, since, link: None },
        );
        id
    }

    /// Makes one activity part of another, whose ID its findings then get too.
    pub(crate) fn merge(&mut self, site: SiteId, from: ActivityId, into: ActivityId) {
        if from == into {
            return;
        }
        let nodes = self.nodes_of(site, from);
        let Some(merged) = self.remove(site, from) else { return };
        for (key, node) in nodes {
            self.bind(site, key, Node { activity: into, ..node });
        }

        let activity = self.edit(site, into);
        activity.last_seen = activity.last_seen.max(merged.last_seen);
        activity.processes.inherit(&merged.processes);
        activity.targets.extend(merged.targets);
        activity.targets.truncate(MAX_TERMS_PER_KIND);
        activity.attached.extend(merged.attached);
        activity.attached.truncate(MAX_MAJOR_STEPS + MAX_MINOR_STEPS);
        for step in merged.recent {
            activity.remember(step);
        }

        for evidence in merged.evidence {
            self.add_evidence(site, into, evidence);
        }
        self.publish(site, into);
    }
}

fn has_room(attached: &[StepId], step: StepId) -> bool {
    let limit = if step.is_major { MAX_MAJOR_STEPS } else { MAX_MINOR_STEPS };
    attached.iter().filter(|own| own.is_major == step.is_major).count() < limit
}
