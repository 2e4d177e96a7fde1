//! The header of a tabular log, which maps each column to an event field once for all rows.
//!
//! Several columns may fit one slot, such as `timestamp` and `date`, so their names are ranked. The
//! *date order* says whether `01/02/2026` has the day or the month first, and is *resolved* by
//! looking at the first rows. *Day numbers* are a spreadsheet's times, such as `46023.5`.
//!
//! A decoder's checkpoint stores a header as its separator and names, and derives the rest again.

use super::names::{ColumnKind, classify, is_cicflowmeter, normalize};
use super::{DateOrder, Table, event_log};
use crate::zeek_slots::Slot;
use domain::Text;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::mem;

/// The maximum size of a column name. A longer cell is not a name.
const MAX_NAME_BYTES: usize = 64;

/// Markers appended to the column names in a checkpoint once the date order is resolved. No real
/// name starts with NUL.
const DATE_ORDER_MARKERS: [(Option<DateOrder>, &str); 3] =
    [(None, "\0"), (Some(DateOrder::DayFirst), "\0dmy"), (Some(DateOrder::MonthFirst), "\0mdy")];

/// The most bytes after a header that are checked for holding no row.
const MAX_BLANK_BYTES: usize = 1_024;

/// The header of the current table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "(u8, Vec<Text>)", into = "(u8, Vec<Text>)")]
pub(crate) struct Header {
    pub(crate) table: Table,
    pub(crate) columns: Vec<ColumnKind>,
    /// Whether the rows are connections with both endpoints.
    pub(crate) has_flows: bool,
    /// Whether the table is NetFlow, whose records describe one direction unless they have counts
    /// for the other.
    pub(crate) is_netflow: bool,
    /// Whether the rows are Windows events.
    pub(crate) is_event_log: bool,
    /// Columns to use if a better column for the same slot is empty.
    pub(crate) fallbacks: Vec<(usize, Slot)>,
    /// The date column, if the time of day is in a separate column.
    pub(crate) date_column: Option<usize>,
    /// Whether the search for the order of day and month has ended, even without a result.
    is_resolved: bool,
}

impl From<(u8, Vec<Text>)> for Header {
    fn from(stored: (u8, Vec<Text>)) -> Self {
        let (separator, mut names) = stored;
        let is_last = |mark: &str| names.last().is_some_and(|name| name == mark);
        let marker = DATE_ORDER_MARKERS.iter().find(|(_, mark)| is_last(mark));
        if marker.is_some() {
            names.pop();
        }

        let order = match marker {
            Some((order, _)) => *order,
            // CICFlowMeter always writes the day first.
            None => is_cicflowmeter(&names).then_some(DateOrder::DayFirst),
        };
        let table = Table { separator, names, order, has_day_numbers: false };
        Self { is_resolved: marker.is_some(), ..Self::new(table) }
    }
}

impl From<Header> for (u8, Vec<Text>) {
    fn from(header: Header) -> Self {
        let Table { separator, mut names, order, has_day_numbers } = header.table;
        // Day numbers have no marker, so they are detected again from the next row after a resume.
        let is_resolved = header.is_resolved && !has_day_numbers;
        if is_resolved
            && let Some((_, mark)) = DATE_ORDER_MARKERS.iter().find(|(marked, _)| *marked == order)
        {
            names.push(Text::from(*mark));
        }
        (separator, names)
    }
}

/// A column whose name is known.
struct KnownColumn {
    index: usize,
    kind: ColumnKind,
    /// Among the columns of one kind, the lowest rank wins.
    rank: usize,
}

/// The known columns of a table.
struct RankedColumns {
    /// The best column of each kind.
    best: Vec<KnownColumn>,
    others: Vec<KnownColumn>,
}

impl RankedColumns {
    fn new(names: &[Text]) -> Self {
        let mut best: Vec<KnownColumn> = Vec::new();
        let mut others = Vec::new();
        for (index, name) in names.iter().enumerate() {
            let Some((kind, rank)) = classify(name) else { continue };
            let column = KnownColumn { index, kind, rank };
            match best.iter_mut().find(|current| current.kind == kind) {
                Some(current) if rank < current.rank => others.push(mem::replace(current, column)),
                Some(_) => others.push(column),
                None => best.push(column),
            }
        }
        Self { best, others }
    }

