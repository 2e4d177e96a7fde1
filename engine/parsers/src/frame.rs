//! Splits a byte stream into records: single lines, multi-line JSON documents, XML events and
//! multi-line audit events.
//!
//! The framer buffers at most one chunk and one record. An oversized record is discarded as it
//! arrives, and only its length and an excerpt are reported. Records are not interpreted here.

mod audit;
mod elements;
mod flow_tuples;
mod joined;
pub(crate) mod xml;

pub(crate) use elements::{MAX_OPENING_BYTES, is_wrapper_part};
pub(crate) use joined::split_octet_count;

use domain::event::Position;
use domain::limits::QUARANTINE_EXCERPT_BYTES;
use elements::{ElementScanner, Opening, closing, opening, trailing_metadata};
use flow_tuples::NoPart;
use memchr::{memchr, memchr_iter};
use xml::Boundary;

/// A framed record, or the remains of an invalid one.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Frame {
    /// Bytes `start..end` of [`Framer::bytes`].
    Record { start: usize, end: usize },
    /// An oversized record, with its length and first bytes.
    TooLong { length: u64, excerpt: Vec<u8> },
    /// The partial record left by an aborted source, as `start..end` of [`Framer::bytes`].
    Broken { start: usize, end: usize },
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum EndState {
    Open,
    Finished,
    Aborted,
    /// The end has been reported to the caller.
    Reported,
}

/// An oversized record that is being discarded.
#[derive(Debug)]
struct Discard {
    length: u64,
    /// The number of complete lines before the one being discarded.
    lines: u64,
    excerpt: Vec<u8>,
    ended: bool,
}

/// Splits pushed bytes into records.
#[derive(Debug)]
pub(crate) struct Framer {
    buffer: Vec<u8>,
    /// The start of the current record.
    head: usize,
    /// The start of the current line, which differs from `head` only inside a document.
    line_start: usize,
    /// The position up to which the buffer has been searched for line terminators.
    scanned: usize,
    /// The open multi-line record, if any.
    document: Option<Document>,
    /// The source offset of the buffer's first byte.
    base: u64,
    /// The number of lines before `head`. `document_lines` counts the complete lines of the open
    /// document.
    lines: u64,
    document_lines: u64,
    array: ArrayMode,
    /// The number of bytes after `head` that have been searched for the end of an XML event.
    xml_scanned: usize,
    discard: Option<Discard>,
    end: EndState,
    limit: usize,
}

/// A multi-line record.
#[derive(Clone, Copy, Debug)]
enum Document {
    /// A JSON document, with the indentation of its opening brace.
    Json(usize),
    /// An audit event.
    Audit,
}

/// Whether the records are the elements of a single-line JSON array.
#[derive(Debug)]
enum ArrayMode {
    No,
    /// Unknown after resuming in the middle of a source. The first record decides.
    Unknown(ElementScanner),
    Yes(ElementScanner),
}

impl Framer {
    pub(crate) fn new(offset: u64, lines: u64, limit: usize) -> Self {
        let unknown = ArrayMode::Unknown(ElementScanner::default());
        Self {
            buffer: Vec::new(),
            head: 0,
            line_start: 0,
            scanned: 0,
            document: None,
            base: offset,
            lines,
            document_lines: 0,
            array: if offset == 0 { ArrayMode::No } else { unknown },
            xml_scanned: 0,
            discard: None,
            end: EndState::Open,
            limit,
        }
    }

    pub(crate) fn bytes(&self) -> &[u8] {
        &self.buffer
    }

    pub(crate) fn position(&self) -> Position {
        Position { offset: self.base + self.head as u64, line: self.lines + 1 }
    }

    /// Returns the bytes not framed yet, and whether the source has ended.
    pub(crate) fn unframed(&self) -> (&[u8], bool) {
        (&self.buffer[self.head..], self.end != EndState::Open)
    }

