//! Exposes an event to rules: typed fields under all common aliases, untyped fields under their own
//! names, `window.*` values, and the raw record for keyword search.
//!
//! Scalar lookups do not allocate: strings are borrowed, and addresses are formatted once into an
//! inline buffer. Lists (`answers`, untyped lists and maps) allocate a vector when a rule reads
//! them.
//!
//! A *keyword* is a Sigma string without a field, which may match anywhere.

mod attempts;
mod decoded_uri;
mod typed_value;

pub use typed_value::typed_value;

use crate::field::{FORTIGATE_PREFIX, Field, LOG_HOST, TypedField, log_host_fields};
use crate::logsource::FORTIGATE;
use crate::patterns::PatternCache;
use crate::taxonomy::{field_aliases, is_native};
use domain::context::logged;
use domain::event::{Value, path_after};
use domain::{Body, Endpoint, Event, Host, Text};
use features::window_fields::WindowValues;
use rsigma_eval::EventValue;
use std::borrow::Cow;
use std::cell::OnceCell;
use std::fmt::Write;
use std::str::Utf8Error;

/// Maximum length of an IPv6 address as text (RFC 4291, with an embedded IPv4 address).
const MAX_ADDRESS_LEN: usize = 45;

/// Maximum nesting depth for keyword search. The parsers enforce a lower limit.
const MAX_VALUE_DEPTH: usize = 32;

/// An address formatted into an inline buffer.
#[derive(Clone, Debug)]
struct AddressText {
    bytes: [u8; MAX_ADDRESS_LEN],
    len: usize,
}

impl AddressText {
    fn new(address: std::net::IpAddr) -> Self {
        let mut text = Self { bytes: [0; MAX_ADDRESS_LEN], len: 0 };
        // The buffer fits any address, so writing cannot fail.
        let _ = write!(text, "{address}");
        text
    }

    fn as_str(&self) -> &str {
        std::str::from_utf8(&self.bytes[..self.len]).unwrap_or_default()
    }
}

impl Write for AddressText {
    fn write_str(&mut self, text: &str) -> std::fmt::Result {
        let end = self.len + text.len();
        self.bytes.get_mut(self.len..end).ok_or(std::fmt::Error)?.copy_from_slice(text.as_bytes());
        self.len = end;
        Ok(())
    }
}

/// A view of one event for the rules.
#[derive(Debug)]
pub struct EventView<'a> {
    event: &'a Event,
    window: &'a WindowValues,
    raw: &'a [u8],
    src: OnceCell<AddressText>,
    dst: OnceCell<AddressText>,
    names: OnceCell<FieldNames>,
    /// All strings of the event, one per line, built for the first keyword search.
    texts: OnceCell<String>,
    decoded_uri: OnceCell<String>,
    /// The results of earlier pattern searches in the same batch.
    pub cache: Option<&'a PatternCache>,
}

/// A summary of the names of an event's untyped fields. Rules ask for dozens that it lacks.
#[derive(Debug)]
struct FieldNames {
    /// A Bloom filter with one bit per name, at its [`Self::position`].
    filter: [u64; 8],
    /// Whether a name has spaces, which Sigma omits from the names of Windows fields.
    has_spaces: bool,
    /// Whether a field is a map. `filter` then cannot rule out a path, which may lead into the map.
    has_maps: bool,
    /// Whether the log is read by built-in code, and not by a YAML parser.
    is_native: bool,
}

impl FieldNames {
    fn new(event: &Event) -> Self {
        let mut filter = [0; 8];
        let mut has_maps = false;
        for (name, value) in &event.extra {
            let (word, bit) = Self::position(name);
            filter[word] |= bit;
            has_maps |= matches!(value, Value::Map(_));
        }

        let has_space =
            |(name, _): &(Text, _)| name.bytes().fold(false, |has, byte| has | (byte == b' '));
        let has_spaces = event.origin.product == "windows" && event.extra.iter().any(has_space);
        Self { filter, has_spaces, has_maps, is_native: is_native(&event.origin.product) }
    }

    /// Returns the word and the bit of a name in the filter, from its length and two of its bytes.
    fn position(name: &str) -> (usize, u64) {
        let byte = |index: usize| name.as_bytes().get(index).copied().map_or(0, usize::from);
        let hash = name.len() * 37 + byte(0) * 11 + byte(name.len() / 2);
        (hash / 64 % 8, 1 << (hash % 64))
    }

