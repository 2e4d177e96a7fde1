//! Editing of cluster-wide rules and indicators. The documents are checked out into a temporary
//! directory laid out like a state directory, and any changes are uploaded afterwards.

use admin::Cluster;
use anyhow::{Context, Result};
use clap::Args;
use pipeline::adapters::documents::is_name;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use tempfile::TempDir;
use text::{plural, visible};

/// Selects local or cluster-wide rules and indicators.
#[derive(Args)]
pub struct Whose {
    /// State directory of `detect`, or data directory of a node [default: $XDG_STATE_HOME/watchfire
    /// or ~/.local/state/watchfire]
    #[arg(long = "state", value_name = "DIR")]
    pub folder: Option<PathBuf>,
    /// Apply to all nodes of the cluster in this operator configuration
    #[arg(long, value_name = "FILE", conflicts_with = "folder")]
    pub cluster: Option<PathBuf>,
}

impl Whose {
    /// Calls `edit` with the selected state directory. For a cluster, changes to documents under
    /// `prefix` are then distributed to all nodes.
    pub fn with<T>(&self, of: &str, act: impl FnOnce(Option<PathBuf>) -> Result<T>) -> Result<T> {
        let Some(config) = &self.cluster else { return act(self.folder.clone()) };
        let runtime = crate::runtime()?;
        let cluster = Cluster::open(config)?;
        let given = runtime.block_on(Given::take(&cluster, of))?;
        let done = act(Some(given.folder.path().to_owned()))?;
        runtime.block_on(given.give_back(&cluster, of))?;
        Ok(done)
    }
}

/// A temporary working copy of a cluster's documents.
struct Given {
    folder: TempDir,
    /// The version and content of each document at checkout, by name.
    taken: BTreeMap<String, (u64, Vec<u8>)>,
}

impl Given {
    async fn take(cluster: &Cluster, of: &str) -> Result<Self> {
        let (folder, mut taken) = (tempfile::tempdir()?, BTreeMap::new());
        for (name, view) in cluster.documents().await? {
            if !name.starts_with(of) || !is_name(&name) {
                continue;
            }
            let (path, text) = (folder.path().join(&name), cluster.document(&view).await?);
            fs::create_dir_all(path.parent().unwrap_or(folder.path()))?;
            fs::write(&path, &text)?;
            taken.insert(name, (view.version, text));
        }
        Ok(Self { folder, taken })
    }

    async fn give_back(self, cluster: &Cluster, of: &str) -> Result<()> {
        let now = texts(self.folder.path(), of)?;
        let mut changed = false;
        for (name, text) in &now {
            let known = self.taken.get(name);
            if known.is_none_or(|(_, before)| before != text) {
                let version = known.map(|(version, _)| *version);
                let given = cluster.give(name, version, text).await;
                given.with_context(|| format!("{name} of the cluster stays as it is"))?;
                changed = true;
            }
        }
        for (name, (version, _)) in &self.taken {
            if !now.contains_key(name) {
                cluster.take_away(name, *version).await?;
                changed = true;
            }
        }
        if changed {
            tell(cluster).await?;
        }
        Ok(())
    }
}

/// Reads all documents under `prefix` in `dir`.
fn texts(folder: &Path, of: &str) -> Result<BTreeMap<String, Vec<u8>>> {
    let mut all = BTreeMap::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(next) = folders.pop() {
        for path in crate::paths::entries(&next)? {
            let name = path.strip_prefix(folder)?.display().to_string();
            if path.is_dir() {
                folders.push(path);
            } else if name.starts_with(of) && is_name(&name) {
                all.insert(name, fs::read(&path)?);
            }
        }
    }
    Ok(all)
}

/// Prints how many nodes use the current documents, and lists those that do not yet.
async fn tell(cluster: &Cluster) -> Result<()> {
    let (nodes, missing) = cluster.used_by().await?;
    let using = nodes - missing.len();
    eprintln!("{using} of {} use it now", plural(nodes as u64, "node", "nodes"));
    for (name, why) in missing {
        eprintln!("  {name} not yet: {}", visible(&why));
    }
    Ok(())
}
