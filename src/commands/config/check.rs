//! `watchfire config check`: finds problems that would prevent a node from starting, and suggests
//! fixes.

use super::File;
use crate::prompt::say;
use admin::adapters::cluster_files::{Error, credentials, node_config, renewed_credentials};
use admin::config::NodeConfig;
use anyhow::{Context, Result, anyhow, bail};
use host::clock::now;
use host::files::{self, read};
use node::bootstrap::{Identity, accepted};
use serde_json::json;
use std::fs::OpenOptions;
use std::path::Path;
use std::process::ExitCode;

pub fn run(File { file, printed }: &File) -> Result<ExitCode> {
    let config = node_config(file)?;
    let wrong: Vec<String> = [certificate(&config), data(&config.data)]
        .into_iter()
        .filter_map(|checked| checked.err().map(|error| crate::told(&error)))
        .collect();
    let file = file.display().to_string();
    let value = json!({
        "file": file, "node": config.name, "cluster": config.cluster, "problems": wrong,
    });
    say(printed.output, &value, || {
        let node = format!("node {} of cluster {}", config.name, config.cluster);
        if wrong.is_empty() {
            return format!("{file}: valid, {node}");
        }
        format!("{file}: the settings are valid, {node}, but\n  {}", wrong.join("\n  "))
    })?;
    Ok(if wrong.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(crate::exit::FAILED) })
}

/// Checks that the node has its own certificate and that its peers will accept it.
fn certificate(config: &NodeConfig) -> Result<()> {
    let (tls, name, region) = (&config.tls, &config.name, &config.region);
    if !tls.authorities.exists() {
        bail!(
            "{} is not there: copy it from the folder of the cluster's authority; for a new \
             cluster `watchfire ca init {} --folder DIR` makes it",
            tls.authorities.display(),
            config.cluster
        );
    }
    let issue = format!(
        "`watchfire ca issue {name} --region {region} --folder DIR` makes a certificate, where DIR \
         has the authority"
    );
    for path in [&tls.certificate, &tls.key] {
        if !path.exists() {
            bail!("{} is not there: {issue}", path.display());
        }
    }
    // A certificate that the node has renewed itself is sufficient.
    if renewed_credentials(config).is_some() {
        return Ok(());
    }
    let shown = credentials(tls).map_err(|error| match error {
        Error::File(files::Error::Io { .. }) => {
            anyhow!("{error}: this user has to be able to read it")
        }
        // This error already suggests a fix.
        Error::Ended { .. } => error.into(),
        _ => anyhow!("{error}: {issue}"),
    })?;
    let found = shown.identity();
    let path = tls.certificate.display();
    let expected = Identity::node(&config.cluster, region, name)?;
    if *found != expected {
        bail!("{path} is of {found}, and this is {expected}: {issue}");
    }
    if let Err(error) = accepted(&read(&tls.authorities)?, &read(&tls.certificate)?, now()) {
        bail!("{path}: {error}: {issue}");
    }
    Ok(())
}

/// Checks that the current user can write to the data directory, without leaving any files behind.
fn data(folder: &Path) -> Result<()> {
    // A new node creates its directory, so test the nearest existing ancestor.
    let there = folder.ancestors().find(|f| f.exists()).unwrap_or(Path::new("."));
    tempfile::tempfile_in(there).map_err(|error| {
        let (folder, reason) = (folder.display(), error.kind());
        anyhow!("the data folder {folder} cannot be written ({reason}): give it to this user")
    })?;
    if there != folder {
        return Ok(());
    }
    // Another user may have run the node before and own its files.
    for entry in folder.read_dir()? {
        let path = entry?.path();
        if path.is_file() {
            let opened = OpenOptions::new().append(true).open(&path);
            opened.with_context(|| {
                format!("{} cannot be written: give it to this user", path.display())
            })?;
        }
    }
    Ok(())
}
