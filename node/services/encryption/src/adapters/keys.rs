//! Loads master keys from a file, a systemd credential or a command.

use crate::Error;
use crate::config::VaultConfig;
use host::files::io_error;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::Duration;
use std::{fmt, fs, thread};
use vault::MasterKeys;

const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);
const MAX_KEY_TEXT_BYTES: u64 = 64 << 10;

#[derive(Debug)]
pub(crate) enum KeySource {
    /// The first of these files that exists, or else that can be created.
    Default([PathBuf; 2]),
    File(PathBuf),
    Credential(String),
    Command(String, Vec<String>),
}

/// Returns the default key file of the node `name`, whose TLS key is `tls_key`.
pub fn default_key_file(tls_key: &Path, name: &str) -> PathBuf {
    tls_key.with_file_name(format!("{name}.vault-key"))
}

/// Creates a file with a new key, unless the file exists.
pub fn create_key_file(path: &Path) -> Result<(), host::files::Error> {
    if path.try_exists().map_err(io_error(path))? {
        return Ok(());
    }

    // Unlike a rename, a link never replaces a key that another caller has just created.
    let draft = path.with_added_extension(format!("{:x}.draft", host::entropy::random()));
    host::files::write_private(&draft, vault::generate_key().as_bytes())?;
    let linked = match fs::hard_link(&draft, path) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(()),
        linked => linked,
    };

    // The parent of a bare file name is empty, which the join turns into the current directory.
    let dir = Path::new(".").join(path.parent().unwrap_or(path));
    let synced =
        fs::remove_file(&draft).and_then(|()| platform::disk::sync_all(&fs::File::open(dir)?));
    linked.and(synced).map_err(io_error(path))
}

pub fn read_key_file(path: &Path) -> Result<MasterKeys, Error> {
    KeySource::File(path.to_owned()).load()
}

impl KeySource {
    pub fn new(config: &VaultConfig, beside_tls_key: &Path, data: &Path) -> Self {
        match (&config.key_file, &config.credential, config.command.split_first()) {
            (Some(path), ..) => Self::File(path.clone()),
            (_, Some(name), _) => Self::Credential(name.clone()),
            (.., Some((program, arguments))) => Self::Command(program.clone(), arguments.to_vec()),
            // A service often cannot write to its configuration directory, where the TLS key is, so
            // the fallback is beside the data directory.
            _ => {
                let beside_data =
                    data.with_file_name(beside_tls_key.file_name().unwrap_or_default());
                let preferred = if is_inside(beside_tls_key, data) {
                    beside_data.as_path()
                } else {
                    beside_tls_key
                };
                Self::Default([preferred.to_owned(), beside_data.clone()])
            }
        }
    }

    fn file(&self) -> Option<&Path> {
        match self {
            Self::Default(paths) => {
                Some(paths.iter().find(|path| path.exists()).unwrap_or(&paths[0]))
            }
            Self::File(path) => Some(path),
            Self::Credential(_) | Self::Command(..) => None,
        }
    }

    fn error(&self, reason: impl ToString) -> Error {
        Error::Key { origin: self.to_string(), reason: reason.to_string() }
    }

    /// Refuses a key that backups of `data` would contain.
    pub fn check_outside(&self, data: &Path) -> Result<(), Error> {
        if self.file().is_some_and(|path| is_inside(path, data)) {
            return Err(self.error(
                "the key must not be in the data directory; set `vault.key_file` to another place",
            ));
        }
        Ok(())
    }

    /// Returns the places of the default key file if it is the source and does not exist.
    pub fn missing_default(&self) -> Option<&[PathBuf; 2]> {
        let Self::Default(paths) = self else { return None };
        paths.iter().all(|path| !path.exists()).then_some(paths)
    }

    /// Creates the default key file if it is missing.
    pub fn create_default(&self) -> Result<(), Error> {
        let Some([path, fallback]) = self.missing_default() else { return Ok(()) };
        let Err(error) = create_key_file(path) else { return Ok(()) };
        if create_key_file(fallback).is_ok() {
            return Ok(());
        }

        let path = path.display();
        Err(self.error(format!("{error}; create it with `watchfire vault keygen {path}`")))
    }

    pub fn load(&self) -> Result<MasterKeys, Error> {
        let text = match self {
            Self::Default([path, _]) | Self::File(path) => {
                fs::File::open(self.file().unwrap_or(path)).and_then(read_limited)
            }
            Self::Credential(name) => read_credential(name),
            Self::Command(program, arguments) => run(program, arguments),
        };
        let text = text.map_err(|error| self.error(error))?;
        MasterKeys::parse(&text).map_err(|error| self.error(error))
    }
}

fn is_inside(file: &Path, dir: &Path) -> bool {
    let real = |dir: &Path| Path::new(".").join(dir).canonicalize().ok();
    file.parent().and_then(real).zip(real(dir)).is_some_and(|(parent, dir)| parent.starts_with(dir))
}

fn read_credential(name: &str) -> io::Result<String> {
    let Some(dir) = platform::process::variable_os("CREDENTIALS_DIRECTORY") else {
        return Err(io::Error::other(
            "CREDENTIALS_DIRECTORY is not set; add `LoadCredential=` to the systemd unit",
        ));
    };
    read_limited(fs::File::open(Path::new(&dir).join(name))?)
}

fn read_limited(source: impl Read) -> io::Result<String> {
    let mut bytes = Vec::new();
    source.take(MAX_KEY_TEXT_BYTES).read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Returns a command's output. Its diagnostics go to this process's standard error.
fn run(program: &str, arguments: &[String]) -> io::Result<String> {
    let mut command = Command::new(program);
    let mut child = command.args(arguments).stdin(Stdio::null()).stdout(Stdio::piped()).spawn()?;

    // A read of a pipe has no timeout, so another thread does it.
    let stdout = child.stdout.take();
    let (sender, output) = mpsc::channel();
    thread::spawn(move || sender.send(stdout.map(read_limited)));
    let Ok(Some(text)) = output.recv_timeout(COMMAND_TIMEOUT) else {
        child.kill()?;
        child.wait()?;
        return Err(io::Error::other(format!("it did not finish within {COMMAND_TIMEOUT:?}")));
    };

    let status = child.wait()?;
    if status.success() { text } else { Err(io::Error::other(format!("it failed ({status})"))) }
}

impl fmt::Display for KeySource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Default([path, _]) | Self::File(path) => {
                self.file().unwrap_or(path).display().fmt(f)
            }
            Self::Credential(name) => write!(f, "the systemd credential {name}"),
            // The arguments may be confidential.
            Self::Command(program, _) => write!(f, "the command {program}"),
        }
    }
}
