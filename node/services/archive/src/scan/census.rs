//! Keeps the *census* for rows that columns have decided. It records which of a query's fields the
//! examined events have, and collects names to suggest in place of an absent one.

use super::cells::Cell;
use super::{Result, Scanner};
use crate::segment::read::Group;
use crate::segment::runs::rows_by_run;
use domain::entity::hash_bytes;
use search::KEYS;
use std::collections::{BTreeMap, BTreeSet};

/// The shapes that are sampled for one absent field.
const MAX_SAMPLED_SHAPES: usize = 4_096;

/// The hashes of the shapes of which one record was parsed for its names, by the absent field.
pub(super) type Samples = BTreeMap<String, BTreeSet<u64>>;

/// Returns whether a row counts as examined. It may have to read the raw record.
type IsExamined<'a> = &'a dyn Fn(usize) -> Result<bool>;

impl Scanner<'_> {
    /// Returns whether it is still open if any event has a field. Keys always count as present.
    pub(super) fn needs_census(&self, field: &str) -> bool {
        !self.found.extension.census.has_seen(field) && KEYS.iter().all(|key| key.field != field)
    }

    /// Looks for a field in the examined ones of `rows`, as if they had all been parsed.
    pub(super) fn observe(
        &mut self,
        group: &Group<'_>,
        rows: &[usize],
        field: &String,
        is_examined: IsExamined<'_>,
    ) -> Result<()> {
        if !self.needs_census(field) {
            return Ok(());
        }
        // Without shapes, every examined row has been parsed.
        let Some(shapes) = group.shapes()? else { return Ok(()) };

        let cells = self.fields.presence(group, rows, field)?;
        for &row in rows {
            match cells.get(row) {
                Cell::Absent => continue,
                _ if !is_examined(row)? => continue,
                Cell::Unknown => self.observe_event(group, row, field)?,
                _ => self.found.extension.census.mark_seen(field),
            }
            if self.found.extension.census.has_seen(field) {
                return Ok(());
            }
        }

        let mut samples = self.samples.remove(field).unwrap_or_default();
        for run in rows_by_run(rows, &shapes.rows) {
            let shape = hash_bytes(shapes.get(run[0]));
            for &row in run {
                if samples.len() >= MAX_SAMPLED_SHAPES || samples.contains(&shape) {
                    break;
                }
                if is_examined(row)? {
                    self.observe_event(group, row, field)?;
                    samples.insert(shape);
                }
            }
        }
        self.samples.insert(field.clone(), samples);
        Ok(())
    }

    fn observe_event(&mut self, group: &Group<'_>, row: usize, field: &String) -> Result<()> {
        self.with_event(group, row, |view, found| found.extension.census.observe(view, [field]))
    }
}
