//! Applies erasures to commits and to the stored records.
//!
//! An erasure *covers* the records that it applies to. A legal hold takes precedence.

use crate::tables::{entities, examples, filings, findings, labels, matches};
use crate::{Commit, EntityState, EntityStateId, Result, StoreView, commit};
use domain::timeline::{Match, MatchKey};
use domain::{Example, Filing, Finding, FindingId, Label};
use erasure::{Erasures, UNDATED};
use redb::{ReadableTable as _, WriteTransaction};
use std::borrow::Cow;
use std::collections::BTreeSet;

/// Returns whether an entry of entity state is about an erased subject, or belongs to one. Such
/// state has no event time, and `UNDATED` makes every erasure cover it.
fn covers_state(erasures: &Erasures, state: &EntityState) -> bool {
    [state.key, state.owner].into_iter().any(|key| erasures.covers_profile(key, UNDATED))
}

/// Returns what may be stored of a commit.
pub(crate) fn filter<'a>(erasures: &Erasures, commit: &'a Commit) -> Cow<'a, Commit> {
    // `UNDATED` is the earliest time, so this skips the clone only if there are no erasures at all.
    if !erasures.reaches(UNDATED) {
        return Cow::Borrowed(commit);
    }

    let mut commit = commit.clone();
    let mut erased = BTreeSet::new();
    commit.findings.retain_mut(|finding| {
        let is_kept = erasures.filter_finding(finding);
        if !is_kept {
            erased.insert(finding.id);
        }
        is_kept
    });

    commit.counts.retain(|count| !erased.contains(&count.finding));
    commit.examples.retain(|(id, _, example)| {
        // Only a legal hold preserves an example of an erased finding.
        if erased.contains(id) {
            erasures.holds_example(example)
        } else {
            !erasures.covers_example(example)
        }
    });
    commit.matches.retain(|matched| {
        let has_erased_finding = matched.finding.is_some_and(|id| erased.contains(&id));
        !has_erased_finding && !erasures.covers(matched.texts(), matched.time)
    });
    for filing in commit.filings.values_mut() {
        erasures.filter_filing(filing);
    }
    commit.entities.retain(|state| !covers_state(erasures, state));
    Cow::Owned(commit)
}

/// A stored record that is about a subject or mentions it.
pub enum PersonalRecord {
    Finding(Finding),
    /// An event of a finding, and its index.
    Example(FindingId, u32, Box<Example>),
    /// An event in the timeline of a finding.
    Match(Box<Match>),
    /// A label, reduced to its events that concern the subject.
    Label(Label),
    Filing(FindingId, Filing),
    Profile(EntityState),
}

impl StoreView {
    /// Calls `found` with each record that `erasures` would delete or change.
    pub fn for_each_covered(
        &self,
        erasures: &Erasures,
        mut found: impl FnMut(PersonalRecord),
    ) -> Result<()> {
        self.for_each_finding(|finding| {
            let mut kept = finding.clone();
            // The filter removes erased names, or returns `false` if the whole finding must go.
            if !erasures.filter_finding(&mut kept) || kept != finding {
                found(PersonalRecord::Finding(finding));
            }
        })?;

        for entry in self.txn.open_table(examples::TABLE)?.iter()? {
            let (key, stored) = entry?;
            let (id, index) = key.value();
            let id = FindingId(id);
            for (index, example) in examples::decode_record(id, index, stored.value())? {
                if erasures.covers_example(&example) {
                    found(PersonalRecord::Example(id, index, example.into()));
                }
            }
        }

        for matched in self.all_matches()? {
            let matched = matched?;
            if erasures.covers(matched.texts(), matched.time) {
                found(PersonalRecord::Match(matched.into()));
            }
        }

        for mut label in self.labels()? {
            label.examples.retain(|example| erasures.covers_example(example));
            if !label.examples.is_empty() {
                found(PersonalRecord::Label(label));
            }
        }

        for (id, filing) in self.filings()? {
            let mut kept = filing.clone();
            erasures.filter_filing(&mut kept);
            if kept != filing {
                found(PersonalRecord::Filing(id, filing));
            }
        }

        for entry in self.txn.open_table(entities::TABLE)?.iter()? {
            let (key, stored) = entry?;
            let state = entities::decode(key.value(), stored.value())?;
            if covers_state(erasures, &state) {
                found(PersonalRecord::Profile(state));
            }
        }
        Ok(())
    }
}

