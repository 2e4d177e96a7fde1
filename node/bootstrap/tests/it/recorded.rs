//! Runs the built-in rules against public recordings of attacks on hosts.

use domain::{RuleHit, Severity, SourceId};
use host::{ByteSource, InputLocation, walk};
use parsers::{Decoder, DecoderOptions};
use ring::digest::{SHA256, digest};
use rules::{Correlator, EventView, RuleSet, WindowValues};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// Returns the files of data set `name` that have the given suffix, grouped by parent directory.
fn recordings(name: &str, suffix: &str) -> BTreeMap<PathBuf, Vec<InputLocation>> {
    let root = testkit::data(name);
    let mut found: BTreeMap<PathBuf, Vec<InputLocation>> = BTreeMap::new();
    for input in walk(&[root]).inputs {
        let path = PathBuf::from(input.location.to_string());
        if path.to_string_lossy().ends_with(suffix) {
            found.entry(path.parent().unwrap().to_owned()).or_default().push(input.location);
        }
    }
    found
}

/// Returns the rule hits in a recording that are severe enough to create a finding.
fn rule_hits(rules: &RuleSet, place: &InputLocation) -> Vec<RuleHit> {
    let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
    let mut source = ByteSource::open(place).unwrap();
    let mut chunk = Vec::new();
    while source.read_chunk(&mut chunk).unwrap() > 0 {
        decoder.push(&chunk);
        chunk.clear();
    }
    decoder.finish();
    let (mut correlator, window) = (Correlator::new(rules), WindowValues::default());
    let mut hits = Vec::new();
    while let Some(batch) = decoder.flush_batch() {
        for event in &batch.events {
            let matched = rules.evaluate(&EventView::new(event, &window, batch.raw(event)));
            hits.extend(matched.hits);
            hits.extend(matched.correlation.iter().flat_map(|input| correlator.feed(input)));
        }
    }
    hits.retain(|hit| hit.severity >= Severity::Low);
    hits
}

/// Returns whether rules were written from this recording. The others are held out for benchmarks.
fn is_used_for_tuning(place: &InputLocation) -> bool {
    let checksums = include_str!("../../../../benchmarks/expected/windows-tuning.txt");
    let checksum = digest(&SHA256, &std::fs::read(place.to_string()).unwrap());
    checksums.contains(&formatting::hex(checksum.as_ref())[..12])
}

#[test]
#[ignore = "needs public data"]
fn recorded_windows_attacks_match_their_technique() {
    let recordings = recordings("evtx-mitre", ".evtx");
    let rules = RuleSet::built_in();
    let (mut all, mut named, mut missed) = (0, 0, Vec::new());
    for (dir, places) in recordings {
        let technique = dir.file_name().unwrap().to_string_lossy().into_owned();
        for place in places.into_iter().filter(is_used_for_tuning) {
            all += 1;
            let hits = rule_hits(&rules, &place);
            let techniques: BTreeSet<_> = hits.iter().filter_map(|h| h.technique.clone()).collect();
            if techniques.iter().any(|t| t.split('.').next() == Some(&technique)) {
                named += 1;
            } else {
                missed.push(format!("{place}: {techniques:?}"));
            }
        }
    }
    println!("{named} of {all} identified; missed: {missed:#?}");
    assert_eq!(all, 120);
    assert!(named >= 75, "{named}");
}

#[test]
#[ignore = "needs public data"]
fn builtin_rules_detect_sigma_regression_samples() {
    let recordings = recordings("sigma/regression", ".json");
    let rules = RuleSet::built_in();
    let all = recordings.len();
    let found = |places: &Vec<InputLocation>| {
        places.iter().any(|place| !rule_hits(&rules, place).is_empty())
    };
    let found = recordings.values().filter(|places| found(places)).count();
    println!("{found} of {all} detected");
    assert!(found >= 45, "{found} of {all}");
}
