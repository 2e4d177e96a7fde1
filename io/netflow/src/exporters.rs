//! The templates, sampling rates and boot times that each exporter has announced.
//!
//! An *exporter* is a router or firewall that sends flow records. *Options* records describe the
//! exporter itself, such as the rate of a *sampler*, which picks one in so many packets. An
//! *observation domain* is a part of an exporter, such as a line card, with templates of its own.

use crate::connections::Connections;
use crate::flow::FlowRecord;
use crate::record::{FirewallEvent, MessageHeader, Record, SamplingScope};
use crate::wire::{Body, Malformed, Message, Set, Template, is_all_zeros, is_exhausted};
use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;

/// Exporters with state, counting each observation domain. The least recently heard is forgotten.
pub(crate) const MAX_EXPORTERS: usize = 4_096;

/// The templates of all exporters together. They use at most 32 MiB.
pub(crate) const MAX_TEMPLATES: usize = 16_384;

/// The templates of one exporter. The least recently announced is forgotten.
const MAX_EXPORTER_TEMPLATES: usize = 256;

/// The samplers and interfaces of one exporter that have a rate of their own.
const MAX_SAMPLING_SCOPES: usize = 256;

/// The domains of a sender that are searched for a sampler, which may be announced in any of them.
const MAX_SEARCHED_DOMAINS: usize = 16;

/// The messages of one datagram. Exporters send one, and each further one can evict an exporter.
const MAX_MESSAGES: usize = 4;

/// The parts of a datagram that did not become flows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Losses {
    /// Messages that were unreadable, in whole or in part.
    pub malformed: u64,
    /// Sets of records whose template is unknown. Without it, the records cannot be counted.
    pub missing_template: u64,
    /// Records that lack a source or destination address.
    pub without_addresses: u64,
}

/// The sender and its observation domain, within which template IDs are unique.
type ExporterKey = (SocketAddr, u32);

#[derive(Default)]
struct Exporter {
    templates: VecDeque<Template>,
    /// The value of `Exporters::messages` at its latest message.
    last_heard: u64,
    /// Milliseconds since the epoch.
    boot_time: Option<i64>,
    rates: BTreeMap<SamplingScope, u64>,
    /// The latest rate, for flows that name no known scope.
    default_rate: Option<u64>,
    /// Whether this is a firewall that has reported the end of a connection.
    reports_teardowns: bool,
}

impl Exporter {
    /// Applies the templates and options in the body of a message, and returns its other records.
    fn read_sets<'a>(&mut self, mut sets: &'a [u8], losses: &mut Losses) -> Vec<Record<'a>> {
        let mut records = Vec::new();
        let mut options = Vec::new();
        let mut is_malformed = false;

        while !is_exhausted(sets) {
            let Ok(set) = Set::read(&mut sets) else {
                is_malformed = true;
                break;
            };
            if !set.has_records() {
                is_malformed |= self.add_templates(set).is_err();
            } else if let Some(template) = self.templates.iter().find(|known| known.id == set.id) {
                let list = if template.is_options { &mut options } else { &mut records };
                is_malformed |= template.read_records(set.content, list).is_err();
            } else {
                losses.missing_template += 1;
            }
        }
        losses.malformed += u64::from(is_malformed);

        for record in &options {
            self.apply_options(record);
        }
        self.reports_teardowns |=
            records.iter().any(|record| record.firewall_event() == Some(FirewallEvent::Deleted));
        records
    }

    fn add_templates(&mut self, mut set: Set<'_>) -> Result<(), Malformed> {
        while !is_exhausted(set.content) {
            let Some(template) = set.read_template()? else { continue };
            self.templates.retain(|known| known.id != template.id);
            self.templates.push_front(template);
            self.templates.truncate(MAX_EXPORTER_TEMPLATES);
        }
        Ok(())
    }

    /// Remembers the boot time and the sampling rate that an options record announces.
    fn apply_options(&mut self, options: &Record<'_>) {
        self.boot_time = options.boot_time().or(self.boot_time);
        let Some(rate) = options.sampling_rate() else { return };
        self.default_rate = Some(rate);
        if let Some(scope) = options.sampling_scopes().next()
            && (self.rates.len() < MAX_SAMPLING_SCOPES || self.rates.contains_key(&scope))
        {
            self.rates.insert(scope, rate);
        }
    }
}

