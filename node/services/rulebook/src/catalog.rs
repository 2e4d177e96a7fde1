//! All rules of one version of the [`RuleStore`]. Checks changes and tests records, for which it
//! compiles only the rules involved.
//!
//! A *source* is a named set of added rules. The catalog never changes: a change yields the new
//! content of the cluster's document, which the caller commits.

use super::documents::{key, normalize, split};
use super::explanation::{MatchSummary, Mismatch};
use super::replay::{EventCallback, RuleReplay};
use super::rule::{BUILT_IN, Rule};
use super::store::{RuleSource, RuleStore};
use parsers::{DecoderOptions, Parsers};
use rsigma_parser::{FilterRule, FilterRuleTarget};
use rules::parse_within_budget;
use rules::{RuleDiagnoser, RuleSet};
use search::BacktestSubject;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, LazyLock};
use utoipa::ToSchema;

/// The size limit of an edited rule and of test records: some hundred log lines.
pub const MAX_TEXT_BYTES: usize = 128 << 10;

/// The number of malformed test records that are described.
const MAX_MALFORMED_SHOWN: usize = 5;

static BUILT_IN_RULES: LazyLock<RuleCatalog> = LazyLock::new(|| {
    let mut catalog = RuleCatalog::default();
    for (_, yaml) in built_in::rules().iter() {
        catalog.add_file(yaml, BUILT_IN);
    }
    catalog
});

/// The reason that a change or a test was refused.
#[derive(Debug, thiserror::Error)]
pub enum RuleError {
    #[error("no rule has the ID or title `{0}`")]
    Unknown(String),
    #[error("the rule has changed since you loaded it; review its current version and save again")]
    Conflict,
    #[error("{0}")]
    Invalid(String),
}

/// A change to a rule. Omitted keys stay as they are.
#[derive(Clone, Debug, Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RuleChange {
    /// Whether the rule reports its matches.
    pub enabled: Option<bool>,
    /// The new Sigma rule, with the same ID. The rule's `original` text reverts an edit.
    pub yaml: Option<String>,
    /// The `revision` that `yaml` replaces. Required with `yaml`.
    pub revision: Option<String>,
}

/// The result of [`RuleCatalog::add`].
pub struct AddedRule {
    /// The new content of the cluster's document.
    pub document: Vec<u8>,
    pub id: String,
}

/// The result of testing a rule against records.
#[derive(Serialize, ToSchema)]
pub struct RuleTest {
    #[serde(flatten)]
    pub summary: MatchSummary,
    /// Set if no record matched, unless the rule is a correlation.
    pub closest: Option<Mismatch>,
    /// The line and the error of the first records that could not be parsed.
    pub malformed: Vec<String>,
    /// The matches of each rule that a correlation counts, by title.
    pub counted: BTreeMap<String, u64>,
}

/// The treatment of a rule that loads only with a part of it ignored.
#[derive(Clone, Copy, PartialEq)]
enum Strictness {
    /// An error, for new text that its author can still correct.
    Strict,
    /// No error, for a stored rule that nodes already run.
    Lenient,
}

/// A Sigma filter with its text.
#[derive(Clone)]
struct Filter {
    rule: FilterRule,
    yaml: String,
}

impl Filter {
    /// Returns the names of the rules that it applies to, or none if it applies to all.
    fn targets(&self) -> &[String] {
        match &self.rule.rules {
            FilterRuleTarget::Specific(names) => names,
            FilterRuleTarget::Any => &[],
        }
    }

    fn applies_to(&self, rule: &Rule) -> bool {
        self.targets().is_empty() || self.targets().iter().any(|name| rule.is_named(name))
    }
}

/// The built-in and added rules, with their edits.
#[derive(Clone, Default)]
pub struct RuleCatalog {
    pub rules: Vec<Rule>,
    filters: Vec<Filter>,
    store: RuleStore,
    /// The version of the cluster's document, if it has one.
    pub version: Option<u64>,
}

