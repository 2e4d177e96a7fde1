//! The recommended response to an incident, by ATT&CK technique.
//!
//! The texts are in `recommendations.txt`. Each *block* of steps there is keyed by techniques,
//! finding classes or special cases such as `flood`.

use super::{FindingGroup, IncidentKey};
use domain::entity::Entity;
use domain::targets::{replicated_targets, target_account, target_call};
use domain::terms::TermKind;
use domain::{Filings, Finding, FindingClass, Severity};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// The most steps for an incident. More would not be read.
const MAX_STEPS: usize = 9;

/// Returns the steps for all of a group's findings, one sentence each. Those for the `worst_step`
/// of a confirmed activity come first.
///
/// Scores and counts differ between `detect` and a cluster, so the advice does not depend on them.
pub(super) fn advice(
    group: &FindingGroup<'_>,
    has_hostile_logon: bool,
    worst_step: Option<&Finding>,
    filings: &Filings,
) -> Vec<&'static str> {
    let mut leaders = leading_findings(&group.findings);
    leaders.sort_by_key(|finding| worst_step.is_none_or(|worst| worst.class != finding.class));
    let Some(&main) = leaders.first() else { return Vec::new() };
    let is_guessing = |finding: &&Finding| finding.class == FindingClass::BruteForce;
    let is_background = matches!(group.key, IncidentKey::Background { .. });
    if is_background && leaders.iter().any(is_guessing) {
        return block("background_guessing").unwrap_or_default();
    }

    let is_internal = |finding: &Finding| match &group.key {
        IncidentKey::Intrusion(source) => finding.entity != *source,
        key => matches!(key, IncidentKey::Internal(_)),
    };
    let significant: Vec<&Finding> =
        leaders.iter().copied().filter(|finding| is_significant(finding)).collect();
    let is_proven = has_hostile_logon && !significant.is_empty();
    let has = |class| significant.iter().any(|finding| finding.class == class);
    let has_spread = has(FindingClass::CommandAndControl) && has(FindingClass::LateralMovement);
    let is_serious = has_spread || significant.iter().any(|own| own.severity >= Severity::High);
    let is_corroborated =
        (significant.len() > 1 || worst_step.is_some()) && is_serious && is_internal(main);

    let mut all = Vec::new();
    if is_proven || is_corroborated {
        // The doubts in the steps for single findings no longer apply.
        let is_on_host = group.findings.iter().any(|finding| involves_host(finding));
        let key = match (has_hostile_logon, is_on_host) {
            (true, true) => "break_in",
            (true, false) => "service_break_in",
            (false, true) => "confirmed_on_host",
            (false, false) => "confirmed_account",
        };
        let remedy = |finding: &&Finding| block(&format!("confirmed_{}", finding.class.name()));
        all.extend(block(key));
        all.extend(significant.iter().filter_map(remedy));
    } else {
        let others = significant.iter().filter(|finding| finding.id != main.id);
        for finding in [&main].into_iter().chain(others) {
            all.push(steps(finding, technique(finding, filings), is_internal(finding)));
        }
    }

    // Later steps refer to earlier ones, so a block is taken as a whole or not at all.
    let mut advice = Vec::new();
    for steps in all {
        if advice.len() + steps.len() <= MAX_STEPS
            && !steps.iter().any(|step| advice.contains(step))
        {
            advice.extend(steps);
        }
    }
    advice
}

fn is_significant(finding: &Finding) -> bool {
    finding.severity >= Severity::Medium
        && finding.class != FindingClass::Anomaly
        && !finding.is_hypothesis()
}

/// Returns the first of the most severe findings of each class, the most severe first.
fn leading_findings<'a>(findings: &[&'a Finding]) -> Vec<&'a Finding> {
    let mut ranked = findings.to_vec();
    ranked.sort_by_cached_key(|finding| {
        let is_anomaly = finding.class == FindingClass::Anomaly;
        let doubt = (is_anomaly, Reverse(finding.severity), finding.is_hypothesis());
        (doubt, finding.first_seen, finding.id)
    });

    let mut classes = BTreeSet::new();
    ranked.retain(|finding| classes.insert(finding.class));
    ranked
}

