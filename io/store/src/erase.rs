//! Applies erasures to commits and to the stored records.

use crate::tables::{entities, examples, filings, findings, labels, matches};
use crate::{Commit, EntityState, Result, StoreView, commit};
use domain::timeline::{Match, MatchKey};
use domain::{Example, Filing, Finding, FindingId, Label};
use erasure::{Erasures, UNDATED};
use redb::{ReadableTable as _, WriteTransaction};
use std::borrow::Cow;
use std::collections::BTreeSet;

fn covers_state(erasures: &Erasures, state: &EntityState) -> bool {
    [state.key, state.owner].into_iter().any(|key| erasures.covers_profile(key, UNDATED))
}

/// Returns what may be stored of a commit.
pub(crate) fn filter<'a>(erasures: &Erasures, commit: &'a Commit) -> Cow<'a, Commit> {
    if !erasures.reaches(UNDATED) {
        return Cow::Borrowed(commit);
    }
    let (mut commit, mut erased) = (commit.clone(), BTreeSet::new());
    commit.findings.retain_mut(|it| {
        erasures.filter_finding(it) || {
            erased.insert(it.id);
            false
        }
    });
    commit.counts.retain(|count| !erased.contains(&count.finding));
    commit.examples.retain(|(id, _, it)| match erased.contains(id) {
        true => erasures.holds_example(it),
        false => !erasures.covers_example(it),
    });
    commit.matches.retain(|matched| {
        let has_erased_finding = matched.finding.is_some_and(|id| erased.contains(&id));
        !has_erased_finding && !erasures.covers(matched.texts(), matched.time)
    });
    commit.filings.values_mut().for_each(|filing| erasures.filter_filing(filing));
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
    /// A label, with only those of its events.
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
            if !erasures.filter_finding(&mut kept) || kept != finding {
                found(PersonalRecord::Finding(finding));
            }
        })?;
        for entry in self.txn.open_table(examples::TABLE)?.iter()? {
            let (key, stored) = entry?;
            let (id, index) = (FindingId(key.value().0), key.value().1);
            let example = examples::decode(id, index, stored.value())?;
            if erasures.covers_example(&example) {
                found(PersonalRecord::Example(id, index, example.into()));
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
    entities: Vec<(u32, u8, u64)>,
}

impl Covered {
    pub fn find(view: &StoreView, erasures: &Erasures) -> Result<Self> {
        let mut all = Self::default();
        view.for_each_covered(erasures, |record| match record {
            PersonalRecord::Finding(it) => all.findings.push(it.id),
            PersonalRecord::Example(id, index, _) => all.examples.push((id, index)),
            PersonalRecord::Match(matched) => all.matches.push(matched.key()),
            PersonalRecord::Label(it) => all.labels.push(it.finding),
            PersonalRecord::Filing(id, _) => all.filings.push(id),
            PersonalRecord::Profile(it) => all.entities.push((it.workload, it.kind, it.key)),
        })?;
        Ok(all)
    }

    /// Deletes or filters the records as they are now, and returns their number.
    pub fn remove(&self, txn: &WriteTransaction, erasures: &Erasures) -> Result<usize> {
        for FindingId(id) in &self.findings {
            let stored = txn
                .open_table(findings::TABLE)?
                .get(id)?
                .map(|it| findings::decode(*id, it.value()));
            let Some(mut finding) = stored.transpose()? else { continue };
            match erasures.filter_finding(&mut finding) {
                true => findings::write(txn, &[finding])?,
                false => {
                    let all = examples::indexed(&txn.open_table(examples::TABLE)?, finding.id)?;
                    let held = all.into_iter().filter(|(_, it)| erasures.holds_example(it));
                    let held: Vec<_> = held.map(|(index, it)| (finding.id, index, it)).collect();
                    commit::remove_findings(txn, &[finding.id])?;
                    examples::write(txn, &held)?;
                }
            }
        }
        for (FindingId(id), index) in &self.examples {
            txn.open_table(examples::TABLE)?.remove((*id, *index))?;
        }
        for FindingId(id) in &self.labels {
            let stored =
                txn.open_table(labels::TABLE)?.get(id)?.map(|it| labels::decode(*id, it.value()));
            let Some(mut label) = stored.transpose()? else { continue };
            erasures.filter_label(&mut label);
            labels::write(txn, &label)?;
        }
        for FindingId(id) in &self.filings {
            let stored = txn
                .open_table(filings::TABLE)?
                .remove(id)?
                .map(|it| filings::decode(*id, it.value()));
            let Some(mut filing) = stored.transpose()? else { continue };
            erasures.filter_filing(&mut filing);
            filings::write(txn, &[(FindingId(*id), filing)].into())?;
        }
        matches::remove_keys(txn, &self.matches)?;
        entities::write(txn, &[], &self.entities)?;
        let by_finding = self.findings.len() + self.labels.len() + self.filings.len();
        Ok(by_finding + self.examples.len() + self.matches.len() + self.entities.len())
    }
}
