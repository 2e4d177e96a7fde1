//! The steps that reshape a record before it is mapped: `lift`, `decode`, `pairs`, `drop`, `mask`.
//!
//! `path::retain` visits each value of a field, starting at depth 0, and keeps those for which the
//! closure returns `true`.

use super::path::{self, NameFilter};
use super::pattern::LazyRegex;
use crate::json::{self, Fields};
use domain::event::Value;
use serde::Deserialize;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

pub(super) const MASK: &str = "***";

/// A field to mask, as a whole or where a pattern matches.
#[derive(Debug, Deserialize)]
#[serde(untagged, expecting = "expected a field name, or {field: NAME, pattern: REGEX}")]
pub(super) enum Mask {
    Whole(String),
    Part { field: String, pattern: LazyRegex },
}

/// Replaces text that holds JSON with its value. `depth` counts towards the nesting limit.
fn decode_value(value: &mut Value, depth: usize) {
    if let Some(decoded) = value.as_str().and_then(|text| json::parse_nested(text, depth)) {
        *value = decoded;
    }
}

/// Parses the JSON in the text of a field.
pub(super) fn decode(fields: &mut Fields, name: &str) {
    path::retain(fields, name, 0, &mut |value, depth| {
        decode_value(value, depth);
        true
    });
}

/// Moves the members of an object to the top level, where they replace fields of the same name.
pub(super) fn lift(fields: &mut Fields, name: &str) {
    let mut lifted = Fields::new();
    path::retain(fields, name, 0, &mut |value, depth| {
        decode_value(value, depth);
        let Value::Map(members) = value else { return true };
        lifted.append(members);
        false
    });

    if !lifted.is_empty() {
        // Few names occur on both levels, and sorting all of them would take longer than parsing.
        let outer = NameFilter::new(fields.iter().map(|(name, _)| &**name));
        let clashing = lifted.iter().filter(|(name, _)| outer.may_contain(name));
        let names: BTreeSet<_> = clashing.map(|(name, _)| lowercase(name)).collect();
        fields.retain(|(name, _)| !names.contains(&lowercase(name)));
        fields.append(&mut lifted);
    }
}

fn lowercase(name: &str) -> domain::Text {
    domain::Text::from(name).to_ascii_lowercase()
}

/// Adds a field for each object in the list `name`. `keys` are the member with the field's name,
/// and those that may hold its value. A repeated name gives a list.
///
/// With the keys `Name` and `Value`, the object `{"Name": "To", "Value": "x"}` in `Parameters` adds
/// the field `Parameters.To`.
pub(super) fn add_pairs(fields: &mut Fields, name: &str, keys: &[String]) {
    let mut pairs = BTreeMap::<String, Vec<Value>>::new();
    path::retain(fields, name, 0, &mut |list, _| {
        for (key, value) in path::elements(list).iter().filter_map(|pair| read_pair(pair, keys)) {
            pairs.entry(format!("{name}.{key}")).or_default().push(value.clone());
        }
        true
    });

    for (name, mut values) in pairs {
        let value = if values.len() == 1 { values.remove(0) } else { Value::List(values) };
        fields.push((name.into(), value));
    }
}

/// Returns the name and the value in one object of a list of pairs.
fn read_pair<'f>(pair: &'f Value, keys: &[String]) -> Option<(Cow<'f, str>, &'f Value)> {
    let Value::Map(members) = pair else { return None };
    let member = |key: &String| {
        let named = members.iter().filter(|(name, _)| name.eq_ignore_ascii_case(key));
        named.map(|(_, value)| value).find(|value| **value != Value::Null)
    };

    let (name_key, value_keys) = keys.split_first()?;
    let name = path::scalar(member(name_key)?)?;
    Some((name, value_keys.iter().find_map(member)?))
}

/// Removes a field, and returns whether it was present.
pub(super) fn remove(fields: &mut Fields, name: &str) -> bool {
    let mut is_changed = false;
    path::retain(fields, name, 0, &mut |_, _| {
        is_changed = true;
        false
    });
    is_changed
}

impl Mask {
    /// Masks the field, and returns whether that changed the record.
    pub(super) fn apply(&self, fields: &mut Fields) -> bool {
        let mut is_changed = false;
        path::retain(fields, self.field(), 0, &mut |value, _| {
            is_changed |= self.mask(value);
            true
        });
        is_changed
    }

    fn mask_all<'v>(&self, values: impl Iterator<Item = &'v mut Value>) -> bool {
        let mut is_changed = false;
        for value in values {
            is_changed |= self.mask(value);
        }
        is_changed
    }

    fn mask(&self, value: &mut Value) -> bool {
        let masked = match (self.pattern().map(LazyRegex::get), &mut *value) {
            (_, Value::Null) => return false,
            (Some(_), Value::List(items)) => return self.mask_all(items.iter_mut()),
            (Some(_), Value::Map(members)) => {
                return self.mask_all(members.iter_mut().map(|(_, member)| member));
            }
            (Some(Ok(pattern)), value) => match path::scalar(value) {
                Some(text) if pattern.is_match(&text) => pattern.replace_all(&text, MASK).into(),
                _ => return false,
            },
            // Without a valid pattern, the whole value is masked.
            _ => MASK.to_owned(),
        };
        *value = Value::Text(masked.into());
        true
    }

    pub(super) fn field(&self) -> &str {
        let (Self::Whole(name) | Self::Part { field: name, .. }) = self;
        name
    }

    pub(super) const fn pattern(&self) -> Option<&LazyRegex> {
        if let Self::Part { pattern, .. } = self { Some(pattern) } else { None }
    }
}
