//! `watchfire notify`: manages notification channels.

use crate::prompt::{Common, say};
use anyhow::{Context, Result};
use clap::{Args, Subcommand, ValueEnum};
use host::entropy::random_bytes;
use notify::config::{Secret, Wanted};
use notify::elastic::Elastic;
use notify::file::Lines;
use notify::filter::{Filter, Hours};
use notify::format::Format;
use notify::jira::Jira;
use notify::mail::Mail;
use notify::message::{Noted, Outcome, View};
use notify::pagerduty::PagerDuty;
use notify::slack::Slack;
use notify::splunk::Splunk;
use notify::syslog::Syslog;
use notify::targets::Target;
use notify::teams::Teams;
use notify::webhook::{self, Webhook};
use pipeline::findings::view::level;
use serde_json::json;
use std::fmt::Write as _;
use std::process::ExitCode;
use text::visible;
use threat::{Severity, Text, ThreatClass};

const AFTER: &str = "\
All nodes of the cluster know the targets; one of them sends to each. A target that is away gets
what it has missed. What begins with @ is read from a file; what is secret is never shown again.

Examples:
  watchfire notify add soc slack @slack-url.txt --severity high
  watchfire notify add night pagerduty @key.txt --hours \"Mon-Sun 18:00-08:00 +01:00\"
  watchfire notify add team mail soc@example.com --from w@example.com --server smtp.example.com:465
  watchfire notify add siem syslog siem.example.com:6514 --format cef
  watchfire notify add soar webhook https://soar.example.com/findings
  watchfire notify test soar                  does a message arrive?
  watchfire notify list                       how it is with each target
  watchfire notify log                        what was sent, and why not
  watchfire notify remove soar";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Notify {
    /// Add or update a notification channel
    Add(Box<Add>),
    /// List channels and their delivery status
    List(Common),
    /// Send a test message to a channel
    Test(Named),
    /// Remove a channel
    Remove(Named),
    /// Show recent deliveries and the reasons for failures
    Log(Log),
}

#[derive(Args)]
pub struct Named {
    /// Channel name
    name: String,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
pub struct Log {
    /// Show only this channel
    name: Option<String>,
    #[command(flatten)]
    common: Common,
}

#[derive(Args)]
#[command(after_help = AFTER)]
pub struct Add {
    /// Channel name: lowercase letters, digits, - and _
    name: String,
    #[command(subcommand)]
    kind: Kind,
    /// Minimum severity: low, medium, high or critical [default: medium for channels that notify
    /// people, otherwise all]
    #[arg(long, value_name = "LEVEL", global = true, value_parser = severity)]
    severity: Option<Severity>,
    /// Only findings of this class, such as `scan` or `brute_force`; repeatable [default: all]
    #[arg(long = "class", value_name = "CLASS", global = true, value_parser = class)]
    classes: Vec<ThreatClass>,
    /// Only findings about this host, account or network; names may use a wildcard, as in
    /// `*.corp.example` (repeatable)
    #[arg(long, value_name = "NAME", global = true)]
    about: Vec<Text>,
    /// Delivery hours, such as "Mon-Fri 08:00-18:00 +01:00"; findings outside them are held until
    /// then
    #[arg(long, value_name = "HOURS", global = true)]
    hours: Option<Hours>,
    /// Allow a destination on this machine or in a private network
    #[arg(long, global = true)]
    internal: bool,
    /// Allow an unencrypted connection to another machine, which can be read in transit
    #[arg(long, global = true)]
    plain: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Subcommand)]
