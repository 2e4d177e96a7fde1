//! Reads the columns of a row group when they are first needed.

use super::column::{Column, Cursor};
use super::write::fixed_columns;
use super::{
    EVENT, FIRST_FIELD, FIRST_KEY, INFO_KEY, OFFSET, RAW, RENAMED_VERSION, REST, SCHEMA, SHAPE,
    SITE, SOURCE,
};
use super::{SegmentInfo, TIME, Version, overlap};
use domain::Timestamp;
use parquet::column::reader::ColumnReader;
use parquet::data_type::ByteArray;
use parquet::errors::ParquetError;
use parquet::file::metadata::ColumnChunkMetaData;
use parquet::file::reader::{FileReader, RowGroupReader};
use parquet::file::statistics::Statistics;
use search::{StoredRow, TimeRange};
use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

const NEWER_RELEASE: &str = "it was written by a newer release";

/// The reason why a segment cannot be read.
pub(crate) type Result<T> = std::result::Result<T, String>;

fn reason(error: ParquetError) -> String {
    error.to_string()
}

/// Reads the segment's description from its Parquet metadata, and rejects an unknown format.
pub(crate) fn info(file: &dyn FileReader) -> Result<SegmentInfo> {
    let metadata = file.metadata().file_metadata();
    let mut entries = metadata.key_value_metadata().into_iter().flatten();
    let json = entries.find(|entry| entry.key == INFO_KEY).and_then(|entry| entry.value.as_deref());
    let info: SegmentInfo = serde_json::from_str(json.ok_or("it is not a segment of Watchfire")?)
        .map_err(|error| error.to_string())?;

    let fixed = fixed_columns(info.version).map_err(reason)?;
    if version(&info).is_err() || !metadata.schema().get_fields().starts_with(&fixed) {
        return Err(NEWER_RELEASE.into());
    }
    Ok(info)
}

/// Returns the version of a segment's rows.
pub(super) fn version(info: &SegmentInfo) -> Result<Version> {
    if info.version == RENAMED_VERSION {
        return Ok(Version::V2);
    }
    Version::from_number(info.version).ok_or_else(|| NEWER_RELEASE.into())
}

/// One row group. Records are decompressed page by page, so call [`Self::raw`], [`Self::event`] and
/// [`Self::row`] with ascending rows.
pub(crate) struct Group<'a> {
    reader: Box<dyn RowGroupReader + 'a>,
    columns: Vec<OnceCell<Result<Column>>>,
    raw: RefCell<Option<Cursor>>,
    event: RefCell<Option<Cursor>>,
    rest: RefCell<Option<Cursor>>,
    times: OnceCell<Result<Vec<i64>>>,
    offsets: OnceCell<Result<Vec<i64>>>,
}

impl<'a> Group<'a> {
    pub fn open(file: &'a dyn FileReader, index: usize) -> Result<Self> {
        let reader = file.get_row_group(index).map_err(reason)?;
        Ok(Self {
            columns: (0..reader.num_columns()).map(|_| OnceCell::new()).collect(),
            reader,
            raw: RefCell::default(),
            event: RefCell::default(),
            rest: RefCell::default(),
            times: OnceCell::new(),
            offsets: OnceCell::new(),
        })
    }

    pub fn open_all(file: &'a dyn FileReader) -> Result<Vec<Self>> {
        (0..file.num_row_groups()).map(|index| Self::open(file, index)).collect()
    }

    /// Returns the descriptions of the columns.
    pub(super) fn chunks(&self) -> &[ColumnChunkMetaData] {
        self.reader.metadata().columns()
    }

    pub fn len(&self) -> usize {
        self.reader.metadata().num_rows() as usize
    }

    /// Returns the times that the rows cover, or all times if the file has no statistics for them.
    pub fn span(&self) -> TimeRange {
        self.integer_bounds(TIME).map_or(TimeRange::ALL, |times| TimeRange {
            from: Timestamp::from_micros(*times.start()),
            to: Timestamp::from_micros(*times.end()),
        })
    }

    /// Returns the least and the greatest value of a column of integers, from its statistics.
    pub fn integer_bounds(&self, position: usize) -> Option<RangeInclusive<i64>> {
        match self.reader.metadata().column(position).statistics()? {
            Statistics::Int64(values) => Some(*values.min_opt()?..=*values.max_opt()?),
            Statistics::Int32(values) => {
                Some(i64::from(*values.min_opt()?)..=i64::from(*values.max_opt()?))
            }
            _ => None,
        }
    }

