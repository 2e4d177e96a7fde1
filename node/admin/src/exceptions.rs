//! Exceptions: what is known and not to be reported, by `detect` or by the nodes of a cluster.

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

/// Findings of a cluster that are looked through for what an exception would have hidden.
const MOST: u32 = 10_000;

/// The reason of the exception for a finding that is labelled as right and harmless.
pub const EXPECTED: &str = "labelled as expected";

/// Days for which an exception holds where nobody says otherwise.
pub const USUAL_DAYS: u16 = 30;

/// An exception with what it did.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Excepted {
    /// Its id.
    pub id: String,
    /// What it is for, in words.
    pub scope: String,
    /// The exception.
    #[serde(flatten)]
    pub exception: Exception,
    /// Whether events of now are reported again.
    pub is_over: bool,
    /// What it has hidden.
    pub hidden: Hidden,
}

/// What an exception would have hidden of the findings that are kept.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Effect {
    /// Findings that were looked through.
    pub of: u64,
    /// Those that it would have hidden, the latest first.
    pub hidden: Vec<Threat>,
}

impl Findings {
    /// All exceptions, with what each has hidden, and the nodes that did not say what they hid.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// Adds an exception, in the place of an earlier one for the same. In a cluster the name of who
    /// adds it is taken from the certificate.
    ///
    /// # Errors
    /// [`Error::Declined`] when it is none; any [`Error`].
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

    /// Removes the exception whose id begins so, and gives it back.
    ///
    /// # Errors
    /// [`Error::Unknown`], [`Error::Ambiguous`]; any [`Error`].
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

    /// The narrowest exception that would have hidden a finding.
    ///
    /// # Errors
    /// Any [`Error`].
    pub fn exception_for(&self, finding: &Record) -> Result<Exception, Error> {
        Ok(proposed(&self.whole(finding)?))
    }

    /// Labels findings as right and harmless: adds the narrowest exceptions for them. Where they
    /// are not `expected` after all, those are removed.
    ///
    /// # Errors
    /// Any [`Error`].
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

    /// What an exception would have hidden of the findings that are kept.
    ///
    /// # Errors
    /// Any [`Error`].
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

/// What one node hid.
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
    // What looks like a network and is none would be taken for a name, and hide nothing.
    let places = [&exception.host, &exception.address];
    let wrong = places.into_iter().flatten().find(|p| p.contains('/') && network(p).is_none());
    match wrong {
        Some(text) => {
            Err(Error::Declined(format!("{text} is no network; write it as 10.1.0.0/16")))
        }
        None => Ok(()),
    }
}

/// The time of now, for what begins with it.
pub fn now() -> Timestamp {
    SystemClock::start().wall()
}
