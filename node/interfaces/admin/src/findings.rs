//! One interface to list, explain and triage findings, whether they are in a local store or in a
//! cluster.
//!
//! A cluster replicates a finding to all nodes, but each of its examples stays on the node that
//! analyzed it.

use super::client::unexpected;
use super::triage::{describe_changes, prefix_query, single_match};
use super::{ClusterClient, Error, FindingList, Gathered, NodeClient};
use cluster::replication::{FindingQuery, FindingRank, ReplicatedFinding, TriageUpdate};
use cluster::transport::Lane;
use datapath::protocol::message::{DataRequest, DataResponse, decode_response, encode};
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::{
    Classification, Example, Filings, Finding, FindingId, Incident, Label, Severity, Text,
};
use futures_util::future::join_all;
use host::clock::wall;
use incident_service::local::{LocalTriage, update_findings};
use incidents::grouping::group;
use models::calibration::Budget;
use pipeline::explanation::{ExplainOptions, ExplainedVerdict, explain};
use pipeline::findings::FindingRef;
use pipeline::labels::{self, LabelEffect};
use report::IncidentEvidence;
use report::evidence::add_techniques;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;
use store::{Store, StoreView};
use tokio::task::JoinSet;
use tokio::time::timeout;

/// The number of an incident's findings whose examples are loaded, most severe first.
const MAX_DETAILED_FINDINGS: usize = 32;

/// The page size that ID ranges are sized for.
const RANGE_PAGE_SIZE: u32 = 1_000;

/// Explaining one verdict takes about 1,000 model evaluations.
const EXPLAIN_TIMEOUT: Duration = Duration::from_secs(30);

/// A partitioned node must not delay a finding's details for long.
pub(super) const EXAMPLES_TIMEOUT: Duration = Duration::from_secs(2);

/// Concurrent updates share the node's disk writes.
const MAX_CONCURRENT_UPDATES: usize = 64;

/// A source of findings.
pub enum FindingSource {
    /// The local store of `detect`.
    Local(Store),
    /// A cluster, and the node that serves queries.
    Cluster { cluster: ClusterClient, node: NodeClient },
}

impl FindingSource {
    /// Opens the store that `detect` keeps at `path`.
    pub fn open_local(path: &Path) -> Result<Self, Error> {
        Ok(Self::Local(Store::open(path)?))
    }

    /// Connects to a cluster, using the named node or the first reachable one.
    pub async fn connect(config: &Path, node: Option<&str>) -> Result<Self, Error> {
        let cluster = ClusterClient::open(config)?;
        let node = cluster.node(node).await?;
        Ok(Self::Cluster { cluster, node })
    }

    pub const fn cluster(&self) -> Option<&ClusterClient> {
        match self {
            Self::Local(_) => None,
            Self::Cluster { cluster, .. } => Some(cluster),
        }
    }

    /// Returns the findings that match `query`, most severe first.
    pub async fn list(&self, query: FindingQuery) -> Result<FindingList, Error> {
        match self {
            Self::Local(store) => query_store(&store.view()?, &query),
            Self::Cluster { node, .. } => node.list_findings(query).await,
        }
    }

    /// Returns all findings that have not settled, in no particular order. A large set is fetched
    /// in ID ranges, because a node scans the whole range for each page.
    pub async fn list_all(&self) -> Result<Vec<ReplicatedFinding>, Error> {
        let query = FindingQuery { skips_settled: true, ..FindingQuery::default() };
        let first = self.list(FindingQuery { limit: RANGE_PAGE_SIZE, ..query.clone() }).await?;
        if first.matching <= first.records.len() as u64 {
            return Ok(first.records);
        }

        let mut all = Vec::with_capacity(first.matching as usize);
        for ids in id_ranges(first.matching) {
            let query = FindingQuery { ids, limit: u32::MAX, ..query.clone() };
            all.extend(self.list(query).await?.records);
        }
        Ok(all)
    }

    /// Looks up a finding by ID or ID prefix. Returns it with the name of the node that served it.
    ///
    /// # Errors
    /// Returns [`Error::FindingNotFound`] or [`Error::Ambiguous`] unless exactly one matches. Also
    /// fails if the findings cannot be read.
    pub async fn get(&self, reference: &FindingRef) -> Result<ServedFinding, Error> {
        let list = self.list(prefix_query(reference)).await?;
        Ok(ServedFinding { node: list.node.clone(), record: single_match(list, reference)? })
    }

    /// Returns the most complete form of a finding. A local store holds more detail than a cluster
    /// replicates.
    pub fn full_finding(&self, record: &ReplicatedFinding) -> Result<Finding, Error> {
        let stored = match self {
            Self::Local(store) => store.view()?.finding(record.id)?,
            Self::Cluster { .. } => None,
        };
        Ok(stored.unwrap_or_else(|| record.to_finding()))
    }

