//! Puts the questions of one investigation to the archive.

use crate::{Error, Investigator};
use domain::Text;
use incidents::IncidentRecord;
use incidents::investigation::Investigation;
use investigator::{Guessers, Inquiry, Question, Sign};
use platform::task::spawn_blocking;
use search::{Gap, Restorer, StoredRow};
use std::collections::BTreeSet;
use std::ops::{ControlFlow, Range};

/// The events that one question may return.
const MAX_EVENTS: usize = 200_000;

/// The state of one search.
struct Reading {
    inquiry: Inquiry,
    /// The number of its question.
    question: Range<usize>,
    events: usize,
}

impl Reading {
    fn feed(&mut self, rows: Vec<StoredRow>) -> ControlFlow<()> {
        let mut restorer = Restorer::default();
        for row in &rows {
            self.inquiry.observe(&self.question, &restorer.restore_row(row), row.raw.as_bytes());
        }
        self.events += rows.len();
        if self.events < MAX_EVENTS { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    }
}

/// Runs a step that reads all sightings, of which there may be many.
async fn compute<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
    spawn_blocking(work).await.map_err(|error| Error::Search(error.to_string()))
}

impl Investigator {
    /// Investigates an incident. Also returns its [acquaintances](Inquiry::acquaintances).
    pub(crate) async fn search(
        &self,
        incident: &IncidentRecord,
        guessers: &Guessers,
    ) -> Result<Option<(Investigation, BTreeSet<Text>)>, Error> {
        let records = incident.summary.findings.iter().filter_map(|id| self.findings.get(*id));
        let signs = records.map(|record| Sign::from(&record.to_finding()));
        let Some(mut inquiry) = Inquiry::new(&incident.summary, signs, guessers) else {
            return Ok(None);
        };

        loop {
            let numbers;
            (numbers, inquiry) = compute(move || (inquiry.next_round(), inquiry)).await?;
            if numbers.is_empty() {
                break;
            }
            for number in numbers {
                inquiry = self.ask(inquiry, number).await?;
            }
        }

        let (mut result, names) =
            compute(move || (inquiry.result(), inquiry.acquaintances())).await?;
        // Records stay in the archive, where reading them takes a permission.
        for step in &mut result.steps {
            step.first.record = String::new();
        }
        Ok(Some((result, names)))
    }

    async fn ask(&self, inquiry: Inquiry, number: usize) -> Result<Inquiry, Error> {
        let Question { query, range, .. } = inquiry.question(number).clone();
        let reading = Reading { inquiry, question: number..number + 1, events: 0 };
        let found = self.archive.read_matches(&query, range, reading, Reading::feed).await;
        let (Reading { mut inquiry, .. }, gaps) = found.map_err(Error::Search)?;

        for Gap { node, reason, .. } in gaps {
            inquiry.add_gap(&format!("{node}: {reason}"));
        }
        Ok(inquiry)
    }
}
