//! `watchfire rules list`: lists the available rules.

use super::library::RuleLibrary;
use crate::backend::BackendArgs;
use crate::options::{FormatArgs, IncompleteArgs};
use crate::prompt::print_json;
use admin::rules::BUILT_IN;
use anyhow::Result;
use clap::Args;
use domain::Severity;
use domain::technique::{label, name};
use formatting::severity_key;
use pipeline::adapters::documents::RULES;
use rules::RuleInfo;
use serde_json::{Value, json};
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Examples:
  watchfire rules list --level high          list high and critical rules
  watchfire rules list --technique T1003     filter by technique, including sub-techniques
  watchfire rules list --off                 list disabled rules
  watchfire rules list kerberoasting         search titles and techniques";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Only rules whose title, or ATT&CK technique ID or name, contains this text
    #[arg(value_name = "TEXT")]
    text: Option<String>,
    /// Only rules of this level or above: informational, low, medium, high or critical
    #[arg(long, value_parser = crate::prompt::parse_severity)]
    level: Option<Severity>,
    /// Only rules for this ATT&CK technique, such as T1003
    #[arg(long)]
    technique: Option<String>,
    /// Only rules from this source: `built-in`, or the name of an added source
    #[arg(long, value_name = "NAME")]
    source: Option<String>,
    /// Only disabled rules
    #[arg(long)]
    off: bool,
    /// Additional Sigma rules: .yml files or directories
    #[arg(long, value_name = "PATH")]
    rules: Vec<PathBuf>,
    #[command(flatten)]
    store: BackendArgs,
    #[command(flatten)]
    format: FormatArgs,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub fn run(args: &Arguments) -> Result<ExitCode> {
    let library = args.store.read(RULES, |state| RuleLibrary::load(&args.rules, state))?;
    print_rules(args, &library)?;
    Ok(args.incomplete.exit_code(library.is_complete))
}

fn print_rules(args: &Arguments, library: &RuleLibrary) -> Result<()> {
    let text = args.text.as_ref().map(|text| text.to_lowercase());
    let technique = args.technique.as_ref().map(|id| id.to_uppercase());
    let is_selected = |rule: &RuleInfo<'_>| {
        let searched = format!("{}\n{}", rule.title, rule.technique.map(label).unwrap_or_default());
        let source = library.source(rule);
        text.as_ref().is_none_or(|text| searched.to_lowercase().contains(text))
            && args.level.is_none_or(|level| rule.severity >= level)
            && technique.as_ref().is_none_or(|wanted| {
                rule.technique
                    .is_some_and(|id| id == wanted || id.starts_with(&format!("{wanted}.")))
            })
            && args
                .source
                .as_ref()
                .is_none_or(|name| name == source || name == source_label(source))
            && (!args.off || library.disabled.contains(rule.id))
    };
    let selected: Vec<RuleInfo<'_>> = library.rules.rules().filter(is_selected).collect();

    let version = library.rules.version_without(&library.disabled);
    if args.format.is_json() {
        let rules: Vec<Value> = selected.iter().map(|rule| rule_json(library, rule)).collect();
        return print_json(&json!({ "version": version.as_str(), "rules": rules }));
    }

    for rule in &selected {
        let state = if library.disabled.contains(rule.id) { "off" } else { "on" };
        let level = severity_key(rule.severity);
        let technique = rule.technique.unwrap_or("-");
        let title = rule.title;
        let source = source_label(library.source(rule));
        let id = rule.id;
        // The name follows the title, because scripts rely on the order of the first columns.
        let name = name(technique).map(|name| format!("  [{name}]")).unwrap_or_default();
        let edited = if library.edited.contains(id) { "  edited" } else { "" };
        println!("{state:3} {level:13} {technique:9} {title}{name}  ({source}, {id}){edited}");
    }

    let all = library.rules.rules().count();
    println!("{} of {all} rules; version {version}", selected.len());
    Ok(())
}

/// Returns a source's name for people. JSON keeps the released name of the built-in rules.
fn source_label(source: &str) -> &str {
    if source == BUILT_IN { "built-in" } else { source }
}

fn rule_json(library: &RuleLibrary, rule: &RuleInfo<'_>) -> Value {
    let credits = rule.credits.iter().map(|(name, text)| (name.to_string(), json!(text.as_str())));
    let credits: serde_json::Map<String, Value> = credits.collect();
    json!({
        "id": rule.id, "title": rule.title, "level": rule.severity.name().to_lowercase(),
        "technique": rule.technique, "source": library.source(rule), "file": rule.file,
        "correlation": rule.correlation, "on": !library.disabled.contains(rule.id),
        "credits": credits, "edited": library.edited.contains(rule.id),
    })
}
