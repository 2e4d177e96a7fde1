//! Options and output helpers shared by the operator commands.

use admin::ClusterClient;
use anyhow::Result;
use clap::{Args, ValueEnum};
use domain::Severity;
use indicatif::{ProgressBar, ProgressStyle};
use report::terminal::TerminalStyle;
use serde_json::{Value, json};
use std::io::Write as _;
use std::path::PathBuf;

#[derive(Args)]
pub struct ClusterArgs {
    /// Operator configuration with node addresses and a certificate
    #[arg(long, value_name = "FILE", default_value = crate::backend::default_cluster())]
    #[arg(global = true)]
    pub cluster: PathBuf,
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    #[arg(global = true)]
    pub output: Output,
}

impl ClusterArgs {
    pub fn open(&self) -> Result<ClusterClient> {
        crate::backend::check_access(&self.cluster)?;
        Ok(ClusterClient::open(&self.cluster)?)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Output {
    /// Human-readable text
    Text,
    /// Machine-readable JSON
    Json,
}

/// Output options of a command that only reads files.
#[derive(Args)]
pub struct OutputArgs {
    /// Output format
    #[arg(long, value_enum, value_name = "FORMAT", default_value_t = Output::Text)]
    pub output: Output,
}

/// Options of a command that changes local files.
#[derive(Args)]
pub struct LocalChangeArgs {
    /// Print the plan without changing anything
    #[arg(long)]
    pub plan: bool,
    #[command(flatten)]
    pub printed: OutputArgs,
}

impl LocalChangeArgs {
    /// Prints the plan if `--plan` was given. Otherwise prints the result: `value` with the plan
    /// added as `done` in JSON mode, or `text`.
    pub fn report(
        &self,
        plan: &str,
        mut value: Value,
        text: impl FnOnce() -> String,
    ) -> Result<()> {
        if self.plan {
            return emit_field(self.printed.output, "plan", plan);
        }
        value["done"] = plan.into();
        emit(self.printed.output, &value, text)
    }
}

/// Returns the style of summaries on standard output. They have color only in a terminal.
pub fn stdout_style() -> TerminalStyle {
    let terminal = platform::process::stdout().is_terminal();
    let colour = terminal && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
    let width = platform::process::variable("COLUMNS")
        .and_then(|columns| columns.parse().ok())
        .unwrap_or(100);
    TerminalStyle { colour, width }
}

/// Returns the style of summaries without color.
pub fn plain_style() -> TerminalStyle {
    TerminalStyle { colour: false, ..stdout_style() }
}

/// Returns a progress bar, which is hidden unless standard error is a terminal.
pub fn progress_bar(length: Option<u64>, template: &str) -> ProgressBar {
    if !platform::process::stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template(template).unwrap_or(ProgressStyle::default_bar());
    length.map_or_else(ProgressBar::no_length, ProgressBar::new).with_style(style)
}

/// Detects that work which is being waited for has stopped making progress.
pub struct Stall {
    progress: String,
    changed_at: tokio::time::Instant,
}

impl Stall {
    const AFTER: std::time::Duration = std::time::Duration::from_secs(120);

    pub fn new() -> Self {
        Self { progress: String::new(), changed_at: tokio::time::Instant::now() }
    }

    /// Shows the progress, and returns whether it has been the same for two minutes.
    pub fn is_stalled(&mut self, bar: &ProgressBar, progress: String) -> bool {
        if progress != self.progress {
            bar.set_message(progress.clone());
            *self = Self { progress, changed_at: tokio::time::Instant::now() };
        }
        self.changed_at.elapsed() > Self::AFTER
    }
}

/// Formats a health indicator so that failures stand out.
pub const fn yes_no(healthy: bool) -> &'static str {
    if healthy { "yes" } else { "NO" }
}

/// Writes `text` to standard output in one call, with control characters escaped. A closed pipe is
/// returned as an error, which ends the command with exit code 0.
pub fn print(text: &str) -> Result<()> {
    Ok(platform::process::stdout().write_all(formatting::escape_controls(text).as_bytes())?)
}

/// Like [`print()`], for text in the [`stdout_style`]. Its colors remain.
pub fn print_styled(text: &str) -> Result<()> {
    if !stdout_style().colour {
        return print(text);
    }

    // The text may quote logs, so only color sequences such as `ESC[1;31m` may reach the terminal.
    // Any other escape character is printed as text.
    let mut parts = text.split('\x1b');
    let mut safe = formatting::escape_controls(parts.next().unwrap_or_default()).into_owned();
    for part in parts {
        let is_parameter = |c: char| c.is_ascii_digit() || c == ';';
        let command = part.strip_prefix('[').map(|rest| rest.trim_start_matches(is_parameter));
        let is_colour = command.is_some_and(|command| command.starts_with('m'));
        safe += if is_colour { "\x1b" } else { "\\u001b" };
        safe += &formatting::escape_controls(part);
    }
    Ok(platform::process::stdout().write_all(safe.as_bytes())?)
}

/// Prints a command's result in the requested format: `value` as JSON, or `text` and a newline.
/// A closed pipe is no error here, or it would replace the exit code of a failure with 0.
pub fn emit(output: Output, value: &Value, text: impl FnOnce() -> String) -> Result<()> {
    match output {
        Output::Json => print_json(value)?,
        Output::Text => println!("{}", text()),
    }
    Ok(())
}

/// Prints one named string, as `plan: ...` or `{ "plan": "..." }`.
pub fn emit_field(output: Output, name: &str, text: &str) -> Result<()> {
    emit(output, &json!({ name: text }), || format!("{name}: {text}"))
}

pub fn print_json(value: &Value) -> Result<()> {
    println!("{}", serde_json::to_string_pretty(value)?);
    Ok(())
}

pub fn parse_severity(text: &str) -> Result<Severity, String> {
    let levels = Severity::ALL.map(formatting::severity_key).join(", ");
    Severity::parse(text).ok_or_else(|| format!("expected one of {levels}"))
}
