//! Converts systemd's journal export format to one line of JSON per entry, with the fields of
//! `journalctl -o json`.
//!
//! An entry has one line per field and ends with an empty line. A binary field is a line with only
//! its name, followed by the value's length and bytes.

use crate::codec::{Bytes, Damage};
use crate::notes::Notes;
use crate::packing::Packing;
use serde_json::{Map, Value};
use std::io::{self, BufRead, BufReader, Read};

/// The maximum size of a field. The journal also stores core dumps.
const FIELD_BYTES: u64 = 1 << 20;

/// The maximum total size of an entry's fields. A larger entry is treated as corrupt.
const ENTRY_BYTES: usize = 16 << 20;

/// A reader that yields a journal export as JSON lines.
pub(crate) struct Journal {
    export: BufReader<Bytes>,
    notes: Notes,
    text: Vec<u8>,
    given: usize,
}

impl Journal {
    pub fn new(export: Bytes, notes: Notes) -> Self {
        Self { export: BufReader::new(export), notes, text: Vec::new(), given: 0 }
    }

    /// Converts the next entry to a line. Produces nothing at the end of the input.
    fn entry(&mut self) -> io::Result<()> {
        let mut fields = Map::new();
        let mut bytes = 0;
        while let Some((name, value)) = self.field()? {
            if name.is_empty() {
                if fields.is_empty() {
                    continue; // Skip consecutive empty lines.
                }
                break;
            }
            let Some(value) = value else { continue };
            bytes += name.len() + value.len();
            if bytes > ENTRY_BYTES {
                return Err(Damage::damaged(Packing::Journal));
            }
            match fields.get_mut(&name) {
                None => drop(fields.insert(name, Value::String(value))),
                Some(Value::Array(values)) => values.push(Value::String(value)),
                Some(one) => *one = Value::Array(vec![one.take(), Value::String(value)]),
            }
        }
        if !fields.is_empty() {
            serde_json::to_writer(&mut self.text, &fields)?;
            self.text.push(b'\n');
        }
        Ok(())
    }

    /// Reads the next field. The value is `None` if it is too long, and the name is empty at the
    /// end of an entry.
    fn field(&mut self) -> io::Result<Option<(String, Option<String>)>> {
        let mut line = Vec::new();
        let read = (&mut self.export).take(FIELD_BYTES).read_until(b'\n', &mut line)?;
        if read == 0 {
            return Ok(None);
        }
        if line.pop() != Some(b'\n') {
            let cut = (read as u64) < FIELD_BYTES;
            return Err(if cut { Damage::cut } else { Damage::damaged }(Packing::Journal));
        }
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        if let Some(at) = line.iter().position(|b| *b == b'=') {
            return Ok(Some((text(&line[..at]), Some(text(&line[at + 1..])))));
        }
        if line.is_empty() {
            return Ok(Some((String::new(), None)));
        }
        let mut length = [0; 8];
        self.whole(|export| export.read_exact(&mut length))?;
        let length = u64::from_le_bytes(length);
        let mut value = Vec::new();
        let kept = length <= FIELD_BYTES;
        let mut rest = (&mut self.export).take(length);
        let read = if kept {
            rest.read_to_end(&mut value)? as u64
        } else {
            self.notes.long_field();
            io::copy(&mut rest, &mut io::sink())?
        };
        if read < length {
            return Err(Damage::cut(Packing::Journal));
        }
        let mut end = [0];
        self.whole(|export| export.read_exact(&mut end))?;
        if end != *b"\n" {
            return Err(Damage::damaged(Packing::Journal));
        }
        Ok(Some((text(&line), kept.then(|| text(&value)))))
    }

    /// Runs a read that must succeed, reporting EOF as truncation.
    fn whole(
        &mut self,
        read: impl FnOnce(&mut BufReader<Bytes>) -> io::Result<()>,
    ) -> io::Result<()> {
        read(&mut self.export).map_err(|error| match error.kind() {
            io::ErrorKind::UnexpectedEof => Damage::cut(Packing::Journal),
            _ => error,
        })
    }
}

impl Read for Journal {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if self.given == self.text.len() {
            self.text.clear();
            self.given = 0;
            self.entry()?;
        }
        let n = (&self.text[self.given..]).read(buf)?;
        self.given += n;
        Ok(n)
    }
}
