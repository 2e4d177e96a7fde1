//! `watchfire indicators`: manages lists of malicious addresses, domains, URLs and files.
//!
//! `BackendArgs::read` and `edit` pass their callback a state directory: the local one, or a
//! temporary copy of the cluster's lists.

use super::search::output::format_backtest;
use super::search::{DEFAULT_TIMEOUT_SECS, with_spinner};
use crate::backend::{Backend, BackendArgs};
use crate::options::IncompleteArgs;
use crate::prompt::{ClusterArgs, Output, OutputArgs, emit, print, print_json};
use anyhow::{Context as _, Result, bail};
use clap::{Args, Subcommand};
use formatting::{list, number, plural, time, visible};
use host::paths::state_dir;
use indicators::{ImportReport, IndicatorKind, IndicatorSet, IndicatorSetBuilder};
use pipeline::adapters::documents::LISTS;
use pipeline::adapters::indicators::{IndicatorListInfo, IndicatorLists, is_damaged, read};
use search::{BacktestRequest, BacktestSubject, TimeRange};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Reads plain text (one indicator per line, with comments), CSV (the column is detected), STIX 2.1
bundles and MISP events, from files or directories. Input may be compressed or defanged (hxxp://,
1.2.3[.]4). Private addresses, public resolvers, revoked indicators and those with `to_ids: false`
are skipped. Lists in a cluster apply to all nodes immediately. Local lists apply to later runs of
`detect`. At startup, a node also loads the lists in its data directory (`--state`) and those under
`indicators` in its configuration.

Examples:
  watchfire indicators add feodo ipblocklist.csv
  watchfire indicators add apt hosts.txt --look-back 30d
  watchfire indicators update feodo                reload the same file
  watchfire indicators update feodo new.csv
  watchfire indicators list
  watchfire indicators remove feodo
  watchfire detect --indicators bundle.json logs/  use a list for this run only";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum IndicatorsCommand {
    /// Add an indicator list for later runs
    Add {
        /// Name of the list, as shown in findings
        name: String,
        /// File or directory with indicators
        path: PathBuf,
        #[command(flatten)]
        place: ListStoreArgs,
        #[command(flatten)]
        import: ImportArgs,
    },
    /// Reload a list
    Update {
        /// Name of the list
        name: String,
        /// File or directory with indicators [default: the list's original path]
        path: Option<PathBuf>,
        #[command(flatten)]
        place: ListStoreArgs,
        #[command(flatten)]
        import: ImportArgs,
    },
    /// Show all lists with their indicator counts
    List(ListStoreArgs),
    /// Remove a list
    Remove {
        /// Name of the list
        name: String,
        #[command(flatten)]
        place: ListStoreArgs,
    },
}

/// The location of the indicator lists.
#[derive(Args)]
pub struct ListStoreArgs {
    #[command(flatten)]
    store: BackendArgs,
    #[command(flatten)]
    printed: OutputArgs,
}

impl ListStoreArgs {
    fn edit<T>(&self, edit: impl FnOnce(&IndicatorLists) -> Result<T>) -> Result<T> {
        self.store.edit(LISTS, |state| edit(&IndicatorLists::new(&state_dir(state))))
    }

    /// Changes a list, prints it, and searches the archive for it if that was requested.
    fn change(
        &self,
        ImportArgs { look_back, incomplete }: &ImportArgs,
        edit: impl FnOnce(&IndicatorLists) -> Result<IndicatorListInfo>,
    ) -> Result<ExitCode> {
        let archive = look_back.as_deref().map(|since| self.open_archive(since)).transpose()?;
        let list = self.edit(edit)?;
        let mut is_complete = !is_damaged(&list.account);

        let mut value = json!(list);
        let mut text = format_list(&list);
        if let Some(cluster) = archive {
            let request = BacktestRequest {
                subject: BacktestSubject::Indicators(list.name.clone()),
                since: look_back.clone(),
                until: None,
                timeout_secs: Some(DEFAULT_TIMEOUT_SECS),
            };
            let search = async { Ok(with_spinner(cluster.open()?.backtest(&request)).await?) };
            let report =
                crate::block_on(search).context("the list is active, but its search failed")?;
            is_complete &= report.missing.is_empty();
            value["look_back"] = json!(report);
            text += &format!("\nIn the archive: {}", format_backtest(&report));
        }
        emit(self.printed.output, &value, || text.trim_end().to_owned())?;
        Ok(incomplete.exit_code(is_complete))
    }

