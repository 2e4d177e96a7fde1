//! Applies analysts' classifications of findings to the models on every node.
//!
//! A classification is replicated to all nodes, but the verdicts that the models learn from are
//! stored only where they were produced. Each node polls for classifications without a local label,
//! fetches their verdicts locally or from peers, and updates its models. The result depends neither
//! on where a finding was classified nor on which nodes were down.
//!
//! All labels are applied anew to the *base* bundle, the models as trained, whenever either
//! changes.

use crate::analytics::examples::EXAMPLES_TIMEOUT;
use crate::protocol::lane::call;
use crate::protocol::message::{DataRequest, DataResponse};
use actors::detection::models::{BundleStore, ModelHost};
use actors::losses::{Loss, Losses};
use actors::ports::ThreadMode;
use actors::service::Service;
use actors::supervise::Fatal;
use cluster::replication::{Classified, Replication};
use cluster::topology::ClusterView;
use cluster::transport::Transport;
use domain::{Example, FindingId, Label, Timestamp, lock};
use models::bundle::Bundle;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::Store;
use store::limits::MAX_LABELS;
use tokio::time::sleep;

/// The interval between polls for classifications. It is prompt enough for an analyst, and scanning
/// a million findings takes a few milliseconds.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// Findings whose verdicts are fetched per poll. A dead peer costs each of them a timeout. A poll
/// that reaches this limit and has found any is followed by the next at once.
const MAX_LOOKUPS_PER_POLL: usize = 16;

/// Polls before retrying a finding: short if a peer was unreachable, long if no node has verdicts.
const SHORT_RETRY_POLLS: u32 = 6;
const LONG_RETRY_POLLS: u32 = 720;

type Labels = BTreeMap<FindingId, Label>;

/// The polls that remain until each classification without a label is tried again.
type Retries = BTreeMap<(FindingId, Timestamp), u32>;

/// The result of one pass over the classifications.
struct SyncOutcome {
    has_changed: bool,
    has_more: bool,
}

/// The result of a search for a finding's verdicts.
enum Lookup {
    Found(Vec<Example>),
    Missing { retry_polls: u32 },
}

/// The service that applies analyst feedback to a node's models.
pub struct FeedbackService {
    /// Holds labels and verdicts.
    pub store: Arc<Store>,
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub findings: Arc<Replication>,
    pub host: ModelHost,
    /// Stores the updated bundles, so that their verdicts can be explained.
    pub bundle_store: Arc<dyn BundleStore>,
    pub threads: ThreadMode,
    pub losses: Losses,
    /// The classifications that the models reflect.
    pub applied: Mutex<ClassificationVersion>,
}

/// Changes whenever a finding's classification does, because each change has a new time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClassificationVersion {
    count: usize,
    sum_of_times: i64,
}

impl ClassificationVersion {
    fn of(classified: &[Classified]) -> Self {
        let times = classified.iter().map(|change| change.at.micros());
        Self { count: classified.len(), sum_of_times: times.fold(0, i64::wrapping_add) }
    }
}

impl FeedbackService {
    /// Returns a service that resumes from the stored labels. A store failure is fatal to the node.
    pub fn service(self: Arc<Self>) -> Service {
        Service::new("teacher", move |child| {
            let host = self.host.clone();
            child.context.directory.attach_reader(&child.path, move || {
                let id = |bundle: Arc<Bundle>| format!("{:016x}", bundle.id());
                let base = host.base().map(id);
                let used = host.current().map(id);
                BTreeMap::from([("base_bundle", base), ("bundle_with_labels", used)])
            });

            let feedback = Arc::clone(&self);
            Box::pin(async move {
                match feedback.run().await {
                    Ok(never) => match never {},
                    Err(error) => Err(Fatal(error.to_string()).into()),
                }
            })
        })
    }

    /// Returns whether the models reflect every classification that the node knows.
    pub async fn is_up_to_date(&self) -> bool {
        let current = ClassificationVersion::of(&self.findings.classified().await);
        current == *lock(&self.applied)
    }

    pub async fn run(&self) -> Result<Infallible, store::Error> {
        let store = Arc::clone(&self.store);
        let known = self.run_blocking(move || store.view()?.labels()).await?;
        let mut labels: Labels = known.into_iter().map(|label| (label.finding, label)).collect();
        self.host.set_labels(labels.values());

        let mut retries = Retries::new();
        // The ID of the base bundle to which the labels were last applied.
        let mut applied_to = None;
        // Whether the labels have changed since they were last applied.
        let mut has_changed = false;
        // Whether the last pass stopped at its limit, so that the next follows without a pause.
        let mut has_more = false;
        // The classifications of the last pass. They count as applied once no backlog remains.
        let mut synced = ClassificationVersion::default();
        loop {
            let base = self.host.base();
            let id = base.as_ref().map(|bundle| bundle.id());
            // Wait until the backlog is fetched, and then apply all labels at once.
            if applied_to != id || (has_changed && !has_more) {
                self.apply_labels(base, &labels).await;
                applied_to = id;
                has_changed = false;
            }

            if !has_more {
                *lock(&self.applied) = synced;
                sleep(POLL_INTERVAL).await;
                retries.retain(|_, polls| {
                    *polls -= 1;
                    *polls > 0
                });
            }

            let classified = self.findings.classified().await;
            synced = ClassificationVersion::of(&classified);
            let outcome = self.sync_labels(classified, &mut labels, &mut retries).await?;
            if outcome.has_changed {
                self.host.set_labels(labels.values());
            }
            has_changed |= outcome.has_changed;
            has_more = outcome.has_more;
        }
    }

