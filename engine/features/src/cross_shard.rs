//! State that no single shard can see, such as the sources that contact a destination or an
//! account's activity from many sources. Each node has one instance for all of its sites, updated
//! before events are dispatched to shards, so its values do not depend on the shard count.
//!
//! This module also determines which events are late.
//!
//! Throughout, `owner` is the checkpoint group of the event's entity as a one-bit mask, which is
//! recorded with each entry that the event changes. The *prevalence* of a server or program is the
//! share of the site's hosts that use it.
//!
//! Some tables hold several kinds of entries, whose keys are kept apart by *salts*.
//!
//! A *checkpoint group* is one of the fixed partitions of entities in which state is saved. `touch`
//! returns the entry that an event counts in, which it creates if necessary and marks as changed.
//! The `*Followers` fields hold prevalences.

mod attempts;
mod checkpoint;
pub(crate) mod floods;
mod gateways;
mod ipv6_probes;
mod known_values;
mod lateness;
mod later_logons;
mod logon_history;
mod logon_windows;
mod logons;
pub(crate) mod principals;
mod sharing;
mod web_scripts;
mod workload_keys;

use crate::account::{AccountState, SiteNovelty};
use crate::domain_logon::DomainLogon;
use crate::first_seen::Owner;
use crate::habits::Habits;
use crate::networks::InternalNetworks;
use crate::population::{HostProfile, Prevalence, SiteHosts};
use crate::rows::{self, processes};
use crate::sketch::{DistinctSketch, RotatingWindow};
use crate::source_state::TEN_MINUTES;
use crate::state::group_bit;
use crate::table::{Hour, StateTable, Table, TableLosses};
use crate::timelines::{TIMELINES, Timelines, WINDOW_SKEW};
use crate::window_fields::{WindowField, WindowValues};
pub(crate) use attempts::{Attempts, REPORT_FIELDS};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{AuthOutcome, Authentication, Dns, Flow, Process, Value};
use domain::{Body, Endpoint, Event, EventBatch, MemoryBudget, SiteId, SourceId};
use floods::{FloodMeter, WatchedNetwork};
use known_values::{EntityValues, KnownValues, MAX_LISTS};
pub(crate) use lateness::HOST_FIELDS;
use lateness::LatenessTracker;
pub(crate) use logon_history::LogonHistory;
pub(crate) use logons::{FailureReports, LogonSource, network_hash};
use principals::{MAX_PRINCIPALS, PrincipalProfile, PrincipalWindows};
use serde::{Deserialize, Serialize};
pub use sharing::{Freshness, news_keys};
use web_scripts::{WebClient, WebScript};
use workload_keys::WorkloadKey;

/// Capacity of each table: one hour of destinations, accounts or logon sources at a large site. At
/// about 250 bytes per entry, those three take 50 MB.
const TABLE_CAPACITY: usize = 65_536;

/// Sites with state on one node, including former ones: every number that a site can have.
const MAX_SITES: usize = 1_024;

/// Arbitrary prevalence key for the set of all hosts that start programs.
const ANY_PROGRAM: u64 = 0x70_726f_6772_616d;

/// Arbitrary salt that separates the prevalence of server names from that of queried domains.
const SERVER_NAME: u64 = 0x6e61_6d65;

/// Arbitrary salt for the entry with a destination's sources that failed and then logged on.
const RECOVERED: u64 = 0x7265_636f;

/// The key of the site, which has one entry per timeline.
const SITE: u64 = 0;

/// The key of the site's hosts as logons show them. They have names there and addresses in network
/// logs, so one set would count each host twice.
const LOGON_SITE: u64 = 0x6c6f_676f_6e73;

const DESTINATIONS: Timelines<DestinationState> =
    Timelines { time: |destination| destination.sources.started_at(), skew: WINDOW_SKEW };

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct DestinationState {
    sources: RotatingWindow<DistinctSketch<4>>,
    failed: RotatingWindow<DistinctSketch<4>>,
    failed_logons: RotatingWindow<DistinctSketch<4>>,
}

/// The place where an event of a divided site gets its verdict.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Analysis {
    Here,
    Elsewhere,
}

