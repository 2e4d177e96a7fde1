//! Lets a node repeat a sender's reading of local times and ambiguous dates.
//!
//! A *sender*, such as `watchfire send`, passes raw records to a node in requests, and the node
//! decodes them again. A time such as `Dec 14 09:00:00` needs a year and a UTC offset, and
//! `01/02/2026` in a CSV table needs a *date order*. Both sides must choose the same ones.
//!
//! A request carries one year and one offset, but neither a time zone nor a date order. The decoder
//! that cuts a log into requests therefore ends its batches wherever these change, and reports the
//! settings of each batch. A request holds only batches with equal settings.
//!
//! That decoder may run on either side. One that takes over restores its predecessor's clock.

use super::{Checkpoint, Decoder};
use crate::{ClockState, DateOrder, DecoderOptions};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The values that completed the times of one batch.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimeSettings {
    year: i16,
    utc_offset_seconds: i32,
    /// The date order of the table in which the batch starts.
    date_order: Option<DateOrder>,
    /// The number of that table. Each header line resets the order, so it must end a request.
    table: u64,
}

impl TimeSettings {
    /// Returns the options with which another process decodes the batch to the same times.
    pub fn options(&self, configured: &DecoderOptions) -> DecoderOptions {
        // `not_after` moves each date that would lie after it to the previous year. The receiver
        // repeats that choice, so it needs the configured year.
        DecoderOptions {
            reference_year: configured.not_after.map_or(self.year, |_| configured.reference_year),
            utc_offset_seconds: self.utc_offset_seconds,
            zone: None,
            date_order: None,
            ..configured.clone()
        }
    }

    /// Returns a position in the batch, or at its start, with the date order of the batch.
    /// A checkpoint includes the table's header, which conveys the order in place of the options.
    pub fn position(&self, at: &Checkpoint) -> Checkpoint {
        let mut at = at.clone();
        if let Some(header) = &mut at.headers.csv
            && let Some(order) = self.date_order
        {
            Arc::make_mut(header).set_date_order(order);
        }
        at
    }
}

/// The settings of an aligned decoder's batches.
#[derive(Debug, Default)]
pub(super) struct Alignment {
    /// The batch that is being filled.
    open: TimeSettings,
    /// The last batch returned.
    closed: TimeSettings,
    /// The number of tables so far whose date order is known.
    tables: u64,
}

impl Decoder {
    /// Makes each batch end where its [`TimeSettings`] change. A batch that ends with a table's
    /// header may have no events.
    pub fn align_batches(&mut self) {
        self.alignment = Some(Alignment::default());
        self.adopt_clock();
        self.adopt_date_order();
    }

    /// Returns the settings of the last batch returned after [`Self::align_batches`].
    pub fn time_settings(&self) -> Option<TimeSettings> {
        self.alignment.as_ref().map(|alignment| alignment.closed)
    }

    /// Returns the state of the source's clock. It belongs to the [checkpoint](Self::checkpoint)
    /// only until the next batch is requested.
    ///
    /// The state may include the first event of that batch. Seeing it again changes no time.
    pub const fn clock_state(&self) -> ClockState {
        self.clock.state(&self.options)
    }

    /// Continues the clock of the decoder from whose checkpoint this one was resumed, unless that
    /// had another configured year or UTC offset.
    pub fn restore_clock(&mut self, state: ClockState) {
        self.clock.restore(state, &mut self.options);
        self.adopt_clock();
    }

    /// Returns the UTC offset of the last batch if batches are aligned, and else the current one.
    pub(super) fn last_utc_offset(&self) -> i32 {
        let current = self.options.utc_offset_seconds;
        self.time_settings().map_or(current, |settings| settings.utc_offset_seconds)
    }

    /// Gives the open batch the current year and offset.
    pub(super) const fn adopt_clock(&mut self) {
        if let Some(Alignment { open, .. }) = &mut self.alignment {
            open.year = self.options.reference_year;
            open.utc_offset_seconds = self.options.utc_offset_seconds;
        }
    }

    fn adopt_date_order(&mut self) {
        if let Some(Alignment { open, .. }) = &mut self.alignment {
            open.date_order = self.headers.csv.as_ref().and_then(|header| header.date_order());
        }
    }

    /// Returns whether the last event has another year or offset than the open batch.
    pub(super) fn has_clock_changed(&self) -> bool {
        let Some(Alignment { open, .. }) = &self.alignment else { return false };
        open.year != self.options.reference_year
            || open.utc_offset_seconds != self.options.utc_offset_seconds
    }

    /// Records that a table's date order has just been resolved. Returns whether the open batch
    /// must end before the table's rows.
    pub(super) fn start_table(&mut self) -> bool {
        let Some(alignment) = &mut self.alignment else { return false };
        let order = self.headers.csv.as_ref().and_then(|header| header.date_order());
        if order.is_none() {
            return false;
        }

        alignment.tables += 1;
        // The open batch has records if the reader has moved on from the end of the last batch.
        let has_records = self.framer.position().offset != self.checkpoint.offset;
        // An empty batch can simply take the settings of the new table.
        if !has_records {
            alignment.open.table = alignment.tables;
            alignment.open.date_order = order;
        }
        has_records
    }

    /// Moves on to the settings of the next batch.
    pub(super) fn close_settings(&mut self) {
        if let Some(Alignment { open, closed, tables }) = &mut self.alignment {
            *closed = *open;
            open.table = *tables;
        }
        self.adopt_clock();
        self.adopt_date_order();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::{SourceId, Timestamp};

    /// Returns the times of a log, of which a new decoder reads all but the first `batches`.
    fn times_with_takeover(text: &str, batch_events: usize, batches: usize) -> Vec<Timestamp> {
        let options = DecoderOptions { reference_year: 2026, batch_events, ..Default::default() };
        let mut first = Decoder::new(SourceId::default(), options.clone());
        first.push(text.as_bytes());
        let mut read: Vec<_> = std::iter::from_fn(|| first.flush_batch()).take(batches).collect();

        let mut second = Decoder::resume(options, first.checkpoint());
        second.restore_clock(first.clock_state());
        second.push(&text.as_bytes()[first.checkpoint().offset as usize..]);
        read.extend(std::iter::from_fn(|| second.flush_batch()));
        read.iter().flat_map(|batch| &batch.events).map(|event| event.time).collect()
    }

    #[test]
    fn restored_clock_continues_after_any_batch() {
        let dates = [
            "Oct 25 02:50:00",
            "Oct 25 02:10:00",
            "Oct 25 02:20:00",
            "Dec 31 23:59:00",
            "Jan  1 00:01:00",
            "Jan  2 00:00:00",
        ];
        let text = dates.map(|date| format!("{date} gate cron[1]: started\n")).concat();
        let expected = times_with_takeover(&text, 1, usize::MAX);
        assert!(expected.len() == dates.len() && expected.is_sorted());

        for batches in 0..dates.len() {
            assert_eq!(times_with_takeover(&text, 1, batches), expected);
            assert_eq!(times_with_takeover(&text, 256, batches), expected);
        }
    }
}
