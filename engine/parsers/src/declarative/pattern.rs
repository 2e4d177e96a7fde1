//! The two kinds of pattern in a parser: wildcards and regular expressions.

use super::matcher::{Groups, Matcher, Outcome};
use domain::Text;
use regex::Regex;
use serde::Deserialize;
use std::ops::Deref;
use std::sync::OnceLock;
use yaml_serde::Value as Yaml;

/// Returns the text of a YAML string, number or boolean.
pub(super) fn yaml_text(value: &Yaml) -> Result<String, String> {
    match value {
        Yaml::String(text) => Ok(text.clone()),
        Yaml::Number(number) => Ok(number.to_string()),
        Yaml::Bool(flag) => Ok(flag.to_string()),
        _ => Err("expected a string, a number or a boolean".into()),
    }
}

/// Returns the elements of a YAML list, or else the value itself.
pub(super) fn one_or_many(value: &Yaml) -> &[Yaml] {
    value.as_sequence().map_or(std::slice::from_ref(value), Vec::as_slice)
}

/// One string or a list of strings.
#[derive(Debug, Default, Deserialize)]
#[serde(try_from = "Yaml")]
pub(super) struct Texts(pub(super) Vec<String>);

impl Texts {
    pub(super) fn extend(&mut self, other: Self) {
        self.0.extend(other.0);
    }
}

impl Deref for Texts {
    type Target = [String];

    fn deref(&self) -> &[String] {
        &self.0
    }
}

impl TryFrom<Yaml> for Texts {
    type Error = String;

    fn try_from(value: Yaml) -> Result<Self, String> {
        one_or_many(&value).iter().map(yaml_text).collect::<Result<_, _>>().map(Self)
    }
}

/// A pattern in which `*` stands for any text. It ignores ASCII case.
#[derive(Debug)]
pub(super) struct Wildcard {
    /// The lowercase text around each `*`.
    parts: Vec<String>,
}

impl Wildcard {
    pub(super) fn from_yaml(value: &Yaml) -> Result<Self, String> {
        let pattern = yaml_text(value)?.to_ascii_lowercase();
        Ok(Self { parts: pattern.split('*').map(Into::into).collect() })
    }

    /// Returns whether the pattern consists only of `*`.
    pub(super) fn is_any(&self) -> bool {
        self.parts.len() > 1 && self.parts.iter().all(String::is_empty)
    }

    pub(super) fn matches(&self, text: &str) -> bool {
        // A single part means that the pattern has no `*`.
        let [first, middle @ .., last] = self.parts.as_slice() else {
            return self.parts.iter().any(|whole| whole.eq_ignore_ascii_case(text));
        };

        let end = text.len().saturating_sub(last.len());
        let has_at = |range, part: &str| {
            text.get(range).is_some_and(|found: &str| found.eq_ignore_ascii_case(part))
        };
        if end < first.len() || !has_at(0..first.len(), first) || !has_at(end..text.len(), last) {
            return false;
        }
        if middle.is_empty() {
            return true;
        }

        let inner = text[first.len()..end].to_ascii_lowercase();
        let mut rest = inner.as_str();
        for part in middle {
            let Some((_, after)) = rest.split_once(part) else { return false };
            rest = after;
        }
        true
    }
}

/// A regular expression. It is compiled on first use, because a run needs few built-in parsers.
#[derive(Debug, Deserialize)]
#[serde(from = "String")]
pub(super) struct LazyRegex {
    source: String,
    compiled: OnceLock<Result<Regex, regex::Error>>,
    /// The fast path for groups, if it supports the pattern.
    matcher: OnceLock<Option<Matcher>>,
    group_names: OnceLock<Vec<Option<Text>>>,
}

impl From<String> for LazyRegex {
    fn from(source: String) -> Self {
        Self {
            source,
            compiled: OnceLock::new(),
            matcher: OnceLock::new(),
            group_names: OnceLock::new(),
        }
    }
}

impl LazyRegex {
    pub(super) fn compiled_size(&self) -> usize {
        budgets::patterns::compiled_size_with_tables(&self.source)
    }

    pub(super) fn get(&self) -> Result<&Regex, &regex::Error> {
        self.compiled.get_or_init(|| Regex::new(&self.source)).as_ref()
    }

    fn matcher(&self) -> Option<&Matcher> {
        self.matcher.get_or_init(|| Matcher::new(&self.source)).as_ref()
    }

    /// Returns the groups of the first match in `text`.
    pub(super) fn groups<'t>(&self, text: &'t str) -> Option<Groups<'t>> {
        match self.matcher().map_or(Outcome::Undecided, |matcher| matcher.search(text)) {
            Outcome::Match(groups) => Some(groups),
            Outcome::NoMatch => None,
            Outcome::Undecided => {
                let groups = self.get().ok()?.captures(text)?;
                Some(groups.iter().map(|group| Some(group?.as_str())).collect())
            }
        }
    }

    /// Returns the names of the groups, in the order of [`Self::groups`].
    pub(super) fn group_names(&self) -> &[Option<Text>] {
        // A pattern with a matcher is rarely worth compiling a second time.
        if let Some(matcher) = self.matcher() {
            return matcher.group_names();
        }
        self.group_names.get_or_init(|| {
            let names = self.get().into_iter().flat_map(Regex::capture_names);
            names.map(|name| name.map(Text::from)).collect()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wildcard_matches_whole_text_in_any_case() {
        let matches =
            |pattern: &str, text| Wildcard::from_yaml(&pattern.into()).unwrap().matches(text);
        for (pattern, text) in [("a", "A"), ("a*", "a"), ("*b*c*", "aBxC"), ("ab*ba", "abba")] {
            assert!(matches(pattern, text), "{pattern} {text}");
        }
        for (pattern, text) in [("a", "ab"), ("*c*b*", "abc"), ("ab*ba", "aba"), ("*a", "é")] {
            assert!(!matches(pattern, text), "{pattern} {text}");
        }
    }
}
