//! Routes each event to the owner of its entity. A cluster does this only during an upgrade, until
//! every member supports sites.

use super::{AnalyzedBy, Decoded, Ingest, OwnerMessage, share};
use crate::limits::RETRY_DELAY;
use crate::message::{self, Durability, encode_part, encode_parts};
use crate::split::{Portion, Route, group_by_part, parts, split};
use cluster::topology::Owner;
use domain::{EventBatch, Text, lock};
use futures_util::future::try_join_all;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use tokio::task::JoinSet;
use tokio::time::sleep;
use tracing::Instrument as _;

impl Ingest {
    /// Makes one attempt to have the events of several sources analyzed.
    pub(super) async fn deliver_many_by_entity(
        &self,
        durability: Durability,
        all: &[(Text, Decoded)],
    ) -> Result<Vec<AnalyzedBy>, String> {
        let owners = self.view.owners();
        let routes =
            owners.iter().map(|it| it.as_ref().map_or(Route::Unowned, |o| Route::To(o.node)));
        let routes: Vec<Route> = routes.collect();
        let mut by_node: BTreeMap<u64, Vec<(&Text, Vec<Portion<'_>>)>> = BTreeMap::new();
        let mut analyzed = vec![AnalyzedBy::new(); all.len()];
        for ((source, it), analyzed) in all.iter().zip(&mut analyzed) {
            let start = it.batches.first().map_or(0, |(_, start)| *start);
            let whole = [(start, it.decoder.checkpoint().offset)];
            let owned = portions(&it.batches, &routes);
            for (node, own) in owned.map_err(|_| "no node is assigned to analyze these events")? {
                analyzed.insert(node, own.iter().map(|portion| portion.len() as u64).sum());
                let own = group_by_part(own, &whole).into_iter().map(|own| (source, own));
                by_node.entry(node).or_default().extend(own);
            }
        }
        let mut calls = Vec::new();
        for (node, own) in by_node {
            let owner = owners.iter().flatten().find(|it| it.node == node).ok_or("no owner")?;
            let message = if node == self.view.node_id() {
                OwnerMessage::Local(
                    None,
                    own.iter().map(|(source, it)| share(source, it)).collect(),
                )
            } else {
                OwnerMessage::Remote(
                    encode_parts(None, durability, &own).map_err(|e| e.to_string())?,
                )
            };
            calls.push(self.send_to_owner(owner, durability, message));
        }
        try_join_all(calls).await.map(|_| analyzed)
    }
}

/// Groups the events of `batches` by owning node, or returns the first shard that has no owner.
fn portions<'a>(
    batches: &'a [(EventBatch, u64)],
    routes: &[Route],
) -> Result<BTreeMap<u64, Vec<Portion<'a>>>, usize> {
    let mut portions: BTreeMap<u64, Vec<Portion<'a>>> = BTreeMap::new();
    for (batch, start) in batches {
        for (node, portion) in split(batch, *start, routes)? {
            portions.entry(node).or_default().push(portion);
        }
    }
    Ok(portions)
}

pub(super) struct Delivery<'a> {
    ingest: &'a Arc<Ingest>,
    source: &'a Text,
    durability: Durability,
    pub analyzed: Mutex<BTreeMap<u64, u64>>,
    reasons: Mutex<BTreeMap<String, String>>,
}

impl<'a> Delivery<'a> {
    pub fn new(ingest: &'a Arc<Ingest>, source: &'a Text, durability: Durability) -> Self {
        let (analyzed, reasons) = Default::default();
        Self { ingest, source, durability, analyzed, reasons }
    }