    fn may_contain(&self, name: &str) -> bool {
        let (word, bit) = Self::position(name);
        self.filter[word] & bit != 0
    }
}

impl<'a> EventView<'a> {
    /// `raw` is the raw record, or empty if unavailable.
    pub const fn new(event: &'a Event, window: &'a WindowValues, raw: &'a [u8]) -> Self {
        Self {
            event,
            window,
            raw,
            src: OnceCell::new(),
            dst: OnceCell::new(),
            names: OnceCell::new(),
            texts: OnceCell::new(),
            decoded_uri: OnceCell::new(),
            cache: None,
        }
    }

    pub const fn event(&self) -> &'a Event {
        self.event
    }

    pub const fn windows(&self) -> &'a WindowValues {
        self.window
    }

    /// Returns the raw record up to its first invalid UTF-8 byte.
    pub fn raw_text(&self) -> &'a str {
        let valid = |error: Utf8Error| std::str::from_utf8(&self.raw[..error.valid_up_to()]);
        std::str::from_utf8(self.raw).or_else(valid).unwrap_or_default()
    }

    pub(crate) fn src_text(&self) -> Option<EventValue<'_>> {
        host_text(self.event.src.as_ref(), &self.src)
    }

    pub(crate) fn dst_text(&self) -> Option<EventValue<'_>> {
        host_text(self.event.dst.as_ref(), &self.dst)
    }

    #[inline]
    pub fn window(&self, field: super::WindowField) -> f32 {
        self.window.get(field)
    }

    /// Returns the value of a pre-parsed field. `path` is its name, used for untyped lookups.
    pub fn value(&self, field: Field, path: &str) -> Option<EventValue<'_>> {
        match field {
            Field::Window(window) => Some(EventValue::Float(f64::from(self.window.get(window)))),
            Field::Typed(typed) => typed_value(self, typed).or_else(|| self.fallback(typed, path)),
            // The typed value may have lost detail, so a logged field of this name is preferred.
            Field::RawFirst(typed) => {
                self.event.extra(path).map(borrowed).or_else(|| typed_value(self, typed))
            }
            Field::Untyped => self.untyped_value(path),
            Field::RawRecord => Some(EventValue::Str(Cow::Borrowed(self.raw_text()))),
            Field::AllStrings => Some(EventValue::Str(Cow::Borrowed(self.all_strings()))),
            Field::LogHost => self.log_host(),
            Field::DecodedUri => self.decoded_uri(path),
            Field::FailedAttempts => self
                .untyped_value(path)
                .or_else(|| attempts::failed(self.event).map(EventValue::Int)),
            Field::FortiGatePrefixed => self.fortigate_value(path),
        }
    }

    #[inline(never)]
    fn decoded_uri(&self, path: &str) -> Option<EventValue<'_>> {
        self.event.extra(path).map(borrowed).or_else(|| {
            let Body::Http(http) = &self.event.body else { return None };
            let uri = http.uri.as_deref()?;
            let decoded = if uri.contains(['%', '?', '\\']) {
                self.decoded_uri.get_or_init(|| decoded_uri::decode(uri))
            } else {
                uri
            };
            Some(EventValue::Str(Cow::Borrowed(decoded)))
        })
    }

    // Few rules read this field, so it stays out of the code of `value`, which they all run.
    #[cold]
    fn log_host(&self) -> Option<EventValue<'_>> {
        let mut names = log_host_fields(&self.event.origin.product).iter();
        self.untyped_value(LOG_HOST)
            .or_else(|| names.find_map(|name| self.value(Field::parse(name), name)))
    }

    #[cold]
    fn fortigate_value(&self, path: &str) -> Option<EventValue<'_>> {
        let name = path.strip_prefix(FORTIGATE_PREFIX)?;
        let is_stripped = self.event.origin.product == FORTIGATE;
        self.untyped_value(if is_stripped { name } else { path })
    }

    /// Returns the raw record and every string in the event, one per line.
    fn all_strings(&self) -> &str {
        self.texts.get_or_init(|| {
            let mut lines = String::with_capacity(2 * self.raw.len());
            self.for_each_string(&mut |text| lines.extend([&*text, "\n"]));
            lines
        })
    }

    /// Looks up an untyped field by its name or by a log-specific alias.
    fn untyped_value(&self, path: &str) -> Option<EventValue<'_>> {
        let extra = &self.event.extra;
        let known = self.names.get_or_init(|| FieldNames::new(self.event));
        if !known.is_native {
            return nested_value(extra, path);
        }

        let find = |name| {
            if known.has_maps {
                untyped(extra, name)
            } else if known.may_contain(name) {
                self.event.extra(name)
            } else {
                None
            }
        };
        let mut names = std::iter::once(path).chain(field_aliases(path).iter().copied());
        let mut found = names.clone().find_map(find);
        if found.is_none() && known.has_spaces {
            found = names.find_map(|name| unspaced(extra, name));
        }
        found.map(borrowed)
    }

    /// Calls `visit` with the raw record and with every string in the event.
    fn for_each_string<'v>(&'v self, visit: &mut dyn FnMut(Cow<'v, str>)) {
        visit(Cow::Borrowed(self.raw_text()));

        let mut visit_value = |value| {
            if let EventValue::Str(text) = value {
                visit(text);
            }
        };
        for value in TypedField::CANONICAL.iter().filter_map(|&(typed, _)| typed_value(self, typed))
        {
            match value {
                EventValue::Array(list) => {
                    for item in list {
                        visit_value(item);
                    }
                }
                value => visit_value(value),
            }
        }

        for (_, value) in logged(self.event) {
            // Returning `false` continues the search, so every string is visited.
            any_text(value, MAX_VALUE_DEPTH, &mut |text| {
                visit(Cow::Borrowed(text));
                false
            });
        }
    }

    /// Looks up a typed field that the event lacks. A missing message is the whole record.
    fn fallback(&self, typed: TypedField, path: &str) -> Option<EventValue<'_>> {
        let found = self.untyped_value(path);
        match typed {
            TypedField::Message if found.is_none() && !self.raw.is_empty() => {
                Some(EventValue::Str(Cow::Borrowed(self.raw_text())))
            }
            _ => found,
        }
    }
}

