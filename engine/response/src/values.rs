//! Playbook variables: their 15 types, scoping, and substitution into commands.
//!
//! A value is always data and never becomes command syntax. It is escaped for its context, or
//! rejected if no escaping is safe.

mod escape;
mod shell;
mod substitution;

pub use substitution::{command, target, texts};

use crate::document::{Variable, Variables};
use std::net::{Ipv4Addr, Ipv6Addr};

/// Maximum size of a value. It fits a typical API response while limiting the size of a run, which
/// is persisted after each step.
pub const MAX_VALUE_BYTES: usize = 64 << 10;

pub const VARIABLE_TYPES: [&str; 15] = [
    "bool",
    "dictionary",
    "float",
    "hexstring",
    "integer",
    "ipv4-addr",
    "ipv6-addr",
    "long",
    "mac-addr",
    "hash",
    "md5-hash",
    "sha256-hash",
    "string",
    "uri",
    "uuid",
];

/// The reason that a value cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("variable {0} is not declared in this step or its playbook")]
    Undeclared(String),
    #[error("variable {0} has no value yet")]
    Unset(String),
    #[error("variable {0} has the unknown type {1}")]
    UnknownType(String, String),
    #[error("the value of {0} is not a valid {1}")]
    TypeMismatch(String, String),
    #[error("the value of {0} is longer than {MAX_VALUE_BYTES} bytes")]
    TooLong(String),
    #[error("the value of {0} is unsafe in this command: {1}")]
    Unsafe(String, &'static str),
    #[error("{0} is not valid base64")]
    Base64(&'static str),
}

pub fn validate(name: &str, kind: &str, text: &str) -> Result<(), Error> {
    let hex = |digits: usize| {
        let all = text.bytes().all(|b| b.is_ascii_hexdigit());
        all && (digits == 0 || text.len() == digits) && !text.is_empty()
    };
    let network = |bits: u8, address: fn(&str) -> bool| match text.split_once('/') {
        Some((start, size)) => address(start) && size.parse::<u8>().is_ok_and(|size| size <= bits),
        None => address(text),
    };
    let groups = |separators: &[char], sizes: &[usize]| {
        let parts: Vec<&str> = text.split(separators).collect();
        let right = |(part, size): (&&str, &usize)| {
            part.len() == *size && part.bytes().all(|b| b.is_ascii_hexdigit())
        };
        parts.len() == sizes.len() && parts.iter().zip(sizes).all(right)
    };
    let is_valid = match kind {
        "string" => true,
        "bool" => matches!(text.to_ascii_lowercase().as_str(), "true" | "false"),
        "integer" => text.parse::<i32>().is_ok(),
        "long" => text.parse::<i64>().is_ok(),
        "float" => text.parse::<f64>().is_ok_and(f64::is_finite),
        "dictionary" => {
            serde_json::from_str::<serde_json::Value>(text).is_ok_and(|v| v.is_object())
        }
        "hexstring" | "hash" => hex(0),
        "md5-hash" => hex(32),
        "sha256-hash" => hex(64),
        "ipv4-addr" => network(32, |a| a.parse::<Ipv4Addr>().is_ok()),
        "ipv6-addr" => network(128, |a| a.parse::<Ipv6Addr>().is_ok()),
        "mac-addr" => groups(&[':', '-'], &[2; 6]),
        "uuid" => groups(&['-'], &[8, 4, 4, 4, 12]),
        "uri" => {
            let scheme = text.split_once(':').map_or("", |(scheme, _)| scheme);
            let letters = scheme.bytes().all(|b| b.is_ascii_alphanumeric() || b"+-.".contains(&b));
            letters
                && !scheme.is_empty()
                && !text.contains(|c: char| c.is_whitespace() || c.is_control())
        }
        _ => return Err(Error::UnknownType(name.into(), kind.into())),
    };
    match is_valid {
        _ if text.len() > MAX_VALUE_BYTES => Err(Error::TooLong(name.into())),
        true => Ok(()),
        false => Err(Error::TypeMismatch(name.into(), kind.into())),
    }
}

/// The variables visible to a step, innermost scope first.
#[derive(Clone, Debug, Default)]
pub struct VariableScope<'a>(pub Vec<&'a Variables>);

impl<'a> VariableScope<'a> {
    pub fn get(&self, name: &str) -> Option<&'a Variable> {
        self.0.iter().find_map(|variables| variables.get(name))
    }

    fn require(&self, name: &str) -> Result<(&'a Variable, &'a str), Error> {
        let variable = self.get(name).ok_or_else(|| Error::Undeclared(name.into()))?;
        let value = variable.value.as_deref().ok_or_else(|| Error::Unset(name.into()))?;
        Ok((variable, value))
    }
}

/// A segment of a template string.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Segment<'a> {
    Text(&'a str),
    /// A reference to the named variable.
    Value(&'a str),
}

/// The suffix that turns a variable name into a reference.
const VALUE_SUFFIX: &str = ":value";

/// Splits a template into literal text and `__name__:value` references.
pub fn segments(text: &str) -> Vec<Segment<'_>> {
    let mut segments = Vec::new();
    let (mut from, mut at) = (0, 0);
    while let Some(found) = text[at..].find(VALUE_SUFFIX) {
        let end = at + found;
        let letter = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
        let start = text[from..end].rfind(|c| !letter(c)).map_or(from, |last| {
            from + last + text[from + last..].chars().next().map_or(1, char::len_utf8)
        });
        let name = text[start..end].find("__").map(|first| start + first);
        at = end + VALUE_SUFFIX.len();
        if let Some(start) = name.filter(|s| end - s > 4 && text[*s..end].ends_with("__")) {
            if start > from {
                segments.push(Segment::Text(&text[from..start]));
            }
            segments.push(Segment::Value(&text[start..end]));
            from = at;
        }
    }
    if from < text.len() {
        segments.push(Segment::Text(&text[from..]));
    }
    segments
}

pub fn names(text: &str) -> impl Iterator<Item = &str> {
    segments(text).into_iter().filter_map(|segment| match segment {
        Segment::Value(name) => Some(name),
        Segment::Text(_) => None,
    })
}

#[cfg(test)]
mod tests;
