//! The names of fields in a query.

use super::parser::{Result, invalid};
use detection::rules::Field;

/// Names that stand for any of several fields. In a rule, `host` is the host of an HTTP request.
const SHORTHANDS: [(&str, &[&str]); 5] = [
    ("host", &["src_ip", "dst_ip"]),
    ("port", &["src_port", "dst_port"]),
    ("domain", &["query", "server_name", "http.hostname"]),
    ("account", &["user"]),
    ("http_host", &["http.hostname"]),
];

pub(super) fn expand_shorthand(name: &str) -> Option<&'static [&'static str]> {
    SHORTHANDS.iter().find(|(shorthand, _)| *shorthand == name).map(|(_, fields)| *fields)
}

/// Returns whether a name means the same in every log.
pub(super) fn is_built_in(name: &str) -> bool {
    Field::parse(name) != Field::Untyped || expand_shorthand(name).is_some()
}

/// Returns whether a query can refer to an event's field by this name.
pub fn is_plain_field(name: &str) -> bool {
    name == "http_host" || (expand_shorthand(name).is_none() && check_field(name).is_ok())
}

pub(super) fn is_field_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_alphabetic() || matches!(c, '_' | '@'))
        && name.chars().all(|c| c.is_alphanumeric() || matches!(c, '_' | '@' | '.' | '-'))
}

pub(super) fn check_field(name: &str) -> Result<()> {
    if name.starts_with("window.") {
        return invalid(format!(
            "`{name}` depends on other events; use `watchfire rules backtest`"
        ));
    }
    if is_field_name(name) { Ok(()) } else { invalid(format!("invalid field name {name:?}")) }
}

/// Returns the one field that a command means by `name`.
pub(super) fn resolve(name: &str) -> Result<String> {
    match expand_shorthand(name) {
        None => check_field(name).map(|()| name.to_owned()),
        Some([field]) => Ok((*field).to_owned()),
        Some(all) => {
            invalid(format!("`{name}` stands for several fields; use one of {}", all.join(", ")))
        }
    }
}
