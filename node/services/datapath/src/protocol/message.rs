//! The data lane's requests and responses. A payload may follow a request ([`cluster::framing`]).

mod copies;
pub(crate) mod events;
mod stream_options;

pub use crate::protocol::split::OwnerBatch;
pub use copies::{CopiedBatch, CopiedLog, PassedLog};
pub use stream_options::StreamOptions;

use crate::limits::{MAX_PART_EVENTS, MAX_QUARANTINE_SAMPLES};
use crate::protocol::priority::Priority;
use crate::protocol::split::Portion;
use actors::response::forecaster::OutlookQuery;
use cluster::framing;
use coordination::findings::ReplicatedFinding;
use domain::codec::Retired;
use domain::exception::{ExceptionId, SuppressionCounts};
use domain::{
    Event, Example, Filings, FindingId, HourCounts, IntakeCounts, SiteId, SourceId, Text,
    Timestamp, codec,
};
use features::identity::GlobalWindows;
use forecast::Outlook;
use parsers::{Decoder, DecoderOptions};
use pipeline::explanation::ExplainedVerdict;
use pipeline::reader::QuarantineSample;
use pipeline::recognition::UntypedCounts;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use store::{EntityState, HitList, LedgerEntry};

/// The start of the reason for a [`DataResponse::Retry`] that a quota has caused. A sender keeps
/// retrying such a request without timing out.
pub const OVER_QUOTA: &str = "the tenant has exceeded its quota";

const VERSION: u8 = 2;

/// The cause of a [`DataResponse::Retry`], as far as it matters to a sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RetryCause {
    OverQuota,
    /// The node's archive is full or has failed. Another node's may have room.
    NotArchived,
    Other,
}

impl RetryCause {
    /// Decodes the cause, which the wire format carries as the start of the reason.
    pub(crate) fn from_wire(reason: &str) -> Self {
        if reason.starts_with(OVER_QUOTA) {
            Self::OverQuota
        } else if reason.starts_with(archive::CANNOT_STORE) {
            Self::NotArchived
        } else {
            Self::Other
        }
    }
}

/// The guarantee that an acknowledgement gives to the sender.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum Durability {
    /// The verdicts are on the disk of the node that produced them, and are lost with that disk.
    #[default]
    Local,
    /// The verdicts are on a majority of that region's nodes, and are lost with the region.
    Region,
    /// The verdicts are also in another region.
    Global,
}

impl Durability {
    /// All classes, weakest first.
    pub const ALL: [Self; 3] = [Self::Local, Self::Region, Self::Global];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Local => "local",
            Self::Region => "region",
            Self::Global => "global",
        }
    }
}

/// A name that no durability level has.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid durability {name:?}: use local, region or global")]
pub struct UnknownDurability {
    pub name: String,
}

impl std::str::FromStr for Durability {
    type Err = UnknownDurability;

    fn from_str(text: &str) -> Result<Self, UnknownDurability> {
        let found = Self::ALL.into_iter().find(|durability| durability.name() == text);
        found.ok_or_else(|| UnknownDurability { name: text.to_owned() })
    }
}

