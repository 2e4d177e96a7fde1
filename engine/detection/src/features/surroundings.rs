//! What one shard cannot see alone: who reaches for a destination, what an account does from many
//! sources. Kept once per node, updated before events are dealt out to shards, so that its values
//! do not depend on the number of shards.
//!
//! Also decides which events are late: those move no window anywhere.

mod carried;
mod logons;

use super::account::{Account, Novelty};
use super::company::{Following, Site, Standing};
use super::habits::Habits;
use super::processes;
use super::rows;
use super::sketch::{Distinct, Halves};
use super::source_state::TEN_MINUTES;
use super::state::group;
use super::table::StateTable;
use crate::rules::window_fields::{WindowField as W, WindowValues};
use crate::tally::RiskLevel;
pub(super) use logons::{LogonSource, Witnesses};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use threat::entity::hash_bytes;
use threat::entropy::mix64;
use threat::event::{Authentication, Dns, Flow, Outcome, Process};
use threat::limits::LATE_SECONDS;
use threat::{Body, Event, EventBatch, SourceId, Timestamp};

/// Destinations, accounts and sources of logons remembered: what a large site has in an hour; at
/// about 250 bytes each, 50 MB together.
const REMEMBERED: usize = 65_536;

/// The key of all hosts that start programs, among what hosts follow; any number.
const ANY_PROGRAM: u64 = 0x70_726f_6772_616d;

/// After so many late events in a row the source's clock was set back, or another capture began.
const LATE_IN_A_ROW: u32 = 64;

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct Destination {
    sources: Halves<Distinct<4>>,
    failed: Halves<Distinct<4>>,
    failed_logons: Halves<Distinct<4>>,
}

#[derive(Clone, Copy, Default)]
struct Watermark {
    /// The latest start.
    newest: Timestamp,
    late_run: u32,
    late: u64,
}

/// An event's part of the surroundings.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Around {
    /// Moves no window: over for a minute when the newest event of its source began.
    pub late: bool,
    /// `dst.*` and `auth.*` fields, and those that compare; the others are 0.
    pub window: WindowValues,
}

/// The node-wide state.
pub struct Surroundings {
    destinations: StateTable<Destination>,
    accounts: StateTable<Account>,
    /// Of accounts that logged on.
    habits: StateTable<Habits>,
    /// How often accounts do what they never did.
    novelty: Novelty,
    /// Groups of the entities that changed it since it was taken last.
    novelty_groups: u64,
    logon_sources: StateTable<LogonSource>,
    /// Of their failures.
    witnesses: StateTable<Witnesses>,
    site: Site,
    /// Groups of the entities that changed it since it was taken last.
    site_groups: u64,
    /// By domain, and by host outside.
    followings: StateTable<Following>,
    /// By host inside.
    standings: StateTable<Standing>,
    watermarks: BTreeMap<SourceId, Watermark>,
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
            site: Site::default(),
            site_groups: 0,
            followings: StateTable::new(REMEMBERED),
            standings: StateTable::new(REMEMBERED),
            watermarks: BTreeMap::new(),
        }
    }
}

impl Surroundings {
    /// Looks at a batch in event order; one answer an event.
    pub fn observe(&mut self, batch: &EventBatch) -> Vec<Around> {
        batch.events.iter().map(|event| self.event(batch.source, event)).collect()
    }

    fn event(&mut self, source: SourceId, event: &Event) -> Around {
        let late = self.is_late(source, event);
        let mut window = WindowValues::default();
        let by = group(event.entity_id());
        self.destination(event, by, late, &mut window);
        if let Body::Authentication(auth) = &event.body {
            self.account(event, auth, by, late, &mut window);
            self.logon_source(source, event, auth, by, late, &mut window);
        }
        self.company(event, by, late, &mut window);
        if let Some(process) = event.process().filter(|_| !late) {
            self.program(event, &process, by, &mut window);
        }
        Around { late, window }
    }

    /// What a host inside does, beside what it and the others usually do.
    fn company(&mut self, event: &Event, by: u64, late: bool, window: &mut WindowValues) {
        let (Some(src), Some(dst)) = (&event.src, &event.dst) else { return };
        let from = src.host.hash64();
        // Some sites have public addresses inside, which their sensor tells of connections.
        let ours = match &event.body {
            Body::Flow(flow) => src.host.is_internal() || flow.local_orig == Some(true),
            _ => src.host.is_internal() || self.standings.holds(from),
        };
        match &event.body {
            Body::Flow(flow) if !late => {
                let inside = dst.host.is_internal() || flow.local_resp == Some(true);
                // A port that is closed serves nobody.
                if inside && !flow.state.failed() && flow.received().unwrap_or(0) > 0 {
                    let server = self.standings.touch_by(dst.host.hash64(), by);
                    server.serve(from, ours, dst, event.time);
                }
                if ours {
                    self.flow(event, flow, (from, inside), by, window);
                }
            }
            Body::Dns(dns) if ours && !late => self.question(event, dns, from, by, window),
            _ => {}
        }
        let Some(standing) = self.standings.get(from).filter(|_| ours) else { return };
        window.set(W::SrcRole, f32::from(standing.role() as u8));
        window.set(W::SrcUsualFailures, f32::from(u8::from(standing.fails_as_usual())));
    }

