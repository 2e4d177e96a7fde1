//! One investigation in progress.

use crate::case::{Case, Guessers, Sign};
use crate::question::{Lead, Question};
use crate::sighting::{Action, Layer};
use crate::sightings::Sightings;
use crate::steps;
use crate::trail::Trail;
use domain::{Event, FindingId, Incident, Text};
use identity::local_name;
use incidents::investigation::{Investigation, StepKind};
use rules::{EventView, WindowValues};
use std::collections::BTreeSet;
use std::ops::Range;

const MAX_ROUNDS: usize = 3;

/// The leads of one round. A wider intrusion is told by its findings.
const MAX_LEADS: usize = 64;

/// The reasons that an incomplete investigation gives.
const MAX_GAPS: usize = 5;
const MAX_GAP_BYTES: usize = 300;

/// The state of the investigation of one incident.
///
/// The caller starts each round with [`Self::next_round`], searches for its questions, and passes
/// on the events that it finds.
pub struct Inquiry {
    case: Case,
    /// The questions of all rounds so far. An event counts for the first that it answers.
    questions: Vec<Question>,
    rounds: usize,
    sightings: Sightings,
    gaps: BTreeSet<String>,
}

impl Inquiry {
    /// Returns `None` if the incident needs no investigation.
    pub fn new(
        incident: &Incident,
        signs: impl IntoIterator<Item = Sign>,
        guessers: &Guessers,
    ) -> Option<Self> {
        Some(Self {
            case: Case::new(incident, signs, guessers)?,
            questions: Vec::new(),
            rounds: 0,
            sightings: Sightings::default(),
            gaps: BTreeSet::new(),
        })
    }

    /// Continues with the incident as it is now, after other findings have joined it.
    pub fn revise(&mut self, incident: &Incident, signs: impl IntoIterator<Item = Sign>) {
        if let Some(case) = Case::new(incident, signs, &self.case.guessers) {
            self.case = case;
        }
    }

    pub const fn anchor(&self) -> FindingId {
        self.case.anchor
    }

    /// Adds the questions about the leads that are new, and returns their numbers. There are none
    /// once the investigation is finished.
    pub fn next_round(&mut self) -> Range<usize> {
        let start = self.questions.len();
        if self.rounds == MAX_ROUNDS {
            return start..start;
        }

        let mut leads = self.leads();
        leads.retain(|lead| self.questions.iter().all(|asked| !asked.leads.contains(lead)));
        let leads: BTreeSet<Lead> = leads.into_iter().take(MAX_LEADS).collect();
        match Question::about(&leads, &self.case) {
            Ok(questions) => self.questions.extend(questions),
            Err(error) => self.add_gap(&format!("the parties cannot be searched for: {error}")),
        }
        self.rounds += usize::from(!leads.is_empty());
        start..self.questions.len()
    }

    fn leads(&self) -> Vec<Lead> {
        let Case { attackers, victims, accounts, .. } = &self.case;
        let mut leads: Vec<Lead> = attackers.iter().map(|name| Lead::of_attacker(name)).collect();
        leads.extend(accounts.iter().map(|name| Lead::Account(local_name(name))));
        leads.extend(victims.iter().map(|name| Lead::of_host(name)));

        let trail = Trail::follow(&self.case, &self.sightings.in_order());
        leads.extend(steps::new_leads(&trail.footprints, &self.case));
        leads
    }

    pub fn question(&self, number: usize) -> &Question {
        &self.questions[number]
    }

    /// Takes an event that a search for the questions with these `numbers` has found. Returns
    /// whether it was of use.
    pub fn observe(&mut self, numbers: &Range<usize>, event: &Event, record: &[u8]) -> bool {
        let windows = WindowValues::default();
        let view = EventView::new(event, &windows, record);
        // This rejects most events, and costs less than the filters.
        let Some(action) = Action::read(&view, &self.case) else { return false };

        let leads = Lead::all_of(event);
        let answered = self.questions.iter().position(|own| own.is_answered_by(&view, &leads));
        if !answered.is_some_and(|number| numbers.contains(&number)) {
            return false;
        }

        let is_of_attacker = self.case.attackers.contains(&action.source);
        self.sightings.add(action, &view, is_of_attacker);
        true
    }

    /// Keeps no further events but those of its attackers, to save memory.
    pub(crate) const fn restrict_to_attackers(&mut self) {
        self.sightings.is_restricted = true;
    }

    /// Returns the number of distinct events that it holds, each in up to 3 KB.
    pub fn size(&self) -> usize {
        self.sightings.len()
    }

    /// Notes why some events could not be searched.
    pub fn add_gap(&mut self, reason: &str) {
        self.gaps.insert(reason[..reason.floor_char_boundary(MAX_GAP_BYTES)].to_owned());
    }

    /// Returns the sources and the accounts of all logons around the incident, whoever made them.
    /// Another incident with such a party may explain this one.
    pub fn acquaintances(&self) -> BTreeSet<Text> {
        let period = self.case.period();
        let mut names = BTreeSet::new();
        for (action, seen) in self.sightings.in_order() {
            let is_access = action.kind == StepKind::Logon || action.layer == Layer::Service;
            if is_access && period.contains(seen.first) {
                names.extend([action.source.clone(), local_name(&action.account)]);
            }
        }
        names
    }

    /// Returns the result of the rounds so far.
    pub fn result(&self) -> Investigation {
        let Trail { footprints, visits } = Trail::follow(&self.case, &self.sightings.in_order());
        let (steps, omitted) = steps::distinct(&footprints);

        let mut gaps: Vec<String> = self.gaps.iter().take(MAX_GAPS).cloned().collect();
        if self.sightings.is_truncated {
            gaps.push("the parties have too many events to read them all".into());
        }

        let mut result = Investigation {
            anchor: self.case.anchor,
            basis: self.case.basis,
            severity: self.case.severity,
            steps,
            omitted,
            visits,
            parties: steps::new_parties(&footprints, &self.case),
            gaps,
            files: Vec::new(),
        };
        result.limit_visits();
        result
    }
}
