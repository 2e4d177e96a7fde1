//! `watchfire subscriptions`: keeps indicator lists, rules, packs and GeoIP files current.

use super::notify::read_secret;
use super::rules::{SIGMAHQ, SIGMAHQ_LICENSE, sigmahq_url};
use super::search::with_spinner;
use crate::documents::print_adoption;
use crate::options::{IncompleteArgs, TimeUnit};
use crate::prompt::{ClusterArgs, emit};
use admin::ClusterClient;
use anyhow::{Context as _, Result, bail};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clap::{Args, Subcommand};
use domain::duration::parse_whole_secs;
use host::address::url_host;
use host::tls::{TlsFiles, TlsOptions};
use notify::secret::Secret;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;
use subscriptions::config::{ContentKind, DEFAULT_LOOK_BACK_DAYS, SubscriptionSpec};
use subscriptions::message::SubscriptionView;
use vault::signing::PublicKey;

const AFTER_HELP: &str = "\
One node downloads each subscription at its interval. A download that fails, is invalid or lacks
most of the last good version leaves that version in use, and raises a warning. A URL, header or
password that starts with @ is read from a file, and is never shown again. See
docs/guides/subscriptions.md.

Examples:
  watchfire subscriptions add indicators feed https://example.com/blocklist.csv
  watchfire subscriptions add rules sigmahq sigmahq
  watchfire subscriptions add pack shop https://example.com/packs --signer PUBLIC_KEY
  watchfire subscriptions add context city https://example.com/City.tar.gz --user @account.txt
  watchfire subscriptions list
  watchfire subscriptions refresh feed";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum SubscriptionsCommand {
    /// Add or update a subscription, and download it
    #[command(subcommand)]
    Add(Box<AddCommand>),
    /// List the subscriptions with their content and problems
    List(ClusterArgs),
    /// Download a subscription now
    Refresh {
        #[command(flatten)]
        subscription: NameArgs,
        /// Accept this download even if it lacks most of the current version
        #[arg(long)]
        force: bool,
        #[command(flatten)]
        incomplete: IncompleteArgs,
    },
    /// Remove a subscription and its secrets, but not its content
    Remove(NameArgs),
}

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum AddCommand {
    /// An indicator list, in any format of `watchfire indicators`
    Indicators {
        #[command(flatten)]
        source: SourceArgs,
        /// Search this much of the archive for new indicators, or 0d for none [default: 7d]
        #[arg(long, value_name = "DURATION", value_parser = TimeUnit::DAYS.whole::<u32>(0..=90))]
        look_back: Option<u32>,
    },
    /// Sigma rules in a zip archive or one file; the URL `sigmahq` stands for SigmaHQ's core rules
    Rules {
        #[command(flatten)]
        source: SourceArgs,
        /// License for rules that do not specify one
        #[arg(long, value_name = "TEXT")]
        license: Option<String>,
    },
    /// The signed pack with this name, from an index or a .tar.gz file
    Pack {
        #[command(flatten)]
        source: SourceArgs,
        /// Public key of the publisher
        #[arg(long, value_name = "KEY")]
        signer: PublicKey,
    },
    /// A GeoIP database (.mmdb, .mmdb.gz or .tar.gz), or another table of `watchfire context`
    #[command(visible_alias = "geoip")]
    Context(SourceArgs),
}

#[derive(Args)]
pub struct SourceArgs {
    /// Name of the subscription and of its content: lowercase letters, digits, - and _
    name: String,
    /// HTTPS URL of the content
    #[arg(value_name = "URL|@FILE")]
    url: String,
    /// Time between downloads, from 5m to 30d [default: 1h for indicators, otherwise 1d]
    #[arg(long, value_name = "DURATION")]
    every: Option<String>,
    /// Send this header, such as 'Auth-Key: KEY'. Can be repeated
    #[arg(long, value_name = "HEADER|@FILE")]
    header: Vec<String>,
    /// Log on with basic authentication
    #[arg(long, value_name = "USER:PASSWORD|@FILE")]
    user: Option<String>,
    /// Allow a server on this machine or in a private network
    #[arg(long)]
    internal: bool,
    /// CA certificates in PEM to trust, in addition to the system's
    #[arg(long, value_name = "FILE")]
    authorities: Option<PathBuf>,
    /// Replace a subscription of this name that downloads from another host
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    incomplete: IncompleteArgs,
    #[command(flatten)]
    common: ClusterArgs,
}

#[derive(Args)]
pub struct NameArgs {
    /// Name of the subscription
    name: String,
    #[command(flatten)]
    common: ClusterArgs,
}

