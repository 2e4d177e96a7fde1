//! The ensemble vote: an event is flagged if two of its class's three detectors agree, or by rules.
//!
//! Each voter's score is calibrated to a tail, and `blend` combines the tails. If one voter is
//! missing or abstains, the other two must agree. With fewer than two voters, the rules decide
//! alone and the verdict records that. This is model voting, not distributed consensus.
//!
//! A row's *position* is its index among all of the shard's rows in the batch. A *ballot* is one
//! voter's tail, or the reason why it has none.
//!
//! The *supervised* (`Labelled`) detector learns from labelled attacks. It is not one of the three
//! voters, and has its own weight in the blend. A threshold has two scales: `raw` applies to the
//! voters' combined tails, and `calibrated` to the verdict's score.

use domain::entropy::mix64;
use domain::mutants::{Mutant, is_live};
use domain::verdict::{Absence, Abstention};
use domain::{
    Ballot, Body, DetectorKind, Event, EventClass, RuleHit, Severity, Timestamp, Verdict,
    VerdictSource, Vote,
};
use features::population::HostRole;
use features::window_fields::{WindowField, WindowValues};
use features::{ClassBlock, FeatureBatch};
use models::blend::{Blend, BlendDecision, Tails, Thresholds};
use models::block::{Block, Token};
use models::bundle::{Bundle, ClassModels};
use models::calibration::Budget;
use models::detector::{BatchScores, RowScore};
use models::detectors::voters;
use std::collections::BTreeMap;
use std::ops::Range;

/// Number of similar events from one source after which further ones count as repeats. A repeat's
/// tails are capped below the threshold for any budget, and at [`MAX_REPEAT_TAIL`], so a flood
/// yields one finding.
pub const REPEAT_LIMIT: u32 = 20;

/// Maximum tail of a repeated event: one in 50. All voters reach it together less often than that,
/// so a flood still ranks near the top, below events that are both rare and anomalous.
pub const MAX_REPEAT_TAIL: f32 = 1.7;

/// A score that exceeds its threshold by less than this has low severity.
const LOW_MARGIN: f32 = 1.0;

/// A score that exceeds its threshold by at least this has high severity.
const HIGH_MARGIN: f32 = 3.0;

/// The time from the end of one working day to the start of the next.
const LONGEST_NIGHT_SECS: f64 = 16.0 * 3_600.0;

/// A rule of at least this severity flags an event without the voters.
pub const MIN_RULE_SEVERITY: Severity = Severity::Medium;

/// Returns the minimum rule severity that flags `event`. It is [`Severity::Low`] for host logs: a
/// single match may be an administrator, but most intrusions appear as several such matches on one
/// host. The same applies to the logs of platforms and applications, and to the daily activity of
/// an in-house vulnerability scanner, but not to other events from network sensors and tables.
pub fn min_rule_severity(event: &Event, window: &WindowValues) -> Severity {
    let scans = HostRole::from_value(window.get(WindowField::SrcRole)) == HostRole::Scanner;
    let is_audited = match event.body {
        Body::Flow(_) | Body::Dns(_) | Body::Tls(_) => event.is_from_host_log(),
        // These products are network sensors and generic formats. Any other is an audit log.
        _ => !matches!(&*event.origin.product, "zeek" | "suricata" | "ocsf" | "csv" | "json"),
    };
    if is_audited || scans { Severity::Low } else { MIN_RULE_SEVERITY }
}

/// Returns the detectors that score an event class: its voters and the supervised detector.
pub const fn detectors_for(class: EventClass) -> [DetectorKind; 4] {
    let [first, second, third] = voters(class);
    [first, second, third, DetectorKind::Labelled]
}

/// Each detector's result for one feature batch.
pub type DetectorResults = BTreeMap<DetectorKind, Result<BatchScores, Absence>>;

/// Turns detector scores and rule hits into verdicts for one shard.
pub struct Ensemble {
    budget: Budget,
    /// The ID of the bundle for which `thresholds` were computed, or 0 if there has been none.
    bundle: u64,
    thresholds: BTreeMap<EventClass, Thresholds>,
}

impl Ensemble {
    pub const fn new(budget: Budget) -> Self {
        Self { budget, bundle: 0, thresholds: BTreeMap::new() }
    }

    fn refresh_thresholds(&mut self, bundle: &Bundle) {
        if self.bundle == bundle.id() {
            return;
        }

        self.bundle = bundle.id();
        let classes = bundle.classes.iter();
        self.thresholds =
            classes.map(|(&class, models)| (class, thresholds(models, &self.budget))).collect();
    }

