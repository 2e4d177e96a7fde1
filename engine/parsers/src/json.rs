//! A JSON record as a tree that borrows its keys and strings from the input.
//!
//! A streaming serde visitor builds the tree without `serde_json::Value`, so a typical record
//! allocates only its field list. Other formats also use the tree to pass values to the field
//! mappers: a table cell is a `Json::Text`, and the accessors parse numbers from text too.

mod escapes;
mod flat;

pub(crate) use flat::FlatObject;

use crate::error::{Error, abbreviate};
use crate::limits::{MAX_JSON_DEPTH, MAX_JSON_MEMBERS, MAX_JSON_NAME_BYTES};
use crate::number::{float_to_u64, format_float, parse_ipv4};
use domain::event::Value;
use domain::{Host, Text, Timestamp};
use serde::de::{self, DeserializeSeed, MapAccess, SeqAccess, Visitor};
use serde::{Serialize, Serializer};
use std::borrow::Cow;
use std::cell::Cell;
use std::fmt;

/// The initial capacity of the field list, so that a typical record allocates it once.
const TYPICAL_FIELDS: usize = 28;

/// The initial capacity for a nested object.
const TYPICAL_MEMBERS: usize = 12;

/// The members of an object, in order.
pub(crate) type Fields<'a> = Vec<(Cow<'a, str>, Json<'a>)>;

/// A JSON value, or the text of a table cell.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum Json<'a> {
    Null,
    Bool(bool),
    Int(i64),
    /// An integer above `i64::MAX`.
    Big(u64),
    Float(f64),
    Text(Cow<'a, str>),
    List(Vec<Self>),
    #[serde(serialize_with = "serialize_members")]
    Map(Fields<'a>),
}

/// Parses a line that holds exactly one object. A trailing comma is allowed, for arrays written one
/// element per line.
pub(crate) fn parse(line: &str) -> Result<Fields<'_>, Error> {
    let line = line.trim();
    let line = line.strip_suffix(',').unwrap_or(line);
    if !line.starts_with('{') {
        return Err(Error::Json("expected an object".into()));
    }
    let mut reader = serde_json::Deserializer::from_str(line);
    let (members, names) = (Cell::new(0), Cell::new(0));
    let visitor = ValueVisitor { depth: 0, prefix_len: 0, members: &members, names: &names };
    let parsed = visitor.deserialize(&mut reader).and_then(|v| reader.end().map(|()| v));
    match parsed {
        Ok(Json::Map(fields)) => Ok(fields),
        Ok(_) => Err(Error::Json("expected an object".into())),
        Err(error) => Err(match error.to_string() {
            text if text.starts_with(DEPTH_MESSAGE) => Error::Depth,
            text if text.starts_with(WIDTH_MESSAGE) => Error::Members,
            text if text.starts_with(NAMES_MESSAGE) => Error::Names,
            text if text.starts_with("number out of range") => Error::NotFinite,
            text => Error::Json(text),
        }),
    }
}

/// Parses an object or array that a record holds as text, `depth` levels down.
pub(crate) fn parse_nested(text: &str, depth: usize) -> Option<Json<'static>> {
    let text = Some(text.trim()).filter(|text| text.starts_with(['{', '[']))?;
    let mut reader = serde_json::Deserializer::from_str(text);
    let (members, names) = (Cell::new(0), Cell::new(0));
    let visitor = ValueVisitor { depth, prefix_len: 0, members: &members, names: &names };
    let value = visitor.deserialize(&mut reader).ok()?;
    reader.end().ok().map(|()| value.into_owned())
}

/// Writes `fields` as one object.
pub(crate) fn to_vec(fields: &Fields<'_>) -> Vec<u8> {
    let mut writer = serde_json::Serializer::new(Vec::new());
    // Writing to memory cannot fail, and all keys are strings.
    let _ = serialize_members(fields, &mut writer);
    writer.into_inner()
}

fn serialize_members<S: Serializer>(fields: &Fields<'_>, to: S) -> Result<S::Ok, S::Error> {
    to.collect_map(fields.iter().map(|(name, value)| (name, value)))
}

// The visitor reports an exceeded limit with these prefixes, because serde errors carry only text.
const DEPTH_MESSAGE: &str = "too deep";
const WIDTH_MESSAGE: &str = "too wide";
const NAMES_MESSAGE: &str = "names too long";

/// A visitor for one value, which enforces the limits on depth, members and name size.
struct ValueVisitor<'c> {
    depth: usize,
    /// The total length of the enclosing objects' names.
    prefix_len: usize,
    members: &'c Cell<usize>,
    names: &'c Cell<usize>,
}

