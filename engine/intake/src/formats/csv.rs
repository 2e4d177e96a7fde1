//! Delimited tables with a header line and one row per line. [`crate::table`] detects the dialect.
//!
//! A table with both endpoints of a connection yields flows, with `label` and `detailed-label` as
//! ground truth. Any other table yields generic events. An empty cell is an unset field. A quoted
//! cell must not contain a line break, because one stray quote would then swallow the following
//! rows.

use crate::Options;
use crate::error::Error;
use crate::json::Json;
use crate::number::digits;
use crate::record::{Draft, Parsed};
pub(crate) use crate::table::header::Header;
use crate::table::names::Meaning;
use crate::table::{absent, state, text};
use crate::zeek::{self, Log};
use crate::zeek_places::Place;
use std::sync::Arc;
use threat::event::{Body, ConnState, Flow, Protocol};
use threat::{Host, Timestamp};

/// The line that nfdump writes after its rows, before a small table of totals.
const SUMMARY: &str = "Summary";

/// Returns whether `line` is a header, a row that fits the current header, or a preamble.
pub(crate) fn sniff(line: &[u8], header: Option<&Header>) -> bool {
    if line.starts_with(b"{") {
        return false;
    }
    let text = text(line);
    header.is_some_and(|h| matches!(h.table.row(&text), Ok(Some(_))))
        || Header::of_line(&text).is_some()
        || (header.is_none() && (is_preamble(&text) || Header::lacks_time(&text)))
}

/// Parses a header line or a row.
pub(crate) fn read(
    line: &[u8],
    state: &mut Option<Arc<Header>>,
    options: &Options,
) -> Result<Parsed, Error> {
    let text = text(line);
    let error = match state {
        Some(header) => match row(&text, header, options) {
            Ok(parsed) => return Ok(parsed),
            Err(error) => error,
        },
        None if is_preamble(&text) => return Ok(Parsed::Comment),
        None => Error::Header("no column names a time"),
    };
    // A header in the middle of the source starts a new table.
    if let Some(other) = Header::of_line(&text) {
        *state = Some(Arc::new(other));
        return Ok(Parsed::Comment);
    }
    match state {
        Some(header) if text == SUMMARY => {
            *state = Some(Arc::new(header.ended()));
            Ok(Parsed::Comment)
        }
        Some(header) if is_sum(&text, header) => Ok(Parsed::Comment),
        // Invalid UTF-8 is a more useful reason than an error about the decoded text.
        _ => Err(std::str::from_utf8(line).err().map_or(error, |e| Error::Utf8(e.valid_up_to()))),
    }
}

/// Tries to determine the table's date order from the unread bytes `ahead`. Returns `false` if more
/// input is needed. `at_end` means that no more will arrive.
#[inline]
pub(crate) fn is_settled(
    state: &mut Option<Arc<Header>>,
    ahead: &[u8],
    whole: bool,
    options: &Options,
) -> bool {
    match state {
        Some(header) if !header.is_settled() => {
            Arc::make_mut(header).settle(ahead, whole, options.date_order)
        }
        _ => true,
    }
}

/// Returns whether `line` is Excel's `sep=` line, or a title followed by empty cells.
fn is_preamble(line: &str) -> bool {
    let title = |separator: char| {
        let mut cells = line.split(separator);
        cells.next().is_some_and(|c| !c.starts_with(['{', '[', '<', '#']))
            && line.matches(separator).count() > 1
            && cells.all(str::is_empty)
    };
    let names_separator = line.len() == 5 && line.to_ascii_lowercase().starts_with("sep=");
    names_separator || [',', ';', '|'].into_iter().any(title)
}

/// Returns whether `line` belongs to the totals after a table has ended.
fn is_sum(line: &str, header: &Header) -> bool {
    let numbers = line.bytes().all(|b| b.is_ascii_digit() || matches!(b, b',' | b'.'));
    let names = line.bytes().all(|b| b.is_ascii_lowercase() || matches!(b, b',' | b'_'));
    header.table.names.is_empty() && line.contains(',') && (numbers || names)
}

