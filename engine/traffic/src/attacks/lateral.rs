//! Lateral movement. Within an hour, a compromised workstation uses stolen administrator
//! credentials to reach many machines over SMB, RDP, WinRM and SSH.

use super::AttackContext;
use crate::Behaviour;
use crate::client::Client;
use crate::conn::FlowShape;
use crate::distributions::{between, lognormal, pareto};
use crate::login::Login;
use crate::net::Network;
use crate::world::Machine;
use domain::entity::Entity;
use domain::event::ConnState;
use domain::{Text, Timestamp};
use std::net::SocketAddr;

/// Number of machines reached at intensity 1.
const REACHED: f64 = 22.0;
/// Duration of the movement, in seconds.
const SPAN: f64 = 3_000.0;

/// Picks the workstation, the stolen account and the targets, and spreads the visits over the time
/// available. The account is added to the label, the ground truth for evaluating detection.
pub(super) fn plan(plan: &mut AttackContext<'_>) -> Box<dyn Behaviour> {
    let victim = plan.compromise_workstation();
    let admins: Vec<usize> =
        (0..plan.world.people.len()).filter(|&i| plan.world.people[i].admin).collect();
    let stolen = &plan.world.people[admins[plan.rng.below(admins.len())]];
    plan.label.actors.push(Entity::User(stolen.name.clone()));

    let mut targets: Vec<Machine> =
        plan.world.machines.iter().filter(|machine| machine.addr != victim.addr).cloned().collect();
    plan.rng.shuffle(&mut targets);
    targets.truncate(((REACHED * plan.intensity) as usize).max(5));

    let span = SPAN.min(plan.end.since(plan.start) * 0.95);
    Box::new(LateralMovement {
        client: plan.client_on(victim),
        gap: span / targets.len() as f64,
        targets,
        user: stolen.name.clone(),
        uid: stolen.uid,
    })
}

struct LateralMovement {
    client: Client,
    /// The seconds available per target.
    gap: f64,
    /// Machines not yet reached.
    targets: Vec<Machine>,
    /// The stolen account.
    user: Text,
    uid: u32,
}

impl LateralMovement {
    /// Tries the stolen password over SSH. Three in four attempts lead to a short terminal session.
    fn ssh(&mut self, net: &mut Network, now: Timestamp, target: &Machine) {
        let rng = &mut self.client.rng;
        let minutes = lognormal(rng, 2.0, 0.6);
        let failures = rng.below(2) as u32;
        let succeeds = rng.chance(0.75);
        let shape = Login::terminal(rng, minutes);

        let login = Login::with_password(&self.user, self.uid, shape);
        let login = Login { failures, succeeds, pause: 1.0, sudo: rng.below(3), ..login };
        login.run(net, &mut self.client, now, target);
    }

    /// Copies a tool to the administrative share and starts it as a service.
    fn smb(&mut self, net: &mut Network, now: Timestamp, target: &Machine) {
        let client = &mut self.client;
        let tool = pareto(&mut client.rng, 3e5, 1.3, 2e7) as u64;
        let shape = FlowShape { turns: 40, idle: 2.0, ..FlowShape::new(tool, 22_000) };
        let end = client.complete_tcp(
            net,
            now,
            SocketAddr::new(target.addr, 445),
            "gssapi,ntlm,smb",
            shape,
        );

        let calls = FlowShape { turns: 14, idle: 1.5, ..FlowShape::new(5_200, 3_900) };
        let to = SocketAddr::new(target.addr, 135);
        client.tcp(
            net,
            end.plus_secs(0.1),
            to,
            Some("dce_rpc,gssapi,ntlm"),
            ConnState::RSTO,
            calls,
        );
    }
}

impl Behaviour for LateralMovement {
    /// Visits the next target through a service that it offers. In Zeek's connection states, `REJ`
    /// is refused and `S0` unanswered.
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let target = self.targets.pop()?;
        let open = target.open_ports();

        // Probe the usual remote access ports first: SMB, RDP, WinRM and SSH.
        for port in [445u16, 3_389, 5_985, 22] {
            if !open.contains(&port) && self.client.rng.chance(0.35) {
                let before = now.plus_secs(0.2 * self.client.rng.unit());
                self.client.attempt(
                    net,
                    before,
                    SocketAddr::new(target.addr, port),
                    ConnState::REJ,
                );
            }
        }

        let start = now.plus_secs(between(&mut self.client.rng, 1, 6) as f64);
        if open.contains(&22) {
            self.ssh(net, start, &target);
        } else if open.contains(&3_389) && self.client.rng.chance(0.4) {
            let seconds = lognormal(&mut self.client.rng, 240.0, 0.6);
            self.client.rdp(net, start, target.addr, seconds, 8_000.0);
        } else if open.contains(&445) {
            self.smb(net, start, &target);
        } else {
            self.client.attempt(net, start, SocketAddr::new(target.addr, 445), ConnState::S0);
        }

        let pause = lognormal(&mut self.client.rng, self.gap * 0.85, 0.5).min(self.gap * 3.0);
        Some(now.plus_secs(pause))
    }
}
