//! Runs events through the stages of `detect` that rules depend on: windows, matching and
//! correlation.

use detection::engine::match_rules;
use domain::{EventBatch, RuleHit};
use features::SiteFeaturizer;
use rules::{Correlator, EventView, RuleSet};

/// The state of the windows and correlations of one site.
pub struct Replay {
    featurizer: SiteFeaturizer,
    correlator: Correlator,
}

impl Replay {
    pub fn new(rules: &RuleSet) -> Self {
        Self { featurizer: SiteFeaturizer::default(), correlator: Correlator::new(rules) }
    }

    /// Calls `on_event` with each event and its hits, including correlations that fired on it.
    pub fn feed(
        &mut self,
        rules: &RuleSet,
        mut batch: EventBatch,
        on_event: &mut dyn FnMut(&EventView<'_>, Vec<RuleHit>),
    ) {
        let tables = rules.context.current();
        // Enriching renames the logged fields that imitate those of a context table. It is skipped
        // without tables, so that the records of a rule's test can supply such fields.
        if !tables.is_empty() {
            // No networks are declared as internal here.
            tables.follow_proxies(&mut batch.events, &[]);
            tables.enrich(&mut batch.events);
        }

        // Rules need no model bundle.
        let features = self.featurizer.extract(batch, None);
        let batch = &features.batch;
        let matched = match_rules(rules, &features);

        for ((event, window), matched) in batch.events.iter().zip(&features.windows).zip(matched) {
            let mut hits = matched.hits;
            hits.extend(matched.correlation.iter().flat_map(|input| self.correlator.feed(input)));
            on_event(&EventView::new(event, window, batch.raw(event)), hits);
        }
    }
}
