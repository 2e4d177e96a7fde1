//! Refuses the forms that have two plausible meanings, or one that a search cannot express. As
//! plain text they would match nothing, and their negation everything.

use super::quotes::starts_quoted;
use crate::query::fields::{is_field_name, is_well_known};
use crate::query::parser::{Result, first_word, invalid, is_operator};
use ipnet::IpNet;
use std::net::IpAddr;

const OR_QUOTE: &str = "or put the text in quotes";

/// The operators of Kusto and SQL that are words, each with its replacement.
const WORD_OPERATORS: [(&str, &str); 11] = [
    ("contains", "=*text*"),
    ("has", "=*text*"),
    ("has_any", " IN (*a*, *b*)"),
    ("has_all", ":(*a* AND *b*)"),
    ("like", "=*text*"),
    ("startswith", "=text*"),
    ("endswith", "=*text"),
    ("matches", "=~\"expression\""),
    ("between", ":[1 TO 5]"),
    ("in", " IN (a, b)"),
    ("is", "=value"),
];

/// The most words that the name of a directory is taken to have, as in `Program Files (x86)`.
const MAX_DIRECTORY_WORDS: usize = 4;

/// Refuses `-word` or `+word`.
pub(super) fn signed_word<T>(sign: &str, word: &str) -> Result<T> {
    let term =
        if sign == "-" { format!("`NOT {word}` to exclude it") } else { format!("`{word}`") };
    invalid(format!("{sign}{word}: write {term}, or \"{sign}{word}\" to search for this text"))
}

/// Refuses `10.0.0.5/22`, which is how some firewalls write an address and a port.
pub(super) fn check_network(network: IpNet) -> Result<()> {
    if network == network.trunc() {
        return Ok(());
    }
    invalid(format!("{network}: write the network as {}, {OR_QUOTE}", network.trunc()))
}

pub(super) fn check_field(field: &str) -> Result<()> {
    match field {
        "_exists_" => invalid("write `FIELD:*` for the events that have a field"),
        _ => Ok(()),
    }
}

/// Checks an operator such as `=`. It `is_even` if it has spaces on both sides or on neither.
pub(super) fn check_operator(field: &str, operator: &str, rest: &str, is_even: bool) -> Result<()> {
    if operator == "<" && rest.starts_with('>') {
        return invalid(format!("write `{field}!=value` instead of `<>`, {OR_QUOTE}"));
    }
    if !is_even && is_well_known(field) {
        return invalid(format!("write `{field}{operator}value` without spaces, {OR_QUOTE}"));
    }
    Ok(())
}

/// Checks a word without a field, and the query after it.
pub(super) fn check_text(word: &str, rest: &str) -> Result<()> {
    if word == "&" {
        return invalid(format!("write AND instead of `&`, {OR_QUOTE}"));
    }
    if !is_field_name(word) {
        return Ok(());
    }

    let next = first_word(rest);
    let name = next.trim_start_matches('!').trim_end_matches("_cs");
    let known = WORD_OPERATORS.iter().find(|(operator, _)| operator.eq_ignore_ascii_case(name));
    let Some((operator, replacement)) = known else { return Ok(()) };

    // Messages have some of these words too, as in `user has logged on`.
    let operand = rest.trim_start()[next.len()..].trim_start();
    let is_prose = matches!(*operator, "has" | "like" | "in" | "is") && next == *operator;
    let has_operand =
        starts_quoted(operand) || operand.starts_with('(') || operand.starts_with("regex ");
    if has_operand || (is_well_known(word) && !is_prose) {
        return invalid(format!(
            "there is no operator `{next}`: write `{word}{replacement}`, {OR_QUOTE}"
        ));
    }
    Ok(())
}

/// Checks a value without quotes, and the query after it.
pub(super) fn check_value(field: &str, value: &str, rest: &str) -> Result<()> {
    if let Some(negated) = value.strip_prefix('!') {
        return invalid(format!("write `NOT {field}:{negated}` to exclude a value, {OR_QUOTE}"));
    }

    let is_numbers = value.chars().all(|c| c.is_ascii_digit() || matches!(c, '.' | '/' | ','));
    if value.ends_with(',') || (is_numbers && value.contains(',')) {
        return invalid(format!("{value}: write a list as `{field} IN (a, b)`, {OR_QUOTE}"));
    }

    let is_address = |text: &str| text.parse::<IpAddr>().is_ok();
    if value.split_once(['/', '-']).is_some_and(|(from, to)| is_address(from) && is_address(to)) {
        return invalid(format!("{value}: write a network as 10.1.0.0/24, {OR_QUOTE}"));
    }

    if continues_after_space(value, rest) {
        return invalid(format!(
            "the value of {field} has a space after {value}; put it in quotes"
        ));
    }
    Ok(())
}

/// Returns whether a value is the start of `C:\Program Files\*` or of `NT AUTHORITY\SYSTEM`.
fn continues_after_space(value: &str, rest: &str) -> bool {
    let is_unfinished = match value.rsplit_once('\\') {
        Some((_, name)) => !name.contains('.') && !name.ends_with('*'),
        None => value.eq_ignore_ascii_case("nt"),
    };
    if !is_unfinished || !rest.starts_with(' ') {
        return false;
    }

    let is_name = |name: &str| {
        !name.is_empty() && !is_operator(name) && !name.contains([':', '=', '"', '|', '&'])
    };
    for word in rest.split_whitespace().take(MAX_DIRECTORY_WORDS) {
        let (name, path) = word.split_once('\\').unzip();
        if !is_name(name.unwrap_or(word)) {
            break;
        }
        if path.is_some() {
            return true;
        }
    }
    value.to_ascii_lowercase().ends_with(r":\program")
}

/// Checks what follows a closing quote.
pub(super) fn check_suffix(rest: &str) -> Result<()> {
    match rest.chars().next() {
        Some(',') => invalid("join terms with AND or OR, and write a list as `FIELD IN (a, b)`"),
        Some('~' | '^') => invalid("a search has no fuzzy matches or boosts; use `*` for any text"),
        _ => Ok(()),
    }
}

/// Refuses `field:(a b)`. Lucene takes that for alternatives, whereas a space means `AND`.
pub(super) fn check_neighbors(field: &str, value: &str, rest: &str) -> Result<()> {
    let is_exact = !value.contains(['*', '?']) && !value.starts_with(['<', '>', '[', '{']);
    let next = rest.trim_start();
    let is_value = starts_quoted(next)
        || (next.starts_with(char::is_alphanumeric) && !is_operator(first_word(next)));
    if is_exact && is_value {
        return invalid(format!(
            "put OR between the values of {field}, or quotes around one that has a space"
        ));
    }
    Ok(())
}
