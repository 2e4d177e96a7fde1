//! Models trained on synthetic traffic.

#![expect(clippy::unwrap_used, reason = "test support: a panic fails the test")]

use domain::EventBatch;
use features::SiteFeaturizer;
use learning::{CLASS_MIN_ROWS, TrainingConfig, TrainingSample};
use models::bundle::Bundle;
use std::fmt::Write as _;

/// Generates benign office flows in Zeek format.
pub fn flows(seed: u64, count: u64) -> Vec<EventBatch> {
    let fields = "ts\tuid\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tservice\tduration\t\
                  orig_bytes\tresp_bytes\tconn_state";
    let types =
        "time\tstring\taddr\tport\taddr\tport\tenum\tstring\tinterval\tcount\tcount\tstring";
    let mut text = format!("#separator \\x09\n#unset_field\t-\n#path\tconn\n#fields\t{fields}\n");
    writeln!(text, "#types\t{types}").unwrap();

    let mut rng = domain::entropy::Rng::new(seed);
    let mut below = |n: u64| rng.next_u64() % n;
    for n in 0..count {
        let time = 1_767_600_000.0 + n as f64 / 5.0;
        let host = below(200);
        let server = below(4);
        let (port, service) =
            [(443, "ssl"), (80, "http"), (25, "smtp"), (22, "ssh")][server as usize];
        let from = 49_152 + below(16_000);
        let duration = 0.05 + below(2_000) as f64 / 1e3;
        let up = 300 + below(1_500);
        let down = 2_000 + below(40_000);
        writeln!(
            text,
            "{time:.6}\tC{n}\t10.0.0.{host}\t{from}\t10.0.1.{server}\t{port}\ttcp\t{service}\t\
             {duration:.6}\t{up}\t{down}\tSF"
        )
        .unwrap();
    }

    let mut decoder = parsers::Decoder::new(domain::SourceId(0), Default::default());
    decoder.push(text.as_bytes());
    decoder.finish();
    let batches: Vec<_> = std::iter::from_fn(|| decoder.flush_batch()).collect();
    assert_eq!(batches.iter().map(|batch| batch.events.len() as u64).sum::<u64>(), count);
    batches
}

/// Extracts the features of `rows` generated flows, and trains a bundle on all of them. `before` is
/// an earlier bundle, whose models training may retain.
fn train(seed: u64, rows: u64, before: Option<&Bundle>) -> Bundle {
    let mut sample = TrainingSample::default();
    let mut featurizer = SiteFeaturizer::default();
    for batch in flows(seed, rows) {
        sample.add(&featurizer.extract(batch, None), |_| true);
    }

    let settings = TrainingConfig {
        seed,
        version: 1,
        origin: "a test".to_owned(),
        class_rows: CLASS_MIN_ROWS,
    };
    learning::train(sample.blocks(), &settings, before).unwrap()
}

pub fn trained(seed: u64) -> Bundle {
    train(seed, 3_000, None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::EventClass;

    #[test]
    fn models_are_not_replaced_by_ones_with_fewer_rows() {
        let good = trained(1);
        assert_eq!(train(1, 1_000, Some(&good)).hash, good.hash);
        assert_eq!(train(1, 3_100, Some(&good)).classes[&EventClass::Flow].rows, 3_100);
        // Models from another seed are not reused.
        assert_eq!(train(2, 1_000, Some(&good)).classes[&EventClass::Flow].rows, 1_000);
    }
}