    /// Returns one verdict per row, in order. `hits` holds the rules that matched each row.
    pub fn decide(
        &mut self,
        features: &FeatureBatch,
        results: &DetectorResults,
        mut hits: Vec<Vec<RuleHit>>,
    ) -> Vec<Verdict> {
        hits.resize(features.rows.len(), Vec::new());
        if let Some(bundle) = &features.bundle {
            self.refresh_thresholds(bundle);
        }

        let mut verdicts: Vec<Option<Verdict>> = vec![None; features.rows.len()];
        let mut tails = Tails::default();
        for (index, ClassBlock { class, block, positions }) in features.blocks.iter().enumerate() {
            let thresholds = self.thresholds.get(class).copied();
            let voters =
                BlockVoters::new(features.bundle.as_deref(), *class, thresholds, results, index);
            let inputs = inputs_hashes(block, 0..positions.len());

            for (row, (&position, inputs)) in positions.iter().zip(inputs).enumerate() {
                let position = position as usize;
                let votes = voters.vote(row, features.repeats[position], &mut tails);
                let decision = voters.decide(&tails);

                let verdict = verdicts[position].insert(Verdict {
                    event: features.rows[position],
                    flagged: decision.is_some_and(|decision| decision.flagged),
                    score: decision.map_or(0.0, |decision| decision.score),
                    severity: Severity::Informational,
                    source: decision.map_or(VerdictSource::Rules, |_| VerdictSource::Ml),
                    votes,
                    rules: std::mem::take(&mut hits[position]),
                    bundle: features.bundle.as_ref().map_or(0, |bundle| bundle.id()),
                    inputs,
                });
                let threshold = decision.map_or(f32::INFINITY, |_| voters.thresholds.calibrated);
                set_severity(verdict, features, position, threshold, voters.knows_too_little);
            }
        }

        // Every row is in exactly one block, so every row has a verdict. Unlike `flatten`,
        // `map_while` reuses the allocation.
        verdicts.into_iter().map_while(|verdict| verdict).collect()
    }
}