    /// Runs blocking store work. A panic yields the default value, and a later poll retries.
    async fn run_blocking<T: Default + Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, store::Error> + Send + 'static,
    ) -> Result<T, store::Error> {
        self.threads.run_blocking(work).await.unwrap_or_else(|_| Ok(T::default()))
    }

    /// Adds, changes and removes labels to match the classifications.
    async fn sync_labels(
        &self,
        mut classified: Vec<Classified>,
        labels: &mut Labels,
        retries: &mut Retries,
    ) -> Result<SyncOutcome, store::Error> {
        let mut has_changed = false;
        let mut lookups = 0;

        // Only the newest fit within the label limit.
        classified.sort_unstable_by_key(|change| Reverse((change.at, change.id)));
        for Classified { id, classification: current, at } in
            classified.into_iter().take(MAX_LABELS)
        {
            let known = labels.get(&id);
            let is_current = known.map(|label| label.classification) == current;
            if is_current || retries.contains_key(&(id, at)) {
                continue;
            }

            let Some(classification) = current else {
                has_changed |= self.remove_label(labels, id).await?;
                continue;
            };

            let lookup = match known {
                Some(label) => Lookup::Found(label.examples.clone()),
                // Ask for another pass at once only if this one made progress, so that fruitless
                // lookups do not delay applying the labels.
                None if lookups == MAX_LOOKUPS_PER_POLL => {
                    return Ok(SyncOutcome { has_changed, has_more: has_changed });
                }
                None => {
                    lookups += 1;
                    self.fetch_examples(id).await?
                }
            };
            let examples = match lookup {
                Lookup::Found(examples) => examples,
                Lookup::Missing { retry_polls } => {
                    retries.insert((id, at), retry_polls);
                    continue;
                }
            };

            let Some(class) = self.findings.get(id).map(|record| record.class) else { continue };
            let label = Label { finding: id, class, classification, given: at, examples };
            if self.store_label(labels, label).await? {
                has_changed = true;
            } else {
                self.losses.record(Loss::LabelNotLearned, 1);
                retries.insert((id, at), LONG_RETRY_POLLS);
            }
        }
        Ok(SyncOutcome { has_changed, has_more: false })
    }

    async fn remove_label(&self, labels: &mut Labels, id: FindingId) -> Result<bool, store::Error> {
        labels.remove(&id);
        let store = Arc::clone(&self.store);
        self.run_blocking(move || store.remove_label(id)).await
    }

    /// Stores a label, evicting the oldest if necessary. Returns `false` if it is itself the oldest
    /// or cannot be stored.
    async fn store_label(&self, labels: &mut Labels, label: Label) -> Result<bool, store::Error> {
        if labels.len() >= MAX_LABELS && !labels.contains_key(&label.finding) {
            match labels.values().min_by_key(|label| label.given) {
                Some(&Label { given, finding, .. }) if given < label.given => {
                    self.remove_label(labels, finding).await?;
                    self.losses.record(Loss::LabelNotLearned, 1);
                }
                _ => return Ok(false),
            }
        }

        let store = Arc::clone(&self.store);
        let stored = label.clone();
        match self.run_blocking(move || store.put_label(&stored)).await {
            Err(error) if !error.is_fatal() => {
                tracing::warn!(%error, "cannot store a label");
                Ok(false)
            }
            result => {
                result?;
                labels.insert(label.finding, label);
                Ok(true)
            }
        }
    }

    /// Looks for a finding's verdicts on this node, and then on the peers.
    async fn fetch_examples(&self, id: FindingId) -> Result<Lookup, store::Error> {
        let store = Arc::clone(&self.store);
        let own = self.run_blocking(move || store.view()?.examples(id)).await?;
        if !own.is_empty() {
            return Ok(Lookup::Found(own));
        }

        let request = DataRequest::Examples(id);
        let mut retry_polls = LONG_RETRY_POLLS;
        for peer in self.view.peers() {
            match call(&self.transport, &peer, &request, EXAMPLES_TIMEOUT).await {
                Ok(DataResponse::Examples(examples)) if examples.is_empty() => {}
                Ok(DataResponse::Examples(examples)) => return Ok(Lookup::Found(examples)),
                _ => retry_polls = SHORT_RETRY_POLLS,
            }
        }
        Ok(Lookup::Missing { retry_polls })
    }

    /// Derives a bundle from `base` and the labels, stores it, and puts it to use. After a failure,
    /// the current one stays.
    async fn apply_labels(&self, base: Option<Arc<Bundle>>, labels: &Labels) {
        let Some(base) = base else { return };
        let id = base.id();
        let labels: Vec<Label> = labels.values().cloned().collect();
        let count = labels.len() as u64;
        let fail = |error: &dyn std::fmt::Display| {
            tracing::error!(%error, "cannot apply labels to the models");
            self.losses.record(Loss::LabelNotLearned, count);
        };

        let apply = move || detection::labels::apply_labels(&base, &labels);
        let labelled = match self.threads.run_blocking(apply).await {
            Ok(Ok(labelled)) => labelled.map(Arc::new),
            Ok(Err(error)) => return fail(&error),
            Err(error) => return fail(&error),
        };

        if let Some(labelled) = &labelled
            && let Err(error) = self.bundle_store.save(Arc::clone(labelled)).await
        {
            return fail(&error);
        }
        self.host.set_labeled(id, labelled);
    }
}
