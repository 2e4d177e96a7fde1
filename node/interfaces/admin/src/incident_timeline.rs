//! Reads the timeline of an incident. Each node holds the events that it has analyzed.
//!
//! A match's key orders it by time. The export merges the nodes' pages of matches into one file.
//! *Steps* are the matches from which an attack is told and drawn.

use super::findings::EXAMPLES_TIMEOUT;
use super::{Error, FindingSource, NodeClient};
use domain::timeline::{Match, MatchKey, Step};
use domain::{FindingId, Timestamp};
use formatting::{list, number};
use host::clock::wall;
use incident_service::limits::{MAX_STEPS, MAX_TIMELINE_FINDINGS, TIMELINE_PAGE_BYTES};
use incident_service::local;
use incidents::IncidentId;
use incidents::investigation::Investigation;
use report::timeline_file::TimelineFormat;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use tokio::time::timeout;

/// An export in progress, which holds one page of each node at a time.
pub struct TimelineExport {
    id: IncidentId,
    format: TimelineFormat,
    findings: Vec<FindingId>,
    /// The time of the incident's latest event, at which a final row about missing events is dated.
    last_seen: Timestamp,
    expected_events: u64,
    written_events: u64,
    /// The key after which the next page starts, or `None` before the first row.
    last_written: Option<MatchKey>,
    /// The nodes that may have more events, once the first page has been read.
    nodes: Option<Vec<(String, NodeClient)>>,
    failed_nodes: Vec<String>,
    is_finished: bool,
}

/// The steps of an attack.
#[derive(Default)]
pub struct AttackSteps {
    pub steps: Vec<Step>,
    pub investigation: Option<Arc<Investigation>>,
    /// The nodes that did not respond.
    pub missing: Vec<String>,
}

impl FindingSource {
    /// Collects the steps of an incident's `findings` from all nodes that respond, and its
    /// investigation.
    pub async fn attack_steps(
        &self,
        id: IncidentId,
        findings: &[FindingId],
    ) -> Result<AttackSteps, Error> {
        let (cluster, own_node) = match self {
            Self::Cluster { cluster, node, .. } => (cluster, node),
            Self::Local(store) => {
                let steps = local::steps(&store.view()?, findings)?;
                let investigation = local::snapshot(store, wall())?.list.investigation(id);
                return Ok(AttackSteps { steps, investigation, missing: Vec::new() });
            }
        };
        let fetch = |node: NodeClient| {
            let findings = findings.iter().copied().take(MAX_STEPS).collect();
            async move {
                let response = timeout(EXAMPLES_TIMEOUT, node.incidents().steps(findings)).await;
                Ok(response.map_err(|elapsed| Error::Unexpected(elapsed.to_string()))??)
            }
        };

        // A node of the previous release has no investigations, and declines the request.
        let investigation = match own_node.incidents().investigation(id).await.map_err(Error::from)
        {
            Err(Error::Declined(_) | Error::Unexpected(_)) => None,
            investigation => investigation?,
        };
        let mut all = AttackSteps { investigation, ..AttackSteps::default() };
        for (name, response) in cluster.broadcast(fetch).await? {
            match response {
                Ok(steps) => all.steps.extend(steps),
                Err(_) => all.missing.push(name),
            }
        }
        Ok(all)
    }

    /// Prepares an export. The caller then calls `TimelineExport::next_part` until it ends.
    pub async fn export_timeline(
        &self,
        id: IncidentId,
        format: TimelineFormat,
    ) -> Result<TimelineExport, Error> {
        let incident = self.incident(id).await?;

        // The summary counts only the events of the open findings.
        let mut expected_events = incident.summary.count;
        if !incident.closed_findings.is_empty() {
            let closed: BTreeSet<_> = incident.closed_findings.iter().collect();
            let all = self.list_all().await?;
            let own = all.iter().filter(|finding| closed.contains(&finding.id));
            expected_events += own.map(|finding| finding.verdicts()).sum::<u64>();
        }

        Ok(TimelineExport {
            id: incident.id,
            format,
            findings: incident.findings().take(MAX_TIMELINE_FINDINGS).collect(),
            last_seen: incident.summary.last_seen,
            expected_events,
            written_events: 0,
            last_written: None,
            nodes: None,
            failed_nodes: Vec::new(),
            is_finished: false,
        })
    }
}

