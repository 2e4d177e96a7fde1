//! `watchfire config`: checks, prints and creates node configurations.

mod check;

use crate::prompt::{Local, Output, Printed, print, print_json};
use admin::adapters::cluster_files::node_config;
use admin::config::{OperatorConfig, Template};
use anyhow::{Result, bail};
use clap::{Args, Subcommand, ValueEnum};
use host::files::write;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const AFTER: &str = "\
Examples:
  watchfire config template 3-region --out etc    three nodes in three regions, to be edited
  watchfire config check etc/eu-1.toml            what keeps the node from starting, and what to do
  watchfire config print etc/eu-1.toml            the effective configuration, with all defaults";

/// The operator name in the certificate of the cluster's creator.
const OPERATOR: &str = "me";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Config {
    /// Check a configuration, its certificates and its data directory
    #[command(after_help = CHECK)]
    Check(File),
    /// Print a configuration with all defaults filled in
    Print(File),
    /// Create editable configurations for a new cluster and its operator
    Template(New),
}

const CHECK: &str = "\
Run it on the node, as the user that runs the node: that one has to read the key and to write the
data folder.

Exit codes: 0 the node can start, 1 it cannot.";

#[derive(Args)]
pub struct New {
    /// Number of regions
    regions: Regions,
    /// Output directory
    #[arg(long, value_name = "DIR", default_value = ".")]
    out: PathBuf,
    /// Cluster name
    #[arg(long, default_value = "watchfire")]
    cluster: String,
    /// Data directory on each node, such as /var/lib/watchfire [default: the directory of its
    /// configuration]
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    #[command(flatten)]
    local: Local,
}

#[derive(Args)]
pub struct File {
    /// Configuration file
    file: PathBuf,
    #[command(flatten)]
    printed: Printed,
}

/// The region layout of a template.
#[derive(Clone, Copy, ValueEnum)]
pub enum Regions {
    /// Three nodes in one datacenter: survives the loss of a node
    #[value(name = "1-region")]
    One,
    /// One node in each of three datacenters: survives the loss of a region
    #[value(name = "3-region")]
    Three,
    /// One node in each of five datacenters: survives the loss of two regions
    #[value(name = "5-region")]
    Five,
}

impl Regions {
    /// Returns the region and name of each node. All nodes are voters.
    const fn nodes(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::One => &[("eu", "eu-1"), ("eu", "eu-2"), ("eu", "eu-3")],
            Self::Three => &[("eu", "eu-1"), ("us", "us-1"), ("ap", "ap-1")],
            Self::Five => {
                &[("eu", "eu-1"), ("us", "us-1"), ("ap", "ap-1"), ("sa", "sa-1"), ("af", "af-1")]
            }
        }
    }
}

pub fn run(what: &Config) -> Result<ExitCode> {
    match what {
        Config::Check(file) => return check::run(file),
        Config::Print(File { file, printed }) => {
            let config = node_config(file)?;
            if printed.output == Output::Json {
                print_json(&serde_json::to_value(&config)?)?;
                return Ok(ExitCode::SUCCESS);
            }
            let folder = file.parent().unwrap_or(Path::new("."));
            let template = Template {
                advertise: config.advertise,
                cluster: config.cluster,
                region: config.region,
                name: config.name,
                listen: config.listen,
                data: config.data.strip_prefix(folder).unwrap_or(&config.data).to_owned(),
                seeds: config.seeds,
                votes: config.votes,
                profile: config.profile,
                wan_ms: config.wan_ms,
            };
            print(&template.text())?;
        }
        Config::Template(new) => template(new)?,
    }
    Ok(ExitCode::SUCCESS)
}

fn template(new: &New) -> Result<()> {
    let nodes = new.regions.nodes();
    let address = |name: &str| format!("{name}.example.net:7800");
    let profile = if matches!(new.regions, Regions::One) { "lan" } else { "wan150" };
    let mut files = Vec::new();
    for (region, name) in nodes {
        let template = Template {
            cluster: new.cluster.clone(),
            region: (*region).into(),
            name: (*name).into(),
            listen: "0.0.0.0:7800".into(),
            advertise: Some(address(name)),
            data: new.data.clone().unwrap_or_default().join(name),
            seeds: nodes.iter().filter(|(_, n)| n != name).map(|(_, n)| address(n)).collect(),
            votes: true,
            profile: profile.into(),
            wan_ms: 0,
        };
        files.push((new.out.join(format!("{name}.toml")), template.text()));
    }
    let addresses: Vec<String> = nodes.iter().map(|(_, name)| address(name)).collect();
    files.push((new.out.join("operator.toml"), OperatorConfig::text(&addresses, OPERATOR)));
    if let Some((path, _)) = files.iter().find(|(path, _)| path.exists()) {
        bail!("{} already exists, and nothing was written", path.display());
    }
    for (path, text) in files.iter().filter(|_| !new.local.plan) {
        write(path, text.as_bytes(), false)?;
    }
    let files: Vec<String> = files.iter().map(|(path, _)| path.display().to_string()).collect();
    let plan = format!("written: {}", files.join(", "));
    new.local.say(&plan, json!({ "files": files }), || files.join("\n") + &next(new))
}

/// Returns the instructions for setting up the new cluster.
fn next(new: &New) -> String {
    let (cluster, folder, nodes) = (&new.cluster, new.out.display(), new.regions.nodes());
    let mut text = format!(
        "\nEdit the addresses. Then make the authority and the certificates:\n  \
         watchfire ca init {cluster} --folder {folder}\n"
    );
    for (region, name) in nodes {
        text += &format!("  watchfire ca issue {name} --region {region} --folder {folder}\n");
    }
    text += &format!(
        "  watchfire ca issue {OPERATOR} --operator --folder {folder}\n\
         Start each node where it is to run, with ca.pem and its own .toml, .pem and .key:\n"
    );
    for (at, (_, name)) in nodes.iter().enumerate() {
        let found = if at == 0 { " --found    # only at the very first start" } else { "" };
        let file = new.out.join(format!("{name}.toml"));
        text += &format!("  watchfire node --config {}{found}\n", file.display());
    }
    let operator = new.out.join("operator.toml");
    text + &format!(
        "See how they are:\n  watchfire cluster status --cluster {}",
        operator.display()
    )
}
