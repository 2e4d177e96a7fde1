//! The options of `watchfire train` that train the model of process starts on a labelled table.

use crate::output_file::{Kind, OutputFile};
use crate::paths;
use anyhow::{Context, Result, bail};
use clap::Args;
use domain::event::Process;
use pretrained::PretrainedModels;
use pretrained::processes::{LabelledStart, train};
use serde::Deserialize;
use std::path::{Path, PathBuf};

#[derive(Args)]
pub struct ProcessArgs {
    /// Train the model of Windows commands on this CSV table, with the columns `label` (attack or
    /// ordinary), `image`, `command`, and optionally `parent` and `source` [default: use the
    /// built-in weights]
    #[arg(long, value_name = "FILE")]
    process_table: Option<PathBuf>,
    /// Leave the table's rows of this source out, to measure the model on it
    #[arg(long, value_name = "SOURCE", requires = "process_table")]
    without_source: Vec<String>,
    /// Also write the weights of that model as text
    #[arg(long, value_name = "FILE", requires = "process_table")]
    process_weights: Option<PathBuf>,
}

#[derive(Deserialize)]
struct Row {
    #[serde(default)]
    source: String,
    label: RowLabel,
    #[serde(default)]
    parent: String,
    image: String,
    command: String,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "snake_case")]
enum RowLabel {
    Attack,
    Ordinary,
}

impl Row {
    fn to_start(&self) -> LabelledStart<'_> {
        let Self { parent, image: program, command: command_line, .. } = self;
        let process = Process { program, command_line, parent, ..Process::default() };
        LabelledStart { process, is_attack: self.label == RowLabel::Attack }
    }
}

impl ProcessArgs {
    /// Returns the built-in models, with new weights if a table is given.
    pub fn models(&self) -> Result<PretrainedModels> {
        let Some(table) = &self.process_table else { return Ok(PretrainedModels::built_in()?) };
        let output =
            OutputFile::optional(self.process_weights.as_deref(), Kind::ProcessWeights, [table])?;

        let rows = self.read_rows(table)?;
        let starts: Vec<_> = rows.iter().map(Row::to_start).collect();
        let weights = train(&starts).with_context(|| table.display().to_string())?;
        println!("trained the model of process starts on {} rows", rows.len());

        if let Some(output) = output {
            output.write(&weights)?;
        }
        Ok(PretrainedModels::with_process_weights(&weights)?)
    }

    fn read_rows(&self, table: &Path) -> Result<Vec<Row>> {
        let text = paths::read_text(table)?;
        let rows = csv::Reader::from_reader(text.as_bytes()).into_deserialize();
        let mut rows: Vec<Row> =
            rows.collect::<Result<_, _>>().with_context(|| table.display().to_string())?;

        for source in &self.without_source {
            if rows.iter().all(|row| row.source != *source) {
                bail!("{}: no row has the source {source:?}", table.display());
            }
        }
        rows.retain(|row| !self.without_source.contains(&row.source));
        Ok(rows)
    }
}
