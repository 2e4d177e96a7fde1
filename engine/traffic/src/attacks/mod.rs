//! Attack campaigns. Each derives its actors, targets and timing from the seed and its index. It
//! uses the same clients as benign traffic, and labels every record that it causes.
//!
//! Each kind has a module whose `plan` picks the attacking hosts or accounts (*actors*) and their
//! targets, and returns a behaviour.

mod beacon;
mod brute_force;
mod dns_tunnel;
mod exfiltration;
mod hosts;
mod insider;
mod lateral;
mod scan;

use super::Behaviour;
use super::client::{Client, DnsAnswer};
use super::distributions::lognormal;
use super::label::Label;
use super::net::Network;
use super::record::{CampaignId, QType};
use super::scenario::Scenario;
use super::world::{Machine, World};
use crate::scenario::campaign::{Campaign, CampaignKind};
use domain::entity::{Entity, Host};
use domain::entropy::Rng;
use domain::{Text, Timestamp};
use std::net::IpAddr;

/// DNS TTL of an attacker's address, in seconds.
const ATTACKER_TTL: f64 = 300.0;

/// A campaign's behaviour, which stops at the campaign's end.
pub(super) struct Attack {
    pub start: Timestamp,
    end: Timestamp,
    behaviour: Box<dyn Behaviour>,
}

impl Behaviour for Attack {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        if now < self.end { self.behaviour.wake(now, net) } else { None }
    }
}

/// The inputs for planning an attack.
struct AttackContext<'a> {
    world: &'a World,
    rng: Rng,
    id: CampaignId,
    start: Timestamp,
    end: Timestamp,
    intensity: f64,
    label: Label,
}

impl<'a> AttackContext<'a> {
    /// Creates an attacker's client with its own random stream.
    fn client(&mut self, addr: IpAddr, linux: bool) -> Client {
        let mut client = Client::new(Rng::new(self.rng.next_u64()), addr, linux);
        client.campaign = Some(self.id);
        client
    }

    fn client_on(&mut self, machine: &Machine) -> Client {
        self.client(machine.addr, machine.linux)
    }

    fn random_workstation(&mut self) -> &'a Machine {
        let person = self.rng.below(self.world.people.len());
        &self.world.machines[self.world.people[person].desk]
    }

    /// Picks a workstation and labels it as an actor.
    fn compromise_workstation(&mut self) -> &'a Machine {
        let victim = self.random_workstation();
        self.add_actor(victim.addr);
        victim
    }

    fn add_actor(&mut self, addr: IpAddr) {
        self.label.actors.push(Entity::Host(Host::Ip(addr)));
    }

    /// Generates a domain that the attacker registered for this campaign.
    fn attacker_domain(&mut self) -> String {
        loop {
            // From rank 8 on, a generated name contains a number, unlike those of the top sites.
            let rank = 8 + self.rng.below(1_000);
            let domain = super::names::domain(&mut self.rng, rank);
            if !self.world.sites.iter().any(|site| site.name.ends_with(domain.as_str())) {
                return domain;
            }
        }
    }
}

pub(super) fn plan(
    scenario: &Scenario,
    index: usize,
    campaign: &Campaign,
    world: &World,
) -> (Attack, Label) {
    let mut rng = Rng::fork(scenario.seed ^ ((index as u64) << 32), campaign.kind.name());
    let drawn = scenario.duration * rng.range(0.1, 0.55);
    let mut start = scenario.start.plus_secs(campaign.start.unwrap_or(drawn));
    if campaign.start.is_none() && campaign.kind == CampaignKind::Insider {
        start = insider::unusual_hour(scenario, start, &mut rng);
    }
    let end =
        campaign.duration.map_or(scenario.end(), |secs| start.plus_secs(secs).min(scenario.end()));

    let mut plan = AttackContext {
        world,
        rng,
        id: CampaignId(index as u16),
        start,
        end,
        intensity: campaign.intensity,
        label: Label::new(index, campaign.kind),
    };
    let behaviour = match campaign.kind {
        CampaignKind::Scan(shape) => scan::plan(&mut plan, shape),
        CampaignKind::BruteForce { sources, success } => {
            brute_force::plan(&mut plan, sources, success)
        }
        CampaignKind::Beacon { period, jitter } => beacon::plan(&mut plan, period, jitter),
        CampaignKind::DnsTunnel(record) => dns_tunnel::plan(&mut plan, record),
        CampaignKind::Exfiltration { slow } => exfiltration::plan(&mut plan, slow),
        CampaignKind::LateralMovement => lateral::plan(&mut plan),
        CampaignKind::Insider => insider::plan(&mut plan),
        CampaignKind::Intrusion | CampaignKind::WebShell => hosts::plan(&mut plan, scenario.seed),
    };
    (Attack { start, end, behaviour }, plan.label)
}

/// Looks up an attacker's host, which the internal resolver has not cached.
/// Returns the time at which the answer arrives.
fn resolve_attacker(
    client: &mut Client,
    net: &mut Network,
    at: Timestamp,
    name: &Text,
    addr: IpAddr,
) -> Timestamp {
    let rtt = client.resolver_rtt(net) + lognormal(&mut client.rng, 0.03, 0.4);
    let answer = DnsAnswer::found(vec![Text::from(addr.to_string())], ATTACKER_TTL);
    client.dns(net, at, name.clone(), QType::A, answer, rtt)
}
