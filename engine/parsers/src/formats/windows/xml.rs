//! Windows events as XML elements, as written by Event Viewer, `wevtutil`, forwarders and Sysmon
//! for Linux. They are read in one pass into the flat fields of a JSON export.

use super::{attribute_name, entities, flatten_system_field};
use crate::error::{Error, abbreviate};
use crate::json::Fields;
use crate::limits::MAX_JSON_MEMBERS;
use crate::raw_record::RawRecord;
use domain::Text;
use domain::event::Value;
use quick_xml::XmlVersion;
use quick_xml::events::{BytesStart, Event};
use std::borrow::Cow;

/// The maximum length of a tag, whose name flattening repeats for each of its attributes. Real tags
/// have under 300 bytes.
const MAX_TAG_BYTES: usize = 1_024;

const MAX_ELEMENTS: usize = 3 * MAX_JSON_MEMBERS;

/// The initial capacity of the field list, so that a typical event allocates it once.
const TYPICAL_FIELDS: usize = 40;

const CDATA_START: &str = "<![CDATA[";
const CDATA_END: &str = "]]>";

/// Returns the fields of an `Event` element.
pub(super) fn event(text: &str) -> Result<Fields, Error> {
    let mut has_system = false;
    let fields = read_root(text, |xml, flat| {
        while let Some(part) = xml.child()? {
            match local_name(&part) {
                "System" => {
                    has_system = true;
                    read_system(xml, flat)?;
                }
                "EventData" => read_data(xml, flat)?,
                // The fields are inside one element named after the event.
                "UserData" => {
                    while xml.child()?.is_some() {
                        flat.append(&mut read_texts(xml)?);
                    }
                }
                // Any other part, such as `RenderingInfo`, is kept as a nested object.
                name => {
                    let mut members = Fields::new();
                    while let Some(inner) = xml.child()? {
                        members.push((local_name(&inner).into(), Value::Map(read_texts(xml)?)));
                    }
                    flat.push((name.into(), Value::Map(members)));
                }
            }
        }
        Ok(())
    })?;
    if has_system { Ok(fields) } else { Err(Error::Foreign("a Windows event")) }
}

/// Returns the fields of an `EventData` element.
pub(super) fn event_data(text: &str) -> Result<Fields, Error> {
    read_root(text, read_data)
}

/// Calls `read` inside the only top-level element.
fn read_root(
    text: &str,
    read: impl FnOnce(&mut Cursor<'_>, &mut Fields) -> Result<(), Error>,
) -> Result<Fields, Error> {
    // The reader's positions do not count a byte order mark.
    let text = replace_forbidden(text.trim_start_matches('\u{feff}'));
    let mut xml = Cursor::new(&text);
    let mut flat = Fields::with_capacity(TYPICAL_FIELDS);
    xml.child()?;
    read(&mut xml, &mut flat)?;

    match text[xml.position()..].trim() {
        "" => Ok(flat),
        rest => Err(invalid(format!("text follows the event: {rest}"))),
    }
}

/// Reads each element's text under its own name, and its attributes under `Element_Attribute`.
fn read_system(xml: &mut Cursor<'_>, flat: &mut Fields) -> Result<(), Error> {
    while let Some(element) = xml.child()? {
        let name = local_name(&element);
        let field_count = flat.len();
        for attribute in element.attributes().with_checks(false) {
            let attribute = attribute.map_err(invalid)?;
            if attribute.key.as_namespace_binding().is_none() {
                let value = attribute.normalized_value(XmlVersion::Implicit1_0).map_err(invalid)?;
                let field = attribute_name(name, attribute.key.local_name().into_inner());
                flat.push((field, Value::Text(value.into())));
            }
        }

        let has_attributes = flat.len() > field_count;
        match xml.text()? {
            text if !has_attributes => flatten_system_field(name.into(), text, flat),
            Value::Text(text) if text.is_empty() => {}
            text => flat.push((name.into(), text)),
        }
    }
    Ok(())
}

/// Reads `<Data Name="Image">/usr/bin/id</Data>` elements. Those without a name form a list.
fn read_data(xml: &mut Cursor<'_>, flat: &mut Fields) -> Result<(), Error> {
    let mut unnamed = Vec::new();
    while let Some(element) = xml.child()? {
        let text = xml.text()?;
        match (element.try_get_attribute("Name").map_err(invalid)?, local_name(&element)) {
            (Some(name), _) => {
                let name = name.normalized_value(XmlVersion::Implicit1_0).map_err(invalid)?;
                flat.push((name.into(), text));
            }
            (None, "Data") => unnamed.push(text),
            // `Binary` is not one of the unnamed values.
            (None, name) => flat.push((name.into(), text)),
        }
    }

    if !unnamed.is_empty() {
        flat.push(("Data".into(), Value::List(unnamed)));
    }
    Ok(())
}

/// Returns the name and text of each child element.
fn read_texts(xml: &mut Cursor<'_>) -> Result<Fields, Error> {
    let mut fields = Fields::new();
    while let Some(element) = xml.child()? {
        fields.push((local_name(&element).into(), xml.text()?));
    }
    Ok(fields)
}

fn local_name<'e>(element: &'e BytesStart<'_>) -> &'e str {
    element.local_name().into_inner()
}

#[cold]
fn invalid(reason: impl ToString) -> Error {
    Error::Xml(abbreviate(&reason.to_string()))
}

/// A position inside an element. After [`Self::child`] has entered one, either [`Self::text`] or
/// its own children must be read to leave it.
struct Cursor<'a> {
    reader: quick_xml::Reader<&'a [u8]>,
    record: RawRecord<'a>,
    elements: usize,
}

