//! Updates the windows of a logon's source, account and destination.
//!
//! A *report* says how many new attempts a record stands for, since several lines may describe one.
//! *Typos* are a few failures that a successful logon followed.
//!
//! A logon history's `own_failures` are those of this logon's member: its account, or its source
//! network in the history of an account.

use super::attempts::{Report, text_hash};
use super::logon_history::{LogonHistory, Summary};
use super::logons::{LogonSource, network_hash, reporter_id};
use super::{CrossShardState, SITE};
use crate::account::{AccountState, RiskLevel};
use crate::domain_logon::DomainLogon;
use crate::geo;
use crate::rows;
use crate::timelines::{Timelines, WINDOW_SKEW};
use crate::window_fields::{WindowField, WindowValues};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{AuthActivity, AuthOutcome, Authentication};
use domain::{Event, SourceId};

const ACCOUNTS: Timelines<AccountState> =
    Timelines { time: AccountState::started_at, skew: WINDOW_SKEW };
const LOGON_SOURCES: Timelines<LogonSource> =
    Timelines { time: |source| source.failures.started_at(), skew: WINDOW_SKEW };

/// Arbitrary salts that separate the histories of accounts, of destinations and of a domain
/// controller's clients from those of sources.
const ACCOUNT: u64 = 0x7573_6572;
const DESTINATION: u64 = 0x6465_7374;
const DOMAIN_CLIENT: u64 = 0x6b65_7262;

/// The time within which a person corrects a typo. A botnet's host comes back later.
const RETRY_SECONDS: f64 = 60.0;

fn account_hash(event: &Event) -> Option<u64> {
    event.user.as_deref().map(|name| text_hash(Some(name)))
}

/// The source of a logon, as the history of its account sees it.
#[derive(Clone, Copy)]
struct LogonOrigin {
    network: u64,
    /// Whether the source failed earlier, and now logs on for the first time.
    has_returned: bool,
}

/// Sets the fields that describe a source's last ten minutes and hour.
fn set_recent_fields(source: &LogonSource, history: &Summary, window: &mut WindowValues) {
    let failures = source.failures.total();
    window.set(WindowField::AuthFailuresSrc10m, failures);
    window.set(WindowField::AuthFailuresSrc1h, source.failures_long());
    window.set(WindowField::AuthUsersSrc10m, source.users.estimate());

    let success_ratio = history.successes / (history.successes + failures).max(1.0);
    // One busy account must not excuse the failures of others.
    let max_ratio = if history.failed > 0.0 { history.recovered_ratio } else { 1.0 };
    window.set(WindowField::AuthSuccessRatioSrc10m, success_ratio.min(max_ratio));
}

/// Sets the fields that describe a source's last day.
fn set_daily_fields(history: &Summary, window: &mut WindowValues) {
    window.set(WindowField::AuthFailuresSrc1d, history.failures);
    window.set(WindowField::AuthFailedUsersSrc1d, history.failed);
    window.set(WindowField::AuthRecoveredRatioSrc1d, history.recovered_ratio);
    window.set(WindowField::AuthFailuresPair1d, history.own_failures);
    window.set(WindowField::AuthEarlyLogonsSrc1d, history.early_logons);
    window.set(WindowField::AuthOwnDevice, history.is_own_device.into());
    if let Some(first) = history.first_logon {
        // A sensor and a server may both report the attempts, so the counts are not added.
        window.set(
            WindowField::AuthFailuresBeforeLogon,
            history.own_failures.max(first.unnamed_failures),
        );
        window.set(WindowField::AuthFailedUsersBeforeLogon, first.unexplained);
    }
}

