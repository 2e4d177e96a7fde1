//! What is usual among the hosts inside, whatever their number: who else asks for a domain or
//! reaches for a host outside, and what a host is to the others.
//!
//! Software that all have, content networks and updates are followed by many hosts; a controller or
//! the end of a tunnel by one or few. A server is known by its clients, a monitoring system by
//! touching most of the others again and again, a gateway by reaching for more at a time than
//! people do. All of it is learnt from the traffic and forgotten within a day without it.

use super::sketch::{Distinct, Halves};
use super::source_state::{HOUR, TEN_MINUTES};
use super::timelines::{PROFILE_SKEW, Timelines};
use serde::{Deserialize, Serialize};
use threat::event::{Flow, Protocol};
use threat::{Endpoint, Timestamp};

/// What is usual is what was so within the last half day, at most a whole one.
const HALF_DAY: f64 = 43_200.0;

/// A domain or host outside that fewer hosts inside use is nobody's habit, however small the site.
const FEW: f32 = 4.0;

/// So many clients, and this share of all hosts inside, make a server.
const CLIENTS: (f32, f32) = (3.0, 0.04);

/// A monitoring system reaches this share of all hosts inside in ten minutes, at least so many of
/// them, so many times in a row.
const WATCHED: (f32, f32, u16) = (0.4, 8.0, 1);

/// Attempts that fail on this share of all hosts inside within an hour, at least on so many, are a
/// round of somebody who looks for weaknesses.
const SWEPT: (f32, f32) = (0.4, 8.0);

/// Rounds on so many days make it a habit.
const SWEEPS: u8 = 2;

/// The first day, and the least time between the rounds of two days.
const FIRST_DAY: f64 = 86_400.0;

/// Hosts outside that answered within ten minutes, over which there are several people behind one
/// address: a busy browser reaches half as many.
const CROWD: f32 = 150.0;

/// Accounts that log on to other hosts from one, which is for that: a desk has its owner's.
const ADMINISTRATORS: f32 = 3.0;

/// Bytes of one connection that copy something rather than ask for it.
const COPY_BYTES: u64 = 1_000_000;

/// Who copies from this share of the hosts inside, at least and at most from so many, keeps copies
/// of them: people know fewer file servers.
const COPIED: (f32, f32, f32) = (0.2, 5.0, 10.0);

/// A share of attempts that fail on any day, of a host that is not known yet; and the greatest that
/// becomes usual: one in eight was seen while people browse.
const FAILING: (f32, f32) = (0.02, 0.125);

/// Attempts in ten minutes that tell what share fails, and ten minutes that are looked back on.
const FAILING_OF: (u32, f32) = (50, 24.0);

/// Hosts that were asked for a domain which are remembered: a site's resolvers, and theirs.
const ASKED: usize = 4;

/// Starts of programs after which a host has a past to compare with.
const PAST_STARTS: u32 = 100;

/// Attempts after which a host's role is looked at anew.
const ROLE_EVERY: u32 = 4;

/// What a host is to the others. The numbers are those of the window field `src.role`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[repr(u8)]
pub enum Role {
    /// Nothing is known of it but what a client does.
    #[default]
    Client = 0,
    /// Others have it look names up.
    Resolver = 1,
    /// Others log on through it.
    Directory = 2,
    /// Others reach the web through it.
    Proxy = 3,
    /// Others hand their mail to it.
    Mail = 4,
    /// Many people stand behind its address.
    Gateway = 5,
    /// It touches most others again and again.
    Monitoring = 6,
    /// It copies from many others.
    Backup = 7,
    /// Many others use it for something else.
    Server = 8,
    /// Several people log on to other hosts from it.
    Administration = 9,
    /// It tries all others for weaknesses, day after day, and did so from its first day on.
    Scanner = 10,
}

impl Role {
    /// All, by number.
    const ALL: [Self; 11] = [
        Self::Client,
        Self::Resolver,
        Self::Directory,
        Self::Proxy,
        Self::Mail,
        Self::Gateway,
        Self::Monitoring,
        Self::Backup,
        Self::Server,
        Self::Administration,
        Self::Scanner,
    ];

    /// The role of a value of `src.role`.
    pub fn of(value: f32) -> Self {
        Self::ALL.get(value as usize).copied().unwrap_or_default()
    }

