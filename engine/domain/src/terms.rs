//! The search terms of a finding: the names in its events that its replicated record lacks.
//!
//! They let a search for a program, domain or account find the finding without reading its events.
//! Each kind of term has a limit, and ranks decide which terms stay. Nodes therefore arrive at the
//! same set in whatever order they add and merge terms.

use crate::{Severity, Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

/// Maximum number of terms of one kind in a finding.
pub const MAX_TERMS_PER_KIND: usize = 16;

/// Maximum length of a term. Longer ones are truncated.
pub const MAX_TERM_BYTES: usize = 160;

/// What a term names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum TermKind {
    User,
    /// An address of the host that the finding is about.
    Alias,
    /// Another host that is not one of the finding's targets.
    Peer,
    Domain,
    /// The file name of a program.
    Process,
    /// The name of a file, without its directory.
    File,
    Hash,
    /// The name of another product's alert, followed by ` (SID 123)` if it has a number.
    Signature,
    Technique,
    /// The vector, target and rate of a flood, ranked by the rate.
    Flood,
    /// The name of a host or account in a context table. The kinds below are context, too.
    Asset,
    Network,
    Owner,
    Zone,
    Criticality,
    Country,
    Asn,
    /// The remote host from which a logon or session came. This kind and those below are
    /// *observations*.
    Origin,
    /// The host that a logon or a remote session reached.
    Destination,
    /// The fullest name of an account that acted, such as `CORP\ann` or an ARN.
    Principal,
    /// An access key that was used or created.
    Key,
    /// An address, SID or UID, then a space, and the name that it stood for.
    Synonym,
    /// An [`Observation`](crate::activity::Observation).
    Activity,
    /// A [`Reach`](crate::activity::Reach).
    Reach,
}

/// The priority of a term. The smallest is kept: the most severe event, then the earliest in its
/// hour. Later events therefore rarely change a full set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TermRank(Reverse<Severity>, u16);

impl TermRank {
    /// The rank of a term that any other may displace.
    pub const LAST: Self = Self(Reverse(Severity::Informational), u16::MAX);

    pub const fn new(severity: Severity, time: Timestamp) -> Self {
        Self(Reverse(severity), time.secs().rem_euclid(3_600) as u16)
    }

    /// Returns a rank that prefers the greater `size`, with a resolution of 0.3%.
    pub fn by_size(size: f64) -> Self {
        // Each doubling of the size is 256 steps towards the best rank, 0.
        Self(Reverse(Severity::Informational), u16::MAX - (size.log2() * 256.0) as u16)
    }

    const fn severity(self) -> Severity {
        let Self(Reverse(severity), _) = self;
        severity
    }
}

/// A CRDT: for each kind, the [`MAX_TERMS_PER_KIND`] terms with the best rank, in that order.
///
/// The entries are sorted by kind, rank and text, and a text occurs once per kind.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms(Vec<(TermKind, TermRank, Text)>);

impl Terms {
    /// Adds a term and returns whether the set changed. It allocates only in that case.
    pub fn add(&mut self, kind: TermKind, rank: TermRank, text: &str) -> bool {
        let text = &text[..text.floor_char_boundary(MAX_TERM_BYTES)];
        let start = self.0.partition_point(|(other, ..)| *other < kind);
        let end = self.0.partition_point(|(other, ..)| *other <= kind);
        let same_kind = &self.0[start..end];

        let at = same_kind
            .partition_point(|(_, other_rank, other)| (*other_rank, other.as_str()) < (rank, text));
        if text.is_empty() || at >= MAX_TERMS_PER_KIND {
            return false;
        }

        let known = same_kind.iter().position(|(.., other)| other == text);
        if let Some((_, known_rank, _)) = known.map(|index| &same_kind[index])
            && *known_rank <= rank
        {
            return false;
        }

        // The term replaces its own entry with a worse rank, or else the last one of a full set.
        let last = (same_kind.len() >= MAX_TERMS_PER_KIND).then(|| same_kind.len() - 1);
        if let Some(replaced) = known.or(last) {
            self.0.remove(start + replaced);
        }

        // Most sets are small, and a node holds one for many of its findings.
        self.0.reserve_exact(1);
        self.0.insert(start + at, (kind, rank, text.into()));
        true
    }

    /// Merges another set and returns whether this one changed.
    pub fn join(&mut self, other: &Self) -> bool {
        let mut is_changed = false;
        for (kind, rank, text) in &other.0 {
            is_changed |= self.add(*kind, *rank, text);
        }
        is_changed
    }

    pub fn retain(&mut self, keep: impl Fn(&str) -> bool) {
        self.0.retain(|(_, _, text)| keep(text));
    }

    pub fn iter(&self) -> impl Iterator<Item = (TermKind, &str)> {
        self.0.iter().map(|(kind, _, text)| (*kind, text.as_str()))
    }

    /// Returns the accounts of successful logons and of Critical events, which share the top rank.
    /// Callers use them as the accounts to which an attacker may have logged on.
    pub fn top_users(&self) -> impl Iterator<Item = &str> {
        self.0
            .iter()
            .filter(|(kind, rank, _)| {
                *kind == TermKind::User && rank.severity() == Severity::Critical
            })
            .map(|(_, _, name)| name.as_str())
    }

    /// Returns the countries that events came from. Those of other parties have the last rank,
    /// because older releases could not decode another kind of term.
    pub fn source_countries(&self) -> impl Iterator<Item = &str> {
        self.0
            .iter()
            .filter(|(kind, rank, _)| *kind == TermKind::Country && *rank != TermRank::LAST)
            .map(|(_, _, code)| code.as_str())
    }

    /// Returns the terms of one kind, those of the most severe events first.
    pub fn of(&self, kind: TermKind) -> impl Iterator<Item = &str> {
        self.iter().filter(move |(other, _)| *other == kind).map(|(_, text)| text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn full_sets_converge_in_any_order_and_grouping(
            all in prop::collection::vec((any::<bool>(), 0..5usize, 0..4i64, 0..40u8), 0..200),
            parts in 1..60usize,
        ) {
            let collect = |part: &[(bool, usize, i64, u8)]| {
                let mut terms = Terms::default();
                for &(is_user, severity, second, name) in part {
                    let kind = if is_user { TermKind::User } else { TermKind::File };
                    let time = Timestamp::from_micros(second * 1_000_000);
                    let rank = TermRank::new(Severity::ALL[severity], time);
                    terms.add(kind, rank, &name.to_string());
                }
                terms
            };
            let mut joined = Terms::default();
            all.chunks(parts).rev().for_each(|part| _ = joined.join(&collect(part)));
            prop_assert_eq!(&joined, &collect(&all));
            prop_assert!(!all.chunks(parts).any(|part| joined.join(&collect(part))));
            prop_assert!(joined.of(TermKind::User).count() <= MAX_TERMS_PER_KIND);
        }
    }

    #[test]
    fn country_is_a_source_if_any_event_came_from_it() {
        let source = TermRank::new(Severity::Informational, Timestamp::from_micros(0));
        let mut terms = Terms::default();
        for (code, rank) in [("DE", TermRank::LAST), ("JP", source), ("JP", TermRank::LAST)] {
            terms.add(TermKind::Country, rank, code);
        }

        assert!(terms.source_countries().eq(["JP"]));
        assert!(terms.of(TermKind::Country).eq(["JP", "DE"]));
    }
}