#[derive(Default)]
pub(crate) struct Exporters {
    all: BTreeMap<ExporterKey, Exporter>,
    /// The keys of `all` by their `last_heard`.
    by_age: BTreeMap<u64, ExporterKey>,
    /// The number of templates of all exporters.
    templates: usize,
    /// The number of v9 and IPFIX messages so far, which serves as a clock.
    messages: u64,
    connections: Connections,
}

impl Exporters {
    /// Appends the flows of a datagram to `flows`.
    pub fn decode(
        &mut self,
        sender: SocketAddr,
        mut datagram: &[u8],
        flows: &mut Vec<FlowRecord>,
    ) -> Losses {
        let mut losses = Losses::default();
        let mut is_whole = false;

        for _ in 0..MAX_MESSAGES {
            let Ok(Message { header, body }) = Message::read(sender.ip(), &mut datagram) else {
                break;
            };
            match body {
                Body::V5 { sampling_rate, records } => {
                    flows.extend(
                        records.iter().filter_map(|record| record.flow(header, sampling_rate)),
                    );
                }
                Body::Sets { domain, sets } => {
                    flows.extend(self.read_flows((sender, domain), header, sets, &mut losses));
                }
            }
            // Nothing is left but padding, if anything.
            if is_all_zeros(datagram) {
                is_whole = true;
                break;
            }
        }
        losses.malformed += u64::from(!is_whole);

        while (self.all.len() > MAX_EXPORTERS || self.templates > MAX_TEMPLATES)
            && let Some((_, oldest)) = self.by_age.pop_first()
        {
            self.templates -=
                self.all.remove(&oldest).map_or(0, |exporter| exporter.templates.len());
        }
        losses
    }

    /// Returns the flows in the body of a v9 or IPFIX message.
    fn read_flows(
        &mut self,
        key: ExporterKey,
        mut header: MessageHeader,
        sets: &[u8],
        losses: &mut Losses,
    ) -> Vec<FlowRecord> {
        let exporter = self.all.entry(key).or_default();
        self.messages += 1;
        self.by_age.remove(&std::mem::replace(&mut exporter.last_heard, self.messages));
        self.by_age.insert(self.messages, key);

        self.templates -= exporter.templates.len();
        let records = exporter.read_sets(sets, losses);
        self.templates += exporter.templates.len();

        // An IPFIX header has no uptime, so derive it from the announced boot time.
        let since_boot = exporter.boot_time.map(|boot| (header.exported_at - boot) as u32);
        header.uptime = header.uptime.or(since_boot);
        let reports_teardowns = exporter.reports_teardowns;

        let mut flows = Vec::new();
        for record in &records {
            let rate = record.sampling_rate().or_else(|| self.announced_rate(key, record));
            let Some(flow) = record.flow(header, rate.unwrap_or(1)) else {
                losses.without_addresses += 1;
                continue;
            };

            // Skip a connection's creation if its teardown will report it. A firewall may be set to
            // export only creations, which must then count.
            let is_reported_later = reports_teardowns
                && record.firewall_event() == Some(FirewallEvent::Created)
                && !flow.sent.is_seen()
                && !flow.received.is_seen();
            if !is_reported_later && !self.connections.is_repeat(record, &flow) {
                flows.push(flow);
            }
        }
        flows
    }

    /// Returns the rate that options records have announced for a flow.
    fn announced_rate(&self, key: ExporterKey, record: &Record<'_>) -> Option<u64> {
        let own = self.all.get(&key)?;
        let (sender, _) = key;
        let rate = |scope: SamplingScope| {
            let domains = self.all.range((sender, 0)..=(sender, u32::MAX)).map(|(_, other)| other);
            let mut domains = std::iter::once(own).chain(domains).take(MAX_SEARCHED_DOMAINS);
            domains.find_map(|exporter| exporter.rates.get(&scope).copied())
        };
        record.sampling_scopes().find_map(rate).or(own.default_rate)
    }

    /// Returns the number of exporters and of their templates.
    #[cfg(test)]
    pub fn size(&self) -> (usize, usize) {
        assert_eq!(self.all.len(), self.by_age.len());
        (self.all.len(), self.templates)
    }
}
