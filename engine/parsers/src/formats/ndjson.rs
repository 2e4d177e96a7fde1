//! JSON lines of unknown schema. All fields are stored by name, and the time, endpoints and user
//! are found by their common names. Records that a specific JSON format claims are left to it, and
//! envelopes around other records are unwrapped by `wrapper`.

use super::ParseContext;
use crate::common;
use crate::error::Error;
use crate::formats::{declared, wrapper};
use crate::json::{self, Fields};
use crate::record::{EventDraft, Parsed};
use domain::event::Body;

/// Parses one record with the built-in YAML parser that recognizes it, or else as a shipper's
/// envelope. Any other record becomes a generic event, with dotted names for nested fields.
pub(crate) fn read(fields: Fields, ctx: &mut ParseContext<'_>) -> Result<Parsed, Error> {
    if let Some(parser) = ctx.options.parsers.built_in_for_json(&fields) {
        return declared::read(parser, fields, ctx);
    }
    if let Some(mut parsed) = wrapper::read_enveloped(&fields, ctx) {
        if let Ok(Parsed::Event { event, .. }) = &mut parsed
            && crate::journal::may_be_forged(&fields)
        {
            event.mark_untrusted();
        }
        return parsed;
    }

    let mut fields = json::flatten(fields);
    let mut draft = EventDraft::new(Body::Generic);
    common::fill(
        &mut draft,
        &mut fields,
        &mut ctx.declared.generic_names,
        ctx.options.utc_offset_seconds,
    )?;
    draft.add_extras(fields);
    draft.finish_untyped("json")
}
