//! The steps that reshape a record before it is mapped: `lift`, `decode`, `pairs`, `drop`, `mask`.

use super::path::{self, NameFilter};
use super::pattern::LazyRegex;
use crate::json::{self, Fields};
use domain::event::Value;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};

pub(super) const MASK: &str = "***";

/// A field to mask, as a whole or where a pattern matches.
#[derive(Debug, Deserialize)]
#[serde(untagged, expecting = "expected a field name, or {field: NAME, pattern: REGEX}")]
pub(super) enum Mask {
    Whole(String),
    Part { field: String, pattern: LazyRegex },
}

fn decode_value(value: &mut Value, depth: usize) {
    if let Some(decoded) = value.as_str().and_then(|text| json::parse_nested(text, depth)) {
        *value = decoded;
    }
}

pub(super) fn decode(fields: &mut Fields, name: &str) {
    path::retain(fields, name, 0, &mut |value, depth| {
        decode_value(value, depth);
        true
    });
}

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
        let names: BTreeSet<_> = clashing.map(|(name, _)| unicase(name)).collect();
        fields.retain(|(name, _)| !names.contains(&unicase(name)));
        fields.append(&mut lifted);
    }
}

fn unicase(name: &str) -> domain::Text {
    domain::Text::from(name).to_ascii_lowercase()
}

/// Adds a field for each object in the list `name`. `keys` are the member with the field's name,
/// and those that may hold its value. A repeated name gives a list.
pub(super) fn add_pairs(fields: &mut Fields, name: &str, keys: &[String]) {
    let mut pairs = BTreeMap::<String, Vec<Value>>::new();
    let mut add = |pair: &Value| {
        let Value::Map(members) = pair else { return };
        let member = |key: &String| {
            let is_it = |(name, value): &&(domain::Text, Value)| {
                name.eq_ignore_ascii_case(key) && *value != Value::Null
            };
            members.iter().find(is_it).map(|(_, value)| value)
        };
        if let [key, values @ ..] = keys
            && let Some(key) = member(key).and_then(path::scalar)
            && let Some(value) = values.iter().find_map(member)
        {
            pairs.entry(format!("{name}.{key}")).or_default().push(value.clone());
        }
    };
    path::retain(fields, name, 0, &mut |list, _| {
        path::elements(list).iter().for_each(&mut add);
        true
    });
    for (name, mut values) in pairs {
        let value = if values.len() == 1 { values.remove(0) } else { Value::List(values) };
        fields.push((name.into(), value));
    }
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

    fn mask(&self, value: &mut Value) -> bool {
        let masked = match (self.pattern().map(LazyRegex::get), &mut *value) {
            (_, Value::Null) => return false,
            (Some(_), Value::List(items)) => {
                return items.iter_mut().fold(false, |any, it| self.mask(it) | any);
            }
            (Some(_), Value::Map(members)) => {
                return members.iter_mut().fold(false, |any, (_, it)| self.mask(it) | any);
            }
            (Some(Ok(pattern)), value) => match path::scalar(value) {
                Some(text) if pattern.is_match(&text) => pattern.replace_all(&text, MASK).into(),
                _ => return false,
            },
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
