//! Matches rows to the headers that a shipper sent earlier.
//!
//! A shipper interleaves the lines of several Zeek logs in one stream and sends each header only
//! once. The latest header therefore need not describe the next row, so the row's shape selects the
//! header.

use super::{Declarations, Header, apply_directive, assumed_header, directive, parse_row, sniff};
use crate::error::Error;
use crate::record::Parsed;
use memchr::memchr_iter;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::net::IpAddr;
use std::sync::Arc;

/// The maximum number of headers per sender. A Zeek installation writes up to about 60 log types.
const MAX_LAYOUTS: usize = 128;

/// The number of cells that may contradict their declared type. One damaged cell should not prevent
/// a match, and rows of another log differ in more cells.
const MAX_MISMATCHES: usize = 1;

/// The distinct headers of one sender, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Layouts(Vec<Arc<Header>>);

impl Layouts {
    /// Reads a header line into `current`, or a row with the header that fits it best.
    pub(crate) fn read(
        &mut self,
        line: &[u8],
        current: &mut Option<Arc<Header>>,
    ) -> Result<Parsed, Error> {
        let text = std::str::from_utf8(line).map_err(|error| Error::Utf8(error.valid_up_to()))?;
        if let Some(word) = directive(line) {
            apply_directive(word, text, current)?;
            if matches!(word, b"#fields" | b"#types")
                && let Some(header) = current
            {
                self.insert(Arc::clone(header));
            }
            return Ok(Parsed::Comment);
        }

        if let Some(header) = self.best_match(text) {
            return parse_row(text, header);
        }
        // No header fits. A row that starts like Zeek's may still have the default conn columns.
        if !sniff(line, None) {
            return Err(Error::Unknown);
        }

        let header = assumed_header(text)?;
        self.insert(Arc::clone(&header));
        parse_row(text, &header)
    }

    /// Returns whether `other` is an unchanged clone, without comparing the content.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.0.iter().map(Arc::as_ptr).eq(other.0.iter().map(Arc::as_ptr))
    }

    /// Adds the layouts of `older` that are missing here.
    pub(crate) fn merge(&mut self, older: Self) {
        let Self(newer) = std::mem::replace(self, older);
        for header in newer {
            self.insert(header);
        }
    }

    fn insert(&mut self, header: Arc<Header>) {
        let new = &header.declared;
        let is_same = |old: &Declarations| old.path == new.path && old.names == new.names;
        match self.0.iter().position(|known| is_same(&known.declared)) {
            Some(index) => self.0[index] = header,
            None => self.0.push(header),
        }

        if self.0.len() > MAX_LAYOUTS {
            self.0.remove(0);
        }
    }

    /// Returns the header with the fewest mismatches, preferring one that was really sent.
    pub(crate) fn best_match(&self, row: &str) -> Option<&Arc<Header>> {
        let scored = self.0.iter().filter_map(|header| {
            let TypeFit { matches, mismatches } = compare_types(row, &header.declared)?;
            let rank = (Reverse(mismatches), !header.declared.assumed, matches);
            (mismatches <= MAX_MISMATCHES).then_some((rank, header))
        });
        // Ties go to the last, that is the newest, header.
        scored.max_by_key(|(rank, _)| *rank).map(|(_, header)| header)
    }
}

/// The numbers of cells that match and that contradict their declared types.
#[derive(Default)]
struct TypeFit {
    matches: usize,
    mismatches: usize,
}

/// Compares a row with a header. Returns `None` if the row has another width.
fn compare_types(row: &str, header: &Declarations) -> Option<TypeFit> {
    let width = header.names.len();
    let line = row.as_bytes();
    let cells = memchr_iter(header.separator, line).count() + 1;
    let has_trailing_separator = cells == width + 1 && line.last() == Some(&header.separator);
    if width < 2 || (cells != width && !has_trailing_separator) {
        return None;
    }

    let mut fit = TypeFit::default();
    for (cell, declared) in row.split(char::from(header.separator)).zip(&header.types) {
        let is_match = match declared.as_str() {
            _ if cell == header.unset || cell == header.empty => continue,
            "time" | "interval" | "double" => cell.parse::<f64>().is_ok(),
            "count" | "int" | "port" => cell.parse::<i128>().is_ok(),
            "addr" => cell.parse::<IpAddr>().is_ok(),
            "bool" => matches!(cell, "T" | "F"),
            _ => continue,
        };
        if is_match {
            fit.matches += 1;
        } else {
            fit.mismatches += 1;
        }
    }
    Some(fit)
}
