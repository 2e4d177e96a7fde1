//! JSON lines of unknown schema. All fields are stored by name, and the time, endpoints and user
//! are found by their common names. Records that a specific JSON format claims are left to it, and
//! envelopes around other records are unwrapped by `wrapper`.

use super::Reading;
use crate::error::Error;
use crate::json::{self, Fields};
use crate::record::{Draft, Parsed};
use crate::{common, wrapper};
use threat::event::Body;

/// Parses one record, flattening nested objects to dotted names.
pub(crate) fn read(fields: Fields<'_>, reading: &mut Reading<'_>) -> Result<Parsed, Error> {
    if let Some(parsed) = wrapper::open(&fields, reading) {
        return Ok(parsed);
    }
    let mut fields = json::flatten(fields);
    let mut draft = Draft::new(Body::Generic);
    common::fill(&mut draft, &mut fields, reading.options.utc_offset_seconds)?;
    draft.keep_all(fields);
    draft.finish("json", "generic")
}
