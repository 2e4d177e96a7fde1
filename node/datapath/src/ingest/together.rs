//! Ingests records of several sources in one request. Each owner receives one message, analyzes its
//! events in time order and commits once, however finely the logs are interleaved.
//!
//! The request is attempted once and acknowledged in full or not at all. On failure the sender
//! retries each source separately, which waits for owners and is compatible with older nodes.

use super::{Decoded, Ingest, Message, appended, check_names, portions, share};
use crate::limits::{APPEND_TIME, MESSAGE_BYTES, MESSAGE_WEIGHT, PART_EVENTS};
use crate::message::{DataResponse, Durability, Piece, encode_parts};
use crate::split::{Portion, Route, messages};
use crate::traces::{Followed, Step};
use futures_util::future::try_join_all;
use std::collections::BTreeMap;
use std::sync::Arc;
use threat::Text;
use tokio::time::timeout;

/// A source's event count, by the node that analyzed the events.
type JudgedBy = BTreeMap<u64, u64>;

impl Ingest {
    /// Decodes the records of all sources and has their events analyzed.
    pub async fn append_together(
        self: &Arc<Self>,
        sender: &str,
        durability: Durability,
        pieces: Vec<Piece>,
        bytes: &[u8],
    ) -> DataResponse {
        let begun = self.traces.begin();
        let all = match decoded(pieces, bytes) {
            Ok(all) => all,
            Err(reason) => return DataResponse::Refused(reason),
        };
        let judged = match timeout(APPEND_TIME, self.judge_together(durability, &all)).await {
            Ok(Ok(judged)) => judged,
            Ok(Err(reason)) => return DataResponse::Waits(reason),
            Err(_) => return DataResponse::Waits("owners have not answered yet".into()),
        };
        let rules = self.rules.now();
        let told = all.iter().zip(judged).map(|((source, it), judged_by)| {
            let followed = Followed::of(source, it.decoder.checkpoint().offset);
            self.traces.end(begun, Step::Ingest, followed, judged_by.values().sum(), None);
            self.stats.record(sender, &it.tally(&rules));
            appended(&it.decoder, judged_by)
        });
        DataResponse::Together(told.collect())
    }

    async fn judge_together(
        &self,
        durability: Durability,
        all: &[(Text, Decoded)],
    ) -> Result<Vec<JudgedBy>, String> {
        let owners = self.view.owners();
        let routes =
            owners.iter().map(|it| it.as_ref().map_or(Route::Nobody, |o| Route::To(o.node)));
        let routes: Vec<Route> = routes.collect();
        let mut by_node: BTreeMap<u64, Vec<(&Text, Vec<Portion<'_>>)>> = BTreeMap::new();
        let mut judged = vec![JudgedBy::new(); all.len()];
        for ((source, it), judged) in all.iter().zip(&mut judged) {
            let start = it.batches.first().map_or(0, |(_, start)| *start);
            let whole = [(start, it.decoder.checkpoint().offset)];
            let owned = portions(&it.batches, &routes);
            for (node, own) in owned.map_err(|shard| format!("shard {shard} has no owner"))? {
                judged.insert(node, own.iter().map(|portion| portion.len() as u64).sum());
                let own = messages(own, &whole).into_iter().map(|own| (source, own));
                by_node.entry(node).or_default().extend(own);
            }
        }
        let mut asking = Vec::new();
        for (node, own) in by_node {
            let owner = owners.iter().flatten().find(|it| it.node == node).ok_or("no owner")?;
            let message = match node == self.view.me() {
                true => Message::Here(own.iter().map(|(source, it)| share(source, it)).collect()),
                false => Message::There(encode_parts(durability, &own).map_err(|e| e.to_string())?),
            };
            asking.push(self.judge(owner, durability, message));
        }
        try_join_all(asking).await.map(|_| judged)
    }
}

/// Decodes each source. Fails unless all events would fit into a single message to one owner.
fn decoded(pieces: Vec<Piece>, mut bytes: &[u8]) -> Result<Vec<(Text, Decoded)>, String> {
    check_names(pieces.iter().map(|piece| &piece.source))?;
    let too_much = || "this is too much for one message: send each source by itself".to_owned();
    if bytes.len() > MESSAGE_BYTES {
        return Err(too_much());
    }
    let (mut events, mut weight) = (0, 0);
    let decode = |Piece { source, options, at, length }| {
        let own = bytes.split_off(..length as usize).ok_or("it has fewer bytes than it says")?;
        let it = Decoded::of(options, at.as_deref(), own, true);
        events += it.batches.iter().map(|(batch, _)| batch.events.len()).sum::<usize>();
        weight += it.weight;
        if events > PART_EVENTS || weight > MESSAGE_WEIGHT {
            return Err(too_much());
        }
        Ok((source, it))
    };
    pieces.into_iter().map(decode).collect()
}
