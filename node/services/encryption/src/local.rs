//! The vault of one node: its keys, its recorded state and the migration of its files. All methods
//! block.
//!
//! The *scope* says which files are encrypted (*sealed*): whatever may hold a secret, or
//! everything.

use crate::Error;
use crate::adapters::files::{self, check_space, if_found};
use crate::adapters::keys::KeySource;
use crate::config::VaultConfig;
use domain::lock;
use host::files::io_error;
use host::sealed::{self, Content};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use vault::{MasterKeys, OpenFile, Policy, Scope, Vault};

const STATE_FILE: &str = "vault.json";
const STATE_FORMAT: u32 = 1;

/// Rises when a scope covers more files, which starts a migration.
const COVERAGE: u32 = 1;

/// The settings that a node needs before it can open its control log.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct State {
    format: u32,
    pub scope: Scope,
    /// The [`COVERAGE`] to which `is_complete` refers.
    #[serde(default)]
    coverage: u32,
    pub generation: u64,
    /// The master keys that files may need, the current one first.
    pub keys: Vec<String>,
    /// Whether all files have been migrated to this scope, generation and key.
    pub is_complete: bool,
}

pub struct VaultSetup {
    pub config: VaultConfig,
    pub default_key_file: PathBuf,
    pub data: PathBuf,
    /// The directory with the recorded state: `data`, or its copy in a backup.
    pub state_dir: PathBuf,
    pub archive: PathBuf,
    /// Whether the archive's actors run, which replace its journals themselves.
    pub is_archiving: bool,
    /// Whether the node is about to start. It then needs a master key, and may create its first.
    pub is_starting: bool,
}

/// A mounted vault.
pub struct NodeVault {
    setup: VaultSetup,
    pub(crate) source: KeySource,
    pub(crate) vault: Arc<Vault>,
    pub(crate) state: Mutex<State>,
    /// The files that the running migration has yet to rewrite.
    pub(crate) pending: AtomicUsize,
    /// The files of each tenant that this node has started, except the default one.
    pub(crate) tenants: Mutex<BTreeMap<String, TenantFiles>>,
}

/// The files of one tenant.
#[derive(Clone)]
pub struct TenantFiles {
    pub data: PathBuf,
    pub archive: PathBuf,
}

impl NodeVault {
    /// Copies the databases if `backup create` waits for them.
    pub(crate) fn serve_backup(&self) -> Result<(), host::files::Error> {
        crate::staging::serve(&self.setup.data, &self.vault)
    }

    /// Loads and checks the keys, and mounts the vault. It writes nothing to the data directory.
    pub fn open(setup: VaultSetup) -> Result<Arc<Self>, Error> {
        let state = read_state(&setup.state_dir.join(STATE_FILE))?;
        let is_explicit = setup.config.sources() > 0 || setup.config.seal.is_some();
        let least = if is_explicit || setup.is_starting { Scope::Secrets } else { Scope::Nothing };
        let scope = state.scope.max(setup.config.seal.unwrap_or(least));

        let dirs = [&setup.data, &setup.state_dir, &setup.archive].map(PathBuf::clone);
        let this = Self {
            source: KeySource::new(&setup.config, &setup.default_key_file, &setup.data),
            vault: Vault::mount(&dirs, Policy::default()),
            state: Mutex::new(State { scope, ..state.clone() }),
            pending: AtomicUsize::new(0),
            tenants: Mutex::default(),
            setup,
        };

        if scope == Scope::Nothing {
            // The node has never started with a key. Load any for reading: after a restore of the
            // data directory, an archive elsewhere may hold newer, sealed files.
            this.vault.set_policy(Policy {
                keys: this.source.load().unwrap_or_default(),
                ..Policy::default()
            });
            return Ok(Arc::new(this));
        }

        let policy = Policy { keys: this.load_keys()?, scope, generation: state.generation };
        *lock(&this.state) = advance(&state, &policy);
        this.vault.set_policy(policy);
        Ok(Arc::new(this))
    }

    /// Returns the places where the next start tries to create a master key, if there is none.
    pub fn missing_key_files(&self) -> Option<&[PathBuf; 2]> {
        self.source.missing_default()
    }

    /// Loads the keys, which must include all that files may need.
    pub(crate) fn load_keys(&self) -> Result<MasterKeys, Error> {
        let needed = lock(&self.state).keys.clone();
        if needed.is_empty() {
            self.source.check_outside(&self.setup.data)?;
            if self.setup.is_starting {
                self.source.create_default()?;
            }
            return self.source.load();
        }

        let missing =
            |cause: Error| Error::MissingKey { needed: needed.join(" and "), cause: cause.into() };
        let keys = self.source.load().map_err(missing)?;
        let found: Vec<String> = keys.ids().map(|id| id.to_string()).collect();
        match needed.into_iter().find(|id| !found.contains(id)) {
            Some(needed) => Err(Error::WrongKey {
                needed,
                origin: self.source.to_string(),
                found: found.join(", "),
            }),
            None => Ok(keys),
        }
    }

    /// Records the state. Call this once the data directory is locked.
    pub fn save(&self) -> Result<(), Error> {
        let state = lock(&self.state).clone();
        self.store(state)
    }

    fn store(&self, state: State) -> Result<(), Error> {
        let json = serde_json::to_vec_pretty(&State { format: STATE_FORMAT, ..state.clone() });
        // A struct of strings and numbers always serializes.
        host::files::write(&self.setup.data.join(STATE_FILE), &json.unwrap_or_default())?;
        *lock(&self.state) = state;
        Ok(())
    }

