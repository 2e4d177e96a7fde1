//! A cache of all findings as the console lists them: one row per entity and class across all
//! hours, plus their incidents.
//!
//! While the console is in use, the cache holds every finding and receives each change. The
//! interval between re-sorts is proportional to the time a sort takes, so the CPU cost does not
//! grow with the number of findings. A page does not wait for a slow refresh, unless it follows
//! a user's action.
//!
//! The cache's *version* counts the notified changes. Its *generation* counts the invalidations,
//! each of which forces a refresh.

mod settled;

pub use settled::MAX_SETTLED;

use crate::Console;
use admin::{Error, assignee, label_of};
use api::{ApiState, ErasureState};
use cluster::replication::{FindingRank, ReplicatedFinding};
use coordination::findings::TriageStatus;
use domain::entity::Entity;
use domain::targets::{target_account, target_call, target_host};
use domain::terms::TermKind;
use domain::{Classification, Filings, FindingId, Host, Party, Severity, Text, Timestamp, lock};
use identity::Directory;
use incidents::{IncidentList, IncidentRecord, finding_status};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// Sorting may use one part in this many of a CPU core.
const SORT_BUDGET_DIVISOR: u32 = 30;

/// The interval between full reloads. Closed findings eventually expire without a change
/// notification.
const RELOAD_INTERVAL: Duration = Duration::from_secs(600);

/// The interval between fetches of the filings, which send no change notifications.
const FILINGS_INTERVAL: Duration = Duration::from_secs(2);

/// The minimum interval between fetches of the incidents while no finding changes.
const INCIDENTS_INTERVAL: Duration = Duration::from_millis(500);

/// The time that a page waits for a refresh before it shows the previous snapshot.
const REFRESH_TIMEOUT: Duration = Duration::from_millis(100);

/// With an older snapshot than this, a page waits for the refresh however long it takes.
const MAX_SNAPSHOT_AGE: Duration = Duration::from_secs(60);

/// The findings of each incident whose hosts and accounts are indexed, most severe first.
const MAX_INDEXED_FINDINGS: usize = 16;

/// The cache is dropped after going unused for this long.
const IDLE_TIMEOUT: Duration = Duration::from_secs(900);

/// The findings of one class for one entity.
#[derive(Clone, Debug)]
pub struct FindingRow {
    /// One finding per hour, most severe first. Never empty.
    records: Vec<Arc<ReplicatedFinding>>,
}

impl FindingRow {
    /// Returns the most severe finding.
    pub fn first(&self) -> &ReplicatedFinding {
        &self.records[0]
    }

    pub fn records(&self) -> impl Iterator<Item = &ReplicatedFinding> {
        self.records.iter().map(|record| &**record)
    }

    pub const fn len(&self) -> usize {
        self.records.len()
    }

    pub fn severity(&self) -> Severity {
        self.first().effective_severity()
    }

    pub fn verdicts(&self) -> u64 {
        self.records().map(ReplicatedFinding::verdicts).sum()
    }

    pub fn time_range(&self) -> (Timestamp, Timestamp) {
        let first = self.records().map(|record| record.first_seen).min();
        let last = self.records().map(|record| record.last_seen).max();
        (first.unwrap_or_default(), last.unwrap_or_default())
    }

    pub fn is_open(&self) -> bool {
        is_open(self.first())
    }

    pub fn label(&self) -> Option<Classification> {
        self.records().find_map(label_of)
    }
}

fn is_open(record: &ReplicatedFinding) -> bool {
    finding_status(record.triage()) != TriageStatus::Closed
}

/// Returns whether a name exists on every host, and so does not relate two incidents.
fn is_ubiquitous(name: &str) -> bool {
    let is_loopback = name.parse().is_ok_and(|address: IpAddr| address.is_loopback());
    is_loopback || name == "localhost" || !identity::is_personal_account(name)
}

