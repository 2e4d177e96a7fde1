//! Delimited tables with a header line. [`crate::table`] detects the dialect.
//!
//! A table with both endpoints of a connection yields flows, with `label` and `detailed-label` as
//! ground truth. Any other table yields generic events. An empty cell is an unset field.
//!
//! The header gives each column a kind. A cell fills a slot in the same way as in a Zeek log, and
//! `Slot::Extra` keeps the cell as an untyped field. Other kinds, such as TCP flags or an end time,
//! are *hints* that are combined at the end of the row.

use crate::error::Error;
use crate::number::parse_digits;
use crate::record::{EventDraft, Parsed};
pub(crate) use crate::table::header::Header;
use crate::table::names::ColumnKind;
use crate::table::state::StateHints;
use crate::table::{is_absent, state};
use crate::zeek_slots::{Slot, ZeekLog};
use crate::{DecoderOptions, zeek};
use domain::event::{Body, Flow, Protocol, Value};
use domain::{Host, Timestamp};
use std::borrow::Cow;
use std::sync::Arc;

/// The line that nfdump writes after its rows, before a small table of totals.
const SUMMARY: &str = "Summary";

/// Returns whether `line` is a header, a row that fits the current header, or a preamble.
pub(crate) fn sniff(line: &[u8], header: Option<&Header>) -> bool {
    if line.starts_with(b"{") {
        return false;
    }
    let text = domain::text::decode(line);
    header.is_some_and(|header| matches!(header.table.row(&text), Ok(Some(_))))
        || Header::from_line(&text).is_some()
        || (header.is_none() && (is_preamble(&text) || Header::lacks_time(&text)))
}

/// Parses a header line, which replaces the current header in `state`, or a row.
pub(crate) fn read(
    line: &[u8],
    state: &mut Option<Arc<Header>>,
    options: &DecoderOptions,
) -> Result<Parsed, Error> {
    let text = domain::text::decode(line);
    let error = match state {
        Some(header) => match parse_row(&text, header, options) {
            Ok(parsed) => return Ok(parsed),
            Err(error) => error,
        },
        None if is_preamble(&text) => return Ok(Parsed::Comment),
        None => Error::Header("no timestamp column"),
    };

    // A header in the middle of the source starts a new table.
    if let Some(other) = Header::from_line(&text) {
        *state = Some(Arc::new(other));
        return Ok(Parsed::Comment);
    }

    match state {
        Some(header) if text == SUMMARY => {
            *state = Some(Arc::new(header.after_end()));
            Ok(Parsed::Comment)
        }
        Some(header) if is_totals_line(&text, header) => Ok(Parsed::Comment),
        // Invalid UTF-8 is a more useful reason than an error about the decoded text.
        _ => match std::str::from_utf8(line) {
            Ok(_) => Err(error),
            Err(invalid) => Err(Error::Utf8(invalid.valid_up_to())),
        },
    }
}

/// Tries to determine the table's date order from the unread bytes `ahead`. Returns `false` if more
/// input is needed. `at_end` means that no more will arrive.
///
/// A date such as `03/04/2026` is ambiguous until a later row shows which number is the day.
#[inline]
pub(crate) fn resolve_date_order(
    state: &mut Option<Arc<Header>>,
    ahead: &[u8],
    at_end: bool,
    options: &DecoderOptions,
) -> bool {
    match state {
        Some(header) if !header.is_resolved() => {
            Arc::make_mut(header).resolve_date_order(ahead, at_end, options.date_order)
        }
        _ => true,
    }
}

/// Returns whether `line` is Excel's `sep=` line, or a title followed by empty cells.
fn is_preamble(line: &str) -> bool {
    let is_title = |separator: char| {
        let mut cells = line.split(separator);
        cells.next().is_some_and(|title| !title.starts_with(['{', '[', '<', '#']))
            && line.matches(separator).count() > 1
            && cells.all(str::is_empty)
    };
    let names_separator = line.len() == 5 && line.to_ascii_lowercase().starts_with("sep=");
    names_separator || [',', ';', '|'].into_iter().any(is_title)
}

/// Returns whether `line` belongs to the totals after a table has ended.
fn is_totals_line(line: &str, header: &Header) -> bool {
    let has_only_numbers = line.bytes().all(|b| b.is_ascii_digit() || matches!(b, b',' | b'.'));
    let has_only_names = line.bytes().all(|b| b.is_ascii_lowercase() || matches!(b, b',' | b'_'));
    // `Header::after_end` marks the end of a table by removing its names.
    header.table.names.is_empty() && line.contains(',') && (has_only_numbers || has_only_names)
}

