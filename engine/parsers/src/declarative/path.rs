//! Looks up fields by dotted name, ignoring case and descending into every element of a list.

use crate::json::Fields;
use crate::value::ValueExt;
use domain::Text;
use domain::event::{Value, path_after};
use std::borrow::Cow;

/// Returns whether `visit` returns `true` for any value at `path`. A list counts as one value.
pub(super) fn any<'f>(
    fields: &'f Fields,
    path: &str,
    visit: &mut impl FnMut(&'f Value) -> bool,
) -> bool {
    let mut rest = fields.as_slice();
    while let Some((at, inner)) = find(rest, path) {
        let value = &rest[at].1;
        let is_found =
            if inner.is_empty() { visit(value) } else { any_within(value, inner, visit) };
        if is_found {
            return true;
        }
        rest = &rest[at + 1..];
    }
    false
}

/// Returns the index of the first field that `path` starts with, and the rest of the path.
fn find<'p>(fields: &[(Text, Value)], path: &'p str) -> Option<(usize, &'p str)> {
    // Nearly all names are ruled out by their length, which needs no access to their text.
    let may_end_at =
        |length| path.as_bytes().get(length).map_or(length == path.len(), |it| *it == b'.');
    for (at, (name, _)) in fields.iter().enumerate() {
        if may_end_at(name.len())
            && let Some(rest) = path_after(path, name)
        {
            return Some((at, rest));
        }
    }
    None
}

fn any_within<'f>(value: &'f Value, path: &str, visit: &mut impl FnMut(&'f Value) -> bool) -> bool {
    match value {
        Value::Map(members) => any(members, path, visit),
        Value::List(items) => items.iter().any(|item| any_within(item, path, visit)),
        _ => false,
    }
}

/// Like [`any`], but visits the elements of a list at `path` one by one.
pub(super) fn any_element<'f>(
    fields: &'f Fields,
    path: &str,
    visit: &mut impl FnMut(&'f Value) -> bool,
) -> bool {
    any(fields, path, &mut |value| match value {
        Value::List(items) => items.iter().any(&mut *visit),
        one => visit(one),
    })
}

/// Calls `keep` with each value at `path` and its depth, and removes those for which it returns
/// `false`.
pub(super) fn retain(
    fields: &mut Fields,
    path: &str,
    depth: usize,
    keep: &mut impl FnMut(&mut Value, usize) -> bool,
) {
    if find(fields, path).is_none() {
        return;
    }
    fields.retain_mut(|(name, value)| match path_after(path, name) {
        None => true,
        Some("") => keep(value, depth + 1),
        Some(rest) => {
            retain_within(value, rest, depth + 1, keep);
            true
        }
    });
}

fn retain_within(
    value: &mut Value,
    path: &str,
    depth: usize,
    keep: &mut impl FnMut(&mut Value, usize) -> bool,
) {
    match value {
        Value::Map(members) => retain(members, path, depth, keep),
        Value::List(items) => {
            items.iter_mut().for_each(|it| retain_within(it, path, depth + 1, keep))
        }
        _ => {}
    }
}

/// Returns the text of a string, number or boolean.
pub(super) fn scalar<'f>(value: &'f Value) -> Option<Cow<'f, str>> {
    match value {
        Value::Text(text) => Some(Cow::Borrowed(text)),
        other => other.text().map(|text| Cow::Owned(text.into())),
    }
}

/// A Bloom filter of top-level names, which rules out most parsers without a lookup.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NameFilter(u128);

impl NameFilter {
    pub(crate) fn new<'n>(names: impl Iterator<Item = &'n str>) -> Self {
        // Only the first bytes count, because this runs for every field of every JSON record.
        let bit = |name: &str| {
            let start = name.bytes().take(3).take_while(|byte| *byte != b'.');
            start.fold(0, |hash: u32, byte| hash * 37 + u32::from(byte | 0x20)) % u128::BITS
        };
        Self(names.fold(0, |all, name| all | 1 << bit(name)))
    }

    pub(super) const fn includes(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }
}
