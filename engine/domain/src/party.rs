//! The parties of an incident: its attackers and their victims.

use crate::{FindingId, Text};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

/// The part that a party has in an attack. Parties are listed in this order.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, IntoStaticStr,
)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Role {
    /// The attack came from it, or its tools connect to it.
    Attacker,
    /// A host that the attacker has reached, or on which the attack ran.
    Victim,
    /// An account or key that the attacker has used.
    Compromised,
    /// A host, account or server that only a model or a finding of low severity suspects.
    Suspect,
    /// A host or account that was attacked without a sign of success.
    Target,
    /// An account or credential that the attacker has created.
    Added,
}

impl Role {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    /// Returns the heading of a list of parties with this role.
    pub const fn heading(self) -> &'static str {
        match self {
            Self::Attacker => "Attacker",
            Self::Victim => "Victim",
            Self::Compromised => "Compromised",
            Self::Suspect => "Suspect",
            Self::Target => "Target",
            Self::Added => "Added",
        }
    }

    /// Returns whether the attacker has gained access to the party.
    pub const fn is_breached(self) -> bool {
        matches!(self, Self::Victim | Self::Compromised)
    }

    /// Returns the role of a party that different findings show in both roles. A host that was
    /// taken over and then attacked others is a victim, so that nobody blocks its address.
    #[must_use]
    pub fn combined_with(self, other: Self) -> Self {
        if other.is_breached() {
            other
        } else if self.is_breached() {
            self
        } else if self == Self::Added || other == Self::Added {
            Self::Added
        } else {
            self.min(other)
        }
    }
}

/// The kind of entity that a party is.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, IntoStaticStr,
)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum PartyKind {
    /// One of the organization's hosts, by name, or by address if no log names it.
    Host,
    /// An address outside the organization.
    Address,
    /// A name outside the organization.
    Domain,
    Account,
    /// An access key of a cloud account.
    Key,
    /// Any other means to log on: a password, an SSH key, a token or a second factor.
    Credential,
}

impl PartyKind {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A host, address, account or credential in an incident, with its role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Party {
    pub role: Role,
    pub kind: PartyKind,
    /// The party's fullest name in the logs.
    pub name: Text,
    /// The other names that are not ambiguous, and the addresses that the party had.
    pub aliases: Vec<Text>,
    /// The findings that show its role, most severe first.
    pub findings: Vec<FindingId>,
}

impl Party {
    /// Returns its name, and then its aliases.
    pub fn names(&self) -> impl Iterator<Item = &Text> {
        std::iter::once(&self.name).chain(&self.aliases)
    }

    /// Returns whether `name` is one of its names, in any case.
    pub fn is_named(&self, name: &str) -> bool {
        self.names().any(|own| own.to_lowercase() == name.to_lowercase())
    }
}

/// Returns the parties of each role. They must be ordered by role, as those of an incident are.
pub fn by_role(parties: &[Party]) -> impl Iterator<Item = (Role, &[Party])> {
    parties.chunk_by(|one, next| one.role == next.role).map(|same| (same[0].role, same))
}
