//! Parses chunks ahead of their decoder, so that other threads can do most of its work.
//!
//! The rows of Zeek tables and the records of the JSON formats depend only on the format, the
//! header and the offset of local times. A [`Predecoder`] assumes that these will not change, and
//! parses each line of a chunk. The decoder still frames and counts every record, and takes a
//! prepared event only if the record and the assumptions match. The result is therefore the same.

use super::Decoder;
use crate::detect::{read, trim_record};
use crate::formats::declared::ParserState;
use crate::formats::wrapper::Envelope;
use crate::formats::{DecoderOptions, Format, Headers, ParseContext};
use crate::record::Parsed;
use domain::event::Position;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::Arc;

/// The most memory for the events of one chunk. Short rows under a long header expand a
/// thousandfold, and the decoder parses the rest of them itself.
const MAX_BYTES: usize = 2 << 20;

/// A copy of the state of a [`Decoder`] that parsing depends on.
#[derive(Debug)]
pub struct Predecoder {
    format: Format,
    headers: Headers,
    options: DecoderOptions,
}

/// A chunk of a source with the events of its complete lines, for [`Decoder::push_decoded`].
#[derive(Debug)]
pub struct DecodedChunk {
    bytes: Vec<u8>,
    prepared: Option<PreparedRecords>,
}

#[derive(Debug)]
pub(super) struct PreparedRecords {
    assumed: Predecoder,
    /// The offset of the chunk in its source.
    start: u64,
    /// The offset in the chunk, the length and the result of each record.
    records: VecDeque<(usize, usize, Parsed)>,
}

impl From<Vec<u8>> for DecodedChunk {
    fn from(bytes: Vec<u8>) -> Self {
        Self { bytes, prepared: None }
    }
}

impl Predecoder {
    /// Parses the lines of `bytes`, up to the first one that is not an event in the same format.
    pub fn decode(self, bytes: Vec<u8>) -> DecodedChunk {
        let mut ctx = ParseContext {
            headers: &mut self.headers.clone(),
            layouts: None,
            last_logon: &mut None,
            last_syscall: &mut None,
            declared: &mut ParserState::default(),
            options: &self.options,
            envelope: Envelope::default(),
        };
        let (mut format, mut records, mut size) = (Some(self.format), VecDeque::new(), 0);
        // The first line may have begun in the previous chunk.
        let ends = memchr::memchr_iter(b'\n', &bytes);
        for (start, end) in ends.clone().map(|end| end + 1).zip(ends.skip(1)) {
            let record = trim_record(&bytes[start..end], Position { offset: 1, line: 0 });
            let Ok(Parsed::Event(event, typed)) = read(record, &mut format, &mut ctx) else {
                break;
            };
            size += size_of::<domain::Event>() + crate::weight(&event);
            if format != Some(self.format) || ctx.declared.parser.is_some() || size > MAX_BYTES {
                break;
            }
            records.push_back((start, end - start, Parsed::Event(event, typed)));
        }
        DecodedChunk { bytes, prepared: Some(PreparedRecords { assumed: self, start: 0, records }) }
    }
}

impl Decoder {
    /// Returns a parser for a later chunk, or `None` if records in the current format depend on
    /// those before them.
    pub fn predecoder(&self) -> Option<Predecoder> {
        let format = self.format.filter(|format| match format {
            Format::ZeekTsv => {
                self.layouts.is_none()
                    && self.headers.zeek.as_ref().is_some_and(|it| it.has_columns())
            }
            Format::ZeekJson | Format::SuricataEve | Format::Ocsf | Format::Windows => true,
            Format::Syslog | Format::Csv | Format::Ndjson | Format::Auditd => false,
        })?;
        Some(Predecoder { format, headers: self.headers.clone(), options: self.options.clone() })
    }

    /// Like [`Self::push`], for a chunk from a [`Predecoder`] of this decoder.
    pub fn push_decoded(&mut self, chunk: DecodedChunk) {
        self.prepared = chunk.prepared.map(|it| PreparedRecords { start: self.pushed, ..it });
        self.push(&chunk.bytes);
    }

