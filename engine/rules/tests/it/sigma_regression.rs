//! Tests that every public SigmaHQ positive sample whose rule is available fires through
//! Watchfire's event view and routing. Skipped if the data is absent.

use crate::support::events;
use rules::{EventView, RuleSet, WindowValues};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use testkit::files_under;

/// Returns the rule IDs listed in a sample directory's `info.yml`.
fn rule_ids(info: &str) -> Vec<String> {
    let mut in_rules = false;
    let mut ids = Vec::new();
    for line in info.lines() {
        if !line.starts_with([' ', '-']) {
            in_rules = line.starts_with("rule_metadata:");
        } else if in_rules
            && let Some(id) = line.trim().trim_start_matches("- ").strip_prefix("id:")
        {
            ids.push(id.trim().to_owned());
        }
    }
    ids
}

#[test]
#[ignore = "needs public data"]
fn public_positives_fire() {
    let root = testkit::data("sigma");
    let files: Vec<(String, String)> = files_under(&root.join("rules"), "yml")
        .into_iter()
        .map(|p| (p.display().to_string(), fs::read_to_string(&p).expect("readable rule")))
        .collect();
    let (set, problems) = RuleSet::load_only(&files);
    println!("{} files, {} problems: {problems:?}", files.len(), problems.len());
    assert!(problems.len() * 100 <= files.len(), "over 1% of the public rules do not load");
    let known: BTreeSet<String> = set.rules().map(|r| r.id.to_owned()).collect();

    let window = WindowValues::default();
    let (mut present, mut missed) = (0, Vec::new());
    for info in files_under(&root.join("regression"), "yml") {
        let text = fs::read_to_string(&info).expect("readable info");
        let dir = info.parent().expect("a folder");
        for id in rule_ids(&text).into_iter().filter(|id| known.contains(id)) {
            present += 1;
            let fired = positives(dir).iter().any(|event| {
                let view = EventView::new(event, &window, &[]);
                set.matches(&view).iter().any(|hit| hit.id == id)
            });
            if !fired {
                missed.push(format!("{id} {}", dir.display()));
            }
        }
    }
    println!("{present} positives with their rule");
    assert!(missed.is_empty(), "{} of {present} did not fire: {missed:#?}", missed.len());
    assert!(present >= 69, "the data set is incomplete");
}

fn positives(dir: &Path) -> Vec<domain::Event> {
    files_under(dir, "json")
        .iter()
        .flat_map(|p| events(&fs::read_to_string(p).expect("readable positive")))
        .collect()
}