pub enum Kind {
    /// A Slack channel, through an incoming webhook
    Slack {
        /// Webhook URL, or @FILE
        url: String,
    },
    /// A Microsoft Teams channel, through a webhook workflow
    Teams {
        /// Workflow URL, or @FILE
        url: String,
    },
    /// A PagerDuty service: one alert per attack, resolved when the attack is closed
    Pagerduty {
        /// Integration key of the service, or @FILE
        key: String,
        /// Events API endpoint [default: https://events.pagerduty.com/v2/enqueue]
        #[arg(long)]
        url: Option<String>,
    },
    /// A Jira Cloud project: one issue per attack
    Jira {
        /// Site URL, such as https://example.atlassian.net
        url: String,
        /// Project key
        #[arg(long)]
        project: String,
        /// Email address of the account
        #[arg(long)]
        user: String,
        /// API token of the account, or @FILE
        #[arg(long)]
        token: String,
        /// Issue type [default: Task]
        #[arg(long)]
        issue: Option<String>,
    },
    /// Email recipients
    Mail {
        /// Recipient addresses
        #[arg(required = true)]
        to: Vec<String>,
        /// SMTP server: HOST:465, or HOST:587 for STARTTLS
        #[arg(long, value_name = "HOST:PORT")]
        server: String,
        /// Sender address
        #[arg(long)]
        from: String,
        /// SMTP user name
        #[arg(long, requires = "password")]
        user: Option<String>,
        /// SMTP password, or @FILE
        #[arg(long)]
        password: Option<String>,
        /// Connect over plain TCP, without TLS
        #[arg(long)]
        tcp: bool,
    },
    /// A SIEM, through syslog over TLS
    Syslog {
        /// Server, usually HOST:6514
        #[arg(value_name = "HOST:PORT")]
        server: String,
        /// Format of the findings
        #[arg(long, value_enum, default_value_t = Form::Cef)]
        format: Form,
        /// Connect over plain TCP, without TLS
        #[arg(long)]
        tcp: bool,
    },
    /// Splunk, through its HTTP Event Collector
    Splunk {
        /// Collector URL, such as https://splunk.example.com:8088
        url: String,
        /// Collector token, or @FILE
        #[arg(long)]
        token: String,
        /// Index [default: the token's default index]
        #[arg(long)]
        index: Option<String>,
    },
    /// Elasticsearch, as ECS documents
    Elastic {
        /// Elasticsearch URL, such as https://elastic.example.com:9200
        url: String,
        /// API key, NAME:PASSWORD, or @FILE
        #[arg(long)]
        key: String,
        /// Index or data stream
        #[arg(long, default_value = "logs-watchfire.finding-default")]
        index: String,
    },
    /// A file in the sending node's data directory: notify/NAME.findings
    File {
        /// Format of the findings
        #[arg(long, value_enum, default_value_t = Form::Ocsf)]
        format: Form,
    },
    /// An HTTP endpoint, with requests signed according to Standard Webhooks 1.0
    Webhook {
        /// Webhook URL, or @FILE
        url: String,
        /// Signing secret (whsec_…), or @FILE [default: generate one and print it]
        #[arg(long)]
        secret: Option<String>,
    },
}

/// The output format of findings.
#[derive(Clone, Copy, ValueEnum)]
pub enum Form {
    /// Common Event Format
    Cef,
    /// QRadar's Log Event Extended Format
    Leef,
    /// OCSF as JSON
    Ocsf,
    /// Elastic Common Schema as JSON
    Ecs,
}

impl From<Form> for Format {
    fn from(form: Form) -> Self {
        match form {
            Form::Cef => Self::Cef,
            Form::Leef => Self::Leef,
            Form::Ocsf => Self::Ocsf,
            Form::Ecs => Self::Ecs,
        }
    }
}

fn severity(text: &str) -> Result<Severity, String> {
    let all = || Severity::ALL.map(|level| level.name().to_lowercase()).join(", ");
    Severity::parse(text).ok_or_else(|| format!("one of {}", all()))
}

fn class(text: &str) -> Result<ThreatClass, String> {
    let all = || ThreatClass::ALL.map(ThreatClass::name).join(", ");
    let named = ThreatClass::ALL.into_iter().find(|class| class.name() == text);
    named.ok_or_else(|| format!("one of {}", all()))
}

/// Returns `text` as a secret, or the contents of the file if `text` is `@FILE`.
fn secret(text: &str) -> Result<Secret> {
    let text = match text.strip_prefix('@') {
        Some(file) => std::fs::read_to_string(file).with_context(|| file.to_owned())?,
        None => text.to_owned(),
    };
    Ok(Secret::new(text.trim().to_owned()))
}

pub fn run(what: &Notify) -> Result<ExitCode> {
    crate::runtime()?.block_on(async {
        match what {
            Notify::Add(it) => add(it).await?,
            Notify::List(common) => list(common).await?,
            Notify::Log(it) => log(it).await?,
            Notify::Test(it) => {
                it.common.open()?.test_target(&it.name).await?;
                let words = || format!("{} took a test message", it.name);
                say(it.common.output, &json!({ "tested": it.name }), words)?;
            }
            Notify::Remove(it) => {
                it.common.open()?.remove_target(&it.name).await?;
                let words = || format!("{} is told of nothing any more", it.name);
                say(it.common.output, &json!({ "removed": it.name }), words)?;
            }
        }
        Ok(ExitCode::SUCCESS)
    })
}

