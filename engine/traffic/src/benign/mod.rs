//! Benign activity of users, machines, administrators and scheduled jobs.
//!
//! User activity is scaled so that the total meets the scenario's rate. Machine activity is not.
//!
//! A *desk* is a workstation. A `Client` makes a behaviour's connections. It is created from a
//! random stream, an address and whether the machine runs Linux.

mod admin;
mod browse;
mod changes;
mod fleet;
mod machines;
mod office;
mod servers;

use super::client::Client;
use super::scenario::Scenario;
use super::world::{Role, World, external_address};
use super::{Behaviour, Planned};
use domain::entropy::Rng;
use std::net::SocketAddr;

/// Flows per second of one working user at scale 1, including browsing and office traffic. It was
/// measured over the working hours of many seeds, and a test checks the resulting total rate.
const PERSON_FLOWS: f64 = 0.072;
/// Flows per second of a guest, which only browses.
const GUEST_FLOWS: f64 = 0.044;
/// Background flows per second of one machine, excluding monitoring.
const MACHINE_FLOWS: f64 = 0.018;
/// Flows per second of the organization-wide monitoring and services.
const SERVICE_FLOWS: f64 = 0.8;
/// Range of the user activity scale. Users would fall silent below it, and stop resembling humans
/// above it.
const MIN_SCALE: f64 = 0.02;
const MAX_SCALE: f64 = 2_000.0;
/// Period of the monitoring ping sweep in seconds, unless that exceeds its share of the traffic.
const PING_SWEEP_PERIOD: f64 = 60.0;
/// Maximum share of all traffic for the ping sweep.
const MAX_PING_SWEEP_SHARE: f64 = 0.3;

/// Collects the behaviours and their seed-derived first wake times.
struct Planner<'a> {
    scenario: &'a Scenario,
    world: &'a World,
    planned: Vec<Planned>,
}

/// Returns all benign behaviours with their first wake times.
pub(super) fn all(scenario: &Scenario, world: &World) -> Vec<Planned> {
    let hosts = scenario.hosts as f64;
    let baseline = SERVICE_FLOWS + MACHINE_FLOWS * hosts;
    let sweep_period =
        PING_SWEEP_PERIOD.max(hosts / (MAX_PING_SWEEP_SHARE * scenario.rate.max(baseline)));

    let guests = scenario.hosts / 4;
    let machine_flows = baseline + hosts / sweep_period;
    let user_flows = PERSON_FLOWS * scenario.users as f64 + GUEST_FLOWS * guests as f64;
    let raw_scale = (scenario.rate - machine_flows) / user_flows;
    // Less active users have colder browser caches, and so make relatively more flows.
    let scale = (raw_scale - 0.3 * raw_scale.min(1.0)).clamp(MIN_SCALE, MAX_SCALE);

    let mut plan = Planner { scenario, world, planned: Vec::new() };
    plan.people(scale);
    plan.guests(guests, scale);
    plan.nat_users();
    plan.machines();
    plan.services(sweep_period);
    if scenario.changes {
        plan.changes(scale);
    }
    plan.planned
}

