//! Converts the values of a record to the types of an event's fields. Numbers are also parsed from
//! text, because table cells and some shippers have nothing else.

use crate::error::{Error, abbreviate};
use crate::number::{float_to_u64, format_float, parse_ipv4};
use domain::event::Value;
use domain::{Host, Text, Timestamp};

pub(crate) trait ValueExt {
    /// Returns the first member named `name` if this is an object.
    fn member(&self, name: &str) -> Option<&Self>;

    /// Converts a scalar to text. Returns `None` for empty strings, null, lists and objects.
    fn text(&self) -> Option<Text>;

    /// Like [`Self::text`], without copying a string.
    fn into_text(self) -> Option<Text>;

    /// Returns the text of each list element, or of the scalar itself.
    fn texts(&self) -> Vec<Text>;

    /// Parses a non-negative integer.
    fn count(&self) -> Result<Option<u64>, Error>;

    /// Parses a finite, non-negative number.
    fn amount(&self) -> Result<Option<f64>, Error>;

    fn flag(&self) -> Result<Option<bool>, Error>;

    fn port(&self) -> Result<Option<u16>, Error>;

    /// Parses a host, treating empty text and `-` as absent.
    fn host(&self) -> Option<Host>;

    /// Parses a timestamp. Text without an offset is taken as `offset_seconds` east of UTC.
    fn time(&self, offset_seconds: i32) -> Result<Timestamp, Error>;
}

impl ValueExt for Value {
    fn member(&self, name: &str) -> Option<&Self> {
        let Self::Map(members) = self else { return None };
        members.iter().find(|(other, _)| other == name).map(|(_, value)| value)
    }

    #[inline]
    fn text(&self) -> Option<Text> {
        match self {
            Self::Text(t) if t.is_empty() => None,
            Self::Text(t) => Some(Text::from(t.as_str())),
            Self::Int(n) => Some(Text::from(n.to_string())),
            Self::Float(n) => Some(Text::from(format_float(*n))),
            Self::Bool(b) => Some(Text::from(if *b { "true" } else { "false" })),
            Self::Null | Self::List(_) | Self::Map(_) => None,
        }
    }

    #[inline]
    fn into_text(self) -> Option<Text> {
        match self {
            Self::Text(text) if !text.is_empty() => Some(text.into_text()),
            other => other.text(),
        }
    }

    fn texts(&self) -> Vec<Text> {
        match self {
            Self::List(items) => items.iter().filter_map(Self::text).collect(),
            one => one.text().into_iter().collect(),
        }
    }

    #[inline]
    fn count(&self) -> Result<Option<u64>, Error> {
        match self {
            Self::Null => Ok(None),
            Self::Int(n) => u64::try_from(*n).map(Some).map_err(|_| Error::NotFinite),
            Self::Float(n) => float_to_u64(*n).map(Some),
            Self::Text(t) if t.is_empty() => Ok(None),
            Self::Text(t) => match t.parse::<u64>() {
                Ok(n) => Ok(Some(n)),
                Err(_) => {
                    float_to_u64(t.parse().map_err(|_| Error::Number(abbreviate(t)))?).map(Some)
                }
            },
            other => Err(Error::Number(kind(other).into())),
        }
    }

    #[inline]
    fn amount(&self) -> Result<Option<f64>, Error> {
        let n = match self {
            Self::Null => return Ok(None),
            Self::Int(n) => *n as f64,
            Self::Float(n) => *n,
            Self::Text(t) if t.is_empty() => return Ok(None),
            Self::Text(t) => t.parse::<f64>().map_err(|_| Error::Number(abbreviate(t)))?,
            other => return Err(Error::Number(kind(other).into())),
        };
        if n.is_finite() && n >= 0.0 { Ok(Some(n)) } else { Err(Error::NotFinite) }
    }

    #[inline]
    fn flag(&self) -> Result<Option<bool>, Error> {
        match self {
            Self::Null => Ok(None),
            Self::Bool(b) => Ok(Some(*b)),
            Self::Int(0) => Ok(Some(false)),
            Self::Int(1) => Ok(Some(true)),
            Self::Text(t) => match t.as_str() {
                "" => Ok(None),
                "T" | "true" | "True" | "1" => Ok(Some(true)),
                "F" | "false" | "False" | "0" => Ok(Some(false)),
                other => Err(Error::Flag(abbreviate(other))),
            },
            other => Err(Error::Flag(kind(other).into())),
        }
    }

    #[inline]
    fn port(&self) -> Result<Option<u16>, Error> {
        let Some(n) = self.count()? else { return Ok(None) };
        u16::try_from(n).map(Some).map_err(|_| Error::Port(n.to_string()))
    }

    #[inline]
    fn host(&self) -> Option<Host> {
        let text = self.as_str()?;
        let general = || Some(text.trim()).filter(|t| !matches!(*t, "" | "-")).map(Host::parse);
        parse_ipv4(text).map(|address| Host::Ip(address.into())).or_else(general)
    }

    #[inline]
    fn time(&self, offset_seconds: i32) -> Result<Timestamp, Error> {
        let time = match self {
            Self::Int(n) => crate::time::epoch_int(*n),
            Self::Float(n) => crate::time::epoch(*n),
            Self::Text(t) => crate::time::any(t.trim(), offset_seconds),
            _ => None,
        };
        time.ok_or_else(|| Error::Time(self.text().map_or_else(String::new, |t| abbreviate(&t))))
    }
}

/// Sorts the members of nested objects by name and keeps the last duplicate, so that equal records
/// give equal values. Non-finite numbers become text.
#[inline(always)]
pub(crate) fn canonicalize(value: &mut Value) {
    match value {
        Value::Float(n) if !n.is_finite() => *value = Value::Text(format_float(*n).into()),
        Value::List(items) => canonicalize_items(items),
        Value::Map(members) => canonicalize_members(members),
        _ => {}
    }
}

#[inline(never)]
fn canonicalize_items(items: &mut [Value]) {
    items.iter_mut().for_each(canonicalize);
}

#[inline(never)]
fn canonicalize_members(members: &mut Vec<(Text, Value)>) {
    members.iter_mut().for_each(|(_, value)| canonicalize(value));
    if !members.is_sorted_by(|a, b| a.0.as_str() < b.0.as_str()) {
        members.reverse();
        members.sort_by(|a, b| a.0.as_str().cmp(&b.0));
        members.dedup_by(|later, retained| later.0 == retained.0);
    }
}

fn kind(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "a boolean",
        Value::Int(_) | Value::Float(_) => "a number",
        Value::Text(_) => "a string",
        Value::List(_) => "an array",
        Value::Map(_) => "an object",
    }
}
