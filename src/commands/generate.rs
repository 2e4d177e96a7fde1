//! `watchfire generate`: writes reproducible synthetic logs with labelled attack campaigns.

use crate::options::{TimeUnit, parse_time};
use crate::output_file::{Kind, OutputFile};
use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use domain::Timestamp;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};
use traffic::services::{self, ServiceTraffic};
use traffic::writers::{Format, Labelling, Writer, labels};
use traffic::{Campaign, Label, Scenario, Traffic};

/// A Monday morning, so that the traffic includes office hours.
const DEFAULT_START: &str = "2026-01-05T08:00:00Z";

/// The format name that stands for all cloud, identity and web logs.
const ALL_SERVICES: &str = "services";

const AFTER_HELP: &str = "\
Examples:
  watchfire generate --out sample --campaign scan --campaign beacon
  watchfire generate --out night --duration 4h --labelled --format zeek-json \\
      --campaign dns-tunnel --campaign 'beacon:period=30s,jitter=0.2,start=2h'
  watchfire generate --out cloud --users 100 --duration 48h --format services
  watchfire detect sample";

#[derive(Args)]
#[command(after_help = AFTER_HELP)]
pub struct Arguments {
    /// Output directory, created if it does not exist
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// Random seed: the same seed gives identical output
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Time that the logs span
    #[arg(long = "duration", value_name = "DURATION")]
    #[arg(default_value = "10h", value_parser = TimeUnit::HOURS.fractional())]
    hours: f64,
    /// Start of the logs: a date, a time, an age such as 10h, or a Unix time in seconds
    #[arg(long, value_name = "TIME", default_value = DEFAULT_START)]
    start: String,
    /// Hosts in the simulated organisation
    #[arg(long, default_value_t = 60)]
    hosts: usize,
    /// User accounts in the simulated organisation
    #[arg(long, default_value_t = 40)]
    users: usize,
    /// Mean benign flows per second during working hours
    #[arg(long)]
    rate: Option<f64>,
    /// Attack campaign to add: scan, brute-force, beacon, dns-tunnel, exfiltration,
    /// lateral-movement, insider, or (in host logs) intrusion and web-shell. Accepts settings, as
    /// in `beacon:period=30s,jitter=0.2,start=2h`
    #[arg(long, value_name = "KIND[:SETTINGS]")]
    campaign: Vec<String>,
    /// Formats to write: zeek-tsv, zeek-json, eve, auth, auth-5424, csv; the host logs windows,
    /// evtx and auditd; and, without attacks, cloudtrail, gcp, kubernetes, github, entra-signin,
    /// entra-audit, m365, okta, workspace and nginx, or services for all ten
    #[arg(long, value_name = "FORMAT", default_values = ["zeek-tsv", "auth"])]
    format: Vec<String>,
    /// Add ground-truth columns to the formats that support them
    #[arg(long)]
    labelled: bool,
    /// Add benign traffic of an authorised vulnerability scanner
    #[arg(long)]
    scanner: bool,
    /// Give the organisation the public network 240.20.0.0/16 instead of 10.20.0.0/16
    #[arg(long)]
    public_addresses: bool,
}

impl Arguments {
    /// Returns the arguments for a sample day with three kinds of attack, written to `out`.
    pub fn sample_day(out: PathBuf) -> Self {
        Self {
            out,
            seed: 1,
            hours: 10.0,
            start: DEFAULT_START.to_owned(),
            hosts: 60,
            users: 40,
            rate: None,
            campaign: ["scan", "beacon", "brute-force"].map(String::from).to_vec(),
            format: ["zeek-tsv", "auth"].map(String::from).to_vec(),
            labelled: false,
            scanner: false,
            public_addresses: false,
        }
    }
}

pub fn run(arguments: &Arguments) -> Result<()> {
    let dir = &arguments.out;
    let (lines, campaigns) = write(arguments)?;
    let labels_path = labels_path(dir);
    println!("{lines} records in {}, campaigns in {}", dir.display(), labels_path.display());
    for campaign in &campaigns {
        println!("  {campaign}");
    }
    println!("next: watchfire detect {}", dir.display());
    Ok(())
}

fn build_scenario(arguments: &Arguments) -> Result<Scenario> {
    let start = match arguments.start.parse::<i64>() {
        Ok(unix_secs) => Timestamp::from_micros(unix_secs.saturating_mul(1_000_000)),
        Err(_) => parse_time(&arguments.start, admin::now()).context("--start")?,
    };
    let mut scenario = Scenario {
        seed: arguments.seed,
        start,
        duration: arguments.hours * 3_600.0,
        hosts: arguments.hosts,
        users: arguments.users,
        scanner: arguments.scanner,
        public_addresses: arguments.public_addresses,
        ..Scenario::default()
    };

    if let Some(rate) = arguments.rate {
        scenario.rate = rate;
    }
    for text in &arguments.campaign {
        let campaign: Campaign = text.parse().with_context(|| format!("campaign `{text}`"))?;
        scenario.campaigns.push(campaign);
    }
    Ok(scenario)
}

