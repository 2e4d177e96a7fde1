//! Attacks that appear in host logs: a compromised Windows workstation that pivots to a server, and
//! a web shell on a Linux server. Like benign host activity, their steps are scripted as stories.

use super::{AttackContext, Behaviours, attacker_domain, host};
use crate::hosts::AttackStory;
use crate::label::Label;
use crate::scenario::campaign::CampaignKind;
use crate::world::{Machine, Role};
use domain::entity::{Entity, Host};
use domain::entropy::Rng;

pub(super) fn plan(plan: &mut AttackContext<'_>, seed: u64, label: &mut Label) -> Behaviours {
    let world = plan.world;
    let (victim, person) = if label.kind == CampaignKind::WebShell {
        (
            world
                .random_machine(&mut plan.rng, |m| matches!(m.role, Role::Web | Role::App))
                .clone(),
            None,
        )
    } else {
        let on_windows = |&i: &usize| !world.machines[world.people[i].desk].linux;
        let at_work = |i: &usize| world.people[*i].schedule.is_active(plan.start);
        let mut people: Vec<usize> = (0..world.people.len()).filter(on_windows).collect();
        if people.iter().any(at_work) {
            people.retain(at_work);
        }
        let person = people.get(plan.rng.below(people.len())).copied().unwrap_or(0);
        label.actors.push(Entity::User(world.people[person].name.clone()));
        (world.machines[world.people[person].desk].clone(), Some(person))
    };
    label.actors.push(host(victim.addr));
    label.actors.push(Entity::Host(Host::parse(&log_name(&victim))));
    let c2_host = format!("cdn.{}", attacker_domain(plan));
    let (rng, campaign) = (Rng::new(plan.rng.next_u64()), plan.id);
    let story = label.kind.name();
    let attack =
        AttackStory { story, seed, rng, host: victim, person, campaign, end: plan.end, c2_host };
    vec![(plan.start, Box::new(attack))]
}

/// Returns the host name that appears in the machine's own logs.
fn log_name(machine: &Machine) -> String {
    if machine.linux { machine.name.to_string() } else { crate::hosts::fqdn(machine).into() }
}