impl RuleCatalog {
    pub fn new(store: RuleStore, version: Option<u64>) -> Self {
        let mut catalog = Self { version, ..BUILT_IN_RULES.clone() };
        for (name, source) in &store.sources {
            for (_, yaml) in source.texts(name) {
                catalog.add_file(&yaml, name);
            }
        }
        // Of several rules with one ID, the first stays, so a built-in one wins.
        let mut seen = BTreeSet::new();
        catalog.rules.retain(|rule| seen.insert(rule.id.clone()));

        catalog.apply_changes(&store);
        if !store.sources.is_empty() {
            catalog.retain_loadable(&store);
        }
        catalog.mark_building_blocks();
        Self { store, ..catalog }
    }

    /// Applies the valid edits, and enables the rules that are not turned off.
    fn apply_changes(&mut self, store: &RuleStore) {
        for rule in &mut self.rules {
            if let Some(yaml) = store.edits.get(&rule.id)
                && let Ok(edited) = parse_edit(rule, yaml)
            {
                *rule = edited;
            }
            rule.enabled = !store.off.contains(&rule.id);
        }
    }

    /// Drops the added rules that do not compile, because nodes skip them.
    fn retain_loadable(&mut self, store: &RuleStore) {
        // The built-in rules are loaded too. An edited rule stays listed even if it does not load.
        let (set, _) = RuleSet::load_eager(&store.files().collect::<Vec<_>>());
        let loaded: BTreeSet<&str> = set.rules().map(|rule| rule.id).collect();
        self.rules.retain(|rule| rule.edited || loaded.contains(rule.id.as_str()));
    }

    /// Marks the rules that correlations count, unless one of those lets them report too.
    fn mark_building_blocks(&mut self) {
        let mut reports = BTreeMap::<String, bool>::new();
        for correlation in &self.rules {
            for counted in self.counted_by(correlation) {
                *reports.entry(counted.id.clone()).or_default() |= correlation.generate;
            }
        }
        for rule in &mut self.rules {
            rule.building_block = reports.get(&rule.id) == Some(&false);
        }
    }

    fn add_file(&mut self, yaml: &str, source: &str) {
        for document in split(yaml) {
            let Ok(parsed) = parse_within_budget(document) else { continue };
            self.rules.extend(Rule::from_document(&parsed, document, source));
            for rule in parsed.filters {
                self.filters.push(Filter { rule, yaml: document.to_owned() });
            }
        }
    }

    /// Finds a rule by its ID, its title or an earlier title.
    pub fn find(&self, name: &str) -> Result<&Rule, RuleError> {
        let current = self.rules.iter().find(|rule| rule.id == name || rule.title == name);
        let had_title =
            |rule: &&Rule| rule.titles.iter().any(|title| title.eq_ignore_ascii_case(name));
        let found = current.or_else(|| self.rules.iter().find(had_title));
        found.ok_or_else(|| RuleError::Unknown(name.into()))
    }

    /// Returns the rules that a correlation counts.
    pub fn counted_by<'c>(&'c self, rule: &'c Rule) -> impl Iterator<Item = &'c Rule> {
        rule.references.iter().filter_map(|name| self.rules.iter().find(|rule| rule.is_named(name)))
    }

    /// Returns the content of the cluster's document after a change to the named rule, or `None`
    /// if the change has no effect.
    pub fn change(&self, name: &str, change: &RuleChange) -> Result<Option<Vec<u8>>, RuleError> {
        let rule = self.find(name)?;
        let mut store = self.store.clone();

        if let Some(yaml) = &change.yaml {
            match &change.revision {
                None => return Err(RuleError::Invalid("`yaml` requires `revision`".into())),
                Some(revision) if *revision != rule.revision => return Err(RuleError::Conflict),
                Some(_) => {}
            }
            let edited = self.check_edit(rule, yaml)?;
            // An edit that restores the original text is stored as no edit.
            if edited.edited {
                store.edits.insert(edited.id, edited.yaml);
            } else {
                store.edits.remove(&edited.id);
            }
        }
        match change.enabled {
            Some(true) => _ = store.off.remove(&rule.id),
            Some(false) => _ = store.off.insert(rule.id.clone()),
            None => {}
        }

        let is_changed = store.edits != self.store.edits || store.off != self.store.off;
        Ok(is_changed.then(|| store.into_json()))
    }

    /// Returns `yaml` as the new version of `rule`, if it compiles and breaks no reference.
    pub fn check_edit(&self, rule: &Rule, yaml: &str) -> Result<Rule, RuleError> {
        let edited = parse_edit(rule, yaml)?;
        self.check_references(rule, &edited)?;
        self.compile(&edited, Strictness::Strict)?;
        Ok(edited)
    }

