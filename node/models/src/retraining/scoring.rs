//! Scores user-supplied records with any bundle, without rules, entity history or side effects.

use super::message::{EventScore, Scored};
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::engine::Engine;
use detection::ensemble::tails;
use detection::features::{Limits, Surroundings};
use detection::rules::RuleSet;
use intake::{Decoder, Options};
use std::sync::Arc;
use threat::{SourceId, VerdictSource};

/// Events per request. This takes about 100 ms, and the response fits into a frame.
const EVENTS: usize = 5_000;

pub fn score(records: &[String], bundle: &Arc<Bundle>, budget: Budget) -> Result<Scored, String> {
    let mut decoder = Decoder::new(SourceId(0), Options::default());
    decoder.push((records.join("\n") + "\n").as_bytes());
    decoder.finish();
    let mut engine = Engine::new(Limits::per_shard(1), RuleSet::load(false, &[]).0.into(), budget);
    let (mut surroundings, mut scores) = (Surroundings::default(), Vec::new());
    while let Some(batch) = decoder.next_batch(true).map(Arc::new) {
        if scores.len() + batch.events.len() > EVENTS {
            return Err(format!("at most {EVENTS} events are scored in one request"));
        }
        let (rows, around) =
            ((0..batch.events.len() as u32).collect(), surroundings.observe(&batch));
        let (_, verdicts, _) = engine.process(&batch, rows, &around, Some(Arc::clone(bundle)));
        scores.extend(batch.events.iter().zip(verdicts).map(|(event, verdict)| {
            let votes = tails(&verdict.votes, None).voters.into_iter();
            EventScore {
                line: event.position.line,
                score: (verdict.source == VerdictSource::Ml).then_some(verdict.score),
                threat: verdict.threat,
                votes: votes.map(|(kind, tail)| (kind.name().to_owned(), tail)).collect(),
            }
        }));
    }
    Ok(Scored {
        bundle: format!("{:016x}", bundle.id()),
        scores,
        unread: decoder.counts().quarantined,
    })
}