    pub(crate) fn push(&mut self, mut bytes: &[u8]) {
        if self.end != EndState::Open {
            return;
        }
        if let Some(discard) = self.discard.as_mut().filter(|s| !s.ended) {
            let Some(end) = memchr(b'\n', bytes) else {
                discard.length += bytes.len() as u64;
                return;
            };
            discard.length += end as u64;
            discard.ended = true;
            bytes = &bytes[end + 1..];
        }
        self.compact();
        self.buffer.extend_from_slice(bytes);
    }

    /// Drops the framed bytes. Frees an unusually large buffer once it is empty.
    fn compact(&mut self) {
        self.base += self.head as u64;
        self.line_start -= self.head;
        self.scanned -= self.head;
        self.buffer.drain(..self.head);
        self.head = 0;
        if self.buffer.is_empty() && self.buffer.capacity() > 4 * self.limit {
            self.buffer = Vec::new();
        }
    }

    pub(crate) fn finish(&mut self) {
        if self.end == EndState::Open {
            self.end = EndState::Finished;
        }
    }

    pub(crate) fn abort(&mut self) {
        if self.end == EndState::Open {
            self.end = EndState::Aborted;
        }
    }

    /// Returns the next record and its position, and advances past it.
    pub(crate) fn next(&mut self) -> Option<(Position, Frame)> {
        let position = self.position();
        if self.discard.is_some() {
            return self.finish_discard(position);
        }
        if self.document.is_none()
            && let Some(found) =
                self.next_flow_tuple().or_else(|| self.next_element()).or_else(|| self.next_xml())
        {
            return found.map(|frame| (position, frame));
        }
        loop {
            let Some(i) = memchr(b'\n', &self.buffer[self.scanned..]) else {
                self.scanned = self.buffer.len();
                return self.handle_tail(position);
            };
            let line_end = self.scanned + i;
            if let Some(frame) = self.cut_joined(line_end) {
                return Some((position, frame));
            }
            self.scanned = line_end + 1;
            let line = &self.buffer[self.line_start..line_end];
            let indent = line.iter().take_while(|b| matches!(b, b' ' | b'\t')).count();
            let content = line[indent..].trim_ascii_end();
            match self.document {
                None if content == b"{" => self.document = Some(Document::Json(indent)),
                None if audit::starts_event(line) && self.can_extend(line.len()) => {
                    self.document = Some(Document::Audit);
                }
                None => return Some((position, self.cut(line_end, line_end + 1, 1))),
                Some(Document::Audit) => {
                    let first = &self.buffer[self.head..];
                    if !audit::continues_event(first, line) {
                        return Some((position, self.cut_before_line()));
                    }
                    if audit::ends_event(line) || !self.can_extend(line_end - self.head) {
                        let lines = self.document_lines + 1;
                        return Some((position, self.cut(line_end, line_end + 1, lines)));
                    }
                }
                Some(Document::Json(depth)) if indent <= depth && !content.is_empty() => {
                    if content[0] == b'}' {
                        let lines = self.document_lines + 1;
                        return Some((position, self.cut(line_end, line_end + 1, lines)));
                    }
                    return Some((position, self.cut_before_line()));
                }
                Some(Document::Json(_)) => {}
            }
            self.line_start = line_end + 1;
            self.document_lines += 1;
            if self.line_start - self.head > self.limit {
                // An oversized document ends with the line that crosses the limit.
                let lines = self.document_lines;
                return Some((position, self.cut(line_end, line_end + 1, lines)));
            }
        }
    }

    /// Returns whether no record has been framed or discarded in part.
    pub(crate) const fn is_between_records(&self) -> bool {
        self.document.is_none() && self.discard.is_none()
    }

    /// Like [`Self::next`], for a record of whole lines whose `length` the caller has determined.
    pub(crate) fn take_lines(&mut self, length: usize) -> (Position, Frame) {
        let position = self.position();
        let end = self.head + length;
        let lines = memchr_iter(b'\n', &self.buffer[self.head..end]).count() as u64 + 1;
        (position, self.cut(end, (end + 1).min(self.buffer.len()), lines))
    }