impl CrossShardState {
    /// Returns what a logon record adds to the counts of attempts.
    pub(super) fn count_attempts(
        &mut self,
        event: &Event,
        auth: &Authentication,
        owner: u64,
    ) -> Report {
        let client =
            event.src.as_ref().map(|src| src.host.hash64()).or_else(|| account_hash(event));
        let server = event.dst.as_ref().map_or(0, |dst| dst.host.hash64());
        // Postfix has Dovecot or saslauthd check its passwords, so both log the same attempt and
        // must share one counter.
        let service = match auth.service.as_deref() {
            Some("postfix" | "smtp") => Some("dovecot"),
            service => service,
        };

        let key = mix64(mix64(client.unwrap_or(0)) ^ server) ^ text_hash(service);
        // Only a failure creates an entry.
        if auth.outcome != AuthOutcome::Failure && !self.attempts.contains(key) {
            return Report::without_failures(auth);
        }
        self.attempts.touch_by(key, owner).observe(event, auth)
    }

    /// Updates the windows, the profile and the habits of a logon's account.
    ///
    /// `failures` is the change in failed attempts. A `late` event, which arrived well after newer
    /// ones, is counted but does not train the profile.
    pub(super) fn update_account(
        &mut self,
        event: &Event,
        auth: &Authentication,
        failures: i64,
        owner: u64,
        late: bool,
        window: &mut WindowValues,
    ) {
        let Some(user) = &event.user else { return };
        let key = hash_bytes(user.as_bytes());
        ACCOUNTS.touch(&mut self.accounts, key, owner, event).count(event, auth, failures, window);

        // The first identity column is the account, or 0 if the logon says nothing about its owner.
        let mut row = rows::FeatureRow::default();
        rows::identity(event, auth, &mut row);
        let is_new_session =
            auth.outcome == AuthOutcome::Success && auth.activity == AuthActivity::Logon && !late;
        if is_new_session && let [habits_key @ 1..=u64::MAX, ..] = row.categories[..] {
            // A move to or from a gateway's location need not be impossible travel.
            self.explain_move(event, key, habits_key, owner);
        }

        // All timelines share one profile, because every usual host would look new to an empty one.
        let state = self.accounts.touch_by(key, owner);
        state.observe(event, auth, late, self.novelty.touch_by(SITE, owner), window);

        if let [account @ 1..=u64::MAX, ref values @ ..] = row.categories[..] {
            let is_low_risk = RiskLevel::from_risk(state.risk(event.time)) == RiskLevel::Low;
            let trains = is_low_risk && !late && auth.outcome == AuthOutcome::Success;
            let habits = self.habits.touch_by(account, owner);
            window.set(
                WindowField::AuthHabits,
                f32::from(habits.observe(values, event.time, trains)),
            );

            if let Some(country) = geo::country(event).filter(|code| !code.is_empty())
                && auth.outcome == AuthOutcome::Success
                && habits.add_country(text_hash(Some(country)), event.time)
            {
                window.set(WindowField::AuthNewCountryForUser, 1.0);
            }
        }
    }

