//! Editing of cluster-wide rules and indicators. The documents are checked out into a temporary
//! directory laid out like a state directory, and any changes are uploaded afterwards.

use crate::backend::{Backend, BackendArgs};
use admin::{ClusterClient, Distribution};
use anyhow::{Context, Result};

use formatting::{plural, visible};
use pipeline::adapters::documents::is_valid_name;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

impl BackendArgs {
    /// Calls `read` with a state directory that contains the documents under `prefix`.
    pub fn read<T>(
        &self,
        prefix: &str,
        read: impl FnOnce(Option<PathBuf>) -> Result<T>,
    ) -> Result<T> {
        with_documents(&crate::runtime()?.block_on(self.select(None)), &[prefix], read)
    }

    /// Like [`Self::read`], for a change. In a cluster, it is distributed to all nodes.
    pub fn edit<T>(
        &self,
        prefix: &str,
        edit: impl FnOnce(Option<PathBuf>) -> Result<T>,
    ) -> Result<T> {
        let backend = crate::runtime()?.block_on(self.select_for_change(None))?;
        let result = with_documents(&backend, &[prefix], edit)?;
        backend.report_change();
        Ok(result)
    }
}

/// Calls `edit` with a state directory that contains the documents under `prefixes`. `edit`
/// receives `None` for the default local state.
pub fn with_documents<T>(
    backend: &Backend,
    prefixes: &[&str],
    edit: impl FnOnce(Option<PathBuf>) -> Result<T>,
) -> Result<T> {
    edit_documents(backend, prefixes, Adoption::Report, edit)
}

/// The choice of whether to wait until the nodes use a change, and to print the result.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Adoption {
    Report,
    /// A later change by the same command reports for both.
    Defer,
}

/// Like [`with_documents`], for one of several changes.
pub fn edit_documents<T>(
    backend: &Backend,
    prefixes: &[&str],
    adoption: Adoption,
    edit: impl FnOnce(Option<PathBuf>) -> Result<T>,
) -> Result<T> {
    let cluster = match backend {
        Backend::Local(dir) => return edit(dir.clone()),
        Backend::Cluster(config) => ClusterClient::open(config)?,
    };
    let is_wanted =
        |name: &str| is_valid_name(name) && prefixes.iter().any(|prefix| name.starts_with(prefix));

    let runtime = crate::runtime()?;
    let checkout = runtime.block_on(Checkout::fetch(&cluster, is_wanted))?;
    let result = edit(Some(checkout.dir.path().to_owned()))?;
    runtime.block_on(checkout.upload_changes(&cluster, adoption, is_wanted))?;
    Ok(result)
}

/// A temporary working copy of a cluster's documents.
struct Checkout {
    dir: TempDir,
    /// The documents as they were at checkout, by name.
    original: BTreeMap<String, Document>,
}

struct Document {
    version: u64,
    text: Vec<u8>,
}

impl Checkout {
    async fn fetch(cluster: &ClusterClient, is_wanted: impl Fn(&str) -> bool) -> Result<Self> {
        let dir = tempfile::tempdir()?;
        let mut original = BTreeMap::new();
        for (name, view) in cluster.documents().await? {
            if !is_wanted(&name) {
                continue;
            }
            let path = dir.path().join(&name);
            let text = cluster.document(&view).await?;
            fs::create_dir_all(path.parent().unwrap_or(dir.path()))?;
            fs::write(&path, &text)?;
            original.insert(name, Document { version: view.version, text });
        }
        Ok(Self { dir, original })
    }

    /// Uploads new and changed documents, and removes deleted ones. Each request names the version
    /// at checkout, so that it cannot overwrite someone else's change.
    async fn upload_changes(
        self,
        cluster: &ClusterClient,
        adoption: Adoption,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Result<()> {
        let current = read_documents(self.dir.path(), is_wanted)?;
        let mut changed = false;
        for (name, text) in &current {
            let previous = self.original.get(name);
            if previous.is_none_or(|document| document.text != *text) {
                let version = previous.map(|document| document.version);
                let uploaded = cluster.put_document(name, version, text).await;
                uploaded.with_context(|| format!("cannot update {name} in the cluster"))?;
                changed = true;
            }
        }

        for (name, Document { version, .. }) in &self.original {
            if !current.contains_key(name) {
                cluster.remove_document(name, *version).await?;
                changed = true;
            }
        }

        if changed && adoption == Adoption::Report {
            print_adoption(cluster).await?;
        }
        Ok(())
    }
}

fn read_documents(
    dir: &Path,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<BTreeMap<String, Vec<u8>>> {
    let mut all = BTreeMap::new();
    let mut pending = vec![dir.to_owned()];
    while let Some(next) = pending.pop() {
        for path in crate::paths::entries(&next)? {
            let name = path.strip_prefix(dir)?.display().to_string();
            if path.is_dir() {
                pending.push(path);
            } else if is_wanted(&name) {
                all.insert(name, fs::read(&path)?);
            }
        }
    }
    Ok(all)
}

/// Prints how many nodes use the current documents, and lists those that do not yet.
pub async fn print_adoption(cluster: &ClusterClient) -> Result<()> {
    let Distribution { nodes, missing } = cluster.wait_for_documents().await?;
    let using = nodes - missing.len();
    eprintln!("the change is active on {using} of {}", plural(nodes as u64, "node", "nodes"));
    for (name, reason) in missing {
        eprintln!("  pending on {name}: {}", visible(&reason));
    }
    Ok(())
}
