//! Corrects the modifiers that re-encode a value.
//!
//! In rsigma 0.23:
//! - `|base64offset` keeps a last character that depends on the text after the value;
//! - `|windash` varies only `-`, and not an option that the rule writes with `/`;
//! - `|windash` is ignored next to Base64, and UTF-16 is ignored without it.

use super::{COMPARISONS, Error, field_name, has_wildcard, number_as_text};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use rsigma_parser::{DetectionItem, FieldSpec, Modifier, SigmaString, SigmaValue};

const BASE64: &[Modifier] = &[Modifier::Base64, Modifier::Base64Offset];
const UTF16: &[Modifier] = &[Modifier::Wide, Modifier::Utf16, Modifier::Utf16be];
const POSITIONS: &[Modifier] = &[Modifier::Contains, Modifier::StartsWith, Modifier::EndsWith];

/// Returns the items that together have the meaning of `item`.
pub(super) fn apply(mut item: DetectionItem) -> Result<Vec<DetectionItem>, Error> {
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
        return Ok(vec![item]);
    }
    if item.values.iter().any(has_wildcard) {
        return Err(Error::Wildcards(field_name(&item)));
    }
    if base64 == 0 && utf16 > 0 {
        return Err(Error::BareUtf16(field_name(&item)));
    }
    if base64 > 0 && has_dashes {
        return Err(Error::EncodedDashes(field_name(&item)));
    }

    item.values.iter_mut().for_each(number_as_text);
    if item.field.has_modifier(Modifier::Base64Offset) {
        return Ok(expand_offsets(item));
    }
    if has_dashes {
        for value in &mut item.values {
            if let Some(text) = plain_text(value) {
                *value = literal(&options_with_dashes(&text));
            }
        }
    }
    Ok(vec![item])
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

/// Replaces the values of an item with their Base64 forms, of which any one may match.
fn expand_offsets(DetectionItem { field, values }: DetectionItem) -> Vec<DetectionItem> {
    let forms = |value: SigmaValue| match plain_text(&value) {
        Some(text) => at_each_offset(&to_bytes(&text, &field)),
        None => vec![value],
    };
    let forms: Vec<Vec<SigmaValue>> = values.into_iter().map(forms).collect();
    let needs_each_value = field.has_modifier(Modifier::All) && !field.has_modifier(Modifier::Neq);

    let mut field = field;
    field.modifiers.retain(|modifier| {
        !UTF16.contains(modifier) && !matches!(modifier, Modifier::Base64Offset | Modifier::All)
    });
    if !field.modifiers.iter().any(|modifier| POSITIONS.contains(modifier)) {
        field.modifiers.push(Modifier::Contains);
    }

    let lists = if needs_each_value { forms } else { vec![forms.concat()] };
    lists.into_iter().map(|values| DetectionItem { field: field.clone(), values }).collect()
}

/// Returns `text` in the character encoding that the field's modifiers name.
fn to_bytes(text: &str, field: &FieldSpec) -> Vec<u8> {
    const BYTE_ORDER_MARK: u16 = 0xfeff;

    let units = text.encode_utf16();
    if field.has_modifier(Modifier::Wide) {
        units.flat_map(u16::to_le_bytes).collect()
    } else if field.has_modifier(Modifier::Utf16be) {
        units.flat_map(u16::to_be_bytes).collect()
    } else if field.has_modifier(Modifier::Utf16) {
        [BYTE_ORDER_MARK].into_iter().chain(units).flat_map(u16::to_le_bytes).collect()
    } else {
        text.into()
    }
}

/// Encodes `bytes` at each of the three positions in a Base64 group, and keeps only the characters
/// whose six bits all come from `bytes`.
fn at_each_offset(bytes: &[u8]) -> Vec<SigmaValue> {
    let encode = |offset: usize| {
        let encoded = STANDARD_NO_PAD.encode([&[0; 2][..offset], bytes].concat());
        let first = (offset * 8).div_ceil(6);
        let end = (offset + bytes.len()) * 8 / 6;
        (first < end).then(|| literal(&encoded[first..end]))
    };
    (0..3).filter_map(encode).collect()
}
