//! Operations on exceptions, which suppress known benign findings in `detect` or in a cluster.

mod activity;

pub use activity::activity_filter;

use super::client::unexpected;
use super::{CommitOutcome, Error, FindingSource, Gathered, NodeClient};
use cluster::control::{ControlRequest, ControlResponse};
use cluster::replication::{FindingQuery, ReplicatedFinding};
use cluster::rpc;
use coordination::control_log::Command;
use datapath::protocol::message::{DataRequest, DataResponse};
use detection::exceptions::{parse_network, propose, suppresses};
use domain::context::Selector;
use domain::exception::{Exception, ExceptionId, SuppressionCounts};
use domain::{Finding, FindingId, Timestamp};
use host::clock::wall;
use pipeline::findings::FindingRef;
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// The number of a cluster's findings scanned to preview an exception.
const MAX_SCANNED: u32 = 10_000;

/// The reason recorded for an exception created by labelling a finding as expected.
pub const EXPECTED_REASON: &str = "labelled as expected";

pub const DEFAULT_EXCEPTION_DAYS: u16 = 30;

/// An exception with its suppression counts.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct ExceptionStatus {
    pub id: String,
    /// A description of the activity it matches.
    pub scope: String,
    #[serde(flatten)]
    pub exception: Exception,
    pub is_over: bool,
    /// The activity it has suppressed.
    pub hidden: SuppressionCounts,
}

/// The stored findings that an exception would have suppressed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ExceptionPreview {
    pub scanned: u64,
    /// The matching findings, newest first.
    pub hidden: Vec<Finding>,
}

impl FindingSource {
    /// Returns all exceptions with their suppression counts, and the errors of nodes that did not
    /// report counts.
    pub async fn exceptions(&self) -> Result<Gathered<Vec<ExceptionStatus>>, Error> {
        let now = wall();
        let mut missing = BTreeMap::new();
        let (all, hidden) = match self {
            Self::Local(store) => {
                let view = store.view()?;
                (view.exceptions()?, view.suppressed()?)
            }
            Self::Cluster { cluster, .. } => {
                let all = match cluster.call_leader(&ControlRequest::Exceptions).await? {
                    ControlResponse::Exceptions(all) => all,
                    other => return unexpected(&other),
                };

                let mut sums: BTreeMap<ExceptionId, SuppressionCounts> = BTreeMap::new();
                for (name, result) in cluster.broadcast(fetch_suppressed).await? {
                    match result {
                        Ok(hidden) => {
                            for (id, counts) in &hidden {
                                sums.entry(*id).or_default().add(counts);
                            }
                        }
                        Err(error) => {
                            missing.insert(name, error.to_string());
                        }
                    }
                }
                (all, sums)
            }
        };

        let listed = |exception: Exception| ExceptionStatus {
            id: exception.id().to_string(),
            scope: exception.scope(),
            is_over: exception.until <= now,
            hidden: hidden.get(&exception.id()).copied().unwrap_or_default(),
            exception,
        };
        Ok(Gathered { found: all.into_iter().map(listed).collect(), missing })
    }

    /// Adds an exception, replacing any with the same scope. In a cluster, its author is taken from
    /// the caller's certificate.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the exception is invalid. Also fails if it cannot be stored.
    pub async fn add_exception(&self, exception: Exception) -> Result<CommitOutcome, Error> {
        validate_exception(&exception)?;
        match self {
            Self::Local(store) => {
                store.put_exception(&exception)?;
                Ok(CommitOutcome::Applied)
            }
            Self::Cluster { cluster, .. } => {
                cluster.propose(Command::AddException(Box::new(exception))).await
            }
        }
    }

    /// Removes and returns the exception whose ID starts with `prefix`.
    pub async fn remove_exception(&self, prefix: &str) -> Result<Exception, Error> {
        let mut all = self.exceptions().await?.found;
        let known = all.iter().map(|status| status.id.clone()).collect::<Vec<_>>();
        all.retain(|status| status.id.starts_with(&prefix.to_lowercase()));
        let found = match all.len() {
            1 => all.remove(0).exception,
            0 => return Err(Error::unknown("exception", prefix, known)),
            more => {
                let examples =
                    all.iter().map(|status| format!("{} {}", status.id, status.scope)).collect();
                let matching = more as u64;
                let prefix = prefix.to_owned();
                return Err(Error::Ambiguous { kind: "exceptions", prefix, matching, examples });
            }
        };

        match self {
            Self::Local(store) => drop(store.remove_exception(found.id())?),
            Self::Cluster { cluster, .. } => {
                cluster.propose(Command::RemoveException(found.id())).await?;
            }
        }
        Ok(found)
    }

