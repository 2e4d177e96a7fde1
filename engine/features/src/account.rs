//! Per-account state: logon failures, usual hosts, sources and hours, and accumulated risk.
//!
//! Risk grows with unusual logons and halves every `RISK_HALF_LIFE`. Only observations that are
//! less than 50% likely for this account count, so accounts that roam or are active around the
//! clock accumulate none.
//!
//! Evidence and risk are measured in nats: an observation of probability p is worth −ln p.
//! Subtracting ln 2 leaves nothing of those that are at least 50% likely.

use crate::default_accounts::is_default_account;
use crate::geo::{self, GeoPoint};
use crate::sketch::{DistinctSketch, RotatingWindow};
use crate::source_state::{HOUR, TEN_MINUTES};
use crate::window_fields::{WindowField, WindowValues};
use domain::event::{AuthActivity, AuthOutcome, Authentication};
use domain::{Event, Host, Timestamp};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// Minimum observation time before an account's hours count: nearly a day.
const MIN_OBSERVED_SECONDS: f64 = 20.0 * 3_600.0;

/// Minimum number of logons for an account to have a baseline.
const MIN_BASELINE_LOGONS: u32 = 20;

/// Risk halves in a day, so one unusual night fades quickly but an unusual week accumulates.
const RISK_HALF_LIFE: f64 = 86_400.0;

/// Rarity of an hour, in bits, up to which it adds no risk. An hour and its neighbours are an
/// eighth of a day (three bits), so accounts that are always active stay well below this.
pub const HOUR_BITS: f32 = 4.0;

/// The most risk that one unusual hour adds, and that a logon reports if nothing else is unusual
/// about it. However regular an account is, working at night from its usual address is not misuse.
const MAX_HOUR_RISK: f32 = 3.0;

/// Speed in km/h above which travel is impossible, even by airliner.
pub const MAX_TRAVEL_SPEED: f32 = 1_000.0;

/// Risk added by impossible travel: as much as a new hour and two new hosts.
const TRAVEL_RISK: f32 = 6.0;

/// Locations closer than this are treated as the same, to allow for GeoIP error.
const SAME_LOCATION_KM: f64 = 300.0;

/// Logons to the same host within this many seconds are one visit. Both sshd and PAM log each
/// logon, and tools open several sessions at once.
const VISIT_SECONDS: f64 = 60.0;

/// A Windows session that is left open overnight keeps logging on to its usual servers, at least
/// for Group Policy, which refreshes every 90 to 120 minutes. A logon to known places within this
/// time of the last visit therefore adds no risk for its hour.
const POLICY_REFRESH_SECONDS: f64 = 2.5 * 3_600.0;

/// Weight of the site-wide novelty rate in an account's own rate, in visits.
const SITE_PRIOR: f32 = 3.0;

/// An account that keeps up more visits per hour than this belongs to a program, such as a monitor.
const MAX_PERSON_VISITS_PER_HOUR: f64 = 30.0;

/// Minimum travel time in seconds, to allow for clock skew between logs.
const MIN_TRAVEL_SECONDS: f64 = 60.0;

/// The distinct hosts or sources that an account has used.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct SeenItems {
    seen: DistinctSketch<4>,
    count: u32,
}

impl SeenItems {
    /// Records `item` after `visits` earlier visits. Returns whether it is new, and the evidence in
    /// nats beyond ln 2.
    ///
    /// The novelty rate is `count / visits` (Witten and Bell 1991), smoothed toward the site-wide
    /// rate. Half of the expected evidence is subtracted on every visit, so an account that sees
    /// new items daily accumulates little.
    fn add(&mut self, item: u64, visits: u32, site: &mut SiteNovelty) -> (bool, f32) {
        let share = (self.count as f32 + SITE_PRIOR * site.share()) / (visits as f32 + SITE_PRIOR);
        let evidence = (-share.ln() - std::f32::consts::LN_2).max(0.0);

        let new = self.seen.add(item);
        if new {
            self.count = self.count.saturating_add(1);
            site.new = site.new.saturating_add(1);
        }
        (new, evidence * (f32::from(u8::from(new)) - share / 2.0))
    }
}

/// The site-wide rate at which accounts use new hosts and sources. It starts high and falls with
/// time, and is the prior for accounts without history. Programs do not count towards it.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct SiteNovelty {
    new: u32,
    visits: u32,
}

