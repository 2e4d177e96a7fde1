//! Creates a segment's Parquet file, and converts text to the types of its columns.

use super::{GROUP_ROWS, INFO_KEY, SegmentInfo, Version};
use bytes::Bytes;
use parquet::basic::{
    Compression, Encoding, LogicalType, Repetition, Type as PhysicalType, ZstdLevel,
};
use parquet::column::writer::{ColumnWriter, ColumnWriterImpl};
use parquet::data_type::{ByteArray, DataType, Int64Type};
use parquet::errors::{ParquetError, Result};
use parquet::file::metadata::KeyValue;
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use parquet::file::writer::{
    SerializedColumnWriter, SerializedFileWriter, SerializedRowGroupWriter,
};
use parquet::schema::parser::parse_message_type;
use parquet::schema::types::{Type, TypePtr};
use search::KEYS;
use std::str::FromStr;

/// The number of values that are copied out of a journal at a time.
const BATCH_ROWS: usize = 1_024;

/// The size of a page, which a search decompresses to show one record. Smaller ones compress worse.
const PAGE_BYTES: usize = 1 << 20;

/// The size beyond which a column continues without its dictionary.
const DICTIONARY_BYTES: usize = 4 << 20;

/// The first level that compresses noticeably better takes four times as long.
const ZSTD_LEVEL: i32 = 1;

pub(super) type GroupWriter<'a> = SerializedRowGroupWriter<'a, Vec<u8>>;

/// The place where a segment is kept.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Medium {
    Disk,
    /// A converted journal, which is not worth compressing or filtering.
    Memory,
}

/// The column of a frequent field.
pub(super) struct FieldColumn {
    pub name: String,
    pub physical: PhysicalType,
    /// Searches rely on a column with a Bloom filter having only ASCII without capital letters.
    pub has_bloom_filter: bool,
}

/// The choices that differ between segments.
pub(super) struct FilePlan<'a> {
    pub version: Version,
    pub medium: Medium,
    pub fields: &'a [FieldColumn],
    /// The key columns that get a Bloom filter, on the same condition as fields.
    pub filtered_keys: Vec<&'static str>,
}

impl FilePlan<'_> {
    pub fn create(&self, info: &SegmentInfo) -> Result<SerializedFileWriter<Vec<u8>>> {
        let mut columns = fixed_columns(self.version)?;
        for field in self.fields {
            let is_text = field.physical == PhysicalType::BYTE_ARRAY;
            let column = Type::primitive_type_builder(&field.name, field.physical)
                .with_repetition(Repetition::OPTIONAL)
                .with_logical_type(is_text.then_some(LogicalType::String));
            columns.push(column.build()?.into());
        }

        let schema = Type::group_type_builder("record").with_fields(columns).build()?;
        SerializedFileWriter::new(Vec::new(), schema.into(), self.properties(info)?.into())
    }

    fn properties(&self, info: &SegmentInfo) -> Result<WriterProperties> {
        let info =
            serde_json::to_string(info).map_err(|error| ParquetError::External(error.into()))?;
        let compression = match self.medium {
            Medium::Disk => Compression::ZSTD(ZstdLevel::try_new(ZSTD_LEVEL)?),
            Medium::Memory => Compression::UNCOMPRESSED,
        };

        let mut builder = WriterProperties::builder()
            .set_compression(compression)
            .set_data_page_size_limit(PAGE_BYTES)
            .set_data_page_row_count_limit(GROUP_ROWS)
            .set_dictionary_page_size_limit(DICTIONARY_BYTES)
            .set_statistics_enabled(EnabledStatistics::Chunk)
            .set_offset_index_disabled(true)
            .set_key_value_metadata(Some(vec![KeyValue::new(INFO_KEY.into(), info)]));
        // These values rarely repeat, so a dictionary would not help.
        for name in ["time", "offset", "raw", "event", "rest"] {
            builder = builder.set_column_dictionary_enabled(name.into(), false);
        }
        for name in ["raw", "schema", "event", "shape", "rest"] {
            builder = builder.set_column_statistics_enabled(name.into(), EnabledStatistics::None);
        }
        for name in ["time", "offset"] {
            builder = builder.set_column_encoding(name.into(), Encoding::DELTA_BINARY_PACKED);
        }

        let filtered = self.fields.iter().filter(|field| field.has_bloom_filter);
        for name in filtered.map(|field| &*field.name).chain(self.filtered_keys.iter().copied()) {
            // The writer shrinks the filter to fit the actual number of values.
            builder = builder.set_column_bloom_filter_max_ndv(name.into(), GROUP_ROWS as u64);
        }
        Ok(builder.build())
    }
}

