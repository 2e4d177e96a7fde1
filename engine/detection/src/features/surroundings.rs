//! State that no single shard can see, such as the sources that contact a destination or an
//! account's activity from many sources. Each node has one instance, updated before events are
//! dispatched to shards, so its values do not depend on the shard count.
//!
//! This module also determines which events are late.

mod carried;
mod lateness;
mod logons;

use super::account::{Account, Novelty};
use super::company::{Following, Site, Standing};
use super::habits::Habits;
use super::processes;
use super::rows;
use super::sketch::{Distinct, Halves};
use super::source_state::TEN_MINUTES;
use super::state::group;
use super::table::{StateTable, Table, TableLosses};
use super::timelines::{TIMELINES, Timelines, WINDOW_SKEW};
use crate::rules::window_fields::{WindowField as W, WindowValues};
use crate::tally::RiskLevel;
use lateness::Lateness;
pub(super) use logons::{LogonSource, Witnesses};
use serde::{Deserialize, Serialize};
use threat::entity::hash_bytes;
use threat::entropy::mix64;
use threat::event::{Authentication, Dns, Flow, Outcome, Process};
use threat::{Body, Event, EventBatch, SourceId};

/// Capacity of each table: one hour of destinations, accounts or logon sources at a large site. At
/// about 250 bytes per entry, those three take 50 MB.
const REMEMBERED: usize = 65_536;

/// Arbitrary prevalence key for the set of all hosts that start programs.
const ANY_PROGRAM: u64 = 0x70_726f_6772_616d;

/// The key of the site, which has one entry per timeline.
const SITE: u64 = 0;

const DESTINATIONS: Timelines<Destination> =
    Timelines { time: |it| it.sources.started_at(), skew: WINDOW_SKEW };
const ACCOUNTS: Timelines<Account> = Timelines { time: Account::started_at, skew: WINDOW_SKEW };
const LOGON_SOURCES: Timelines<LogonSource> =
    Timelines { time: |it| it.failures.started_at(), skew: WINDOW_SKEW };

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Destination {
    sources: Halves<Distinct<4>>,
    failed: Halves<Distinct<4>>,
    failed_logons: Halves<Distinct<4>>,
}

/// The cross-shard features of one event.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Around {
    /// Whether the event ended over a minute before the newest event from its sending host started.
    pub late: bool,
    /// The tenant that the state created by this event is charged to.
    pub tenant: u8,
    /// The `dst.*`, `auth.*` and population fields. All others are 0.
    pub window: WindowValues,
}

/// The node-wide feature state, shared by all shards.
pub struct Surroundings {
    destinations: StateTable<Destination>,
    accounts: StateTable<Account>,
    habits: StateTable<Habits>,
    novelty: Novelty,
    /// Mask of the entity groups that changed `novelty` since the last checkpoint.
    novelty_groups: u64,
    logon_sources: StateTable<LogonSource>,
    witnesses: StateTable<Witnesses>,
    sites: StateTable<Site>,
    /// Keyed by domain, external host or program.
    followings: StateTable<Following>,
    /// Keyed by internal host.
    standings: StateTable<Standing>,
    lateness: Lateness,
    /// The tenant that the tables charge new entries to.
    tenant: u8,
}

impl Default for Surroundings {
    fn default() -> Self {
        Self {
            destinations: StateTable::new(REMEMBERED),
            accounts: StateTable::new(REMEMBERED),
            habits: StateTable::new(REMEMBERED),
            novelty: Novelty::default(),
            novelty_groups: 0,
            logon_sources: StateTable::new(REMEMBERED),
            witnesses: StateTable::new(REMEMBERED),
            sites: StateTable::new(TIMELINES),
            followings: StateTable::new(REMEMBERED),
            standings: StateTable::new(REMEMBERED),
            lateness: Lateness::default(),
            tenant: 0,
        }
    }
}

/// Returns the tenant of an event: a hash of its source, its class, and whether it comes from
/// inside. Forged external addresses then compete with each other, not with the site's hosts.
fn tenant(source: SourceId, event: &Event) -> u8 {
    let inside = event.src.as_ref().is_none_or(|src| src.host.is_internal());
    let log = mix64(u64::from(source.0)).wrapping_add(event.class() as u64);
    (log << 1) as u8 | u8::from(inside)
}

impl Surroundings {
    /// Processes a batch in event order and returns one context per event.
    pub fn observe(&mut self, batch: &EventBatch) -> Vec<Around> {
        batch.events.iter().map(|event| self.event(batch.source, event)).collect()
    }

