//! The values of `map` and `add`: fields, constants and templates, and their conversions.
//!
//! These keys of a parser's YAML say where each field of an event comes from. An *expression* is a
//! field's name, or an object such as `{from: result, values: {ok: success, '*': failure}}`,
//! `{value: tcp}` or `{template: '{user}@{domain}'}`. In a list of them, the first result applies.

use super::path::{self, Path};
use super::pattern::{LazyRegex, Texts, Wildcard, one_or_many, yaml_text};
use crate::value::ValueExt;
use domain::Timestamp;
use domain::event::{PathTable, PathValues, Value};
use jiff::fmt::strtime;
use jiff::tz::Offset;
use percent_encoding::percent_decode_str;
use regex::NoExpand;
use serde::Deserialize;
use std::borrow::Cow;
use yaml_serde::{Mapping, Value as Yaml};

/// The parts of a local time that a record may omit. See `DecoderOptions`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimeDefaults {
    pub(crate) utc_offset_seconds: i32,
    pub(crate) year: i16,
    pub(crate) not_after: Option<Timestamp>,
}

/// Expressions, of which the first with a result applies.
#[derive(Debug, Deserialize)]
#[serde(try_from = "Yaml")]
pub(super) struct Expressions(Vec<Expression>);

/// A source and its conversions, which apply in the order of these fields.
#[derive(Debug)]
struct Expression {
    source: Source,
    /// A pattern, and the text that replaces each of its matches.
    replace: Option<(LazyRegex, String)>,
    url_decode: bool,
    extract: Option<LazyRegex>,
    /// A lookup table, in which the first matching pattern gives the result. The value is missing
    /// if none matches or the result is `None`.
    values: Vec<(Wildcard, Option<Value>)>,
    lowercase: bool,
    scale: Option<f64>,
    /// The `strptime` format of a time.
    format: Option<String>,
}

#[derive(Debug)]
enum Source {
    Fields(Vec<Path>),
    Constant(Value),
    /// Pieces of text, each but the last followed by a field.
    Template(Vec<(String, Option<Path>)>),
}

/// An [`Expression`] as it is written.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct ExpressionSpec {
    from: Option<Texts>,
    value: Option<Yaml>,
    template: Option<String>,
    replace: Option<(LazyRegex, String)>,
    #[serde(default)]
    url_decode: bool,
    extract: Option<LazyRegex>,
    #[serde(default)]
    values: Mapping,
    #[serde(default)]
    lowercase: bool,
    scale: Option<f64>,
    format: Option<String>,
}

impl TryFrom<Yaml> for Expressions {
    type Error = String;

    fn try_from(value: Yaml) -> Result<Self, String> {
        one_or_many(&value).iter().map(Expression::from_yaml).collect::<Result<_, _>>().map(Self)
    }
}

fn constant(value: &Yaml) -> Result<Value, String> {
    Ok(match (value.as_i64(), value.as_bool()) {
        (Some(number), _) => Value::Int(number),
        (_, Some(flag)) => Value::Bool(flag),
        _ => Value::Text(yaml_text(value)?.into()),
    })
}

/// Parses a template such as `{user}@{domain}`.
fn parse_template(template: &str) -> Result<Source, String> {
    let braces: Vec<&str> = template.matches(['{', '}']).collect();
    if braces.chunks(2).any(|pair| pair != ["{", "}"]) {
        return Err(format!("the braces of the template `{template}` do not match"));
    }

    let mut parts = template.split(['{', '}']).map(String::from);
    let pairs = std::iter::from_fn(|| Some((parts.next()?, parts.next().map(Path::from))));
    Ok(Source::Template(pairs.collect()))
}

impl Expression {
    fn from_yaml(value: &Yaml) -> Result<Self, String> {
        let spec = match value {
            Yaml::String(name) => ExpressionSpec {
                from: Some(Texts(vec![name.clone()])),
                ..ExpressionSpec::default()
            },
            Yaml::Mapping(_) => {
                yaml_serde::from_value(value.clone()).map_err(|error| error.to_string())?
            }
            _ => return Err("expected a field name; write a constant as {value: 1}".into()),
        };
        Self::new(spec)
    }

