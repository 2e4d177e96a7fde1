//! One interface to list, explain and triage findings, whether they are in a local store or in a
//! cluster.

use super::asking::unexpected;
use super::threats::{changes, only, query};
use super::{Cluster, Error, Node, ThreatList};
use cluster::fabric::{Fabric, Lane};
use cluster::replication::{Query, Rank, Record, Said};
use datapath::message::{DataRequest, DataResponse, decode_told, encode};
use detection::calibration::Budget;
use detection::incidents::group;
use detection::tally::Names;
use futures_util::future::join_all;
use host::clock::{Clock as _, SystemClock};
use pipeline::explanation::{Depth, Explained, explain};
use pipeline::findings::FindingRef;
use pipeline::labels::{self, Change};
use regions::clock::{Replica, Stamp};
use regions::threats::{Count, Handling};
use report::evidence::add_techniques;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use store::{Store, View};
use threat::entity::Entity;
use threat::threats::Indicators;
use threat::{Classification, Example, Incident, Label, Severity, Text, Threat, ThreatId};
use tokio::task::JoinSet;
use tokio::time::timeout;

/// The number of an incident's findings whose examples are loaded, most severe first.
const TOLD: usize = 32;

/// The number of findings considered for incidents and labels, most severe first.
pub const MOST: usize = 10_000;

/// The page size that ID ranges are sized for.
const RANGE: u32 = 1_000;

/// Explaining one verdict takes about 1,000 model evaluations.
const EXPLAIN_TIME: Duration = Duration::from_secs(30);

/// A partitioned node must not delay a finding's details for long.
const EXAMPLES_TIMEOUT: Duration = Duration::from_secs(2);

/// A source of findings.
pub enum Findings {
    /// The local store of `detect`.
    State(Store),
    /// A cluster, and the node that serves queries.
    Cluster(Cluster, Node),
}

impl Findings {
    /// Opens the store that `detect` keeps at `path`.
    ///
    /// # Errors
    /// Returns [`Error::Store`] if it cannot be opened.
    pub fn in_state(path: &Path) -> Result<Self, Error> {
        Ok(Self::State(Store::open(path)?))
    }

    /// Connects to a cluster, using the named node or the first reachable one.
    ///
    /// # Errors
    /// Returns [`Error::Files`], [`Error::Unreachable`] or [`Error::Unknown`].
    pub async fn in_cluster(config: &Path, node: Option<&str>) -> Result<Self, Error> {
        let cluster = Cluster::open(config)?;
        let node = cluster.node(node).await?;
        Ok(Self::Cluster(cluster, node))
    }

    /// Returns the cluster client, or `None` for a local store.
    pub const fn cluster(&self) -> Option<&Cluster> {
        match self {
            Self::State(_) => None,
            Self::Cluster(cluster, _) => Some(cluster),
        }
    }

    /// Returns the findings that match `query`, most severe first.
    ///
    /// # Errors
    /// Fails if the store or the node cannot be read.
    pub async fn threats(&self, query: Query) -> Result<ThreatList, Error> {
        match self {
            Self::State(store) => stored(&store.view()?, &query),
            Self::Cluster(_, node) => node.threats(query).await,
        }
    }

    /// Returns all findings, in no particular order. A large set is fetched in ID ranges, because a
    /// node scans the whole range for each page.
    ///
    /// # Errors
    /// Fails if the store or the node cannot be read.
    pub async fn every(&self) -> Result<Vec<Record>, Error> {
        let first = self.threats(Query { most: RANGE, ..Query::default() }).await?;
        if first.matching <= first.records.len() as u64 {
            return Ok(first.records);
        }
        let bits = (2 * first.matching / u64::from(RANGE)).next_power_of_two().ilog2().min(16);
        let mut all = Vec::with_capacity(first.matching as usize);
        for range in 0..1_u128 << bits {
            let width = u128::BITS - bits;
            let from = range << width;
            let ids = (ThreatId(from), ThreatId(from + ((1 << width) - 1)));
            let query = Query { ids, most: u32::MAX, ..Query::default() };
            all.extend(self.threats(query).await?.records);
        }
        Ok(all)
    }

