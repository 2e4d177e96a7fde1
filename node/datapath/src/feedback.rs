//! Applies analysts' classifications of findings to the models on every node.
//!
//! A classification is replicated to all nodes, but the verdicts that the models learn from are
//! stored only where they were produced. Each node polls for classifications without a local label,
//! fetches their verdicts locally or from peers, and updates its models. The result depends neither
//! on where a finding was classified nor on which nodes were down.

use crate::message::{DataRequest, DataResponse, decode_told, encode};
use actors::detection::models::{BundleKeeper, ModelHost};
use actors::losses::{Loss, Losses};
use actors::ports::Threads;
use actors::service::Service;
use actors::supervise::Fatal;
use cluster::fabric::{Fabric, Lane};
use cluster::replication::Replication;
use cluster::topology::{ClusterView, Peer};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use store::Store;
use store::limits::LABELS;
use threat::{Example, Label, ThreatId, Timestamp};
use tokio::time::sleep;

/// The interval between polls for classifications. It is prompt enough for an analyst, and scanning
/// a million findings takes a few milliseconds.
const EVERY: Duration = Duration::from_secs(5);

/// Findings whose verdicts are fetched per poll. A dead peer costs each of them a timeout.
const LOOKED_FOR: usize = 16;

/// The time a peer has to return a finding's verdicts.
const EXAMPLES_TIME: Duration = Duration::from_secs(1);

/// Polls before retrying a finding if some peer was unreachable. The longer delay below applies if
/// no node has its verdicts.
const SOON: u32 = 6;
const LATER: u32 = 720;

/// Labels by finding.
type Labels = BTreeMap<ThreatId, Label>;

/// The service that applies analyst feedback to a node's models.
pub struct Teaching {
    /// Holds labels and verdicts.
    pub store: Arc<Store>,
    pub fabric: Arc<Fabric>,
    pub view: Arc<dyn ClusterView>,
    /// The replicated findings.
    pub threats: Arc<Replication>,
    /// The models in use.
    pub host: ModelHost,
    /// Stores the updated bundles, so that their verdicts can be explained.
    pub keeper: Arc<dyn BundleKeeper>,
    pub threads: Threads,
    /// Counts labels that are not learned.
    pub losses: Losses,
}

impl Teaching {
    /// Wraps [`Self::run`] in a service that resumes from the stored labels. A store failure is
    /// fatal to the node.
    pub fn service(self: Arc<Self>) -> Service {
        Service::new("teacher", move |_| {
            let teaching = Arc::clone(&self);
            Box::pin(async move {
                match teaching.run().await {
                    Ok(never) => match never {},
                    Err(error) => Err(Fatal(error.to_string()).into()),
                }
            })
        })
    }

    /// Runs the feedback loop.
    ///
    /// # Errors
    /// Fails if the store fails.
    pub async fn run(&self) -> Result<Infallible, store::Error> {
        let store = Arc::clone(&self.store);
        let known = self.aside(move || store.view()?.labels()).await?;
        let mut labels: Labels = known.into_iter().map(|label| (label.finding, label)).collect();
        let mut missed = BTreeMap::new();
        let (mut taught, mut changed, mut more) = (None, false, false);
        loop {
            let base = self.host.untaught();
            let id = base.as_ref().map(|bundle| bundle.id());
            // Wait until the backlog is fetched, and then apply all labels at once.
            if taught != id || (changed && !more) {
                self.teach(base, &labels).await;
                (taught, changed) = (id, false);
            }
            sleep(EVERY).await;
            let (new, left) = self.follow(&mut labels, &mut missed).await?;
            (changed, more) = (changed || new, left);
        }
    }

