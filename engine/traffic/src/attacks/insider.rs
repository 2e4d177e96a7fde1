//! An insider. A valid account copies unusually large volumes, outside its owner's hours and from
//! servers that the owner never uses, and then uploads them.

use super::exfiltration::Upload;
use super::{AttackContext, Behaviours, attacker_domain, host, is_restricted_server};
use crate::Behaviour;
use crate::calendar::hour_of_day;
use crate::client::Client;
use crate::conn::FlowShape;
use crate::distributions::{between, lognormal};
use crate::label::Label;
use crate::login::{Login, client_banner};
use crate::net::Network;
use crate::scenario::Scenario;
use crate::world::{Machine, Role};
use domain::entity::Entity;
use domain::entropy::Rng;
use domain::event::ConnState;
use domain::{Text, Timestamp};

/// The evening and morning hours between which no employee works.
const NIGHT: (f64, f64) = (21.5, 5.5);
/// Number of copies at intensity 1.
const COPIES: f64 = 14.0;

/// Picks a time in the first half of the scenario's night hours, or returns `fallback` if it has
/// none.
pub(super) fn unusual_hour(scenario: &Scenario, fallback: Timestamp, rng: &mut Rng) -> Timestamp {
    let steps = (scenario.duration / 1_800.0) as usize;
    let nights: Vec<Timestamp> = (0..steps)
        .map(|i| scenario.start.plus_secs(1_800.0 * i as f64))
        .filter(|&t| hour_of_day(t) >= NIGHT.0 || hour_of_day(t) < NIGHT.1)
        .collect();
    // Start early enough that the campaign fits into the scenario.
    let night = nights.get(rng.below((nights.len() / 2).max(1)));
    night.map_or(fallback, |t| t.plus_secs(rng.range(0.0, 1_500.0)))
}

pub(super) fn plan(plan: &mut AttackContext<'_>, label: &mut Label) -> Behaviours {
    let world = plan.world;
    // Prefer an off-duty user without administrator rights.
    let at = plan.start;
    let fits = |i: &usize| !world.people[*i].admin && !world.people[*i].schedule.is_active(at);
    let off: Vec<usize> = (0..world.people.len()).filter(fits).collect();
    let person = off.get(plan.rng.below(off.len())).copied().unwrap_or(0);
    let user = &world.people[person];
    let desk = world.machines[user.desk].clone();
    label.actors.push(Entity::User(user.name.clone()));
    label.actors.push(host(desk.addr));
    let mut servers: Vec<Machine> =
        world.machines.iter().filter(|m| is_restricted_server(m)).cloned().collect();
    plan.rng.shuffle(&mut servers);
    servers.truncate(4);
    servers.extend(world.with_role(Role::Files).cloned());
    let client = plan.client_on(&desk);
    let to = plan.world.unused_address(&mut plan.rng);
    let name = Text::from(format!("drop.{}", attacker_domain(plan)));
    let bytes = 1.5e8 * plan.intensity;
    let upload = Upload::new(plan.client_on(&desk), plan.end, (4, bytes, 30.0), to, name);
    let max_copies = plan.end.since(plan.start) / 220.0;
    let insider = Insider {
        client,
        end: plan.end,
        servers,
        copies: (COPIES * plan.intensity.min(4.0)).min(max_copies).max(3.0) as u32,
        bytes: 6e7 * plan.intensity,
        account: (user.name.clone(), user.uid),
        upload,
    };
    vec![(plan.start, Box::new(insider))]
}

struct Insider {
    client: Client,
    end: Timestamp,
    servers: Vec<Machine>,
    /// Number of copies remaining.
    copies: u32,
    bytes: f64,
    account: (Text, u32),
    upload: Upload,
}

impl Behaviour for Insider {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        if now >= self.end {
            return None;
        }
        if self.copies == 0 {
            return self.upload.wake(now, net);
        }
        self.copies -= 1;
        let server = self.servers[self.client.rng.below(self.servers.len())].clone();
        let rng = &mut self.client.rng;
        let bytes = lognormal(rng, self.bytes, 0.6) as u64;
        let shape =
            FlowShape { turns: between(rng, 30, 90), ..FlowShape::new(bytes / 400, bytes, 0.0) };
        let done = if server.linux {
            // The user rarely logs in here, and sometimes tries another server's password first.
            let failures = rng.below(3) as u32 / 2;
            let login = Login {
                user: self.account.0.clone(),
                uid: self.account.1,
                key: None,
                invalid: false,
                failures,
                succeeds: true,
                expired: false,
                pause: 5.0,
                shape,
                software: client_banner(&self.client),
                sudo: 0,
            };
            login.run(net, &mut self.client, now, &server)
        } else {
            let to = (server.addr, 445);
            let service = Some("gssapi,smb,krb");
            self.client.tcp(net, now, to, service, ConnState::SF, shape).1
        };
        Some(done.plus_secs(lognormal(&mut self.client.rng, 60.0, 0.7)))
    }
}
