//! Messages about bundles and playbooks. A raw payload may follow them ([`cluster::framing`]).

use cluster::framing;
use cluster::rpc::{Error, Message};
use coordination::control_log::Hash;
use coordination::rollout::TrialReport;
use derive_more::Display;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;
use utoipa::ToSchema;

const VERSION: u8 = 1;

/// A request about bundles or playbooks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ModelRequest {
    /// Checks whether the node has a blob. Used between nodes.
    Has(Hash),
    /// Returns a chunk of a blob. Used between nodes.
    Chunk { hash: Hash, offset: u64 },
    /// Adds the payload to an upload, whose random ID the uploader chooses.
    Upload { upload: u64, offset: u64 },
    /// Tests, stores and registers an upload as a bundle. With `auto`, its rollout continues alone.
    /// The payload is its [`Provenance`](super::signatures::Provenance).
    Register { upload: u64, hash: Hash, auto: bool },
    /// Validates, stores and publishes an upload as a playbook.
    Publish { upload: u64, hash: Hash },
    /// Returns the node's [`RolloutStatus`].
    Status,
    /// Sends a node's measurements to the leader.
    Report(Vec<TrialReport>),
    /// Distributes an upload to all nodes as a document, replacing the `expected` version.
    PutDocument { upload: u64, hash: Hash, name: String, expected: Option<u64> },
    /// Lists the documents and whether the node uses them.
    Documents,
}

/// A response about bundles or playbooks.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub enum ModelResponse {
    /// The node has the blob, of this size.
    BlobSize(u64),
    /// The payload is the requested chunk.
    Chunk,
    NotFound,
    Accepted,
    /// The version of the registered bundle or document.
    Version(u64),
    /// The name and version of the published playbook.
    Published {
        name: String,
        version: u64,
    },
    Status(Box<RolloutStatus>),
    Refused(String),
    Documents(BTreeMap<String, DocumentView>),
}

/// A document's status on one node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DocumentView {
    /// The log index of its last change.
    pub version: u64,
    /// The hash of its compressed content.
    pub hash: Hash,
    pub by: String,
    /// The reason the node does not use it.
    pub problem: Option<String>,
}

domain::status_enum! {
    /// The stage of a bundle, without its canary's region.
    #[derive(Default)]
    pub enum RolloutStage {
        #[default]
        Registered = "registered",
        Shadow = "shadow",
        Canary = "canary",
        Active = "active",
        Former = "former",
        RolledBack = "rolled back",
    }
}

/// A bundle's state in the control log.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BundleView {
    /// The BLAKE3 hash, in hex.
    pub hash: String,
    /// `registered`, `shadow`, `canary`, `active`, `former` or `rolled back`.
    #[schema(value_type = String)]
    pub stage: RolloutStage,
    pub region: Option<String>,
    /// Whether its rollout continues automatically.
    pub auto: bool,
    /// The stages so far, in order, with their evidence.
    pub steps: Vec<(String, String)>,
    /// The nodes that are ready, with their test results.
    pub ready: BTreeMap<u64, String>,
}

/// A playbook's state in the control log.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct PlaybookView {
    /// The hash of each version, in hex.
    pub versions: BTreeMap<u64, String>,
    pub active: Option<u64>,
}

/// The state of a node's copy of a bundle. It is encoded as the text that it displays.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, Display)]
#[serde(from = "String", into = "String")]
pub enum LocalBundleState {
    /// Tested and in memory.
    #[display("ready")]
    Ready,
    /// Tested, but not needed in memory.
    #[display("stored")]
    Stored,
    /// Not downloaded yet.
    #[display("missing: {reason}")]
    Missing { reason: String },
    /// Unusable, because its self-test failed or its signature is not trusted.
    #[display("refused: {reason}")]
    Refused { reason: String },
    /// A state in the words of another release.
    #[display("{_0}")]
    Other(String),
}

impl From<LocalBundleState> for String {
    fn from(state: LocalBundleState) -> Self {
        state.to_string()
    }
}

impl From<String> for LocalBundleState {
    fn from(text: String) -> Self {
        match text.split_once(": ") {
            None if text == "ready" => Self::Ready,
            None if text == "stored" => Self::Stored,
            Some(("missing", reason)) => Self::Missing { reason: reason.to_owned() },
            Some(("refused", reason)) => Self::Refused { reason: reason.to_owned() },
            _ => Self::Other(text),
        }
    }
}

/// The bundles and playbooks that a node knows, stores and uses.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct RolloutStatus {
    pub node: u64,
    pub name: String,
    pub region: String,
    /// The last applied log index.
    pub applied: u64,
    /// The cluster bundle in use, or `None` if the node uses locally trained models.
    pub uses: Option<u64>,
    #[serde(rename = "meant")]
    pub assigned: Option<u64>,
    /// The ID of the models in use, as it appears in verdicts. Empty until there are any.
    pub bundle: String,
    /// The local state of each bundle, by version.
    #[serde(rename = "held")]
    pub local_state: BTreeMap<u64, LocalBundleState>,
    /// The measurements of the bundles on trial.
    pub reports: Vec<TrialReport>,
    /// The bundle that all regions use.
    pub active: Option<u64>,
    pub epoch: u64,
    pub bundles: BTreeMap<u64, BundleView>,
    pub playbooks: BTreeMap<String, PlaybookView>,
}

/// A message with raw bytes behind its head, such as a piece of a blob.
pub struct Framed<T> {
    pub header: T,
    pub body: Vec<u8>,
}

impl<T> From<T> for Framed<T> {
    fn from(header: T) -> Self {
        Self { header, body: Vec::new() }
    }
}

impl<T: Serialize + DeserializeOwned + Send + Sync> Message for Framed<T> {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        framing::encode(VERSION, &self.header, &self.body).map_err(Error::malformed)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let (header, body) = framing::decode(VERSION, bytes).map_err(Error::malformed)?;
        Ok(Self { header, body: body.to_vec() })
    }
}