    /// Returns the filing of each finding: the names by which it is grouped and searched.
    pub async fn filings(&self) -> Result<Filings, Error> {
        let node = match self {
            Self::Local(store) => return Ok(store.view()?.filings()?),
            Self::Cluster { node, .. } => node,
        };

        let mut all = Filings::new();
        loop {
            let after = all.last_key_value().map(|(id, _)| *id);
            match node.data_request(&DataRequest::Filings { after }).await {
                Ok(DataResponse::Filings(page)) if page.is_empty() => return Ok(all),
                Ok(DataResponse::Filings(page)) => all.extend(page),
                Ok(other) => return unexpected(&other),
                // A node that is starting has not loaded them.
                Err(Error::Declined(_)) => return Ok(all),
                Err(error) => return Err(error),
            }
        }
    }

    /// Returns the incident that contains an open finding, with its stored examples.
    pub async fn incident_of(&self, id: FindingId) -> Result<Option<IncidentEvidence>, Error> {
        let all = self.incidents().await?;
        match all.into_iter().find(|incident| incident.findings.contains(&id)) {
            Some(incident) => self.with_evidence(incident).await.map(Some),
            None => Ok(None),
        }
    }

    /// Fetches the evidence of an incident's most severe findings, and adds their techniques to it.
    pub async fn with_evidence(&self, mut incident: Incident) -> Result<IncidentEvidence, Error> {
        let id = incident.id.parse().map_err(|_| Error::Unexpected(incident.id.to_string()))?;
        // Fetch concurrently, so that an unreachable node costs only one timeout.
        let detailed = incident.findings.iter().take(MAX_DETAILED_FINDINGS);
        let (responses, attack) = tokio::join!(
            join_all(detailed.map(|id| self.examples(*id))),
            self.attack_steps(id, &incident.findings),
        );

        let mut examples = Vec::new();
        for response in responses {
            examples.extend(response?.found);
        }
        add_techniques(&mut incident, examples.iter());
        let attack = attack?;
        Ok(IncidentEvidence {
            incident,
            examples,
            steps: attack.steps,
            investigation: attack.investigation,
            missing_nodes: attack.missing,
        })
    }

    /// Returns a finding's stored examples, and the names of the nodes that did not respond.
    pub async fn examples(
        &self,
        id: FindingId,
    ) -> Result<Gathered<Vec<Example>, Vec<String>>, Error> {
        let cluster = match self {
            Self::Local(store) => {
                return Ok(Gathered { found: store.view()?.examples(id)?, missing: Vec::new() });
            }
            Self::Cluster { cluster, .. } => cluster,
        };

        let mut all = Vec::new();
        let mut missing = Vec::new();
        for (name, response) in cluster.broadcast(|node| examples_at(node, id)).await? {
            match response {
                Ok(examples) => all.extend(examples),
                Err(_) => missing.push(name),
            }
        }
        Ok(Gathered { found: all, missing })
    }

    /// Returns the findings that analysts have classified.
    pub async fn labelled(&self) -> Result<Vec<ReplicatedFinding>, Error> {
        match self {
            Self::Cluster { node, .. } => {
                let query = FindingQuery { limit: u32::MAX, ..FindingQuery::default() };
                Ok(node.labelled(query).await?.records)
            }
            Self::Local(store) => {
                let view = store.view()?;
                let labels = view.labels()?;
                let triage = LocalTriage::read(&view)?;
                let record = |label: &Label| {
                    let finding =
                        view.finding(label.finding)?.unwrap_or_else(|| finding_from_label(label));
                    Ok(triage.record(&finding))
                };
                labels.iter().map(record).collect()
            }
        }
    }

    /// Returns the effect of a finding's label on the models that scored it. Empty for a cluster.
    pub fn label_effects(&self, id: FindingId, budget: &Budget) -> Result<Vec<LabelEffect>, Error> {
        let Self::Local(store) = self else { return Ok(Vec::new()) };
        let all = store.view()?.labels()?;
        let Some(label) = all.iter().find(|label| label.finding == id) else {
            return Ok(Vec::new());
        };
        Ok(labels::label_effects(store, label, &all, budget)?)
    }

