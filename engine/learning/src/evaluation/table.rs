//! Converts any table with a header to feature rows, classifying each column as numeric,
//! categorical, time, entity or excluded.
//!
//! A [`Sheet`] holds the cells. A [`TableLayout`] is inferred from the training sheet alone and
//! converts any sheet with the same columns to a block. The caller reads the files and interprets
//! the column names. An empty cell is a missing value, and numbers use a decimal point.
//!
//! A table has no event sequences, so the block's tokens and histories stay empty.

use domain::entity::hash_bytes;
use domain::{EntityId, Timestamp};
use models::block::{Block, History};
use models::schema::{CategoricalFeature, FeatureGroup, NumericFeature, Schema};
use ndarray::Array2;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Maximum number of cells in a sheet: ten million rows of forty columns, or about 4 GB.
pub const MAX_CELLS: usize = 400_000_000;

/// Name of the column that identifies a row in its source. It is never a feature.
pub const ROW: &str = "row";

/// A text column is treated as an identifier if its distinct values exceed this fraction of the
/// rows.
const IDENTIFIER_SHARE: f64 = 0.5;

/// A numeric column may have up to this fraction of non-numeric cells, because exporters and
/// spreadsheets leave occasional words in them.
const MAX_NON_NUMERIC_SHARE: f64 = 0.01;

/// The role suggested by a column's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColumnHint {
    /// A candidate feature, whose type is inferred from its cells.
    Candidate,
    /// The event time in seconds.
    Time,
    /// The entity that the row is about.
    Entity,
    /// Not a feature, for the given reason.
    Excluded(&'static str),
}

#[derive(Clone, Copy, Debug, Default)]
pub struct ColumnOverrides<'a> {
    pub ignored: &'a [String],
    /// Columns to use as features regardless of their names.
    pub features: &'a [String],
}

/// An error that makes a table unusable.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("line {line}: expected {expected} columns, found {found}")]
    Cells { line: u64, found: usize, expected: usize },
    #[error("line 1: invalid column name {0:?}; every column needs a unique, non-empty name")]
    Header(String),
    #[error("column {name:?} not found; available columns: {available}")]
    Column { name: String, available: String },
    #[error("the table has no usable feature columns")]
    NoFeatures,
    #[error("line {0}: the table exceeds the limit of {MAX_CELLS} cells (rows × columns)")]
    TooLarge(u64),
}

/// The cells of a table, stored contiguously.
#[derive(Clone, Debug, Default)]
pub struct Sheet {
    names: Vec<String>,
    hints: Vec<ColumnHint>,
    text: String,
    /// The end of each cell in `text`, row by row.
    ends: Vec<usize>,
    /// The line of each row in its file.
    lines: Vec<u64>,
}

impl Sheet {
    /// Creates an empty table. Fails if a column name is empty or duplicated.
    pub fn new<'a>(
        columns: impl IntoIterator<Item = (&'a str, ColumnHint)>,
    ) -> Result<Self, Error> {
        let (names, hints): (Vec<String>, Vec<ColumnHint>) =
            columns.into_iter().map(|(name, hint)| (name.trim().to_owned(), hint)).unzip();
        let mut seen = BTreeSet::new();
        match names.iter().find(|name| name.is_empty() || !seen.insert(name.as_str())) {
            Some(bad) => Err(Error::Header(bad.clone())),
            None => Ok(Self { names, hints, ..Self::default() }),
        }
    }