    /// Returns an exception for a finding's entity and rules, whoever acted.
    pub fn broad_exception_for(&self, finding: &ReplicatedFinding) -> Result<Exception, Error> {
        Ok(propose(&self.full_finding(finding)?))
    }

    /// Returns the narrowest exception that would have suppressed a finding's stored events.
    pub async fn exception_for(&self, finding: &ReplicatedFinding) -> Result<Exception, Error> {
        let Gathered { found, missing } = self.examples(finding.id).await?;
        if found.is_empty() && !missing.is_empty() {
            let reason = format!("cannot read the finding's events from {}", missing.join(", "));
            return Err(rpc::Error::rejected(reason).into());
        }
        Ok(Exception { filter: activity_filter(&found), ..self.broad_exception_for(finding)? })
    }

    /// Adds the narrowest exception for each finding, unless it is already active. Returns those
    /// that were added.
    pub async fn suppress(&self, ids: &[FindingId]) -> Result<Vec<ExceptionId>, Error> {
        let mut all = BTreeMap::new();
        for id in ids {
            let finding = self.get(&FindingRef::Id(*id)).await?.record;
            let exception = self.exception_for(&finding).await?;
            all.insert(exception.id(), exception);
        }

        let existing = self.exceptions().await?.found;
        for active in existing.iter().filter(|status| !status.is_over) {
            all.remove(&active.exception.id());
        }

        let added = now();
        let until = added.plus_secs(f64::from(DEFAULT_EXCEPTION_DAYS) * 86_400.0);
        for exception in all.values().cloned() {
            let reason = EXPECTED_REASON.into();
            self.add_exception(Exception { reason, added, until, ..exception }).await?;
        }
        Ok(all.into_keys().collect())
    }

    /// Returns the stored findings that `exception` would have suppressed.
    pub async fn preview_exception(
        &self,
        exception: &Exception,
    ) -> Result<ExceptionPreview, Error> {
        let mut preview = ExceptionPreview::default();
        let mut visit = |finding: Finding| {
            preview.scanned += 1;
            if suppresses(exception, &finding) {
                preview.hidden.push(finding);
            }
        };

        match self {
            Self::Local(store) => store.view()?.for_each_finding(visit)?,
            Self::Cluster { .. } => {
                let query = FindingQuery { limit: MAX_SCANNED, ..FindingQuery::default() };
                for record in &self.list(query).await?.records {
                    visit(record.to_finding());
                }
            }
        }

        preview.hidden.sort_by_key(|finding| std::cmp::Reverse(finding.last_seen));
        Ok(preview)
    }
}

async fn fetch_suppressed(
    node: NodeClient,
) -> Result<BTreeMap<ExceptionId, SuppressionCounts>, Error> {
    match node.data_request(&DataRequest::Hidden).await? {
        DataResponse::Hidden(hidden) => Ok(hidden),
        other => unexpected(&other),
    }
}

pub fn validate_exception(exception: &Exception) -> Result<(), Error> {
    exception.validate().map_err(|error| Error::Declined(error.to_string()))?;
    check_conditions(exception)
}

/// Rejects a malformed filter, network or selector, which would suppress nothing.
pub fn check_conditions(exception: &Exception) -> Result<(), Error> {
    if let Some(Err(error)) = exception.filter.as_deref().map(::search::exception_filter) {
        return Err(Error::Declined(format!("invalid filter: {error}")));
    }

    // A selector is a condition on context, such as `zone=lab`. Any host or address with `=` is
    // checked as one, but an account only if it parses as one.
    let hosts = exception.host.iter().chain(&exception.address);
    let (selectors, hosts): (Vec<_>, Vec<_>) = hosts.partition(|text| text.contains('='));
    let account = exception.account.iter().filter(|text| Selector::parse(text).is_some());
    for selector in account.chain(selectors) {
        Selector::check(selector).map_err(|error| Error::Declined(error.to_string()))?;
    }

    if let Some(text) =
        hosts.iter().find(|host| host.contains('/') && parse_network(host).is_none())
    {
        return Err(Error::Declined(format!("invalid network {text}: use the form 10.1.0.0/16")));
    }
    Ok(())
}

pub fn now() -> Timestamp {
    wall()
}
