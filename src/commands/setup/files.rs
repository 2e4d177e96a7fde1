//! The configuration, certificates and keys of a server.
//!
//! The node's files are in [`CONFIG_DIR`]. The certificate authority (CA) and the operator's
//! certificate are in [`ADMIN_DIR`], which only root can read and only the first server has.
//!
//! All certificates are valid for as long as the CA. Short lifetimes would protect nothing while
//! the CA's key is on the same disk, and this way the node's warning of its own expiry covers all.

use super::{Arguments, journal};
use crate::backend::{ADMIN_DIR, SERVER_CLUSTER};
use crate::commands::ca;
use anyhow::{Context, Result, ensure};
use bootstrap::authority::{AUTHORITY_LIFETIME, CertifiedKeyPem};
use host::clock::now;
use host::files::{Readers, create_private_dir, read, write, write_private, write_with};
use node_config::adapters::cluster_files::write_key_pair;
use node_config::adapters::enrollment::{JoinConfig, join};
use node_config::{NodeConfig, NodeConfigTemplate, OperatorConfig};
use rcgen::{CertificateParams, DnType, ExtendedKeyUsagePurpose, KeyPair};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::net::{Ipv6Addr, SocketAddr};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, lchown};
use std::path::Path;
use std::time::Duration;

pub const CONFIG_DIR: &str = "/etc/watchfire";
pub const DATA_DIR: &str = "/var/lib/watchfire";
pub const CONFIG: &str = "/etc/watchfire/server.toml";

const RECORD: &str = "/etc/watchfire/setup.json";
const CONSOLE_CERTIFICATE: &str = "/etc/watchfire/console.pem";
const CONSOLE_KEY: &str = "/etc/watchfire/console.key";

/// The configuration that joining writes, from which [`CONFIG`] is made.
const JOINED_CONFIG: &str = "/etc/watchfire/node.toml";

const CLUSTER: &str = "watchfire";
const REGION: &str = "main";
const FIRST_NODE: &str = "server-1";
const OPERATOR: &str = "root";

/// Allowance for a browser whose clock is behind.
const BACKDATE: Duration = Duration::from_secs(3600);

/// The record that marks the directories as those of `setup`. It is the first file to be written.
#[derive(Serialize, Deserialize)]
pub struct Installation {
    /// The host name or IP address at which others reach this machine.
    pub address: String,
    /// Whether the service was installed, and the cluster founded if necessary.
    pub is_complete: bool,
}

impl Installation {
    /// Returns the installation if it has a configuration, and `None` if it is safe to start over.
    /// Fails if starting over could replace keys that are in use.
    pub fn find() -> Result<Option<Self>> {
        if !Path::new(RECORD).try_exists().context(RECORD)? {
            for dir in [CONFIG_DIR, ADMIN_DIR, DATA_DIR] {
                ensure!(
                    is_unused(Path::new(dir))?,
                    "{dir} has files of another installation, so nothing was changed; move them \
                     away to set up a new server"
                );
            }
            return Ok(None);
        }

        let installation = Self::load().context(RECORD)?;
        if Path::new(CONFIG).try_exists().context(CONFIG)? {
            return Ok(Some(installation));
        }
        ensure!(
            !installation.is_complete && is_unused(Path::new(DATA_DIR))?,
            "{CONFIG} is missing, but a node has run on this machine; restore it from a backup"
        );
        Ok(None)
    }

    /// Reads the record. The service owns the directory, so only a file of root's is trusted.
    fn load() -> Result<Self> {
        let file = File::open(RECORD)?;
        let owner = file.metadata()?.uid();
        ensure!(owner == 0, "not owned by root; check its content, then run `chown root` on it");
        Ok(serde_json::from_reader(file)?)
    }

    pub fn save(&self) -> Result<()> {
        Ok(write(Path::new(RECORD), &serde_json::to_vec_pretty(self)?)?)
    }

    fn is_ipv6(&self) -> bool {
        self.address.parse::<Ipv6Addr>().is_ok()
    }

