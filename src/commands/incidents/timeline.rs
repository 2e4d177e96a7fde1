//! `watchfire incidents timeline`: prints every rule match and model alert of an incident.

use crate::backend::BackendArgs;
use crate::options::IncompleteArgs;
use crate::prompt::print;
use anyhow::Result;
use clap::Args;
use clap::builder::PossibleValue;
use incidents::IncidentId;
use report::timeline_file::TimelineFormat;
use std::process::ExitCode;

#[derive(Args)]
pub struct TimelineArgs {
    /// Incident ID
    id: IncidentId,
    #[command(flatten)]
    backend: BackendArgs,
    /// Output format
    #[arg(long, value_name = "FORMAT", default_value = "csv")]
    #[arg(value_parser = [PossibleValue::new("csv"), PossibleValue::new("ndjson").alias("jsonl")])]
    output: String,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub async fn run(args: &TimelineArgs) -> Result<ExitCode> {
    let format = if args.output == "csv" { TimelineFormat::Csv } else { TimelineFormat::Jsonl };
    let source = args.backend.try_select(None).await?.findings(None).await?;

    let mut export = source.export_timeline(args.id, format).await?;
    while let Some(part) = export.next_part(&source).await? {
        print(&String::from_utf8_lossy(&part))?;
    }

    let gap = export.gap();
    if let Some(gap) = &gap {
        eprintln!("watchfire: {gap}");
    }
    Ok(args.incomplete.exit_code(gap.is_none()))
}
