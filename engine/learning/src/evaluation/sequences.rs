//! Scores whole sessions of event names with the sequence detector. A session's score is that of
//! its most surprising event, including the end marker.
//!
//! No other detector reads tokens, so this one decides alone at its own calibrated threshold.
//!
//! Each event name becomes a token, and the detector reads one row per event.

use super::units::{self, Error, ScoredUnits};
use crate::holdout::hold_out;
use domain::{DetectorKind, EntityId, Timestamp};
use models::block::{Block, History, Token};
use models::calibration::Budget;
use models::schema::Schema;
use ndarray::Array2;
use std::collections::BTreeMap;
use std::sync::Arc;

const END_OF_SESSION: Token = 0;

/// The event names of a session, in order.
pub type Session = Vec<String>;

/// Maps training events to tokens from 1 up. Token 0 ends a session, and the last token stands for
/// unknown events.
#[derive(Clone, Debug)]
struct Alphabet<'a>(BTreeMap<&'a str, Token>);

impl<'a> Alphabet<'a> {
    fn new(sessions: &'a [Session]) -> Result<Self, Error> {
        let mut tokens: BTreeMap<&str, Token> =
            sessions.iter().flatten().map(|event| (event.as_str(), 0)).collect();
        if tokens.len() > usize::from(Token::MAX) - 2 {
            return Err(Error::Alphabet(tokens.len()));
        }
        for (token, number) in tokens.values_mut().zip(1..) {
            *token = number;
        }
        Ok(Self(tokens))
    }

    /// Returns the number of tokens, including the end marker and that of unknown events.
    fn size(&self) -> Token {
        self.0.len() as Token + 2
    }

    fn tokens(&self, session: &[String]) -> Vec<Token> {
        let unknown = self.size() - 1;
        let token = |event: &String| self.0.get(event.as_str()).copied().unwrap_or(unknown);
        session.iter().map(token).chain([END_OF_SESSION]).collect()
    }
}

/// Builds a block with one entity per session, and returns it with the session index of each row.
fn rows<'a>(
    sessions: impl Iterator<Item = &'a Session>,
    alphabet: &Alphabet<'_>,
) -> (Block, Vec<usize>) {
    let schema = Schema {
        name: "sessions".into(),
        version: 1,
        numeric: Vec::new(),
        categories: Vec::new(),
        tokens: alphabet.size(),
    };

    let mut session_of_row = Vec::new();
    let mut tokens = Vec::new();
    let mut history = Vec::new();
    for (number, session) in sessions.enumerate() {
        let mut past = History::default();
        for token in alphabet.tokens(session) {
            session_of_row.push(number);
            tokens.push(token);
            history.push(past);
            past.push(token);
        }
    }

    let block = Block {
        schema: Arc::new(schema),
        raw: Array2::zeros((session_of_row.len(), 0)),
        categories: Array2::zeros((session_of_row.len(), 0)),
        encoded: Array2::zeros((session_of_row.len(), 0)),
        entity: session_of_row.iter().map(|&session| EntityId(session as u64)).collect(),
        token: tokens,
        history,
        time: vec![Timestamp::default(); session_of_row.len()],
    };
    (block, session_of_row)
}

/// Trains on benign `training` sessions and scores the `test` sessions. The threshold is calibrated
/// on a holdout of the training sessions, split as in `detect`. The final model is trained on all
/// of them.
///
/// # Errors
/// Returns an error if there is too little training data or too many distinct events.
pub fn evaluate(
    training: &[Session],
    test: &[Session],
    budget: &Budget,
    seed: u64,
) -> Result<ScoredUnits, Error> {
    let alphabet = Alphabet::new(training)?;
    let learn = |train_indices: &[usize]| -> Result<_, Error> {
        let (block, _) = rows(train_indices.iter().map(|&session| &training[session]), &alphabet);
        units::train(DetectorKind::Sequence, &block, seed)
    };
    let scores = |model, sessions: &[&Session]| -> Result<Vec<f32>, Error> {
        let (block, session_of_row) = rows(sessions.iter().copied(), &alphabet);
        units::score(model, &block, &session_of_row, sessions.len())
    };

    let (train_indices, holdout) = hold_out(training.len());
    let holdout: Vec<&Session> = holdout.iter().map(|&session| &training[session]).collect();
    let calibration_model = learn(&train_indices)?;
    let mut benign_scores = scores(&calibration_model, &holdout)?;

    let all: Vec<usize> = (0..training.len()).collect();
    let model = learn(&all)?;
    // The final model is trained on slightly more sessions, and so scores slightly differently.
    // That could lift many identical benign sessions over the threshold at once, so calibrate on
    // the higher of the two scores.
    for (score, final_score) in benign_scores.iter_mut().zip(scores(&model, &holdout)?) {
        *score = score.max(final_score);
    }

    let test_scores = scores(&model, &test.iter().collect::<Vec<_>>())?;
    units::decide(&benign_scores, test_scores, budget)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::evaluation::metrics::RankingMetrics;
    use domain::entropy::Rng;

    /// Generates sessions of the form open, one or more reads, close.
    fn sessions(count: usize, seed: u64) -> Vec<Session> {
        let mut rng = Rng::new(seed);
        let mut session = |_| {
            let reads = 1 + rng.below(4);
            let middle = std::iter::repeat_n("read", reads);
            ["open"].into_iter().chain(middle).chain(["close"]).map(String::from).collect()
        };
        (0..count).map(&mut session).collect()
    }

    #[test]
    fn malformed_sessions_are_detected_within_budget() {
        let good = sessions(300, 2);
        let mut all = good.clone();
        // Add truncated sessions, reversed sessions and one with an unknown event.
        all.extend(sessions(20, 3).into_iter().map(|s| s[..s.len() - 1].to_vec()));
        all.extend(sessions(20, 4).into_iter().map(|s| s.into_iter().rev().collect()));
        all.push(vec!["open".into(), "format".into(), "close".into()]);
        let run = || evaluate(&sessions(400, 1), &all, &Budget::Percent(1.0), 7).unwrap();
        let found = run();
        let positive: Vec<bool> = (0..all.len()).map(|i| i >= good.len()).collect();
        let auc = RankingMetrics::from_scores(&found.scores, &positive).unwrap().auc;
        assert!(auc > 0.99, "{auc}");
        let false_positives = found.verdicts[..good.len()].iter().filter(|v| **v).count();
        assert!(false_positives < 15, "{false_positives} of 300 good sessions");
        assert_eq!(run(), found, "same sessions and seed");
    }

    #[test]
    fn too_few_training_sessions_return_error() {
        assert!(evaluate(&sessions(3, 1), &sessions(3, 2), &Budget::Percent(1.0), 1).is_err());
    }
}
