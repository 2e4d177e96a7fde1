//! A recursive descent parser for the filters of queries.
//!
//! An example is `user:alice (dst_port:[1 TO 1024] OR "failed password")`. Each term becomes a
//! Sigma test: a field, a modifier such as `|gte` (empty for equality), and values. In a *Sigma
//! string*, `*` and `?` are wildcards, and `\\` is one backslash. The parser reads only the
//! [`canonical`] spelling.
//!
//! The `Grammar` trait supplies the precedence of `OR`, `AND` and `NOT` in `disjunction` and
//! `unary`, and calls `primary` for each operand. A `Scope` holds the nesting depth and, after
//! `field:`, the field to which bare values apply. Conditions refer to terms by their index.

use super::fields::{ENDPOINTS, HOST, check_field, expand_shorthand, is_built_in, is_field_name};
use super::{Column, Condition, Query, QueryError, Term, canonical};
use domain::boolean::{Connective, Grammar, Scope};
use rules::RAW_RECORD;
use serde_json::Value;
use std::net::IpAddr;

const MAX_QUERY_BYTES: usize = 16 << 10;
const MAX_TERMS: usize = 700;
const MAX_DEPTH: usize = 16;

pub(super) type Result<T> = std::result::Result<T, QueryError>;

pub(super) fn invalid<T>(reason: impl Into<String>) -> Result<T> {
    Err(QueryError(reason.into()))
}

pub(super) fn parse(written: &str) -> Result<Query> {
    check_length(written)?;
    let text = canonical::rewrite(written)?;
    check_length(&text)?;

    let mut parser = Parser { rest: &text, ..Parser::default() };
    let first = text.split('|').next().unwrap_or_default().trim();
    let condition = match first {
        "" | "*" => {
            parser.accept("*");
            Condition::All(Vec::new())
        }
        _ => parser.disjunction(Scope::default())?,
    };
    let filter = text[..text.len() - parser.rest.len()].trim().to_owned();

    let pipeline = parser.pipeline()?;
    if !parser.rest.trim().is_empty() {
        return invalid("a closing parenthesis has no opening one");
    }

    let Parser { terms, optional_fields, .. } = parser;
    Ok(Query { terms, condition, pipeline, optional_fields, filter, text })
}

fn check_length(text: &str) -> Result<()> {
    if text.len() > MAX_QUERY_BYTES {
        return invalid(format!("shorten the query to {} KiB", MAX_QUERY_BYTES >> 10));
    }
    Ok(())
}

pub(super) fn first_word(text: &str) -> &str {
    let is_end = |c: char| c.is_whitespace() || matches!(c, '(' | ')' | '|' | '"');
    text.trim_start().split(is_end).next().unwrap_or_default()
}

/// Returns the name in `name:`, unless the word is an address, a URL, an ARN or a Windows path.
pub(super) fn field_prefix(word: &str) -> Option<&str> {
    let (name, value) = word.split_once(':')?;
    let is_text =
        word.parse::<IpAddr>().is_ok() || value.starts_with("//") || word.starts_with("arn:aws");
    let is_path = name.len() == 1 && value.starts_with('\\');
    (is_field_name(name) && !is_text && !is_path).then_some(name)
}

pub(super) fn is_operator(word: &str) -> bool {
    ["and", "or", "not"].iter().any(|operator| operator.eq_ignore_ascii_case(word))
}

#[derive(Default)]
pub(super) struct Parser<'a> {
    pub rest: &'a str,
    pub terms: Vec<Term>,
    /// The names in terms such as `id=7`, which match as text if an event lacks the field.
    pub optional_fields: Vec<String>,
    pub regex_count: usize,
    /// Inside `where`: the columns that take the place of fields, and the one that each term tests.
    pub columns: Vec<Column>,
    pub tested_columns: Vec<usize>,
}

