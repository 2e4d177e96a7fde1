//! Administrative operations, each a function with typed arguments, result and error. Most changes
//! can be planned as a dry run first.
//!
//! Argument parsing and rendering are left to the CLI, `api` and `web-console`. The receiving node
//! authorizes each request by the role in the caller's certificate ([`cluster::transport::Role`])
//! and audits changes under the certificate's name.
//!
//! Start with [`ClusterClient`], which sends requests to one node, to the leader or to all nodes.

mod access;
mod actors;
mod archive_export;
mod assignees;
mod bundles;
pub mod changes;
mod client;
pub mod coalescer;
mod collectors;
mod documents;
mod error;
mod exceptions;
mod findings;
mod flags;
mod forecasts;
mod health;
mod hours;
pub mod identity_service;
mod incident_case;
mod incident_output;
mod incident_records;
pub mod incident_timeline;
mod inspection;
mod learning;
pub mod learning_output;
mod logs;
mod members;
mod model_switch;
mod notify;
mod placement;
mod playbooks;
mod privacy;
mod progress;
pub mod query;
mod record_fields;
mod regions;
mod renewal_server;
mod responses;
pub mod risk_output;
pub mod rules;
mod search;
mod settled;
mod sites;
mod source_status;
mod sources;
mod status;
mod subscriptions;
mod summary;
mod survey;
mod tenants;
mod triage;
mod vault;
pub mod wait;
mod workloads;

pub use self::actors::ActorDetail;
pub use self::learning::RetrainingUpdate;
pub use self::privacy::FoundSubject;
pub use access::{
    AuditPage, FoundToken, InvitationError, IssuedToken, check_invitation, find_token, issue_token,
    region_set,
};
pub use archive::{Object as ArchiveObject, PartitionColumns};
pub use archive_export::ArchiveListing;
pub use assignees::{AssigneeError, Operator, resolve_assignee};
pub use bundles::{BundleStep, Rollouts};
pub use client::{
    ClusterClient, Gathered, NodeClient, NodeErrors, NodeResults, OperatorConnection,
    ReachableNode, operator, select_tenant, selected_tenant,
};
pub use coordination::control_log::INTERNAL_NETWORKS_FLAG;
pub use coordination::control_log::audit::NumberedAuditEntry;
pub use coordination::control_log::sites::{FailoverRegions, IDENTITY_SITE};
pub use datapath::receiver::accounting::{IMPORTANT_CHANNELS, LogType};
pub use documents::{Distribution, Documents};
pub use error::Error;
pub use exceptions::{
    DEFAULT_EXCEPTION_DAYS, EXPECTED_REASON, ExceptionPreview, ExceptionStatus, check_conditions,
    narrow_exceptions, now, validate_exception,
};
pub use findings::{
    FailedUpdate, FindingSource, ServedFinding, TriageResult, assignee, group_incidents, id_ranges,
    incidents, label_of,
};
pub use flags::FlagSnapshot;
pub use incident_output::{
    HistoryEntry, IncidentSelection, IncidentView, PinnedEventView, UnknownStatus,
    incident_history_json, incident_record_json,
};
pub use members::{CertificateHolder, DenyList, MembershipChange, MembershipPlan};
pub use model_service::rollout::client::Promotion;
pub use placement::WorkloadStatus;
pub use playbooks::PublishedPlaybook;
pub use record_fields::{AlertSignature, RecordFields, record_fields, record_signature};
pub use regions::{MoveOutcome, MovePlan, NodeInRegion, RegionStatus, RegionsStatus};
pub use renewal_server::RenewalServer;
pub use sites::{IngestRoute, NewSite, NodeLoad, SiteStatus, SitesStatus};
pub use sources::SourceProgress;
pub use status::MemberStatus;
pub use summary::source_coverage;
pub use survey::{ClusterSurvey, MemberSummary, NodeReport};
pub use triage::{FindingList, describe_changes};

pub use ::coordination::control_log::access::TokenKind;
pub use ::coordination::model_switch::ModelScope;

/// The outcome of a change that the control log committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommitOutcome {
    /// The change was applied.
    Applied,
    /// The state already matched.
    Unchanged,
}