    /// Returns the value of [`Header::fallbacks`].
    fn fallbacks(&self) -> Vec<(usize, Slot)> {
        let fallback = |column: &KnownColumn| match column.kind {
            ColumnKind::Slot(slot @ (Slot::Time | Slot::SrcHost | Slot::DstHost)) => {
                Some((column.index, slot))
            }
            _ => None,
        };
        self.others.iter().filter_map(fallback).collect()
    }

    fn has_kind(&self, kind: ColumnKind) -> bool {
        self.best.iter().any(|column| column.kind == kind)
    }

    fn has(&self, slot: Slot) -> bool {
        self.has_kind(ColumnKind::Slot(slot))
    }

    /// Returns whether `slot` applies to events of any class. A port applies only if its host is
    /// present.
    fn is_generic_slot(&self, slot: Slot) -> bool {
        match slot {
            Slot::SrcPort => self.has(Slot::SrcHost),
            Slot::DstPort => self.has(Slot::DstHost),
            Slot::Time | Slot::SrcHost | Slot::DstHost | Slot::User => true,
            _ => matches!(slot, Slot::Label | Slot::DetailedLabel),
        }
    }

    /// Returns whether the table has both endpoints and a connection-specific column.
    fn is_flows(&self) -> bool {
        let slots = [Slot::DstPort, Slot::Protocol, Slot::ConnState];
        let sent = [Slot::OrigBytes, Slot::OrigIpBytes, Slot::OrigPackets];
        let totals = [ColumnKind::Bytes, ColumnKind::Packets, ColumnKind::TotalBytes];
        let mut flow_columns = slots.into_iter().chain(sent).map(ColumnKind::Slot).chain(totals);
        self.has(Slot::SrcHost)
            && self.has(Slot::DstHost)
            && flow_columns.any(|kind| self.has_kind(kind))
    }
}

impl Header {
    /// Gives each column its meaning. Columns such as byte counts have one only in a flow table.
    /// CICFlowMeter, a flow exporter, writes durations in microseconds.
    pub(crate) fn new(table: Table) -> Self {
        let normalized: Vec<Text> = table.names.iter().map(|name| normalize(name)).collect();
        let position = |wanted: &str| normalized.iter().position(|name| name == wanted);
        let has = |name: &str| position(name).is_some();
        // `opkt` is a column of nfdump, and `srcaddr` with `bytes` are those of AWS flow logs.
        let is_netflow = has("opkt") || (has("srcaddr") && has("bytes"));
        let counts_micros = is_cicflowmeter(&table.names);

        let ranked = RankedColumns::new(&table.names);
        let has_flows = ranked.is_flows();
        // A column stays an untyped field unless the loop gives it a meaning.
        let mut columns = vec![ColumnKind::Slot(Slot::Extra); table.names.len()];
        for column in &ranked.best {
            columns[column.index] = match column.kind {
                ColumnKind::Slot(slot) if has_flows || ranked.is_generic_slot(slot) => column.kind,
                _ if !has_flows => continue,
                // The number is the units per second.
                ColumnKind::Duration(1) if counts_micros => ColumnKind::Duration(1_000_000),
                // A NetFlow record covers one direction, so its totals are those of the source.
                ColumnKind::Bytes if is_netflow => ColumnKind::Slot(Slot::OrigIpBytes),
                ColumnKind::Bytes => ColumnKind::TotalBytes,
                ColumnKind::Packets if is_netflow => ColumnKind::Slot(Slot::OrigPackets),
                ColumnKind::Row => continue,
                other => other,
            };
        }

        // A table with another time column is not a plain export of an event log.
        let is_event_log = !ranked.has(Slot::Time) && event_log::has_columns(&table.names);
        let event_time = table.names.iter().position(|name| name.as_str() == event_log::TIME);
        if is_event_log && let Some(index) = event_time {
            columns[index] = ColumnKind::Slot(Slot::Time);
        }

        let fallbacks = ranked.fallbacks();
        let date_column = if has("time") { position("date") } else { None };
        Self {
            table,
            columns,
            has_flows,
            is_netflow,
            is_event_log,
            fallbacks,
            date_column,
            is_resolved: false,
        }
    }

