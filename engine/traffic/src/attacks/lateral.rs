//! Lateral movement. Within an hour, a compromised workstation uses stolen administrator
//! credentials to reach many machines over SMB, RDP, WinRM and SSH.

use super::{AttackContext, Behaviours, host};
use crate::Behaviour;
use crate::client::Client;
use crate::conn::FlowShape;
use crate::distributions::{between, lognormal, pareto};
use crate::label::Label;
use crate::login::{Login, OPENSSH};
use crate::net::Network;
use crate::world::Machine;
use domain::entity::Entity;
use domain::event::ConnState;
use domain::{Text, Timestamp};

/// Number of machines reached at intensity 1.
const REACHED: f64 = 22.0;
/// Duration of the movement, in seconds.
const SPAN: f64 = 3_000.0;

pub(super) fn plan(plan: &mut AttackContext<'_>, label: &mut Label) -> Behaviours {
    let (victim, _) = plan.victim();
    label.actors.push(host(victim.addr));
    let admins: Vec<usize> =
        (0..plan.world.people.len()).filter(|&i| plan.world.people[i].admin).collect();
    let stolen = &plan.world.people[admins[plan.rng.below(admins.len())]];
    label.actors.push(Entity::User(stolen.name.clone()));
    let mut targets: Vec<Machine> =
        plan.world.machines.iter().filter(|m| m.addr != victim.addr).cloned().collect();
    plan.rng.shuffle(&mut targets);
    targets.truncate(((REACHED * plan.intensity) as usize).max(5));
    let span = SPAN.min(plan.end.since(plan.start) * 0.95);
    let spread = LateralMovement {
        client: plan.client_on(&victim),
        end: plan.end,
        gap: span / targets.len() as f64,
        targets,
        account: (stolen.name.clone(), stolen.uid),
    };
    vec![(plan.start, Box::new(spread))]
}

struct LateralMovement {
    client: Client,
    end: Timestamp,
    gap: f64,
    /// Machines not yet reached.
    targets: Vec<Machine>,
    account: (Text, u32),
}

impl LateralMovement {
    fn ssh(&mut self, net: &mut Network, now: Timestamp, target: &Machine) {
        let rng = &mut self.client.rng;
        let minutes = lognormal(rng, 2.0, 0.6);
        let login = Login {
            user: self.account.0.clone(),
            uid: self.account.1,
            key: None,
            invalid: false,
            failures: rng.below(2) as u32,
            succeeds: rng.chance(0.75),
            expired: false,
            pause: 1.0,
            shape: Login::terminal(rng, minutes),
            software: OPENSSH,
            sudo: rng.below(3),
        };
        login.run(net, &mut self.client, now, target);
    }

    /// Copies a tool to the administrative share and starts it as a service.
    fn smb(&mut self, net: &mut Network, now: Timestamp, target: &Machine) {
        let c = &mut self.client;
        let tool = pareto(&mut c.rng, 3e5, 1.3, 2e7) as u64;
        let shape = FlowShape { turns: 40, idle: 2.0, ..FlowShape::new(tool, 22_000, 0.0) };
        let to = (target.addr, 445);
        let (_, end) = c.tcp(net, now, to, Some("gssapi,ntlm,smb"), ConnState::SF, shape);
        let calls = FlowShape { turns: 14, idle: 1.5, ..FlowShape::new(5_200, 3_900, 0.0) };
        let to = (target.addr, 135);
        c.tcp(net, end.plus_secs(0.1), to, Some("dce_rpc,gssapi,ntlm"), ConnState::RSTO, calls);
    }

    fn rdp(&mut self, net: &mut Network, now: Timestamp, target: &Machine) {
        let c = &mut self.client;
        let seconds = lognormal(&mut c.rng, 240.0, 0.6);
        let turns = (seconds * 2.0) as u64;
        let (up, down) = ((seconds * 900.0) as u64, (seconds * 8_000.0) as u64);
        let shape = FlowShape { turns, idle: seconds, ..FlowShape::new(up, down, 0.0) };
        c.tcp(net, now, (target.addr, 3_389), Some("rdp,ssl"), ConnState::SF, shape);
    }
}

impl Behaviour for LateralMovement {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        if now >= self.end {
            return None;
        }
        let target = self.targets.pop()?;
        let open = target.open_ports();
        // Probe the usual remote access ports first.
        for port in [445u16, 3_389, 5_985, 22] {
            if !open.contains(&port) && self.client.rng.chance(0.35) {
                let before = now.plus_secs(0.2 * self.client.rng.unit());
                self.client.attempt(net, before, (target.addr, port), ConnState::REJ);
            }
        }
        let start = now.plus_secs(between(&mut self.client.rng, 1, 6) as f64);
        if open.contains(&22) {
            self.ssh(net, start, &target);
        } else if open.contains(&3_389) && self.client.rng.chance(0.4) {
            self.rdp(net, start, &target);
        } else if open.contains(&445) {
            self.smb(net, start, &target);
        } else {
            self.client.attempt(net, start, (target.addr, 445), ConnState::S0);
        }
        let pause = lognormal(&mut self.client.rng, self.gap * 0.85, 0.5).min(self.gap * 3.0);
        Some(now.plus_secs(pause))
    }
}
