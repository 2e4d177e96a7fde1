//! Trains models on known-good logs, for `watchfire train` and `--baseline`.
//!
//! The `sample` collects the features for the per-event models, and the `monitor` learns the
//! baselines of hosts and accounts. `Input::advance(false)` decodes until it has a full batch.

use crate::inputs::{Error as InputError, Input, InputPoll};
use crate::malformed;
use cluster::BoxFuture;
use domain::{EventBatch, SiteId, SourceId, Timestamp};
use enrichment::ContextTables;
use entities::snapshot::MAX_BUNDLED_ENTITIES;
use entities::{IncidentBudget, Monitor, Snapshot};
use features::SiteFeaturizer;
use features::networks::InternalNetworks;
use host::{InputLocation, WalkProblem};
use learning::{TrainingConfig, TrainingSample};
use models::bundle::Bundle;
use parsers::DecoderOptions;
use std::collections::BTreeMap;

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

/// The result of [`train_bundle`].
pub struct TrainedBundle {
    pub bundle: Bundle,
    pub events: u64,
    /// Descriptions of the baselines that the bundle lacks.
    pub warnings: Vec<String>,
    /// The logs that were not read in full.
    pub unread: Vec<WalkProblem>,
}

/// The time at which an input continues, by which inputs are merged.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct InputTime {
    time: Timestamp,
    /// The input's index in the locations.
    number: usize,
}

/// Trains a bundle on all events in `locations`.
pub fn train_bundle<'a>(
    locations: &'a [InputLocation],
    options: &'a DecoderOptions,
    networks: &'a InternalNetworks,
    tables: &'a ContextTables,
    settings: TrainingConfig,
) -> BoxFuture<'a, Result<TrainedBundle, Error>> {
    Box::pin(async move {
        let mut featurizer = SiteFeaturizer::default();
        let mut sample = TrainingSample::default();
        let mut monitor = Monitor::new(IncidentBudget::default(), settings.seed);
        let mut events = 0;
        let mut unread = Vec::new();
        // The first event time of each input, by which the second pass merges them.
        let mut starts: Vec<InputTime> = Vec::new();

        for (number, location) in locations.iter().enumerate() {
            let input_error = |source| Error::Input { name: location.to_string(), source };
            let id = SourceId(number as u32);
            let mut input = Input::open(id, location, options).map_err(input_error)?;
            while matches!(input.advance(false).await.map_err(input_error)?, InputPoll::Ready) {
                let Some(mut batch) = input.take_batch() else { continue };
                tables.follow_proxies(&mut batch.events, networks.networks());
                featurizer.cross_shard().mark_internal(&mut batch, networks);
                tables.enrich(&mut batch.events);

                // Windows need their events in order, so several inputs take a second pass.
                if locations.len() == 1 {
                    observe(&mut monitor, &batch);
                } else if starts.last().is_none_or(|last| last.number != number) {
                    starts.extend(batch.merge_time().map(|time| InputTime { time, number }));
                }
                // There is no bundle yet, and every event qualifies, as the logs are known-good.
                let features = featurizer.extract(batch, None);
                sample.add(&features, |_| true);
                events += features.rows.len() as u64;
            }
            unread.extend(unread_part(location, &input));
        }

        let (files, pipes): (Vec<_>, Vec<_>) =
            starts.into_iter().partition(|start| locations[start.number].is_regular_file());
        let mark = |batch: &mut EventBatch| featurizer.cross_shard().mark_internal(batch, networks);
        observe_merged(&mut monitor, locations, files, options, mark).await?;
        let windows = monitor.snapshot(SiteId::default());
        let mut warnings: Vec<_> =
            pipes.iter().map(|pipe| pipe_warning(&locations[pipe.number])).collect();

        let blocks = sample.blocks();
        let trained =
            platform::task::spawn_blocking(move || learning::train(blocks, &settings, None)).await;
        let mut bundle = trained.map_err(|_| Error::Panicked)??;
        if let Some(windows) = windows {
            warnings.extend(limit_warning(&windows, monitor.status().entities));
            bundle = windows.add_to(bundle).map_err(learning::Error::from)?;
        }
        Ok(TrainedBundle { bundle, events, warnings, unread })
    })
}

/// Describes what was left out of an input that has ended, if anything.
fn unread_part(location: &InputLocation, input: &Input) -> Option<WalkProblem> {
    let counts = input.counts();
    let is_named = false;
    let reason = if input.is_incomplete {
        input.problems.join("; ")
    } else if malformed::has_many(location.name(), is_named, &counts) {
        format!("{} of {} records are malformed", counts.quarantined, counts.read)
    } else {
        return None;
    };
    Some(WalkProblem { name: location.to_string(), reason, is_stray: false })
}

fn pipe_warning(pipe: &InputLocation) -> String {
    format!(
        "{pipe}: no baselines of hosts and accounts were learned from it, because a pipe cannot be \
         merged with other inputs; save it to a file, or make it the only input"
    )
}

fn limit_warning(windows: &Snapshot, entities: usize) -> Option<String> {
    let stored = windows.entities();
    (stored == MAX_BUNDLED_ENTITIES && entities > stored).then(|| {
        format!(
            "a bundle holds the baselines of at most {stored} hosts and accounts, and the logs \
             have {entities}; the least active are scored only after a working day of new logs"
        )
    })
}

/// Adds a batch to the baselines of its hosts and accounts. The logs are known to be good, so no
/// window is scored. The result must not depend on today's date, so the latest possible time is
/// passed as the current one.
fn observe(monitor: &mut Monitor, batch: &EventBatch) {
    monitor.observe(batch, 0..batch.events.len() as u32, Timestamp::from_micros(i64::MAX));
}

/// Reads files again, merged by time, because windows need their events in order. `starts` holds
/// the first event time and the index of each.
async fn observe_merged(
    monitor: &mut Monitor,
    locations: &[InputLocation],
    starts: Vec<InputTime>,
    options: &DecoderOptions,
    mark_internal: impl Fn(&mut EventBatch),
) -> Result<(), Error> {
    // Each input is queued under the time of its next batch. It is `None` until its turn comes, so
    // that a month of hourly files needs few open at once.
    let mut queue: BTreeMap<_, Option<(Input, EventBatch)>> =
        starts.into_iter().map(|start| (start, None)).collect();

    while let Some((InputTime { number, .. }, open)) = queue.pop_first() {
        let location = &locations[number];
        let input_error = |source| Error::Input { name: location.to_string(), source };
        let mut input = match open {
            Some((input, batch)) => {
                observe(monitor, &batch);
                input
            }
            None => Input::open(SourceId(number as u32), location, options).map_err(input_error)?,
        };

        while matches!(input.advance(false).await.map_err(input_error)?, InputPoll::Ready) {
            let Some(mut batch) = input.take_batch() else { continue };
            mark_internal(&mut batch);
            let Some(time) = batch.merge_time() else { continue };
            queue.insert(InputTime { time, number }, Some((input, batch)));
            break;
        }
    }
    Ok(())
}
