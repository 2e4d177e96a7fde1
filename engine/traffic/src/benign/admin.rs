//! Server access by administrators (SSH, RDP and sudo from the admin host) and by developers,
//! including mistyped and expired passwords.

use crate::Behaviour;
use crate::client::Client;
use crate::conn::FlowShape;
use crate::distributions::{between, lognormal, pareto};
use crate::login::{Login, client_banner};
use crate::net::Network;
use crate::world::{Machine, Role};
use domain::Timestamp;
use domain::event::ConnState;

/// An administrator working from the admin host.
pub(super) struct Administrator {
    client: Client,
    person: usize,
}

impl Administrator {
    pub(super) fn new(client: Client, person: usize) -> Self {
        Self { client, person }
    }

    fn rdp(&mut self, net: &mut Network, at: Timestamp, server: &Machine) {
        let c = &mut self.client;
        let minutes = lognormal(&mut c.rng, 12.0, 0.8).min(240.0);
        let seconds = minutes * 60.0;
        let (up, down) = ((seconds * 900.0) as u64, (seconds * 9_000.0) as u64);
        let turns = (seconds * 2.0) as u64;
        let shape = FlowShape { turns, idle: seconds, ..FlowShape::new(up, down, 0.0) };
        c.tcp(net, at, (server.addr, 3_389), Some("rdp,ssl"), ConnState::SF, shape);
    }
}

impl Behaviour for Administrator {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let rhythm = &net.world.people[self.person].schedule;
        if !rhythm.is_active(now) {
            let back = rhythm.next_active(now);
            return Some(back.plus_secs(self.client.rng.exponential(900.0)));
        }
        let server = net.world.random_machine(&mut self.client.rng, Machine::is_server).clone();
        if server.linux {
            let minutes = lognormal(&mut self.client.rng, 6.0, 1.1).min(300.0);
            let mut login = login(net, &mut self.client, self.person, minutes);
            login.sudo = self.client.rng.below(4);
            login.run(net, &mut self.client, now, &server);
        } else {
            self.rdp(net, now, &server);
        }
        Some(now.plus_secs(self.client.rng.exponential(700.0)))
    }
}

/// A developer working on the build server, and sometimes on an application server.
pub(super) struct Developer {
    client: Client,
    person: usize,
}

impl Developer {
    pub(super) fn new(client: Client, person: usize) -> Self {
        Self { client, person }
    }
}

impl Behaviour for Developer {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let rhythm = &net.world.people[self.person].schedule;
        if !rhythm.is_active(now) {
            let back = rhythm.next_active(now);
            return Some(back.plus_secs(self.client.rng.exponential(900.0)));
        }
        if self.client.rng.chance(0.7) {
            let server = net.world.first_with_role(Role::Build).clone();
            let rng = &mut self.client.rng;
            let bytes = pareto(rng, 3_000.0, 0.95, 3e8) as u64;
            let (up, down) = if rng.chance(0.3) { (bytes, 4_000) } else { (2_500, bytes) };
            let shape = FlowShape { turns: between(rng, 6, 20), ..FlowShape::new(up, down, 0.0) };
            let person = &net.world.people[self.person];
            let mut login = Login::with_key(&person.name, person.uid, person.key, shape);
            login.software = client_banner(&self.client);
            login.run(net, &mut self.client, now, &server);
        } else {
            let server =
                net.world.random_machine(&mut self.client.rng, |m| m.role == Role::App).clone();
            let minutes = lognormal(&mut self.client.rng, 4.0, 1.2).min(300.0);
            let login = login(net, &mut self.client, self.person, minutes);
            login.run(net, &mut self.client, now, &server);
        }
        Some(now.plus_secs(self.client.rng.exponential(1_100.0)))
    }
}

/// Builds a user's interactive login: usually by key, otherwise by password with occasional
/// mistakes.
fn login(net: &Network, client: &mut Client, person: usize, minutes: f64) -> Login {
    let person = &net.world.people[person];
    let shape = Login::terminal(&mut client.rng, minutes);
    let mut login = Login::with_key(&person.name, person.uid, person.key, shape);
    login.software = client_banner(client);
    if client.rng.chance(0.45) {
        login.key = None;
        login.failures =
            if client.rng.chance(0.22) { between(&mut client.rng, 1, 3) as u32 } else { 0 };
        login.expired = client.rng.chance(0.02);
        // About one in fifty password logins gives up.
        login.succeeds = login.failures < 3 || !client.rng.chance(0.3);
    }
    login
}
