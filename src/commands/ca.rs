//! `watchfire ca`: manages a cluster's private certificate authority (CA), which is stored in a
//! directory.

use crate::prompt::Local;
use admin::adapters::cluster_files::write_made;
use anyhow::{Context, Result, bail};
use clap::{Args, Subcommand};
use host::clock::now;
use host::files::{read, write};
use node::bootstrap::{Identity, Role, authority};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

mod invite;
mod serve;

const AFTER: &str = "\
Whoever has ca.key can add nodes to the cluster: keep this folder on one machine that is not a node.
Add nodes with `ca invite`, or copy ca.pem, the node's certificate and its key to each node.

Examples:
  watchfire ca init prod                         ca/ca.pem and ca/ca.key
  watchfire ca issue eu-1 --region eu            ca/eu-1.pem and ca/eu-1.key
  watchfire ca invite eu-4 --region eu           a token for `watchfire join`; no key travels
  watchfire ca issue me --operator               for `watchfire cluster`
  watchfire ca serve                             renew certificates of nodes
  watchfire ca rotate                            replace the authority: the first of two steps";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Ca {
    /// Create the certificate authority for a new cluster
    Init {
        /// Cluster name: lowercase letters, digits and hyphens
        cluster: String,
        #[command(flatten)]
        folder: Folder,
        #[command(flatten)]
        local: Local,
    },
    /// Issue a certificate and key for a node or an operator
    Issue(Issue),
    /// Invite a new node with a single-use token for `watchfire join`
    Invite(Box<invite::Arguments>),
    /// Serve certificate renewal requests from nodes until stopped
    Serve(serve::Arguments),
    /// Replace the certificate authority in two steps, without downtime
    #[command(after_help = ROTATE)]
    Rotate {
        /// Second step: trust only the new authority
        #[arg(long)]
        finish: bool,
        #[command(flatten)]
        folder: Folder,
        #[command(flatten)]
        local: Local,
    },
}

const ROTATE: &str = "\
1. `watchfire ca rotate` makes a new ca.key, and a ca.pem with both authorities. Copy ca.pem to all
   nodes and send each SIGHUP: it reloads its certificates and keeps its connections.
2. Issue a new certificate for each node, copy it there and send SIGHUP.
3. `watchfire ca rotate --finish` leaves only the new authority in ca.pem. Copy it, send SIGHUP.";

/// Hint for errors about missing CA files.
const NO_AUTHORITY: &str =
    "not the folder of a certificate authority? `watchfire ca init` creates one";

#[derive(Args)]
pub struct Folder {
    /// Directory of the certificate authority
    #[arg(long = "folder", value_name = "DIR", default_value = "ca")]
    path: PathBuf,
}

#[derive(Args)]
pub struct Issue {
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
    /// Days until the certificate expires
    #[arg(long, value_name = "DAYS", default_value_t = 90)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=3650))]
    days: u64,
    #[command(flatten)]
    folder: Folder,
    #[command(flatten)]
    local: Local,
}

pub fn run(what: &Ca) -> Result<ExitCode> {
    match what {
        Ca::Init { cluster, folder, local } => run_init(&folder.path, cluster, local)?,
        Ca::Issue(it) => run_issue(it)?,
        Ca::Invite(arguments) => return invite::run(arguments),
        Ca::Serve(arguments) => return serve::run(arguments),
        Ca::Rotate { finish, folder, local } => rotate(&folder.path, *finish, local)?,
    }
    Ok(ExitCode::SUCCESS)
}

fn shown(folder: &Path, file: &str) -> String {
    folder.join(file).display().to_string()
}

fn run_init(folder: &Path, cluster: &str, local: &Local) -> Result<()> {
    free(folder)?;
    // Validate the name even with `--plan`.
    Identity::operator(cluster, "operator")?;
    if !local.plan {
        init(folder, cluster)?;
    }
    let (certificate, key) = (shown(folder, "ca.pem"), shown(folder, "ca.key"));
    let plan = format!("new certificate authority for {cluster}: {certificate} and {key}");
    local.say(&plan, json!({ "authorities": certificate, "key": key }), || {
        format!("{certificate}: the certificate that all nodes trust\n{key}: keep this key secret")
    })
}

