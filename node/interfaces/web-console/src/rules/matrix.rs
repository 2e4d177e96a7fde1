//! The ATT&CK matrix: the techniques with enabled rules, and those that arriving logs cover.
//!
//! For each technique, `enabled` counts its enabled rules, `covered` those of them whose logs
//! arrive, and `missing` names the logs that the others need.

use super::head;
use crate::widgets::{icon, url_encode};
use crate::{Console, PageContent};
use admin::rules::{RuleCatalog, TacticCoverage, TechniqueCoverage};
use domain::technique;
use formatting::{plural, visible};
use maud::{Html, html};
use std::collections::BTreeSet;

/// The number of missing log sources that a cell names.
const MAX_NEEDED_SHOWN: usize = 2;

const LEDE: &str = "Only the enabled rules whose logs have arrived in the last 24 hours count. A \
    rare event in such a log counts for eight days. A rule detects only some variants of its \
    technique.";

pub async fn page(api: &Console, catalog: &RuleCatalog) -> PageContent {
    let seen = match api.findings().cluster() {
        Some(cluster) => cluster.seen_log_types().await.map_err(|error| error.to_string()),
        None => Err("this requires a cluster".to_owned()),
    };
    let tactics = catalog.coverage(seen.as_deref().unwrap_or_default());

    // A technique can appear under several tactics, but counts once.
    let count = |is_counted: fn(&TechniqueCoverage) -> bool| {
        let all = tactics.iter().flat_map(|tactic| &tactic.techniques);
        all.filter(|(_, coverage)| is_counted(coverage))
            .map(|(id, _)| id)
            .collect::<BTreeSet<_>>()
            .len()
    };
    let covered = count(is_covered);
    let enabled = count(|coverage| coverage.enabled > 0);

    // The header is shared with the list of rules, and `true` marks this page as the matrix.
    let head = match &seen {
        Ok(_) => {
            let title = format!("Your logs cover {covered} of {} techniques", count(|_| true));
            head(&title, LEDE, true)
        }
        Err(error) => {
            let lede = format!("The coverage by your logs is unknown: {error}.");
            head(&format!("{enabled} techniques have an enabled rule"), &lede, true)
        }
    };
    let matrix = html! {
        div.rule-matrix #rule-matrix { @for tactic in &tactics { (column(tactic, seen.is_ok())) } }
    };
    PageContent::single_column("ATT&CK coverage", head, vec![matrix])
}

const fn is_covered(technique: &TechniqueCoverage) -> bool {
    technique.covered > 0
}

/// Renders one tactic. `knows_logs` is false if the arriving log types could not be fetched.
fn column(coverage: &TacticCoverage, knows_logs: bool) -> Html {
    let TacticCoverage { tactic, techniques } = coverage;
    let (mut with_rules, without): (Vec<_>, Vec<_>) =
        techniques.iter().partition(|(_, coverage)| coverage.enabled > 0);
    with_rules.sort_by_key(|(_, coverage)| std::cmp::Reverse(coverage.covered));
    let covered = with_rules.iter().filter(|(_, coverage)| is_covered(coverage)).count();

    html! {
        section.panel aria-label=(tactic) {
            header {
                h2 { (tactic) }
                @if knows_logs { span.soft { (covered) " of " (techniques.len()) " covered" } }
            }
            ul { @for (id, coverage) in &with_rules { (cell(id, coverage, knows_logs)) } }
            @if !without.is_empty() {
                details {
                    summary { (without.len()) " without an enabled rule" }
                    ul { @for (id, coverage) in &without { (cell(id, coverage, knows_logs)) } }
                }
            }
        }
    }
}

fn cell(id: &str, coverage: &TechniqueCoverage, knows_logs: bool) -> Html {
    let &TechniqueCoverage { enabled, covered, ref missing, .. } = coverage;
    let rules = plural(enabled, "rule", "rules");
    let needed: Vec<_> = missing.iter().take(MAX_NEEDED_SHOWN).map(String::as_str).collect();
    let needed = needed.join(", ") + if missing.len() > MAX_NEEDED_SHOWN { ", …" } else { "" };

    let (state, mark, note) = match (enabled, covered) {
        (0, _) => ("no-rule", "off", "No enabled rule".to_owned()),
        _ if !knows_logs => ("unknown", "ask", rules),
        (_, 0) => ("no-logs", "bad", format!("No logs for {rules}: {needed}")),
        _ if covered == enabled => ("covered", "ok", format!("Covered by {rules}")),
        _ => {
            let active = plural(covered, "rule", "rules");
            let idle = enabled - covered;
            ("covered", "ok", format!("Covered by {active}. No logs for {idle} more: {needed}"))
        }
    };

    html! {
        li data-technique=(id) data-coverage=(state) {
            (icon(mark, mark))
            a href={ "/rules?technique=" (url_encode(id)) } { (visible(&technique::label(id))) }
            span { (visible(&note)) }
        }
    }
}
