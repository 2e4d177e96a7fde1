//! Collects a subject's data on one node, as lines of JSON.

use crate::node_data::{NodeData, Result, covers_sample, delivery_time};
use cluster::replication::ReplicatedFinding;
use detection::features::state::{StateKind, profile_keys};
use domain::{Example, FindingId, Timestamp};
use erasure::{Erasures, Subject};
use parsers::{Parser, Parsers};
use search::format_time;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;
use store::PersonalRecord;
use tokio::sync::mpsc;

/// The spellings of a name that a preview returns. More would not fit into a subject, which then
/// reports that it is full.
const MAX_SPELLINGS: usize = erasure::MAX_PROFILE_KEYS;

/// Returns the subject with this name. Profiles are stored by exact spelling, so it covers the
/// usual ones and those `observed`.
pub fn subject(
    name: &str,
    observed: &BTreeSet<String>,
) -> std::result::Result<Subject, &'static str> {
    let name = name.trim();
    let parsers = Parsers::default();
    let products = products_with_profiles(&parsers);
    let lower = name.to_lowercase();
    let mut letters = lower.chars();
    let capitalized =
        letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect();
    let mut spellings = vec![name.to_owned(), lower];
    spellings.extend(observed.iter().cloned().chain([name.to_uppercase(), capitalized]));
    let common = spellings.iter().flat_map(|it| profile_keys(it, []));
    let by_product = spellings.iter().flat_map(|it| profile_keys(it, products.iter().copied()));
    Ok(Subject::new(name)?.with_profiles(common.chain(by_product)))
}

/// Returns the products at which an account can have a profile: those that log API calls or
/// sign-ins. A subject has room for few keys, so none are spent on the others.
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
    pub spellings: BTreeSet<String>,
    /// The records that mention the subject in a sample of one node's archive, and its size.
    pub sampled: (u64, u64),
}

/// Returns whether a finding is about the subject, or `None` if it does not even mention it.
fn relation(filter: &Erasures, it: &ReplicatedFinding) -> Option<bool> {
    let is_about = filter.covers_finding(&it.entity, it.targets.iter(), it.first_seen);
    (is_about || filter.covers(it.targets.iter(), it.first_seen)).then_some(is_about)
}

fn finding_json(it: &ReplicatedFinding) -> Value {
    json!({
        "kind": "finding", "id": it.id, "entity": it.entity.to_string(), "activity": it.name(),
        "technique": it.technique, "severity": text::severity_key(it.effective_severity()),
        "first_seen": format_time(it.first_seen), "last_seen": format_time(it.last_seen),
        "events": it.verdicts(), "targets": Vec::from_iter(it.targets.iter()),
        "rules": Vec::from_iter(it.rules.iter()), "status": it.status(),
        "label": it.classification(),
    })
}

fn example_json(kind: &str, finding: FindingId, it: &Example) -> Value {
    json!({
        "kind": kind, "finding": finding, "time": format_time(it.time), "source": it.source,
        "summary": it.summary, "raw": it.raw, "context": it.context,
    })
}

fn stored_json(record: PersonalRecord) -> Vec<Value> {
    match record {
        // The replicated record stands for it.
        PersonalRecord::Finding(_) => Vec::new(),
        PersonalRecord::Example(id, _, example) => vec![example_json("evidence", id, &example)],
        PersonalRecord::Match(matched) => vec![json!({
            "kind": "timeline", "finding": matched.finding, "time": format_time(matched.time),
            "source": matched.log, "summary": matched.summary, "raw": matched.record,
        })],
        PersonalRecord::Label(label) => {
            label.examples.iter().map(|it| example_json("label", label.finding, it)).collect()
        }
        PersonalRecord::Filing(id, filing) => {
            let terms: Vec<_> = filing.terms.iter().collect();
            let host = filing.host_name.as_ref().map(|(_, name)| name);
            let signal = filing.signal.as_ref().map(|it| {
                json!({
                    "entity": it.entity.to_string(), "time": format_time(it.time),
                    "strength": it.strength,
                })
            });
            vec![json!({
                "kind": "search_terms", "finding": id, "host": host, "terms": terms,
                "weak_signal": signal,
            })]
        }
        PersonalRecord::Profile(state) => {
            let table = StateKind::from_u8(state.kind).map(|kind| format!("{kind:?}"));
            let (kind, key, bytes) = (state.kind, state.key, state.bytes);
            let counters = text::hex(&bytes);
            let entry = detection::features::state::StateEntry {
                site: Default::default(),
                kind,
                key,
                owner: 0,
                bytes,
            };
            let account =
                (kind == StateKind::Account as u8).then(|| entry.account_profile().ok()).flatten();
            vec![json!({
                "kind": "profile", "table": table, "account": account, "encoded": counters,
            })]
        }
    }
}