/// The keys of the covered records. They are found in a snapshot, so that writers need not wait.
#[derive(Default)]
pub(crate) struct Covered {
    findings: Vec<FindingId>,
    examples: Vec<(FindingId, u32)>,
    matches: Vec<MatchKey>,
    labels: Vec<FindingId>,
    filings: Vec<FindingId>,
    entities: Vec<EntityStateId>,
}

impl Covered {
    pub fn find(view: &StoreView, erasures: &Erasures) -> Result<Self> {
        let mut covered = Self::default();
        view.for_each_covered(erasures, |record| match record {
            PersonalRecord::Finding(finding) => covered.findings.push(finding.id),
            PersonalRecord::Example(id, index, _) => covered.examples.push((id, index)),
            PersonalRecord::Match(matched) => covered.matches.push(matched.key()),
            PersonalRecord::Label(label) => covered.labels.push(label.finding),
            PersonalRecord::Filing(id, _) => covered.filings.push(id),
            PersonalRecord::Profile(state) => covered.entities.push(state.id()),
        })?;
        Ok(covered)
    }

    /// Deletes or filters the records as they are now, and returns their number.
    pub fn remove(&self, txn: &WriteTransaction, erasures: &Erasures) -> Result<usize> {
        for id in &self.findings {
            erase_finding(txn, erasures, *id)?;
        }
        for (id, index) in &self.examples {
            examples::remove_one(txn, *id, *index)?;
        }
        for id in &self.labels {
            erase_label(txn, erasures, *id)?;
        }
        for id in &self.filings {
            erase_filing(txn, erasures, *id)?;
        }
        matches::remove_keys(txn, &self.matches)?;
        entities::write(txn, &[], &self.entities)?;

        let by_finding = self.findings.len() + self.labels.len() + self.filings.len();
        Ok(by_finding + self.examples.len() + self.matches.len() + self.entities.len())
    }
}

/// Filters a stored finding, or deletes it except for its examples under a legal hold.
fn erase_finding(txn: &WriteTransaction, erasures: &Erasures, id: FindingId) -> Result<()> {
    let mut finding = match txn.open_table(findings::TABLE)?.get(id.0)? {
        Some(stored) => findings::decode(id.0, stored.value())?,
        None => return Ok(()),
    };
    if erasures.filter_finding(&mut finding) {
        return findings::write(txn, &[finding]);
    }

    let held: Vec<_> = examples::indexed(&txn.open_table(examples::TABLE)?, finding.id)?
        .into_iter()
        .filter(|(_, example)| erasures.holds_example(example))
        .map(|(index, example)| (finding.id, index, example))
        .collect();
    commit::remove_findings(txn, &[finding.id])?;
    examples::write(txn, &held)
}

fn erase_label(txn: &WriteTransaction, erasures: &Erasures, id: FindingId) -> Result<()> {
    let mut label = match txn.open_table(labels::TABLE)?.get(id.0)? {
        Some(stored) => labels::decode(id.0, stored.value())?,
        None => return Ok(()),
    };

    erasures.filter_label(&mut label);
    labels::write(txn, &label)
}

fn erase_filing(txn: &WriteTransaction, erasures: &Erasures, id: FindingId) -> Result<()> {
    // Remove it first, because a write merges with the stored filing.
    let mut filing = match txn.open_table(filings::TABLE)?.remove(id.0)? {
        Some(stored) => filings::decode(id.0, stored.value())?,
        None => return Ok(()),
    };

    erasures.filter_filing(&mut filing);
    filings::write(txn, &[(id, filing)].into())
}
