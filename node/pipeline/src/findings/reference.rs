//! Parses references to findings.

use domain::FindingId;
use serde_json::Value;

/// The shortest ID prefix. Shorter ones match too many findings.
const MIN_PREFIX_DIGITS: usize = 6;

const MAX_JSON_BYTES: usize = 1 << 20;

/// A failure to parse a finding reference.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(
        "invalid finding ID {0:?}: give at least {MIN_PREFIX_DIGITS} of the ID's 32 hex digits, or \
         the finding as JSON"
    )]
    NotAnId(String),
    #[error("the JSON has no finding_info.uid of 32 hex digits")]
    NoUid,
    #[error("invalid JSON: {0}")]
    Json(#[from] serde_json::Error),
    #[error("the input is too large for a finding ({0} bytes)")]
    TooLong(usize),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FindingRef {
    Id(FindingId),
    /// At least six leading hex digits of the ID, in lower case.
    Prefix(String),
}

impl FindingRef {
    pub fn matches(&self, id: FindingId) -> bool {
        match self {
            Self::Id(own) => *own == id,
            Self::Prefix(prefix) => id.to_string().starts_with(prefix.as_str()),
        }
    }
}

/// Parses an ID (32 hex digits), a prefix of at least six digits, or a finding's JSON line. The
/// `f-` that reports put before IDs is accepted.
pub fn parse_finding_id(text: &str) -> Result<FindingRef, Error> {
    let text = text.trim();
    if text.starts_with('{') {
        return parse_json(text);
    }
    let digits = text.strip_prefix("f-").unwrap_or(text);
    parse_hex(digits).ok_or_else(|| Error::NotAnId(text.chars().take(80).collect()))
}

fn parse_json(text: &str) -> Result<FindingRef, Error> {
    if text.len() > MAX_JSON_BYTES {
        return Err(Error::TooLong(text.len()));
    }

    let value: Value = serde_json::from_str(text)?;
    let uid = value.pointer("/finding_info/uid").and_then(Value::as_str).ok_or(Error::NoUid)?;
    match parse_hex(uid) {
        Some(id @ FindingRef::Id(_)) => Ok(id),
        _ => Err(Error::NoUid),
    }
}

fn parse_hex(digits: &str) -> Option<FindingRef> {
    let is_hex = digits.bytes().all(|b| b.is_ascii_hexdigit());
    match digits.len() {
        32 if is_hex => digits.parse().ok().map(FindingRef::Id),
        MIN_PREFIX_DIGITS..32 if is_hex => Some(FindingRef::Prefix(digits.to_ascii_lowercase())),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_id_prefix_and_json() {
        let id = FindingId(0x00ab_cdef_0123_4567_89ab_cdef_0123_4567);
        let whole = id.to_string();
        assert_eq!(parse_finding_id(&whole).unwrap(), FindingRef::Id(id));
        assert!(parse_finding_id("00ABCDEF").unwrap().matches(id));
        assert!(parse_finding_id("f-00abcdef0123").unwrap().matches(id));
        assert!(!parse_finding_id("10abcdef").unwrap().matches(id));
        let json = format!("{{\"finding_info\":{{\"uid\":\"{whole}\"}}}}\n");
        assert_eq!(parse_finding_id(&json).unwrap(), FindingRef::Id(id));
    }

    #[test]
    fn invalid_reference_is_rejected() {
        for bad in ["", "12345", "xyzxyzxyz", "+12345", &"a".repeat(33), "00abcdeg"] {
            assert!(matches!(parse_finding_id(bad), Err(Error::NotAnId(_))), "{bad}");
        }
        assert!(matches!(parse_finding_id("{}"), Err(Error::NoUid)));
        assert!(matches!(
            parse_finding_id("{\"finding_info\":{\"uid\":\"abcdef\"}}"),
            Err(Error::NoUid)
        ));
        assert!(matches!(parse_finding_id("{oops"), Err(Error::Json(_))));
        let long = format!("{{\"a\":\"{}\"}}", "x".repeat(MAX_JSON_BYTES));
        assert!(matches!(parse_finding_id(&long), Err(Error::TooLong(_))));
    }
}
