//! Keeps a mistake in the new version of a source from turning a working rule off.

use crate::documents::{apply_edits, key, split};
use crate::store::RuleSource;
use rules::RuleSet;
use std::collections::{BTreeMap, BTreeSet};

/// The result of loading a source.
struct Loaded {
    /// The rules and correlations by ID or, failing that, by title, as in [`key`].
    rules: BTreeMap<String, LoadedRule>,
    /// The file and the reason of each failure.
    failures: BTreeSet<(String, String)>,
}

struct LoadedRule {
    title: String,
    file: String,
}

impl Loaded {
    fn new(source: &RuleSource) -> Self {
        let (set, problems) = RuleSet::load_only(&Vec::from_iter(source.files.clone()));
        let rules = set.rules().map(|rule| {
            (rule.id.to_owned(), LoadedRule { title: rule.title.into(), file: rule.file.into() })
        });
        let failures = problems.into_iter().filter(|problem| !problem.loaded);
        Self {
            rules: rules.collect(),
            failures: failures.map(|problem| (problem.file, problem.reason)).collect(),
        }
    }

    /// Returns the rules that a `newer` version lacks, with their IDs.
    fn missing_from<'a>(
        &'a self,
        newer: &'a Self,
    ) -> impl Iterator<Item = (&'a String, &'a LoadedRule)> {
        self.rules.iter().filter(|(id, _)| !newer.rules.contains_key(*id))
    }
}

impl RuleSource {
    /// Restores each rule that loads in the `earlier` version but no longer does. Returns their
    /// titles. A rule that was deleted stays deleted.
    pub fn keep_working_rules(&mut self, earlier: &Self) -> Vec<String> {
        let offered = Loaded::new(self);
        if offered.failures.is_empty() {
            return Vec::new();
        }
        let working = Loaded::new(earlier);

        let is_lost = |id: &str| working.rules.contains_key(id) && !offered.rules.contains_key(id);
        let documents = earlier.files.values().flat_map(|text| split(text));
        let replacements: BTreeMap<String, String> = documents
            .filter_map(|document| Some((key(document)?, document)))
            .filter(|(id, _)| is_lost(id))
            .map(|(id, document)| (id.to_owned(), format!("{}\n", document.trim_end())))
            .collect();
        for text in self.files.values_mut() {
            if let Some(repaired) = apply_edits(text, &replacements) {
                *text = repaired;
            }
        }

        // A rule cannot be replaced on its own if the mistake hides its ID, or affects its whole
        // file. The file then stays as it was.
        let repaired = Loaded::new(self);
        let new_failures = repaired.failures.difference(&working.failures);
        let broken_files: BTreeSet<&String> = new_failures.map(|(file, _)| file).collect();
        for (_, LoadedRule { file, .. }) in working.missing_from(&repaired) {
            if let Some(text) = earlier.files.get(file).filter(|_| broken_files.contains(file)) {
                self.files.insert(file.clone(), text.clone());
            }
        }

        let result = Loaded::new(self);
        let kept = working.missing_from(&offered).filter(|(id, _)| result.rules.contains_key(*id));
        kept.map(|(_, rule)| rule.title.clone()).collect()
    }
}