/// The kind of a name in a finding. Only the kinds up to `Domain` relate incidents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NameKind {
    Account,
    Host,
    Domain,
    File,
    Process,
}

/// Returns the names that a finding involves, its own entity first. A name can occur twice.
pub fn finding_names(record: &ReplicatedFinding, filings: &Filings) -> Vec<(NameKind, String)> {
    let filing = filings.get(&record.id);
    let mut names = match &record.entity {
        Entity::Host(host) => vec![(NameKind::Host, host.to_string())],
        Entity::User(name) => vec![(NameKind::Account, name.to_string())],
        Entity::Source(_) => Vec::new(),
    };
    if let Some((_, name)) = filing.and_then(|filing| filing.host_name.as_ref()) {
        names.push((NameKind::Host, name.to_string()));
    }

    let terms = || filing.iter().flat_map(|filing| filing.terms.iter());
    for (kind, name) in terms() {
        let kind = match kind {
            TermKind::User => NameKind::Account,
            TermKind::Alias | TermKind::Peer => NameKind::Host,
            TermKind::Domain => NameKind::Domain,
            TermKind::File => NameKind::File,
            TermKind::Process => NameKind::Process,
            _ => continue,
        };
        names.push((kind, name.to_owned()));
    }

    // A target is an API call, an account, a host or a bare name. A bare name counts as a domain if
    // one of the finding's domains ends with it.
    for target in record.targets.iter().filter(|target| target_call(target).is_none()) {
        let is_parent =
            |(kind, name): (_, &str)| kind == TermKind::Domain && name.ends_with(&**target);
        names.push(match (target_account(target), target_host(target)) {
            (Some(account), _) => (NameKind::Account, account.to_owned()),
            (_, Some((host, _))) => (NameKind::Host, host.to_string()),
            _ if terms().any(is_parent) => (NameKind::Domain, target.to_string()),
            _ => (NameKind::Host, target.to_string()),
        });
    }
    names
}

/// Groups findings by entity and class, the open ones apart from the closed, keeping their order.
fn group_into_rows(sorted: &[Arc<ReplicatedFinding>]) -> Vec<FindingRow> {
    let mut rows = Vec::<FindingRow>::new();
    let mut row_by_key = HashMap::new();
    for record in sorted {
        let key = (&record.entity, record.class, is_open(record));
        let index = *row_by_key.entry(key).or_insert(rows.len());
        match rows.get_mut(index) {
            Some(row) => row.records.push(Arc::clone(record)),
            None => rows.push(FindingRow { records: vec![Arc::clone(record)] }),
        }
    }
    rows
}

/// A sorted snapshot of all findings and incidents.
#[derive(Debug, Default)]
pub struct FindingSnapshot {
    /// Most severe first.
    pub rows: Vec<FindingRow>,
    /// The row of each finding, and its position in that row.
    row_index: BTreeMap<FindingId, (usize, usize)>,
    /// All incidents with their triage state.
    pub records: Arc<IncidentList>,
    incident_index: HashMap<FindingId, usize>,
    /// The incidents that involve each host or account, by its name in lower case.
    name_index: HashMap<String, Vec<usize>>,
    directory: Directory,
    pub filings: Arc<Filings>,
    /// The total number of findings, open and closed.
    pub total: usize,
}

impl FindingSnapshot {
    fn new(
        mut all: Vec<Arc<ReplicatedFinding>>,
        records: Arc<IncidentList>,
        filings: Arc<Filings>,
    ) -> Self {
        all.sort_by_cached_key(|record| FindingRank::from_record(record));
        let total = all.len();
        let rows = group_into_rows(&all);
        let positions = rows.iter().enumerate().flat_map(|(index, row)| {
            row.records().enumerate().map(move |(position, record)| (record.id, (index, position)))
        });
        let row_index = positions.collect();

        let mut snapshot = Self { rows, row_index, filings, total, ..Self::default() };
        for (index, incident) in records.incidents.iter().enumerate() {
            snapshot.incident_index.extend(incident.findings().map(|id| (id, index)));
            let mut names = snapshot.names(incident);
            let parties = incident.summary.parties.iter().flat_map(Party::names);
            names.extend(parties.map(|name| name.to_lowercase().to_string()));
            for name in names {
                snapshot.name_index.entry(name).or_default().push(index);
            }
        }

        let parties = records.incidents.iter().flat_map(|incident| &incident.summary.parties);
        Self { directory: Directory::of_parties(parties), records, ..snapshot }
    }

