//! An event as a search presents it: with a summary, and with its fields by name.
//!
//! The *key* fields are those with their own column in the archive. `logged` returns the untyped
//! fields of the record itself, and `added` those from context tables. An `EventView` reads fields
//! as rules do, here without the values of any window.

use crate::row::{KEYS, StoredRow, field_text};
use crate::time::format_time;
use detection::summary::{abbreviate, is_described, summarize};
use domain::Event;
use domain::context::{added, logged};
use domain::event::Value;
use rules::{EventValue, EventView, Field, TypedField, WindowValues};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// The length of a summary that quotes its record.
const MAX_QUOTED_CHARS: usize = 300;
const MAX_QUOTED_VALUE_CHARS: usize = 80;

const WINDOWS_SYSTEM_ELEMENTS: [&str; 13] = [
    "Channel",
    "Computer",
    "Correlation",
    "EventID",
    "EventRecordID",
    "Execution",
    "Keywords",
    "Level",
    "Opcode",
    "Provider",
    "Security",
    "Task",
    "Version",
];

/// Each nested field repeats the names of its parents, so their number and length need a limit.
pub(crate) const MAX_FIELDS: usize = 1_000;
pub(crate) const MAX_NAME_BYTES: usize = 256;

/// The typed fields that only restate another.
pub(crate) const REDUNDANT_FIELDS: [TypedField; 6] = [
    TypedField::ClassUid,
    TypedField::Time,
    TypedField::UriStem,
    TypedField::UriQuery,
    TypedField::SrcInternal,
    TypedField::DstInternal,
];

type Fields = BTreeMap<String, Vec<String>>;

/// A matching event.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct FoundEvent {
    pub time: String,
    pub site: String,
    pub source: String,
    pub offset: u64,
    /// The key fields that the event has.
    pub fields: BTreeMap<String, String>,
    pub raw: String,
    /// A one-line summary. It is empty in the examples of a backtest.
    #[serde(default, with = "crate::json_only")]
    pub summary: String,
    /// The values of up to 1,000 fields, if the request asked for them.
    #[serde(default, with = "crate::json_only")]
    pub all_fields: BTreeMap<String, Vec<String>>,
}

impl FoundEvent {
    /// `event` is the event that was restored from `row`.
    pub(crate) fn new(row: StoredRow, event: &Event) -> Self {
        let windows = WindowValues::default();
        let view = EventView::new(event, &windows, row.raw.as_bytes());
        let keys = KEYS.iter().map(|key| (key.column.to_owned(), field_text(&view, key.field)));

        Self {
            fields: keys.filter(|(_, value)| !value.is_empty()).collect(),
            summary: summary(&view),
            all_fields: Fields::new(),
            time: format_time(row.time),
            site: row.site.into(),
            source: row.source.into(),
            offset: row.offset,
            raw: row.raw,
        }
    }

    /// Returns the summary, or the record if it has none.
    pub fn headline(&self) -> &str {
        if self.summary.is_empty() { &self.raw } else { &self.summary }
    }
}

/// Summarizes an event. If its meaning is unknown, the summary quotes its data or its record.
pub(crate) fn summary(view: &EventView<'_>) -> String {
    let event = view.event();
    let mut line = summarize(event);
    if is_described(event) {
        return line;
    }
    if event.origin.product != "windows" {
        return abbreviate(view.raw_text(), MAX_QUOTED_CHARS);
    }

    for (name, value) in logged(event).iter().filter(|(name, _)| is_windows_data(name)) {
        let mut parts = Fields::new();
        flatten(name, value, &mut parts);
        let texts: Vec<String> = parts.into_values().flatten().collect();

        let text = abbreviate(&texts.join(" "), MAX_QUOTED_VALUE_CHARS);
        if !text.is_empty() && text != "-" {
            line += &format!(", {name} {text}");
        }
    }
    abbreviate(&line, MAX_QUOTED_CHARS)
}

/// Returns whether a field is neither from the `System` element nor an opaque identifier.
fn is_windows_data(name: &str) -> bool {
    // An attribute of an element is named like `Provider_Name`.
    let element = name.split('_').next().unwrap_or(name);
    !WINDOWS_SYSTEM_ELEMENTS.contains(&element)
        && !["Binary", "Guid", "LogonId", "Sid"].iter().any(|suffix| name.ends_with(suffix))
}

/// Returns an event's fields under the names that a query uses. A list has several values.
pub(crate) fn all_fields(event: &Event) -> Fields {
    let mut fields = Fields::new();
    for (name, value) in added(event) {
        fields.insert(name.into(), vec![value.into()]);
    }
    for (name, value) in logged(event) {
        // Queries and rules name Windows fields without their spaces.
        if event.origin.product == "windows" {
            flatten(&name.replace(' ', ""), value, &mut fields);
        } else {
            flatten(name, value, &mut fields);
        }
    }

    // A view falls back to an untyped field of the same name. A copy without untyped fields shows
    // which typed fields the event really has.
    let typed_part = Event { extra: Vec::new(), ..event.clone() };
    let windows = WindowValues::default();
    let typed_view = EventView::new(&typed_part, &windows, &[]);
    let has_typed = |field| typed_view.value(Field::Typed(field), "").is_some();

    // In a query, a name such as `timestamp` means the typed field and not the record's own.
    fields.retain(|name, _| !matches!(Field::parse(name), Field::Typed(field) if has_typed(field)));

    let view = EventView::new(event, &windows, &[]);
    for &(field, name) in TypedField::CANONICAL {
        if !has_typed(field) || REDUNDANT_FIELDS.contains(&field) {
            continue;
        }
        let values = match view.value(Field::parse(name), name) {
            None => continue,
            Some(EventValue::Array(values)) => values,
            Some(value) => vec![value],
        };
        let texts = values.iter().filter_map(|value| Some(value.as_str()?.into_owned()));
        // Rules call this field `host`, which in a query is a shorthand for others.
        let name = if field == TypedField::HttpHost { "http_host" } else { name };
        fields.insert(name.to_owned(), texts.collect());
    }

    fields.retain(|_, values| {
        values.retain(|value| !value.is_empty());
        !values.is_empty()
    });
    fields
}

/// Adds a value to `fields`, with dotted names for the members of a map.
fn flatten(name: &str, value: &Value, fields: &mut Fields) {
    if name.len() > MAX_NAME_BYTES || fields.len() >= MAX_FIELDS {
        return;
    }

    let mut add = |text: String| fields.entry(name.to_owned()).or_default().push(text);
    match value {
        Value::Null => {}
        Value::Bool(flag) => add(flag.to_string()),
        Value::Int(number) => add(number.to_string()),
        Value::Float(number) => add(number.to_string()),
        Value::Text(text) => add(text.to_string()),
        Value::List(items) => {
            for item in items {
                flatten(name, item, fields);
            }
        }
        Value::Map(members) => {
            for (key, member) in members {
                flatten(&format!("{name}.{key}"), member, fields);
            }
        }
    }
}