impl SiteNovelty {
    /// Orders replicas with a common origin: the greater includes the other's observations.
    pub const fn progress(&self) -> (u32, u32) {
        (self.visits, self.new)
    }

    /// Returns the new items per visit. The added counts make it one half before the first visit.
    fn share(&self) -> f32 {
        (self.new as f32 + 0.5) / (self.visits as f32 + 1.0)
    }
}

/// One account's windows and behaviour profile.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct AccountState {
    /// The failed attempts, in periods of ten minutes.
    failures: RotatingWindow<u32>,
    /// The hosts with a successful logon, in periods of an hour.
    hosts: RotatingWindow<DistinctSketch<2>>,
    known_hosts: SeenItems,
    known_sources: SeenItems,
    /// The number of visits: logons, with those to one host within `VISIT_SECONDS` counted once.
    visits: u32,
    /// Host and time of the last visit.
    last_visit: (u64, Timestamp),
    /// The number of successful authentication records that the profile has learned from.
    logons: u32,
    /// The time of the first of those.
    first: Timestamp,
    by_hour: [u16; 24],
    /// The hour since the epoch whose rarity was last added to the risk.
    last_hour: i64,
    risk: f32,
    /// The time up to which `risk` has decayed, which is that of the last logon.
    risk_at: Timestamp,
    #[serde(rename = "place")]
    location: Option<(GeoPoint, Timestamp)>,
}

/// A summary of an account's profile, for display.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, utoipa::ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct AccountProfile {
    /// The successful logons that the profile has learned from.
    pub logons: u32,
    /// Whether the profile has enough logons to score new ones.
    pub has_baseline: bool,
    /// The approximate number of hosts that the account has logged on to.
    pub known_hosts: u32,
    /// The approximate number of addresses that it has logged on from.
    pub known_sources: u32,
    /// The logons in each hour of the day, in UTC.
    pub logons_by_hour: Vec<u16>,
    /// The time of the last logon.
    pub last_logon: Timestamp,
    /// The risk that unusual logons had accumulated by then. It halves every day.
    pub risk_at_last_logon: f32,
}

impl AccountProfile {
    /// Returns the decayed risk at `time`.
    pub fn risk(&self, time: Timestamp) -> f32 {
        decay(self.risk_at_last_logon, time.since(self.last_logon))
    }
}

fn decay(risk: f32, elapsed_secs: f64) -> f32 {
    risk * (-elapsed_secs.max(0.0) / RISK_HALF_LIFE).exp2() as f32
}

/// Returns whether a logon has a loopback or link-local source, which identifies no place.
fn is_local(event: &Event) -> bool {
    event.src.as_ref().is_some_and(|source| match source.host {
        Host::Ip(IpAddr::V4(address)) => address.is_loopback() || address.is_link_local(),
        Host::Ip(IpAddr::V6(address)) => address.is_loopback() || address.is_unicast_link_local(),
        Host::Name(_) => false,
    })
}

/// Returns whether Windows logged on to itself or as a machine. It does so all day, and a profile
/// that learned from it would make a person's first remote logon look very unusual.
fn is_windows_routine(event: &Event) -> bool {
    event.origin.product == "windows"
        && (is_local(event) || event.user.as_ref().is_some_and(|name| name.ends_with('$')))
}

/// Returns the hour of the day in UTC.
pub fn hour_of_day(time: Timestamp) -> usize {
    time.secs().div_euclid(3_600).rem_euclid(24) as usize
}

impl AccountState {
    /// Orders replicas with a common origin: the greater includes the other's observations.
    pub const fn progress(&self) -> (u32, Timestamp, u32) {
        (self.logons, self.failures.start(), self.failures.now)
    }

    /// Validates state received from another node.
    pub fn is_valid(&self) -> bool {
        self.risk.is_finite() && self.location.is_none_or(|(location, _)| location.is_valid())
    }

    /// Returns −log2 of the fraction of the account's logons in this hour and its neighbours.
    /// Returns 0 until the account has been observed for about a day, because every hour is new on
    /// the first day.
    fn hour_rarity(&self, time: Timestamp) -> f32 {
        if self.logons < MIN_BASELINE_LOGONS || time.since(self.first) < MIN_OBSERVED_SECONDS {
            return 0.0;
        }

        let hour = hour_of_day(time);
        let near = [hour, (hour + 1) % 24, (hour + 23) % 24];
        let seen: u32 = near.iter().map(|&hour| u32::from(self.by_hour[hour])).sum();
        // The added counts assume an even spread: 0.5 in 4 equals three hours in 24.
        -((seen as f32 + 0.5) / (self.logons as f32 + 4.0)).log2()
    }