    /// Returns the event of the record at `range` in the framer, if it was parsed in this state.
    pub(super) fn take_prepared(
        &mut self,
        position: Position,
        range: Range<usize>,
    ) -> Option<Parsed> {
        let PreparedRecords { assumed, start, records } = self.prepared.as_mut()?;
        let at = usize::try_from(position.offset.checked_sub(*start)?).ok()?;
        while records.pop_front_if(|record| record.0 < at).is_some() {}
        let (.., parsed) = records.pop_front_if(|it| (it.0, it.1) == (at, range.len()))?;
        let zeek_header = |headers: &Headers| headers.zeek.as_ref().map(Arc::as_ptr);
        let is_valid = self.format == Some(assumed.format)
            && zeek_header(&self.headers) == zeek_header(&assumed.headers)
            && self.options.utc_offset_seconds == assumed.options.utc_offset_seconds;
        self.predecoded += u64::from(is_valid);
        is_valid.then_some(parsed)
    }

    /// Returns the number of records whose events came from a [`Predecoder`].
    pub const fn predecoded(&self) -> u64 {
        self.predecoded
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::SourceId;
    use proptest::prelude::*;

    const LINES: [&str; 10] = [
        "#fields\tts\tuid\tid.orig_h\n",
        "#fields\tts\tid.orig_h\tuid\n",
        "1767600000.000001\t10.0.0.1\t10.0.0.2\n",
        "1767600040.000001\t10.0.0.3\t10.0.0.4\r\n",
        "{\"ts\":1767600000.5,\"id.orig_h\":\"10.0.0.1\",\"conn_state\":\"SF\"}\n",
        // A duplicate after its first occurrence, and in the hour that the next one repeats.
        "{\"EventTime\":\"2026-10-25 02:50:00\",\"EventID\":1,\"Channel\":\"a\",\"Computer\":\"b\",\
         \"RecordNumber\":1}\n",
        "{\"EventTime\":\"2026-10-25 02:01:00\",\"EventID\":1,\"Channel\":\"a\"}\n",
        "{\n",
        "Jan  5 08:00:01 web sshd[1]: Failed password for root from 10.0.0.9 port 1 ssh2\n",
        "junk\n",
    ];

    /// Decodes `text` in chunks, each parsed in the state of `lead` chunks before, if any.
    fn decode(text: &str, size: usize, lead: Option<usize>) -> (String, u64) {
        let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
        let (mut states, mut batches) = (VecDeque::new(), Vec::new());
        for chunk in text.as_bytes().chunks(size).map(<[u8]>::to_vec) {
            states.push_back(decoder.predecoder());
            let is_due = lead.is_some_and(|lead| states.len() > lead);
            decoder.push_decoded(match states.pop_front_if(|_| is_due).flatten() {
                Some(predecoder) => predecoder.decode(chunk),
                None => chunk.into(),
            });
            batches.extend(std::iter::from_fn(|| decoder.next_batch(false)));
        }
        decoder.finish();
        batches.extend(std::iter::from_fn(|| decoder.next_batch(true)));
        (format!("{batches:?} {:?}", decoder.quarantine()), decoder.predecoded())
    }

    #[test]
    fn most_rows_of_a_table_are_parsed_ahead() {
        let text = LINES[0].to_owned() + &LINES[2].repeat(1_000);
        assert!(decode(&text, 1_024, Some(2)).1 > 850);
    }

    #[test]
    fn events_of_a_chunk_take_bounded_memory() {
        let text =
            format!("#fields\tts\t{}\n", "n".repeat(60_000)) + &"1767600000\tx\n".repeat(400);
        assert!((1..40).contains(&decode(&text, 60_020, Some(0)).1));
    }

    proptest! {
        #[test]
        fn parsing_ahead_changes_nothing(
            runs in prop::collection::vec((0..LINES.len(), 1..8usize), 0..30),
            size in 50..600usize,
            lead in 0..3usize,
        ) {
            let text: String = runs.iter().map(|(line, n)| LINES[*line].repeat(*n)).collect();
            prop_assert_eq!(decode(&text, size, Some(lead)).0, decode(&text, size, None).0);
        }
    }
}