    /// Returns the accounts, hosts and domains that relate an incident to others, in lower case.
    pub fn names(&self, incident: &IncidentRecord) -> BTreeSet<String> {
        let records =
            incident.findings().take(MAX_INDEXED_FINDINGS).filter_map(|id| self.record(id));
        let names = records.flat_map(|record| finding_names(record, &self.filings));
        let names = names.filter(|(kind, _)| *kind <= NameKind::Domain);
        let parties = incident.summary.parties.iter().map(|party| party.name.to_string());
        let names = names.map(|(_, name)| name).chain(parties);
        names.map(|name| name.to_lowercase()).filter(|name| !is_ubiquitous(name)).collect()
    }

    /// Returns the name that a person gave for a host, and then its other names and addresses.
    pub fn host_names(&self, name: &str) -> Vec<String> {
        let mut names = vec![name.to_lowercase()];
        if let Host::Name(identity) = self.directory.find_host(&Host::parse(name)) {
            let addresses = self.directory.addresses().filter(|(_, host)| *host == identity);
            let others = addresses.map(|(address, _)| address.to_string());
            for other in others.chain([identity.to_string()]) {
                if !names.contains(&other) {
                    names.push(other);
                }
            }
        }
        names
    }

    /// Like [`Self::host_names`], for an account.
    pub fn account_names(&self, name: &str) -> Vec<String> {
        let mut names = vec![name.to_lowercase(), self.directory.account(name, None).to_string()];
        names.dedup();
        names
    }

    /// Returns the incidents that involve any of `names`, in the order of `records`.
    pub fn incidents_naming_any(&self, names: &[String]) -> Vec<&IncidentRecord> {
        let indices = names.iter().filter_map(|name| self.name_index.get(name)).flatten();
        let indices: BTreeSet<usize> = indices.copied().collect();
        indices.into_iter().map(|index| &self.records.incidents[index]).collect()
    }

    /// Returns the incidents whose [`Self::names`] include `name`, in the order of `records`.
    pub fn incidents_naming(&self, name: &str) -> impl ExactSizeIterator<Item = &IncidentRecord> {
        let indices = self.name_index.get(name).map_or(&[][..], Vec::as_slice);
        indices.iter().map(|index| &self.records.incidents[*index])
    }

    /// Returns the incident that contains a finding, open or closed.
    pub fn incident_of(&self, id: FindingId) -> Option<&IncidentRecord> {
        self.records.incidents.get(*self.incident_index.get(&id)?)
    }

    /// Returns a finding's own assignee, or else those of its incident.
    pub fn assignees<'a>(&'a self, record: &'a ReplicatedFinding) -> &'a [Text] {
        let inherited =
            || self.incident_of(record.id).map_or(&[][..], |incident| &incident.assignees);
        assignee(record).map_or_else(inherited, std::slice::from_ref)
    }

    /// Returns the findings whose IDs begin with these hexadecimal digits.
    pub fn with_prefix(&self, digits: &str) -> Vec<FindingId> {
        let Ok(lowest) = format!("{digits:0<32}").parse::<FindingId>() else { return Vec::new() };
        let Ok(highest) = format!("{digits:f<32}").parse() else { return Vec::new() };
        self.row_index.range(lowest..=highest).map(|(id, _)| *id).collect()
    }