/// The voters and thresholds that decide the rows of one block.
struct BlockVoters<'a> {
    /// Each voter's scores, or else its ballot for all rows.
    voters: [(DetectorKind, Result<Voter<'a>, Ballot>); 3],
    /// The supervised detector, if it has any weight.
    labelled: Option<Voter<'a>>,
    /// `None` if no models score the block. The thresholds are then infinite.
    blend: Option<&'a Blend>,
    thresholds: Thresholds,
    /// Whether the models' findings are limited to low severity; see [`knows_too_little`].
    knows_too_little: bool,
}

impl<'a> BlockVoters<'a> {
    /// Selects the scores of the batch's block at index `block`. Without a bundle, the first models
    /// are still being trained.
    fn new(
        bundle: Option<&'a Bundle>,
        class: EventClass,
        thresholds: Option<Thresholds>,
        results: &'a DetectorResults,
        block: usize,
    ) -> Self {
        let models = bundle.and_then(|bundle| bundle.classes.get(&class));
        let scoring_models = thresholds.and(models);
        let thresholds = models.and(thresholds).unwrap_or(Thresholds::UNREACHABLE);

        let voter = |detector| match scoring_models {
            Some(models) => Voter::new(detector, models, results, block),
            None if bundle.is_none() => Err(Ballot::Missing(Absence::Learning)),
            None => Err(Ballot::Abstained(Abstention::NoModel)),
        };
        let labelled = models
            .filter(|models| models.ensemble.labels > 0.0)
            .and_then(|models| Voter::new(DetectorKind::Labelled, models, results, block).ok());

        Self {
            voters: voters(class).map(|detector| (detector, voter(detector))),
            labelled,
            blend: scoring_models.map(|models| &models.ensemble),
            thresholds,
            knows_too_little: models.is_some_and(|models| knows_too_little(class, models.window)),
        }
    }

    /// Returns the votes on a row, and overwrites `tails` with its tail scores.
    #[inline]
    fn vote(&self, row: usize, repeats: u32, tails: &mut Tails) -> [Vote; 3] {
        let ballot = |voter: &Voter<'_>| voter.ballot(row, repeats, self.thresholds.raw);
        let votes = self.voters.each_ref().map(|(detector, voter)| Vote {
            detector: *detector,
            ballot: voter.as_ref().map_or_else(|absent| *absent, ballot),
        });

        tails.voters.clear();
        tails.voters.extend(voted_tails(&votes));
        tails.labelled = self.labelled.as_ref().map(ballot).and_then(tail);
        votes
    }

    #[inline]
    fn decide(&self, tails: &Tails) -> Option<BlendDecision> {
        self.blend?.decide(tails, self.thresholds)
    }
}

/// Finalizes a verdict. If its anomaly cannot be severe, the score is first capped in the middle of
/// the range of low severity.
fn set_severity(
    verdict: &mut Verdict,
    features: &FeatureBatch,
    position: usize,
    threshold: f32,
    knows_too_little: bool,
) {
    let cap = threshold + LOW_MARGIN / 2.0;
    // Most verdicts are settled without reading the event, which has left the cache by now.
    if !verdict.flagged && verdict.rules.is_empty() && verdict.score <= cap {
        return;
    }

    // Rows from a table have no events, so no rules apply.
    let event = features.batch.events.get(features.rows[position] as usize);
    let min_severity = event
        .map_or(MIN_RULE_SEVERITY, |event| min_rule_severity(event, &features.windows[position]));

    if event.is_some_and(|event| knows_too_little || is_often_rare(event)) {
        verdict.score = verdict.score.min(cap);
    }
    finalize_verdict(verdict, threshold, min_severity);
}

/// Returns whether rarity alone is not severe. Every day, hosts write rare types of record,
/// accounts call rare operations, and web servers get odd requests.
fn is_often_rare(event: &Event) -> bool {
    (event.is_host_activity() && event.process().is_none())
        || event.is_api_call()
        || event.is_from_access_log()
}

/// Returns whether models that were trained from `first` to `last` may never have seen people at
/// work. Much ordinary activity is new to them, so they cannot tell how severe an anomaly is.
fn knows_too_little(class: EventClass, (first, last): (Timestamp, Timestamp)) -> bool {
    // At night, only programs use the web, and a site's night can be at any hour in UTC.
    let may_lack_browsing = class == EventClass::Http && last.since(first) < LONGEST_NIGHT_SECS;
    may_lack_browsing || is_weekend(first, last)
}

/// Returns whether a training window lies within one weekend (UTC).
fn is_weekend(first: Timestamp, last: Timestamp) -> bool {
    // The epoch is a Thursday, two days before a Saturday. The window may extend to 08:00 on
    // Monday, because little happens until then.
    let hours_since_saturday = (first.hour() - 2 * 24).rem_euclid(7 * 24);
    hours_since_saturday < 2 * 24 && hours_since_saturday + last.hour() - first.hour() < 2 * 24 + 8
}

/// Returns a class's thresholds under `budget`, the accepted rate of false positives.
pub fn thresholds(models: &ClassModels, budget: &Budget) -> Thresholds {
    let tail = budget.threshold_tail(models.events_per_day());
    Thresholds { raw: models.ensemble.decision.score_at(tail), calibrated: tail }
}

/// A detector's scores for one block.
struct Voter<'a> {
    scores: &'a [RowScore],
    /// The tail of each score. It is meaningless for a row without a finite score.
    tails: Vec<f32>,
}

impl<'a> Voter<'a> {
    /// Returns the ballot of all rows as the error if the detector cannot vote on the block.
    fn new(
        detector: DetectorKind,
        models: &'a ClassModels,
        results: &'a DetectorResults,
        block: usize,
    ) -> Result<Self, Ballot> {
        let result = results.get(&detector).ok_or(Ballot::Missing(Absence::Down))?;
        let scores = result.as_ref().map_err(|reason| Ballot::Missing(*reason))?;
        let (_, calibrator) =
            models.model(detector).ok_or(Ballot::Abstained(Abstention::NoModel))?;
        // Missing scores become an empty slice, for which `ballot` reports every row as failed.
        let scores = scores.get(block).and_then(Option::as_deref).unwrap_or_default();

        let mut tails: Vec<f32> = scores.iter().map(|score| score.value().unwrap_or(0.0)).collect();
        calibrator.convert_to_tails(&mut tails);
        Ok(Self { scores, tails })
    }

    #[inline]
    fn ballot(&self, row: usize, repeats: u32, threshold: f32) -> Ballot {
        match self.scores.get(row) {
            None => Ballot::Missing(Absence::Failed),
            Some(RowScore::Abstain) => Ballot::Abstained(Abstention::NotApplicable),
            Some(&RowScore::Score(score)) if score.is_finite() => {
                let tail = cap_repeat(self.tails[row], repeats, threshold);
                Ballot::Voted { score, tail, flagged: tail >= threshold }
            }
            Some(RowScore::Score(_)) => Ballot::Missing(Absence::NotANumber),
        }
    }
}