    /// Refuses an edit that drops a name by which a correlation or a filter refers to the rule.
    fn check_references(&self, old: &Rule, new: &Rule) -> Result<(), RuleError> {
        let correlations = self.rules.iter().map(|rule| (&rule.title, &rule.references[..]));
        let filters = self.filters.iter().map(|filter| (&filter.rule.title, filter.targets()));
        for (title, names) in correlations.chain(filters) {
            if let Some(name) = names.iter().find(|name| old.is_named(name) && !new.is_named(name))
            {
                let reason = format!("\"{title}\" refers to this rule as `{name}`; keep that name");
                return Err(RuleError::Invalid(reason));
            }
        }
        Ok(())
    }

    /// Returns the content of the cluster's document with one more rule, and the rule's ID. The
    /// rule is a source of its own, named after its ID.
    pub fn add(&self, yaml: &str, is_enabled: bool) -> Result<AddedRule, RuleError> {
        let rule = parse_rule(yaml, "")?;
        if self.find(&rule.id).or_else(|_| self.find(&rule.title)).is_ok() {
            return Err(RuleError::Invalid("another rule has this title or ID".into()));
        }
        self.compile(&rule, Strictness::Strict)?;

        let mut store = self.store.clone();
        let files = [("rule.yml".to_owned(), rule.yaml)].into();
        let source = RuleSource::new(String::new(), "not specified".into(), files);
        store.sources.insert(rule.id.clone(), source);
        if !is_enabled {
            store.off.insert(rule.id.clone());
        }
        Ok(AddedRule { document: store.into_json(), id: rule.id })
    }

    /// Returns the named rule, or an unsaved `draft` of it, with everything that a backtest needs.
    pub fn subject(&self, name: &str, draft: Option<&str>) -> Result<BacktestSubject, RuleError> {
        let stored = self.find(name)?;
        let draft = draft.map(|yaml| parse_edit(stored, yaml)).transpose()?;
        let rule = draft.as_ref().unwrap_or(stored);
        Ok(BacktestSubject::Rules { files: self.files(rule), ids: vec![rule.id.clone()] })
    }

    /// Returns the texts of a rule, of the rules that it counts, and of their filters, each after a
    /// file name. That is a rule's ID, by which `compile` finds its problems, and empty for a
    /// filter.
    fn files(&self, rule: &Rule) -> Vec<(String, String)> {
        let mut needed = vec![rule];
        let mut next = 0;
        while let Some(&current) = needed.get(next) {
            for counted in self.counted_by(current) {
                if needed.iter().all(|rule| rule.id != counted.id) {
                    needed.push(counted);
                }
            }
            next += 1;
        }

        let rules = needed.iter().map(|rule| (rule.id.clone(), rule.yaml.clone()));
        let filters = self
            .filters
            .iter()
            .filter(|filter| needed.iter().any(|rule| filter.applies_to(rule)))
            .map(|filter| (String::new(), filter.yaml.clone()));
        rules.chain(filters).collect()
    }

    /// Compiles a rule with only the rules and filters that it needs.
    fn compile(&self, rule: &Rule, strictness: Strictness) -> Result<RuleSet, RuleError> {
        let (set, mut problems) = RuleSet::load_only(&self.files(rule));
        let is_strict = strictness == Strictness::Strict;
        problems.retain(|problem| problem.file == rule.id && (is_strict || !problem.loaded));
        if problems.is_empty() {
            return Ok(set.with_all_hits());
        }
        let reasons: Vec<String> = problems.into_iter().map(|problem| problem.reason).collect();
        Err(RuleError::Invalid(reasons.join("; ")))
    }

    /// Replays `records` through the named rule, or through an unsaved `draft` of it.
    pub async fn test(
        self: Arc<Self>,
        name: String,
        draft: Option<String>,
        records: String,
        parsers: Parsers,
    ) -> Result<RuleTest, RuleError> {
        let replay = move || self.replay(&name, draft.as_deref(), &records, parsers);
        let result = platform::task::spawn_blocking(replay).await;
        result.map_err(|error| RuleError::Invalid(format!("the test failed: {error}")))?
    }

