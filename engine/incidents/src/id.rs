//! The IDs of incidents and comments.

use derive_more::Display;
use domain::{Finding, FindingId, Text};
use serde::{Deserialize, Serialize};
use std::ops::RangeInclusive;
use std::str::FromStr;

const ID_BITS: u32 = 48;

/// The low bits of an ID, which tell apart the incidents that one finding has opened.
const GENERATION_BITS: u32 = 4;

/// An incident's ID, such as `inc-3fa92b01c770`.
///
/// It begins like the ID of the finding that opened the incident, its *anchor*. An ID may be shown
/// before it is stored, and another node may then store a different one. The anchor still leads
/// from the shown ID to the incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Display)]
#[serde(into = "String", try_from = "String")]
#[display("inc-{_0:012x}")]
pub struct IncidentId(u64);

impl IncidentId {
    /// Returns the ID that an incident of these findings gets, or `None` if there are none.
    pub fn for_findings<'a>(findings: impl IntoIterator<Item = &'a Finding>) -> Option<Self> {
        let anchor = findings.into_iter().min_by_key(|finding| (finding.first_seen, finding.id))?;
        Some(Self::first(anchor.id))
    }

    pub const MAX: Self = Self((1 << ID_BITS) - 1);

    /// Returns the ID with the low 48 bits of `number`.
    pub const fn from_number(number: u64) -> Self {
        Self(number & Self::MAX.0)
    }

    pub const fn number(self) -> u64 {
        self.0
    }

    pub(crate) const fn first(anchor: FindingId) -> Self {
        Self(prefix(anchor) << GENERATION_BITS)
    }

    /// Returns the IDs whose anchor is `finding`, in order of preference.
    pub(crate) fn candidates(finding: FindingId) -> impl Iterator<Item = Self> + Clone {
        (0..1 << GENERATION_BITS).map(move |generation| Self(Self::first(finding).0 | generation))
    }

    pub(crate) const fn has_anchor(self, finding: FindingId) -> bool {
        self.0 >> GENERATION_BITS == prefix(finding)
    }

    /// Returns the lowest finding ID that can be the anchor.
    pub(crate) const fn lowest_anchor(self) -> FindingId {
        FindingId(((self.0 >> GENERATION_BITS) as u128) << ANCHOR_SHIFT)
    }

    /// Returns the IDs of the findings that can be the anchor.
    pub const fn anchors(self) -> RangeInclusive<FindingId> {
        let lowest = self.lowest_anchor();
        lowest..=FindingId(lowest.0 | ((1 << ANCHOR_SHIFT) - 1))
    }

    /// Returns the IDs whose anchor is `finding`.
    pub(crate) const fn anchored_by(finding: FindingId) -> RangeInclusive<Self> {
        let first = Self::first(finding);
        first..=Self(first.0 | ((1 << GENERATION_BITS) - 1))
    }
}

/// Reduces a finding's ID to its top 44 bits, which precede the generation in an incident's ID.
const ANCHOR_SHIFT: u32 = u128::BITS - ID_BITS + GENERATION_BITS;

const fn prefix(finding: FindingId) -> u64 {
    (finding.0 >> ANCHOR_SHIFT) as u64
}

/// Parses twelve hexadecimal digits.
fn parse_digits(digits: &str) -> Option<u64> {
    let is_valid = digits.len() == 12 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    u64::from_str_radix(digits, 16).ok().filter(|_| is_valid)
}

/// A text that is not the expected kind of ID.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseIdError {
    #[error("{text:?} is not an incident ID such as inc-3fa92b01c770")]
    Incident { text: String },
    #[error("{text:?} is not a comment ID")]
    Comment { text: String },
}

impl FromStr for IncidentId {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, ParseIdError> {
        let id = parse_digits(text.strip_prefix("inc-").unwrap_or(text)).map(Self);
        id.ok_or_else(|| ParseIdError::Incident { text: text.to_owned() })
    }
}

impl From<IncidentId> for String {
    fn from(id: IncidentId) -> Self {
        id.to_string()
    }
}

impl From<IncidentId> for Text {
    fn from(id: IncidentId) -> Self {
        id.to_string().into()
    }
}

impl TryFrom<String> for IncidentId {
    type Error = ParseIdError;

    fn try_from(text: String) -> Result<Self, ParseIdError> {
        text.parse()
    }
}

/// A comment's ID: twelve hexadecimal digits that are unique within its incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, Display)]
#[serde(into = "String", try_from = "String")]
#[display("{_0:012x}")]
pub struct CommentId(u64);

impl CommentId {
    pub(crate) const fn from_hash(hash: u128) -> Self {
        Self((hash >> (u128::BITS - ID_BITS)) as u64)
    }
}

impl FromStr for CommentId {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, ParseIdError> {
        parse_digits(text).map(Self).ok_or_else(|| ParseIdError::Comment { text: text.to_owned() })
    }
}

impl From<CommentId> for String {
    fn from(id: CommentId) -> Self {
        id.to_string()
    }
}

impl TryFrom<String> for CommentId {
    type Error = ParseIdError;

    fn try_from(text: String) -> Result<Self, ParseIdError> {
        text.parse()
    }
}
