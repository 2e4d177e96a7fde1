//! Converts NetFlow v5, v9 and IPFIX datagrams to Zeek-style `conn` records, in bounded memory.
//!
//! Counts are multiplied by the sampling rate, and the two directions of a connection are merged if
//! they arrive together. Sockets are left to `ingest`. Start reading at [`Collector`].

mod connections;
mod exporters;
mod fields;
mod flow;
mod record;
mod wire;

pub use exporters::Losses;

use exporters::Exporters;
use flow::FlowRecord;
use std::collections::HashMap;
use std::net::SocketAddr;
use std::num::NonZeroU64;

/// Decodes the datagrams of any number of exporters.
pub struct Collector {
    exporters: Exporters,
    sampling_rate: Option<NonZeroU64>,
    flows: Vec<FlowRecord>,
}

impl Collector {
    /// `sampling_rate` replaces the rates that exporters announce.
    pub fn new(sampling_rate: Option<NonZeroU64>) -> Self {
        Self { exporters: Exporters::default(), sampling_rate, flows: Vec::new() }
    }

    /// Decodes a datagram, whose records are then pending. Returns the parts that were unusable.
    pub fn receive(&mut self, sender: SocketAddr, datagram: &[u8]) -> Losses {
        self.exporters.decode(sender, datagram, &mut self.flows)
    }

    /// Returns the number of records that wait for [`Self::take_lines`].
    pub fn pending(&self) -> usize {
        self.flows.len()
    }

    /// Returns the pending records as JSON lines, ordered by their start.
    pub fn take_lines(&mut self) -> Vec<u8> {
        let mut flows: Vec<FlowRecord> = Vec::with_capacity(self.flows.len());
        // The position in `flows` of each one-way record whose opposite direction may still follow.
        let mut unpaired: HashMap<_, usize> = HashMap::new();
        for mut flow in self.flows.drain(..) {
            flow.sampling_rate = self.sampling_rate.map_or(flow.sampling_rate, NonZeroU64::get);
            if let Some([key, reverse]) = flow.pairing_keys() {
                if let Some(earlier) = unpaired.remove(&reverse)
                    && flows[earlier].merge_reply(&flow)
                {
                    continue;
                }
                unpaired.insert(key, flows.len());
            }
            flows.push(flow);
        }

        flows.sort_by_key(|flow| flow.start);
        flows.into_iter().flat_map(|flow| flow.into_line().into_bytes()).collect()
    }
}

#[cfg(test)]
mod tests;