    pub fn record(&self, id: FindingId) -> Option<&ReplicatedFinding> {
        let &(row, position) = self.row_index.get(&id)?;
        self.rows.get(row)?.records.get(position).map(|record| &**record)
    }
}

/// The cached findings, and the changes that arrived during a reload.
#[derive(Default)]
struct CacheState {
    /// `None` before the first load, and after the cache was dropped as idle.
    all: Option<BTreeMap<FindingId, Arc<ReplicatedFinding>>>,
    /// The changes since the last sort or reload began. A reload may have read an older state of
    /// these findings, so it applies them again.
    pending: BTreeMap<FindingId, Arc<ReplicatedFinding>>,
    /// `None` until the first page has used the cache.
    last_used: Option<Duration>,
    /// The number of times that the cache was invalidated.
    generation: u64,
    /// The latest snapshot of this generation, with the time at which it was last confirmed.
    published: Option<(Duration, Arc<FindingSnapshot>)>,
}

/// A full load of the findings.
#[derive(Clone, Copy)]
struct Reload {
    at: Duration,
    /// The value of [`unnotified_changes`] at that time.
    unnotified_changes: u64,
    erasures: ErasureState,
}

impl Reload {
    /// Returns whether `next` could find changes of which this load's findings were not notified.
    fn is_outdated_by(self, next: Self) -> bool {
        next.at - self.at > RELOAD_INTERVAL
            || self.unnotified_changes != next.unnotified_changes
            || self.erasures != next.erasures
    }
}

/// Returns a counter that rises with the changes for which no notification arrives.
fn unnotified_changes(api: &ApiState) -> u64 {
    // A standalone store sends no change notifications, but every change adds an audit entry. A
    // cluster notifies of all changes except the erasure of personal data.
    match api.findings().cluster() {
        Some(_) => api.erased(),
        None => api.control.read(|log| log.audit().count()).unwrap_or_default(),
    }
}

/// The latest snapshot, and the inputs that have been fetched for the next one.
#[derive(Default)]
struct SortState {
    snapshot: Arc<FindingSnapshot>,
    /// The version that `snapshot` reflects. `None` forces a sort, as after a reload.
    version: Option<u64>,
    generation: u64,
    loaded: Option<Reload>,
    filings: Arc<Filings>,
    next_filings_fetch: Duration,
    incidents: Option<Arc<IncidentList>>,
    next_incidents_fetch: Duration,
    sorted_at: Duration,
    sort_time: Duration,
}

impl SortState {
    /// Returns the earliest time at which another sort fits the CPU budget.
    fn next_sort(&self) -> Duration {
        self.sorted_at + self.sort_time * SORT_BUDGET_DIVISOR
    }

    /// Returns whether to fetch the incidents: they follow the findings, but also change without
    /// them, as by a comment.
    fn are_incidents_due(&self, version: u64, now: Duration) -> bool {
        self.version != Some(version) || now >= self.next_incidents_fetch
    }

    /// Returns whether the snapshot lacks the fetched incidents. An unchanged list keeps its `Arc`.
    fn has_new_incidents(&self) -> bool {
        self.incidents.as_ref().is_none_or(|list| !Arc::ptr_eq(list, &self.snapshot.records))
    }

    /// Returns whether the snapshot reflects all three inputs: findings, filings and incidents.
    fn is_snapshot_current(&self, version: u64) -> bool {
        self.version == Some(version)
            && Arc::ptr_eq(&self.filings, &self.snapshot.filings)
            && !self.has_new_incidents()
    }

    /// Fetches the incidents, and schedules the next fetch by the time that this one took.
    async fn fetch_incidents(&mut self, api: &ApiState, now: Duration) -> Result<(), Error> {
        let source = api.findings();
        self.incidents = Some(source.incident_list(self.incidents.as_ref()).await?);

        let cost = api.now().saturating_sub(now);
        // Incidents are computed by grouping findings. A cluster limits that cost by itself, so
        // only a standalone run needs the CPU budget here.
        let divisor = if source.cluster().is_some() { 1 } else { SORT_BUDGET_DIVISOR };
        self.next_incidents_fetch = api.now() + INCIDENTS_INTERVAL.max(cost * divisor);
        Ok(())
    }

