//! The tags by which orders own a change: `watchfire:KEY` is `held NOTE` or `left NOTE`.
//!
//! An order that is undone says `left` before it looks who else holds the change. So of two that
//! are undone at once, one at least sees that it is the last.

use super::talk::{Call, each, passing, text};
use crate::order::Key;
use serde_json::{Value, json};

/// What the names of these tags begin with.
const PREFIX: &str = "watchfire:";

/// Bytes of a note: the 256 that AWS lets a tag have, less the word before it.
pub(super) const NOTE_BYTES: usize = 251;

#[derive(Clone, Copy)]
pub(super) struct Mark<'a> {
    /// The key of the order.
    pub key: &'a str,
    /// Whether the order still wants the change.
    pub is_held: bool,
    /// What it takes to undo it.
    pub note: &'a str,
}

/// The name of an order's tag.
fn name(key: &str) -> String {
    format!("{PREFIX}{key}")
}

/// The parameters that list what has an order's tag.
pub(super) fn tagged(key: &Key) -> Value {
    passing(&[("tag-key", &name(key.as_str()))])
}

/// The marks on one interface or ACL.
pub(super) struct Marks<'a> {
    /// Its id.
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
        // AWS lists in any order, and the same state has to give the same call.
        all.sort_by_key(|mark| mark.key);
        Self { id: text(id), all }
    }

    pub(super) fn of(&self, key: &Key) -> Option<Mark<'a>> {
        self.all.iter().copied().find(|mark| mark.key == key.as_str())
    }

    /// The mark of an order on something that was found by its tag.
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
