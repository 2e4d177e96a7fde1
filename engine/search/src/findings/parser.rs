//! Parses the text of a search. Syntax that is not supported is an error, because an empty result
//! would suggest that there is no such finding.
//!
//! An example is `user:nadia (severity>=high OR rule:"log cleared") -status:closed`.
//!
//! `Grammar` supplies the parsing of `AND`, `OR` and `NOT` (`disjunction`, `unary`), and calls
//! `primary` for each operand. A term of the resulting condition is an index into the list of
//! *tests*. Tests of incidents start with an empty set of findings, which is filled in later.

use super::assessed::{AssessmentTest, admit_unassessed};
use super::event_names::{canonical, ports};
use super::misreadings::{check_operator, check_value};
use super::values::address_of;
use super::{Condition, Field, Query, Test, contains};
use coordination::findings::TriageStatus;
use domain::boolean::{Connective, Grammar, Scope};
use domain::context::{self, Attribute};
use domain::event::file_name;
use domain::terms::TermKind;
use domain::{FindingClass, Host, Severity, Timestamp};
use formatting::{truncate, visible};
use ipnet::IpNet;
use regex::{Regex, RegexBuilder};
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::net::IpAddr;

/// Each word costs one pass over the values of every finding.
const MAX_WORDS: usize = 32;

const MAX_DEPTH: usize = 16;

/// The comparison operators of event searches, longest first so that `>=` is not read as `>`.
const OPERATORS: [&str; 8] = ["=~", "==", "!=", ">=", "<=", "=", ">", "<"];

/// The shortest prefix of a finding's ID, as in commands.
const MIN_ID_DIGITS: usize = 6;

const FINDING_ID_DIGITS: usize = 32;
const INCIDENT_ID_DIGITS: usize = 12;

const MAX_COMPILED_REGEX_BYTES: usize = 1 << 20;

/// The length at which a word is cut off in an error message.
const MAX_SHOWN_CHARS: usize = 60;

/// The fields of a search, each with an example value and the values that it covers.
pub const FIELDS: [(&str, &str, &str); 34] = [
    ("user", "nadia.d", "An account in the finding's events"),
    ("host", "ws014", "The finding's host, by name, address or network"),
    ("ip", "10.20.32.0/24", "Any address, or any in a network"),
    ("src_ip", "203.0.113.9", "The source of the finding's events, by address or network"),
    ("dst_ip", "10.20.32.16", "Their destination, by address or network"),
    ("dst_port", "3389", "A target's port, a comparison or a range"),
    ("entity", "10.20.", "The host or account that the finding is about"),
    ("target", "443", "A target's address, name or port"),
    ("domain", "example.net", "A queried or contacted domain"),
    ("process", "rundll32.exe", "A process, its parent, or one that it accessed"),
    ("file", "upd.exe", "A program or file, also in a command line"),
    ("hash", "44d88612fea8", "A file hash or JA3 fingerprint"),
    ("signature", "D-Link", "The name of a Suricata alert or Zeek notice"),
    ("sid", "2020899", "The number of a Suricata signature"),
    ("rule", "upload", "The title of a matching rule"),
    ("technique", "T1003", "An ATT&CK ID or name, with its sub-techniques"),
    ("class", "lateral", "The kind of attack"),
    ("asset", "db1", "The name of a host or account in a context table"),
    ("network", "guests", "The name of a network in a context table"),
    ("owner", "platform", "The owner of a host or account"),
    ("zone", "dmz", "The zone of a host or account"),
    ("criticality", "high", "Exactly this criticality of a host or account"),
    ("country", "DE", "The country of an address"),
    ("source_country", "DE", "The country that an event came from"),
    ("asn", "64500", "The autonomous system of an address"),
    ("severity", "high", "Exactly this severity, or a comparison such as `>=high`"),
    ("status", "in-progress", "Open, in-progress or closed"),
    ("assignee", "none", "A user name, or none"),
    ("tag", "phishing", "Exactly this tag of the incident"),
    ("chain", "*", "The title of an attack chain in the incident, or `*` for any"),
    ("relevance", ">=0.5", "The incident's probability of being a true positive, or none"),
    ("noise", "false", "Whether the incident is left out of the queue as noise"),
    ("last", "24h", "Events in the last minutes (m), hours (h), days (d) or weeks (w)"),
    ("id", "7e250e", "The ID of a finding or incident, or its beginning"),
];

