//! Keeps the times of unarchived records in the name of an empty file. A full disk is the usual
//! cause of such a gap. It prevents the history from being saved, but still allows a rename.

use super::{Catalog, NOT_ARCHIVED};
use crate::adapters::files::GAP;
use domain::{Timestamp, lock};
use search::TimeRange;

/// The ID of the marker while there is no gap. Otherwise it is `FROM_TO`, in microseconds.
const NO_GAP: &str = "none";

impl Catalog {
    pub(super) fn load_gap_marker(&self, id: String) {
        if let Some((from, to)) = id.split_once('_')
            && let (Ok(from), Ok(to)) = (from.parse(), to.parse())
        {
            let from = Timestamp::from_micros(from);
            let to = Timestamp::from_micros(to);
            self.add_gap(NOT_ARCHIVED, TimeRange { from, to });
        }
        *lock(&self.gap_marker) = Some(id);
    }

    /// Creates or renames the marker. A failure is repaired by the next call.
    pub fn update_gap_marker(&self) {
        let mut marker = lock(&self.gap_marker);
        let id = match lock(&self.state).history.gaps.get(NOT_ARCHIVED) {
            Some(times) => format!("{}_{}", times.from.micros(), times.to.micros()),
            None => NO_GAP.to_owned(),
        };

        let updated = match marker.as_deref() {
            Some(current) if current == id => return,
            Some(current) => self.dir.rename(current, &id, GAP),
            None => self.dir.write(&id, GAP, &[]),
        };
        *marker = updated.is_ok().then_some(id);
    }
}