    /// Explains a finding's stored verdicts. In a cluster, each node holds the verdicts that it
    /// produced, and unreachable nodes are returned with their errors.
    pub async fn explain(
        &self,
        id: FindingId,
        depth: &ExplainOptions,
    ) -> Result<Gathered<Vec<ExplainedVerdict>>, Error> {
        let cluster = match self {
            Self::Local(store) => {
                return Ok(Gathered {
                    found: explain(store, id, depth)?,
                    missing: BTreeMap::new(),
                });
            }
            Self::Cluster { cluster, .. } => cluster,
        };

        let fetch = |node: NodeClient| explain_at(node, id, depth.clone());
        let mut all = Vec::new();
        let mut missing = BTreeMap::new();
        for (name, response) in cluster.broadcast(fetch).await? {
            match response {
                Ok(explained) => all.extend(explained),
                Err(error) => {
                    missing.insert(name, error.to_string());
                }
            }
        }
        all.sort_by_key(|verdict| verdict.example.time);
        Ok(Gathered { found: all, missing })
    }

    /// Applies a triage update. Returns a description of the changes and the updated finding.
    /// Classifications become training labels.
    ///
    /// # Errors
    /// Fails if the update cannot be stored.
    pub async fn triage(
        &self,
        record: ReplicatedFinding,
        update: &TriageUpdate,
    ) -> Result<TriageResult, Error> {
        let descriptions = describe_changes(&record, update);
        if descriptions.is_empty() {
            return Ok(TriageResult { descriptions, record });
        }

        let record = match self {
            Self::Cluster { node, .. } => node.triage(record.id, update).await?,
            Self::Local(store) => store_triage(store, record, update)?,
        };
        Ok(TriageResult { descriptions, record })
    }

    /// Applies a triage update to many findings. Returns the failures with their errors.
    pub async fn triage_all(
        &self,
        ids: Vec<FindingId>,
        update: &TriageUpdate,
    ) -> Vec<FailedUpdate> {
        if let Self::Cluster { node, .. } = self {
            return triage_concurrently(node, ids, update).await;
        }

        let mut failed = Vec::new();
        for id in ids {
            let result = match self.get(&FindingRef::Id(id)).await {
                Ok(served) => self.triage(served.record, update).await,
                Err(error) => Err(error),
            };
            if let Err(error) = result {
                failed.push(FailedUpdate { id, error });
            }
        }
        failed
    }
}

/// Sends up to [`MAX_CONCURRENT_UPDATES`] updates at a time, and returns the failures.
async fn triage_concurrently(
    node: &NodeClient,
    ids: Vec<FindingId>,
    update: &TriageUpdate,
) -> Vec<FailedUpdate> {
    let mut failed = Vec::new();
    let mut in_flight = JoinSet::new();
    for id in ids {
        if in_flight.len() >= MAX_CONCURRENT_UPDATES
            && let Some(Ok(Some(failure))) = in_flight.join_next().await
        {
            failed.push(failure);
        }

        let node = node.clone();
        let update = update.clone();
        in_flight.spawn(async move {
            node.triage(id, &update).await.err().map(|error| FailedUpdate { id, error })
        });
    }

    failed.extend(in_flight.join_all().await.into_iter().flatten());
    failed
}

/// Groups open findings into incidents, excluding false positives.
pub fn incidents<'a>(
    open: impl Iterator<Item = &'a ReplicatedFinding>,
    filings: &Filings,
) -> Vec<Incident> {
    let relevant = open.filter(|record| label_of(record) != Some(Classification::FalsePositive));
    group_incidents(relevant, filings)
}

pub fn group_incidents<'a>(
    records: impl Iterator<Item = &'a ReplicatedFinding>,
    filings: &Filings,
) -> Vec<Incident> {
    let findings: Vec<_> = records.map(ReplicatedFinding::to_finding).collect();
    group(&findings, filings)
}

/// A finding, with the name of the node or store that served it.
pub struct ServedFinding {
    pub node: String,
    pub record: ReplicatedFinding,
}

/// A finding that a triage update could not change.
pub struct FailedUpdate {
    pub id: FindingId,
    pub error: Error,
}

/// The result of a triage update.
#[derive(Clone, Debug, PartialEq)]
pub struct TriageResult {
    /// A description of each change. Empty if nothing changed.
    pub descriptions: Vec<String>,
    pub record: ReplicatedFinding,
}

impl NodeClient {
    /// Sends a request to the data path of whichever node is at this address (node ID 0). All
    /// requests get the generous timeout that explanations need.
    pub(super) async fn data_request(&self, request: &DataRequest) -> Result<DataResponse, Error> {
        let body = encode(request, &[]).map_err(|e| Error::Unexpected(e.to_string()))?;
        let response =
            self.transport.call(&self.address, 0, Lane::Data, body, EXPLAIN_TIMEOUT).await;
        let response = response.map_err(cluster::control::Error::from)?;
        match decode_response(&response).map_err(|e| Error::Unexpected(e.to_string()))? {
            DataResponse::Refused(reason) | DataResponse::Retry(reason) => {
                Err(Error::Declined(reason))
            }
            response => Ok(response),
        }
    }
}