/// The cross-shard features of one event.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct EventContext {
    /// Whether the event ended over a minute before the newest event from its sending host started.
    pub late: bool,
    /// The cohort that the state created by this event is charged to.
    pub cohort: u8,
    /// The `dst.*`, `auth.*`, `api.*` and population fields, and the probes of an IPv6 network.
    pub window: WindowValues,
}

/// The node-wide feature state, shared by all shards.
pub struct CrossShardState {
    destinations: StateTable<DestinationState>,
    accounts: StateTable<AccountState>,
    habits: StateTable<Habits>,
    novelty: StateTable<SiteNovelty>,
    logon_sources: StateTable<LogonSource>,
    failure_reports: StateTable<FailureReports>,
    attempts: StateTable<Attempts>,
    logon_histories: StateTable<LogonHistory>,
    /// Keyed by source and account. Deliveries are reordered within minutes, so this is not saved.
    first_logons: StateTable<later_logons::FirstLogon>,
    /// Only the retry of a request reads these, so they are not saved either.
    copied_logons: StateTable<sharing::CopiedLogon>,
    principals: StateTable<PrincipalProfile>,
    principal_windows: StateTable<PrincipalWindows>,
    workload_keys: StateTable<WorkloadKey>,
    web_scripts: StateTable<WebScript>,
    web_clients: StateTable<WebClient>,
    sites: StateTable<SiteHosts>,
    /// Keyed by domain, external host or program.
    prevalences: StateTable<Prevalence>,
    /// Keyed by internal host.
    host_profiles: StateTable<HostProfile>,
    /// Keyed by vector and target.
    flood_meters: StateTable<FloodMeter>,
    watched_networks: StateTable<WatchedNetwork>,
    entity_values: StateTable<EntityValues>,
    site_values: StateTable<KnownValues>,
    /// Whether to fill `entity_values` and `site_values`, which cluster members that run an older
    /// release cannot restore.
    pub tracks_known_values: bool,
    /// The known values that full lists have evicted since the losses were last taken.
    evicted_values: u64,
    lateness: LatenessTracker,
    /// The cohort that the tables charge new entries to.
    cohort: u8,
    /// The hour that the tables are set to.
    hour: Option<Hour>,
}

impl Default for CrossShardState {
    fn default() -> Self {
        Self::within(MemoryBudget::default())
    }
}

impl CrossShardState {
    /// Creates empty tables whose capacities are scaled to the memory budget.
    pub fn within(memory: MemoryBudget) -> Self {
        let capacity = memory.scale(TABLE_CAPACITY);
        let principals = memory.scale(MAX_PRINCIPALS);

        Self {
            destinations: StateTable::new(capacity),
            accounts: StateTable::new(capacity),
            habits: StateTable::for_history(capacity),
            novelty: StateTable::new(MAX_SITES),
            logon_sources: StateTable::new(capacity),
            failure_reports: StateTable::new(capacity),
            attempts: StateTable::new(capacity),
            logon_histories: StateTable::new(capacity),
            first_logons: StateTable::new(capacity),
            copied_logons: StateTable::new(memory.scale(sharing::MAX_COPIED_LOGONS)),
            principals: StateTable::for_history(principals),
            principal_windows: StateTable::new(principals),
            workload_keys: StateTable::new(capacity),
            web_scripts: StateTable::new(capacity),
            web_clients: StateTable::new(capacity),
            sites: StateTable::new(2 * MAX_SITES * TIMELINES),
            prevalences: StateTable::new(capacity),
            host_profiles: StateTable::for_history(capacity),
            flood_meters: StateTable::new(capacity),
            watched_networks: StateTable::new(capacity),
            entity_values: StateTable::for_history(memory.scale(MAX_LISTS)),
            site_values: StateTable::for_history(memory.scale(MAX_LISTS)),
            tracks_known_values: true,
            evicted_values: 0,
            lateness: LatenessTracker::default(),
            cohort: 0,
            hour: None,
        }
    }
}

/// Returns the prevalence key of a whole name that hosts look up.
fn lookup_key(name: &str) -> u64 {
    mix64(hash_bytes(name.as_bytes()) ^ SERVER_NAME ^ ANY_PROGRAM)
}