impl ValueVisitor<'_> {
    fn inner<E: de::Error>(&self, prefix_len: usize) -> Result<Self, E> {
        if self.depth + 1 > MAX_JSON_DEPTH {
            return Err(E::custom(DEPTH_MESSAGE));
        }
        Ok(Self { depth: self.depth + 1, prefix_len, ..*self })
    }
}

impl<'de> DeserializeSeed<'de> for ValueVisitor<'_> {
    type Value = Json<'de>;

    fn deserialize<D: de::Deserializer<'de>>(self, reader: D) -> Result<Json<'de>, D::Error> {
        reader.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for ValueVisitor<'_> {
    type Value = Json<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Json<'de>, E> {
        Ok(Json::Null)
    }

    fn visit_bool<E>(self, v: bool) -> Result<Json<'de>, E> {
        Ok(Json::Bool(v))
    }

    fn visit_i64<E>(self, v: i64) -> Result<Json<'de>, E> {
        Ok(Json::Int(v))
    }

    fn visit_u64<E>(self, v: u64) -> Result<Json<'de>, E> {
        Ok(i64::try_from(v).map_or(Json::Big(v), Json::Int))
    }

    fn visit_f64<E>(self, v: f64) -> Result<Json<'de>, E> {
        Ok(Json::Float(v))
    }

    fn visit_borrowed_str<E>(self, v: &'de str) -> Result<Json<'de>, E> {
        Ok(Json::Text(Cow::Borrowed(v)))
    }

    fn visit_str<E>(self, v: &str) -> Result<Json<'de>, E> {
        Ok(Json::Text(Cow::Owned(v.to_owned())))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Json<'de>, A::Error> {
        let mut list = Vec::new();
        while let Some(v) = seq.next_element_seed(self.inner(0)?)? {
            list.push(v);
        }
        Ok(Json::List(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Json<'de>, A::Error> {
        let mut fields = Vec::new();
        while let Some(key) = map.next_key_seed(KeyVisitor)? {
            if fields.is_empty() {
                let capacity = if self.depth == 0 { TYPICAL_FIELDS } else { TYPICAL_MEMBERS };
                fields.reserve_exact(capacity);
            }
            self.members.set(self.members.get() + 1);
            if self.members.get() > MAX_JSON_MEMBERS {
                return Err(de::Error::custom(WIDTH_MESSAGE));
            }
            let name = self.prefix_len + key.len();
            self.names.set(self.names.get() + name);
            if self.names.get() > MAX_JSON_NAME_BYTES {
                return Err(de::Error::custom(NAMES_MESSAGE));
            }
            fields.push((key, map.next_value_seed(self.inner(name)?)?));
        }
        Ok(Json::Map(fields))
    }
}

struct KeyVisitor;

impl<'de> DeserializeSeed<'de> for KeyVisitor {
    type Value = Cow<'de, str>;

    fn deserialize<D: de::Deserializer<'de>>(self, reader: D) -> Result<Self::Value, D::Error> {
        reader.deserialize_str(self)
    }
}

impl<'de> Visitor<'de> for KeyVisitor {
    type Value = Cow<'de, str>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a member name")
    }

    fn visit_borrowed_str<E>(self, v: &'de str) -> Result<Self::Value, E> {
        Ok(Cow::Borrowed(v))
    }

    fn visit_str<E>(self, v: &str) -> Result<Self::Value, E> {
        Ok(Cow::Owned(v.to_owned()))
    }
}

/// Returns the first member named `name`.
#[inline]
pub(crate) fn get<'f, 'a>(fields: &'f Fields<'a>, name: &str) -> Option<&'f Json<'a>> {
    fields.iter().find(|(n, _)| n == name).map(|(_, v)| v)
}

pub(crate) fn get_str<'f>(fields: &'f Fields<'_>, name: &str) -> Option<&'f str> {
    get(fields, name)?.as_str()
}

pub(crate) fn get_map<'f, 'a>(fields: &'f Fields<'a>, name: &str) -> Option<&'f Fields<'a>> {
    if let Json::Map(members) = get(fields, name)? { Some(members) } else { None }
}

/// Removes and returns the first member named `name`.
pub(crate) fn remove<'a>(fields: &mut Fields<'a>, name: &str) -> Option<Json<'a>> {
    let index = fields.iter().position(|(n, _)| n == name)?;
    Some(fields.remove(index).1)
}

