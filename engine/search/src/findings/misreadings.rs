//! Recognizes the words of a search for findings that parse, but do not select what they seem to.

use super::FIELDS;
use super::event_names::canonical;
use crate::query::split_list_operator;
use domain::event::file_name;
use formatting::visible;

/// The operators of Kusto that would be read as text.
const WORD_OPERATORS: [&str; 5] = ["contains", "has", "has_any", "startswith", "endswith"];

/// Checks a value of `field`, which is empty for a word without one.
pub(super) fn check_value(field: &str, value: &str, is_quoted: bool) -> Result<(), String> {
    if !is_quoted && value.starts_with(['‘', '’', '‚', '„', '«']) {
        return Err("Only straight double quotes are supported".into());
    }

    let has_drive = value.get(1..3) == Some(r":\");
    let is_path = match field {
        "process" | "file" => true,
        "" => has_drive || value.starts_with('\\') || value.starts_with(r"*\"),
        _ => false,
    };
    let name = file_name(value);
    let directory = value[..value.len() - name.len()].trim_matches(['*', '\\', '/']);
    // The path ends at the space in `C:\Program Files`.
    let is_cut = has_drive && !is_quoted && name.eq_ignore_ascii_case("program");
    if is_path && !directory.is_empty() && (name.is_empty() || name.starts_with('*') || is_cut) {
        return Err(format!(
            "Findings keep only the names of files, so they cannot be selected by `{}`. Write a \
             name, as in `process:cmd.exe`, or search the events for a directory",
            visible(value)
        ));
    }
    Ok(())
}

/// Refuses the name of a field before a word such as `IN`. `rest` is the search after the name.
pub(super) fn check_operator(word: &str, rest: &str) -> Result<(), String> {
    let field = canonical(word);
    if !FIELDS.iter().any(|(name, ..)| *name == field) {
        return Ok(());
    }

    if let Some((is_negated, _)) = split_list_operator(rest) {
        let negation = if is_negated { "NOT " } else { "" };
        return Err(format!("Write a list as `{negation}{field}:(a OR b)`"));
    }
    let next = rest.split_whitespace().next().unwrap_or_default();
    if WORD_OPERATORS.iter().any(|operator| operator.eq_ignore_ascii_case(next)) {
        return Err(format!(
            "There is no operator `{next}`. Write `{field}:text`, which matches any part of a value"
        ));
    }
    Ok(())
}
