//! The names of fields in a query.

use super::parser::{Result, invalid};
use rules::{Field, LOG_HOST, TypedField};

pub(super) const HOST: &str = "host";

/// The fields in which [`HOST`] looks for an address or a network. They select its traffic, and not
/// everything that a firewall at that address has logged.
pub(super) const ENDPOINTS: [&str; 2] = ["src_ip", "dst_ip"];

/// Names that a query expands to fields of rules. A term matches if any of the fields does. In a
/// query, `host` means either endpoint or the machine that logged the event, so the host of an HTTP
/// request, which rules call `host`, is `http_host`.
const SHORTHANDS: [(&str, &[&str]); 5] = [
    (HOST, &["src_ip", "dst_ip", LOG_HOST]),
    ("port", &["src_port", "dst_port"]),
    ("domain", &["query", "server_name", "http.hostname"]),
    ("account", &["user"]),
    ("http_host", &["http.hostname"]),
];

/// The fields of Windows and cloud logs that analysts use most, apart from those of accounts, files
/// and addresses.
const COMMON_FIELDS: [&str; 11] = [
    "EventID",
    "EventCode",
    "Channel",
    "Computer",
    "CommandLine",
    "ParentCommandLine",
    "ScriptBlockText",
    "LogonType",
    "TargetObject",
    "eventName",
    "eventSource",
];

/// The fields of those logs that hold one address.
const ADDRESS_FIELDS: [&str; 6] =
    ["SourceIp", "DestinationIp", "IpAddress", "DestAddress", "ClientIP", "sourceIPAddress"];

pub(super) fn expand_shorthand(name: &str) -> Option<&'static [&'static str]> {
    SHORTHANDS.iter().find(|(shorthand, _)| *shorthand == name).map(|(_, fields)| *fields)
}

/// Returns whether Watchfire defines a name, such as `src_ip` or a shorthand. Any other name refers
/// to a field of the log's own records.
pub(super) fn is_built_in(name: &str) -> bool {
    Field::parse(name) != Field::Untyped || expand_shorthand(name).is_some()
}

/// Returns whether `name` before an operator is surely a field, and not an option in a command
/// line, as in `-p:80`.
pub(super) fn is_well_known(name: &str) -> bool {
    (is_built_in(name) && name.len() > 2)
        || COMMON_FIELDS.contains(&name)
        || is_account_field(name)
        || is_file_field(name)
        || is_address_field(name)
}

pub(super) fn is_account_field(name: &str) -> bool {
    name == "account"
        || name.ends_with("User")
        || name.ends_with("UserName")
        || Field::parse(name) == Field::Typed(TypedField::User)
}

/// Returns whether a field holds the path of a file, and never that of a directory.
pub(super) fn is_file_field(name: &str) -> bool {
    name.ends_with("Image")
        || name.ends_with("ProcessName")
        || matches!(name, "ImageLoaded" | "TargetFilename")
}

pub(super) fn is_address_field(name: &str) -> bool {
    use TypedField::{DstHost, SrcHost};
    let is_endpoint = matches!(
        Field::parse(name),
        Field::Typed(SrcHost | DstHost) | Field::RawFirst(SrcHost | DstHost)
    );
    is_endpoint || name == HOST || ADDRESS_FIELDS.contains(&name)
}

/// Returns whether `name`, taken from the list of an event's fields, selects that same field in a
/// query. A record's own `host` or `port` does not, because the shorthand takes precedence.
pub fn is_plain_field(name: &str) -> bool {
    // The list has the HTTP host under this shorthand, which expands to exactly that field.
    name == "http_host" || (expand_shorthand(name).is_none() && check_field(name).is_ok())
}

/// Returns whether `name` has the syntax of a field, such as `EventID`, `@timestamp` or
/// `id.orig_h`.
pub(super) fn is_field_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_alphabetic() || matches!(c, '_' | '@'))
        && leading_name(name) == name
}

/// Returns the start of `text` that has only the characters of a field's name.
pub(super) fn leading_name(text: &str) -> &str {
    let is_end = |c: char| !c.is_alphanumeric() && !matches!(c, '_' | '@' | '.' | '-');
    text.split(is_end).next().unwrap_or_default()
}

/// Checks that a search can evaluate the field `name`.
pub(super) fn check_field(name: &str) -> Result<()> {
    // These fields count the recent activity of a host or account. A search looks at each event
    // alone, whereas a backtest replays them in order.
    if name.starts_with("window.") {
        return invalid(format!(
            "`{name}` depends on other events; use `watchfire rules backtest`"
        ));
    }
    if is_field_name(name) { Ok(()) } else { invalid(format!("invalid field name {name:?}")) }
}

/// Returns the field that `name` means in a command such as `sort` or `table`. A column shows one
/// field, so `host` is the machine that logged the event, and any other shorthand for several
/// fields is an error.
pub(super) fn resolve(name: &str) -> Result<String> {
    match expand_shorthand(name) {
        _ if name == HOST => Ok(LOG_HOST.to_owned()),
        None => check_field(name).map(|()| name.to_owned()),
        Some([field]) => Ok((*field).to_owned()),
        Some(all) => {
            invalid(format!("`{name}` stands for several fields; use one of {}", all.join(", ")))
        }
    }
}