/// The reason why a search is invalid. Its message also lists the fields.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{problem}. Fields: {}", FIELDS.map(|(name, ..)| name).join(", "))]
pub struct QueryError {
    pub problem: String,
}

/// Returns the search for `value` in `field`, with quotes if it needs them.
pub fn quote(field: &str, value: &str) -> String {
    let escaped = value.replace('"', "\"\"");
    let is_plain = value.chars().all(|c| c.is_alphanumeric() || "._-".contains(c));
    if field.is_empty() {
        format!("\"{escaped}\"")
    } else if is_plain {
        format!("{field}:{value}")
    } else {
        format!("{field}:\"{escaped}\"")
    }
}

/// A word of a search: the text up to a quote or space, and the quoted text that follows.
struct Word<'a> {
    plain: &'a str,
    quoted: Option<String>,
}

/// Formats a part of the search for an error message.
fn shown(text: &str) -> String {
    format!("`{}`", truncate(&visible(text), MAX_SHOWN_CHARS))
}

/// Removes the first word from `rest`, which does not start with a space.
fn next_word<'a>(rest: &mut &'a str) -> Result<Word<'a>, String> {
    let end = rest.find(|c: char| "\"()".contains(c) || c.is_whitespace()).unwrap_or(rest.len());
    let (plain, mut after) = rest.split_at(end);

    let mut quoted: Option<String> = None;
    while let Some(inner) = after.strip_prefix('"') {
        let part;
        (part, after) = inner.split_once('"').ok_or("A quote is not closed")?;
        // Two quotes in a row stand for one.
        quoted = Some(quoted.map_or_else(|| part.to_owned(), |text| format!("{text}\"{part}")));
    }

    // A quote may follow only a negation or a field's colon, and must end the word.
    let is_separate = matches!(plain, "" | "-") || plain.ends_with(':');
    let is_continued = after.starts_with(|c: char| c != ')' && !c.is_whitespace());
    if quoted.is_some() && (!is_separate || is_continued) {
        return Err("Quotes must enclose a whole value, as in `rule:\"log cleared\"`".into());
    }

    *rest = after.trim_start();
    Ok(Word { plain, quoted })
}

impl Query {
    /// Parses a search. `last:` counts back from `now`.
    pub fn parse(text: &str, now: Timestamp) -> Result<Self, QueryError> {
        Self::check_meaning(text)?;
        Self::parse_stored(text, now)
    }

    /// Refuses a search that would not select what its author means, such as one for a directory.
    pub fn check_meaning(text: &str) -> Result<(), QueryError> {
        let mut parser = Parser::new(text, Timestamp::default());
        // The misreading often causes an error further on, which explains less.
        let _ = parser.disjunction(Scope::default());
        parser.misreading.map_or(Ok(()), |problem| Err(QueryError { problem }))
    }

    /// Parses a search without [checking its meaning](Self::check_meaning). A notification channel
    /// or an automatic response that already has such a search must not stop working.
    pub fn parse_stored(text: &str, now: Timestamp) -> Result<Self, QueryError> {
        let mut parser = Parser::new(text, now);
        if parser.rest.is_empty() {
            return Ok(Self::default());
        }

        let condition =
            parser.disjunction(Scope::default()).map_err(|problem| QueryError { problem })?;
        if !parser.rest.is_empty() {
            return Err(QueryError { problem: "A `)` has no `(`".into() });
        }

        admit_unassessed(&condition, false, &mut parser.tests);
        Ok(Self {
            tests: parser.tests,
            condition: Some(condition),
            source: Some((text.into(), now)),
            ..Self::default()
        })
    }

    /// Parses a search that is applied to each finding as it changes, without its incident.
    pub fn parse_standing(text: &str, now: Timestamp) -> Result<Self, QueryError> {
        Self::parse(text, now)?.into_standing()
    }

    /// Refuses a search that needs the incident of a finding.
    pub fn into_standing(self) -> Result<Self, QueryError> {
        if self.needs_incidents() {
            let problem = "Assignees and incident IDs can only be used in lists, and so can tags, \
                chains, relevance and noise, unless you subscribe to incidents";
            return Err(QueryError { problem: problem.into() });
        }
        Ok(self)
    }
}

