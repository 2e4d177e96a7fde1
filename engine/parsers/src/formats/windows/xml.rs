//! Windows events as one XML element per line, as written by `wevtutil`, forwarders and Sysmon for
//! Linux. They are converted to the structure of a JSON export.

use crate::error::{Error, abbreviate};
use crate::json::{Fields, Json};
use crate::limits::MAX_JSON_MEMBERS;
use roxmltree::{Document, Node, ParsingOptions};
use std::borrow::Cow;

pub(crate) fn sniff(record: &[u8]) -> bool {
    record.starts_with(b"<Event>") || record.starts_with(b"<Event ")
}

pub(super) fn members(text: &str) -> Result<Fields<'static>, Error> {
    let limit = MAX_JSON_MEMBERS as u32;
    let options = ParsingOptions { nodes_limit: 3 * limit, ..ParsingOptions::default() };
    let document = Document::parse_with_options(text, options)
        .map_err(|e| Error::Xml(abbreviate(&e.to_string())))?;
    let parts = elements(document.root_element()).map(|part| {
        let inner = match part.tag_name().name() {
            "System" => elements(part).map(|node| (name(node), value(node))).collect(),
            "EventData" => vec![("Data".into(), data(part))],
            // The fields are inside one element named after the event.
            _ => elements(part).map(|node| (name(node), Json::Map(texts(node)))).collect(),
        };
        (name(part), Json::Map(inner))
    });
    Ok(vec![("Event".into(), Json::Map(parts.collect()))])
}

fn elements<'a, 'i>(node: Node<'a, 'i>) -> impl Iterator<Item = Node<'a, 'i>> {
    node.children().filter(Node::is_element)
}

fn name(node: Node<'_, '_>) -> Cow<'static, str> {
    Cow::Owned(node.tag_name().name().to_owned())
}

fn text(node: Node<'_, '_>) -> Json<'static> {
    Json::Text(Cow::Owned(node.text().unwrap_or_default().to_owned()))
}

/// Returns the name and text of each child element.
fn texts(node: Node<'_, '_>) -> Fields<'static> {
    elements(node).map(|inner| (name(inner), text(inner))).collect()
}

/// Returns an element's text together with its attributes.
fn value(node: Node<'_, '_>) -> Json<'static> {
    let attributes = node.attributes().map(|attribute| {
        let value = Json::Text(Cow::Owned(attribute.value().to_owned()));
        (Cow::Owned(attribute.name().to_owned()), value)
    });
    let attributes: Fields<'static> = attributes.collect();
    if attributes.is_empty() {
        return text(node);
    }
    let mut members = vec![("#attributes".into(), Json::Map(attributes))];
    members.extend(node.text().map(|_| ("#text".into(), text(node))));
    Json::Map(members)
}

/// Converts `<Data Name="Image">/usr/bin/id</Data>` elements to a list.
fn data(part: Node<'_, '_>) -> Json<'static> {
    let item = |node: Node<'_, '_>| match node.attribute("Name") {
        Some(name) => {
            let name = Json::Text(Cow::Owned(name.to_owned()));
            Json::Map(vec![("@Name".into(), name), ("#text".into(), text(node))])
        }
        None => text(node),
    };
    Json::List(elements(part).map(item).collect())
}