    /// Its name, where there is something to say.
    pub const fn name(self) -> Option<&'static str> {
        Some(match self {
            Self::Client => return None,
            Self::Resolver => "resolver",
            Self::Directory => "directory server",
            Self::Proxy => "web proxy",
            Self::Mail => "mail relay",
            Self::Gateway => "gateway of several people",
            Self::Monitoring => "monitoring system",
            Self::Backup => "backup server",
            Self::Server => "server",
            Self::Administration => "administration host",
            Self::Scanner => "vulnerability scanner",
        })
    }
}

/// Services whose clients are counted, in the order of [`Standing::clients`].
const SERVICES: [(&[u16], Role); 4] = [
    (&[88, 389, 636], Role::Directory),
    (&[53], Role::Resolver),
    (&[1_080, 3_128, 8_080, 8_118, 8_888], Role::Proxy),
    (&[25, 465, 587], Role::Mail),
];

/// The hosts inside, as far as they started something.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Site {
    hosts: Halves<Distinct<16>>,
}

impl Site {
    pub(super) const TIMELINES: Timelines<Self> =
        Timelines { time: |site| site.hosts.started_at(), skew: PROFILE_SKEW };

    pub(super) fn add(&mut self, host: u64, time: Timestamp) {
        self.hosts.turn(time, HALF_DAY);
        self.hosts.now.add(host);
    }

    pub(super) fn size(&self) -> f32 {
        self.hosts.estimate()
    }

    pub(super) fn joined(&self, other: &Self) -> Self {
        Self { hosts: self.hosts.joined(other.hosts, HALF_DAY) }
    }
}

/// The hosts inside that ask for names of one domain, or reach for one host outside.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Following {
    hosts: Halves<Distinct<2>>,
    /// The hosts that were asked for it last: what they ask for is not their own wish.
    asked: [u64; ASKED],
    asked_at: Timestamp,
}

impl Following {
    pub(super) const TIMELINES: Timelines<Self> =
        Timelines { time: |following| following.hosts.started_at(), skew: PROFILE_SKEW };

    pub(super) fn add(&mut self, host: u64, time: Timestamp) {
        self.hosts.turn(time, HALF_DAY);
        self.hosts.now.add(host);
    }

    /// Notes that a host was asked for it.
    pub(super) fn ask(&mut self, server: u64, time: Timestamp) {
        if !self.asked.contains(&server) {
            self.asked.rotate_right(1);
            self.asked[0] = server;
        }
        self.asked_at = self.asked_at.max(time);
    }

    /// Whether a host asks for it because another asked that host.
    pub(super) fn relays(&self, host: u64, time: Timestamp) -> bool {
        self.asked.contains(&host) && time.since(self.asked_at) < TEN_MINUTES
    }

    /// The share of a site's hosts that do; none where they are [`FEW`].
    pub(super) fn share(&self, site: &Site) -> f32 {
        self.share_of(site.size())
    }

    /// The share of so many hosts.
    pub(super) fn share_of(&self, all: f32) -> f32 {
        let hosts = self.hosts.estimate().round();
        if hosts < FEW { 0.0 } else { (hosts / all.max(1.0)).min(1.0) }
    }

    /// About how many hosts do.
    pub(super) fn followers(&self) -> f32 {
        self.hosts.estimate()
    }

    pub(super) fn joined(&self, other: &Self) -> Self {
        let later = if other.asked_at >= self.asked_at { other } else { self };
        Self { hosts: self.hosts.joined(other.hosts, HALF_DAY), ..*later }
    }
}

/// Rounds in which one host tries most others in vain.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Sweeps {
    /// Hosts inside at which its attempts failed, by the hour.
    refused: Halves<Distinct<4>>,
    since: Timestamp,
    /// Days with a round, and when the latest began.
    days: u8,
    latest: Timestamp,
}

impl Sweeps {
    /// An attempt failed. Only who has a round on the first day can make it a habit: whoever begins
    /// later was something else before.
    fn refused(&mut self, host: u64, time: Timestamp, site: f32) {
        self.refused.turn(time, HOUR);
        self.refused.now.add(host);
        let wide = self.refused.estimate() >= (SWEPT.0 * site).max(SWEPT.1);
        if !wide {
            return;
        }
        let (first, again) = (self.days == 0, time.since(self.latest) >= FIRST_DAY / 2.0);
        if first && time.since(self.since) < FIRST_DAY || !first && again {
            self.days = self.days.saturating_add(1);
        }
        // One that never pauses has no rounds.
        self.latest = time;
    }
}