    fn replay(
        &self,
        name: &str,
        draft: Option<&str>,
        records: &str,
        parsers: Parsers,
    ) -> Result<RuleTest, RuleError> {
        check_size("the records", records)?;
        let stored = self.find(name)?;
        let draft = draft.map(|yaml| parse_edit(stored, yaml)).transpose()?;
        let rule = draft.as_ref().unwrap_or(stored);
        let strictness = if draft.is_some() { Strictness::Strict } else { Strictness::Lenient };
        let set = self.compile(rule, strictness)?;
        let diagnoser = RuleDiagnoser::from_yaml(&rule.yaml, &rule.id);

        let mut options = DecoderOptions { parsers, ..DecoderOptions::default() };
        host::clock::set_reference_date(&mut options, host::clock::wall());
        let mut replay = RuleReplay::new(&set, options);
        let mut summary = MatchSummary::default();
        let on_event: EventCallback<'_> = &mut |view, hits| {
            summary.record(&"records", view, &hits, &rule.id, diagnoser.as_ref());
        };
        // A last line without a line end would count as truncated.
        replay.push(format!("{}\n", records.trim_end_matches(['\r', '\n'])).as_bytes(), on_event);
        let malformed = replay.finish(on_event).records.into_iter().take(MAX_MALFORMED_SHOWN);

        let malformed =
            malformed.map(|record| format!("line {}: {}", record.position.line, record.reason));
        let closest = summary.mismatch(diagnoser.as_ref());
        let matches = |rule: &Rule| summary.counted.get(&rule.id).copied().unwrap_or(0);
        let counted =
            self.counted_by(rule).map(|rule| (rule.title.clone(), matches(rule))).collect();
        Ok(RuleTest { summary, closest, malformed: malformed.collect(), counted })
    }
}

fn check_size(subject: &str, text: &str) -> Result<(), RuleError> {
    if text.len() <= MAX_TEXT_BYTES {
        return Ok(());
    }
    Err(RuleError::Invalid(format!("shorten {subject} to at most {} KiB", MAX_TEXT_BYTES >> 10)))
}

fn parse_rule(yaml: &str, source: &str) -> Result<Rule, RuleError> {
    check_size("the rule", yaml)?;
    let yaml = normalize(yaml);
    let parsed =
        parse_within_budget(&yaml).map_err(|error| RuleError::Invalid(error.to_string()))?;
    if !parsed.diagnostics.is_empty() {
        return Err(RuleError::Invalid(rules::diagnostics(&parsed)));
    }

    match Rule::from_document(&parsed, &yaml, source).pop() {
        Some(rule) if parsed.len() == 1 && key(&yaml).is_some() => Ok(rule),
        _ => Err(RuleError::Invalid(
            "enter exactly one Sigma rule, without `---` or `action`".into(),
        )),
    }
}

/// Parses `yaml` as a new version of `rule`.
fn parse_edit(rule: &Rule, yaml: &str) -> Result<Rule, RuleError> {
    let invalid = |reason: String| Err(RuleError::Invalid(reason));
    if !rule.is_editable() {
        return invalid("the rule has no YAML document of its own; edit it in its source".into());
    }

    let mut new = parse_rule(yaml, &rule.source)?;
    if new.id != rule.id {
        return invalid(format!(
            "keep `id: {}`; add new rules with `watchfire rules add`",
            rule.id
        ));
    }

    // Keep the earlier titles, because existing findings name the rule by them.
    new.titles.retain(|title| !rule.titles.contains(title));
    new.titles.extend(rule.titles.iter().cloned());
    Ok(Rule { edited: normalize(yaml) != rule.original, original: rule.original.clone(), ..new })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn catalog_agrees_with_the_rule_loader() {
        let catalog = RuleCatalog::new(RuleStore::default(), None);
        let (set, _) = RuleSet::load_eager(&[]);
        assert_eq!(catalog.rules.len(), set.rules().count());
        for loaded in set.rules() {
            let rule = catalog.find(loaded.id).unwrap();
            assert_eq!(
                (rule.level, rule.technique.as_deref()),
                (loaded.severity, loaded.technique)
            );
            assert!(rule.is_editable(), "{}", rule.title);
        }
    }
}
