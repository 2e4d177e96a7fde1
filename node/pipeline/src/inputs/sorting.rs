//! Has the records of an input judged in the order of their time, whatever the order in which its
//! writer put them, as far as it can be held or read again from its end.

mod backwards;

use super::Error;
use backwards::Backwards;
use flow::order::{Course, Order, ROOM_BYTES};
use intake::{Decoder, Options, weight};
use std::path::PathBuf;
use threat::{EventBatch, SourceId};
use tokio::task::spawn_blocking;

/// Of a log that was sorted as far as it could be is told when more than one record in so many was
/// late.
const FEW_LATE: u64 = 20;

/// Whether a file is read from its end.
enum Again {
    No,
    /// When it turns out to run backwards.
    Can(PathBuf),
    Does(Backwards),
}

/// What an attempt to go on from the end of a file came to.
pub enum Turned {
    /// The file is read from its beginning.
    No,
    /// There is more to be had.
    More,
    /// All of it was read.
    Ended,
}

/// Puts the records of an input in order.
pub struct Sorting {
    order: Order,
    again: Again,
    /// Bytes that may be held.
    pub room: usize,
}

impl Sorting {
    /// Of an input that ends; `file` is where it can be read again.
    pub fn new(file: Option<PathBuf>) -> Self {
        let again = file.map_or(Again::No, Again::Can);
        Self { order: Order::new(weight), again, room: ROOM_BYTES }
    }

    /// Bytes held.
    pub const fn held(&self) -> usize {
        self.order.held()
    }

    fn runs_backwards(&self) -> bool {
        self.order.course() == Some(Course::Backwards)
    }

    /// The next batch to be judged, of what the decoder has; with `last` it gets no more.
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

    /// Goes on with a file that runs backwards from its end. The decoder becomes one that has
    /// counted all of it.
    ///
    /// # Errors
    /// When it cannot be read on.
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
                // Where that fails there is still what was read of it.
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

    /// What to say when so many of the events were late all the same.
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
