//! Serves the questions of many investigations in one pass over some logs.

use crate::inquiry::Inquiry;
use crate::question::Lead;
use domain::Event;
use std::collections::BTreeMap;
use std::ops::Range;

/// The sightings of all investigations together, which take up to 600 MB. The second half is
/// reserved for those of known attackers.
const MAX_SIGHTINGS: usize = 200_000;

/// One round of several investigations.
pub struct Inquiries<'a> {
    all: &'a mut [Inquiry],
    /// The numbers of each one's questions.
    numbers: Vec<Range<usize>>,
    /// The positions of those that follow each lead.
    by_lead: BTreeMap<Lead, Vec<usize>>,
    sightings: usize,
}

impl<'a> Inquiries<'a> {
    /// Starts the next round of each. Returns `None` if none has a question left.
    pub fn next_round(all: &'a mut [Inquiry]) -> Option<Self> {
        let numbers: Vec<Range<usize>> = all.iter_mut().map(Inquiry::next_round).collect();
        let mut by_lead = BTreeMap::<Lead, Vec<usize>>::new();
        for (position, (inquiry, numbers)) in all.iter().zip(&numbers).enumerate() {
            for lead in numbers.clone().flat_map(|number| &inquiry.question(number).leads) {
                by_lead.entry(lead.clone()).or_default().push(position);
            }
        }

        let sightings = all.iter().map(Inquiry::size).sum();
        (!by_lead.is_empty()).then_some(Self { all, numbers, by_lead, sightings })
    }

    /// Passes an event to the investigations that ask about it, and calls `on_use` with the
    /// position of each that has a use for it.
    pub fn observe(&mut self, event: &Event, record: &[u8], mut on_use: impl FnMut(usize)) {
        let leads = Lead::all_of(event);
        let askers = leads.iter().filter_map(|lead| self.by_lead.get(lead));
        let mut askers: Vec<usize> = askers.flatten().copied().collect();
        askers.sort_unstable();
        askers.dedup();

        let fair_share = MAX_SIGHTINGS / self.all.len();
        for position in askers {
            let inquiry = &mut self.all[position];
            let before = inquiry.size();
            if self.sightings >= MAX_SIGHTINGS / 2 && before >= fair_share / 2 {
                inquiry.restrict_to_attackers();
            }
            if self.sightings >= MAX_SIGHTINGS && before >= fair_share {
                inquiry.add_gap("the incidents have too many events to read them all");
            } else if inquiry.observe(&self.numbers[position], event, record) {
                self.sightings += inquiry.size() - before;
                on_use(position);
            }
        }
    }

    /// Notes in all investigations why some events could not be searched.
    pub fn add_gap(&mut self, reason: &str) {
        for inquiry in self.all.iter_mut() {
            inquiry.add_gap(reason);
        }
    }
}
