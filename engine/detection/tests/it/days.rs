//! Runs traffic through the rules, without models, and groups the results into incidents. The input
//! is either existing logs or generated traffic, which is written as Zeek logs and `auth.log` and
//! parsed back.

use detection::engine::Pipeline;
use detection::processor::VerdictProcessor;
use domain::FindingClass::{Exfiltration, InsiderMisuse};
use domain::{EventBatch, Finding, Incident, SourceId, SourceNames, Timestamp};
use flow_control::reorder::{MAX_REORDER_BYTES, ReorderBuffer};
use incidents::grouping::group;
use models::calibration::Budget;
use parsers::{Decoder, DecoderOptions};
use rules::RuleSet;
use std::path::PathBuf;
use std::sync::Arc;
use traffic::writers::{Format, Labelling, Writer};
use traffic::{Label, Scenario, Traffic};

/// Seconds of traffic written before each read, which is the maximum span of a batch.
const SLICE_SECONDS: f64 = 30.0;

/// The result of running a scenario.
pub struct RunReport {
    /// Number of records analyzed.
    pub events: u64,
    /// The incidents, most severe first.
    pub incidents: Vec<Incident>,
    /// The findings behind the incidents.
    pub findings: Vec<Finding>,
    /// The campaigns in the scenario.
    pub labels: Vec<Label>,
}

impl RunReport {
    /// Returns `true` if an actor of the campaign has a finding of the right class. Exfiltration
    /// also counts for an insider, whose account may have no history.
    pub fn detects(&self, label: &Label) -> bool {
        let class = label.kind.class();
        let fits = |found| found == class || (class, found) == (InsiderMisuse, Exfiltration);
        self.findings.iter().any(|t| fits(t.class) && label.actors.contains(&t.entity))
    }
}

struct Stream {
    writer: Box<dyn Writer>,
    written: Vec<u8>,
    decoder: Decoder,
}

fn streams(start: Timestamp) -> Vec<Stream> {
    let options = DecoderOptions { reference_year: 2026, ..DecoderOptions::default() };
    let formats = [Format::ZeekTsv, Format::AuthLog];
    let writers = formats.into_iter().flat_map(|format| format.streams(Labelling::Unlabelled));
    let stream = |(index, (_, mut writer)): (usize, (String, Box<dyn Writer>))| {
        let mut written = Vec::new();
        writer.begin(&mut written, start).unwrap();
        let decoder = Decoder::new(SourceId(index as u32), options.clone());
        Stream { writer, written, decoder }
    };
    writers.enumerate().map(stream).collect()
}

struct Analysis {
    pipeline: Pipeline,
    processor: VerdictProcessor,
    sequence: u64,
    events: u64,
}

impl Analysis {
    fn new(rules: &Arc<RuleSet>) -> Self {
        let budget = Budget::PerMillion(10.0);
        Self {
            pipeline: Pipeline::new(Arc::clone(rules), budget),
            processor: VerdictProcessor::new(rules, budget, 0, SourceNames::default()),
            sequence: 0,
            events: 0,
        }
    }

    fn report(mut self, labels: &[Label]) -> RunReport {
        let findings: Vec<Finding> = self.processor.aggregator.open_findings().cloned().collect();
        let incidents = group(&findings, &self.processor.filer.take_changed(&findings));
        RunReport { events: self.events, incidents, findings, labels: labels.to_vec() }
    }

    fn process(&mut self, mut batch: EventBatch) {
        batch.sequence = self.sequence;
        self.sequence += 1;
        self.events += batch.events.len() as u64;
        let batch = Arc::new(batch);
        let processed = self.pipeline.process(Arc::clone(&batch), None);
        self.processor.push(&batch, 1, processed.into_shard_verdicts());
        while self.processor.finalize_next().is_some() {}
    }

    /// Parses and analyzes the written logs, in batch time order.
    fn read(&mut self, streams: &mut [Stream]) {
        let mut batches = Vec::new();
        for stream in streams {
            stream.decoder.push(&stream.written);
            stream.written.clear();
            while let Some(batch) = stream.decoder.flush_batch() {
                batches.push(batch);
            }
        }
        batches.sort_by_key(|batch| batch.events.first().map(|event| event.time));
        batches.into_iter().for_each(|batch| self.process(batch));
    }
}

/// Runs a scenario through the rules.
pub fn run_scenario(rules: &Arc<RuleSet>, scenario: &Scenario) -> RunReport {
    let mut pipeline = Analysis::new(rules);
    let mut streams = streams(scenario.start);
    let mut traffic = Traffic::new(scenario).unwrap();
    let mut until = scenario.start.plus_secs(SLICE_SECONDS);
    while let Some(record) = traffic.next() {
        if record.time >= until {
            pipeline.read(&mut streams);
            until = record.time.plus_secs(SLICE_SECONDS);
        }
        for stream in &mut streams {
            stream.writer.write(&mut stream.written, &record, traffic.labels()).unwrap();
        }
    }
    pipeline.read(&mut streams);
    pipeline.report(traffic.labels())
}

/// Runs one sensor's logs through the rules.
pub fn run_logs(rules: &Arc<RuleSet>, files: &[PathBuf]) -> RunReport {
    let mut pipeline = Analysis::new(rules);
    let mut batches = Vec::new();
    for (index, file) in files.iter().enumerate() {
        let options = DecoderOptions { reference_year: 2005, ..DecoderOptions::default() };
        let mut decoder = Decoder::new(SourceId(index as u32), options);
        decoder.push(&std::fs::read(file).unwrap());
        decoder.finish();
        let mut order = ReorderBuffer::new(|_| 0);
        while let Some(batch) = decoder.flush_batch() {
            order.push(batch, MAX_REORDER_BYTES);
        }
        while order.finish() {
            batches.extend(order.pop());
        }
    }
    batches.sort_by_key(|batch: &EventBatch| batch.events.first().map(|event| event.time));
    batches.into_iter().for_each(|batch| pipeline.process(batch));
    pipeline.report(&[])
}