fn row(text: &str, header: &Header, options: &Options) -> Result<Parsed, Error> {
    let table = &header.table;
    if text.starts_with('{') {
        return Err(Error::Columns { found: 1, expected: table.names.len() });
    }
    let Some(cells) = table.row(text)? else { return Ok(Parsed::Comment) };
    let mut draft = if header.flows { Log::Conn.draft() } else { Draft::new(Body::Generic) };
    let mut told = Told::default();
    let time = |cell: &str| table.time(cell, options.utc_offset_seconds);
    for ((cell, name), meaning) in cells.iter().zip(&table.names).zip(&header.columns) {
        if absent(cell) {
            continue;
        }
        let value = || table.pointed(cell);
        match *meaning {
            Meaning::Of(Place::Extra) => draft.keep(name, typed(cell)),
            Meaning::Of(place) if zeek::plain(&mut draft, place, cell) => {}
            Meaning::Of(Place::Time) => {
                let day = header.day.filter(|_| cell.find(':').is_some_and(|at| at < 3));
                let whole = day.map(|day| format!("{} {cell}", cells[day]));
                draft.time = Some(time(whole.as_deref().unwrap_or(cell))?);
                draft.typed += 1;
            }
            Meaning::End => told.end = time(cell).ok(),
            Meaning::Of(place) if place != Place::ConnState => {
                let value = if place.is_whole() { table.whole(cell) } else { value() };
                let assigned = zeek::assign(&mut draft, place, name, Json::Text(value));
                match (assigned, place) {
                    (Err(error), Place::SrcPort | Place::DstPort) => {
                        told.port = Some(error);
                        draft.keep(name, typed(cell));
                    }
                    (assigned, _) => assigned?,
                }
            }
            meaning if told.take(&mut draft, meaning, &value()) => draft.typed += 1,
            _ => draft.keep(name, typed(cell)),
        }
    }
    for (column, place) in &header.spare {
        let cell = cells[*column].as_ref();
        match place {
            _ if absent(cell) => {}
            Place::Time if draft.time.is_none() => draft.time = Some(time(cell)?),
            Place::SrcHost if draft.src_host.is_none() => draft.src_host = Some(Host::parse(cell)),
            Place::DstHost if draft.dst_host.is_none() => draft.dst_host = Some(Host::parse(cell)),
            _ => {}
        }
    }
    if let Body::Flow(flow) = &mut draft.body {
        told.conclude(flow, draft.time, header.netflow)?;
    }
    draft.finish("csv", if header.flows { "flow" } else { "generic" })
}

/// Connection details that do not map directly to a field and are resolved at the end of a row.
#[derive(Default)]
struct Told {
    state: bool,
    flags: Option<u8>,
    refused: bool,
    end: Option<Timestamp>,
    all_bytes: Option<u64>,
    /// An error from parsing a port, which matters only for TCP and UDP.
    port: Option<Error>,
}

impl Told {
    /// Applies or remembers a cell. Returns `false` if it should also be stored as an untyped
    /// field.
    fn take(&mut self, draft: &mut Draft, meaning: Meaning, cell: &str) -> bool {
        let Body::Flow(flow) = &mut draft.body else { return false };
        match meaning {
            Meaning::Of(Place::ConnState) => {
                let state = state::named(cell);
                self.state |= state.is_some();
                flow.state = state.unwrap_or(flow.state);
                return state.is_some();
            }
            Meaning::Duration(parts) => {
                // Exporters write -1 for an unknown duration.
                let time = cell.parse().ok().filter(|n: &f64| n.is_finite() && *n >= 0.0);
                flow.duration = time.map(|n| n / f64::from(parts));
                return time.is_some();
            }
            Meaning::Flags => {
                self.flags = state::flags(cell);
                return self.flags.is_some();
            }
            Meaning::Action => self.refused = state::refused(cell),
            Meaning::AllBytes => self.all_bytes = digits(cell),
            _ => {}
        }
        false
    }

    /// Derives the flow fields that depend on several cells.
    fn conclude(
        self,
        flow: &mut Flow,
        start: Option<Timestamp>,
        netflow: bool,
    ) -> Result<(), Error> {
        if let Some(error) =
            self.port.filter(|_| matches!(flow.protocol, Protocol::Tcp | Protocol::Udp))
        {
            return Err(error);
        }
        if let (None, Some(start), Some(end)) = (flow.duration, start, self.end) {
            flow.duration = Some(end.since(start)).filter(|s| *s >= 0.0);
        }
        match (self.all_bytes, flow.orig_ip_bytes) {
            (Some(0), None) => (flow.orig_bytes, flow.resp_bytes) = (Some(0), Some(0)),
            (Some(all), Some(sent)) if flow.resp_ip_bytes.is_none() => {
                flow.resp_ip_bytes = all.checked_sub(sent);
            }
            _ => {}
        }
        if netflow && flow.resp_packets == Some(0) {
            (flow.resp_packets, flow.resp_ip_bytes) = (None, None);
        }
        if !self.state {
            flow.state = if self.refused { ConnState::REJ } else { state::of(flow, self.flags) };
        }
        Ok(())
    }
}

/// Parses a cell as a number if possible. `80,443` stays text, regardless of the separator.
fn typed(cell: &str) -> Json<'_> {
    let number = cell.starts_with(|c: char| c.is_ascii_digit() || c == '-' || c == '.');
    // Leading zeros indicate an identifier or postal code rather than a number.
    let padded = cell.len() > 1 && cell.starts_with('0') && !cell.starts_with("0.");
    if !number || padded {
        return Json::cell(cell);
    }
    if let Ok(n) = cell.parse() {
        return Json::Int(n);
    }
    cell.parse().ok().filter(|n: &f64| n.is_finite()).map_or_else(|| Json::cell(cell), Json::Float)
}
