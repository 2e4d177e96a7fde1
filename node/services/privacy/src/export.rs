//! Collects a subject's data on one node, as lines of JSON.
//!
//! A subject's data is whatever an erasure of it would cover, so an `Erasures` with only that
//! subject serves as the filter.
//!
//! A profile is stored under *keys*, which are hashes of the name, some of them combined with a
//! *product* such as `aws`. Hashes cannot be searched for a name, so a subject lists the keys that
//! it may have, up to a fixed number.

use crate::node_data::{NodeData, Result, covers_sample};
use crate::times::parse_time;
use archive::ArchiveGap;
use cluster::replication::ReplicatedFinding;
use domain::{Example, Filing, FindingId, Timestamp};
use erasure::{Erasures, Subject};
use features::state::{StateEntry, StateKind, profile_keys};
use incidents::settled::SettledIncident;
use parsers::{Parser, Parsers};
use search::{StoredRow, TimeRange, format_time};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;
use store::{EntityState, PersonalRecord};
use tokio::sync::mpsc;

/// The spellings of a name that a preview returns. More would not fit into a subject, which then
/// reports that it is full.
const MAX_SPELLINGS: usize = erasure::MAX_PROFILE_KEYS;

/// Returns the subject with this name, and with the keys of its profiles. Each spelling has other
/// keys, so `ann` also gets those of `ANN`, `Ann` and the spellings `observed` in findings.
pub fn subject(
    name: &str,
    observed: &BTreeSet<String>,
) -> std::result::Result<Subject, erasure::NameError> {
    let name = name.trim();
    let parsers = Parsers::default();
    let products = products_with_profiles(&parsers);

    let lower = name.to_lowercase();
    let mut letters = lower.chars();
    let capitalized =
        letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect();
    let mut spellings = vec![name.to_owned(), lower];
    spellings.extend(observed.iter().cloned().chain([name.to_uppercase(), capitalized]));

    // Keys beyond the subject's limit are dropped. Those that are combined with each product are by
    // far the most, so they come last.
    let common = spellings.iter().flat_map(|spelling| profile_keys(spelling, []));
    let by_product =
        spellings.iter().flat_map(|spelling| profile_keys(spelling, products.iter().copied()));
    Ok(Subject::new(name)?.with_profiles(common.chain(by_product)))
}

/// Returns the products at which an account can have a profile: those that log API calls or
/// sign-ins. Keys for other products would only use up the subject's limit.
fn products_with_profiles(parsers: &Parsers) -> BTreeSet<&str> {
    let logs_accounts = |parser: &&Parser| {
        let classes = parser.classes();
        classes.contains("api") || classes.contains("authentication")
    };
    let sources = parsers.iter().filter(logs_accounts).flat_map(Parser::log_sources);

    // Logons in a host's own log belong to the profile of the host.
    sources.map(|(product, _)| product).filter(|product| *product != "linux").collect()
}

/// The findings that an erasure would affect.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Preview {
    /// The findings about the subject, which are deleted.
    pub findings: u64,
    /// The findings about others, from which the name is removed.
    pub mentions: u64,
    /// The time of their last event.
    pub latest: Option<Timestamp>,
    /// The forms of the name in those findings, which the caller passes to [`subject`].
    pub spellings: BTreeSet<String>,
    /// The records that mention the subject in a sample of one node's archive, and its size.
    pub sampled: (u64, u64),
}

impl Preview {
    /// Counts a finding if it involves the subject, and notes how it spells the name.
    fn add(&mut self, filter: &Erasures, finding: &ReplicatedFinding) {
        match relation(filter, finding) {
            Relation::About => self.findings += 1,
            Relation::Mentions => self.mentions += 1,
            Relation::Unrelated => return,
        }
        self.latest = self.latest.max(Some(finding.last_seen));

        // Collect the spellings of the name. Compound targets, such as `host:port`, are left out.
        let targets = finding.targets.iter().map(ToString::to_string);
        for name in std::iter::once(finding.entity.to_string()).chain(targets) {
            if filter.covers([&name], finding.first_seen)
                && !name.contains([':', '/'])
                && self.spellings.len() < MAX_SPELLINGS
            {
                self.spellings.insert(name);
            }
        }
    }
}

/// The relation of a finding to a subject.
#[derive(PartialEq)]
enum Relation {
    About,
    Mentions,
    Unrelated,
}