/// Keeps a repeated event's tail below `threshold`; see [`REPEAT_LIMIT`].
fn cap_repeat(tail: f32, repeats: u32, threshold: f32) -> f32 {
    if repeats < REPEAT_LIMIT { tail } else { tail.min(MAX_REPEAT_TAIL).min(threshold.next_down()) }
}

const fn tail(ballot: Ballot) -> Option<f32> {
    if let Ballot::Voted { tail, .. } = ballot { Some(tail) } else { None }
}

fn voted_tails(votes: &[Vote; 3]) -> impl Iterator<Item = (DetectorKind, f32)> {
    votes.iter().filter_map(|vote| Some((vote.detector, tail(vote.ballot)?)))
}

/// Builds the blend's input from the votes that were cast and the supervised detector's tail.
pub fn tails(votes: &[Vote; 3], labelled: Option<f32>) -> Tails {
    Tails { voters: voted_tails(votes).collect(), labelled }
}

/// Sets the verdict's severity, and flags it if a rule reaches `min_severity` (see
/// [`min_rule_severity`]). Called again when a correlation adds a hit.
pub fn finalize_verdict(verdict: &mut Verdict, threshold: f32, min_severity: Severity) {
    // After the first call, the flag may be a rule's. The score holds the models' own decision,
    // because it is always on the same side of the threshold as their vote.
    let by_voters =
        verdict.source == VerdictSource::Ml && verdict.flagged && verdict.score >= threshold;
    let model_severity = match verdict.score - threshold {
        _ if !by_voters => Severity::Informational,
        margin if margin < LOW_MARGIN => Severity::Low,
        margin if margin < HIGH_MARGIN => Severity::Medium,
        _ => Severity::High,
    };

    // Only mutation tests enable this deliberate fault.
    let ignores_rules = verdict.source == VerdictSource::Rules && is_live(Mutant::RulesFallbackOff);
    let rule_severity = if ignores_rules {
        Severity::default()
    } else {
        verdict.rules.iter().map(|hit| hit.severity).max().unwrap_or_default()
    };
    verdict.flagged |= rule_severity >= min_severity;

    let mut severity = model_severity.max(rule_severity);
    // Agreement between the voters and a rule raises the severity by one level.
    if model_severity > Severity::Informational && rule_severity >= MIN_RULE_SEVERITY {
        severity = severity.raised();
    }
    verdict.severity = verdict.severity.max(severity);
}

/// Returns a hash of all the inputs that the voters read from a row. A verdict stores it, so that
/// scoring the event again can be checked to start from the same inputs.
pub fn inputs_hash(block: &Block, row: usize) -> u64 {
    inputs_hashes(block, row..row + 1)[0]
}