/// What one host inside is to the others.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Standing {
    /// Hosts that use it, by service.
    clients: [Halves<Distinct<1>>; SERVICES.len()],
    /// Hosts inside that use it for anything.
    served: Halves<Distinct<2>>,
    /// Hosts inside that it copies from.
    copied: Halves<Distinct<1>>,
    /// Hosts inside that it reached by ten minutes, and outside.
    reached: Halves<Distinct<4>>,
    outside: Halves<Distinct<4>>,
    /// Successful logons from it by ten minutes, and whose.
    logons: Halves<u32>,
    accounts: Halves<Distinct<1>>,
    /// Ten minutes in a row in which it reached most hosts inside.
    rounds: u16,
    /// Ten minutes in which it reached more hosts outside than people do.
    crowded: u16,
    /// Attempts by ten minutes, and those that failed.
    attempts: Halves<u32>,
    failed: Halves<u32>,
    /// The share that usually fails, after so many ten minutes.
    failing: f32,
    known: u8,
    sweeps: Sweeps,
    /// What it was taken for last, by number.
    role: u8,
    /// Programs that it started, and how often it started any.
    programs: Halves<Distinct<4>>,
    starts: u32,
}

impl Standing {
    pub(super) const TIMELINES: Timelines<Self> = Timelines {
        time: |it| {
            it.reached.started_at().max(it.served.started_at()).max(it.programs.started_at())
        },
        skew: PROFILE_SKEW,
    };

    /// A host used it.
    pub(super) fn serve(&mut self, client: u64, inside: bool, to: &Endpoint, time: Timestamp) {
        let service =
            SERVICES.iter().position(|(ports, _)| to.port.is_some_and(|p| ports.contains(&p)));
        if let Some(service) = service {
            let clients = &mut self.clients[service];
            clients.turn(time, HALF_DAY);
            clients.now.add(client);
        }
        if inside {
            self.served.turn(time, HALF_DAY);
            self.served.now.add(client);
        }
    }

    /// It started a program; whether it had a past, and did not start that one in it.
    pub(super) fn start(&mut self, program: u64, time: Timestamp) -> bool {
        self.programs.turn(time, HALF_DAY);
        let known = self.programs.before.has(program);
        let new = self.programs.now.add(program) && !known && self.starts >= PAST_STARTS;
        self.starts = self.starts.saturating_add(1);
        new
    }

    /// Somebody logged on from it, to a host inside.
    pub(super) fn log_on(
        &mut self,
        account: Option<u64>,
        to: Option<u64>,
        time: Timestamp,
        site: &Site,
    ) {
        self.turn(time, site);
        if let Some(to) = to {
            self.reached.now.add(to);
        }
        if let Some(account) = account {
            self.accounts.turn(time, HALF_DAY);
            self.accounts.now.add(account);
        }
        self.logons.turn(time, TEN_MINUTES);
        self.logons.now = self.logons.now.saturating_add(1);
        if self.logons.now % ROLE_EVERY == 1 {
            self.role = self.looks_like(site.size()) as u8;
        }
    }

    /// The share of logons from it that succeeded lately, beside so many that failed.
    pub(super) fn succeeding(&self, failed: f32) -> f32 {
        self.logons.total() / (self.logons.total() + failed).max(1.0)
    }

    /// Whether these are numbers that events give: what comes from outside may be none.
    pub(super) const fn sound(&self) -> bool {
        self.failing.is_finite()
    }

    /// It reached for a host.
    pub(super) fn reach(
        &mut self,
        host: u64,
        inside: bool,
        flow: &Flow,
        time: Timestamp,
        site: &Site,
    ) {
        self.learn_failing(time);
        self.attempts.now = self.attempts.now.saturating_add(1);
        // Nobody answers a datagram that looks for somebody.
        let failed = flow.state.failed() && flow.protocol == Protocol::Tcp;
        self.failed.now = self.failed.now.saturating_add(u32::from(failed));
        if self.sweeps.since == Timestamp::default() {
            self.sweeps.since = time;
        }
        if failed && inside {
            self.sweeps.refused(host, time, site.size());
        }
        self.turn(time, site);
        if self.attempts.now % ROLE_EVERY == 1 {
            self.role = self.looks_like(site.size()) as u8;
        }
        let answered = flow.received().unwrap_or(0) > 0 || flow.protocol == Protocol::Icmp;
        if !answered || flow.state.failed() {
            return;
        }
        if !inside {
            self.outside.now.add(host);
            return;
        }
        self.reached.now.add(host);
        if flow.received().unwrap_or(0) >= COPY_BYTES {
            self.copied.turn(time, HALF_DAY);
            self.copied.now.add(host);
        }
    }