    /// Runs store work on the blocking thread pool. A panic yields the default value, and a later
    /// poll retries.
    async fn aside<T: Default + Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, store::Error> + Send + 'static,
    ) -> Result<T, store::Error> {
        self.threads.wait(work).await.unwrap_or_else(|_| Ok(T::default()))
    }

    /// Syncs the labels with added and removed classifications. Returns whether any changed, and
    /// whether more remain.
    async fn follow(
        &self,
        labels: &mut Labels,
        missed: &mut BTreeMap<(ThreatId, Timestamp), u32>,
    ) -> Result<(bool, bool), store::Error> {
        missed.retain(|_, passes| {
            *passes -= 1;
            *passes > 0
        });
        let (mut changed, mut looked) = (false, 0);
        let mut classified = self.threats.classified().await;
        // Only the newest fit within the label limit.
        classified.sort_unstable_by_key(|(id, _, at)| Reverse((*at, *id)));
        for (id, said, at) in classified.into_iter().take(LABELS) {
            let known = labels.get(&id);
            if known.map(|label| label.classification) == said || missed.contains_key(&(id, at)) {
                continue;
            }
            let Some(classification) = said else {
                changed |= self.forget(labels, id).await?;
                continue;
            };
            let examples = match known {
                Some(label) => Ok(label.examples.clone()),
                // Fruitless lookups must not delay applying the labels.
                None if looked == LOOKED_FOR => return Ok((changed, changed)),
                None => {
                    looked += 1;
                    self.examples(id).await?
                }
            };
            let record = self.threats.get(id);
            let (examples, class) = match (examples, record) {
                (Ok(examples), Some(record)) => (examples, record.class),
                (Err(passes), _) => {
                    missed.insert((id, at), passes);
                    continue;
                }
                (_, None) => continue,
            };
            let label = Label { finding: id, class, classification, given: at, examples };
            if self.keep(labels, label).await? {
                changed = true;
            } else {
                self.losses.record(Loss::LabelNotLearned, 1);
                missed.insert((id, at), LATER);
            }
        }
        Ok((changed, false))
    }

    async fn forget(&self, labels: &mut Labels, id: ThreatId) -> Result<bool, store::Error> {
        labels.remove(&id);
        let store = Arc::clone(&self.store);
        self.aside(move || store.remove_label(id)).await
    }

    /// Stores a label, evicting the oldest if necessary. Returns `false` if it is itself the oldest
    /// or cannot be stored.
    async fn keep(&self, labels: &mut Labels, label: Label) -> Result<bool, store::Error> {
        if labels.len() >= LABELS && !labels.contains_key(&label.finding) {
            let oldest = labels.values().min_by_key(|l| l.given).map(|l| (l.given, l.finding));
            match oldest {
                Some((given, finding)) if given < label.given => {
                    self.forget(labels, finding).await?;
                    self.losses.record(Loss::LabelNotLearned, 1);
                }
                _ => return Ok(false),
            }
        }
        let (store, stored) = (Arc::clone(&self.store), label.clone());
        match self.aside(move || store.put_label(&stored)).await {
            Err(error) if !error.is_fatal() => {
                tracing::warn!(%error, "a label is left out");
                Ok(false)
            }
            kept => {
                kept?;
                labels.insert(label.finding, label);
                Ok(true)
            }
        }
    }

    /// Returns a finding's verdicts from this node or the first peer that has any, or else the
    /// number of polls before a retry.
    async fn examples(&self, id: ThreatId) -> Result<Result<Vec<Example>, u32>, store::Error> {
        let store = Arc::clone(&self.store);
        let own = self.aside(move || store.view()?.examples(id)).await?;
        if !own.is_empty() {
            return Ok(Ok(own));
        }
        let Ok(request) = encode(&DataRequest::Examples(id), &[]) else { return Ok(Err(LATER)) };
        let mut again = LATER;
        for Peer { node, address, .. } in self.view.peers() {
            let asked =
                self.fabric.ask(&address, node, Lane::Data, request.clone(), EXAMPLES_TIME).await;
            match asked.ok().and_then(|answer| decode_told(&answer).ok()) {
                Some(DataResponse::Examples(examples)) if examples.is_empty() => {}
                Some(DataResponse::Examples(examples)) => return Ok(Ok(examples)),
                _ => again = SOON,
            }
        }
        Ok(Err(again))
    }

    async fn teach(&self, base: Option<Arc<detection::bundle::Bundle>>, labels: &Labels) {
        let Some(base) = base else { return };
        let (id, labels) = (base.id(), labels.values().cloned().collect::<Vec<_>>());
        let count = labels.len() as u64;
        let fail = |error: &dyn std::fmt::Display| {
            tracing::error!(%error, "labels are left out");
            self.losses.record(Loss::LabelNotLearned, count);
        };
        let made = self.threads.wait(move || detection::labels::teach(&base, &labels)).await;
        let taught = match made {
            Ok(Ok(taught)) => taught.map(Arc::new),
            Ok(Err(error)) => return fail(&error),
            Err(error) => return fail(&error),
        };
        if let Some(taught) = &taught
            && let Err(error) = self.keeper.keep(Arc::clone(taught)).await
        {
            return fail(&error);
        }
        self.host.teach(id, taught);
    }
}
