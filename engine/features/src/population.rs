//! Population statistics over internal hosts: the prevalence of domains and external hosts, and
//! each host's role. Thresholds scale with the size of the site.
//!
//! Common software, CDNs and update servers are used by many hosts, while a C2 server or tunnel
//! endpoint is used by few. A server is recognized by its clients, a monitoring system by
//! repeatedly contacting most hosts, and a gateway by contacting more external hosts than one
//! person would. All of this is learned from traffic and expires within a day.
//!
//! Hosts, accounts and programs are passed as hashes.

use crate::sketch::{DistinctSketch, RotatingWindow};
use crate::source_state::{HOUR, TEN_MINUTES};
use crate::timelines::{PROFILE_SKEW, Timelines};
use domain::event::{Flow, Protocol};
use domain::{Endpoint, Timestamp};
use serde::{Deserialize, Serialize};
use strum::VariantArray;

/// Window width of the baselines. They cover between half a day and a whole day.
const HALF_DAY: f64 = 43_200.0;

/// A domain or external host with fewer internal users has zero prevalence, even at a small site.
const MIN_PREVALENT_HOSTS: f32 = 4.0;

/// Minimum number of clients, and minimum fraction of internal hosts, for a server role.
const SERVER_MIN_CLIENTS: f32 = 3.0;
const SERVER_MIN_SHARE: f32 = 0.04;

/// Thresholds for a monitoring system: the fraction and the number of internal hosts reached within
/// ten minutes, and the number of consecutive such windows.
const MONITORING_MIN_SHARE: f32 = 0.4;
const MONITORING_MIN_HOSTS: f32 = 8.0;
const MONITORING_MIN_ROUNDS: u16 = 1;

/// Thresholds for a vulnerability sweep: the fraction and the number of internal hosts with failed
/// attempts within an hour.
const SWEEP_MIN_SHARE: f32 = 0.4;
const SWEEP_MIN_HOSTS: f32 = 8.0;

/// Number of days with a sweep that make a host a scanner.
const SCANNER_SWEEP_DAYS: u8 = 2;

/// Length of a host's first day. Sweeps less than half of this apart count as the same day.
const FIRST_DAY: f64 = 86_400.0;

/// A host that gets responses from this many external hosts in ten minutes is a gateway for several
/// users. A busy browser reaches half as many.
const GATEWAY_MIN_HOSTS: f32 = 150.0;

/// Number of accounts logging on from one host that makes it an administration host. A workstation
/// has only its owner's account.
const JUMP_HOST_MIN_ACCOUNTS: f32 = 3.0;

/// Number of bytes received that makes a connection a bulk copy.
const COPY_BYTES: u64 = 1_000_000;

/// Thresholds for a backup server: the fraction of internal hosts that it copies from, and the
/// lower and upper clamp on that count. Users access fewer file servers.
const BACKUP_MIN_SHARE: f32 = 0.2;
const BACKUP_HOSTS_FLOOR: f32 = 5.0;
const BACKUP_HOSTS_CEILING: f32 = 10.0;

/// The default failure rate for a host without a baseline, and the maximum learned rate. One in
/// eight was observed during normal browsing.
const DEFAULT_FAILURE_RATE: f32 = 0.02;
const MAX_FAILURE_RATE: f32 = 0.125;

/// Minimum attempts in ten minutes for a failure rate sample, and the number of samples averaged.
const MIN_SAMPLE_ATTEMPTS: u32 = 50;
const FAILURE_RATE_SAMPLES: f32 = 24.0;

/// Number of DNS servers remembered per domain: a site's resolvers and their forwarders.
const MAX_RESOLVERS: usize = 4;

/// Minimum number of process starts for a host to have a baseline.
const MIN_BASELINE_STARTS: u32 = 100;

/// Number of attempts between re-evaluations of a host's role.
const ROLE_UPDATE_INTERVAL: u32 = 4;