    /// Returns `false` if a column's Bloom filter shows that it lacks a lowercase `text`. Such a
    /// column has no capital letters, so it lacks the text in any case.
    pub fn may_contain(&self, position: usize, text: &str) -> bool {
        self.reader.get_column_bloom_filter(position).is_none_or(|filter| filter.check(text))
    }

    /// Returns the position of a field's column, if the segment has one.
    pub fn field_position(&self, name: &str) -> Option<usize> {
        let columns = self.reader.metadata().schema_descr().columns();
        (FIRST_FIELD..columns.len())
            .find(|position| columns[*position].name().eq_ignore_ascii_case(name))
    }

    /// Returns each row's encoded [`search::Shape`], or `None` in version 1.
    pub fn shapes(&self) -> Result<Option<&Column>> {
        (SHAPE < self.columns.len()).then(|| self.column(SHAPE)).transpose()
    }

    /// Returns a member of a row's `rest`, which only version 2 has.
    pub fn rare_field(&self, row: usize, name: &str) -> Result<Option<String>> {
        let json = self.seek(&mut self.rest.borrow_mut(), REST, row)?;
        if json.data().is_empty() {
            return Ok(None);
        }
        let members: BTreeMap<&str, String> =
            serde_json::from_slice(json.data()).map_err(|error| error.to_string())?;
        Ok(members
            .into_iter()
            .find_map(|(key, text)| key.eq_ignore_ascii_case(name).then_some(text)))
    }

    pub fn raw(&self, row: usize) -> Result<ByteArray> {
        self.seek(&mut self.raw.borrow_mut(), RAW, row)
    }

    pub fn event(&self, row: usize) -> Result<ByteArray> {
        let stored = self.seek(&mut self.event.borrow_mut(), EVENT, row)?;
        let [overlap::SHORTENED, shortened @ ..] = stored.data() else { return Ok(stored) };
        let whole = overlap::restore(shortened, self.raw(row)?.data());
        Ok(whole.ok_or("an event does not fit its record")?.into())
    }

    fn seek(&self, cursor: &mut Option<Cursor>, position: usize, row: usize) -> Result<ByteArray> {
        let cursor = match cursor {
            Some(cursor) if !cursor.has_passed(row) => cursor,
            _ => cursor.insert(Cursor::new(&*self.reader, position).map_err(reason)?),
        };
        cursor.advance_to(row).map_err(reason)
    }

    /// Returns the times in microseconds.
    pub fn times(&self) -> Result<&[i64]> {
        self.times.get_or_init(|| self.read_integers(TIME)).as_deref().map_err(Clone::clone)
    }

    pub fn offsets(&self) -> Result<&[i64]> {
        self.offsets.get_or_init(|| self.read_integers(OFFSET)).as_deref().map_err(Clone::clone)
    }

    /// Returns a key column: a common field, such as `src_ip`, that is stored beside the raw record
    /// so that searches need not parse it.
    pub fn key(&self, index: usize) -> Result<&Column> {
        self.column(FIRST_KEY + index)
    }

    pub fn column(&self, position: usize) -> Result<&Column> {
        let column = self.columns[position]
            .get_or_init(|| Column::read(&*self.reader, position).map_err(reason));
        column.as_ref().map_err(Clone::clone)
    }

    fn read_integers(&self, position: usize) -> Result<Vec<i64>> {
        let mut values = Vec::with_capacity(self.len());
        let reader = self.reader.get_column_reader(position).map_err(reason)?;
        if let ColumnReader::Int64ColumnReader(mut reader) = reader {
            reader.read_records(self.len(), None, None, &mut values).map_err(reason)?;
        }
        if values.len() == self.len() { Ok(values) } else { Err("a column is too short".into()) }
    }

    pub fn time(&self, row: usize) -> Result<Timestamp> {
        Ok(Timestamp::from_micros(self.times()?[row]))
    }

    pub fn row(&self, row: usize) -> Result<StoredRow> {
        let text =
            |position| Ok::<_, String>(String::from_utf8_lossy(self.column(position)?.get(row)));
        Ok(StoredRow {
            time: self.time(row)?,
            site: text(SITE)?.into(),
            source: text(SOURCE)?.into(),
            offset: self.offsets()?[row].cast_unsigned(),
            raw: String::from_utf8_lossy(self.raw(row)?.data()).into(),
            schema: text(SCHEMA)?.into(),
            event: self.event(row)?.data().to_vec(),
        })
    }
}
