//! Loading of the inputs that several subcommands share: logs, rules, bundles and state.

pub use admin::rules::published::is_yaml;
use anyhow::{Context, Result, bail};
use domain::IntakeCounts;
use formatting::{plural, visible};
use host::extraction::extract_archives;
use host::{ByteSource, InputLocation, Packing, WalkResult, walk_with_hidden};
use indicatif::ProgressBar;
use models::bundle::Bundle;
use pipeline::malformed;
use rules::LoadProblem;
use standalone::{RejectedInput, RunInput};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;
use unpacking::{Source, Unpacked};

/// Readable inputs, each with its size if known.
pub type Inputs = Vec<RunInput>;

/// The readable inputs, and the unreadable ones with the reason.
pub type ExpandedInputs = (Inputs, Vec<RejectedInput>);

const STATE_FILE: &str = "state.redb";

/// The problems with rules that are printed. The others are counted.
const MAX_PROBLEMS: usize = 10;

/// Expands paths into inputs, and the archives that `is_wanted` accepts into their members.
fn extracted(paths: &[PathBuf], is_wanted: &dyn Fn(&Path) -> bool) -> ExpandedInputs {
    let mut walked = walk_with_hidden(paths);
    let mut spinner = None;
    extract_archives(&mut walked, &mut |archive| {
        let spinner = spinner.get_or_insert_with(ProgressBar::new_spinner);
        spinner.set_message(format!("extracting {}", visible(&archive.to_string_lossy())));
        is_wanted(archive)
    });
    reject_unsupported(&mut walked);
    spinner.inspect(ProgressBar::finish_and_clear);
    expand(walked)
}

/// Moves the members and journals that cannot be opened to the problems. The first bytes do not
/// reveal a compressed program or a damaged header, and such a file must not end a command.
fn reject_unsupported(walked: &mut WalkResult) {
    walked.inputs.retain(|input| {
        let is_member = matches!(input.location, InputLocation::Member(_));
        let is_packed_member = is_member && input.packing != Packing::Plain;
        if !is_packed_member && input.packing != Packing::JournalFile {
            return true;
        }
        let Err(error) = ByteSource::open(&input.location) else { return true };

        let name = input.location.to_string();
        let reason = pipeline::inputs::reason(&name, &error.into());
        walked.problems.push(RejectedInput { name, reason, is_stray: false });
        false
    });
}

pub fn print_problem(problem: &RejectedInput) {
    eprintln!("watchfire: {}: {}", visible(&problem.name), problem.reason);
}

/// Returns whether no log is among the paths that could not be read.
pub fn are_all_stray(problems: &[RejectedInput]) -> bool {
    problems.iter().all(|problem| problem.is_stray)
}

/// Returns whether more than a few records of the `log` were malformed. It was found under `paths`.
pub fn has_many_malformed(log: &str, counts: &IntakeCounts, paths: &[PathBuf]) -> bool {
    let log = Path::new(log);
    malformed::has_many(log, paths.iter().any(|path| path == log), counts)
}

/// Expands paths into logs that are read once, and prints each problem. Fails if there is no log.
/// `verb` names the purpose in that error.
pub fn require_logs(paths: &[PathBuf], verb: &str) -> Result<ExpandedInputs> {
    let follow = false;
    let (inputs, problems) = find_logs(paths, follow)?;
    ensure_any_log(&inputs, paths, verb)?;
    Ok((inputs, problems))
}

/// Expands the paths of a command that has a `--follow` option, and prints each problem.
pub fn find_logs(paths: &[PathBuf], follow: bool) -> Result<ExpandedInputs> {
    find_logs_with(paths, follow, &|_| true)
}

/// Like [`find_logs`]. An archive that `is_extracted` rejects is read as one log.
pub fn find_logs_with(
    paths: &[PathBuf],
    follow: bool,
    is_extracted: &dyn Fn(&Path) -> bool,
) -> Result<ExpandedInputs> {
    let (inputs, problems) = if follow { followed(paths)? } else { extracted(paths, is_extracted) };
    problems.iter().for_each(print_problem);
    Ok((inputs, problems))
}

/// Finds the logs that appear under followed paths, such as the file of a new day.
pub struct NewLogs {
    paths: Vec<PathBuf>,
    known: BTreeSet<String>,
}

impl NewLogs {
    /// The time between two scans.
    pub const INTERVAL: Duration = Duration::from_secs(2);

    pub fn new(paths: &[PathBuf], known: &Inputs) -> Self {
        let known = known.iter().map(|input| input.location.to_string()).collect();
        Self { paths: paths.to_vec(), known }
    }

    /// Returns the logs that no earlier scan has found.
    pub fn scan(&mut self) -> Inputs {
        let (walked, _rotated) = host::walk_followable(&self.paths);
        let (mut inputs, _problems) = expand(walked);
        inputs.retain(|input| self.known.insert(input.location.to_string()));
        inputs
    }
}

/// Fails with "nothing to `verb`" and the reason if `paths` have yielded no `inputs`.
pub fn ensure_any_log(inputs: &Inputs, paths: &[PathBuf], verb: &str) -> Result<()> {
    if inputs.is_empty() {
        bail!("nothing to {verb}: {}", explain_no_input(paths));
    }
    Ok(())
}