/// The unread text of a search, and the tests of the words before it.
struct Parser<'a> {
    /// Never starts with a space.
    rest: &'a str,
    now: Timestamp,
    tests: Vec<Test>,
    words: usize,
    /// The correction for the first misleading word.
    misreading: Option<String>,
}

impl Grammar for Parser<'_> {
    type Term = usize;
    type Error = String;

    const MAX_DEPTH: usize = MAX_DEPTH;

    fn too_deep() -> String {
        format!("A search can have at most {MAX_DEPTH} levels")
    }

    fn accept_connective(&mut self, connective: Connective) -> bool {
        match connective {
            Connective::Or => self.accept_word("or"),
            // `AND` is optional between two operands.
            Connective::And => self.accept_word("and") || !(self.is_at_end() || self.is_at("or")),
            Connective::Not => self.accept_word("not"),
        }
    }

    fn primary(&mut self, scope: Scope<'_>) -> Result<Condition, String> {
        if self.is_at_end() || self.is_at("or") || self.is_at("and") {
            return Err(
                "`AND` and `OR` need a word on each side, and `NOT` and `(` one after".into()
            );
        }

        if let Some((name, operator)) = self.take_comparison()? {
            return self.compare(&name, operator, scope);
        }

        let field = scope.field.unwrap_or_default();
        if let Some(range) = self.take_port_range(field) {
            return self.add_word(vec![range?]);
        }

        let start = self.rest;
        let word = next_word(&mut self.rest)?;
        let plain = word.plain.strip_prefix('-').unwrap_or(word.plain);
        // A group is `field:(..)` or `(..)`, either of which may have a `-` in front.
        let condition = if start[word.plain.len()..].starts_with('(') {
            match plain.strip_suffix(':') {
                Some(own_field) => self.group(own_field, scope)?,
                None if plain.is_empty() => self.group(field, scope)?,
                None => return Err(format!("Put text with a `(` in quotes: {}", shown(start))),
            }
        } else {
            self.note_misreading(&word, field, &start[word.plain.len()..]);
            self.add_word(word_tests(&word, field, self.now)?)?
        };

        let is_negated = word.plain.starts_with('-');
        Ok(if is_negated { Condition::Not(Box::new(condition)) } else { condition })
    }
}

impl<'a> Parser<'a> {
    fn new(text: &'a str, now: Timestamp) -> Self {
        Self { rest: text.trim_start(), now, tests: Vec::new(), words: 0, misreading: None }
    }

    /// `field` is that of an enclosing group, and `rest` follows the word's unquoted part.
    fn note_misreading(&mut self, word: &Word<'_>, field: &str, rest: &str) {
        let plain = word.plain.strip_prefix('-').unwrap_or(word.plain);
        let (name, value) = split_field(word, plain).unwrap_or((field, plain));
        let value = word.quoted.as_deref().unwrap_or(value);

        let checked = check_value(&canonical(name), value, word.quoted.is_some());
        let problem = checked.and_then(|()| check_operator(plain, rest)).err();
        self.misreading = self.misreading.take().or(problem);
    }

    fn is_at(&self, operator: &str) -> bool {
        let word = self.rest.split(|c: char| "()".contains(c) || c.is_whitespace()).next();
        word.is_some_and(|word| word.eq_ignore_ascii_case(operator))
    }

    fn is_at_end(&self) -> bool {
        self.rest.is_empty() || self.rest.starts_with(')')
    }

    fn skip(&mut self, text: &str) {
        self.rest = self.rest[text.len()..].trim_start();
    }

    fn accept_word(&mut self, operator: &str) -> bool {
        let is_next = self.is_at(operator);
        if is_next {
            self.skip(operator);
        }
        is_next
    }

    /// Parses a condition in parentheses.
    fn group(&mut self, field: &str, scope: Scope<'_>) -> Result<Condition, String> {
        check_field(&canonical(field))?;
        self.skip("(");
        let inner = self.disjunction(scope.nested_in(field))?;
        self.rest = self.rest.strip_prefix(')').ok_or("A `(` is not closed")?.trim_start();
        Ok(inner)
    }

