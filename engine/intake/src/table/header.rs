//! The header of a tabular log, which maps each column to an event field once for all rows.

use super::names::{Meaning, is_cicflowmeter, meaning, plain};
use super::{DateOrder, Table};
use crate::zeek_places::Place;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use threat::Text;

/// The maximum size of a column name. A longer cell is not a name.
const NAME_BYTES: usize = 64;

/// Markers appended to the column names in a checkpoint once the date order is resolved. No real
/// name starts with NUL.
const SETTLED: [(Option<DateOrder>, &str); 3] =
    [(None, "\0"), (Some(DateOrder::DayFirst), "\0dmy"), (Some(DateOrder::MonthFirst), "\0mdy")];

/// The header of the current table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "(u8, Vec<Text>)", into = "(u8, Vec<Text>)")]
pub(crate) struct Header {
    pub(crate) table: Table,
    /// The kind of each column.
    pub(crate) columns: Vec<Meaning>,
    /// Whether the rows are connections with both endpoints.
    pub(crate) flows: bool,
    /// Whether the table is NetFlow, whose records describe one direction unless they have counts
    /// for the other.
    pub(crate) netflow: bool,
    /// Columns to use if a better column for the same slot is empty.
    pub(crate) spare: Vec<(usize, Place)>,
    /// The date column, if the time of day is in a separate column.
    pub(crate) day: Option<usize>,
    /// Whether the date order is resolved.
    settled: bool,
}

impl From<(u8, Vec<Text>)> for Header {
    fn from((separator, mut names): (u8, Vec<Text>)) -> Self {
        let settled = SETTLED.iter().find(|(_, mark)| names.last().is_some_and(|n| n == mark));
        names.truncate(names.len() - usize::from(settled.is_some()));
        let order = settled.and_then(|(order, _)| *order);
        Self { settled: settled.is_some(), ..Self::of(Table { separator, names, order }) }
    }
}

impl From<Header> for (u8, Vec<Text>) {
    fn from(header: Header) -> Self {
        let Table { separator, mut names, order } = header.table;
        let mark = SETTLED.iter().find(|(o, _)| header.settled && *o == order);
        names.extend(mark.map(|(_, mark)| Text::from(*mark)));
        (separator, names)
    }
}

/// The best column of each kind, as `(kind, rank, column)`.
struct Best(Vec<(Meaning, usize, usize)>);

impl Best {
    fn of(names: &[Text]) -> (Self, Vec<(usize, Meaning)>) {
        let mut best: Vec<(Meaning, usize, usize)> = Vec::new();
        let mut others = Vec::new();
        for (column, name) in names.iter().enumerate() {
            let Some((meaning, rank)) = meaning(name) else { continue };
            match best.iter_mut().find(|b| b.0 == meaning) {
                Some(known) if rank < known.1 => {
                    others.push((known.2, meaning));
                    *known = (meaning, rank, column);
                }
                Some(_) => others.push((column, meaning)),
                None => best.push((meaning, rank, column)),
            }
        }
        (Self(best), others)
    }

    fn column(&self, meaning: Meaning) -> Option<usize> {
        self.0.iter().find(|b| b.0 == meaning).map(|b| b.2)
    }

    fn has(&self, place: Place) -> bool {
        self.column(Meaning::Of(place)).is_some()
    }

    /// Returns whether `slot` applies to events of any class. A port applies only if its host is
    /// present.
    fn is_of_any(&self, place: Place) -> bool {
        match place {
            Place::SrcPort => self.has(Place::SrcHost),
            Place::DstPort => self.has(Place::DstHost),
            _ => matches!(
                place,
                Place::Time
                    | Place::SrcHost
                    | Place::DstHost
                    | Place::User
                    | Place::Label
                    | Place::DetailedLabel
            ),
        }
    }

    /// Returns whether the table has both endpoints and a connection-specific column.
    fn is_flows(&self) -> bool {
        let of_connections = |(meaning, ..): &(Meaning, usize, usize)| match meaning {
            Meaning::Of(place) => matches!(
                place,
                Place::DstPort
                    | Place::Protocol
                    | Place::ConnState
                    | Place::OrigBytes
                    | Place::OrigIpBytes
                    | Place::OrigPackets
            ),
            Meaning::Bytes | Meaning::Packets | Meaning::AllBytes => true,
            _ => false,
        };
        self.has(Place::SrcHost) && self.has(Place::DstHost) && self.0.iter().any(of_connections)
    }
}

