//! Evidence from the audit files. Each node verifies its own, and returns the period's entries.
//!
//! The entries are numbered, and each one's hash covers the previous hash. The control log holds
//! only the latest ones, and every node appends them to its own file.

use crate::sections::{Table, Topic};
use crate::{Period, reachable};
use admin::{ClusterClient, Error, NodeClient, changes};
use audit_log::adapters::log_file::{AuditFile, AuditLine, ChainError, ChainLink, verify_chain};
use cluster::member::ControlLogReader;
use cluster::transport::{Caller, Permission};
use cluster::{BoxFuture, rpc};
use domain::Timestamp;
use incidents::targets::ResponseTargets;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

const TIMEOUT: Duration = Duration::from_secs(15);
/// The entries in one response, and in all of them.
const PAGE_ENTRIES: usize = 2_000;
const MAX_ENTRIES: usize = 100_000;
/// The defects that are named per file.
const MAX_LISTED: usize = 10;

/// Returns the topic of an entry, or `None` for routine work. Unknown actions count as changes.
fn topic(line: &AuditLine) -> Option<Topic> {
    // An action is the name of a command, such as `AddPass` (which creates a key or link), or a
    // request such as `DELETE /api/v1/keys/ID`, whose resource follows the third slash.
    let route = line.action.split('?').next().unwrap_or_default();
    match route.split('/').nth(3).unwrap_or(route) {
        // The only `GET` requests that are audited are exports.
        _ if route.starts_with("GET ") => Some(Topic::DataRequests),
        "search" | "pseudonyms" | "Search" | "Privacy" | "ExportSubject" | "ExportArchive"
        | "ExportEvidence" | "ExportTimeline" => Some(Topic::DataRequests),
        "people" | "keys" | "links" | "barred" | "me" | "PutPerson" | "PutPersonIn"
        | "RemovePerson" | "SetPassword" | "AddPass" | "AddPassIn" | "EndPass" | "BindKey"
        | "ReplacePass" | "SecondFactor" | "second-factor" | "Bar" | "Unbar" => {
            Some(Topic::AccessChanges)
        }
        "findings" | "incidents" | "bulk-operations" | "sessions" | "openid" | "Handle"
        | "ChangeIncident" => None,
        _ => Some(Topic::RuleChanges),
    }
}

/// Asks for one page of a period's entries: those whose number is above `after`.
#[derive(Serialize, Deserialize)]
pub struct AuditRequest {
    from: Timestamp,
    to: Timestamp,
    after: u64,
}

#[derive(Serialize, Deserialize)]
pub struct AuditReport {
    /// The numbers of the first and the last entry of the file, and the hash of the last.
    range: Option<(u64, u64, String)>,
    /// Descriptions of the entries that were tampered with.
    modified: Vec<String>,
    /// The first and last number of each run of entries that the file lacks.
    missing: Vec<(u64, u64)>,
    entries: Vec<AuditLine>,
    /// The node's configured response times for incidents, which another section needs.
    targets: ResponseTargets,
}

impl rpc::JsonMessage for AuditRequest {}
impl rpc::JsonMessage for AuditReport {}

impl AuditReport {
    fn lacks_entry(&self, number: u64) -> bool {
        self.missing.iter().any(|&(first, last)| (first..=last).contains(&number))
    }
}

/// Returns the first committed entry that the file has in a different form.
fn find_forged<'a>(committed: &'a [AuditLine], file: &[AuditLine]) -> Option<&'a AuditLine> {
    committed.iter().find(|entry| {
        let position = file.binary_search_by_key(&entry.number, |line| line.number);
        position.is_ok_and(|index| file[index] != **entry)
    })
}

/// Serves a node's audit file.
pub struct AuditService {
    pub file: AuditFile,
    pub log: ControlLogReader,
    pub targets: ResponseTargets,
}

impl AuditService {
    /// Returns the recent entries that the control log still holds.
    fn committed_lines(&self) -> Vec<AuditLine> {
        let lines = self.log.read(|log| {
            let (_, entries) = log.audit().after(0);
            entries.map(|(number, entry, hash)| AuditLine::new(number, entry, hash)).collect()
        });
        lines.unwrap_or_default()
    }