/// Builds the channel configuration. Also returns the signing secret if one was generated.
fn target(kind: &Kind) -> Result<(Target, Option<String>)> {
    let target = match kind {
        Kind::Webhook { url, secret: given } => {
            let made = given.is_none().then(|| webhook::secret(&random_bytes()));
            let key = given.as_deref().map(secret).transpose()?;
            let key = key.unwrap_or_else(|| Secret::new(made.clone().unwrap_or_default()));
            return Ok((Target::Webhook(Webhook::new(secret(url)?, key)), made));
        }
        Kind::Slack { url } => Target::Slack(Slack::new(secret(url)?)),
        Kind::Teams { url } => Target::Teams(Teams::new(secret(url)?)),
        Kind::Pagerduty { key, url } => {
            Target::PagerDuty(PagerDuty::new(secret(key)?, url.clone()))
        }
        Kind::Jira { url, project, user, token, issue } => {
            let account = (user.clone(), secret(token)?);
            Target::Jira(Jira::new(url.clone(), project.clone(), account, issue.clone()))
        }
        Kind::Mail { to, server, from, user, password, tcp } => {
            let mail = Mail::new(to.clone(), from.clone(), server.clone(), *tcp);
            Target::Mail(match (user, password) {
                (Some(user), Some(password)) => mail.with(user.clone(), secret(password)?),
                _ => mail,
            })
        }
        Kind::Syslog { server, format, tcp } => {
            Target::Syslog(Syslog::new(server.clone(), (*format).into(), *tcp))
        }
        Kind::Splunk { url, token, index } => {
            Target::Splunk(Splunk::new(url.clone(), secret(token)?, index.clone()))
        }
        Kind::Elastic { url, key, index } => {
            Target::Elastic(Elastic::new(url.clone(), index.clone(), secret(key)?))
        }
        Kind::File { format } => Target::File(Lines::new((*format).into())),
    };
    Ok((target, None))
}

async fn add(it: &Add) -> Result<()> {
    let (target, made) = target(&it.kind)?;
    let filter = Filter {
        severity: it.severity,
        classes: it.classes.iter().copied().collect(),
        about: it.about.clone(),
        hours: it.hours,
    };
    let wanted = Wanted { target, filter, internal: it.internal, plain: it.plain };
    it.common.open()?.add_target(&it.name, wanted, "").await?;
    let name = &it.name;
    say(it.common.output, &json!({ "added": name, "secret": made }), || {
        let made = made.as_ref().map(|made| {
            format!("{made}\nis shown this once: the target checks signatures with it\n")
        });
        let made = made.unwrap_or_default();
        format!("{made}{name} is told of findings from now on; try: watchfire notify test {name}")
    })
}

async fn list(common: &Common) -> Result<()> {
    let (all, missing) = common.open()?.targets().await?;
    tell(&missing);
    say(common.output, &json!({ "targets": all, "missing": missing }), || {
        if all.is_empty() {
            return "nobody is told of findings; `watchfire notify add --help` shows how".into();
        }
        all.iter().map(line).collect::<String>().trim_end().to_owned()
    })
}

fn tell(missing: &std::collections::BTreeMap<String, String>) {
    for (node, why) in missing {
        eprintln!("watchfire: {node} does not answer: {}", visible(why));
    }
}

/// Describes a channel in two or three lines.
fn line(view: &View) -> String {
    let (name, kind, place) = (&view.name, &view.kind, visible(&view.place));
    let mut text = format!("{name:16} {kind} at {place}, from {} on", {
        view.filter.severity.map_or_else(|| "any severity".into(), level)
    });
    if let Some(hours) = view.filter.hours {
        _ = write!(text, ", {hours}");
    }
    text.push('\n');
    let Some(status) = &view.status else { return text + "  no node sends to it now\n" };
    let last =
        status.last.as_deref().map_or("nothing sent yet".into(), |at| format!("last at {at}"));
    _ = write!(text, "  {last}, by {}", status.node);
    if status.waiting > 0 {
        _ = write!(text, "; {} wait", status.waiting);
    }
    text.push('\n');
    if let Some(problem) = &status.problem {
        _ = writeln!(text, "  {}", visible(problem));
    }
    text
}

async fn log(it: &Log) -> Result<()> {
    let (mut all, missing) = it.common.open()?.messages().await?;
    all.retain(|one| it.name.as_ref().is_none_or(|name| *name == one.target));
    tell(&missing);
    say(it.common.output, &json!({ "messages": all, "missing": missing }), || {
        let line = |one: &Noted| {
            let outcome = match one.outcome {
                Outcome::Sent => "sent",
                Outcome::Refused => "REFUSED",
                Outcome::Failed => "failed",
            };
            let why = one.why.as_ref().map(|why| format!(" ({})", visible(why)));
            let (target, what) = (&one.target, visible(&one.what));
            format!("{}  {target:12} {outcome:7} {what}{}\n", one.at, why.unwrap_or_default())
        };
        match all.is_empty() {
            true => "nothing was sent yet".into(),
            false => all.iter().map(line).collect::<String>().trim_end().to_owned(),
        }
    })
}