impl Header {
    fn of(table: Table) -> Self {
        let (best, others) = Best::of(&table.names);
        let flows = best.is_flows();
        let written: Vec<Text> = table.names.iter().map(|n| plain(n)).collect();
        let place = |name: &str| written.iter().position(|n| n == name);
        let any = |names: &[&str]| names.iter().any(|n| place(n).is_some());
        let netflow = any(&["opkt"]) || (any(&["srcaddr"]) && any(&["bytes"]));
        let cicflowmeter = is_cicflowmeter(&table.names);
        let mut columns = vec![Meaning::Of(Place::Extra); table.names.len()];
        for (meaning, _, column) in &best.0 {
            columns[*column] = match meaning {
                Meaning::Of(place) if !flows && !best.is_of_any(*place) => continue,
                Meaning::Of(_) => *meaning,
                _ if !flows => continue,
                Meaning::Duration(1) if cicflowmeter => Meaning::Duration(1_000_000),
                Meaning::Bytes if netflow => Meaning::Of(Place::OrigIpBytes),
                Meaning::Bytes => Meaning::AllBytes,
                Meaning::Packets if netflow => Meaning::Of(Place::OrigPackets),
                Meaning::Packets | Meaning::Row => continue,
                other => *other,
            };
        }
        let spare = |(column, meaning): (usize, Meaning)| match meaning {
            Meaning::Of(place @ (Place::Time | Place::SrcHost | Place::DstHost)) => {
                Some((column, place))
            }
            _ => None,
        };
        let spare = others.into_iter().filter_map(spare).collect();
        let day = place("date").filter(|_| any(&["time"]));
        Self { table, columns, flows, netflow, spare, day, settled: false }
    }

    /// Parses `line` as a header, which must consist of names and include a time column.
    pub(crate) fn of_line(line: &str) -> Option<Self> {
        let table = named(line, |names, best| {
            // Some tools repeat a column, so allow duplicates in a recognized flow table.
            let distinct = || names.iter().collect::<BTreeSet<_>>().len() == names.len();
            best.has(Place::Time) && (best.is_flows() || distinct())
        })?;
        Some(Self::of(table))
    }

    /// Returns whether `line` would be a flow table's header if it had a time column.
    pub(crate) fn lacks_time(line: &str) -> bool {
        named(line, |_, best| best.is_flows() && !best.has(Place::Time)).is_some()
    }

    /// Returns the header that applies after this table has ended, which matches no rows.
    pub(crate) fn ended(&self) -> Self {
        Self::of(Table { names: Vec::new(), ..self.table.clone() })
    }

    /// Resolves the date order from `explicit`, the exporter's convention, or the upcoming rows.
    /// Returns `false` if more input is needed.
    pub(crate) fn settle(&mut self, ahead: &[u8], whole: bool, said: Option<DateOrder>) -> bool {
        self.table.order = said.or(self.table.order);
        let time = self.columns.iter().position(|m| *m == Meaning::Of(Place::Time));
        self.settled = self.table.order.is_some()
            || self.day.or(time).is_none_or(|c| self.table.order_dates(c, ahead, whole));
        self.settled
    }

    pub(crate) const fn is_settled(&self) -> bool {
        self.settled
    }
}

/// Parses a line that consists only of names that satisfy `is_header`.
fn named(line: &str, fits: impl Fn(&[Text], &Best) -> bool) -> Option<Table> {
    if line.starts_with(['{', '[', '<', '#']) {
        return None;
    }
    let is_name = |n: &Text| {
        n.len() <= NAME_BYTES && n.starts_with(|c: char| c.is_alphabetic() || "_@".contains(c))
    };
    Table::of(line, |names| {
        let given = names.iter().filter(|n| !n.is_empty());
        given.clone().all(is_name) && given.count() > 1 && fits(names, &Best::of(names).0)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::codec;

    #[test]
    fn a_header_that_the_last_release_stored_opens() {
        let names = ["ts", "id.orig_h", "id.resp_h", "proto"].map(Text::from).to_vec();
        let stored = codec::encode(1, &(b';', names)).unwrap();
        let mut header: Header = codec::decode(1, &stored).unwrap();
        assert!(header.flows && !header.is_settled());
        assert_eq!(header, Header::of_line("ts;id.orig_h;id.resp_h;proto").unwrap());
        assert_eq!(codec::encode(1, &header).unwrap(), stored);
        for said in [None, Some(DateOrder::DayFirst), Some(DateOrder::MonthFirst)] {
            header.settle(b"1767600000;192.0.2.1;192.0.2.2;tcp\n", false, said);
            let stored = codec::encode(1, &header).unwrap();
            assert_eq!(codec::decode::<Header>(1, &stored).unwrap(), header);
        }
    }
}
