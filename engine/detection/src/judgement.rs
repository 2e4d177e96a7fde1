//! Post-processes verdicts in batch order, independently of the shard count: applies correlations
//! and exceptions, aggregates findings, selects examples and updates counters.

use crate::calibration::Budget;
use crate::ensemble::{REPEAT_LIMIT, rule_threat, settle, thresholds};
use crate::exceptions::{Exceptions, Left};
use crate::explain::{cut, example};
use crate::features::FeatureBatch;
use crate::folding::{Folded, Folder, FoldingLosses, classify};
use crate::lineage::Lineage;
use crate::rules::{CorrelationInput, Correlator, Provenance, Released, Resequencer, RuleSet};
use crate::summary::summary;
use crate::tally::{Digest, Tally};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use threat::entropy::mix64;
use threat::evidence::{Coverage, Selection};
use threat::exception::{ExceptionId, Hidden};
use threat::{
    Counted, EntityId, Event, EventBatch, EventClass, Example, Severity, SourceNames, Span,
    ThreatId, Timestamp, Verdict, VerdictSource,
};

/// Maximum number of suspect entities, whose events are excluded from training because a rule
/// matched them. On overflow, the smallest ID is dropped.
const SUSPECTS: usize = 65_536;

/// A shard's verdict with a reference to its features.
#[derive(Clone, Debug)]
pub struct Judged {
    /// The features of the shard's part of the batch.
    pub features: Arc<FeatureBatch>,
    /// The row's index in `features`.
    pub place: u32,
    pub verdict: Verdict,
    /// The row's input to the correlation rules.
    pub correlation: Option<CorrelationInput>,
}

/// The final results of one batch.
#[derive(Debug)]
pub struct Settled {
    /// The batch's sequence number.
    pub sequence: u64,
    /// The batch's position in its source.
    pub span: Span,
    /// The latest event time in the batch.
    pub latest: Option<Timestamp>,
    /// Batch indices of the flagged events.
    pub threats: Vec<u32>,
    /// `(finding, batch index)` for each event that was added to a finding.
    pub folded: Vec<(ThreatId, u32)>,
    /// Hash of all verdicts, in event order.
    pub verdicts: u64,
    /// The findings that this batch opened.
    pub new: Vec<ThreatId>,
    /// Examples to store with their findings.
    pub examples: Vec<(ThreatId, Example)>,
    /// The rows that are eligible for training, in event order, as `(features, index)`.
    pub lessons: Vec<(Arc<FeatureBatch>, u32)>,
    /// Counts per event-time hour, for forecasting.
    pub hours: BTreeMap<(i64, Counted), u64>,
    /// Suppression counts per exception.
    pub hidden: BTreeMap<ExceptionId, Hidden>,
}

impl Settled {
    fn count(&mut self, hour: i64, counted: Counted) {
        *self.hours.entry((hour, counted)).or_default() += 1;
    }
}

/// Counts of the data that a [`VerdictProcessor`] has discarded since it started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct JudgementLosses {
    /// Events without a finding of their own.
    pub folding: FoldingLosses,
    /// Events with new evidence for a finding that already had the maximum number of examples.
    pub examples: u64,
    /// Correlation groups that were evicted.
    pub correlation_groups: u64,
    /// Entries dropped from full correlation groups.
    pub correlation_entries: u64,
    /// Correlation windows cleared for much older events.
    pub correlation_resets: u64,
    /// Batches abandoned because a shard never responded.
    pub batches: u64,
}

/// The state machine behind the findings actor.
pub struct Judgement {
    resequencer: Resequencer<Judged>,
    correlator: Correlator,
    provenance: Provenance,
    budget: Budget,
    thresholds: BTreeMap<(u64, EventClass), f32>,
    /// The open findings.
    pub folder: Folder,
    /// The run's counters.
    pub tally: Tally,
    /// The active exceptions.
    pub exceptions: Arc<Exceptions>,
    examples: BTreeMap<ThreatId, Coverage>,
    /// Losses that no component counts itself, and those of replaced correlators.
    losses: JudgementLosses,
    suspects: BTreeSet<EntityId>,
    lineage: Lineage,
    sources: SourceNames,
    batches: BTreeMap<u64, Span>,
    /// Complete batches, in order, waiting to be finalized.
    released: VecDeque<Released<Judged>>,
}