/// Returns the cohort of an event: a hash of its source, its class, and whether it comes from
/// inside. Forged external addresses then compete with each other, not with the site's hosts.
fn cohort(source: SourceId, event: &Event) -> u8 {
    let inside = event.src.is_none() || event.is_src_internal();
    let log = mix64(u64::from(source.0)).wrapping_add(event.class() as u64);
    (log << 1) as u8 | u8::from(inside)
}

impl CrossShardState {
    /// Processes a batch in event order and returns one context per event.
    pub fn observe(&mut self, batch: &EventBatch) -> Vec<EventContext> {
        let mut contexts = Vec::new();
        self.observe_into(batch, &mut contexts);
        contexts
    }

    /// Like [`Self::observe`], but appends to `contexts`.
    pub fn observe_into(&mut self, batch: &EventBatch, contexts: &mut Vec<EventContext>) {
        self.select_site(batch.site);
        let first = contexts.len();
        contexts.resize_with(first + batch.events.len(), EventContext::default);
        for (event, context) in batch.events.iter().zip(&mut contexts[first..]) {
            self.fill_context(batch.source, event, context);
        }
    }

    /// Marks the public addresses that are internal: those in `networks`, and those that a sensor
    /// has marked in earlier flows, because it does not mark its other logs.
    pub fn mark_internal(&self, batch: &mut EventBatch, networks: &InternalNetworks) {
        for event in &mut batch.events {
            let is_flow = matches!(event.body, Body::Flow(_));
            let is_local = |Endpoint { host, .. }: &Endpoint| {
                // Only internal hosts have profiles.
                let is_known = || self.host_profiles.contains_at(batch.site, host.hash64());
                matches!(host, domain::Host::Ip(_))
                    && !host.is_internal()
                    && (networks.contains(host) || !is_flow && is_known())
            };
            if event.src.as_ref().is_some_and(is_local) {
                event.mark_src_local();
            }
            if event.dst.as_ref().is_some_and(is_local) {
                event.mark_dst_local();
            }
        }
    }

    /// Makes all keys refer to the entries of `site`, because the sites share each table.
    pub(crate) fn select_site(&mut self, site: SiteId) {
        for table in self.tables() {
            table.set_site(site);
        }
        self.novelty.set_site(site);
        self.sites.set_site(site);
        self.lateness.marks.set_site(site);
        self.first_logons.set_site(site);
        self.copied_logons.set_site(site);
    }

    pub(crate) fn observe_event(&mut self, source: SourceId, event: &Event) -> EventContext {
        let mut context = EventContext::default();
        self.fill_context(source, event, &mut context);
        context
    }

    /// Counts an event in every table that concerns it, and writes the results to `context`.
    fn fill_context(&mut self, source: SourceId, event: &Event, context: &mut EventContext) {
        let late = self.lateness.is_late(source, event);
        context.late = late;
        context.cohort = cohort(source, event);
        self.select_cohort(context.cohort);
        self.select_hour(event);

        let window = &mut context.window;
        let owner = group_bit(event.entity_id());
        let mut is_failed_logon = false;
        if let Body::Authentication(auth) = &event.body {
            is_failed_logon = match self.copied_logon(source, event) {
                Some(copied) => {
                    *window = copied.window;
                    copied.is_failure
                }
                None => self.update_logon(source, event, auth, late, window),
            };
        } else if let Some(call) = event.api_call() {
            self.update_principal(event, &call, owner, window);
            self.update_workload_key(event, &call, owner, window);
        } else if let Body::Flow(flow) = &event.body {
            self.update_floods(event, flow, owner, window);
            self.update_ipv6_probes(event, flow, owner, window);
        } else if let Body::Http(http) = &event.body {
            if event.is_from_access_log() {
                self.update_web_script(event, http, owner, window);
            }
        } else if let Some(logon) = DomainLogon::of(event) {
            self.update_domain_client(event, logon, owner, window);
        }

        self.update_destination(event, is_failed_logon, owner, window);
        self.update_population(event, Analysis::Here, owner, window);

        let process = event.process();
        if let Some(process) = &process {
            self.update_process(event, process, owner, window);
        } else if event.origin.service == "sysmon"
            && let Some(name) = event.extra("QueryName").and_then(Value::as_str)
            && let Some(dst) = &event.dst
        {
            // `dst` is the host that made this lookup. `update_process` compares URLs with these.
            self.prevalence_mut(lookup_key(name), owner, event).add(dst.host.hash64(), event.time);
        }

        if let Some(entity) = Owner::of(event).filter(|_| self.tracks_known_values) {
            self.update_known_values(event, process.as_ref(), entity, owner, window);
        }
    }

