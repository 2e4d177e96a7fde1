//! What analysts say of threats teaches the models of every node.
//!
//! The classification of a threat is shared by all nodes; its verdicts, from which models learn,
//! are kept by the nodes that gave them. Each node looks for classifications that it has no label
//! of, gets the verdicts from its own store or from the others, and teaches the models that it
//! uses. So it does not matter at which node a threat was classified, nor who was away meanwhile.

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

/// How often a node looks for new classifications: soon enough for whoever gives one, and a pass
/// over a million threats takes some milliseconds.
const EVERY: Duration = Duration::from_secs(5);

/// Threats whose verdicts are looked for in one pass: a dead node costs each its patience.
const LOOKED_FOR: usize = 16;

/// How long another node may take to give the verdicts of a threat.
const EXAMPLES_TIME: Duration = Duration::from_secs(1);

/// Passes before a threat is looked at again whose verdicts some node could not be asked for, and
/// one of which nobody has any.
const SOON: u32 = 6;
const LATER: u32 = 720;

/// Labels by finding.
type Labels = BTreeMap<ThreatId, Label>;

/// What teaching needs of its node.
pub struct Teaching {
    /// Where labels and verdicts are kept.
    pub store: Arc<Store>,
    /// The way to other nodes.
    pub fabric: Arc<Fabric>,
    /// The cluster.
    pub view: Arc<dyn ClusterView>,
    /// The threats that all nodes share.
    pub threats: Arc<Replication>,
    /// Who uses the models.
    pub host: ModelHost,
    /// Where models are kept, so that findings are explained by those that gave them.
    pub keeper: Arc<dyn BundleKeeper>,
    /// Where disks are waited for.
    pub threads: Threads,
    /// Counts labels that are not learned.
    pub losses: Losses,
}

impl Teaching {
    /// The same as an actor, which goes on with the labels that are stored. When the disk fails,
    /// the node has to end.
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

    /// Teaches for as long as it is polled.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn run(&self) -> Result<Infallible, store::Error> {
        let store = Arc::clone(&self.store);
        let known = self.aside(move || store.view()?.labels()).await?;
        let mut labels: Labels = known.into_iter().map(|label| (label.finding, label)).collect();
        let mut missed = BTreeMap::new();
        let (mut taught, mut changed, mut more) = (None, false, false);
        loop {
            let base = self.host.untaught();
            let id = base.as_ref().map(|bundle| bundle.id());
            // While more labels are to come, all of them teach at once.
            if taught != id || (changed && !more) {
                self.teach(base, &labels).await;
                (taught, changed) = (id, false);
            }
            sleep(EVERY).await;
            let (new, left) = self.follow(&mut labels, &mut missed).await?;
            (changed, more) = (changed || new, left);
        }
    }

    /// Work on the disk; one that panicked has found nothing, and is done again with a later pass.
    async fn aside<T: Default + Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, store::Error> + Send + 'static,
    ) -> Result<T, store::Error> {
        self.threads.wait(work).await.unwrap_or_else(|_| Ok(T::default()))
    }

    /// Takes up classifications that were given or taken back; whether there were any, and whether
    /// there are more.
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
        // There is room for the newest.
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
                // What was in vain keeps nobody from being taught.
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

    /// Keeps a label, for which the oldest one makes room; false when it is the oldest itself.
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

    /// The verdicts of a finding: this node's, else those of the first other that has any. Without,
    /// the passes after which to look again.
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
