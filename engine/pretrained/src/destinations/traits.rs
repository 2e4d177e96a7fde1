//! The traits of a destination that suggest an attacker's server, and their priors.

use serde::{Deserialize, Serialize};
use std::ops::{BitOr, BitOrAssign, Sub};
use strum::VariantArray;

/// A property of a host's traffic to one address and TCP port. The order is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub(crate) enum Trait {
    Unnamed,
    UncommonPort,
    NoServerName,
    ScriptedClient,
    PostWithoutReferrer,
    Upload,
    Repeated,
    DisguisedProgram,
    SelfSigned,
    UnsignedProgram,
    UnusualProcess,
    RemoteAdministration,
}

pub(crate) const TRAITS: usize = Trait::ALL.len();

impl Trait {
    pub const ALL: [Self; 12] = domain::variants();

    /// Returns the share of benign rare destinations that are assumed to have the trait, before a
    /// site has shown its own. These are estimates, and were not fitted.
    pub const fn prior(self) -> f32 {
        let one_in = match self {
            Self::Repeated => 8.0,
            Self::Unnamed | Self::PostWithoutReferrer => 16.0,
            Self::ScriptedClient | Self::Upload | Self::SelfSigned | Self::UnsignedProgram => 32.0,
            Self::UncommonPort | Self::NoServerName | Self::UnusualProcess => 64.0,
            Self::DisguisedProgram => 1_024.0,
            Self::RemoteAdministration => 8_192.0,
        };
        1.0 / one_in
    }

    pub const fn description(self) -> &'static str {
        match self {
            Self::Unnamed => "address never looked up",
            Self::UncommonPort => "uncommon port",
            Self::NoServerName => "no server name",
            Self::ScriptedClient => "no browser's user agent",
            Self::PostWithoutReferrer => "data posted without a referrer",
            Self::Upload => "mostly upload",
            Self::Repeated => "repeated contact",
            Self::DisguisedProgram => "program disguised as another file",
            Self::SelfSigned => "self-signed certificate",
            Self::UnsignedProgram => "unsigned program downloaded",
            Self::UnusualProcess => "opened by a script host or a temporary program",
            Self::RemoteAdministration => "first remote administration by a suspicious host",
        }
    }
}

/// A set of traits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Traits(pub u16);

impl Traits {
    pub const fn has(self, wanted: Trait) -> bool {
        self.0 >> wanted as u16 & 1 == 1
    }

    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn iter(self) -> impl Iterator<Item = Trait> {
        Trait::ALL.into_iter().filter(move |own| self.has(*own))
    }

    pub fn add_if(&mut self, added: Trait, applies: bool) {
        self.0 |= u16::from(applies) << added as u16;
    }

    /// Returns whether the traits can justify an alert at all. Ordinary software combines the other
    /// traits in every way, and it also polls addresses whose lookup the log has missed.
    pub fn can_alert(self) -> bool {
        let others = self - Trait::Unnamed.into() - Trait::Repeated.into();
        (self.has(Trait::Unnamed) && !others.is_empty())
            || (self.has(Trait::UnusualProcess) && self.has(Trait::UncommonPort))
            || self.has(Trait::DisguisedProgram)
            || self.has(Trait::RemoteAdministration)
    }
}

impl From<Trait> for Traits {
    fn from(only: Trait) -> Self {
        Self(1 << only as u16)
    }
}

impl BitOr for Traits {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitOrAssign for Traits {
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

impl Sub for Traits {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }
}
