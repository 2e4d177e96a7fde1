//! `watchfire rules add`, `update`, `remove`, `on` and `off`: edits the rule sources and disabled
//! rules in a state directory.

use super::library::RuleLibrary;
use crate::backend::BackendArgs;
use crate::options::IncompleteArgs;
use crate::parser_files::ParserArgs;
use admin::rules::{RuleSource, RuleStore, RuleText, RuleTexts};
use anyhow::{Context, Result, bail};
use clap::Args;
use formatting::plural;
use host::address::redact_url;
use parsers::Parsers;
use pipeline::adapters::documents::RULES;
use pipeline::adapters::parsers::PARSERS;
use rules::RuleSet;
use std::path::{Path, PathBuf};

/// Maximum rule titles listed per kind of change in an update.
const MAX_TITLES: usize = 20;

/// The source name that stands for SigmaHQ's package of tested rules with high or critical level.
pub const SIGMAHQ: &str = "sigmahq";
const SIGMAHQ_URL: &str =
    "https://github.com/SigmaHQ/sigma/releases/latest/download/sigma_core.zip";
pub const SIGMAHQ_LICENSE: &str = "Detection Rule License 1.1";

#[derive(Args)]
pub struct AddArgs {
    /// A directory, a zip archive, the HTTPS URL of an archive, or `sigmahq` for the latest core
    /// rules of SigmaHQ
    #[arg(value_name = "SOURCE")]
    source: String,
    /// Name for the source [default: the name of the directory or archive]
    #[arg(long)]
    name: Option<String>,
    /// License for rules that do not specify one
    #[arg(long, value_name = "TEXT")]
    license: Option<String>,
    #[command(flatten)]
    pub store: BackendArgs,
    #[command(flatten)]
    pub incomplete: IncompleteArgs,
}

#[derive(Args)]
pub struct UpdateArgs {
    /// Names of the sources [default: all]
    #[arg(value_name = "NAME")]
    names: Vec<String>,
    #[command(flatten)]
    pub store: BackendArgs,
    #[command(flatten)]
    pub incomplete: IncompleteArgs,
}

#[derive(Args)]
pub struct RemoveArgs {
    /// Name of the source
    #[arg(value_name = "NAME")]
    name: String,
    #[command(flatten)]
    pub store: BackendArgs,
}

#[derive(Args)]
pub struct SwitchArgs {
    /// Rule ID, title, or part of the title
    #[arg(value_name = "RULE")]
    rule: String,
    #[command(flatten)]
    pub store: BackendArgs,
}

pub fn sigmahq_url() -> String {
    std::env::var("WATCHFIRE_SIGMAHQ_URL").unwrap_or_else(|_| SIGMAHQ_URL.to_owned())
}

/// Adds a source, and returns whether all of its rules load.
pub fn add(args: &AddArgs, state: Option<PathBuf>) -> Result<bool> {
    let parsers = load_parsers(&args.store)?;
    let mut store = RuleStore::open(state)?;
    let name = match &args.name {
        Some(name) => name.clone(),
        None => RuleSource::default_name(&args.source)
            .context("specify a name for the source with --name")?,
    };
    if store.sources.contains_key(&name) {
        bail!("source {name} already exists; reload it with `watchfire rules update {name}`");
    }

    // An existing path named `sigmahq` takes precedence over the shortcut.
    let is_sigmahq = args.source == SIGMAHQ && !Path::new(SIGMAHQ).exists();
    let from = if is_sigmahq {
        sigmahq_url()
    } else if args.source.contains("://") {
        args.source.clone()
    } else {
        // Store an absolute path, so that `update` works from any directory.
        let path = std::fs::canonicalize(&args.source).with_context(|| args.source.clone())?;
        path.display().to_string()
    };

    let stated = || {
        if is_sigmahq {
            SIGMAHQ_LICENSE.to_owned()
        } else {
            RuleSource::default_license(&args.source)
        }
    };
    let files = super::source::read(&from)?;
    let source = RuleSource::new(from, args.license.clone().unwrap_or_else(stated), files);
    let is_loaded = check_source(&name, &source, parsers)?;
    store.sources.insert(name, source);
    store.save()?;
    Ok(is_loaded)
}

/// Loads the parsers, which determine the log sources that rules can use.
fn load_parsers(store: &BackendArgs) -> Result<Parsers> {
    store.read(PARSERS, |dir| ParserArgs::default().load(dir))
}