/// Expands paths into logs to follow, skipping rotated files.
fn followed(paths: &[PathBuf]) -> Result<ExpandedInputs> {
    if paths.iter().any(|path| path.as_os_str() == "-") {
        bail!("--follow reads files, not `-`; omit --follow to read standard input");
    }

    let (walked, rotated) = host::walk_followable(paths);
    if let Some(first) = rotated.first() {
        let more = match rotated.len() - 1 {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        eprintln!("watchfire: {first}{more}: skipped: --follow ignores rotated logs");
    }
    if walked.hidden > 0 {
        let hidden =
            plural(walked.hidden, "hidden file or directory", "hidden files or directories");
        eprintln!("watchfire: skipped {hidden}: --follow reads only those that you name");
    }
    Ok(expand(walked))
}

fn expand(walked: WalkResult) -> ExpandedInputs {
    let mut problems = walked.problems;
    if walked.more_problems > 0 {
        problems.push(RejectedInput {
            name: "(others)".into(),
            reason: format!("{} more problems", walked.more_problems),
            is_stray: walked.more_strays == walked.more_problems,
        });
    }
    (walked.inputs.into_iter().map(RunInput::from).collect(), problems)
}

/// Says why `paths` contain no log, for an error message.
fn explain_no_input(paths: &[PathBuf]) -> String {
    let walked = walk_with_hidden(paths);
    let mut reasons = Vec::new();
    if !walked.empty.is_empty() {
        reasons.push(format!("empty files: {}", walked.empty.len()));
    }
    if walked.special > 0 {
        reasons.push(format!("sockets, devices and pipes skipped: {}", walked.special));
    }

    // Any inputs are archives without a log.
    match (reasons.is_empty(), walked.problems.is_empty() && walked.inputs.is_empty()) {
        (false, _) => reasons.join("; "),
        (true, false) => "none of the files can be read as a log".to_owned(),
        (true, true) => "no files found".to_owned(),
    }
}

/// Returns whether every rule was loaded, if only in part.
pub fn are_all_loaded(problems: &[LoadProblem]) -> bool {
    problems.iter().all(|problem| problem.loaded)
}

pub fn report_problems(problems: &[LoadProblem]) {
    for problem in problems.iter().take(MAX_PROBLEMS) {
        let outcome = if problem.loaded { "rule loaded partially" } else { "rule not loaded" };
        eprintln!("watchfire: {outcome}: {}: {}", problem.file, problem.reason);
    }
    if problems.len() > MAX_PROBLEMS {
        eprintln!("watchfire: {} more problems with rules", problems.len() - MAX_PROBLEMS);
    }
}

/// Returns the name and text of each YAML file in `paths`, searching directories recursively.
pub fn yaml_files(paths: &[PathBuf]) -> Result<Vec<(String, String)>> {
    let mut files = Vec::new();
    for path in paths {
        if !path.exists() {
            bail!("{}: no such rule file or directory", path.display());
        }
        collect(path, &mut files)?;
    }
    Ok(files)
}

fn collect(path: &Path, files: &mut Vec<(String, String)>) -> Result<()> {
    if path.is_dir() {
        for entry in entries(path)? {
            collect(&entry, files)?;
        }
    } else if is_yaml(path) {
        let text = read_text(path)?;
        if text.trim().is_empty() {
            eprintln!("watchfire: {}: the file is empty", path.display());
        }
        files.push((path.display().to_string(), text));
    }
    Ok(())
}

/// Returns the entries of a directory, sorted by name.
pub fn entries(dir: &Path) -> Result<Vec<PathBuf>> {
    let read = std::fs::read_dir(dir).with_context(|| dir.display().to_string())?;
    let mut entries: Vec<PathBuf> = read.flatten().map(|entry| entry.path()).collect();
    entries.sort();
    Ok(entries)
}

/// Reads a text file, accepting a byte order mark and UTF-16.
pub fn read_text(path: &Path) -> Result<String> {
    let read = || -> Result<String> {
        let source = Source::File(Box::new(std::fs::File::open(path)?));
        let text = std::io::read_to_string(Unpacked::new(source)?)?;
        Ok(text.trim_start_matches('\u{feff}').to_owned())
    };
    read().with_context(|| path.display().to_string())
}

pub fn read_bundle(path: &Path) -> Result<Bundle> {
    let bytes = std::fs::read(path).with_context(|| path.display().to_string())?;
    let decode = || -> Result<Bundle> {
        let bundle = Bundle::decode(&bytes)?;
        // Only a check: the window models and the pretrained ones must be readable too.
        entities::Snapshot::from_bundle(&bundle)?;
        pretrained::PretrainedModels::from_bundle(&bundle)?;
        Ok(bundle)
    };
    decode().with_context(|| {
        format!("{}: not a usable bundle; create one with `watchfire train`", path.display())
    })
}

/// Returns the path of the state file in `dir`, or in the default state directory.
pub fn state_file(dir: Option<PathBuf>) -> PathBuf {
    host::paths::state_dir(dir).join(STATE_FILE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn yaml_extension_may_have_any_case() {
        let names = ["a.yml", "A.YML", "a.Yaml", "a.txt", "yml"];
        assert_eq!(names.map(|name| is_yaml(Path::new(name))), [true, true, true, false, false]);
    }
}