/// Returns an endpoint's name or address as text. `cell` keeps the formatted address for reuse.
fn host_text<'v>(
    side: Option<&'v Endpoint>,
    cell: &'v OnceCell<AddressText>,
) -> Option<EventValue<'v>> {
    let text = match &side?.host {
        Host::Name(name) => name.as_str(),
        Host::Ip(address) => cell.get_or_init(|| AddressText::new(*address)).as_str(),
    };
    Some(EventValue::Str(Cow::Borrowed(text)))
}

/// Looks up an untyped field by exact name, or else by descending into maps at the dots.
fn untyped<'v, K: AsRef<str>>(fields: &'v [(K, Value)], path: &str) -> Option<&'v Value> {
    if let Some((_, value)) = fields.iter().find(|(name, _)| name.as_ref() == path) {
        return Some(value);
    }

    path.match_indices('.').find_map(|(dot, _)| {
        let (_, value) = fields.iter().find(|(name, _)| name.as_ref() == &path[..dot])?;
        if let Value::Map(inner) = value { untyped(inner, &path[dot + 1..]) } else { None }
    })
}

/// Looks up a field in an event from a YAML parser. The exact name takes precedence. Otherwise the
/// lookup ignores case, because each export of a cloud log spells the names differently.
fn nested_value<'v>(fields: &'v [(Text, Value)], path: &str) -> Option<EventValue<'v>> {
    if let Some((_, value)) = fields.iter().find(|(name, _)| name == path) {
        return Some(comparable(value));
    }

    let mut found = Vec::new();
    collect_nested(fields, path, &mut found);
    match found[..] {
        [] => None,
        [one] => Some(comparable(one)),
        _ => {
            Some(EventValue::Array(found.into_iter().flat_map(elements).map(comparable).collect()))
        }
    }
}

fn elements(value: &Value) -> &[Value] {
    if let Value::List(items) = value { items } else { std::slice::from_ref(value) }
}

/// Collects the values at `path`, descending into every element of a list.
fn collect_nested<'v>(fields: &'v [(Text, Value)], path: &str, found: &mut Vec<&'v Value>) {
    for (name, value) in fields {
        // This gives the rest of the path after `name`, which is empty if the path ends here.
        match path_after(path, name) {
            None => {}
            Some("") => found.push(value),
            Some(rest) => collect_within(value, rest, found),
        }
    }
}

fn collect_within<'v>(value: &'v Value, path: &str, found: &mut Vec<&'v Value>) {
    match value {
        Value::Map(members) => collect_nested(members, path, found),
        Value::List(items) => {
            for item in items.iter() {
                collect_within(item, path, found);
            }
        }
        _ => {}
    }
}