    /// Returns the decayed risk at `time`.
    pub(crate) fn risk(&self, time: Timestamp) -> f32 {
        decay(self.risk, time.since(self.risk_at))
    }

    pub(crate) fn profile(&self) -> AccountProfile {
        AccountProfile {
            logons: self.logons,
            has_baseline: self.logons >= MIN_BASELINE_LOGONS,
            known_hosts: self.known_hosts.count,
            known_sources: self.known_sources.count,
            logons_by_hour: self.by_hour.to_vec(),
            last_logon: self.risk_at,
            risk_at_last_logon: self.risk,
        }
    }

    /// Returns the start of the current failure window. An account has separate windows for logs
    /// whose clocks are far apart, and this time tells which of them an event belongs to.
    pub(crate) fn started_at(&self) -> Option<Timestamp> {
        self.failures.started_at()
    }

    /// Counts an event, which changes the failed attempts by `failures`, and writes the values of
    /// the account's windows to `window`.
    pub(crate) fn count(
        &mut self,
        event: &Event,
        auth: &Authentication,
        failures: i64,
        window: &mut WindowValues,
    ) {
        self.failures.advance(event.time, TEN_MINUTES);
        self.hosts.advance(event.time, HOUR);

        self.failures.add(failures);
        if let Some(dst) = &event.dst
            && auth.outcome == AuthOutcome::Success
        {
            self.hosts.now.add(dst.host.hash64());
        }

        window.set(WindowField::AuthFailuresUser10m, self.failures.total());
        window.set(WindowField::AuthHostsUser1h, self.hosts.estimate());
    }

    /// Takes back failures that a logon has explained as typos.
    pub(crate) fn take_back(&mut self, typos: i64) {
        self.failures.add(-typos);
    }

    /// Compares an event with the account's profile, and trains the profile unless it is late.
    pub fn observe(
        &mut self,
        event: &Event,
        auth: &Authentication,
        late: bool,
        site: &mut SiteNovelty,
        window: &mut WindowValues,
    ) {
        if auth.is_scheduled() || is_windows_routine(event) {
            return;
        }

        let success = auth.outcome == AuthOutcome::Success;
        if success {
            window.set(WindowField::AuthHourRarity, self.hour_rarity(event.time));
        }
        if auth.outcome == AuthOutcome::Failure {
            window.set(WindowField::AuthRealAccount, self.existence(event, auth).into());
        }

        if self.logons == 0 {
            self.first = event.time;
        }
        if success && !late {
            self.record_success(event, auth, site, window);
        }
    }

    /// Returns the value of [`WindowField::AuthRealAccount`] for a failed logon: 2 if the account
    /// has logged on before, 1 if the log shows that it exists, and 0 for unknown and default
    /// names.
    fn existence(&self, event: &Event, auth: &Authentication) -> u8 {
        if auth.invalid_user || event.user.as_deref().is_none_or(is_default_account) {
            return 0;
        }
        if self.visits > 0 {
            return 2;
        }

        // Most services reject an unknown name just as they reject a wrong password. These mark
        // unknown names, so a failure without the mark shows that the account exists.
        let marks_unknown_names = match auth.service.as_deref() {
            Some("sshd") => matches!(auth.method.as_deref(), Some("password" | "publickey")),
            service => service == Some("windows"),
        };
        // A sign-in to a cloud service counts too, because it reaches the organization's log only
        // if the attacker aimed at that organization.
        u8::from(marks_unknown_names || event.is_service_sign_in())
    }