    /// Updates the windows and the history of a logon's source, and then those of its targets.
    pub(super) fn update_logon_source(
        &mut self,
        log: SourceId,
        event: &Event,
        auth: &Authentication,
        mut report: Report,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let Some(src) = &event.src else { return };
        let from = src.host.hash64();
        let network = mix64(network_hash(event, src));
        let key = LOGON_SOURCES.select(&mut self.logon_sources, network, owner, event);
        let state = self.logon_sources.touch_by(key, owner);
        state.observe(event);
        if report.failures != 0 {
            // Several logs may report the same failures, so keep only those that no other has.
            let reports = self.failure_reports.touch_by(key, owner);
            let id = reporter_id(log, event, auth);
            report.failures = state.record_failures(reports, id, event, report.failures);
        }

        let history = LogonHistory::TIMELINES
            .touch(&mut self.logon_histories, network, owner, event)
            .observe(event.time, account_hash(event), report);
        // The fields describe the state before this logon, so its typos are taken back afterwards.
        let failures = state.failures.total();
        set_recent_fields(state, &history, window);
        set_daily_fields(&history, window);
        state.add_failures(-history.typos);

        let has_returned = history.first_logon.is_some()
            && history.own_failures > 0.0
            && event.time.since(state.last_failure) >= RETRY_SECONDS;
        self.update_targets(
            event,
            auth,
            LogonOrigin { network, has_returned },
            report,
            owner,
            window,
        );
        let pair = account_hash(event).map(|account| mix64(network ^ account));
        if auth.outcome != AuthOutcome::Success {
            if let Some(pair) = pair {
                self.count_late_failures(pair, event, report.failures, window);
            }
            return;
        }
        if history.is_gateway {
            self.add_gateway(event, owner);
        }

        let account = event.user.as_ref().map(|user| hash_bytes(user.as_bytes()));
        // On a shared machine, other users' failures do not count against this account.
        let own = window.get(WindowField::AuthFailuresUser10m).min(history.own_failures);
        let own = own.max(history.first_logon.map_or(0.0, |first| first.unnamed_failures));
        window.set(
            WindowField::AuthSuccessesAfterFailures,
            account.map_or(failures, |_| failures.min(own)),
        );
        if let Some(pair) = pair.filter(|_| report.is_logon) {
            self.note_logon(pair, event, &history, window);
        }
        if let Some(account) = account.filter(|_| history.typos > 0) {
            let typos = history.typos.min(history.own_failures as i64);
            ACCOUNTS.touch(&mut self.accounts, account, owner, event).take_back(typos);
        }

        // Logons help to infer the role of an internal source. Only internal hosts have profiles.
        if event.is_src_internal() || self.host_profiles.contains(from) {
            let to = event.dst.as_ref().map(|dst| dst.host.hash64());
            // Without a network sensor, hosts are discovered through logons.
            let site = self.logon_site(to, owner, event);
            self.host_profile(from, owner, event).record_logon(account, to, event.time, &site);
        }
    }

    /// Updates the histories of the account and the destination, which show distributed attacks.
    fn update_targets(
        &mut self,
        event: &Event,
        auth: &Authentication,
        origin: LogonOrigin,
        report: Report,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let Some(account) = account_hash(event) else { return };
        let timelines = LogonHistory::TIMELINES;
        let table = &mut self.logon_histories;
        if let Some(dst) = &event.dst {
            let key = mix64(dst.host.hash64() ^ DESTINATION);
            let history = timelines.touch(table, key, owner, event);
            let history = history.observe(event.time, Some(account), report);
            window.set(WindowField::AuthFailedUsersDst1d, history.unrecovered);
            window.set(WindowField::AuthRecoveredRatioDst1d, history.recovered_ratio);
        }

        // Only a failure of a valid name creates a history, so that invented names cannot displace
        // those of real accounts.
        let key = mix64(account ^ ACCOUNT);
        if report.is_failure && !auth.invalid_user || timelines.get(table, key, event).is_some() {
            let history = timelines.touch(table, key, owner, event);
            let history = history.observe(event.time, Some(origin.network), report);
            window.set(WindowField::AuthFailuresUser1d, history.failures);
            window.set(WindowField::AuthFailedSourcesUser1d, history.unrecovered);
            if origin.has_returned {
                window.set(WindowField::AuthFailedSourcesBeforeLogon, history.unrecovered);
            }
        }
    }

    /// Updates the history of a domain controller's client. It is separate from the client's logons
    /// to servers, which may describe the same attempts.
    pub(super) fn update_domain_client(
        &mut self,
        event: &Event,
        logon: DomainLogon,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let is_failure = !logon.is_success;
        let report = Report { failures: is_failure.into(), is_failure, is_logon: logon.is_success };

        let key = mix64(logon.client ^ DOMAIN_CLIENT);
        let history = LogonHistory::TIMELINES
            .touch(&mut self.logon_histories, key, owner, event)
            .observe(event.time, Some(logon.account), report);
        set_daily_fields(&history, window);
    }
}