impl TimelineExport {
    /// Returns the next part of the file, or `None` at its end.
    pub async fn next_part(&mut self, source: &FindingSource) -> Result<Option<Vec<u8>>, Error> {
        if self.is_finished {
            return Ok(None);
        }
        let matches = merge_pages(self.fetch_pages(source).await?);
        self.is_finished = matches.is_empty();
        self.encode(&matches).map(Some).map_err(|error| Error::Unexpected(error.to_string()))
    }

    /// Describes the events missing from a finished export, as the file's last row does.
    pub fn gap(&self) -> Option<String> {
        let missing = self.expected_events.checked_sub(self.written_events).filter(|n| *n > 0)?;
        let cause = match &self.failed_nodes[..] {
            [] => "they are not stored with their findings; search the archive for them".into(),
            nodes => format!("{} did not respond", list(nodes)),
        };
        let total = number(self.expected_events);
        Some(format!("the timeline lacks {} of {total} events: {cause}", number(missing)))
    }

    /// Fetches the next page from each node, and forgets the nodes that have no more or fail.
    async fn fetch_pages(&mut self, source: &FindingSource) -> Result<Vec<Vec<Match>>, Error> {
        let after = self.last_written;
        let nodes = match (source, self.nodes.take()) {
            (FindingSource::Local(store), _) => {
                let view = store.view()?;
                return Ok(vec![view.timeline_page(&self.findings, after, TIMELINE_PAGE_BYTES)?]);
            }
            (FindingSource::Cluster { .. }, Some(nodes)) => nodes,
            (FindingSource::Cluster { cluster, .. }, None) => {
                // This broadcast only yields a client for each member.
                let all = cluster.broadcast(|node| async { Ok(node) }).await?;
                all.into_iter().filter_map(|(name, node)| Some((name, node.ok()?))).collect()
            }
        };

        let mut requests = Vec::new();
        for (_, node) in &nodes {
            requests.push(node.incidents().timeline_page(self.id, self.findings.clone(), after));
        }
        let mut responses = futures_util::future::join_all(requests).await;
        // A refusal by every node, as for a missing permission, is an error and not a gap.
        if after.is_none() && responses.iter().all(Result::is_err) {
            responses.pop().transpose()?;
        }

        let mut pages = Vec::new();
        let remaining = self.nodes.insert(Vec::new());
        for ((name, node), response) in nodes.into_iter().zip(responses) {
            match response {
                Ok(page) if page.is_empty() => {}
                Ok(page) => {
                    pages.push(page);
                    remaining.push((name, node));
                }
                Err(_) => self.failed_nodes.push(name),
            }
        }
        Ok(pages)
    }

    /// Writes the next rows, and advances the export past them. The first part starts with the
    /// header, and the last reports any missing events.
    fn encode(&mut self, matches: &BTreeMap<MatchKey, Match>) -> io::Result<Vec<u8>> {
        let mut out = Vec::new();
        if self.last_written.is_none() {
            self.format.write_header(&mut out)?;
        }

        let incident = self.id.to_string();
        for (&key, matched) in matches {
            // An event that also raised the alert of a window (an entity's recent activity) has a
            // second match, which sorts right after the first. Findings count that event once.
            let is_counted = self.last_written == Some(MatchKey { is_window: false, ..key });
            self.written_events += u64::from(!is_counted && !matched.is_related());
            self.last_written = Some(key);
            self.last_seen = self.last_seen.max(key.time);
            self.format.write_match(&mut out, matched, &incident)?;
        }

        if let Some(gap) = self.gap().filter(|_| self.is_finished) {
            self.format.write_gap(&mut out, self.last_seen, &gap)?;
        }
        Ok(out)
    }
}

/// Merges the nodes' pages up to the earliest of their last keys. Later matches are fetched again,
/// because the node whose page ends there may have more that precede them.
fn merge_pages(pages: Vec<Vec<Match>>) -> BTreeMap<MatchKey, Match> {
    let end = pages.iter().filter_map(|page| page.last()).map(Match::key).min();
    let keyed = pages.into_iter().flatten().map(|matched| (matched.key(), matched));
    keyed.filter(|(key, _)| Some(*key) <= end).collect()
}
