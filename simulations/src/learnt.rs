//! Model bundles for simulated clusters: a trained one and a deliberately broken one.

use crate::ingest;
use domain::SourceId;
use features::SiteFeaturizer;
use learning::{CLASS_MIN_ROWS, TrainingConfig, TrainingSample};
use models::bundle::Bundle;
use models::calibration::Calibrator;
use std::sync::{Arc, OnceLock};

/// Number of training logins: ten times the minimum that an event class needs to get models.
const TRAINING_LOGINS: u64 = 10 * CLASS_MIN_ROWS as u64;

/// Returns a bundle trained on benign client traffic. It is trained once per process and shared by
/// all nodes and runs.
pub fn trained_bundle() -> Result<Arc<Bundle>, String> {
    static BUNDLE: OnceLock<Result<Arc<Bundle>, String>> = OnceLock::new();
    BUNDLE.get_or_init(train).clone()
}

fn train() -> Result<Arc<Bundle>, String> {
    let mut decoder = parsers::Decoder::new(SourceId(0), ingest::options());
    decoder.push(ingest::benign_log(TRAINING_LOGINS).as_bytes());
    decoder.finish();

    let mut sample = TrainingSample::default();
    let mut featurizer = SiteFeaturizer::default();
    while let Some(batch) = decoder.flush_batch() {
        // There is no bundle to encode the features with yet, and every event is used.
        sample.add(&featurizer.extract(batch, None), |_| true);
    }

    let origin = "logins that worked".to_owned();
    let settings = TrainingConfig { seed: 1, version: 1, origin, class_rows: CLASS_MIN_ROWS };
    let bundle = learning::train(sample.blocks(), &settings, None);
    bundle.map(Arc::new).map_err(|error| format!("failed to train the test bundle: {error}"))
}

/// Returns an encoded copy of `bundle` that passes all integrity checks but flags every event as an
/// attack, because it is calibrated on impossibly low benign scores.
pub fn broken_bundle(bundle: &Bundle) -> Result<Vec<u8>, String> {
    let low: Vec<f32> = (0..100u8).map(|n| f32::from(n) - 1e6).collect();
    let mut classes = bundle.classes.clone();
    for model in classes.values_mut().flat_map(|class| &mut class.models) {
        model.calibrator = Calibrator::fit(&low).map_err(|error| error.to_string())?;
    }
    let made = Bundle::new(bundle.version + 1, bundle.seed, "broken", classes);
    made.and_then(|broken| broken.encode()).map_err(|error| error.to_string())
}
