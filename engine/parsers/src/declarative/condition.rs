//! The conditions of `match` and `when`.

use super::path::{self, NameFilter};
use super::pattern::{Wildcard, one_or_many, yaml_text};
use crate::json::Fields;
use domain::event::Value;
use serde::Deserialize;
use yaml_serde::Value as Yaml;

/// Alternatives, of which one must hold. Without any, the conditions always hold.
#[derive(Debug, Default, Deserialize)]
#[serde(try_from = "Yaml")]
pub(super) struct Conditions(Vec<Alternative>);

#[derive(Debug)]
struct Alternative {
    tests: Vec<FieldTest>,
    required: NameFilter,
}

#[derive(Debug)]
struct FieldTest {
    path: String,
    patterns: Vec<Wildcard>,
    may_be_missing: bool,
}

impl TryFrom<Yaml> for Conditions {
    type Error = String;

    fn try_from(value: Yaml) -> Result<Self, String> {
        let test = |(path, value): (&Yaml, &Yaml)| {
            let patterns = one_or_many(value).iter().filter(|it| !it.is_null());
            Ok(FieldTest {
                path: yaml_text(path)?,
                patterns: patterns.map(Wildcard::from_yaml).collect::<Result<_, _>>()?,
                may_be_missing: one_or_many(value).iter().any(Yaml::is_null),
            })
        };
        let alternative = |value: &Yaml| {
            let map = value.as_mapping().filter(|map| !map.is_empty());
            let map = map.ok_or("expected fields and their patterns, such as {event: login}")?;
            let tests: Vec<FieldTest> = map.iter().map(test).collect::<Result<_, String>>()?;
            Ok(Alternative { required: NameFilter::new(required_paths(&tests)), tests })
        };
        one_or_many(&value).iter().map(alternative).collect::<Result<_, _>>().map(Self)
    }
}

fn required_paths(tests: &[FieldTest]) -> impl Iterator<Item = &str> {
    tests.iter().filter(|test| !test.may_be_missing).map(|test| test.path.as_str())
}

impl FieldTest {
    fn holds(&self, fields: &Fields) -> bool {
        let is_present = || path::any(fields, &self.path, &mut |value| *value != Value::Null);
        if self.patterns.iter().any(Wildcard::is_any) {
            return self.may_be_missing || is_present();
        }
        let mut matches = |value: &Value| {
            path::scalar(value).is_some_and(|it| self.patterns.iter().any(|p| p.matches(&it)))
        };
        path::any_element(fields, &self.path, &mut matches)
            || (self.may_be_missing && !is_present())
    }
}

impl Conditions {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn hold(&self, fields: &Fields) -> bool {
        self.is_empty() || self.0.iter().any(|it| it.tests.iter().all(|test| test.holds(fields)))
    }

    /// Like [`Self::hold`], but faster, given the filter of the fields' names.
    pub(super) fn hold_among(&self, fields: &Fields, names: NameFilter) -> bool {
        let mut possible = self.0.iter().filter(|it| names.includes(it.required));
        possible.any(|it| it.tests.iter().all(|test| test.holds(fields)))
    }

    /// Returns whether a table with these columns has all fields that an alternative requires.
    pub(super) fn fit_columns(&self, columns: &[domain::Text]) -> bool {
        let has = |path| columns.iter().any(|name| name.eq_ignore_ascii_case(path));
        let fits = |tests| required_paths(tests).next().is_some() && required_paths(tests).all(has);
        self.0.iter().any(|it| fits(&it.tests))
    }

    /// Returns the field that fails in the alternative with the fewest failures.
    pub(super) fn failed_field(&self, fields: &Fields) -> Option<&str> {
        let failures = self.0.iter().map(|it| it.tests.iter().filter(|test| !test.holds(fields)));
        failures.min_by_key(|it| it.clone().count())?.next().map(|test| test.path.as_str())
    }
}
