//! Decoder state that persists across the requests of one sender.
//!
//! A shipper sends a file's header only once, and the rows in later requests cannot be parsed
//! without it.

use crate::formats::Headers;
use crate::formats::zeek_tsv::Layouts;
use serde::{Deserialize, Serialize};

/// The Zeek and CSV headers that a sender has sent so far.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SenderHeaders {
    /// The latest header of each format. A request may end in the middle of one.
    pub(crate) current: Headers,
    /// All distinct Zeek headers, because a sender may interleave the rows of several logs.
    pub(crate) zeek: Layouts,
}

impl SenderHeaders {
    /// Adds the headers of `older` that are missing here.
    pub fn merge(&mut self, older: Self) {
        self.zeek.merge(older.zeek);
        self.current.csv = self.current.csv.take().or(older.current.csv);
    }
}