    /// Parses `line` as a header, which must consist of names and include a time column.
    pub(crate) fn from_line(line: &str) -> Option<Self> {
        // Event Viewer's header also looks like that of any table, but lacks a column.
        if let Some(table) = event_log::parse_header(line) {
            return Some(Self::new(table));
        }
        let table = parse_names(line, |names, columns| {
            // Some tools repeat a column, so allow duplicates in a recognized flow table.
            let distinct = || names.iter().collect::<BTreeSet<_>>().len() == names.len();
            columns.has(Slot::Time) && (columns.is_flows() || distinct())
        });
        table.map(Self::new)
    }

    /// Returns whether `line` would be a flow table's header if it had a time column.
    pub(crate) fn lacks_time(line: &str) -> bool {
        parse_names(line, |_, columns| columns.is_flows() && !columns.has(Slot::Time)).is_some()
    }

    /// Returns the header that applies after this table has ended, which matches no rows.
    pub(crate) fn after_end(&self) -> Self {
        Self::new(Table { names: Vec::new(), ..self.table.clone() })
    }

    /// Resolves the date order from `explicit`, the exporter's convention, or the upcoming rows.
    /// `ahead` is the buffered input after the header, and `at_end` says that no more follows.
    /// Returns `false` if the caller must call again with more input.
    pub(crate) fn resolve_date_order(
        &mut self,
        ahead: &[u8],
        at_end: bool,
        explicit: Option<DateOrder>,
    ) -> bool {
        self.table.order = explicit.or(self.table.order);
        // The input has ended without a row, which would contain a digit. The header stays
        // unresolved, so that the first rows after a resume decide.
        if at_end && ahead.len() <= MAX_BLANK_BYTES && !ahead.iter().any(u8::is_ascii_digit) {
            return true;
        }

        let time = self.columns.iter().position(|kind| *kind == ColumnKind::Slot(Slot::Time));
        let column = self.date_column.or(time);
        let needs_order = self.table.order.is_none();
        self.is_resolved = column
            .is_none_or(|column| self.table.inspect_dates(column, ahead, at_end, needs_order));
        self.is_resolved
    }

    /// Returns the order of day and month in the rows' dates, once it is known.
    pub(crate) fn date_order(&self) -> Option<DateOrder> {
        self.table.order.filter(|_| self.is_resolved && !self.table.has_day_numbers)
    }

    pub(crate) const fn set_date_order(&mut self, order: DateOrder) {
        self.table.order = Some(order);
        self.is_resolved = true;
    }

    pub(crate) const fn is_resolved(&self) -> bool {
        self.is_resolved
    }
}

/// Parses a line that consists only of names that satisfy `is_header`.
fn parse_names(line: &str, is_header: impl Fn(&[Text], &RankedColumns) -> bool) -> Option<Table> {
    // These start JSON, XML or syslog, and comments.
    if line.starts_with(['{', '[', '<', '#']) {
        return None;
    }

    let is_name = |name: &Text| {
        name.len() <= MAX_NAME_BYTES
            && name.starts_with(|c: char| c.is_alphabetic() || "_@".contains(c))
    };
    Table::from_header(line, |names| {
        let present = names.iter().filter(|name| !name.is_empty());
        present.clone().all(is_name)
            && present.count() > 1
            && is_header(names, &RankedColumns::new(names))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::codec;

    #[test]
    fn header_from_previous_release_decodes() {
        let names = ["ts", "id.orig_h", "id.resp_h", "proto"].map(Text::from).to_vec();
        let stored = codec::encode(1, &(b';', names)).unwrap();
        let mut header: Header = codec::decode(1, &stored).unwrap();
        assert!(header.has_flows && !header.is_resolved());
        assert_eq!(header, Header::from_line("ts;id.orig_h;id.resp_h;proto").unwrap());
        assert_eq!(codec::encode(1, &header).unwrap(), stored);
        for explicit in [None, Some(DateOrder::DayFirst), Some(DateOrder::MonthFirst)] {
            header.resolve_date_order(b"1767600000;192.0.2.1;192.0.2.2;tcp\n", false, explicit);
            let stored = codec::encode(1, &header).unwrap();
            assert_eq!(codec::decode::<Header>(1, &stored).unwrap(), header);
        }
    }
}