impl Judgement {
    /// Creates a processor that expects batch numbers from `first`. `sources` maps the node's
    /// source IDs to names.
    pub fn new(rules: &RuleSet, budget: Budget, first: u64, sources: SourceNames) -> Self {
        Self {
            resequencer: Resequencer::new(first),
            correlator: Correlator::new(rules),
            provenance: rules.provenance(),
            budget,
            thresholds: BTreeMap::new(),
            folder: Folder::default(),
            tally: Tally::default(),
            exceptions: Arc::default(),
            examples: BTreeMap::new(),
            losses: JudgementLosses::default(),
            suspects: BTreeSet::new(),
            lineage: Lineage::default(),
            sources,
            batches: BTreeMap::new(),
            released: VecDeque::new(),
        }
    }

    /// Switches to new rules for all batches that are not yet finalized. Correlation state is
    /// discarded.
    pub fn use_rules(&mut self, rules: &RuleSet) {
        self.losses = self.losses();
        self.correlator = Correlator::new(rules);
        self.provenance = rules.provenance();
    }

    /// Returns the losses since startup.
    pub fn losses(&self) -> JudgementLosses {
        let (earlier, counts) = (self.losses, self.correlator.counts());
        JudgementLosses {
            folding: self.folder.losses(),
            examples: earlier.examples,
            correlation_groups: earlier.correlation_groups + counts.evicted_groups,
            correlation_entries: earlier.correlation_entries + counts.dropped_entries,
            correlation_resets: earlier.correlation_resets + counts.resets,
            batches: self.resequencer.given_up(),
        }
    }

    /// Restores findings whose examples are already stored.
    pub fn restore(&mut self, threats: Vec<threat::Threat>) {
        for threat in &threats {
            let rules = threat.rules.kept.keys().cloned();
            self.examples.insert(threat.id, Coverage::resumed(rules, threat.severity));
        }
        self.folder.restore(threats);
    }

    /// Accepts one of the `parts` parts of a batch, or of several joined batches. Its rows must be
    /// ascending. Afterwards, call [`Self::finalize_next`] until it returns `None`.
    pub fn push(&mut self, batch: &EventBatch, parts: usize, judged: Vec<Judged>) {
        let mut items = judged.into_iter().map(|j| (j.verdict.event, j)).peekable();
        let mut released = Vec::new();
        for (sequence, span) in (batch.sequence..).zip(batch.spans()) {
            let own = std::iter::from_fn(|| items.next_if(|(row, _)| *row < span.rows.end));
            match self.resequencer.push(sequence, parts, own, &mut released) {
                Ok(()) => drop(self.batches.insert(sequence, span)),
                // Discard a part that arrives after its batch was abandoned.
                Err(_) => while items.next_if(|(row, _)| *row < span.rows.end).is_some() {},
            }
        }
        self.released.extend(released);
    }

    /// Finalizes only the next complete batch, so that state recorded between two calls contains
    /// nothing from a later batch.
    pub fn settle_next(&mut self) -> Option<Settled> {
        loop {
            let batch = self.released.pop_front()?;
            let Some(span) = self.batches.remove(&batch.sequence) else { continue };
            return Some(self.settle(batch, span));
        }
    }

    fn settle(&mut self, batch: Released<Judged>, span: Span) -> Settled {
        let mut settled = Settled {
            sequence: batch.sequence,
            span,
            latest: None,
            threats: Vec::new(),
            folded: Vec::new(),
            verdicts: 0,
            new: Vec::new(),
            examples: Vec::new(),
            lessons: Vec::new(),
            hours: BTreeMap::new(),
            hidden: BTreeMap::new(),
        };
        for (row, judged) in batch.items {
            let event = &judged.features.batch.events[row as usize];
            settled.latest = settled.latest.max(Some(event.time));
            let mut verdict = judged.verdict;
            let least = rule_threat(event, &judged.features.windows[judged.place as usize]);
            if let Some(input) = &judged.correlation {
                let hits = self.correlator.feed(input);
                if !hits.is_empty() {
                    verdict.rules.extend(hits);
                    let threshold = self.threshold(&judged.features, event.class());
                    settle(&mut verdict, threshold, least);
                }
            }
            let left = self.left(event, (&verdict, least), &judged.features, &mut settled);
            // Exceptions affect only reporting. Everything else uses the original verdict.
            let told = left.as_ref().unwrap_or(&verdict);
            self.tally.add(event, told);
            self.lineage.observe(event);
            settled.count(event.time.hour(), Counted::Events(event.class()));
            if let Some(account) = event.user.as_ref() {
                let window = &judged.features.windows[judged.place as usize];
                self.tally.accounts.observe(account, event.time, window);
            }
            settled.verdicts = mix64(
                settled.verdicts
                    ^ verdict.inputs
                    ^ u64::from(verdict.score.to_bits())
                    ^ u64::from(verdict.threat) << 40,
            );
            let entity = event.entity_id();
            self.digest(&judged.features, judged.place, entity, &verdict);
            let spoken_against = verdict.rules.iter().any(|h| h.severity > Severity::Low);
            if spoken_against {
                if self.suspects.len() >= SUSPECTS {
                    self.suspects.pop_first();
                }
                self.suspects.insert(entity);
            }
            let teaches =
                verdict.rules.is_empty() && !verdict.threat && !self.suspects.contains(&entity);
            if teaches {
                settled.lessons.push((Arc::clone(&judged.features), judged.place));
            }
            if told.threat {
                settled.threats.push(row - settled.span.rows.start);
                self.fold(&judged.features, judged.place, told, &mut settled);
            }
        }
        settled
    }