/// Prints the number of rules in a source and any problems. Returns whether all rules load, and
/// fails if none does.
fn check_source(name: &str, source: &RuleSource, parsers: Parsers) -> Result<bool> {
    let files: Vec<(String, String)> = source.texts(name).collect();
    let (set, problems) = RuleSet::load_only(&files);
    crate::paths::report_problems(&problems);
    let set = set.with_parsers(parsers);
    let rules = set.rules().count();
    if rules == 0 {
        bail!("{}: no usable rules", redact_url(&source.from));
    }

    let unread: usize = set.unsupported_sources(|_| true).iter().map(|(_, rules)| rules).sum();
    println!("{name}: {} from {}", plural(rules as u64, "rule", "rules"), redact_url(&source.from));
    if unread > 0 {
        println!("  {unread} of them use unsupported log sources and can never fire");
    }
    Ok(crate::paths::are_all_loaded(&problems))
}

/// Reloads sources, and returns whether all of their new rules load.
pub fn update(args: &UpdateArgs, state: Option<PathBuf>) -> Result<bool> {
    let mut store = RuleStore::open(state)?;
    if let Some(unknown) = args.names.iter().find(|name| !store.sources.contains_key(*name)) {
        bail!("unknown source {unknown}; add it with `watchfire rules add`");
    }
    if store.sources.is_empty() {
        println!("no rule sources; add one with `watchfire rules add`");
    }

    let parsers = load_parsers(&args.store)?;
    let urls = super::stored_urls(&crate::runtime()?.block_on(args.store.select(None)))?;
    let all: Vec<String> = store.sources.keys().cloned().collect();
    let mut is_loaded = true;
    for name in all.iter().filter(|name| args.names.is_empty() || args.names.contains(name)) {
        let old = &store.sources[name];
        // A source without an origin, such as a pack's rules, cannot be reloaded.
        if old.from.is_empty() {
            continue;
        }
        let unchanged = || format!("{name} was not updated");
        let Some(from) = urls.resolve(RULES, name, &old.from) else {
            bail!("the URL of {name} is not stored; remove the source and add it again");
        };
        let files = super::source::read(from).with_context(unchanged)?;
        let mut new = RuleSource::new(old.from.clone(), old.license.clone(), files);
        is_loaded &= check_source(name, &new, parsers.clone()).with_context(unchanged)?;
        for title in new.keep_working_rules(old) {
            println!("  {title} keeps its earlier version, because the new one does not load");
        }

        let before = old.rule_texts();
        let after = new.rule_texts();
        print_changes(&before, &after);
        for RuleText { title, .. } in store.edits.keys().filter_map(|id| after.get(id)) {
            println!("  {title} keeps its edit; revert it on the console's Rules page");
        }

        store.sources.insert(name.clone(), new);
        // Save after each source, because the next one may fail.
        store.save()?;
    }
    Ok(is_loaded)
}

fn print_changes(before: &RuleTexts<'_>, after: &RuleTexts<'_>) {
    let mut added = Vec::new();
    let mut changed = Vec::new();
    for (id, rule) in after {
        match before.get(id) {
            None => added.push(&rule.title),
            Some(old) if old.yaml.trim() != rule.yaml.trim() => changed.push(&rule.title),
            Some(_) => {}
        }
    }
    let removed = before
        .iter()
        .filter(|(id, _)| !after.contains_key(*id))
        .map(|(_, rule)| &rule.title)
        .collect::<Vec<_>>();

    println!("  {} new, {} changed, {} removed", added.len(), changed.len(), removed.len());
    for (change, titles) in [("new", added), ("changed", changed), ("removed", removed)] {
        for title in titles.iter().take(MAX_TITLES) {
            println!("  {change:8} {title}");
        }
        if titles.len() > MAX_TITLES {
            println!("  {change:8} and {} more", titles.len() - MAX_TITLES);
        }
    }
}

pub fn remove(args: &RemoveArgs, state: Option<PathBuf>) -> Result<()> {
    let mut store = RuleStore::open(state)?;
    if !store.remove_source(&args.name) {
        let known: Vec<&str> = store.sources.keys().map(String::as_str).collect();
        if known.is_empty() {
            bail!("no rule sources have been added");
        }
        bail!("unknown source {}; available sources: {}", args.name, known.join(", "));
    }

    store.save()?;
    println!("removed {}", args.name);
    Ok(())
}

/// Enables or disables a rule, for `watchfire rules on` and `off`.
pub fn switch(args: &SwitchArgs, on: bool, state: Option<PathBuf>) -> Result<()> {
    let library = RuleLibrary::load(&[], state.clone())?;
    let rule = library.find(&args.rule)?;
    let mut store = RuleStore::open(state)?;
    let changed = if on { store.off.remove(rule.id) } else { store.off.insert(rule.id.to_owned()) };
    store.save()?;

    let state = if on { "on" } else { "off" };
    let already = if changed { "" } else { " already" };
    println!("{} is {state}{already}", rule.title);
    if !on && library.is_counted(rule.id) {
        println!("Correlations that use this rule remain active; disable them separately.");
    }
    Ok(())
}
