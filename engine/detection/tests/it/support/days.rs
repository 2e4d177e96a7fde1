//! Runs traffic through the rules, without models, and groups the results into incidents. The input
//! is either existing logs or generated traffic, which is written as Zeek logs and `auth.log` and
//! parsed back.

use detection::calibration::Budget;
use detection::engine::Engine;
use detection::features::{Limits, Surroundings};
use detection::incidents::group;
use detection::judgement::{Judged, Judgement};
use detection::rules::RuleSet;
use flow::order::{Order, ROOM_BYTES};
use intake::{Decoder, Options};
use std::path::PathBuf;
use std::sync::Arc;
use threat::ThreatClass::{Exfiltration, InsiderMisuse};
use threat::{EventBatch, Incident, SourceId, SourceNames, Threat, Timestamp};
use traffic::writers::{Format, Writer};
use traffic::{Label, Scenario, Traffic};

/// Seconds of traffic written before each read, which is the maximum span of a batch.
const SLICE: f64 = 30.0;

/// The result of running a scenario.
pub struct Told {
    /// Number of records analyzed.
    pub events: u64,
    /// The incidents, most severe first.
    pub incidents: Vec<Incident>,
    /// The findings behind the incidents.
    pub threats: Vec<Threat>,
    /// The campaigns in the scenario.
    pub labels: Vec<Label>,
}

impl Told {
    /// Returns `true` if an actor of the campaign has a finding of the right class. Exfiltration
    /// also counts for an insider, whose account may have no history.
    pub fn finds(&self, label: &Label) -> bool {
        let class = label.kind.class();
        let fits = |told| told == class || (class, told) == (InsiderMisuse, Exfiltration);
        self.threats.iter().any(|t| fits(t.class) && label.actors.contains(&t.entity))
    }
}

struct Stream {
    writer: Box<dyn Writer>,
    written: Vec<u8>,
    decoder: Decoder,
}

fn streams(start: Timestamp) -> Vec<Stream> {
    let options = Options { reference_year: 2026, ..Options::default() };
    let formats = [Format::ZeekTsv, Format::AuthLog];
    let writers = formats.into_iter().flat_map(|format| format.streams(false));
    let stream = |(place, (_, mut writer)): (usize, (String, Box<dyn Writer>))| {
        let mut written = Vec::new();
        writer.begin(&mut written, start).unwrap();
        let decoder = Decoder::new(SourceId(place as u32), options.clone());
        Stream { writer, written, decoder }
    };
    writers.enumerate().map(stream).collect()
}

struct Judge {
    around: Surroundings,
    engine: Engine,
    judgement: Judgement,
    sequence: u64,
    events: u64,
}

impl Judge {
    fn new(rules: &Arc<RuleSet>) -> Self {
        let budget = Budget::PerMillion(10.0);
        Self {
            around: Surroundings::default(),
            engine: Engine::new(Limits::per_shard(1), Arc::clone(rules), budget),
            judgement: Judgement::new(rules, budget, 0, SourceNames::default()),
            sequence: 0,
            events: 0,
        }
    }

    fn told(&self, labels: &[Label]) -> Told {
        let threats: Vec<Threat> = self.judgement.folder.open().cloned().collect();
        let incidents = group(&threats, &self.judgement.tally.names);
        Told { events: self.events, incidents, threats, labels: labels.to_vec() }
    }

    fn judge(&mut self, mut batch: EventBatch) {
        batch.sequence = self.sequence;
        self.sequence += 1;
        self.events += batch.events.len() as u64;
        let batch = Arc::new(batch);
        let around = self.around.observe(&batch);
        let rows = (0..batch.events.len() as u32).collect();
        let (features, verdicts, inputs) = self.engine.process(&batch, rows, &around, None);
        let features = Arc::new(features);
        let judged = (0u32..).zip(verdicts.into_iter().zip(inputs));
        let judged = judged.map(|(place, (verdict, correlation))| {
            let features = Arc::clone(&features);
            Judged { features, place, verdict, correlation }
        });
        self.judgement.push(&batch, 1, judged.collect());
        while self.judgement.settle_next().is_some() {}
    }

    /// Parses and analyzes the written logs, in batch time order.
    fn read(&mut self, streams: &mut [Stream]) {
        let mut batches = Vec::new();
        for stream in streams {
            stream.decoder.push(&stream.written);
            stream.written.clear();
            while let Some(batch) = stream.decoder.next_batch(true) {
                batches.push(batch);
            }
        }
        batches.sort_by_key(|batch| batch.events.first().map(|event| event.time));
        batches.into_iter().for_each(|batch| self.judge(batch));
    }
}

/// Runs a scenario through the rules.
pub fn tell(rules: &Arc<RuleSet>, scenario: &Scenario) -> Told {
    let mut judge = Judge::new(rules);
    let mut streams = streams(scenario.start);
    let mut traffic = Traffic::new(scenario).unwrap();
    let mut until = scenario.start.plus_secs(SLICE);
    while let Some(record) = traffic.next() {
        if record.time >= until {
            judge.read(&mut streams);
            until = record.time.plus_secs(SLICE);
        }
        for stream in &mut streams {
            stream.writer.write(&mut stream.written, &record, traffic.labels()).unwrap();
        }
    }
    judge.read(&mut streams);
    judge.told(traffic.labels())
}

/// Runs one sensor's logs through the rules.
pub fn tell_logs(rules: &Arc<RuleSet>, files: &[PathBuf]) -> Told {
    let mut judge = Judge::new(rules);
    let mut batches = Vec::new();
    for (place, file) in files.iter().enumerate() {
        let options = Options { reference_year: 2005, ..Options::default() };
        let mut decoder = Decoder::new(SourceId(place as u32), options);
        decoder.push(&std::fs::read(file).unwrap());
        decoder.finish();
        let mut order = Order::new(|_| 0);
        while let Some(batch) = decoder.next_batch(true) {
            order.push(batch, ROOM_BYTES);
        }
        while order.finish() {
            batches.extend(order.pop());
        }
    }
    batches.sort_by_key(|batch: &EventBatch| batch.events.first().map(|event| event.time));
    batches.into_iter().for_each(|batch| judge.judge(batch));
    judge.told(&[])
}
