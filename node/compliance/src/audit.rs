//! Evidence from the audit files. Each node verifies its own, and returns the period's entries.

use crate::sections::{Table, Topic};
use crate::{Period, reachable};
use admin::adapters::audit::{AuditFile, AuditLine, ChainError, verify_chain};
use admin::{ClusterClient, Error, NodeClient, changes};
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
    // An action is the name of a command, or a method and a path such as `/api/v1/keys/ID`.
    let route = line.action.split('?').next().unwrap_or_default();
    match route.split('/').nth(3).unwrap_or(route) {
        _ if route.starts_with("GET ") => Some(Topic::DataRequests),
        "search" | "pseudonyms" | "Search" | "Privacy" | "ExportSubject" | "ExportArchive"
        | "ExportEvidence" => Some(Topic::DataRequests),
        "people" | "keys" | "links" | "barred" | "me" | "PutPerson" | "PutPersonIn"
        | "RemovePerson" | "SetPassword" | "AddPass" | "AddPassIn" | "EndPass" | "BindKey"
        | "Bar" | "Unbar" => Some(Topic::AccessChanges),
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
    modified: Vec<String>,
    /// The first and last number of each run of entries that the file lacks.
    missing: Vec<(u64, u64)>,
    entries: Vec<AuditLine>,
    targets: ResponseTargets,
}

impl rpc::JsonMessage for AuditRequest {}
impl rpc::JsonMessage for AuditReport {}

/// Serves a node's audit file.
pub struct AuditService {
    pub file: AuditFile,
    pub log: ControlLogReader,
    pub targets: ResponseTargets,
}

impl AuditService {
    fn report(
        &self,
        AuditRequest { from, to, after }: AuditRequest,
    ) -> Result<AuditReport, rpc::Error> {
        let mut lines = self.file.entries().map_err(rpc::Error::rejected)?;
        let committed = self.log.read(|log| {
            log.audit()
                .after(0)
                .1
                .map(|(number, entry, hash)| AuditLine::new(number, entry, hash))
                .collect()
        });
        let (mut modified, mut missing, mut recent): (_, _, Vec<AuditLine>) =
            (Vec::new(), Vec::new(), committed.unwrap_or_default());
        // A forger could recompute the whole chain, but not the hashes in the control log.
        let last = lines.last().map_or(0, |line| line.number);
        let stored =
            |number| lines.binary_search_by_key(&number, |it| it.number).ok().map(|at| &lines[at]);
        let forged = recent.iter().find(|it| stored(it.number).is_some_and(|stored| stored != *it));
        modified
            .extend(forged.map(|it| format!("entry {} differs from the control log", it.number)));
        // The file lags by a moment.
        lines.extend(recent.extract_if(.., |line| line.number > last));
        for error in verify_chain(&lines, (0, Default::default())) {
            match error {
                ChainError::Missing(first, last) => missing.push((first, last)),
                ChainError::Changed(_) if modified.len() < MAX_LISTED => {
                    modified.push(error.to_string())
                }
                ChainError::Changed(_) => {}
            }
        }
        let range =
            lines.first().zip(lines.last()).map(|(a, b)| (a.number, b.number, b.hash.clone()));
        let is_wanted = |it: &AuditLine| {
            it.number > after
                && (from.micros()..to.micros()).contains(&it.micros)
                && topic(it).is_some()
        };
        let entries = lines.into_iter().filter(is_wanted).take(PAGE_ENTRIES).collect();
        Ok(AuditReport { range, modified, missing, entries, targets: self.targets })
    }
}

impl rpc::Service for AuditService {
    const NAME: &'static str = "audit";
    type Request = AuditRequest;
    type Response = AuditReport;

    fn audit(AuditRequest { from, to, after }: &AuditRequest) -> Option<String> {
        let period = text::span(*from, *to);
        (*after == 0).then(|| format!("ExportEvidence export a node's audit evidence for {period}"))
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
        })
    }
}

async fn fetch(
    NodeClient { transport, address }: NodeClient,
    Period { from, to }: Period,
) -> Result<AuditReport, Error> {
    let mut entries: Vec<AuditLine> = Vec::new();
    loop {
        let request = AuditRequest { from, to, after: entries.last().map_or(0, |it| it.number) };
        let mut report = rpc::call::<AuditService>(&transport, &address, &request, TIMEOUT).await?;
        let is_last = report.entries.len() < PAGE_ENTRIES;
        entries.append(&mut report.entries);
        if is_last {
            return Ok(AuditReport { entries, ..report });
        }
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

pub(crate) async fn collect(
    cluster: &ClusterClient,
    period: Period,
    incomplete: &mut Vec<String>,
) -> Result<AuditEvidence, Error> {
    let reports =
        reachable(cluster.broadcast(|node| fetch(node, period)).await?, "audit log", incomplete);
    // A node that joined late or was down lacks some entries. One with an intact file prevails.
    let mut ordered: Vec<&AuditReport> = reports.iter().map(|(_, report)| report).collect();
    ordered.sort_by_key(|report| report.modified.is_empty());
    let lines: BTreeMap<u64, &AuditLine> =
        ordered.iter().flat_map(|it| &it.entries).map(|it| (it.number, it)).collect();
    let entries = lines.into_values().map(|line| (line, line.entry())).collect();
    let entries = changes::outcomes(entries, |(_, entry)| entry);
    let table = |wanted: Topic| Table {
        topic: wanted,
        note: "From the audit log. Names in privacy requests appear as the ID of their subject."
            .into(),
        columns: &["Entry", "Time", "User", "Action"],
        rows: entries
            .iter()
            .filter(|(line, _)| topic(line) == Some(wanted))
            .map(|(line, entry)| {
                vec![
                    line.number.to_string(),
                    line.time.clone(),
                    line.actor.clone(),
                    changes::describe(entry),
                ]
            })
            .collect(),
    };
    let chain = |(name, it): &(String, AuditReport)| {
        let (first, last, hash) = it.range.clone().unwrap_or_default();
        let gaps =
            it.missing.iter().take(MAX_LISTED).map(|(first, last)| format!("{first} to {last}"));
        let result = match (&it.modified[..], &it.missing[..]) {
            ([], []) => "verified".to_owned(),
            ([], _) => format!(
                "INCOMPLETE: lacks entries {}; the rest is intact",
                gaps.collect::<Vec<_>>().join(", ")
            ),
            (modified, _) => format!("FAILED: {}", modified.join("; ")),
        };
        vec![name.clone(), format!("{first} to {last}"), result, hash]
    };
    let mut starts = reports.iter().flat_map(|(_, it)| &it.missing).map(|(first, _)| *first);
    let lacks = |report: &AuditReport, number| {
        report.missing.iter().any(|it| (it.0..=it.1).contains(&number))
    };
    if let Some(number) = starts.find(|number| reports.iter().all(|(_, it)| lacks(it, *number))) {
        incomplete
            .push(format!("no reachable node has audit entry {number}, and maybe later ones"));
    }
    let mut tables =
        Vec::from([Topic::AccessChanges, Topic::RuleChanges, Topic::DataRequests].map(table));
    tables.push(Table {
        topic: Topic::AuditChain,
        note:
            "Each node recomputed the hash chain of its whole audit file, and compared it with the \
               replicated log. Keep the last hash: a later report must still contain that entry."
                .into(),
        columns: &["Node", "Entries", "Result", "Last hash"],
        rows: reports.iter().map(chain).collect(),
    });
    Ok(AuditEvidence { tables, targets: ordered.last().map(|it| it.targets).unwrap_or_default() })
}