    /// Records a successful authentication, and updates the risk if it starts a session.
    fn record_success(
        &mut self,
        event: &Event,
        auth: &Authentication,
        site: &mut SiteNovelty,
        window: &mut WindowValues,
    ) {
        if auth.activity == AuthActivity::Logon {
            // One program's rounds would make the site look settled before people come to work.
            let site = if self.is_program(event.time) { &mut site.clone() } else { site };

            let places = self.place_counts();
            let evidence = if is_local(event) {
                // A local logon is no evidence, so the results are discarded. The host must still
                // become known, because PAM logs this logon again without a source.
                self.logon_evidence(event, site, &mut WindowValues::default());
                0.0
            } else {
                self.logon_evidence(event, site, window)
            };

            self.risk = (self.risk(event.time) + evidence).max(0.0);
            self.risk_at = event.time;
            if evidence > 0.0 {
                // Unchanged counts mean that neither the host nor the source was new.
                let is_usual_place = places == self.place_counts()
                    && window.get(WindowField::AuthTravelSpeed) <= MAX_TRAVEL_SPEED;
                let risk = if is_usual_place { self.risk.min(MAX_HOUR_RISK) } else { self.risk };
                window.set(WindowField::AuthAccountRisk, risk);
            }
            self.record_visit(event, site);
        }

        self.logons = self.logons.saturating_add(1);
        let hour = hour_of_day(event.time);
        self.by_hour[hour] = self.by_hour[hour].saturating_add(1);
    }

    /// Returns whether the account has made more visits by `time` than a person would.
    fn is_program(&self, time: Timestamp) -> bool {
        let hours = (time.since(self.first) / HOUR).max(1.0);
        f64::from(self.visits) > MAX_PERSON_VISITS_PER_HOUR * hours
    }

    /// Returns the numbers of known hosts and of known sources.
    const fn place_counts(&self) -> (u32, u32) {
        (self.known_hosts.count, self.known_sources.count)
    }

    /// Returns a logon's evidence against the account, in nats beyond ln 2.
    fn logon_evidence(
        &mut self,
        event: &Event,
        site: &mut SiteNovelty,
        window: &mut WindowValues,
    ) -> f32 {
        let mut evidence = 0.0;
        let places = self.place_counts();
        let has_baseline = self.logons >= MIN_BASELINE_LOGONS;

        window.set(WindowField::AuthKnownHostsUser, self.known_hosts.count as f32);
        if let Some(host) = &event.dst {
            let (new, added) = self.known_hosts.add(host.host.hash64(), self.visits, site);
            window.set(WindowField::AuthNewHostForUser, f32::from(u8::from(new && has_baseline)));
            evidence += added;
        }
        if let Some(source) = &event.src {
            let (new, added) = self.known_sources.add(source.host.hash64(), self.visits, site);
            window.set(WindowField::AuthNewSourceForUser, f32::from(u8::from(new && has_baseline)));
            evidence += added;
        }

        let (_, last_visit_time) = self.last_visit;
        let is_left_open = event.origin.product == "windows"
            && places == self.place_counts()
            && event.time.since(last_visit_time) <= POLICY_REFRESH_SECONDS;
        // Count each hour once, so that a burst of sessions is one visit.
        if event.time.hour() != self.last_hour && !is_left_open {
            let excess_bits = window.get(WindowField::AuthHourRarity) - HOUR_BITS;
            evidence += (excess_bits * std::f32::consts::LN_2).clamp(0.0, MAX_HOUR_RISK);
            self.last_hour = event.time.hour();
        }

        let speed = self.travel_speed(event);
        window.set(WindowField::AuthTravelSpeed, speed);
        if speed > MAX_TRAVEL_SPEED { evidence + TRAVEL_RISK } else { evidence }
    }

    /// Counts a visit, unless this logon continues the previous one.
    fn record_visit(&mut self, event: &Event, site: &mut SiteNovelty) {
        let host = event.dst.as_ref().map_or(0, |dst| dst.host.hash64());
        let (last_host, last_time) = self.last_visit;
        if self.visits == 0 || last_host != host || event.time.since(last_time) >= VISIT_SECONDS {
            self.visits = self.visits.saturating_add(1);
            site.visits = site.visits.saturating_add(1);
            self.last_visit = (host, event.time);
        }
    }

    /// Returns the location of the previous logon that had one.
    pub(crate) fn location(&self) -> Option<GeoPoint> {
        self.location.map(|(location, _)| location)
    }

    /// Discards the previous location, so that the next logon has no travel speed. This is for a
    /// move that a gateway, such as a VPN's, explains.
    pub(crate) const fn forget_location(&mut self) {
        self.location = None;
    }

    /// Returns the km/h since the previous logon, or 0 if a location is missing or unchanged.
    fn travel_speed(&mut self, event: &Event) -> f32 {
        let Some(here) = geo::location(event) else { return 0.0 };
        let before = self.location.replace((here, event.time));
        let Some((there, last_time)) = before else { return 0.0 };

        let distance = here.distance(&there);
        if distance < SAME_LOCATION_KM {
            return 0.0;
        }
        let hours = event.time.since(last_time).abs().max(MIN_TRAVEL_SECONDS) / HOUR;
        (distance / hours) as f32
    }
}