impl NodeData {
    pub(crate) async fn preview(&self, subject: &Subject) -> Result<Preview> {
        let (filter, mut preview) = (Erasures::only(subject), Preview::default());
        self.findings
            .for_each(|finding| {
                let Some(is_about) = relation(&filter, finding) else { return };
                *(if is_about { &mut preview.findings } else { &mut preview.mentions }) += 1;
                preview.latest = preview.latest.max(Some(finding.last_seen));
                for name in [finding.entity.to_string()]
                    .into_iter()
                    .chain(finding.targets.iter().map(|it| it.to_string()))
                {
                    if filter.covers([&name], finding.first_seen)
                        && !name.contains([':', '/'])
                        && preview.spellings.len() < MAX_SPELLINGS
                    {
                        preview.spellings.insert(name);
                    }
                }
            })
            .await;
        let (archive, filter) = (Arc::clone(&self.archive), Arc::new(filter));
        let sampled = platform::task::spawn_blocking(move || archive.sample(&filter)).await??;
        Ok(Preview { sampled, ..preview })
    }

    /// Sends all data of a subject, and stops early if the receiver is dropped.
    pub(crate) async fn export(self, subject: Subject, lines: mpsc::Sender<String>) -> Result<()> {
        let (filter, mut values, mut ids) =
            (Arc::new(Erasures::only(&subject)), Vec::new(), BTreeSet::new());
        self.findings
            .for_each(|finding| {
                if relation(&filter, finding).is_some() {
                    values.push(finding_json(finding));
                    ids.insert(finding.id);
                }
            })
            .await;
        for it in &self.incidents.snapshot().await?.list.incidents {
            let findings: Vec<FindingId> = it.findings().filter(|id| ids.contains(id)).collect();
            if !findings.is_empty() {
                let (title, opened) = (&it.summary.title, format_time(it.opened_at));
                values.push(json!({
                    "kind": "incident", "id": it.id, "title": title, "opened": opened,
                    "status": it.status, "findings": findings,
                }));
            }
        }
        for record in self.incidents.covered_comments(&filter) {
            if let Some(it) = record.comment() {
                let time = format_time(it.stamp.wall);
                values.push(json!({
                    "kind": "comment", "incident": it.incident, "time": time,
                    "text": it.text.val,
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

    fn export_files(
        &self,
        filter: &Arc<Erasures>,
        mut values: Vec<Value>,
        lines: &mpsc::Sender<String>,
    ) -> Result<()> {
        self.store.view()?.for_each_covered(filter, |record| values.extend(stored_json(record)))?;
        self.notifier.edit_log(|it| {
            if filter.covers([&it.summary], delivery_time(&it.at)) {
                values.push(json!({
                    "kind": "delivery", "time": it.at, "channel": it.channel,
                    "summary": it.summary,
                }));
            }
            true
        })?;
        let send_line = |value: Value| platform::task::block_on(lines.send(value.to_string()));
        let send = |value: Option<Value>| match value.map(send_line) {
            Some(Err(_)) => ControlFlow::Break(()),
            _ if lines.is_closed() => ControlFlow::Break(()),
            _ => ControlFlow::Continue(()),
        };
        let _ = values.into_iter().map(Some).try_for_each(send);
        Ok(self.archive.for_each_covered(filter, |row| {
            send(row.map(|it| {
                json!({
                    "kind": "record", "time": format_time(it.time), "site": it.site,
                    "source": it.source, "offset": it.offset, "raw": it.raw,
                })
            }))
        })?)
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