    /// Frames the next array element, or the text before the first one.
    ///
    /// Returns `Some(None)` if more input is needed, and `None` if this is not an array or the
    /// element is too long.
    fn next_element(&mut self) -> Option<Option<Frame>> {
        let (bytes, at_end) = (&self.buffer[self.head..], self.end != EndState::Open);
        let (first, at_start) = (*bytes.first()?, self.base + self.head as u64 == 0);
        // Indentation or a byte order mark may precede the array of a file.
        let may_open =
            matches!(first, b'[' | b'{') || (at_start && matches!(first, b' ' | b'\t' | 0xef));
        if may_open && !matches!(self.array, ArrayMode::Yes(_)) {
            match opening(bytes, at_start) {
                found @ (Opening::Array(length) | Opening::Lines(length)) => {
                    let lines = memchr_iter(b'\n', &bytes[..length]).count() as u64;
                    let end = self.head + bytes[..length].trim_ascii_end().len();
                    self.array = match found {
                        Opening::Array(_) => ArrayMode::Yes(ElementScanner::default()),
                        _ => ArrayMode::No,
                    };
                    return Some(Some(self.cut(end, self.head + length, lines)));
                }
                Opening::Incomplete if !at_end => return Some(None),
                _ => {}
            }
        }
        match (first == b' ').then(|| trailing_metadata(bytes)).flatten() {
            Some(Some(length)) => {
                let lines = memchr_iter(b'\n', &bytes[..length]).count() as u64;
                return Some(Some(self.cut(self.head, self.head + length, lines)));
            }
            Some(None) if !at_end => return Some(None),
            _ => {}
        }
        if matches!(first, b']' | b'}')
            && let Some(end) = closing(bytes).map(|length| self.head + length)
        {
            self.array = ArrayMode::No;
            return Some(Some(self.cut(end, end, 0)));
        }
        let scan = match &mut self.array {
            ArrayMode::No => return None,
            ArrayMode::Unknown(_) | ArrayMode::Yes(_) if first != b'{' => {
                self.array = ArrayMode::No;
                return None;
            }
            ArrayMode::Unknown(scan) | ArrayMode::Yes(scan) => scan,
        };
        let found = scan.find(bytes, at_end);
        let too_long = scan.scanned() > self.limit;
        let in_array = matches!(self.array, ArrayMode::Yes(_));
        let Some(found) = found else {
            // Fall back to line framing if the element never ends, or if it spans lines outside a
            // known array.
            if at_end || too_long || (!in_array && memchr(b'\n', bytes).is_some()) {
                self.array = ArrayMode::No;
                return None;
            }
            return Some(None);
        };
        let same_line = !bytes[found.end..found.next].contains(&b'\n');
        let is_element = in_array || (same_line && (found.has_next || found.closes));
        self.array = match (is_element, found.has_next) {
            (true, true) => ArrayMode::Yes(ElementScanner::default()),
            // With one element per line, only the last element reveals the array.
            (false, true) => ArrayMode::Unknown(ElementScanner::default()),
            (_, false) => ArrayMode::No,
        };
        if !is_element {
            return None;
        }
        let lines = bytes[..found.next].iter().filter(|b| **b == b'\n').count() as u64;
        let (end, next) = (self.head + found.end, self.head + found.next);
        Some(Some(self.cut(end, next, lines)))
    }

    /// Frames the next flow of an Azure flow log. The JSON before one becomes a blank record.
    /// Returns the same as `next_element`.
    fn next_flow_tuple(&mut self) -> Option<Option<Frame>> {
        let (bytes, at_end) = self.unframed();
        if !matches!(bytes, [b'{' | b'[' | b'"' | 0xef, ..]) {
            return None;
        }

        let part = match flow_tuples::next_part(bytes, at_end) {
            Ok(part) => part,
            Err(NoPart::Incomplete) => return Some(None),
            Err(NoPart::OtherText) => return None,
        };
        let lines = memchr_iter(b'\n', &bytes[..part.next]).count() as u64;
        self.array = ArrayMode::No;
        Some(Some(self.cut(self.head + part.tuple_length, self.head + part.next, lines)))
    }