    /// Consumes a field and the operator that follows it, as in `user!=` or `severity >= `.
    fn take_comparison(&mut self) -> Result<Option<(String, &'static str)>, String> {
        let after_name =
            self.rest.trim_start_matches(|c: char| c.is_ascii_alphabetic() || c == '_');
        let name = &self.rest[..self.rest.len() - after_name.len()];
        let name = canonical(name);
        let rest = after_name.trim_start();
        let operator = OPERATORS.into_iter().find(|operator| rest.starts_with(operator));
        let Some(operator) = operator.filter(|_| !name.is_empty()) else { return Ok(None) };

        check_field(&name)?;
        self.rest = rest[operator.len()..].trim_start();
        if self.is_at_end() {
            return Err(format!("`{name}{operator}` needs a value"));
        }
        Ok(Some((name, operator)))
    }

    /// Consumes a range such as `dst_port:[1 TO 1024]`, which unlike a word has spaces.
    fn take_port_range(&mut self, field: &str) -> Option<Result<Test, String>> {
        let (prefix, range) = self.rest.split_at(self.rest.find(['[', '{'])?);
        let name = if prefix.is_empty() { field } else { prefix.strip_suffix(':')? };
        let end = range.find([']', '}']).filter(|_| canonical(name) == "dst_port")?;
        self.rest = range[end + 1..].trim_start();
        Some(port_test(&range[..=end]))
    }

    /// Parses the value after an operator.
    fn compare(
        &mut self,
        name: &str,
        operator: &str,
        scope: Scope<'_>,
    ) -> Result<Condition, String> {
        match operator {
            "=" | "==" => return self.unary(scope.nested_in(name)),
            "!=" => return Ok(Condition::Not(Box::new(self.unary(scope.nested_in(name))?))),
            _ => {}
        }

        let word = next_word(&mut self.rest)?;
        let value = word.quoted.as_deref().unwrap_or(word.plain);
        let tests = match operator {
            "=~" if word.quoted.is_none() && self.rest.starts_with('(') => {
                return Err("Put a regular expression with parentheses in quotes".into());
            }
            "=~" => {
                let invalid = || format!("{} is not a valid regular expression", shown(value));
                vec![Test::Pattern(text_field(name)?, compile(value).ok_or_else(invalid)?)]
            }
            _ if name == "severity" => severities(&format!("{operator}{}", value.to_lowercase()))?,
            _ if name == "relevance" => vec![assessment(name, &format!("{operator}{value}"))?],
            _ if name == "dst_port" => vec![port_test(&format!("{operator}{value}"))?],
            _ => {
                return Err(format!(
                    "`{operator}` applies only to `severity`, `relevance` and ports"
                ));
            }
        };
        self.add_word(tests)
    }

    /// Returns the condition that one of a word's `tests` passes.
    fn add_word(&mut self, tests: Vec<Test>) -> Result<Condition, String> {
        self.words += 1;
        if self.words > MAX_WORDS {
            return Err(format!("A search can have at most {MAX_WORDS} words"));
        }

        let first = self.tests.len();
        self.tests.extend(tests);
        Ok(Condition::Any((first..self.tests.len()).map(Condition::Term).collect()))
    }
}

/// Splits `plain`, the unquoted part of a word without its `-`, into a field and a value.
fn split_field<'a>(word: &Word<'_>, plain: &'a str) -> Option<(&'a str, &'a str)> {
    plain.split_once(':').filter(|_| word.quoted.is_some() || !is_literal(plain))
}

/// Returns the tests of a word, one of which must pass.
///
/// `field` is that of an enclosing `field:(..)`, or empty. The word's own field replaces it.
fn word_tests(word: &Word<'_>, field: &str, now: Timestamp) -> Result<Vec<Test>, String> {
    let plain = word.plain.strip_prefix('-').unwrap_or(word.plain);
    let split = split_field(word, plain);
    let (name, value) = split.unwrap_or((field, plain));
    if split.is_some() && (name.is_empty() || (word.quoted.is_some() && !value.is_empty())) {
        return Err(format!("{} is not a field", shown(plain)));
    }

    // Threat reports write `example[.]net` so that nobody follows the name by accident.
    let value = word.quoted.as_deref().unwrap_or(value).to_lowercase().replace("[.]", ".");
    let name = canonical(name);
    check_field(&name)?;
    if value.is_empty() {
        let word = if word.plain.is_empty() { "\"\"" } else { word.plain };
        return Err(format!("{} needs a value, with no space before it", shown(word)));
    }

    if matches!(name.as_str(), "chain" | "relevance" | "noise") {
        return Ok(vec![assessment(&name, &value)?]);
    }
    if name == "dst_port" {
        return Ok(vec![port_test(&value)?]);
    }
    if word.quoted.is_some() {
        return tests(&name, &value, now);
    }
    if name == "severity" && value.starts_with(['<', '>']) {
        return severities(&value);
    }
    check_syntax(plain)?;
    if value.contains(['*', '?']) {
        Ok(vec![pattern(&name, &value)?])
    } else {
        tests(&name, &value, now)
    }
}

