//! Zeek JSON logs: one object per line with flat, dotted keys. Times are epoch seconds, ISO 8601 or
//! epoch milliseconds.
//!
//! The log type comes from `_path`, or is inferred from the keys. `zeek` maps the fields. Nested
//! objects, such as the `id` that shippers expand, are flattened to dotted names.
//!
//! A record looks like `{"_path":"conn","ts":1767600000.5,"id.orig_h":"10.0.0.1",..}`.

use crate::error::Error;
use crate::json::{self, ExpectedName, Fields, Reader};
use crate::limits::MAX_JSON_NAME_BYTES;
use crate::record::{EventDraft, Parsed};
use crate::time;
use crate::zeek::{self, SCRIPTS_PATH};
use crate::zeek_slots::{Slot, ZeekLog, field_slot};
use domain::Text;
use domain::event::{Body, Value};

/// The most names in a [`Layout`], which tracks them in the bits of a `u64`. Zeek's widest logs
/// have about forty.
const MAX_LAYOUT_NAMES: usize = u64::BITS as usize;
const MAX_LAYOUT_NAME_BYTES: usize = 256;

fn path_by_keys(fields: &Fields) -> &'static str {
    zeek::path_by_keys(|key| json::has(fields, key))
}

/// Returns whether `fields` have keys that only Zeek uses.
pub(crate) fn claims(fields: &Fields) -> bool {
    let is_zeek_key =
        |name: &str| name == "_path" || field_slot(ZeekLog::Other, name) == Slot::SrcHost;
    // The keys of the other logs are too common to identify Zeek without its addresses.
    let has_own_keys = || match path_by_keys(fields) {
        "pe" | "x509" => true,
        path => !matches!(ZeekLog::from_path(path), ZeekLog::Kerberos | ZeekLog::Other),
    };
    fields.iter().any(|(name, _)| is_zeek_key(name))
        || (json::has(fields, "ts") && (json::get_map(fields, "id").is_some() || has_own_keys()))
        || is_script(fields)
}

/// Returns whether this is a `loaded_scripts` record, which has a script path and no time.
fn is_script(fields: &Fields) -> bool {
    let [(name, Value::Text(file))] = fields.as_slice() else { return false };
    name == "name" && (file.ends_with(".zeek") || file.ends_with(".bro"))
}

/// Builds the event of a record. A `loaded_scripts` record has none, and is skipped as a comment.
pub(crate) fn read(fields: Fields) -> Result<Parsed, Error> {
    if !claims(&fields) {
        return Err(Error::Foreign("a Zeek log"));
    }

    let fields = json::flatten(fields);
    let path = Text::from(path(&fields));
    if path == SCRIPTS_PATH || is_script(&fields) {
        return Ok(Parsed::Comment);
    }

    let log = ZeekLog::from_path(&path);
    let mut draft = log.draft();
    for (name, value) in fields {
        if name == "_path" || matches!(value, Value::Null) {
            continue;
        }
        zeek::assign(&mut draft, field_slot(log, &name), &name, value)?;
    }
    draft.finish("zeek", &path)
}

fn path(fields: &Fields) -> &str {
    let declared = json::get_str(fields, "_path").filter(|path| !path.is_empty());
    declared.unwrap_or_else(|| path_by_keys(fields))
}

/// The names of a source's recent records in their order, each resolved to its slot. Zeek writes
/// the fields of a log in a fixed order, and omits those that are not set.
///
/// Each record is first offered to the layout's `read`. One that does not fit is parsed as general
/// JSON and passed to `learn`, so that the next record like it takes the fast path.
#[derive(Debug, Default)]
pub(crate) struct Layout {
    log: Option<ZeekLog>,
    names: Vec<LayoutName>,
    /// The latest path that was inferred from these names.
    inferred: Option<InferredPath>,
}

#[derive(Clone, Copy, Debug)]
struct InferredPath {
    /// One bit for each identifying name that the record had.
    present: u64,
    path: &'static str,
}

#[derive(Debug)]
struct LayoutName {
    text: Box<str>,
    expected: ExpectedName,
    slot: Slot,
    /// Whether the name helps to infer the path.
    is_identifying: bool,
}

impl LayoutName {
    fn new(log: ZeekLog, name: &str) -> Self {
        Self {
            text: name.into(),
            expected: ExpectedName::new(name),
            slot: field_slot(log, name),
            is_identifying: zeek::is_identifying_key(name),
        }
    }
}

impl Layout {
    /// Adds the names of a record that [`Self::read`] did not handle.
    pub(crate) fn learn(&mut self, fields: &Fields) {
        self.inferred = None;
        let log = ZeekLog::from_path(path(fields));
        if self.log.replace(log) != Some(log) {
            // Learning starts with the second record in a row of one log. If logs alternate, each
            // layout would be discarded before it is used.
            return self.names.clear();
        }
        if log == ZeekLog::Other {
            return;
        }

        let is_plain =
            |name: &str| name.len() <= MAX_LAYOUT_NAME_BYTES && !json::needs_escapes(name);
        // Merge the names in order: a new one goes right after the record's previous name.
        let mut next = 0;
        for (name, _) in fields {
            match self.names[next..].iter().position(|known| *known.text == **name) {
                Some(skipped) => next += skipped,
                None if self.names.len() < MAX_LAYOUT_NAMES && is_plain(name) => {
                    self.names.insert(next, LayoutName::new(log, name));
                }
                // The fast path cannot hold this record's names, so learning starts again.
                None => return self.names.clear(),
            }
            next += 1;
        }
    }

