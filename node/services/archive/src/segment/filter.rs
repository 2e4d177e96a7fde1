//! Finds the rows that an erasure covers, and writes a segment without them.

use super::dictionary::Dictionary;
use super::read::{self, Group, Result};
use super::write::{FieldColumn, FilePlan, GroupWriter, Medium};
use super::{EVENT, FIRST_FIELD, FIRST_KEY, OFFSET, RAW, REST, SegmentInfo, TIME};
use domain::Timestamp;
use domain::context::rename_reserved;
use erasure::Erasures;
use parquet::errors::ParquetError;
use parquet::file::reader::FileReader;
use rules::{EventView, Field, WindowValues};
use search::{KEYS, Restorer, value_text};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The erasures as they apply to one segment.
pub(crate) struct RowFilter {
    pub erasures: Arc<Erasures>,
    /// A record that arrived before an erasure is covered, whatever time it claims.
    pub arrived: Timestamp,
}

impl RowFilter {
    pub fn covered_rows(&self, group: &Group<'_>) -> Result<Vec<usize>> {
        self.covered_among(group, 0..group.len())
    }

    /// Returns those of the ascending `rows` that no erasure covers.
    pub fn kept_rows(&self, group: &Group<'_>, mut rows: Vec<usize>) -> Result<Vec<usize>> {
        if !rows.is_empty() {
            let covered = self.covered_among(group, rows.iter().copied())?;
            rows.retain(|row| covered.binary_search(row).is_err());
        }
        Ok(rows)
    }

    /// Checks the parsed fields too, because the raw text may hold a name in escaped form.
    /// They come from the event, since the columns omit some.
    fn covered_among(
        &self,
        group: &Group<'_>,
        rows: impl Iterator<Item = usize>,
    ) -> Result<Vec<usize>> {
        let keys = (0..KEYS.len()).filter(|index| !KEYS[*index].is_number);
        let keys = keys.map(|index| group.key(index)).collect::<Result<Vec<_>>>()?;
        let mut restorer = Restorer::default();
        let windows = WindowValues::default();

        let mut covered = Vec::new();
        for row in rows {
            let time = group.time(row)?.min(self.arrived);
            if !self.erasures.reaches(time) {
                continue;
            }

            let stored = group.row(row)?;
            let mut event = restorer.restore_row(&stored);
            // A view would skip the fields whose names are reserved for context tables.
            rename_reserved(&mut event);
            let view = EventView::new(&event, &windows, stored.raw.as_bytes());
            let strings = value_text(view.value(Field::AllStrings, ""));

            let texts = keys.iter().map(|key| String::from_utf8_lossy(key.get(row)));
            if self.erasures.covers(texts.chain([strings.into()]), time) {
                covered.push(row);
            }
        }
        Ok(covered)
    }
}

fn reason(error: ParquetError) -> String {
    error.to_string()
}

/// Returns a copy of a segment without the covered rows, or `None` if it has none. The copy claims
/// the same byte ranges of its sources, so that no search looks for those rows elsewhere.
pub(crate) fn without_covered(
    file: &dyn FileReader,
    filter: &RowFilter,
) -> Result<Option<(SegmentInfo, Vec<u8>)>> {
    let groups = Group::open_all(file)?;
    let kept = groups
        .iter()
        .map(|group| filter.kept_rows(group, (0..group.len()).collect()))
        .collect::<Result<Vec<_>>>()?;
    let before = read::info(file)?;
    let rows = kept.iter().map(|rows| rows.len() as u64).sum();
    if rows == before.rows {
        return Ok(None);
    }

    let info = SegmentInfo { rows, ..before };
    let content = select(&groups, &info, &kept)?;
    Ok(Some((info, content)))
}

/// Copies the given rows of each row group to a new segment. Dictionaries, statistics and Bloom
/// filters are built anew, so nothing of the other rows remains.
pub(crate) fn select(
    groups: &[Group<'_>],
    info: &SegmentInfo,
    rows: &[Vec<usize>],
) -> Result<Vec<u8>> {
    let columns = groups.first().map(Group::chunks).unwrap_or_default();
    let has_bloom_filter = |position: usize| {
        groups.iter().any(|group| group.chunks()[position].bloom_filter_offset().is_some())
    };
    let describe = |&position: &usize| FieldColumn {
        name: columns[position].column_descr().name().to_owned(),
        physical: columns[position].column_type(),
        has_bloom_filter: has_bloom_filter(position),
    };

    let used = used_fields(groups, rows)?;
    let filtered_keys = (0..KEYS.len()).filter(|index| has_bloom_filter(FIRST_KEY + index));
    let plan = FilePlan {
        medium: Medium::Disk,
        fields: &Vec::from_iter(used.iter().map(describe)),
        filtered_keys: filtered_keys.map(|index| KEYS[index].column).collect(),
    };

    let mut copy = plan.create(info).map_err(reason)?;
    for (group, rows) in groups.iter().zip(rows).filter(|(_, rows)| !rows.is_empty()) {
        let mut writer = GroupWriter::new(&mut copy, plan.medium).map_err(reason)?;
        for position in (0..columns.len().min(FIRST_FIELD)).chain(used.iter().copied()) {
            copy_column(group, position, rows, &mut writer)?;
        }
        writer.close().map_err(reason)?;
    }
    copy.into_inner().map_err(reason)
}

/// Returns the positions of the field columns that have a value in `rows`. A copy must omit the
/// others, because even a column's name is text from a log.
fn used_fields(groups: &[Group<'_>], rows: &[Vec<usize>]) -> Result<BTreeSet<usize>> {
    let mut used = BTreeSet::new();
    for (group, rows) in groups.iter().zip(rows).filter(|(_, rows)| !rows.is_empty()) {
        for position in FIRST_FIELD..group.chunks().len() {
            let column = group.column(position)?;
            if rows.iter().any(|row| !column.get(*row).is_empty()) {
                used.insert(position);
            }
        }
    }
    Ok(used)
}

fn copy_column(
    group: &Group<'_>,
    position: usize,
    rows: &[usize],
    writer: &mut GroupWriter<'_>,
) -> Result<()> {
    if matches!(position, TIME | OFFSET) {
        let values = if position == TIME { group.times()? } else { group.offsets()? };
        return writer.write_integers(rows.iter().map(|row| values[*row])).map_err(reason);
    }

    let column = group.column(position)?;
    let texts = rows.iter().map(|row| column.get(*row));
    if matches!(position, RAW | EVENT | REST) {
        return writer.write_plain(texts).map_err(reason);
    }

    let mut dictionary = Dictionary::default();
    let codes: Vec<u32> = texts.map(|text| dictionary.code(text)).collect();
    writer.write_coded(&dictionary.texts, &codes).map_err(reason)
}
