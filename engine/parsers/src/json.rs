//! Parses a JSON record into the names and values that an event holds.
//!
//! Each value is decoded once, into its final form. A format takes its typed fields out of the
//! list, and the rest of the list becomes the event's untyped fields.

mod escapes;
mod expected_name;
mod reader;

pub(crate) use expected_name::ExpectedName;
pub(crate) use reader::{Member, Reader, needs_escapes};

use crate::error::Error;
use domain::Text;
use domain::event::Value;
use reader::Nesting;
use serde::{Serialize, Serializer};

/// The members of an object, in order.
pub(crate) type Fields = Vec<(Text, Value)>;

/// Parses a line that holds exactly one object. A trailing comma is allowed, for arrays written one
/// element per line.
pub(crate) fn parse(line: &str) -> Result<Fields, Error> {
    parse_object(line, Nesting::Keep)
}

/// Returns the same as [`parse`] followed by [`flatten`], without building the nested objects.
pub(crate) fn parse_flattened(line: &str) -> Result<Fields, Error> {
    parse_object(line, Nesting::Flatten)
}

fn parse_object(line: &str, nesting: Nesting) -> Result<Fields, Error> {
    let line = line.trim();
    let line = line.strip_suffix(',').unwrap_or(line);
    if !line.starts_with('{') {
        return Err(Error::Json("expected an object".into()));
    }
    // The reader reports an exceeded limit, but only `None` for invalid syntax, which a second
    // parse then describes.
    Reader::new(line).record(nesting).map_err(|limit| limit.unwrap_or_else(|| syntax_error(line)))
}

/// Returns why `text` is invalid, and where.
#[cold]
fn syntax_error(text: &str) -> Error {
    // serde_json reveals the kind of a syntax error only in its message.
    match serde_json::from_str::<serde_json::Value>(text).map_err(|error| error.to_string()) {
        Err(message) if message.starts_with("number out of range") => Error::NotFinite,
        Err(message) => Error::Json(message),
        Ok(_) => Error::Json("expected an object".into()),
    }
}

/// Parses an object or array that a record holds as text, `depth` levels down.
pub(crate) fn parse_nested(text: &str, depth: usize) -> Option<Value> {
    let text = text.trim();
    if !text.starts_with(['{', '[']) {
        return None;
    }
    Reader::new(text).document(depth)
}

/// Writes `fields` as one object.
pub(crate) fn to_vec(fields: &Fields) -> Vec<u8> {
    let mut writer = serde_json::Serializer::new(Vec::new());
    // Writing to memory cannot fail, and all keys are strings.
    let _ = serialize_members(fields, &mut writer);
    writer.into_inner()
}

fn serialize_members<S: Serializer>(fields: &Fields, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(fields.iter().map(|(name, value)| (name, Untagged(value))))
}

/// Serializes a value without the name of its variant.
struct Untagged<'v>(&'v Value);

impl Serialize for Untagged<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::Null => serializer.serialize_unit(),
            Value::Bool(flag) => serializer.serialize_bool(*flag),
            Value::Int(number) => serializer.serialize_i64(*number),
            Value::Float(number) => serializer.serialize_f64(*number),
            Value::Text(text) => serializer.serialize_str(text),
            Value::List(items) => serializer.collect_seq(items.iter().map(Untagged)),
            Value::Map(members) => serialize_members(members, serializer),
        }
    }
}

/// Returns the first member named `name`.
#[inline]
pub(crate) fn get<'f>(fields: &'f Fields, name: &str) -> Option<&'f Value> {
    fields.iter().find(|(key, _)| key == name).map(|(_, value)| value)
}

pub(crate) fn get_str<'f>(fields: &'f Fields, name: &str) -> Option<&'f str> {
    get(fields, name)?.as_str()
}

pub(crate) fn get_map<'f>(fields: &'f Fields, name: &str) -> Option<&'f Fields> {
    if let Value::Map(members) = get(fields, name)? { Some(members) } else { None }
}

/// Removes and returns the first member named `name`.
pub(crate) fn remove(fields: &mut Fields, name: &str) -> Option<Value> {
    let index = fields.iter().position(|(key, _)| key == name)?;
    let (_, value) = fields.remove(index);
    Some(value)
}

pub(crate) fn has(fields: &Fields, name: &str) -> bool {
    get(fields, name).is_some()
}

/// Flattens nested objects into members with dotted names. Lists are left unchanged.
pub(crate) fn flatten(fields: Fields) -> Fields {
    if !fields.iter().any(|(_, value)| matches!(value, Value::Map(_))) {
        return fields;
    }

    let width = |value: &Value| if let Value::Map(members) = value { members.len() } else { 1 };
    let mut flat = Vec::with_capacity(fields.iter().map(|(_, value)| width(value)).sum());
    for (name, value) in fields {
        flatten_into(name, value, &mut flat);
    }
    flat
}

/// The recursion is bounded by the parser's [`crate::MAX_JSON_DEPTH`].
fn flatten_into(name: Text, value: Value, flat: &mut Fields) {
    match value {
        Value::Map(members) if !members.is_empty() => {
            for (inner, value) in members {
                flatten_into([&name, ".", &inner].concat().into(), value, flat);
            }
        }
        value => flat.push((name, value)),
    }
}

#[cfg(test)]
mod tests;