/// The level of an account's risk, which is measured in nats. The steps correspond to odds of about
/// 20, 400 (the threshold of the built-in rules) and 100,000 to one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RiskLevel {
    Low,
    Medium,
    High,
    Critical,
}

impl RiskLevel {
    pub fn from_risk(risk: f32) -> Self {
        match risk {
            12.0.. => Self::Critical,
            6.0.. => Self::High,
            3.0.. => Self::Medium,
            _ => Self::Low,
        }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Low => "low",
            Self::Medium => "medium",
            Self::High => "high",
            Self::Critical => "critical",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::Origin;
    use domain::event::Value;
    use domain::{Body, Endpoint};

    fn logon(secs: f64, src: &str, dst: &str) -> Event {
        let time = Timestamp::from_secs_f64(secs).unwrap();
        let auth =
            Authentication { outcome: AuthOutcome::Success, attempts: 1, ..Default::default() };
        let body = Body::Authentication(Box::new(auth));
        let mut event = Event::new(time, Origin::new("linux", "sshd"), body);
        event.src = Some(Endpoint { host: Host::parse(src), port: None });
        event.dst = Some(Endpoint { host: Host::parse(dst), port: Some(22) });
        event
    }

    fn observe(account: &mut AccountState, event: &Event) -> WindowValues {
        observe_at(account, event, &mut SiteNovelty::default())
    }

    fn observe_at(
        account: &mut AccountState,
        event: &Event,
        site: &mut SiteNovelty,
    ) -> WindowValues {
        let mut window = WindowValues::default();
        let Body::Authentication(auth) = &event.body else { panic!("not a logon") };
        account.observe(event, auth, false, site, &mut window);
        window
    }

    #[test]
    fn local_and_machine_logons_add_no_risk() {
        let mut settled = AccountState::default();
        for visit in 0..40 {
            observe(&mut settled, &logon(f64::from(visit) * 600.0, "10.0.0.5", "10.0.1.1"));
        }
        let risk =
            |event: &Event| observe(&mut { settled }, event).get(WindowField::AuthAccountRisk);

        let mut remote = logon(30_000.0, "10.0.0.6", "10.0.1.2");
        assert!(risk(&remote) > 0.0);
        for source in ["127.0.0.1", "::1", "169.254.3.4", "fe80::1"] {
            let mut account = settled;
            let local = logon(30_000.0, source, "10.0.1.2");
            for record in [local.clone(), Event { src: None, ..local }] {
                assert_eq!(
                    observe(&mut account, &record).get(WindowField::AuthAccountRisk),
                    0.0,
                    "{source}"
                );
            }
        }

        remote.origin = Origin::new("windows", "security");
        remote.user = Some("DC1$".into());
        assert_eq!(risk(&remote), 0.0);
    }

    #[test]
    fn new_servers_raise_risk_only_for_settled_account() {
        let (mut settled, mut roaming) = (AccountState::default(), AccountState::default());
        let mut site = SiteNovelty::default();
        let mut risks = (0.0, 0.0);
        for i in 0..40 {
            let at = f64::from(i) * 600.0;
            observe_at(&mut settled, &logon(at, "10.0.0.5", "10.0.1.1"), &mut site);
            let there = logon(at, "10.0.0.6", &format!("10.0.1.{i}"));
            let window = observe_at(&mut roaming, &there, &mut site);
            risks.1 = window.get(WindowField::AuthAccountRisk);
        }
        for i in 0..4 {
            let at = 24_000.0 + f64::from(i) * 60.0;
            let there = logon(at, "10.0.0.5", &format!("10.0.2.{i}"));
            let window = observe_at(&mut settled, &there, &mut site);
            risks.0 = window.get(WindowField::AuthAccountRisk);
        }
        assert!(risks.0 > 6.0, "{risks:?}");
        assert!(risks.1 < 1.0, "{risks:?}");
        let usual = observe(&mut settled, &logon(24_240.0, "10.0.0.5", "10.0.1.1"));
        assert_eq!(usual.get(WindowField::AuthAccountRisk), 0.0, "a usual logon adds no risk");
        let at = Timestamp::from_secs_f64(24_240.0).unwrap();
        let (now, later) = (settled.risk(at), settled.risk(at.plus_secs(86_400.0)));
        assert!(now > 5.0 && (later - now / 2.0).abs() < 0.01, "risk halves in a day");
    }

    #[test]
    fn windows_session_left_open_overnight_adds_no_risk() {
        let risk_after_night = |first_hour: u32| {
            let mut account = AccountState::default();
            let days = (0..5).flat_map(|day| (9..18).map(move |hour| day * 24 + hour));
            let risks = days.chain(4 * 24 + first_hour..5 * 24 + 6).map(|hour| {
                let mut event = logon(f64::from(hour) * 3_600.0, "10.0.0.5", "dc1");
                event.origin.product = "windows".into();
                observe(&mut account, &event).get(WindowField::AuthAccountRisk)
            });
            risks.skip(45).fold(0.0, f32::max)
        };
        assert_eq!(risk_after_night(18), 0.0);
        assert!(risk_after_night(26) > 1.0, "a session that begins at night is unusual");
    }

    #[test]
    fn new_account_is_risky_only_on_established_site() {
        let visits = |mut site: SiteNovelty| {
            let mut newcomer = AccountState::default();
            let visits = (0..3).map(|i| logon(f64::from(i) * 90.0, "10.0.0.9", &format!("s{i}")));
            let windows = visits.map(|v| observe_at(&mut newcomer, &v, &mut site));
            windows.map(|w| w.get(WindowField::AuthAccountRisk)).fold(0.0, f32::max)
        };
        let (fresh, known) =
            (visits(SiteNovelty::default()), SiteNovelty { new: 60, visits: 3_000 });
        assert!(fresh < 1.5, "{fresh}");
        assert!(visits(known) > 6.0, "{}", visits(known));
    }

    #[test]
    fn busy_program_does_not_make_a_site_established() {
        let mut monitor = AccountState::default();
        let mut site = SiteNovelty::default();
        for visit in 0..3_000 {
            let round = logon(f64::from(visit) * 10.0, "10.0.0.60", &format!("s{}", visit % 5));
            observe_at(&mut monitor, &round, &mut site);
        }

        let first_of_the_morning = logon(30_000.0, "10.0.0.9", "s0");
        let window = observe_at(&mut AccountState::default(), &first_of_the_morning, &mut site);
        let risk = window.get(WindowField::AuthAccountRisk);
        assert!(risk < 3.0, "{risk}");
    }

    #[test]
    fn sessions_of_one_visit_count_once() {
        let (mut account, mut site) = (AccountState::default(), SiteNovelty::default());
        for i in 0..10 {
            observe_at(&mut account, &logon(f64::from(i), "10.0.0.5", "10.0.1.1"), &mut site);
        }
        observe_at(&mut account, &logon(100.0, "10.0.0.5", "10.0.1.1"), &mut site);
        assert_eq!((account.visits, account.logons, site.visits), (2, 11, 2));
    }

    #[test]
    fn impossible_travel_is_detected_from_logged_locations() {
        let at = |secs, lat, lon| {
            let mut event = logon(secs, "203.0.113.9", "10.0.1.1");
            event.extra.push(("remote_location.latitude".into(), Value::Float(lat)));
            event.extra.push(("remote_location.longitude".into(), Value::Float(lon)));
            event
        };
        let mut account = AccountState::default();
        let first = observe(&mut account, &at(0.0, 52.5, 13.4));
        assert_eq!(first.get(WindowField::AuthTravelSpeed), 0.0);
        // Berlin to Tokyo (8,900 km) in two hours, and back in twelve.
        let speed =
            observe(&mut account, &at(7_200.0, 35.7, 139.7)).get(WindowField::AuthTravelSpeed);
        assert!((4_000.0..5_000.0).contains(&speed), "{speed}");
        let back = observe(&mut account, &at(50_400.0, 52.5, 13.4));
        assert!(back.get(WindowField::AuthTravelSpeed) < MAX_TRAVEL_SPEED);
        assert!(account.risk(Timestamp::from_secs_f64(50_400.0).unwrap()) > 3.0);
        let nowhere = observe(&mut account, &logon(50_500.0, "203.0.113.9", "10.0.1.1"));
        assert_eq!(nowhere.get(WindowField::AuthTravelSpeed), 0.0);
    }
}
