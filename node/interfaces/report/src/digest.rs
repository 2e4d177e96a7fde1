//! Descriptions of new devices, worded so as not to overstate the evidence.
//!
//! A device is *new* if the models were not trained on it, so its normal activity may look unusual.

use detection::tally::NewDevice;
use formatting::{plural, visible};

/// Returns the sentence that introduces a new device's most unusual events.
pub fn sentence(new: &NewDevice) -> String {
    let device = visible(&new.device);
    let events = plural(new.events, "event", "events");
    let suffix = if new.unusual.is_empty() { "" } else { " Most unusual events (not confirmed):" };
    format!("{device} ({events}): this device is new: still learning its baseline.{suffix}")
}

/// Describes the number of devices beyond the first `shown`, if there are any.
pub fn overflow_note(all: &[NewDevice], shown: usize) -> Option<String> {
    let more = all.len().saturating_sub(shown) as u64;
    (more > 0).then(|| {
        plural(more, "more new device", "more new devices") + " (--output json lists them)"
    })
}