async fn explain_at(
    node: NodeClient,
    id: FindingId,
    options: ExplainOptions,
) -> Result<Vec<ExplainedVerdict>, Error> {
    let ExplainOptions { budget, verify } = options;
    let request = match budget {
        Some(budget) => DataRequest::Explain { id, budget: budget.to_string(), verify },
        None => DataRequest::ExplainAsConfigured { id, verify },
    };
    match node.data_request(&request).await? {
        DataResponse::Explained(explained) => Ok(explained),
        other => unexpected(&other),
    }
}

async fn examples_at(node: NodeClient, id: FindingId) -> Result<Vec<Example>, Error> {
    let response = timeout(EXAMPLES_TIMEOUT, node.data_request(&DataRequest::Examples(id))).await;
    match response.map_err(|elapsed| Error::Unexpected(elapsed.to_string()))?? {
        DataResponse::Examples(examples) => Ok(examples),
        other => unexpected(&other),
    }
}

/// Reconstructs an evicted finding from its label, as far as possible.
fn finding_from_label(label: &Label) -> Finding {
    let first = label.examples.first();
    let seen = first.map_or(label.given, |example| example.time);
    Finding {
        id: label.finding,
        entity: Entity::Source(
            first.map_or("(finding deleted)".into(), |example| (&*example.summary).into()),
        ),
        class: label.class,
        technique: None,
        severity: Severity::default(),
        score: 0.0,
        first_seen: seen,
        last_seen: seen,
        count: label.examples.len() as u64,
        targets: Indicators::default(),
        rules: Indicators::default(),
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    }
}

/// Splits the IDs into ranges that hold less than a page each, of `count` findings in total.
pub fn id_ranges(count: u64) -> impl Iterator<Item = (FindingId, FindingId)> {
    // IDs are hashes, and so spread evenly. Aiming at half a page per range leaves room for chance.
    let pages = (2 * count / u64::from(RANGE_PAGE_SIZE)).max(1);
    let bits =
        if count <= u64::from(RANGE_PAGE_SIZE) { 0 } else { pages.next_power_of_two().ilog2() };

    // The IDs in one range share their first bits.
    let prefix_bits = bits.min(16);
    let last_offset = u128::MAX >> prefix_bits;
    (0..1_u128 << prefix_bits).map(move |range| {
        // This is `range * (last_offset + 1)`, whose second factor overflows for a single range.
        let from = range * last_offset + range;
        (FindingId(from), FindingId(from + last_offset))
    })
}

pub fn assignee(record: &ReplicatedFinding) -> Option<&Text> {
    record.triage()?.assignee.get()?.as_ref()
}

pub fn label_of(record: &ReplicatedFinding) -> Option<Classification> {
    record.triage()?.classification.get().copied().flatten()
}

/// Runs a query on a local store, holding only the first `query.limit` matches in memory.
fn query_store(view: &StoreView, query: &FindingQuery) -> Result<FindingList, Error> {
    let triage = LocalTriage::read(view)?;
    let mut matching = 0;
    let mut page = BTreeMap::new();
    let mut visit = |finding: Finding| {
        let record = triage.record(&finding);
        if query.matches(&record)
            && query.after.is_none_or(|after| FindingRank::from_record(&record) > after)
        {
            matching += 1;
            page.insert(FindingRank::from_record(&record), record);
            if page.len() > query.limit as usize {
                page.pop_last();
            }
        }
    };

    if query.ids == FindingQuery::default().ids {
        view.for_each_finding(visit)?;
    } else {
        // Use the ID index for the range's common prefix.
        let (first_id, last_id) = query.ids;
        let from = first_id.to_string();
        let to = last_id.to_string();
        let prefix_len = from.bytes().zip(to.bytes()).take_while(|(a, b)| a == b).count();
        for id in view.finding_ids_with_prefix(&from[..prefix_len])? {
            if let Some(finding) = view.finding(id)? {
                visit(finding);
            }
        }
    }

    Ok(FindingList {
        node: "the local store".into(),
        total: view.finding_count()?,
        matching,
        records: page.into_values().collect(),
    })
}

fn store_triage(
    store: &Store,
    record: ReplicatedFinding,
    update: &TriageUpdate,
) -> Result<ReplicatedFinding, Error> {
    update_findings(store, &[(record.id, update.clone())], wall())?;
    let list = query_store(&store.view()?, &prefix_query(&FindingRef::Id(record.id)))?;
    single_match(list, &FindingRef::Id(record.id))
}
