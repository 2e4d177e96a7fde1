//! Operations on exceptions, which suppress known benign findings in `detect` or in a cluster.

mod activity;
mod conditions;

pub use activity::narrow_exceptions;
pub use conditions::{check_conditions, validate_exception};

use super::client::unexpected;
use super::{CommitOutcome, Error, FindingSource, Gathered, NodeClient};
use cluster::control::{ControlRequest, ControlResponse};
use cluster::replication::{FindingQuery, ReplicatedFinding};
use cluster::rpc;
use coordination::control_log::Command;
use datapath::protocol::message::{DataRequest, DataResponse};
use detection::exceptions::suppresses;
use domain::exception::{Exception, ExceptionId, SuppressionCounts};
use domain::{Finding, FindingId, Text, Timestamp};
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
    /// Set if it suppresses nothing although it has not expired, to what to do about that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inactive: Option<String>,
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
            inactive: ::search::why_inactive(&exception),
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
        let exception = validate_exception(exception)?;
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

    /// Returns the narrowest exceptions that would have suppressed a finding's stored events. With
    /// a `filter` in place of theirs, it returns one.
    pub async fn exceptions_for(
        &self,
        record: &ReplicatedFinding,
        filter: Option<Text>,
    ) -> Result<Vec<Exception>, Error> {
        let Gathered { found, missing } = self.examples(record.id).await?;
        if found.is_empty() && !missing.is_empty() {
            let reason = format!("cannot read the finding's events from {}", missing.join(", "));
            return Err(rpc::Error::rejected(reason).into());
        }

        let mut all = narrow_exceptions(&[self.full_finding(record)?], &found);
        if filter.is_some() {
            let rules = all.iter().flat_map(|exception| exception.rules.clone()).collect();
            all = vec![Exception { rules, filter, ..all.remove(0) }];
        }
        all.into_iter().map(check_conditions).collect()
    }

    /// Adds the narrowest exception for each finding, unless it is already active. Returns those
    /// that were added.
    pub async fn suppress(&self, ids: &[FindingId]) -> Result<Vec<ExceptionId>, Error> {
        let mut all = BTreeMap::new();
        for id in ids {
            let finding = self.get(&FindingRef::Id(*id)).await?.record;
            let proposed = self.exceptions_for(&finding, None).await?;
            all.extend(proposed.into_iter().map(|exception| (exception.id(), exception)));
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

pub fn now() -> Timestamp {
    wall()
}
