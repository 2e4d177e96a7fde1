//! The available rules, together with the text that they were loaded from.

use super::is_cases;
use super::shelf::Shelf;
use crate::paths;
use anyhow::{Result, bail};
use detection::rules::pack::PACK;
use detection::rules::{LoadProblem, RuleInfo, RuleSet};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// Maximum titles listed when a name is ambiguous.
const TOLD: usize = 5;

/// The source name of the built-in rules.
const SHIPPED: &str = "shipped";

/// Prefix of the file names of added rules.
const ADDED: &str = "added:";

pub struct Library {
    pub rules: RuleSet,
    /// IDs of the disabled rules. After [`Self::load`], `rules` still contains them.
    pub off: BTreeSet<String>,
    files: Vec<(String, String)>,
}

impl Library {
    /// Loads the built-in rules if `built_in` is set, the rules added to the state directory, and
    /// the rules in `rule_paths`.
    pub fn load(named: &[PathBuf], pack: bool, state: Option<PathBuf>) -> Result<Self> {
        Self::of(named, pack, Shelf::open(state)?, RuleSet::whole)
    }

    /// Like [`Self::load`], but omits disabled rules. If there are only built-in rules, they are
    /// loaded lazily.
    pub fn in_use(named: &[PathBuf], pack: bool, shelf: Shelf) -> Result<Self> {
        let load = if shelf.off.is_empty() { RuleSet::load } else { RuleSet::whole };
        let it = Self::of(named, pack, shelf, load)?;
        Ok(Self { rules: it.rules.without(&it.off), ..it })
    }

    fn of(
        named: &[PathBuf],
        pack: bool,
        shelf: Shelf,
        load: impl Fn(bool, &[(String, String)]) -> (RuleSet, Vec<LoadProblem>),
    ) -> Result<Self> {
        let mut given = paths::yaml(named)?;
        given.retain(|file| !is_cases(file));
        let added = shelf.files().map(|(name, text)| (format!("{ADDED}{name}"), text));
        let files: Vec<(String, String)> = added.chain(given).collect();
        let (rules, mut problems) = load(pack, &files);
        // Problems with added rules were reported when the rules were added.
        problems.retain(|problem| !problem.file.starts_with(ADDED));
        paths::tell(&problems);
        Ok(Self { rules, off: shelf.off, files })
    }

    /// Makes every rule report its hits, including rules that only feed correlations.
    pub fn all_speak(self) -> Self {
        Self { rules: self.rules.all_speak(), ..self }
    }

    /// Returns whether any rules come from an added source.
    pub fn has_added(&self) -> bool {
        self.files.iter().any(|(name, _)| name.starts_with(ADDED))
    }

    /// Returns a rule's origin: `shipped`, the name of an added source, or its file.
    pub fn source<'a>(&'a self, rule: &RuleInfo<'a>) -> &'a str {
        match rule.file.strip_prefix(ADDED).and_then(|file| file.split_once('/')) {
            Some((source, _)) => source,
            None if self.files.iter().any(|(name, _)| name == rule.file) => rule.file,
            None => SHIPPED,
        }
    }

    /// Returns whether any correlation counts the rule.
    pub fn is_counted(&self, id: &str) -> bool {
        let mut correlations = self.rules.rules().filter(|rule| rule.correlation);
        correlations.any(|it| self.rules.counted(it.id).any(|rule| rule.id == id))
    }

    /// Returns the text of a loaded rule file.
    pub fn text(&self, file: &str) -> &str {
        let given = self.files.iter().map(|(name, text)| (name.as_str(), text.as_str()));
        let mut all = given.chain(PACK.iter().copied());
        all.find(|(name, _)| *name == file).map_or("", |(_, text)| text)
    }

    /// Finds the rule with this exact ID or title, or else the only rule whose title contains
    /// `query`.
    pub fn find(&self, named: &str) -> Result<RuleInfo<'_>> {
        if let Some(rule) = self.rules.rules().find(|r| r.id == named || r.title == named) {
            return Ok(rule);
        }
        let part = named.to_lowercase();
        let found: Vec<RuleInfo<'_>> =
            self.rules.rules().filter(|r| r.title.to_lowercase().contains(&part)).collect();
        match &found[..] {
            [] => bail!("no rule has the id or title `{named}`; `watchfire rules list` has them"),
            [one] => Ok(one.clone()),
            several => {
                let titles: Vec<&str> = several.iter().take(TOLD).map(|r| r.title).collect();
                let more = if several.len() > TOLD { ", ..." } else { "" };
                bail!("`{named}` is in {} titles: {}{more}", several.len(), titles.join(", "))
            }
        }
    }
}
