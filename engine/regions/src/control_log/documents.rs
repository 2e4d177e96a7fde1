//! Cluster-wide documents other than models and playbooks, such as custom rules and indicator
//! lists. Their content is stored elsewhere.

use super::command::Hash;
use super::limits::{DOCUMENT_NAME_BYTES, DOCUMENTS};
use super::reply::{Answer, Noun, Refusal, Reply, check_room, check_size, short};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use threat::Text;

/// The metadata of a document's current version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Document {
    /// The log index of the last change.
    pub version: u64,
    /// The content hash.
    pub hash: Hash,
    /// The author of the last change.
    pub by: Text,
}

/// All documents, by name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Documents(BTreeMap<Text, Document>);

impl Documents {
    pub const fn all(&self) -> &BTreeMap<Text, Document> {
        &self.0
    }

    /// Writes a document if its version equals `expected`. A `hash` of `None` removes it.
    pub(super) fn put(
        &mut self,
        index: u64,
        name: &Text,
        expected: Option<u64>,
        hash: Option<Hash>,
        by: &Text,
    ) -> Answer {
        if name.is_empty() {
            return Err(Refusal::Empty(Noun::Document));
        }
        check_size(Noun::Document, name.len(), DOCUMENT_NAME_BYTES)?;
        let known = self.0.get(name);
        if known.map(|known| known.hash) == hash {
            return Ok(Reply::Unchanged);
        }
        if known.map(|known| known.version) != expected {
            return Err(Refusal::Overtaken(Noun::Document, short(name)));
        }
        let Some(hash) = hash else {
            self.0.remove(name);
            return Ok(Reply::Done);
        };
        if known.is_none() {
            check_room(Noun::Document, self.0.len(), DOCUMENTS)?;
        }
        self.0.insert(name.clone(), Document { version: index, hash, by: short(by) });
        Ok(Reply::Version(index))
    }
}
