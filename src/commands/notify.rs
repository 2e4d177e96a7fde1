//! `watchfire notify`: manages notification channels.

mod kinds;

pub use kinds::read_secret;

use crate::options::AllNodesArgs;
use crate::prompt::{ClusterArgs, emit, parse_severity};
use admin::Gathered;
use anyhow::{Result, bail};
use clap::{Args, Subcommand};
use domain::{FindingClass, Severity, Text};
use formatting::visible;
use host::tls::{TlsFiles, TlsOptions};
use kinds::ChannelKind;
use notify::config::ChannelSpec;
use notify::filter::{ActiveHours, ChannelFilter};
use notify::message::{ChannelView, DeliveryLogEntry, DeliveryOutcome, ListedKind};
use pipeline::findings::view::severity_name;
use serde_json::json;
use std::ffi::OsString;
use std::fmt::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;

const AFTER_HELP: &str = "\
Channels are shared by all nodes, and one node delivers to each channel. Failed deliveries are
retried. Values that start with @ are read from a file. Secrets are never shown again.

Examples:
  watchfire notify add soc slack @slack-url.txt --severity high
  watchfire notify add night pagerduty @key.txt --hours \"Mon-Sun 18:00-08:00 +01:00\"
  watchfire notify add team mail soc@example.com --from w@example.com --server smtp.example.com:465
  watchfire notify add siem syslog siem.example.com:6514 --format cef
  watchfire notify add soar webhook https://soar.example.com/findings
  watchfire notify add cases webhook https://soar.example.com/cases --incidents --query noise:false
  watchfire notify test soar                  send a test message
  watchfire notify list                       show the status of each channel
  watchfire notify log                        show deliveries and failures
  watchfire notify pause soar                 hold deliveries until `resume`
  watchfire notify replay soar --since 24h    deliver recent findings again
  watchfire notify remove soar";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum NotifyCommand {
    /// Add or update a notification channel
    Add(Box<AddArgs>),
    /// List channels and their delivery status
    List(AllNodesArgs),
    /// Send a test message to a channel
    Test(ChannelNameArgs),
    /// Hold the deliveries to a channel
    Pause(ChannelNameArgs),
    /// Resume a paused channel, which then receives what it has missed
    Resume(ChannelNameArgs),
    /// Deliver recent findings to a channel again
    Replay(ReplayArgs),
    /// Remove a channel
    Remove(ChannelNameArgs),
    /// Show recent deliveries and the reasons for failures
    Log(LogArgs),
}

