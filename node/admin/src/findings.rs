//! Findings, wherever they are kept: listed, explained and labelled in the same way.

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

/// Threats of an incident whose verdicts tell its story, the gravest first.
const TOLD: usize = 32;

/// Threats that are looked through for incidents and labels, the most severe first.
pub const MOST: usize = 10_000;

/// Threats of a range of ids that is asked for at once.
const RANGE: u32 = 1_000;

/// How long a node may take to explain a finding: each verdict takes a thousand scorings.
const EXPLAIN_TIME: Duration = Duration::from_secs(30);

/// How long a node may take to return stored examples. A node that is cut off must not delay a
/// finding's details for long.
const EXAMPLES_TIMEOUT: Duration = Duration::from_secs(2);

/// Where findings are kept.
pub enum Findings {
    /// By `detect`, in its state.
    State(Store),
    /// By the nodes of a cluster; one of them is asked for the threats.
    Cluster(Cluster, Node),
}

impl Findings {
    /// Those that `detect` keeps in this file.
    ///
    /// # Errors
    /// [`Error::Store`].
    pub fn in_state(path: &Path) -> Result<Self, Error> {
        Ok(Self::State(Store::open(path)?))
    }

    /// Those of a cluster, as the node of this name has them, or the first that answers.
    ///
    /// # Errors
    /// [`Error::Files`], [`Error::NoAnswer`], [`Error::Unknown`].
    pub async fn in_cluster(config: &Path, node: Option<&str>) -> Result<Self, Error> {
        let cluster = Cluster::open(config)?;
        let node = cluster.node(node).await?;
        Ok(Self::Cluster(cluster, node))
    }

    /// The cluster that has them, if one has.
    pub const fn cluster(&self) -> Option<&Cluster> {
        match self {
            Self::State(_) => None,
            Self::Cluster(cluster, _) => Some(cluster),
        }
    }

    /// The threats that match a query, the most severe first.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn threats(&self, query: Query) -> Result<ThreatList, Error> {
        match self {
            Self::State(store) => stored(&store.view()?, &query),
            Self::Cluster(_, node) => node.threats(query).await,
        }
    }

    /// All threats that are known, in no order. Where there are many, ids are asked for in ranges:
    /// a node looks through the whole range for each page.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// The threat that somebody named.
    ///
    /// # Errors
    /// [`Error::Ambiguous`] and others.
    pub async fn threat(&self, named: &FindingRef) -> Result<(String, Record), Error> {
        let list = self.threats(query(named)).await?;
        Ok((list.node.clone(), only(list, named)?))
    }

    /// A threat with all that is counted of it here; nodes of a cluster share less than a state
    /// has.
    ///
    /// # Errors
    /// [`Error::Store`].
    pub fn whole(&self, record: &Record) -> Result<Threat, Error> {
        let stored = match self {
            Self::State(store) => store.view()?.threat(record.id)?,
            Self::Cluster(..) => None,
        };
        Ok(stored.unwrap_or_else(|| record.threat()))
    }

    /// What is to be handled: the open threats as incidents, the most severe first; and how many of
    /// the least severe threats were left out.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn incidents(&self) -> Result<(Vec<Incident>, u64), Error> {
        let query = Query { open: true, most: MOST as u32, ..Query::default() };
        let open = self.threats(query).await?;
        let left_out = open.matching.saturating_sub(open.records.len() as u64);
        Ok((incidents(open.records.iter()), left_out))
    }

    /// The incident that an open threat belongs to, with the verdicts that are kept of it.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn incident_of(
        &self,
        id: ThreatId,
    ) -> Result<Option<(Incident, Vec<Example>)>, Error> {
        let (all, _) = self.incidents().await?;
        let Some(mut incident) = all.into_iter().find(|one| one.threats.contains(&id)) else {
            return Ok(None);
        };
        let mut examples = Vec::new();
        // At once: a node that is silent is waited for once.
        for answer in
            join_all(incident.threats.iter().take(TOLD).map(|id| self.examples(*id))).await
        {
            examples.extend(answer?.0);
        }
        add_techniques(&mut incident, examples.iter());
        Ok(Some((incident, examples)))
    }

    /// Returns the stored examples of a finding, and the names of the nodes that did not answer.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// The threats that analysts classified.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// The effect of a finding's label on the models that judged it, where they are stored here.
    ///
    /// # Errors
    /// [`Error::Label`].
    pub fn taught(&self, id: ThreatId, budget: &Budget) -> Result<Vec<Change>, Error> {
        let Self::State(store) = self else { return Ok(Vec::new()) };
        let all = store.view()?.labels()?;
        let Some(label) = all.iter().find(|label| label.finding == id) else {
            return Ok(Vec::new());
        };
        Ok(labels::changes(store, label, &all, budget)?)
    }

    /// Why a finding was reported: its kept verdicts. In a cluster each node has those that it
    /// gave; who does not answer is named.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// Stores an analyst's changes to a threat; returns them in words, with the changed threat.
    /// Models learn from classifications.
    ///
    /// # Errors
    /// [`Error::Declined`] for what a state cannot keep; any [`Error`].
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

/// What is to be handled of these open threats.
pub fn incidents<'a>(open: impl Iterator<Item = &'a Record>) -> Vec<Incident> {
    grouped(open.filter(|r| label_of(r) != Some(Classification::FalsePositive)))
}

/// The stories that these threats make.
pub fn grouped<'a>(records: impl Iterator<Item = &'a Record>) -> Vec<Incident> {
    let threats: Vec<_> = records.map(Record::threat).collect();
    group(&threats, &Names::default())
}

/// Requests to a node that are under way at one time: they share its writes to the disk.
const AT_ONCE: usize = 64;

impl Findings {
    /// Stores an analyst's changes to many threats; gives those that were not changed, with the
    /// reason.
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

/// A threat after an analyst's changes.
#[derive(Clone, Debug, PartialEq)]
pub struct ThreatChange {
    /// What changed, in words; empty if nothing did.
    pub what: Vec<String>,
    /// The threat as it is now.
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
        // Earlier releases give operators examples only with a full explanation.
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

/// A stamp in a state, where nobody else writes.
const fn stamp(label: &Label) -> Stamp {
    Stamp { wall: label.given, counter: 0, replica: Replica { node: 0, incarnation: 0 } }
}

/// A finding that made room for others, as far as its label tells.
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

/// Who works on it.
pub fn assignee(record: &Record) -> Option<&Text> {
    record.handling()?.assignee.get()?.as_ref()
}

/// What an analyst classified it as.
pub fn label_of(record: &Record) -> Option<Classification> {
    record.handling()?.classification.get().copied().flatten()
}

/// A threat of a state as the nodes of a cluster keep it, with its label.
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

/// The threats of a state that a query asks for.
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
        // Ids that begin alike are found by their index.
        let (from, to) = (query.ids.0.to_string(), query.ids.1.to_string());
        let alike = from.bytes().zip(to.bytes()).take_while(|(a, b)| a == b).count();
        for id in view.find_threats(&from[..alike])? {
            view.threat(id)?.into_iter().for_each(&mut look);
        }
    }
    let (known, node) = (view.threat_count()?, "this state".into());
    Ok(ThreatList { node, known, matching, records: first.into_values().collect() })
}

/// Stores the label of a finding, or removes it.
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
