//! `watchfire rules add`, `update`, `remove`, `on` and `off`: edits the rule sources and disabled
//! rules in a state directory.

use super::library::Library;
use super::shelf::{Shelf, Source};
use crate::documents::Whose;
use anyhow::{Context, Result, bail};
use clap::Args;
use detection::rules::RuleSet;
use pipeline::adapters::documents::RULES;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Maximum rule titles listed per kind of change in an update.
const TOLD: usize = 20;

#[derive(Args)]
pub struct Add {
    /// A directory, a zip archive such as a SigmaHQ release, or the HTTPS URL of an archive
    #[arg(value_name = "SOURCE")]
    source: String,
    /// Name for the source [default: the name of the directory or archive]
    #[arg(long)]
    name: Option<String>,
    /// License for rules that do not specify one
    #[arg(long, value_name = "TEXT")]
    license: Option<String>,
    #[command(flatten)]
    whose: Whose,
}

#[derive(Args)]
pub struct Update {
    /// Names of the sources [default: all]
    #[arg(value_name = "NAME")]
    names: Vec<String>,
    #[command(flatten)]
    whose: Whose,
}

#[derive(Args)]
pub struct Remove {
    /// Name of the source
    #[arg(value_name = "NAME")]
    name: String,
    #[command(flatten)]
    whose: Whose,
}

#[derive(Args)]
pub struct Switch {
    /// Rule ID, title, or part of the title
    #[arg(value_name = "RULE")]
    rule: String,
    #[command(flatten)]
    whose: Whose,
}

pub fn add(it: &Add) -> Result<ExitCode> {
    it.whose.with(RULES, |state| add_to(it, state))
}

fn add_to(it: &Add, state: Option<PathBuf>) -> Result<ExitCode> {
    let mut shelf = Shelf::open(state)?;
    let name = match &it.name {
        Some(name) => name.clone(),
        None => name_of(&it.source).context("give it a name with --name")?,
    };
    if shelf.sources.contains_key(&name) {
        bail!("{name} was added before: `watchfire rules update {name}` reads it again");
    }
    // Store an absolute path, so that `update` works from any directory.
    let from = match it.source.contains("://") {
        true => it.source.clone(),
        false => {
            let path = std::fs::canonicalize(&it.source).with_context(|| it.source.clone())?;
            path.display().to_string()
        }
    };
    let stated = || format!("as stated by {}", it.source);
    let source = Source::read(&from, &it.license.clone().unwrap_or_else(stated))?;
    tell(&name, &source)?;
    shelf.sources.insert(name, source);
    shelf.save()?;
    Ok(ExitCode::SUCCESS)
}

/// Returns the last segment of a path or URL, without its extension.
fn name_of(source: &str) -> Option<String> {
    let last = source.trim_end_matches('/').rsplit('/').next()?;
    let stem = Path::new(last).file_stem()?.to_str()?;
    (!matches!(stem, "" | "." | "..")).then(|| stem.to_owned())
}

/// Prints the number of rules in a source and any problems. Fails if no rule is usable.
fn tell(name: &str, source: &Source) -> Result<()> {
    let files: Vec<(String, String)> = source.texts(name).collect();
    let (set, problems) = RuleSet::load(false, &files);
    crate::paths::tell(&problems);
    let rules = set.rules().count();
    if rules == 0 {
        bail!("{}: none of its rules can be used", source.from);
    }
    let unread: usize = set.unread().iter().map(|(_, rules)| rules).sum();
    println!("{name}: {rules} rules from {}", source.from);
    if unread > 0 {
        println!("  {unread} of them are about logs that Watchfire does not read");
    }
    Ok(())
}

/// The title and text of each rule, keyed by ID or, failing that, by title.
type Rules<'t> = BTreeMap<String, (String, &'t str)>;