/// A host's inferred role. The discriminants are the values of the window field `src.role`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, VariantArray)]
#[repr(u8)]
pub enum HostRole {
    #[default]
    Client = 0,
    Resolver = 1,
    Directory = 2,
    Proxy = 3,
    Mail = 4,
    /// Carries traffic for many users behind one address.
    Gateway = 5,
    /// Repeatedly contacts most hosts.
    Monitoring = 6,
    /// Copies data from many hosts.
    Backup = 7,
    /// Provides another service to many hosts.
    Server = 8,
    /// A jump host from which several users log on to other hosts.
    Administration = 9,
    /// Sweeps most hosts daily, and has done so since its first day.
    Scanner = 10,
}

impl HostRole {
    /// All roles, indexed by discriminant.
    const ALL: [Self; 11] = domain::variants();

    /// Converts a value of `src.role`, which is a float like every window field.
    pub fn from_value(value: f32) -> Self {
        Self::ALL.get(value as usize).copied().unwrap_or_default()
    }

    /// Returns the role's display name, or `None` for a plain client.
    pub const fn name(self) -> Option<&'static str> {
        Some(match self {
            Self::Client => return None,
            Self::Resolver => "resolver",
            Self::Directory => "directory server",
            Self::Proxy => "web proxy",
            Self::Mail => "mail relay",
            Self::Gateway => "NAT gateway",
            Self::Monitoring => "monitoring system",
            Self::Backup => "backup server",
            Self::Server => "server",
            Self::Administration => "administration host",
            Self::Scanner => "vulnerability scanner",
        })
    }
}

/// The services whose clients are counted, in the order of [`HostProfile::clients`].
const SERVICES: [(&[u16], HostRole); 4] = [
    (&[88, 389, 636], HostRole::Directory),
    (&[53], HostRole::Resolver),
    (&[1_080, 3_128, 8_080, 8_118, 8_888], HostRole::Proxy),
    (&[25, 465, 587], HostRole::Mail),
];

/// The set of internal hosts that have initiated traffic.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct SiteHosts {
    hosts: RotatingWindow<DistinctSketch<16>>,
}

impl SiteHosts {
    pub(crate) const TIMELINES: Timelines<Self> =
        Timelines { time: |site| site.hosts.started_at(), skew: PROFILE_SKEW };

    pub(crate) fn add(&mut self, host: u64, time: Timestamp) {
        self.hosts.record(time, HALF_DAY, host);
    }

    pub(crate) fn size(&self) -> f32 {
        self.hosts.estimate()
    }

    pub(crate) fn merged(&self, other: &Self) -> Self {
        Self { hosts: self.hosts.merged(other.hosts, HALF_DAY) }
    }
}

/// The internal hosts that query one domain or contact one external host.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct Prevalence {
    hosts: RotatingWindow<DistinctSketch<2>>,
    /// The DNS servers that most recently received a query for the domain. Their own queries for it
    /// are only forwarded.
    #[serde(rename = "asked")]
    resolvers: [u64; MAX_RESOLVERS],
    #[serde(rename = "asked_at")]
    queried_at: Timestamp,
}

impl Prevalence {
    pub(crate) const TIMELINES: Timelines<Self> =
        Timelines { time: |prevalence| prevalence.hosts.started_at(), skew: PROFILE_SKEW };

    pub(crate) fn add(&mut self, host: u64, time: Timestamp) {
        self.hosts.record(time, HALF_DAY, host);
    }

    /// Records that `server` received a query for the domain.
    pub(crate) fn record_resolver(&mut self, server: u64, time: Timestamp) {
        if !self.resolvers.contains(&server) {
            self.resolvers.rotate_right(1);
            self.resolvers[0] = server;
        }
        self.queried_at = self.queried_at.max(time);
    }

    /// Returns `true` if `host` is forwarding a query that it recently received.
    pub(crate) fn is_forwarder(&self, host: u64, time: Timestamp) -> bool {
        self.resolvers.contains(&host) && time.since(self.queried_at) < TEN_MINUTES
    }

