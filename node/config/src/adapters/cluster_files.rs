//! A cluster node's files: configuration, credentials and identity.

use crate::{NodeConfig, OperatorConfig, TlsConfig};
use cluster::transport::{Credentials, authority, verify_certificate};
use encryption::{NodeVault, VaultSetup};
use host::clock::now;
use host::files::{self, Readers, io_error, read, write, write_private, write_with};
use serde::{Deserialize, Serialize};
use std::fs;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

pub(super) const IDENTITY_FILE: &str = "node.json";

/// The Raft files that must survive as long as the node's identity: its votes and log, and the
/// state that the log was compacted into.
const CONSENSUS_FILES: [&str; 2] = ["raft.redb", "state.redb"];

/// A failure to read or write a node's files.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    File(#[from] files::Error),
    #[error(transparent)]
    Vault(#[from] encryption::Error),
    /// The certificate has expired.
    #[error(
        "{path}: the certificate expired on {on}; issue a new one with `{command}` on the host \
         that has the CA key",
        path = .path.display()
    )]
    Expired { path: PathBuf, on: String, command: String },
    /// A Raft file is missing, so the node may have forgotten its votes.
    #[error(
        "{path} identifies node {id} ({name}), but {file} is missing: its consensus state is \
         lost, so it must not rejoin under the same ID. Run `watchfire cluster remove {name}`, \
         delete the data directory, and start the node to join as a new member",
        path = .path.display()
    )]
    ConsensusStateLost { path: PathBuf, id: u64, name: String, file: &'static str },
}

pub(super) fn content_error(path: &Path, reason: impl ToString) -> Error {
    files::Error::Content { path: path.to_owned(), reason: reason.to_string() }.into()
}

/// Reads a node's configuration, resolving relative paths against its directory.
pub fn node_config(path: &Path) -> Result<NodeConfig, Error> {
    let mut config = NodeConfig::parse(&read(path)?).map_err(|e| content_error(path, e))?;
    let dir = path.parent().unwrap_or(Path::new("."));
    for path in configured_paths(&mut config) {
        *path = dir.join(&path);
    }
    resolve(&mut config.tls, dir);
    Ok(config)
}

/// Collects the paths outside `[tls]` that are relative to the configuration's directory.
fn configured_paths(config: &mut NodeConfig) -> Vec<&mut PathBuf> {
    let NodeConfig {
        data,
        detection,
        logs,
        api,
        syslog,
        archive,
        nats,
        kafka,
        vault,
        tenants,
        uplink,
        ..
    } = config;

    let mut paths = vec![data];
    paths.extend(tenants.values_mut().flat_map(|inputs| inputs.paths_mut()));
    paths.extend(archive.path.iter_mut().chain(&mut vault.key_file));
    paths.extend(detection.rules.iter_mut().chain(&mut detection.indicators));
    paths.extend(logs.iter_mut().map(|logs| &mut logs.path));
    paths.extend(api.openid.iter_mut().flat_map(|openid| &mut openid.client_secret));
    paths.extend([&mut detection.output, &mut api.certificate, &mut api.key].into_iter().flatten());
    paths.extend(kafka.iter_mut().flat_map(|topic| topic.paths_mut()));
    paths.extend(nats.iter_mut().flat_map(|stream| stream.paths_mut()));

    for syslog in syslog {
        let files = [&mut syslog.certificate, &mut syslog.key, &mut syslog.clients];
        paths.extend(files.into_iter().flatten());
    }
    if let Some(uplink) = uplink {
        paths.extend(&mut uplink.authorities);
        paths.push(&mut uplink.key_file);
    }
    paths
}

/// Reads an operator's configuration, resolving relative paths against its directory.
pub fn operator_config(path: &Path) -> Result<OperatorConfig, Error> {
    let mut config = OperatorConfig::parse(&read(path)?).map_err(|e| content_error(path, e))?;
    resolve(&mut config.tls, path.parent().unwrap_or(Path::new(".")));
    Ok(config)
}

fn resolve(tls: &mut TlsConfig, dir: &Path) {
    for path in [&mut tls.authorities, &mut tls.certificate, &mut tls.key] {
        *path = dir.join(&path);
    }
}

/// Checks the node's master key and makes its sealed files readable, until the result is dropped.
pub fn open_vault(config: &NodeConfig) -> Result<Arc<NodeVault>, Error> {
    Ok(NodeVault::open(vault_setup(config))?)
}

