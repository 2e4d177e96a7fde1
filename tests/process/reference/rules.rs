//! The reference page of the built-in rules.

use crate::support::scenarios::reference::{cell, check_page};
use domain::technique;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::fmt::Write as _;

/// The columns of the coverage table, each with the beginnings of its rule files' paths. A file
/// counts for the first column that matches.
const PLATFORMS: [(&str, &[&str]); 5] = [
    ("Windows", &["windows/"]),
    ("Linux", &["linux/"]),
    ("Cloud and identity", &["cloud/", "identity/", "api_calls"]),
    ("Web", &["web/"]),
    ("Network, logons and others", &[""]),
];

fn column_of(file: &str) -> usize {
    let matches = |prefixes: &[&str]| prefixes.iter().any(|prefix| file.starts_with(prefix));
    PLATFORMS.iter().position(|(_, prefixes)| matches(prefixes)).unwrap()
}

#[derive(Deserialize)]
struct Rule {
    title: String,
    description: String,
    level: String,
    tags: Vec<String>,
    falsepositives: Vec<String>,
}

impl Rule {
    fn technique(&self) -> Option<String> {
        let mut ids = self.tags.iter().filter_map(|tag| tag.strip_prefix("attack.t"));
        ids.find(|id| id.starts_with('1')).map(|id| format!("T{id}"))
    }

    fn row(&self) -> String {
        let (description, benign) =
            (cell(&self.description), cell(&self.falsepositives.join("; ")));
        format!("| {} | {} | {description} | {benign} |\n", cell(&self.title), self.level)
    }
}

#[test]
fn rules_page_is_current() {
    let mut by_technique: BTreeMap<Option<String>, Vec<Rule>> = BTreeMap::new();
    let mut coverage: BTreeMap<String, [usize; PLATFORMS.len()]> = BTreeMap::new();
    for (file, yaml) in built_in::rules() {
        for document in yaml_serde::Deserializer::from_str(yaml) {
            let rule = Rule::deserialize(document).unwrap();
            if let Some(id) = rule.technique() {
                coverage.entry(id[..5].to_owned()).or_default()[column_of(file)] += 1;
            }
            by_technique.entry(rule.technique()).or_default().push(rule);
        }
    }
    let mut page = format!(
        "# Built-in rules\n\nWatchfire has {} Sigma rules for {} MITRE ATT&CK techniques. A rule \
         covers only some variants of its\ntechnique. `watchfire rules list` shows the rule IDs; \
         see also [Rules](../guides/rules.md).\n\n## ATT&CK coverage\n\n\
         | Technique | {} |\n|---|{}\n",
        by_technique.values().map(Vec::len).sum::<usize>(),
        coverage.len(),
        PLATFORMS.map(|(name, _)| name).join(" | "),
        "---|".repeat(PLATFORMS.len()),
    );
    for (id, counts) in coverage {
        let counts = counts.map(|count| count.to_string()).join(" | ");
        writeln!(page, "| {} | {counts} |", technique::label(&id)).unwrap();
    }
    page += "\n## Window fields\n\nA rule can match on these aggregates over recent events, as it \
             matches on the fields of an event.\nFields that do not apply to an event are 0.\n\n\
             | Field | Meaning |\n|---|---|\n";
    for (name, meaning) in rules::WINDOW_FIELDS {
        writeln!(page, "| `window.{name}` | {} |", cell(meaning)).unwrap();
    }
    page += "\n## Rules by technique\n";
    for (id, rules) in by_technique {
        let heading = id.map_or("Alerts from other products".into(), |id| technique::label(&id));
        let columns = "| Rule | Level | Description | Benign causes |\n|---|---|---|---|";
        writeln!(page, "\n### {heading}\n\n{columns}").unwrap();
        page.extend(rules.iter().map(Rule::row));
    }
    check_page("lists/rules", &page);
}
