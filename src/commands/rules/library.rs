//! All rules that are at hand, with the text that they were loaded from.

use super::is_cases;
use super::shelf::Shelf;
use crate::paths;
use anyhow::{Result, bail};
use detection::rules::pack::PACK;
use detection::rules::{LoadProblem, RuleInfo, RuleSet};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// Titles that are told where several fit.
const TOLD: usize = 5;

/// What the shipped rules are from.
const SHIPPED: &str = "shipped";

/// Begins the names of files that were added.
const ADDED: &str = "added:";

pub struct Library {
    pub rules: RuleSet,
    /// Ids of those that are off; `rules` has them too.
    pub off: BTreeSet<String>,
    files: Vec<(String, String)>,
}

impl Library {
    /// The shipped rules if `pack`, those that were added to a state folder, and those of files and
    /// folders.
    pub fn load(named: &[PathBuf], pack: bool, state: Option<PathBuf>) -> Result<Self> {
        Self::of(named, pack, Shelf::open(state)?, RuleSet::whole)
    }

    /// As [`Self::load`], without those that are off. Nothing is loaded before it is needed, if
    /// there are only shipped rules.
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
        // What is wrong with added rules was told when they were added.
        problems.retain(|problem| !problem.file.starts_with(ADDED));
        paths::tell(&problems);
        Ok(Self { rules, off: shelf.off, files })
    }

    /// With hits of all rules, also of those that only feed correlations.
    pub fn all_speak(self) -> Self {
        Self { rules: self.rules.all_speak(), ..self }
    }

    /// Whether rules were added.
    pub fn has_added(&self) -> bool {
        self.files.iter().any(|(name, _)| name.starts_with(ADDED))
    }

    /// What a rule is from: `shipped`, the name of what was added, or its file.
    pub fn source<'a>(&'a self, rule: &RuleInfo<'a>) -> &'a str {
        match rule.file.strip_prefix(ADDED).and_then(|file| file.split_once('/')) {
            Some((source, _)) => source,
            None if self.files.iter().any(|(name, _)| name == rule.file) => rule.file,
            None => SHIPPED,
        }
    }

    /// Whether a correlation counts the rule.
    pub fn is_counted(&self, id: &str) -> bool {
        let mut correlations = self.rules.rules().filter(|rule| rule.correlation);
        correlations.any(|it| self.rules.counted(it.id).any(|rule| rule.id == id))
    }

    /// The text of a file that rules were loaded from.
    pub fn text(&self, file: &str) -> &str {
        let given = self.files.iter().map(|(name, text)| (name.as_str(), text.as_str()));
        let mut all = given.chain(PACK.iter().copied());
        all.find(|(name, _)| *name == file).map_or("", |(_, text)| text)
    }

    /// The rule with this id or title, or the only one with this in its title.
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