    /// Frames the next XML event, or a tag around events. Returns the same as `next_element`.
    fn next_xml(&mut self) -> Option<Option<Frame>> {
        let (bytes, at_end) = (&self.buffer[self.head..], self.end != EndState::Open);
        // Fast path: a tag, indentation or a byte order mark must come first.
        if !matches!(bytes, [b'<' | b' ' | b'\t' | 0xef, ..]) {
            return None;
        }
        match xml::boundary(bytes, &mut self.xml_scanned, self.limit, at_end) {
            Boundary::Line => None,
            Boundary::Incomplete => Some(None),
            Boundary::Found { end, next } => {
                let lines = memchr_iter(b'\n', &bytes[..next]).count() as u64;
                Some(Some(self.cut(self.head + end, self.head + next, lines)))
            }
        }
    }

    /// Frames the first of several records in the line that ends at `line_end`, or in its part
    /// that has arrived.
    #[inline]
    fn cut_joined(&mut self, line_end: usize) -> Option<Frame> {
        if self.document.is_some() {
            return None;
        }

        // Looking further than the limit would make the result depend on the size of the chunks.
        let visible_end = line_end.min(self.head.saturating_add(self.limit).saturating_add(1));
        let end = self.head + joined::first_record_length(&self.buffer[self.head..visible_end])?;
        self.scanned = line_end;
        Some(self.cut(end, end, 0))
    }

    /// Frames `head..end` and continues at `next`.
    fn cut(&mut self, end: usize, next: usize, lines: u64) -> Frame {
        let start = self.head;
        self.head = next;
        self.line_start = next;
        self.scanned = self.scanned.max(next);
        self.document = None;
        self.document_lines = 0;
        self.xml_scanned = 0;
        self.lines += lines;
        if end - start > self.limit {
            let length = (end - start) as u64;
            return Frame::TooLong { length, excerpt: self.excerpt(start, end) };
        }
        Frame::Record { start, end }
    }

    /// Returns whether an audit event of this length may continue. The margin ensures that a line
    /// crossing the limit is long enough to be attributed.
    fn can_extend(&self, length: usize) -> bool {
        length + audit::MAX_HEADER_BYTES <= self.limit
    }

    /// Frames an unterminated document, because another record starts at `line_start`.
    fn cut_before_line(&mut self) -> Frame {
        let end = self.line_start;
        self.scanned = end;
        self.cut(end.saturating_sub(1), end, self.document_lines)
    }

    fn excerpt(&self, start: usize, end: usize) -> Vec<u8> {
        self.buffer[start..end.min(start + QUARANTINE_EXCERPT_BYTES)].to_vec()
    }

    /// Returns whether the partial line at `line_start` already shows that the open document is
    /// unterminated. More input cannot change the start of that line.
    fn is_unterminated(&self) -> bool {
        let line = &self.buffer[self.line_start..];
        match self.document {
            None => false,
            Some(Document::Audit) => {
                let is_decidable =
                    line.len() >= audit::MAX_HEADER_BYTES || self.end != EndState::Open;
                is_decidable
                    && !line.is_empty()
                    && !audit::continues_event(&self.buffer[self.head..], line)
            }
            Some(Document::Json(depth)) => {
                let indent = line.iter().take_while(|b| matches!(b, b' ' | b'\t')).count();
                let content = line[indent..].trim_ascii_end();
                indent <= depth && content.first().is_some_and(|first| *first != b'}')
            }
        }
    }