/// Returns the columns with which every segment of a version begins.
pub(super) fn fixed_columns(version: Version) -> Result<Vec<TypePtr>> {
    let text = |name: &str| format!("optional binary {name} (STRING);");
    let key = |key: search::Key| {
        if key.is_number { format!("optional int32 {};", key.column) } else { text(key.column) }
    };
    let added = match version {
        Version::V1 => "",
        Version::V2 => "optional binary shape; optional binary rest (STRING);",
    };

    let schema = parse_message_type(&format!(
        "message record {{ required int64 time (TIMESTAMP(MICROS, true)); {} \
         required int64 offset; {} {} optional binary event; {added} }}",
        ["site", "tenant", "source"].map(text).concat(),
        KEYS.map(key).concat(),
        ["raw", "schema"].map(text).concat(),
    ))?;
    Ok(schema.get_fields().to_vec())
}

fn next_column<'a>(group: &'a mut GroupWriter<'_>) -> Result<SerializedColumnWriter<'a>> {
    group.next_column()?.ok_or_else(|| ParquetError::General("the schema lacks a column".into()))
}

/// Writes the next column, which has an integer in every row.
pub(super) fn write_integers(
    group: &mut GroupWriter<'_>,
    values: impl Iterator<Item = i64>,
) -> Result<()> {
    let mut column = next_column(group)?;
    column.typed::<Int64Type>().write_batch(&Vec::from_iter(values), None, None)?;
    column.close()
}

/// Writes the next column from the texts of its values. An empty text is null.
pub(super) fn write_texts<'a>(
    group: &mut GroupWriter<'_>,
    texts: impl Iterator<Item = &'a [u8]>,
) -> Result<()> {
    let mut column = TextWriter::next(group)?;
    column.extend(texts)?;
    column.close()
}

/// The values of a column in one buffer. Filling all columns in one pass over a journal avoids the
/// cache misses of a pass for each.
#[derive(Clone, Default)]
pub(super) struct Texts {
    text: String,
    ends: Vec<u32>,
}

impl Texts {
    #[inline]
    pub fn push(&mut self, text: &str) {
        if !text.is_empty() {
            self.text.push_str(text);
        }
        self.ends.push(self.text.len() as u32);
    }

    #[inline]
    pub fn get(&self, index: usize) -> &str {
        let start = index.checked_sub(1).map_or(0, |previous| self.ends[previous]);
        &self.text[start as usize..self.ends[index] as usize]
    }

    pub fn iter(&self) -> impl Iterator<Item = &str> {
        (0..self.ends.len()).map(|index| self.get(index))
    }
}

/// Writes a column in batches. Parquet takes the values without nulls, and a definition level for
/// each row, which is 0 for a null.
pub(super) struct TextWriter<'g, 't> {
    column: SerializedColumnWriter<'g>,
    levels: Vec<i16>,
    present: Vec<&'t [u8]>,
}

impl<'g, 't> TextWriter<'g, 't> {
    pub fn next(group: &'g mut GroupWriter<'_>) -> Result<Self> {
        Ok(Self { column: next_column(group)?, levels: Vec::new(), present: Vec::new() })
    }

    pub fn add_nulls(&mut self, count: usize) {
        self.levels.resize(self.levels.len() + count, 0);
    }

    pub fn extend(&mut self, texts: impl Iterator<Item = &'t [u8]>) -> Result<()> {
        for text in texts {
            self.levels.push(i16::from(!text.is_empty()));
            if !text.is_empty() {
                self.present.push(text);
            }
            if self.present.len() == BATCH_ROWS {
                self.flush()?;
            }
        }
        Ok(())
    }

    fn flush(&mut self) -> Result<()> {
        write_batch(self.column.untyped(), &self.present, &self.levels)?;
        self.present.clear();
        self.levels.clear();
        Ok(())
    }

    pub fn close(mut self) -> Result<()> {
        self.flush()?;
        self.column.close()
    }
}

fn write_batch(column: &mut ColumnWriter<'_>, texts: &[&[u8]], levels: &[i16]) -> Result<usize> {
    match column {
        ColumnWriter::ByteArrayColumnWriter(writer) => {
            // One buffer for all values saves an allocation for each.
            let mut buffer = Bytes::from(texts.concat());
            let values: Vec<ByteArray> =
                texts.iter().map(|text| buffer.split_to(text.len()).into()).collect();
            writer.write_batch(&values, Some(levels), None)
        }
        ColumnWriter::BoolColumnWriter(writer) => write_parsed(writer, texts, levels),
        ColumnWriter::Int32ColumnWriter(writer) => write_parsed(writer, texts, levels),
        ColumnWriter::Int64ColumnWriter(writer) => write_parsed(writer, texts, levels),
        ColumnWriter::DoubleColumnWriter(writer) => write_parsed(writer, texts, levels),
        _ => Err(wrong_type()),
    }
}

fn write_parsed<T: DataType<T: FromStr>>(
    writer: &mut ColumnWriterImpl<'_, T>,
    texts: &[&[u8]],
    levels: &[i16],
) -> Result<usize> {
    let values: Option<Vec<T::T>> =
        texts.iter().map(|text| str::from_utf8(text).ok()?.parse().ok()).collect();
    writer.write_batch(&values.ok_or_else(wrong_type)?, Some(levels), None)
}

pub(super) fn wrong_type() -> ParquetError {
    ParquetError::General("a column has the wrong type".into())
}
