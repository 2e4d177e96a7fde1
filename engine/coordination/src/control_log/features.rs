//! Feature negotiation for rolling upgrades.
//!
//! Each release has a feature level and understands everything up to it. The cluster's level is
//! the lowest level of its members. The leader records it in the control log when it rises, so it
//! stays known while members are down, and it never falls.
//!
//! A new command, role or kind of credential does not compile until it declares the feature that
//! a node needs to decode it: commands in `description.rs`, and the others here.

use crate::control_log::access::{AccessToken, TokenKind};
use crate::control_log::is_key_flag;
use crate::control_log::settings::{FEDERATED_FLAG, HIGH_PRIORITY_FLAG, OVERFLOW_FLAG_PREFIX};
use crate::control_log::{
    CHANNEL_FLAG_PREFIX, COLLECTOR_PREFIX, Hash, INTERNAL_NETWORKS_FLAG, PACKS_DOCUMENT,
    PARSERS_DOCUMENT, RETENTION_FLAG, SOURCE_URLS_DOCUMENT, SUBSCRIPTION_PREFIX,
};
use crate::model_switch::ModelScope;
use crate::roles::Role;
use domain::context::DOCUMENT_PREFIX;
use domain::exception::Exception;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// The formats and commands that a node understands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(transparent)]
pub struct FeatureLevel(pub u32);

impl FeatureLevel {
    /// The first release.
    pub const BASE: Self = Self(1);
    /// The last release that does not advertise its level.
    pub const LEGACY: Self = Self(2);
    /// This build. Raise it with the first new feature after a release.
    pub const CURRENT: Self = Self(6);
}

impl fmt::Display for FeatureLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A capability that every member must support before any member uses it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    Base,
    Exceptions,
    Access,
    Documents,
    Runs,
    Negotiation,
    ShipperRole,
    RemoteActors,
    TraceContext,
    ModelSwitch,
    BestPlaybook,
    Sites,
    WindowModels,
    ApiCalls,
    InternalNetworks,
    Incidents,
    Parsers,
    Context,
    Integrations,
    ManyUsers,
    Vault,
    Privacy,
    Packs,
    Tenants,
    EdgeNodes,
    FederatedTraining,
    KnownValues,
    Revocation,
    LastingRuns,
    IncidentGrowth,
    Investigations,
    ExceptionFilters,
    SiteOverflow,
    SourcePriorities,
    SiteLayouts,
    IncidentChannels,
    DetachedRuns,
    ClusterRetention,
    AccountContainment,
    TokenExchange,
    FieldColumns,
    ResponseSettings,
    TaintCheckpoints,
    Observations,
    Tickets,
    SettledIncidents,
    ManyProfileKeys,
    StateTombstones,
    Activities,
    PretrainedModels,
    Collectors,
    Subscriptions,
    LinkedDivisions,
    DefaultFilters,
    SecondFactors,
    LocksEndSessions,
    ReminderEvents,
    QuotedCommands,
    SourceUrls,
    RemovalRevokesKeys,
    StallEvents,
}

impl Feature {
    pub const fn level(self) -> FeatureLevel {
        FeatureLevel(match self {
            Self::Base => 1,
            Self::Exceptions | Self::Access | Self::Documents | Self::Runs => 2,
            Self::Negotiation
            | Self::ShipperRole
            | Self::RemoteActors
            | Self::TraceContext
            | Self::ModelSwitch
            | Self::BestPlaybook
            | Self::Sites
            | Self::WindowModels
            | Self::ApiCalls
            | Self::InternalNetworks
            | Self::Context
            | Self::Integrations
            | Self::ManyUsers
            | Self::Vault
            | Self::Privacy
            | Self::Packs
            | Self::Tenants
            | Self::EdgeNodes
            | Self::FederatedTraining
            | Self::Parsers
            | Self::Incidents => 3,
            Self::KnownValues
            | Self::Revocation
            | Self::LastingRuns
            | Self::AccountContainment
            | Self::IncidentGrowth
            | Self::Investigations
            | Self::DetachedRuns
            | Self::ExceptionFilters
            | Self::IncidentChannels
            | Self::SiteOverflow
            | Self::SourcePriorities
            | Self::ClusterRetention
            | Self::TokenExchange
            | Self::FieldColumns
            | Self::SiteLayouts => 4,
            Self::ResponseSettings
            | Self::TaintCheckpoints
            | Self::Observations
            | Self::Tickets
            | Self::SettledIncidents
            | Self::ManyProfileKeys
            | Self::StateTombstones
            | Self::Activities
            | Self::PretrainedModels
            | Self::Collectors
            | Self::LinkedDivisions
            | Self::DefaultFilters
            | Self::SecondFactors
            | Self::LocksEndSessions
            | Self::ReminderEvents
            | Self::Subscriptions => 5,
            Self::QuotedCommands
            | Self::SourceUrls
            | Self::RemovalRevokesKeys
            | Self::StallEvents => 6,
        })
    }

