//! `watchfire context`: manages the tables that add locations and asset details to events.
//!
//! A cluster replicates each table as a document. `BackendArgs::read` and `edit` pass their
//! callback a state directory: the local one, or a temporary copy of those documents.

use crate::backend::BackendArgs;
use crate::prompt::{OutputArgs, emit};
use anyhow::Result;
use clap::{Args, Subcommand};
use domain::Host;
use domain::context::{DOCUMENT_PREFIX, Party, to_text};
use enrichment::{SharedTables, TableSummary, named};
use formatting::{plural, time, visible};
use host::paths::state_dir;
use pipeline::adapters::context::{AddedTable, TableSources, TableStore, document_name, read};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

/// The interval at which `detect --follow` checks whether a table has changed.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

const AFTER_HELP: &str = "\
A table is a MaxMind DB file (GeoIP2 or GeoLite2 City, Country or ASN) or a CSV file. The header of
a CSV file has one of the columns network, host, ip or account, and any of name, owner, zone and
criticality. Changes apply to a cluster and to `detect --follow` without a restart.

Examples:
  watchfire context add city GeoLite2-City.mmdb
  watchfire context add servers servers.csv        add the table, or replace it
  watchfire context lookup 10.1.0.5
  watchfire context list
  watchfire context remove servers
  watchfire detect --context servers.csv logs/     use a table for this run only";

/// The subcommands of `watchfire context`.
#[derive(Subcommand)]
#[command(after_help = AFTER_HELP)]
pub enum ContextCommand {
    /// Add or replace a table
    Add {
        /// Name of the table
        name: String,
        /// MaxMind DB or CSV file, optionally compressed with gzip
        path: PathBuf,
        #[command(flatten)]
        place: TableStoreArgs,
    },
    /// Show all tables
    List(TableStoreArgs),
    /// Show the fields that the tables add for an address, host or account
    Lookup {
        /// Address, host name or account
        subject: String,
        #[command(flatten)]
        place: TableStoreArgs,
    },
    /// Remove a table
    Remove {
        /// Name of the table
        name: String,
        #[command(flatten)]
        place: TableStoreArgs,
    },
}

/// The location of the tables.
#[derive(Args)]
pub struct TableStoreArgs {
    #[command(flatten)]
    store: BackendArgs,
    #[command(flatten)]
    printed: OutputArgs,
}

/// The `--context` option.
#[derive(Args)]
pub struct ContextArgs {
    /// Also add context from this table: a MaxMind DB or CSV file (see `watchfire context`)
    #[arg(long, value_name = "FILE")]
    context: Vec<PathBuf>,
}

impl ContextArgs {
    /// Loads the given tables and those in `state`. With `follow`, reloads them when they change.
    pub fn load(&self, state: Option<PathBuf>, follow: bool) -> Result<SharedTables> {
        let sources = TableSources { files: self.context.clone(), states: Vec::from_iter(state) };
        // Stamps change when the files do. They are taken before loading, so that a change during
        // the load causes a reload.
        let mut loaded = sources.stamps();
        let tables = SharedTables::new(sources.load()?);
        if !follow {
            return Ok(tables);
        }

        let shared = tables.clone();
        // The thread ends with the process.
        std::thread::spawn(move || {
            let mut previous = loaded.clone();
            loop {
                std::thread::sleep(POLL_INTERVAL);
                let current = sources.stamps();
                // A file that has changed since the last poll may still be incomplete.
                if current == previous && current != loaded {
                    loaded.clone_from(&current);
                    reload(&sources, &shared);
                }
                previous = current;
            }
        });
        Ok(tables)
    }
}

fn reload(sources: &TableSources, tables: &SharedTables) {
    match sources.load().map(|new| tables.replace(new)) {
        Ok(()) => eprintln!("watchfire: reloaded the context tables"),
        Err(error) => {
            let reason = visible(&error.to_string());
            eprintln!("watchfire: still using the previous context tables: {reason}");
        }
    }
}

/// Loads the tables of state directories, in order of precedence.
pub fn load_tables(states: Vec<PathBuf>) -> Result<SharedTables> {
    Ok(SharedTables::new(TableSources { files: Vec::new(), states }.load()?))
}

/// Loads the tables of the local state or of a cluster.
pub fn fetch_tables(store: &BackendArgs) -> Result<SharedTables> {
    store.read(DOCUMENT_PREFIX, |state| load_tables(vec![state_dir(state)]))
}

pub fn run(command: &ContextCommand) -> Result<()> {
    match command {
        ContextCommand::Add { name, path, place } => {
            let add = |state| Ok(TableStore(&state_dir(state)).add(name, path)?);
            let AddedTable { summary, is_replaced } =
                place.store.edit(&document_name(name), add)?;
            let verb = if is_replaced { "replaced" } else { "added" };
            let text = || format!("{verb} {}", describe(name, &summary));
            emit(place.printed.output, &to_json(name, &summary), text)
        }
        ContextCommand::Remove { name, place } => {
            let remove = |state| Ok(TableStore(&state_dir(state)).remove(name)?);
            place.store.edit(&document_name(name), remove)?;
            emit(place.printed.output, &json!({ "removed": name }), || format!("removed {name}"))
        }
        ContextCommand::List(place) => list(place),
        ContextCommand::Lookup { subject, place } => lookup(subject, place),
    }
}

fn list(place: &TableStoreArgs) -> Result<()> {
    let all: Vec<(String, TableSummary)> = place.store.read(DOCUMENT_PREFIX, |state| {
        let all = TableStore(&state_dir(state)).all()?;
        all.into_iter().map(|table| Ok((table.name, read(&table.path)?.summary))).collect()
    })?;

    let value: Value = all.iter().map(|(name, summary)| to_json(name, summary)).collect();
    emit(place.printed.output, &value, || match &all[..] {
        [] => "no tables; `watchfire context add NAME PATH` adds one".to_owned(),
        all => {
            all.iter().map(|(name, summary)| describe(name, summary)).collect::<Vec<_>>().join("\n")
        }
    })
}

/// Prints the fields that an event would get with `subject` as its source host or as its user.
fn lookup(subject: &str, place: &TableStoreArgs) -> Result<()> {
    let tables = fetch_tables(&place.store)?.current();
    // The host is not taken to be local, so `web.example.com` does not match a row for `web`.
    let host = tables.host(&Host::parse(subject));
    let account = tables.account(subject);
    let fields = named(&host, Party::Source).chain(named(&account, Party::User));
    let fields: BTreeMap<_, _> = fields.map(|(name, value)| (name, to_text(&value))).collect();

    emit(place.printed.output, &json!(fields), || {
        if fields.is_empty() {
            return format!("no table lists {}", visible(subject));
        }
        let lines = fields.iter().map(|(name, value)| format!("{name:28} {}", visible(value)));
        lines.collect::<Vec<_>>().join("\n")
    })
}

fn to_json(name: &str, summary: &TableSummary) -> Value {
    let mut value = json!(summary);
    value["name"] = name.into();
    value
}

fn describe(name: &str, summary: &TableSummary) -> String {
    let content = match summary {
        TableSummary::Geoip { database, built } => format!("{database}, built {}", time(*built)),
        TableSummary::Assets { of, rows, ignored_columns } => {
            let rows = plural(*rows, of, &format!("{of}s"));
            match ignored_columns.join(", ").as_str() {
                "" => rows,
                ignored => format!("{rows}; ignored columns: {ignored}"),
            }
        }
    };
    format!("{name}: {}", visible(&content))
}
