//! Rewrites a query from the spellings that analysts use into the one that the parser reads.
//!
//! `EventID IN (1, 3) && !Image='C:\Temp\*'` becomes
//! `EventID:(1 OR 3) AND NOT Image="C:\\Temp\\*"`. Text that is already *canonical* stays as it
//! is. Every release reads canonical text in the same way, so only that is stored or sent to other
//! nodes. A stored query that is not canonical was misread by the release that stored it.

mod ambiguity;
mod paths;
mod quotes;

pub use quotes::{quote, quote_parts};

use super::comparison::split_operator;
use super::fields::{HOST, is_address_field, is_field_name, is_well_known, leading_name};
use super::parser::{Result, field_prefix, first_word, invalid, is_operator};
use ipnet::IpNet;
use quotes::{split_quoted, starts_quoted};
use std::net::IpAddr;

const LIST_USAGE: &str = "write a list as `EventID IN (1, 3)`, with commas between its values";

/// Returns the canonical spelling of a query, or refuses text that has two plausible meanings.
pub(super) fn rewrite(text: &str) -> Result<String> {
    let canonical = rewrite_once(text)?;
    // Replacing one symbol can expose another, as in `a&&&&b:1`.
    if canonical != text && rewrite_once(&canonical)? != canonical {
        return invalid("put spaces around operators, and quotes around text that has their signs");
    }
    Ok(canonical)
}

fn rewrite_once(text: &str) -> Result<String> {
    let mut rewriter = Rewriter { rest: text, ..Rewriter::default() };
    loop {
        rewriter.copy_spaces();
        if rewriter.rest.is_empty() {
            return Ok(rewriter.output);
        }
        rewriter.token()?;
    }
}

/// The field to which a value applies.
#[derive(Clone, Copy)]
struct Subject<'a> {
    field: &'a str,
    /// Whether the value is a regular expression, whose backslashes are its own.
    is_regex: bool,
}

#[derive(Default)]
struct Rewriter<'a> {
    rest: &'a str,
    output: String,
    /// The field whose operator has been read, and whose value comes next.
    pending: Option<Subject<'a>>,
    /// For each open parenthesis, the field whose values it holds, as in `user:(a OR b)`.
    groups: Vec<Option<Subject<'a>>>,
}

impl<'a> Rewriter<'a> {
    /// Passes on the next `length` bytes unchanged.
    fn copy(&mut self, length: usize) {
        let (copied, rest) = self.rest.split_at(length);
        self.output += copied;
        self.rest = rest;
    }

    fn copy_until(&mut self, rest: &str) {
        self.copy(self.rest.len() - rest.len());
    }

    fn copy_spaces(&mut self) {
        self.copy_until(self.rest.trim_start());
    }

    /// Writes an operator such as `AND` in place of a symbol of `length` bytes.
    fn replace_symbol(&mut self, length: usize, operator: &str) {
        self.rest = self.rest[length..].trim_start();
        if self.output.ends_with(|c: char| !c.is_whitespace() && c != '(') {
            self.output.push(' ');
        }
        self.output += operator;
        self.output.push(' ');
    }

