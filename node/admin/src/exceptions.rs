//! Operations on exceptions, which suppress known benign findings in `detect` or in a cluster.

use super::asking::unexpected;
use super::findings::data;
use super::{Error, Findings, Outcome};
use cluster::control::{ControlRequest, ControlResponse};
use cluster::fabric::Fabric;
use cluster::replication::{Query, Record};
use datapath::message::{DataRequest, DataResponse};
use detection::exceptions::{hides, network, proposed};
use host::clock::{Clock as _, SystemClock};
use pipeline::findings::FindingRef;
use regions::control_log::Command;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use threat::exception::{Exception, ExceptionId, Hidden};
use threat::{Threat, ThreatId, Timestamp};

/// The number of a cluster's findings scanned to preview an exception.
const MOST: u32 = 10_000;

/// The reason recorded for an exception created by labelling a finding as expected.
pub const EXPECTED: &str = "labelled as expected";

/// The default lifetime of an exception.
pub const USUAL_DAYS: u16 = 30;

/// An exception with its suppression counts.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Excepted {
    pub id: String,
    /// A description of the activity it matches.
    pub scope: String,
    #[serde(flatten)]
    pub exception: Exception,
    /// Whether the exception has expired.
    pub is_over: bool,
    /// The activity it has suppressed.
    pub hidden: Hidden,
}

/// The stored findings that an exception would have suppressed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Effect {
    /// The number of findings scanned.
    pub of: u64,
    /// The matching findings, newest first.
    pub hidden: Vec<Threat>,
}

impl Findings {
    /// Returns all exceptions with their suppression counts, and the errors of nodes that did not
    /// report counts.
    ///
    /// # Errors
    /// Fails if the store cannot be read or the cluster cannot be reached.
    pub async fn exceptions(&self) -> Result<(Vec<Excepted>, BTreeMap<String, String>), Error> {
        let now = SystemClock::start().wall();
        let mut missing = BTreeMap::new();
        let (all, hidden) = match self {
            Self::State(store) => {
                let view = store.view()?;
                (view.exceptions()?, view.hidden()?)
            }
            Self::Cluster(cluster, _) => {
                let all = match cluster.leader(&ControlRequest::Exceptions).await? {
                    ControlResponse::Exceptions(all) => all,
                    other => return unexpected(&other),
                };
                let mut sums: BTreeMap<ExceptionId, Hidden> = BTreeMap::new();
                for (name, answer) in cluster.each(hidden_by).await? {
                    match answer {
                        Ok(hidden) => hidden
                            .iter()
                            .for_each(|(id, more)| sums.entry(*id).or_default().add(more)),
                        Err(error) => drop(missing.insert(name, error.to_string())),
                    }
                }
                (all, sums)
            }
        };
        let listed = |exception: Exception| Excepted {
            id: exception.id().to_string(),
            scope: exception.scope(),
            is_over: exception.until <= now,
            hidden: hidden.get(&exception.id()).copied().unwrap_or_default(),
            exception,
        };
        Ok((all.into_iter().map(listed).collect(), missing))
    }

    /// Adds an exception, replacing any with the same scope. In a cluster, its author is taken from
    /// the caller's certificate.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the exception is invalid. Also fails if it cannot be stored.
    pub async fn except(&self, exception: Exception) -> Result<Outcome, Error> {
        check(&exception)?;
        match self {
            Self::State(store) => {
                store.put_exception(&exception)?;
                Ok(Outcome::Applied)
            }
            Self::Cluster(cluster, _) => {
                cluster.propose(Command::AddException(Box::new(exception))).await
            }
        }
    }