/// Like [`borrowed`], but turns objects into JSON text, in which public rules search for strings.
pub(crate) fn comparable(value: &Value) -> EventValue<'_> {
    match value {
        Value::Map(_) => EventValue::Str(borrowed(value).to_json().to_string().into()),
        Value::List(items) => EventValue::Array(items.iter().map(comparable).collect()),
        other => borrowed(other),
    }
}

/// Looks up a Windows field whose name has spaces that Sigma omits, such as `Threat Name`.
fn unspaced<'v>(fields: &'v [(Text, Value)], path: &str) -> Option<&'v Value> {
    let same = |name: &str| {
        name.len() > path.len() && name.bytes().filter(|byte| *byte != b' ').eq(path.bytes())
    };
    fields.iter().find(|(name, _)| same(name)).map(|(_, value)| value)
}

/// Converts a value to the rule engine's type, borrowing all strings.
fn borrowed(value: &Value) -> EventValue<'_> {
    match value {
        Value::Null => EventValue::Null,
        Value::Bool(flag) => EventValue::Bool(*flag),
        Value::Int(number) => EventValue::Int(*number),
        Value::Float(number) => EventValue::Float(*number),
        Value::Text(text) => EventValue::Str(Cow::Borrowed(text.as_str())),
        Value::List(list) => EventValue::Array(list.iter().map(borrowed).collect()),
        Value::Map(map) => EventValue::Map(
            map.iter()
                .map(|(name, value)| (Cow::Borrowed(name.as_str()), borrowed(value)))
                .collect(),
        ),
    }
}

/// Returns `true` if any string in `value` satisfies `pred`, stopping at the first.
fn any_text<'v>(value: &'v Value, depth: usize, pred: &mut dyn FnMut(&'v str) -> bool) -> bool {
    match value {
        Value::Text(text) => pred(text.as_str()),
        Value::List(list) if depth > 0 => list.iter().any(|value| any_text(value, depth - 1, pred)),
        Value::Map(map) if depth > 0 => {
            map.iter().any(|(_, value)| any_text(value, depth - 1, pred))
        }
        _ => false,
    }
}

