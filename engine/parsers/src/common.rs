//! Finds the time, endpoints and user in JSON records of unknown schema, using the same common
//! field names as tables.

use crate::error::Error;
use crate::json::{Fields, Json};
use crate::record::EventDraft;
use crate::table::names::{ColumnKind, classify};
use crate::zeek_slots::Slot;

const SLOTS: [Slot; 6] =
    [Slot::Time, Slot::SrcHost, Slot::DstHost, Slot::SrcPort, Slot::DstPort, Slot::User];

/// Returns whether `value` can fill `slot`. A value that cannot remains an untyped field.
fn fits(slot: Slot, value: &Json<'_>) -> bool {
    match slot {
        Slot::SrcHost | Slot::DstHost => value.host().is_some(),
        _ => !matches!(value, Json::Null | Json::List(_)),
    }
}

/// Moves the time, endpoints and user from `fields` to `draft`. A time without an offset is taken
/// as `offset_seconds` east of UTC.
pub(crate) fn fill(
    draft: &mut EventDraft,
    fields: &mut Fields<'_>,
    offset_seconds: i32,
) -> Result<(), Error> {
    // The rank and field index of the best name for each slot.
    let mut best: [Option<(usize, usize)>; SLOTS.len()] = [None; SLOTS.len()];
    for (at, (name, value)) in fields.iter().enumerate() {
        let Some((ColumnKind::Slot(target), rank)) = classify(name) else { continue };
        let Some(index) = SLOTS.iter().position(|p| *p == target) else { continue };
        if fits(target, value) && best[index].is_none_or(|current| (rank, at) < current) {
            best[index] = Some((rank, at));
        }
    }
    let [time, src, dst, src_port, dst_port, user] = best.map(|found| found.map(|(_, at)| at));
    // A port is meaningless without its host.
    let src_port = src_port.filter(|_| src.is_some());
    let dst_port = dst_port.filter(|_| dst.is_some());
    let value = |at: Option<usize>| at.map(|at| &fields[at].1);
    draft.time = value(time).map(|v| v.time(offset_seconds)).transpose()?;
    draft.src_host = value(src).and_then(Json::host);
    draft.dst_host = value(dst).and_then(Json::host);
    draft.src_port = value(src_port).map_or(Ok(None), Json::port)?;
    draft.dst_port = value(dst_port).map_or(Ok(None), Json::port)?;
    draft.user = value(user).and_then(Json::text);
    let mut taken: Vec<usize> =
        [time, src, dst, src_port, dst_port, user].into_iter().flatten().collect();
    taken.sort_unstable();
    draft.typed += taken.len() as u32;
    for at in taken.into_iter().rev() {
        fields.remove(at);
    }
    Ok(())
}
