//! A cluster node's files: configuration, credentials and identity.

use crate::config::{NodeConfig, OperatorConfig, Tls};
use cluster::fabric::{Credentials, accepted, authority};
use host::clock::now;
use host::files::{self, io_error, read, write, write_as};
use serde::{Deserialize, Serialize};
use std::fs;
use std::hash::{BuildHasher as _, Hasher as _};
use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// The file that holds the node's identity.
const WHO: &str = "node.json";

/// The Raft files that must survive as long as the node's identity: its votes and log, and the
/// state that the log was compacted into.
const PROMISES: [&str; 2] = ["raft.redb", "state.redb"];

/// A failure to read or write a node's files.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    File(#[from] files::Error),
    /// The certificate has expired.
    #[error(
        "{path}: this certificate ended on {on}, and no node listens to it any more. Issue a new \
         one with `{command}`, where the authority's key is",
        path = .path.display()
    )]
    Ended {
        path: PathBuf,
        /// The formatted expiry time.
        on: String,
        /// The command that issues a new certificate.
        command: String,
    },
    /// A Raft file is missing, so the node may have forgotten its votes.
    #[error(
        "{path} says that this is node {id} ({name}), but {file} is not there: its consensus state \
         is lost, so it must not return as the same node. Remove it from another node (`watchfire \
         cluster remove {name}`), delete the folder, and start it again: it joins as a new node",
        path = .path.display()
    )]
    Lost {
        /// The identity file.
        path: PathBuf,
        id: u64,
        name: String,
        /// The missing file.
        file: &'static str,
    },
}

/// Reads a node's configuration, resolving relative paths against its directory.
///
/// # Errors
/// Returns [`Error::Io`], or [`Error::Content`] with the line and column.
pub fn node_config(path: &Path) -> Result<NodeConfig, Error> {
    let content = |reason| files::Error::Content { path: path.to_owned(), reason };
    let config = NodeConfig::parse(&read(path)?).map_err(|e| content(e.to_string()))?;
    let mut config = config;
    let folder = path.parent().unwrap_or(Path::new("."));
    config.data = folder.join(&config.data);
    let detection = &mut config.detection;
    let lists = detection.rules.iter_mut().chain(&mut detection.indicators);
    for path in lists.chain(&mut detection.output) {
        *path = folder.join(&path);
    }
    for logs in &mut config.logs {
        logs.path = folder.join(&logs.path);
    }
    let secret = config.api.openid.iter_mut().flat_map(|openid| &mut openid.client_secret);
    for path in secret.chain(&mut config.api.certificate).chain(&mut config.api.key) {
        *path = folder.join(&path);
    }
    for syslog in &mut config.syslog {
        let files = [&mut syslog.certificate, &mut syslog.key, &mut syslog.clients];
        for path in files.into_iter().flatten() {
            *path = folder.join(&path);
        }
    }
    resolve(&mut config.tls, folder);
    Ok(config)
}

/// Reads an operator's configuration.
///
/// # Errors
/// See [`node_config`].
pub fn operator_config(path: &Path) -> Result<OperatorConfig, Error> {
    let content = |reason| files::Error::Content { path: path.to_owned(), reason };
    let mut config = OperatorConfig::parse(&read(path)?).map_err(|e| content(e.to_string()))?;
    resolve(&mut config.tls, path.parent().unwrap_or(Path::new(".")));
    Ok(config)
}

fn resolve(tls: &mut Tls, folder: &Path) {
    for path in [&mut tls.authorities, &mut tls.certificate, &mut tls.key] {
        *path = folder.join(&path);
    }
}

/// Reads the certificates and private key.
///
/// # Errors
/// Fails if a file is unreadable or invalid, or the certificate has expired.
pub fn credentials(tls: &Tls) -> Result<Credentials, Error> {
    let (authorities, key) = (read(&tls.authorities)?, read(&tls.key)?);
    let (path, certificate) = (tls.certificate.clone(), read(&tls.certificate)?);
    let credentials = Credentials::of_pem(&authorities, &certificate, &key)
        .map_err(|e| files::Error::Content { path: path.clone(), reason: e.to_string() })?;
    let end = credentials.valid().end;
    if end <= now() {
        let on = jiff::Timestamp::try_from(end).unwrap_or_default().strftime("%F at %R UTC");
        let command = credentials.identity().issued_by();
        return Err(Error::Ended { path, on: on.to_string(), command });
    }
    Ok(credentials)
}

/// The file in the data directory that holds the automatically renewed certificate and key.
pub const RENEWED: &str = "renewed.pem";

