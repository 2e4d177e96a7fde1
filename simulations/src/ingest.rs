//! The ingest workload for real data paths. Each client sends an SSH login log, derived from the
//! seed, with `region` durability. At the end, the stored verdicts are read back from the nodes'
//! disks.
//!
//! All lines have the same length, so a byte offset maps directly to an event count.

use crate::experiment::WorkloadKind;
use crate::journal::{GroundTruth, JournalEvent, Operation, OperationResult};
use crate::operations::{describe_event, pick_node};
use crate::plan::{Plan, SECOND};
use cluster::transport::Transport;
use coordination::control_log::sites::default_site;
use coordination::findings::ReplicatedFinding;
use datapath::protocol::message::Durability;
use datapath::sender::{Error, SendProgress, SingleLogSender};
use domain::Host;
use domain::entity::{Entity, hash_bytes};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;
use store::{LedgerEntry, Store};
use tokio::time::timeout;

/// Length of a line, in bytes.
pub const LINE_LEN: u64 = 107;

/// Time after which a client gives up on a chunk until its next operation.
const SEND_TIMEOUT: Duration = Duration::from_secs(15);

/// The reference year, because syslog timestamps have none.
const YEAR: i16 = 2026;

/// Source names are this prefix followed by the client index.
const SOURCE_PREFIX: &str = "chaos-";

/// A client's progress through its log.
#[derive(Default)]
pub struct ClientLog {
    sent: SendProgress,
    /// Number of lines generated so far.
    lines: u64,
}

impl ClientLog {
    fn acknowledged(&self) -> u64 {
        self.sent.at.as_ref().map_or(0, |at| at.offset) / LINE_LEN
    }

    /// Appends `lines` lines to the log and returns the operation that covers all unacknowledged
    /// lines.
    pub fn append(&mut self, client: usize, lines: u32) -> Operation {
        let start = self.acknowledged();
        self.lines += u64::from(lines);
        Operation::Ingest { source: client as u32, start, end: self.lines }
    }

    /// Sends all unacknowledged lines to `nodes`, starting with the client's home node.
    pub async fn send(
        &mut self,
        plan: &Plan,
        client: usize,
        workload: usize,
        transport: &Transport,
        nodes: Vec<String>,
    ) -> OperationResult {
        let home = pick_node(plan, client, 0);
        let sending = sender(transport, plan, nodes, home, format!("{SOURCE_PREFIX}{client}"));

        let mut next = self.acknowledged();
        let end = self.lines;
        let pace = lines_per_second(plan, workload);
        let read = |buf: &mut Vec<u8>| {
            let before = buf.len();
            for line in next..end {
                let (host, truth) = describe_event(plan, client, &plan.workloads[workload], line);
                buf.extend(format_line(line, line / pace, host, truth).into_bytes());
            }
            next = end;
            Ok(buf.len() - before)
        };

        let sent = sending.send(&mut self.sent, read, |_, _| {});
        match timeout(SEND_TIMEOUT, sent).await {
            Ok(Ok(())) => OperationResult::Ingested,
            Ok(Err(Error::Refused(_))) => OperationResult::Refused,
            Ok(Err(_)) | Err(_) => OperationResult::Unknown,
        }
    }
}

/// Returns the number of a client's lines that share a timestamp. Short runs use one, so that they
/// cover more event time. A measurement of availability and memory needs time to pass as it does
/// in production.
fn lines_per_second(plan: &Plan, workload: usize) -> u64 {
    if !plan.has_workload(WorkloadKind::Availability) {
        return 1;
    }
    let workload = &plan.workloads[workload];
    (u64::from(workload.batch) * SECOND).div_ceil(workload.every)
}

/// A rule that matches a known-bad line without any context.
pub const RULE: &str = "
title: Logon of a closed account
id: 0c9c0a0e-6b5e-4c0e-9d0b-0d5f5b1f7a11
tags: [attack.t1078]
logsource: { product: watchfire, category: authentication }
detection:
  selection: { user: ex, status: success }
  condition: selection
level: high
";

/// Formats a successful login, a login to a closed account, or a failed login. `elapsed` is the
/// number of seconds since the start of the log.
fn format_line(line: u64, elapsed: u64, host: u32, truth: GroundTruth) -> String {
    // The offsets give each number a fixed width.
    let hour = 10 + elapsed / 3_600 % 10;
    let minute = elapsed / 60 % 60;
    let second = elapsed % 60;
    let process = 100_000 + line % 900_000;
    let port = 10_000 + line % 50_000;
    let octet = |divisor: u32| 100 + host / divisor % 100;
    let address = format!("10.{}.{}.{}", octet(10_000), octet(100), octet(1));
    // Each host has a server of its own, by whose address a site can be divided.
    let server = format!("192.168.{}.{}", octet(100), octet(1));
    // The lengths match: `Accepted` with `jo` is as long as `Failed` with `root`.
    let (word, user) = match truth {
        GroundTruth::Benign => ("Accepted", "jo"),
        GroundTruth::KnownBad => ("Accepted", "ex"),
        GroundTruth::Unusual => ("Failed", "root"),
    };

    format!(
        "Jan 10 {hour}:{minute:02}:{second:02} {server} sshd[{process}]: {word} password for \
         {user} from {address} port {port} ssh2\n"
    )
}