/// Builds the event of a row. `draft.typed` counts its typed fields, for the decoder's statistics.
fn parse_row(text: &str, header: &Header, options: &DecoderOptions) -> Result<Parsed, Error> {
    let table = &header.table;
    // A JSON record could have as many commas as a row.
    if text.starts_with('{') {
        return Err(Error::Columns { found: 1, expected: table.names.len() });
    }
    let Some(cells) = table.row(text)? else { return Ok(Parsed::Comment) };
    if header.is_event_log {
        return super::windows::read_row(table, &cells, options.utc_offset_seconds);
    }

    let mut draft =
        if header.has_flows { ZeekLog::Conn.draft() } else { EventDraft::new(Body::Generic) };
    let mut hints = FlowHints::default();
    let time = |cell: &str| table.time(cell, options.utc_offset_seconds);
    for ((cell, name), kind) in cells.iter().zip(&table.names).zip(&header.columns) {
        if is_absent(cell) {
            continue;
        }
        let value = || table.normalize_decimal(cell);
        match *kind {
            ColumnKind::Slot(Slot::Extra) => draft.add_extra(name, infer_value(cell)),
            // The guard assigns the cell if it can. A state and a duration skip this fast path: the
            // state must reach `hints`, and a duration may have a thousands separator.
            ColumnKind::Slot(slot)
                if !matches!(slot, Slot::ConnState | Slot::Duration)
                    && zeek::assign_fast(&mut draft, slot, cell) => {}
            ColumnKind::Slot(Slot::Time) => {
                let date_time = with_date(cell, &cells, header);
                draft.time = Some(time(date_time.as_deref().unwrap_or(cell))?);
                draft.typed += 1;
            }
            ColumnKind::End => hints.end = time(cell).ok(),
            ColumnKind::Slot(slot) if slot != Slot::ConnState => {
                let value = if slot.is_integer() { table.normalize_integer(cell) } else { value() };
                let assigned = zeek::assign(&mut draft, slot, name, Value::Text(value.into()));
                match (assigned, slot) {
                    // Only TCP and UDP need valid ports, and the protocol may be in a later cell.
                    (Err(error), Slot::SrcPort | Slot::DstPort) => {
                        hints.port_error = Some(error);
                        draft.add_extra(name, infer_value(cell));
                    }
                    (assigned, _) => assigned?,
                }
            }
            kind if hints.absorb(&mut draft, kind, &value()) => draft.typed += 1,
            _ => draft.add_extra(name, infer_value(cell)),
        }
    }

    apply_fallbacks(&mut draft, &cells, header, options)?;
    if let Body::Flow(flow) = &mut draft.body {
        if flow.protocol == Protocol::Other && !has_protocol(&cells, header) {
            hints.infer_protocol(flow, draft.dst_port);
        }
        hints.apply(flow, draft.time, header.is_netflow)?;
    }
    if header.has_flows { draft.finish("csv", "flow") } else { draft.finish_untyped("csv") }
}

