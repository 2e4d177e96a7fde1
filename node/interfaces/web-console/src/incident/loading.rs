//! Loads the evidence and the history of incidents, so that a slow node does not hold up a page.
//!
//! Each load runs in its own task. A page waits for it only briefly, and a later live update shows
//! the result. *Explanations* are the models' reasons for a finding's examples, and *steps* are the
//! events in the attack's picture and story.

use crate::Console;
use crate::finding_cache::FindingSnapshot;
use admin::Gathered;
use admin::incident_timeline::AttackSteps;
use api::ApiState;
use cluster::replication::ReplicatedFinding;
use domain::timeline::Step;
use domain::{Example, FindingId, lock};
use erasure::Erasures;
use incident_service::SettledKey;
use incidents::{HistoryItem, IncidentId};
use pipeline::explanation::{ExplainOptions, ExplainedVerdict};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// The size of each cache, which covers the incidents that a team has open.
const MAX_ENTRIES: usize = 512;

/// The size of the cache of settled findings, whose entries take megabytes.
const MAX_SETTLED_ENTRIES: usize = 8;

/// The time that a page waits for a value that it can do without.
const SHORT_WAIT: Duration = Duration::from_millis(100);

/// The time that a page waits for a value that it has never had.
const LONG_WAIT: Duration = Duration::from_secs(5);

/// The minimum time before the examples of a growing finding are fetched again.
const EXAMPLES_INTERVAL: Duration = Duration::from_secs(2);

/// The same for explanations. Explaining one verdict takes about 1,000 model evaluations.
const EXPLANATION_INTERVAL: Duration = Duration::from_secs(20);

/// The same for settled findings. A search of them reads the disk for seconds.
const SETTLED_INTERVAL: Duration = Duration::from_secs(60);

/// A value, or the reason why it could not be loaded.
pub type Loaded<T> = Result<Arc<T>, String>;

/// A finding's examples, and the nodes that did not respond.
pub type Examples = Gathered<Vec<Example>, Vec<String>>;

struct Entry<T> {
    started: Duration,
    version: u64,
    /// Holds the previous value, or `None`, until the load ends.
    value: watch::Receiver<Option<Loaded<T>>>,
}

/// When a cached value is loaded again.
struct Policy<T> {
    /// A counter that changes with the underlying data, such as a finding's number of events.
    version: u64,
    /// An incomplete value is loaded again even if its version is current.
    is_complete: fn(&T) -> bool,
    /// The least time between the starts of two loads.
    min_interval: Duration,
    /// The time to wait if there is no previous value to show.
    first_wait: Duration,
}

/// A cache that serves the previous value while it loads the next.
struct Cache<K, T, const SIZE: usize = MAX_ENTRIES>(Mutex<BTreeMap<K, Entry<T>>>);

impl<K, T, const SIZE: usize> Default for Cache<K, T, SIZE> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord + Copy, T: Send + Sync + 'static, const SIZE: usize> Cache<K, T, SIZE> {
    /// Returns a key's value. If a load outlasts the wait, that is the previous value, or else an
    /// error.
    async fn get(
        &self,
        key: K,
        now: Duration,
        policy: Policy<T>,
        load: impl Future<Output = Result<T, admin::Error>> + Send + 'static,
    ) -> Loaded<T> {
        let mut value = self.subscribe(key, now, &policy, load);

        let wait = if value.borrow().is_some() { SHORT_WAIT } else { policy.first_wait };
        let _is_loaded = timeout(wait, value.changed()).await.is_ok();
        let value = value.borrow().clone();
        value.unwrap_or_else(|| Err("This is still loading.".into()))
    }

    /// Returns the receiver of a key's value, and starts `load` unless that value is current.
    fn subscribe(
        &self,
        key: K,
        now: Duration,
        policy: &Policy<T>,
        load: impl Future<Output = Result<T, admin::Error>> + Send + 'static,
    ) -> watch::Receiver<Option<Loaded<T>>> {
        let mut entries = lock(&self.0);
        let previous = entries.get(&key).and_then(|entry| entry.value.borrow().clone());
        let is_complete = matches!(&previous, Some(Ok(value)) if (policy.is_complete)(value));
        if let Some(entry) = entries.get(&key) {
            // `has_changed` fails once the sender is dropped, which the loading task holds.
            let is_loading = entry.value.has_changed().is_ok();
            let is_recent = now < entry.started + policy.min_interval;
            if is_loading || is_recent || (is_complete && entry.version == policy.version) {
                return entry.value.clone();
            }
        }

        let (sender, value) = watch::channel(previous);
        platform::task::spawn(async move {
            let loaded = load.await.map(Arc::new).map_err(|error| error.to_string());
            sender.send_replace(Some(loaded));
        });

        if entries.len() >= SIZE
            && let Some((&oldest, _)) = entries.iter().min_by_key(|(_, entry)| entry.started)
        {
            entries.remove(&oldest);
        }
        let entry = Entry { started: now, version: policy.version, value: value.clone() };
        entries.insert(key, entry);
        value
    }
}

/// The cached evidence and histories.
#[derive(Default)]
pub struct IncidentCache {
    examples: Cache<FindingId, Examples>,
    explanations: Cache<FindingId, Vec<ExplainedVerdict>>,
    steps: Cache<IncidentId, AttackSteps>,
    /// The key includes the generation of the finding cache, which rises with each action of a
    /// user. A history from before that action is therefore never shown.
    histories: Cache<(IncidentId, u64), Vec<HistoryItem>>,
    /// Snapshots of settled findings, by a hash of what selects them and by the generation.
    settled: Cache<(u64, u64), FindingSnapshot, MAX_SETTLED_ENTRIES>,
}

