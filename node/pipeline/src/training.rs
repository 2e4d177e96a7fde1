//! Trains models on known-good logs, for `watchfire train` and `--baseline`.

use crate::inputs::{Error as InputError, Input, InputPoll};
use cluster::BoxFuture;
use detection::bundle::Bundle;
use detection::features::{CrossShardState, FeatureLimits, Featurizer};
use domain::{EventBatch, SiteId, SourceId, Timestamp};
use entities::{IncidentBudget, Monitor, Snapshot};
use host::InputLocation;
use learning::{TrainingConfig, TrainingSample};
use parsers::DecoderOptions;
use std::collections::BTreeMap;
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
        let (mut events, mut starts) = (0, Vec::new());
        for (number, location) in locations.iter().enumerate() {
            let input_error = |source| Error::Input { name: location.to_string(), source };
            let id = SourceId(number as u32);
            let mut input = Input::open(id, location, options).map_err(input_error)?;
            while matches!(input.advance(false).await.map_err(input_error)?, InputPoll::Ready) {
                let Some(batch) = input.take_batch() else { continue };
                if starts.last().is_none_or(|(_, last)| *last != number) {
                    starts.extend(batch.merge_time().map(|start| (start, number)));
                }
                let batch = Arc::new(batch);
                let context = cross_shard.observe(&batch);
                let rows = (0..batch.events.len() as u32).collect();
                let features = featurizer.extract(&batch, rows, &context, None);
                sample.add(&features, |_| true);
                events += batch.events.len() as u64;
            }
        }
        let windows = learn_windows(locations, starts, options, settings.seed).await?;
        let blocks = sample.blocks();
        let trained =
            tokio::task::spawn_blocking(move || learning::train(&blocks, &settings, None)).await;
        let mut bundle = trained.map_err(|_| Error::Panicked)??;
        if let Some(windows) = windows {
            bundle = windows.add_to(bundle).map_err(learning::Error::from)?;
        }
        Ok((bundle, events))
    })
}

/// Reads the files again, merged by time, and returns the window models if they cover a working
/// day. `starts` holds the first event time and the index of each input that has events.
async fn learn_windows(
    locations: &[InputLocation],
    starts: Vec<(Timestamp, usize)>,
    options: &DecoderOptions,
    seed: u64,
) -> Result<Option<Snapshot>, Error> {
    // An input is opened when its turn comes, so that a month of hourly files needs few at once.
    let files = starts.into_iter().filter(|it| locations[it.1].is_regular_file());
    let mut queue: BTreeMap<_, Option<(Input, EventBatch)>> = files.map(|it| (it, None)).collect();
    let mut monitor = Monitor::new(IncidentBudget::default(), seed);
    while let Some(((_, number), open)) = queue.pop_first() {
        let location = &locations[number];
        let input_error = |source| Error::Input { name: location.to_string(), source };
        let mut input = match open {
            Some((input, batch)) => {
                // The logs are known to be good, so no window is scored.
                monitor.observe(&batch, 0..batch.events.len() as u32, Timestamp::default());
                input
            }
            None => Input::open(SourceId(number as u32), location, options).map_err(input_error)?,
        };
        while matches!(input.advance(false).await.map_err(input_error)?, InputPoll::Ready) {
            let Some(batch) = input.take_batch() else { continue };
            let Some(time) = batch.merge_time() else { continue };
            queue.insert((time, number), Some((input, batch)));
            break;
        }
    }
    Ok(monitor.snapshot(SiteId::default()))
}