    /// Adds a model-scored event to the digest if its device is absent from the training data.
    fn digest(&mut self, features: &FeatureBatch, place: u32, entity: EntityId, verdict: &Verdict) {
        let event = &features.batch.events[verdict.event as usize];
        if verdict.source != VerdictSource::Ml || !Digest::is_of_device(event) {
            return;
        }
        let bundle = features.bundle.as_ref().filter(|bundle| bundle.is_new(entity));
        let Some(models) = bundle.and_then(|b| b.classes.get(&event.class())) else { return };
        let budget = self.budget.probability(models.events_per_day());
        let spent = verdict.score >= self.threshold(features, event.class());
        if self.tally.digest.count(event, budget, spent, verdict.score)
            && !verdict.threat
            && features.repeats[place as usize] < REPEAT_LIMIT
            && !self.exceptions.hide_models(event, verdict)
        {
            let words = cut(&summary(event, &self.lineage)).to_owned();
            self.tally.digest.keep(event, verdict.score, words);
        }
    }

    /// Applies the exceptions and counts any suppression. Returns the remaining verdict if
    /// something was suppressed.
    fn left(
        &mut self,
        event: &Event,
        verdict: (&Verdict, Severity),
        features: &FeatureBatch,
        settled: &mut Settled,
    ) -> Option<Verdict> {
        let exceptions = Arc::clone(&self.exceptions);
        let threshold = || self.threshold(features, event.class());
        let Left { verdict: left, by } = exceptions.left(event, verdict, threshold)?;
        let (verdicts, partly) = (u64::from(!left.threat), u64::from(left.threat));
        let hidden = Hidden { verdicts, partly, last: event.time };
        for id in by {
            settled.hidden.entry(id).or_default().add(&hidden);
            self.tally.hidden.entry(id).or_default().add(&hidden);
        }
        self.tally.hidden_verdicts += verdicts;
        Some(left)
    }

    fn fold(
        &mut self,
        features: &FeatureBatch,
        place: u32,
        verdict: &Verdict,
        settled: &mut Settled,
    ) {
        let event = &features.batch.events[verdict.event as usize];
        let (hour, class) = (event.time.hour(), classify(verdict).0);
        settled.count(hour, Counted::Attacks(class));
        let repeats = features.repeats[place as usize];
        let id = match self.folder.fold(settled.span.source, event, verdict, repeats) {
            Folded::TurnedAway => return,
            Folded::New(id) => {
                settled.count(hour, Counted::Threats(class));
                settled.new.push(id);
                id
            }
            Folded::Grown(id) => id,
        };
        // Use the row within the original batch, so that stored data does not depend on which
        // batches were joined.
        let row = verdict.event - settled.span.rows.start;
        settled.folded.push((id, row));
        let selection = self.examples.entry(id).or_default().select(verdict);
        self.losses.examples += u64::from(selection == Selection::NoRoom);
        if selection == Selection::Keep {
            let source = self.sources.get(settled.span.source);
            let source = source.as_deref().unwrap_or("?");
            let mut example = example(features, place as usize, verdict, source, &self.lineage);
            example.verdict.event = row;
            self.provenance.sign(&mut example.verdict.rules);
            settled.examples.push((id, example));
        }
    }

    /// Drops the state of closed findings.
    pub fn forget(&mut self, closed: impl Iterator<Item = ThreatId>) {
        for id in closed {
            self.examples.remove(&id);
        }
    }

    fn threshold(&mut self, features: &FeatureBatch, class: EventClass) -> f32 {
        let Some(bundle) = &features.bundle else { return f32::INFINITY };
        let budget = &self.budget;
        *self.thresholds.entry((bundle.id(), class)).or_insert_with(|| {
            bundle.classes.get(&class).map_or(f32::INFINITY, |m| thresholds(m, budget).1)
        })
    }
}