/// A request on the data lane.
#[derive(Debug, Serialize, Deserialize)]
pub enum DataRequest {
    /// Appends the payload to a source.
    Append {
        source: Text,
        durability: Durability,
        /// Parser options, including the year to assume for dates without one.
        options: DecoderOptions,
        /// The position from the previous response; `None` at the start of the source.
        at: Option<Box<parsers::Checkpoint>>,
        /// Whether these are the source's final bytes.
        last: bool,
    },
    Retired1(Retired),
    /// Stores copies of another node's verdicts.
    Replicate(VerdictCopies),
    /// Returns the ledger summary of a source.
    Ledger {
        source: Text,
    },
    /// Stores part of an entity checkpoint.
    Checkpoint(Box<CheckpointPart>),
    /// Returns the version of each stored checkpoint.
    CheckpointVersions,
    /// Returns one page of a workload's checkpoint, after the entry with this kind and key.
    Fetch {
        workload: u32,
        after: Option<(u8, u64)>,
    },
    /// Returns digests of the node's hourly counts, after this hour and node.
    HourHeads {
        after: Option<(i64, u64)>,
    },
    /// Returns the counts for these hour and node pairs.
    Hours(Vec<(i64, u64)>),
    /// Returns the forecasts that match the query.
    Forecasts(OutlookQuery),
    /// Explains the verdicts that this node produced for a finding.
    Explain {
        id: FindingId,
        /// The false positive budget that a counterfactual must get under, in command-line syntax.
        budget: String,
        /// Whether to score the verdicts again.
        verify: bool,
    },
    /// Returns this node's example verdicts for a finding. Used between nodes.
    Examples(FindingId),
    /// Returns the counts of this node's verdicts that exceptions suppressed.
    Hidden,
    /// Appends whole records of several sources, to be analyzed in time order. `pieces` is the
    /// layout of the payload.
    MultiAppend {
        durability: Durability,
        pieces: Vec<SourceSection>,
    },
    Retired2(Retired),
    /// Reads the node's copy of the [registers](crate::recovery::registers) with this prefix.
    /// Between nodes.
    ReadRegisters {
        prefix: String,
    },
    /// Stores a register. Between nodes.
    WriteRegister(Register),
    /// Directs the request in the payload to a site. Otherwise it is for the receiver's region.
    ForSite(SiteChoice),
    /// Like [`Self::MultiAppend`], but a section marked `true` holds
    /// [sorted](crate::protocol::sorted) events.
    SortedAppend {
        durability: Durability,
        pieces: Vec<(SourceSection, bool)>,
    },
    /// Records that a range of a log was analyzed in sorted order, under another name.
    MarkAnalyzed {
        durability: Durability,
        range: AnalyzedRange,
    },
    /// Forwards events of several sources to a site's owner. Each has its length in the payload.
    SiteParts {
        target: SiteTarget,
        durability: Durability,
        sources: Vec<(Text, u32)>,
    },
    /// Forwards a [`Self::MarkAnalyzed`] to a site's owner.
    SiteMark {
        target: SiteTarget,
        durability: Durability,
        range: AnalyzedRange,
    },
    /// Returns the ledger ends of these sources.
    LedgerEnds {
        slice: u32,
        sources: Vec<Text>,
    },
    /// Passes copies of a site's logons, each with the hash of its source, to the identity site.
    Logons {
        site: SiteId,
        logons: Vec<(u64, Event)>,
    },
    /// Returns the buckets in which the node's filings differ from these digests.
    CompareFilings(Vec<u64>),
    StoreFilings(Filings),
    Retired3(Retired),
    /// Like [`Self::Fetch`], but omits the entries of checkpoints up to `since`.
    FetchChanges {
        workload: u32,
        after: Option<(u8, u64)>,
        since: (u64, u64),
    },
    /// Says that the user has named the time zone of the records in the payload's request. Its
    /// options cannot tell a configured UTC from the default.
    InConfiguredZone,
    /// Like [`Self::LedgerEnds`], for the site with this workload. The response is
    /// [`DataResponse::NotOwner`] while the node may still analyze its events in another layout.
    LedgerEndsInLayout {
        site: u32,
        layout: u32,
        sources: Vec<Text>,
    },
    /// Returns the node's verdicts for the events of a source after an offset.
    Verdicts {
        source: Text,
        from: u64,
    },
    /// Returns one page of the offsets that the node has counted, from a sequence number on.
    HitLists {
        finding: FindingId,
        source: u64,
        from: u64,
    },
    /// Like [`Self::SiteParts`], for a sender with a high priority.
    HighPriorityParts {
        target: SiteTarget,
        durability: Durability,
        sources: Vec<(Text, u32)>,
    },
    /// Like [`Self::Explain`], with the node's configured budget.
    ExplainAsConfigured {
        id: FindingId,
        verify: bool,
    },
    /// Starts sending a log undecoded, with `local` durability.
    OpenStream(StreamStart),
    /// Adds the payload to an open stream.
    ContinueStream(StreamChunk),
    Retired4(Retired),
    Retired5(Retired),
    Retired6(Retired),
    Retired7(Retired),
    /// Returns one page of the node's filings.
    Filings {
        after: Option<FindingId>,
    },
    /// Gives a part of a divided site the copies of other parts' events, together with its own in
    /// the payload's request. A division responds with [`DataResponse::Passed`].
    WithCopies(Vec<CopiedLog>),
}

