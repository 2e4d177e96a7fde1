//! `watchfire archive`: exports the archived records.

use crate::options::IncompleteArgs;
use crate::output_file::{Kind, OutputFile};
use crate::prompt::{ClusterArgs, emit, progress_bar};
use admin::{ArchiveObject, PartitionColumns};
use anyhow::{Result, anyhow, ensure};
use clap::{Args, Subcommand};
use formatting::plural;
use search::TimeRange;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Writes each segment with records in the period once, as an unencrypted Parquet file. Segments are
whole, so they may include earlier and later records. The export is audited.

Examples:
  watchfire archive export --out march --since 2026-03-01 --until 2026-04-01
  duckdb -c \"SELECT count(*) FROM 'march/*.parquet'\"

Exit codes: 0 done, 1 failed, 5 a node or a segment is missing.";

#[derive(Subcommand)]
pub enum ArchiveCommand {
    /// Download the segments of all nodes
    #[command(after_help = AFTER_HELP)]
    Export(ExportArgs),
}

#[derive(Args)]
pub struct ExportArgs {
    /// Directory for the files
    #[arg(long = "out", value_name = "DIR")]
    to: PathBuf,
    /// Start of the period: a time, a date or an age such as 7d [default: all records]
    #[arg(long, value_name = "TIME")]
    since: Option<String>,
    /// End of the period
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
    /// Split the segments by tenant, site, log and day, as in a bucket
    #[arg(long)]
    partitioned: bool,
    /// Leave tenant, site and log to the paths, as PyArrow's `read_table` and pandas need
    #[arg(long, requires = "partitioned")]
    no_partition_columns: bool,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(ArchiveCommand::Export(args): &ArchiveCommand) -> Result<ExitCode> {
    let range = TimeRange::parse(args.since.as_deref(), args.until.as_deref(), admin::now());
    let range = range.map_err(|error| anyhow!("{error}"))?;
    let cluster = args.common.open()?;
    let admin::ArchiveListing { segments, mut failures } = cluster.list_segments(range).await?;

    host::files::create_private_dir(&args.to)?;
    let bar = progress_bar(Some(segments.len() as u64), "{bar} {pos}/{len}");
    let columns = PartitionColumns::kept_if(!args.no_partition_columns);
    let mut files = 0;
    let mut exported = 0;
    for (id, holders) in bar.wrap_iter(segments.iter()) {
        // The ID becomes a file name, so it must not lead out of the directory.
        ensure!(!id.contains(['/', '.']), "a node listed the invalid segment {id:?}");
        let downloaded = if args.partitioned {
            cluster.segment_parts(id, holders, columns).await
        } else {
            let key = format!("{id}.parquet");
            cluster.segment(id, holders).await.map(|content| vec![ArchiveObject { key, content }])
        };
        match downloaded {
            Ok(objects) => {
                write_objects(&args.to, &objects)?;
                files += objects.len();
                exported += 1;
            }
            Err(error) => failures.push((format!("segment {id}"), error.to_string())),
        }
    }
    bar.finish_and_clear();

    let missing: Vec<String> =
        failures.iter().map(|(part, error)| format!("{part}: {error}")).collect();
    for problem in &missing {
        eprintln!("watchfire: not exported: {problem}");
    }
    emit(args.common.output, &json!({ "files": files, "missing": missing }), || {
        format!("wrote {} to {}", plural(exported, "segment", "segments"), args.to.display())
    })?;
    Ok(args.incomplete.exit_code(missing.is_empty()))
}

/// Writes files that only their owner can read, because they are not encrypted.
fn write_objects(dir: &Path, objects: &[ArchiveObject]) -> Result<()> {
    for object in objects {
        let path = dir.join(&object.key);
        host::files::create_private_dir(path.parent().unwrap_or(dir))?;
        OutputFile::new(&path, Kind::Segment, [])?.write(&object.content)?;
    }
    Ok(())
}
