//! Requests and responses about bundles and playbooks; raw bytes follow them ([`cluster::framing`]).

use cluster::framing;
use cluster::rpc::{Error, Message};
use regions::control_log::Hash;
use regions::rollout::Report;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::collections::BTreeMap;

/// The format of the messages.
const VERSION: u8 = 1;

/// A request about bundles or playbooks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ModelRequest {
    /// Whether the node holds a blob. Between nodes.
    Has(Hash),
    /// A piece of a blob. Between nodes.
    Piece {
        /// Its hash.
        hash: Hash,
        /// Where the piece begins.
        offset: u64,
    },
    /// The next bytes of something that is handed over, which follow.
    Hand {
        /// Drawn at random by who hands it over.
        upload: u64,
        /// Bytes that came before.
        offset: u64,
    },
    /// What was handed over is a bundle: test it, keep it, make it known.
    Register {
        /// What was handed over.
        upload: u64,
        /// Its hash.
        hash: Hash,
        /// Whether its rollout continues automatically.
        auto: bool,
    },
    /// What was handed over is a playbook: check it, keep it, make it known.
    Publish {
        /// What was handed over.
        upload: u64,
        /// Its hash.
        hash: Hash,
    },
    /// What the node knows, holds and uses.
    Standing,
    /// What a node measured, to who leads. Between nodes.
    Report(Vec<Report>),
    /// What was handed over is a document: keep it, and give it to all nodes.
    Give {
        /// What was handed over.
        upload: u64,
        /// Its hash.
        hash: Hash,
        /// Its name.
        name: String,
        /// Its version as the caller knows it.
        expected: Option<u64>,
    },
    /// Which documents there are, and whether the node uses them.
    Documents,
    // The next three tags are reserved: older releases nest other services behind them.
}

/// A response about bundles or playbooks.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub enum ModelResponse {
    /// It holds the blob, of so many bytes.
    Holds(u64),
    /// A piece, which follows.
    Piece,
    /// It does not hold that.
    NotHere,
    /// It is taken.
    Taken,
    /// The version that a bundle has.
    Version(u64),
    /// The name and version that a playbook has.
    Published(String, u64),
    /// What it knows, holds and uses.
    Standing(Box<Standing>),
    /// It was not done, for this reason.
    Refused(String),
    /// The documents, by name.
    Documents(BTreeMap<String, DocumentView>),
}

/// A document as a node has it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DocumentView {
    /// The index of its last change.
    pub version: u64,
    /// Of its packed bytes.
    pub hash: Hash,
    /// Who changed it.
    pub by: String,
    /// Why the node does not use it.
    pub problem: Option<String>,
}

/// A bundle as the control log has it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct BundleView {
    /// BLAKE3 of its bytes, in hexadecimal.
    pub hash: String,
    /// `registered`, `shadow`, `canary`, `active`, `former` or `rolled back`.
    pub stage: String,
    /// Its canary region.
    pub region: Option<String>,
    /// Whether its rollout continues automatically.
    pub auto: bool,
    /// Its steps in order, with their evidence.
    pub steps: Vec<(String, String)>,
    /// Nodes that are ready, with what their test gave.
    pub ready: BTreeMap<u64, String>,
}

/// A playbook as the control log has it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlaybookView {
    /// Hash of each version, in hexadecimal.
    pub versions: BTreeMap<u64, String>,
    /// The active version.
    pub active: Option<u64>,
}

/// What a node knows, holds and uses.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Standing {
    /// Its id.
    pub node: u64,
    /// Its name.
    pub name: String,
    /// Its region.
    pub region: String,
    /// Up to where it has applied the log.
    pub applied: u64,
    /// The cluster's bundle that it uses; none when it uses models that it learned itself.
    pub uses: Option<u64>,
    /// The bundle that is meant for it.
    pub meant: Option<u64>,
    /// The id of what it uses, as verdicts name it; empty while it learns.
    pub bundle: String,
    /// What it has of each bundle: `ready`, `stored`, or why it has none.
    pub held: BTreeMap<u64, String>,
    /// What it measured of bundles on trial.
    pub reports: Vec<Report>,
    /// The bundle that all regions use.
    pub active: Option<u64>,
    /// Since when.
    pub epoch: u64,
    /// All bundles, by version.
    pub bundles: BTreeMap<u64, BundleView>,
    /// All playbooks, by name.
    pub playbooks: BTreeMap<String, PlaybookView>,
}

/// A message with raw bytes behind its head, such as a piece of a blob.
pub struct Framed<T> {
    pub head: T,
    pub body: Vec<u8>,
}

impl<T> From<T> for Framed<T> {
    fn from(head: T) -> Self {
        Self { head, body: Vec::new() }
    }
}

impl<T: Serialize + DeserializeOwned + Send + Sync> Message for Framed<T> {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        framing::encode(VERSION, &self.head, &self.body).map_err(Error::malformed)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let (head, body) = framing::decode(VERSION, bytes).map_err(Error::malformed)?;
        Ok(Self { head, body: body.to_vec() })
    }
}
