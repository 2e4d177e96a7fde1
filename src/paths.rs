//! Loading of the inputs that several subcommands share: logs, rules, bundles and state.

use crate::commands::rules::{Library, Shelf};
use anyhow::{Context, Result, bail};
use detection::bundle::Bundle;
use detection::rules::{LoadProblem, RuleSet};
use host::{Place, Walk, walk};
use indicators::Set;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use unpacking::{Source, Unpacked};

/// The readable inputs with their sizes, and the unreadable ones with the reason.
pub type Found = (Vec<(Place, Option<u64>)>, Vec<(String, String)>);

/// Name of the state file within the state directory.
const STATE_FILE: &str = "state.redb";

/// Expands paths into inputs. Unreadable paths are returned as problems rather than failing the
/// call.
pub fn logs(paths: &[PathBuf]) -> Found {
    found(walk(paths))
}

/// Expands paths into logs to follow, skipping rotated files.
pub fn followed(paths: &[PathBuf]) -> Result<Found> {
    if paths.iter().any(|path| path.as_os_str() == "-") {
        bail!("--follow reads files; omit it to read standard input to its end");
    }
    let (walked, left_out) = host::followed(paths);
    if let Some(first) = left_out.first() {
        let more = match left_out.len() - 1 {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        eprintln!("watchfire: {first}{more}: not followed, because it is a rotated log");
    }
    Ok(found(walked))
}

fn found(found: Walk) -> Found {
    let mut problems: Vec<(String, String)> =
        found.problems.into_iter().map(|p| (p.place.to_string(), p.why)).collect();
    if found.more_problems > 0 {
        problems.push(("(others)".into(), format!("{} more problems", found.more_problems)));
    }
    (found.inputs.into_iter().map(|i| (i.place, i.size)).collect(), problems)
}

/// Explains why none of `paths` yields a readable log.
pub fn nothing(paths: &[PathBuf]) -> String {
    let found = walk(paths);
    let mut why = Vec::new();
    if !found.empty.is_empty() {
        why.push(format!("empty files: {}", found.empty.len()));
    }
    if found.hidden > 0 {
        why.push(format!("hidden files, which are read only when named: {}", found.hidden));
    }
    if found.special > 0 {
        why.push(format!("sockets, devices and pipes in folders: {}", found.special));
    }
    match (why.is_empty(), found.problems.is_empty()) {
        (false, _) => why.join("; "),
        (true, false) => "none of the files can be read as a log".to_owned(),
        (true, true) => "there are no files here".to_owned(),
    }
}

/// Loads the active Sigma rules: those in `paths`, those added to `store` and, if `built_in` is
/// set, the built-in rules. Rules that fail to load or can never fire are reported on standard
/// error and do not affect the others. The returned set also matches `indicators`.
pub fn rules(paths: &[PathBuf], pack: bool, shelf: Shelf, indicators: Set) -> Result<Arc<RuleSet>> {
    let library = Library::in_use(paths, pack, shelf)?;
    let unread = library.rules.unread();
    if !unread.is_empty() && !library.has_added() {
        let rules: usize = unread.iter().map(|(_, rules)| rules).sum();
        let first: Vec<&str> = unread.iter().take(10).map(|(source, _)| source.as_str()).collect();
        let more = if unread.len() > 10 { ", ..." } else { "" };
        eprintln!(
            "watchfire: {rules} rules can never fire, because no supported log has their log \
             source: {}{more}",
            first.join(", ")
        );
    }
    Ok(Arc::new(library.rules.with_indicators(Arc::new(indicators))))
}

/// Prints rule loading problems to standard error.
pub fn tell(problems: &[LoadProblem]) {
    for problem in problems.iter().take(10) {
        let what = if problem.loaded { "rule loaded partially" } else { "rule not loaded" };
        eprintln!("watchfire: {what}: {}: {}", problem.file, problem.reason);
    }
    if problems.len() > 10 {
        eprintln!("watchfire: {} more problems with rules", problems.len() - 10);
    }
}

/// Returns the name and text of each YAML file in `paths`, searching directories recursively.
pub fn yaml(paths: &[PathBuf]) -> Result<Vec<(String, String)>> {
    let mut files = Vec::new();
    for path in paths {
        if !path.exists() {
            bail!("{}: no such file or folder of rules", path.display());
        }
        collect(path, &mut files)?;
    }
    Ok(files)
}

fn collect(path: &Path, files: &mut Vec<(String, String)>) -> Result<()> {
    if path.is_dir() {
        return entries(path)?.iter().try_for_each(|entry| collect(entry, files));
    }
    if path.extension().is_some_and(|e| e == "yml" || e == "yaml") {
        let text = std::fs::read_to_string(path).with_context(|| path.display().to_string())?;
        files.push((path.display().to_string(), text));
    }
    Ok(())
}

/// Returns the entries of a directory, sorted by name.
pub fn entries(folder: &Path) -> Result<Vec<PathBuf>> {
    let read = std::fs::read_dir(folder).with_context(|| folder.display().to_string())?;
    let mut entries: Vec<PathBuf> = read.filter_map(|e| e.ok().map(|e| e.path())).collect();
    entries.sort();
    Ok(entries)
}

/// Reads a text file, accepting a byte order mark and UTF-16.
pub fn text(path: &Path) -> Result<String> {
    let read = || -> Result<String> {
        let source = Source::File(Box::new(std::fs::File::open(path)?));
        let text = std::io::read_to_string(Unpacked::new(source)?)?;
        Ok(text.trim_start_matches('\u{feff}').to_owned())
    };
    read().with_context(|| path.display().to_string())
}

/// Reads and validates a bundle file.
pub fn bundle(path: &Path) -> Result<Bundle> {
    let bytes = std::fs::read(path).with_context(|| path.display().to_string())?;
    Bundle::decode(&bytes).with_context(|| {
        format!("{}: not a usable bundle; `watchfire train` makes one", path.display())
    })
}

/// Returns the path of the state file in `dir`, or in the default state directory.
pub fn state(folder: Option<PathBuf>) -> PathBuf {
    host::paths::state_dir(folder).join(STATE_FILE)
}