    pub(super) const fn or_newer(self, other: Self) -> Self {
        if other.level().0 > self.level().0 { other } else { self }
    }
}

impl fmt::Display for Feature {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Base => "the control log",
            Self::Exceptions => "exceptions",
            Self::Access => "users and API keys",
            Self::Documents => "cluster-wide rules, indicators and notification channels",
            Self::Runs => "playbook runs",
            Self::Negotiation => "feature negotiation",
            Self::ShipperRole => "the shipper role",
            Self::RemoteActors => "remote actor references",
            Self::TraceContext => "trace propagation",
            Self::ModelSwitch => "turning models off",
            Self::BestPlaybook => "automatic playbook selection",
            Self::Sites => "sites",
            Self::WindowModels => "window models",
            Self::ApiCalls => "the event class of API calls",
            Self::InternalNetworks => "internal networks",
            Self::Context => "context tables",
            Self::Incidents => "incident records",
            Self::Parsers => "added parsers",
            Self::Integrations => "pausing and replaying notification channels",
            Self::Vault => "encryption at rest and signed bundles",
            Self::Privacy => "erasure, legal holds and pseudonyms",
            Self::Packs => "content packs",
            Self::Tenants => "tenants",
            Self::EdgeNodes => "edge nodes",
            Self::FederatedTraining => "federated training",
            Self::KnownValues => "first-seen facts",
            Self::IncidentGrowth => "escalations in the history of incidents",
            Self::Investigations => "tags, pinned events and chosen severities of incidents",
            Self::SourcePriorities => "priorities of sources",
            Self::SiteOverflow => "moving sites to less loaded regions",
            Self::ExceptionFilters => "filters in exceptions",
            Self::IncidentChannels => "channels that subscribe to incidents",
            Self::SiteLayouts => "exact counts while sites move or are divided",
            Self::ClusterRetention => "retention periods in a policy",
            Self::TokenExchange => "exchanging a token in one step",
            Self::FieldColumns => "archive segments with a column for each field",
            Self::DetachedRuns => "playbook runs in detached regions",
            Self::LastingRuns => "keeping playbook runs that are in effect",
            Self::AccountContainment => "integrations that contain accounts",
            Self::Revocation => "permanent revocation of certificates",
            Self::ResponseSettings => "declared programs and further response settings",
            Self::TaintCheckpoints => "checkpoints of untrusted evidence",
            Self::Observations => "the full names of an incident's parties",
            Self::Tickets => "the ticket numbers of incidents",
            Self::SettledIncidents => "settled incidents",
            Self::ManyProfileKeys => "erasures of more than 96 profiles",
            Self::StateTombstones => "deletions from checkpoints",
            Self::Activities => "process trees and logon sessions",
            Self::PretrainedModels => "the models of destinations and process trees",
            Self::Collectors => "collectors",
            Self::LinkedDivisions => "correlation across divisions",
            Self::Subscriptions => "subscriptions",
            Self::DefaultFilters => "default filters",
            Self::SecondFactors => "second factors",
            Self::LocksEndSessions => "locks that end sessions",
            Self::ReminderEvents => "webhooks that subscribe to reminders",
            Self::QuotedCommands => "channels that quote commands",
            Self::SourceUrls => "secret URLs of rules and packs",
            Self::RemovalRevokesKeys => "revoking the keys of removed users",
            Self::StallEvents => "webhooks that subscribe to stalled analysis",
            Self::ManyUsers => "more than 256 users",
        })
    }
}

/// Returns the feature that gives a flag its effect. An older node would store it and ignore it.
/// Clearing a flag needs no feature, except for the flags of encryption and signing.
pub(super) fn flag_feature(name: &str, value: Option<&str>) -> Feature {
    match name {
        _ if is_key_flag(name) => Feature::Vault,
        _ if value.is_none() => Feature::Base,
        INTERNAL_NETWORKS_FLAG => Feature::InternalNetworks,
        RETENTION_FLAG
            if value.is_some_and(|periods| {
                periods.contains("background_days") || periods.contains("audit_days")
            }) =>
        {
            Feature::SettledIncidents
        }
        RETENTION_FLAG => Feature::ClusterRetention,
        HIGH_PRIORITY_FLAG => Feature::SourcePriorities,
        FEDERATED_FLAG => Feature::FederatedTraining,
        _ if ModelScope::from_flag(name).is_some() => Feature::ModelSwitch,
        _ if name.starts_with(OVERFLOW_FLAG_PREFIX) => Feature::SiteOverflow,
        _ if name.starts_with(CHANNEL_FLAG_PREFIX) => Feature::Integrations,
        _ => Feature::Base,
    }
}