    /// Selects the requested page of entries. The first page also verifies the whole chain.
    fn report(&self, request: AuditRequest) -> Result<AuditReport, host::files::Error> {
        let AuditRequest { from, to, after } = request;
        let is_wanted = |line: &AuditLine| {
            line.number > after
                && (from.micros()..to.micros()).contains(&line.micros)
                && topic(line).is_some()
        };
        let committed = self.committed_lines();
        let mut before = self.file.start()?;
        let mut report = AuditReport {
            range: None,
            modified: Vec::new(),
            missing: Vec::new(),
            entries: Vec::new(),
            targets: self.targets,
        };

        let mut parts = self.file.parts(before.number.max(after))?.peekable();
        while let Some(part) = parts.next() {
            let mut lines = part?;
            // A forger could recompute the whole chain, but not the hashes in the control log.
            if let Some(forged) = find_forged(&committed, &lines) {
                report
                    .modified
                    .push(format!("entry {} differs from the control log", forged.number));
            }
            if parts.peek().is_none() {
                // Entries reach the file shortly after they commit, so add those that it lacks.
                let last = lines.last().map_or(before.number, |line| line.number);
                lines.extend(committed.iter().filter(|line| line.number > last).cloned());
            }

            if after == 0 {
                report.verify(&lines, before);
            }
            before = lines.last().map_or(before, AuditLine::link);
            let room = PAGE_ENTRIES - report.entries.len();
            report.entries.extend(lines.into_iter().filter(is_wanted).take(room));
            if after > 0 && report.entries.len() == PAGE_ENTRIES {
                break;
            }
        }
        Ok(report)
    }
}

impl AuditReport {
    /// Notes the range and the defects of the `lines` that follow the entry `before`.
    fn verify(&mut self, lines: &[AuditLine], before: ChainLink) {
        for error in verify_chain(lines, before) {
            match error {
                ChainError::Missing { first, last } => self.missing.push((first, last)),
                ChainError::Changed(_) if self.modified.len() < MAX_LISTED => {
                    self.modified.push(error.to_string());
                }
                ChainError::Changed(_) => {}
            }
        }

        if let Some((first, last)) = lines.first().zip(lines.last()) {
            let first = self.range.as_ref().map_or(first.number, |(known, ..)| *known);
            self.range = Some((first, last.number, last.hash.clone()));
        }
    }
}

impl rpc::Service for AuditService {
    const NAME: &'static str = "audit";
    const TIME_LIMIT: Option<Duration> = Some(TIMEOUT);
    type Request = AuditRequest;
    type Response = AuditReport;

    /// Describes every page for the audit log, because a caller need not ask for the first.
    fn audit(AuditRequest { from, to, after }: &AuditRequest) -> Option<String> {
        let period = formatting::span(*from, *to);
        let part = if *after == 0 { "" } else { "more of " };
        Some(format!("ExportEvidence export {part}a node's audit evidence for {period}"))
    }

    fn is_export(_: &Self::Request) -> bool {
        true
    }

    fn permission(_: &Self::Request) -> Permission {
        Permission::Read
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        request: AuditRequest,
    ) -> BoxFuture<'_, Result<AuditReport, rpc::Error>> {
        Box::pin(async move {
            platform::task::spawn_blocking(move || self.report(request))
                .await
                .map_err(rpc::Error::rejected)?
                .map_err(rpc::Error::rejected)
        })
    }
}

/// Fetches all pages of one node's report.
async fn fetch(
    NodeClient { transport, address }: NodeClient,
    Period { from, to }: Period,
) -> Result<AuditReport, Error> {
    let mut entries: Vec<AuditLine> = Vec::new();
    let mut verified = None;
    loop {
        let request =
            AuditRequest { from, to, after: entries.last().map_or(0, |line| line.number) };
        let mut report = rpc::call::<AuditService>(&transport, &address, &request, TIMEOUT).await?;

        let is_last = report.entries.len() < PAGE_ENTRIES;
        entries.append(&mut report.entries);
        // Only the first page describes the chain.
        let first = verified.take().unwrap_or(report);
        if is_last {
            return Ok(AuditReport { entries, ..first });
        }
        verified = Some(first);
        if entries.len() >= MAX_ENTRIES {
            return Err(Error::Declined(format!(
                "over {MAX_ENTRIES} entries; choose a shorter period"
            )));
        }
    }
}

