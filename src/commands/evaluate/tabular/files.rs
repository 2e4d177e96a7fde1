//! Reads tables from files, and decodes them as flows if they have Zeek's columns.

use anyhow::{Context, Result, bail};
use domain::{EventBatch, SourceId};
use host::{ByteSource, InputLocation};
use learning::evaluation::{ColumnHint, Sheet};
use parsers::table::{self, ColumnRole, RankedRole};
use parsers::{Decoder, DecoderOptions};
use std::borrow::Cow;
use std::io::Read as _;
use std::path::Path;
use std::sync::Arc;

/// The columns that identify a table as a flow log.
const FLOW_COLUMNS: [&str; 4] = ["ts", "id.orig_h", "id.resp_h", "proto"];

/// A table file and its parsed cells.
pub struct TableFile {
    bytes: Vec<u8>,
    pub sheet: Sheet,
    pub is_flow_log: bool,
    /// Whether the file was read in full.
    pub is_complete: bool,
}

/// Reads a table that has the column `label`. Columns that match a name in `known` take that
/// spelling, however the file spells them.
pub fn read(path: &Path, label: &str, known: &[String]) -> Result<TableFile> {
    let file_name = || path.display().to_string();
    let (bytes, is_complete) = read_bytes(path)?;
    let (mut table, start) = table::Table::find(&bytes, &[label]).with_context(file_name)?;
    let mut names: Vec<String> = table.names().iter().map(ToString::to_string).collect();
    for name in known.iter().map(String::as_str).chain([label]) {
        if let Some(index) = table.column(name) {
            name.clone_into(&mut names[index]);
        }
    }

    let uses = column_uses(&names);
    let time = uses.iter().position(|hint| *hint == ColumnHint::Time);
    if let Some(time) = time {
        // Decides from the rows whether a date such as `05/12/2026` starts with the day.
        table.infer_date_order(time, &bytes[start..]);
    }
    let label = names.iter().position(|name| name == label);
    let columns = names.iter().map(String::as_str).zip(uses);
    let mut sheet = Sheet::new(columns).with_context(file_name)?;

    let mut time_error = None;
    let first_line = 1 + bytes[..start].iter().filter(|b| **b == b'\n').count() as u64;
    for (number, line) in (first_line..).zip(bytes[start..].split_inclusive(|b| *b == b'\n')) {
        let text = table::line(line);
        let cells = match table.row(&text) {
            Ok(Some(cells)) => cells,
            Ok(None) => continue,
            Err(parsers::Error::Columns { found, expected }) => {
                bail!(
                    "{}: line {number}: {found} cells, but the header has {expected}",
                    file_name()
                )
            }
            Err(error) => bail!("{}: line {number}: {error}", file_name()),
        };

        let mut values: Vec<Cow<'_, str>> = Vec::with_capacity(cells.len());
        for (index, cell) in cells.into_iter().enumerate() {
            let value = if Some(index) == label {
                cell
            } else if Some(index) == time && !table::is_absent(&cell) {
                // Times become Unix seconds. One without a zone has the offset 0, which is UTC.
                match table.time(&cell, 0) {
                    Ok(time) => time.secs_f64().to_string().into(),
                    Err(error) => {
                        time_error.get_or_insert((number, error));
                        "".into()
                    }
                }
            } else {
                normalize_cell(&table, cell)
            };
            values.push(value);
        }
        sheet.push(number, values.iter().map(AsRef::as_ref)).with_context(file_name)?;
    }

    if let Some((line, error)) = time_error {
        eprintln!(
            "watchfire: {}: line {line}: {error}; rows with an unreadable time stay in file order",
            file_name()
        );
    }
    let is_flow_log = FLOW_COLUMNS.iter().all(|name| table.column(name).is_some());
    Ok(TableFile { bytes, sheet, is_flow_log, is_complete })
}

/// Reads a file's decoded content, and prints any problems with it.
/// Returns the text of a file, and whether all of it could be read.
fn read_bytes(path: &Path) -> Result<(Vec<u8>, bool)> {
    let mut bytes = Vec::new();
    let mut source = ByteSource::open(&InputLocation::File(path.to_owned()))?;
    source.read_to_end(&mut bytes)?;
    for problem in source.problems() {
        eprintln!("watchfire: {}: {problem}", path.display());
    }
    Ok((bytes, !source.has_lost_records()))
}

/// Normalizes a cell for training: missing values become empty, and decimal commas become points.
/// Infinite values are left as they are, so that they get reported.
fn normalize_cell<'a>(table: &table::Table, cell: Cow<'a, str>) -> Cow<'a, str> {
    match table.number(&cell) {
        Ok(None) if !cell.parse().is_ok_and(f64::is_infinite) => "".into(),
        Ok(Some(number)) if cell.contains(',') => number.to_string().into(),
        _ => cell,
    }
}

/// Infers the use of each column from its name. The best candidates become the time and entity
/// columns; other times, identifiers and labels are excluded.
fn column_uses(names: &[String]) -> Vec<ColumnHint> {
    let roles: Vec<_> = names.iter().map(|name| table::role(name)).collect();
    // A role comes with a rank, which is lower for a name that fits the role better.
    let best = |target: ColumnRole| {
        let rank_of = |(index, role): (usize, &Option<RankedRole>)| match role {
            Some(RankedRole { role, rank }) if *role == target => Some((*rank, index)),
            _ => None,
        };
        roles.iter().enumerate().filter_map(rank_of).min().map(|(_, index)| index)
    };
    let time = best(ColumnRole::Time);
    let entity = best(ColumnRole::Entity);

    let classify = |(index, role): (usize, &Option<RankedRole>)| match role {
        _ if Some(index) == time => ColumnHint::Time,
        _ if Some(index) == entity => ColumnHint::Entity,
        Some(RankedRole { role: ColumnRole::Time, .. }) => ColumnHint::Excluded("a time"),
        Some(RankedRole { role: ColumnRole::Entity | ColumnRole::Identifier, .. }) => {
            ColumnHint::Excluded("an identifier")
        }
        Some(RankedRole { role: ColumnRole::Label, .. }) => ColumnHint::Excluded("another label"),
        None => ColumnHint::Candidate,
    };
    roles.iter().enumerate().map(classify).collect()
}

/// Decodes a flow log as `detect` does. Fails unless every row yields a flow.
pub fn events(table: &TableFile, path: &Path) -> Result<Vec<Arc<EventBatch>>> {
    let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
    decoder.push(&table.bytes);
    decoder.finish();
    let mut batches = Vec::new();
    while let Some(mut batch) = decoder.flush_batch() {
        batch.sequence = batches.len() as u64;
        batches.push(Arc::new(batch));
    }

    if let Some(bad) = decoder.quarantine().records.first() {
        bail!("{}: line {}: {}", path.display(), bad.position.line, bad.reason);
    }
    // Scores are matched with labels by position, so each event must come from its row's line.
    let lines = batches.iter().flat_map(|batch| &batch.events).map(|event| event.position.line);
    let rows = (0..table.sheet.len()).map(|row| table.sheet.line(row));
    if let Some((_, row)) = lines.clone().zip(rows).find(|(event, row)| event != row) {
        bail!("{}: line {row} cannot be read as a Zeek conn record", path.display());
    }
    if lines.count() != table.sheet.len() {
        bail!("{}: some rows cannot be read as Zeek conn records", path.display());
    }
    Ok(batches)
}
