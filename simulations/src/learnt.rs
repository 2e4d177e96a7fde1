//! Model bundles for simulated clusters: a trained one and a deliberately broken one.

use crate::ingest;
use detection::bundle::Bundle;
use detection::calibration::Calibrator;
use detection::features::{Featurizer, Limits, Surroundings};
use learning::{CLASS_MIN_ROWS, Sample, Settings};
use std::sync::{Arc, OnceLock};
use threat::SourceId;

/// Number of training logins: ten times the minimum that an event class needs to get models.
const LOGINS: u64 = 10 * CLASS_MIN_ROWS as u64;

/// Returns a bundle trained on benign client traffic. It is trained once per process and shared by
/// all nodes and runs.
///
/// # Errors
/// Fails if training fails.
pub fn learnt() -> Result<Arc<Bundle>, String> {
    static LEARNT: OnceLock<Result<Arc<Bundle>, String>> = OnceLock::new();
    LEARNT.get_or_init(learn).clone()
}

fn learn() -> Result<Arc<Bundle>, String> {
    let mut decoder = intake::Decoder::new(SourceId(0), ingest::options());
    decoder.push(ingest::usual(LOGINS).as_bytes());
    decoder.finish();
    let (mut around, mut sample) = (Surroundings::default(), Sample::default());
    let mut featurizer = Featurizer::new(Limits::per_shard(1));
    while let Some(batch) = decoder.next_batch(true) {
        let batch = Arc::new(batch);
        let near = around.observe(&batch);
        let rows = (0..batch.events.len() as u32).collect();
        sample.add(&featurizer.extract(&batch, rows, &near, None), |_| true);
    }
    let (version, origin, class_rows) = (1, "logins that worked".to_owned(), CLASS_MIN_ROWS);
    let settings = Settings { seed: 1, version, origin, class_rows };
    let bundle = learning::train(&sample.blocks(), &settings, None);
    bundle.map(Arc::new).map_err(|error| format!("nothing was learnt: {error}"))
}

/// Returns an encoded copy of `bundle` that passes all integrity checks but flags every event as an
/// attack, because it is calibrated on impossibly low benign scores.
///
/// # Errors
/// Fails if the bundle cannot be built.
pub fn broken(bundle: &Bundle) -> Result<Vec<u8>, String> {
    let low: Vec<f32> = (0..100u8).map(|n| f32::from(n) - 1e6).collect();
    let mut classes = bundle.classes.clone();
    for (.., calibrator) in classes.values_mut().flat_map(|class| &mut class.models) {
        *calibrator = Calibrator::fit(&low).map_err(|error| error.to_string())?;
    }
    let made = Bundle::new(bundle.version + 1, bundle.seed, "broken", classes);
    made.and_then(|broken| broken.encode()).map_err(|error| error.to_string())
}
