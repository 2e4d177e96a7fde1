//! `watchfire incidents report`: writes the case report of an incident.

use crate::backend::BackendArgs;
use crate::options::IncompleteArgs;
use crate::output_file::{Kind, OutputFile};
use anyhow::Result;
use clap::Args;
use incidents::IncidentId;
use std::path::PathBuf;
use std::process::ExitCode;

#[derive(Args)]
pub struct ReportArgs {
    /// Incident ID
    id: IncidentId,
    /// HTML file to write [default: the ID, with .html]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    backend: BackendArgs,
    #[command(flatten)]
    incomplete: IncompleteArgs,
}

pub async fn run(args: &ReportArgs) -> Result<ExitCode> {
    let path = args.out.clone().unwrap_or_else(|| format!("{}.html", args.id).into());
    let file = OutputFile::new(&path, Kind::Report, [])?;
    let source = args.backend.try_select(None).await?.findings(None).await?;

    let case = source.case(args.id).await?;
    file.write(case.page())?;

    let warnings = case.warnings();
    for warning in &warnings {
        eprintln!("watchfire: {warning}");
    }
    eprintln!("watchfire: wrote {}", path.display());
    Ok(args.incomplete.exit_code(warnings.is_empty()))
}
