//! Server access by administrators (SSH, RDP and sudo from the admin host), developers and staff
//! behind NAT, including mistyped and expired passwords.
//!
//! Each `wake` emits one session. Outside working hours, the next one is shortly after work
//! resumes. Pauses are in seconds, and `person` is an index into `world.people`.

use crate::Behaviour;
use crate::client::Client;
use crate::conn::FlowShape;
use crate::distributions::{between, lognormal, pareto};
use crate::login::{Login, client_banner};
use crate::net::Network;
use crate::world::{Machine, Role};
use domain::Timestamp;

/// An administrator working from the admin host.
pub(super) struct Administrator {
    pub client: Client,
    pub person: usize,
}

impl Behaviour for Administrator {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let schedule = &net.world.people[self.person].schedule;
        if !schedule.is_active(now) {
            return Some(schedule.next_active(now).plus_secs(self.client.rng.exponential(900.0)));
        }

        let server = net.world.random_machine(&mut self.client.rng, Machine::is_server).clone();
        if server.linux {
            let minutes = lognormal(&mut self.client.rng, 6.0, 1.1).min(300.0);
            let mut login = login(net, &mut self.client, self.person, minutes);
            login.sudo = self.client.rng.below(4);
            login.run(net, &mut self.client, now, &server);
        } else {
            let minutes = lognormal(&mut self.client.rng, 12.0, 0.8).min(240.0);
            // Screen updates take 9,000 bytes per second.
            self.client.rdp(net, now, server.addr, minutes * 60.0, 9_000.0);
        }
        Some(now.plus_secs(self.client.rng.exponential(700.0)))
    }
}

/// A developer working on the build server, and sometimes on an application server.
pub(super) struct Developer {
    pub client: Client,
    pub person: usize,
}

impl Behaviour for Developer {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let schedule = &net.world.people[self.person].schedule;
        if !schedule.is_active(now) {
            return Some(schedule.next_active(now).plus_secs(self.client.rng.exponential(900.0)));
        }

        if self.client.rng.chance(0.7) {
            // A push to the Git server or, more often, a fetch from it.
            let server = net.world.first_with_role(Role::Build).clone();
            let rng = &mut self.client.rng;
            let bytes = pareto(rng, 3_000.0, 0.95, 3e8) as u64;
            let (up, down) = if rng.chance(0.3) { (bytes, 4_000) } else { (2_500, bytes) };
            let shape = FlowShape { turns: between(rng, 6, 20), ..FlowShape::new(up, down) };

            let person = &net.world.people[self.person];
            let mut login = Login::with_key(&person.name, person.uid, person.key, shape);
            login.software = client_banner(&self.client);
            login.run(net, &mut self.client, now, &server);
        } else {
            let server = net
                .world
                .random_machine(&mut self.client.rng, |machine| machine.role == Role::App)
                .clone();
            let minutes = lognormal(&mut self.client.rng, 4.0, 1.2).min(300.0);
            let login = login(net, &mut self.client, self.person, minutes);
            login.run(net, &mut self.client, now, &server);
        }
        Some(now.plus_secs(self.client.rng.exponential(1_100.0)))
    }
}

/// A user who logs on to the bastion host from an address that many share.
pub(super) struct NatUser {
    pub client: Client,
    pub person: usize,
}

impl Behaviour for NatUser {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let schedule = &net.world.people[self.person].schedule;
        if !schedule.is_active(now) {
            return Some(schedule.next_active(now).plus_secs(self.client.rng.exponential(300.0)));
        }

        let server = net.world.first_with_role(Role::Jump).clone();
        let minutes = lognormal(&mut self.client.rng, 10.0, 1.0).min(300.0);
        let login = login(net, &mut self.client, self.person, minutes);
        let end = login.run(net, &mut self.client, now, &server);

        // A user whom sshd disconnected after three wrong passwords tries again at once.
        let mean_pause = if login.succeeds { 5_000.0 } else { 20.0 };
        Some(end.plus_secs(self.client.rng.exponential(mean_pause)))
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
        login.sssd = true;
        login.failures =
            if client.rng.chance(0.22) { between(&mut client.rng, 1, 3) as u32 } else { 0 };
        login.expired = client.rng.chance(0.02);
        // About one in fifty password logins gives up.
        login.succeeds = login.failures < 3 || !client.rng.chance(0.3);
    }
    login
}
