//! Chooses between a cluster and the local state, in the same way for every command.
//!
//! The local state is the directory in which `detect` stores its findings and models. The local
//! cluster is the one that `watchfire up` runs in `./watchfire-cluster`, or else the server that
//! `watchfire setup` has installed.

use crate::paths::state_file;
use admin::{Error, FindingSource};
use anyhow::{Context, Result, bail};
use clap::Args;
use pipeline::findings::parse_finding_id;
use std::path::{Path, PathBuf};

/// The operator configuration that `watchfire up` writes by default.
pub const LOCAL_CLUSTER: &str = "watchfire-cluster/operator.toml";

/// The directory of [`SERVER_CLUSTER`]. Every user can see it, but only root can enter it.
pub const ADMIN_DIR: &str = "/etc/watchfire-admin";

/// The operator configuration that `watchfire setup` writes.
pub const SERVER_CLUSTER: &str = "/etc/watchfire-admin/operator.toml";

/// Returns the operator configuration of the local cluster, which may not exist.
pub fn default_cluster() -> &'static str {
    let has_server = !platform::is_simulated() && Path::new(ADMIN_DIR).exists();
    if has_server && !Path::new(LOCAL_CLUSTER).exists() { SERVER_CLUSTER } else { LOCAL_CLUSTER }
}

/// Returns whether there is a local cluster, even one that is down or that needs `sudo`.
pub fn has_local_cluster() -> bool {
    default_cluster() == SERVER_CLUSTER || Path::new(LOCAL_CLUSTER).exists()
}

fn local_cluster_name() -> &'static str {
    match default_cluster() {
        SERVER_CLUSTER => "the service watchfire@server",
        _ => "./watchfire-cluster",
    }
}

/// Fails with advice if `config` is that of the installed server, and this user cannot read it.
pub fn check_access(config: &Path) -> Result<()> {
    if config == Path::new(SERVER_CLUSTER) && config.try_exists().is_err() {
        bail!("only root can use this machine's server: run the command with `sudo`");
    }
    Ok(())
}

/// The options of a command that works on either a cluster or the local state.
#[derive(Args, Clone)]
pub struct BackendArgs {
    /// Use the local state in this directory, or in $XDG_STATE_HOME/watchfire or
    /// ~/.local/state/watchfire if DIR is omitted
    #[arg(long, value_name = "DIR")]
    pub state: Option<Option<PathBuf>>,
    /// Use the cluster in this operator configuration [default: ./watchfire-cluster if it is
    /// exists, otherwise the local state]
    #[arg(long, value_name = "FILE", conflicts_with = "state")]
    pub cluster: Option<PathBuf>,
}

/// The data that a command reads or changes.
pub enum Backend {
    /// The cluster in this operator configuration.
    Cluster(PathBuf),
    /// A state directory, or the default one.
    Local(Option<PathBuf>),
}

impl BackendArgs {
    /// Returns the backend that the options name. Without any, returns the local cluster if a node
    /// responds, and otherwise the local state. A `finding` that the cluster lacks also selects the
    /// local state, so that the IDs printed by `detect` work next to a running cluster.
    pub async fn select(&self, finding: Option<&str>) -> Backend {
        self.try_select(finding).await.unwrap_or_else(|_| {
            eprintln!("watchfire: cannot reach {}; using `detect`'s state", local_cluster_name());
            Backend::Local(None)
        })
    }

    /// Like [`Self::select`], but fails if the local cluster is down or needs `sudo`. Changes use
    /// this, because the user would believe that the cluster had changed.
    pub async fn select_for_change(&self, finding: Option<&str>) -> Result<Backend> {
        if self.cluster.is_none() && self.state.is_none() {
            check_access(Path::new(default_cluster()))
                .context("pass --state to change the local state instead of the server")?;
        }
        self.try_select(finding).await
    }

    /// Like [`Self::select`], but fails if the local cluster is down. Queries of findings use this,
    /// so that an outage does not look like an absence of findings.
    pub async fn try_select(&self, finding: Option<&str>) -> Result<Backend> {
        let local = Path::new(default_cluster());
        match (&self.cluster, &self.state) {
            (Some(config), _) => return Ok(Backend::Cluster(config.clone())),
            (_, Some(dir)) => return Ok(Backend::Local(dir.clone())),
            // The local state has no tenants.
            _ if admin::selected_tenant().is_some() => {
                return Ok(Backend::Cluster(local.into()));
            }
            _ if !local.exists() => {
                if check_access(local).is_err() {
                    eprintln!("watchfire: the server needs `sudo`; using `detect`'s state");
                }
                return Ok(Backend::Local(None));
            }
            _ => {}
        }

        let name = local_cluster_name();
        let cluster = FindingSource::connect(local, None).await;
        let cluster =
            cluster.with_context(|| format!("cannot reach {name}; start it or use --state"))?;
        if let Some(Ok(id)) = finding.map(parse_finding_id)
            && state_file(None).exists()
            && let Err(Error::FindingNotFound { .. }) = cluster.get(&id).await
        {
            eprintln!("watchfire: no such finding in {name}; using `detect`'s state");
            return Ok(Backend::Local(None));
        }
        Ok(Backend::Cluster(local.into()))
    }
}

impl Backend {
    /// Opens the findings, on the cluster node named `node` or else on the first that responds.
    /// Fails if the local state does not exist.
    pub async fn findings(&self, node: Option<&str>) -> Result<FindingSource> {
        let path = match self {
            Self::Cluster(config) => return Ok(FindingSource::connect(config, node).await?),
            Self::Local(dir) => state_file(dir.clone()),
        };

        if !path.exists() {
            if matches!(self, Self::Local(None)) {
                check_access(Path::new(default_cluster()))?;
            }
            let path = path.display();
            bail!("no state at {path}: run `watchfire detect` first, or use --state or --cluster");
        }
        FindingSource::open_local(&path)
            .context("cannot open the findings; stop any `detect` that uses this state")
    }

    /// Reports where a change was applied. Uses standard error, so that JSON output stays valid.
    pub fn report_change(&self) {
        let (kind, path) = match self {
            Self::Cluster(config) => ("cluster", config.clone()),
            Self::Local(dir) => ("local state", host::paths::state_dir(dir.clone())),
        };
        eprintln!("watchfire: applied to the {kind} ({})", path.display());
    }
}