fn port_test(value: &str) -> Result<Test, String> {
    let invalid =
        || format!("A port is a number or a range such as [1 TO 1024], not {}", shown(value));
    ports(value).map(Test::Ports).ok_or_else(invalid)
}

/// Returns the test for a value of `chain`, `noise` or `relevance`.
fn assessment(name: &str, value: &str) -> Result<Test, String> {
    let invalid = |expected: &str| format!("`{name}:` needs {expected}, not {}", shown(value));
    let test = match name {
        "chain" if value == "*" => AssessmentTest::AnyChain,
        "chain" if value.contains(['*', '?']) => return Err(invalid("part of a title, or `*`")),
        "chain" => AssessmentTest::Chain(value.to_owned()),
        "noise" => AssessmentTest::Noise(value.parse().map_err(|_| invalid("true or false"))?),
        _ => AssessmentTest::relevance(value)
            .ok_or_else(|| invalid("`none`, or a comparison with 0 to 1 such as `>=0.5`"))?,
    };
    Ok(Test::Assessment(test, BTreeSet::new()))
}

fn check_field(name: &str) -> Result<(), String> {
    let is_listed = FIELDS.iter().any(|&(field, ..)| field == name);
    // A bare word has an empty name.
    if !is_listed && !name.is_empty() {
        return Err(format!("Unknown field {}; put text with a colon in quotes", shown(name)));
    }
    Ok(())
}

/// Returns a test for each severity that a comparison such as `>=high` includes.
fn severities(comparison: &str) -> Result<Vec<Test>, String> {
    let operator_len = if comparison[1..].starts_with('=') { 2 } else { 1 };
    let (operator, name) = comparison.split_at(operator_len);
    let bound = Severity::parse(name).ok_or_else(|| format!("Unknown severity {}", shown(name)))?;
    let holds = |severity: &Severity| match severity.cmp(&bound) {
        Ordering::Less => operator.starts_with('<'),
        Ordering::Equal => operator.ends_with('='),
        Ordering::Greater => operator.starts_with('>'),
    };
    Ok(Severity::ALL.into_iter().filter(holds).map(Test::Severity).collect())
}

/// Returns the attribute of the context tables that a field searches, and its kind of term.
fn context_field(name: &str) -> Option<(Attribute, TermKind)> {
    let context::Searchable { attribute, kind, .. } =
        Attribute::SEARCHABLE.into_iter().find(|searchable| searchable.key == name)?;
    Some((attribute, kind))
}

/// Returns the test for a field of the context, or else the kind of value that the field expects.
fn context_test(name: &str, value: &str) -> Option<Result<Test, String>> {
    let is_source = name == "source_country";
    let (attribute, kind) = context_field(if is_source { "country" } else { name })?;
    let value = context::normalize(attribute, value);
    if let Err(expected) = context::check_value(attribute, value) {
        return Some(Err(expected.to_string()));
    }

    let value = value.to_owned();
    Some(Ok(if is_source { Test::SourceCountry(Some(value)) } else { Test::Context(kind, value) }))
}

/// Returns the test for a value with wildcards.
fn pattern(name: &str, value: &str) -> Result<Test, String> {
    if value == "*" && name == "source_country" {
        return Ok(Test::SourceCountry(None));
    }
    if value == "*"
        && let Some((_, kind)) = context_field(name)
    {
        return Ok(Test::HasContext(kind));
    }

    let field = text_field(name)?;
    let is_file = matches!(field, Field::Process | Field::File);
    let escaped = regex::escape(if is_file { file_name(value) } else { value });
    let pattern = format!("^{}$", escaped.replace(r"\*", ".*").replace(r"\?", "."));
    let regex = compile(&pattern).ok_or_else(|| format!("{} is too long", shown(value)))?;
    Ok(Test::Pattern(field, regex))
}

