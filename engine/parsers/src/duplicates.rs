//! Detects records that a source delivers twice, as overlapping exports, cloud APIs and restarted
//! collectors do. Counted twice, a few mistyped passwords look like guessing.

use crate::error::Error;
use crate::weight::weight;
use domain::Event;
use domain::entity::hash_bytes;
use domain::event::{Body, Value};
use std::collections::HashSet;
use std::hash::{BuildHasherDefault, DefaultHasher, Hash, Hasher};

/// The number of most recent records that are always remembered. Up to twice as many are stored,
/// which takes about 2 MiB.
const MIN_REMEMBERED: usize = 1 << 16;

/// The fingerprints of a source's recent records, in two generations.
#[derive(Debug, Default)]
pub(crate) struct RecentRecords {
    current: HashSet<u64, BuildHasherDefault<DefaultHasher>>,
    previous: HashSet<u64, BuildHasherDefault<DefaultHasher>>,
}

impl RecentRecords {
    /// Remembers `event`, and fails if it repeats a recent record. `id` is a hash of the ID that
    /// its parser has found.
    pub(crate) fn admit(&mut self, event: &Event, id: Option<u64>) -> Result<(), Error> {
        let fingerprint = match id {
            Some(id) => Some(vendor_fingerprint(event, id)),
            None => windows_fingerprint(event),
        };
        let Some(fingerprint) = fingerprint else { return Ok(()) };

        if self.previous.contains(&fingerprint) || !self.current.insert(fingerprint) {
            return Err(Error::Duplicate);
        }
        if self.current.len() >= MIN_REMEMBERED {
            self.previous = std::mem::take(&mut self.current);
        }
        Ok(())
    }
}

/// Returns a hash of the record's ID and of what happened. An ID alone is not enough: Entra ID
/// gives one to all steps of a sign-in, and Microsoft 365 to the parts and updates of a record.
fn vendor_fingerprint(event: &Event, id: u64) -> u64 {
    let mut hasher = DefaultHasher::new();
    (id, event.time.millis(), &event.user).hash(&mut hasher);

    match &event.body {
        // A later download has updated the risk of a sign-in.
        Body::Authentication(logon) => logon.outcome.name().hash(&mut hasher),
        _ => {
            (event.extra("api.operation").and_then(Value::as_str), weight(event)).hash(&mut hasher)
        }
    }
    hasher.finish()
}

/// Returns the hash of a vendor's ID, unless it is a placeholder such as `<id>` or all zeros.
pub(crate) fn hash_record_id(id: &str) -> Option<u64> {
    id.bytes().any(|byte| matches!(byte, b'1'..=b'9')).then(|| hash_bytes(id.as_bytes()))
}

/// Returns a hash of the record's identity, or `None` if it has no record ID or computer.
fn windows_fingerprint(event: &Event) -> Option<u64> {
    if event.origin.product != "windows" {
        return None;
    }
    let (mut record_id, mut computer, mut channel) = (None, None, None);
    for (name, value) in &event.extra {
        match name.as_str() {
            "EventRecordID" => record_id = number(value),
            "RecordNumber" => record_id = record_id.or_else(|| number(value)),
            "Computer" => computer = value.as_str(),
            "Hostname" | "ComputerName" => computer = computer.or_else(|| value.as_str()),
            "Channel" => channel = value.as_str(),
            _ => {}
        }
    }
    // IDs start at 1. They restart when a log is cleared, so the time is part of the identity, in
    // milliseconds because exporters differ in precision.
    let identity = (record_id.filter(|id| *id > 0)?, computer?, channel, event.time.millis());
    let mut hasher = DefaultHasher::new();
    identity.hash(&mut hasher);
    Some(hasher.finish())
}

fn number(value: &Value) -> Option<i64> {
    match value {
        Value::Int(n) => Some(*n),
        other => other.as_str()?.parse().ok(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;
    use domain::event::Origin;

    #[test]
    fn memory_is_bounded_and_covers_recent_records() {
        let event = |id: usize| Event {
            extra: vec![
                ("EventRecordID".into(), Value::Int(id as i64)),
                ("Computer".into(), Value::Text("dc1".into())),
            ],
            ..Event::new(Timestamp::from_micros(0), Origin::new("windows", "system"), Body::Generic)
        };
        let mut recent = RecentRecords::default();
        let last = 2 * MIN_REMEMBERED + 5;
        assert!((1..=last).all(|id| recent.admit(&event(id), None).is_ok()));
        assert!(recent.current.len() + recent.previous.len() < 2 * MIN_REMEMBERED);
        assert_eq!(recent.admit(&event(last - MIN_REMEMBERED), None), Err(Error::Duplicate));
        assert_eq!(recent.admit(&event(1), None), Ok(()));
    }
}
