//! Post-processes verdicts in batch order, independently of the shard count: applies correlations
//! and exceptions, connects events by cause, aggregates findings, and selects examples.
//!
//! Consecutive batches may be *joined* into one message. A `row` or `verdict.event` indexes that
//! message, a *batch index* the original batch, and a `position` the rows of one shard.
//!
//! Each shard sends its *part* of a batch, and the batch is *finalized* once all parts and all
//! earlier batches are in.

mod alerts;
mod causes;
mod divisions;
mod generic;
mod timeline;

pub use alerts::ModelAlert;
pub use causes::PlacedStart;
pub use divisions::DivisionNetworks;
pub use timeline::WantedMatches;

use crate::aggregation::{AggregateOutcome, AggregationLosses, FindingAggregator, classify};
use crate::ensemble::{REPEAT_LIMIT, finalize_verdict, min_rule_severity, thresholds};
use crate::exceptions::{Exceptions, SuppressedVerdict};
use crate::explain::{example, truncate};
use crate::filer::Filer;
use crate::summary::summarize;
use crate::tally::{NewDeviceDigest, Tally};
use activities::{Activities, Placement, Routines};
use domain::entropy::mix64;
use domain::evidence::{ExampleCoverage, Selection};
use domain::exception::{ExceptionId, SuppressionCounts};
use domain::timeline::Match;
use domain::{
    BatchSpan, CounterKind, EntityId, Event, EventBatch, EventClass, Example, Finding,
    FindingClass, FindingId, Severity, SiteId, SourceId, SourceNames, Timestamp, Verdict,
    VerdictSource,
};
use features::FeatureBatch;
use features::first_seen::facts::VisitFacts;
use models::calibration::Budget;
use rules::{
    CorrelationInput, Correlator, PassedMatch, Provenance, ReleasedBatch, Resequencer, RuleSet,
};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use timeline::Membership;

/// Maximum number of suspect entities, whose events are excluded from training because a rule
/// matched them. On overflow, the smallest ID is dropped.
const MAX_SUSPECTS: usize = 65_536;

/// A shard's verdict with a reference to its features.
#[derive(Clone, Debug)]
pub struct ShardVerdict {
    pub features: Arc<FeatureBatch>,
    /// The row's index in `features`.
    pub position: u32,
    pub verdict: Verdict,
    /// The row's input to the correlation rules.
    pub correlation: Option<CorrelationInput>,
}

/// The final results of one batch.
#[derive(Debug)]
pub struct FinalizedBatch {
    pub sequence: u64,
    /// The batch's position in its source.
    pub span: BatchSpan,
    /// The message that holds the batch's events at `span.rows`, unless the batch is empty.
    pub events: Option<Arc<EventBatch>>,
    /// The latest event time in the batch.
    pub latest: Option<Timestamp>,
    /// Batch indices of the flagged events.
    pub flagged: Vec<u32>,
    /// Batch indices of the events that need no alert from the window models: those of a flood or
    /// its onset, and the retries of an old password.
    explained: Vec<u32>,
    /// `(finding, batch index)` for each event that was added to a finding.
    pub aggregated: Vec<(FindingId, u32)>,
    /// The finding of each alert on an earlier event for which this batch has no row.
    pub late_hits: Vec<FindingId>,
    /// The matches that a division passes to its parent site, with their batch indices.
    pub passed: Vec<(u32, PassedMatch)>,
    /// Hash of all verdicts, in event order.
    pub verdicts: u64,
    /// The findings that this batch opened.
    pub new: Vec<FindingId>,
    /// Examples to store with their findings.
    pub examples: Vec<(FindingId, Example)>,
    /// The events to store as the timelines of their findings.
    pub stored_matches: Vec<Match>,
    /// The matches that [`WantedMatches::observed`] selects.
    pub observed_matches: Vec<Match>,
    /// The rows that are eligible for training, in event order, as `(features, index)`.
    pub training_rows: Vec<(Arc<FeatureBatch>, u32)>,
    /// The process starts that the model of process trees is to score, in event order.
    pub starts: Vec<PlacedStart>,
    /// Counts per event-time hour, for forecasting.
    pub hours: BTreeMap<(i64, CounterKind), u64>,
    /// Suppression counts per exception.
    pub hidden: BTreeMap<ExceptionId, SuppressionCounts>,
}

impl FinalizedBatch {
    /// Returns a batch without events, for the alerts that remain when the input has ended.
    pub fn empty(sequence: u64) -> Self {
        let span = BatchSpan { source: SourceId::default(), segment: 0, end_offset: 0, rows: 0..0 };
        Self::new(sequence, span, None)
    }