    fn group_subject(&self) -> Option<Subject<'a>> {
        *self.groups.last()?
    }

    fn token(&mut self) -> Result<()> {
        let word = next_word(self.rest);
        if self.rest.starts_with("&&") {
            self.replace_symbol(2, "AND");
        } else if self.rest.starts_with("||") {
            self.replace_symbol(2, "OR");
        } else if self.rest.starts_with('|') {
            self.command();
        } else if self.rest.starts_with('(') {
            let subject = self.pending.take().or(self.group_subject());
            self.groups.push(subject);
            self.copy(1);
        } else if self.rest.starts_with(')') {
            self.groups.pop();
            self.copy(1);
        } else if is_operator(word) {
            self.copy(word.len());
        } else if let Some(subject) = self.pending.take() {
            self.value(subject)?;
        } else if !self.sign()? {
            self.term()?;
        }
        Ok(())
    }

    /// Passes on a command after a bar. Only `where` has a filter, which is left to be rewritten.
    fn command(&mut self) {
        self.copy(1);
        self.copy_spaces();

        let name = first_word(self.rest);
        if name.eq_ignore_ascii_case("where") {
            self.copy(name.len());
        } else {
            self.copy(self.rest.find('|').unwrap_or(self.rest.len()));
        }
    }

    /// Rewrites a `!`, `-` or `+` before a term. Returns `false` if there is none.
    fn sign(&mut self) -> Result<bool> {
        let Some(term) = self.rest.strip_prefix(['!', '-', '+']) else { return Ok(false) };
        let is_clear = term.starts_with('(')
            || starts_quoted(term)
            || compared_field(term).is_some_and(is_well_known);
        let word = next_word(term);

        if self.rest.starts_with('!') {
            if !is_clear
                && !term.trim_start().starts_with(|c: char| c.is_alphanumeric() || c == '(')
            {
                return Ok(false);
            }
        } else if !is_clear {
            // Command lines have such words: `-enc`, `-Confirm:$false`, `+x`.
            if word.starts_with(char::is_alphabetic) || word.parse::<IpAddr>().is_ok() {
                return ambiguity::signed_word(&self.rest[..1], word);
            }
            return Ok(false);
        }

        if self.rest.starts_with('+') {
            // Every term is required anyway.
            self.rest = term;
        } else {
            self.replace_symbol(1, "NOT");
        }
        Ok(true)
    }

    fn term(&mut self) -> Result<()> {
        if let Some(subject) = self.group_subject() {
            let start = self.rest;
            self.value(subject)?;
            let value = &start[..start.len() - self.rest.len()];
            return ambiguity::check_neighbors(subject.field, value, self.rest);
        }
        if starts_quoted(self.rest) {
            return self.quoted(None);
        }

        let word = next_word(self.rest);
        // `fd00::/8` is a network, but `f:2001:db8::/32` has a field.
        let has_field = field_prefix(word).is_some_and(|name| name.len() < "fd00".len());
        if !has_field && let Ok(network) = word.parse::<IpNet>() {
            ambiguity::check_network(network)?;
            // A record may also spell out the network, as that of a firewall rule does.
            self.output += &format!("({HOST}:{word} OR \"{word}\")");
            self.rest = &self.rest[word.len()..];
        } else if !self.list()? && !self.comparison()? {
            self.rest = &self.rest[word.len()..];
            ambiguity::check_text(word, self.rest)?;
            self.output += &paths::rewrite(word, "")?;
        }
        Ok(())
    }

    /// Passes on a field and its operator. Returns `false` if the next word is plain text.
    fn comparison(&mut self) -> Result<bool> {
        let start = self.rest;
        let field = leading_name(start);
        let after_field = &start[field.len()..];
        if !is_field_name(field) {
            return Ok(false);
        }

        if field_prefix(first_word(start)).is_some() {
            ambiguity::check_field(field)?;
            self.copy(field.len() + 1);
            self.pending = Some(Subject { field, is_regex: false });
            return Ok(true);
        }
        // Kibana writes `user : ann`.
        if is_well_known(field)
            && let Some(value) = after_field.trim_start().strip_prefix(": ")
        {
            self.output += &format!("{field}:");
            self.rest = value.trim_start();
            self.pending = Some(Subject { field, is_regex: false });
            return Ok(true);
        }

        let Some((operator, value)) = split_operator(after_field) else { return Ok(false) };
        let is_spaced = after_field.starts_with(char::is_whitespace);
        let is_even = is_spaced == value.starts_with(char::is_whitespace);
        ambiguity::check_operator(field, operator, value, is_even)?;
        if !is_even {
            return Ok(false);
        }

        let subject = Subject { field, is_regex: operator == "=~" };
        if after_field.starts_with("='") && !is_well_known(field) {
            // Some logs have the text `name='value'`, and no such field.
            self.output += &format!("({field}=");
            self.rest = value;
            self.quoted(Some(subject))?;
            self.output += &format!(" OR {})", quote(&start[..start.len() - self.rest.len()]));
        } else {
            self.copy_until(value);
            self.pending = Some(subject);
        }
        Ok(true)
    }

    /// Rewrites `FIELD IN (a, b)` or its negation. Returns `false` if no list comes next.
    fn list(&mut self) -> Result<bool> {
        let field = leading_name(self.rest);
        let Some((is_negated, values)) = split_list_operator(&self.rest[field.len()..]) else {
            return Ok(false);
        };
        if !is_field_name(field) {
            return Ok(false);
        }

        self.output += if is_negated { "NOT " } else { "" };
        self.output += &format!("{field}:(");
        self.rest = values;
        loop {
            self.list_value(field)?;
            self.rest = self.rest.trim_start();
            if let Some(rest) = self.rest.strip_prefix([')', ']']) {
                self.rest = rest;
                self.output.push(')');
                return Ok(true);
            }

            let Some(rest) = self.rest.strip_prefix(',') else { return invalid(LIST_USAGE) };
            self.rest = rest;
            self.output += " OR ";
        }
    }

    fn list_value(&mut self, field: &str) -> Result<()> {
        self.rest = self.rest.trim_start();
        if let Some((text, rest)) = split_quoted(self.rest)? {
            self.rest = rest;
            return self.write_quoted(&text, field);
        }

        let word = first_word(self.rest).split([',', ']']).next().unwrap_or_default();
        if word.is_empty() {
            return invalid(LIST_USAGE);
        }
        self.rest = &self.rest[word.len()..];

        // Anything else could be taken for an operator.
        let is_plain = |c: char| c.is_alphanumeric() || "._:/*?".contains(c);
        if word.chars().all(is_plain) && !is_operator(word) {
            self.output += word;
            return Ok(());
        }
        self.write_quoted(word, field)
    }

    fn value(&mut self, subject: Subject<'a>) -> Result<()> {
        if starts_quoted(self.rest) {
            return self.quoted(Some(subject));
        }

        let word = next_word(self.rest);
        if subject.is_regex {
            self.copy(word.len());
        } else if word.starts_with(['[', '{']) {
            // A range has spaces.
            self.copy(self.rest.find([']', '}']).map_or(word.len(), |end| end + 1));
        } else {
            self.rest = &self.rest[word.len()..];
            ambiguity::check_value(subject.field, word, self.rest)?;
            self.output += &paths::rewrite(word, subject.field)?;
        }
        Ok(())
    }

    /// Rewrites a text in any kind of quotation marks.
    fn quoted(&mut self, subject: Option<Subject<'_>>) -> Result<()> {
        let is_straight = self.rest.starts_with('"');
        let Some((text, rest)) = split_quoted(self.rest)? else { return Ok(()) };
        self.rest = rest;
        ambiguity::check_suffix(rest)?;

        let field = subject.map_or("", |subject| subject.field);
        let is_enclosed = is_straight && self.output.ends_with('(') && rest.starts_with(')');
        let is_regex = subject.is_some_and(|subject| subject.is_regex);
        if is_regex || (is_enclosed && paths::has_doubtful_escape(&text)) {
            self.output += &quotes::enclose(&text);
            return Ok(());
        }
        self.write_quoted(&text, field)
    }

    fn write_quoted(&mut self, text: &str, field: &str) -> Result<()> {
        // In quotes, the parser would compare a network as text.
        if is_address_field(field) && text.parse::<IpNet>().is_ok() {
            self.output += text;
            self.output += if quotes::ends_value(self.rest) { "" } else { " " };
        } else {
            self.output += &quotes::enclose(&paths::rewrite(text, field)?);
        }
        Ok(())
    }
}