/// Writes the logs. Returns the number of records and a description of each attack campaign.
pub fn write(arguments: &Arguments) -> Result<(u64, Vec<String>)> {
    let mut scenario = build_scenario(arguments)?;
    let (formats, service_logs) = parse_formats(&arguments.format)?;
    ensure!(
        scenario.campaigns.is_empty() || !formats.is_empty(),
        "campaigns do not appear in cloud, identity and web logs; add a format such as zeek-tsv"
    );
    scenario.host_logs = formats.iter().any(|format| format.is_host_log());
    scenario.validate()?;

    let dir = &arguments.out;
    fs::create_dir_all(dir).with_context(|| dir.display().to_string())?;
    let labels_file = OutputFile::new(&labels_path(dir), Kind::Labels, [])?;
    ensure_only_generated_logs(dir)?;
    // Until the logs are complete, empty labels mark them as generated.
    labels_file.write("")?;

    let mut lines = 0;
    let mut campaigns = Vec::new();
    if !formats.is_empty() {
        (lines, campaigns) = write_traffic(arguments, &scenario, &formats)?;
    }
    if !service_logs.is_empty() {
        lines += write_services(dir, &scenario, &service_logs)?;
    }
    labels_file.write_with(|out| Ok(labels::write(out, &campaigns)?))?;

    let describe = |label: &Label| {
        let actors: Vec<String> = label.actors.iter().map(ToString::to_string).collect();
        format!("{}: {} records by {}", label.kind.name(), label.records, actors.join(", "))
    };
    Ok((lines, campaigns.iter().map(describe).collect()))
}

/// Fails if `dir` has a real log under a name that a generated one may get.
///
/// Their content does not tell them apart. The labels do, because a run writes them last.
fn ensure_only_generated_logs(dir: &Path) -> Result<()> {
    let labels = fs::metadata(labels_path(dir)).ok();
    let is_generated = |log: &fs::Metadata| match &labels {
        Some(labels) => labels.len() == 0 || log.modified().ok() <= labels.modified().ok(),
        None => false,
    };

    let streams = Format::ALL.iter().flat_map(|(_, format)| format.streams(Labelling::Unlabelled));
    let services = services::LOGS.iter().map(|(_, file)| (*file).to_owned());
    for name in streams.map(|(name, _)| name).chain(services) {
        let path = dir.join(name);
        let Ok(log) = fs::symlink_metadata(&path) else { continue };
        ensure!(
            log.is_file() && is_generated(&log),
            "{} is not from an earlier run of `generate`, or has changed since; choose another \
             directory, or remove the file",
            path.display()
        );
    }
    Ok(())
}

/// Creates a log as a new file, so that hard links to an earlier one keep their content.
fn create_log(path: &Path) -> Result<BufWriter<File>> {
    let name = || path.display().to_string();
    if path.exists() {
        fs::remove_file(path).with_context(name)?;
    }
    Ok(BufWriter::new(File::create_new(path).with_context(name)?))
}

/// Writes the network, logon and host logs. Returns the number of records and the campaigns.
fn write_traffic(
    arguments: &Arguments,
    scenario: &Scenario,
    formats: &[Format],
) -> Result<(u64, Vec<Label>)> {
    let mut traffic = Traffic::new(scenario)?;
    let dir = &arguments.out;
    let mut streams: Vec<(BufWriter<File>, Box<dyn Writer>)> = Vec::new();
    for format in formats {
        let labelling =
            if arguments.labelled { Labelling::Labelled } else { Labelling::Unlabelled };
        for (file, mut writer) in format.streams(labelling) {
            let mut file = create_log(&dir.join(file))?;
            writer.begin(&mut file, scenario.start)?;
            streams.push((file, writer));
        }
    }

    let mut lines = 0;
    while let Some(record) = traffic.next() {
        for (file, writer) in &mut streams {
            lines += writer.write(file, &record, traffic.labels())?;
        }
    }

    for (file, writer) in &mut streams {
        writer.end(file, scenario.end())?;
        file.flush()?;
    }
    Ok((lines, traffic.labels().to_vec()))
}

/// Writes the cloud, identity and web logs. Returns the number of records.
fn write_services(dir: &Path, scenario: &Scenario, logs: &ServiceLogs) -> Result<u64> {
    let mut files = BTreeMap::new();
    for (log, file) in logs {
        files.insert(*log, create_log(&dir.join(file))?);
    }

    let mut lines = 0;
    for record in ServiceTraffic::new(scenario)? {
        if let Some(file) = files.get_mut(record.log) {
            writeln!(file, "{}", record.line)?;
            lines += 1;
        }
    }

    for file in files.values_mut() {
        file.flush()?;
    }
    Ok(lines)
}

/// The file names of cloud, identity and web logs, by format name.
type ServiceLogs = BTreeMap<&'static str, &'static str>;

fn parse_formats(names: &[String]) -> Result<(Vec<Format>, ServiceLogs)> {
    let mut formats = Vec::new();
    let mut logs = ServiceLogs::new();
    for name in names {
        if let Some(format) = Format::parse(name) {
            formats.push(format);
        } else if let Some((log, file)) = services::LOGS.into_iter().find(|(log, _)| log == name) {
            logs.insert(log, file);
        } else if name == ALL_SERVICES {
            logs.extend(services::LOGS);
        } else {
            let known = Format::ALL.map(|(name, _)| name).join(", ");
            let more = services::LOGS.map(|(name, _)| name).join(", ");
            bail!("unknown format `{name}`; expected one of {known}, {more}, {ALL_SERVICES}");
        }
    }
    Ok((formats, logs))
}

/// Returns the path of the ground-truth file. It is outside `dir`, so that running `detect` on the
/// directory does not read the labels.
fn labels_path(dir: &Path) -> PathBuf {
    dir.with_extension("labels.csv")
}
