//! Validates the parsers, rules and playbooks of a pack, which is a publisher's signed archive, and
//! runs their tests.

use super::archive::{PARSERS_DIR, PLAYBOOKS_DIR, Pack, RULES_DIR};
use crate::commands::{parsers::failures, rules::test_files};
use admin::rules::RuleSource;
use anyhow::{Error, Result, anyhow, bail, ensure};
use built_in::CASES_SUFFIX;
use formatting::{plural, visible};
use parsers::Parser;
use pipeline::adapters::parsers::ParserStore;
use response::document::{Command, StepKind};
use std::collections::BTreeMap;

/// Returns the YAML of the pack's parsers, by name.
pub fn parsers(pack: &Pack) -> Result<BTreeMap<String, String>> {
    let mut all = BTreeMap::new();
    for (file, yaml) in pack.files(PARSERS_DIR) {
        let parser = Parser::from_yaml(yaml)
            .map_err(|error| anyhow!("{file}: {}", visible(&error.to_string())))?;
        let is_new = all.insert(parser.name().to_owned(), yaml.clone()).is_none();
        ensure!(is_new, "{file}: another parser is also named {}", parser.name());
    }
    Ok(all)
}

/// Returns the pack's rules without their cases. They have no origin, so `rules update` skips them.
pub fn rules(pack: &Pack) -> RuleSource {
    let files = pack.files(RULES_DIR).filter(|(name, _)| !name.ends_with(CASES_SUFFIX));
    let files = files.map(|(name, text)| (name[RULES_DIR.len()..].to_owned(), text.clone()));
    RuleSource {
        from: String::new(),
        license: pack.manifest.license.clone(),
        files: files.collect(),
    }
}

/// Tests the pack beside the `others`, which are the parsers that it did not add. Returns a
/// summary of its content.
pub fn test(pack: &Pack, others: &ParserStore) -> Result<String> {
    let own = parsers(pack)?;
    let mut store = others.clone();
    if let Some(name) = own.keys().find(|name| others.parsers.contains_key(*name)) {
        bail!("a parser named {name} has already been added; remove it, or the pack that has it");
    }
    store.parsers.extend(own.clone());
    let parsers = store.compile().map_err(Error::msg)?;

    // A new parser may take the records of another one, so all are tested.
    if let Some(failure) =
        parsers.added().iter().flat_map(|parser| failures(parser, &parsers)).next()
    {
        bail!("a parser's test failed: {}", visible(&failure));
    }
    let tested = parsers.added().iter().filter(|parser| own.contains_key(parser.name()));
    let parser_tests: usize = tested.map(|parser| parser.tests().len()).sum();

    let files = pack.files(RULES_DIR).map(|(name, text)| (name.clone(), text.clone()));
    let (rules, cases) = test_files(files.collect(), parsers)
        .map_err(|error| anyhow!("a rule's test failed: {}", visible(&format!("{error:#}"))))?;
    for (file, text) in pack.files(PLAYBOOKS_DIR) {
        check_playbook(text).map_err(|reason| anyhow!("{file}: {}", visible(&reason)))?;
    }

    let parsers = own.len() as u64;
    let rules = rules.rules().count() as u64;
    let playbooks = pack.files(PLAYBOOKS_DIR).count() as u64;
    let tests = (parser_tests + cases) as u64;
    ensure!(parsers + rules + playbooks + tests > 0, "the pack has no parsers, rules or playbooks");
    Ok(format!(
        "{}, {} and {}; {} passed",
        plural(parsers, "parser", "parsers"),
        plural(rules, "rule", "rules"),
        plural(playbooks, "playbook", "playbooks"),
        plural(tests, "test", "tests")
    ))
}

/// Fails if a playbook cannot be run, or if it has shell or SSH commands.
fn check_playbook(text: &str) -> Result<(), String> {
    let report = response::check::check(text);
    let mut problems = report.problems.iter();
    if let Some(problem) =
        problems.find(|problem| problem.level != response::check::ProblemLevel::Warning)
    {
        return Err(format!("line {}: {}", problem.line, problem.text));
    }

    for step in report.playbook.ok_or("not a playbook")?.workflow.values() {
        let StepKind::Action { commands, .. } = &step.kind else { continue };
        if let Some(command) = commands.iter().find(|command| {
            matches!(command, Command::Bash(_) | Command::Ssh(_) | Command::Program(_))
        }) {
            return Err(format!(
                "a pack holds data only, so it cannot have {} commands",
                command.kind()
            ));
        }
    }
    Ok(())
}
