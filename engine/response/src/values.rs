//! Playbook variables: their 15 types, scoping, and substitution into commands.
//!
//! A value is always data and never becomes command syntax. It is escaped for its context, or
//! rejected if no escaping is safe.

mod escape;
mod plain;
mod shell;
mod substitution;

pub(crate) use escape::percent_encode;
pub use substitution::{command, shell_text_variables, target, texts};

use crate::document::{Variable, Variables};
use std::net::{Ipv4Addr, Ipv6Addr};
use std::str::FromStr;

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
    #[error("variable {variable} has the unknown type {kind}")]
    UnknownType { variable: String, kind: String },
    #[error("the value of {variable} is not a valid {kind}")]
    TypeMismatch { variable: String, kind: String },
    #[error("the value of {0} is longer than {MAX_VALUE_BYTES} bytes")]
    TooLong(String),
    #[error("the value of {variable} is unsafe in this command: {reason}")]
    Unsafe { variable: String, reason: &'static str },
    #[error("{0} is not valid base64")]
    Base64(&'static str),
}

/// Checks that `text` is a value of the type `kind`, for the variable `name`.
pub fn validate(name: &str, kind: &str, text: &str) -> Result<(), Error> {
    let is_valid = match kind {
        "string" => true,
        "bool" => matches!(text.to_ascii_lowercase().as_str(), "true" | "false"),
        "integer" => text.parse::<i32>().is_ok(),
        "long" => text.parse::<i64>().is_ok(),
        "float" => text.parse::<f64>().is_ok_and(f64::is_finite),
        "dictionary" => {
            serde_json::from_str::<serde_json::Value>(text).is_ok_and(|value| value.is_object())
        }
        "hexstring" | "hash" => is_hex(text),
        "md5-hash" => is_hex(text) && text.len() == 32,
        "sha256-hash" => is_hex(text) && text.len() == 64,
        "ipv4-addr" => is_address_or_network::<Ipv4Addr>(text, 32),
        "ipv6-addr" => is_address_or_network::<Ipv6Addr>(text, 128),
        "mac-addr" => has_hex_groups(text, &[':', '-'], &[2; 6]),
        "uuid" => has_hex_groups(text, &['-'], &[8, 4, 4, 4, 12]),
        "uri" => is_uri(text),
        _ => return Err(Error::UnknownType { variable: name.into(), kind: kind.into() }),
    };

    if text.len() > MAX_VALUE_BYTES {
        return Err(Error::TooLong(name.into()));
    }
    if !is_valid {
        return Err(Error::TypeMismatch { variable: name.into(), kind: kind.into() });
    }
    Ok(())
}

fn is_hex(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Returns whether `text` consists of groups of hex digits with exactly these `sizes`.
fn has_hex_groups(text: &str, separators: &[char], sizes: &[usize]) -> bool {
    let groups: Vec<&str> = text.split(separators).collect();
    groups.len() == sizes.len()
        && groups.iter().zip(sizes).all(|(group, size)| group.len() == *size && is_hex(group))
}

fn is_address_or_network<Address: FromStr>(text: &str, max_prefix: u8) -> bool {
    let Some((address, prefix)) = text.split_once('/') else {
        return text.parse::<Address>().is_ok();
    };
    address.parse::<Address>().is_ok() && prefix.parse::<u8>().is_ok_and(|bits| bits <= max_prefix)
}

fn is_uri(text: &str) -> bool {
    let scheme = text.split_once(':').map_or("", |(scheme, _)| scheme);
    !scheme.is_empty()
        && scheme.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+-.".contains(&byte))
        && !text.contains(|c: char| c.is_whitespace() || c.is_control())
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
    let mut literal_start = 0;
    for (name_end, _) in text.match_indices(VALUE_SUFFIX) {
        let Some(name) = trailing_name(&text[literal_start..name_end]) else { continue };
        let name_start = name_end - name.len();
        if name_start > literal_start {
            segments.push(Segment::Text(&text[literal_start..name_start]));
        }
        segments.push(Segment::Value(name));
        literal_start = name_end + VALUE_SUFFIX.len();
    }

    if literal_start < text.len() {
        segments.push(Segment::Text(&text[literal_start..]));
    }
    segments
}

/// Returns the variable name, such as `__address__`, with which `text` ends.
fn trailing_name(text: &str) -> Option<&str> {
    let is_name_char = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
    let word = text.rsplit(|c| !is_name_char(c)).next()?;
    let name = &word[word.find("__")?..];
    (name.len() > "____".len() && name.ends_with("__")).then_some(name)
}

/// Returns the names of the variables that a template refers to.
pub fn names(text: &str) -> impl Iterator<Item = &str> {
    segments(text).into_iter().filter_map(|segment| match segment {
        Segment::Value(name) => Some(name),
        Segment::Text(_) => None,
    })
}

#[cfg(test)]
mod tests;
