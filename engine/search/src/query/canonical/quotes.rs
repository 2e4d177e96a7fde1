//! Reads and writes quoted text.
//!
//! The text between the marks keeps its escapes: `\"`, `\\`, `\*` and `\?`.

use super::paths::has_doubtful_escape;
use crate::query::parser::{Result, invalid, is_operator};

/// The marks that open a text, each with those that may close it. Word processors and chat
/// programs put the typographic ones in place of straight ones.
const MARKS: [(&str, &str); 2] = [("'‘’‚", "'‘’"), ("“”„«", "“”»\"")];

/// Removes the `@` of Kusto's verbatim strings.
fn without_prefix(text: &str) -> &str {
    text.strip_prefix('@').unwrap_or(text)
}

pub(super) fn starts_quoted(text: &str) -> bool {
    let opens = |c: char| c == '"' || MARKS.iter().any(|(openers, _)| openers.contains(c));
    without_prefix(text).starts_with(opens)
}

/// Returns whether a value can end before `rest`.
pub(super) fn ends_value(rest: &str) -> bool {
    rest.chars().next().is_none_or(|c| c.is_whitespace() || ")]|&,".contains(c))
}

/// Splits off the quoted text at the start of `text`, if there is one. Returns it without its
/// marks, and the rest.
pub(super) fn split_quoted(text: &str) -> Result<Option<(String, &str)>> {
    let mut chars = without_prefix(text).chars();
    let Some(opener) = chars.next() else { return Ok(None) };
    let inner = chars.as_str();

    let split = match MARKS.iter().find(|(openers, _)| openers.contains(opener)) {
        Some((_, closers)) => split_at_mark(inner, closers),
        None if opener == '"' => {
            closing_quote(inner).map(|end| (inner[..end].to_owned(), &inner[end + 1..]))
        }
        None => return Ok(None),
    };
    match split {
        None if opener == '"' => invalid("a quotation mark is not closed"),
        None => invalid(format!(
            "the quotation mark {opener} is not closed; to search for it, put the text in double \
             quotes"
        )),
        split => Ok(split),
    }
}

/// Finds the straight quote that ends a text. `\"` ends it only if no other quote can, as in
/// `"C:\Temp\"`.
fn closing_quote(inner: &str) -> Option<usize> {
    let mut after_backslash = None;
    let mut chars = inner.char_indices();
    while let Some((at, c)) = chars.next() {
        if c == '"' {
            // A quote that cannot end a value opens the next one.
            return after_backslash.filter(|_| !ends_value(&inner[at + 1..])).or(Some(at));
        }
        if c == '\\'
            && let Some((quote, '"')) = chars.next()
            && ends_value(&inner[quote + 1..])
        {
            after_backslash = Some(quote);
        }
    }
    after_backslash
}

/// Splits at the first of `closers` that ends a value, so an apostrophe in a word does not.
fn split_at_mark<'a>(inner: &'a str, closers: &str) -> Option<(String, &'a str)> {
    let mut text = String::new();
    for (at, c) in inner.char_indices() {
        let rest = &inner[at + c.len_utf8()..];
        if closers.contains(c) && ends_value(rest) {
            return Some((text, rest));
        }

        match (c, ends_in_escape(&text)) {
            ('"', false) => text.push('\\'),
            ('\'', true) => _ = text.pop(),
            _ => {}
        }
        text.push(c);
    }
    None
}

/// Returns whether the last backslash of `text` would escape the next character.
fn ends_in_escape(text: &str) -> bool {
    (text.len() - text.trim_end_matches('\\').len()) % 2 == 1
}

/// Puts a text that has its escapes in straight quotes.
pub(super) fn enclose(text: &str) -> String {
    let padding = if ends_in_escape(text) { r"\" } else { "" };
    format!("\"{text}{padding}\"")
}

/// Returns a query's notation for exactly this value.
pub fn quote(value: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-' | '@');
    let is_word = !value.is_empty() && !value.starts_with('-') && value.chars().all(is_plain);
    if is_word && !is_operator(value) { value.to_owned() } else { quote_parts(&[value]) }
}

/// Returns the notation for a value that consists of `parts`, with any text between them.
///
/// A `?` stands for each line break or control character, which a form or a terminal would alter.
pub fn quote_parts(parts: &[&str]) -> String {
    let mut text = String::new();
    for (index, part) in parts.iter().enumerate() {
        text += if index > 0 { "*" } else { "" };
        for c in part.chars() {
            match c {
                '"' | '\\' | '*' | '?' => text.extend(['\\', c]),
                _ if c.is_control() || matches!(c, '\u{2028}' | '\u{2029}') => text.push('?'),
                _ => text.push(c),
            }
        }
    }

    // Alone in parentheses, `"CORP\*"` has a literal star.
    if has_doubtful_escape(&text) { format!("(\"{text}\")") } else { format!("\"{text}\"") }
}
