//! The files that `detect` writes.

use super::Arguments;
use crate::output_file::{Kind, OutputFile};
use anyhow::{Context as _, Result, ensure};
use formatting::plural;
use pipeline::recorder::write_findings;
use report::{RunReport, page};
use standalone::{RunInput, RunRequest, TimelineFile};
use std::sync::Arc;

/// The checked destinations of `--out`, `--report` and `--timeline`.
pub struct Outputs {
    findings: Option<OutputFile>,
    report: Option<OutputFile>,
    timeline: Option<Timeline>,
    /// Whether the run itself appends the findings, as they arise.
    is_streaming: bool,
}

struct Timeline {
    file: OutputFile,
    matches: Arc<TimelineFile>,
}

impl Outputs {
    pub fn new(arguments: &Arguments) -> Result<Self> {
        let inputs = || arguments.paths.iter().chain(&arguments.baseline);
        let findings = OutputFile::optional(arguments.out.as_deref(), Kind::Findings, inputs())?;
        let report = OutputFile::optional(arguments.report.as_deref(), Kind::Report, inputs())?;
        let timeline =
            OutputFile::optional(arguments.timeline.as_deref(), Kind::Timeline, inputs())?;

        let timeline = timeline.map(Timeline::new).transpose()?;
        let outputs = Self { findings, report, timeline, is_streaming: arguments.follows() };
        for file in outputs.files() {
            let uses = outputs.files().filter(|other| other.is_at(file.path())).count();
            ensure!(uses <= 1, "two outputs have the name {}", file.path().display());
        }
        Ok(outputs)
    }

    fn files(&self) -> impl Iterator<Item = &OutputFile> {
        let timeline = self.timeline.as_ref().map(|timeline| &timeline.file);
        self.findings.iter().chain(&self.report).chain(timeline)
    }

    /// Returns whether an input is one of the outputs. They may be in a directory of logs, and a
    /// run must not analyze its own results.
    pub fn contains(&self, input: &RunInput) -> bool {
        input.location.path().is_some_and(|path| self.files().any(|file| file.is_at(path)))
    }

    /// Makes a run collect what the outputs need.
    pub fn attach_to(&self, request: &mut RunRequest) {
        let stream = self.findings.as_ref().filter(|_| self.is_streaming);
        request.output = stream.map(|file| file.path().to_owned());
        if let Some(timeline) = &self.timeline {
            request.observers.push(timeline.matches.clone());
        }
    }

    /// Writes all files, and lists them in the `report`. A failure does not affect the others.
    pub fn write(&self, report: &mut RunReport) -> Result<()> {
        let findings = self.write_findings(report);
        let timeline = self.timeline.as_ref().map_or(Ok(()), |timeline| timeline.write(report));
        let page = self.write_report(report);
        findings.and(timeline).and(page)
    }

    fn write_findings(&self, report: &mut RunReport) -> Result<()> {
        let Some(file) = self.findings.as_ref().filter(|_| !self.is_streaming) else {
            return Ok(());
        };
        file.write_with(|out| Ok(write_findings(out, &report.findings, &report.examples)?))?;
        report.outputs.findings = Some(file.path().display().to_string());
        Ok(())
    }

    fn write_report(&self, report: &mut RunReport) -> Result<()> {
        let Some(file) = &self.report else { return Ok(()) };
        // The page names its own file.
        report.outputs.report = Some(file.path().display().to_string());
        let written = file.write(page(report));
        written.inspect_err(|_| report.outputs.report = None)
    }
}

impl Timeline {
    fn new(file: OutputFile) -> Result<Self> {
        let matches = TimelineFile::for_path(file.path());
        let matches = matches.context("cannot create a temporary file for the timeline")?;
        Ok(Self { file, matches: Arc::new(matches) })
    }

    fn write(&self, report: &RunReport) -> Result<()> {
        let mut rows = 0;
        self.file.write_with(|out| {
            rows = self.matches.finish(&report.incidents, out)?;
            Ok(())
        })?;

        let rows = plural(rows, "timeline row", "timeline rows");
        eprintln!("watchfire: wrote {rows} to {}", self.file.path().display());
        Ok(())
    }
}