    fn event(&mut self, source: SourceId, event: &Event) -> Around {
        let (late, tenant) = (self.lateness.is_late(source, event), tenant(source, event));
        if std::mem::replace(&mut self.tenant, tenant) != tenant {
            self.tables().into_iter().for_each(|table| table.set_tenant(tenant));
        }
        let mut window = WindowValues::default();
        let by = group(event.entity_id());
        self.destination(event, by, &mut window);
        if let Body::Authentication(auth) = &event.body {
            self.account(event, auth, by, late, &mut window);
            self.logon_source(source, event, auth, by, &mut window);
        }
        self.company(event, by, &mut window);
        if let Some(process) = event.process() {
            self.program(event, &process, by, &mut window);
        }
        Around { late, tenant, window }
    }

    fn tables(&mut self) -> [&mut dyn Table; 7] {
        [
            &mut self.destinations,
            &mut self.accounts,
            &mut self.habits,
            &mut self.logon_sources,
            &mut self.witnesses,
            &mut self.followings,
            &mut self.standings,
        ]
    }

    /// Returns the state that the node-wide tables have discarded since the last call.
    pub fn take_losses(&mut self) -> TableLosses {
        self.tables().into_iter().map(Table::take_losses).sum()
    }

    fn standing(&mut self, host: u64, by: u64, event: &Event) -> &mut Standing {
        Standing::TIMELINES.touch(&mut self.standings, (host, by), event)
    }

    fn following(&mut self, key: u64, by: u64, event: &Event) -> &mut Following {
        Following::TIMELINES.touch(&mut self.followings, (key, by), event)
    }

    /// Returns the site at the time of `event`, after adding `host` to it.
    fn site(&mut self, host: Option<u64>, by: u64, event: &Event) -> Site {
        let Some(host) = host else {
            return Site::TIMELINES.get(&mut self.sites, SITE, event).copied().unwrap_or_default();
        };
        let site = Site::TIMELINES.touch(&mut self.sites, (SITE, by), event);
        site.add(host, event.time);
        *site
    }

    /// Updates the population statistics and sets the fields that compare a host with its baseline.
    fn company(&mut self, event: &Event, by: u64, window: &mut WindowValues) {
        let (Some(src), Some(dst)) = (&event.src, &event.dst) else { return };
        let from = src.host.hash64();
        // Some sites use public addresses internally, which their sensor marks as local.
        let ours = match &event.body {
            Body::Flow(flow) => src.host.is_internal() || flow.local_orig == Some(true),
            _ => src.host.is_internal() || self.standings.holds(from),
        };
        match &event.body {
            Body::Flow(flow) => {
                let inside = dst.host.is_internal() || flow.local_resp == Some(true);
                // A closed port does not make the host a server.
                if inside && !flow.state.failed() && flow.received().unwrap_or(0) > 0 {
                    self.standing(dst.host.hash64(), by, event).serve(from, ours, dst, event.time);
                }
                if ours {
                    self.flow(event, flow, (from, inside), by, window);
                }
            }
            Body::Dns(dns) if ours => self.question(event, dns, from, by, window),
            _ => {}
        }
        let standing = Standing::TIMELINES.get(&mut self.standings, from, event);
        let Some(standing) = standing.filter(|_| ours) else { return };
        window.set(W::SrcRole, f32::from(standing.role() as u8));
        window.set(W::SrcUsualFailures, f32::from(u8::from(standing.fails_as_usual())));
    }

    /// Records a process start and sets its novelty and prevalence.
    fn program(&mut self, event: &Event, process: &Process, by: u64, window: &mut WindowValues) {
        let (host, program) = (event.entity_id().0, processes::program(process));
        let new = self.standing(host, by, event).start(program, event.time);
        window.set(W::ProcessNewOnHost, f32::from(u8::from(new)));
        let all = self.following(ANY_PROGRAM, by, event);
        all.add(host, event.time);
        let all = all.followers();
        let following = self.following(mix64(program ^ ANY_PROGRAM), by, event);
        following.add(host, event.time);
        window.set(W::ProcessFollowers, following.share_of(all));
    }

    /// Records a connection from an internal host.
    fn flow(
        &mut self,
        event: &Event,
        flow: &Flow,
        (from, inside): (u64, bool),
        by: u64,
        window: &mut WindowValues,
    ) {
        let Some(dst) = &event.dst else { return };
        let to = dst.host.hash64();
        let site = self.site((flow.received().unwrap_or(0) > 0).then_some(from), by, event);
        if !inside {
            let following = self.following(to, by, event);
            following.add(from, event.time);
            window.set(W::DstFollowers, following.share(&site));
        }
        self.standing(from, by, event).reach(to, inside, flow, event.time, &site);
    }