pub async fn run(command: &SubscriptionsCommand) -> Result<ExitCode> {
    match command {
        SubscriptionsCommand::Add(command) => return add(command).await,
        SubscriptionsCommand::List(common) => {
            let all = common.open()?.subscriptions().await?;
            emit(common.output, &json!({ "subscriptions": all }), || match &all[..] {
                [] => "no subscriptions; see `watchfire subscriptions add --help`".into(),
                all => all.iter().map(describe).collect::<Vec<_>>().join("\n"),
            })?;
        }
        SubscriptionsCommand::Refresh {
            subscription: NameArgs { name, common },
            force,
            incomplete,
        } => {
            let cluster = common.open()?;
            if *force {
                cluster.force_subscription_refresh(name).await?;
            } else {
                cluster.refresh_subscription(name).await?;
            }
            return report_refresh(&cluster, name, common, *incomplete).await;
        }
        SubscriptionsCommand::Remove(NameArgs { name, common }) => {
            common.open()?.remove_subscription(name).await?;
            emit(common.output, &json!({ "removed": name }), || {
                format!("removed subscription {name}; its content stays until you remove it too")
            })?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

async fn add(command: &AddCommand) -> Result<ExitCode> {
    let (AddCommand::Indicators { source, .. }
    | AddCommand::Rules { source, .. }
    | AddCommand::Pack { source, .. }
    | AddCommand::Context(source)) = command;
    let is_sigmahq = matches!(command, AddCommand::Rules { .. }) && source.url == SIGMAHQ;
    let url = if is_sigmahq { Secret::new(sigmahq_url()) } else { read_secret(&source.url)? };

    let kind = match command {
        AddCommand::Indicators { look_back, .. } => {
            ContentKind::Indicators { look_back_days: look_back.unwrap_or(DEFAULT_LOOK_BACK_DAYS) }
        }
        AddCommand::Rules { license, .. } => {
            let license = license.clone().or_else(|| is_sigmahq.then(|| SIGMAHQ_LICENSE.into()));
            let stated = || format!("as stated by {}", url_host(url.expose()));
            ContentKind::Rules { license: license.unwrap_or_else(stated) }
        }
        AddCommand::Pack { signer, .. } => ContentKind::Pack { signer: signer.to_string() },
        AddCommand::Context(_) => ContentKind::Context,
    };

    let cluster = source.common.open()?;
    let existing = cluster.subscriptions().await?.into_iter().find(|own| own.name == source.name);
    if let Some(other) = existing.as_ref().filter(|other| other.kind != kind.name()) {
        bail!("subscription {} is for {}; choose another name", other.name, other.kind);
    }
    let spec = source.spec(kind, url)?;
    if let Some(other) = existing.filter(|other| !source.replace && other.host != spec.host()) {
        let SubscriptionView { name, host, .. } = other;
        bail!("subscription {name} downloads from {host}; choose another name, or pass --replace");
    }

    cluster.put_subscription(&source.name, spec).await?;
    report_refresh(&cluster, &source.name, &source.common, source.incomplete).await
}

impl SourceArgs {
    fn spec(&self, kind: ContentKind, url: Secret) -> Result<SubscriptionSpec> {
        let mut headers: Vec<Secret> =
            self.header.iter().map(|header| read_secret(header)).collect::<Result<_>>()?;
        if let Some(user) = &self.user {
            let encoded = STANDARD.encode(read_secret(user)?.expose());
            headers.push(Secret::new(format!("Authorization: Basic {encoded}")));
        }

        let interval_secs = match &self.every {
            Some(text) => parse_whole_secs(text).context("--every takes a duration such as 6h")?,
            None => kind.default_interval_secs(),
        };
        let files = TlsFiles { authorities: self.authorities.as_deref(), ..TlsFiles::default() };
        let tls = TlsOptions::from_files(files)?;
        Ok(SubscriptionSpec { kind, url, headers, interval_secs, internal: self.internal, tls })
    }
}

/// Waits for a refresh, and fails if it does.
async fn report_refresh(
    cluster: &ClusterClient,
    name: &str,
    common: &ClusterArgs,
    incomplete: IncompleteArgs,
) -> Result<ExitCode> {
    let view = with_spinner(cluster.wait_for_subscription(name)).await?;
    if view.is_pending {
        emit(common.output, &json!(view), || describe(&view))?;
        return Ok(incomplete.exit_code(false));
    }
    if let (Some(_), Some(warning)) = (&view.problem, view.warnings().next()) {
        bail!("subscription {name} is saved and will be tried again, but it failed: {warning}");
    }
    print_adoption(cluster).await?;
    emit(common.output, &json!(view), || describe(&view))?;
    Ok(ExitCode::SUCCESS)
}

fn describe(view: &SubscriptionView) -> String {
    let mut lines = vec![format!("{}  {} from {}", view.name, view.kind, view.host)];
    if let (Some(content), Some(time)) = (&view.content, &view.refreshed) {
        lines.push(format!("{content}; downloaded at {time}"));
    }
    lines.extend(view.next_refresh.iter().map(|time| format!("next download at {time}")));
    lines.extend(view.is_pending.then(|| "downloading now".to_owned()));
    lines.extend(view.look_back.iter().map(|result| format!("new indicators: {result}")));
    lines.extend(view.warnings().map(|warning| format!("warning: {warning}")));
    lines.join("\n  ")
}