    #[inline]
    fn select_cohort(&mut self, cohort: u8) {
        if std::mem::replace(&mut self.cohort, cohort) != cohort {
            for table in self.tables() {
                table.set_cohort(cohort);
            }
        }
    }

    #[inline]
    fn select_hour(&mut self, event: &Event) {
        let hour = Hour::of(event.time);
        if self.hour.replace(hour) != Some(hour) {
            for table in self.tables() {
                table.set_hour(hour);
            }
        }
    }

    /// Counts a logon for its account and its source, and returns whether it has failed.
    fn update_logon(
        &mut self,
        source: SourceId,
        event: &Event,
        auth: &Authentication,
        late: bool,
        window: &mut WindowValues,
    ) -> bool {
        let owner = group_bit(event.entity_id());
        let report = self.count_attempts(event, auth, owner);
        self.update_account(event, auth, report.failures, owner, late, window);
        self.update_logon_source(source, event, auth, report, owner, window);
        report.is_failure
    }

    /// Returns the tables that are keyed by entity. `novelty` and `sites` are left out, because
    /// they have room for every site and hold nothing about a single entity.
    fn tables(&mut self) -> [&mut dyn Table; 18] {
        [
            &mut self.destinations,
            &mut self.accounts,
            &mut self.habits,
            &mut self.logon_sources,
            &mut self.failure_reports,
            &mut self.attempts,
            &mut self.logon_histories,
            &mut self.principals,
            &mut self.principal_windows,
            &mut self.workload_keys,
            &mut self.web_scripts,
            &mut self.web_clients,
            &mut self.prevalences,
            &mut self.host_profiles,
            &mut self.flood_meters,
            &mut self.watched_networks,
            &mut self.entity_values,
            &mut self.site_values,
        ]
    }

    /// Resets the state under the selected keys, to erase a person or host.
    pub fn forget(&mut self, is_selected: &dyn Fn(u64) -> bool) {
        for table in self.tables() {
            table.forget(is_selected);
        }
    }

    /// Returns the state that the node-wide tables have discarded since the last call.
    pub fn take_losses(&mut self) -> TableLosses {
        let tables = self.tables().into_iter().map(Table::take_losses).sum();
        TableLosses { evicted_values: std::mem::take(&mut self.evicted_values), ..tables }
    }

    fn host_profile(&mut self, host: u64, owner: u64, event: &Event) -> &mut HostProfile {
        HostProfile::TIMELINES.touch(&mut self.host_profiles, host, owner, event)
    }

    fn prevalence_mut(&mut self, key: u64, owner: u64, event: &Event) -> &mut Prevalence {
        Prevalence::TIMELINES.touch(&mut self.prevalences, key, owner, event)
    }

    /// Returns the site at the time of `event`, after adding `host` to it. Without a host, it only
    /// reads, and falls back to the hosts that logons have shown.
    fn site(&mut self, host: Option<u64>, owner: u64, event: &Event) -> SiteHosts {
        let Some(host) = host else {
            let mut get = |key| SiteHosts::TIMELINES.get(&mut self.sites, key, event).copied();
            return get(SITE).or_else(|| get(LOGON_SITE)).unwrap_or_default();
        };

        let site = SiteHosts::TIMELINES.touch(&mut self.sites, SITE, owner, event);
        site.add(host, event.time);
        *site
    }

    /// Adds the destination of a logon, and returns the larger of the two views of the site.
    fn logon_site(&mut self, host: Option<u64>, owner: u64, event: &Event) -> SiteHosts {
        let by_network = self.site(None, owner, event);
        let Some(host) = host else { return by_network };

        let by_logons = SiteHosts::TIMELINES.touch(&mut self.sites, LOGON_SITE, owner, event);
        by_logons.add(host, event.time);
        if by_network.size() > by_logons.size() { by_network } else { *by_logons }
    }