/// Returns whether an erasure would delete the finding (`About`), or only remove the name from its
/// targets (`Mentions`). The filter takes a time, because an erasure spares later data.
fn relation(filter: &Erasures, finding: &ReplicatedFinding) -> Relation {
    if filter.covers_finding(&finding.entity, finding.targets.iter(), finding.first_seen) {
        Relation::About
    } else if filter.covers(finding.targets.iter(), finding.first_seen) {
        Relation::Mentions
    } else {
        Relation::Unrelated
    }
}

fn finding_json(finding: &ReplicatedFinding) -> Value {
    json!({
        "kind": "finding",
        "id": finding.id,
        "entity": finding.entity.to_string(),
        "activity": finding.name(),
        "technique": finding.technique,
        "severity": formatting::severity_key(finding.effective_severity()),
        "first_seen": format_time(finding.first_seen),
        "last_seen": format_time(finding.last_seen),
        "events": finding.verdicts(),
        "targets": Vec::from_iter(finding.targets.iter()),
        "rules": Vec::from_iter(finding.rules.iter()),
        "status": finding.status(),
        "label": finding.classification(),
    })
}

/// Describes an *example*, a flagged event that is stored with a finding or an analyst's label.
fn example_json(kind: &str, finding: FindingId, example: &Example) -> Value {
    json!({
        "kind": kind,
        "finding": finding,
        "time": format_time(example.time),
        "source": example.source,
        "summary": example.summary,
        "raw": example.raw,
        "context": example.context,
    })
}

/// Describes a filing. Its *weak signal* is activity that added to an entity's risk without making
/// a finding.
fn filing_json(id: FindingId, filing: &Filing) -> Value {
    let terms: Vec<_> = filing.terms.iter().collect();
    let host = filing.host_name.as_ref().map(|(_, name)| name);
    let signal = filing.signal.as_ref().map(|signal| {
        json!({
            "entity": signal.entity.to_string(),
            "time": format_time(signal.time),
            "strength": signal.strength,
        })
    });

    json!({
        "kind": "search_terms",
        "finding": id,
        "host": host,
        "terms": terms,
        "weak_signal": signal,
    })
}

/// Describes a profile with its bytes in hex and, if it is an account's, also in readable form.
fn profile_json(EntityState { kind, key, bytes, .. }: EntityState) -> Value {
    let table = StateKind::from_u8(kind).map(|kind| format!("{kind:?}"));
    let counters = formatting::hex(&bytes);
    // The entry is built only to decode its bytes, so the site and the owner are placeholders.
    let entry = StateEntry { site: Default::default(), kind, key, owner: 0, bytes };
    let account =
        if kind == StateKind::Account as u8 { entry.account_profile().ok() } else { None };

    json!({ "kind": "profile", "table": table, "account": account, "encoded": counters })
}

fn archived_json(row: StoredRow) -> Value {
    json!({
        "kind": "record",
        "time": format_time(row.time),
        "site": row.site,
        "source": row.source,
        "offset": row.offset,
        "raw": row.raw,
    })
}

/// Describes a period that the export does not cover. An absent time is unbounded.
fn gap_json(ArchiveGap { times, reason, is_loss }: ArchiveGap) -> Value {
    let from = (times.from != TimeRange::ALL.from).then(|| format_time(times.from));
    let to = (times.to != TimeRange::ALL.to).then(|| format_time(times.to));
    json!({ "kind": "gap", "from": from, "to": to, "reason": reason, "lost": is_loss })
}

/// Sends a value, and breaks once the receiver is gone. It blocks. The archive passes `None`
/// between matches, so that an abandoned export stops even if nothing more is found.
fn send_line(lines: &mpsc::Sender<String>, value: Option<Value>) -> ControlFlow<()> {
    if let Some(value) = value
        && platform::task::block_on(lines.send(value.to_string())).is_err()
    {
        return ControlFlow::Break(());
    }
    if lines.is_closed() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
}

fn stored_json(record: PersonalRecord) -> Vec<Value> {
    match record {
        // `export` has already listed the finding from its replicated record.
        PersonalRecord::Finding(_) => Vec::new(),
        PersonalRecord::Example(id, _, example) => vec![example_json("evidence", id, &example)],
        PersonalRecord::Match(matched) => vec![json!({
            "kind": "timeline", "finding": matched.finding, "time": format_time(matched.time),
            "source": matched.log, "summary": matched.summary, "raw": matched.record,
        })],
        PersonalRecord::Label(label) => label
            .examples
            .iter()
            .map(|example| example_json("label", label.finding, example))
            .collect(),
        PersonalRecord::Filing(id, filing) => vec![filing_json(id, &filing)],
        PersonalRecord::Profile(state) => vec![profile_json(state)],
    }
}

