//! The requests and responses of the data lane; raw bytes follow them ([`cluster::framing`]).

use super::events;
use super::limits::{PART_EVENTS, SHOWN};
use super::registers::Register;
use super::split::Portion;
use actors::response::forecaster::Wanted;
use cluster::framing;
use forecast::Outlook;
use pipeline::explanation::Explained;
use regions::threats::Record;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use store::{EntityState, LedgerEntry};
use threat::exception::{ExceptionId, Hidden};
use threat::{Event, EventBatch, Example, HourCounts, IntakeCounts, Text, ThreatId, codec};

/// The format of the messages.
const VERSION: u8 = 2;

/// What has to be true before a sender hears that its events are taken.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(rename_all = "snake_case")]
pub enum Durability {
    /// Their verdicts are on the disk of the node that judged them. The loss of that disk loses
    /// them.
    #[default]
    Local,
    /// They are on the disks of a majority of its region's nodes. The loss of the region loses
    /// them.
    Region,
    /// They are in another region, too.
    Global,
}

impl Durability {
    /// All, the weakest first.
    pub const ALL: [Self; 3] = [Self::Local, Self::Region, Self::Global];

    /// Its name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Local => "local",
            Self::Region => "region",
            Self::Global => "global",
        }
    }
}

impl std::str::FromStr for Durability {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|d| d.name() == text);
        found.ok_or_else(|| format!("{text:?} is not one of local, region and global"))
    }
}

/// A request on the data lane.
#[derive(Debug, Serialize, Deserialize)]
pub enum DataRequest {
    /// Bytes of a source, which follow.
    Append {
        /// The source: the same name is the same log.
        source: Text,
        /// What an acknowledgement promises.
        durability: Durability,
        /// How to read it; a node has no year of its own for dates that have none.
        options: intake::Options,
        /// Where the former answer says that it stands; nothing at its beginning.
        at: Option<Box<intake::Checkpoint>>,
        /// No bytes come after these.
        last: bool,
    },
    /// Events for the node that owns their entities, which follow (see [`super::events`]).
    Part {
        /// Their source.
        source: Text,
        /// What the answer promises.
        durability: Durability,
    },
    /// Copies of verdicts of another node.
    Keep(Copies),
    /// What is known of a source.
    Ledger {
        /// Its name.
        source: Text,
    },
    /// A part of what an owner remembers of the entities of a workload.
    Checkpoint(Box<Checkpoint>),
    /// Which checkpoints the node has.
    Held,
    /// A part of the checkpoint that the node has of a workload.
    Fetch {
        /// The workload.
        workload: u32,
        /// After this entry, by kind and key; from the beginning without.
        after: Option<(u8, u64)>,
    },
    /// Which hours of which nodes the node knows counts of.
    HourHeads {
        /// After this hour of this node; from the beginning without.
        after: Option<(i64, u64)>,
    },
    /// What is known of these hours of these nodes.
    Hours(Vec<(i64, u64)>),
    /// What comes next.
    Forecasts(Wanted),
    /// Why a finding was reported, as far as this node judged it.
    Explain {
        /// The finding.
        id: ThreatId,
        /// The budget that a change has to get under, as it is typed.
        budget: String,
        /// Whether its verdicts are scored again.
        verify: bool,
    },
    /// The verdicts that this node keeps of a finding. Between nodes.
    Examples(ThreatId),
    /// What exceptions have hidden of the verdicts of this node.
    Hidden,
    /// Whole records of several sources, which follow, to be judged in the order of their time.
    /// Nodes of release `cd5ee86` refuse it.
    Together {
        /// What an acknowledgement promises.
        durability: Durability,
        /// What follows.
        pieces: Vec<Piece>,
    },
    /// Events of several sources for the node that owns their entities, which follow.
    Parts {
        /// What the answer promises.
        durability: Durability,
        /// Each source, with how many bytes are its events.
        sources: Vec<(Text, u32)>,
    },
    /// Reads the node's copy of some [registers](super::registers). Between nodes.
    ReadRegisters {
        /// The start of their names.
        prefix: String,
    },
    /// Stores a register. Between nodes.
    WriteRegister(Register),
}

/// Records of one source among those of others.
#[derive(Debug, Serialize, Deserialize)]
pub struct Piece {
    /// The source.
    pub source: Text,
    /// How to read it.
    pub options: intake::Options,
    /// Where it stands.
    pub at: Option<Box<intake::Checkpoint>>,
    /// How many bytes they are.
    pub length: u32,
}

/// The events of one source that one node owns, in its order.
pub type Share = (Text, Vec<Batch>);

/// A part of what an owner remembers of the entities of a workload.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The workload.
    pub workload: u32,
    /// Under which epoch it is owned.
    pub epoch: u64,
    /// It holds what changed since this checkpoint of the epoch; all state when it is 0.
    pub after: u64,
    /// Its own number; with an equal one it only says that nothing changed.
    pub sequence: u64,
    /// No more parts of it come.
    pub last: bool,
    /// The entries that changed.
    pub states: Vec<EntityState>,
}

/// Copies of what a node judged.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Copies {
    /// Ranges of sources, by source and workload, each of whose events has a verdict.
    pub ledger: Vec<LedgerEntry>,
    /// The threats that their verdicts are part of.
    pub threats: Vec<Record>,
}

/// Events of one batch whose entities have one owner.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Batch {
    /// The source's offset before it.
    pub start: u64,
    /// The source's offset after it.
    pub end: u64,
    /// The events; `raw` points into `bytes`.
    pub events: Vec<Event>,
    /// Their raw records.
    pub bytes: Vec<u8>,
}

impl Batch {
    /// The batch that detection takes.
    pub fn into_batch(self) -> EventBatch {
        EventBatch {
            events: self.events,
            bytes: self.bytes,
            end_offset: self.end,
            ..EventBatch::default()
        }
    }
}