impl DataRequest {
    /// Returns the decoder options of each log in an append.
    pub fn options_mut(&mut self) -> Vec<&mut DecoderOptions> {
        match self {
            Self::Append { options, .. } => vec![options],
            Self::MultiAppend { pieces, .. } => {
                pieces.iter_mut().map(|section| &mut section.options).collect()
            }
            Self::SortedAppend { pieces, .. } => {
                pieces.iter_mut().map(|(section, _)| &mut section.options).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// The site that a sender has chosen for its records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteChoice {
    pub site: Text,
    /// Whether the records come from finished files. Like `detect`, the owner then waits for models
    /// that are in training, so that the result does not depend on timing.
    pub is_replay: bool,
    /// The offsets up to which sources have been analyzed as [sorted](crate::protocol::sorted)
    /// streams. The records before them are only counted.
    pub sorted_until: BTreeMap<Text, u64>,
    /// Set by the receiving node, so that no sender can choose its own.
    #[serde(skip)]
    pub priority: Priority,
}

impl SiteChoice {
    pub fn new(site: impl Into<Text>) -> Self {
        Self {
            site: site.into(),
            is_replay: false,
            sorted_until: BTreeMap::new(),
            priority: Priority::Normal,
        }
    }
}

/// The site whose owner receives a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteTarget {
    pub workload: u32,
    /// The slice under which the site records its sources.
    pub slice: u32,
    pub is_replay: bool,
    /// The released encoding has no room for it, so the variant of the request carries it.
    #[serde(skip)]
    pub priority: Priority,
}

/// A range of a source whose events need no analysis.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnalyzedRange {
    pub source: Text,
    pub start: u64,
    pub end: u64,
    pub events: u64,
}

/// A named value; see [`registers`](crate::recovery::registers).
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Register {
    pub(crate) name: String,
    /// A hybrid logical clock in microseconds. The greater version wins.
    pub(crate) version: i64,
    pub(crate) expires: Timestamp,
    /// JSON, so that later releases can add fields.
    pub(crate) value: String,
}

/// One source's section of a multi-source append.
#[derive(Debug, Serialize, Deserialize)]
pub struct SourceSection {
    pub source: Text,
    pub options: DecoderOptions,
    /// The position from the previous response.
    pub at: Option<Box<parsers::Checkpoint>>,
    /// The length in the payload, in bytes.
    pub length: u32,
}

/// The state in which a decoder takes over a log. The default is the log's start.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct DecoderStart {
    pub at: Option<Box<parsers::Checkpoint>>,
    /// Without it, the decoder starts from the configured year and zone.
    pub clock: Option<parsers::ClockState>,
}

impl DecoderStart {
    pub fn offset(&self) -> u64 {
        self.at.as_ref().map_or(0, |at| at.offset)
    }

    /// Returns a decoder whose batches also end wherever the time settings change.
    pub fn decoder(&self, options: DecoderOptions) -> Decoder {
        let mut decoder = match &self.at {
            Some(at) => Decoder::resume(options, at),
            None => Decoder::new(SourceId::default(), options),
        };
        if let Some(clock) = self.clock {
            decoder.restore_clock(clock);
        }
        decoder.align_batches();
        decoder
    }
}

