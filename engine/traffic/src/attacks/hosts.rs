//! Attacks that appear in host logs: a compromised Windows workstation that pivots to a server, and
//! a web shell on a Linux server. Like benign host activity, their steps are scripted as stories.

use super::{Plan, Planned, host, own_domain};
use crate::campaign::CampaignKind;
use crate::hosts::Told;
use crate::label::Label;
use crate::world::{Machine, Role};
use threat::entity::{Entity, Host};
use threat::entropy::Rng;

pub(super) fn plan(plan: &mut Plan<'_>, seed: u64, label: &mut Label) -> Planned {
    let world = plan.world;
    let (victim, person) = if label.kind == CampaignKind::WebShell {
        (world.any(&mut plan.rng, |m| matches!(m.role, Role::Web | Role::App)).clone(), None)
    } else {
        let on_windows = |&i: &usize| !world.machines[world.people[i].desk].linux;
        let at_work = |i: &usize| world.people[*i].rhythm.active(plan.start);
        let mut people: Vec<usize> = (0..world.people.len()).filter(on_windows).collect();
        if people.iter().any(at_work) {
            people.retain(at_work);
        }
        let person = people.get(plan.rng.below(people.len())).copied().unwrap_or(0);
        label.actors.push(Entity::User(world.people[person].name.clone()));
        (world.machines[world.people[person].desk].clone(), Some(person))
    };
    label.actors.push(host(victim.addr));
    label.actors.push(Entity::Host(Host::parse(&name(&victim))));
    let evil = format!("cdn.{}", own_domain(plan));
    let (rng, campaign) = (Rng::new(plan.rng.next_u64()), plan.id);
    let story = label.kind.name();
    let told = Told { story, seed, rng, host: victim, person, campaign, end: plan.end, evil };
    vec![(plan.start, Box::new(told))]
}

/// Returns the host name that appears in the machine's own logs.
fn name(machine: &Machine) -> String {
    if machine.linux { machine.name.to_string() } else { crate::hosts::full_name(machine).into() }
}
