//! Ingests records of several sources in one request. Each owner receives one message, analyzes its
//! events in time order and commits once, however finely the logs are interleaved.
//!
//! The request is attempted once and acknowledged in full or not at all. On failure the sender
//! retries each source separately, which waits for owners and is compatible with older nodes.

use super::{
    Decoded, Ingest, OwnerMessage, acknowledged, check_names, ingest_span, portions, share,
};
use crate::limits::{APPEND_TIMEOUT, MAX_MESSAGE_BYTES, MAX_MESSAGE_WEIGHT, MAX_PART_EVENTS};
use crate::message::{DataResponse, Durability, SourceSection, encode_parts};
use crate::split::{Portion, Route, group_by_part};
use domain::Text;
use futures_util::future::try_join_all;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::time::timeout;
use tracing::Instrument as _;

/// A source's event count, by the node that analyzed the events.
type AnalyzedBy = BTreeMap<u64, u64>;

impl Ingest {
    /// Decodes the records of all sources and has their events analyzed.
    pub async fn append_many(
        self: &Arc<Self>,
        sender: &str,
        durability: Durability,
        pieces: Vec<SourceSection>,
        bytes: &[u8],
    ) -> DataResponse {
        let all = match decode_all(pieces, bytes) {
            Ok(all) => all,
            Err(reason) => return DataResponse::Refused(reason),
        };
        let span = ingest_span(all.iter().flat_map(|(_, it)| &it.batches));
        let analysis = self.analyze_many(durability, &all).instrument(span);
        let analyzed = match timeout(APPEND_TIMEOUT, analysis).await {
            Ok(Ok(analyzed)) => analyzed,
            Ok(Err(reason)) => return DataResponse::Retry(reason),
            Err(_) => return DataResponse::Retry("timed out waiting for analysis".into()),
        };
        let rules = self.rules.current();
        let results = all.iter().zip(analyzed).map(|((source, it), analyzed_by)| {
            self.stats.quality.observe_log(sender, source, &it.batches);
            self.stats.record(sender, &it.tally(&rules));
            acknowledged(&it.decoder, analyzed_by)
        });
        DataResponse::MultiAppend(results.collect())
    }

    async fn analyze_many(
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
                OwnerMessage::Local(own.iter().map(|(source, it)| share(source, it)).collect())
            } else {
                OwnerMessage::Remote(encode_parts(durability, &own).map_err(|e| e.to_string())?)
            };
            calls.push(self.send_to_owner(owner, durability, message));
        }
        try_join_all(calls).await.map(|_| analyzed)
    }
}

/// Decodes each source. Fails unless all events would fit into a single message to one owner.
fn decode_all(
    pieces: Vec<SourceSection>,
    mut bytes: &[u8],
) -> Result<Vec<(Text, Decoded)>, String> {
    check_names(pieces.iter().map(|piece| &piece.source))?;
    let too_large = || "request too large: send each source separately".to_owned();
    if bytes.len() > MAX_MESSAGE_BYTES {
        return Err(too_large());
    }
    let (mut events, mut weight) = (0, 0);
    let decode = |SourceSection { source, options, at, length }| {
        let own = bytes.split_off(..length as usize).ok_or("payload is shorter than declared")?;
        let it = Decoded::decode(options, at.as_deref(), own, true);
        events += it.batches.iter().map(|(batch, _)| batch.events.len()).sum::<usize>();
        weight += it.weight;
        if events > MAX_PART_EVENTS || weight > MAX_MESSAGE_WEIGHT {
            return Err(too_large());
        }
        Ok((source, it))
    };
    pieces.into_iter().map(decode).collect()
}