#[derive(Args)]
pub struct ChannelNameArgs {
    /// Channel name
    name: String,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct ReplayArgs {
    /// Replay the findings that were active or delivered since this time, or age such as 24h
    #[arg(long, value_name = "TIME")]
    since: String,
    #[command(flatten)]
    channel: ChannelNameArgs,
}

#[derive(Args)]
pub struct LogArgs {
    /// Show only this channel
    name: Option<String>,
    #[command(flatten)]
    nodes: AllNodesArgs,
}

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct AddArgs {
    /// Channel name: lowercase letters, digits, - and _
    name: String,
    #[command(subcommand)]
    kind: ChannelKind,
    /// Send incidents instead of findings to a webhook, SIEM, file or consumer; the filters then
    /// see the escalated severity, and --query also takes chain, relevance and noise
    #[arg(long, global = true)]
    incidents: bool,
    /// Minimum severity: low, medium, high or critical [default: medium for channels that notify
    /// people, otherwise all]
    #[arg(long, value_name = "LEVEL", global = true, value_parser = parse_severity)]
    severity: Option<Severity>,
    /// Only findings of this class, such as `scan` or `brute_force`; repeatable [default: all]
    #[arg(long = "class", value_name = "CLASS", global = true, value_parser = parse_class)]
    classes: Vec<FindingClass>,
    /// Only findings about this host, account or network; names may use a wildcard, as in
    /// `*.corp.example`, and context is written as `zone=dmz` (repeatable)
    #[arg(long, value_name = "NAME", global = true)]
    about: Vec<Text>,
    /// Only findings that match this search, such as "country:DE NOT class:scan"
    #[arg(long, value_name = "SEARCH", global = true, allow_hyphen_values = true)]
    query: Option<String>,
    /// Delivery hours, such as "Mon-Fri 08:00-18:00 +01:00"; findings outside them are held until
    /// then
    #[arg(long, value_name = "SCHEDULE", global = true)]
    hours: Option<ActiveHours>,
    /// Allow a destination on this machine or in a private network
    #[arg(long, global = true)]
    internal: bool,
    /// Allow an unencrypted connection to another machine; messages can be read in transit
    #[arg(long, global = true)]
    plain: bool,
    /// Most findings in one message, for channels that feed a system [default: depends on the type]
    #[arg(long, value_name = "COUNT", global = true)]
    batch_size: Option<usize>,
    /// Quote commands, scripts and URLs in messages for people; they may contain passwords
    #[arg(long, global = true)]
    quote_commands: bool,
    /// CA certificates in PEM to trust, in addition to the system's
    #[arg(long, value_name = "FILE", global = true)]
    authorities: Option<PathBuf>,
    /// Accept only the server certificate with this SHA-256 fingerprint
    #[arg(long, value_name = "FINGERPRINT", global = true)]
    pin: Option<String>,
    /// Client certificate in PEM
    #[arg(long, value_name = "FILE", global = true)]
    client_certificate: Option<PathBuf>,
    /// Private key of the client certificate in PEM
    #[arg(long, value_name = "FILE", global = true)]
    client_key: Option<PathBuf>,
    /// Replace a channel of this name that has another type or destination
    #[arg(long, global = true)]
    replace: bool,
    #[command(flatten)]
    common: ClusterArgs,
}

/// Lets a channel be named after a type, as in `notify add slack slack URL`. clap would take the
/// name for the subcommand, so it gets a trailing space, which `add` removes.
pub fn escape_channel_name(mut arguments: Vec<OsString>) -> Vec<OsString> {
    let is_kind = |word: &OsString| word.to_str().is_some_and(ChannelKind::has_subcommand);
    let is_ambiguous = |words: &[OsString]| {
        words[0] == "notify" && words[1] == "add" && is_kind(&words[2]) && is_kind(&words[3])
    };
    if let Some(start) = arguments.windows(4).position(is_ambiguous) {
        arguments[start + 2].push(" ");
    }
    arguments
}

fn parse_class(text: &str) -> Result<FindingClass, String> {
    let all = || FindingClass::ALL.map(FindingClass::name).join(", ");
    let named = FindingClass::ALL.into_iter().find(|class| class.name() == text);
    named.ok_or_else(|| format!("expected one of {}", all()))
}

pub async fn run(command: &NotifyCommand) -> Result<ExitCode> {
    match command {
        NotifyCommand::Add(args) => add(args).await?,
        NotifyCommand::List(args) => return list(args).await,
        NotifyCommand::Log(args) => return log(args).await,
        NotifyCommand::Test(args) => {
            args.common.open()?.test_channel(&args.name).await?;
            let text = || format!("{} accepted a test message", args.name);
            emit(args.common.output, &json!({ "tested": args.name }), text)?;
        }
        NotifyCommand::Pause(args) | NotifyCommand::Resume(args) => {
            let name = &args.name;
            let is_paused = matches!(command, NotifyCommand::Pause(_));
            let cluster = args.common.open()?;
            if is_paused {
                cluster.pause_channel(name).await?;
            } else {
                cluster.resume_channel(name).await?;
            }
            let text =
                || format!("{} channel {name}", if is_paused { "paused" } else { "resumed" });
            emit(args.common.output, &json!({ "name": name, "paused": is_paused }), text)?;
        }
        NotifyCommand::Replay(ReplayArgs { since, channel: ChannelNameArgs { name, common } }) => {
            let since = search::TimeRange::parse(Some(since), None, host::clock::wall())?.from;
            common.open()?.replay_channel(name, since).await?;
            let text =
                || format!("replaying the findings since {} to {name}", formatting::time(since));
            emit(common.output, &json!({ "name": name, "since": formatting::time(since) }), text)?;
        }
        NotifyCommand::Remove(args) => {
            args.common.open()?.remove_channel(&args.name).await?;
            let text = || format!("removed channel {}", args.name);
            emit(args.common.output, &json!({ "removed": args.name }), text)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

async fn add(args: &AddArgs) -> Result<()> {
    let (channel, generated) = args.kind.build()?;
    let filter = ChannelFilter {
        incidents: args.incidents,
        severity: args.severity,
        classes: args.classes.iter().copied().collect(),
        about: args.about.clone(),
        query: args.query.clone(),
        hours: args.hours,
    };
    let files = TlsFiles {
        authorities: args.authorities.as_deref(),
        certificate: args.client_certificate.as_deref(),
        key: args.client_key.as_deref(),
    };
    let tls = TlsOptions::from_files(files)?;
    let tls = TlsOptions { pin: args.pin.clone(), ..tls };

    let name = args.name.trim_end();
    let AddArgs { internal, plain, batch_size, quote_commands, .. } = *args;
    let config =
        ChannelSpec { target: channel, filter, internal, plain, tls, batch_size, quote_commands };

    let cluster = args.common.open()?;
    let existing = cluster.channel(name).await?;
    if let Some(other) = existing.as_ref().filter(|own| !args.replace && !is_update(own, &config)) {
        bail!(
            "channel {name} already exists, as {} at {}; choose another name, or pass --replace",
            other.kind,
            visible(&other.destination)
        );
    }
    // No user is named, because the node takes an operator's name from the certificate.
    cluster.put_channel(name, config, "").await?;

    let next = match args.kind {
        ChannelKind::Consumer { .. } => "read it with: watchfire tail --consumer",
        _ => "test it with: watchfire notify test",
    };
    emit(args.common.output, &json!({ "added": name, "secret": generated }), || {
        let generated = generated.as_ref().map(|generated| {
            format!(
                "{generated}\nThis secret is shown only once. Use it to verify webhook \
                 signatures.\n"
            )
        });
        let generated = generated.unwrap_or_default();
        let verb = if existing.is_some() { "updated" } else { "added" };
        format!("{generated}{verb} channel {name}; {next} {name}")
    })
}

/// Returns whether new settings keep a channel's type and destination, as a new secret does.
fn is_update(channel: &ChannelView, new: &ChannelSpec) -> bool {
    channel.kind.name() == new.target.kind() && channel.destination == new.target.destination()
}

async fn list(AllNodesArgs { incomplete, common }: &AllNodesArgs) -> Result<ExitCode> {
    let Gathered { found: all, missing } = common.open()?.channels().await?;
    warn_unreachable(&missing);
    emit(common.output, &json!({ "targets": all, "missing": missing }), || {
        if all.is_empty() {
            return "no notification channels; see `watchfire notify add --help`".into();
        }
        all.iter().map(format_channel).collect::<String>().trim_end().to_owned()
    })?;
    Ok(incomplete.exit_code(missing.is_empty()))
}

pub fn warn_unreachable(missing: &std::collections::BTreeMap<String, String>) {
    for (node, reason) in missing {
        eprintln!("watchfire: {node} is unreachable: {}", visible(reason));
    }
}

fn format_channel(view: &ChannelView) -> String {
    let name = &view.name;
    let kind = &view.kind;
    let destination = visible(&view.destination);
    let severity = view.filter.severity.map_or_else(|| "any".into(), severity_name);
    let mut text = format!("{name:16} {kind} at {destination}, minimum severity: {severity}");
    if view.filter.incidents {
        text.push_str(", incidents");
    }
    if !view.filter.classes.is_empty() {
        let classes: Vec<_> = view.filter.classes.iter().map(|class| class.name()).collect();
        _ = write!(text, ", class {}", classes.join(" or "));
    }
    if !view.filter.about.is_empty() {
        let names: Vec<&str> = view.filter.about.iter().map(Text::as_str).collect();
        _ = write!(text, ", about {}", visible(&names.join(" or ")));
    }
    if let Some(query) = &view.filter.query {
        _ = write!(text, ", matching {}", visible(query));
    }
    if let Some(hours) = view.filter.hours {
        _ = write!(text, ", {hours}");
    }
    text.push('\n');

    if view.paused {
        return text + "  paused; continue with `watchfire notify resume`\n";
    }
    // A consumer fetches its findings itself, so it has no delivery status.
    if *kind == ListedKind::Consumer {
        return text;
    }
    let Some(status) = &view.status else {
        return text + "  no node is delivering to this channel\n";
    };

    let last = status
        .last
        .as_deref()
        .map_or("no deliveries since the channel last started".into(), |at| {
            format!("last delivery at {at}")
        });
    _ = write!(text, "  {last}; sending node: {}", status.node);
    if status.waiting > 0 {
        _ = write!(text, "; {} pending", status.waiting);
    }
    text.push('\n');
    if let Some(problem) = &status.problem {
        _ = writeln!(text, "  {}", visible(problem));
    }
    text
}

async fn log(args: &LogArgs) -> Result<ExitCode> {
    let AllNodesArgs { incomplete, common } = &args.nodes;
    let cluster = common.open()?;
    let Gathered { found: mut all, missing } = cluster.deliveries().await?;
    if let Some(name) = &args.name {
        all.retain(|entry| *name == entry.channel);
        // The log outlives a removed channel, so only a name without entries may be a mistake.
        if all.is_empty() {
            cluster.require_channel(name).await?;
        }
    }

    warn_unreachable(&missing);
    emit(common.output, &json!({ "messages": all, "missing": missing }), || {
        if all.is_empty() {
            return "no deliveries yet".into();
        }
        all.iter().map(format_delivery).collect::<String>().trim_end().to_owned()
    })?;
    Ok(incomplete.exit_code(missing.is_empty()))
}

fn format_delivery(entry: &DeliveryLogEntry) -> String {
    let outcome = match entry.outcome {
        DeliveryOutcome::Sent => "sent",
        DeliveryOutcome::Refused => "REFUSED",
        DeliveryOutcome::Failed => "failed",
    };
    let subject = visible(&entry.summary);
    let reason =
        entry.reason.as_ref().map(|reason| format!(" ({})", visible(reason))).unwrap_or_default();
    format!("{}  {:12} {outcome:7} {subject}{reason}\n", entry.at, entry.channel)
}
