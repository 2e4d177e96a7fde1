//! Sorts an input's records by time, within a bounded buffer or by rereading the file from its end.

mod backwards;

use super::Error;
use backwards::Backwards;
use flow::order::{Course, Order, ROOM_BYTES};
use intake::{Decoder, Options, weight};
use std::path::PathBuf;
use threat::{EventBatch, SourceId};
use tokio::task::spawn_blocking;

/// An input is reported as unsorted if more than one record in this many is still late.
const FEW_LATE: u64 = 20;

/// The state of reading a file from its end.
enum Again {
    No,
    /// Possible, if the file turns out to be in reverse order.
    Can(PathBuf),
    Does(Backwards),
}

/// The result of a step of reverse reading.
pub enum Turned {
    /// The file is being read forwards.
    No,
    /// More data is available.
    More,
    /// The file is exhausted.
    Ended,
}

/// Sorts the records of an input by time.
pub struct Sorting {
    order: Order,
    again: Again,
    /// The buffer limit, in bytes.
    pub room: usize,
}

impl Sorting {
    /// Creates a sorter for a finite input. `file` is the path at which it can be reread.
    pub fn new(file: Option<PathBuf>) -> Self {
        let again = file.map_or(Again::No, Again::Can);
        Self { order: Order::new(weight), again, room: ROOM_BYTES }
    }

    /// Returns the buffered bytes.
    pub const fn held(&self) -> usize {
        self.order.held()
    }

    fn runs_backwards(&self) -> bool {
        self.order.course() == Some(Course::Backwards)
    }

    /// Returns the next sorted batch from the decoder. `last` means that no more input follows.
    pub fn next_batch(&mut self, decoder: &mut Decoder, last: bool) -> Option<EventBatch> {
        let last = last || matches!(self.again, Again::Does(_));
        loop {
            if let Some(batch) = self.order.pop() {
                return Some(batch);
            }
            if !last && self.runs_backwards() && matches!(self.again, Again::Can(_)) {
                return None;
            }
            match decoder.next_batch(last) {
                Some(batch) => self.order.push(batch, self.room),
                None if last && self.order.finish() => {}
                None => return None,
            }
        }
    }

    /// Reads the next part of a file in reverse time order. The first call replaces `decoder` with
    /// one that has counted the whole file.
    ///
    /// # Errors
    /// Fails if the file cannot be read.
    pub async fn turn(
        &mut self,
        id: SourceId,
        options: &Options,
        decoder: &mut Decoder,
    ) -> Result<Turned, Error> {
        match std::mem::replace(&mut self.again, Again::No) {
            Again::Can(path) if self.runs_backwards() => {
                let options = options.clone();
                let found = spawn_blocking(move || Backwards::find(&path, id, &options)).await;
                // On failure, continue with the records already read.
                if let Ok(Some((parts, whole))) = found.map_err(|_| Error::Panicked)? {
                    (self.order, *decoder) = (Order::new(weight), whole);
                    self.again = Again::Does(parts);
                }
                Ok(Turned::More)
            }
            Again::Does(mut parts) => {
                let read = spawn_blocking(move || parts.part().map(|part| (part, parts))).await;
                let (Some(part), parts) = read.map_err(|_| Error::Panicked)?? else {
                    return Ok(Turned::Ended);
                };
                (self.order, self.again) = (part, Again::Does(parts));
                Ok(Turned::More)
            }
            again => {
                self.again = again;
                Ok(Turned::No)
            }
        }
    }

    /// Returns a warning if too many events were late despite sorting.
    pub fn problem(&self, late: u64, events: u64) -> Option<String> {
        let (how, then) = if self.runs_backwards() {
            (
                "runs backwards",
                "as a plain file it is read from its end; or turn it round with `tac`",
            )
        } else {
            ("is in no order of time", "sort it by time and read it again")
        };
        (late * FEW_LATE > events).then(|| {
            format!(
                "it {how} and was not judged fully: {late} of {events} records came over a minute \
                 after later ones; {then}"
            )
        })
    }
}

#[cfg(test)]
mod tests;
