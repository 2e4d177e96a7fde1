//! Looks up built-in rules by title, without loading them.

use domain::{FindingClass, Severity};
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// Pairs of a built-in rule's title in an earlier release and its current title.
pub static RENAMED: LazyLock<Vec<(&str, &str)>> = LazyLock::new(|| {
    let lines = built_in::previous_titles().lines();
    lines.filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(" | ")).collect()
});

/// Returns the current title of the built-in rule that was titled `name`, or else `name` itself.
pub fn current_title(name: &str) -> &str {
    let renamed = RENAMED.iter().find(|(previous, _)| previous.eq_ignore_ascii_case(name));
    renamed.map_or(name, |(_, current)| current)
}

/// Returns whether a rule reports connections at regular intervals. A stored finding identifies
/// its rules only by title, so these rules share the start of theirs.
pub fn is_beaconing_rule(title: &str) -> bool {
    title.starts_with("C2 beaconing")
}

/// The metadata of a built-in rule, for grouping. A finding stores only the titles of its rules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RuleSummary {
    pub level: Severity,
    /// The class of its first technique.
    pub class: Option<FindingClass>,
    /// Whether it is tagged with the technique Valid Accounts (T1078).
    pub involves_valid_account: bool,
}

/// Looks up a built-in rule by its current or a previous title.
pub fn summary(title: &str) -> Option<RuleSummary> {
    static SUMMARIES: LazyLock<BTreeMap<String, RuleSummary>> = LazyLock::new(|| {
        let documents = built_in::rules().iter().flat_map(|(_, text)| text.split("\n---\n"));
        let mut summaries: BTreeMap<_, _> = documents.filter_map(summarize).collect();
        for (previous, current) in RENAMED.iter() {
            if let Some(summary) = summaries.get(*current).copied() {
                summaries.insert((*previous).to_owned(), summary);
            }
        }
        summaries
    });
    SUMMARIES.get(title).copied()
}

/// Reads a rule's title and summary from its lines, because parsing the YAML of all rules would
/// delay every command that lists incidents. A test compares the result with the loaded rules.
fn summarize(document: &str) -> Option<(String, RuleSummary)> {
    let title = document.lines().find_map(|line| line.strip_prefix("title: "))?;
    // In single-quoted YAML, a quote is escaped by doubling it.
    let title = match title.strip_prefix('\'') {
        Some(quoted) => quoted.strip_suffix('\'')?.replace("''", "'"),
        None => title.trim_matches('"').to_owned(),
    };

    let level = document.lines().rev().find_map(|line| line.strip_prefix("level: "))?;
    let level = Severity::ALL.into_iter().find(|known| known.name().eq_ignore_ascii_case(level))?;

    let tags = document.lines().skip_while(|line| *line != "tags:").skip(1);
    let techniques: Vec<String> = tags
        .map_while(|line| line.strip_prefix("  - "))
        .filter_map(|tag| Some(format!("T{}", tag.strip_prefix("attack.t")?)))
        .collect();
    let class = techniques.first().and_then(|first| FindingClass::from_technique(first));
    let involves_valid_account = techniques.iter().any(|id| id.starts_with("T1078"));

    Some((title, RuleSummary { level, class, involves_valid_account }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_five_beaconing_rules_are_recognized() {
        let lines = built_in::rules().iter().flat_map(|(_, text)| text.lines());
        let titles = lines.filter_map(|line| line.strip_prefix("title: "));

        assert_eq!(titles.filter(|title| is_beaconing_rule(title)).count(), 5);
    }
}