/// The interface through which the Sigma engine reads fields and searches for keywords. Keywords
/// see only the `logged` fields, and not those that GeoIP or asset tables have added.
impl rsigma_eval::Event for EventView<'_> {
    fn get_field(&self, path: &str) -> Option<EventValue<'_>> {
        // A null counts as missing, also for `|exists`.
        self.value(Field::parse(path), path).filter(|value| !value.is_null())
    }

    fn any_string_value(&self, pred: &dyn Fn(&str) -> bool) -> bool {
        if !self.raw.is_empty() && pred(self.raw_text()) {
            return true;
        }

        let is_in_typed_field =
            TypedField::CANONICAL.iter().any(|&(typed, _)| match typed_value(self, typed) {
                Some(EventValue::Str(text)) => pred(&text),
                Some(EventValue::Array(list)) => {
                    list.iter().any(|value| matches!(value, EventValue::Str(text) if pred(text)))
                }
                _ => false,
            });
        is_in_typed_field
            || logged(self.event)
                .iter()
                .any(|(_, value)| any_text(value, MAX_VALUE_DEPTH, &mut |text| pred(text)))
    }

    fn all_string_values(&self) -> Vec<Cow<'_, str>> {
        let mut all = Vec::new();
        self.for_each_string(&mut |text| all.push(text));
        all
    }

    fn to_json(&self) -> serde_json::Value {
        let typed = TypedField::CANONICAL.iter().filter_map(|&(typed, name)| {
            Some((name.to_owned(), typed_value(self, typed)?.to_json()))
        });
        let extra = self
            .event
            .extra
            .iter()
            .map(|(name, value)| (name.to_string(), borrowed(value).to_json()));
        serde_json::Value::Object(typed.chain(extra).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::{AuthOutcome, Authentication, Flow, Origin, Protocol};
    use domain::{Body, Timestamp};
    use rsigma_eval::Event as _;

    fn zeek_conn() -> Event {
        let flow = Flow { protocol: Protocol::Udp, orig_bytes: Some(7), ..Flow::default() };
        let mut e = Event::new(Timestamp::default(), Origin::new("zeek", "conn"), Body::Flow(flow));
        e.src = Some(Endpoint { host: Host::parse("2001:db8::1"), port: Some(40_000) });
        e.dst = Some(Endpoint { host: Host::parse("LabSZ"), port: Some(53) });
        let inner = Value::Map(vec![("c.d".into(), Value::Int(3))]);
        e.extra = vec![
            ("tunnel".into(), Value::List(vec![Value::Text("deep".into())])),
            ("a".into(), Value::Map(vec![("b".into(), inner)])),
            ("x.y".into(), Value::Bool(true)),
        ];
        e
    }

    fn text(value: Option<EventValue<'_>>) -> String {
        value.and_then(|v| Some(v.as_str()?.into_owned())).unwrap_or_else(|| "absent".into())
    }

    #[test]
    fn field_aliases_resolve_to_same_flow() {
        let (event, mut window) = (zeek_conn(), WindowValues::default());
        window.set(crate::WindowField::PairCount, 12.0);
        let view = EventView::new(&event, &window, b"raw Zeek line");
        for (path, want) in [
            ("id.orig_h", "2001:db8::1"),
            ("src_endpoint.ip", "2001:db8::1"),
            ("dst_ip", "LabSZ"),
            ("dest_port", "53"),
            ("id.resp_p", "53"),
            ("proto", "udp"),
            ("orig_bytes", "7"),
            ("conn_state", "OTH"),
            ("dst_internal", "true"),
            ("class", "flow"),
            ("a.b.c.d", "3"),
            ("x.y", "true"),
            ("window.pair.count", "12"),
            ("message", "raw Zeek line"),
            ("status", "absent"),
            ("user", "absent"),
            ("a.b.c", "absent"),
        ] {
            assert_eq!(text(view.get_field(path)), want, "{path}");
        }
        assert!(view.any_string_value(&|s| s == "deep"));
        assert!(view.any_string_value(&|s| s.contains("Zeek line")));
        assert!(!view.any_string_value(&|s| s == "shallow"));
        assert!(view.all_string_values().iter().any(|s| s == "deep"));
        assert_eq!(view.to_json()["dst_port"], 53);
    }

    #[test]
    fn outcome_and_process_audit_fields_resolve() {
        let auth = Authentication { outcome: AuthOutcome::Failure, ..Authentication::default() };
        let body = Body::Authentication(Box::new(auth));
        let mut event = Event::new(Timestamp::default(), Origin::new("linux", "sshd"), body);
        event.extra.push(("NewProcessName".into(), Value::Text("C:\\a.exe".into())));
        let window = WindowValues::default();
        // The record ends in a byte that is not valid UTF-8.
        let view = EventView::new(&event, &window, b"Failed password\xff");
        assert_eq!(text(view.get_field("status")), "failure");
        assert_eq!(text(view.get_field("auth_success")), "false");
        assert_eq!(text(view.get_field("Image")), "C:\\a.exe");
        assert!(view.any_string_value(&|s| s == "Failed password"));
    }

    #[test]
    fn powershell_text_resolves_under_one_name() {
        for (name, value) in [
            ("ScriptBlockText", Value::Text("iex $a".into())),
            ("Payload", Value::Text("iex $a".into())),
            ("Data", Value::List(vec![Value::Text("".into()), Value::Text("iex $a".into())])),
            ("param2", Value::Text("iex $a".into())),
        ] {
            let origin = Origin::new("windows", "powershell");
            let mut event = Event::new(Timestamp::default(), origin, Body::Generic);
            event.extra = vec![(name.into(), value)];
            let window = WindowValues::default();
            let view = EventView::new(&event, &window, b"");
            let found = view.get_field("ScriptBlockText");
            assert!(found.is_some_and(|v| v.to_json().to_string().contains("iex $a")), "{name}");
        }
    }

    #[test]
    fn windows_field_names_match_without_spaces() {
        let origin = Origin::new("windows", "windefend");
        let mut event = Event::new(Timestamp::default(), origin, Body::Generic);
        event.extra = [("Threat Name", "Test_File"), ("Process Name", "a.exe"), ("Path", "b")]
            .map(|(name, value)| (name.into(), Value::Text(value.into())))
            .into();
        let window = WindowValues::default();
        let view = EventView::new(&event, &window, b"");
        for (path, want) in [
            ("ProcessName", "a.exe"),
            ("ThreatName", "Test_File"),
            ("Signature", "Test_File"),
            ("Filename", "b"),
            ("Process", "absent"),
        ] {
            assert_eq!(text(view.get_field(path)), want, "{path}");
        }
    }
}