impl<'a> Cursor<'a> {
    fn new(text: &'a str) -> Self {
        let mut reader = quick_xml::Reader::from_str(text);
        reader.config_mut().expand_empty_elements = true;
        Self { reader, record: RawRecord::new(text), elements: 0 }
    }

    fn position(&self) -> usize {
        self.reader.buffer_position() as usize
    }

    /// Reads the next token, and enforces the limits.
    fn next(&mut self) -> Result<Event<'a>, Error> {
        let event = self.reader.read_event().map_err(invalid)?;
        self.elements += usize::from(matches!(event, Event::Start(_)));

        match event {
            Event::Eof => Err(invalid("the event is incomplete")),
            Event::Start(tag) if tag.len() > MAX_TAG_BYTES => {
                Err(Error::Xml(format!("a tag exceeds {MAX_TAG_BYTES} bytes")))
            }
            // The reader accepts this, although the tag may have swallowed another.
            Event::Start(tag) if memchr::memchr(b'<', tag.as_bytes()).is_some() => {
                Err(invalid("a tag contains `<`"))
            }
            _ if self.elements > MAX_ELEMENTS => {
                Err(Error::Xml(format!("more than {MAX_ELEMENTS} elements")))
            }
            event => Ok(event),
        }
    }

    /// Enters the next child of the current element, or leaves the element if it has no more.
    fn child(&mut self) -> Result<Option<BytesStart<'a>>, Error> {
        loop {
            match self.next()? {
                Event::Start(element) => return Ok(Some(element)),
                Event::End(_) => return Ok(None),
                _ => {}
            }
        }
    }

    /// Returns the text before the current element's first child, and leaves the element.
    fn text(&mut self) -> Result<Value, Error> {
        // The text is decoded only when it is read, but its decoded length is needed now.
        let start = self.position();
        let mut length = 0;
        let mut is_plain = true;

        // Each token adds its decoded length, in which `\r\n` is one byte. The loop also yields the
        // number of elements left to close: none after the end tag, this one and its child after a
        // start tag, and only this one after another token, such as a comment.
        let (end, open_elements) = loop {
            let at = self.position();
            length += match self.next()? {
                // Only this token needs no decoding, so it leaves `is_plain` set.
                Event::Text(text) if memchr::memchr(b'\r', text.as_bytes()).is_none() => {
                    length += text.len();
                    continue;
                }
                Event::Text(text) => text.len() - text.matches("\r\n").count(),
                Event::CData(text) => text.len() - text.matches("\r\n").count(),
                Event::GeneralRef(name) => entities::resolve(&name)
                    .ok_or_else(|| invalid(format!("unknown entity &{};", &*name)))?
                    .len_utf8(),
                Event::End(_) => break (at, 0),
                Event::Start(_) => break (at, 2),
                _ => break (at, 1),
            };
            is_plain = false;
        };
        self.leave(open_elements)?;

        let text = if is_plain {
            self.record.verbatim(start..end)
        } else {
            self.record.escaped(start..end, unescape, length)
        };
        text.map(Value::Text).ok_or_else(|| invalid("the event is too long"))
    }

    /// Skips the rest of this many nested elements.
    #[inline]
    fn leave(&mut self, mut depth: usize) -> Result<(), Error> {
        while depth > 0 {
            depth = if self.child()?.is_some() { depth + 1 } else { depth - 1 };
        }
        Ok(())
    }
}

/// Decodes valid text, entities and CDATA sections.
fn unescape(raw: &str) -> Text {
    let raw = raw.replace("\r\n", "\n").replace('\r', "\n");
    let mut plain = String::new();
    let mut rest = raw.as_str();
    while let Some((before, after)) = rest.split_once(CDATA_START)
        && let Some((data, after)) = after.split_once(CDATA_END)
    {
        plain.extend([entities::decode(before).as_str(), data]);
        rest = after;
    }
    (plain + &entities::decode(rest)).into()
}

/// Replaces the characters that XML forbids, which Windows does not escape.
fn replace_forbidden(text: &str) -> Cow<'_, str> {
    let is_forbidden = |letter| {
        matches!(letter, '\0'..='\x1f' | '\u{fffe}' | '\u{ffff}') && !"\t\n\r".contains(letter)
    };

    // U+FFFE and U+FFFF start with 0xef in UTF-8. Unlike `any`, the fold has no early exit, so it
    // is vectorized.
    let may_have = text.bytes().fold(false, |has, byte| has | (byte < b' ') | (byte == 0xef));
    if may_have && text.contains(is_forbidden) {
        text.replace(is_forbidden, "\u{fffd}").into()
    } else {
        text.into()
    }
}