    /// Returns the prevalence among the site's hosts, or 0 below [`MIN_PREVALENT_HOSTS`].
    pub(crate) fn share(&self, site: &SiteHosts) -> f32 {
        self.share_of(site.size())
    }

    /// Returns the prevalence among `all` hosts.
    pub(crate) fn share_of(&self, all: f32) -> f32 {
        let hosts = self.hosts.estimate().round();
        if hosts < MIN_PREVALENT_HOSTS { 0.0 } else { (hosts / all.max(1.0)).min(1.0) }
    }

    pub(crate) fn host_count(&self) -> f32 {
        self.hosts.estimate()
    }

    pub(crate) fn merged(&self, other: &Self) -> Self {
        let later = if other.queried_at >= self.queried_at { other } else { self };
        Self { hosts: self.hosts.merged(other.hosts, HALF_DAY), ..*later }
    }
}

/// Tracks sweeps, in which one host fails to connect to most others.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Sweeps {
    /// Internal hosts to which connections failed, per hour.
    refused: RotatingWindow<DistinctSketch<4>>,
    /// The time of the host's first connection, or the epoch until then.
    since: Timestamp,
    /// Number of days with a sweep, and the time of the latest sweep activity.
    days: u8,
    latest: Timestamp,
}

impl Sweeps {
    /// Records a failed attempt. Only a host that sweeps on its first day can become a scanner. One
    /// that starts later has changed its behaviour.
    fn record_failure(&mut self, host: u64, time: Timestamp, site_size: f32) {
        self.refused.record(time, HOUR, host);
        let is_sweep =
            self.refused.estimate() >= (SWEEP_MIN_SHARE * site_size).max(SWEEP_MIN_HOSTS);
        if !is_sweep {
            return;
        }

        let counts_as_day = if self.days == 0 {
            time.since(self.since) < FIRST_DAY
        } else {
            time.since(self.latest) >= FIRST_DAY / 2.0
        };
        if counts_as_day {
            self.days = self.days.saturating_add(1);
        }
        // A new day needs a pause of half a day since this time, so that a host that sweeps without
        // a break never gains the role of a scanner.
        self.latest = time;
    }
}

/// The traffic profile of one internal host, from which its role is inferred.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct HostProfile {
    /// Clients per service.
    clients: [RotatingWindow<DistinctSketch<1>>; SERVICES.len()],
    /// Internal clients of any service.
    served: RotatingWindow<DistinctSketch<2>>,
    /// Internal hosts that it copies from.
    copied: RotatingWindow<DistinctSketch<1>>,
    /// Internal and external hosts reached, per ten minutes.
    reached: RotatingWindow<DistinctSketch<4>>,
    outside: RotatingWindow<DistinctSketch<4>>,
    /// Successful logons from this host per ten minutes, and the accounts used.
    logons: RotatingWindow<u32>,
    accounts: RotatingWindow<DistinctSketch<1>>,
    /// Consecutive ten-minute windows in which it reached most internal hosts.
    rounds: u16,
    /// Ten-minute windows in which it reached more external hosts than one user would.
    crowded: u16,
    /// Attempts and failed attempts, per ten minutes.
    attempts: RotatingWindow<u32>,
    failed: RotatingWindow<u32>,
    /// The baseline failure rate, and the number of windows that it is based on.
    failing: f32,
    known: u8,
    sweeps: Sweeps,
    /// Discriminant of the last inferred role.
    role: u8,
    /// The programs started, and the total number of starts.
    programs: RotatingWindow<DistinctSketch<4>>,
    starts: u32,
}

impl HostProfile {
    pub(crate) const TIMELINES: Timelines<Self> = Timelines {
        time: |host| {
            host.reached.started_at().max(host.served.started_at()).max(host.programs.started_at())
        },
        skew: PROFILE_SKEW,
    };