    /// Fetches the filings, and schedules the next fetch by the time that this one took. Unchanged
    /// filings keep their `Arc`, which avoids a sort.
    async fn fetch_filings(&mut self, api: &ApiState, now: Duration) {
        let start = api.now();
        // After an error, the previous filings still name almost all hosts correctly.
        if let Ok(filings) = api.findings().filings().await
            && filings != *self.filings
        {
            self.filings = Arc::new(filings);
        }

        let cost = api.now().saturating_sub(start);
        self.next_filings_fetch = now + FILINGS_INTERVAL.max(cost * SORT_BUDGET_DIVISOR);
    }
}

/// Caches all findings while the console is in use.
#[derive(Default)]
pub struct FindingCache {
    state: Mutex<CacheState>,
    last: tokio::sync::Mutex<SortState>,
    version: watch::Sender<u64>,
}

impl FindingCache {
    /// Applies changed findings, or drops the cache if it has been idle.
    pub fn apply_changes(&self, records: &[ReplicatedFinding], now: Duration) {
        let mut state = lock(&self.state);
        if state.last_used.is_some_and(|used| now.saturating_sub(used) > IDLE_TIMEOUT) {
            let CacheState { last_used, generation, .. } = *state;
            *state = CacheState { last_used, generation, ..CacheState::default() };
            return;
        }

        // The first use loads all findings, so no change needs to be kept before it.
        let records = if state.last_used.is_some() { records } else { &[] };
        for record in records {
            let record = Arc::new(record.clone());
            if let Some(all) = &mut state.all {
                all.insert(record.id, Arc::clone(&record));
            }
            state.pending.insert(record.id, record);
        }
        drop(state);
        self.version.send_modify(|version| *version += 1);
    }

    pub fn subscribe(&self) -> watch::Receiver<u64> {
        self.version.subscribe()
    }

    /// Makes the next snapshot show every change that has been acknowledged so far.
    pub fn invalidate(&self) {
        let mut state = lock(&self.state);
        state.generation += 1;
        state.published = None;
    }

    /// Returns the number of invalidations so far.
    pub fn generation(&self) -> u64 {
        lock(&self.state).generation
    }

    /// Updates the snapshot, and publishes it unless the cache was invalidated meanwhile.
    async fn refresh(&self, api: &ApiState) -> Result<Arc<FindingSnapshot>, Error> {
        let mut last = self.last.lock().await;
        let generation = lock(&self.state).generation;
        let result = self.update(api, &mut last, generation).await;

        let mut state = lock(&self.state);
        if state.generation == generation {
            state.published =
                result.as_ref().ok().map(|snapshot| (api.now(), Arc::clone(snapshot)));
        }
        result
    }

    /// Fetches whatever is due, and sorts a new snapshot if anything has changed.
    async fn update(
        &self,
        api: &ApiState,
        last: &mut SortState,
        generation: u64,
    ) -> Result<Arc<FindingSnapshot>, Error> {
        let now = api.now();
        let version = *self.version.borrow();
        // After a user's action, or with an empty cache, the previous snapshot will not do.
        let is_forced = last.generation != generation || self.is_unloaded();
        if !is_forced && now < last.next_sort() {
            return Ok(Arc::clone(&last.snapshot));
        }

        let reload = Reload {
            at: now,
            unnotified_changes: unnotified_changes(api),
            erasures: api.erasure_state(),
        };
        let is_reload_due = last.loaded.is_none_or(|previous| previous.is_outdated_by(reload));
        if is_forced || is_reload_due || last.are_incidents_due(version, now) {
            last.fetch_incidents(api, now).await?;
        }

        // A standalone store sends no changes, so any sign of one requires a full reload.
        let may_lack_changes =
            api.findings().cluster().is_none() && (is_forced || last.has_new_incidents());
        if is_reload_due || may_lack_changes || self.is_unloaded() {
            self.reload(api).await?;
            last.loaded = Some(reload);
            last.version = None;
        }

        if is_reload_due || now >= last.next_filings_fetch {
            last.fetch_filings(api, now).await;
        }

        last.generation = generation;
        if last.is_snapshot_current(version) {
            return Ok(Arc::clone(&last.snapshot));
        }
        self.sort(api, last, version).await
    }