    /// Handles a buffer without another line terminator: waits, starts discarding, or returns the
    /// remainder.
    fn handle_tail(&mut self, position: Position) -> Option<(Position, Frame)> {
        if self.is_unterminated() {
            return Some((position, self.cut_before_line()));
        }
        let length = self.buffer.len();
        let is_oversized = length - self.head > self.limit;
        if (is_oversized || self.end != EndState::Open)
            && let Some(frame) = self.cut_joined(length)
        {
            return Some((position, frame));
        }
        if is_oversized {
            let excerpt = self.excerpt(self.head, length);
            let (length, lines) = ((length - self.head) as u64, self.document_lines);
            self.discard = Some(Discard { length, lines, excerpt, ended: false });
            self.base += self.head as u64;
            self.buffer.clear();
            (self.head, self.line_start, self.scanned, self.xml_scanned) = (0, 0, 0, 0);
            self.document = None;
            self.document_lines = 0;
            return if self.end == EndState::Open { None } else { self.finish_discard(position) };
        }
        let start = self.head;
        let lines = self.document_lines + u64::from(length > self.line_start);
        match self.end {
            EndState::Finished if length > start => {
                self.end = EndState::Reported;
                Some((position, self.cut(length, length, lines)))
            }
            EndState::Aborted => {
                self.end = EndState::Reported;
                self.cut(length, length, lines);
                Some((position, Frame::Broken { start, end: length }))
            }
            _ => None,
        }
    }