impl Planner<'_> {
    /// Adds a behaviour that first wakes within `spread` seconds of the scenario's start.
    fn add(&mut self, rng: &mut Rng, spread: f64, behaviour: impl Behaviour + 'static) {
        let first = self.scenario.start.plus_secs(rng.range(0.0, spread));
        self.planned.push((first, Box::new(behaviour)));
    }

    /// Returns an independent random stream for purpose `name` of the `i`-th user, machine or day.
    fn rng(&self, i: usize, name: &str) -> Rng {
        Rng::fork(self.scenario.seed ^ ((i as u64) << 20), name)
    }

    fn people(&mut self, scale: f64) {
        let world = self.world;
        for (i, person) in world.people.iter().enumerate() {
            let desk = &world.machines[person.desk];
            let client = |name: &str| Client::new(self.rng(i, name), desk.addr, desk.linux);
            let mut browser = browse::Browser::new(client("browse"), i, scale);
            // One in four users browses through the proxy.
            if i % 4 == 3 {
                let proxy = world.first_with_role(Role::Proxy);
                let proxy = Client::new(self.rng(i, "browse"), proxy.addr, proxy.linux);
                browser = browse::Browser::new(proxy, i, scale).behind(client("proxied"));
            }
            let office = office::Office { client: client("office"), person: i, scale };
            let developer = admin::Developer { client: client("develop"), person: i };

            let mut rng = self.rng(i, "first");
            self.add(&mut rng, 300.0 / scale, browser);
            self.add(&mut rng, 200.0 / scale, office);
            if person.developer {
                self.add(&mut rng, 900.0, developer);
            }
            if person.admin {
                let host = world.first_with_role(Role::Admin);
                let client = Client::new(self.rng(i, "admin"), host.addr, true);
                self.add(&mut rng, 600.0, admin::Administrator { client, person: i });
            }
        }
    }

    /// Adds guests, which the sensor sees behind one NAT address.
    fn guests(&mut self, guests: usize, scale: f64) {
        let people = self.world.people.len();
        let gateway = self.world.first_with_role(Role::Gateway);
        for i in 0..guests {
            let mut rng = self.rng(i, "guest");
            let client = Client::new(Rng::new(rng.next_u64()), gateway.addr, rng.chance(0.3));
            self.add(&mut rng, 300.0 / scale, browse::Browser::new(client, i % people, scale));
        }
    }

    /// Adds the logons of a branch office, which has one public address, and of the guest network.
    fn nat_users(&mut self) {
        let branch = self.world.unused_address(&mut self.rng(0, "branch"));
        let gateway = self.world.first_with_role(Role::Gateway).addr;
        for (person, address) in
            (0..self.world.people.len()).step_by(2).zip([branch, gateway].iter().cycle())
        {
            let mut rng = self.rng(person, "nat");
            let client = Client::new(Rng::new(rng.next_u64()), *address, rng.chance(0.3));
            self.add(&mut rng, 1_800.0, admin::NatUser { client, person });
        }
    }

    fn machines(&mut self) {
        for (i, machine) in self.world.machines.iter().enumerate() {
            let mut rng = self.rng(i, "machine");
            let client = |name: &str| Client::new(self.rng(i, name), machine.addr, machine.linux);
            let ntp = client("ntp");
            let chatter = client("chatter");
            let agent = client("agent");
            let cron = client("cron");
            let backup = client("backup");

            self.add(&mut rng, 1_024.0, machines::TimeSync::new(ntp));
            self.add(&mut rng, 240.0, machines::Chatter::new(chatter, machine.role));
            if machine.linux && machine.is_server() {
                self.add(&mut rng, 1.0, servers::Cron { client: cron, machine: machine.clone() });
                self.add(&mut rng, 1.0, servers::Backup::new(backup, machine.clone()));
            }
            if machine.role == Role::Desk {
                self.add(&mut rng, 300.0, fleet::Agent { client: agent });
            }
        }
    }

    /// Adds the organization-wide services.
    fn services(&mut self, sweep_period: f64) {
        use fleet::{DailyJob, HealthCheck, JobKind, PingSweep};

        let Self { scenario, world, .. } = *self;
        let mut rng = Rng::fork(scenario.seed, "services");
        let client_on = |role: Role, name: &str| {
            let machine = world.first_with_role(role);
            Client::new(Rng::fork(scenario.seed, name), machine.addr, machine.linux)
        };

        let client = client_on(Role::Monitor, "monitor");
        self.add(&mut rng, 60.0, servers::Monitor { client, turn: 0 });
        self.add(&mut rng, 1.0, PingSweep::new(client_on(Role::Monitor, "pulse"), sweep_period));

        let busy = (scenario.rate / Scenario::default().rate).clamp(0.25, 40.0);
        let client = client_on(Role::Mail, "relay");
        self.add(&mut rng, 120.0, servers::MailRelay { client, busy });

        self.add(&mut rng, 1.0, DailyJob::new(client_on(Role::Deploy, "updates"), JobKind::Update));
        self.add(&mut rng, 1.0, DailyJob::new(client_on(Role::Backup, "copies"), JobKind::Backup));

        let mut check = |client, to, interval| {
            self.add(&mut rng, interval, HealthCheck { client, to, interval })
        };
        let database = SocketAddr::new(world.first_with_role(Role::Database).addr, 5_432);
        check(client_on(Role::App, "balancer"), database, 20.0);
        // The monitoring server checks a SaaS service, and three outside monitors the website.
        check(
            client_on(Role::Monitor, "rented"),
            SocketAddr::new(world.sites[40].addrs[0], 443),
            60.0,
        );
        let website = SocketAddr::new(world.first_with_role(Role::Web).addr, 80);
        for watcher in 0..3 {
            let mut own = Rng::fork(scenario.seed ^ (watcher << 20), "watcher");
            let from = external_address(&mut own);
            check(Client::new(own, from, true), website, 180.0);
        }

        // The web server first looks up its visitors' names at 02:30 on the second day.
        let lookups = servers::ReverseLookups { client: client_on(Role::Web, "visitors") };
        let night = crate::calendar::at(crate::calendar::day(scenario.start) + 1, 2.5);
        self.planned.push((night, Box::new(lookups)));

        if scenario.scanner {
            let client = client_on(Role::Scanner, "holes");
            self.add(&mut rng, 600.0, servers::VulnerabilityScanner { client, probe: 0 });
        }
    }
}