    /// Applies the cluster's scope and generation to new files, if either has risen.
    pub(crate) fn apply(&self, scope: Scope, generation: u64) -> Result<(), Error> {
        let state = lock(&self.state).clone();
        let current = self.vault.policy();
        let scope = scope.max(state.scope);
        let generation = generation.max(state.generation);
        if (scope, generation) == (current.scope, current.generation) {
            return Ok(());
        }

        let policy = Policy { keys: self.load_keys()?, scope, generation };
        // Store the state first, so that a restart demands the new key as soon as any file may need
        // it.
        self.store(advance(&state, &policy))?;
        self.vault.set_policy(policy);
        Ok(())
    }

    /// Includes a tenant's files in migrations, which wait for all tenants.
    pub fn add_tenant(&self, name: &str, files: TenantFiles) {
        lock(&self.tenants).insert(name.to_owned(), files);
    }

    pub(crate) fn default_tenant(&self) -> TenantFiles {
        TenantFiles { data: self.setup.data.clone(), archive: self.setup.archive.clone() }
    }

    /// Rewrites the stale files.
    pub(crate) fn migrate(&self, tenants: &[TenantFiles]) -> Result<(), Error> {
        let mut state = lock(&self.state).clone();
        let policy = self.vault.policy();
        let files = self.list_files(tenants)?;
        let stale_files = self.rewrite_stale(files, &policy)?;

        // A file may have been renamed during the listing, so only a pass without work is final.
        if !state.is_complete && stale_files == 0 {
            // No file needs an earlier key any more.
            state.keys.truncate(1);
            self.store(State { is_complete: true, ..state })?;
        }
        Ok(())
    }

    /// Lists the tenants' files, and deletes those that interrupted writes have left.
    fn list_files(&self, tenants: &[TenantFiles]) -> Result<Vec<(PathBuf, Content)>, Error> {
        let mut listing = files::Listing::default();
        for tenant in tenants {
            files::list(&tenant.data, &tenant.archive, &mut listing)?;
        }
        // No write is in progress under this lock, so a temporary file that still exists is unused.
        self.vault
            .exclusively(|| listing.temporary.iter().try_for_each(|path| files::remove(path)))?;
        Ok(listing.files)
    }

    /// Rewrites the stale ones among `files` and the open databases, and returns their number.
    fn rewrite_stale(
        &self,
        files: Vec<(PathBuf, Content)>,
        policy: &Policy,
    ) -> Result<usize, host::files::Error> {
        let mut result = Ok(());
        let mut stale = Vec::new();
        for (path, content) in files {
            match if_found(sealed::is_stale(&path, content), &path) {
                Ok(Some(true)) => stale.push((path, content)),
                Ok(_) => {}
                Err(error) => result = Err(error),
            }
        }
        let mut open = self.vault.open_files();
        open.retain(|file| {
            file.upgrade().is_some_and(|file| policy.is_stale(Content::Secret, file.version()))
        });
        let stale_files = open.len() + stale.len();
        self.pending.store(stale_files, Ordering::Relaxed);

        // One file that cannot be rewritten must not keep the others plain.
        let mut record = |rewritten: Result<bool, _>| match rewritten {
            Ok(is_done) => _ = self.pending.fetch_sub(is_done.into(), Ordering::Relaxed),
            Err(error) => result = Err(error),
        };
        for file in open.iter().filter_map(|file| file.upgrade()) {
            record(rewrite(&*file).map(|()| true));
        }
        for (path, content) in &stale {
            record(self.reseal(path, *content));
        }
        result.map(|()| stale_files)
    }

    /// Rewrites the open databases with these names in `dir`, which drops their deleted records.
    pub fn compact(&self, dir: &Path, names: &[&str]) -> Result<(), Error> {
        let open = self.vault.open_files();
        let dir = files::resolve(dir);
        for file in open.iter().filter_map(|file| file.upgrade()) {
            let is_named = names.iter().any(|name| file.path().ends_with(name));
            if is_named && file.path().parent().is_some_and(|parent| files::resolve(parent) == dir)
            {
                rewrite(&*file)?;
            }
        }
        Ok(())
    }

    /// Rewrites one file. Returns `false` if that is left to a later pass or to the archive.
    fn reseal(&self, path: &Path, content: Content) -> Result<bool, host::files::Error> {
        if self.setup.is_archiving
            && path.extension().is_some_and(|extension| extension == "journal")
        {
            return Ok(false);
        }
        check_space(path)?;
        Ok(if_found(sealed::reseal(path, content), path)?.unwrap_or(true))
    }
}

fn rewrite(file: &dyn OpenFile) -> Result<(), host::files::Error> {
    check_space(file.path())?;
    file.rewrite().map_err(io_error(file.path()))
}

/// Returns the state after a change to `policy`. Any difference starts a new migration, and the
/// earlier keys stay listed until that is complete.
fn advance(state: &State, policy: &Policy) -> State {
    let mut keys: Vec<String> = policy.keys.ids().take(1).map(|id| id.to_string()).collect();
    let earlier: Vec<String> = state.keys.iter().filter(|id| !keys.contains(id)).cloned().collect();
    keys.extend(earlier);

    let next = State {
        scope: policy.scope,
        coverage: COVERAGE,
        generation: policy.generation,
        keys,
        ..state.clone()
    };
    State { is_complete: state.is_complete && next == *state, ..next }
}

fn read_state(path: &Path) -> Result<State, host::files::Error> {
    let Some(text) = if_found(sealed::read(path), path)? else { return Ok(State::default()) };
    let invalid = |reason| host::files::Error::Content { path: path.to_owned(), reason };
    let state: State = serde_json::from_slice(&text).map_err(|error| invalid(error.to_string()))?;
    match state.format {
        STATE_FORMAT => Ok(state),
        _ => Err(invalid("the file was written by a newer release".into())),
    }
}
