//! Feature negotiation for rolling upgrades.
//!
//! Each release has a feature level and understands everything up to it. The cluster's level is
//! the lowest level of its members. The leader records it in the control log when it rises, so it
//! stays known while members are down, and it never falls.
//!
//! A cluster goes through each release in turn, so only what is newer than the previous release
//! needs a [`Feature`].

use derive_more::Display;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// The formats and commands that a node understands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(transparent)]
pub struct FeatureLevel(pub u32);

impl FeatureLevel {
    /// The level of a log that has recorded none.
    pub const UNRECORDED: Self = Self(1);
    /// The previous release, which is the oldest that a member may run.
    pub const OLDEST: Self = Self(5);
    /// This build. Raise it with the first new feature after a release.
    pub const CURRENT: Self = Self(6);
}

impl fmt::Display for FeatureLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A capability that every member must support before any member uses it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display)]
pub enum Feature {
    /// Everything that needs no negotiation.
    #[display("the control log")]
    Base,
    /// The next three decide how the entries of a stored log are applied.
    #[display("more than 256 users")]
    ManyUsers,
    #[display("keeping playbook runs that are in effect")]
    LastingRuns,
    #[display("locks that end sessions")]
    LocksEndSessions,
    /// A cluster that starts on older data analyzes nothing until it has raised its level.
    #[display("sites")]
    Sites,
    #[display("channels that quote commands")]
    QuotedCommands,
    #[display("secret URLs of rules and packs")]
    SourceUrls,
    #[display("revoking the keys of removed users")]
    RemovalRevokesKeys,
    #[display("webhooks that subscribe to stalled analysis")]
    StallEvents,
    #[display("investigations")]
    Investigations,
}

impl Feature {
    pub const fn level(self) -> FeatureLevel {
        match self {
            Self::Base => FeatureLevel::UNRECORDED,
            Self::ManyUsers => FeatureLevel(3),
            Self::LastingRuns => FeatureLevel(4),
            Self::LocksEndSessions => FeatureLevel(5),
            Self::Sites => FeatureLevel::OLDEST,
            Self::QuotedCommands
            | Self::SourceUrls
            | Self::RemovalRevokesKeys
            | Self::StallEvents
            | Self::Investigations => FeatureLevel(6),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control_log::{Command, CommandReply, ControlLog};
    use crate::roles::Role;
    use crate::test_bench::Bench;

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
    fn recorded_level_never_falls() {
        let mut bench = Bench::default();
        assert_eq!(
            bench.run(Command::RaiseFeatureLevel(FeatureLevel::CURRENT)),
            CommandReply::Done
        );
        assert_eq!(
            bench.run(Command::RaiseFeatureLevel(FeatureLevel::OLDEST)),
            CommandReply::Unchanged
        );
        assert_eq!(bench.log.level(), FeatureLevel::CURRENT);
    }

    #[test]
    fn snapshot_format_changes_only_when_a_level_is_recorded() {
        let mut bench = Bench::with_nodes(&[(1, "eu")]);
        assert_eq!(bench.log.encode().unwrap()[0], 4);
        bench.run(Command::RaiseFeatureLevel(FeatureLevel::CURRENT));
        let snapshot = bench.log.encode().unwrap();
        assert_eq!(snapshot[0], 7);
        assert_eq!(ControlLog::decode(&snapshot).unwrap(), bench.log);
    }
}
