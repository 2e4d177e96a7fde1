//! The ingest workload for real data paths. Each client sends an SSH login log, derived from the
//! seed, with `region` durability. At the end, the stored verdicts are read back from the nodes'
//! disks.
//!
//! All lines have the same length, so a byte offset maps directly to an event count.

use crate::journal::{Done, Operation, Truth, What};
use crate::operations::skewed;
use crate::plan::{Plan, unit};
use cluster::fabric::Fabric;
use datapath::client::{Error, Sending, Sent};
use datapath::message::Durability;
use regions::threats::Record;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;
use store::{LedgerEntry, Store};
use threat::Host;
use threat::entity::{Entity, hash_bytes};
use tokio::time::timeout;

/// Length of a line, in bytes.
pub const LINE: u64 = 96;

/// Time after which a client gives up on a chunk until its next operation.
const GIVES_UP: Duration = Duration::from_secs(15);

/// The reference year, because syslog timestamps have none.
const YEAR: i16 = 2026;

/// Random stream IDs, shared with the virtual world.
const EVENTS: u64 = 52;
const HOSTS: u64 = 54;

/// Source names are this prefix followed by the client index.
const SOURCE: &str = "chaos-";

/// The identity and destination of a sending client.
pub struct Sender<'a> {
    pub plan: &'a Plan,
    /// The client's global index, and the index of its workload.
    pub client: usize,
    pub workload: usize,
    /// The transport, and the node addresses in order of preference.
    pub fabric: &'a Fabric,
    pub nodes: Vec<String>,
}

/// A client's progress through its log.
#[derive(Default)]
pub struct Log {
    sent: Sent,
    /// Number of lines generated so far.
    lines: u64,
}

impl Log {
    fn acknowledged(&self) -> u64 {
        self.sent.at.as_ref().map_or(0, |at| at.offset) / LINE
    }

    /// Appends `lines` lines to the log and returns the operation that covers all unacknowledged
    /// lines.
    pub fn more(&mut self, client: usize, lines: u32) -> Operation {
        let start = self.acknowledged();
        self.lines += u64::from(lines);
        Operation::Judge { source: client as u32, start, end: self.lines }
    }

    /// Sends all unacknowledged lines.
    pub async fn send(&mut self, sender: Sender<'_>) -> Done {
        let Sender { plan, client, workload, fabric, nodes } = sender;
        let sending = Sending {
            fabric,
            nodes,
            source: format!("{SOURCE}{client}"),
            durability: Durability::Region,
            options: options(),
            patience: Duration::MAX,
        };
        let mut next = self.acknowledged();
        let end = self.lines;
        let read = |held: &mut Vec<u8>| {
            let before = held.len();
            for line in next..end {
                held.extend(text(plan, (client, workload), line).into_bytes());
            }
            next = end;
            Ok(held.len() - before)
        };
        let sent = sending.send(&mut self.sent, read, |_, _| {});
        match timeout(GIVES_UP, sent).await {
            Ok(Ok(())) => Done::Judged,
            Ok(Err(Error::Refused(_))) => Done::Refused,
            Ok(Err(_)) | Err(_) => Done::Unknown,
        }
    }
}