/// Hashes column by column, so that the CPU overlaps the chains of different rows.
fn inputs_hashes(block: &Block, rows: Range<usize>) -> Vec<u64> {
    // A history holds the entity's earlier tokens.
    let tokens = block.token[rows.clone()].iter();
    let mut hashes: Vec<u64> = tokens.map(|token| mix64(u64::from(*token))).collect();

    for column in block.raw.columns() {
        let values = rows.clone().map(|row| u64::from(column[row].to_bits()));
        for (hash, value) in hashes.iter_mut().zip(values) {
            *hash = mix64(*hash ^ value);
        }
    }
    for column in block.categories.columns().into_iter().take(block.used_categories()) {
        let values = rows.clone().map(|row| column[row]);
        for (hash, value) in hashes.iter_mut().zip(values) {
            *hash = mix64(*hash ^ value);
        }
    }

    // Up to four tokens form a word. The leading 1 tells fewer tokens from tokens that are 0.
    let pack =
        |tokens: &[Token]| tokens.iter().fold(1u64, |word, &token| word << 16 | u64::from(token));
    for (hash, history) in hashes.iter_mut().zip(&block.history[rows]) {
        let (words, rest) = history.as_slice().as_chunks::<4>();
        *hash = words.iter().fold(*hash, |hash, word| mix64(hash ^ pack(word)));
        if !rest.is_empty() {
            *hash = mix64(*hash ^ pack(rest));
        }
    }
    hashes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn votes(tails: [Option<f32>; 3]) -> [Vote; 3] {
        let kinds = voters(EventClass::Flow);
        std::array::from_fn(|i| Vote {
            detector: kinds[i],
            ballot: tails[i].map_or(Ballot::Missing(Absence::Down), |tail| Ballot::Voted {
                score: tail,
                tail,
                flagged: tail >= 3.0,
            }),
        })
    }

    #[test]
    fn two_voters_are_required_to_flag() {
        // Two of three or two of two flag an event, one never does, and the score always agrees
        // with the vote.
        let cases = [
            ([Some(5.0), Some(4.0), Some(0.1)], Some(true)),
            ([Some(5.0), Some(2.9), Some(0.1)], Some(false)),
            ([Some(5.0), Some(5.0), Some(5.0)], Some(true)),
            ([Some(5.0), None, Some(3.0)], Some(true)),
            ([Some(5.0), None, Some(2.0)], Some(false)),
            ([None, None, Some(9.0)], None),
            ([None, None, None], None),
        ];
        for (given, expected) in cases {
            let votes = votes(given);
            let yes = votes
                .iter()
                .filter(|v| matches!(v.ballot, Ballot::Voted { flagged: true, .. }))
                .count();
            let decided = tails(&votes, None).decision_statistic(0.0).map(|s| s >= 3.0);
            assert_eq!(decided, expected, "{given:?}");
            if let Some(flagged) = decided {
                assert_eq!(flagged, yes >= 2, "{given:?}");
            }
        }
    }

    #[test]
    fn weekend_ends_on_monday_morning() {
        // Hours since the start of Saturday, 3 January 2026.
        let at = |hour: i64| Timestamp::from_micros((490_944 + hour) * 3_600_000_000);
        let windows = [(8, 14), (8, 50), (8, 60), (-9, 9), (48, 50)];
        let results = windows.map(|(first, last)| is_weekend(at(first), at(last)));
        assert_eq!(results, [true, true, false, false, false]);
    }

    #[test]
    fn repeat_stays_below_every_threshold() {
        for threshold in [0.5, 1.24, 1.7, 2.0, 5.0] {
            let tail = cap_repeat(9.0, REPEAT_LIMIT, threshold);
            assert!(tail < threshold && tail <= MAX_REPEAT_TAIL, "{tail} {threshold}");
            assert_eq!(cap_repeat(0.1, REPEAT_LIMIT, threshold), 0.1);
            assert_eq!(cap_repeat(9.0, REPEAT_LIMIT - 1, threshold), 9.0);
        }
    }

    #[test]
    fn medium_rule_flags_and_agreement_raises_severity() {
        let hit = |severity| RuleHit {
            id: "r".into(),
            title: "r".into(),
            severity,
            technique: None,
            fields: Vec::new(),
            correlation: false,
        };
        let finalize_from = |min_severity, rules: Vec<RuleHit>, source, flagged, score| {
            let mut v = Verdict {
                event: 0,
                flagged,
                score,
                severity: Severity::Informational,
                source,
                votes: votes([None; 3]),
                rules,
                bundle: 0,
                inputs: 0,
            };
            finalize_verdict(&mut v, 5.0, min_severity);

            let once = v.clone();
            finalize_verdict(&mut v, 5.0, min_severity);
            assert_eq!(v, once, "a second call changed the verdict");
            (v.flagged, v.severity)
        };
        use Severity::{Critical, High, Informational, Low, Medium};
        let finalize = |rules, source, flagged, score| {
            finalize_from(MIN_RULE_SEVERITY, rules, source, flagged, score)
        };
        let on_host = finalize_from(Low, vec![hit(Low)], VerdictSource::Rules, false, 0.0);
        assert_eq!(on_host, (true, Low));
        assert_eq!(finalize(vec![hit(Low)], VerdictSource::Rules, false, 0.0), (false, Low));
        assert_eq!(finalize(vec![hit(Medium)], VerdictSource::Rules, false, 0.0), (true, Medium));
        assert_eq!(finalize(vec![], VerdictSource::Ml, false, 2.0), (false, Informational));
        assert_eq!(finalize(vec![hit(Medium)], VerdictSource::Ml, false, 2.0), (true, Medium));
        assert_eq!(finalize(vec![], VerdictSource::Ml, true, 5.5), (true, Low));
        assert_eq!(finalize(vec![], VerdictSource::Ml, true, 9.0), (true, High));
        assert_eq!(finalize(vec![hit(High)], VerdictSource::Ml, true, 5.5), (true, Critical));
    }
}