    /// Removes and returns the exception whose ID starts with `prefix`.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`] or [`Error::Ambiguous`] unless exactly one matches. Also fails if
    /// the change cannot be stored.
    pub async fn unexcept(&self, prefix: &str) -> Result<Exception, Error> {
        let (mut all, _) = self.exceptions().await?;
        let known = all.iter().map(|one| one.id.clone()).collect::<Vec<_>>();
        all.retain(|one| one.id.starts_with(&prefix.to_lowercase()));
        let found = match all.len() {
            1 => all.remove(0).exception,
            0 => {
                let (what, name) = ("exception", prefix.to_owned());
                return Err(Error::Unknown { what, name, known });
            }
            more => {
                let some = all.iter().map(|one| format!("{} {}", one.id, one.scope)).collect();
                let (matching, prefix) = (more as u64, prefix.to_owned());
                return Err(Error::Ambiguous { what: "exceptions", prefix, matching, some });
            }
        };
        match self {
            Self::State(store) => drop(store.remove_exception(found.id())?),
            Self::Cluster(cluster, _) => {
                cluster.propose(Command::RemoveException(found.id())).await?;
            }
        }
        Ok(found)
    }

    /// Returns the narrowest exception that would have suppressed a finding.
    ///
    /// # Errors
    /// Fails if the finding cannot be read.
    pub fn exception_for(&self, finding: &Record) -> Result<Exception, Error> {
        Ok(proposed(&self.whole(finding)?))
    }

    /// Labels findings as expected by adding the narrowest exception for each. If `expected` is
    /// false, removes those exceptions instead.
    ///
    /// # Errors
    /// Fails if a finding cannot be read or an exception cannot be changed.
    pub async fn expect(&self, ids: &[ThreatId], expected: bool) -> Result<(), Error> {
        let mut all = BTreeMap::new();
        for id in ids {
            let named = self.exception_for(&self.threat(&FindingRef::Id(*id)).await?.1)?;
            all.insert(named.id(), named);
        }
        let added = now();
        let until = added.plus_secs(f64::from(USUAL_DAYS) * 86_400.0);
        for (id, named) in all {
            if expected {
                self.except(Exception { reason: EXPECTED.into(), added, until, ..named }).await?;
            } else {
                self.unexcept(&id.to_string()).await?;
            }
        }
        Ok(())
    }

    /// Returns the stored findings that `exception` would have suppressed.
    ///
    /// # Errors
    /// Fails if the findings cannot be read.
    pub async fn would_hide(&self, exception: &Exception) -> Result<Effect, Error> {
        let mut effect = Effect::default();
        let mut look = |threat: Threat| {
            effect.of += 1;
            if hides(exception, &threat) {
                effect.hidden.push(threat);
            }
        };
        match self {
            Self::State(store) => store.view()?.each_threat(look)?,
            Self::Cluster(..) => {
                let all = self.threats(Query { most: MOST, ..Query::default() }).await?;
                all.records.iter().for_each(|record| look(record.threat()));
            }
        }
        effect.hidden.sort_by_key(|threat| std::cmp::Reverse(threat.last_seen));
        Ok(effect)
    }
}

/// Fetches one node's suppression counts.
async fn hidden_by(
    fabric: Arc<Fabric>,
    address: String,
) -> Result<BTreeMap<ExceptionId, Hidden>, Error> {
    match data(&fabric, &address, &DataRequest::Hidden).await? {
        DataResponse::Hidden(hidden) => Ok(hidden),
        other => unexpected(&other),
    }
}

fn check(exception: &Exception) -> Result<(), Error> {
    exception.check().map_err(|error| Error::Declined(error.to_string()))?;
    // A malformed network would be treated as a host name and suppress nothing.
    let places = [&exception.host, &exception.address];
    let wrong = places.into_iter().flatten().find(|p| p.contains('/') && network(p).is_none());
    match wrong {
        Some(text) => {
            Err(Error::Declined(format!("{text} is no network; write it as 10.1.0.0/16")))
        }
        None => Ok(()),
    }
}

/// Returns the current wall-clock time.
pub fn now() -> Timestamp {
    SystemClock::start().wall()
}