    /// Records that this host served `client` on the port of `to`. `inside` says whether the client
    /// is internal.
    pub(crate) fn record_client(
        &mut self,
        client: u64,
        inside: bool,
        to: &Endpoint,
        time: Timestamp,
    ) {
        let service = SERVICES
            .iter()
            .position(|(ports, _)| to.port.is_some_and(|port| ports.contains(&port)));
        if let Some(service) = service {
            self.clients[service].record(time, HALF_DAY, client);
        }

        if inside {
            self.served.record(time, HALF_DAY, client);
        }
    }

    /// Records a process start. Returns `true` if the host has a baseline that lacks the program.
    pub(crate) fn record_process(&mut self, program: u64, time: Timestamp) -> bool {
        self.programs.advance(time, HALF_DAY);
        let known = self.programs.before.may_contain(program);
        let new = self.programs.now.add(program) && !known && self.starts >= MIN_BASELINE_STARTS;
        self.starts = self.starts.saturating_add(1);
        new
    }

    /// Records a logon from this host to an internal host.
    pub(crate) fn record_logon(
        &mut self,
        account: Option<u64>,
        to: Option<u64>,
        time: Timestamp,
        site: &SiteHosts,
    ) {
        self.rotate(time, site);
        if let Some(to) = to {
            self.reached.now.add(to);
        }
        if let Some(account) = account {
            self.accounts.record(time, HALF_DAY, account);
        }

        self.logons.advance(time, TEN_MINUTES);
        self.logons.now = self.logons.now.saturating_add(1);
        // Infer the role at a window's first logon, and then at intervals.
        if self.logons.now % ROLE_UPDATE_INTERVAL == 1 {
            self.role = self.infer_role(site.size()) as u8;
        }
    }

    /// Validates state received from another node.
    pub(crate) const fn is_valid(&self) -> bool {
        self.failing.is_finite()
    }

    /// Records an outbound connection attempt. `inside` says whether `host` is internal.
    pub(crate) fn record_connection(
        &mut self,
        host: u64,
        inside: bool,
        flow: &Flow,
        time: Timestamp,
        site: &SiteHosts,
    ) {
        self.update_failure_rate(time);
        self.attempts.now = self.attempts.now.saturating_add(1);
        // Unanswered discovery datagrams are normal, so only failed TCP and lone probes count.
        let failed = flow.is_failed() && flow.protocol == Protocol::Tcp || flow.is_lone_probe();
        self.failed.now = self.failed.now.saturating_add(u32::from(failed));

        if self.sweeps.since == Timestamp::default() {
            self.sweeps.since = time;
        }
        if failed && inside {
            self.sweeps.record_failure(host, time, site.size());
        }

        self.rotate(time, site);
        if self.attempts.now % ROLE_UPDATE_INTERVAL == 1 {
            self.role = self.infer_role(site.size()) as u8;
        }

        let answered = flow.received().unwrap_or(0) > 0 || flow.protocol == Protocol::Icmp;
        if !answered || flow.state.is_failed() {
            return;
        }
        if !inside {
            self.outside.now.add(host);
            return;
        }
        self.reached.now.add(host);
        if flow.received().unwrap_or(0) >= COPY_BYTES {
            self.copied.record(time, HALF_DAY, host);
        }
    }

    /// Rotates the ten-minute windows and updates the monitoring and gateway counters.
    fn rotate(&mut self, time: Timestamp, site: &SiteHosts) {
        let reached = self.reached.now;
        let outside = self.outside.now;
        let window_start = self.reached.start();
        self.reached.advance(time, TEN_MINUTES);
        self.outside.advance(time, TEN_MINUTES);
        if self.reached.start() == window_start {
            return;
        }

        // A window that falls short only halves a counter, so that an established role fades
        // slowly.
        let min_reached = (MONITORING_MIN_SHARE * site.size()).max(MONITORING_MIN_HOSTS);
        let reaches_most = reached.estimate() >= min_reached;
        self.rounds = if reaches_most { self.rounds.saturating_add(1) } else { self.rounds / 2 };

        let has_many_users = outside.estimate() >= GATEWAY_MIN_HOSTS;
        self.crowded =
            if has_many_users { self.crowded.saturating_add(1) } else { self.crowded / 2 };
    }