/// Returns the host and ground truth of a line in a client's log.
pub fn about(plan: &Plan, (client, workload): (usize, usize), line: u64) -> (u32, Truth) {
    let work = &plan.workloads[workload];
    let drawn = plan.draw(EVENTS, client as u64, line);
    let all = work.mix.benign + work.mix.known_bad + work.mix.unusual;
    // All events of one batch concern the same host.
    let few = plan.draw(HOSTS, client as u64, line / u64::from(work.batch));
    let truth = match unit(drawn) * all {
        part if part < work.mix.benign => Truth::Benign,
        part if part < work.mix.benign + work.mix.known_bad => Truth::KnownBad,
        _ => Truth::Unusual,
    };
    (skewed(unit(few), work), truth)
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

/// Returns a line of a client's log: a successful login, a login to a closed account, or a failed
/// login.
fn text(plan: &Plan, whose: (usize, usize), line: u64) -> String {
    let (host, truth) = about(plan, whose, line);
    row(line, host, truth)
}

/// Formats a log line for `host`.
fn row(line: u64, host: u32, truth: Truth) -> String {
    let (minute, second) = (line / 60 % 60, line % 60);
    let (hour, process) = (10 + line / 3_600 % 10, 100_000 + line % 900_000);
    let (a, b, c) = (100 + host / 10_000 % 100, 100 + host / 100 % 100, 100 + host % 100);
    let (word, user) = match truth {
        Truth::Benign => ("Accepted", "jo"),
        Truth::KnownBad => ("Accepted", "ex"),
        Truth::Unusual => ("Failed", "root"),
    };
    let port = 10_000 + line % 50_000;
    format!(
        "Jan 10 {hour}:{minute:02}:{second:02} gate sshd[{process}]: {word} password for {user} \
         from 10.{a}.{b}.{c} port {port} ssh2\n"
    )
}

/// Returns `lines` successful logins, one per second, as training data for the detectors.
pub fn usual(lines: u64) -> String {
    let host = |line: u64| threat::entropy::mix64(line / 4) % 64;
    (0..lines).map(|line| row(line, host(line) as u32, Truth::Benign)).collect()
}

/// Returns the parser options for client logs.
pub fn options() -> intake::Options {
    intake::Options { reference_year: YEAR, ..intake::Options::default() }
}

/// Returns the client index encoded in a source name.
pub fn client_of(source: &str) -> Option<u32> {
    source.strip_prefix(SOURCE)?.parse().ok()
}

/// Returns journal events for the verdicts in a node's store.
///
/// # Errors
/// Fails if the store cannot be read.
pub fn kept(store: &Store) -> store::Result<Vec<What>> {
    let (view, mut all) = (store.view()?, Vec::new());
    for name in view.ledger_sources()? {
        let of = name.split_once('/');
        let of = of.and_then(|(work, source)| Some((work.parse().ok()?, client_of(source)?)));
        let Some((workload, source)) = of else { continue };
        let ledger = view.ledger(&name)?;
        let entries: Vec<LedgerEntry> = ledger.folded.into_iter().chain(ledger.entries).collect();
        all.extend(entries.iter().map(|entry| {
            let (start, end, events) = (entry.start / LINE, entry.end / LINE, entry.events);
            What::Kept { workload, source, start, end, events }
        }));
        let end = entries.iter().map(|entry| entry.end / LINE).max();
        all.extend(end.map(|end| What::Ledger { workload, source, end }));
    }
    Ok(all)
}

/// Returns journal events for the per-client verdict counts in a node's findings.
pub fn counted(plan: &Plan, threats: &[Record]) -> Vec<What> {
    let clients: u32 = plan.workloads.iter().map(|work| work.clients).sum();
    let log = |client: u32| hash_bytes(format!("{SOURCE}{client}").as_bytes());
    let logs: BTreeMap<u64, u32> = (0..clients).map(|client| (log(client), client)).collect();
    let mut all = Vec::new();
    for threat in threats {
        let mut sums: BTreeMap<u32, u64> = BTreeMap::new();
        for count in threat.counts() {
            if let Some(source) = logs.get(&count.source) {
                *sums.entry(*source).or_default() += count.verdicts;
            }
        }
        let host = host_of(&threat.entity);
        all.extend(sums.into_iter().map(|(source, verdicts)| What::Counted {
            host,
            known_bad: false,
            source,
            verdicts,
        }));
    }
    all
}

/// Recovers the host number from an address written by [`format_line`].
fn host_of(entity: &Entity) -> Option<u32> {
    let Entity::Host(Host::Ip(IpAddr::V4(address))) = entity else { return None };
    let digits = address.octets().into_iter().skip(1);
    Some(digits.fold(0, |host, two| host * 100 + u32::from(two).saturating_sub(100)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_is_as_long_as_any_other() {
        for (line, host) in [(0, 0), (7, 1), (65_535, 65_535), (9_999_999, 12_345)] {
            for truth in [Truth::Benign, Truth::KnownBad, Truth::Unusual] {
                let row = row(line, host, truth);
                assert_eq!(row.len() as u64, LINE, "{row}");
                let address = row.split(' ').find(|word| word.starts_with("10."));
                let entity = Entity::Host(Host::parse(address.unwrap()));
                assert_eq!(host_of(&entity), Some(host));
            }
        }
    }
}