    /// Reports a discarded record once its end is known.
    fn finish_discard(&mut self, position: Position) -> Option<(Position, Frame)> {
        let ended = self.discard.as_ref()?.ended;
        if !ended && self.end == EndState::Open {
            return None;
        }
        let discard = self.discard.take()?;
        self.base += discard.length + u64::from(ended);
        self.lines += discard.lines + 1;
        Some((position, Frame::TooLong { length: discard.length, excerpt: discard.excerpt }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frames(chunks: &[&[u8]], limit: usize) -> Vec<(u64, u64, String)> {
        let mut framer = Framer::new(0, 0, limit);
        let mut all = Vec::new();
        let mut drain = |framer: &mut Framer| {
            while let Some((p, frame)) = framer.next() {
                let text = match frame {
                    Frame::Record { start, end } => {
                        String::from_utf8_lossy(&framer.bytes()[start..end]).into_owned()
                    }
                    Frame::TooLong { length, .. } => format!("<{length}>"),
                    Frame::Broken { start, end } => format!("broken {}", end - start),
                };
                all.push((p.offset, p.line, text));
            }
        };
        for chunk in chunks {
            framer.push(chunk);
            drain(&mut framer);
        }
        framer.finish();
        drain(&mut framer);
        let total: usize = chunks.iter().map(|c| c.len()).sum();
        assert_eq!(framer.position().offset, total as u64);
        all
    }

    #[test]
    fn lines_documents_and_long_records_have_correct_positions() {
        let input = b"a\n{\n  \"b\": {\n  }\n}\nccccccccccccccccccccccccccccccccccc\n\nd";
        let expected = vec![
            (0, 1, "a".into()),
            (2, 2, "{\n  \"b\": {\n  }\n}".into()),
            (19, 6, "<35>".into()),
            (55, 7, String::new()),
            (56, 8, "d".into()),
        ];
        assert_eq!(frames(&[input], 30), expected);
        let bytes: Vec<&[u8]> = input.chunks(1).collect();
        assert_eq!(frames(&bytes, 30), expected);
    }

    #[test]
    fn array_elements_are_framed_from_any_resume_point() {
        let input = b"[{\"a\":1}, {\"b\":[{}]},\n{\"c\":\"}{\"}]\n{\"d\":4}\n";
        let all = frames(&[input], 30);
        let texts: Vec<&str> = all.iter().map(|f| f.2.as_str()).collect();
        assert_eq!(texts, ["[", "{\"a\":1}", "{\"b\":[{}]}", "{\"c\":\"}{\"}", "]", "{\"d\":4}"]);
        for size in 1..input.len() {
            let chunks: Vec<&[u8]> = input.chunks(size).collect();
            assert_eq!(frames(&chunks, 30), all, "{size}");
        }
        for (offset, line, _) in &all {
            let mut framer = Framer::new(*offset, line - 1, 30);
            framer.push(&input[*offset as usize..]);
            framer.finish();
            let found: Vec<u64> = std::iter::from_fn(|| Some(framer.next()?.0.offset)).collect();
            let expected: Vec<u64> = all.iter().map(|f| f.0).filter(|at| at >= offset).collect();
            assert_eq!(found, expected);
        }
    }

    #[test]
    fn joined_records_are_split_in_chunks_of_any_size() {
        for records in [
            [r#"{"a":"}{"}"#, r#"{"b":{}}"#, r#"{"c":[{},{}]}"#, r#"{"d":4}"#],
            ["6 <13>a1", "7 <13>b 2", "9 <13>4 <1>", "5 <13>d"],
        ] {
            for input in [records.concat(), records.concat() + "\n"] {
                for size in 1..=input.len() {
                    let chunks: Vec<&[u8]> = input.as_bytes().chunks(size).collect();
                    let texts: Vec<String> = frames(&chunks, 20).into_iter().map(|f| f.2).collect();
                    assert_eq!(texts, records, "{size}");
                }
            }
        }
    }

    #[test]
    fn unterminated_document_ends_at_next_record() {
        let input = b"{\n  \"a\": 1\n{\"b\": 2}\nx\n";
        let texts: Vec<String> = frames(&[input], 100).into_iter().map(|f| f.2).collect();
        assert_eq!(texts, ["{\n  \"a\": 1", "{\"b\": 2}", "x"]);
    }

    /// Neither the end of the source nor the size limit may merge the record into the document.
    #[test]
    fn record_after_unterminated_document_needs_no_newline() {
        let document = "{\n  \"a\": 1";
        let texts = |chunks: &[&[u8]], limit| -> Vec<String> {
            frames(chunks, limit).into_iter().map(|f| f.2).collect()
        };
        let input = format!("{document}\n{{\"b\": 2}}");
        assert_eq!(texts(&[input.as_bytes()], 100), [document, "{\"b\": 2}"]);
        let chunks: [&[u8]; 3] = [document.as_bytes(), b"\n{\"b\": ", b"2}\n"];
        assert_eq!(texts(&chunks, 14), [document, "{\"b\": 2}"]);
    }

    #[test]
    fn position_is_stable_while_discarding_long_document() {
        let mut framer = Framer::new(0, 0, 40);
        framer.push(format!("a\n{{\n  \"a\": 1,\n  \"b\": \"{}", "x".repeat(60)).as_bytes());
        assert!(framer.next().is_some());
        assert_eq!(framer.next(), None);
        assert_eq!(framer.position(), Position { offset: 2, line: 2 });
        framer.push(b"\"\nnext\n");
        assert!(matches!(framer.next(), Some((_, Frame::TooLong { .. }))));
        assert_eq!(framer.next().unwrap().0.line, 5);
    }

    #[test]
    fn endless_record_is_not_buffered() {
        let mut framer = Framer::new(0, 0, 1_000);
        let chunk = vec![b'x'; 10_000];
        for _ in 0..10_000 {
            framer.push(&chunk);
            assert_eq!(framer.next(), None);
            assert!(framer.buffer.capacity() <= 20_000);
        }
        framer.push(b"\nnext\n");
        let Some((_, Frame::TooLong { length, excerpt })) = framer.next() else {
            panic!("unexpected frame")
        };
        assert_eq!((length, excerpt.len()), (100_000_000, QUARANTINE_EXCERPT_BYTES));
        assert_eq!(framer.next().unwrap().0, Position { offset: 100_000_001, line: 2 });
    }
}