    /// Appends the row read from `line`.
    pub fn push<'a>(
        &mut self,
        line: u64,
        cells: impl ExactSizeIterator<Item = &'a str>,
    ) -> Result<(), Error> {
        let found = cells.len();
        let expected = self.names.len();
        if found != expected {
            return Err(Error::Cells { line, found, expected });
        }
        if self.ends.len() + found > MAX_CELLS {
            return Err(Error::TooLarge(line));
        }

        for cell in cells {
            self.text.push_str(cell.trim());
            self.ends.push(self.text.len());
        }
        self.lines.push(line);
        Ok(())
    }

    pub fn names(&self) -> &[String] {
        &self.names
    }

    pub fn len(&self) -> usize {
        self.lines.len()
    }

    pub fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    pub fn line(&self, row: usize) -> u64 {
        self.lines[row]
    }

    pub fn cell(&self, row: usize, column: usize) -> &str {
        let at = row * self.names.len() + column;
        let start = at.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.text[start..self.ends[at]]
    }

    /// Returns the index of a column, or [`Error::Column`] if it does not exist.
    pub fn column(&self, name: &str) -> Result<usize, Error> {
        let missing = || Error::Column { name: name.to_owned(), available: self.names.join(", ") };
        self.names.iter().position(|column| column == name).ok_or_else(missing)
    }

    fn column_with_hint(&self, hint: ColumnHint) -> Option<String> {
        self.hints.iter().position(|column| *column == hint).map(|index| self.names[index].clone())
    }

    /// Reads `columns` as numbers. Also returns the lines on which one of them has other text.
    fn numbers(&self, columns: &[usize]) -> (Array2<f32>, Vec<u64>) {
        let mut invalid_lines = Vec::new();
        let mut numbers = Array2::zeros((self.len(), columns.len()));
        for ((row, feature), value) in numbers.indexed_iter_mut() {
            let cell = self.cell(row, columns[feature]);
            if let Some(parsed) = number(cell) {
                *value = parsed;
            } else if !cell.is_empty() && invalid_lines.last() != Some(&self.line(row)) {
                invalid_lines.push(self.line(row));
            }
        }
        (numbers, invalid_lines)
    }

    /// Reads `columns` as hashed categories, with 0 for an empty cell.
    fn categories(&self, columns: &[usize]) -> Array2<u64> {
        Array2::from_shape_fn((self.len(), columns.len()), |(row, feature)| {
            let cell = self.cell(row, columns[feature]);
            if cell.is_empty() { 0 } else { hash_bytes(cell.as_bytes()) }
        })
    }

    /// Reads a row's time. Without one, the row's index preserves the order.
    fn time(&self, row: usize, column: Option<usize>) -> Timestamp {
        let secs = column.and_then(|column| self.cell(row, column).parse::<f64>().ok());
        secs.and_then(Timestamp::from_secs_f64)
            .unwrap_or_else(|| Timestamp::from_micros(row as i64))
    }

    fn entity(&self, row: usize, column: Option<usize>) -> EntityId {
        EntityId(column.map_or(0, |column| hash_bytes(self.cell(row, column).as_bytes())))
    }
}

fn number(cell: &str) -> Option<f32> {
    cell.parse::<f64>().ok().filter(|value| value.is_finite()).map(|value| value as f32)
}

/// The inferred roles of a table's columns.
#[derive(Clone, Debug, PartialEq)]
pub struct TableLayout {
    /// Numeric columns, then categorical ones.
    pub schema: Arc<Schema>,
    pub time: Option<String>,
    pub entity: Option<String>,
    /// Excluded columns, with the reason for each.
    pub excluded: Vec<(String, &'static str)>,
}

enum Role {
    Number,
    Category,
    Excluded(&'static str),
}

impl TableLayout {
    /// Infers the layout from a training table. The `label` column is never a feature.
    pub fn infer(
        sheet: &Sheet,
        label: &str,
        overrides: ColumnOverrides<'_>,
    ) -> Result<Self, Error> {
        sheet.column(label)?;
        for name in overrides.ignored.iter().chain(overrides.features) {
            sheet.column(name)?;
        }

        let mut numeric = Vec::new();
        let mut categories = Vec::new();
        let mut excluded = Vec::new();
        for (column, name) in sheet.names.iter().cloned().enumerate() {
            let group = FeatureGroup::Core;
            match role(sheet, column, label, overrides) {
                Role::Number => {
                    // With `volume`, the column is also modelled as a density.
                    numeric.push(NumericFeature { name, group, unit: String::new(), volume: true });
                }
                Role::Category => categories.push(CategoricalFeature { name, group }),
                Role::Excluded(reason) => excluded.push((name, reason)),
            }
        }
        if numeric.is_empty() && categories.is_empty() {
            return Err(Error::NoFeatures);
        }

        let schema = Schema { name: "table".into(), version: 1, numeric, categories, tokens: 0 };
        let time = sheet.column_with_hint(ColumnHint::Time);
        let entity = sheet.column_with_hint(ColumnHint::Entity);
        Ok(Self { schema: Arc::new(schema), time, entity, excluded })
    }

