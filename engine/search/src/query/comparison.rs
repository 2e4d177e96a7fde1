//! Parses the terms that have an operator, such as `EventID=4688` or `count > 5`.
//!
//! Each test of a field becomes a Sigma *term* in `self.terms`, with a modifier such as `|gte`, and
//! a `Condition` combines them. `self.rest` is the unread query. `unary` parses a value or a group
//! in parentheses, for the field that the `scope` names. `where` filters the rows of a result.

use super::Condition;
use super::commands::unknown_column;
use super::fields::{is_built_in, is_field_name};
use super::parser::{Parser, Result, invalid, number};
use domain::boolean::{Grammar, Scope};
use rules::RAW_RECORD;
use std::net::IpAddr;

/// An operator comes before those that are a prefix of it.
const OPERATORS: [&str; 8] = ["=~", "==", "!=", ">=", "<=", "=", ">", "<"];
const OPERATOR_STARTS: [char; 4] = ['=', '!', '<', '>'];

/// A compiled regular expression may take several megabytes.
const MAX_REGEXES: usize = 8;

/// The field name in the terms of `where`, whose columns are tracked by index.
const CELL: &str = "column";

impl Parser<'_> {
    /// Parses a comparison, or consumes nothing if the next word is plain text.
    pub fn comparison(&mut self, scope: Scope<'_>) -> Result<Option<Condition>> {
        let start = self.rest.trim_start();
        let name = self.peek_word().split(OPERATOR_STARTS).next().unwrap_or_default();
        let after_name = &start[name.len()..];
        let Some((operator, value)) = split_operator(after_name) else { return Ok(None) };

        // An operator has spaces on both sides or on neither. Otherwise the signs are part of a
        // word, like the Base64 padding in `YQ== next`.
        let is_spaced = after_name.starts_with(char::is_whitespace);
        if !is_field_name(name) || is_spaced != value.starts_with(char::is_whitespace) {
            return Ok(None);
        }

        let term_count = self.terms.len();
        self.rest = value;
        let comparison = self.compare(name, operator, scope);

        // A regular expression, or a built-in field as in `dst_port=22`, is clearly meant as a
        // comparison, so its errors are reported. Any other invalid one is read again as text.
        let is_url = start[..start.len() - self.rest.len()].contains("://");
        if operator == "=~" || (is_built_in(name) && !is_url && !is_spaced) {
            return comparison.map(Some);
        }
        let Ok(comparison) = comparison else {
            self.rest = start;
            self.terms.truncate(term_count);
            return Ok(None);
        };

        // `COMMAND=/usr/bin` may also be a part of a URL or a message.
        self.optional_fields.push(name.to_owned());
        let text = &start[..start.len() - self.rest.len()];
        let contains_text = self.text(text.to_owned())?;
        let lacks_field = Condition::Not(Box::new(self.exists(name)?));
        let mut any = vec![comparison, Condition::All(vec![lacks_field, contains_text])];

        // A record with the field matches only whole words, so that `devname=fw` does not find fw2.
        let value = &value[..value.len() - self.rest.len()];
        let is_whole = value.parse::<f64>().is_ok() || value.parse::<IpAddr>().is_ok();
        if operator == "=" && !is_whole && !value.contains(['*', '?', '\\', '"', '(']) {
            any.push(self.fields(RAW_RECORD, &[("|re|i", whole_words(text).into())])?);
        }
        Ok(Some(Condition::Any(any)))
    }

    /// Parses a term of `where`. A column's name may have parentheses, as in `dc(user)`.
    pub fn column_test(&mut self, scope: Scope<'_>) -> Result<Condition> {
        let start = self.rest.trim_start();
        let is_end = |c: char| c.is_whitespace() || c == ':' || OPERATOR_STARTS.contains(&c);
        let (name, after_name) = start.split_at(start.find(is_end).unwrap_or(start.len()));
        let Some(column) = self.columns.iter().position(|column| column.name == name) else {
            return unknown_column(name, &self.columns);
        };

        let colon = after_name.strip_prefix(':').map(|value| ("=", value));
        let Some((operator, value)) = colon.or_else(|| split_operator(after_name)) else {
            return invalid(format!("`where` needs a comparison, such as `{name} > 5`"));
        };
        self.rest = value;

        let known_terms = self.terms.len();
        let condition = self.compare(CELL, operator, scope)?;
        self.tested_columns.extend(std::iter::repeat_n(column, self.terms.len() - known_terms));
        Ok(condition)
    }

    /// Parses the value after an operator.
    fn compare(&mut self, field: &str, operator: &str, scope: Scope<'_>) -> Result<Condition> {
        let modifier = match operator {
            "=~" => return self.regex(field),
            "!=" => {
                // An event without the field does not match.
                let differs = Condition::Not(Box::new(self.unary(scope.nested_in(field))?));
                return Ok(Condition::All(vec![self.exists(field)?, differs]));
            }
            ">=" => "|gte",
            "<=" => "|lte",
            ">" => "|gt",
            "<" => "|lt",
            _ => return self.unary(scope.nested_in(field)),
        };
        let bound = number(&self.pattern()?)?;
        self.fields(field, &[(modifier, bound)])
    }

    fn regex(&mut self, field: &str) -> Result<Condition> {
        self.regex_count += 1;
        if self.regex_count > MAX_REGEXES {
            return invalid(format!("a query has at most {MAX_REGEXES} regular expressions"));
        }

        let expression = self.pattern()?;
        if self.rest.starts_with('(') {
            return invalid("put a regular expression with parentheses in quotes");
        }
        self.fields(field, &[("|re|i", expression.into())])
    }

    fn exists(&mut self, field: &str) -> Result<Condition> {
        self.fields(field, &[("|exists", true.into())])
    }
}

/// Returns a regular expression for `text`, where it does not begin or end within a word.
fn whole_words(text: &str) -> String {
    let end = if text.ends_with(char::is_alphanumeric) { "($|[^a-z0-9_-])" } else { "" };
    // Some JSON writers escape `/`.
    format!("(^|[^a-z0-9_]){}{end}", regex::escape(text).replace('/', r"\\?/"))
}

/// Returns the operator with which `text` begins, and the text after it.
pub(super) fn split_operator(text: &str) -> Option<(&'static str, &str)> {
    let text = text.trim_start();
    OPERATORS.into_iter().find_map(|operator| Some((operator, text.strip_prefix(operator)?)))
}