pub(crate) struct AuditEvidence {
    pub tables: Vec<Table>,
    pub targets: ResponseTargets,
}

/// Builds the audit tables of a compliance report from all nodes. Unreachable nodes and lost
/// entries are described in `incomplete`.
pub(crate) async fn collect(
    cluster: &ClusterClient,
    period: Period,
    incomplete: &mut Vec<String>,
) -> Result<AuditEvidence, Error> {
    let reports =
        reachable(cluster.broadcast(|node| fetch(node, period)).await?, "audit log", incomplete);
    if let Some(number) = find_lost_entry(&reports) {
        incomplete
            .push(format!("no reachable node has audit entry {number}, and maybe later ones"));
    }

    // A node that joined late or was down lacks some entries, so all reports are merged. Intact
    // files come last, so that their entries overwrite those of a modified file.
    let mut intact_last: Vec<&AuditReport> = reports.iter().map(|(_, report)| report).collect();
    intact_last.sort_by_key(|report| report.modified.is_empty());
    let lines = intact_last
        .iter()
        .flat_map(|report| &report.entries)
        .map(|line| (line.number, line))
        .collect();
    let targets = intact_last.last().map(|report| report.targets).unwrap_or_default();

    let mut tables = entry_tables(lines);
    tables.push(chain_table(&reports));
    Ok(AuditEvidence { tables, targets })
}

/// Returns the number of an entry that every node lacks.
fn find_lost_entry(reports: &[(String, AuditReport)]) -> Option<u64> {
    let gaps = reports.iter().flat_map(|(_, report)| &report.missing);
    gaps.map(|(first, _)| *first)
        .find(|number| reports.iter().all(|(_, report)| report.lacks_entry(*number)))
}

/// Sorts the entries, which are keyed by their number, into one table per topic.
fn entry_tables(lines: BTreeMap<u64, &AuditLine>) -> Vec<Table> {
    let entries = lines.into_values().map(|line| (line, line.entry())).collect();
    // A failed request has two entries, of which only the second is kept.
    let entries = changes::outcomes(entries, |(_, entry)| entry);
    let note = "From the audit log. Names in privacy requests appear as the ID of their subject.";

    let table = |wanted: Topic| {
        let selected = entries.iter().filter(|(line, _)| topic(line) == Some(wanted));
        let rows = selected.map(|(line, entry)| {
            let action = changes::describe(entry);
            vec![line.number.to_string(), line.time.clone(), line.actor.clone(), action]
        });
        Table {
            topic: wanted,
            note: note.into(),
            columns: &["Entry", "Time", "User", "Action"],
            rows: rows.collect(),
        }
    };
    Vec::from([Topic::AccessChanges, Topic::RuleChanges, Topic::DataRequests].map(table))
}

fn chain_table(reports: &[(String, AuditReport)]) -> Table {
    let rows = reports.iter().map(|(node, report)| {
        let (first, last, hash) = report.range.clone().unwrap_or_default();
        vec![node.clone(), format!("{first} to {last}"), describe_integrity(report), hash]
    });
    let note = "Each node recomputed the hash chain of its whole audit file, and compared it with \
        the replicated log. Keep the last hash: a later report must still contain that entry.";

    Table {
        topic: Topic::AuditChain,
        note: note.into(),
        columns: &["Node", "Entries", "Result", "Last hash"],
        rows: rows.collect(),
    }
}

fn describe_integrity(report: &AuditReport) -> String {
    if !report.modified.is_empty() {
        return format!("FAILED: {}", report.modified.join("; "));
    }
    if report.missing.is_empty() {
        return "verified".to_owned();
    }

    let listed = report.missing.iter().take(MAX_LISTED);
    let gaps: Vec<String> = listed.map(|(first, last)| format!("{first} to {last}")).collect();
    format!("INCOMPLETE: lacks entries {}; the rest is intact", gaps.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_page_of_evidence_is_audited() {
        let time = Timestamp::from_micros(0);
        for after in [0, 1] {
            let request = AuditRequest { from: time, to: time, after };
            assert!(<AuditService as rpc::Service>::audit(&request).is_some());
        }
    }
}