impl NodeData {
    /// Measures what erasing the subject would affect, without changing anything. The archive is
    /// only sampled.
    pub(crate) async fn preview(&self, subject: &Subject) -> Result<Preview> {
        let filter = Arc::new(Erasures::only(subject));
        let mut preview = Preview::default();
        self.findings.for_each(|finding| preview.add(&filter, finding)).await;
        let add_settled = |incident: SettledIncident| {
            incident.findings.iter().for_each(|finding| preview.add(&filter, &finding.record));
        };
        self.incidents.for_each_settled(add_settled).await?;
        let archive = Arc::clone(&self.archive);
        let sample = platform::task::spawn_blocking(move || archive.sample(&filter)).await??;
        Ok(Preview { sampled: (sample.covered, sample.rows), ..preview })
    }

    /// Sends all data of a subject, and stops early if the receiver is dropped.
    pub(crate) async fn export(self, subject: Subject, lines: mpsc::Sender<String>) -> Result<()> {
        let filter = Arc::new(Erasures::only(&subject));
        let mut values = Vec::new();

        let mut ids = BTreeSet::new();
        self.findings
            .for_each(|finding| {
                if relation(&filter, finding) != Relation::Unrelated {
                    values.push(finding_json(finding));
                    ids.insert(finding.id);
                }
            })
            .await;

        let snapshot = self.incidents.snapshot().await?;
        let mut settled = Vec::new();
        let add_settled = |incident: SettledIncident| {
            let known = ids.len();
            for finding in &incident.findings {
                if relation(&filter, &finding.record) != Relation::Unrelated {
                    values.push(finding_json(&finding.clone().closed(incident.settled_at).record));
                    ids.insert(finding.record.id);
                }
            }
            settled.extend((ids.len() > known).then(|| incident.describe()).flatten());
        };
        self.incidents.for_each_settled(add_settled).await?;

        let in_memory = snapshot.list.incidents.iter().filter(|own| !own.details.is_settled);
        for incident in in_memory.chain(&settled) {
            let findings: Vec<FindingId> =
                incident.findings().filter(|id| ids.contains(id)).collect();
            if !findings.is_empty() {
                let title = &incident.summary.title;
                let opened = format_time(incident.opened_at);
                values.push(json!({
                    "kind": "incident", "id": incident.id, "title": title, "opened": opened,
                    "status": incident.status, "findings": findings,
                }));
            }
        }

        for record in self.incidents.covered_records(&filter) {
            if let incidents::Record::Investigation { incident, result } = &record {
                let steps = result.val.steps.iter().filter(|step| step.is_covered_by(&filter));
                values.extend(steps.map(|step| {
                    json!({
                        "kind": "step", "incident": incident, "text": step.first.summary,
                        "time": format_time(step.first.time),
                    })
                }));
            }
            if let Some(comment) = record.comment() {
                let time = format_time(comment.stamp.wall);
                values.push(json!({
                    "kind": "comment", "incident": comment.incident, "time": time,
                    "text": comment.text.val,
                }));
            }
        }

        let samples = self.retraining.samples().await;
        values.extend(samples.iter().filter(|row| covers_sample(&filter, row)).map(|row| {
            json!({
                "kind": "training_sample", "entity": row.name, "time": format_time(row.time),
                "features": row.inputs.numeric,
            })
        }));

        platform::task::spawn_waiting(move || self.export_files(&filter, values, &lines)).await?
    }

    /// Sends `values`, followed by the data in the store, the delivery log and the archive.
    fn export_files(
        &self,
        filter: &Arc<Erasures>,
        mut values: Vec<Value>,
        lines: &mpsc::Sender<String>,
    ) -> Result<()> {
        self.store.view()?.for_each_covered(filter, |record| values.extend(stored_json(record)))?;
        // This only reads the log: returning `true` keeps each entry.
        self.notifier.edit_log(|entry| {
            if filter.covers([&entry.summary], parse_time(&entry.at)) {
                values.push(json!({
                    "kind": "delivery", "time": entry.at, "channel": entry.channel,
                    "summary": entry.summary,
                }));
            }
            true
        })?;
        values.extend(self.archive.gaps()?.into_iter().map(gap_json));

        for value in values {
            if send_line(lines, Some(value)).is_break() {
                break;
            }
        }
        self.archive.for_each_covered(filter, |row| send_line(lines, row.map(archived_json)))?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usual_spellings_of_a_name_fit_into_a_subject() {
        let subject = subject("Ann.Lee", &BTreeSet::new()).unwrap();
        assert!(!subject.is_full(), "{} keys", subject.profiles.len());
    }
}