/// Returns the first word of `text`. It also ends at an `&&` that is not a part of a value such as
/// `*a&&b*`.
fn next_word(text: &str) -> &str {
    let word = first_word(text);
    let is_operator = |at: &usize| {
        let after = word[at + 2..].trim_start_matches(['!', '-']);
        after.is_empty() || compared_field(after).is_some()
    };
    let end = word.match_indices("&&").map(|(at, _)| at).find(is_operator);
    &word[..end.unwrap_or(word.len())]
}

/// Returns the field if `text` begins with one and an operator, as in `user:` or `port>`.
fn compared_field(text: &str) -> Option<&str> {
    let field = leading_name(text);
    let has_operator = text[field.len()..].starts_with([':', '=', '!', '<', '>']);
    (has_operator && is_field_name(field)).then_some(field)
}

/// Splits off ` IN (`, ` NOT IN (`, or Kusto's `in~` and `!in`. Returns whether it negates, and
/// the text after the bracket.
pub(crate) fn split_list_operator(text: &str) -> Option<(bool, &str)> {
    fn strip<'a>(text: &'a str, word: &str) -> Option<&'a str> {
        let (start, rest) = text.trim_start().split_at_checked(word.len())?;
        start.eq_ignore_ascii_case(word).then_some(rest)
    }

    let text = text.strip_prefix(char::is_whitespace)?;
    let negated = strip(text, "not ").or_else(|| strip(text, "!"));
    let rest = strip(negated.unwrap_or(text), "in")?;
    let values = rest.trim_start_matches('~').trim_start().strip_prefix(['(', '['])?;
    Some((negated.is_some(), values))
}

#[cfg(test)]
mod tests;
