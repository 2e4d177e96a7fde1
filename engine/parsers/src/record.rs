//! The event builder shared by all formats. Typed slots are filled one at a time, and the remaining
//! fields go to `extra`.
//!
//! The meaning of each field is up to the format, or to `zeek`.

use crate::error::Error;
use crate::json::Fields;
use crate::name_set::NameSet;
use crate::value::canonicalize;
use domain::event::{Body, Endpoint, Event, Origin, Position, RawRef, Value};
use domain::{Host, Text, Timestamp};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum size of a host, account or log name in a typed slot.
///
/// Real names are at most a quarter of this, and an attacker must not be able to fill state tables
/// with long ones. The raw record has the full name.
const MAX_NAME_BYTES: usize = 1_024;

/// The result of parsing one record.
#[derive(Debug)]
pub(crate) enum Parsed {
    /// An event and its number of typed fields.
    Event { event: Box<Event>, typed: u32 },
    /// A header, comment or blank line.
    Comment,
}

/// An event under construction.
#[derive(Debug)]
pub(crate) struct EventDraft {
    pub(crate) time: Option<Timestamp>,
    pub(crate) src_host: Option<Host>,
    pub(crate) src_port: Option<u16>,
    pub(crate) dst_host: Option<Host>,
    pub(crate) dst_port: Option<u16>,
    pub(crate) user: Option<Text>,
    pub(crate) uid: Option<Text>,
    pub(crate) label: Option<Text>,
    pub(crate) detailed_label: Option<Text>,
    pub(crate) body: Body,
    pub(crate) extra: Vec<(Text, Value)>,
    /// The number of fields mapped to a typed slot.
    pub(crate) typed: u32,
}

impl EventDraft {
    #[inline]
    pub(crate) fn new(body: Body) -> Self {
        Self {
            time: None,
            src_host: None,
            src_port: None,
            dst_host: None,
            dst_port: None,
            user: None,
            uid: None,
            label: None,
            detailed_label: None,
            body,
            extra: Vec::new(),
            typed: 0,
        }
    }

    /// Adds an untyped field. Nested objects are sorted, so that equal records give equal events.
    #[inline]
    pub(crate) fn add_extra(&mut self, name: &str, mut value: Value) {
        canonicalize(&mut value);
        self.extra.push((Text::from(name), value));
    }

    /// Adds untyped fields. If they are the first, the event takes over their list.
    pub(crate) fn add_extras(&mut self, mut fields: Fields) {
        for (_, value) in &mut fields {
            canonicalize(value);
        }

        if self.extra.is_empty() {
            fields.shrink_to_fit();
            self.extra = fields;
        } else {
            self.extra.reserve_exact(fields.len());
            self.extra.append(&mut fields);
        }
    }

    /// Adds those of `fields` whose name is not taken.
    pub(crate) fn add_missing_extras(&mut self, mut fields: Fields) {
        if self.extra.is_empty() {
            return self.add_extras(fields);
        }

        // `NameSet` is a Bloom filter, so a hit must be confirmed by comparing the names.
        let mut taken = NameSet::default();
        for (name, _) in &self.extra {
            taken.insert(name);
        }

        fields.retain(|(name, _)| {
            !taken.may_contain(name) || self.extra.iter().all(|(other, _)| other != name)
        });
        self.add_extras(fields);
    }

    /// Builds the event of a record of unknown schema, which is never an API call.
    pub(crate) fn finish_untyped(self, product: &str) -> Result<Parsed, Error> {
        let mut parsed = self.finish(product, "generic")?;
        if let Parsed::Event { event, .. } = &mut parsed {
            // A first field named `api.operation` would otherwise make it one.
            event.demote_api_call();
        }
        Ok(parsed)
    }

    /// Builds the event. For duplicate names in `extra`, the last value wins. A port without a host
    /// is moved to `extra`.
    pub(crate) fn finish(mut self, product: &str, service: &str) -> Result<Parsed, Error> {
        let time = self.time.ok_or(Error::NoTime)?;
        let src = endpoint(&mut self.extra, self.src_host, self.src_port, "src_port");
        let dst = endpoint(&mut self.extra, self.dst_host, self.dst_port, "dst_port");
        if self.extra.len() > 1 {
            dedup_fields(&mut self.extra);
        }

        let service = &service[..service.floor_char_boundary(MAX_NAME_BYTES)];
        let event = Box::new(Event {
            time,
            origin: Origin::new(product, service),
            src,
            dst,
            user: self.user.map(truncate_name),
            uid: self.uid.map(truncate_name),
            label: label(self.label, self.detailed_label).map(truncate_name),
            body: self.body,
            extra: self.extra,
            position: Position::default(),
            raw: RawRef::default(),
        });
        Ok(Parsed::Event { event, typed: self.typed })
    }
}

/// Combines a host and a port. A port without a host goes to `extra`, as `port_name`.
#[inline]
fn endpoint(
    extra: &mut Vec<(Text, Value)>,
    host: Option<Host>,
    port: Option<u16>,
    port_name: &str,
) -> Option<Endpoint> {
    match host {
        Some(Host::Name(name)) => Some(Endpoint { host: Host::Name(truncate_name(name)), port }),
        Some(host) => Some(Endpoint { host, port }),
        None => {
            if let Some(port) = port {
                extra.push((Text::from(port_name), Value::Int(i64::from(port))));
            }
            None
        }
    }
}

#[inline]
fn truncate_name(mut name: Text) -> Text {
    if name.len() > MAX_NAME_BYTES {
        name.truncate(name.floor_char_boundary(MAX_NAME_BYTES));
    }
    name
}

/// Combines the ground truth into `label/detail`, or returns the part that is present.
#[inline]
fn label(label: Option<Text>, detailed: Option<Text>) -> Option<Text> {
    let is_present = |text: &Text| !matches!(text.as_str(), "" | "-" | "(empty)");
    match (label.filter(is_present), detailed.filter(is_present)) {
        (Some(label), Some(detail)) => Some(Text::from(format!("{label}/{detail}"))),
        (one, other) => one.or(other),
    }
}

/// Returns whether no name repeats.
///
/// For few fields, a Bloom filter avoids most comparisons. For many, an exact set prevents
/// quadratic time on hostile records.
fn has_distinct_names(extra: &[(Text, Value)]) -> bool {
    const MAX_LINEAR_FIELDS: usize = 128;

    if extra.len() > MAX_LINEAR_FIELDS {
        let names: BTreeSet<&str> = extra.iter().map(|(name, _)| name.as_str()).collect();
        return names.len() == extra.len();
    }

    let mut seen = NameSet::default();
    extra.iter().enumerate().all(|(at, (name, _))| {
        let may_repeat = seen.insert(name);
        !may_repeat || extra[..at].iter().all(|(other, _)| other != name)
    })
}

/// Removes duplicate names, retaining the last value at the first position.
fn dedup_fields(extra: &mut Vec<(Text, Value)>) {
    if has_distinct_names(extra) {
        return;
    }

    let mut indices: BTreeMap<Text, usize> = BTreeMap::new();
    let mut unique: Vec<(Text, Value)> = Vec::with_capacity(extra.len());
    for (name, value) in extra.drain(..) {
        match indices.get(&name) {
            Some(&first) => unique[first] = (name, value),
            None => {
                indices.insert(name.clone(), unique.len());
                unique.push((name, value));
            }
        }
    }
    *extra = unique;
}