    fn new(sequence: u64, span: BatchSpan, events: Option<Arc<EventBatch>>) -> Self {
        Self {
            sequence,
            span,
            events,
            latest: None,
            flagged: Vec::new(),
            explained: Vec::new(),
            aggregated: Vec::new(),
            late_hits: Vec::new(),
            passed: Vec::new(),
            verdicts: 0,
            new: Vec::new(),
            examples: Vec::new(),
            stored_matches: Vec::new(),
            observed_matches: Vec::new(),
            training_rows: Vec::new(),
            starts: Vec::new(),
            hours: BTreeMap::new(),
            hidden: BTreeMap::new(),
        }
    }

    fn count(&mut self, hour: i64, counted: CounterKind) {
        *self.hours.entry((hour, counted)).or_default() += 1;
    }

    /// Folds a verdict into the hash of all verdicts.
    fn hash_verdict(&mut self, verdict: &Verdict) {
        // The flag lies above the score's 32 bits.
        let decision = u64::from(verdict.score.to_bits()) ^ u64::from(verdict.flagged) << 40;
        self.verdicts = mix64(self.verdicts ^ verdict.inputs ^ decision);
    }

    /// Returns the finding that received an event, if any, and counts it if it is new.
    fn record_outcome(
        &mut self,
        outcome: AggregateOutcome,
        hour: i64,
        class: FindingClass,
    ) -> Option<FindingId> {
        match outcome {
            AggregateOutcome::Rejected => None,
            AggregateOutcome::New(id) => {
                self.count(hour, CounterKind::Findings(class));
                self.new.push(id);
                Some(id)
            }
            AggregateOutcome::Updated(id) => Some(id),
        }
    }
}

/// Counts of the data that a [`VerdictProcessor`] has discarded since it started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ProcessorLosses {
    /// Events without a finding of their own.
    pub aggregation: AggregationLosses,
    /// Events with new evidence for a finding that already had the maximum number of examples.
    pub examples: u64,
    pub correlation_groups: u64,
    /// Entries dropped from full correlation groups.
    pub correlation_entries: u64,
    /// Correlation windows cleared for much older events.
    pub correlation_resets: u64,
    /// Batches abandoned because a shard never responded.
    pub batches: u64,
    /// Activities with a match, and steps of confirmed ones, for which there was no room.
    pub activities: u64,
}

/// The state machine behind the findings actor.
pub struct VerdictProcessor {
    resequencer: Resequencer<ShardVerdict>,
    rules: Arc<RuleSet>,
    correlator: Correlator,
    /// The sites that pass matches to a parent.
    divisions: BTreeMap<SiteId, DivisionNetworks>,
    /// The version and attribution of the rules, which are added to the hits in examples.
    provenance: Provenance,
    budget: Budget,
    /// The calibrated thresholds, by bundle ID and class.
    thresholds: BTreeMap<(u64, EventClass), f32>,
    pub aggregator: FindingAggregator,
    pub tally: Tally,
    pub exceptions: Arc<Exceptions>,
    /// Whether to fill [`FinalizedBatch::training_rows`].
    pub selects_training_rows: bool,
    /// Whether the models of single events may report records without typed fields.
    pub reports_generic_anomalies: bool,
    pub wanted_matches: WantedMatches,
    /// The evidence in each open finding's examples, against which new evidence is recognized.
    examples: BTreeMap<FindingId, ExampleCoverage>,
    /// See [`ProcessorLosses::examples`].
    lost_examples: u64,
    suspects: BTreeSet<(EntityId, SiteId)>,
    pub filer: Filer,
    pub activities: Activities,
    routines: Routines,
    visits: VisitFacts,
    sources: SourceNames,
    /// The spans of the batches that are not finalized yet, by sequence number.
    batches: BTreeMap<u64, BatchSpan>,
    /// Complete batches, in order, waiting to be finalized.
    released: VecDeque<ReleasedBatch<ShardVerdict>>,
}

