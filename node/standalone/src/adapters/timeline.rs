//! Collects the matches of a run, and writes them as a timeline once their incidents are known.

mod sorter;

use actors::detection::observer::VerdictObserver;
use detection::processor::MatchSelection;
use domain::timeline::Match;
use domain::{FindingId, Incident, Verdict, lock};
use features::FeatureBatch;
use report::timeline_file::TimelineFormat;
use sorter::Sorter;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The size of the matches that are sorted in memory before they go to the temporary file.
const RUN_BYTES: usize = 8 << 20;

/// The timeline of a run. It must be among the run's observers.
pub struct TimelineFile {
    path: PathBuf,
    /// The first failure replaces the sorter, because a timeline must not have a silent gap.
    sorter: Mutex<io::Result<Sorter>>,
}

impl TimelineFile {
    /// Checks that `path` can be written. An existing file keeps its content until the run ends.
    pub fn create(path: &Path) -> io::Result<Self> {
        let is_regular =
            File::options().create(true).append(true).open(path)?.metadata()?.is_file();

        // The usual temporary directory is often in memory, so the sorter's file goes beside the
        // output if possible. It does not if the output is a pipe or a device.
        let resolved = path.canonicalize().ok().filter(|_| is_regular);
        let beside = resolved.and_then(|path| tempfile::tempfile_in(path.parent()?).ok());
        let scratch = beside.map_or_else(tempfile::tempfile, Ok)?;
        Ok(Self { path: path.to_owned(), sorter: Mutex::new(Ok(Sorter::new(scratch, RUN_BYTES))) })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Writes the file, and returns the number of its rows.
    pub fn finish(&self, incidents: &[Incident]) -> io::Result<u64> {
        let finished = Err(io::Error::other("the timeline is already written"));
        let sorter = std::mem::replace(&mut *lock(&self.sorter), finished)?;

        let mut incident_ids = BTreeMap::<FindingId, &str>::new();
        for incident in incidents {
            incident_ids.extend(incident.findings.iter().map(|id| (*id, incident.id.as_str())));
        }

        let format = TimelineFormat::for_path(&self.path);
        let mut out = BufWriter::new(File::create(&self.path)?);
        let mut rows = 0;
        format.write_header(&mut out)?;
        sorter.finish(|matched| {
            let incident = matched.finding.and_then(|id| incident_ids.get(&id).copied());
            // A match is one event, and gets a row for each rule or model that it triggered.
            rows += matched.causes.len() as u64;
            format.write_match(&mut out, matched, incident.unwrap_or_default())
        })?;
        out.flush()?;
        Ok(rows)
    }
}

impl VerdictObserver for TimelineFile {
    fn on_verdicts(&self, _: &Arc<FeatureBatch>, _: &[Verdict], _: Duration) {}

    fn wanted_matches(&self) -> MatchSelection {
        MatchSelection::All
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
