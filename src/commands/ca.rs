//! `watchfire ca`: manages a cluster's private certificate authority (CA), which is stored in a
//! directory.
//!
//! The directory holds the trusted CA certificates in `ca.pem`, the current CA's private key in
//! `ca.key`, and the cluster's name in `cluster`. `ca.pem` has two certificates during a rotation.
//!
//! With `--plan`, nothing is written, and `local.report` prints the plan instead of the result.

use crate::options::TimeUnit;
use crate::prompt::LocalChangeArgs;
use anyhow::{Context, Result, bail};
use bootstrap::{Identity, Role, authority};
use clap::{Args, Subcommand};
use formatting::plural;
use host::clock::now;
use host::files::{read, write, write_private};
use node_config::adapters::cluster_files::write_key_pair;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::time::Duration;

mod invite;
mod serve;

const AFTER_HELP: &str = "\
Anyone with ca.key can add nodes: store the CA directory on one machine outside the cluster. Add
nodes with `ca invite`, or copy ca.pem and the node's certificate and key to each node.

Examples:
  watchfire ca init prod                         create ca/ca.pem and ca/ca.key
  watchfire ca issue eu-1 --region eu            create ca/eu-1.pem and ca/eu-1.key
  watchfire ca invite eu-4 --region eu           create a token for `watchfire join`
  watchfire ca issue me --operator               create an operator certificate
  watchfire ca serve                             renew node certificates
  watchfire ca rotate                            start replacing the authority";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum CaCommand {
    /// Create the certificate authority for a new cluster
    Init {
        /// Cluster name: lowercase letters, digits and hyphens
        cluster: String,
        #[command(flatten)]
        folder: CaDirArgs,
        #[command(flatten)]
        local: LocalChangeArgs,
    },
    /// Issue a certificate and key for a node or an operator
    Issue(IssueArgs),
    /// Invite a new node with a single-use token for `watchfire join`
    Invite(Box<invite::Arguments>),
    /// Serve certificate renewal requests from nodes until stopped
    Serve(serve::Arguments),
    /// Replace the certificate authority in two steps, without downtime
    #[command(after_help = ROTATE_HELP)]
    Rotate {
        /// Second step: trust only the new authority
        #[arg(long)]
        finish: bool,
        #[command(flatten)]
        folder: CaDirArgs,
        #[command(flatten)]
        local: LocalChangeArgs,
    },
}

const ROTATE_HELP: &str = "\
1. `watchfire ca rotate` writes a new ca.key and a ca.pem with both authorities. Copy ca.pem to all
   nodes and operators. Send the nodes SIGHUP, which reloads it without closing connections.
2. Issue a new certificate for each node and operator, copy it there and send the nodes SIGHUP.
3. `watchfire ca rotate --finish` leaves only the new authority in ca.pem. Copy it, send SIGHUP.";

const NO_AUTHORITY: &str = "no certificate authority found; create one with `watchfire ca init`";

#[derive(Args)]
pub struct CaDirArgs {
    /// Directory of the certificate authority
    #[arg(long = "folder", value_name = "DIR", default_value = "ca")]
    path: PathBuf,
}

#[derive(Args)]
pub struct IssueArgs {
    /// Name of the node or operator: lowercase letters, digits and hyphens
    name: String,
    /// Region of the node
    #[arg(long, required_unless_present = "operator", conflicts_with = "operator")]
    region: Option<String>,
    /// Issue an operator certificate instead of a node certificate
    #[arg(long)]
    operator: bool,
    /// The operator's role: viewer, auditor, analyst, responder, detection-engineer, ml-engineer,
    /// platform-operator, chaos-operator, shipper or admin
    #[arg(long, value_name = "ROLE", default_value_t = Role::Admin, requires = "operator")]
    role: Role,
    /// Restrict the operator to this tenant, to which all its logs then belong
    #[arg(long, value_name = "NAME", requires = "operator")]
    tenant: Option<String>,
    /// Lifetime of the certificate
    #[arg(long = "for", value_name = "DURATION")]
    #[arg(default_value = "90d", value_parser = TimeUnit::DAYS.whole::<u64>(1..=3650))]
    days: u64,
    #[command(flatten)]
    folder: CaDirArgs,
    #[command(flatten)]
    local: LocalChangeArgs,
}

pub fn run(command: &CaCommand) -> Result<()> {
    match command {
        CaCommand::Init { cluster, folder, local } => run_init(&folder.path, cluster, local),
        CaCommand::Issue(args) => run_issue(args),
        CaCommand::Invite(arguments) => crate::block_on(invite::run(arguments)),
        CaCommand::Serve(arguments) => crate::block_on(serve::run(arguments)),
        CaCommand::Rotate { finish: false, folder, local } => start_rotation(&folder.path, local),
        CaCommand::Rotate { finish: true, folder, local } => finish_rotation(&folder.path, local),
    }
}

fn display_path(dir: &Path, file: &str) -> String {
    dir.join(file).display().to_string()
}

fn run_init(dir: &Path, cluster: &str, local: &LocalChangeArgs) -> Result<()> {
    ensure_no_authority(dir)?;
    // Validate the name even with `--plan`.
    Identity::operator(cluster, "operator")?;
    if !local.plan {
        init(dir, cluster)?;
    }

    let certificate = display_path(dir, "ca.pem");
    let key = display_path(dir, "ca.key");
    let plan = format!("new certificate authority for {cluster}: {certificate} and {key}");
    local.report(&plan, json!({ "authorities": certificate, "key": key }), || {
        format!("{certificate}: CA certificate for all nodes\n{key}: private key; keep it secret")
    })
}