    fn new(spec: ExpressionSpec) -> Result<Self, String> {
        let source = match (spec.from, spec.value, spec.template) {
            (Some(Texts(names)), None, None) => {
                Source::Fields(names.into_iter().map(Path::from).collect())
            }
            (None, Some(value), None) => Source::Constant(constant(&value)?),
            (None, None, Some(template)) => parse_template(&template)?,
            _ => return Err("expected exactly one of `from`, `value` and `template`".into()),
        };

        let mut values = Vec::new();
        for (pattern, result) in &spec.values {
            let result = if result.is_null() { None } else { Some(constant(result)?) };
            values.push((Wildcard::from_yaml(pattern)?, result));
        }

        // A longer text could multiply the size of a record.
        if spec.replace.as_ref().is_some_and(|(_, text)| text.chars().count() > 1) {
            return Err("the text of `replace` must be one character, or empty".into());
        }

        let ExpressionSpec { replace, url_decode, extract, lowercase, scale, format, .. } = spec;
        Ok(Self { source, replace, url_decode, extract, values, lowercase, scale, format })
    }

    /// Returns the first value of the source that passes all conversions.
    #[inline]
    fn evaluate<'f>(
        &'f self,
        record: &PathValues<'f>,
        defaults: TimeDefaults,
    ) -> Option<Cow<'f, Value>> {
        // Most expressions only name a field that has one value or none.
        if let Source::Fields(paths) = &self.source
            && let [path] = paths.as_slice()
            && let Some(value) = borrow_scalar(path.values(record).next()?)
            && self.plain_fields().is_some()
        {
            return Some(value);
        }
        self.find(record, |value| self.convert(value, defaults))
    }

    /// Returns the first result of `convert` for the values of the source.
    fn find<'f, T>(
        &'f self,
        record: &PathValues<'f>,
        convert: impl Fn(Cow<'f, Value>) -> Option<T>,
    ) -> Option<T> {
        match &self.source {
            Source::Fields(paths) => paths.iter().find_map(|path| {
                path.elements(record).find_map(|value| convert(borrow_scalar(value)?))
            }),
            Source::Constant(value) => convert(borrow_scalar(value)?),
            Source::Template(parts) => convert(owned_text(fill_template(parts, record)?)),
        }
    }

    /// Applies the conversions. Returns `None` if one fails, so that the next candidate is tried.
    fn convert<'f>(
        &'f self,
        mut value: Cow<'f, Value>,
        defaults: TimeDefaults,
    ) -> Option<Cow<'f, Value>> {
        if let Some((pattern, replacement)) = &self.replace {
            let text = path::scalar(&value)?;
            value = owned_text(pattern.get().ok()?.replace_all(&text, NoExpand(replacement)));
        }
        if self.url_decode {
            value = owned_text(percent_decode_str(&path::scalar(&value)?).decode_utf8_lossy());
        }
        if let Some(pattern) = &self.extract {
            let text = path::scalar(&value)?;
            let groups = pattern.groups(&text)?;
            // With alternatives, the first group that took part counts.
            let group =
                groups.into_iter().skip(1).flatten().next().filter(|group| !group.is_empty())?;
            value = owned_text(group);
        }

        if !self.values.is_empty() {
            let text = path::scalar(&value)?;
            let (_, result) = self.values.iter().find(|(pattern, _)| pattern.matches(&text))?;
            value = borrow_scalar(result.as_ref()?)?;
        }
        if self.lowercase {
            value = owned_text(path::scalar(&value)?.to_lowercase());
        }

        if let Some(scale) = self.scale {
            let number: f64 = path::scalar(&value)?.trim().parse().ok()?;
            value = Cow::Owned(Value::Float(number * scale));
        }
        if let Some(format) = &self.format {
            let time = parse_time(&path::scalar(&value)?, format, defaults)?;
            value = owned_text(time.to_string());
        }
        Some(value)
    }

    /// Returns the results that are written in the parser.
    fn constants(&self) -> impl Iterator<Item = &Value> {
        let own = match &self.source {
            Source::Constant(value) if self.values.is_empty() => Some(value),
            _ => None,
        };
        self.values.iter().filter_map(|(_, result)| result.as_ref()).chain(own)
    }

    /// Returns the fields if they are taken as they are.
    fn plain_fields(&self) -> Option<&[Path]> {
        let converts = self.lowercase
            || self.replace.is_some()
            || self.url_decode
            || self.extract.is_some()
            || self.scale.is_some()
            || self.format.is_some();
        match &self.source {
            Source::Fields(paths) if !converts && self.values.is_empty() => Some(paths),
            _ => None,
        }
    }
}