impl VerdictProcessor {
    /// Creates a processor that expects batch numbers from `first`.
    pub fn new(rules: &Arc<RuleSet>, budget: Budget, first: u64, sources: SourceNames) -> Self {
        Self {
            resequencer: Resequencer::new(first),
            rules: Arc::clone(rules),
            correlator: Correlator::new(rules),
            divisions: BTreeMap::new(),
            provenance: rules.provenance(),
            budget,
            thresholds: BTreeMap::new(),
            aggregator: FindingAggregator::default(),
            tally: Tally::default(),
            exceptions: Arc::default(),
            selects_training_rows: true,
            reports_generic_anomalies: false,
            wanted_matches: WantedMatches::default(),
            examples: BTreeMap::new(),
            lost_examples: 0,
            suspects: BTreeSet::new(),
            filer: Filer::default(),
            activities: Activities::default(),
            routines: Routines::default(),
            visits: VisitFacts::default(),
            sources,
            batches: BTreeMap::new(),
            released: VecDeque::new(),
        }
    }

    /// Switches all unfinalized batches to new rules.
    pub fn set_rules(&mut self, rules: &Arc<RuleSet>) {
        self.rules = Arc::clone(rules);
        self.correlator.switch_to(rules);
        self.provenance = rules.provenance();
    }

    pub fn losses(&self) -> ProcessorLosses {
        let counts = self.correlator.counts();
        ProcessorLosses {
            aggregation: self.aggregator.losses(),
            examples: self.lost_examples,
            correlation_groups: counts.evicted_groups,
            correlation_entries: counts.dropped_entries,
            correlation_resets: counts.resets,
            batches: self.resequencer.abandoned(),
            activities: self.activities.losses(),
        }
    }

    /// Restores findings whose examples are already stored.
    pub fn restore(&mut self, findings: Vec<Finding>) {
        for finding in &findings {
            let rules = finding.rules.counts.keys().cloned();
            self.examples.insert(finding.id, ExampleCoverage::resumed(rules, finding.severity));
            self.filer.restore(finding);
        }
        self.aggregator.restore(findings);
    }

    /// Accepts one of the `parts` parts of a batch, or of several joined batches. Its rows must be
    /// ascending. Afterwards, call [`Self::finalize_next`] until it returns `None`.
    pub fn push(&mut self, batch: &EventBatch, parts: usize, scored: Vec<ShardVerdict>) {
        let mut items = scored.into_iter();
        let mut released = Vec::new();
        for (sequence, span) in (batch.sequence..).zip(batch.spans()) {
            let count = items.as_slice().partition_point(|item| item.verdict.event < span.rows.end);
            let mut own = items.by_ref().take(count).map(|item| (item.verdict.event, item));
            match self.resequencer.push(sequence, parts, &mut own, &mut released) {
                Ok(()) => {
                    self.batches.insert(sequence, span);
                }
                // Discard a part that arrives after its batch was abandoned.
                Err(_) => own.for_each(drop),
            }
        }
        self.released.extend(released);
    }

    /// Finalizes only the next complete batch, so that state recorded between two calls contains
    /// nothing from a later batch.
    pub fn finalize_next(&mut self) -> Option<FinalizedBatch> {
        loop {
            let batch = self.released.pop_front()?;
            let Some(span) = self.batches.remove(&batch.sequence) else { continue };
            return Some(self.finalize(batch, span));
        }
    }

    fn finalize(
        &mut self,
        mut batch: ReleasedBatch<ShardVerdict>,
        span: BatchSpan,
    ) -> FinalizedBatch {
        let events = batch.items.first().map(|(_, scored)| Arc::clone(&scored.features.batch));
        let mut finalized = FinalizedBatch::new(batch.sequence, span, events);

        // Other threads wrote these events and windows. A short loop reads them first, because the
        // CPU overlaps its cache misses.
        for (row, ShardVerdict { features, position, .. }) in &batch.items {
            let event = &features.batch.events[*row as usize];
            let window = &features.windows[*position as usize];
            finalized.latest = finalized.latest.max(Some(event.time));
            if window.is_flood_surge() || window.is_old_password(event) {
                finalized.explained.push(row - finalized.span.rows.start);
            }
        }

        for (row, scored) in &mut batch.items {
            self.clear_generic_anomaly(*row, scored);
            self.correlate(*row, scored, &mut finalized);
            let placement = self.place(*row, scored);
            self.finalize_row(*row, scored, placement, &mut finalized);
        }
        self.publish_news(&mut finalized);
        finalized
    }