fn run_issue(args: &IssueArgs) -> Result<()> {
    let validity = Duration::from_secs(args.days * 24 * 3600);
    let dir = &args.folder.path;
    let region = args.region.as_deref();
    let (mut identity, key) = identity(dir, &args.name, region, args.role)?;
    if let Some(tenant) = &args.tenant {
        coordination::control_log::tenants::check_tenant_name(tenant)?;
        identity = identity.in_tenant(tenant)?;
    }
    if !args.local.plan {
        sign(dir, &args.name, &identity, &key, validity)?;
    }

    let path = |extension| display_path(dir, &format!("{}.{extension}", args.name));
    let certificate = path("pem");
    let key = path("key");
    let days = plural(args.days, "day", "days");
    let text = format!("{certificate}: {identity}, valid for {days}");
    let plan = format!("new certificate for {identity}, valid for {days}: {certificate}");
    let identity = identity.to_string();
    let value = json!({ "certificate": certificate, "key": key, "identity": identity });
    args.local.report(&plan, value, || text)
}

fn ensure_no_authority(dir: &Path) -> Result<()> {
    if dir.join("ca.key").exists() || dir.join("ca.pem").exists() {
        bail!("{} already has a certificate authority", dir.display());
    }
    Ok(())
}

/// Creates a cluster's CA in a directory that does not have one yet.
pub fn init(dir: &Path, cluster: &str) -> Result<()> {
    ensure_no_authority(dir)?;
    let certificate = dir.join("ca.pem");
    let key = dir.join("ca.key");
    let issued = authority::create(cluster, now())?;
    write_key_pair(&certificate, &key, &issued)?;
    Ok(write(&dir.join("cluster"), cluster.as_bytes())?)
}

/// Issues a certificate from the CA in `dir`: for a node if `region` is given, otherwise for an
/// operator.
pub fn issue(dir: &Path, name: &str, region: Option<&str>, validity: Duration) -> Result<()> {
    let (identity, key) = identity(dir, name, region, Role::Admin)?;
    sign(dir, name, &identity, &key, validity)
}

/// Returns the identity to certify for `name`, and the CA's private key.
fn identity(
    dir: &Path,
    name: &str,
    region: Option<&str>,
    role: Role,
) -> Result<(Identity, String)> {
    let cluster = read(&dir.join("cluster")).context(NO_AUTHORITY)?;
    let key = read(&dir.join("ca.key")).context(NO_AUTHORITY)?;
    if name == "ca" {
        bail!("the name \"ca\" is reserved for the authority's files");
    }

    let identity = match region {
        Some(region) => Identity::node(cluster.trim(), region, name)?,
        None => Identity::operator_as(cluster.trim(), name, role)?,
    };
    Ok((identity, key))
}

/// Certifies `subject` with the CA's private `key`, and writes `NAME.pem` and `NAME.key` to `dir`.
fn sign(dir: &Path, name: &str, subject: &Identity, key: &str, validity: Duration) -> Result<()> {
    let issued = authority::issue(key, subject, now(), validity)?;
    let path = |extension| dir.join(format!("{name}.{extension}"));
    Ok(write_key_pair(&path("pem"), &path("key"), &issued)?)
}

const PEM_END: &str = "-----END CERTIFICATE-----";

/// Removes the old authority from the trusted ones.
fn finish_rotation(dir: &Path, local: &LocalChangeArgs) -> Result<()> {
    let path = dir.join("ca.pem");
    let trusted = read(&path)?;
    let file = path.display().to_string();
    if trusted.matches(PEM_END).count() < 2 {
        bail!("{file} has one authority: no rotation is in progress");
    }

    // The newest certificate comes first.
    let end = trusted.find(PEM_END).map_or(0, |at| at + PEM_END.len());
    if !local.plan {
        write(&path, format!("{}\n", &trusted[..end]).as_bytes())?;
    }

    let plan = format!("remove the old authority from {file}, so that it is no longer trusted");
    let next = "copy it to all nodes and send them SIGHUP";
    local.report(&plan, json!({ "authorities": file, "next": next }), || {
        format!("{file} has only the new authority: {next}")
    })
}

/// Creates a new authority, and trusts it beside the old one.
fn start_rotation(dir: &Path, local: &LocalChangeArgs) -> Result<()> {
    let path = dir.join("ca.pem");
    let trusted = read(&path)?;
    let file = path.display().to_string();
    if trusted.matches(PEM_END).count() > 1 {
        bail!("a rotation is in progress: complete it with --finish first");
    }

    let cluster = read(&dir.join("cluster"))?;
    if !local.plan {
        let issued = authority::create(cluster.trim(), now())?;
        // Write the trust bundle first, so that the old key can still sign after a crash between
        // the two writes.
        write(&path, format!("{}{trusted}", issued.certificate).as_bytes())?;
        write_private(&dir.join("ca.key"), issued.key.as_bytes())?;
    }

    let plan = format!("add a new authority to {file}, keep the old one, and replace ca.key");
    local.report(&plan, json!({ "authorities": file, "next": ROTATE_HELP }), || {
        format!("{ROTATE_HELP}\nThe files of step 1 are written. Now copy {file}.")
    })
}