    /// Closes ten minutes, and tells by them whether it watches the others, or is several people.
    fn turn(&mut self, time: Timestamp, site: &Site) {
        let (reached, outside, began) = (self.reached.now, self.outside.now, self.reached.start());
        self.reached.turn(time, TEN_MINUTES);
        self.outside.turn(time, TEN_MINUTES);
        if self.reached.start() == began {
            return;
        }
        let alone = |half: &Distinct<4>| half.union_estimate(&Distinct::default());
        let most = alone(&reached) >= (WATCHED.0 * site.size()).max(WATCHED.1);
        self.rounds = if most { self.rounds.saturating_add(1) } else { self.rounds / 2 };
        let crowd = alone(&outside) >= CROWD;
        self.crowded = if crowd { self.crowded.saturating_add(1) } else { self.crowded / 2 };
    }

    /// What it is, by what it does most surely.
    fn looks_like(&self, site: f32) -> Role {
        let many = CLIENTS.0.max(CLIENTS.1 * site);
        let copied = (COPIED.0 * site).clamp(COPIED.1, COPIED.2);
        let service = SERVICES
            .iter()
            .zip(&self.clients)
            .find(|(_, clients)| clients.estimate().round() >= many);
        match service {
            _ if self.sweeps.days >= SWEEPS => Role::Scanner,
            _ if self.rounds >= WATCHED.2 => Role::Monitoring,
            _ if self.copied.estimate().round() >= copied => Role::Backup,
            Some(((_, role), _)) => *role,
            None if self.served.estimate().round() >= 2.0 * many => Role::Server,
            None if self.accounts.estimate().round() >= ADMINISTRATORS => Role::Administration,
            None if self.crowded >= 1 => Role::Gateway,
            None => Role::Client,
        }
    }

    /// What it is to the others.
    pub(super) fn role(&self) -> Role {
        Role::of(f32::from(self.role))
    }

    /// Whether no more fails than in so much of its traffic on any day.
    pub(super) fn fails_as_usual(&self) -> bool {
        let share = if self.known == 0 { FAILING.0 } else { self.failing.max(FAILING.0) };
        let expected = share * self.attempts.total();
        self.failed.total() <= expected + 3.0 * expected.sqrt()
    }

    /// Closes ten minutes, and learns what share fails; hardly from those in which much more did.
    fn learn_failing(&mut self, time: Timestamp) {
        let (attempts, failed, began) = (self.attempts.now, self.failed.now, self.attempts.start());
        let usual = self.fails_as_usual();
        self.attempts.turn(time, TEN_MINUTES);
        self.failed.turn(time, TEN_MINUTES);
        if self.attempts.start() == began || attempts < FAILING_OF.0 {
            return;
        }
        let share = (failed as f32 / attempts as f32).min(FAILING.1);
        self.known = self.known.saturating_add(1);
        let weight = f32::from(self.known).min(FAILING_OF.1) * if usual { 1.0 } else { 10.0 };
        self.failing += (share - self.failing) / weight;
    }

