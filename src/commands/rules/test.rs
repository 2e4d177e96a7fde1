//! `watchfire rules test`: checks that rules match their positive cases and ignore their negative
//! ones.
//!
//! A case is external if it is one of SigmaHQ's regression tests, and is then skipped if its rule
//! is not loaded. Rules are loaded `with_all_hits`, so that those which only feed a correlation can
//! be tested too.

use super::cases::{self, is_case_file};
use super::junit;
use super::source::{is_rule_file, rule_files};
use crate::options::{FormatArgs, IncompleteArgs};
use crate::output_file::{Kind, OutputFile};
use crate::parser_files::ParserArgs;
use crate::prompt::print_json;
use crate::{exit, paths};
use admin::rules::cases::{Expectation, TestCase};
use admin::rules::testing::{CaseOutcome, is_same_path, run_case};
use anyhow::{Result, bail};
use built_in::CASES_SUFFIX;
use clap::Args;
use formatting::plural;
use rules::RuleSet;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const AFTER_HELP: &str = "\
For each rule in NAME.yml, the adjacent NAME.cases.yml lists the records that must match and
those that must not:
  - rule: Service installed from a temporary directory   # title or id
    fires:
      - {Channel: System, EventID: 7045, ImagePath: 'C:\\Windows\\Temp\\a.exe'}
    quiet:
      - {Channel: System, EventID: 7045, ImagePath: 'C:\\Program Files\\Backup\\agent.exe'}
An item is a record as a mapping, lines of a log as text, or a list of either for a correlation,
where {times: 20, record: ...} repeats a record. Records without a time are one second apart.
To set window.* fields instead of computing them, write an item as
{window: {src.hosts_1m: 30}, record: ...}. The window fields that it omits are 0.
SigmaHQ's regression tests (info.yml beside .json or .evtx) are run as well.

Examples:
  watchfire rules test                                   test the built-in rules
  watchfire rules test my-rules/ --junit results.xml     write results for CI
  watchfire rules test sigma/regression_data --rules sigma/rules

Exit codes: 0 all cases passed, 1 a case failed or could not be run,
  5 a rule did not load, or a case was skipped.";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Directory of rules and cases, or a single file [default: the built-in rules]
    #[arg(value_name = "PATH")]
    path: Option<PathBuf>,
    /// Rules that are not next to the cases: .yml files or directories
    #[arg(long, value_name = "PATH", requires = "path")]
    rules: Vec<PathBuf>,
    #[command(flatten)]
    parsers: ParserArgs,
    /// Write the results as JUnit XML
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    #[command(flatten)]
    format: FormatArgs,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

struct Suite {
    rules: RuleSet,
    cases: Vec<TestCase>,
    /// Whether all rules under test were loaded.
    is_loaded: bool,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode> {
    let inputs = arguments.path.iter().chain(&arguments.rules);
    let junit_file = OutputFile::optional(arguments.junit.as_deref(), Kind::TestResults, inputs)?;
    let suite = match &arguments.path {
        Some(path) => Suite::from_path(path, &arguments.rules)?,
        None => Suite::shipped()?,
    };
    let suite = Suite { rules: suite.rules.with_parsers(arguments.parsers.load(None)?), ..suite };
    if suite.cases.is_empty() {
        bail!("no test cases found; add NAME{CASES_SUFFIX} next to each NAME.yml");
    }

    let outcomes: Vec<CaseOutcome> =
        suite.cases.into_iter().map(|case| run_case(&suite.rules, case)).collect();
    if let Some(file) = junit_file {
        file.write(junit::render(&outcomes))?;
    }

    let untested = untested(&suite.rules, &outcomes);
    if arguments.format.is_json() {
        print_json(&results_json(&outcomes, &untested))?;
    } else {
        print_results(&outcomes, &untested);
    }
    if outcomes.iter().any(|outcome| outcome.failure.is_some()) {
        return Ok(exit::FAILED.into());
    }
    let has_run_all = outcomes.iter().all(|outcome| outcome.rule.is_some());
    Ok(arguments.incomplete.exit_code(suite.is_loaded && has_run_all))
}

impl Suite {
    fn shipped() -> Result<Self> {
        let cases: Result<Vec<_>> =
            built_in::rule_cases().iter().map(|(file, text)| cases::read(file, text)).collect();
        let cases = cases?.into_iter().flatten().collect();
        let (rules, _) = RuleSet::load_eager(&[]);
        Ok(Self { rules: rules.with_all_hits(), cases, is_loaded: true })
    }

