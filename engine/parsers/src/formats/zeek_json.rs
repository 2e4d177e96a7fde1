//! Zeek JSON logs: one object per line with flat, dotted keys. Times are epoch seconds, ISO 8601 or
//! epoch milliseconds.
//!
//! The log type comes from `_path`, or is inferred from the keys. `zeek` maps the fields. Nested
//! objects, such as the `id` that shippers expand, are flattened to dotted names.

use crate::error::Error;
use crate::json::{self, Fields, Json};
use crate::record::Parsed;
use crate::zeek::{self, SCRIPTS_PATH};
use crate::zeek_slots::{Slot, ZeekLog, field_slot};
use domain::Text;

/// Returns whether `fields` have keys that only Zeek uses.
pub(crate) fn claims(fields: &Fields<'_>) -> bool {
    let is_zeek_key =
        |name: &str| name == "_path" || field_slot(ZeekLog::Other, name) == Slot::SrcHost;
    let is_typed_log = || ZeekLog::from_path(zeek::path_by_keys(fields)) != ZeekLog::Other;
    fields.iter().any(|(name, _)| is_zeek_key(name))
        || (json::has(fields, "ts") && (json::get_map(fields, "id").is_some() || is_typed_log()))
        || is_script(fields)
}

/// Returns whether this is a `loaded_scripts` record, which has a script path and no time.
fn is_script(fields: &Fields<'_>) -> bool {
    let [(name, Json::Text(file))] = fields.as_slice() else { return false };
    name == "name" && (file.ends_with(".zeek") || file.ends_with(".bro"))
}

pub(crate) fn read(fields: Fields<'_>) -> Result<Parsed, Error> {
    if !claims(&fields) {
        return Err(Error::Foreign("a Zeek log"));
    }
    let fields = json::flatten(fields);
    let path = json::get_str(&fields, "_path").filter(|path| !path.is_empty());
    let path = Text::from(path.unwrap_or_else(|| zeek::path_by_keys(&fields)));
    if path == SCRIPTS_PATH || is_script(&fields) {
        return Ok(Parsed::Comment);
    }
    let log = ZeekLog::from_path(&path);
    let mut draft = log.draft();
    for (name, value) in fields {
        if name == "_path" || value == Json::Null {
            continue;
        }
        zeek::assign(&mut draft, field_slot(log, &name), &name, value)?;
    }
    draft.finish("zeek", &path)
}
