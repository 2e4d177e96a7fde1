//! Checks the modifiers that re-encode a value, and keeps `|windash` from varying a path's slashes.

use super::{COMPARISONS, Error, field_name, has_wildcard, number_as_text, wildcards_to_regex};
use rsigma_parser::{DetectionItem, Modifier, SigmaString, SigmaValue};

const BASE64: &[Modifier] = &[Modifier::Base64, Modifier::Base64Offset];
const UTF16: &[Modifier] = &[Modifier::Wide, Modifier::Utf16, Modifier::Utf16be];
/// The spellings that `|windash` accepts for the start of an option.
const DASHES: [char; 5] = ['-', '/', '\u{2013}', '\u{2014}', '\u{2015}'];

/// Rewrites an item whose values are encoded, or rejects it.
pub(super) fn apply(item: &mut DetectionItem) -> Result<(), Error> {
    let count = |wanted: &[Modifier]| {
        item.field.modifiers.iter().filter(|modifier| wanted.contains(modifier)).count()
    };
    let base64 = count(BASE64);
    let utf16 = count(UTF16);
    let has_dashes = item.field.has_modifier(Modifier::WindAsh);

    let is_plain = base64 + utf16 == 0 && !has_dashes;
    // The engine explains these conflicts itself.
    let has_conflict = count(COMPARISONS) > 0 || base64 > 1 || utf16 > 1;
    if is_plain || has_conflict {
        return Ok(());
    }
    if item.values.iter().any(has_wildcard) {
        return Err(Error::Wildcards(field_name(item)));
    }
    if base64 == 0 && utf16 > 0 {
        return Err(Error::BareUtf16(field_name(item)));
    }
    if base64 > 0 && has_dashes {
        return Err(Error::EncodedDashes(field_name(item)));
    }

    item.values.iter_mut().for_each(number_as_text);
    if has_dashes {
        vary_options(item);
    }
    Ok(())
}

/// Makes `|windash` vary only dashes, and the slashes that start options.
fn vary_options(item: &mut DetectionItem) {
    let mut has_fixed_sign = false;
    for value in &mut item.values {
        if let Some(text) = plain_text(value) {
            let text = options_with_dashes(&text);
            has_fixed_sign |= text.contains(&DASHES[1..]);
            *value = literal(&text);
        }
    }
    if !has_fixed_sign || item.field.has_modifier(Modifier::Neq) {
        return;
    }

    wildcards_to_regex(item);
    let any_dash = format!("[{}]", String::from_iter(DASHES));
    for value in &mut item.values {
        if let SigmaValue::String(regex) = value {
            *value = literal(&regex.original.replace(r"\-", &any_dash));
        }
    }
}

fn plain_text(value: &SigmaValue) -> Option<String> {
    let SigmaValue::String(text) = value else { return None };
    text.as_plain()
}

fn literal(text: &str) -> SigmaValue {
    SigmaValue::String(SigmaString::from_raw(text))
}

/// Replaces each `/` that starts a word with `-`, for which the engine tries every spelling.
fn options_with_dashes(text: &str) -> String {
    let is_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    let respell = |(at, letter): (usize, char)| {
        let is_option =
            letter == '/' && !text[..at].ends_with(is_word) && text[at + 1..].starts_with(is_word);
        if is_option { '-' } else { letter }
    };
    text.char_indices().map(respell).collect()
}
