//! `watchfire config check`: finds problems that would prevent a node from starting, and suggests
//! fixes.

use super::ConfigFileArgs;
use crate::prompt::emit;
use anyhow::{Context, Result, anyhow, bail};
use bootstrap::{Identity, verify_certificate};
use encryption::NodeVault;
use host::clock::now;
use host::files::{self, read};
use node_config::NodeConfig;
use node_config::adapters::cluster_files::{Error, credentials, node_config, renewed_credentials};
use serde_json::json;
use std::fs::OpenOptions;
use std::path::Path;
use std::process::ExitCode;

pub fn run(ConfigFileArgs { file, printed }: &ConfigFileArgs) -> Result<ExitCode> {
    let config = node_config(file)?;
    // A certificate that the node has renewed may be stored encrypted, so the vault stays open
    // during `check_certificate`. The node is not starting, so no master key is created.
    let vault = node_config::adapters::cluster_files::open_vault(&config);
    let certificate = check_certificate(&config);
    let data = check_data_dir(&config.data).and_then(|()| check_master_key(&*vault?));
    let problems: Vec<String> = [certificate, data]
        .into_iter()
        .filter_map(|checked| checked.err().map(|error| crate::format_error(&error)))
        .collect();

    let file = file.display().to_string();
    let value = json!({
        "file": file, "node": config.name, "cluster": config.cluster, "problems": problems,
    });
    emit(printed.output, &value, || {
        let node = format!("node {} of cluster {}", config.name, config.cluster);
        if problems.is_empty() {
            return format!("{file}: valid, {node}");
        }
        format!("{file}: the settings are valid for {node}, but:\n  {}", problems.join("\n  "))
    })?;
    Ok(crate::exit::success_if(problems.is_empty()))
}

/// Checks that the node has its own certificate and that its peers will accept it.
fn check_certificate(config: &NodeConfig) -> Result<()> {
    let NodeConfig { tls, name, region, .. } = config;
    if !tls.authorities.exists() {
        bail!(
            "{} not found: copy it from the cluster's CA directory, or create it for a new \
             cluster with `watchfire ca init {} --folder DIR`",
            tls.authorities.display(),
            config.cluster
        );
    }

    let hint = format!(
        "issue a certificate with `watchfire ca issue {name} --region {region} --folder DIR`, \
         where DIR is the CA directory"
    );
    for path in [&tls.certificate, &tls.key] {
        if !path.exists() {
            bail!("{} not found: {hint}", path.display());
        }
    }

    // A certificate that the node has renewed itself is sufficient.
    if renewed_credentials(config).is_some() {
        return Ok(());
    }

    let loaded = credentials(tls).map_err(|error| match error {
        Error::File(files::Error::Io { .. }) => {
            anyhow!("{error}: grant this user read access")
        }
        // This error already suggests a fix.
        Error::Expired { .. } => error.into(),
        _ => anyhow!("{error}: {hint}"),
    })?;

    let actual = loaded.identity();
    let path = tls.certificate.display();
    let expected = Identity::node(&config.cluster, region, name)?;
    if *actual != expected {
        bail!("{path} is issued to {actual}, expected {expected}: {hint}");
    }
    if let Err(error) =
        verify_certificate(&read(&tls.authorities)?, &read(&tls.certificate)?, now())
    {
        bail!("{path}: {error}: {hint}");
    }
    Ok(())
}

/// Checks that the node has a master key, or can create one.
fn check_master_key(vault: &NodeVault) -> Result<()> {
    let Some([preferred, fallback]) = vault.missing_key_files() else { return Ok(()) };
    if [preferred, fallback]
        .iter()
        .any(|path| tempfile::tempfile_in(nearest_existing(path)).is_ok())
    {
        return Ok(());
    }
    let path = preferred.display();
    bail!(
        "cannot create the master key: run `watchfire vault keygen {path}`, and grant \
         this user read access"
    )
}

fn nearest_existing(path: &Path) -> &Path {
    path.ancestors().find(|ancestor| ancestor.exists()).unwrap_or(Path::new("."))
}

/// Checks that the current user can write to the data directory, without leaving any files behind.
fn check_data_dir(dir: &Path) -> Result<()> {
    // A new node creates its directory, so test the nearest existing ancestor.
    let existing = nearest_existing(dir);
    tempfile::tempfile_in(existing).map_err(|error| {
        let dir = dir.display();
        let reason = error.kind();
        anyhow!("cannot write to the data directory {dir} ({reason}): grant this user access")
    })?;
    if existing != dir {
        return Ok(());
    }

    // Another user may have run the node before and own its files.
    for entry in dir.read_dir()? {
        let path = entry?.path();
        if path.is_file() {
            let opened = OpenOptions::new().append(true).open(&path);
            opened.with_context(|| {
                format!("cannot write to {}: grant this user access", path.display())
            })?;
        }
    }
    Ok(())
}