pub(crate) fn has(fields: &Fields<'_>, name: &str) -> bool {
    get(fields, name).is_some()
}

/// Flattens nested objects into members with dotted names. Lists are left unchanged.
pub(crate) fn flatten<'a>(fields: Fields<'a>) -> Fields<'a> {
    if !fields.iter().any(|(_, v)| matches!(v, Json::Map(_))) {
        return fields;
    }
    let members = |(_, value): &(_, Json<'_>)| if let Json::Map(it) = value { it.len() } else { 1 };
    let mut flat = Vec::with_capacity(fields.iter().map(members).sum());
    for (name, value) in fields {
        flatten_into(name, value, &mut flat);
    }
    flat
}

/// The recursion is bounded by the parser's [`MAX_JSON_DEPTH`].
fn flatten_into<'a>(name: Cow<'a, str>, value: Json<'a>, flat: &mut Fields<'a>) {
    match value {
        Json::Map(members) if !members.is_empty() => {
            for (inner, value) in members {
                flatten_into(Cow::Owned([&name, ".", &inner].concat()), value, flat);
            }
        }
        value => flat.push((name, value)),
    }
}

impl<'a> Json<'a> {
    pub(crate) fn cell(text: &'a str) -> Self {
        Json::Text(Cow::Borrowed(text))
    }

    /// Borrows a scalar. A list or an object loses its content.
    #[inline]
    pub(crate) fn from_scalar(value: &'a Value) -> Self {
        match value {
            Value::Null => Json::Null,
            Value::Bool(b) => Json::Bool(*b),
            Value::Int(n) => Json::Int(*n),
            Value::Float(n) => Json::Float(*n),
            Value::Text(text) => Json::cell(text),
            Value::List(_) => Json::List(Vec::new()),
            Value::Map(_) => Json::Map(Vec::new()),
        }
    }

    pub(crate) fn into_owned(self) -> Json<'static> {
        let member =
            |(name, value): (Cow<'_, str>, Self)| (name.into_owned().into(), value.into_owned());
        match self {
            Json::Null => Json::Null,
            Json::Bool(b) => Json::Bool(b),
            Json::Int(n) => Json::Int(n),
            Json::Big(n) => Json::Big(n),
            Json::Float(n) => Json::Float(n),
            Json::Text(t) => Json::Text(t.into_owned().into()),
            Json::List(items) => Json::List(items.into_iter().map(Json::into_owned).collect()),
            Json::Map(members) => Json::Map(members.into_iter().map(member).collect()),
        }
    }

    #[inline]
    pub(crate) fn as_str(&self) -> Option<&str> {
        if let Json::Text(t) = self { Some(t) } else { None }
    }

    /// Returns the first member named `name` if this is an object.
    pub(crate) fn member(&self, name: &str) -> Option<&Self> {
        if let Json::Map(members) = self { get(members, name) } else { None }
    }

    /// Converts a scalar to text. Returns `None` for empty strings, null, lists and objects.
    #[inline]
    pub(crate) fn text(&self) -> Option<Text> {
        match self {
            Json::Text(t) if t.is_empty() => None,
            Json::Text(t) => Some(Text::from(t.as_ref())),
            Json::Int(n) => Some(Text::from(n.to_string())),
            Json::Big(n) => Some(Text::from(n.to_string())),
            Json::Float(n) => Some(Text::from(format_float(*n))),
            Json::Bool(b) => Some(Text::from(if *b { "true" } else { "false" })),
            Json::Null | Json::List(_) | Json::Map(_) => None,
        }
    }

    /// Returns the text of each list element, or of the scalar itself.
    pub(crate) fn texts(&self) -> Vec<Text> {
        match self {
            Json::List(items) => items.iter().filter_map(Json::text).collect(),
            one => one.text().into_iter().collect(),
        }
    }

    /// Parses a non-negative integer.
    #[inline]
    pub(crate) fn count(&self) -> Result<Option<u64>, Error> {
        match self {
            Json::Null => Ok(None),
            Json::Int(n) => u64::try_from(*n).map(Some).map_err(|_| Error::NotFinite),
            Json::Big(n) => Ok(Some(*n)),
            Json::Float(n) => float_to_u64(*n).map(Some),
            Json::Text(t) if t.is_empty() => Ok(None),
            Json::Text(t) => match t.parse::<u64>() {
                Ok(n) => Ok(Some(n)),
                Err(_) => {
                    float_to_u64(t.parse().map_err(|_| Error::Number(abbreviate(t)))?).map(Some)
                }
            },
            other => Err(Error::Number(other.kind().into())),
        }
    }

