//! `watchfire bundle inspect`: describes bundle files, or the bundles in a state directory.

use crate::options::FormatArgs;
use crate::paths;
use anyhow::{Result, ensure};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use coordination::model_switch::ModelScope;
use domain::DetectorKind;
use serde_json::Value;
use std::path::PathBuf;
use store::Store;

#[derive(Args)]
pub struct Arguments {
    /// Bundle files to inspect [default: list the bundles in the state directory]
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,
    /// State directory of `detect` [default: $XDG_STATE_HOME/watchfire or ~/.local/state/watchfire]
    #[arg(long, value_name = "DIR")]
    state: Option<PathBuf>,
    #[command(flatten)]
    format: FormatArgs,
}

pub fn run(arguments: &Arguments) -> Result<()> {
    let mut all: Vec<Value> = Vec::new();
    for file in &arguments.files {
        all.push(pipeline::recorder::describe(&paths::read_bundle(file)?));
    }
    if arguments.files.is_empty() {
        if let Some(dir) = &arguments.state {
            ensure!(dir.is_dir(), "--state: {} is not a directory", dir.display());
        }
        let path = paths::state_file(arguments.state.clone());
        if path.exists() {
            for entry in Store::open(&path)?.view()?.bundles()? {
                all.push(serde_json::from_str(&entry.metadata)?);
            }
        }
        if all.is_empty() && !arguments.format.is_json() {
            println!("no bundles in {}; create one with `watchfire train`", path.display());
        }
    }

    if arguments.format.is_json() {
        println!("{}", serde_json::to_string_pretty(&all)?);
    } else {
        for bundle in &all {
            show(bundle);
        }
    }
    Ok(())
}

/// Prints a bundle's metadata, in the form that `pipeline::recorder::describe` returns.
pub fn show(bundle: &Value) {
    let text = |key: &str| bundle[key].as_str().unwrap_or("?").to_owned();
    println!("bundle {} version {} seed {}", text("id"), bundle["version"], bundle["seed"]);
    let labels = if bundle["labelled"] == true { ", with analyst labels" } else { "" };
    println!("  from {}{labels}", text("origin"));

    for (class, models) in bundle["classes"].as_object().into_iter().flatten() {
        let kinds: Vec<&str> =
            models["models"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
        println!(
            "  {class:15} {:>7} training rows; detectors: {}",
            models["rows"],
            kinds.join(", ")
        );
    }
    if let Some(baselines) = bundle["windows"]["baselines"].as_u64() {
        let kinds = DetectorKind::PER_WINDOW.map(DetectorKind::name).join(", ");
        println!("  {:15} {baselines:>7} stored baselines; detectors: {kinds}", "window");
    }
    if let Some(terms) = bundle["pretrained"]["terms"].as_u64() {
        let kinds = DetectorKind::PRETRAINED.map(DetectorKind::name).join(", ");
        println!("  {:15} {terms:>7} weighted terms; detectors: {kinds}", "pretrained");
    }
}

/// Parses the name of a model in an option.
pub fn model_parser() -> impl TypedValueParser<Value = DetectorKind> {
    PossibleValuesParser::new(DetectorKind::ALL.map(DetectorKind::name))
        .try_map(|name| ModelScope::parse_model(&name))
}