/// Like [`open_vault`], for a node that is starting. It creates its first key if necessary.
pub fn open_or_create_vault(config: &NodeConfig) -> Result<Arc<NodeVault>, Error> {
    Ok(NodeVault::open(VaultSetup { is_starting: true, ..vault_setup(config) })?)
}

/// Like [`open_vault`], for the copy of the data directory in a backup.
pub(super) fn open_vault_of_copy(
    config: &NodeConfig,
    copy: &Path,
) -> Result<Arc<NodeVault>, encryption::Error> {
    NodeVault::open(VaultSetup { state_dir: copy.to_owned(), ..vault_setup(config) })
}

/// Tells the vault where the master key and the directories of an existing node are.
fn vault_setup(config: &NodeConfig) -> VaultSetup {
    VaultSetup {
        state_dir: config.data.clone(),
        config: config.vault.clone(),
        default_key_file: encryption::default_key_file(&config.tls.key, &config.name),
        data: config.data.clone(),
        archive: config.archive_dir(),
        is_archiving: config.archive.enabled,
        is_starting: false,
    }
}

/// Reads the certificates and private key.
///
/// # Errors
/// Fails if a file is unreadable or invalid, or the certificate has expired.
pub fn credentials(tls: &TlsConfig) -> Result<Credentials, Error> {
    let authorities = read(&tls.authorities)?;
    let key = read(&tls.key)?;
    let path = tls.certificate.clone();
    let certificate = read(&tls.certificate)?;
    let credentials = Credentials::from_pem(&authorities, &certificate, &key)
        .map_err(|e| content_error(&path, e))?;

    let end = credentials.validity().end;
    if end <= now() {
        let on = jiff::Timestamp::try_from(end).unwrap_or_default().strftime("%F at %R UTC");
        let command = credentials.identity().issue_command();
        return Err(Error::Expired { path, on: on.to_string(), command });
    }
    Ok(credentials)
}

/// The file in the data directory that holds the automatically renewed certificate and key.
pub const RENEWED_FILE: &str = "renewed.pem";

/// Returns the renewed credentials, if peers would accept them.
pub fn renewed_credentials(config: &NodeConfig) -> Option<Credentials> {
    let pem = read(&config.data.join(RENEWED_FILE)).ok()?;
    let authorities = read(&config.tls.authorities).ok()?;
    verify_certificate(&authorities, &pem, now()).ok()?;
    // The one file holds both the certificate and its key.
    Credentials::from_pem(&authorities, &pem, &pem).ok()
}

/// Returns the configured or the renewed credentials, whichever expire later.
///
/// # Errors
/// See [`credentials`]. Only the configured credentials cause errors.
pub fn node_credentials(config: &NodeConfig) -> Result<Credentials, Error> {
    match (credentials(&config.tls), renewed_credentials(config)) {
        (Ok(configured), Some(renewed)) if renewed.validity().end <= configured.validity().end => {
            Ok(configured)
        }
        (Ok(_) | Err(Error::Expired { .. }), Some(renewed)) => Ok(renewed),
        (configured, _) => configured,
    }
}

/// A node's identity, as stored in its data directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeIdentity {
    pub cluster: String,
    pub name: String,
    pub id: u64,
    /// The number of times the node's state has been opened.
    pub incarnation: u64,
}

/// The on-disk form of [`NodeIdentity`].
#[derive(Serialize, Deserialize)]
struct IdentityFile {
    #[serde(flatten)]
    identity: NodeIdentity,
    /// A checksum of the identity. Earlier releases wrote none.
    check: Option<String>,
    /// The [`file_fingerprint`] of this file, which detects a copied directory. Earlier releases
    /// wrote none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "place")]
    fingerprint: Option<String>,
}

impl IdentityFile {
    fn new(identity: &NodeIdentity) -> Result<Self, serde_json::Error> {
        let check = blake3::hash(&serde_json::to_vec(identity)?).to_hex()[..16].to_owned();
        Ok(Self { identity: identity.clone(), check: Some(check), fingerprint: None })
    }
}

/// Returns the inode number and creation time, which a copy of the file does not share.
fn file_fingerprint(file: &fs::Metadata) -> String {
    let born = file.created().ok().and_then(|at| at.duration_since(SystemTime::UNIX_EPOCH).ok());
    format!("{}-{}", file.ino(), born.unwrap_or_default().as_nanos())
}

