//! Attack campaigns. Each derives its actors, targets and timing from the seed and its index. It
//! uses the same clients as benign traffic, and labels every record that it causes.

mod beacon;
mod brute_force;
mod dns_tunnel;
mod exfiltration;
mod hosts;
mod insider;
mod lateral;
mod scan;

use super::Behaviour;
use super::client::Client;
use super::label::Label;
use super::record::CampaignId;
use super::scenario::Scenario;
use super::world::{Machine, Role, World};
use crate::scenario::campaign::{Campaign, CampaignKind};
use domain::Timestamp;
use domain::entity::{Entity, Host};
use domain::entropy::Rng;
use std::net::IpAddr;

/// A planned campaign.
pub(super) struct Attack {
    pub label: Label,
    pub behaviours: Vec<(Timestamp, Box<dyn Behaviour + Send>)>,
}

/// The inputs for planning an attack.
struct AttackContext<'a> {
    world: &'a World,
    rng: Rng,
    id: CampaignId,
    start: Timestamp,
    end: Timestamp,
    intensity: f64,
}

impl AttackContext<'_> {
    /// Creates an attacker's client with its own random stream.
    fn client(&mut self, addr: IpAddr, linux: bool) -> Client {
        Client::new(Rng::new(self.rng.next_u64()), addr, linux).for_campaign(self.id)
    }

    /// Picks a compromised workstation. Returns it with the index of its user.
    fn victim(&mut self) -> (Machine, usize) {
        let person = self.rng.below(self.world.people.len());
        (self.world.machines[self.world.people[person].desk].clone(), person)
    }

    /// Creates an attacker's client on `machine`.
    fn client_on(&mut self, machine: &Machine) -> Client {
        self.client(machine.addr, machine.linux)
    }
}

fn host(addr: IpAddr) -> Entity {
    Entity::Host(Host::Ip(addr))
}

/// Plans the campaign with this index in the scenario.
pub(super) fn plan(
    scenario: &Scenario,
    index: usize,
    campaign: &Campaign,
    world: &World,
) -> Attack {
    let mut rng = Rng::fork(scenario.seed ^ ((index as u64) << 32), campaign.kind.name());
    let drawn = scenario.duration * rng.range(0.1, 0.55);
    let mut start = scenario.start.plus_secs(campaign.start.unwrap_or(drawn));
    if campaign.start.is_none() && campaign.kind == CampaignKind::Insider {
        start = insider::unusual_hour(scenario, start, &mut rng);
    }
    let end = campaign.duration.map_or(scenario.end(), |d| start.plus_secs(d).min(scenario.end()));
    let id = CampaignId(index as u16);
    let intensity = campaign.intensity;
    let mut plan = AttackContext { world, rng, id, start, end, intensity };
    let mut label = Label::new(index, campaign.kind);
    let behaviours = match campaign.kind {
        CampaignKind::Scan(shape) => scan::plan(&mut plan, shape, &mut label),
        CampaignKind::BruteForce { sources, success } => {
            brute_force::plan(&mut plan, sources, success, &mut label)
        }
        CampaignKind::Beacon { period, jitter } => {
            beacon::plan(&mut plan, period, jitter, &mut label)
        }
        CampaignKind::DnsTunnel(record) => dns_tunnel::plan(&mut plan, record, &mut label),
        CampaignKind::Exfiltration { slow } => exfiltration::plan(&mut plan, slow, &mut label),
        CampaignKind::LateralMovement => lateral::plan(&mut plan, &mut label),
        CampaignKind::Insider => insider::plan(&mut plan, &mut label),
        CampaignKind::Intrusion | CampaignKind::WebShell => {
            hosts::plan(&mut plan, scenario.seed, &mut label)
        }
    };
    Attack { label, behaviours }
}

type Behaviours = Vec<(Timestamp, Box<dyn Behaviour + Send>)>;

/// Generates a domain that the attacker registered for this campaign.
fn attacker_domain(plan: &mut AttackContext<'_>) -> String {
    loop {
        let rank = 8 + plan.rng.below(1_000);
        let domain = super::names::domain(&mut plan.rng, rank);
        if !plan.world.sites.iter().any(|s| s.name.ends_with(domain.as_str())) {
            return domain;
        }
    }
}

/// Returns whether `machine` is a server that ordinary users do not access.
fn is_restricted_server(machine: &Machine) -> bool {
    matches!(machine.role, Role::Database | Role::Backup | Role::App | Role::Build | Role::Monitor)
}