/// Returns a number, a boolean or a non-empty string. Anything else counts as missing.
fn borrow_scalar(value: &Value) -> Option<Cow<'_, Value>> {
    match value {
        Value::Text(text) if text.is_empty() => None,
        Value::Null | Value::List(_) | Value::Map(_) => None,
        scalar => Some(Cow::Borrowed(scalar)),
    }
}

fn owned_text(text: impl Into<domain::Text>) -> Cow<'static, Value> {
    Cow::Owned(Value::Text(text.into().into()))
}

/// Inserts the fields into a template. Returns `None` if one of them is missing or empty.
fn fill_template(parts: &[(String, Option<Path>)], record: &PathValues<'_>) -> Option<String> {
    let mut text = String::new();
    for (literal, field) in parts {
        text += literal;
        if let Some(path) = field {
            text +=
                &path.elements(record).filter_map(path::scalar).find(|value| !value.is_empty())?;
        }
    }
    Some(text)
}

fn parse_time(text: &str, format: &str, defaults: TimeDefaults) -> Option<jiff::Timestamp> {
    let mut parts = strtime::parse(format, text).ok()?;
    if parts.offset().is_none() {
        parts.set_offset(Offset::from_seconds(defaults.utc_offset_seconds).ok());
    }
    if parts.year().is_some() || parts.timestamp().is_some() {
        return parts.to_timestamp().ok();
    }

    // A date without a year is from the previous one if it would otherwise lie ahead.
    let is_past = |time: &jiff::Timestamp| {
        defaults.not_after.is_none_or(|limit| time.as_microsecond() <= limit.micros())
    };
    [defaults.year, defaults.year.saturating_sub(1)].into_iter().find_map(|year| {
        parts.set_year(Some(year)).ok()?;
        parts.to_timestamp().ok().filter(is_past)
    })
}

impl Expressions {
    /// Registers the fields that the expressions read in `table`, once when the parser loads. The
    /// table looks them all up in each record, which gives the `record` of the other methods.
    pub(super) fn bind(&mut self, table: &mut PathTable) {
        for expression in &mut self.0 {
            match &mut expression.source {
                Source::Fields(paths) => {
                    for path in paths {
                        path.bind(table);
                    }
                }
                Source::Template(parts) => {
                    for path in parts.iter_mut().filter_map(|(_, field)| field.as_mut()) {
                        path.bind(table);
                    }
                }
                Source::Constant(_) => {}
            }
        }
    }

    /// Returns the first string, number or boolean.
    pub(super) fn scalar<'f>(
        &'f self,
        record: &PathValues<'f>,
        defaults: TimeDefaults,
    ) -> Option<Cow<'f, Value>> {
        self.0.iter().find_map(|expression| expression.evaluate(record, defaults))
    }

    /// Like [`Self::scalar`], but copies all values of a plain field, objects included.
    pub(super) fn whole(&self, record: &PathValues<'_>, defaults: TimeDefaults) -> Option<Value> {
        let copy = |path: &Path| {
            let is_present =
                |value: &&Value| !matches!(value, Value::Null) && value.as_str() != Some("");
            let mut all: Vec<_> = path.values(record).filter(is_present).cloned().collect();
            if all.len() > 1 { Some(Value::List(all)) } else { all.pop() }
        };

        self.0.iter().find_map(|expression| match expression.plain_fields() {
            Some(paths) => paths.iter().find_map(copy),
            None => expression.evaluate(record, defaults).map(Cow::into_owned),
        })
    }

    /// Returns the first text that a conversion starts from, for an error message.
    pub(super) fn input(&self, record: &PathValues<'_>) -> Option<domain::Text> {
        self.0.iter().find_map(|expression| expression.find(record, |value| value.text()))
    }

    /// Returns the results that the parser spells out, so that they can be validated in advance.
    pub(super) fn constants(&self) -> impl Iterator<Item = &Value> {
        // `scale` and `format` change a constant, so it is not the final result.
        self.0
            .iter()
            .filter(|expression| expression.scale.is_none() && expression.format.is_none())
            .flat_map(Expression::constants)
    }

    /// Returns the patterns of `extract`.
    pub(super) fn patterns(&self) -> impl Iterator<Item = &LazyRegex> {
        self.0.iter().filter_map(|expression| expression.extract.as_ref())
    }

    /// Returns the patterns of `replace`.
    pub(super) fn replaced_patterns(&self) -> impl Iterator<Item = &LazyRegex> {
        let replacements = self.0.iter().filter_map(|expression| expression.replace.as_ref());
        replacements.map(|(pattern, _)| pattern)
    }
}