/// Returns the renewed credentials, if peers would accept them.
pub fn renewed_credentials(config: &NodeConfig) -> Option<Credentials> {
    let both = read(&config.data.join(RENEWED)).ok()?;
    let authorities = read(&config.tls.authorities).ok()?;
    accepted(&authorities, &both, now()).ok()?;
    Credentials::of_pem(&authorities, &both, &both).ok()
}

/// Returns the configured or the renewed credentials, whichever expire later.
///
/// # Errors
/// See [`credentials`]. Only the configured credentials cause errors.
pub fn node_credentials(config: &NodeConfig) -> Result<Credentials, Error> {
    match (credentials(&config.tls), renewed_credentials(config)) {
        (Ok(configured), Some(renewed)) if renewed.valid().end <= configured.valid().end => {
            Ok(configured)
        }
        (Ok(_) | Err(Error::Ended { .. }), Some(renewed)) => Ok(renewed),
        (configured, _) => configured,
    }
}

/// A node's identity, as stored in its data directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Who {
    pub cluster: String,
    pub name: String,
    /// The node's ID in the cluster.
    pub id: u64,
    /// The number of times the node's state has been opened.
    pub incarnation: u64,
}

/// The on-disk form of [`NodeIdentity`].
#[derive(Serialize, Deserialize)]
struct Written {
    #[serde(flatten)]
    who: Who,
    /// A checksum of the identity. Earlier releases wrote none.
    check: Option<String>,
    /// The [`file_fingerprint`] of this file, which detects a copied directory. Earlier releases
    /// wrote none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    place: Option<String>,
}

impl Written {
    fn of(who: &Who) -> Result<Self, serde_json::Error> {
        let check = blake3::hash(&serde_json::to_vec(who)?).to_hex()[..16].to_owned();
        Ok(Self { who: who.clone(), check: Some(check), place: None })
    }
}

/// Returns the inode number and creation time, which a copy of the file does not share.
fn place(file: &fs::Metadata) -> String {
    let born = file.created().ok().and_then(|at| at.duration_since(SystemTime::UNIX_EPOCH).ok());
    format!("{}-{}", file.ino(), born.unwrap_or_default().as_nanos())
}

/// Returns the node's identity, and whether the directory is a copy of the one it last ran in.
/// Returns `None` for a new directory.
///
/// # Errors
/// Returns [`Error::ConsensusStateLost`] if a Raft file is missing, and [`Error::Content`] if the
/// directory belongs to another node.
pub fn who(config: &NodeConfig) -> Result<Option<(Who, bool)>, Error> {
    let path = config.data.join(WHO);
    if !path.exists() {
        return Ok(None);
    }
    let content = |reason: String| files::Error::Content { path: path.clone(), reason };
    let parsed = |e: serde_json::Error| content(e.to_string());
    let Written { who, check, place: known } =
        serde_json::from_str(&read(&path)?).map_err(parsed)?;
    if check.is_some() && check != Written::of(&who).map_err(parsed)?.check {
        return Err(content("the file is damaged: its checksum does not match".into()).into());
    }
    if (&who.cluster, &who.name) != (&config.cluster, &config.name) {
        let (cluster, name) = (&who.cluster, &who.name);
        return Err(content(format!(
            "the folder is of node {name} of cluster {cluster}, the configuration of {} of {}",
            config.name, config.cluster
        ))
        .into());
    }
    if let Some(file) = PROMISES.into_iter().find(|file| !config.data.join(file).exists()) {
        return Err(Error::Lost { path, id: who.id, name: who.name, file });
    }
    let here = place(&fs::metadata(&path).map_err(io_error(&path))?);
    let is_copy = known.is_some_and(|known| known != here);
    Ok(Some((who, is_copy)))
}

/// Stores the node's identity. `is_copy` must stay set until the node has fully rejoined.
///
/// # Errors
/// Returns [`Error::Io`] on failure.
pub fn is(config: &NodeConfig, who: &Who, is_copy: bool) -> Result<(), Error> {
    let path = config.data.join(WHO);
    let content =
        |e: serde_json::Error| files::Error::Content { path: path.clone(), reason: e.to_string() };
    let mut written = Written::of(who).map_err(content)?;
    Ok(write_as(&path, false, |file| {
        // An empty fingerprint keeps the directory marked as a copy across a crash.
        written.place = Some(if is_copy { String::new() } else { place(&file.metadata()?) });
        Ok(serde_json::to_vec_pretty(&written)?)
    })?)
}