    /// Updates the population statistics and sets the fields that compare a host with its baseline.
    fn update_population(
        &mut self,
        event: &Event,
        analysis: Analysis,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let (Some(src), Some(dst)) = (&event.src, &event.dst) else { return };
        let from = src.host.hash64();
        // Some sites use public addresses internally, which their sensor marks as local.
        let is_flow = matches!(event.body, Body::Flow(_));
        let is_local = event.is_src_internal() || !is_flow && self.host_profiles.contains(from);

        match &event.body {
            Body::Flow(flow) => {
                let to = dst.host.hash64();
                let inside = event.is_dst_internal();
                // A closed port does not make the host a server.
                if inside && !flow.state.is_failed() && flow.received().unwrap_or(0) > 0 {
                    self.host_profile(to, owner, event)
                        .record_client(from, is_local, dst, event.time);
                }
                if is_local {
                    let site = self.update_flow(event, flow, from, inside, owner, window);
                    // A profile also marks a public address as internal.
                    if analysis == Analysis::Here || !src.host.is_internal() {
                        let profile = self.host_profile(from, owner, event);
                        profile.record_connection(to, inside, flow, event.time, &site);
                    }
                }
            }
            Body::Dns(dns) if is_local => self.update_dns(event, dns, from, owner, window),
            Body::Http(_) | Body::Tls(_) if is_local && !event.is_from_access_log() => {
                self.update_name(event, from, owner, window)
            }
            _ => {}
        }

        let profile = HostProfile::TIMELINES.get(&mut self.host_profiles, from, event);
        let Some(profile) = profile.filter(|_| is_local) else { return };
        window.set(WindowField::SrcRole, f32::from(profile.role() as u8));
        window
            .set(WindowField::SrcUsualFailures, f32::from(u8::from(profile.has_usual_failures())));
    }

    /// Records a process start and sets its novelty and prevalence.
    fn update_process(
        &mut self,
        event: &Event,
        process: &Process,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let host = event.entity_id().0;
        let program = processes::program_hash(process);
        let new = self.host_profile(host, owner, event).record_process(program, event.time);
        window.set(WindowField::ProcessNewOnHost, f32::from(u8::from(new)));

        // The share is taken among the hosts that log process starts at all.
        let any_program = self.prevalence_mut(ANY_PROGRAM, owner, event);
        any_program.add(host, event.time);
        let host_count = any_program.host_count();
        let prevalence = self.prevalence_mut(mix64(program ^ ANY_PROGRAM), owner, event);
        prevalence.add(host, event.time);
        window.set(WindowField::ProcessFollowers, prevalence.share_of(host_count));

        // Tell rules whether the command's URLs name only the organization's own servers, or only
        // servers that several of its hosts look up.
        let Some(servers) = processes::url_servers(process.command_line) else { return };
        let is_internal = processes::own_domain(event)
            .is_some_and(|domain| servers.iter().all(|server| server.ends_with(&domain)));
        window.set(WindowField::ProcessInternalUrls, is_internal.into());

        let is_popular = servers.iter().all(|server| {
            let lookups =
                Prevalence::TIMELINES.get(&mut self.prevalences, lookup_key(server), event);
            lookups.is_some_and(|lookups| lookups.share_of(host_count) > 0.0)
        });
        window.set(WindowField::ProcessPopularUrls, is_popular.into());
    }

    /// Records a flow from the internal host `from`, and sets the prevalence of an external server.
    /// Returns the site's hosts.
    fn update_flow(
        &mut self,
        event: &Event,
        flow: &Flow,
        from: u64,
        is_dst_internal: bool,
        owner: u64,
        window: &mut WindowValues,
    ) -> SiteHosts {
        let is_answered = flow.received().unwrap_or(0) > 0;
        // Only a host that gets answers counts toward the size of the site.
        let site = self.site(is_answered.then_some(from), owner, event);

        if !is_dst_internal && let Some(dst) = &event.dst {
            let prevalence = self.prevalence_mut(dst.host.hash64(), owner, event);
            prevalence.add(from, event.time);
            window.set(WindowField::DstFollowers, prevalence.share(&site));
        }
        site
    }

