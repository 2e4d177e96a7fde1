//! Decodes one column of a row group: as a whole, or only the pages that hold certain rows.
//!
//! Most columns store those as indexes into a *dictionary*, which is their first page.

use super::runs::runs;
use super::write::wrong_type;
use bytes::Bytes;
use parquet::basic::{Encoding, Type as PhysicalType};
use parquet::column::page::{Page, PageMetadata, PageReader};
use parquet::column::reader::{ColumnReader, ColumnReaderImpl};
use parquet::data_type::{
    BoolType, ByteArray, ByteArrayType, DataType, DoubleType, Int32Type, Int64Type,
};
use parquet::errors::{ParquetError, Result};
use parquet::file::reader::RowGroupReader;
use parquet::schema::types::{ColumnDescriptor, Type};
use std::collections::VecDeque;

/// A column as a table of values, so that work on a repeated value is done once. Numbers and
/// Booleans are converted to text.
pub(crate) struct Column {
    /// The first value is empty, and stands for null. The others need not be distinct.
    pub values: Vec<ByteArray>,
    /// Each row's index in `values`.
    pub rows: Vec<u32>,
}

impl Column {
    pub fn get(&self, row: usize) -> &[u8] {
        self.values[self.rows[row] as usize].data()
    }

    pub(super) fn read(group: &dyn RowGroupReader, position: usize) -> Result<Self> {
        fn text(value: impl ToString) -> ByteArray {
            value.to_string().into_bytes().into()
        }

        let pages = Pages(group.get_column_page_reader(position)?.collect::<Result<_>>()?);
        let rows = group.metadata().num_rows() as usize;
        match group.metadata().column(position).column_type() {
            PhysicalType::BYTE_ARRAY => Self::decode::<ByteArrayType>(pages, rows, |value| value),
            PhysicalType::INT32 => Self::decode::<Int32Type>(pages, rows, text),
            PhysicalType::INT64 => Self::decode::<Int64Type>(pages, rows, text),
            PhysicalType::DOUBLE => Self::decode::<DoubleType>(pages, rows, text),
            PhysicalType::BOOLEAN => {
                let mut levels = Vec::new();
                let flags = pages.decode::<BoolType>(rows, Some(&mut levels))?;
                let indexes = Vec::from_iter(flags.into_iter().map(i32::from));
                Self::new([false, true].map(text), &levels, &indexes)
            }
            _ => Err(wrong_type()),
        }
    }

    fn decode<T: DataType>(
        mut pages: Pages,
        rows: usize,
        to_text: fn(T::T) -> ByteArray,
    ) -> Result<Self> {
        let mut levels = Vec::new();
        if let Some(dictionary) = pages.take_dictionary::<T>()? {
            let indexes = pages.decode::<Int32Type>(rows, Some(&mut levels))?;
            return Self::new(dictionary.into_iter().map(to_text), &levels, &indexes);
        }

        let values = pages.decode::<T>(rows, Some(&mut levels))?;
        let indexes = Vec::from_iter(0..values.len() as i32);
        Self::new(values.into_iter().map(to_text), &levels, &indexes)
    }

    /// Builds a column whose rows, other than the nulls, have these `indexes` into `values`.
    fn new(
        values: impl IntoIterator<Item = ByteArray>,
        levels: &[i16],
        mut indexes: &[i32],
    ) -> Result<Self> {
        let mut rows = Vec::with_capacity(levels.len());
        for run in runs(levels) {
            if run[0] > 0 {
                let present = indexes.split_off(..run.len()).ok_or_else(too_short)?;
                rows.extend(present.iter().map(|index| index.cast_unsigned() + 1));
            } else {
                rows.resize(rows.len() + run.len(), 0);
            }
        }
        Ok(Self { values: std::iter::once(null()).chain(values).collect(), rows })
    }
}

fn null() -> ByteArray {
    Bytes::new().into()
}

fn too_short() -> ParquetError {
    ParquetError::General("a column is too short".into())
}

