//! `watchfire train`: trains a model bundle on known-good logs.

mod processes;

use crate::dates::DateArgs;
use crate::networks::NetworkArgs;
use crate::options::IncompleteArgs;
use crate::output_file::{Kind, OutputFile};
use crate::parser_files::ParserArgs;
use crate::paths;
use anyhow::Result;
use clap::Args;
use learning::{CLASS_MIN_ROWS, TrainingConfig};
use models::bundle::Bundle;
use pipeline::training::{TrainedBundle, train_bundle};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Training needs at least 2,000 benign events. If the files cover a working day, the bundle also has
the baselines of hosts and accounts. The same logs and seed give the same file.

Examples:
  watchfire train --out office.model last-month/
  watchfire detect --model office.model today/
  watchfire train --out own.model --process-table commands.csv last-month/";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Known-good logs: files or directories, optionally compressed
    #[arg(required_unless_present = "process_table", value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Output file for the bundle
    #[arg(long = "out", value_name = "FILE")]
    output: PathBuf,
    /// Training seed: the same logs and seed give an identical bundle
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Version number of the bundle
    #[arg(long, default_value_t = 1)]
    version: u32,
    #[command(flatten)]
    processes: processes::ProcessArgs,
    #[command(flatten)]
    networks: NetworkArgs,
    #[command(flatten)]
    context: super::context::ContextArgs,
    #[command(flatten)]
    dates: DateArgs,
    #[command(flatten)]
    parsers: ParserArgs,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub async fn run(arguments: Arguments) -> Result<ExitCode> {
    let output = OutputFile::new(&arguments.output, Kind::Bundle, &arguments.paths)?;
    let pretrained = arguments.processes.models()?;
    let Training { bundle, events, is_complete } = if arguments.paths.is_empty() {
        eprintln!(
            "watchfire: the models of single events stay off while this bundle is in use; pass \
             known-good logs to train them too"
        );
        let origin = "a table of commands";
        let bundle = Bundle::new(arguments.version, arguments.seed, origin, BTreeMap::new())?;
        Training { bundle, events: 0, is_complete: true }
    } else {
        train_on_logs(&arguments).await?
    };
    let bundle = pretrained.add_to(bundle)?;

    let bytes = bundle.encode()?;
    let path = arguments.output.display();
    output.write(&bytes)?;
    println!("trained on {events} events; wrote the bundle to {path} ({} bytes)", bytes.len());
    crate::commands::models::show(&pipeline::recorder::describe(&bundle));
    println!("next: watchfire detect --model {path} PATH");
    Ok(arguments.incomplete.exit_code(is_complete))
}

/// The models of events and windows.
struct Training {
    bundle: Bundle,
    events: u64,
    /// Whether all logs were read in full.
    is_complete: bool,
}

async fn train_on_logs(arguments: &Arguments) -> Result<Training> {
    let (inputs, problems) = paths::require_logs(&arguments.paths, "train on")?;
    let inputs: Vec<_> = inputs.into_iter().map(|input| input.location).collect();
    let options = arguments.dates.options_with(arguments.parsers.load(None)?);
    let origin = arguments.paths.iter().map(|path| path.display().to_string()).collect::<Vec<_>>();
    let settings = TrainingConfig {
        seed: arguments.seed,
        version: arguments.version,
        origin: origin.join(", "),
        class_rows: CLASS_MIN_ROWS,
    };
    // Only the given context tables are loaded, without a state directory or reloading.
    let tables = arguments.context.load(None, false)?.current();
    let TrainedBundle { bundle, events, warnings, unread } =
        train_bundle(&inputs, &options, &arguments.networks.internal(), &tables, settings).await?;
    for warning in &warnings {
        eprintln!("watchfire: {}", formatting::visible(warning));
    }
    for problem in &unread {
        paths::print_problem(problem);
    }

    let is_complete = paths::are_all_stray(&problems) && unread.is_empty();
    Ok(Training { bundle, events, is_complete })
}