    pub(super) fn joined(&self, other: &Self) -> Self {
        let later = if other.attempts.start() >= self.attempts.start() { other } else { self };
        let mut clients = self.clients;
        for (here, there) in clients.iter_mut().zip(&other.clients) {
            *here = here.joined(*there, HALF_DAY);
        }
        Self {
            clients,
            served: self.served.joined(other.served, HALF_DAY),
            copied: self.copied.joined(other.copied, HALF_DAY),
            accounts: self.accounts.joined(other.accounts, HALF_DAY),
            sweeps: Sweeps {
                refused: self.sweeps.refused.joined(other.sweeps.refused, HOUR),
                ..later.sweeps
            },
            reached: self.reached.joined(other.reached, TEN_MINUTES),
            outside: self.outside.joined(other.outside, TEN_MINUTES),
            programs: self.programs.joined(other.programs, HALF_DAY),
            ..*later
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::Host;
    use threat::event::ConnState;

    fn at(secs: f64) -> Timestamp {
        Timestamp::from_secs_f64(1_700_000_000.0 + secs).unwrap()
    }

    /// A site of so many hosts.
    fn site(hosts: u64) -> Site {
        let mut site = Site::default();
        (0..hosts).for_each(|host| site.add(host, at(0.0)));
        site
    }

    fn answered(bytes: u64) -> Flow {
        Flow { state: ConnState::SF, resp_bytes: Some(bytes), ..Flow::default() }
    }

    #[test]
    fn what_many_use_is_told_from_what_few_do_on_sites_of_any_size() {
        for hosts in [30, 600, 5_000] {
            let site = site(hosts);
            let (mut common, mut rare) = (Following::default(), Following::default());
            (0..hosts / 5).for_each(|host| common.add(host, at(60.0)));
            (0..3).for_each(|host| rare.add(host, at(60.0)));
            assert!(common.share(&site) > 0.1, "{hosts}: {}", common.share(&site));
            assert_eq!(rare.share(&site), 0.0, "{hosts}");
            common.add(1, at(3.0 * HALF_DAY));
            assert_eq!(common.share(&site), 0.0, "{hosts}: forgotten after a day");
        }
    }

    #[test]
    fn a_program_is_new_to_a_host_that_has_a_past_until_it_was_started() {
        let mut desk = Standing::default();
        assert!((0..PAST_STARTS).all(|n| !desk.start(u64::from(n % 9), at(f64::from(n)))));
        assert!(desk.start(1_001, at(200.0)) && !desk.start(1_001, at(300.0)));
        assert!(!desk.start(1_001, at(HALF_DAY + 400.0)), "half a day is remembered");
        assert!(desk.start(1_001, at(4.0 * HALF_DAY)), "and a long one is not");
    }

    #[test]
    fn who_was_asked_relays_and_who_asks_does_not() {
        let (client, resolver) = (1, 2);
        let mut domain = Following::default();
        domain.ask(resolver, at(0.0));
        assert!(domain.relays(resolver, at(1.0)) && !domain.relays(client, at(1.0)));
        assert!(!domain.relays(resolver, at(1.0 + TEN_MINUTES)));
    }

    #[test]
    fn roles_are_learnt_from_what_others_ask_and_from_whom_a_host_reaches() {
        let site = site(100);
        let role = |standing: &mut Standing, time: f64| {
            for _ in 0..=ROLE_EVERY {
                standing.reach(999, false, &answered(10), at(time), &site);
            }
            standing.role()
        };
        let asked = |port: u16| {
            let mut server = Standing::default();
            let to = Endpoint { host: Host::parse("10.0.0.1"), port: Some(port) };
            (0..20).for_each(|client| server.serve(client, true, &to, at(0.0)));
            server
        };
        assert_eq!(role(&mut Standing::default(), 1.0), Role::Client);
        for (port, wanted) in [
            (53, Role::Resolver),
            (389, Role::Directory),
            (3_128, Role::Proxy),
            (25, Role::Mail),
            (8_530, Role::Server),
        ] {
            assert_eq!(role(&mut asked(port), 1.0), wanted, "{port}");
        }
        let reaching = |hosts: u64, inside: bool, bytes: u64| {
            let mut standing = Standing::default();
            for host in 0..hosts {
                standing.reach(host, inside, &answered(bytes), at(host as f64), &site);
            }
            role(&mut standing, 700.0)
        };
        assert_eq!(reaching(90, true, 100), Role::Monitoring);
        assert_eq!(reaching(20, true, COPY_BYTES), Role::Backup);
        assert_eq!(reaching(400, false, 100), Role::Gateway);
        assert_eq!(reaching(20, true, 100), Role::Client);
        let logging_on = |hosts: u64, accounts: u64| {
            let mut standing = Standing::default();
            for host in 0..=hosts {
                let (account, time) = (Some(host % accounts), host as f64 * 600.0 / hosts as f64);
                standing.log_on(account, Some(host), at(time), &site);
            }
            standing.role()
        };
        assert_eq!(logging_on(90, 1), Role::Monitoring);
        assert_eq!(logging_on(12, 4), Role::Administration);
        assert_eq!(logging_on(12, 1), Role::Client);
    }

    #[test]
    fn who_tries_all_others_each_day_from_the_first_on_is_a_scanner() {
        let site = site(60);
        let refused = Flow { state: ConnState::REJ, protocol: Protocol::Tcp, ..Flow::default() };
        let after = |rounds: &[f64]| {
            let mut standing = Standing::default();
            standing.reach(999, false, &answered(10), at(0.0), &site);
            for begin in rounds {
                for host in 0..60u64 {
                    let time = at(begin * HOUR + host as f64);
                    standing.reach(host, true, &refused, time, &site);
                }
            }
            standing.role()
        };
        assert_eq!(after(&[2.0, 26.0]), Role::Scanner);
        assert_eq!(after(&[2.0]), Role::Client, "once is no habit");
        assert_eq!(after(&[30.0, 54.0, 78.0]), Role::Client, "it was something else before");
        let always: Vec<f64> = (0..60).map(f64::from).collect();
        assert_eq!(after(&always), Role::Client, "who never pauses is no scanner");
    }
}
