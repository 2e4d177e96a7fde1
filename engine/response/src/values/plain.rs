//! Tells *plain* values from other text.
//!
//! Quoting protects a value from one shell, but any program may evaluate its arguments again. A
//! plain value is an address, a number or a name that has no syntax of any language in it, so it
//! needs no protection. It can at most name something.

use super::validate;
use identity::PrincipalArn;

/// The variable types whose values are plain, whatever the type of the variable that holds them.
const PLAIN_TYPES: [&str; 2] = ["ipv4-addr", "ipv6-addr"];

pub fn is_plain(value: &str) -> bool {
    is_number(value)
        || is_name(value)
        || is_windows_account(value)
        || is_arn(value)
        || PLAIN_TYPES.iter().any(|kind| validate("", kind, value).is_ok())
}

pub fn is_number(value: &str) -> bool {
    validate("", "float", value).is_ok()
}

/// Returns whether `value` is a word like `ann.lee@corp.example`, and so no path, option or
/// assignment.
fn is_name(value: &str) -> bool {
    value.starts_with(|c: char| c.is_alphanumeric() || c == '_')
        && value.chars().all(|c| c.is_alphanumeric() || "._-@+:".contains(c))
}

/// Returns whether `value` has the form `CORP\ann`, `WS1$` or `CORP\WS1$`.
fn is_windows_account(value: &str) -> bool {
    let value = value.strip_suffix('$').unwrap_or(value);
    match value.split_once('\\') {
        Some((domain, name)) => is_name(domain) && is_name(name) && !continues_escape(name),
        None => is_name(value),
    }
}

/// Returns whether `printf` or `echo` would turn a backslash and the start of `name` into a
/// separator, or into a character of the writer's choice.
fn continues_escape(name: &str) -> bool {
    match name.as_bytes() {
        [b'n' | b't' | b'0'..=b'9', ..] => true,
        [b'x' | b'u' | b'U', digit, ..] => digit.is_ascii_hexdigit(),
        _ => false,
    }
}

fn is_arn(value: &str) -> bool {
    PrincipalArn::parse(value).is_some() && value.split('/').all(is_name)
}