/// Returns `lines` successful logins, one per second, as training data for the detectors.
pub fn benign_log(lines: u64) -> String {
    let host = |line: u64| domain::entropy::mix64(line / 4) % 64;
    (0..lines).map(|line| format_line(line, line, host(line) as u32, GroundTruth::Benign)).collect()
}

pub fn options() -> parsers::DecoderOptions {
    parsers::DecoderOptions { reference_year: YEAR, ..parsers::DecoderOptions::default() }
}

/// Returns a sender that retries until it is dropped. Like `watchfire send`, it names the site of
/// its `home` node's region, and prefers that node and then that region. `nodes` has the addresses
/// in plan order.
pub fn sender<'a>(
    transport: &'a Transport,
    plan: &Plan,
    nodes: Vec<String>,
    home: usize,
    source: String,
) -> SingleLogSender<'a> {
    let region = plan.nodes[home].region;
    let mut nodes: Vec<_> = nodes.into_iter().zip(&plan.nodes).collect();
    nodes.rotate_left(home);
    nodes.sort_by_key(|(_, node)| node.region != region);

    SingleLogSender {
        transport,
        nodes: nodes.into_iter().map(|(address, _)| address).collect(),
        site: Some(default_site(&plan.regions[region]).into()),
        source,
        durability: Durability::Region,
        options: options(),
        timeout: Duration::MAX,
    }
}

pub fn client_of(source: &str) -> Option<u32> {
    source.strip_prefix(SOURCE_PREFIX)?.parse().ok()
}

/// Returns journal events for the verdicts in a node's store.
pub fn stored_verdicts(store: &Store) -> store::Result<Vec<JournalEvent>> {
    let view = store.view()?;
    let mut all = Vec::new();
    // A ledger lists the scored ranges of a source. Its name is like `12/chaos-3`.
    for name in view.ledger_sources()? {
        let Some((workload, source)) = name.split_once('/') else { continue };
        let Ok(workload) = workload.parse() else { continue };
        let Some(source) = client_of(source) else { continue };

        let ledger = view.ledger(&name)?;
        let entries: Vec<LedgerEntry> = ledger.folded.into_iter().chain(ledger.entries).collect();
        for entry in &entries {
            all.push(JournalEvent::StoredVerdicts {
                workload,
                source,
                start: entry.start / LINE_LEN,
                end: entry.end / LINE_LEN,
                events: entry.events,
            });
        }
        if let Some(end) = entries.iter().map(|entry| entry.end / LINE_LEN).max() {
            all.push(JournalEvent::Ledger { workload, source, end });
        }
    }
    Ok(all)
}

/// Returns journal events for the per-client verdict counts in a node's findings.
pub fn verdict_counts(plan: &Plan, findings: &[ReplicatedFinding]) -> Vec<JournalEvent> {
    let clients: u32 = plan.workloads.iter().map(|work| work.clients).sum();
    let log = |client: u32| hash_bytes(format!("{SOURCE_PREFIX}{client}").as_bytes());
    let logs: BTreeMap<u64, u32> = (0..clients).map(|client| (log(client), client)).collect();

    let mut all = Vec::new();
    for finding in findings {
        let host = host_of(&finding.entity);
        for (log, verdicts) in finding.verdicts_by_source() {
            let Some(&source) = logs.get(&log) else { continue };
            all.push(JournalEvent::Counted { host, source, verdicts });
        }
    }
    all
}

/// Recovers the host number from an address written by [`format_line`].
fn host_of(entity: &Entity) -> Option<u32> {
    let Entity::Host(Host::Ip(IpAddr::V4(address))) = entity else { return None };
    let digits = address.octets().into_iter().skip(1);
    Some(digits.fold(0, |host, octet| host * 100 + u32::from(octet).saturating_sub(100)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_lines_have_equal_length() {
        for (line, host) in [(0, 0), (7, 1), (65_535, 65_535), (9_999_999, 12_345)] {
            for truth in [GroundTruth::Benign, GroundTruth::KnownBad, GroundTruth::Unusual] {
                let row = format_line(line, line, host, truth);
                assert_eq!(row.len() as u64, LINE_LEN, "{row}");
                let address = row.split(' ').find(|word| word.starts_with("10."));
                let entity = Entity::Host(Host::parse(address.unwrap()));
                assert_eq!(host_of(&entity), Some(host));
            }
        }
    }
}
