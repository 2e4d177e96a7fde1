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
            Self::Text(text) if text.is_empty() => None,
            Self::Text(text) => Some(Text::from(text.as_str())),
            Self::Int(number) => Some(Text::from(number.to_string())),
            Self::Float(number) => Some(Text::from(format_float(*number))),
            Self::Bool(flag) => Some(Text::from(if *flag { "true" } else { "false" })),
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
            Self::Int(number) => u64::try_from(*number).map(Some).map_err(|_| Error::NotFinite),
            Self::Float(number) => float_to_u64(*number).map(Some),
            Self::Text(text) if text.is_empty() => Ok(None),
            Self::Text(text) => match text.parse::<u64>() {
                Ok(number) => Ok(Some(number)),
                Err(_) => float_to_u64(parse_float(text)?).map(Some),
            },
            other => Err(Error::Number(kind(other).into())),
        }
    }

    #[inline]
    fn amount(&self) -> Result<Option<f64>, Error> {
        let number = match self {
            Self::Null => return Ok(None),
            Self::Int(number) => *number as f64,
            Self::Float(number) => *number,
            Self::Text(text) if text.is_empty() => return Ok(None),
            Self::Text(text) => parse_float(text)?,
            other => return Err(Error::Number(kind(other).into())),
        };
        if number.is_finite() && number >= 0.0 { Ok(Some(number)) } else { Err(Error::NotFinite) }
    }

    #[inline]
    fn flag(&self) -> Result<Option<bool>, Error> {
        match self {
            Self::Null => Ok(None),
            Self::Bool(flag) => Ok(Some(*flag)),
            Self::Int(0) => Ok(Some(false)),
            Self::Int(1) => Ok(Some(true)),
            Self::Text(text) => match text.as_str() {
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
        let Some(number) = self.count()? else { return Ok(None) };
        u16::try_from(number).map(Some).map_err(|_| Error::Port(number.to_string()))
    }

    #[inline]
    fn host(&self) -> Option<Host> {
        let text = self.as_str()?;
        if let Some(address) = parse_ipv4(text) {
            return Some(Host::Ip(address.into()));
        }
        match text.trim() {
            "" | "-" => None,
            name => Some(Host::parse(name)),
        }
    }

    #[inline]
    fn time(&self, offset_seconds: i32) -> Result<Timestamp, Error> {
        let time = match self {
            Self::Int(number) => crate::time::epoch_int(*number),
            Self::Float(number) => crate::time::epoch(*number),
            Self::Text(text) => crate::time::any(text.trim(), offset_seconds),
            _ => None,
        };
        time.ok_or_else(|| Error::Time(abbreviate(&self.text().unwrap_or_default())))
    }
}

fn parse_float(text: &str) -> Result<f64, Error> {
    text.parse().map_err(|_| Error::Number(abbreviate(text)))
}

/// Sorts the members of nested objects by name and keeps the last duplicate, so that equal records
/// give equal values. Non-finite numbers become text.
#[inline(always)]
pub(crate) fn canonicalize(value: &mut Value) {
    match value {
        Value::Float(number) if !number.is_finite() => {
            *value = Value::Text(format_float(*number).into())
        }
        Value::List(items) => canonicalize_items(items),
        Value::Map(members) => canonicalize_members(members),
        _ => {}
    }
}

#[inline(never)]
fn canonicalize_items(items: &mut [Value]) {
    for item in items {
        canonicalize(item);
    }
}

#[inline(never)]
fn canonicalize_members(members: &mut Vec<(Text, Value)>) {
    for (_, value) in members.iter_mut() {
        canonicalize(value);
    }
    if members.is_sorted_by(|(left, _), (right, _)| left.as_str() < right.as_str()) {
        return;
    }

    // The sort is stable, so reversing puts the last duplicate first, where it is retained.
    members.reverse();
    members.sort_by(|(left, _), (right, _)| left.as_str().cmp(right));
    members.dedup_by(|(later, _), (retained, _)| later == retained);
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
