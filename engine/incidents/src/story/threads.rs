//! Sorts the steps of a story into its threads.

use super::found::FoundSteps;
use super::{acting_person, is_outside_address};
use crate::investigation::StepKind;
use domain::Text;
use domain::activity::ActivityId;
use domain::timeline::Step;
use identity::{local_name, short_name};
use std::collections::{BTreeMap, BTreeSet};

/// The steps of one thread, in order of time.
pub(super) struct ThreadSteps<'a> {
    pub heading: String,
    pub steps: Vec<&'a Step>,
    /// Whether the logs show the causes of its steps, and so can show that another is unrelated.
    has_activity: bool,
}

/// The threads of a story while they are filled.
#[derive(Default)]
pub(super) struct Places<'a> {
    all: Vec<ThreadSteps<'a>>,
    /// The positions in `all` by the heading in lower case.
    positions: BTreeMap<String, usize>,
}

impl<'a> Places<'a> {
    /// Returns the threads in order of their start, and the matches that are in none. `steps` are
    /// in order of time. Returns `None` if there is no story to tell.
    pub fn arrange(
        steps: &[&'a Step],
        found: &FoundSteps<'a>,
    ) -> Option<(Vec<ThreadSteps<'a>>, Vec<&'a Step>)> {
        let (mut others, steps): (Vec<&Step>, Vec<&Step>) =
            steps.iter().partition(|step| found.is_outside_visits(step));
        let (activities, loose) = split_by_activity(&steps);
        let has_activity = activities.iter().any(|own| own.len() > 1 || own[0].command().is_some());
        if !has_activity && found.is_empty() {
            return None;
        }

        let mut places = Self::default();
        for steps in activities {
            places.add(&steps).has_activity = true;
        }
        let (confirmed, loose): (Vec<&Step>, Vec<&Step>) =
            loose.into_iter().partition(|step| found.of(step).is_some());
        for step in found.besides(&steps) {
            // An activity has the commands that matter, each below its cause.
            let place = places.place_of(&[step]);
            let is_command = found.of(step).is_some_and(|own| own.kind == StepKind::Command);
            if !(is_command && place.has_activity) {
                place.steps.push(step);
            }
        }
        // The search knows the account of an event that names none.
        for step in confirmed {
            let like = found.of(step).map_or(step, |found| &found.first);
            places.place_of(&[like]).steps.push(step);
        }
        others.extend(places.add_matches(loose, !found.is_empty()));

        for place in &mut places.all {
            place.steps.sort_by_key(|step| step.time);
        }
        places.all.sort_by_key(|place| place.steps.first().map(|step| step.time));
        Some((places.all, others))
    }

    /// Returns the thread that has the heading of these steps.
    fn place_of(&mut self, steps: &[&Step]) -> &mut ThreadSteps<'a> {
        let heading = heading(steps);
        let position = *self.positions.entry(heading.to_lowercase()).or_insert(self.all.len());
        if position == self.all.len() {
            self.all.push(ThreadSteps { heading, steps: Vec::new(), has_activity: false });
        }
        &mut self.all[position]
    }

    fn add(&mut self, steps: &[&'a Step]) -> &mut ThreadSteps<'a> {
        let place = self.place_of(steps);
        place.steps.extend(steps);
        place
    }

    /// Adds the first match of each rule to the thread that its outside address drives, such as a
    /// failed guess, or else to that of its host or account. Returns the unconnected ones.
    fn add_matches(&mut self, matches: Vec<&'a Step>, is_investigated: bool) -> Vec<&'a Step> {
        let mut by_name = BTreeMap::<Text, usize>::new();
        let mut traced_places = BTreeSet::new();
        for (position, place) in self.all.iter().enumerate() {
            for step in &place.steps {
                let attacker = Some(&step.parties.source).filter(|name| is_outside_address(name));
                for name in attacker.cloned().into_iter().chain([place_name(step)]) {
                    by_name.entry(name).or_insert(position);
                }
                traced_places.extend(place.has_activity.then(|| place_name(step)));
            }
        }

        let mut told = BTreeSet::new();
        let mut unconnected = Vec::new();
        for step in matches {
            let source = Some(&step.parties.source).filter(|name| is_outside_address(name));
            let name = place_name(step);
            let has_no_cause = is_investigated && !traced_places.contains(&name);
            let position = match source.and_then(|source| by_name.get(source)) {
                Some(position) => *position,
                None if has_no_cause && let Some(position) = by_name.get(&name) => *position,
                None if has_no_cause && traced_places.is_empty() => {
                    self.place_of(&[step]);
                    *by_name.entry(name).or_insert(self.positions[&heading(&[step]).to_lowercase()])
                }
                None => {
                    unconnected.push(step);
                    continue;
                }
            };
            if told.insert((position, &step.cause.title)) {
                self.all[position].steps.push(step);
            }
        }
        unconnected
    }
}

/// Returns the host of a step, or else its account, in the form in which they are compared.
fn place_name(step: &Step) -> Text {
    match step.parties.host.as_str() {
        "" => local_name(&step.parties.account),
        address if address.parse::<std::net::IpAddr>().is_ok() => address.into(),
        host => short_name(host),
    }
}

/// Returns the steps of each confirmed activity on each host, in the order in which those began,
/// and the rest.
fn split_by_activity<'a>(steps: &[&'a Step]) -> (Vec<Vec<&'a Step>>, Vec<&'a Step>) {
    // An activity that has joined another has steps under both IDs. Its processes reveal that.
    let traces = || steps.iter().filter_map(|step| step.trace.as_deref());
    let mut threads = BTreeMap::<ActivityId, ActivityId>::new();
    let mut owners = BTreeMap::<u64, ActivityId>::new();
    for trace in traces().filter(|trace| trace.is_confirmed) {
        threads.insert(trace.activity, trace.activity);
        owners.extend(trace.process.into_iter().chain(trace.parent).map(|id| (id, trace.activity)));
    }
    for trace in traces() {
        let mut processes = trace.process.into_iter().chain(trace.parent);
        if let Some(owner) = processes.find_map(|id| owners.get(&id)) {
            threads.entry(trace.activity).or_insert(*owner);
        }
    }

    let mut positions = BTreeMap::new();
    let mut connected: Vec<Vec<&Step>> = Vec::new();
    let mut unconnected = Vec::new();
    for &step in steps {
        let Some(thread) = step.trace.as_ref().and_then(|trace| threads.get(&trace.activity))
        else {
            unconnected.push(step);
            continue;
        };
        let position =
            *positions.entry((thread, short_name(&step.parties.host))).or_insert(connected.len());
        connected.resize_with(connected.len().max(position + 1), Vec::new);
        connected[position].push(step);
    }
    (connected, unconnected)
}

/// Logs differ in whether they name an account's domain.
fn without_domain(account: &str) -> &str {
    account.rsplit_once('\\').map_or(account, |(_, name)| name)
}

/// Names where some steps took place, and as whom they began.
fn heading(steps: &[&Step]) -> String {
    let first =
        |name: fn(&Step) -> &str| steps.iter().map(|step| name(step)).find(|own| !own.is_empty());
    let account = first(acting_person);

    match (first(|step| &step.parties.host), account, first(|step| &step.parties.source)) {
        (Some(host), Some(account), _) => format!("{host}, as {}", without_domain(account)),
        (None, Some(account), Some(source)) => format!("{account}, from {source}"),
        (None, None, Some(source)) => format!("From {source}"),
        (host, account, _) => host.or(account).unwrap_or("An unnamed host").to_owned(),
    }
}