/// Whether a data directory is the one in which its node last ran.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Provenance {
    Original,
    /// A backup or another copy, which may have forgotten later votes.
    Copy,
}

/// The identity that a data directory holds.
#[derive(Debug, PartialEq)]
pub struct StoredIdentity {
    pub identity: NodeIdentity,
    pub provenance: Provenance,
}

/// Returns the node's identity, or `None` for a new directory.
///
/// # Errors
/// Returns [`Error::ConsensusStateLost`] if a Raft file is missing, and [`Error::File`] if the
/// directory belongs to another node.
pub fn load_identity(config: &NodeConfig) -> Result<Option<StoredIdentity>, Error> {
    let path = config.data.join(IDENTITY_FILE);
    if !path.exists() {
        return Ok(None);
    }

    let invalid_json = |e: serde_json::Error| content_error(&path, e);
    let IdentityFile { identity, check, fingerprint: known } =
        serde_json::from_str(&read(&path)?).map_err(invalid_json)?;
    if check.is_some() && check != IdentityFile::new(&identity).map_err(invalid_json)?.check {
        return Err(content_error(&path, "the file is corrupt: its checksum does not match"));
    }

    if (&identity.cluster, &identity.name) != (&config.cluster, &config.name) {
        let reason = format!(
            "the directory belongs to node {} of cluster {}, not to {} of {}",
            identity.name, identity.cluster, config.name, config.cluster
        );
        return Err(content_error(&path, reason));
    }
    if let Some(file) = CONSENSUS_FILES.into_iter().find(|file| !config.data.join(file).exists()) {
        return Err(Error::ConsensusStateLost { path, id: identity.id, name: identity.name, file });
    }

    let current = file_fingerprint(&fs::metadata(&path).map_err(io_error(&path))?);
    let is_copy = known.is_some_and(|known| known != current);
    let provenance = if is_copy { Provenance::Copy } else { Provenance::Original };
    Ok(Some(StoredIdentity { identity, provenance }))
}

/// Stores the node's identity. A copy must be stored as one until the node has fully rejoined.
pub fn store_identity(
    config: &NodeConfig,
    identity: &NodeIdentity,
    provenance: Provenance,
) -> Result<(), Error> {
    let is_copy = provenance == Provenance::Copy;
    let path = config.data.join(IDENTITY_FILE);
    let mut written = IdentityFile::new(identity).map_err(|e| content_error(&path, e))?;
    Ok(write_with(&path, Readers::Everyone, |file| {
        // An empty fingerprint matches no file, so the directory still counts as a copy after a
        // crash.
        written.fingerprint =
            Some(if is_copy { String::new() } else { file_fingerprint(&file.metadata()?) });
        Ok(serde_json::to_vec_pretty(&written)?)
    })?)
}

