//! Installs and controls the systemd units of a server: the node, and the reader of the journal.
//!
//! The files of `deploy/systemd` are built in, because a binary from `cargo install` has no others.

use super::files::{CONFIG, DATA_DIR, write_readable, write_with_mode};
use anyhow::{Context, Result, ensure};
use std::fs;
use std::io::Write as _;
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;

pub const NODE_UNIT: &str = "watchfire@server.service";
pub const JOURNAL_UNIT: &str = "watchfire-journal.service";

const UNIT_DIR: &str = "/etc/systemd/system";
const PACKAGED_UNIT: &str = "/usr/lib/systemd/system/watchfire@.service";
const PACKAGED_PROGRAM: &str = "/usr/bin/watchfire";

/// The place to which any other binary is copied, since the service cannot see home directories.
const LOCAL_PROGRAM: &str = "/usr/local/bin/watchfire";

const NODE_TEXT: &str = include_str!("../../../deploy/systemd/watchfire@.service");
const JOURNAL_TEXT: &str = include_str!("../../../deploy/systemd/watchfire-journal.service");
const BLOCKING_TEXT: &str = include_str!("../../../deploy/systemd/blocking.conf");
const SYSUSERS_TEXT: &str = include_str!("../../../deploy/systemd/sysusers.conf");
const TMPFILES_TEXT: &str = include_str!("../../../deploy/systemd/tmpfiles.conf");

/// Fails unless systemd runs this machine and root runs this process.
pub fn check_machine() -> Result<()> {
    ensure!(
        Path::new("/run/systemd/system").is_dir(),
        "setup needs systemd, which is not running on this machine; to run Watchfire in the \
         foreground, use `watchfire up --regions main`"
    );

    // The full path, because `sudo` does not search the directory of `cargo install`.
    let program = std::env::current_exe()?;
    let user = fs::metadata("/proc/self").context("/proc/self")?.uid();
    ensure!(user == 0, "setup needs root: run `sudo {} setup`", program.display());
    Ok(())
}

pub fn check_nftables() -> Result<()> {
    run(Command::new("nft").arg("--version"))
        .context("--allow-blocking needs the package nftables")?;
    Ok(())
}

/// Creates the service's user and directories, unless the package has done so.
pub fn create_user() -> Result<()> {
    run_with_config(&mut Command::new("systemd-sysusers"), SYSUSERS_TEXT)?;
    run_with_config(Command::new("systemd-tmpfiles").arg("--create"), TMPFILES_TEXT)
}

/// Returns the path of the binary that the units run.
fn program() -> Result<&'static str> {
    let is_packaged = std::env::current_exe()? == Path::new(PACKAGED_PROGRAM);
    Ok(if is_packaged { PACKAGED_PROGRAM } else { LOCAL_PROGRAM })
}

pub fn is_installed() -> bool {
    Path::new(UNIT_DIR).join(JOURNAL_UNIT).exists()
}

/// Puts the binary and the units in place.
pub fn install() -> Result<()> {
    let program = program()?;
    let running = std::env::current_exe()?;
    if running != Path::new(program) {
        let binary = fs::read(&running).with_context(|| running.display().to_string())?;
        write_with_mode(Path::new(program), binary, 0o755)?;
    }

    let write_unit = |name: &str, text: &str| {
        write_readable(&Path::new(UNIT_DIR).join(name), &text.replace(PACKAGED_PROGRAM, program))
    };
    // The package's unit is preferred, because upgrades keep it current.
    if program != PACKAGED_PROGRAM || !Path::new(PACKAGED_UNIT).exists() {
        write_unit(NODE_UNIT, NODE_TEXT)?;
    }
    write_unit(JOURNAL_UNIT, JOURNAL_TEXT)?;
    systemctl(&["enable", JOURNAL_UNIT])
}

/// Creates the cluster's state, as the service's user.
pub fn found_cluster() -> Result<()> {
    let owner = fs::metadata(DATA_DIR).context(DATA_DIR)?;
    let mut node = Command::new(program()?);
    node.args(["node", "--config", CONFIG, "--found", "--end-when-ready"]);
    node.uid(owner.uid()).gid(owner.gid()).env_clear().current_dir(DATA_DIR);
    run(&mut node).context("cannot create the cluster")?;
    Ok(())
}

/// Grants the node the right to change the firewall, and restarts it if it is running.
pub fn allow_blocking() -> Result<()> {
    let drop_in = Path::new(UNIT_DIR).join(format!("{NODE_UNIT}.d/blocking.conf"));
    write_readable(&drop_in, BLOCKING_TEXT)?;
    systemctl(&["daemon-reload"])
}

pub fn restart_if_running() -> Result<()> {
    systemctl(&["try-restart", NODE_UNIT])
}

/// Starts the node now and at every boot. The reader of the journal starts with it.
pub fn start() -> Result<()> {
    if has_failed() {
        // Otherwise systemd refuses to start a unit that has failed repeatedly.
        systemctl(&["reset-failed", NODE_UNIT])?;
    }
    systemctl(&["enable", "--now", NODE_UNIT])
}

/// Returns whether systemd has given up on the node.
pub fn has_failed() -> bool {
    systemctl(&["is-failed", NODE_UNIT]).is_ok()
}

pub fn recent_log() -> Result<String> {
    run(Command::new("journalctl").args(["--unit", NODE_UNIT, "--lines=12", "--output=cat"]))
}

fn systemctl(arguments: &[&str]) -> Result<()> {
    run(Command::new("systemctl").args(arguments))?;
    Ok(())
}

/// Runs a program whose last argument is a file that contains `config`.
fn run_with_config(command: &mut Command, config: &str) -> Result<()> {
    let mut file = tempfile::NamedTempFile::new()?;
    file.write_all(config.as_bytes())?;
    run(command.arg(file.path()))?;
    Ok(())
}

/// Runs a program and returns its output. Fails with its error messages.
fn run(command: &mut Command) -> Result<String> {
    let name = command.get_program().display().to_string();
    let output = command.output().with_context(|| format!("cannot run {name}"))?;

    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{name} failed ({}): {}", output.status, errors.trim());
    Ok(String::from_utf8_lossy(&output.stdout).trim_end().to_owned())
}