/// The decompressed pages of a column.
struct Pages(VecDeque<Page>);

impl Pages {
    /// Returns the dictionary if all pages use it, and replaces it with the numbers 0, 1, 2 and so
    /// on. Decoding the pages then yields their indexes, which the Parquet crate does not expose.
    fn take_dictionary<T: DataType>(&mut self) -> Result<Option<Vec<T::T>>> {
        if self.0.iter().skip(1).any(|page| page.encoding() != Encoding::RLE_DICTIONARY) {
            return Ok(None);
        }
        let Some(Page::DictionaryPage { buf, num_values, .. }) = self.0.front_mut() else {
            return Ok(None);
        };

        let as_data = Page::DataPage {
            buf: buf.clone(),
            num_values: *num_values,
            encoding: Encoding::PLAIN,
            def_level_encoding: Encoding::RLE,
            rep_level_encoding: Encoding::RLE,
            statistics: None,
        };
        let values = Self([as_data].into()).decode::<T>(*num_values as usize, None)?;
        *buf = (0..values.len() as i32).flat_map(i32::to_le_bytes).collect();
        Ok(Some(values))
    }

    /// Returns the values of `rows` rows. Pages that may have nulls need `levels`.
    fn decode<T: DataType>(self, rows: usize, levels: Option<&mut Vec<i16>>) -> Result<Vec<T::T>> {
        let column = Type::primitive_type_builder("", T::get_physical_type()).build()?;
        let max_level = i16::from(levels.is_some());
        let descriptor = ColumnDescriptor::new(column.into(), max_level, 0, "".into());

        let mut values = Vec::new();
        let mut reader = ColumnReaderImpl::<T>::new(descriptor.into(), Box::new(self));
        let (rows_read, _, _) = reader.read_records(rows, levels, None, &mut values)?;
        if rows_read == rows { Ok(values) } else { Err(too_short()) }
    }
}

impl Iterator for Pages {
    type Item = Result<Page>;

    fn next(&mut self) -> Option<Self::Item> {
        self.0.pop_front().map(Ok)
    }
}

impl PageReader for Pages {
    fn get_next_page(&mut self) -> Result<Option<Page>> {
        Ok(self.0.pop_front())
    }

    fn peek_next_page(&mut self) -> Result<Option<PageMetadata>> {
        Ok(self.0.front().map(|page| PageMetadata {
            num_rows: None,
            num_levels: Some(page.num_values() as usize),
            is_dict: page.is_dictionary_page(),
        }))
    }

    fn skip_next_page(&mut self) -> Result<()> {
        self.0.pop_front();
        Ok(())
    }
}

/// A position in a large column. It holds one page, and skips others without decompressing them.
pub(super) struct Cursor {
    reader: ColumnReaderImpl<ByteArrayType>,
    next_row: usize,
    /// The value of the row before `next_row`, unless that is null.
    value: Vec<ByteArray>,
    level: Vec<i16>,
}

impl Cursor {
    pub fn new(group: &dyn RowGroupReader, position: usize) -> Result<Self> {
        let ColumnReader::ByteArrayColumnReader(reader) = group.get_column_reader(position)? else {
            return Err(wrong_type());
        };
        Ok(Self { reader, next_row: 0, value: Vec::new(), level: Vec::new() })
    }

    pub const fn has_passed(&self, row: usize) -> bool {
        self.next_row > row + 1
    }

    /// Returns the value of a row that the cursor has not passed.
    pub fn advance_to(&mut self, row: usize) -> Result<ByteArray> {
        if row >= self.next_row {
            self.value.clear();
            self.level.clear();
            self.reader.skip_records(row - self.next_row)?;
            self.reader.read_records(1, Some(&mut self.level), None, &mut self.value)?;
            self.next_row = row + 1;
        }
        if self.level.is_empty() {
            return Err(too_short());
        }
        Ok(self.value.first().cloned().unwrap_or_else(null))
    }
}
