//! `watchfire incidents timeline`: prints every rule match and model alert of an incident.

use crate::backend::BackendArgs;
use crate::prompt::print;
use anyhow::{Result, bail};
use clap::Args;
use clap::builder::PossibleValue;
use incidents::IncidentId;
use report::timeline_file::TimelineFormat;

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
}

pub async fn run(args: &TimelineArgs) -> Result<()> {
    let format = if args.output == "csv" { TimelineFormat::Csv } else { TimelineFormat::Jsonl };
    let source = args.backend.try_select(None).await?.findings(None).await?;

    let mut export = source.export_timeline(args.id, format).await?;
    while let Some(part) = export.next_part(&source).await? {
        print(&String::from_utf8_lossy(&part))?;
    }
    // A gap describes rows that are missing. The command fails after printing the others.
    if let Some(gap) = export.gap() {
        bail!(gap);
    }
    Ok(())
}
