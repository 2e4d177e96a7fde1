//! Chooses the steps and the lanes of an attack's picture.

use domain::entity::Entity;
use domain::timeline::Step;
use domain::{Host, Party};
use identity::Directory;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::net::IpAddr;

/// More would not be legible at the width of a page.
const MAX_STEPS: usize = 24;
const MAX_LANES: usize = 12;

/// The most steps of one rule. A scan has one for every target, and would fill the picture.
const MAX_STEPS_PER_RULE: usize = 3;

/// A step with the lanes that it touches.
pub(super) struct PlacedStep<'a> {
    pub step: &'a Step,
    /// The lane that holds the step's number.
    pub lane: Entity,
    /// The host from which the action came, and the one to which it went.
    pub from: Option<Entity>,
    pub to: Option<Entity>,
    pub account: Option<Entity>,
}

impl<'a> PlacedStep<'a> {
    /// Places a step on its host's lane, or else on that of its account or its source. The other
    /// parties count only if they are on a different lane.
    fn new(step: &'a Step, names: &Directory) -> Self {
        let host = |name: &str| {
            (!name.is_empty()).then(|| Entity::Host(names.host(&Host::parse(name), step.time)))
        };
        let parties = &step.parties;

        let own = host(&parties.host);
        // Logs write `-` for a missing account.
        let account = Some(&parties.account).filter(|name| !matches!(name.as_str(), "" | "-"));
        let account = account.map(|name| Entity::User(names.account(name, Some(&parties.host))));
        let source = host(&parties.source);

        let lane = own.or(account.clone()).or(source.clone());
        let lane = lane.unwrap_or_else(|| Entity::Source("unnamed".into()));
        let is_other = |entity: &Entity| *entity != lane;
        let to = host(&parties.destination).filter(is_other);
        // A step with a destination gets no incoming arrow, because the source of an outgoing
        // connection is the host's own address.
        let from = source.filter(|source| is_other(source) && to.is_none());
        Self { step, from, to, account: account.filter(is_other), lane }
    }

    fn lanes(&self) -> impl Iterator<Item = &Entity> {
        self.from.iter().chain([&self.lane]).chain(&self.to).chain(&self.account)
    }

    fn add_lanes_to(&self, lanes: &mut Vec<Entity>) {
        for lane in self.lanes() {
            if !lanes.contains(lane) {
                lanes.push(lane.clone());
            }
        }
    }
}

pub(super) struct Layout<'a> {
    /// The hosts and then the accounts, each in order of appearance.
    pub lanes: Vec<Entity>,
    /// In order of time.
    pub steps: Vec<PlacedStep<'a>>,
    pub has_omissions: bool,
}

impl<'a> Layout<'a> {
    pub fn new(all: impl IntoIterator<Item = &'a Step>, parties: &[Party]) -> Self {
        let mut chronological: Vec<&Step> = all.into_iter().collect();
        chronological.retain(|step| !step.cause.is_related());
        chronological.sort_by_key(|step| (step.time, &step.cause.title));

        let mut names = Directory::of_parties(parties);
        for step in chronological.iter().filter(|step| step.parties.host.parse::<IpAddr>().is_err())
        {
            names.learn_host(&step.parties.host);
        }

        let mut has_omissions = false;
        let mut by_rule = BTreeMap::<&str, Vec<PlacedStep<'_>>>::new();
        for placed in chronological.into_iter().map(|step| PlacedStep::new(step, &names)) {
            let similar = by_rule.entry(&placed.step.cause.title).or_default();
            // The same rule between the same parties adds nothing, and is not counted as omitted.
            if similar.iter().any(|other| other.lanes().eq(placed.lanes())) {
                continue;
            }
            if similar.len() < MAX_STEPS_PER_RULE {
                similar.push(placed);
            } else {
                has_omissions = true;
            }
        }

        // Every rule gets one step before any gets a second.
        let mut ranked: Vec<_> =
            by_rule.into_values().flat_map(|steps| steps.into_iter().enumerate()).collect();
        ranked.sort_by_key(|(repeat, placed)| {
            (*repeat, Reverse(placed.step.cause.severity), placed.step.time)
        });

        let mut steps = Vec::new();
        let mut lanes = Vec::new();
        for (_, placed) in ranked {
            let known = lanes.len();
            placed.add_lanes_to(&mut lanes);
            if steps.len() < MAX_STEPS && lanes.len() <= MAX_LANES {
                steps.push(placed);
            } else {
                lanes.truncate(known);
                has_omissions = true;
            }
        }

        // The lanes were collected by rank. Collect them again in order of time.
        steps.sort_by_key(|placed| placed.step.time);
        lanes.clear();
        for placed in &steps {
            placed.add_lanes_to(&mut lanes);
        }
        lanes.sort_by_key(|lane| matches!(lane, Entity::User(_)));
        Self { lanes, steps, has_omissions }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::timeline::{Cause, Parties};
    use domain::{Severity, Timestamp};

    fn logon(micros: i64, rule: &str, host: &str, account: &str) -> Step {
        Step {
            time: Timestamp::from_micros(micros),
            parties: Parties {
                host: host.into(),
                account: account.into(),
                source: "203.0.113.9".into(),
                destination: host.into(),
            },
            cause: Cause { title: rule.into(), severity: Severity::High, technique: None },
            summary: String::new(),
            trace: None,
            record: String::new(),
        }
    }

    #[test]
    fn spellings_of_one_name_share_a_lane() {
        let steps =
            [logon(2, "Second", "dc01", "ann"), logon(1, "First", "DC01.corp", "CORP\\Ann")];

        let layout = Layout::new(&steps, &[]);

        let names: Vec<String> = layout.lanes.iter().map(ToString::to_string).collect();
        assert_eq!(names, ["203.0.113.9", "dc01", "ann"]);
        assert_eq!(layout.steps[0].step.cause.title, "First");
        assert_eq!(layout.steps[0].from.as_ref(), Some(&layout.lanes[0]));
        assert!(!layout.has_omissions);
    }

    #[test]
    fn a_spray_does_not_crowd_out_the_success_that_follows() {
        let guess = |n: i64| logon(n, "Spraying", "dc01", &format!("user{n}"));
        let mut steps: Vec<Step> = (0..500).map(guess).collect();
        steps.push(logon(500, "Success", "dc01", "ann"));

        let layout = Layout::new(&steps, &[]);

        assert_eq!(layout.steps.len(), MAX_STEPS_PER_RULE + 1);
        assert_eq!(layout.steps[MAX_STEPS_PER_RULE].step.cause.title, "Success");
        assert!(layout.has_omissions);
    }

    #[test]
    fn namesakes_have_their_own_lanes() {
        let steps = [logon(1, "First", "dc01.east", "ann"), logon(2, "Second", "dc01.west", "ann")];

        let layout = Layout::new(&steps, &[]);

        let names: Vec<String> = layout.lanes.iter().map(ToString::to_string).collect();
        assert_eq!(names, ["203.0.113.9", "dc01.east", "dc01.west", "ann"]);
    }
}
