//! Checks that every detector, format, rule, invariant and experiment file is registered.

use crate::workspace::{files, root, text};
use built_in::CASES_SUFFIX;
use domain::{DetectorKind, EventClass};
use models::detectors::CATALOGUE;
use models::detectors::voters;
use parsers::Format;
use rules::RuleSet;
use std::collections::BTreeSet;

const DETECTORS: &str = "engine/models/src/detectors/";
const FORMATS: &str = "engine/parsers/src/formats/";
const RULES: &str = "content/rules/";

/// Returns the names of the modules directly in `dir`. Their helpers live in subdirectories.
fn modules(dir: &str) -> BTreeSet<String> {
    let below = files().into_iter().filter_map(|f| f.strip_prefix(dir).map(str::to_owned));
    below
        .filter_map(|f| f.split(['/', '.']).next().map(str::to_owned))
        .filter(|name| name != "mod" && name != "tests")
        .collect()
}

#[test]
fn catalogue_lists_each_detector_once_in_order() {
    let kinds: Vec<DetectorKind> = CATALOGUE.iter().map(|e| e.kind).collect();
    assert_eq!(kinds, DetectorKind::PER_EVENT);
    let names: BTreeSet<&str> = kinds.iter().map(|k| k.name()).collect();
    assert_eq!(names.len(), CATALOGUE.len(), "two detectors of one name");
    let summaries: BTreeSet<&str> = CATALOGUE.iter().map(|e| e.summary).collect();
    assert_eq!(summaries.len(), CATALOGUE.len(), "two detectors of one summary");
    assert!(CATALOGUE.iter().all(|e| e.format > 0 && !e.summary.is_empty()));
}

#[test]
fn detectors_reject_invalid_artifacts() {
    for entry in CATALOGUE {
        for bytes in [&[][..], &[entry.format], &[entry.format.wrapping_add(1), 0, 0]] {
            assert!((entry.decode)(bytes).is_err(), "{} reads {bytes:?}", entry.kind.name());
        }
    }
}

#[test]
fn every_class_has_three_distinct_registered_voters() {
    for class in EventClass::ALL {
        let three: BTreeSet<DetectorKind> = voters(class).into_iter().collect();
        assert_eq!(three.len(), 3, "{} has a voter twice", class.name());
        assert!(three.iter().all(|kind| CATALOGUE.iter().any(|e| e.kind == *kind)));
    }
}

#[test]
fn every_invariant_and_experiment_is_registered() {
    const INVARIANTS: &str = "simulations/src/invariants/";
    let registered = text("simulations/src/invariants.rs");
    let (_, catalogue) = registered.split_once("catalogue![").expect("the catalogue");
    let mutant_tests = text("simulations/mutants.toml");
    for definition in text(&format!("{INVARIANTS}inline.rs")).split(" const ").skip(1) {
        let (name, _) = definition.split_once(':').unwrap();
        let id = definition.split('"').nth(1).unwrap();
        assert!(catalogue.contains(&format!("inline::{name},")), "{name} is not in CATALOGUE");
        assert!(mutant_tests.contains(&format!("\"{id}\"")), "no test has a mutant for {id}");
    }
    let has_one_invariant = |module: &String| !["test_bench", "inline"].contains(&&**module);
    for module in modules(INVARIANTS).into_iter().filter(has_one_invariant) {
        assert!(catalogue.contains(&format!("    {module},")), "{module} is not in CATALOGUE");
        let file = text(&format!("{INVARIANTS}{module}.rs"));
        assert!(file.contains("fn detects_"), "{module} has no test that detects a violation");
    }
    let library = text("simulations/src/library.rs");
    let experiments = crate::workspace::files();
    let experiments = experiments.iter().filter_map(|f| f.strip_prefix("simulations/experiments/"));
    for experiment in experiments {
        assert!(library.contains(&format!("experiments/{experiment}\")")), "{experiment}");
    }
}

#[test]
fn every_detector_file_is_in_the_catalogue() {
    let registered = text(&format!("{DETECTORS}mod.rs"));
    let modules = modules(DETECTORS);
    assert_eq!(modules.len(), CATALOGUE.len());
    for module in modules {
        assert!(registered.contains(&format!("{module}::ENTRY")), "{module} is not in CATALOGUE");
    }
}

#[test]
fn every_format_module_is_registered() {
    let registered = text(&format!("{FORMATS}mod.rs"));
    let mut modules = modules(FORMATS);
    // These serve all formats.
    modules
        .retain(|module| !["clock", "declared", "options", "wrapper"].contains(&module.as_str()));
    assert_eq!(modules.len(), Format::ALL.len());
    for module in modules {
        assert!(registered.contains(&format!("{module}::read(")), "{module} has no Format");
    }
}

#[test]
fn every_format_is_detected_in_its_golden_file() {
    for format in Format::ALL {
        let file = match format {
            Format::SuricataEve => "eve".to_owned(),
            Format::Csv => "csv_flows".to_owned(),
            other => other.name().replace('-', "_"),
        };
        let path = root().join(format!("engine/parsers/tests/golden/{file}.input"));
        // Read bytes, because the files include malformed records that are not valid UTF-8.
        let bytes = std::fs::read(path).unwrap();
        assert_eq!(Format::sniff(&bytes), Some(format), "{file}");
        assert_eq!(Format::parse(format.name()), Some(format));
    }
}

#[test]
fn built_in_rules_load_with_unique_ids() {
    let (set, problems) = RuleSet::load_with_built_in(&[]);
    let messages: Vec<String> =
        problems.iter().map(|p| format!("{}: {}", p.file, p.reason)).collect();
    assert!(messages.is_empty(), "{messages:#?}");
    let rules: Vec<_> = set.rules().collect();
    let mut ids = BTreeSet::new();
    for rule in &rules {
        let uuid = rule.id.len() == 36 && rule.id.bytes().filter(|b| *b == b'-').count() == 4;
        assert!(uuid, "{} has no id", rule.title);
        assert!(ids.insert(rule.id), "{} has the id of another rule", rule.title);
    }
    let titles = built_in::rules()
        .iter()
        .flat_map(|(_, text)| text.lines())
        .filter(|l| l.starts_with("title:"));
    assert_eq!(titles.count(), rules.len(), "a rule of the pack is not loaded");
}

#[test]
fn every_rule_file_is_in_the_pack() {
    let on_disk = files().into_iter().filter_map(|f| f.strip_prefix(RULES).map(str::to_owned));
    let on_disk = on_disk.filter(|f| f != "previous_titles.txt");
    let (cases, rules): (BTreeSet<String>, _) = on_disk.partition(|f| f.ends_with(CASES_SUFFIX));
    let names =
        |files: &[built_in::File]| files.iter().map(|(name, _)| (*name).to_owned()).collect();
    let packed: BTreeSet<String> = names(built_in::rules());
    assert_eq!(rules, packed);
    assert_eq!(cases, names(built_in::rule_cases()));
    for case in &cases {
        let counterpart = case.replace(CASES_SUFFIX, ".yml");
        assert!(packed.contains(&counterpart), "{case} lies beside no rule file");
    }
    for file in &packed {
        let counterpart = file.replace(".yml", CASES_SUFFIX);
        assert!(cases.contains(&counterpart), "{file} has no cases");
    }
}