    pub fn listen_address(&self, port: u16) -> String {
        if self.is_ipv6() { format!("[::]:{port}") } else { format!("0.0.0.0:{port}") }
    }

    fn public_address(&self, port: u16) -> String {
        let host = &self.address;
        if self.is_ipv6() { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
    }

    pub fn console_url(&self, config: &NodeConfig) -> Result<String> {
        let listen = console_address(config)?;
        Ok(match config.api.certificate {
            Some(_) => format!("https://{}", self.public_address(listen.port())),
            None => format!("http://{listen}"),
        })
    }
}

pub fn console_address(config: &NodeConfig) -> Result<SocketAddr> {
    let address = config.api.address(&config.listen)?;
    address.with_context(|| format!("the console is off; set `listen` under [api] in {CONFIG}"))
}

fn is_unused(dir: &Path) -> Result<bool> {
    if !dir.exists() {
        return Ok(true);
    }

    // A data disk has `lost+found`, and an interrupted write of the record leaves `setup.new`.
    let entries = crate::paths::entries(dir)?;
    Ok(entries.iter().all(|entry| entry.ends_with("lost+found") || entry.ends_with("setup.new")))
}

/// Writes the node's certificates and keys, and then its configuration.
pub fn create(installation: &Installation, arguments: &Arguments) -> Result<()> {
    set_admin_dir_aside()?;

    // A token works once, so the result of an interrupted run's join is used.
    let joined = Path::new(JOINED_CONFIG);
    if let Some(token) = &arguments.join
        && !joined.exists()
    {
        let port = arguments.node_port;
        let options = JoinConfig {
            dir: CONFIG_DIR.into(),
            data: DATA_DIR.into(),
            listen: installation.listen_address(port),
            advertise: arguments.address.is_some().then(|| installation.public_address(port)),
        };
        crate::runtime()?.block_on(join(token, &options))?;
    }

    let node = if joined.exists() { read(joined)? } else { create_first_node(arguments)? };
    for path in crate::paths::entries(Path::new(CONFIG_DIR))? {
        if path != Path::new(RECORD) {
            give_to_service(&path)?;
        }
    }

    // The node starts before the reader of the journal, and would warn of a missing file.
    create_private_dir(Path::new(journal::DIR))?;
    write_private(Path::new(journal::COPY), b"")?;
    give_to_service(Path::new(journal::DIR))?;
    give_to_service(Path::new(journal::COPY))?;

    let text = node + &server_sections(installation, arguments);
    write_readable(Path::new(CONFIG), &text)?;
    if joined.exists() {
        fs::remove_file(joined).context(JOINED_CONFIG)?;
    }
    Ok(())
}

/// Renames the directory of an earlier run, so that its CA is neither used nor lost.
fn set_admin_dir_aside() -> Result<()> {
    if !Path::new(ADMIN_DIR).try_exists().context(ADMIN_DIR)? {
        return Ok(());
    }

    let mut names = (1..=u16::MAX).map(|number| format!("{ADMIN_DIR}.{number}"));
    let aside = names.find(|name| !Path::new(name).exists());
    let aside = aside.with_context(|| format!("too many copies of {ADMIN_DIR}; remove some"))?;
    fs::rename(ADMIN_DIR, &aside).with_context(|| format!("cannot move {ADMIN_DIR} to {aside}"))?;
    eprintln!("watchfire: moved {ADMIN_DIR}, left by an earlier run, to {aside}");
    Ok(())
}

/// Creates a CA and the files of its operator and first node. Returns the node's configuration.
fn create_first_node(arguments: &Arguments) -> Result<String> {
    // Until the cluster grows, the port stays private, and the machine's address may change.
    let listen = format!("127.0.0.1:{}", arguments.node_port);

    let admin = Path::new(ADMIN_DIR);
    create_private_dir(admin)?;
    ca::init(admin, CLUSTER)?;
    ca::issue(admin, FIRST_NODE, Some(REGION), AUTHORITY_LIFETIME)?;
    ca::issue(admin, OPERATOR, None, AUTHORITY_LIFETIME)?;
    let operator = OperatorConfig::text(std::slice::from_ref(&listen), OPERATOR);
    write(Path::new(SERVER_CLUSTER), operator.as_bytes())?;

    let dir = Path::new(CONFIG_DIR);
    let key = format!("{FIRST_NODE}.key");
    for name in ["ca.pem", &format!("{FIRST_NODE}.pem"), &key] {
        write_private(&dir.join(name), read(&admin.join(name))?.as_bytes())?;
    }
    encryption::create_key_file(&encryption::default_key_file(&dir.join(key), FIRST_NODE))?;

    let template = NodeConfigTemplate {
        cluster: CLUSTER.into(),
        region: REGION.into(),
        name: FIRST_NODE.into(),
        listen,
        advertise: None,
        data: Path::new(DATA_DIR).join(FIRST_NODE),
        seeds: Vec::new(),
        votes: true,
        profile: "lan".into(),
        wan_ms: 0,
    };
    Ok(template.text())
}

/// Returns the settings that a server has in addition to those of a bare node.
fn server_sections(installation: &Installation, arguments: &Arguments) -> String {
    let console = installation.listen_address(arguments.console_port);
    let syslog = installation.listen_address(arguments.syslog_port);
    let url = format!("https://{}", installation.public_address(arguments.console_port));
    let journal = journal::COPY;
    format!(
        "\n\
         [api]  # the console and the HTTP API\n\
         listen = {console:?}\n\
         url = {url:?}  # for the links in notifications\n\
         certificate = {CONSOLE_CERTIFICATE:?}\n\
         key = {CONSOLE_KEY:?}\n\
         \n\
         [[syslog]]  # plain TCP\n\
         listen = {syslog:?}\n\
         trusted = false  # anyone who reaches the port can forge records\n\
         \n\
         [[logs]]  # this machine's journal, from watchfire-journal.service\n\
         path = {journal:?}\n\
         spool = true\n"
    )
}

/// Creates the console's certificate if there is none. It signs itself, so a browser that trusts it
/// does not trust the cluster's CA for other sites. Returns whether it is new.
pub fn ensure_console_certificate(installation: &Installation) -> Result<bool> {
    let certificate = Path::new(CONSOLE_CERTIFICATE);
    let key = Path::new(CONSOLE_KEY);
    let is_missing = !certificate.exists();
    if is_missing {
        write_key_pair(certificate, key, &self_signed(&installation.address)?)?;
    }
    give_to_service(certificate)?;
    give_to_service(key)?;
    Ok(is_missing)
}

fn self_signed(address: &str) -> Result<CertifiedKeyPem> {
    let mut params = CertificateParams::new([address, "localhost", "127.0.0.1"].map(String::from))?;
    params.distinguished_name.push(DnType::CommonName, address);
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    params.not_before = (now() - BACKDATE).into();
    params.not_after = (now() + AUTHORITY_LIFETIME).into();

    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    Ok(CertifiedKeyPem { certificate: params.self_signed(&key)?.pem(), key: key.serialize_pem() })
}

/// Returns the SHA-256 fingerprint of the first certificate in a PEM file.
pub fn fingerprint(path: &Path) -> Result<String> {
    let certificate =
        CertificateDer::from_pem_file(path).with_context(|| path.display().to_string())?;
    Ok(host::tls::fingerprint(&certificate))
}

fn give_to_service(path: &Path) -> Result<()> {
    let owner = fs::metadata(DATA_DIR).context(DATA_DIR)?;
    lchown(path, Some(owner.uid()), Some(owner.gid())).with_context(|| path.display().to_string())
}

/// Writes a file that every user can read, whatever root's umask is.
pub fn write_readable(path: &Path, text: &str) -> Result<()> {
    write_with_mode(path, text.into(), 0o644)
}

pub fn write_with_mode(path: &Path, content: Vec<u8>, mode: u32) -> Result<()> {
    Ok(write_with(path, Readers::Owner, |file| {
        file.set_permissions(fs::Permissions::from_mode(mode))?;
        Ok(content)
    })?)
}