    /// A program that a host started, beside what it and the others start.
    fn program(&mut self, event: &Event, process: &Process, by: u64, window: &mut WindowValues) {
        let (host, program) = (event.entity_id().0, processes::program(process));
        let new = self.standings.touch_by(host, by).start(program, event.time);
        window.set(W::ProcessNewOnHost, f32::from(u8::from(new)));
        let all = self.followings.touch_by(ANY_PROGRAM, by);
        all.add(host, event.time);
        let all = all.followers();
        let following = self.followings.touch_by(mix64(program ^ ANY_PROGRAM), by);
        following.add(host, event.time);
        window.set(W::ProcessFollowers, following.share_of(all));
    }

    /// A connection from inside.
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
        if flow.received().unwrap_or(0) > 0 {
            self.site.add(from, event.time);
            self.site_groups |= by;
        }
        if !inside {
            let following = self.followings.touch_by(to, by);
            following.add(from, event.time);
            window.set(W::DstFollowers, following.share(&self.site));
        }
        let standing = self.standings.touch_by(from, by);
        standing.reach(to, inside, flow, event.time, &self.site);
    }

    /// A question for a name from inside.
    fn question(
        &mut self,
        event: &Event,
        dns: &Dns,
        from: u64,
        by: u64,
        window: &mut WindowValues,
    ) {
        let Some(query) = &dns.query else { return };
        let key = mix64(hash_bytes(rows::zone(query).as_bytes()));
        let following = self.followings.touch_by(key, by);
        window.set(W::DnsRelayed, f32::from(u8::from(following.relays(from, event.time))));
        following.add(from, event.time);
        if let Some(server) = &event.dst {
            following.ask(server.host.hash64(), event.time);
        }
        self.site.add(from, event.time);
        self.site_groups |= by;
        window.set(W::DnsFollowers, following.share(&self.site));
    }

    /// Another source bears this id from now on.
    pub fn forget(&mut self, source: SourceId) {
        self.watermarks.remove(&source);
    }

    /// Events of a source that were late.
    pub fn late(&self, source: SourceId) -> u64 {
        self.watermarks.get(&source).map_or(0, |mark| mark.late)
    }

    /// A log has its connections in the order of their starts or, as Zeek writes them, of their
    /// ends. In either none was over before another began that comes earlier, however long it was.
    fn is_late(&mut self, source: SourceId, event: &Event) -> bool {
        let mark = self.watermarks.entry(source).or_default();
        if mark.newest.since(event.over()) > LATE_SECONDS && mark.late_run < LATE_IN_A_ROW {
            mark.late_run += 1;
            mark.late += 1;
            return true;
        }
        let goes_on = mark.late_run < LATE_IN_A_ROW;
        mark.newest = if goes_on { mark.newest.max(event.time) } else { event.time };
        mark.late_run = 0;
        false
    }

    fn destination(&mut self, event: &Event, by: u64, late: bool, window: &mut WindowValues) {
        let (Some(dst), Some(src)) = (&event.dst, &event.src) else { return };
        let state = self.destinations.touch_by(dst.host.hash64(), by);
        if !late {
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
        let state = self.accounts.touch_by(hash_bytes(user.as_bytes()), by);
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
        late: bool,
        window: &mut WindowValues,
    ) {
        let Some(src) = &event.src else { return };
        let key = mix64(src.host.hash64());
        let state = self.logon_sources.touch_by(key, by);
        if !late {
            state.observe(event);
            if auth.outcome == Outcome::Failure {
                let told = self.witnesses.touch_by(key, by);
                state.fail(told, log, event, auth);
            }
        }
        window.set(W::AuthFailuresSrc10m, state.failures.total());
        window.set(W::AuthFailuresSrc1h, state.failures_long());
        window.set(W::AuthUsersSrc10m, state.users.estimate());
        let from = src.host.hash64();
        let ours = src.host.is_internal() || self.standings.holds(from);
        if !late && auth.outcome == Outcome::Success && ours {
            let account = event.user.as_ref().map(|user| hash_bytes(user.as_bytes()));
            let to = event.dst.as_ref().map(|dst| dst.host.hash64());
            // Where no sensor sees connections, hosts are known by who logs on to them.
            if let Some(to) = to {
                self.site.add(to, event.time);
                self.site_groups |= by;
            }
            self.standings.touch_by(from, by).log_on(account, to, event.time, &self.site);
        }
        if let Some(standing) = self.standings.get(from) {
            window.set(W::AuthSuccessRatioSrc10m, standing.succeeding(state.failures.total()));
        }
        if auth.outcome == Outcome::Success {
            // On a machine that many use, the failures of others are not this account's.
            let own = window.get(W::AuthFailuresUser10m);
            let source = state.failures.total();
            let counted = if event.user.is_some() { source.min(own) } else { source };
            window.set(W::AuthSuccessesAfterFailures, counted);
        }
    }
}