/// The log and the position at which a stream starts.
#[derive(Debug, Serialize, Deserialize)]
pub struct StreamStart {
    pub source: Text,
    pub options: StreamOptions,
    pub from: DecoderStart,
    /// The time of another log's next batch. The stream ends before a batch that is not earlier.
    pub until: Option<Timestamp>,
}

/// The place of a payload in a stream. An empty payload only asks for the stream's progress.
#[derive(Debug, Serialize, Deserialize)]
pub struct StreamChunk {
    pub stream: u64,
    pub source: Text,
    pub offset: u64,
    /// Set if no bytes follow.
    pub end: Option<LogEnd>,
}

/// The treatment of an unterminated last line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LogEnd {
    /// The line is a record.
    Whole,
    /// The line may be incomplete, and is left for a later run.
    Growing,
}

/// The response to a [`StreamChunk`].
#[derive(Debug, Serialize, Deserialize)]
pub struct StreamProgress {
    /// The parts that have become durable since the previous response, in order.
    pub acknowledged: Vec<PartReceipt>,
    /// Whether the next chunk may have a payload.
    pub wants_more: bool,
    /// Whether the stream is over. Any unacknowledged bytes must then be sent in appends.
    pub is_closed: bool,
}

impl StreamProgress {
    pub(crate) const fn is_stalled(&self) -> bool {
        self.acknowledged.is_empty() && !self.wants_more && !self.is_closed
    }
}

/// The acknowledgement of consecutive records that the sender has not decoded.
#[derive(Debug, Serialize, Deserialize)]
pub struct PartReceipt {
    pub outcome: AppendOutcome,
    pub clock: parsers::ClockState,
    pub kinds: UntypedCounts,
}

/// The events of one source that one node owns, in source order.
pub type Share = (Text, Vec<OwnerBatch>);

/// Part of a workload's entity checkpoint.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct CheckpointPart {
    pub workload: u32,
    pub epoch: u64,
    /// The checkpoint that this delta is based on, or 0 for the full state.
    pub after: u64,
    /// The checkpoint's number. It equals `after` if nothing changed.
    pub sequence: u64,
    pub last: bool,
    pub states: Vec<EntityState>,
}

/// The results of analysis that are replicated to other nodes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct VerdictCopies {
    /// The source ranges, by workload, in which every event has a verdict.
    pub ledger: Vec<LedgerEntry>,
    /// The findings that include those verdicts.
    pub findings: Vec<ReplicatedFinding>,
}