/// Returns the feature that gives a document its effect. A `hash` of `None` removes the document.
/// The documents under `DOCUMENT_PREFIX` are context tables.
pub(super) fn document_feature(name: &str, hash: Option<&Hash>) -> Feature {
    match name {
        PARSERS_DOCUMENT => Feature::Parsers,
        PACKS_DOCUMENT => Feature::Packs,
        SOURCE_URLS_DOCUMENT => Feature::SourceUrls,
        _ if hash.is_some() && name.starts_with(DOCUMENT_PREFIX) => Feature::Context,
        _ if name.starts_with(COLLECTOR_PREFIX) => Feature::Collectors,
        _ if name.starts_with(SUBSCRIPTION_PREFIX) => Feature::Subscriptions,
        _ => Feature::Documents,
    }
}

pub(super) fn exception_feature(exception: &Exception) -> Feature {
    if exception.filter.is_some() {
        Feature::ExceptionFilters
    } else if exception.uses_context() {
        Feature::Context
    } else {
        Feature::Exceptions
    }
}

pub(super) const fn role_feature(role: Role) -> Feature {
    match role {
        Role::Viewer
        | Role::Auditor
        | Role::Analyst
        | Role::Responder
        | Role::DetectionEngineer
        | Role::MlEngineer
        | Role::PlatformOperator
        | Role::ChaosOperator
        | Role::Admin => Feature::Access,
        Role::Shipper => Feature::ShipperRole,
        Role::Edge => Feature::EdgeNodes,
    }
}

pub(super) const fn token_feature(token: &AccessToken) -> Feature {
    // The match makes a new kind of token a compile error here.
    let kind = match token.kind {
        TokenKind::Link | TokenKind::Session | TokenKind::Key => Feature::Access,
    };
    kind.or_newer(role_feature(token.role))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control_log::{Command, CommandReply, ControlLog};
    use crate::test_bench::Bench;
    use domain::Timestamp;

    fn put_user(role: Role) -> Command {
        let now = Timestamp::from_micros(1);
        Command::PutUser { name: "ann".into(), role, locked: false, now }
    }

    #[test]
    fn internal_networks_need_nodes_that_apply_them() {
        let value = Some("192.0.2.0/24".into());
        let command = Command::SetFlag { name: INTERNAL_NETWORKS_FLAG.into(), value };
        assert!(command.feature().level() > FeatureLevel::LEGACY);
    }

    #[test]
    fn context_needs_nodes_that_apply_it() {
        let (name, by) = ("context/hosts.table".into(), "ann".into());
        let table = Command::PutDocument { name, expected: None, hash: Some([0; 32]), by };
        assert_eq!(table.feature(), Feature::Context);
        let host = Some("zone=lab".into());
        let exception = domain::exception::Exception { host, ..Default::default() };
        assert_eq!(Command::AddException(exception.into()).feature(), Feature::Context);
    }

    #[test]
    fn new_role_needs_a_newer_level_than_its_command() {
        assert_eq!(put_user(Role::Admin).feature().level(), FeatureLevel::LEGACY);
        assert!(put_user(Role::Shipper).feature().level() > FeatureLevel::LEGACY);
    }

    #[test]
    fn user_limit_rises_only_with_the_level() {
        let mut bench = Bench::with_nodes(&[(1, "eu")]);
        let add_users = |bench: &mut Bench| {
            for number in 0..300 {
                let (name, now) = (format!("user{number}").into(), domain::Timestamp::default());
                bench.try_run(Command::PutUser { name, role: Role::Viewer, locked: false, now });
            }
            bench.log.access().users().len()
        };
        assert_eq!(add_users(&mut bench), 256);
        bench.run(Command::RaiseFeatureLevel(FeatureLevel::CURRENT));
        assert_eq!(add_users(&mut bench), 300);
    }

    #[test]
    fn level_of_a_legacy_log_is_inferred_from_its_contents() {
        let mut bench = Bench::with_nodes(&[(1, "eu")]);
        assert_eq!(bench.log.level(), FeatureLevel::BASE);
        bench.run(put_user(Role::Admin));
        assert_eq!(bench.log.level(), FeatureLevel::LEGACY);
        assert!(bench.log.supports(Feature::Runs) && !bench.log.supports(Feature::ShipperRole));
    }

    #[test]
    fn recorded_level_never_falls() {
        let mut bench = Bench::default();
        assert_eq!(
            bench.run(Command::RaiseFeatureLevel(FeatureLevel::CURRENT)),
            CommandReply::Done
        );
        assert_eq!(
            bench.run(Command::RaiseFeatureLevel(FeatureLevel::LEGACY)),
            CommandReply::Unchanged
        );
        assert_eq!(bench.log.level(), FeatureLevel::CURRENT);
    }

    #[test]
    fn snapshot_format_changes_only_when_a_level_is_recorded() {
        let mut bench = Bench::with_nodes(&[(1, "eu")]);
        assert_eq!(bench.log.encode().unwrap()[0], 4, "the format of level 2");
        bench.run(Command::RaiseFeatureLevel(FeatureLevel::CURRENT));
        let snapshot = bench.log.encode().unwrap();
        assert_eq!(snapshot[0], 7);
        assert_eq!(ControlLog::decode(&snapshot).unwrap(), bench.log);
    }
}
