//! Ownership tags for VPC changes: `watchfire:KEY` has the value `held PAYLOAD` or `left PAYLOAD`.
//!
//! An undo writes `left` before it checks for other owners. If two undos run concurrently, at least
//! one therefore sees that it is the last.

use super::talk::{Call, each, passing, text};
use crate::order::Key;
use serde_json::{Value, json};

/// Prefix of the tag names.
const PREFIX: &str = "watchfire:";

/// Maximum payload length: the AWS limit of 256 minus the state word.
pub(super) const NOTE_BYTES: usize = 251;

#[derive(Clone, Copy)]
pub(super) struct Mark<'a> {
    /// The action key.
    pub key: &'a str,
    /// Whether the action request still requires the change.
    pub is_held: bool,
    /// The data needed to undo the change.
    pub note: &'a str,
}

/// Returns the tag name for an action key.
fn name(key: &str) -> String {
    format!("{PREFIX}{key}")
}

/// Returns the parameters that list resources tagged with `key`.
pub(super) fn tagged(key: &Key) -> Value {
    passing(&[("tag-key", &name(key.as_str()))])
}

/// The owner tags on one interface or ACL.
pub(super) struct Marks<'a> {
    /// The resource ID.
    pub id: &'a str,
    pub all: Vec<Mark<'a>>,
}

impl<'a> Marks<'a> {
    pub(super) fn read(id: &'a Value, tags: &'a Value) -> Self {
        let mark = |tag: &'a Value| {
            let key = text(&tag["Key"]).strip_prefix(PREFIX)?;
            let (word, note) = text(&tag["Value"]).split_once(' ')?;
            matches!(word, "held" | "left").then_some(Mark { key, is_held: word == "held", note })
        };
        let mut all: Vec<_> = each(tags).filter_map(mark).collect();
        // AWS lists tags in any order, but equal states must produce equal calls.
        all.sort_by_key(|mark| mark.key);
        Self { id: text(id), all }
    }

    pub(super) fn of(&self, key: &Key) -> Option<Mark<'a>> {
        self.all.iter().copied().find(|mark| mark.key == key.as_str())
    }

    /// Returns the tag for `key` on a resource that was listed by that tag. Fails if the tag is
    /// malformed.
    pub(super) fn found(&self, key: &Key) -> Result<Mark<'a>, String> {
        self.of(key).ok_or_else(|| self.damaged(key))
    }

    pub(super) fn damaged(&self, key: &Key) -> String {
        format!("somebody has changed the tag {PREFIX}{key} of {}", self.id)
    }

    pub(super) fn write(&self, marks: &[Mark<'_>]) -> Call {
        let tags = marks.iter().map(|mark| {
            let word = if mark.is_held { "held" } else { "left" };
            json!({ "Key": name(mark.key), "Value": format!("{word} {}", mark.note) })
        });
        Call("create-tags", json!({ "Resources": [self.id], "Tags": tags.collect::<Value>() }))
    }

    pub(super) fn remove(&self, mark: Mark<'_>) -> Call {
        Call("delete-tags", json!({ "Resources": [self.id], "Tags": [{ "Key": name(mark.key) }] }))
    }
}