/// Returns the technique of a finding's most severe event. Its filing ranks them alike on all
/// nodes, whereas its own depends on the order of merges.
fn technique<'a>(finding: &'a Finding, filings: &'a Filings) -> Option<&'a str> {
    let filed = filings.get(&finding.id).into_iter();
    let mut filed = filed.flat_map(|filing| filing.terms.of(TermKind::Technique));
    filed
        .find(|id| FindingClass::from_technique(id) == Some(finding.class))
        .filter(|_| !finding.is_denial_of_service())
        .or(finding.technique.as_deref())
}

/// Returns the steps for one finding. `is_internal` is `true` if it is about an internal host or
/// account.
fn steps(main: &Finding, technique: Option<&str>, is_internal: bool) -> Vec<&'static str> {
    if let Some(steps) = steps_without_host(main, is_internal) {
        return steps;
    }

    let special = match main.class {
        _ if is_internal => None,
        FindingClass::Scan if main.entity.crowd_target().is_some() => Some("flood"),
        FindingClass::Scan => Some("external_scan"),
        FindingClass::Anomaly => Some("external_anomaly"),
        _ => None,
    };

    // The most specific key with steps wins. The parent of `T1110.003` is `T1110`.
    let parent = technique.and_then(|id| id.split('.').next());
    let keys = [special, technique, parent, Some(main.class.name())];
    keys.into_iter().flatten().find_map(block).unwrap_or_default()
}

fn has_calls(finding: &Finding) -> bool {
    replicated_targets(finding).any(|target| target_call(target).is_some())
}

/// Returns whether a finding has no API calls, and a target that is not an account.
fn involves_host(finding: &Finding) -> bool {
    !has_calls(finding)
        && replicated_targets(finding).any(|target| target_account(target).is_none())
}

/// Returns the steps for a finding that involves none of the organization's hosts: one about API
/// calls, sign-ins to a service, or requests to an unnamed server.
fn steps_without_host(main: &Finding, is_internal: bool) -> Option<Vec<&'static str>> {
    if involves_host(main) {
        return None;
    }

    match &main.entity {
        _ if main.class == FindingClass::BruteForce => block("service_brute_force"),
        Entity::User(_) => {
            block(&format!("account_{}", main.class.name())).or_else(|| block("account"))
        }
        _ if has_calls(main) => block("anonymous_calls"),
        // The class describes activity on a server, but only its external client is named.
        _ if !is_internal && main.class.is_on_host() => block("external_requests"),
        _ => None,
    }
}

/// Returns the steps of the paragraph in `recommendations.txt` whose first line lists `key`. The
/// keys are separated by spaces, and each further line is a step that starts with a dash.
fn block(key: &str) -> Option<Vec<&'static str>> {
    static BLOCKS: LazyLock<BTreeMap<&str, Vec<&str>>> = LazyLock::new(|| {
        let mut blocks = BTreeMap::new();
        // The first paragraph is a comment.
        let paragraphs = built_in::recommendations().split("\n\n").skip(1);
        for (keys, text) in paragraphs.filter_map(|block| block.split_once('\n')) {
            let steps = || text.lines().filter_map(|line| line.strip_prefix("- ")).collect();
            for key in keys.split(' ') {
                blocks.entry(key).or_insert_with(steps);
            }
        }
        blocks
    });

    BLOCKS.get(key).cloned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rules::RuleSet;

    #[test]
    fn every_class_has_steps() {
        let special = [
            "background_guessing",
            "break_in",
            "service_break_in",
            "confirmed_on_host",
            "confirmed_account",
            "flood",
            "external_scan",
            "external_anomaly",
            "external_requests",
        ];
        let special =
            special.into_iter().chain(["account", "anonymous_calls", "service_brute_force"]);
        for key in FindingClass::ALL.map(FindingClass::name).into_iter().chain(special) {
            let steps = block(key).unwrap_or_default();
            assert!(steps.len() >= 2, "{key}");
            // Reports split the joined steps at these boundaries.
            assert!(steps.iter().all(|step| step.ends_with('.') && !step.contains(". ")), "{key}");
        }
    }

    #[test]
    fn every_built_in_technique_has_a_name_and_steps() {
        let rules = RuleSet::built_in();
        for id in rules.rules().filter_map(|rule| rule.technique) {
            assert!(domain::technique::name(id).is_some(), "{id}");
            assert!(block(id).or_else(|| block(&id[..5])).is_some(), "{id}");
        }
    }
}
