//! Finds and erases a subject's records in this node's archive.
//!
//! New records are in journals, which must be closed and become segments before they can be
//! rewritten.

use crate::catalog::{Deletion, SEALING};
use crate::segment::filter::RowFilter;
use crate::segment::read::Group;
use crate::{Archive, Error};
use erasure::Erasures;
use search::{Gap, StoredRow, TimeRange};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// The segments of which a sample takes one row group each.
const SAMPLED_SEGMENTS: usize = 8;

/// A period of which the archive lacks records.
#[derive(Clone, Debug)]
pub struct ArchiveGap {
    pub times: TimeRange,
    pub reason: String,
    /// Whether the records ought to be there, as opposed to those that retention has deleted.
    pub is_loss: bool,
}

/// The share of a sample of the archive that erasures cover.
#[derive(Clone, Copy, Debug)]
pub struct ErasureSample {
    pub covered: u64,
    /// The size of the sample.
    pub rows: u64,
}

const fn unreadable(reason: String) -> Error {
    Error::Segment { reason }
}

impl Archive {
    /// Hides the covered records at once. They leave the files in the background.
    pub fn set_erasures(&self, erasures: Arc<Erasures>) {
        self.catalog.set_erasures(erasures);
    }

    /// Makes searches name this node's records as missing, because some of them may be erased.
    /// This applies until the node has joined the cluster, from which it learns the latest
    /// erasures.
    pub fn suspend_searches(&self, is_suspended: bool) {
        self.are_searches_suspended.store(is_suspended, Ordering::Release);
    }

    pub(crate) fn check_searchable(&self) -> Result<(), String> {
        if self.are_searches_suspended.load(Ordering::Acquire) {
            return Err("the node is still joining the cluster".into());
        }
        Ok(())
    }

    /// Replaces the configured retention with that of the cluster's policy, if it has one.
    pub fn set_policy_days(&self, days: Option<u32>) {
        self.catalog.set_policy_days(days);
    }

    pub fn set_deletion(&self, deletion: Deletion) {
        self.catalog.set_deletion(deletion);
    }

    /// Closes the journals, so that the erasures reach their records too. It blocks.
    pub fn close_journals(&self) -> Result<(), Error> {
        self.load_if_present()?;
        self.catalog.close_journals();
        Ok(())
    }

    /// Returns the number of files, here or in the bucket, that may still hold erased records.
    pub fn unchecked_files(&self) -> usize {
        self.catalog.unchecked()
    }

    /// Returns why those files will not be rewritten without an operator's help, if so.
    pub fn erasure_obstacle(&self) -> Option<String> {
        let disabled = || {
            (!self.is_enabled())
                .then(|| "the archive is disabled but has files; enable it or delete them".into())
        };
        let obstacle = self.catalog.problem(SEALING).or_else(|| self.catalog.first_unreadable());
        obstacle.or_else(disabled).filter(|_| self.unchecked_files() > 0)
    }

    /// A disabled archive has no actors, but may have files from before.
    fn load_if_present(&self) -> Result<(), Error> {
        if self.is_enabled() || self.catalog.dir.0.exists() {
            self.catalog.load().map_err(|reason| Error::Directory { reason })
        } else {
            Ok(())
        }
    }

    /// Returns the covered records in a sample of the archive, and the sample's size. It blocks.
    pub fn sample(&self, erasures: &Arc<Erasures>) -> Result<ErasureSample, Error> {
        self.load_if_present()?;
        let segments =
            self.catalog.select_all(|entry| (entry.info.rows > 0).then(|| entry.info.clone()));
        let step = segments.len().div_ceil(SAMPLED_SEGMENTS).max(1);

        let mut covered = 0;
        let mut rows = 0;
        for info in segments.iter().step_by(step) {
            let Ok(file) = self.catalog.open(&info.id) else { continue };
            if file.num_row_groups() > 0 {
                let filter = RowFilter { erasures: Arc::clone(erasures), arrived: info.created };
                let group = Group::open(&*file, 0).map_err(unreadable)?;
                covered += filter.covered_rows(&group).map_err(unreadable)?.len() as u64;
                rows += group.len() as u64;
            }
        }
        Ok(ErasureSample { covered, rows })
    }

    /// Returns the periods in which a subject may have records that [`Self::for_each_covered`] does
    /// not find. It blocks.
    pub fn gaps(&self) -> Result<Vec<ArchiveGap>, Error> {
        self.load_if_present()?;
        let gaps = self.catalog.gaps().into_iter().map(|(reason, times)| {
            let is_loss = reason != Gap::EXPIRED;
            ArchiveGap { times, reason, is_loss }
        });
        Ok(gaps.collect())
    }

    /// Calls `found` with each record that `erasures` cover, and with `None` after each row group
    /// so that it can stop the scan. It blocks.
    pub fn for_each_covered(
        &self,
        erasures: &Arc<Erasures>,
        mut found: impl FnMut(Option<StoredRow>) -> ControlFlow<()>,
    ) -> Result<(), Error> {
        self.load_if_present()?;

        for info in self.catalog.select_all(|entry| Some(entry.info.clone())) {
            let filter = RowFilter { erasures: Arc::clone(erasures), arrived: info.created };
            let file = match self.catalog.open(&info.id) {
                // Retention has deleted it.
                Err(_) if self.catalog.first(|entry| entry.info.id == info.id).is_none() => {
                    continue;
                }
                file => file.map_err(unreadable)?,
            };

            for index in 0..file.num_row_groups() {
                let group = Group::open(&*file, index).map_err(unreadable)?;
                for row in filter.covered_rows(&group).map_err(unreadable)? {
                    if found(Some(group.row(row).map_err(unreadable)?)).is_break() {
                        return Ok(());
                    }
                }
                if found(None).is_break() {
                    return Ok(());
                }
            }
        }

        // A file that could not be loaded may hold further records, so the result is incomplete.
        self.catalog.first_unreadable().map(unreadable).map_or(Ok(()), Err)
    }
}
