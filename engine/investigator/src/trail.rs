//! Decides which sightings are the intruder's.

mod contacts;
mod sessions;
mod sources;

use crate::case::{Case, is_internal};
use crate::sighting::{Action, Layer, Sighting, day};
use domain::party::PartyKind;
use domain::{Text, Timestamp};
use incidents::investigation::{StepKind, Visit};
use sessions::Sessions;
use sources::Sources;
use std::collections::{BTreeMap, BTreeSet};

/// The reason to attribute something to the intruder, from the weakest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Certainty {
    /// A victim did it for the first time, or a compromised account did it from an unusual place.
    Suspected,
    /// A known attacker is at its other end.
    Certain,
}

/// A sighting of the intruder.
pub(crate) struct Footprint<'a> {
    pub action: &'a Action,
    pub seen: &'a Sighting,
    pub certainty: Certainty,
    /// The account of its session, if the event names none.
    pub account: &'a Text,
    /// The account or credential that the intruder added with it.
    pub creation: Option<&'a (PartyKind, Text)>,
}

impl<'a> Footprint<'a> {
    fn new(action: &'a Action, seen: &'a Sighting, certainty: Certainty) -> Self {
        Self {
            action,
            seen,
            certainty,
            account: &action.account,
            creation: action.creation.as_ref(),
        }
    }
}

#[derive(Default)]
pub(crate) struct Trail<'a> {
    /// In order of time.
    pub footprints: Vec<Footprint<'a>>,
    pub visits: Vec<Visit>,
}

impl<'a> Trail<'a> {
    /// `all` is in order of time.
    pub fn follow(case: &Case, all: &[(&'a Action, &'a Sighting)]) -> Self {
        let mut sources = Sources::new(case, all);
        let mut sessions = Sessions::new(all);
        let mut trail = Self::default();
        let mut earlier_keys = BTreeSet::new();

        for &(action, seen) in all {
            let footprint = match (action.layer, action.kind) {
                (Layer::Network, _) => continue,
                (Layer::Service, _) => sources
                    .judge(action, seen, &sessions)
                    .map(|own| Footprint::new(action, seen, own)),
                (Layer::Host, StepKind::Logon) => {
                    let certainty = sources.judge(action, seen, &sessions);
                    let was_here = sessions.has_had_intruder(&action.host);
                    sessions.open(action, seen.first, certainty);

                    // A key that is first used after the break-in was probably installed in it.
                    let new_key = action.creation.as_ref().filter(|key| earlier_keys.insert(*key));
                    let creation = new_key.filter(|_| was_here);
                    certainty.map(|own| Footprint { creation, ..Footprint::new(action, seen, own) })
                }
                (Layer::Host, _) => sessions
                    .attribute(action, seen)
                    .or_else(|| change_without_logon(case, &sources, &sessions, action, seen)),
            };
            if let Some(footprint) = footprint {
                sources.learn(&footprint);
                trail.footprints.push(footprint);
            }
        }

        trail.visits = sessions.into_visits();
        trail.visits.extend(service_visits(&trail.footprints));
        trail.visits.sort();
        trail.footprints.extend(contacts::follow(case, &sources, all));
        trail.footprints.sort_by_key(|footprint| footprint.seen.first);
        trail
    }
}

/// Attributes what a compromised account added during the incident, on a host that the intruder
/// did not enter by a logon. An implant runs in its owner's session.
fn change_without_logon<'a>(
    case: &Case,
    sources: &Sources<'_>,
    sessions: &Sessions<'_>,
    action: &'a Action,
    seen: &'a Sighting,
) -> Option<Footprint<'a>> {
    let is_during = (case.first_sign..=case.last_sign).contains(&seen.first);
    let is_intruders = action.kind == StepKind::Addition
        && is_during
        && sources.is_compromised(action)
        && !sessions.has_had_intruder(&action.host);
    is_intruders.then(|| Footprint::new(action, seen, Certainty::Suspected))
}

/// Returns a visit for each day on which the intruder used an account of a service from one source.
fn service_visits(footprints: &[Footprint<'_>]) -> Vec<Visit> {
    let mut visits = BTreeMap::<(i64, &Text, &Text), Visit>::new();
    let is_use = |own: &&Footprint<'_>| {
        own.action.layer == Layer::Service
            && !own.action.account.is_empty()
            && (own.action.host.is_empty() || !is_internal(&own.action.source))
    };
    for Footprint { action, seen, certainty, .. } in footprints.iter().filter(is_use) {
        let visit = (visits.entry((day(seen.first), &action.account, &action.source)))
            .or_insert_with(|| visit(action, seen.first, *certainty));
        visit.until = visit.until.max(seen.last);
    }
    visits.into_values().collect()
}

fn visit(logon: &Action, time: Timestamp, certainty: Certainty) -> Visit {
    Visit {
        from: time,
        until: time,
        host: logon.host.clone(),
        account: logon.account.clone(),
        source: logon.source.clone(),
        is_certain: certainty == Certainty::Certain,
    }
}
