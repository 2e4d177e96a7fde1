//! Installs and removes packs, in a cluster or in the local state.
//!
//! `with_documents` passes its callback a state directory: the local one, or a temporary copy of
//! the named documents, whose changes are then uploaded.

use super::files::{fetch, open_installed, save_installed};
use crate::backend::{Backend, BackendArgs};
use crate::commands::rules::{RuleStore, stored_urls};
use crate::documents::{Adoption, edit_documents, with_documents};
use admin::{ClusterClient, PublishedPlaybook};
use anyhow::{Context, Result, bail, ensure};
use formatting::visible;
use host::paths::state_dir;
use packs::archive::{PLAYBOOKS_DIR, Pack};
use packs::installed::{Content, Installed, Origin, rule_source};
use pipeline::adapters::documents::{PACKS, RULES};
use pipeline::adapters::parsers::{PARSERS, ParserStore};
use std::path::Path;
use subscriptions::source_urls::SourceUrls;
use vault::signing::PublicKey;

fn select(store: &BackendArgs) -> Result<Backend> {
    crate::runtime()?.block_on(store.select_for_change(None))
}

pub fn add(
    name: &str,
    origin: Origin,
    signer: Option<PublicKey>,
    store: &BackendArgs,
) -> Result<()> {
    let pack = fetch(&origin, name)?;
    let backend = select(store)?;
    install(&backend, &pack, origin, signer)?;
    backend.report_change();
    Ok(())
}

pub fn update(names: &[String], store: &BackendArgs) -> Result<()> {
    let backend = select(store)?;
    let installed = with_documents(&backend, &[PACKS], open_installed)?;
    let urls = stored_urls(&backend)?;
    if installed.packs.is_empty() {
        println!("no packs; see `watchfire packs add`");
    }

    let mut names = Vec::from_iter(names);
    if names.is_empty() {
        for (name, pack) in &installed.packs {
            match urls.resolve(PACKS, name, pack.origin.location()) {
                Some(_) => names.push(name),
                None => println!("skipped {}, which comes from a subscription", visible(name)),
            }
        }
    }

    let mut failed = Vec::new();
    for name in names {
        if let Err(error) = update_pack(&backend, &installed, &urls, name) {
            eprintln!("watchfire: {error:#}");
            failed.push(visible(name));
        }
    }
    ensure!(failed.is_empty(), "not updated: {}", failed.join(", "));
    Ok(())
}

/// Installs the version that a pack's origin has now, unless it is older or another pack.
fn update_pack(
    backend: &Backend,
    installed: &Installed,
    urls: &SourceUrls,
    name: &str,
) -> Result<()> {
    let old = installed.get(name)?;
    let Some(location) = urls.resolve(PACKS, name, old.origin.location()) else {
        bail!("{name} comes from a subscription; use `watchfire subscriptions refresh {name}`");
    };
    let mut origin = old.origin.clone();
    location.clone_into(origin.location_mut());

    let pack = fetch(&origin, name)?;
    old.check_update(&pack)?;
    install(backend, &pack, old.origin.clone(), None)
}

fn install(
    backend: &Backend,
    pack: &Pack,
    origin: Origin,
    signer: Option<PublicKey>,
) -> Result<()> {
    let edit = |dir| {
        write(&state_dir(dir), pack, origin, signer)
            .with_context(|| format!("{} was not installed", pack.manifest))
    };
    // Documents are uploaded in alphabetical order, so the pack's record precedes its content.
    println!("{}", with_documents(backend, &[PACKS, PARSERS, RULES], edit)?);
    publish_playbooks(backend, pack)
}

/// Installs the pack in a state directory, and returns a report.
fn write(dir: &Path, pack: &Pack, origin: Origin, trusted: Option<PublicKey>) -> Result<String> {
    let mut content = Content {
        installed: open_installed(Some(dir.into()))?,
        parsers: ParserStore::open(dir)?,
        rules: RuleStore::open(Some(dir.into()))?,
    };
    let parsers_before = content.parsers.parsers.clone();
    let report = content.install(pack, origin, trusted)?;

    save_installed(&content.installed, dir)?;
    if content.parsers.parsers != parsers_before {
        content.parsers.save(dir)?;
    }
    content.rules.save()?;
    Ok(report)
}

/// Publishes the playbooks without activating them, because they act on other systems.
fn publish_playbooks(backend: &Backend, pack: &Pack) -> Result<()> {
    for (file, text) in pack.files(PLAYBOOKS_DIR) {
        let Backend::Cluster(config) = backend else {
            println!("  skipped {file}, because playbooks need a cluster");
            continue;
        };
        crate::runtime()?.block_on(publish_playbook(config, file, text)).with_context(|| {
            format!("cannot publish {file}; retry with `watchfire packs update`")
        })?;
    }
    Ok(())
}

/// Publishes one playbook, and says how to activate it unless this version is active.
async fn publish_playbook(config: &Path, file: &str, text: &str) -> Result<()> {
    let cluster = ClusterClient::open(config)?;
    let PublishedPlaybook { name, version } = cluster.publish_playbook(text.as_bytes()).await?;

    let active = cluster.playbooks().await?.get(&name).and_then(|playbook| playbook.active);
    if active != Some(version) {
        println!("  review {file}, then: watchfire playbook activate {} {version}", quote(&name));
    }
    Ok(())
}

/// Quotes a publisher's text for a command that the user may paste into a shell.
fn quote(text: &str) -> String {
    format!("'{}'", visible(text).replace('\'', r"'\''"))
}

pub fn remove(name: &str, store: &BackendArgs) -> Result<()> {
    let backend = select(store)?;
    let installed = with_documents(&backend, &[PACKS], open_installed)?;
    let pack = installed.get(name)?;

    edit_documents(&backend, &[PARSERS, RULES], Adoption::Defer, |dir| {
        let dir = state_dir(dir);
        let mut parsers = ParserStore::open(&dir)?;
        let mut rules = RuleStore::open(Some(dir.clone()))?;
        let before = parsers.parsers.len();
        pack.remove_parsers(&mut parsers);
        if parsers.parsers.len() < before {
            parsers.save(&dir)?;
        }
        rules.remove_source(&rule_source(name));
        Ok(rules.save()?)
    })?;

    with_documents(&backend, &[PACKS], |dir| {
        let mut installed = open_installed(dir.clone())?;
        installed.packs.remove(name);
        save_installed(&installed, &state_dir(dir))
    })?;

    println!("removed the rules and parsers of {}; published playbooks remain", pack.manifest);
    backend.report_change();
    Ok(())
}