    /// Loads the rules and cases at `path`. For a single file, the sibling rules are loaded too,
    /// because correlations may refer to them.
    fn from_path(path: &Path, more: &[PathBuf]) -> Result<Self> {
        let mut files = paths::yaml_files(&[path.to_owned()])?;
        if path.is_file() {
            let dir = path.parent().filter(|parent| !parent.as_os_str().is_empty());
            let mut siblings = paths::entries(dir.unwrap_or(Path::new(".")))?;
            siblings.retain(|path| path.is_file());
            files = paths::yaml_files(&siblings)?;
        }

        let (mut cases, mut rules): (Vec<_>, Vec<_>) =
            files.into_iter().partition(|(name, text)| is_case_file(name, text));
        if path.is_file() {
            let named = path.display().to_string();
            let adjacent = named.strip_suffix(".yml").unwrap_or(&named).to_owned() + CASES_SUFFIX;
            cases.retain(|(name, _)| is_same_path(name, &named) || is_same_path(name, &adjacent));
        }
        rules.retain(|(name, text)| is_rule_file(name, text, &[path.to_owned()]));
        let is_sibling =
            |file: &str| path.is_file() && !is_same_path(file, &path.to_string_lossy());
        let siblings: BTreeSet<String> =
            rules.iter().map(|(name, _)| name.clone()).filter(|name| is_sibling(name)).collect();
        rules.extend(rule_files(more)?);

        let cases: Result<Vec<_>> =
            cases.iter().map(|(name, text)| cases::read(name, text)).collect();
        let cases = cases?.into_iter().flatten().collect();

        let (rules, mut problems) = RuleSet::load_only(&rules);
        paths::report_problems(&problems);
        problems.retain(|problem| !siblings.contains(&problem.file));
        Ok(Self {
            rules: rules.with_all_hits(),
            cases,
            is_loaded: paths::are_all_loaded(&problems),
        })
    }
}

/// The kinds of test case that a rule has.
#[derive(Clone, Copy, Default)]
struct Coverage {
    fires: bool,
    quiet: bool,
}

/// Returns the rules that have a case file but lack a positive or a negative case.
fn untested<'r>(rules: &'r RuleSet, outcomes: &[CaseOutcome]) -> Vec<(&'r str, &'static str)> {
    let mut tested: BTreeMap<&str, Coverage> = BTreeMap::new();
    let mut adjacent = BTreeSet::new();
    for CaseOutcome { case, rule, .. } in
        outcomes.iter().filter(|outcome| !outcome.case.is_external)
    {
        adjacent.insert(case.file.replace(CASES_SUFFIX, ".yml"));
        if let Some(rule) = rule {
            let coverage = tested.entry(rule).or_default();
            match case.expected {
                Expectation::Fires | Expectation::Counted(_) => coverage.fires = true,
                Expectation::Quiet => coverage.quiet = true,
            }
        }
    }

    let of_files =
        rules.rules().filter(|rule| adjacent.iter().any(|file| is_same_path(file, rule.file)));
    of_files
        .filter_map(|rule| match tested.get(rule.title).copied().unwrap_or_default() {
            Coverage { fires: true, quiet: true } => None,
            Coverage { fires: false, quiet: true } => Some((rule.title, "no `fires` test case")),
            Coverage { fires: true, quiet: false } => Some((rule.title, "no `quiet` test case")),
            Coverage { fires: false, quiet: false } => Some((rule.title, "no test cases")),
        })
        .collect()
}

fn print_results(outcomes: &[CaseOutcome], untested: &[(&str, &str)]) {
    for CaseOutcome { case, rule, failure } in outcomes {
        if let Some(failure) = failure {
            let rule = rule.as_deref().unwrap_or(&case.rule);
            println!("FAILED {}: {rule}: {}\n  {failure}", case.file, case.name);
        }
    }
    for (rule, lacks) in untested {
        println!("{rule}: {lacks}");
    }

    let failed = outcomes.iter().filter(|outcome| outcome.failure.is_some()).count();
    let skipped = outcomes
        .iter()
        .filter(|outcome| outcome.rule.is_none() && outcome.failure.is_none())
        .count();
    let rules: BTreeSet<_> = outcomes.iter().filter_map(|outcome| outcome.rule.as_ref()).collect();
    let passed = outcomes.len() - failed - skipped;
    let missing = match skipped {
        0 => String::new(),
        count => format!(", {count} skipped because their rules are not loaded"),
    };
    let tested = plural(rules.len() as u64, "rule", "rules");
    let cases = plural(passed as u64, "case", "cases");
    println!("{tested}: {cases} passed, {failed} failed{missing}");
}

fn results_json(outcomes: &[CaseOutcome], untested: &[(&str, &str)]) -> Value {
    let cases: Vec<Value> = outcomes
        .iter()
        .map(|CaseOutcome { case, rule, failure }| {
            let result = match (rule, failure) {
                (_, Some(_)) => "failed",
                (None, None) => "left out",
                (Some(_), None) => "passed",
            };
            json!({ "file": case.file, "rule": rule.as_ref().unwrap_or(&case.rule),
                    "case": case.name, "result": result, "failure": failure })
        })
        .collect();

    let untested: Vec<Value> =
        untested.iter().map(|(rule, lacks)| json!({ "rule": rule, "lacks": lacks })).collect();
    json!({ "cases": cases, "untested": untested })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn built_in_rules_pass_their_cases() {
        let suite = Suite::shipped().unwrap();
        let outcomes: Vec<CaseOutcome> =
            suite.cases.into_iter().map(|case| run_case(&suite.rules, case)).collect();
        let failed: Vec<String> = outcomes
            .iter()
            .filter_map(|o| {
                Some(format!("{} {}: {}", o.case.rule, o.case.name, o.failure.as_ref()?))
            })
            .collect();
        assert!(failed.is_empty(), "{failed:#?}");
        let untested = untested(&suite.rules, &outcomes);
        assert!(untested.is_empty(), "{untested:#?}");
    }
}