    /// Infers the role, checking the strongest signals first.
    fn infer_role(&self, site_size: f32) -> HostRole {
        if self.sweeps.days >= SCANNER_SWEEP_DAYS {
            return HostRole::Scanner;
        }
        if self.rounds >= MONITORING_MIN_ROUNDS {
            return HostRole::Monitoring;
        }
        let min_copied =
            (BACKUP_MIN_SHARE * site_size).clamp(BACKUP_HOSTS_FLOOR, BACKUP_HOSTS_CEILING);
        if self.copied.estimate().round() >= min_copied {
            return HostRole::Backup;
        }

        let min_clients = SERVER_MIN_CLIENTS.max(SERVER_MIN_SHARE * site_size);
        for ((_, role), clients) in SERVICES.iter().zip(&self.clients) {
            if clients.estimate().round() >= min_clients {
                return *role;
            }
        }

        // `served` counts the clients of all ports together, and has a higher threshold.
        if self.served.estimate().round() >= 2.0 * min_clients {
            HostRole::Server
        } else if self.accounts.estimate().round() >= JUMP_HOST_MIN_ACCOUNTS {
            HostRole::Administration
        } else if self.crowded >= 1 {
            HostRole::Gateway
        } else {
            HostRole::Client
        }
    }

    pub(crate) fn role(&self) -> HostRole {
        HostRole::from_value(f32::from(self.role))
    }

    /// Returns `true` if the recent failures are within the baseline for this volume of traffic.
    pub(crate) fn has_usual_failures(&self) -> bool {
        let share = if self.known == 0 {
            DEFAULT_FAILURE_RATE
        } else {
            self.failing.max(DEFAULT_FAILURE_RATE)
        };
        let expected = share * self.attempts.total();
        // Allow three standard deviations of a Poisson count.
        self.failed.total() <= expected + 3.0 * expected.sqrt()
    }

    /// Rotates the ten-minute windows and updates the baseline failure rate. Windows far above the
    /// baseline get little weight.
    fn update_failure_rate(&mut self, time: Timestamp) {
        let attempts = self.attempts.now;
        let failed = self.failed.now;
        let window_start = self.attempts.start();
        let usual = self.has_usual_failures();

        self.attempts.advance(time, TEN_MINUTES);
        self.failed.advance(time, TEN_MINUTES);
        if self.attempts.start() == window_start || attempts < MIN_SAMPLE_ATTEMPTS {
            return;
        }

        let share = (failed as f32 / attempts as f32).min(MAX_FAILURE_RATE);
        self.known = self.known.saturating_add(1);
        let samples = f32::from(self.known).min(FAILURE_RATE_SAMPLES);
        let damping = if usual { 1.0 } else { 10.0 };
        self.failing += (share - self.failing) / (samples * damping);
    }

    /// Merges two replicas. Sketches are united, and the rest comes from the more recent replica.
    pub(crate) fn merged(&self, other: &Self) -> Self {
        let later = if other.attempts.start() >= self.attempts.start() { other } else { self };
        let mut clients = self.clients;
        for (local, remote) in clients.iter_mut().zip(&other.clients) {
            *local = local.merged(*remote, HALF_DAY);
        }

        Self {
            clients,
            served: self.served.merged(other.served, HALF_DAY),
            copied: self.copied.merged(other.copied, HALF_DAY),
            accounts: self.accounts.merged(other.accounts, HALF_DAY),
            sweeps: Sweeps {
                refused: self.sweeps.refused.merged(other.sweeps.refused, HOUR),
                ..later.sweeps
            },
            reached: self.reached.merged(other.reached, TEN_MINUTES),
            outside: self.outside.merged(other.outside, TEN_MINUTES),
            programs: self.programs.merged(other.programs, HALF_DAY),
            ..*later
        }
    }
}

#[cfg(test)]
mod tests;
