//! `watchfire indicators`: manages lists of malicious addresses, domains, URLs and files.

use crate::documents::Whose;
use crate::prompt::{Output, Printed, print, print_json, say};
use anyhow::Result;
use clap::{Args, Subcommand};
use indicators::{Account, Builder, Set};
use pipeline::adapters::documents::LISTS;
use pipeline::adapters::indicators::{Listed, Lists, read};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;
use text::{list, number, time, visible};

const AFTER: &str = "\
Reads plain text (one a line, with comments), CSV (finds the column), STIX 2.1 bundles and MISP
events, also compressed and defanged (hxxp://, 1.2.3[.]4). A path may be a folder. Later runs of
`detect` with this state report what the lists name; nodes take lists from their data folder
(`--state`) or from `indicators` in their configuration, when they start; with `--cluster` a list is
given to all nodes, which use it at once. Private addresses, public
resolvers, expired indicators and those that are not for detection (`to_ids: false`) are left out.

Examples:
  watchfire indicators add feodo ipblocklist.csv
  watchfire indicators update feodo                read the same file again
  watchfire indicators update feodo new.csv
  watchfire indicators list
  watchfire indicators remove feodo
  watchfire detect --indicators bundle.json logs/  use a list once";

#[derive(Subcommand)]
#[command(after_help = AFTER)]
pub enum Indicators {
    /// Add an indicator list for later runs
    Add {
        /// Name of the list, as shown in findings
        name: String,
        /// File or directory with indicators
        path: PathBuf,
        #[command(flatten)]
        place: State,
    },
    /// Reload a list
    Update {
        /// Name of the list
        name: String,
        /// File or directory with indicators [default: the list's original path]
        path: Option<PathBuf>,
        #[command(flatten)]
        place: State,
    },
    /// Show all lists with their indicator counts
    List(State),
    /// Remove a list
    Remove {
        /// Name of the list
        name: String,
        #[command(flatten)]
        place: State,
    },
}

#[derive(Args)]
pub struct State {
    #[command(flatten)]
    whose: Whose,
    #[command(flatten)]
    printed: Printed,
}

impl State {
    /// Calls `edit` with the selected indicator lists.
    fn with<T>(&self, act: impl FnOnce(&Lists) -> Result<T>) -> Result<T> {
        self.whose.with(LISTS, |state| act(&Lists::of(&host::paths::state_dir(state))))
    }

    fn tell(&self, list: &Listed) -> Result<()> {
        say(self.printed.output, &json!(list), || line(list).trim_end().to_owned())
    }
}

pub fn run(what: &Indicators) -> Result<ExitCode> {
    match what {
        Indicators::Add { name, path, place } => {
            place.tell(&place.with(|lists| Ok(lists.add(name, path)?))?)?;
        }
        Indicators::Update { name, path, place } => {
            place.tell(&place.with(|lists| Ok(lists.update(name, path.as_deref())?))?)?;
        }
        Indicators::Remove { name, place } => {
            place.with(|lists| Ok(lists.remove(name)?))?;
            say(place.printed.output, &json!({ "removed": name }), || {
                format!("{name} is removed")
            })?;
        }
        Indicators::List(place) => {
            let all = place.with(|lists| Ok(lists.all()?))?;
            if place.printed.output == Output::Json {
                print_json(&json!(all))?;
            } else if all.is_empty() {
                print("no lists; `watchfire indicators add NAME PATH` adds one\n")?;
            } else {
                print(&all.iter().map(line).collect::<String>())?;
            }
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn line(list: &Listed) -> String {
    let (name, source) = (&list.name, visible(&list.source.display().to_string()));
    let head = format!("{name}  {}\n", held(&list.account));
    format!("{head}  from {source} at {}\n{}", time(list.updated), left_out(&list.account))
}

/// Describes the number of indicators of each kind.
fn held(account: &Account) -> String {
    let kinds: Vec<String> =
        account.kept.iter().map(|(kind, n)| format!("{} {}", number(*n), kind.name())).collect();
    if kinds.is_empty() { "no indicators".to_owned() } else { list(&kinds) }
}

/// Describes the skipped entries, with the first example for each reason.
fn left_out(account: &Account) -> String {
    let line = |(why, left): (&String, &indicators::LeftOut)| {
        format!("  left out: {} {why} ({})\n", number(left.count), visible(&left.first))
    };
    account.left_out.iter().map(line).collect()
}

/// Builds the indicator set for a run from `files`, which become lists named after the file, and
/// from the lists in the `states` directories. Entries skipped in `files` are reported on standard
/// error.
pub fn set(files: &[PathBuf], states: &[PathBuf]) -> Result<Set> {
    let mut builder = Builder::default();
    for path in files {
        let name = path.file_stem().map_or("-".into(), |stem| stem.to_string_lossy());
        builder.list(&name);
        let account = read(path, &mut |indicator| builder.add(indicator))?;
        // Only a warning: a feed that happens to be empty must not prevent a node from starting.
        if account.total() == 0 {
            eprintln!("watchfire: {} has no usable indicator", path.display());
        }
        let left_out = left_out(&account);
        if !left_out.is_empty() {
            eprint!("watchfire: indicators of {}:\n{left_out}", path.display());
        }
    }
    for state in states {
        Lists::of(state).load(&mut builder)?;
    }
    Ok(builder.build())
}
