//! The Parquet format of a segment. `docs/reference/search.md` describes it for other tools.
//!
//! A segment is made from a journal, in which each frame holds one byte range of a source. Retries
//! repeat ranges. A row has the raw record, its commonly searched fields as *key* columns, and
//! either the encoded `event` or a `schema` that says how to parse the record again. Version 2 adds
//! columns for the other [`fields`].
//!
//! Row groups follow each other in time. Within one, version 2 puts similar rows together.

pub(crate) mod column;
mod dictionary;
mod fields;
pub(crate) mod filter;
mod overlap;
mod pages;
pub(crate) mod partition;
pub(crate) mod read;
pub(crate) mod reparse;
pub(crate) mod runs;
mod write;

use crate::frame::{Contents, Header, Record, StoredFrame, Version};
use dictionary::{Dictionary, NULL};
use domain::Timestamp;
use fields::{FieldLayout, Member};
use parquet::errors::Result;
use search::{Coverage, KEYS, TimeRange};
use serde::{Deserialize, Serialize};
use write::{FilePlan, GroupWriter, Medium};

/// The footer's entry for the [`SegmentInfo`].
const INFO_KEY: &str = "watchfire.segment";

/// The format version of a part that has no column with the name of a partition. Its rows are
/// those of version 2.
const RENAMED_VERSION: u32 = 3;

/// The limits of a row group. Each repeats the dictionaries, so one should hold a whole journal.
const GROUP_ROWS: usize = 32_768;
const GROUP_BYTES: usize = 24 << 20;

// The positions of the columns. Position 2 is `tenant`, which is always null.
pub(crate) const TIME: usize = 0;
pub(crate) const SITE: usize = 1;
pub(crate) const SOURCE: usize = 3;
pub(crate) const OFFSET: usize = 4;
pub(crate) const FIRST_KEY: usize = 5;
pub(crate) const RAW: usize = FIRST_KEY + KEYS.len();
pub(crate) const SCHEMA: usize = RAW + 1;
pub(crate) const EVENT: usize = RAW + 2;
const SHAPE: usize = RAW + 3;
const REST: usize = RAW + 4;
const FIRST_FIELD: usize = RAW + 5;

// Positions among the key columns.
pub(crate) const PRODUCT_KEY: usize = 0;
const CLASS_KEY: usize = 2;
const DESTINATION_KEY: usize = 5;
const USER_KEY: usize = 7;

/// The description of a segment or of a journal.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SegmentInfo {
    version: u32,
    /// The file's name without its extension. IDs sort by `created`.
    pub id: String,
    /// The node that received the records.
    pub origin: String,
    pub created: Timestamp,
    /// `None` while there are no rows.
    pub times: Option<TimeRange>,
    pub rows: u64,
    pub bytes: u64,
    pub is_sealed: bool,
    /// The byte ranges of each source that the rows came from.
    pub coverage: Coverage,
}

impl SegmentInfo {
    pub(crate) fn new(id: String, origin: String, created: Timestamp) -> Self {
        Self {
            version: Version::V1 as u32,
            id,
            origin,
            created,
            times: None,
            rows: 0,
            bytes: 0,
            is_sealed: false,
            coverage: Coverage::default(),
        }
    }

    /// Accounts for a frame, and returns the ranges of it that are new.
    pub(crate) fn add(&mut self, header: &Header) -> Vec<(u64, u64)> {
        self.times = Some(self.times.map_or(header.times, |times| times.hull(header.times)));
        self.rows += u64::from(header.rows);
        self.coverage.insert(header.source_key(), header.start, header.end)
    }
}

/// Converts a journal to a segment whose rows are distinct. `info` must not cover any frames yet,
/// because their rows would be dropped as repeats.
pub(crate) fn write(
    mut info: SegmentInfo,
    journal: &Contents<'_>,
) -> Result<(SegmentInfo, Vec<u8>)> {
    let records = new_records(&mut info, &journal.frames);
    write_records(info, &records, newest_version(&journal.frames), Medium::Disk)
}

