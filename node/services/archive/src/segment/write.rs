//! Creates a segment's Parquet file, and converts text to the types of its columns.

use super::dictionary::NULL;
use super::pages::Chunk;
use super::{GROUP_ROWS, INFO_KEY, RENAMED_VERSION, SegmentInfo, Version};
use parquet::basic::{
    Compression, Encoding, LogicalType, Repetition, Type as PhysicalType, ZstdLevel,
};
use parquet::column::writer::{ColumnWriter, ColumnWriterImpl};
use parquet::data_type::{DataType, Int64Type};
use parquet::errors::{ParquetError, Result};
use parquet::file::metadata::KeyValue;
use parquet::file::properties::{EnabledStatistics, WriterProperties, WriterPropertiesPtr};
use parquet::file::writer::{SerializedFileWriter, SerializedRowGroupWriter};
use parquet::schema::parser::parse_message_type;
use parquet::schema::types::{ColumnDescPtr, Type, TypePtr};
use search::KEYS;
use std::str::FromStr;
use zstd::bulk::Compressor;

/// The first level that compresses noticeably better takes four times as long.
const ZSTD_LEVEL: i32 = 1;

/// The place where a segment is kept.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Medium {
    Disk,
    /// A part for SQL engines. They cannot parse `raw`, so rare fields and identifiers get columns.
    Bucket,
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
    pub medium: Medium,
    pub fields: &'a [FieldColumn],
    /// The key columns that get a Bloom filter, on the same condition as fields.
    pub filtered_keys: Vec<&'static str>,
}

impl FilePlan<'_> {
    pub fn create(&self, info: &SegmentInfo) -> Result<SerializedFileWriter<Vec<u8>>> {
        let mut columns = fixed_columns(info.version)?;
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
        let description =
            serde_json::to_string(info).map_err(|error| ParquetError::External(error.into()))?;
        let compression = match self.medium {
            Medium::Disk | Medium::Bucket => Compression::ZSTD(ZstdLevel::try_new(ZSTD_LEVEL)?),
            Medium::Memory => Compression::UNCOMPRESSED,
        };

        let mut builder = WriterProperties::builder()
            .set_compression(compression)
            .set_data_page_row_count_limit(GROUP_ROWS)
            .set_statistics_enabled(EnabledStatistics::Chunk)
            .set_offset_index_disabled(true)
            .set_key_value_metadata(Some(vec![KeyValue::new(INFO_KEY.into(), description)]));
        // These values rarely repeat, so a dictionary would not help.
        for name in ["time", "offset"] {
            builder = builder.set_column_dictionary_enabled(name.into(), false);
            builder = builder.set_column_encoding(name.into(), Encoding::DELTA_BINARY_PACKED);
        }

        let filtered = self.fields.iter().filter(|field| field.has_bloom_filter);
        let keys = self.filtered_keys.iter().map(|key| column_name(key, info.version));
        for name in filtered.map(|field| &*field.name).chain(keys) {
            builder = builder.set_column_bloom_filter_enabled(name.into(), true);
        }
        Ok(builder.build())
    }
}

/// Returns the name that a fixed column has in a format version. No field's column has a hyphen.
fn column_name(name: &str, version: u32) -> &str {
    match (name, version) {
        ("site", RENAMED_VERSION) => "exact-site",
        ("log", RENAMED_VERSION) => "exact-log",
        ("tenant", RENAMED_VERSION) => "no-tenant",
        _ => name,
    }
}

/// Returns the columns with which every segment of a format version begins.
pub(super) fn fixed_columns(version: u32) -> Result<Vec<TypePtr>> {
    let text = |name: &str| format!("optional binary {} (STRING);", column_name(name, version));
    let key = |key: search::Key| {
        if key.is_number { format!("optional int32 {};", key.column) } else { text(key.column) }
    };
    let has_fields = version > Version::V1 as u32;
    let added =
        if has_fields { "optional binary shape; optional binary rest (STRING);" } else { "" };

    let schema = parse_message_type(&format!(
        "message record {{ required int64 time (TIMESTAMP(MICROS, true)); {} \
         required int64 offset; {} {} optional binary event; {added} }}",
        ["site", "tenant", "source"].map(text).concat(),
        KEYS.map(key).concat(),
        ["raw", "schema"].map(text).concat(),
    ))?;
    Ok(schema.get_fields().to_vec())
}

