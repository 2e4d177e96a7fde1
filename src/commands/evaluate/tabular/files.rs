//! Reads tables from files, and decodes them as flows if they have Zeek's columns.

use anyhow::{Context, Result, bail};
use host::{ByteSource, Place};
use intake::table::{self, Role};
use intake::{Decoder, Options};
use learning::evaluation::{Sheet, Use};
use std::borrow::Cow;
use std::io::Read as _;
use std::path::Path;
use std::sync::Arc;
use threat::{EventBatch, SourceId};

/// The columns that identify a table as a flow log.
const FLOW_COLUMNS: [&str; 4] = ["ts", "id.orig_h", "id.resp_h", "proto"];

/// A table file and its parsed cells.
pub struct Table {
    bytes: Vec<u8>,
    pub sheet: Sheet,
    /// Whether the table is a flow log.
    pub flows: bool,
}

/// The events of a flow log, one per row.
pub struct Events {
    pub batches: Vec<Arc<EventBatch>>,
}

/// Reads a table that has the column `label`. Columns that match a name in `known` take that
/// spelling, however the file spells them.
pub fn read(path: &Path, label: &str, known: &[String]) -> Result<Table> {
    let named = || path.display().to_string();
    let mut bytes = Vec::new();
    let mut text = ByteSource::open(&Place::File(path.to_owned()))?;
    text.read_to_end(&mut bytes)?;
    for problem in text.problems() {
        eprintln!("watchfire: {}: {problem}", named());
    }
    let (mut table, start) = table::Table::find(&bytes, &[label]).with_context(named)?;
    let mut names: Vec<String> = table.names().iter().map(ToString::to_string).collect();
    for name in known.iter().map(String::as_str).chain([label]) {
        if let Some(place) = table.column(name) {
            name.clone_into(&mut names[place]);
        }
    }
    let uses = uses(&names);
    let time = uses.iter().position(|u| *u == Use::Time);
    if let Some(time) = time {
        table.order_dates(time, &bytes[start..], true);
    }
    let label = names.iter().position(|n| n == label);
    let columns = names.iter().map(String::as_str).zip(uses);
    let mut sheet = Sheet::new(columns).with_context(named)?;
    let mut untimed = None;
    let first = 1 + bytes[..start].iter().filter(|b| **b == b'\n').count() as u64;
    for (number, line) in (first..).zip(bytes[start..].split_inclusive(|b| *b == b'\n')) {
        let text = table::line(line);
        let cells = match table.row(&text) {
            Ok(Some(cells)) => cells,
            Ok(None) => continue,
            Err(intake::Error::Columns { found, expected }) => {
                bail!("{}: line {number}: {found} cells, the header names {expected}", named())
            }
            Err(error) => bail!("{}: line {number}: {error}", named()),
        };
        let cells = cells.into_iter().enumerate().map(|(place, cell)| {
            if Some(place) == label {
                return cell;
            }
            if Some(place) == time && !table::absent(&cell) {
                return match table.time(&cell, 0) {
                    Ok(time) => time.secs_f64().to_string().into(),
                    Err(error) => {
                        untimed.get_or_insert((number, error));
                        "".into()
                    }
                };
            }
            value(&table, cell)
        });
        let cells: Vec<Cow<'_, str>> = cells.collect();
        sheet.push(number, cells.iter().map(AsRef::as_ref)).with_context(named)?;
    }
    if let Some((line, error)) = untimed {
        eprintln!("watchfire: {}: line {line}: {error}; such rows keep their order", named());
    }
    let flows = FLOW_COLUMNS.iter().all(|c| table.column(c).is_some());
    Ok(Table { bytes, sheet, flows })
}

/// Normalizes a cell for training: missing values become empty, and decimal commas become points.
/// Infinite values are left as they are, so that they get reported.
fn value<'a>(table: &table::Table, cell: Cow<'a, str>) -> Cow<'a, str> {
    match table.number(&cell) {
        Ok(None) if !cell.parse().is_ok_and(f64::is_infinite) => "".into(),
        Ok(Some(number)) if cell.contains(',') => number.to_string().into(),
        _ => cell,
    }
}

/// Infers the use of each column from its name. The best candidates become the time and entity
/// columns; other times, identifiers and labels are excluded.
fn uses(names: &[String]) -> Vec<Use> {
    let roles: Vec<_> = names.iter().map(|n| table::role(n)).collect();
    let best = |wanted: Role| {
        let of = |(place, role): (usize, &Option<(Role, usize)>)| match role {
            Some((role, rank)) if *role == wanted => Some((*rank, place)),
            _ => None,
        };
        roles.iter().enumerate().filter_map(of).min().map(|(_, place)| place)
    };
    let (time, entity) = (best(Role::Time), best(Role::Entity));
    let of = |(place, role): (usize, &Option<(Role, usize)>)| match role {
        _ if Some(place) == time => Use::Time,
        _ if Some(place) == entity => Use::Entity,
        Some((Role::Time, _)) => Use::Out("a time"),
        Some((Role::Entity | Role::Identifier, _)) => Use::Out("an identifier"),
        Some((Role::Label, _)) => Use::Out("another label"),
        None => Use::Open,
    };
    roles.iter().enumerate().map(of).collect()
}

/// Decodes a flow log as `detect` does. Fails unless every row yields a flow.
pub fn events(table: &Table, path: &Path) -> Result<Events> {
    let mut decoder = Decoder::new(SourceId(0), Options::default());
    decoder.push(&table.bytes);
    decoder.finish();
    let mut batches = Vec::new();
    while let Some(mut batch) = decoder.next_batch(true) {
        batch.sequence = batches.len() as u64;
        batches.push(Arc::new(batch));
    }
    if let Some(bad) = decoder.quarantine().kept.first() {
        bail!("{}: line {}: {}", path.display(), bad.position.line, bad.reason);
    }
    let lines = batches.iter().flat_map(|b| &b.events).map(|e| e.position.line);
    let rows = (0..table.sheet.len()).map(|r| table.sheet.line(r));
    if let Some((_, row)) = lines.clone().zip(rows).find(|(event, row)| event != row) {
        bail!("{}: line {row} is no flow", path.display());
    }
    if lines.count() != table.sheet.len() {
        bail!("{}: some rows are no flows", path.display());
    }
    Ok(Events { batches })
}

/// Quotes a CSV cell if necessary.
pub fn quoted(cell: &str) -> Cow<'_, str> {
    if cell.contains([',', '"', '\n']) {
        Cow::Owned(format!("\"{}\"", cell.replace('"', "\"\"")))
    } else {
        Cow::Borrowed(cell)
    }
}
