//! Builds the alerts of the pretrained models.

use detection::explain::{MAX_RAW_BYTES, truncate};
use detection::processor::ModelAlert;
use domain::entropy::mix64;
use domain::filing::WeakSignal;
use domain::verdict::Abstention;
use domain::{
    Ballot, Contribution, DetectorKind, EventBatch, Example, FindingClass, Replay, Severity,
    Verdict, VerdictSource, Vote,
};

/// The highest score of a finding, as for windows.
const MAX_TAIL: f32 = 9.0;

/// The strength of a weak signal, in the middle of the scale.
const SIGNAL_STRENGTH: u8 = 5;

/// The result of a score that has reached the model's own threshold.
#[derive(Clone, Debug)]
pub enum Outcome {
    Alert(Box<ModelAlert>),
    /// The site's threshold is higher. The score still adds to the host's risk.
    Signal(WeakSignal),
}

impl Outcome {
    pub(crate) fn signal(event: &domain::Event, class: FindingClass) -> Self {
        let entity = event.actor();
        Self::Signal(WeakSignal { strength: SIGNAL_STRENGTH, time: event.time, entity, class })
    }
}

/// A model's reasons for an alert.
pub(crate) struct Judgment {
    pub detector: DetectorKind,
    pub class: FindingClass,
    pub severity: Severity,
    pub score: f32,
    /// The score as a decimal logarithm, by which findings are ranked.
    pub tail: f32,
    pub summary: String,
    pub contributions: Vec<Contribution>,
    pub replay: Replay,
    /// The ID of the bundle with the model.
    pub bundle: u64,
}

impl Judgment {
    /// Returns the alert on the event at `index` in `batch`.
    pub(crate) fn into_alert(self, batch: &EventBatch, index: u32) -> ModelAlert {
        let event = &batch.events[index as usize];
        let raw = batch.raw(event);
        let tail = self.tail.min(MAX_TAIL);

        // A stored verdict has three votes, but a pretrained model decides alone.
        let ballot = Ballot::Voted { score: self.score, tail, flagged: true };
        let abstention =
            |detector| Vote { detector, ballot: Ballot::Abstained(Abstention::NotApplicable) };
        let votes = [
            Vote { detector: self.detector, ballot },
            abstention(DetectorKind::Forest),
            abstention(DetectorKind::Bayes),
        ];

        let example = Example {
            time: event.time,
            source: Default::default(),
            position: event.position,
            raw: String::from_utf8_lossy(&raw[..raw.len().min(MAX_RAW_BYTES)]).into_owned(),
            class: event.class(),
            summary: truncate(&self.summary).to_owned(),
            verdict: Verdict {
                event: index,
                flagged: true,
                score: tail,
                severity: self.severity,
                source: VerdictSource::Ml,
                votes,
                rules: Vec::new(),
                bundle: self.bundle,
                inputs: inputs_hash(&self.replay),
            },
            contributions: self.contributions,
            replay: self.replay,
            context: domain::context::added(event),
        };
        ModelAlert::new(event.actor(), self.class, example)
    }
}

/// Returns a hash of all inputs, by which a replay shows that it scores the same ones.
pub(crate) fn inputs_hash(replay: &Replay) -> u64 {
    let numbers = replay.numeric.iter().map(|number| u64::from(number.to_bits()));
    let values = numbers.chain(replay.categories.iter().copied());
    values.fold(replay.token.into(), |hash, value| mix64(hash ^ value))
}
