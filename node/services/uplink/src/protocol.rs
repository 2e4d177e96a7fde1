//! The messages between an edge node and its cluster.

use coordination::control_log::{ControlLog, Hash, INTERNAL_NETWORKS_FLAG};
use coordination::findings::ReplicatedFinding;
use coordination::model_switch::ModelScope;
use domain::exception::Exception;
use domain::{Example, Filing, Finding, Text, codec};
use pipeline::adapters::documents::is_valid_name;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

const FORMAT: u8 = 1;

pub const JOIN_PATH: &str = "/api/v1/uplink/join";
pub const REPORT_PATH: &str = "/api/v1/uplink/reports";
pub const BLOB_PATH: &str = "/api/v1/uplink/blobs";

/// The size after which a report takes no more findings. It passes a slow line within seconds.
pub(crate) const REPORT_BYTES: usize = 256 << 10;

/// The size to which reports shrink on a line that is too slow for larger ones.
pub(crate) const MIN_REPORT_BYTES: usize = 2 << 10;

/// The largest report that a node accepts: `REPORT_BYTES` and one finding with large examples.
pub const MAX_REPORT_BYTES: usize = 4 << 20;

/// An edge node's description of itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct EdgeHealth {
    /// The version of Watchfire that it runs.
    pub version: String,
    /// The findings that it has yet to send.
    pub queued: u64,
    /// Whether it uses the cluster's current rules, parsers, exceptions and models.
    pub is_current: bool,
    /// The first of its warnings, such as a log that it cannot read.
    pub warning: Option<String>,
}

/// A finding with what is needed to group and explain it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReportedFinding {
    pub record: ReplicatedFinding,
    pub filing: Option<Filing>,
    pub details: Option<Finding>,
    pub examples: Vec<Example>,
}

/// An edge node's request, which also serves as its heartbeat.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Report {
    pub health: EdgeHealth,
    /// The [digest](Manifest::digest) of the manifest that the edge node has.
    pub known_manifest: Option<Hash>,
    pub findings: Vec<ReportedFinding>,
}

/// The response to a report.
#[derive(Serialize, Deserialize)]
pub struct Receipt {
    /// The reason why the findings must be sent again, or `None` if they are stored.
    pub refusal: Option<String>,
    /// The manifest, unless the edge node already has it.
    pub manifest: Option<Manifest>,
}

/// The part of a control log that detection depends on. It holds no credentials.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Manifest {
    /// Rules, parsers, indicators and context tables.
    pub documents: BTreeMap<Text, Hash>,
    /// The active model bundle.
    pub bundle: Option<Hash>,
    pub exceptions: Vec<Exception>,
    pub flags: BTreeMap<Text, Text>,
}

impl Manifest {
    pub fn new(log: &ControlLog) -> Self {
        // `is_valid_name` excludes the documents that hold credentials.
        let documents = log.documents().all().iter().filter(|(name, _)| is_valid_name(name));
        // Of the flags that switch models, only those for all regions apply to an edge node.
        let flags = log.settings().flags().iter().filter(|(name, _)| {
            *name == INTERNAL_NETWORKS_FLAG
                || ModelScope::from_flag(name).is_some_and(|scope| scope.region.is_none())
        });
        let bundles = log.bundles();

        Self {
            documents: documents.map(|(name, document)| (name.clone(), document.hash)).collect(),
            bundle: bundles.active().and_then(|version| Some(bundles.all().get(&version)?.hash)),
            exceptions: log.exceptions().all().values().cloned().collect(),
            flags: flags.map(|(name, value)| (name.clone(), value.clone())).collect(),
        }
    }

    pub fn digest(&self) -> Hash {
        blake3::hash(&encode(self).unwrap_or_default()).into()
    }

    /// Returns whether an edge node may download this blob.
    pub fn lists(&self, hash: &Hash) -> bool {
        self.documents.values().chain(&self.bundle).any(|listed| listed == hash)
    }
}

pub fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, codec::Error> {
    codec::encode_varint(FORMAT, message)
}

pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, codec::Error> {
    codec::decode_varint(FORMAT, bytes)
}
