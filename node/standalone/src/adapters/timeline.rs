//! Collects the matches of a run, and writes them as a timeline once their incidents are known.

mod sorter;

use actors::detection::observer::VerdictObserver;
use domain::timeline::Match;
use domain::{FindingId, Incident, Verdict, lock};
use features::FeatureBatch;
use report::timeline_file::TimelineFormat;
use sorter::Sorter;
use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The size of the matches that are sorted in memory before they go to the temporary file.
const RUN_BYTES: usize = 8 << 20;

/// The timeline of a run. It must be among the run's observers.
pub struct TimelineFile {
    format: TimelineFormat,
    /// The first failure replaces the sorter, because a timeline must not have a silent gap.
    sorter: Mutex<io::Result<Sorter>>,
}

impl TimelineFile {
    /// Starts a timeline that is meant for `path`. The file itself is left to the caller.
    pub fn for_path(path: &Path) -> io::Result<Self> {
        // The usual temporary directory is often in memory, so the sorter's file goes beside the
        // output if possible. It does not if the output is a pipe or a device.
        let resolved = match path.canonicalize() {
            Ok(existing) => Some(existing).filter(|existing| existing.is_file()),
            Err(_) => std::path::absolute(path).ok().filter(|_| !path.exists()),
        };
        let beside = resolved.and_then(|path| tempfile::tempfile_in(path.parent()?).ok());
        let scratch = beside.map_or_else(tempfile::tempfile, Ok)?;

        let sorter = Mutex::new(Ok(Sorter::new(scratch, RUN_BYTES)));
        Ok(Self { format: TimelineFormat::for_path(path), sorter })
    }

    /// Writes the rows, and returns their number.
    pub fn finish(&self, incidents: &[Incident], out: &mut dyn Write) -> io::Result<u64> {
        let finished = Err(io::Error::other("the timeline is already written"));
        let sorter = std::mem::replace(&mut *lock(&self.sorter), finished)?;

        let mut incident_ids = BTreeMap::<FindingId, &str>::new();
        for incident in incidents {
            incident_ids.extend(incident.findings.iter().map(|id| (*id, incident.id.as_str())));
        }

        let mut rows = 0;
        self.format.write_header(out)?;
        sorter.finish(|matched| {
            let incident = matched.finding.and_then(|id| incident_ids.get(&id).copied());
            // A match is one event, and gets a row for each rule or model that it triggered.
            rows += matched.causes.len() as u64;
            self.format.write_match(out, matched, incident.unwrap_or_default())
        })?;
        Ok(rows)
    }
}

impl VerdictObserver for TimelineFile {
    fn on_verdicts(&self, _: &Arc<FeatureBatch>, _: &[Verdict], _: Duration) {}

    fn wants_matches(&self) -> bool {
        true
    }

    /// Blocks while the sorter writes to its file, which slows reading instead of losing rows.
    fn on_matches(&self, matches: &[Match]) {
        let mut state = lock(&self.sorter);
        let Ok(sorter) = &mut *state else { return };
        if let Err(error) = matches.iter().try_for_each(|matched| sorter.add(matched.clone())) {
            *state = Err(error);
        }
    }
}
