//! What happens with verdicts, in the order of the batches and whatever the number of shards:
//! correlations add their hits, threats are folded, examples kept, everything counted.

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

/// Entities that rules spoke against: their events teach no model. Beyond this the oldest by id go.
const SUSPECTS: usize = 65_536;

/// A verdict on its way, with where its features are.
#[derive(Clone, Debug)]
pub struct Judged {
    /// The features of its shard's part.
    pub features: Arc<FeatureBatch>,
    /// Its row in them.
    pub place: u32,
    /// The verdict.
    pub verdict: Verdict,
    /// What correlations want to know.
    pub correlation: Option<CorrelationInput>,
}

/// A batch that is judged for good.
#[derive(Debug)]
pub struct Settled {
    /// Its number.
    pub sequence: u64,
    /// Where it is from.
    pub span: Span,
    /// The greatest event time in it.
    pub latest: Option<Timestamp>,
    /// The events whose verdicts are threats, by their place in the batch.
    pub threats: Vec<u32>,
    /// The threats that those became part of, with the event's place in the batch.
    pub folded: Vec<(ThreatId, u32)>,
    /// Hash of all verdicts, in event order.
    pub verdicts: u64,
    /// Threats that were not known before.
    pub new: Vec<ThreatId>,
    /// Examples to keep with their threat.
    pub examples: Vec<(ThreatId, Example)>,
    /// The rows that may teach a model, in event order: features and place in them.
    pub lessons: Vec<(Arc<FeatureBatch>, u32)>,
    /// What there was in each hour of event time, for forecasts.
    pub hours: BTreeMap<(i64, Counted), u64>,
    /// What exceptions hid.
    pub hidden: BTreeMap<ExceptionId, Hidden>,
}

impl Settled {
    fn count(&mut self, hour: i64, counted: Counted) {
        *self.hours.entry((hour, counted)).or_default() += 1;
    }
}

/// What a [`Judgement`] has discarded since the start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct JudgementLosses {
    /// Events without a finding of their own.
    pub folding: FoldingLosses,
    /// Events that showed new evidence for a finding that had too many examples.
    pub examples: u64,
    /// Correlation groups that were evicted.
    pub correlation_groups: u64,
    /// Entries dropped from full correlation groups.
    pub correlation_entries: u64,
    /// Correlation windows cleared for much older events.
    pub correlation_resets: u64,
    /// Batches given up because a shard never answered.
    pub batches: u64,
}

/// The machine behind the threats actor.
pub struct Judgement {
    resequencer: Resequencer<Judged>,
    correlator: Correlator,
    provenance: Provenance,
    budget: Budget,
    thresholds: BTreeMap<(u64, EventClass), f32>,
    /// The open threats.
    pub folder: Folder,
    /// The counts of the run.
    pub tally: Tally,
    /// What is not to be reported.
    pub exceptions: Arc<Exceptions>,
    examples: BTreeMap<ThreatId, Coverage>,
    /// The losses that no part counts itself, and those of earlier correlators.
    losses: JudgementLosses,
    suspects: BTreeSet<EntityId>,
    lineage: Lineage,
    sources: SourceNames,
    batches: BTreeMap<u64, Span>,
    /// Complete and in order, to be settled one by one.
    released: VecDeque<Released<Judged>>,
}

impl Judgement {
    /// Judges batches numbered from `first`; `sources` are the names of the node's sources by id.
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

    /// Takes other rules for the batches that are not settled. What correlations counted is gone.
    pub fn use_rules(&mut self, rules: &RuleSet) {
        self.losses = self.losses();
        self.correlator = Correlator::new(rules);
        self.provenance = rules.provenance();
    }

    /// Returns what was discarded since the start.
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

    /// Takes back threats that were found before; their examples were kept then.
    pub fn restore(&mut self, threats: Vec<threat::Threat>) {
        for threat in &threats {
            let rules = threat.rules.kept.keys().cloned();
            self.examples.insert(threat.id, Coverage::resumed(rules, threat.severity));
        }
        self.folder.restore(threats);
    }

    /// Takes one of the `parts` parts of a batch, or of several that are joined; its rows ascend.
    /// Call [`Self::settle_next`] until it has no more.
    pub fn push(&mut self, batch: &EventBatch, parts: usize, judged: Vec<Judged>) {
        let mut items = judged.into_iter().map(|j| (j.verdict.event, j)).peekable();
        let mut released = Vec::new();
        for (sequence, span) in (batch.sequence..).zip(batch.spans()) {
            let own = std::iter::from_fn(|| items.next_if(|(row, _)| *row < span.rows.end));
            match self.resequencer.push(sequence, parts, own, &mut released) {
                Ok(()) => drop(self.batches.insert(sequence, span)),
                // A part of a batch that was given up comes too late to count.
                Err(_) => while items.next_if(|(row, _)| *row < span.rows.end).is_some() {},
            }
        }
        self.released.extend(released);
    }

    /// Settles the next batch whose parts are all there, and no later one: what is recorded between
    /// two calls holds no trace of the second.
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
            // What is reported; all that follows from the verdict itself is as without exceptions.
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

    /// Hands an event that the voters judged to the digest, if its device is new to them.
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

    /// What exceptions leave of a verdict, if they hide some of it; counts that.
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
        // Nothing that is kept depends on which batches were joined.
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

    /// Forgets what belongs to threats that are closed.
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
