//! Attacks that appear in host logs: a compromised Windows workstation that pivots to a server, and
//! a web shell on a Linux server. Like benign host activity, their steps are scripted as stories.

use super::AttackContext;
use crate::Behaviour;
use crate::hosts::{AttackStory, fqdn};
use crate::scenario::campaign::CampaignKind;
use crate::world::{Machine, Role};
use domain::entity::{Entity, Host};
use domain::entropy::Rng;

pub(super) fn plan(plan: &mut AttackContext<'_>, seed: u64) -> Box<dyn Behaviour> {
    let world = plan.world;
    let (host, person) = if plan.label.kind == CampaignKind::WebShell {
        let is_web_server = |m: &Machine| matches!(m.role, Role::Web | Role::App);
        (world.random_machine(&mut plan.rng, is_web_server).clone(), None)
    } else {
        let on_windows = |&i: &usize| !world.machines[world.people[i].desk].linux;
        let at_work = |i: &usize| world.people[*i].schedule.is_active(plan.start);
        let mut people: Vec<usize> = (0..world.people.len()).filter(on_windows).collect();
        if people.iter().any(at_work) {
            people.retain(at_work);
        }
        let person = plan.rng.pick(&people).copied().unwrap_or(0);
        plan.label.actors.push(Entity::User(world.people[person].name.clone()));
        (world.machines[world.people[person].desk].clone(), Some(person))
    };
    plan.add_actor(host.addr);
    // The name that appears in the machine's own logs.
    let name = if host.linux { host.name.clone() } else { fqdn(&host) };
    plan.label.actors.push(Entity::Host(Host::parse(&name)));
    let c2_host = format!("cdn.{}", plan.attacker_domain());
    let (rng, campaign) = (Rng::new(plan.rng.next_u64()), plan.id);
    let story = plan.label.kind.name();
    Box::new(AttackStory { story, seed, rng, host, person, campaign, end: plan.end, c2_host })
}
