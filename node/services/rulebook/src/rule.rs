//! A rule's text and metadata. Reading them compiles nothing.
//!
//! A *document* is one part of a YAML file, between `---` lines.

use super::documents::{key, normalize, revision};
use super::event_ids::{EventIds, required_by};
use domain::Severity;
use rsigma_parser::{
    CorrelationRule, CorrelationType, Level, LogSource, SigmaCollection, SigmaRule,
};
use rules::pack::{RENAMED, current_title};
use serde::Serialize;
use utoipa::ToSchema;

/// The source of the built-in rules.
pub const BUILT_IN: &str = "shipped";

/// A detection rule or a correlation.
#[derive(Clone, Debug, Default, Serialize, ToSchema)]
pub struct Rule {
    /// The rule's ID, or its title if it has none.
    pub id: String,
    pub title: String,
    pub description: String,
    pub level: Severity,
    /// The first ATT&CK technique among the tags, which findings report.
    pub technique: Option<String>,
    /// The ATT&CK tactics among the tags, such as `credential-access`.
    pub tactics: Vec<String>,
    /// [`BUILT_IN`], or the name of an added source.
    pub source: String,
    /// The product, service and category that the rule reads. A correlation has none.
    pub log_source: Option<[Option<String>; 3]>,
    /// The names of the rules that a correlation counts.
    pub references: Vec<String>,
    pub enabled: bool,
    /// Whether the rule only feeds correlations, and so has no findings of its own.
    pub building_block: bool,
    pub edited: bool,
    pub revision: String,
    /// Set if the rule was saved from a search, and does not do what that search means.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
    #[serde(skip)]
    pub yaml: String,
    /// The text in the rule's source, without any edit.
    #[serde(skip)]
    pub original: String,
    /// The current and earlier titles, which findings may carry.
    #[serde(skip)]
    pub titles: Vec<String>,
    #[serde(skip)]
    pub(super) name: Option<String>,
    /// Whether a correlation lets the rules that it counts report too.
    #[serde(skip)]
    pub(super) generate: bool,
    /// Whether a correlation needs matches of all its rules.
    #[serde(skip)]
    pub(super) needs_all: bool,
    #[serde(skip)]
    pub(super) event_ids: EventIds,
}

/// The fields that Sigma rules and correlations have in common.
struct Metadata<'a> {
    id: Option<&'a str>,
    name: Option<&'a str>,
    description: Option<&'a str>,
    title: &'a str,
    level: Option<Level>,
    tags: &'a [String],
}

impl Rule {
    /// Returns the rules and correlations of a parsed document.
    pub(super) fn from_document(parsed: &SigmaCollection, yaml: &str, source: &str) -> Vec<Self> {
        let yaml = normalize(yaml);
        let common = Self {
            source: source.into(),
            revision: revision(&yaml),
            original: yaml.clone(),
            yaml,
            ..Self::default()
        };

        let rules = parsed.rules.iter().map(|rule| common.clone().with_detection(rule));
        let correlations =
            parsed.correlations.iter().map(|rule| common.clone().with_correlation(rule));
        rules.chain(correlations).collect()
    }

    fn with_detection(mut self, rule: &SigmaRule) -> Self {
        let LogSource { product, service, category, .. } = rule.logsource.clone();
        self.log_source = Some([product, service, category]);
        self.event_ids = required_by(&rule.detection);

        self.with_metadata(Metadata {
            id: rule.id.as_deref(),
            name: rule.name.as_deref(),
            description: rule.description.as_deref(),
            title: &rule.title,
            level: rule.level,
            tags: &rule.tags,
        })
    }

    fn with_correlation(mut self, rule: &CorrelationRule) -> Self {
        use CorrelationType::{Temporal, TemporalOrdered};
        self.references = rule.rules.clone();
        self.generate = rule.generate;
        self.needs_all = matches!(rule.correlation_type, Temporal | TemporalOrdered);

        self.with_metadata(Metadata {
            id: rule.id.as_deref(),
            name: rule.name.as_deref(),
            description: rule.description.as_deref(),
            title: &rule.title,
            level: rule.level,
            tags: &rule.tags,
        })
    }

    fn with_metadata(self, metadata: Metadata<'_>) -> Self {
        let Metadata { id, name, description, title, level, tags } = metadata;
        // Tactics are words, as in `attack.execution`. The numbered tags include techniques
        // (`t1059`), but also the IDs of tactics (`ta0002`), groups and software.
        let attack = tags.iter().filter_map(|tag| tag.strip_prefix("attack."));
        let (numbered, tactics): (Vec<_>, Vec<_>) =
            attack.partition(|tag| tag.contains(|c: char| c.is_ascii_digit()));
        let is_technique = |tag: &&str| tag.starts_with('t') && !tag.starts_with("ta");
        let previous = RENAMED.iter().filter(|(_, new)| *new == title).map(|(old, _)| *old);
        let mistake = description.and_then(|text| search::check_saved_rule(text).err());

        Self {
            id: id.unwrap_or(title).into(),
            title: title.into(),
            titles: previous.chain([title]).map(str::to_owned).collect(),
            name: name.map(str::to_owned),
            description: description.unwrap_or_default().trim().into(),
            level: match level {
                Some(Level::Critical) => Severity::Critical,
                Some(Level::High) => Severity::High,
                Some(Level::Medium) => Severity::Medium,
                Some(Level::Low) => Severity::Low,
                Some(Level::Informational) | None => Severity::Informational,
            },
            technique: numbered.into_iter().find(is_technique).map(str::to_uppercase),
            warning: mistake.map(|error| format!("Check the search of this rule: {error}")),
            tactics: tactics.iter().map(|tag| tag.replace('_', "-")).collect(),
            ..self
        }
    }

    /// Returns whether a correlation or filter that refers to `name` means this rule. An earlier
    /// title counts only if a release renamed the rule, and not if an edit did.
    pub(super) fn is_named(&self, name: &str) -> bool {
        self.id == name
            || self.name.as_deref() == Some(name)
            || self.title == name
            || (self.titles.iter().any(|title| title == name) && current_title(name) == self.title)
    }

    /// Returns whether the rule has a YAML document of its own, which an edit can replace.
    pub fn is_editable(&self) -> bool {
        key(&self.original) == Some(&self.id)
    }

    /// Returns the log source as `product/service/category`, or `correlation`.
    pub fn log_source_name(&self) -> String {
        let Some(parts) = &self.log_source else { return "correlation".into() };
        parts.iter().flatten().map(String::as_str).collect::<Vec<_>>().join("/")
    }

    /// Returns whether every word of `query` occurs in the ID, a title, the description, the
    /// technique or the log source.
    pub fn matches(&self, query: &str) -> bool {
        if query.trim().is_empty() {
            return true;
        }

        let technique = self.technique.as_deref().map(domain::technique::label).unwrap_or_default();
        let titles = self.titles.join(" ");
        let log_source = self.log_source_name();
        let text = format!("{} {titles} {} {technique} {log_source}", self.id, self.description);
        let text = text.to_lowercase();
        query.to_lowercase().split_whitespace().all(|word| text.contains(word))
    }
}
