//! The state of all incidents at one time.

use crate::{Assessment, IncidentList};

/// The incidents, with the assessment from which they were derived.
#[derive(Debug, Default)]
pub struct Snapshot {
    pub list: IncidentList,
    pub assessment: Assessment,
}
