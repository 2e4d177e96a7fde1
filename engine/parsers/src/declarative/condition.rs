//! The conditions of `match` and `when`.

use super::path::{self, NameFilter, Path};
use super::pattern::{Wildcard, one_or_many, yaml_text};
use domain::event::{PathTable, PathValues, Value};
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
    path: Path,
    patterns: Vec<Wildcard>,
    may_be_missing: bool,
}

impl TryFrom<Yaml> for Conditions {
    type Error = String;

    fn try_from(value: Yaml) -> Result<Self, String> {
        let test = |(path, value): (&Yaml, &Yaml)| {
            let patterns = one_or_many(value).iter().filter(|it| !it.is_null());
            Ok(FieldTest {
                path: yaml_text(path)?.into(),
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
    tests.iter().filter(|test| !test.may_be_missing).map(|test| &*test.path.name)
}

impl FieldTest {
    fn holds(&self, record: &PathValues<'_>) -> bool {
        let is_present = || self.path.values(record).any(|value| !matches!(value, Value::Null));
        if self.patterns.iter().any(Wildcard::is_any) {
            return self.may_be_missing || is_present();
        }
        let matches = |value| {
            path::scalar(value).is_some_and(|it| self.patterns.iter().any(|p| p.matches(&it)))
        };
        self.path.elements(record).any(matches) || (self.may_be_missing && !is_present())
    }
}

impl Conditions {
    /// Adds the fields to `table`, which must then resolve the records to test.
    pub(super) fn bind(&mut self, table: &mut PathTable) {
        self.0.iter_mut().flat_map(|it| &mut it.tests).for_each(|test| test.path.bind(table));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn hold(&self, record: &PathValues<'_>) -> bool {
        self.is_empty() || self.0.iter().any(|it| it.tests.iter().all(|test| test.holds(record)))
    }

    /// Returns `false` if a record with these names lacks a field of every alternative.
    pub(super) fn may_hold(&self, names: NameFilter) -> bool {
        self.0.iter().any(|it| names.includes(it.required))
    }

    /// Returns whether a table with these columns has all fields that an alternative requires.
    pub(super) fn fit_columns(&self, columns: &[domain::Text]) -> bool {
        let has = |path| columns.iter().any(|name| name.eq_ignore_ascii_case(path));
        let fits = |tests| required_paths(tests).next().is_some() && required_paths(tests).all(has);
        self.0.iter().any(|it| fits(&it.tests))
    }

    /// Returns the field that fails in the alternative with the fewest failures.
    pub(super) fn failed_field(&self, record: &PathValues<'_>) -> Option<&str> {
        let failures = self.0.iter().map(|it| it.tests.iter().filter(|test| !test.holds(record)));
        failures.min_by_key(|it| it.clone().count())?.next().map(|test| &*test.path.name)
    }
}
