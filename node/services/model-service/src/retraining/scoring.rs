//! Scores user-supplied records with any bundle, without rules, entity history or side effects.

use super::message::{EventScore, ScoreResponse};
use detection::engine::Pipeline;
use detection::ensemble::tails;
use domain::{SourceId, VerdictSource};
use models::bundle::Bundle;
use models::calibration::Budget;
use parsers::{Decoder, DecoderOptions};
use rules::RuleSet;
use std::sync::Arc;

/// Events per request. This takes about 100 ms, and the response fits into a frame.
const MAX_EVENTS: usize = 5_000;

pub fn score(
    records: &[String],
    options: DecoderOptions,
    bundle: &Arc<Bundle>,
    budget: Budget,
) -> Result<ScoreResponse, String> {
    let mut decoder = Decoder::new(SourceId(0), options);
    decoder.push((records.join("\n") + "\n").as_bytes());
    decoder.finish();

    let (no_rules, _) = RuleSet::load_only(&[]);
    let mut pipeline = Pipeline::new(no_rules.into(), budget);
    let mut scores = Vec::new();
    while let Some(batch) = decoder.flush_batch().map(Arc::new) {
        if scores.len() + batch.events.len() > MAX_EVENTS {
            return Err(format!("the request exceeds the limit of {MAX_EVENTS} events"));
        }

        let verdicts = pipeline.process(Arc::clone(&batch), Some(Arc::clone(bundle))).verdicts;
        for (event, verdict) in batch.events.iter().zip(verdicts) {
            // `None` leaves out the labelled detector.
            let votes = tails(&verdict.votes, None).voters.into_iter();
            scores.push(EventScore {
                line: event.position.line,
                score: (verdict.source == VerdictSource::Ml).then_some(verdict.score),
                is_alert: verdict.flagged,
                votes: votes.map(|(kind, tail)| (kind.name().to_owned(), tail)).collect(),
            });
        }
    }

    Ok(ScoreResponse {
        bundle: format!("{:016x}", bundle.id()),
        scores,
        unread: decoder.counts().quarantined,
    })
}