/// A response on the data lane.
#[derive(Debug, Serialize, Deserialize)]
pub enum DataResponse {
    /// What became of bytes.
    Appended(Box<Appended>),
    /// The events of a part are judged, and as durable as was asked.
    Judged,
    /// They may be judged, and are not as durable as was asked, for this reason.
    Waits(String),
    /// This node may not act for all of them now; nothing was done.
    NotOwner,
    /// Copies are stored.
    Kept,
    /// What is known of a source, by workload.
    Ledger(Vec<LedgerEntry>),
    /// It was not done, and will not be.
    Refused(String),
    /// Up to which checkpoint, by epoch and number, the workload's state is here now.
    Stands(u64, u64),
    /// The same of all workloads of which there is any.
    Held(Vec<(u32, (u64, u64))>),
    /// A part of a checkpoint.
    Part(Box<Checkpoint>),
    /// Hours of nodes, in order, with the sums of their counts.
    HourHeads(Vec<(i64, u64, u64)>),
    /// What nodes counted.
    Hours(Vec<HourCounts>),
    /// What comes next.
    Forecasts {
        /// Of each subject that is wanted.
        outlooks: Vec<Outlook>,
        /// What an event has cost here so far, in microseconds of one core; nothing before there
        /// were enough.
        core_micros: Option<f64>,
        /// Minutes that people worked on a threat; nothing before there were enough.
        minutes_per_threat: Option<f64>,
    },
    /// Verdicts of a finding, explained.
    Explained(Vec<Explained>),
    /// Verdicts of a finding.
    Examples(Vec<Example>),
    /// What exceptions have hidden.
    Hidden(BTreeMap<ExceptionId, Hidden>),
    /// All of each source is acknowledged.
    Together(Vec<Appended>),
    /// The node's copy of some registers.
    Registers(Vec<Register>),
}

/// What became of bytes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Appended {
    /// Everything before this is acknowledged; to be handed back with the next bytes.
    pub at: Option<intake::Checkpoint>,
    /// The source's counts up to there.
    pub counts: IntakeCounts,
    /// Some records that were set aside: line, reason, beginning.
    pub quarantined: Vec<(u64, String, String)>,
    /// Events of these bytes by the node that judged them.
    pub judged_by: Vec<(u64, u64)>,
    /// Why not everything is acknowledged that could be.
    pub waits: Option<String>,
}

/// Some records that a decoder set aside: line, reason, beginning.
pub fn set_aside(decoder: &intake::Decoder) -> Vec<(u64, String, String)> {
    let kept = decoder.quarantine().kept.iter().take(SHOWN);
    kept.map(|q| (q.position.line, q.reason.to_string(), q.excerpt.to_string())).collect()
}

/// Why bytes are no message.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The head, or what is behind it.
    #[error(transparent)]
    Framing(#[from] framing::Error),
    /// More events than a message has.
    #[error("{0} events, and a message has at most {PART_EVENTS}")]
    Events(usize),
}

impl From<codec::Error> for Error {
    fn from(error: codec::Error) -> Self {
        framing::Error::from(error).into()
    }
}

/// Bytes of a typed event, roughly: so much room is made before a message is written.
const EVENT_BYTES: usize = 160;

/// The bytes of a request; `raw` goes behind it.
pub fn encode(ask: &DataRequest, raw: &[u8]) -> Result<Vec<u8>, Error> {
    Ok(framing::encode(VERSION, ask, raw)?)
}

/// The bytes of the request to an owner.
pub fn encode_part(
    source: &Text,
    durability: Durability,
    portions: &[Portion<'_>],
) -> Result<Vec<u8>, Error> {
    let room = portions.iter().map(|p| p.len() * EVENT_BYTES + p.bytes()).sum();
    let part = DataRequest::Part { source: source.clone(), durability };
    let mut out = framing::begin(VERSION, &part, room)?;
    events::write(portions, &mut out)?;
    Ok(out)
}

/// The same with events of several sources.
pub fn encode_parts(
    durability: Durability,
    all: &[(&Text, Vec<Portion<'_>>)],
) -> Result<Vec<u8>, Error> {
    let (mut sources, mut bytes) = (Vec::new(), Vec::new());
    for (source, portions) in all {
        let before = bytes.len();
        events::write(portions, &mut bytes)?;
        sources.push((Text::clone(source), (bytes.len() - before) as u32));
    }
    encode(&DataRequest::Parts { durability, sources }, &bytes)
}

/// The events behind a request to an owner.
pub fn decode_shares(sources: Vec<(Text, u32)>, mut bytes: &[u8]) -> Result<Vec<Share>, Error> {
    let (all, mut count) = (bytes.len(), 0);
    let share = |(source, length): (Text, u32)| {
        let own = bytes.split_off(..length as usize).ok_or(framing::Error::Length(all))?;
        let batches = events::read(own)?;
        count += batches.iter().map(|batch| batch.events.len()).sum::<usize>();
        if count > PART_EVENTS { Err(Error::Events(count)) } else { Ok((source, batches)) }
    };
    sources.into_iter().map(share).collect()
}

/// The request of such bytes, and what lies behind it.
pub fn decode(bytes: &[u8]) -> Result<(DataRequest, &[u8]), Error> {
    Ok(framing::decode(VERSION, bytes)?)
}

/// The bytes of an answer.
pub fn encode_told(told: &DataResponse) -> Vec<u8> {
    // Only a value over the limit has none, and an answer never is.
    codec::encode(VERSION, told).unwrap_or_default()
}

/// The answer of such bytes.
pub fn decode_told(bytes: &[u8]) -> Result<DataResponse, Error> {
    Ok(codec::decode(VERSION, bytes)?)
}
