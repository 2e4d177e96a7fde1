//! Presents a packet capture as the JSON lines that the `packets` crate converts it to.

use crate::codec::{ByteStream, CorruptInput};
use crate::diagnostics::Diagnostics;
use crate::packing::Packing;
use packets::{Capture, Error};
use std::io::{self, Read};

pub(crate) struct CaptureText {
    capture: Capture<ByteStream>,
    diagnostics: Diagnostics,
    text: Vec<u8>,
    consumed: usize,
}

impl CaptureText {
    pub fn new(bytes: ByteStream, diagnostics: Diagnostics) -> Self {
        Self { capture: Capture::new(bytes), diagnostics, text: Vec::new(), consumed: 0 }
    }
}

impl Read for CaptureText {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if self.consumed == self.text.len() {
            self.text.clear();
            self.consumed = 0;
            let outcome = self.capture.read_lines(&mut self.text);
            self.diagnostics.add_capture_problems(self.capture.take_problems());
            outcome.map_err(|error| match error {
                Error::Io(error) => error,
                Error::Truncated => CorruptInput::truncated(Packing::Capture),
                Error::Corrupt => CorruptInput::damaged(Packing::Capture),
            })?;
        }

        let n = (&self.text[self.consumed..]).read(buf)?;
        self.consumed += n;
        Ok(n)
    }
}