    /// Looks up a finding by ID or ID prefix. Returns it with the name of the node that served it.
    ///
    /// # Errors
    /// Returns [`Error::FindingNotFound`] or [`Error::Ambiguous`] unless exactly one matches. Also
    /// fails if the findings cannot be read.
    pub async fn threat(&self, named: &FindingRef) -> Result<(String, Record), Error> {
        let list = self.threats(query(named)).await?;
        Ok((list.node.clone(), only(list, named)?))
    }

    /// Returns the most complete form of a finding. A local store holds more detail than a cluster
    /// replicates.
    ///
    /// # Errors
    /// Returns [`Error::Store`] if the store cannot be read.
    pub fn whole(&self, record: &Record) -> Result<Threat, Error> {
        let stored = match self {
            Self::State(store) => store.view()?.threat(record.id)?,
            Self::Cluster(..) => None,
        };
        Ok(stored.unwrap_or_else(|| record.threat()))
    }

    /// Groups open findings into incidents, most severe first. Also returns the number of least
    /// severe findings that were omitted.
    ///
    /// # Errors
    /// Fails if the findings cannot be read.
    pub async fn incidents(&self) -> Result<(Vec<Incident>, u64), Error> {
        let query = Query { open: true, most: MOST as u32, ..Query::default() };
        let open = self.threats(query).await?;
        let left_out = open.matching.saturating_sub(open.records.len() as u64);
        Ok((incidents(open.records.iter()), left_out))
    }

    /// Returns the incident that contains an open finding, with its stored examples.
    ///
    /// # Errors
    /// Fails if the findings cannot be read.
    pub async fn incident_of(
        &self,
        id: ThreatId,
    ) -> Result<Option<(Incident, Vec<Example>)>, Error> {
        let (all, _) = self.incidents().await?;
        let Some(mut incident) = all.into_iter().find(|one| one.threats.contains(&id)) else {
            return Ok(None);
        };
        let mut examples = Vec::new();
        // Fetch concurrently, so that an unreachable node costs only one timeout.
        for answer in
            join_all(incident.threats.iter().take(TOLD).map(|id| self.examples(*id))).await
        {
            examples.extend(answer?.0);
        }
        add_techniques(&mut incident, examples.iter());
        Ok(Some((incident, examples)))
    }

    /// Returns a finding's stored examples, and the names of the nodes that did not respond.
    ///
    /// # Errors
    /// Fails if the store cannot be read or no node is reachable.
    pub async fn examples(&self, id: ThreatId) -> Result<(Vec<Example>, Vec<String>), Error> {
        let cluster = match self {
            Self::State(store) => return Ok((store.view()?.examples(id)?, Vec::new())),
            Self::Cluster(cluster, _) => cluster,
        };
        let ask = |fabric, address| examples_at(fabric, address, id);
        let (mut all, mut missing) = (Vec::new(), Vec::new());
        for (name, answer) in cluster.each(ask).await? {
            match answer {
                Ok(examples) => all.extend(examples),
                Err(_) => missing.push(name),
            }
        }
        Ok((all, missing))
    }

    /// Returns the findings that analysts have classified.
    ///
    /// # Errors
    /// Fails if the findings cannot be read.
    pub async fn labelled(&self) -> Result<Vec<Record>, Error> {
        match self {
            Self::Cluster(_, node) => {
                Ok(node.labelled(Query { most: u32::MAX, ..Query::default() }).await?.records)
            }
            Self::State(store) => {
                let view = store.view()?;
                let labels = view.labels()?;
                let record = |label: &Label| {
                    let threat = view.threat(label.finding)?.unwrap_or_else(|| labelled(label));
                    Ok(stored_record(&threat, Some(label)))
                };
                labels.iter().map(record).collect()
            }
        }
    }

    /// Returns the effect of a finding's label on the models that scored it. Empty for a cluster.
    ///
    /// # Errors
    /// Returns [`Error::Store`] or [`Error::Label`].
    pub fn taught(&self, id: ThreatId, budget: &Budget) -> Result<Vec<Change>, Error> {
        let Self::State(store) = self else { return Ok(Vec::new()) };
        let all = store.view()?.labels()?;
        let Some(label) = all.iter().find(|label| label.finding == id) else {
            return Ok(Vec::new());
        };
        Ok(labels::changes(store, label, &all, budget)?)
    }

