//! Splits an event's fields into a *shape* and values, so that they can be stored as columns.
//!
//! A shape lists the names, nesting and kinds of the fields, and many events share it. Each of its
//! *slots* stands for one value. The field that a name selects in a rule depends on aliases, case
//! and nesting, but never on values. [`Shape::locate`] therefore runs the rules' own lookup once,
//! on a *probe*: an event of that shape whose values are the numbers of their slots.
//!
//! An encoded shape is the product's name, the logged fields, [`END`] and the typed fields. A field
//! is a tag and a name, and a name is its length in one byte and its text. This encoding, the list
//! of typed fields and the naming of columns are part of the storage format.

mod encode;

pub use encode::{FieldEncoder, FieldValues};

use crate::row::KEYS;
use crate::value::{SUMMARY, may_be_estimate};
use domain::context::NamedValue;
use domain::event::{Origin, Value, path_after};
use domain::{Body, Event, Timestamp};
use rules::{EventValue, EventView, Field, TypedField, WindowValues, log_host_fields};
use std::collections::BTreeSet;

/// The tag of a map. Its members follow, up to [`END`]. All other tags are a [`ValueKind`].
const MAP: u8 = b'{';
const END: u8 = b'}';

/// The nesting at which a map counts as one value. Cloud logs rarely go beyond five levels.
pub(crate) const MAX_DEPTH: usize = 8;

/// The length at which a column's name is cut, so that a log cannot inflate a file's footer.
const MAX_COLUMN_CHARS: usize = 96;

/// The memory of a decoded field, besides its name and path.
const FIELD_WEIGHT: usize = size_of::<Slot>() + size_of::<NamedValue>() + MAX_COLUMN_CHARS;

/// The columns of every segment besides the [`KEYS`], and the one that a bucket's paths add.
const FIXED_COLUMNS: [&str; 11] = [
    "time", "site", "tenant", "source", "offset", "raw", "schema", "event", "shape", "rest", "day",
];

/// The paths below which context tables add fields, or logged ones are renamed, during a search.
const CONTEXT_PATHS: [&str; 8] = [
    "asset",
    "logged",
    "source.geo",
    "source.as",
    "destination.geo",
    "destination.as",
    "user.geo",
    "user.as",
];

/// The type of a value that is stored as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum ValueKind {
    Text = b't',
    Integer = b'i',
    Float = b'f',
    Boolean = b'b',
    /// A list of texts, in JSON.
    List = b'l',
    Null = b'n',
    /// A value that only the parsed event has, such as a very long text or a list of maps.
    Unstored = b'?',
}

impl ValueKind {
    fn from_tag(tag: u8) -> Option<Self> {
        use ValueKind::{Boolean, Float, Integer, List, Null, Text, Unstored};
        [Text, Integer, Float, Boolean, List, Null, Unstored]
            .into_iter()
            .find(|kind| *kind as u8 == tag)
    }

    /// Converts stored text to the value that a rule sees, or to `None` if it is of another kind.
    pub fn value(self, text: &[u8]) -> Option<EventValue<'_>> {
        let text = str::from_utf8(text).ok()?;
        Some(match self {
            Self::Text => EventValue::Str(text.into()),
            Self::Integer => EventValue::Int(text.parse().ok()?),
            Self::Float => EventValue::Float(text.parse().ok()?),
            Self::Boolean => EventValue::Bool(text.parse().ok()?),
            Self::List => {
                let items: Vec<String> = serde_json::from_str(text).ok()?;
                EventValue::Array(
                    items.into_iter().map(|item| EventValue::Str(item.into())).collect(),
                )
            }
            Self::Null => EventValue::Null,
            Self::Unstored => return None,
        })
    }
}

/// One value of the events of a [`Shape`].
#[derive(Debug)]
pub struct Slot {
    pub kind: ValueKind,
    /// The name under which the value is stored, if there is one to store. Its case has no meaning.
    pub column: Option<String>,
    /// The names from the top of the record, joined by dots.
    path: String,
    typed: Option<TypedField>,
}