impl Grammar for Parser<'_> {
    type Term = usize;
    type Error = QueryError;

    // The top level counts as one.
    const MAX_DEPTH: usize = MAX_DEPTH - 1;

    fn too_deep() -> QueryError {
        QueryError(format!("the query is nested more than {MAX_DEPTH} deep"))
    }

    fn accept_connective(&mut self, connective: Connective) -> bool {
        match connective {
            Connective::Or => self.accept_word("or"),
            Connective::And => self.accept_and(),
            Connective::Not => self.accept_word("not"),
        }
    }

    fn primary(&mut self, scope: Scope<'_>) -> Result<Condition> {
        if self.accept("(") {
            let inner = self.disjunction(scope.nested())?;
            if !self.accept(")") {
                return invalid("a parenthesis is not closed");
            }
            Ok(inner)
        } else if let Some(field) = scope.field {
            self.value(field)
        } else if !self.columns.is_empty() {
            self.column_test(scope)
        } else if let Some(field) = self.field_name() {
            self.unary(scope.nested_in(field))
        } else if let Some(comparison) = self.comparison(scope)? {
            Ok(comparison)
        } else {
            self.word()
        }
    }
}

impl<'a> Parser<'a> {
    pub fn accept(&mut self, token: &str) -> bool {
        let rest = self.rest.trim_start().strip_prefix(token);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    pub fn peek_word(&self) -> &'a str {
        first_word(self.rest)
    }

    fn accept_word(&mut self, expected: &str) -> bool {
        let word = self.peek_word();
        word.eq_ignore_ascii_case(expected) && self.accept(word)
    }

    /// Returns whether another operand follows, before which `AND` is optional.
    fn accept_and(&mut self) -> bool {
        let is_end = matches!(self.rest.trim_start().chars().next(), None | Some(')' | '|'));
        if is_end || self.peek_word().eq_ignore_ascii_case("or") {
            return false;
        }
        self.accept_word("and");
        true
    }