/// Writes the columns of a row group, in the order of the schema.
pub(super) struct GroupWriter<'a> {
    group: SerializedRowGroupWriter<'a, Vec<u8>>,
    remaining: std::vec::IntoIter<ColumnDescPtr>,
    properties: WriterPropertiesPtr,
    compressor: Option<Compressor<'static>>,
}

impl<'a> GroupWriter<'a> {
    pub fn new(file: &'a mut SerializedFileWriter<Vec<u8>>, medium: Medium) -> Result<Self> {
        let is_compressed = medium != Medium::Memory;
        Ok(Self {
            remaining: Vec::from(file.schema_descr().columns()).into_iter(),
            properties: WriterPropertiesPtr::clone(file.properties()),
            compressor: is_compressed.then(|| Compressor::new(ZSTD_LEVEL)).transpose()?,
            group: file.next_row_group()?,
        })
    }

    /// Writes a column that has an integer in every row.
    pub fn write_integers(&mut self, values: impl Iterator<Item = i64>) -> Result<()> {
        self.remaining.next();
        let mut writer = self.group.next_column()?.ok_or_else(no_column)?;
        writer.typed::<Int64Type>().write_batch(&Vec::from_iter(values), None, None)?;
        writer.close()
    }

    /// Writes a column whose texts rarely repeat. An empty text is null.
    pub fn write_plain(&mut self, texts: impl Iterator<Item = impl AsRef<[u8]>>) -> Result<()> {
        let column = self.remaining.next().ok_or_else(no_column)?;
        let mut chunk = Chunk::new(self.compressor.as_mut());
        chunk.add_plain(texts)?;
        chunk.append_to(&mut self.group, column)
    }

    /// Writes a column of any type. Each row has a code, which is [`NULL`] or an index in `texts`.
    pub fn write_coded(&mut self, texts: &[&[u8]], codes: &[u32]) -> Result<()> {
        let column = self.remaining.next().ok_or_else(no_column)?;
        if column.physical_type() == PhysicalType::BYTE_ARRAY {
            let mut chunk = Chunk::new(self.compressor.as_mut());
            let used = chunk.add_coded(texts, codes)?;
            if self.properties.bloom_filter_properties(column.path()).is_some() {
                chunk.add_bloom_filter(&used)?;
            }
            return chunk.append_to(&mut self.group, column);
        }

        let mut writer = self.group.next_column()?.ok_or_else(no_column)?;
        match writer.untyped() {
            ColumnWriter::BoolColumnWriter(typed) => write_parsed(typed, texts, codes),
            ColumnWriter::Int32ColumnWriter(typed) => write_parsed(typed, texts, codes),
            ColumnWriter::Int64ColumnWriter(typed) => write_parsed(typed, texts, codes),
            ColumnWriter::DoubleColumnWriter(typed) => write_parsed(typed, texts, codes),
            _ => Err(wrong_type()),
        }?;
        writer.close()
    }

    pub fn close(self) -> Result<()> {
        self.group.close().map(drop)
    }
}

fn write_parsed<T: DataType<T: FromStr + Copy>>(
    writer: &mut ColumnWriterImpl<'_, T>,
    texts: &[&[u8]],
    codes: &[u32],
) -> Result<usize> {
    let parsed: Vec<Option<T::T>> =
        texts.iter().map(|text| str::from_utf8(text).ok()?.parse().ok()).collect();

    // Parquet takes the values without nulls, and a level for each row, which is 0 for a null.
    let present = codes.iter().filter(|code| **code != NULL);
    let values: Option<Vec<T::T>> = present.map(|code| parsed[*code as usize]).collect();
    let levels: Vec<i16> = codes.iter().map(|code| i16::from(*code != NULL)).collect();
    writer.write_batch(&values.ok_or_else(wrong_type)?, Some(&levels), None)
}

fn no_column() -> ParquetError {
    ParquetError::General("the schema lacks a column".into())
}

pub(super) fn wrong_type() -> ParquetError {
    ParquetError::General("a column has the wrong type".into())
}