fn compile(expression: &str) -> Option<Regex> {
    RegexBuilder::new(expression)
        .case_insensitive(true)
        .size_limit(MAX_COMPILED_REGEX_BYTES)
        .build()
        .ok()
}

/// Returns the field of this name, if patterns apply to it.
fn text_field(name: &str) -> Result<Field, String> {
    let field = match name {
        "" => Field::Any,
        "user" => Field::User,
        "host" => Field::Host,
        "src_ip" => Field::Source,
        "dst_ip" => Field::Destination,
        "entity" => Field::Entity,
        "target" => Field::Target,
        "domain" => Field::Domain,
        "process" => Field::Process,
        "file" => Field::File,
        "hash" => Field::Hash,
        "signature" => Field::Signature,
        "rule" => Field::Rule,
        "technique" => Field::Technique,
        "class" => Field::Class,
        _ => return Err(format!("`{name}:` does not support wildcards or regular expressions")),
    };
    Ok(field)
}

/// Rejects the syntax of other search languages in unquoted text.
fn check_syntax(word: &str) -> Result<(), String> {
    let hint = if word.contains(['^', '~']) {
        "Regular expressions have the form `field=~\"expression\"`"
    } else if word.contains(['=', '<', '>']) {
        "Comparisons have the form `field=value` or `severity>=high`"
    } else if word.contains(['|', '&', ',']) {
        "Separate words with spaces, and alternatives with `OR`"
    } else if word.starts_with(['!', '-', '+']) || word.contains(":!") {
        "To exclude a word, put `NOT` or one `-` before it"
    } else if word.contains(['\'', '“', '”']) {
        "Only straight double quotes are supported"
    } else {
        return Ok(());
    };
    Err(format!("Cannot read {}. {hint}. To search for this text, put it in quotes", shown(word)))
}

/// Returns whether the colon in a word belongs to an IPv6 address, a port or a Windows path.
fn is_literal(word: &str) -> bool {
    let Some((before, after)) = word.split_once(':') else { return true };
    let address = word.split('/').next().unwrap_or(word);
    let is_ipv6 = after.contains(':') && address.chars().all(|c| is_hex(c) || ":.[]".contains(c));
    let has_port = before.contains(|c: char| c == '.' || c.is_ascii_digit())
        && after.split('/').next().is_some_and(|port| port.parse::<u16>().is_ok());
    is_ipv6 || has_port || (before.len() == 1 && after.starts_with('\\'))
}

const fn is_hex(c: char) -> bool {
    c.is_ascii_hexdigit()
}

