//! `watchfire rules backtest`: lists a rule's hits in a cluster's archive.

use super::source::rule_files;
use crate::backend::BackendArgs;
use crate::commands::search::{RangeArgs, output, with_spinner};
use crate::options::IncompleteArgs;
use crate::paths;
use crate::prompt::ClusterArgs;
use admin::rules::{RuleCatalog, RuleStore};
use anyhow::{Result, ensure};
use clap::Args;
use pipeline::adapters::documents::RULES;
use rules::RuleSet;
use search::{BacktestRequest, BacktestSubject};
use std::path::Path;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Examples:
  watchfire rules backtest new-rule.yml --since 7d
  watchfire rules backtest 'Password guessing' --since 2026-01-05 --until 2026-01-06";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// A file of Sigma rules, or the ID or title of one of the cluster's rules
    #[arg(value_name = "RULE")]
    rule: String,
    /// Raise a finding for each host or account that matches
    #[arg(long)]
    raise: bool,
    #[command(flatten)]
    range: RangeArgs,
    #[command(flatten)]
    cluster: ClusterArgs,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub fn run(Arguments { rule, raise, range, cluster, incomplete }: &Arguments) -> Result<ExitCode> {
    let path = Path::new(rule);
    let (subject, is_loaded) = if path.exists() || paths::is_yaml(path) {
        from_files(path)?
    } else {
        let backend = BackendArgs { state: None, cluster: Some(cluster.cluster.clone()) };
        let store = backend.read(RULES, |dir| Ok(RuleStore::open(dir)?))?;
        (RuleCatalog::new(store, None).subject(rule, None)?, true)
    };

    let request = BacktestRequest {
        subject,
        since: range.since.clone(),
        until: range.until.clone(),
        timeout_secs: Some(range.timeout),
    };
    let report = crate::block_on(async {
        let client = cluster.open()?;
        Ok(if *raise {
            with_spinner(client.raise_matches(&request)).await?
        } else {
            with_spinner(client.backtest(&request)).await?
        })
    })?;
    output::print_backtest(cluster.output, &report)?;
    let has_gap = report.missing.iter().any(|gap| gap.is_wanted(range.since.is_some()));
    Ok(incomplete.exit_code(is_loaded && !has_gap))
}

/// Loads the rules in a file or directory, without the built-in ones. Rules that a correlation
/// refers to are left out of `ids`, so that only the correlation's hits are counted. Also returns
/// whether all rules load.
fn from_files(path: &Path) -> Result<(BacktestSubject, bool)> {
    let files = rule_files(&[path.to_owned()])?;
    let (rules, problems) = RuleSet::load_only(&files);
    paths::report_problems(&problems);

    let fed: Vec<&str> = rules
        .rules()
        .flat_map(|rule| rules.correlated_rules(rule.id))
        .map(|rule| rule.id)
        .collect();
    let ids: Vec<String> =
        rules.rules().filter(|rule| !fed.contains(&rule.id)).map(|rule| rule.id.into()).collect();
    ensure!(!ids.is_empty(), "{} has no usable rules", path.display());
    Ok((BacktestSubject::Rules { files, ids }, paths::are_all_loaded(&problems)))
}
