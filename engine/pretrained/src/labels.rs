//! Reads the inputs of the pretrained models back from labelled findings.

use domain::{Classification, DetectorKind, Example, Label, Replay};

/// The inputs behind the alerts of one labelled finding. There is at least one.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Labelled<T> {
    pub is_attack: bool,
    pub inputs: Vec<T>,
}

/// Returns the labelled inputs of one detector.
pub(crate) fn read<T>(
    labels: &[&Label],
    detector: DetectorKind,
    from_replay: fn(&Replay) -> Option<T>,
) -> Vec<Labelled<T>> {
    let is_own = |example: &&Example| example.verdict.pretrained_detector() == Some(detector);
    let labelled = labels.iter().map(|label| {
        let examples = label.examples.iter().filter(is_own);
        Labelled {
            is_attack: label.classification == Classification::TruePositive,
            inputs: examples.filter_map(|example| from_replay(&example.replay)).collect(),
        }
    });
    labelled.filter(|labelled| !labelled.inputs.is_empty()).collect()
}
