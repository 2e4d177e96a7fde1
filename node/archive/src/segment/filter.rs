//! Finds the rows that an erasure covers, and writes a segment without them.

use super::read::{self, Group, Result};
use super::{EVENT, FIRST_KEY, GroupWriter, OFFSET, RAW, SegmentInfo, TIME};
use super::{properties, schema, write_bytes, write_column};
use domain::Timestamp;
use erasure::Erasures;
use parquet::data_type::{Int32Type, Int64Type};
use parquet::errors::ParquetError;
use parquet::file::reader::FileReader;
use parquet::file::writer::SerializedFileWriter;
use search::KEYS;
use std::sync::Arc;

/// The erasures as they apply to one segment.
pub(crate) struct RowFilter {
    pub erasures: Arc<Erasures>,
    /// A record that arrived before an erasure is covered, whatever time it claims.
    pub arrived: Timestamp,
}

impl RowFilter {
    /// Checks the parsed names too, because the raw text may escape them.
    pub fn covers(&self, group: &Group<'_>, row: usize) -> Result<bool> {
        let mut texts = Vec::with_capacity(KEYS.len() + 1);
        for position in (FIRST_KEY..=RAW).filter(|it| !is_number(*it)) {
            texts.push(str::from_utf8(group.column(position)?.get(row)).unwrap_or_default());
        }
        Ok(self.erasures.covers(texts, group.time(row)?.min(self.arrived)))
    }

    /// Returns the rows of a group that are covered, or those that are not.
    pub fn rows(&self, group: &Group<'_>, are_covered: bool) -> Result<Vec<usize>> {
        let select = |row| self.covers(group, row).map(|it| (it == are_covered).then_some(row));
        (0..group.len()).map(select).filter_map(Result::transpose).collect()
    }
}

fn is_number(position: usize) -> bool {
    position.checked_sub(FIRST_KEY).and_then(|at| KEYS.get(at)).is_some_and(|key| key.is_number)
}

fn reason(error: ParquetError) -> String {
    error.to_string()
}

/// Returns a copy of a segment without the covered rows, or `None` if it has none. Its coverage
/// stays the same, so that no search looks for those rows elsewhere.
pub(crate) fn without_covered(
    file: &dyn FileReader,
    filter: &RowFilter,
) -> Result<Option<(SegmentInfo, Vec<u8>)>> {
    let kept = (0..file.num_row_groups()).map(|at| filter.rows(&Group::open(file, at)?, false));
    let (kept, before) = (kept.collect::<Result<Vec<_>>>()?, read::info(file)?);
    let rows = kept.iter().map(|rows| rows.len() as u64).sum();
    if rows == before.rows {
        return Ok(None);
    }
    let info = SegmentInfo { rows, ..before };
    let (schema, properties) =
        (schema().map_err(reason)?, properties(&info, true).map_err(reason)?);
    let mut copy =
        SerializedFileWriter::new(Vec::new(), schema.into(), properties.into()).map_err(reason)?;
    for (index, rows) in kept.iter().enumerate().filter(|(_, rows)| !rows.is_empty()) {
        let (group, mut writer) =
            (Group::open(file, index)?, copy.next_row_group().map_err(reason)?);
        (0..=EVENT).try_for_each(|position| copy_column(&group, position, rows, &mut writer))?;
        writer.close().map_err(reason)?;
    }
    Ok(Some((info, copy.into_inner().map_err(reason)?)))
}

fn copy_column(
    group: &Group<'_>,
    position: usize,
    rows: &[usize],
    writer: &mut GroupWriter<'_>,
) -> Result<()> {
    if matches!(position, TIME | OFFSET) {
        let values = if position == TIME { group.times()? } else { group.offsets()? };
        return write_column::<Int64Type>(writer, rows.iter().map(|row| Some(values[*row])))
            .map_err(reason);
    }
    let column = group.column(position)?;
    let values = rows.iter().map(|row| column.get(*row));
    let number = |text| str::from_utf8(text).ok()?.parse().ok();
    let written = match is_number(position) {
        true => write_column::<Int32Type>(writer, values.map(number)),
        false => write_bytes(writer, values),
    };
    written.map_err(reason)
}