fn rules(source: &Source) -> Rules<'_> {
    let documents = source.files.values().flat_map(|text| text.split("\n---"));
    let value = |document: &str, name: &str| {
        let line = document.lines().find_map(|line| line.strip_prefix(name))?;
        Some(line.trim().trim_matches(['\'', '"']).to_owned())
    };
    documents
        .filter_map(|document| {
            let title = value(document, "title:")?;
            Some((value(document, "id:").unwrap_or_else(|| title.clone()), (title, document)))
        })
        .collect()
}

pub fn update(it: &Update) -> Result<ExitCode> {
    it.whose.with(RULES, |state| update_in(it, state))
}

fn update_in(it: &Update, state: Option<PathBuf>) -> Result<ExitCode> {
    let mut shelf = Shelf::open(state)?;
    if let Some(unknown) = it.names.iter().find(|name| !shelf.sources.contains_key(*name)) {
        bail!("{unknown} was not added; `watchfire rules add` adds a source");
    }
    if shelf.sources.is_empty() {
        println!("no rules were added; `watchfire rules add` adds a source");
    }
    let all: Vec<String> = shelf.sources.keys().cloned().collect();
    for name in all.iter().filter(|name| it.names.is_empty() || it.names.contains(name)) {
        let old = &shelf.sources[name];
        let kept = || format!("{name} stays as it was");
        let new = Source::read(&old.from, &old.license).with_context(kept)?;
        tell(name, &new).with_context(kept)?;
        tell_changes(&rules(old), &rules(&new));
        shelf.sources.insert(name.clone(), new);
        // Save after each source, because the next one may fail.
        shelf.save()?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Prints the new, changed and removed rules.
fn tell_changes(before: &Rules<'_>, after: &Rules<'_>) {
    let titles = |of: &Rules<'_>, is: &dyn Fn(&str, &str) -> bool| {
        let chosen = of.iter().filter(|(id, (_, text))| is(id, text));
        chosen.map(|(_, (title, _))| title.clone()).collect::<Vec<_>>()
    };
    let fresh = titles(after, &|id, _| !before.contains_key(id));
    let changed = titles(after, &|id, text| before.get(id).is_some_and(|b| b.1 != text));
    let gone = titles(before, &|id, _| !after.contains_key(id));
    println!("  {} new, {} changed, {} gone", fresh.len(), changed.len(), gone.len());
    for (word, titles) in [("new", fresh), ("changed", changed), ("gone", gone)] {
        titles.iter().take(TOLD).for_each(|title| println!("  {word:8} {title}"));
        if titles.len() > TOLD {
            println!("  {word:8} and {} more", titles.len() - TOLD);
        }
    }
}

pub fn remove(it: &Remove) -> Result<ExitCode> {
    it.whose.with(RULES, |state| remove_from(it, state))
}

fn remove_from(it: &Remove, state: Option<PathBuf>) -> Result<ExitCode> {
    let mut shelf = Shelf::open(state)?;
    if shelf.sources.remove(&it.name).is_none() {
        let known: Vec<&str> = shelf.sources.keys().map(String::as_str).collect();
        match known.is_empty() {
            true => bail!("no rules were added"),
            false => bail!("{} was not added; added are: {}", it.name, known.join(", ")),
        }
    }
    shelf.save()?;
    println!("{} is removed", it.name);
    Ok(ExitCode::SUCCESS)
}

pub fn switch(it: &Switch, on: bool) -> Result<ExitCode> {
    it.whose.with(RULES, |state| switch_in(it, on, state))
}

fn switch_in(it: &Switch, on: bool, state: Option<PathBuf>) -> Result<ExitCode> {
    let library = Library::load(&[], true, state.clone())?;
    let rule = library.find(&it.rule)?;
    let mut shelf = Shelf::open(state)?;
    let changed = if on { shelf.off.remove(rule.id) } else { shelf.off.insert(rule.id.to_owned()) };
    shelf.save()?;
    let (state, already) = (if on { "on" } else { "off" }, if changed { "" } else { " already" });
    println!("{} is {state}{already}", rule.title);
    if !on && library.is_counted(rule.id) {
        println!("Correlations that count it go on; each can be turned off by itself.");
    }
    Ok(ExitCode::SUCCESS)
}
