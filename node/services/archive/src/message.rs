//! The requests of the archive's service.
//!
//! The node that coordinates a search has each node *scan* some segments. A scan's *goal* lists its
//! outputs, such as events or counts, and its *collector* holds their values so far.

use crate::frame::Frame;
use crate::inventory::{Day, Page};
use crate::segment::SegmentInfo;
use cluster::rpc::Error;
use domain::codec;
use domain::codec::Retired;
use search::{
    BacktestReport, BacktestRequest, BacktestSubject, Collector, Coverage, Goal, GoalExtension,
    SearchRequest, TimeRange,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const VERSION: u8 = 1;

/// The records that a node lacks: the reason and their times.
pub(crate) type Gaps = Vec<(String, TimeRange)>;

/// The lost records, by the node that received them.
pub(crate) type Losses = BTreeMap<String, Gaps>;

/// A request. Only searches, backtests, exports and counts are open to operators.
#[derive(Serialize, Deserialize)]
pub enum ArchiveRequest {
    /// Starts a job under a random ID. A connection allows a request only a few seconds, so the
    /// caller polls for the result.
    Start(u64, Job),
    Poll(u64),
    /// Lists the segments with records in `range`, after the ID `after`.
    List {
        range: TimeRange,
        after: String,
        has_coverage: bool,
    },
    Fetch {
        id: String,
        offset: u64,
    },
    Append(Frame),
    /// Closes the journals and lists segments for an operator, who may then fetch them.
    Export {
        range: TimeRange,
        after: String,
    },
    /// Lists the days from `from` on whose segments do not have these digests.
    Inventory {
        digests: BTreeMap<Day, u64>,
        from: Day,
    },
    Losses(TimeRange),
    RecordsWithoutCopy,
}

/// Work that may take longer than one request.
#[derive(Serialize, Deserialize)]
pub enum Job {
    Retired1(Retired),
    Backtest(BacktestRequest),
    Retired2(Retired),
    /// Fetches a segment from the node `holder`, and stores it.
    Copy {
        id: String,
        holder: String,
    },
    /// A search whose result is an [`ArchiveResponse::Document`] with the response in JSON.
    Search {
        request: SearchRequest,
        all_fields: bool,
    },
    /// A scan whose result is an [`ArchiveResponse::Document`] from [`encode_scanned`].
    Scan(Box<Scan>, GoalExtension),
    /// A backtest whose matches become findings.
    Raise(BacktestRequest),
}

/// One node's part of a search.
#[derive(Clone, Serialize, Deserialize)]
pub struct Scan {
    pub selection: Selection,
    pub goal: Goal,
    pub tasks: Vec<Task>,
    pub timeout_ms: u64,
}

/// The events that a scan selects.
#[derive(Clone, Serialize, Deserialize)]
pub enum Selection {
    Query(String),
    Backtest(BacktestSubject),
}

/// A segment to scan.
#[derive(Clone, Serialize, Deserialize)]
pub struct Task {
    pub id: String,
    pub times: TimeRange,
    pub rows: u64,
    /// The byte ranges of sources to read, or `None` for all. It excludes those that are read from
    /// another segment, and those that a journal has gained since it was listed.
    pub only: Option<Coverage>,
}

/// A response.
#[derive(Serialize, Deserialize)]
pub enum ArchiveResponse {
    Pending,
    Accepted,
    Retired1(Retired),
    Backtest(Box<BacktestReport>),
    Retired2(Retired),
    Segments {
        segments: Vec<SegmentInfo>,
        gaps: Gaps,
        has_more: bool,
    },
    /// A part of a segment, and the size of all of it.
    Part(Vec<u8>, u64),
    Inventory(Page),
    Losses(Losses),
    Records(u64),
    /// An encoded result of any size. It travels in parts, one for each poll.
    Document {
        bytes: Vec<u8>,
        has_more: bool,
    },
}

/// Encodes the result of a scan together with the collector's extension, which the collector's own
/// serialization skips.
pub(crate) fn encode_scanned(found: &Collector, gaps: &Gaps) -> Result<Vec<u8>, Error> {
    codec::encode_varint(VERSION, &(found, &found.extension, gaps)).map_err(Error::malformed)
}

pub(crate) fn decode_scanned(bytes: &[u8]) -> Result<(Collector, Gaps), Error> {
    let (mut found, extension, gaps): (Collector, _, _) =
        codec::decode_varint(VERSION, bytes).map_err(Error::malformed)?;
    found.extension = extension;
    Ok((found, gaps))
}

cluster::binary_messages!(
    ArchiveRequest, ArchiveResponse;
    VERSION, codec::encode_varint, codec::decode_varint
);
