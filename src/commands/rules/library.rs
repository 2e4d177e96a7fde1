//! The available rules, together with the text that they were loaded from.

use super::source::rule_files;
use crate::paths;
use admin::rules::{BUILT_IN, RuleStore};
use anyhow::{Result, bail};
use enrichment::SharedTables;
use indicators::IndicatorSet;
use rules::{LoadProblem, RuleInfo, RuleSet};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

/// Maximum titles listed when a name is ambiguous.
const MAX_TITLES: usize = 5;

/// Maximum unsupported log sources that a warning names.
const MAX_SOURCES: usize = 10;

/// Marks the files that come from `rules add`, which are named `added:SOURCE/PATH`.
const ADDED_PREFIX: &str = "added:";

pub struct RuleLibrary {
    pub rules: RuleSet,
    /// IDs of the disabled rules. After [`Self::load`], `rules` still contains them.
    pub disabled: BTreeSet<String>,
    /// IDs of the rules that an edit overrides.
    pub edited: BTreeSet<String>,
    /// Whether all rules in the given paths were loaded.
    pub is_complete: bool,
    /// The name and YAML of each rule file that is not built in.
    files: Vec<(String, String)>,
    /// The built-in files that have an edited rule.
    edited_pack: Vec<(String, String)>,
}

impl RuleLibrary {
    /// Loads the built-in rules, those added to the state directory, and those in `rule_paths`.
    pub fn load(rule_paths: &[PathBuf], state: Option<PathBuf>) -> Result<Self> {
        let built_in = true;
        Self::from_sources(rule_paths, built_in, RuleStore::open(state)?, RuleSet::load_eager)
    }

    /// Like [`Self::load`], but omits disabled rules. If there are only built-in rules, they are
    /// loaded lazily.
    pub fn load_enabled(rule_paths: &[PathBuf], built_in: bool, store: RuleStore) -> Result<Self> {
        // A rule can be disabled only in a set that was loaded eagerly.
        let load =
            if store.off.is_empty() { RuleSet::load_with_built_in } else { RuleSet::load_eager };
        let library = Self::from_sources(rule_paths, built_in, store, load)?;
        Ok(Self { rules: library.rules.without(&library.disabled), ..library })
    }

    fn from_sources(
        rule_paths: &[PathBuf],
        built_in: bool,
        store: RuleStore,
        load_with_built_in: impl Fn(&[(String, String)]) -> (RuleSet, Vec<LoadProblem>),
    ) -> Result<Self> {
        let supplied = rule_files(rule_paths)?;
        let added = store.files().map(|(name, text)| (format!("{ADDED_PREFIX}{name}"), text));
        let files: Vec<(String, String)> = added.chain(supplied).collect();

        let edited_pack = if built_in { store.edited_pack() } else { Vec::new() };
        let (rules, mut problems) = if !built_in {
            RuleSet::load_only(&files)
        } else if edited_pack.is_empty() {
            load_with_built_in(&files)
        } else {
            RuleSet::load_edited(&edited_pack, &files)
        };
        // Problems with added rules were reported when the rules were added.
        problems.retain(|problem| !problem.file.starts_with(ADDED_PREFIX));
        paths::report_problems(&problems);

        let edited = store.edits.into_keys().collect();
        let is_complete = paths::are_all_loaded(&problems);
        Ok(Self { rules, disabled: store.off, edited, is_complete, files, edited_pack })
    }

    /// Returns the rules for detection, which also match `indicators`. Prints those that can never
    /// fire.
    pub fn into_rule_set(
        mut self,
        parsers: parsers::Parsers,
        indicators: IndicatorSet,
        context: SharedTables,
    ) -> Arc<RuleSet> {
        self.rules.context = context;
        let rules = self.rules.with_parsers(parsers);
        print_unsupported(&rules);
        Arc::new(rules.with_indicators(Arc::new(indicators)))
    }

    /// Makes every rule report its hits, including rules that only feed correlations.
    pub fn report_all_hits(self) -> Self {
        Self { rules: self.rules.with_all_hits(), ..self }
    }

    /// Returns a rule's origin: `shipped`, the name of an added source, or its file.
    pub fn source<'a>(&'a self, rule: &RuleInfo<'a>) -> &'a str {
        match rule.file.strip_prefix(ADDED_PREFIX).and_then(|file| file.split_once('/')) {
            Some((source, _)) => source,
            None if self.files.iter().any(|(name, _)| name == rule.file) => rule.file,
            None => BUILT_IN,
        }
    }

    /// Returns whether any correlation counts the rule.
    pub fn is_counted(&self, id: &str) -> bool {
        let mut correlations = self.rules.rules().filter(|rule| rule.correlation);
        correlations.any(|correlation| {
            self.rules.correlated_rules(correlation.id).any(|rule| rule.id == id)
        })
    }

    /// Returns the YAML of a rule file, including any edits, or an empty string for an unknown
    /// file.
    pub fn text(&self, file: &str) -> &str {
        let supplied = self.files.iter().chain(&self.edited_pack);
        let supplied = supplied.map(|(name, text)| (name.as_str(), text.as_str()));
        let mut all = supplied.chain(built_in::rules().iter().copied());
        all.find(|(name, _)| *name == file).map_or("", |(_, text)| text)
    }

    /// Finds the rule with this exact ID or title, or else the only rule whose title contains
    /// `query`.
    pub fn find(&self, query: &str) -> Result<RuleInfo<'_>> {
        if let Some(rule) = self.rules.rules().find(|rule| rule.id == query || rule.title == query)
        {
            return Ok(rule);
        }

        let part = query.to_lowercase();
        let has_part = |title: &str| title.to_lowercase().contains(&part);
        let found: Vec<_> = self.rules.rules().filter(|rule| has_part(rule.title)).collect();

        match &found[..] {
            [] => bail!("no rule has the ID or title `{query}`; see `watchfire rules list`"),
            [one] => Ok(one.clone()),
            several => {
                let titles: Vec<&str> =
                    several.iter().take(MAX_TITLES).map(|rule| rule.title).collect();
                let more = if several.len() > MAX_TITLES { ", ..." } else { "" };
                bail!("`{query}` matches {} titles: {}{more}", several.len(), titles.join(", "))
            }
        }
    }
}

/// Loads the active Sigma rules: those in `rule_paths`, those added to `store` and, if `built_in`
/// is set, the built-in rules. Rules that fail to load or can never fire are reported on standard
/// error and do not affect the others. The returned set also matches `indicators`.
pub fn load_rules(
    rule_paths: &[PathBuf],
    built_in: bool,
    store: RuleStore,
    parsers: parsers::Parsers,
    indicators: IndicatorSet,
    context: SharedTables,
) -> Result<Arc<RuleSet>> {
    let library = RuleLibrary::load_enabled(rule_paths, built_in, store)?;
    Ok(library.into_rule_set(parsers, indicators, context))
}

fn print_unsupported(rules: &RuleSet) {
    // `rules add` has reported the unsupported rules of its sources.
    let unread = rules.unsupported_sources(|file| !file.starts_with(ADDED_PREFIX));
    if !unread.is_empty() {
        let rules: usize = unread.iter().map(|(_, rules)| rules).sum();
        let first: Vec<&str> =
            unread.iter().take(MAX_SOURCES).map(|(source, _)| source.as_str()).collect();
        let more = if unread.len() > MAX_SOURCES { ", ..." } else { "" };
        eprintln!(
            "watchfire: {} can never fire, because the log source is not supported: {}{more}",
            formatting::plural(rules as u64, "rule", "rules"),
            first.join(", ")
        );
    }
}
