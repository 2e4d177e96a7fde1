//! Sorts any number of matches in bounded memory, with an external merge sort.
//!
//! Each full buffer is sorted and written to a file as one run. `finish` merges the runs.

use domain::codec;
use domain::timeline::Match;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::ops::Range;
use std::os::unix::fs::FileExt as _;

/// The file does not outlive the process, so its format never changes under a reader.
const FORMAT: u8 = 0;

pub(super) struct Sorter {
    /// The size at which the buffer becomes a run. Merging needs only one match of each run.
    run_bytes: usize,
    buffer: Vec<Match>,
    buffered_bytes: usize,
    /// An unnamed file of sorted runs, in which each match follows its length.
    file: File,
    /// The byte range of each run that has not been read back yet.
    runs: Vec<Range<u64>>,
}

impl Sorter {
    pub fn new(file: File, run_bytes: usize) -> Self {
        Self { run_bytes, buffer: Vec::new(), buffered_bytes: 0, file, runs: Vec::new() }
    }

    pub fn add(&mut self, matched: Match) -> io::Result<()> {
        self.buffered_bytes += matched.weight();
        self.buffer.push(matched);
        if self.buffered_bytes >= self.run_bytes { self.write_run() } else { Ok(()) }
    }

    fn write_run(&mut self) -> io::Result<()> {
        self.buffer.sort_by_cached_key(Match::key);
        self.buffered_bytes = 0;

        let start = self.runs.last().map_or(0, |run| run.end);
        let mut end = start;
        let mut out = BufWriter::new(&self.file);
        for matched in self.buffer.drain(..) {
            let bytes = codec::encode_varint(FORMAT, &matched).map_err(io::Error::other)?;
            out.write_all(&bytes.len().to_le_bytes())?;
            out.write_all(&bytes)?;
            end += (size_of::<usize>() + bytes.len()) as u64;
        }
        self.runs.push(start..end);
        out.flush()
    }

    /// Removes and returns the first match of a run.
    fn take_first(&mut self, run: usize) -> io::Result<Option<Match>> {
        let rest = &mut self.runs[run];
        if rest.is_empty() {
            return Ok(None);
        }
        let mut length = [0; size_of::<usize>()];
        self.file.read_exact_at(&mut length, rest.start)?;
        rest.start += length.len() as u64;

        let mut bytes = vec![0; usize::from_le_bytes(length)];
        self.file.read_exact_at(&mut bytes, rest.start)?;
        rest.start += bytes.len() as u64;
        codec::decode_varint(FORMAT, &bytes).map(Some).map_err(io::Error::other)
    }

    /// Calls `visit` with each match, in order of time.
    pub fn finish(mut self, mut visit: impl FnMut(&Match) -> io::Result<()>) -> io::Result<()> {
        self.write_run()?;

        // `heads` holds the next match of each run, and `order` yields the run with the earliest.
        let mut heads = Vec::new();
        let mut order = BinaryHeap::new();
        for run in 0..self.runs.len() {
            let head = self.take_first(run)?;
            if let Some(head) = &head {
                order.push(Reverse((head.key(), run)));
            }
            heads.push(head);
        }

        while let Some(Reverse((_, run))) = order.pop() {
            let next = self.take_first(run)?;
            if let Some(next) = &next {
                order.push(Reverse((next.key(), run)));
            }
            if let Some(head) = std::mem::replace(&mut heads[run], next) {
                visit(&head)?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;
    use domain::entropy::mix64;

    #[test]
    fn many_runs_merge_into_the_order_of_one_sort() {
        let at = |seed: u64| Match {
            time: Timestamp::from_micros((mix64(seed) % 300) as i64),
            ..Match::default()
        };
        let mut expected: Vec<Match> = (0..1_000).map(at).collect();

        let mut sorter = Sorter::new(tempfile::tempfile().unwrap(), 4_096);
        for matched in &expected {
            sorter.add(matched.clone()).unwrap();
        }
        assert!(sorter.runs.len() > 20 && sorter.buffered_bytes < 4_096);

        let mut sorted = Vec::new();
        let collect = |matched: &Match| {
            sorted.push(matched.clone());
            Ok(())
        };
        sorter.finish(collect).unwrap();
        expected.sort_by_key(Match::key);
        assert_eq!(sorted, expected);
    }
}