/// The place of a field's value in the rows of one [`Shape`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Location<'a> {
    Absent,
    Null,
    /// The column at this index of [`KEYS`].
    Key(usize),
    Stored {
        column: &'a str,
        kind: ValueKind,
    },
    /// Only the parsed event can tell.
    Unknown,
}

/// The result of a lookup in the probe.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Lookup {
    Absent,
    Slot(usize),
    Unknown,
}

/// The names, nesting and kinds of an event's fields.
#[derive(Debug)]
pub struct Shape {
    pub slots: Vec<Slot>,
    /// An estimate of the bytes in memory. Paths repeat their parents, unlike the encoding.
    pub weight: usize,
    probe: Event,
}

impl Shape {
    /// Decodes the output of a [`FieldEncoder`]. Returns `None` if it is empty or malformed.
    pub fn decode(mut bytes: &[u8]) -> Option<Self> {
        let origin = Origin::new(take_name(&mut bytes)?, "");
        let probe = Event::new(Timestamp::default(), origin, Body::Generic);
        let mut shape = Self { slots: Vec::new(), weight: size_of::<Self>(), probe };
        shape.probe.extra = shape.take_members(&mut bytes, "", 0)?;

        while let Some(tag) = bytes.split_off_first() {
            let name = take_name(&mut bytes)?;
            let (typed, _) = TypedField::CANONICAL.iter().find(|(_, known)| *known == name)?;
            let kind = ValueKind::from_tag(*tag)?;
            shape.weight += FIELD_WEIGHT;
            shape.slots.push(Slot { kind, column: None, path: name.into(), typed: Some(*typed) });
        }

        shape.name_columns();
        Some(shape)
    }

    /// Adds the slots of a map's members, and returns that map for the probe.
    fn take_members(
        &mut self,
        bytes: &mut &[u8],
        prefix: &str,
        depth: usize,
    ) -> Option<Vec<NamedValue>> {
        let mut members = Vec::new();
        loop {
            let tag = *bytes.split_off_first()?;
            if tag == END {
                return Some(members);
            }

            let name = take_name(bytes)?;
            let path = [prefix, name].concat();
            self.weight += FIELD_WEIGHT + path.len() + name.len();
            let value = if tag == MAP && depth < MAX_DEPTH {
                Value::Map(self.take_members(bytes, &(path + "."), depth + 1)?)
            } else {
                let kind = ValueKind::from_tag(tag)?;
                self.slots.push(Slot { kind, column: None, path, typed: None });
                Value::Int(self.slots.len() as i64 - 1)
            };
            members.push((name.into(), value));
        }
    }

    /// Gives the slots names that differ in more than case, which SQL ignores. They depend only on
    /// the shape, so a field has the same column in every segment.
    fn name_columns(&mut self) {
        let mut taken = BTreeSet::new();
        let (typed, logged): (Vec<_>, Vec<_>) =
            self.slots.iter_mut().partition(|slot| slot.typed.is_some());

        for slot in typed.into_iter().chain(logged) {
            if matches!(slot.kind, ValueKind::Null | ValueKind::Unstored) {
                continue;
            }
            // If both names are taken, the value is left to the parsed event.
            let name = column_name(&slot.path);
            let second_name = format!("{name}_2");
            slot.column = [name, second_name]
                .into_iter()
                .find(|name| taken.insert(name.to_ascii_lowercase()));
        }
    }

    /// Returns the place of the value that a rule reads under `name`.
    pub fn locate(&self, name: &str) -> Location<'_> {
        if name == SUMMARY || is_context_field(name) {
            return Location::Unknown;
        }