/// A response on the data lane.
#[derive(Debug, Serialize, Deserialize)]
pub enum DataResponse {
    Appended(Box<AppendOutcome>),
    /// The events have verdicts with the requested durability.
    Analyzed,
    /// The request can be retried. Events may have verdicts without the requested durability.
    Retry(String),
    /// This node does not hold a lease for all of the events. Nothing was done.
    NotOwner,
    Stored,
    /// The ledger summary of a source, by workload.
    Ledger(Vec<LedgerEntry>),
    /// The request failed permanently.
    Refused(String),
    /// The workload's resulting checkpoint version: epoch and sequence number.
    CheckpointVersion(u64, u64),
    /// The checkpoint version of each stored workload.
    CheckpointVersions(Vec<(u32, (u64, u64))>),
    Part(Box<CheckpointPart>),
    /// Hour, node and sum of counts, in order.
    HourHeads(Vec<(i64, u64, u64)>),
    Hours(Vec<HourCounts>),
    Forecasts {
        /// One per requested subject.
        outlooks: Vec<Outlook>,
        /// This node's CPU time per event, in microseconds; `None` until there are enough events.
        core_micros: Option<f64>,
        /// The median triage time; `None` until there are enough samples.
        minutes_per_finding: Option<f64>,
    },
    Explained(Vec<ExplainedVerdict>),
    Examples(Vec<Example>),
    /// The verdicts suppressed by each exception.
    Hidden(BTreeMap<ExceptionId, SuppressionCounts>),
    /// Every source is fully acknowledged.
    MultiAppend(Vec<AppendOutcome>),
    Registers(Vec<Register>),
    /// The end offset of each slice, by source.
    LedgerEnds(Vec<BTreeMap<u32, u64>>),
    /// One result per logon.
    Logons(Vec<GlobalWindows>),
    FilingBuckets(Vec<u8>),
    Filings(Filings),
    Verdicts(VerdictCopies),
    /// Each list has its sequence number.
    HitLists(Vec<(u64, HitList)>),
    /// The ID of the new stream.
    StreamOpened(u64),
    Streamed(StreamProgress),
    /// Like [`Self::Analyzed`], with the matches for the parent site.
    Passed(Vec<PassedLog>),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AppendOutcome {
    /// The acknowledged position, to be sent with the next request.
    pub at: Option<parsers::Checkpoint>,
    /// The source's counts up to that position.
    pub counts: IntakeCounts,
    /// A sample of quarantined records.
    pub quarantined: Vec<QuarantineSample>,
    /// The number of events that each node analyzed for this request.
    pub analyzed_by: Vec<(u64, u64)>,
    pub retry_reason: Option<String>,
}

/// Returns a sample of the decoder's quarantined records.
pub fn quarantine_samples(decoder: &Decoder) -> Vec<QuarantineSample> {
    QuarantineSample::first_of(decoder, MAX_QUARANTINE_SAMPLES)
}

/// A failure to encode or decode a message.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Framing(#[from] framing::Error),
    #[error("the message has {0} events; the limit is {MAX_PART_EVENTS}")]
    Events(usize),
}

impl From<codec::Error> for Error {
    fn from(error: codec::Error) -> Self {
        framing::Error::from(error).into()
    }
}

pub fn encode(request: &DataRequest, raw: &[u8]) -> Result<Vec<u8>, Error> {
    Ok(framing::encode(VERSION, request, raw)?)
}

/// Encodes the request that forwards several sources' events to a site's owner.
pub fn encode_parts(
    target: SiteTarget,
    durability: Durability,
    by_source: &[(&Text, Vec<Portion<'_>>)],
) -> Result<Vec<u8>, Error> {
    let mut sources = Vec::new();
    let mut bytes = Vec::new();
    for (source, portions) in by_source {
        let before = bytes.len();
        events::write(portions, &mut bytes)?;
        sources.push((Text::clone(source), (bytes.len() - before) as u32));
    }

    let request = match target.priority {
        Priority::High => DataRequest::HighPriorityParts { target, durability, sources },
        Priority::Normal => DataRequest::SiteParts { target, durability, sources },
    };
    encode(&request, &bytes)
}

/// Splits the payload of [`encode_parts`] by the length of each source, and decodes its events.
pub fn decode_shares(sources: Vec<(Text, u32)>, mut bytes: &[u8]) -> Result<Vec<Share>, Error> {
    let total_len = bytes.len();
    let mut shares = Vec::new();
    let mut count = 0;

    for (source, length) in sources {
        let own = bytes.split_off(..length as usize).ok_or(framing::Error::Length(total_len))?;
        let batches = events::read(own)?;
        count += batches.iter().map(|batch| batch.events.len()).sum::<usize>();
        if count > MAX_PART_EVENTS {
            return Err(Error::Events(count));
        }
        shares.push((source, batches));
    }
    Ok(shares)
}

pub fn decode(bytes: &[u8]) -> Result<(DataRequest, &[u8]), Error> {
    Ok(framing::decode(VERSION, bytes)?)
}

pub fn encode_response(response: &DataResponse) -> Vec<u8> {
    // Encoding only fails above the size limit, which no response reaches.
    codec::encode(VERSION, response).unwrap_or_default()
}

pub fn decode_response(bytes: &[u8]) -> Result<DataResponse, Error> {
    Ok(codec::decode(VERSION, bytes)?)
}