    /// Adds the hits of the correlations that a row completes to its verdict.
    #[inline]
    fn correlate(&mut self, row: u32, scored: &mut ShardVerdict, finalized: &mut FinalizedBatch) {
        let Some(input) = &scored.correlation else { return };
        let features = &scored.features;
        let event = &features.batch.events[row as usize];

        self.correlator.set_site(features.batch.site);
        let hits = match self.divisions.get(&features.batch.site) {
            None => self.correlator.feed(input),
            Some(networks) => {
                let anchor = divisions::anchor(event, networks);
                let (hits, passed) = self.correlator.feed_in_division(input, event, anchor);
                finalized.passed.extend(passed.map(|own| (row - finalized.span.rows.start, own)));
                hits
            }
        };
        if hits.is_empty() {
            return;
        }

        let threshold = self.threshold(features, event.class());
        let min_severity = min_rule_severity(event, &features.windows[scored.position as usize]);
        scored.verdict.rules.extend(hits);
        finalize_verdict(&mut scored.verdict, threshold, min_severity);
    }

    /// Counts a row, selects it for training if it is benign, and reports it if it is flagged.
    #[inline]
    fn finalize_row(
        &mut self,
        row: u32,
        scored: &ShardVerdict,
        placement: Option<Placement>,
        finalized: &mut FinalizedBatch,
    ) {
        let ShardVerdict { features, position, verdict, .. } = scored;
        let event = &features.batch.events[row as usize];
        let window = &features.windows[*position as usize];
        let site = features.batch.site;
        let row_in_batch = row - finalized.span.rows.start;

        finalized.count(event.time.hour(), CounterKind::Events(event.class()));
        finalized.hash_verdict(verdict);

        // Exceptions affect only reporting. Everything else uses the original verdict.
        let remaining = if verdict.flagged {
            let min_severity = min_rule_severity(event, window);
            self.apply_exceptions(event, verdict, min_severity, features, finalized)
        } else {
            None
        };
        let reported = remaining.as_ref().unwrap_or(verdict);
        let weighed = self.weigh(scored, reported, placement.as_ref());
        let lowered = weighed.as_ref().and_then(|weighed| weighed.lowered.as_ref());
        let reported = lowered.unwrap_or(reported);

        self.tally.add(event, reported);
        self.filer.observe(site, event);
        self.aggregator.taints.observe(site, event);
        if let Some(account) = &event.user {
            self.tally.accounts.observe(account, event.time, window);
        }
        self.update_digest(features, *position, event.entity_id(), verdict);

        let is_suspect = self.update_suspects(event, site, verdict);
        let is_trainable = !is_suspect && verdict.rules.is_empty() && !verdict.flagged;
        if is_trainable && self.selects_training_rows {
            finalized.training_rows.push((Arc::clone(features), *position));
        }

        let adds_facts = self.visits.observe(site, event, window);
        if reported.flagged {
            finalized.flagged.push(row_in_batch);
            let membership = self.aggregate(features, *position, reported, adds_facts, finalized);
            let finding = membership.map(|membership| membership.finding);
            let merged = placement.as_ref().and_then(|placement| placement.merged);
            let trace = self.add_evidence(finding, event, placement, weighed.as_ref());
            if let Some(trace) = &trace
                && self.is_undecided_start(site, event, trace)
            {
                finalized.starts.push(PlacedStart { index: row, trace: trace.clone(), merged });
            }
            self.note_match(features, reported, membership, trace, finalized);
            return;
        }

        if !reported.rules.is_empty() {
            self.note_match(features, reported, None, None, finalized);
        }
        if let Some(placement) = placement {
            if self.is_undecided_start(site, event, placement.trace()) {
                let trace = placement.trace().clone();
                finalized.starts.push(PlacedStart { index: row, trace, merged: placement.merged });
            }
            self.add_plain_step(placement, &features.batch, row);
        }
    }

    /// Makes the event's entity a suspect if a rule above low severity matched, and returns whether
    /// it is one.
    fn update_suspects(&mut self, event: &Event, site: SiteId, verdict: &Verdict) -> bool {
        // For an API call the suspect is the principal, because many call from one address.
        let entity = if event.is_api_call() { event.actor().id() } else { event.entity_id() };
        if verdict.rules.iter().any(|hit| hit.severity > Severity::Low) {
            if self.suspects.len() >= MAX_SUSPECTS {
                self.suspects.pop_first();
            }
            self.suspects.insert((entity, site));
        }
        self.suspects.contains(&(entity, site))
    }