/// Puts the row's date in front of a cell that holds only a time of day.
fn with_date(cell: &str, cells: &[Cow<'_, str>], header: &Header) -> Option<String> {
    let date_column = header.date_column?;
    // A time of day is `9:30` or `09:30`, or a spreadsheet's fraction of a day such as `0.39`.
    let is_clock = cell.find(':').is_some_and(|at| at < 3)
        || (header.table.has_day_numbers && cell.starts_with('0'));
    is_clock.then(|| format!("{} {cell}", cells[date_column]))
}

/// Takes the time and the hosts from other columns if the preferred ones were empty.
fn apply_fallbacks(
    draft: &mut EventDraft,
    cells: &[Cow<'_, str>],
    header: &Header,
    options: &DecoderOptions,
) -> Result<(), Error> {
    for (column, slot) in &header.fallbacks {
        let cell = cells[*column].as_ref();
        match slot {
            _ if is_absent(cell) => {}
            Slot::Time if draft.time.is_none() => {
                draft.time = Some(header.table.time(cell, options.utc_offset_seconds)?);
            }
            Slot::SrcHost if draft.src_host.is_none() => draft.src_host = Some(Host::parse(cell)),
            Slot::DstHost if draft.dst_host.is_none() => draft.dst_host = Some(Host::parse(cell)),
            _ => {}
        }
    }
    Ok(())
}

fn has_protocol(cells: &[Cow<'_, str>], header: &Header) -> bool {
    let column = header.columns.iter().position(|kind| *kind == ColumnKind::Slot(Slot::Protocol));
    column.is_some_and(|column| !is_absent(&cells[column]))
}

/// Connection details that do not map directly to a field and are resolved at the end of a row.
#[derive(Default)]
struct FlowHints {
    has_state: bool,
    state: StateHints,
    end: Option<Timestamp>,
    /// An error from parsing a port, which matters only for TCP and UDP.
    port_error: Option<Error>,
}

impl FlowHints {
    /// Applies or remembers a cell. Returns `false` if it should also be stored as an untyped
    /// field.
    fn absorb(&mut self, draft: &mut EventDraft, kind: ColumnKind, cell: &str) -> bool {
        let Body::Flow(flow) = &mut draft.body else { return false };
        match kind {
            ColumnKind::Slot(Slot::ConnState) => {
                let state = state::parse(cell);
                self.has_state |= state.is_some();
                flow.state = state.unwrap_or(flow.state);
                return state.is_some();
            }
            ColumnKind::Duration(units_per_second) => {
                // Exporters write -1 for an unknown duration.
                let time =
                    cell.parse().ok().filter(|units: &f64| units.is_finite() && *units >= 0.0);
                flow.duration = time.map(|units| units / f64::from(units_per_second));
                return time.is_some();
            }
            ColumnKind::Flags => {
                self.state.flags = state::parse_flags(cell);
                return self.state.flags.is_some();
            }
            ColumnKind::Action => self.state.denial = state::parse_denial(cell),
            ColumnKind::TotalBytes => self.state.bytes = parse_digits(cell),
            ColumnKind::Packets => self.state.packets = parse_digits(cell),
            _ => {}
        }
        false
    }

    /// Sets the protocol of a row that has none, if the row describes a connection attempt.
    fn infer_protocol(&self, flow: &mut Flow, port: Option<u16>) {
        let StateHints { flags, denial, .. } = self.state;
        let has_evidence = self.has_state || flags.is_some() || denial.is_some();
        if let Some(port) = port.filter(|port| *port > 0 && has_evidence) {
            flow.protocol = state::infer_protocol(flow.state, flags, port);
        }
    }

    /// Derives the flow fields that depend on several cells.
    fn apply(self, flow: &mut Flow, start: Option<Timestamp>, netflow: bool) -> Result<(), Error> {
        if let Some(error) = self.port_error
            && matches!(flow.protocol, Protocol::Tcp | Protocol::Udp)
        {
            return Err(error);
        }

        if let (None, Some(start), Some(end)) = (flow.duration, start, self.end) {
            flow.duration = Some(end.since(start)).filter(|secs| *secs >= 0.0);
        }
        // `bytes` is the total of both directions.
        match (self.state.bytes, flow.orig_ip_bytes) {
            (Some(0), None) => {
                flow.orig_bytes = Some(0);
                flow.resp_bytes = Some(0);
            }
            (Some(all), Some(sent)) if flow.resp_ip_bytes.is_none() => {
                flow.resp_ip_bytes = all.checked_sub(sent);
            }
            _ => {}
        }

        // A NetFlow record usually describes one direction, so 0 does not prove that no reply came.
        if netflow && flow.resp_packets == Some(0) {
            flow.resp_packets = None;
            flow.resp_ip_bytes = None;
        }
        if !self.has_state {
            self.state.apply(flow);
        }
        Ok(())
    }
}

/// Parses a cell as a number if possible. `80,443` stays text, regardless of the separator.
fn infer_value(cell: &str) -> Value {
    let is_numeric = cell.starts_with(|c: char| c.is_ascii_digit() || c == '-' || c == '.');
    // Leading zeros indicate an identifier or postal code rather than a number.
    let is_padded = cell.len() > 1 && cell.starts_with('0') && !cell.starts_with("0.");
    if !is_numeric || is_padded {
        return Value::from(cell);
    }

    if let Ok(integer) = cell.parse() {
        return Value::Int(integer);
    }
    match cell.parse::<f64>() {
        Ok(float) if float.is_finite() => Value::Float(float),
        _ => Value::from(cell),
    }
}