/// Writes a certificate, and its key as a file that only the owner can read.
pub fn write_key_pair(
    certificate: &Path,
    key: &Path,
    issued: &authority::CertifiedKeyPem,
) -> Result<(), Error> {
    write_private(key, issued.key.as_bytes())?;
    Ok(write(certificate, issued.certificate.as_bytes())?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::transport::Identity;

    #[test]
    fn identity_check_detects_loss_corruption_and_mismatch() {
        let dir = tempfile::tempdir().unwrap();
        let mut config = crate::tests::config("eu", "eu-1");
        config.data = dir.path().join("data");
        assert_eq!(load_identity(&config).unwrap(), None);
        let me =
            NodeIdentity { cluster: "demo".into(), name: "eu-1".into(), id: 4, incarnation: 2 };
        store_identity(&config, &me, Provenance::Original).unwrap();
        assert!(matches!(load_identity(&config), Err(Error::ConsensusStateLost { id: 4, .. })));
        fs::write(config.data.join(CONSENSUS_FILES[0]), b"x").unwrap();
        assert!(matches!(
            load_identity(&config),
            Err(Error::ConsensusStateLost { file: "state.redb", .. })
        ));
        fs::write(config.data.join(CONSENSUS_FILES[1]), b"x").unwrap();
        assert_eq!(
            load_identity(&config).unwrap(),
            Some(StoredIdentity { identity: me.clone(), provenance: Provenance::Original })
        );
        let path = config.data.join(IDENTITY_FILE);
        let whole = fs::read(&path).unwrap();
        for bit in 0..whole.len() * 8 {
            let mut corrupted = whole.clone();
            corrupted[bit / 8] ^= 1 << (bit % 8);
            fs::write(&path, corrupted).unwrap();
            let read = load_identity(&config);
            assert!(read.is_err() || read.is_ok_and(|stored| stored.unwrap().identity == me));
        }
        fs::write(&path, serde_json::to_vec(&me).unwrap()).unwrap();
        assert_eq!(
            load_identity(&config).unwrap(),
            Some(StoredIdentity { identity: me, provenance: Provenance::Original }),
            "the format of earlier releases"
        );
        config.name = "eu-2".into();
        assert!(matches!(load_identity(&config), Err(Error::File(files::Error::Content { .. }))));
    }

    #[test]
    fn copied_directory_stays_flagged_until_rejoin() {
        let dir = tempfile::tempdir().unwrap();
        let mut config = crate::tests::config("eu", "eu-1");
        config.data = dir.path().join("data");
        fs::create_dir_all(&config.data).unwrap();
        for file in CONSENSUS_FILES {
            fs::write(config.data.join(file), b"x").unwrap();
        }
        let me =
            NodeIdentity { cluster: "demo".into(), name: "eu-1".into(), id: 4, incarnation: 2 };
        store_identity(&config, &me, Provenance::Original).unwrap();
        let is_copy = |config: &NodeConfig| {
            load_identity(config).unwrap().unwrap().provenance == Provenance::Copy
        };
        assert!(!is_copy(&config));
        // A rename within the file system is not a copy.
        let first = config.data.clone();
        config.data = dir.path().join("moved");
        fs::rename(&first, &config.data).unwrap();
        assert!(!is_copy(&config));
        let moved = std::mem::replace(&mut config.data, first);
        fs::create_dir_all(&config.data).unwrap();
        for file in CONSENSUS_FILES.into_iter().chain([IDENTITY_FILE]) {
            fs::copy(moved.join(file), config.data.join(file)).unwrap();
        }
        assert!(is_copy(&config));
        store_identity(&config, &me, Provenance::Copy).unwrap();
        assert!(is_copy(&config), "the node stopped before rejoining");
        store_identity(&config, &me, Provenance::Original).unwrap();
        assert!(!is_copy(&config));
    }

    #[test]
    fn node_uses_trusted_certificate_that_expires_last() {
        let dir = tempfile::tempdir().unwrap();
        let mut config = crate::tests::config("eu", "eu-1");
        config.data = dir.path().join("data");
        resolve(&mut config.tls, dir.path());
        let day = std::time::Duration::from_secs(24 * 3_600);
        let [trusted, other] = [0, 1].map(|_| authority::create("demo", now()).unwrap());
        fs::write(&config.tls.authorities, &trusted.certificate).unwrap();
        let me = Identity::node("demo", "eu", "eu-1").unwrap();
        // Issued 20 days ago.
        let issued = |by: &authority::CertifiedKeyPem, days: u32| {
            authority::issue(&by.key, &me, now() - day * 20, day * days).unwrap()
        };
        let days_left = |configured: u32, renewed: (&authority::CertifiedKeyPem, u32)| {
            let current = issued(&trusted, configured);
            write_key_pair(&config.tls.certificate, &config.tls.key, &current).unwrap();
            let renewed = issued(renewed.0, renewed.1);
            let pem = renewed.certificate + &renewed.key;
            write_private(&config.data.join(RENEWED_FILE), pem.as_bytes()).unwrap();
            let end = node_credentials(&config).map(|credentials| credentials.validity().end);
            end.map(|end| end.duration_since(now()).unwrap().as_secs().div_ceil(24 * 3_600))
        };
        assert_eq!(days_left(30, (&trusted, 90)).unwrap(), 70);
        assert_eq!(days_left(30, (&trusted, 25)).unwrap(), 10);
        assert_eq!(days_left(30, (&other, 90)).unwrap(), 10, "the CA is not trusted");
        assert_eq!(days_left(19, (&trusted, 90)).unwrap(), 70);
        let error = days_left(19, (&trusted, 18)).unwrap_err().to_string();
        assert!(error.contains("eu-1.pem: the certificate expired on 20"), "{error}");
    }
}
