//! Splits the raw record of a stored example into named fields.
//!
//! The record is tried as a row of Zeek's tab-separated logs, then as JSON, and then with the log
//! parsers.

use domain::{Event, EventClass, Example, event};
use pipeline::stored_record::{complete_json, decode};
use serde_json::Value;

/// A record's fields as names and values, which are untrusted text.
pub type RecordFields = Vec<(String, String)>;

/// The columns with which Zeek's logs of connections and protocols begin.
const ZEEK_ID: &str = "ts uid id.orig_h id.orig_p id.resp_h id.resp_p";

/// Each layout's class, its key column, and the columns that follow [`ZEEK_ID`], as far as Zeek's
/// releases agree. An example is stored without its log's header, so a layout is a guess. It is
/// accepted if the cell at its key column also occurs in the example's summary.
const ZEEK_LAYOUTS: [(EventClass, &str, &str); 6] = [
    (
        EventClass::Flow,
        "conn_state",
        "proto service duration orig_bytes resp_bytes conn_state local_orig local_resp \
         missed_bytes history orig_pkts orig_ip_bytes resp_pkts resp_ip_bytes tunnel_parents",
    ),
    (
        EventClass::Dns,
        "query",
        "proto trans_id rtt query qclass qclass_name qtype qtype_name rcode rcode_name AA TC RD RA \
         Z answers TTLs rejected",
    ),
    (
        EventClass::Http,
        "uri",
        "trans_depth method host uri referrer version user_agent origin request_body_len \
         response_body_len status_code status_msg info_code info_msg tags username password \
         proxied orig_fuids orig_filenames orig_mime_types resp_fuids resp_filenames \
         resp_mime_types",
    ),
    (EventClass::Http, "uri", "trans_depth method host uri referrer"),
    (EventClass::Tls, "server_name", "version cipher curve server_name"),
    (
        EventClass::Authentication,
        "uid",
        "version auth_success auth_attempts direction client server cipher_alg mac_alg \
         compression_alg kex_alg host_key_alg host_key",
    ),
];

/// Returns the fields that have a value. There are none if the record cannot be read alone, such
/// as a row of a CSV file.
pub fn record_fields(example: &Example) -> RecordFields {
    let mut fields = RecordFields::new();
    if let Some(row) = zeek_fields(example) {
        fields = row;
    } else if let Some(object) = json_object(&example.raw) {
        flatten("", &object, &mut fields);
    } else if let Some(event) = decode(&example.raw) {
        add_event(&event, &mut fields);
    }
    // `-` and `(empty)` are Zeek's markers for unset and empty fields.
    fields.retain(|(_, value)| !matches!(value.as_str(), "" | "-" | "(empty)"));
    fields
}

/// The rule of an intrusion detection system (IDS) that raised an alert.
pub struct AlertSignature<'a> {
    pub name: &'a str,
    pub id: &'a str,
}

/// Returns the name and number of the signature, if the fields are those of an IDS alert.
pub fn record_signature(fields: &RecordFields) -> Option<AlertSignature<'_>> {
    let get = |name: &str| {
        fields.iter().find(|(field, _)| field.ends_with(name)).map(|(_, value)| value.as_str())
    };
    Some(AlertSignature { name: get("alert.signature")?, id: get("alert.signature_id")? })
}

/// Names the cells of a Zeek TSV row by the first layout that fits, and numbers the rest.
fn zeek_fields(example: &Example) -> Option<RecordFields> {
    let cells: Vec<&str> = example.raw.split('\t').collect();
    // The columns `id.orig_h` and `id.resp_h` identify a row of Zeek.
    let is_address = |column: usize| {
        cells.get(column).is_some_and(|cell| cell.parse::<std::net::IpAddr>().is_ok())
    };
    if !is_address(2) || !is_address(4) {
        return None;
    }

    let layouts = ZEEK_LAYOUTS.iter().filter(|(class, ..)| *class == example.class);
    let mut fitting = layouts.filter_map(|(_, key, rest)| {
        let names: Vec<&str> = ZEEK_ID.split(' ').chain(rest.split(' ')).collect();
        let value = cells.get(names.iter().position(|name| name == key)?)?;
        // The key `uid` marks the SSH layout. Its summary has no column to check, but its class has
        // no other layout either.
        let is_confirmed = *key == "uid" || example.summary.contains(value);
        (is_confirmed && names.len() <= cells.len()).then_some(names)
    });
    let names = fitting.next().unwrap_or_else(|| ZEEK_ID.split(' ').collect());

    let name = |index: usize| {
        names.get(index).map_or(format!("column {}", index + 1), |name| (*name).into())
    };
    Some(cells.iter().enumerate().map(|(index, cell)| (name(index), (*cell).to_owned())).collect())
}

/// Parses a JSON object. A long record is stored truncated, and yields its complete members.
fn json_object(raw: &str) -> Option<Value> {
    serde_json::from_str(&complete_json(raw)?).ok()
}

/// Adds the leaves of `value` under dotted names. The items of an array share one name.
fn flatten(path: &str, value: &Value, fields: &mut RecordFields) {
    match value {
        Value::Null => {}
        Value::Object(members) => {
            let dot = if path.is_empty() { "" } else { "." };
            for (name, member) in members {
                flatten(&format!("{path}{dot}{name}"), member, fields);
            }
        }
        Value::Array(items) => {
            for item in items {
                flatten(path, item, fields);
            }
        }
        Value::String(text) => fields.push((path.into(), text.clone())),
        other => fields.push((path.into(), other.to_string())),
    }
}

fn add_event(event: &Event, fields: &mut RecordFields) {
    let mut add = |name: &str, value: Option<String>| {
        if let Some(value) = value {
            fields.push((name.into(), value));
        }
    };

    add("log", Some(format!("{} {}", event.origin.product, event.origin.service)));
    for (name, side) in [("source", &event.src), ("destination", &event.dst)] {
        add(name, side.as_ref().map(|endpoint| endpoint.host.to_string()));
        add(
            &format!("{name} port"),
            side.as_ref().and_then(|endpoint| Some(endpoint.port?.to_string())),
        );
    }
    add("user", event.user.as_ref().map(ToString::to_string));

    // Another product's alert gets the names that `record_signature` looks for. Any other body
    // serializes as `{"Variant": {...}}`, of which only the inner fields are wanted.
    if let event::Body::Finding(alert) = &event.body {
        add("alert.signature", Some(alert.name.to_string()));
        add("alert.signature_id", alert.rule_id.as_ref().map(ToString::to_string));
    } else if let Ok(Value::Object(body)) = serde_json::to_value(&event.body) {
        for members in body.values() {
            flatten("", members, fields);
        }
    }

    for (name, value) in event.extra.iter() {
        add_extra(name, value, fields);
    }
}

fn add_extra(path: &str, value: &event::Value, fields: &mut RecordFields) {
    let text = match value {
        event::Value::Null => return,
        event::Value::List(items) => {
            for item in items.iter() {
                add_extra(path, item, fields);
            }
            return;
        }
        event::Value::Map(members) => {
            for (name, member) in members.iter() {
                add_extra(&format!("{path}.{name}"), member, fields);
            }
            return;
        }
        event::Value::Bool(value) => value.to_string(),
        event::Value::Int(value) => value.to_string(),
        event::Value::Float(value) => value.to_string(),
        event::Value::Text(value) => value.to_string(),
    };
    fields.push((path.into(), text));
}