    /// Retries until all events have verdicts with the requested durability. Returns `None` if the
    /// cluster switches to sites first.
    pub async fn run(&self, batches: &[(EventBatch, u64)]) -> Option<()> {
        let shards = self.ingest.view.shards();
        let mut pending: Vec<bool> = vec![true; shards];
        let parts = parts(batches);
        while !self.ingest.view.has_sites() {
            let owners = self.ingest.view.owners();
            let route = |shard: usize| match &owners[shard] {
                _ if !pending[shard] => Route::Done,
                Some(owner) => Route::To(owner.node),
                None => Route::Unowned,
            };
            let routes: Vec<Route> = (0..shards).map(route).collect();
            let failed = match portions(batches, &routes) {
                Ok(portions) => self.send_portions(portions, &parts, &owners).await,
                Err(shard) => {
                    let reason = "no node is assigned to analyze these events".to_owned();
                    self.record_failure(format!("shard {shard}"), reason);
                    None
                }
            };
            if let Some(failed) = failed {
                if failed.is_empty() {
                    return Some(());
                }
                for (shard, owner) in owners.iter().enumerate() {
                    pending[shard] &= owner.as_ref().is_some_and(|o| failed.contains(&o.node));
                }
            }
            sleep(RETRY_DELAY).await;
        }
        None
    }

    /// Sends each owner its portions and returns the nodes that failed, or `None` if a task did.
    async fn send_portions(
        &self,
        portions: BTreeMap<u64, Vec<Portion<'_>>>,
        parts: &[(u64, u64)],
        owners: &[Option<Owner>],
    ) -> Option<BTreeSet<u64>> {
        let (mut tasks, mut failed) = (JoinSet::new(), BTreeSet::new());
        for (node, portions) in portions {
            let Some(owner) = owners.iter().flatten().find(|o| o.node == node) else { continue };
            let owner = owner.clone();
            let (ingest, durability) = (Arc::clone(self.ingest), self.durability);
            let messages = match self.messages(node, portions, parts) {
                Ok(messages) => messages,
                Err(error) => {
                    self.record_failure(format!("node {node}"), error.to_string());
                    failed.insert(node);
                    continue;
                }
            };
            let send = async move {
                let mut events = 0;
                // Send sequentially, so that a source's events are analyzed in order.
                for (count, message) in messages {
                    if let Err(reason) = ingest.send_to_owner(&owner, durability, message).await {
                        return (node, Err(reason));
                    }
                    events += count as u64;
                }
                (node, Ok(events))
            };
            tasks.spawn(send.in_current_span());
        }
        while let Some(result) = tasks.join_next().await {
            match result {
                Ok((node, Ok(events))) => *lock(&self.analyzed).entry(node).or_default() += events,
                Ok((node, Err(reason))) => {
                    self.record_failure(format!("node {node}"), reason);
                    failed.insert(node);
                }
                // The outcome is unknown, so retry everything.
                Err(_) => return None,
            }
        }
        Some(failed)
    }

    /// Builds the messages for an owner, each with its event count.
    fn messages(
        &self,
        node: u64,
        portions: Vec<Portion<'_>>,
        parts: &[(u64, u64)],
    ) -> Result<Vec<(usize, OwnerMessage)>, message::Error> {
        let is_local = node == self.ingest.view.node_id();
        let message = |portions: Vec<Portion<'_>>| {
            let count = portions.iter().map(Portion::len).sum();
            let message = if is_local {
                OwnerMessage::Local(None, vec![share(self.source, &portions)])
            } else {
                OwnerMessage::Remote(encode_part(self.source, self.durability, &portions)?)
            };
            Ok((count, message))
        };
        group_by_part(portions, parts).into_iter().map(message).collect()
    }

    fn record_failure(&self, target: String, reason: String) {
        lock(&self.reasons).insert(target, reason);
    }

    pub fn reasons(&self) -> String {
        let reasons = lock(&self.reasons);
        if reasons.is_empty() {
            return "timed out waiting for the nodes that analyze these events".into();
        }
        let all = reasons.iter().map(|(target, reason)| format!("{target}: {reason}"));
        all.collect::<Vec<_>>().join("; ")
    }
}
