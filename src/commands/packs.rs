//! `watchfire packs`: signed archives of parsers, rules, playbooks and their test cases.

mod files;
mod install;

use crate::backend::BackendArgs;
use crate::prompt::{OutputArgs, emit};
use anyhow::{Context, Result};
use clap::{Args, Subcommand};
use formatting::visible;
use host::address::redact_url;
use packs::archive::Pack;
use packs::content;
use packs::installed::{Installed, Origin};
use pipeline::adapters::documents::PACKS;
use serde_json::json;
use std::path::PathBuf;
use vault::signing::{PublicKey, SigningKey};

const AFTER_HELP: &str = "\
A pack is installed only if its signature is valid, its signer is the one that you name, and its
tests pass. There is no default index. See docs/guides/rules.md.

Examples:
  watchfire packs create shop/ --key publisher.key --out site/
  watchfire packs search --index https://example.com/packs
  watchfire packs add shop --index https://example.com/packs --signer PUBLIC_KEY
  watchfire packs add shop-1.0.0.tar.gz --signer PUBLIC_KEY
  watchfire packs update";

#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum PacksCommand {
    /// Test and sign a directory, and write it as a pack together with an index
    Create(CreateArgs),
    /// List the packs of an index
    Search(SearchArgs),
    /// Verify, test and install a pack, or replace the installed version with any other
    Add(AddArgs),
    /// Install the latest version of packs from where they were added
    Update {
        /// Names of the packs [default: all]
        #[arg(value_name = "NAME")]
        names: Vec<String>,
        #[command(flatten)]
        store: BackendArgs,
    },
    /// Remove a pack's rules and parsers
    Remove {
        /// Name of the pack
        name: String,
        #[command(flatten)]
        store: BackendArgs,
    },
    /// List the installed packs
    List {
        #[command(flatten)]
        store: BackendArgs,
        #[command(flatten)]
        printed: OutputArgs,
    },
}

#[derive(Args)]
pub struct CreateArgs {
    /// Directory with pack.toml, and with parsers/, rules/ or playbooks/
    dir: PathBuf,
    /// Private key, from `watchfire vault keygen`
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Directory for the pack and index.json, which any web server can serve
    #[arg(long, value_name = "DIR", default_value = ".")]
    out: PathBuf,
}

#[derive(Args)]
pub struct SearchArgs {
    /// Words that the name or the description must contain [default: list all packs]
    words: Vec<String>,
    /// URL or directory that contains index.json
    #[arg(long, value_name = "URL|DIR")]
    index: String,
    #[command(flatten)]
    printed: OutputArgs,
}

#[derive(Args)]
pub struct AddArgs {
    /// File or URL of a pack, or its name in --index
    #[arg(value_name = "FILE|URL|NAME")]
    pack: String,
    /// URL or directory that contains index.json
    #[arg(long, value_name = "URL|DIR")]
    index: Option<String>,
    /// Public key of the publisher [default: the signer of the installed version]
    #[arg(long, value_name = "KEY")]
    signer: Option<PublicKey>,
    #[command(flatten)]
    store: BackendArgs,
}

pub fn run(command: &PacksCommand) -> Result<()> {
    match command {
        PacksCommand::Create(args) => create(args),
        PacksCommand::Search(args) => search(args),
        PacksCommand::Add(AddArgs { pack, index, signer, store }) => {
            let origin = match index {
                Some(index) => Origin::Index(files::absolute(index)?),
                None => Origin::File(
                    files::absolute(pack).context("to add a pack by name, pass --index")?,
                ),
            };
            install::add(pack, origin, *signer, store)
        }
        PacksCommand::Update { names, store } => install::update(names, store),
        PacksCommand::Remove { name, store } => install::remove(name, store),
        PacksCommand::List { store, printed } => {
            list(store.read(PACKS, files::open_installed)?, printed)
        }
    }
}

fn create(CreateArgs { dir, key, out }: &CreateArgs) -> Result<()> {
    let key =
        SigningKey::parse(&host::files::read(key)?).with_context(|| key.display().to_string())?;
    let pack = files::read_dir(dir).and_then(|files| Ok(Pack::sign(&files, &key)?));
    let pack = pack.with_context(|| dir.display().to_string())?;
    // The pack is tested on its own, without any other added parsers.
    let summary = content::test(&pack, &Default::default()).context("no pack was created")?;

    let path = files::publish(out, &pack)?;
    println!("wrote {}: {summary}", path.display());
    println!("users add it with --signer {}", pack.signer());
    Ok(())
}

fn search(SearchArgs { words, index, printed }: &SearchArgs) -> Result<()> {
    let mut packs = files::fetch_index(index)?.packs;
    packs.retain(|pack| {
        let text = format!("{} {}", pack.name, pack.description).to_lowercase();
        words.iter().all(|word| text.contains(&word.to_lowercase()))
    });

    emit(printed.output, &json!({ "packs": packs }), || {
        let lines: Vec<_> =
            packs.iter().map(|pack| format!("{pack}  {}", visible(&pack.description))).collect();
        if lines.is_empty() { "no pack matches".into() } else { lines.join("\n") }
    })
}

fn list(mut installed: Installed, printed: &OutputArgs) -> Result<()> {
    for pack in installed.packs.values_mut() {
        *pack.origin.location_mut() = redact_url(pack.origin.location());
    }

    emit(printed.output, &json!({ "packs": Vec::from_iter(installed.packs.values()) }), || {
        if installed.packs.is_empty() {
            return "no packs; see `watchfire packs add`".into();
        }
        let lines = installed.packs.values().map(|pack| {
            format!(
                "{}  from {}, signed by {}",
                pack.manifest,
                visible(pack.origin.location()),
                visible(&pack.signer)
            )
        });
        lines.collect::<Vec<_>>().join("\n")
    })
}