    /// Explains a finding's stored verdicts. In a cluster, each node holds the verdicts that it
    /// produced, and unreachable nodes are returned with their errors.
    ///
    /// # Errors
    /// Fails if the store cannot be read or no node is reachable.
    pub async fn explain(
        &self,
        id: ThreatId,
        depth: &Depth,
    ) -> Result<(Vec<Explained>, BTreeMap<String, String>), Error> {
        let cluster = match self {
            Self::State(store) => return Ok((explain(store, id, depth)?, BTreeMap::new())),
            Self::Cluster(cluster, _) => cluster,
        };
        let (budget, verify) = (depth.budget.to_string(), depth.verify);
        let ask = |fabric: Arc<Fabric>, address: String| {
            let request = DataRequest::Explain { id, budget: budget.clone(), verify };
            async move {
                match data(&fabric, &address, &request).await? {
                    DataResponse::Explained(explained) => Ok(explained),
                    other => unexpected(&other),
                }
            }
        };
        let (mut all, mut missing) = (Vec::new(), BTreeMap::new());
        for (name, answer) in cluster.each(ask).await? {
            match answer {
                Ok(explained) => all.extend(explained),
                Err(error) => drop(missing.insert(name, error.to_string())),
            }
        }
        all.sort_by_key(|one| one.example.time);
        Ok((all, missing))
    }

    /// Applies a triage update. Returns a description of the changes and the updated finding.
    /// Classifications become training labels.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] for fields that a local store does not support. Also fails if
    /// the update cannot be stored.
    pub async fn handle(&self, record: Record, said: &Said) -> Result<ThreatChange, Error> {
        let what = changes(&record, said);
        if what.is_empty() {
            return Ok(ThreatChange { what, record });
        }
        let record = match self {
            Self::Cluster(_, node) => node.handle(record.id, said).await?,
            Self::State(store) => label(store, record, said)?,
        };
        Ok(ThreatChange { what, record })
    }
}

/// Groups open findings into incidents, excluding false positives.
pub fn incidents<'a>(open: impl Iterator<Item = &'a Record>) -> Vec<Incident> {
    grouped(open.filter(|r| label_of(r) != Some(Classification::FalsePositive)))
}

/// Groups findings into incidents.
pub fn grouped<'a>(records: impl Iterator<Item = &'a Record>) -> Vec<Incident> {
    let threats: Vec<_> = records.map(Record::threat).collect();
    group(&threats, &Names::default())
}

/// Concurrent updates share the node's disk writes.
const AT_ONCE: usize = 64;

impl Findings {
    /// Applies a triage update to many findings. Returns the failures with their errors.
    pub async fn handle_all(&self, ids: Vec<ThreatId>, said: &Said) -> Vec<(ThreatId, Error)> {
        let mut failed = Vec::new();
        match self {
            Self::State(_) => {
                for id in ids {
                    let named = FindingRef::Id(id);
                    let done = async { self.handle(self.threat(&named).await?.1, said).await };
                    failed.extend(done.await.err().map(|error| (id, error)));
                }
            }
            Self::Cluster(_, node) => {
                let mut under_way = JoinSet::new();
                for id in ids {
                    if under_way.len() >= AT_ONCE {
                        failed.extend(under_way.join_next().await.and_then(Result::ok).flatten());
                    }
                    let (fabric, address) = (Arc::clone(&node.fabric), node.address.clone());
                    let said = said.clone();
                    under_way.spawn(async move {
                        let done = Node { fabric, address }.handle(id, &said).await;
                        done.err().map(|error| (id, error))
                    });
                }
                failed.extend(under_way.join_all().await.into_iter().flatten());
            }
        }
        failed
    }
}

/// The result of a triage update.
#[derive(Clone, Debug, PartialEq)]
pub struct ThreatChange {
    /// A description of each change. Empty if nothing changed.
    pub what: Vec<String>,
    /// The updated finding.
    pub record: Record,
}

pub(super) async fn data(
    fabric: &Fabric,
    address: &str,
    request: &DataRequest,
) -> Result<DataResponse, Error> {
    let unexpected = |e: String| Error::Unexpected(e);
    let body = encode(request, &[]).map_err(|e| unexpected(e.to_string()))?;
    let answer = fabric.ask(address, 0, Lane::Data, body, EXPLAIN_TIME).await;
    let answer = answer.map_err(cluster::control::Error::from)?;
    match decode_told(&answer).map_err(|e| unexpected(e.to_string()))? {
        DataResponse::Refused(reason) | DataResponse::Waits(reason) => Err(Error::Declined(reason)),
        response => Ok(response),
    }
}

