//! Trains models on known-good logs, for `watchfire train` and `--baseline`.

use crate::inputs::{Error as InputError, Input, InputPoll};
use cluster::BoxFuture;
use detection::bundle::Bundle;
use detection::features::{CrossShardState, FeatureLimits, Featurizer};
use domain::SourceId;
use host::InputLocation;
use learning::{TrainingConfig, TrainingSample};
use parsers::DecoderOptions;
use std::sync::Arc;

/// A failure to train a bundle.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{name}: {source}")]
    Input { name: String, source: InputError },
    #[error(transparent)]
    Training(#[from] learning::Error),
    #[error("training panicked")]
    Panicked,
}

/// Trains a bundle on all events in `locations`, and returns it with the event count.
pub fn train_bundle<'a>(
    locations: &'a [InputLocation],
    options: &'a DecoderOptions,
    settings: TrainingConfig,
) -> BoxFuture<'a, Result<(Bundle, u64), Error>> {
    Box::pin(async move {
        let mut cross_shard = CrossShardState::default();
        let mut featurizer = Featurizer::new(FeatureLimits::per_shard(1));
        let mut sample = TrainingSample::default();
        let mut events = 0;
        for (number, location) in locations.iter().enumerate() {
            let input_error = |source| Error::Input { name: location.to_string(), source };
            let id = SourceId(number as u32);
            let mut input = Input::open(id, location, options).map_err(input_error)?;
            while matches!(input.advance(false).await.map_err(input_error)?, InputPoll::Ready) {
                let Some(batch) = input.take_batch() else { continue };
                let batch = Arc::new(batch);
                let context = cross_shard.observe(&batch);
                let rows = (0..batch.events.len() as u32).collect();
                let features = featurizer.extract(&batch, rows, &context, None);
                sample.add(&features, |_| true);
                events += batch.events.len() as u64;
            }
        }
        let blocks = sample.blocks();
        let trained =
            tokio::task::spawn_blocking(move || learning::train(&blocks, &settings, None)).await;
        let bundle = trained.map_err(|_| Error::Panicked)??;
        Ok((bundle, events))
    })
}