    /// Parses a finite, non-negative number.
    #[inline]
    pub(crate) fn amount(&self) -> Result<Option<f64>, Error> {
        let n = match self {
            Json::Null => return Ok(None),
            Json::Int(n) => *n as f64,
            Json::Big(n) => *n as f64,
            Json::Float(n) => *n,
            Json::Text(t) if t.is_empty() => return Ok(None),
            Json::Text(t) => t.parse::<f64>().map_err(|_| Error::Number(abbreviate(t)))?,
            other => return Err(Error::Number(other.kind().into())),
        };
        if n.is_finite() && n >= 0.0 { Ok(Some(n)) } else { Err(Error::NotFinite) }
    }

    #[inline]
    pub(crate) fn flag(&self) -> Result<Option<bool>, Error> {
        match self {
            Json::Null => Ok(None),
            Json::Bool(b) => Ok(Some(*b)),
            Json::Int(0) => Ok(Some(false)),
            Json::Int(1) => Ok(Some(true)),
            Json::Text(t) => match t.as_ref() {
                "" => Ok(None),
                "T" | "true" | "True" | "1" => Ok(Some(true)),
                "F" | "false" | "False" | "0" => Ok(Some(false)),
                other => Err(Error::Flag(abbreviate(other))),
            },
            other => Err(Error::Flag(other.kind().into())),
        }
    }

    #[inline]
    pub(crate) fn port(&self) -> Result<Option<u16>, Error> {
        let Some(n) = self.count()? else { return Ok(None) };
        u16::try_from(n).map(Some).map_err(|_| Error::Port(n.to_string()))
    }

    /// Parses a host, treating empty text and `-` as absent.
    #[inline]
    pub(crate) fn host(&self) -> Option<Host> {
        let text = self.as_str()?;
        let general = || Some(text.trim()).filter(|t| !matches!(*t, "" | "-")).map(Host::parse);
        parse_ipv4(text).map(|address| Host::Ip(address.into())).or_else(general)
    }

    /// Parses a timestamp. Text without an offset is taken as `offset_seconds` east of UTC.
    #[inline]
    pub(crate) fn time(&self, offset_seconds: i32) -> Result<Timestamp, Error> {
        let time = match self {
            Json::Int(n) => crate::time::epoch_int(*n),
            Json::Float(n) => crate::time::epoch(*n),
            Json::Text(t) => crate::time::any(t.trim(), offset_seconds),
            _ => None,
        };
        time.ok_or_else(|| Error::Time(self.text().map_or_else(String::new, |t| abbreviate(&t))))
    }

    /// Converts to an untyped [`Value`]. Members are sorted by name and the last duplicate wins, so
    /// that equal records give equal values. Non-finite numbers become text.
    pub(crate) fn into_value(self) -> Value {
        match self {
            Json::Null => Value::Null,
            Json::Bool(b) => Value::Bool(b),
            Json::Int(n) => Value::Int(n),
            Json::Big(n) => Value::Text(n.to_string().into()),
            Json::Float(n) if n.is_finite() => Value::Float(n),
            Json::Float(n) => Value::Text(format_float(n).into()),
            Json::Text(t) => Value::Text(t.into()),
            Json::List(items) => Value::List(items.into_iter().map(Json::into_value).collect()),
            Json::Map(members) => {
                let named = members.into_iter().rev().map(|(n, v)| (Text::from(n), v.into_value()));
                let mut named: Vec<(Text, Value)> = named.collect();
                named.sort_by(|a, b| a.0.cmp(&b.0));
                named.dedup_by(|later, retained| later.0 == retained.0);
                Value::Map(named)
            }
        }
    }

    fn kind(&self) -> &'static str {
        match self {
            Json::Null => "null",
            Json::Bool(_) => "a boolean",
            Json::Int(_) | Json::Big(_) | Json::Float(_) => "a number",
            Json::Text(_) => "a string",
            Json::List(_) => "an array",
            Json::Map(_) => "an object",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_name_with_many_members_is_rejected() {
        let record = |members: usize| {
            let inner: Vec<String> = (0..members).map(|n| format!("\"a{n}\":1")).collect();
            format!("{{\"{}\":{{{}}}}}", "x".repeat(400_000), inner.join(","))
        };
        assert_eq!(parse(&record(4_000)), Err(Error::Names));
        assert_eq!(flatten(parse(&record(1)).unwrap()).len(), 1);
    }
}