    /// Records a DNS query from an internal host.
    fn question(
        &mut self,
        event: &Event,
        dns: &Dns,
        from: u64,
        by: u64,
        window: &mut WindowValues,
    ) {
        let Some(query) = &dns.query else { return };
        let site = self.site(Some(from), by, event);
        let following = self.following(mix64(hash_bytes(rows::zone(query).as_bytes())), by, event);
        window.set(W::DnsRelayed, f32::from(u8::from(following.relays(from, event.time))));
        following.add(from, event.time);
        if let Some(server) = &event.dst {
            following.ask(server.host.hash64(), event.time);
        }
        window.set(W::DnsFollowers, following.share(&site));
    }

    /// Clears the state of `source`, whose ID is being reused.
    pub fn forget(&mut self, source: SourceId) {
        self.lateness.forget(source);
    }

    /// Returns the number of late events from `source`.
    pub fn late(&self, source: SourceId) -> u64 {
        self.lateness.count(source)
    }

    fn destination(&mut self, event: &Event, by: u64, window: &mut WindowValues) {
        let (Some(dst), Some(src)) = (&event.dst, &event.src) else { return };
        let state = DESTINATIONS.touch(&mut self.destinations, (dst.host.hash64(), by), event);
        let source = src.host.hash64();
        state.sources.turn(event.time, TEN_MINUTES);
        state.sources.now.add(source);
        state.failed.turn(event.time, TEN_MINUTES);
        state.failed_logons.turn(event.time, TEN_MINUTES);
        match &event.body {
            Body::Flow(flow) if flow.state.failed() => {
                state.failed.now.add(source);
            }
            Body::Authentication(auth) if auth.outcome == Outcome::Failure => {
                state.failed_logons.now.add(source);
            }
            _ => {}
        }
        window.set(W::DstSources10m, state.sources.estimate());
        window.set(W::DstFailedSources10m, state.failed.estimate());
        window.set(W::AuthFailedSourcesDst10m, state.failed_logons.estimate());
    }

    fn account(
        &mut self,
        event: &Event,
        auth: &Authentication,
        by: u64,
        late: bool,
        window: &mut WindowValues,
    ) {
        let Some(user) = &event.user else { return };
        let key = hash_bytes(user.as_bytes());
        ACCOUNTS.touch(&mut self.accounts, (key, by), event).count(event, auth, window);
        // All timelines share one profile, because every usual host would look new to an empty one.
        let state = self.accounts.touch_by(key, by);
        state.observe(event, auth, late, &mut self.novelty, window);
        self.novelty_groups |= by;
        let mut row = rows::Row::default();
        rows::identity(event, auth, &mut row);
        if let [account @ 1..=u64::MAX, ref values @ ..] = row.categories[..] {
            let calm = RiskLevel::of(state.risk(event.time)) == RiskLevel::Low;
            let teaches = calm && !late && auth.outcome == Outcome::Success;
            let habits = self.habits.touch_by(account, by).observe(values, event.time, teaches);
            window.set(W::AuthHabits, f32::from(habits));
        }
    }

    fn logon_source(
        &mut self,
        log: SourceId,
        event: &Event,
        auth: &Authentication,
        by: u64,
        window: &mut WindowValues,
    ) {
        let Some(src) = &event.src else { return };
        let from = src.host.hash64();
        let key = LOGON_SOURCES.select(&mut self.logon_sources, (mix64(from), by), event);
        let state = self.logon_sources.touch_by(key, by);
        state.observe(event);
        if auth.outcome == Outcome::Failure {
            state.fail(self.witnesses.touch_by(key, by), log, event, auth);
        }
        let failures = state.failures.total();
        window.set(W::AuthFailuresSrc10m, failures);
        window.set(W::AuthFailuresSrc1h, state.failures_long());
        window.set(W::AuthUsersSrc10m, state.users.estimate());
        let ours = src.host.is_internal() || self.standings.holds(from);
        if auth.outcome == Outcome::Success && ours {
            let account = event.user.as_ref().map(|user| hash_bytes(user.as_bytes()));
            let to = event.dst.as_ref().map(|dst| dst.host.hash64());
            // Without a network sensor, hosts are discovered through logons.
            let site = self.site(to, by, event);
            self.standing(from, by, event).log_on(account, to, event.time, &site);
        }
        if let Some(standing) = Standing::TIMELINES.get(&mut self.standings, from, event) {
            window.set(W::AuthSuccessRatioSrc10m, standing.succeeding(failures));
        }
        if auth.outcome == Outcome::Success {
            // On a shared machine, other users' failures do not count against this account.
            let own = window.get(W::AuthFailuresUser10m);
            let counted = if event.user.is_some() { failures.min(own) } else { failures };
            window.set(W::AuthSuccessesAfterFailures, counted);
        }
    }
}