    /// Converts a table to an unencoded block. Also returns the lines with a non-numeric value in a
    /// numeric column. Such values count as missing, which is 0.
    pub fn block(&self, sheet: &Sheet) -> Result<(Block, Vec<u64>), Error> {
        let indices = |names: Vec<&String>| -> Result<Vec<usize>, Error> {
            names.into_iter().map(|name| sheet.column(name)).collect()
        };
        let numeric = indices(self.schema.numeric.iter().map(|feature| &feature.name).collect())?;
        let categorical =
            indices(self.schema.categories.iter().map(|feature| &feature.name).collect())?;
        let time = self.time.as_ref().map(|name| sheet.column(name)).transpose()?;
        let entity = self.entity.as_ref().map(|name| sheet.column(name)).transpose()?;

        let rows = sheet.len();
        let (raw, invalid_lines) = sheet.numbers(&numeric);
        let block = Block {
            schema: Arc::clone(&self.schema),
            raw,
            categories: sheet.categories(&categorical),
            encoded: Array2::zeros((rows, 0)),
            entity: (0..rows).map(|row| sheet.entity(row, entity)).collect(),
            token: vec![0; rows],
            history: vec![History::default(); rows],
            time: (0..rows).map(|row| sheet.time(row, time)).collect(),
        };
        Ok((block, invalid_lines))
    }
}

/// Decides how a column is used: by the overrides, then by its name's hint, and last by its cells.
/// Text that differs in most rows is an identifier, from which a model could learn nothing.
fn role(sheet: &Sheet, column: usize, label: &str, overrides: ColumnOverrides<'_>) -> Role {
    let name = &sheet.names[column];
    if name == label {
        return Role::Excluded("label");
    }
    if overrides.ignored.contains(name) {
        return Role::Excluded("ignored by request");
    }
    let forced = overrides.features.contains(name);
    match sheet.hints[column] {
        ColumnHint::Time if !forced => return Role::Excluded("timestamp"),
        ColumnHint::Entity if !forced => return Role::Excluded("entity"),
        ColumnHint::Excluded(reason) if !forced => return Role::Excluded(reason),
        _ => {}
    }

    let present =
        || (0..sheet.len()).map(|row| sheet.cell(row, column)).filter(|cell| !cell.is_empty());
    let mut cells = 0usize;
    let mut numbers = 0usize;
    for cell in present() {
        cells += 1;
        // An infinite value is unusable, but still counts as numeric here.
        numbers += usize::from(cell.parse::<f64>().is_ok());
    }
    if cells == 0 {
        return Role::Excluded("always empty");
    }
    if (cells - numbers) as f64 <= MAX_NON_NUMERIC_SHARE * cells as f64 {
        return Role::Number;
    }

    let distinct: BTreeSet<&str> = present().collect();
    let identifier = distinct.len() as f64 > IDENTIFIER_SHARE * sheet.len() as f64;
    // In one or two rows, even a true category would look like an identifier.
    if identifier && sheet.len() > 2 && !forced {
        Role::Excluded("identifier")
    } else {
        Role::Category
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sheet(names: &[&'static str], rows: &[&[&str]]) -> Sheet {
        let with_hint = |name: &&'static str| match *name {
            "ts" => (*name, ColumnHint::Time),
            "user" => (*name, ColumnHint::Entity),
            ROW => (*name, ColumnHint::Excluded("identifier")),
            _ => (*name, ColumnHint::Candidate),
        };
        let mut sheet = Sheet::new(names.iter().map(with_hint)).unwrap();
        for (i, row) in rows.iter().enumerate() {
            sheet.push(i as u64 + 2, row.iter().copied()).unwrap();
        }
        sheet
    }

    #[test]
    fn column_roles_are_inferred_from_content_and_hints() {
        let s = sheet(
            &["row", "ts", "user", "bytes", "proto", "session", "empty", "attack", "label"],
            &[
                &["7", "1.5", "ann", "12", "tcp", "a1", "", "x", "benign"],
                &["8", "2.5", "bob", "", "udp", "a2", "", "y", "scan"],
                &["9", "3.5", "ann", "3e2", "tcp", "a3", "", "x", "benign"],
                &["10", "4.5", "ann", "0", "tcp", "a4", "", "x", "benign"],
            ],
        );
        let ignored = ["attack".to_owned()];
        let overrides = ColumnOverrides { ignored: &ignored, ..ColumnOverrides::default() };
        let layout = TableLayout::infer(&s, "label", overrides).unwrap();
        let columns: Vec<&str> = (0..2).map(|i| layout.schema.column(i)).collect();
        assert_eq!((layout.schema.width(), columns), (2, vec!["bytes", "proto"]));
        assert_eq!((layout.time.as_deref(), layout.entity.as_deref()), (Some("ts"), Some("user")));
        assert_eq!(layout.excluded.len(), 7);
        let (block, invalid_lines) = layout.block(&s).unwrap();
        assert_eq!(block.raw.column(0).to_vec(), [12.0, 0.0, 300.0, 0.0]);
        assert_eq!(block.categories[(0, 0)], block.categories[(2, 0)]);
        assert_eq!(
            (block.entity[0] == block.entity[2], block.entity[0] == block.entity[1]),
            (true, false)
        );
        assert_eq!(block.time[1], Timestamp::from_micros(2_500_000));
        assert!(invalid_lines.is_empty());
    }

    #[test]
    fn stray_text_in_numeric_column_is_reported() {
        let mut s = sheet(&["bytes", "user", "label"], &[]);
        for line in 2..302u64 {
            let bytes = match line {
                7 => "Infinity".to_owned(),
                9 => "n.a.".to_owned(),
                _ => line.to_string(),
            };
            s.push(line, [bytes.as_str(), "ann", "benign"].into_iter()).unwrap();
        }
        let layout = TableLayout::infer(&s, "label", ColumnOverrides::default()).unwrap();
        assert_eq!((layout.schema.numeric.len(), layout.schema.categories.len()), (1, 0));
        assert_eq!(layout.block(&s).unwrap().1, [7, 9]);
        let features = ["user".to_owned()];
        let forced = ColumnOverrides { features: &features, ..ColumnOverrides::default() };
        assert_eq!(TableLayout::infer(&s, "label", forced).unwrap().schema.categories.len(), 1);
    }

    #[test]
    fn test_table_columns_are_matched_by_name() {
        let train = sheet(&["a", "b", "label"], &[&["1", "x", "n"], &["2", "x", "n"]]);
        let layout = TableLayout::infer(&train, "label", ColumnOverrides::default()).unwrap();
        let test = sheet(&["b", "extra", "a", "label"], &[&["x", "", "word", "n"]]);
        let (block, invalid_lines) = layout.block(&test).unwrap();
        assert_eq!((block.raw[(0, 0)], invalid_lines), (0.0, vec![2]));
        let error = layout.block(&sheet(&["a", "label"], &[])).unwrap_err();
        assert!(
            error.to_string().contains("\"b\" not found; available columns: a, label"),
            "{error}"
        );
    }

    #[test]
    fn malformed_table_error_names_location() {
        let twice = Sheet::new([("a", ColumnHint::Candidate), ("a", ColumnHint::Candidate)]);
        assert_eq!(twice.unwrap_err(), Error::Header("a".into()));
        let mut s = sheet(&["a", "b"], &[]);
        let error = s.push(9, ["1"].into_iter()).unwrap_err();
        assert_eq!(error, Error::Cells { line: 9, found: 1, expected: 2 });
        let s = sheet(&["row", "label"], &[&["1", "n"]]);
        assert_eq!(
            TableLayout::infer(&s, "label", ColumnOverrides::default()).unwrap_err(),
            Error::NoFeatures
        );
        assert!(TableLayout::infer(&s, "class", ColumnOverrides::default()).is_err());
    }
}
