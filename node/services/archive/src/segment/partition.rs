//! Splits a segment by site, log and day, so that SQL engines can skip most of a bucket.
//!
//! The rows of one *partition* form a *part*, which is a segment of its own. Its ID is that of the
//! whole segment with a suffix. A source may interleave its logs record by record, so exact byte
//! ranges could take more room than the rows. A part therefore lists all ranges that the whole
//! segment has of its sources, and a search lets it claim them only within its partition, which
//! the suffix identifies.

use super::read::{self, Group, Result};
use super::reparse::{KeyedRow, write_rows};
use super::{Medium, RENAMED_VERSION, SITE, SOURCE, SegmentInfo, filter};
use crate::frame::Version;
use domain::Timestamp;
use parquet::file::reader::FileReader;
use search::{TimeRange, format_time, source_key};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The partitions of a segment that get their own part. Senders choose the logs and the times, and
/// could otherwise cause one object for each record.
pub(crate) const MAX_PARTITIONS: usize = 256;

/// The log of each site's remaining rows, whose day is that of their arrival.
const MIXED_LOG: &str = "_mixed";

/// Keeps an object's key well below the 1,024 bytes that S3 allows.
const MAX_NAME_BYTES: usize = 128;

/// The days from 1970 to 9998, whose dates all have the same form.
const DAYS: Range<i64> = 0..2_932_532;
const DAY_MICROS: i64 = 86_400_000_000;

/// The position of `log` among the key columns.
const LOG_KEY: usize = 1;

const PART_SEPARATOR: &str = "-part-";

/// The length of a partition's ID, at which a sender cannot find names whose IDs collide.
const PARTITION_ID_BYTES: usize = 16;

impl SegmentInfo {
    /// Returns the ID of the whole segment, if this is one of its parts.
    pub(crate) fn whole_id(&self) -> Option<&str> {
        self.id.split_once(PART_SEPARATOR).map(|(whole, _)| whole)
    }

    /// Returns the ID of the partition, if this is a part.
    pub(crate) fn partition_id(&self) -> Option<&str> {
        self.id.split_once(PART_SEPARATOR).map(|(_, partition)| partition)
    }

    /// Returns whether the segment may be split. One of version 1 may already be in the bucket as
    /// a whole, and may be read by a release that would take its parts for copies of each other.
    pub(crate) const fn can_be_split(&self) -> bool {
        self.version > Version::V1 as u32
    }
}

/// The treatment of the columns `tenant`, `site` and `log`, whose names are also in a part's path.
///
/// No choice suits all readers. PyArrow's `read_table` rejects the columns, and a reader that
/// ignores the path needs them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PartitionColumns {
    #[default]
    Kept,
    Renamed,
}

impl PartitionColumns {
    pub const fn kept_if(is_kept: bool) -> Self {
        if is_kept { Self::Kept } else { Self::Renamed }
    }

    /// Returns the format version of the parts of `whole`.
    const fn version(self, whole: &SegmentInfo) -> u32 {
        match self {
            Self::Renamed => RENAMED_VERSION,
            Self::Kept if whole.version == RENAMED_VERSION => Version::V2 as u32,
            Self::Kept => whole.version,
        }
    }
}

pub(crate) struct Part {
    /// The directories and the ID, as in `site=eu/log=sshd/day=2026-01-05/ID`.
    pub path: String,
    pub content: Vec<u8>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Partition {
    site: String,
    log: String,
    /// The days since 1970, in UTC.
    day: i64,
}

impl Partition {
    /// Returns an ID that is the same in all segments. Mixed partitions are the exception, because
    /// each segment merges other logs and days into its own.
    fn id(&self, segment: &str) -> String {
        let scope = if self.log == MIXED_LOG { segment } else { "" };
        let hash = blake3::hash(format!("{scope}/{}", self.directory()).as_bytes());
        formatting::hex(&hash.as_bytes()[..PARTITION_ID_BYTES])
    }

    fn directory(&self) -> String {
        let midnight = format_time(Timestamp::from_micros(self.day * DAY_MICROS));
        let date = midnight.trim_end_matches("T00:00:00Z");
        format!("site={}/log={}/day={date}", self.site, self.log)
    }
}

/// The position of a row in its segment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct RowPosition {
    group: usize,
    row: usize,
}

type Partitions = BTreeMap<Partition, Vec<RowPosition>>;

/// Returns the parts of the segment `id`. The same rows always give the same paths.
pub(crate) fn split(
    file: &dyn FileReader,
    id: &str,
    columns: PartitionColumns,
) -> Result<Vec<Part>> {
    let mut whole = read::info(file)?;
    whole.version = columns.version(&whole);
    let groups = Group::open_all(file)?;

    let mut unassigned = read_rows(&groups)?;

    let mut parts = Vec::new();
    for (partition, positions) in limit(assign_rows(&groups)?, whole.created) {
        let id = format!("{id}{PART_SEPARATOR}{}", partition.id(id));
        let path = format!("{}/{id}", partition.directory());

        let info = SegmentInfo { id, ..describe(&whole, &groups, &positions)? };
        let rows =
            positions.iter().filter_map(|position| unassigned[position.group][position.row].take());
        let (_, content) = write_rows(info, rows.collect(), Medium::Bucket)?;
        parts.push(Part { path, content });
    }
    Ok(parts)
}