impl IncidentCache {
    pub fn clear(&self) {
        let Self { examples, explanations, steps, histories, settled } = self;
        lock(&examples.0).clear();
        lock(&explanations.0).clear();
        lock(&steps.0).clear();
        lock(&histories.0).clear();
        lock(&settled.0).clear();
    }
}

/// Returns the texts of a step that may name a person.
fn texts(step: &Step) -> impl Iterator<Item = &str> {
    let action = step.trace.iter().flat_map(|trace| trace.texts());
    step.parties.names().into_iter().chain([&*step.summary, &*step.record]).chain(action)
}

/// Returns the filter for what other nodes supply. One that lags behind still has erased events,
/// which the cache would keep long after that node has deleted them.
fn erasures(api: &ApiState) -> Result<Erasures, admin::Error> {
    let filter = api.control.read(|log| log.privacy().filter());
    filter.map_err(|_| admin::Error::Unexpected("the node is shutting down".into()))
}

impl Console {
    fn shared_api(&self) -> Arc<ApiState> {
        Arc::clone(&self.api)
    }

    async fn settled(
        &self,
        selector: &str,
        load: impl Future<Output = Result<FindingSnapshot, admin::Error>> + Send + 'static,
    ) -> Loaded<FindingSnapshot> {
        let key = (domain::entity::hash_bytes(selector.as_bytes()), self.findings.generation());
        let policy = Policy {
            version: 0,
            is_complete: |_| false,
            min_interval: SETTLED_INTERVAL,
            first_wait: LONG_WAIT,
        };
        self.incidents.settled.get(key, self.now(), policy, load).await
    }

    pub(super) async fn settled_incident(&self, key: SettledKey) -> Loaded<FindingSnapshot> {
        let api = self.shared_api();
        let load = async move { FindingSnapshot::of_settled_incident(&api, key).await };
        self.settled(&format!("{key:?}"), load).await
    }

    pub(crate) async fn settled_findings(
        &self,
        query: admin::query::Query,
    ) -> Loaded<FindingSnapshot> {
        let api = self.shared_api();
        let selector = format!("search {}", query.source().unwrap_or_default().0);
        let load = async move { FindingSnapshot::of_settled_findings(&api, &query).await };
        self.settled(&selector, load).await
    }

    pub(crate) async fn examples(&self, record: &ReplicatedFinding) -> Loaded<Examples> {
        let api = self.shared_api();
        let id = record.id;
        let policy = Policy::<Examples> {
            version: record.verdicts(),
            is_complete: |examples| !examples.found.is_empty() && examples.missing.is_empty(),
            min_interval: EXAMPLES_INTERVAL,
            first_wait: LONG_WAIT,
        };
        let load = async move {
            let mut examples = api.findings().examples(id).await?;
            let erasures = erasures(&api)?;
            examples.found.retain(|example| !erasures.covers_example(example));
            Ok(examples)
        };
        self.incidents.examples.get(id, self.now(), policy, load).await
    }

    pub(super) async fn attack_steps(
        &self,
        id: IncidentId,
        findings: &[&ReplicatedFinding],
        list_version: u64,
    ) -> Loaded<AttackSteps> {
        let policy = Policy::<AttackSteps> {
            // It changes with the findings and with the investigation.
            version: list_version,
            is_complete: |AttackSteps { steps, missing, .. }| {
                // Related events join a confirmed activity without changing the version.
                let mut traces = steps.iter().filter_map(|step| step.trace.as_ref());
                !steps.is_empty() && missing.is_empty() && !traces.any(|trace| trace.is_confirmed)
            },
            min_interval: EXAMPLES_INTERVAL,
            first_wait: LONG_WAIT,
        };
        let api = self.shared_api();
        let ids: Vec<FindingId> = findings.iter().map(|finding| finding.id).collect();
        let load = async move {
            let mut attack = api.findings().attack_steps(id, &ids).await?;
            let erasures = erasures(&api)?;
            attack.steps.retain(|step| !erasures.covers(texts(step), step.time));
            let kept = attack.investigation.as_ref().and_then(|own| own.without_erased(&erasures));
            attack.investigation = kept.map(Into::into).or(attack.investigation);
            Ok(attack)
        };
        self.incidents.steps.get(id, self.now(), policy, load).await
    }

    pub(super) async fn explanations(
        &self,
        record: &ReplicatedFinding,
    ) -> Loaded<Vec<ExplainedVerdict>> {
        let api = self.shared_api();
        let id = record.id;
        let policy = Policy::<Vec<_>> {
            version: record.verdicts(),
            is_complete: |all| !all.is_empty(),
            min_interval: EXPLANATION_INTERVAL,
            first_wait: SHORT_WAIT,
        };
        let options = ExplainOptions::default();
        let load = async move {
            let mut explained = api.findings().explain(id, &options).await?.found;
            let erasures = erasures(&api)?;
            explained.retain(|verdict| !erasures.covers_example(&verdict.example));
            Ok(explained)
        };
        self.incidents.explanations.get(id, self.now(), policy, load).await
    }

    /// Returns an incident's history as of `version` of the list of incidents.
    pub(super) async fn incident_history(
        &self,
        id: IncidentId,
        version: u64,
    ) -> Loaded<Vec<HistoryItem>> {
        let api = self.shared_api();
        let key = (id, self.findings.generation());
        let policy = Policy {
            version,
            is_complete: |_| true,
            min_interval: Duration::ZERO,
            first_wait: LONG_WAIT,
        };
        let load = async move { api.findings().incident_history(id).await };
        self.incidents.histories.get(key, self.now(), policy, load).await
    }
}
