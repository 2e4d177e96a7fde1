//! The options that control how a source is decoded.

use super::Format;
use crate::declarative::Parsers;
use crate::formats::clock::ZoneRules;
use crate::table::DateOrder;
use domain::Timestamp;
use domain::limits::{MAX_BATCH_EVENTS, MAX_RECORD_BYTES};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

/// The options of a [`Decoder`](crate::Decoder).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
pub struct DecoderOptions {
    /// The year assumed for syslog dates without one.
    #[default(1970)]
    pub reference_year: i16,
    /// A syslog date without a year that would fall after this time is moved to the previous year,
    /// because a log read in January may still contain December. With `None`, the source starts in
    /// the reference year and may continue into the next.
    #[serde(default)]
    pub not_after: Option<Timestamp>,
    /// The last change of the file that is read, which bounds `not_after`.
    #[serde(skip)]
    pub last_change: Option<Timestamp>,
    /// The offset, in seconds east of UTC, of local times without one.
    pub utc_offset_seconds: i32,
    /// The zone of local times, which takes precedence over the offset. It is not serialized,
    /// because nodes on the previous release lack this field; see [`crate::TimeSettings`].
    #[serde(skip)]
    pub zone: Option<ZoneRules>,
    /// Whether the user has named the zone, which is then never inferred from an envelope. It is
    /// not serialized, because nodes on the previous release lack this field.
    #[serde(skip)]
    pub is_zone_configured: bool,
    /// The time at which the records arrived, if they are sent as they are written. It dates the
    /// syslog messages that have no time.
    #[serde(skip)]
    pub arrival: Option<Timestamp>,
    /// The day and month order of dates in tables, or `None` to infer it from the first rows. It is
    /// not serialized, because nodes on the previous release lack this field.
    #[serde(skip)]
    pub date_order: Option<DateOrder>,
    /// The parsers that are defined in YAML. They are not serialized, because a node has its own.
    #[serde(skip)]
    pub parsers: Parsers,
    /// The only format to accept, or `None` to detect it from content. Detection is per record, so
    /// formats may be mixed.
    pub format: Option<Format>,
    /// The size above which a record is quarantined without being buffered.
    #[default(MAX_RECORD_BYTES)]
    pub max_record_bytes: usize,
    #[default(MAX_BATCH_EVENTS)]
    pub batch_events: usize,
}
