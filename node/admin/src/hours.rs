//! Queries for hourly counts.

use super::asking::unexpected;
use super::findings::data;
use super::{Error, Findings};
use datapath::limits::ROWS;
use datapath::message::{DataRequest, DataResponse};
use forecast::History;
use std::ops::Range;

impl Findings {
    /// Returns the counts for `hours`, given as hours of event time since the Unix epoch. In a
    /// cluster, one node supplies its copy of all nodes' counts.
    ///
    /// # Errors
    /// Fails if the store or the node cannot be read.
    pub async fn history(&self, hours: Range<i64>) -> Result<History, Error> {
        let mut history = History::default();
        let node = match self {
            Self::State(store) => {
                store.view()?.each_hour(hours.start, |counts| {
                    if hours.contains(&counts.hour) {
                        history.add(&counts);
                    }
                })?;
                return Ok(history);
            }
            Self::Cluster(_, node) => node,
        };
        // Start after the last possible key of the preceding hour.
        let mut after = Some((hours.start - 1, u64::MAX));
        loop {
            let ask = DataRequest::HourHeads { after };
            let heads = match data(&node.fabric, &node.address, &ask).await? {
                DataResponse::HourHeads(heads) => heads,
                other => return unexpected(&other),
            };
            after = heads.last().map(|(hour, node, _)| (*hour, *node));
            let wanted = heads.iter().filter(|(hour, ..)| hours.contains(hour));
            let mut wanted: Vec<(i64, u64)> =
                wanted.map(|(hour, node, _)| (*hour, *node)).collect();
            let over = after.is_none_or(|(hour, _)| hour >= hours.end);
            while !wanted.is_empty() {
                let some = wanted[..wanted.len().min(ROWS)].to_vec();
                let ask = DataRequest::Hours(some);
                let told = match data(&node.fabric, &node.address, &ask).await? {
                    // A response may cover only the first of the requested keys.
                    DataResponse::Hours(told) if !told.is_empty() => told,
                    DataResponse::Hours(_) => break,
                    other => return unexpected(&other),
                };
                told.iter().for_each(|counts| history.add(counts));
                wanted.retain(|key| !told.iter().any(|counts| (counts.hour, counts.node) == *key));
            }
            if over {
                return Ok(history);
            }
        }
    }
}