/// Returns a part without rows, which reveals nothing about the records of `whole`.
pub(crate) fn empty_part(whole: &SegmentInfo, columns: PartitionColumns) -> Result<Vec<u8>> {
    let info = SegmentInfo { version: columns.version(whole), ..describe(whole, &[], &[])? };
    filter::select(&[], &info, &[])
}

/// Reads all rows by group. Reading those of each part would decompress the pages repeatedly.
fn read_rows(groups: &[Group<'_>]) -> Result<Vec<Vec<Option<KeyedRow>>>> {
    groups
        .iter()
        .map(|group| (0..group.len()).map(|row| KeyedRow::read(group, row).map(Some)).collect())
        .collect()
}

fn assign_rows(groups: &[Group<'_>]) -> Result<Partitions> {
    let mut partitions = Partitions::new();
    for (index, group) in groups.iter().enumerate() {
        let sites = group.column(SITE)?;
        let logs = group.key(LOG_KEY)?;
        for (row, time) in group.times()?.iter().enumerate() {
            let partition = Partition {
                site: safe_name(sites.get(row)),
                log: safe_name(logs.get(row)),
                day: time.div_euclid(DAY_MICROS),
            };
            partitions.entry(partition).or_default().push(RowPosition { group: index, row });
        }
    }
    Ok(partitions)
}

/// Keeps the largest partitions that have a usable date, and merges the others of each site.
fn limit(partitions: Partitions, arrival: Timestamp) -> Partitions {
    let mut by_size = Vec::from_iter(partitions);
    by_size.sort_by_key(|(_, positions)| Reverse(positions.len()));

    let mut limited = Partitions::new();
    for (rank, (mut partition, positions)) in by_size.into_iter().enumerate() {
        if rank >= MAX_PARTITIONS || !DAYS.contains(&partition.day) {
            partition.log = MIXED_LOG.to_owned();
            partition.day = arrival.micros().div_euclid(DAY_MICROS);
        }
        limited.entry(partition).or_default().extend(positions);
    }
    limited
}

/// Returns a name that needs no escaping in a path, a URL or a glob.
fn safe_name(name: &[u8]) -> String {
    let replace = |byte: &u8| match byte.to_ascii_lowercase() {
        safe @ (b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.') => char::from(safe),
        _ => '_',
    };
    let safe: String = name.iter().take(MAX_NAME_BYTES).map(replace).collect();
    // SQL engines would read these as NULL, which no comparison matches.
    if matches!(&*safe, "" | "null") { safe + "_" } else { safe }
}

/// Describes the rows of `whole` at `positions`.
fn describe(
    whole: &SegmentInfo,
    groups: &[Group<'_>],
    positions: &[RowPosition],
) -> Result<SegmentInfo> {
    let mut times: Option<TimeRange> = None;
    let mut sources = BTreeSet::new();
    for &RowPosition { group, row } in positions {
        let group = &groups[group];
        let time = TimeRange::at(group.time(row)?);
        times = Some(times.map_or(time, |times| times.hull(time)));
        sources.insert((group.column(SITE)?.get(row), group.column(SOURCE)?.get(row)));
    }

    let keys = sources.into_iter().map(|(site, source)| source_key(site, source));
    let coverage = whole.coverage.of_sources(keys);
    Ok(SegmentInfo { times, rows: positions.len() as u64, coverage, ..whole.clone() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hostile_names_stay_in_their_directory() {
        assert_eq!(safe_name("../tenant=A%2f*\n:é".as_bytes()), ".._tenant_a_2f_____");
        assert_eq!(safe_name(b""), "_");
        assert_eq!(safe_name(b"NULL"), "null_");
        assert_eq!(safe_name(&[b'a'; 2_000]).len(), MAX_NAME_BYTES);
    }

    #[test]
    fn rows_without_a_usable_date_are_filed_by_their_arrival() {
        let partitions = [i64::MIN / DAY_MICROS, -1, 0, DAYS.end - 1, DAYS.end]
            .map(|day| (Partition { site: "eu".into(), log: "dns".into(), day }, Vec::new()));
        let limited = limit(partitions.into(), Timestamp::from_micros(DAY_MICROS));
        let expected = ["_mixed/day=1970-01-02", "dns/day=1970-01-01", "dns/day=9998-12-31"];
        assert_eq!(
            Vec::from_iter(limited.keys().map(Partition::directory)),
            expected.map(|end| format!("site=eu/log={end}"))
        );
    }
}
