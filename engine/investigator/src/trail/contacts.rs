//! Selects the connections and requests that involve an attacker, and a victim's new peers.

use super::sources::Sources;
use super::{Certainty, Footprint};
use crate::case::{Case, is_internal};
use crate::sighting::{Action, Layer, Sighting};
use incidents::investigation::StepKind;
use std::collections::BTreeSet;

/// The time around the first sign in which even an ordinary new peer may be the way in.
const ENTRY_SECS: f64 = 300.0;

/// `all` is in order of time.
pub(super) fn follow<'a>(
    case: &Case,
    sources: &Sources<'_>,
    all: &[(&'a Action, &'a Sighting)],
) -> Vec<Footprint<'a>> {
    let period = case.period();
    let contacts = all.iter().filter(|(action, _)| action.layer == Layer::Network);
    // A download may precede the first sign, whereas a hop to another host cannot.
    let is_earlier = |(action, seen): &&(&Action, &Sighting)| {
        seen.first < if is_internal(&action.destination) { case.first_sign } else { period.from }
    };
    let earlier = contacts.clone().filter(is_earlier);
    let usual: BTreeSet<_> =
        earlier.map(|(action, _)| (&action.source, &action.destination)).collect();

    let judge = |action: &Action, seen: &Sighting| {
        // An inside attacker has ordinary peers too.
        let is_attack = |one: &str, other: &str| {
            let is_hostile = [seen.first, seen.last].iter().any(|at| sources.is_attacker(one, *at));
            is_hostile && (!is_internal(one) || case.is_attacked(other))
        };
        if is_attack(&action.source, &action.destination)
            || is_attack(&action.destination, &action.source)
        {
            return Some(Certainty::Certain);
        }

        let is_near_entry = seen.first.since(case.first_sign).abs() <= ENTRY_SECS;
        let is_taken_over =
            sources.is_victim(&action.source) || case.attackers.contains(&action.source);
        let is_new_peer = is_taken_over
            && period.contains(seen.first)
            && !usual.contains(&(&action.source, &action.destination))
            && (action.kind != StepKind::Look || is_near_entry);
        (is_new_peer || sources.is_suspect(&action.source)).then_some(Certainty::Suspected)
    };
    let attributed = |&(action, seen): &(&'a Action, &'a Sighting)| {
        Some(Footprint::new(action, seen, judge(action, seen)?))
    };
    contacts.filter_map(attributed).collect()
}