    /// Validates `since`, and returns the cluster whose archive is searched. It runs before the
    /// list is changed, so that an invalid `--look-back` changes nothing.
    fn open_archive(&self, since: &str) -> Result<ClusterArgs> {
        TimeRange::parse(Some(since), None, host::clock::wall())?;
        match crate::block_on(self.store.try_select(None))? {
            Backend::Cluster(cluster) => Ok(ClusterArgs { cluster, output: self.printed.output }),
            Backend::Local(_) => {
                bail!("--look-back needs a cluster; for files, use `watchfire detect --indicators`")
            }
        }
    }
}

/// The options of the commands that read a list.
#[derive(Args)]
pub struct ImportArgs {
    /// Also search the cluster's archive for the list, back to a time or an age such as 30d
    #[arg(long, value_name = "TIME")]
    look_back: Option<String>,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub fn run(command: &IndicatorsCommand) -> Result<ExitCode> {
    match command {
        IndicatorsCommand::Add { name, path, place, import } => {
            place.change(import, |lists| Ok(lists.add(name, path)?))
        }
        IndicatorsCommand::Update { name, path, place, import } => {
            place.change(import, |lists| Ok(lists.update(name, path.as_deref())?))
        }
        IndicatorsCommand::Remove { name, place } => {
            place.edit(|lists| Ok(lists.remove(name)?))?;
            emit(place.printed.output, &json!({ "removed": name }), || format!("removed {name}"))?;
            Ok(ExitCode::SUCCESS)
        }
        IndicatorsCommand::List(place) => print_lists(place).map(|()| ExitCode::SUCCESS),
    }
}

/// Prints the readable lists, and fails if there are others.
fn print_lists(place: &ListStoreArgs) -> Result<()> {
    let read = |state| Ok(IndicatorLists::new(&state_dir(state)).each()?);
    let lists = place.store.read(LISTS, read)?;
    let readable: Vec<&IndicatorListInfo> = lists.iter().flatten().collect();
    if place.printed.output == Output::Json {
        print_json(&json!(readable))?;
    } else if lists.is_empty() {
        print("no lists; `watchfire indicators add NAME PATH` adds one\n")?;
    } else {
        print(&readable.into_iter().map(format_list).collect::<String>())?;
    }

    let errors: Vec<String> =
        lists.iter().filter_map(|list| Some(list.as_ref().err()?.to_string())).collect();
    if !errors.is_empty() {
        bail!(errors.join("; "));
    }
    Ok(())
}

/// Formats a list with its `account`, the report of what its import accepted and skipped.
fn format_list(list: &IndicatorListInfo) -> String {
    let name = &list.name;
    let source = visible(&list.source.display().to_string());
    let head = format!("{name}  {}\n", describe_counts(&list.account));
    format!("{head}  from {source} at {}\n{}", time(list.updated), describe_skipped(&list.account))
}

fn describe_counts(stats: &ImportReport) -> String {
    let kinds: Vec<String> = stats
        .accepted
        .iter()
        .map(|(kind, count)| plural(*count, singular(*kind), kind.name()))
        .collect();
    if kinds.is_empty() { "no indicators".to_owned() } else { list(&kinds) }
}

const fn singular(kind: IndicatorKind) -> &'static str {
    match kind {
        IndicatorKind::Addresses => "address",
        IndicatorKind::Domains => "domain",
        IndicatorKind::Urls => "URL",
        IndicatorKind::Files => "file hash",
    }
}

/// Describes the skipped entries, with the first example for each reason.
fn describe_skipped(stats: &ImportReport) -> String {
    stats.skipped_lines(number).map(|line| format!("  skipped: {}\n", visible(&line))).collect()
}

/// Builds the indicator set for a run from `files`, which become lists named after the file, and
/// from the lists in the `states` directories. Entries skipped in `files` are reported on standard
/// error. Also returns whether the files were read in full.
pub fn load_set(files: &[PathBuf], states: &[PathBuf]) -> Result<(IndicatorSet, bool)> {
    let mut is_complete = true;
    let mut builder = IndicatorSetBuilder::default();
    for path in files {
        let name = path.file_stem().map_or("-".into(), |stem| stem.to_string_lossy());
        builder.start_list(&name);
        let stats = read(path, &mut |indicator| builder.add(indicator))?;
        is_complete &= !is_damaged(&stats);

        // Only a warning: a feed that happens to be empty must not prevent a node from starting.
        if stats.total() == 0 {
            eprintln!("watchfire: {} has no usable indicators", path.display());
        }
        let skipped = describe_skipped(&stats);
        if !skipped.is_empty() {
            eprint!("watchfire: indicators in {}:\n{skipped}", path.display());
        }
    }

    for state in states {
        IndicatorLists::new(state).load(&mut builder)?;
    }
    Ok((builder.build(), is_complete))
}