/// Returns the tests for a value of the field `name`, which is empty for a word without a field.
fn tests(name: &str, value: &str, now: Timestamp) -> Result<Vec<Test>, String> {
    let invalid = |expected: &str| format!("`{name}:` needs {expected}, not {}", shown(value));
    if let Some(test) = context_test(name, value) {
        return Ok(vec![test.map_err(|expected| invalid(&expected))?]);
    }

    let text = |field| Test::Text(field, value.to_owned());
    let host = |field| host_test(field, value);
    // Findings store no directories, and many logs omit the domain of an account.
    let last_part = |field| match file_name(value) {
        "" => text(field),
        part => Test::Text(field, part.to_owned()),
    };

    let test = match name {
        "" if value.contains('\\') || value.starts_with('/') => last_part(Field::Any),
        "" => {
            // A bare word may also be an ID or a hash. A short one would occur in most hashes.
            let hash = (value.len() >= MIN_ID_DIGITS).then(|| text(Field::Hash));
            return Ok([Some(host(Field::Any)?), id(value), hash].into_iter().flatten().collect());
        }
        "user" => last_part(Field::User),
        "host" => host(Field::Host)?,
        "src_ip" => host(Field::Source)?,
        "dst_ip" => host(Field::Destination)?,
        "entity" => host(Field::Entity)?,
        "target" => host(Field::Target)?,
        "ip" => {
            let network = network(value)?.ok_or_else(|| invalid("an address or a network"))?;
            Test::Network(Field::Any, network)
        }
        "domain" => text(Field::Domain),
        "process" => last_part(Field::Process),
        "file" => last_part(Field::File),
        "hash" if value.chars().all(is_hex) => text(Field::Hash),
        "hash" => return Err(invalid("hexadecimal digits")),
        "signature" => text(Field::Signature),
        "sid" => {
            let sid: u64 = value.parse().map_err(|_| invalid("a number"))?;
            // A signature is stored as `NAME (SID 123)`, and tests are in lower case.
            Test::Text(Field::Signature, format!("(sid {sid})"))
        }
        "rule" => text(Field::Rule),
        "technique" => text(Field::Technique),
        "class" => class_test(value).ok_or_else(|| {
            let all = FindingClass::ALL.map(FindingClass::name).join(", ");
            invalid(&format!("part of one of {all}"))
        })?,
        "severity" => Test::Severity(
            Severity::parse(value)
                .ok_or_else(|| invalid("informational, low, medium, high or critical"))?,
        ),
        "status" => Test::Status(match value {
            "open" => TriageStatus::Open,
            "in-progress" => TriageStatus::InProgress,
            "closed" => TriageStatus::Closed,
            _ => return Err(invalid("open, in-progress or closed")),
        }),
        // The parser does not know who is searching.
        "assignee" if value == "me" => return Err(invalid("a user name or `none`")),
        "assignee" if value == "none" => Test::Unassigned { excluded: BTreeSet::new() },
        "assignee" => Test::Assignee(value.to_owned(), BTreeSet::new()),
        "tag" => Test::Tag(value.into(), BTreeSet::new()),
        "last" => {
            let secs = crate::time::parse_period(value)
                .map(|secs| secs as f64)
                .ok_or_else(|| invalid("a period such as 30m, 24h or 7d"))?;
            Test::Since(now.plus_secs(-secs))
        }
        // Only the field `id` remains.
        _ => id(value).ok_or_else(|| invalid("six or more hexadecimal digits, or `inc-…`"))?,
    };
    Ok(vec![test])
}

/// Returns the test for a value that is an address, a network or else a part of a name.
fn host_test(field: Field, value: &str) -> Result<Test, String> {
    Ok(match network(value)? {
        Some(network) => Test::Network(field, network),
        None => Test::Text(field, value.to_owned()),
    })
}

fn class_test(value: &str) -> Option<Test> {
    // Lists show two classes under other names than the stored ones.
    let name = match value {
        "defense_evasion" => FindingClass::DefenceEvasion.name(),
        "account_misuse" => FindingClass::InsiderMisuse.name(),
        _ if is_class(value) => value,
        _ => return None,
    };
    Some(Test::Text(Field::Class, name.to_owned()))
}

fn is_class(value: &str) -> bool {
    let names = FindingClass::ALL
        .map(|class| [class.name(), class.title(), class.display_title(), class.hypothesis()]);
    names.as_flattened().iter().any(|name| contains(name, value))
}

/// Parses an address or a network. Returns `None` for other text.
fn network(value: &str) -> Result<Option<IpNet>, String> {
    let Some((address, _)) = value.split_once('/') else {
        return Ok(address_of(&Host::parse(value)).map(IpNet::from));
    };

    let resembles_ipv4 =
        address.contains('.') && address.chars().all(|c| c.is_ascii_digit() || c == '.');
    if !resembles_ipv4 && address.parse::<IpAddr>().is_err() {
        return Ok(None);
    }

    let invalid = |_| format!("{} is not a network such as 10.20.32.0/24", shown(value));
    value.parse().map(Some).map_err(invalid)
}

/// Parses the ID of a finding or incident, or its prefix.
fn id(value: &str) -> Option<Test> {
    if let Some(digits) = value.strip_prefix("inc-") {
        let is_valid =
            (1..=INCIDENT_ID_DIGITS).contains(&digits.len()) && digits.chars().all(is_hex);
        return is_valid.then(|| Test::Incident(value.to_owned(), BTreeSet::new()));
    }
    if !(MIN_ID_DIGITS..=FINDING_ID_DIGITS).contains(&value.len()) || !value.chars().all(is_hex) {
        return None;
    }

    // Padding gives the lowest and the highest ID with this prefix.
    let from = format!("{value:0<FINDING_ID_DIGITS$}").parse().ok()?;
    let to = format!("{value:f<FINDING_ID_DIGITS$}").parse().ok()?;
    Some(Test::Ids(from, to))
}
