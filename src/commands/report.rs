//! `watchfire evidence`: evidence for an audit.

use crate::options::{IncompleteArgs, parse_time};
use crate::output_file::{Kind, OutputFile};
use crate::prompt::{ClusterArgs, emit};
use admin::FindingSource;
use anyhow::Result;
use clap::Args;
use compliance::Period;
use report::controls::Framework;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Collects source coverage and gaps, retention, encryption, access, changes of rules, response times
and the verification of the audit log, and maps each to its controls. The result is evidence for an
auditor. It does not claim compliance.

Examples:
  watchfire evidence --controls soc2 --since 2026-01-01 --until 2026-04-01
  watchfire evidence --controls pci --since 90d --out evidence/

Exit codes: 0 done, 1 failed, 5 the evidence is incomplete.";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Framework whose controls are named: soc2, pci or gdpr
    #[arg(long, value_name = "NAME")]
    controls: Framework,
    /// Start of the period: a time, a date or an age [default: 30 days before its end]
    #[arg(long, value_name = "TIME")]
    since: Option<String>,
    /// Time before which the period ends [default: now]
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
    /// Directory for the PDF and the CSV file
    #[arg(long, value_name = "DIR", default_value = ".")]
    out: PathBuf,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(args: &Arguments) -> Result<ExitCode> {
    let now = admin::now();
    // `Period` includes the day of a date, so `--until` is passed on as an exact time.
    let until = args.until.as_deref().map(|until| parse_time(until, now)).transpose()?;
    let end = until.map(search::format_time);
    let period = Period::parse(args.since.as_deref(), end.as_deref(), now)?;

    let source = FindingSource::connect(&args.common.cluster, None).await?;
    let evidence = compliance::collect(&source, args.controls, period, now).await?;

    let date = |time: &str| time.split('T').next().unwrap_or_default().to_owned();
    let name = format!(
        "watchfire-{}-{}-{}",
        args.controls.key(),
        date(&evidence.from),
        date(&evidence.to)
    );
    let pdf = args.out.join(format!("{name}.pdf"));
    let csv = args.out.join(format!("{name}.csv"));
    let brand = super::tenants::brand(&args.common.open()?).await?;
    host::files::create_private_dir(&args.out)?;
    let document = OutputFile::new(&pdf, Kind::EvidenceDocument, [])?;
    let table = OutputFile::new(&csv, Kind::EvidenceTable, [])?;
    document.write(export::evidence_pdf(&evidence, &brand))?;
    table.write(export::evidence_csv(&evidence))?;

    for problem in &evidence.incomplete {
        eprintln!("watchfire: incomplete: {problem}");
    }
    emit(args.common.output, &json!({ "pdf": pdf, "csv": csv, "evidence": evidence }), || {
        let line = |section: &report::controls::EvidenceSection| {
            let rows = formatting::plural(section.rows.len() as u64, "row", "rows");
            format!("{:46} {rows:>11}  {}\n", section.title, section.controls)
        };
        let sections: String = evidence.sections.iter().map(line).collect();
        format!(
            "{}. {}\n{sections}wrote {} and {}",
            evidence.title(),
            evidence.period(),
            pdf.display(),
            csv.display()
        )
    })?;
    Ok(args.incomplete.exit_code(evidence.incomplete.is_empty()))
}