    /// Sets the prevalence of a server name, and whether the request leaves the organization.
    fn update_name(&mut self, event: &Event, from: u64, owner: u64, window: &mut WindowValues) {
        use super::server_names::{is_internal, is_vendor_service, owner_zone};
        let Some(name) = event.server_name() else { return };
        // Skip internal servers. Behind a proxy, only the name tells where the server is.
        if event.is_dst_internal() && (!event.is_proxied() || is_internal(name)) {
            return;
        }

        // Behind a proxy, these requests may be all that the log has of the site's hosts.
        let site = self.site(Some(from), owner, event);
        let key = mix64(hash_bytes(owner_zone(name).as_bytes()) ^ SERVER_NAME);
        let prevalence = self.prevalence_mut(key, owner, event);
        prevalence.add(from, event.time);

        window.set(WindowField::DstFollowers, prevalence.share(&site));
        window.set(WindowField::DstExternalName, 1.0);
        window.set(WindowField::DstVendorService, f32::from(is_vendor_service(name)));
    }

    /// Sets the prevalence of a queried zone, and whether `from` only forwards the query.
    fn update_dns(
        &mut self,
        event: &Event,
        dns: &Dns,
        from: u64,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let Some(query) = &dns.query else { return };
        let site = self.site(Some(from), owner, event);

        let key = mix64(hash_bytes(rows::zone(query).as_bytes()));
        let prevalence = self.prevalence_mut(key, owner, event);
        window.set(
            WindowField::DnsRelayed,
            f32::from(u8::from(prevalence.is_forwarder(from, event.time))),
        );

        prevalence.add(from, event.time);
        if let Some(server) = &event.dst {
            prevalence.record_resolver(server.host.hash64(), event.time);
        }
        window.set(WindowField::DnsFollowers, prevalence.share(&site));
    }

    /// Clears the state of `source`, whose ID is being reused.
    pub fn reset_source(&mut self, source: SourceId) {
        self.lateness.reset_source(source);
    }

    pub fn late_count(&self, source: SourceId) -> u64 {
        self.lateness.count(source)
    }

    /// Counts a destination's sources, and those whose connections or logons failed.
    fn update_destination(
        &mut self,
        event: &Event,
        is_failed_logon: bool,
        owner: u64,
        window: &mut WindowValues,
    ) {
        let (Some(dst), Some(src)) = (&event.dst, &event.src) else { return };
        let state = DESTINATIONS.touch(&mut self.destinations, dst.host.hash64(), owner, event);
        let source = src.host.hash64();
        state.sources.record(event.time, TEN_MINUTES, source);
        state.failed.advance(event.time, TEN_MINUTES);
        state.failed_logons.advance(event.time, TEN_MINUTES);

        match &event.body {
            // A flood clears the failed sources. Otherwise the next probe would be reported as a
            // distributed scan by all of the flood's sources.
            _ if window.get(WindowField::FloodVector) > 0.0 => {
                state.failed = RotatingWindow::default()
            }
            Body::Flow(flow) if flow.is_failed() => {
                state.failed.now.add(source);
            }
            _ if is_failed_logon => {
                state.failed_logons.now.add(source);
            }
            _ => {}
        }

        window.set(WindowField::DstSources10m, state.sources.estimate());
        window.set(WindowField::DstFailedSources10m, state.failed.estimate());

        let failed = state.failed_logons;
        let mut sources = failed.estimate();
        if let Body::Authentication(auth) = &event.body
            && sources > 0.0
        {
            // A second entry holds the sources that logged on after failing, as people do.
            let key = mix64(dst.host.hash64() ^ RECOVERED);
            let recovered = DESTINATIONS.touch(&mut self.destinations, key, owner, event);
            recovered.sources.advance(event.time, TEN_MINUTES);
            let has_failed = failed.now.may_contain(source) || failed.before.may_contain(source);
            if auth.outcome == AuthOutcome::Success && has_failed {
                recovered.sources.now.add(source);
            }
            sources = (sources - recovered.sources.estimate()).max(0.0);
        }
        window.set(WindowField::AuthFailedSourcesDst10m, sources);
    }
}
