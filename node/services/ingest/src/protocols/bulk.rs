//! The bodies and response items of Elasticsearch's bulk API.
//!
//! A body alternates between the lines of *actions* and of their *documents*, which are records:
//!
//! ```text
//! {"index": {"_id": "1"}}
//! {"message": "Accepted password for ann"}
//! ```

use super::{TooManyRecords, check_json};
use serde::de::IgnoredAny;
use serde::ser::SerializeMap as _;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use strum::IntoStaticStr;
use utoipa::ToSchema;

/// Bounds the size of the response, which has one item per document.
const MAX_DOCUMENTS: usize = 1_000_000;

#[derive(Clone, Copy, PartialEq, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
enum Action {
    Index,
    Create,
    Update,
    Delete,
}

impl Action {
    const ALL: [Self; 4] = [Self::Index, Self::Create, Self::Update, Self::Delete];

    const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// The result for one document.
pub struct BulkItem {
    action: Action,
    pub error: Option<String>,
}

/// The result for one document, under the name of its action.
#[derive(Serialize, ToSchema)]
pub struct BulkItemResult {
    /// 201, or 400 if the document was rejected.
    status: u16,
    /// `created`, unless the document was rejected.
    #[serde(skip_serializing_if = "Option::is_none")]
    result: Option<&'static str>,
    /// The `type` and `reason` of a rejection.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<BTreeMap<&'static str, String>>,
}

impl Serialize for BulkItem {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let result = match self.error.clone() {
            None => BulkItemResult { status: 201, result: Some("created"), error: None },
            Some(reason) => {
                let error = [("type", "document_parsing_exception".into()), ("reason", reason)];
                BulkItemResult { status: 400, result: None, error: Some(error.into()) }
            }
        };

        let mut item = serializer.serialize_map(Some(1))?;
        item.serialize_entry(self.action.name(), &result)?;
        item.end()
    }
}

/// The reason why a whole request is refused.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("more than {MAX_DOCUMENTS} documents: send smaller batches")]
    TooManyDocuments,
    #[error(transparent)]
    TooLarge(#[from] TooManyRecords),
    #[error("expected an index or create action, found `{excerpt}`")]
    UnknownAction { excerpt: String },
}

/// The actions of a request.
pub struct BulkActions {
    /// One item for each action. The document of item `n` is on line `n + 1` of the records.
    pub items: Vec<BulkItem>,
    /// A hash of the ids of all documents, if each has one. It serves as an idempotency key.
    pub ids: Option<blake3::Hash>,
}

/// Converts a bulk body to JSON lines, in which a rejected document leaves a blank line.
pub fn to_lines(body: &[u8]) -> (Vec<u8>, Result<BulkActions, Error>) {
    let mut records = Vec::with_capacity(body.len());
    let actions = read_actions(&String::from_utf8_lossy(body), &mut records);
    (records, actions)
}

fn read_actions(body: &str, records: &mut Vec<u8>) -> Result<BulkActions, Error> {
    let mut items = Vec::new();
    let mut ids = Some(blake3::Hasher::new());
    let mut lines = body.lines().map(str::trim).filter(|line| !line.is_empty());

    while let Some(line) = lines.next() {
        if items.len() == MAX_DOCUMENTS {
            return Err(Error::TooManyDocuments);
        }

        let (action, metadata) = parse_action(line)?;
        if let Some(hasher) = &mut ids
            && let Some(id) = metadata.get("_id")
        {
            hasher.update(id.to_string().as_bytes()).update(b"\n");
        } else {
            ids = None;
        }

        // Each action's line is followed by a document's line, except for `delete`.
        let document = if action == Action::Delete { "" } else { lines.next().unwrap_or_default() };
        let error = check_document(action, document).err();
        if error.is_none() {
            records.extend_from_slice(document.as_bytes());
        }
        records.push(b'\n');
        items.push(BulkItem { action, error });
    }
    Ok(BulkActions { items, ids: ids.map(|hasher| hasher.finalize()) })
}

/// Parses a line such as `{"index": {"_id": 1}}` to its action and that action's metadata.
fn parse_action(line: &str) -> Result<(Action, Value), Error> {
    check_json(line.as_bytes())?;
    let mut object: Map<String, Value> = serde_json::from_str(line).unwrap_or_default();

    for action in Action::ALL {
        if let Some(metadata) = object.get_mut(action.name()) {
            return Ok((action, metadata.take()));
        }
    }
    Err(Error::UnknownAction { excerpt: format!("{line:.80}") })
}

fn check_document(action: Action, document: &str) -> Result<(), String> {
    if matches!(action, Action::Update | Action::Delete) {
        return Err(format!("{} is not supported: use index or create", action.name()));
    }
    if !document.starts_with('{') || serde_json::from_str::<IgnoredAny>(document).is_err() {
        return Err("the document is not a JSON object".to_owned());
    }
    Ok(())
}