    /// Consumes `name:`.
    fn field_name(&mut self) -> Option<&'a str> {
        let word = self.peek_word();
        let name = field_prefix(word)?;
        self.accept(&word[..=name.len()]).then_some(name)
    }

    /// Consumes a word or a quoted text, and returns it as a Sigma string.
    pub fn pattern(&mut self) -> Result<String> {
        if self.accept("\"") {
            return self.quoted_pattern();
        }

        let word = self.peek_word();
        if !word.is_empty() && !is_operator(word) && self.accept(word) {
            return Ok(word.to_owned());
        }
        match self.rest.trim() {
            "" => invalid("the query ends where a value belongs"),
            rest => invalid(format!("expected a value before {rest:?}")),
        }
    }

    /// Consumes the text after an opening quote. Only `\"` is unescaped; Sigma reads the rest.
    fn quoted_pattern(&mut self) -> Result<String> {
        let mut pattern = String::new();
        let mut chars = self.rest.chars();
        loop {
            match chars.next() {
                None => return invalid("a quotation mark is not closed"),
                Some('"') => break,
                Some('\\') if chars.as_str().starts_with('"') => {
                    chars.next();
                    pattern.push('"');
                }
                Some('\\') if chars.as_str().starts_with('\\') => {
                    chars.next();
                    pattern.push_str(r"\\");
                }
                Some(other) => pattern.push(other),
            }
        }

        self.rest = chars.as_str();
        Ok(pattern)
    }

    fn word(&mut self) -> Result<Condition> {
        check_word(self.peek_word())?;
        let pattern = self.pattern()?;
        match pattern.parse() {
            Ok(address) => {
                self.term(RAW_RECORD, "|re|i", vec![whole_address(address, &pattern).into()])
            }
            Err(_) => self.text(pattern),
        }
    }

    /// Requires text anywhere in the record, also with the escapes of JSON.
    pub fn text(&mut self, plain: String) -> Result<Condition> {
        let escaped = with_json_escapes(&plain);
        // Some JSON writers escape `/` as `\/`. `plain` is in the middle, so that `dedup` removes
        // each variant that equals it.
        let mut values = vec![plain.replace('/', r"\\/"), plain, escaped];
        values.dedup();
        self.term(RAW_RECORD, "|contains", values.into_iter().map(Value::from).collect())
    }

    /// Parses what follows `field:`, which is a bound, a range or a pattern.
    fn value(&mut self, field: &str) -> Result<Condition> {
        for (token, modifier) in [(">=", "|gte"), ("<=", "|lte"), (">", "|gt"), ("<", "|lt")] {
            if self.accept(token) {
                let bound = number(&self.pattern()?)?;
                return self.fields(field, &[(modifier, bound)]);
            }
        }
        // A square bracket includes its bound, and a brace excludes it.
        for (token, modifier) in [("[", "|gte"), ("{", "|gt")] {
            if self.accept(token) {
                return self.range(field, modifier);
            }
        }

        let is_quoted = self.rest.trim_start().starts_with('"');
        let pattern = self.pattern()?;
        if !is_quoted {
            check_value(field, &pattern)?;
        }

        if field == "account" {
            // Logs also write an account as `DOMAIN\name` and `name@domain`.
            let names = [format!(r"*\\{pattern}"), format!("{pattern}@*"), pattern];
            return self.term("user", "", names.map(Value::from).into());
        }

        let is_cidr = !is_quoted && is_network(&pattern)?;
        let address = pattern.parse::<IpAddr>().ok();
        let test = if pattern == "*" {
            ("|exists", true.into())
        } else if is_cidr {
            ("|cidr", pattern.into())
        } else if let Some(address) = address {
            // Events have addresses in their canonical spelling.
            ("", address.to_string().into())
        } else {
            // A value such as `007` stays text.
            let integer = pattern.parse::<i32>().ok().filter(|n| n.to_string() == pattern);
            ("", integer.map_or_else(|| pattern.into(), Value::from))
        };

        if field == HOST && (is_cidr || address.is_some()) {
            return self.any_field(&ENDPOINTS, &[test]);
        }
        self.fields(field, &[test])
    }

    /// Parses the rest of `[LOW TO HIGH]`.
    fn range(&mut self, field: &str, lower: &'static str) -> Result<Condition> {
        let usage = || QueryError("write a range as [1 TO 5], or put the value in quotes".into());
        let end = self.rest.find([']', '}']).ok_or_else(usage)?;
        let upper = if self.rest[end..].starts_with(']') { "|lte" } else { "|lt" };
        let words: Vec<&str> = self.rest[..end].split_whitespace().collect();
        self.rest = &self.rest[end + 1..];

        let [low, "TO" | "to", high] = words[..] else { return Err(usage()) };
        if let Ok(start) = low.parse::<f64>()
            && let Ok(end) = high.parse::<f64>()
            && start > end
        {
            return invalid(format!("the range from {low} to {high} is empty"));
        }

        let bounds = [(lower, low), (upper, high)].into_iter().filter(|(_, bound)| *bound != "*");
        let tests = bounds.map(|(modifier, bound)| Ok((modifier, number(bound)?)));
        match &tests.collect::<Result<Vec<_>>>()?[..] {
            [] => self.fields(field, &[("|exists", true.into())]),
            tests => self.fields(field, tests),
        }
    }

    /// Requires all `tests` of any field that `name` stands for.
    pub fn fields(&mut self, name: &str, tests: &[(&'static str, Value)]) -> Result<Condition> {
        self.any_field(expand_shorthand(name).unwrap_or(&[name]), tests)
    }

    fn any_field(&mut self, fields: &[&str], tests: &[(&'static str, Value)]) -> Result<Condition> {
        let mut any = Vec::new();
        for field in fields {
            let mut all = Vec::new();
            for (modifier, value) in tests {
                all.push(self.term(field, modifier, vec![value.clone()])?);
            }
            any.push(Condition::all(all));
        }
        Ok(Condition::any(any))
    }

    fn term(
        &mut self,
        field: &str,
        modifier: &'static str,
        values: Vec<Value>,
    ) -> Result<Condition> {
        check_field(field)?;
        if self.terms.len() == MAX_TERMS {
            return invalid(format!("a query has at most {MAX_TERMS} terms"));
        }
        self.terms.push(Term { field: field.to_owned(), modifier, values });
        Ok(Condition::Term(self.terms.len() - 1))
    }
}

/// Returns a regular expression for the `text` of an address that is not a part of a longer one.
fn whole_address(address: IpAddr, text: &str) -> String {
    // An escaped quote or space, such as `%20`, may come directly before it.
    const ESCAPE: &str = r"%[0-9a-f]{2}|\\u[0-9a-f]{4}";

    let text = regex::escape(text);
    match address {
        IpAddr::V4(_) => format!("(^|[^0-9]|{ESCAPE}){text}($|[^0-9])"),
        // A port may follow after a colon, unless that could be a further group.
        IpAddr::V6(_) => {
            format!("(^|[^0-9a-f]|{ESCAPE}){text}($|[^0-9a-f:]|:($|[^0-9a-f:]|[0-9]{{5}}))")
        }
    }
}

/// Rewrites a Sigma string so that it matches the same text inside a JSON string.
fn with_json_escapes(pattern: &str) -> String {
    let mut escaped = String::new();
    let mut chars = pattern.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            '\\' if matches!(chars.peek(), Some('*' | '?')) => {
                escaped.push(c);
                escaped.extend(chars.next());
            }
            '\\' => {
                chars.next_if_eq(&'\\');
                escaped += r"\\\\";
            }
            '"' => escaped += r#"\\""#,
            _ => escaped.push(c),
        }
    }
    escaped
}

/// Refuses a malformed comparison with a built-in field, which would match nothing as plain text.
fn check_word(word: &str) -> Result<()> {
    match word.split_once(['=', '!', '<', '>', ':']) {
        Some((name, _)) if is_built_in(name) && !word.contains("://") => invalid(format!(
            "{word}: write field=value, field!=value or field>number, or put it in quotes to \
             search for this text"
        )),
        _ => Ok(()),
    }
}

/// Refuses an unquoted value that is probably a mistake, and would silently match nothing.
fn check_value(field: &str, value: &str) -> Result<()> {
    let is_port = matches!(field, "port" | "src_port" | "dst_port");
    if is_port && !value.chars().all(|c| c.is_ascii_digit() || matches!(c, '*' | '?')) {
        return invalid(format!("{field} is a number: write 22, (22 OR 80) or [1 TO 1024]"));
    }

    // Other languages write a regular expression as `/a.+b/`. A path such as `/admin/` is allowed.
    let is_slashed = value.len() > 2 && value.starts_with('/') && value.ends_with('/');
    if is_slashed && value.contains(['.', '[', '^', '$', '+']) {
        let expression = &value[1..value.len() - 1];
        return invalid(format!(
            "{value}: write {field}=~\"{expression}\" for a regular expression, or quote the value"
        ));
    }
    Ok(())
}

fn is_network(text: &str) -> Result<bool> {
    let looks_like_network = text.split_once('/').is_some_and(|(address, length)| {
        address.parse::<IpAddr>().is_ok() && length.parse::<u32>().is_ok()
    });
    if looks_like_network && text.parse::<ipnet::IpNet>().is_err() {
        return invalid(format!("invalid network {text}"));
    }
    Ok(looks_like_network)
}

pub(super) fn number(text: &str) -> Result<Value> {
    let value = serde_json::from_str::<serde_json::Number>(text).map(Value::Number);
    value.or_else(|_| invalid(format!("a range needs numbers, but has {text:?}")))
}