    fn is_unloaded(&self) -> bool {
        lock(&self.state).all.is_none()
    }

    /// Builds the snapshot of `version` from the cached findings, and records its cost.
    async fn sort(
        &self,
        api: &ApiState,
        last: &mut SortState,
        version: u64,
    ) -> Result<Arc<FindingSnapshot>, Error> {
        let all: Vec<Arc<ReplicatedFinding>> = {
            let mut state = lock(&self.state);
            state.pending.clear();
            state.all.iter().flat_map(|all| all.values().cloned()).collect()
        };

        let start = api.now();
        let records = last.incidents.clone().unwrap_or_default();
        let filings = Arc::clone(&last.filings);
        // Sorting 100,000 findings is too slow for an async worker.
        let sort = platform::task::spawn_blocking(|| FindingSnapshot::new(all, records, filings));
        let sorted = Arc::new(sort.await.map_err(|error| Error::Unexpected(error.to_string()))?);

        last.snapshot = Arc::clone(&sorted);
        last.version = Some(version);
        last.sorted_at = api.now();
        last.sort_time = api.now().saturating_sub(start);
        Ok(sorted)
    }

    /// Reads all findings again, and applies the changes that arrived meanwhile.
    async fn reload(&self, api: &ApiState) -> Result<(), Error> {
        lock(&self.state).pending.clear();
        let read = api.findings().list_all().await?;
        let mut all: BTreeMap<FindingId, Arc<ReplicatedFinding>> =
            read.into_iter().map(|record| (record.id, Arc::new(record))).collect();

        let mut state = lock(&self.state);
        all.extend(std::mem::take(&mut state.pending));
        state.all = Some(all);
        Ok(())
    }
}

impl Console {
    pub(super) async fn finding_snapshot(&self) -> Result<Arc<FindingSnapshot>, Error> {
        // Whatever shows a finding, its events or its incident begins with a snapshot.
        self.forget_erased();

        let cache = Arc::clone(&self.findings);
        let api = Arc::clone(&self.api);
        let now = self.now();
        let previous = {
            let mut state = lock(&cache.state);
            state.last_used = Some(now);
            state.published.clone().filter(|(at, _)| now < *at + MAX_SNAPSHOT_AGE)
        };

        // The task continues after the page stops waiting for it.
        let refresh = platform::task::spawn(async move { cache.refresh(&api).await });
        let refreshed = match previous {
            Some((_, previous)) => {
                timeout(REFRESH_TIMEOUT, refresh).await.unwrap_or(Ok(Ok(previous)))
            }
            None => refresh.await,
        };
        refreshed.map_err(|error| Error::Unexpected(error.to_string()))?
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_are_kept_only_once_the_console_is_used() {
        let finding =
            incidents::manual::finding("Lost laptop", Severity::Low, Timestamp::default());
        let changes = [finding.unwrap()];
        let cache = FindingCache::default();

        cache.apply_changes(&changes, Duration::ZERO);
        assert!(lock(&cache.state).pending.is_empty());

        lock(&cache.state).last_used = Some(Duration::ZERO);
        cache.apply_changes(&changes, Duration::ZERO);
        assert_eq!(lock(&cache.state).pending.len(), 1);
    }
}