fn run_issue(it: &Issue) -> Result<()> {
    let life = Duration::from_secs(it.days * 24 * 3600);
    let (folder, region) = (&it.folder.path, it.region.as_deref());
    let (identity, key) = identity(folder, &it.name, region, it.role)?;
    if !it.local.plan {
        sign(folder, &it.name, &identity, &key, life)?;
    }
    let path = |extension| shown(folder, &format!("{}.{extension}", it.name));
    let (certificate, key) = (path("pem"), path("key"));
    let said = format!("{certificate}: {identity}, valid for {} days", it.days);
    let plan = format!("new certificate for {identity}, valid for {} days: {certificate}", it.days);
    let identity = identity.to_string();
    let value = json!({ "certificate": certificate, "key": key, "identity": identity });
    it.local.say(&plan, value, || said)
}

/// Fails if `dir` already contains a CA.
fn free(folder: &Path) -> Result<()> {
    if folder.join("ca.key").exists() || folder.join("ca.pem").exists() {
        bail!("{} already has a certificate authority", folder.display());
    }
    Ok(())
}

/// Creates a cluster's CA in a directory that does not have one yet.
pub fn init(folder: &Path, cluster: &str) -> Result<()> {
    free(folder)?;
    let (certificate, key) = (folder.join("ca.pem"), folder.join("ca.key"));
    let made = authority::found(cluster, now())?;
    write_made(&certificate, &key, &made)?;
    Ok(write(&folder.join("cluster"), cluster.as_bytes(), false)?)
}

/// Issues a certificate from the CA in `dir`: for a node if `region` is given, otherwise for an
/// operator.
pub fn issue(folder: &Path, name: &str, region: Option<&str>, life: Duration) -> Result<Identity> {
    let (identity, key) = identity(folder, name, region, Role::Admin)?;
    sign(folder, name, &identity, &key, life)?;
    Ok(identity)
}

/// Returns the identity to certify for `name`, and the CA's private key.
fn identity(
    folder: &Path,
    name: &str,
    region: Option<&str>,
    role: Role,
) -> Result<(Identity, String)> {
    let cluster = read(&folder.join("cluster")).context(NO_AUTHORITY)?;
    let key = read(&folder.join("ca.key")).context(NO_AUTHORITY)?;
    if name == "ca" {
        bail!("the name \"ca\" is reserved for the authority's files");
    }
    let identity = match region {
        Some(region) => Identity::node(cluster.trim(), region, name)?,
        None => Identity::operator_as(cluster.trim(), name, role)?,
    };
    Ok((identity, key))
}

fn sign(folder: &Path, name: &str, to: &Identity, key: &str, life: Duration) -> Result<()> {
    let made = authority::issue(key, to, now(), life)?;
    let path = |extension| folder.join(format!("{name}.{extension}"));
    Ok(write_made(&path("pem"), &path("key"), &made)?)
}

/// The end marker of a PEM certificate.
const END: &str = "-----END CERTIFICATE-----";

fn rotate(folder: &Path, finish: bool, local: &Local) -> Result<()> {
    let path = folder.join("ca.pem");
    let believed = read(&path)?;
    let count = believed.matches(END).count();
    let file = path.display().to_string();
    if finish {
        if count < 2 {
            bail!("{file} has one authority: no rotation is in progress");
        }
        // The newest certificate comes first.
        let end = believed.find(END).map_or(0, |at| at + END.len());
        if !local.plan {
            write(&path, format!("{}\n", &believed[..end]).as_bytes(), false)?;
        }
        let plan = format!("{file} has only the new authority; the old one is no longer trusted");
        let next = "copy it to all nodes and send them SIGHUP";
        return local.say(&plan, json!({ "authorities": file, "next": next }), || {
            format!("{file} has only the new authority: {next}")
        });
    }
    if count > 1 {
        bail!("a rotation is in progress: complete it with --finish first");
    }
    let cluster = read(&folder.join("cluster"))?;
    if !local.plan {
        let made = authority::found(cluster.trim(), now())?;
        // Write the trust bundle first, so that the old key can still sign after a crash between
        // the two writes.
        write(&path, format!("{}{believed}", made.certificate).as_bytes(), false)?;
        write(&folder.join("ca.key"), made.key.as_bytes(), true)?;
    }
    let plan =
        format!("{file} has the new authority beside the old one, and ca.key is the new key");
    local.say(&plan, json!({ "authorities": file, "next": ROTATE }), || {
        format!("{ROTATE}\nStep 1 is done in {}.", folder.display())
    })
}
