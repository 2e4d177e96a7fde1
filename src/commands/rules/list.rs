//! `watchfire rules list`: lists the available rules.

use super::library::Library;
use crate::documents::Whose;
use crate::prompt::print_json;
use anyhow::Result;
use clap::Args;
use detection::rules::RuleInfo;
use pipeline::adapters::documents::RULES;
use serde_json::{Value, json};
use std::path::PathBuf;
use std::process::ExitCode;
use threat::Severity;

const AFTER: &str = "\
Examples:
  watchfire rules list --level high          those of level high and critical
  watchfire rules list --technique T1003     also its sub-techniques
  watchfire rules list --off                 those that are turned off
  watchfire rules list powershell --json     those with that in their title, for scripts";

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Arguments {
    /// Only rules whose title contains this text
    #[arg(value_name = "TEXT")]
    text: Option<String>,
    /// Only rules of this level or above: informational, low, medium, high or critical
    #[arg(long, value_parser = crate::commands::detect::severity)]
    level: Option<Severity>,
    /// Only rules for this ATT&CK technique, such as T1003
    #[arg(long)]
    technique: Option<String>,
    /// Only rules from this source: `shipped`, or the name of an added source
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    /// Only disabled rules
    #[arg(long)]
    off: bool,
    /// Additional Sigma rules: .yml files or directories
    #[arg(long, value_name = "PATH")]
    rules: Vec<PathBuf>,
    #[command(flatten)]
    whose: Whose,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

pub fn run(it: &Arguments) -> Result<ExitCode> {
    let library = it.whose.with(RULES, |state| Library::load(&it.rules, true, state))?;
    let text = it.text.as_ref().map(|text| text.to_lowercase());
    let is_chosen = |rule: &RuleInfo<'_>| {
        text.as_ref().is_none_or(|text| rule.title.to_lowercase().contains(text))
            && it.level.is_none_or(|level| rule.severity >= level)
            && it.technique.as_ref().is_none_or(|t| {
                rule.technique.is_some_and(|of| of == t || of.starts_with(&format!("{t}.")))
            })
            && it.source.as_ref().is_none_or(|source| library.source(rule) == source)
            && (!it.off || library.off.contains(rule.id))
    };
    let chosen: Vec<RuleInfo<'_>> = library.rules.rules().filter(is_chosen).collect();
    let version = library.rules.version_without(&library.off);
    if it.json {
        let rules: Vec<Value> = chosen.iter().map(|rule| value(&library, rule)).collect();
        print_json(&json!({ "version": version.as_str(), "rules": rules }))?;
        return Ok(ExitCode::SUCCESS);
    }
    for rule in &chosen {
        let state = if library.off.contains(rule.id) { "off" } else { "on" };
        println!(
            "{state:3} {:13} {:9} {}  ({}, {})",
            rule.severity.name().to_lowercase(),
            rule.technique.unwrap_or("-"),
            rule.title,
            library.source(rule),
            rule.id
        );
    }
    let all = library.rules.rules().count();
    println!("{} of {all} rules; version {version}", chosen.len());
    Ok(ExitCode::SUCCESS)
}

fn value(library: &Library, rule: &RuleInfo<'_>) -> Value {
    let credits: serde_json::Map<String, Value> =
        rule.credits.iter().map(|(name, who)| (name.to_string(), json!(who.as_str()))).collect();
    json!({
        "id": rule.id, "title": rule.title, "level": rule.severity.name().to_lowercase(),
        "technique": rule.technique, "source": library.source(rule), "file": rule.file,
        "correlation": rule.correlation, "on": !library.off.contains(rule.id),
        "credits": credits,
    })
}