/// Writes a certificate and its private key.
///
/// # Errors
/// Returns [`Error::Io`] on failure.
pub fn write_made(certificate: &Path, key: &Path, made: &authority::Made) -> Result<(), Error> {
    write(key, made.key.as_bytes(), true)?;
    Ok(write(certificate, made.certificate.as_bytes(), false)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::fabric::Identity;

    #[test]
    fn a_folder_is_of_one_node_and_loses_nothing_quietly() {
        let folder = tempfile::tempdir().unwrap();
        let mut config = crate::config::tests::config("eu", "eu-1");
        config.data = folder.path().join("data");
        assert_eq!(who(&config).unwrap(), None);
        let me = Who { cluster: "demo".into(), name: "eu-1".into(), id: 4, incarnation: 2 };
        is(&config, &me, false).unwrap();
        assert!(matches!(who(&config), Err(Error::Lost { id: 4, .. })));
        fs::write(config.data.join(PROMISES[0]), b"x").unwrap();
        assert!(matches!(who(&config), Err(Error::Lost { file: "state.redb", .. })));
        fs::write(config.data.join(PROMISES[1]), b"x").unwrap();
        assert_eq!(who(&config).unwrap(), Some((me.clone(), false)));
        let path = config.data.join(WHO);
        let whole = fs::read(&path).unwrap();
        for bit in 0..whole.len() * 8 {
            let mut wrong = whole.clone();
            wrong[bit / 8] ^= 1 << (bit % 8);
            fs::write(&path, wrong).unwrap();
            let read = who(&config);
            assert!(read.is_err() || read.is_ok_and(|who| who.unwrap().0 == me));
        }
        fs::write(&path, serde_json::to_vec(&me).unwrap()).unwrap();
        assert_eq!(who(&config).unwrap(), Some((me, false)), "as older programs wrote it");
        config.name = "eu-2".into();
        assert!(matches!(who(&config), Err(Error::File(files::Error::Content { .. }))));
    }

    #[test]
    fn a_copy_of_a_folder_is_known_until_the_node_takes_part() {
        let folder = tempfile::tempdir().unwrap();
        let mut config = crate::config::tests::config("eu", "eu-1");
        config.data = folder.path().join("data");
        fs::create_dir_all(&config.data).unwrap();
        for file in PROMISES {
            fs::write(config.data.join(file), b"x").unwrap();
        }
        let me = Who { cluster: "demo".into(), name: "eu-1".into(), id: 4, incarnation: 2 };
        is(&config, &me, false).unwrap();
        let is_copy = |config: &NodeConfig| who(config).unwrap().unwrap().1;
        assert!(!is_copy(&config));
        // A rename within the file system is not a copy.
        let first = config.data.clone();
        config.data = folder.path().join("moved");
        fs::rename(&first, &config.data).unwrap();
        assert!(!is_copy(&config));
        let moved = std::mem::replace(&mut config.data, first);
        fs::create_dir_all(&config.data).unwrap();
        for file in PROMISES.into_iter().chain([WHO]) {
            fs::copy(moved.join(file), config.data.join(file)).unwrap();
        }
        assert!(is_copy(&config));
        is(&config, &me, true).unwrap();
        assert!(is_copy(&config), "it ended before it took part");
        is(&config, &me, false).unwrap();
        assert!(!is_copy(&config));
    }

    #[test]
    fn a_node_shows_what_ends_later_and_is_trusted() {
        let folder = tempfile::tempdir().unwrap();
        let mut config = crate::config::tests::config("eu", "eu-1");
        config.data = folder.path().join("data");
        resolve(&mut config.tls, folder.path());
        let day = std::time::Duration::from_secs(24 * 3_600);
        let [trusted, other] = [0, 1].map(|_| authority::found("demo", now()).unwrap());
        fs::write(&config.tls.authorities, &trusted.certificate).unwrap();
        let me = Identity::node("demo", "eu", "eu-1").unwrap();
        // Issued 20 days ago.
        let made = |by: &authority::Made, days: u32| {
            authority::issue(&by.key, &me, now() - day * 20, day * days).unwrap()
        };
        let left = |configured: u32, renewed: (&authority::Made, u32)| {
            let made_here = made(&trusted, configured);
            write_made(&config.tls.certificate, &config.tls.key, &made_here).unwrap();
            let renewed = made(renewed.0, renewed.1);
            let both = renewed.certificate + &renewed.key;
            write(&config.data.join(RENEWED), both.as_bytes(), true).unwrap();
            let end = node_credentials(&config).map(|shown| shown.valid().end);
            end.map(|end| end.duration_since(now()).unwrap().as_secs().div_ceil(24 * 3_600))
        };
        assert_eq!(left(30, (&trusted, 90)).unwrap(), 70);
        assert_eq!(left(30, (&trusted, 25)).unwrap(), 10);
        assert_eq!(left(30, (&other, 90)).unwrap(), 10, "nobody trusts that authority");
        assert_eq!(left(19, (&trusted, 90)).unwrap(), 70);
        let ended = left(19, (&trusted, 18)).unwrap_err().to_string();
        assert!(ended.contains("eu-1.pem: this certificate ended on 20"), "{ended}");
    }
}