/// Converts frames to an uncompressed segment, without the rows that `seen` already covers.
/// It stays in memory, so that a journal can be searched before it is sealed.
pub(crate) fn write_piece(seen: &mut SegmentInfo, frames: &[StoredFrame<'_>]) -> Result<Vec<u8>> {
    let info = SegmentInfo::new(seen.id.clone(), seen.origin.clone(), seen.created);
    let records = new_records(seen, frames);
    let (_, bytes) = write_records(info, &records, newest_version(frames), Medium::Memory)?;
    Ok(bytes)
}

/// Selects a segment's version. A frame is written only in a version that all nodes can read.
fn newest_version(frames: &[StoredFrame<'_>]) -> Version {
    frames.iter().map(|frame| frame.version).max().unwrap_or(Version::V1)
}

/// Adds frames to `info`, and returns their records that it did not cover before.
fn new_records<'a>(info: &mut SegmentInfo, frames: &'a [StoredFrame<'_>]) -> Vec<Record<'a>> {
    // A row takes at least a byte, so a wrong count in a header cannot inflate the allocation.
    let rows = frames.iter().map(|frame| frame.rows.len().min(frame.header.rows as usize));
    let mut records = Vec::with_capacity(rows.sum());

    for frame in frames {
        let ranges = info.add(&frame.header);
        let is_new = |offset| ranges.iter().any(|&(start, end)| (start..end).contains(&offset));
        records.extend(frame.records().filter(|record| is_new(record.row.offset)));
    }
    records
}

fn write_records(
    mut info: SegmentInfo,
    records: &[Record<'_>],
    version: Version,
    medium: Medium,
) -> Result<(SegmentInfo, Vec<u8>)> {
    info.version = info.version.max(version as u32);
    info.rows = records.len() as u64;
    info.is_sealed = true;

    let mut layout = FieldLayout::new(records, medium);
    let mut order = std::mem::take(&mut layout.members);
    order.sort_by_cached_key(|member| member.record.row.time);

    let common = CommonColumns::new(records);
    let filtered_keys = if medium == Medium::Memory { Vec::new() } else { common.filtered_keys() };
    let plan = FilePlan { medium, fields: &layout.columns, filtered_keys };
    let mut file = plan.create(&info)?;

    let mut rest = &mut order[..];
    while !rest.is_empty() {
        let (group, later) = rest.split_at_mut(next_group_len(rest));
        if version == Version::V2 {
            // Similar neighbors compress better, and the nulls of each column form a few long runs.
            // That pays for the field columns.
            group.sort_by_cached_key(|member| {
                // The dictionary's copy of a text is more likely to be in the CPU cache.
                let text = |key: usize| common.keys[key].get(member.index);
                // `memcmp` is slow for an empty slice, whose address is not mapped.
                let key = |key: usize| Some(text(key)).filter(|text| !text.is_empty());
                (member.shape, key(USER_KEY), key(DESTINATION_KEY))
            });
        }

        let mut writer = GroupWriter::new(&mut file, medium)?;
        common.write(&mut writer, group)?;
        let rows = group.iter().map(|member| &member.record.row);
        if version == Version::V2 {
            writer.write_plain(rows.map(|row| overlap::shorten(row.event, row.raw.as_bytes())))?;
            layout.write(&mut writer, group)?;
        } else {
            writer.write_plain(rows.map(|row| row.event))?;
        }
        writer.close()?;
        rest = later;
    }

    let bytes = file.into_inner()?;
    Ok((SegmentInfo { bytes: bytes.len() as u64, ..info }, bytes))
}

/// Returns the number of leading records that fill one row group.
fn next_group_len(members: &[Member<'_>]) -> usize {
    let mut bytes = 0;
    let fitting = members.iter().take(GROUP_ROWS).take_while(|Member { record, .. }| {
        let has_room = bytes < GROUP_BYTES;
        bytes += record.row.raw.len() + record.row.event.len();
        has_room
    });
    fitting.count()
}

/// A column with a code for each record of a segment.
#[derive(Default)]
struct CodedColumn<'a> {
    dictionary: Dictionary<'a>,
    codes: Vec<u32>,
}

impl<'a> CodedColumn<'a> {
    fn push(&mut self, text: &'a str) {
        self.codes.push(self.dictionary.code(text.as_bytes()));
    }

    fn get(&self, index: usize) -> &'a [u8] {
        self.dictionary.texts[self.codes[index] as usize]
    }

    fn write(&self, group: &mut GroupWriter<'_>, members: &[Member<'_>]) -> Result<()> {
        let codes: Vec<u32> = members.iter().map(|member| self.codes[member.index]).collect();
        group.write_coded(&self.dictionary.texts, &codes)
    }
}

/// The columns that all versions have, as far as their values repeat.
#[derive(Default)]
struct CommonColumns<'a> {
    sites: CodedColumn<'a>,
    sources: CodedColumn<'a>,
    schemas: CodedColumn<'a>,
    keys: [CodedColumn<'a>; KEYS.len()],
}

impl<'a> CommonColumns<'a> {
    fn new(records: &'a [Record<'a>]) -> Self {
        let mut columns = Self::default();
        for record in records {
            columns.sites.push(record.site);
            columns.sources.push(record.source);
            columns.schemas.push(record.schema);
            for (column, key) in columns.keys.iter_mut().zip(&record.row.keys) {
                column.push(key);
            }
        }
        columns
    }

    /// Returns the key columns that get a Bloom filter.
    fn filtered_keys(&self) -> Vec<&'static str> {
        KEYS.iter()
            .zip(&self.keys)
            .filter(|(key, column)| !key.is_number && column.dictionary.suits_bloom_filter())
            .map(|(key, _)| key.column)
            .collect()
    }

    /// Writes the columns before `event`.
    fn write(&self, group: &mut GroupWriter<'_>, members: &[Member<'_>]) -> Result<()> {
        let rows = || members.iter().map(|member| &member.record.row);
        group.write_integers(rows().map(|row| row.time.micros()))?;
        self.sites.write(group, members)?;
        // The column `tenant` is always null.
        group.write_coded(&[], &vec![NULL; members.len()])?;
        self.sources.write(group, members)?;
        group.write_integers(rows().map(|row| row.offset.cast_signed()))?;

        for column in &self.keys {
            column.write(group, members)?;
        }

        group.write_plain(rows().map(|row| row.raw))?;
        self.schemas.write(group, members)
    }
}