    /// Adds a model-scored event to the digest if its device is absent from the training data.
    fn update_digest(
        &mut self,
        features: &FeatureBatch,
        position: u32,
        entity: EntityId,
        verdict: &Verdict,
    ) {
        let event = &features.batch.events[verdict.event as usize];
        if verdict.source != VerdictSource::Ml || !NewDeviceDigest::is_local_device(event) {
            return;
        }

        let bundle = features.bundle.as_ref().filter(|bundle| bundle.is_unseen_entity(entity));
        let Some(models) = bundle.and_then(|bundle| bundle.classes.get(&event.class())) else {
            return;
        };

        let budget = self.budget.probability(models.events_per_day());
        let over_threshold = verdict.score >= self.threshold(features, event.class());
        if self.tally.digest.count(event, budget, over_threshold, verdict.score)
            && !verdict.flagged
            && features.repeats[position as usize] < REPEAT_LIMIT
            && !self.exceptions.suppresses_models(event, features.batch.raw(event), verdict)
        {
            let description = truncate(&summarize(event)).to_owned();
            self.tally.digest.insert(event, verdict.score, description);
        }
    }

    /// Counts what the exceptions suppress, and returns the remaining verdict if it changed.
    fn apply_exceptions(
        &mut self,
        event: &Event,
        verdict: &Verdict,
        min_severity: Severity,
        features: &FeatureBatch,
        finalized: &mut FinalizedBatch,
    ) -> Option<Verdict> {
        let exceptions = Arc::clone(&self.exceptions);
        let threshold = || self.threshold(features, event.class());
        let SuppressedVerdict { verdict: remaining, suppressed_by } =
            exceptions.apply(event, features.batch.raw(event), verdict, min_severity, threshold)?;

        // A verdict is suppressed either entirely, or partly if the rest still flags it.
        let verdicts = u64::from(!remaining.flagged);
        let partly = u64::from(remaining.flagged);
        let hidden = SuppressionCounts { verdicts, partly, last: event.time };
        for id in suppressed_by {
            finalized.hidden.entry(id).or_default().add(&hidden);
            self.tally.hidden.entry(id).or_default().add(&hidden);
        }
        self.tally.hidden_verdicts += verdicts;
        Some(remaining)
    }

    /// Adds a flagged row to its finding, and keeps it as an example if it brings new evidence.
    /// Returns `None` if there is no room for the finding. `adds_facts` says whether the event
    /// showed a value that is new to the site during a visit from a new network, which also counts
    /// as new evidence.
    fn aggregate(
        &mut self,
        features: &FeatureBatch,
        position: u32,
        verdict: &Verdict,
        adds_facts: bool,
        finalized: &mut FinalizedBatch,
    ) -> Option<Membership> {
        let event = &features.batch.events[verdict.event as usize];
        let hour = event.time.hour();
        let (class, _) = classify(verdict);
        finalized.count(hour, CounterKind::Attacks(class));

        let repeats = features.repeats[position as usize];
        let outcome = self.aggregator.add(finalized.span.source, event, verdict, repeats);
        let id = finalized.record_outcome(outcome, hour, class)?;
        if let Some(finding) = self.aggregator.get(id) {
            self.filer.add(features.batch.site, finding, event, verdict);
        }

        // Use the row in the original batch: stored data must not depend on how batches joined.
        let row = verdict.event - finalized.span.rows.start;
        finalized.aggregated.push((id, row));

        let coverage = self.examples.entry(id).or_default();
        let selection =
            if adds_facts { coverage.select_notable(verdict) } else { coverage.select(verdict) };
        self.lost_examples += u64::from(selection == Selection::LimitReached);
        if selection == Selection::Keep {
            let source = self.sources.get(finalized.span.source);
            let source = source.as_deref().unwrap_or("?");
            let mut example = example(features, position as usize, verdict, source);
            example.verdict.event = row;
            let window = &features.windows[position as usize];
            example.context.extend(self.visits.context(features.batch.site, event, window));
            self.provenance.annotate(&mut example.verdict.rules);
            finalized.examples.push((id, example));
        }

        Some(Membership { finding: id, is_example: selection == Selection::Keep })
    }

    /// Drops the example and filing state of findings that were closed because their hour ended.
    pub fn remove_closed(&mut self, closed: &[Finding]) {
        for finding in closed {
            self.examples.remove(&finding.id);
            self.filer.remove(finding);
        }
    }

    /// Returns the calibrated threshold of a class, or infinity if it has no models.
    fn threshold(&mut self, features: &FeatureBatch, class: EventClass) -> f32 {
        let Some(bundle) = &features.bundle else { return f32::INFINITY };
        let budget = &self.budget;
        *self.thresholds.entry((bundle.id(), class)).or_insert_with(|| {
            let Some(models) = bundle.classes.get(&class) else { return f32::INFINITY };
            thresholds(models, budget).calibrated
        })
    }
}