/// Returns the examples of a finding that the node at `address` stores.
async fn examples_at(
    fabric: Arc<Fabric>,
    address: String,
    id: ThreatId,
) -> Result<Vec<Example>, Error> {
    let answer =
        timeout(EXAMPLES_TIMEOUT, data(&fabric, &address, &DataRequest::Examples(id))).await;
    let answer = match answer.map_err(|late| Error::Unexpected(late.to_string()))? {
        // Older releases return examples to operators only as part of a full explanation.
        Err(Error::Declined(_)) => {
            let budget = Budget::PerMillion(10.0).to_string();
            data(&fabric, &address, &DataRequest::Explain { id, budget, verify: false }).await
        }
        answer => answer,
    };
    match answer? {
        DataResponse::Examples(examples) => Ok(examples),
        DataResponse::Explained(all) => Ok(all.into_iter().map(|one| one.example).collect()),
        other => unexpected(&other),
    }
}

/// Returns the timestamp of a label in a local store, which has a single writer.
const fn stamp(label: &Label) -> Stamp {
    Stamp { wall: label.given, counter: 0, replica: Replica { node: 0, incarnation: 0 } }
}

/// Reconstructs an evicted finding from its label, as far as possible.
fn labelled(label: &Label) -> Threat {
    let first = label.examples.first();
    let seen = first.map_or(label.given, |example| example.time);
    Threat {
        id: label.finding,
        entity: Entity::Source(first.map_or("no longer stored".into(), |e| (&*e.summary).into())),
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

/// Returns the finding's assignee.
pub fn assignee(record: &Record) -> Option<&Text> {
    record.handling()?.assignee.get()?.as_ref()
}

/// Returns the analyst's classification of the finding.
pub fn label_of(record: &Record) -> Option<Classification> {
    record.handling()?.classification.get().copied().flatten()
}

/// Converts a locally stored finding and its label to the replicated form.
fn stored_record(threat: &Threat, label: Option<&Label>) -> Record {
    let verdicts = threat.count;
    let mut record = Record::of(threat, Count { source: 0, segment: 0, offset: 0, verdicts });
    if let Some(label) = label {
        let mut handling = Handling::default();
        handling.classification.set(Some(label.classification), stamp(label));
        record.handle(&handling);
    }
    record
}

/// Runs a query against a local store.
fn stored(view: &View, query: &Query) -> Result<ThreatList, Error> {
    let labels: BTreeMap<ThreatId, Label> =
        view.labels()?.into_iter().map(|label| (label.finding, label)).collect();
    let (mut matching, mut first) = (0, BTreeMap::new());
    let mut look = |threat: Threat| {
        let record = stored_record(&threat, labels.get(&threat.id));
        if query.holds(&record) && query.after.is_none_or(|after| Rank::of(&record) > after) {
            matching += 1;
            first.insert(Rank::of(&record), record);
            if first.len() > query.most as usize {
                first.pop_last();
            }
        }
    };
    if query.ids == Query::default().ids {
        view.each_threat(look)?;
    } else {
        // Use the ID index for the range's common prefix.
        let (from, to) = (query.ids.0.to_string(), query.ids.1.to_string());
        let alike = from.bytes().zip(to.bytes()).take_while(|(a, b)| a == b).count();
        for id in view.find_threats(&from[..alike])? {
            view.threat(id)?.into_iter().for_each(&mut look);
        }
    }
    let (known, node) = (view.threat_count()?, "this state".into());
    Ok(ThreatList { node, known, matching, records: first.into_values().collect() })
}

/// Stores or removes a finding's label.
fn label(store: &Store, record: Record, said: &Said) -> Result<Record, Error> {
    let Said { status: None, assignee: None, severity: None, classification: Some(new) } = said
    else {
        let why = "a state folder stores only the classification of a finding; status, assignee \
                   and severity need a cluster";
        return Err(Error::Declined(why.into()));
    };
    match new {
        None => drop(store.remove_label(record.id)?),
        Some(classification) => store.put_label(&Label {
            finding: record.id,
            class: record.class,
            classification: *classification,
            given: SystemClock::start().wall(),
            examples: store.view()?.examples(record.id)?,
        })?,
    }
    let list = stored(&store.view()?, &query(&FindingRef::Id(record.id)))?;
    only(list, &FindingRef::Id(record.id))
}