        let found = self.look_up(name);
        let slot = match found {
            Lookup::Absent => return Location::Absent,
            Lookup::Unknown => return Location::Unknown,
            Lookup::Slot(index) => &self.slots[index],
        };
        match &slot.column {
            Some(column) => Location::Stored { column, kind: slot.kind },
            None if slot.kind == ValueKind::Null => Location::Null,
            None => {
                let key = KEYS.iter().position(|key| self.look_up(key.field) == found);
                key.map_or(Location::Unknown, Location::Key)
            }
        }
    }

    /// Like [`Self::locate`], for a command, which sees no [estimates](crate::value::field_value).
    /// Zeek omits the payload's size together with the duration, so other rows have none.
    pub fn locate_logged(&self, name: &str) -> Location<'_> {
        let may_be_estimate = may_be_estimate(&self.probe, name)
            && !self.slots.iter().any(|slot| slot.typed == Some(TypedField::Duration));
        if may_be_estimate { Location::Unknown } else { self.locate(name) }
    }

    /// Chooses between a typed and a logged field as [`EventView::value`] does.
    fn look_up(&self, name: &str) -> Lookup {
        let typed_slot =
            |field| self.slots.iter().position(|slot| slot.typed == Some(field)).map(Lookup::Slot);

        match Field::parse(name) {
            Field::Untyped => self.look_up_logged(name),
            Field::Typed(field) => {
                match typed_slot(field).unwrap_or_else(|| self.look_up_logged(name)) {
                    // The whole record stands in for a missing message.
                    Lookup::Absent if field == TypedField::Message => Lookup::Unknown,
                    found => found,
                }
            }
            Field::RawFirst(field) => match self.probe.extra(name) {
                Some(Value::Int(index)) => Lookup::Slot(*index as usize),
                Some(_) => Lookup::Unknown,
                None => typed_slot(field).unwrap_or(Lookup::Absent),
            },
            Field::LogHost => {
                let others = log_host_fields(&self.probe.origin.product);
                std::iter::once(self.look_up_logged(name))
                    .chain(others.iter().map(|other| self.look_up(other)))
                    .find(|found| *found != Lookup::Absent)
                    .unwrap_or(Lookup::Absent)
            }
            Field::Window(_)
            | Field::RawRecord
            | Field::AllStrings
            | Field::DecodedUri
            | Field::FailedAttempts
            | Field::FortiGatePrefixed => Lookup::Unknown,
        }
    }

    fn look_up_logged(&self, name: &str) -> Lookup {
        // The probe lacks the members of an unstored list or map.
        let may_contain_it = |slot: &Slot| {
            slot.kind == ValueKind::Unstored
                && slot.typed.is_none()
                && path_after(name, &slot.path).is_some()
        };
        if self.slots.iter().any(may_contain_it) {
            return Lookup::Unknown;
        }

        let windows = WindowValues::default();
        match EventView::new(&self.probe, &windows, &[]).value(Field::Untyped, name) {
            None => Lookup::Absent,
            Some(EventValue::Int(index)) => Lookup::Slot(index as usize),
            // The name selects a whole map, or several fields.
            Some(_) => Lookup::Unknown,
        }
    }
}

pub(crate) fn is_context_field(name: &str) -> bool {
    CONTEXT_PATHS.iter().any(|path| path_after(name, path).is_some())
}

fn take_name<'a>(bytes: &mut &'a [u8]) -> Option<&'a str> {
    let length = usize::from(*bytes.split_off_first()?);
    str::from_utf8(bytes.split_off(..length)?).ok()
}

/// Reduces a path to letters, digits and `_`. It appends `_` if SQL would mistake the result for
/// another field, such as Sysmon's `User` for `user`.
fn column_name(path: &str) -> String {
    let plain = |c: char| if c.is_ascii_alphanumeric() { c } else { '_' };
    let name: String = path.chars().take(MAX_COLUMN_CHARS).map(plain).collect();

    let fixed = FIXED_COLUMNS.into_iter().chain(KEYS.iter().map(|key| key.column));
    let typed =
        TypedField::CANONICAL.iter().map(|(_, typed)| *typed).filter(|typed| *typed != name);
    let is_taken = fixed.chain(typed).any(|other| other.eq_ignore_ascii_case(&name));
    if is_taken || name.is_empty() { name + "_" } else { name }
}