    /// The fast path of [`read`], which assigns each value as it is read, and verifies the log
    /// afterwards. Returns `None` for a record that does not have this layout.
    pub(crate) fn read(&mut self, record: &[u8]) -> Option<Parsed> {
        let log = self.log.filter(|_| !self.names.is_empty())?;
        // A record of this length cannot exceed the limit on names, which is not checked here.
        let text =
            std::str::from_utf8(record).ok().filter(|text| text.len() <= MAX_JSON_NAME_BYTES)?;
        let mut object = Reader::new(text);
        let mut draft = log.draft();

        // One bit for each of the layout's identifying names that the record has.
        let mut present = 0u64;
        let mut declared_path = None;
        for (index, known) in self.names.iter().enumerate() {
            let LayoutName { text: ref name, ref expected, slot, is_identifying } = *known;
            if !object.accept_name(expected) {
                continue;
            }
            present |= u64::from(is_identifying) << index;

            if slot.is_integer()
                && let Some(number) = object.integer()
            {
                if !zeek::assign_integer(&mut draft, slot, number) {
                    return None;
                }
                continue;
            }
            if read_time_or_flag(&mut object, slot, &mut draft) {
                continue;
            }

            let value = match object.string() {
                Some(cell) if zeek::assign_fast(&mut draft, slot, cell) => continue,
                Some(text) => Value::from(text),
                None => object.flat_value()?,
            };
            if &**name == "_path" {
                declared_path.get_or_insert(value);
            } else if !matches!(value, Value::Null) {
                zeek::assign(&mut draft, slot, name, value).ok()?;
            }
        }

        let path = declared_path.as_ref().and_then(Value::as_str).filter(|path| !path.is_empty());
        let path = path.unwrap_or_else(|| self.infer_path(present));

        // `claims` need not be called: it accepts any record of a typed log that has a time, and
        // `finish` fails without one.
        if ZeekLog::from_path(path) != log || !object.is_complete() {
            return None;
        }
        draft.finish("zeek", path).ok()
    }

    /// Returns the path of a record that has the names whose bits are set in `present`.
    fn infer_path(&mut self, present: u64) -> &'static str {
        if let Some(inferred) = self.inferred.filter(|inferred| inferred.present == present) {
            return inferred.path;
        }

        let path = zeek::path_by_keys(|key| {
            let mut names = self.names.iter().enumerate();
            names.any(|(index, name)| *name.text == *key && (present >> index) & 1 == 1)
        });
        self.inferred = Some(InferredPath { present, path });
        path
    }
}

/// Assigns the next value, without building a [`Value`], if it is a time, a duration or a flow's
/// flag in the form that Zeek writes. Returns `false`, changing nothing, for any other value.
#[inline(always)]
fn read_time_or_flag(object: &mut Reader<'_>, slot: Slot, draft: &mut EventDraft) -> bool {
    match (slot, &mut draft.body) {
        // A fraction is below 2^53, so it is always in the range of `epoch`.
        (Slot::Time, _) if let Some(epoch) = object.fraction() => draft.time = time::epoch(epoch),
        (Slot::Duration, Body::Flow(flow)) if let Some(seconds) = object.fraction() => {
            flow.duration = Some(seconds)
        }
        (Slot::LocalOrig, Body::Flow(flow)) if let Some(flag) = object.boolean() => {
            flow.local_orig = Some(flag)
        }
        (Slot::LocalResp, Body::Flow(flow)) if let Some(flag) = object.boolean() => {
            flow.local_resp = Some(flag)
        }
        _ => return false,
    }

    draft.typed += 1;
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const MEMBERS: [(&str, &[&str]); 13] = [
        ("_path", &[r#""conn""#, r#""conn""#, r#""dns""#, r#""""#, "null"]),
        ("ts", &["1767600000.206722", r#""1767600000.206722""#, r#""2026-01-05T08:00:00Z""#]),
        ("uid", &[r#""C1""#, "17", r#""a\"b""#, r#""""#]),
        ("id.orig_h", &[r#""10.0.0.1""#, r#""::1""#, r#"" 10.0.0.1""#, r#""-""#]),
        ("id.orig_p", &["443", "443", r#""53""#, "70000", "4.0"]),
        ("proto", &[r#""tcp""#, r#""UDP""#, r#""icmp""#, r#""sctp""#, "6"]),
        ("duration", &["0.000342", "3", r#""1.50""#, "1e-5", "-1"]),
        ("orig_bytes", &["0", "56", "18446744073709551615", "null"]),
        ("conn_state", &[r#""SF""#, r#""S0""#, r#""odd""#]),
        ("local_orig", &["true", r#""T""#, "false", "2"]),
        ("query", &[r#""example.org""#]),
        ("qtype_name", &[r#""A""#]),
        ("tunnel_parents", &["[]", r#"["a",1]"#, r#"{"a":1}"#]),
    ];

    proptest! {
        #[test]
        fn layout_gives_the_event_of_the_full_parser(
            records in prop::collection::vec(
                prop::array::uniform13(prop::option::weighted(0.7, 0..15usize)),
                40,
            ),
        ) {
            let (mut layout, mut handled) = (Layout::default(), 0);
            // Each record comes three times: it sets the log, teaches its names, and is read.
            for choices in records.iter().flat_map(|choices| [choices; 3]) {
                let members = MEMBERS.iter().zip(choices).filter_map(|((name, values), choice)| {
                    Some(format!("\"{name}\":{}", values.get((*choice)?).unwrap_or(&values[0])))
                });
                let text = format!("{{{}}}", members.collect::<Vec<_>>().join(","));
                let fields = json::parse(&text).unwrap();
                let Some(fast) = layout.read(text.as_bytes()) else {
                    layout.learn(&fields);
                    continue;
                };
                handled += 1;
                prop_assert_eq!(format!("{:?}", read(fields)), format!("Ok({fast:?})"), "{}", text);
            }
            prop_assert!(handled > 0);
        }
    }
}
