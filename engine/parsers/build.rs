//! Generates the list of built-in parsers, so that every file under `definitions/` is shipped.

#![allow(clippy::disallowed_methods, reason = "build scripts run on the build host")]

use std::fmt::Write;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo::rerun-if-changed=definitions");

    let mut names = Vec::new();
    for entry in std::fs::read_dir("definitions")? {
        let file = entry?.file_name();
        if let Some(name) = file.to_string_lossy().strip_suffix(".yml") {
            names.push(name.to_owned());
        }
    }
    names.sort();

    let root = std::env::var("CARGO_MANIFEST_DIR")?;
    let mut list = String::new();
    for name in names {
        write!(list, "({name:?}, include_str!({:?})),", format!("{root}/definitions/{name}.yml"))?;
    }
    std::fs::write(std::env::var("OUT_DIR")? + "/definitions.rs", format!("&[{list}]"))?;
    Ok(())
}
