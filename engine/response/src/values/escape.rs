//! Context-specific escaping of substituted values.

use super::{Error, Segment, VariableScope, segments};
use crate::document::Variable;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;

/// The escaping rules for one kind of text.
pub trait Escaper {
    /// Observes literal template text, to track the context.
    fn observe(&mut self, _text: &str) {}

    /// Escapes `value` for the current context, or returns the reason that it is unsafe there.
    fn escape(&mut self, variable: &Variable, value: &str) -> Result<String, &'static str>;
}

/// Substitutes the variables in `text`. A playbook's own constants are trusted as literal text.
pub fn substitute(
    text: &str,
    scope: &VariableScope<'_>,
    mut escaper: impl Escaper,
) -> Result<String, Error> {
    let mut out = String::with_capacity(text.len());
    for segment in segments(text) {
        let name = match segment {
            Segment::Text(text) => {
                escaper.observe(text);
                out.push_str(text);
                continue;
            }
            Segment::Value(name) => name,
        };

        let (variable, value) = scope.require(name)?;
        if variable.constant && !variable.external {
            escaper.observe(value);
            out.push_str(value);
        } else {
            let escaped = escaper.escape(variable, value);
            out.push_str(
                &escaped.map_err(|reason| Error::Unsafe { variable: name.into(), reason })?,
            );
        }
    }
    Ok(out)
}

/// No escaping, for human-readable text and unknown content types.
pub struct Plain;

impl Escaper for Plain {
    fn escape(&mut self, _: &Variable, value: &str) -> Result<String, &'static str> {
        Ok(value.to_owned())
    }
}

/// A single line, such as a header or a name.
pub struct OneLine;

impl Escaper for OneLine {
    fn escape(&mut self, _: &Variable, value: &str) -> Result<String, &'static str> {
        if value.contains(char::is_control) {
            return Err("the value contains line breaks or control characters");
        }
        Ok(value.to_owned())
    }
}

/// Percent-encoding, for URL components and form fields.
pub struct Url;

impl Escaper for Url {
    fn escape(&mut self, _: &Variable, value: &str) -> Result<String, &'static str> {
        if matches!(value, "." | "..") {
            return Err("the value would change the URL path");
        }
        Ok(percent_encode(value))
    }
}

pub fn percent_encode(value: &str) -> String {
    const RESERVED: &AsciiSet =
        &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b':');
    utf8_percent_encode(value, RESERVED).to_string()
}

/// JSON escaping. Outside a string, numbers, booleans and dictionaries are inserted bare, and other
/// values are quoted.
#[derive(Default)]
pub struct Json {
    /// Whether the text so far ends inside a string.
    quoted: bool,
    /// Whether the text so far ends with a backslash that escapes the next character.
    escaped: bool,
}

impl Escaper for Json {
    fn observe(&mut self, text: &str) {
        for c in text.chars() {
            match c {
                _ if self.escaped => self.escaped = false,
                '\\' => self.escaped = true,
                '"' => self.quoted = !self.quoted,
                _ => {}
            }
        }
    }

    fn escape(&mut self, variable: &Variable, value: &str) -> Result<String, &'static str> {
        // That backslash would cancel the one that escapes a quote at the start of the value.
        if self.escaped {
            return Err("a variable must not directly follow a backslash");
        }

        let bare = ["bool", "dictionary", "float", "integer", "long"].contains(&&*variable.kind);
        let string = Value::from(value).to_string();
        Ok(match serde_json::from_str::<Value>(value) {
            // The template supplies the quotes, so strip those of the serialized string.
            _ if self.quoted => string[1..string.len() - 1].to_owned(),
            Ok(json) if bare => json.to_string(),
            _ => string,
        })
    }
}

/// XML escaping, for text and attribute values.
pub struct Xml;

impl Escaper for Xml {
    fn escape(&mut self, _: &Variable, value: &str) -> Result<String, &'static str> {
        let text = value.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
        Ok(text.replace('"', "&quot;").replace('\'', "&apos;"))
    }
}
