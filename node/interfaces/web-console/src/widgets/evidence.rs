//! Renders the explanation of a verdict: model votes, matched rules and distinguishing features.

use crate::widgets::{bar, severity_tag, url_encode};
use domain::{Ballot, Contribution, Example, RuleHit};
use features::window_fields::{WINDOW_FIELDS, WINDOW_PREFIX, WindowField};
use formatting::{number, truncate, value, visible};
use maud::{Html, html};
use models::counterfactual::{FeatureChange, FeatureValue};
use models::descriptions::describe_column;
use pipeline::explanation::{ExplainedVerdict, ModelExplanation};
use report::graphics::{BaselinePlot, highest_tail};
use report::words::{
    MAX_FEATURES, absence, abstention, describe_baseline, describe_observed, odds, pretrained_vote,
};

/// The number of rules shown expanded, most severe first.
const MAX_EXPANDED_RULES: usize = 3;

/// The number of characters shown of a value from a log.
const MAX_VALUE_CHARS: usize = 120;

/// The width of the chart that shows a value against its baseline.
const WIDTH: f32 = 104.0;

fn feature_name(feature: &str) -> String {
    let words = describe_column(feature).unwrap_or(feature);
    let mut letters = words.chars();
    let first = letters.next().map(|first| first.to_uppercase().to_string()).unwrap_or_default();
    visible(&(first + letters.as_str()))
}

/// Formats a tail as a rarity, such as "1 in 1,000" for 3.
fn rarity(tail: f32) -> String {
    let one_in = odds(tail);
    // Round to two significant digits.
    let unit = 10f64.powf((one_in.log10().floor() - 1.0).max(0.0));
    let rounded = (one_in / unit).round() * unit;

    if rounded < 2.0 { "common".into() } else { format!("1 in {}", number(rounded as u64)) }
}

pub fn votes(example: &Example) -> Html {
    if let Some(vote) = pretrained_vote(&example.verdict) {
        return html! { p.note { (vote) } };
    }

    // The bars' scale reaches at least a tail of 4, and 10% beyond the highest vote.
    let top = highest_tail(&example.verdict.votes, 4.0) * 1.1;

    html! {
        table.votes.plain {
            caption.sr { "Rarity among benign events, by detector" }

            tbody {
                @for vote in example.verdict.relevant_votes() {
                    tr {
                        th scope="row" { (vote.detector.name()) }
                        @match vote.ballot {
                            Ballot::Voted { tail, flagged, .. } => {
                                @let class = if flagged { "odd" } else { "v" };
                                td.bar { (bar(f64::from(tail / top), None, class)) }
                                td { (rarity(tail)) }
                                td class=(if flagged { "high" } else { "soft" }) {
                                    (if flagged { "malicious" } else { "benign" })
                                }
                            }
                            Ballot::Abstained(reason) => {
                                td.soft colspan="3" { (abstention(reason)) }
                            }
                            Ballot::Missing(reason) => {
                                td.warn colspan="3" { "no score: " (absence(reason)) }
                            }
                        }
                    }
                }
            }
        }

        // A window summarizes hours of one host or account, so its rarity counts days.
        @if example.class == domain::EventClass::Window {
            p.note {
                "1 in 100 means that a benign host or account scores this high on one day in 100. \
                 The models report it if at least two of the three detectors agree."
            }
        } @else if example.verdict.is_supported_by_models() {
            p.note {
                "1 in 100 means that one benign event in 100 scores this high. The models report \
                 an event if at least two of the three detectors flag it."
            }
        }
    }
}

/// Renders the matched rules and their matching fields, most severe first.
pub fn rules(hits: &[RuleHit], is_linked: bool) -> Html {
    let mut all: Vec<&RuleHit> = hits.iter().collect();
    all.sort_by_key(|hit| std::cmp::Reverse(hit.severity));
    let (first, others) = all.split_at(all.len().min(MAX_EXPANDED_RULES));

    html! {
        ul.rules { @for hit in first { (rule_item(hit, is_linked)) } }
        @if !others.is_empty() {
            details.deeper {
                summary { (others.len()) " more" }
                ul.rules { @for hit in others { (rule_item(hit, is_linked)) } }
            }
        }
    }
}

/// Renders a rule's title, as a link to the rule if `is_linked`.
pub fn rule_link(title: &str, is_linked: bool) -> Html {
    let name = html! { b { (visible(title)) } };
    if is_linked {
        html! { a href={ "/rules?rule=" (url_encode(title)) } { (name) } }
    } else {
        name
    }
}

/// Returns a matched field's label and value. A window's counts are estimates, and rounded.
fn describe_field<'a>(field: &'a str, value: &str) -> (&'a str, String) {
    let name = field.strip_prefix(WINDOW_PREFIX);
    let window = WINDOW_FIELDS.iter().find(|(known, _)| Some(*known) == name);
    let label = match window {
        Some((_, description)) => description.split(". ").next().unwrap_or(description),
        None => formatting::field_label(field),
    };
    let is_count = name.and_then(WindowField::parse).is_some_and(WindowField::is_count);

    match value.parse::<f64>() {
        Ok(count) if is_count && count.fract() != 0.0 => (label, format!("about {count:.0}")),
        _ => (label, value.to_owned()),
    }
}

fn rule_item(hit: &RuleHit, is_linked: bool) -> Html {
    // The rule set's version is irrelevant to this event.
    let fields = hit.fields.iter().filter(|(field, _)| field != "rule_set");
    html! {
        li {
            (rule_link(&hit.title, is_linked)) " " (severity_tag(hit.severity))
            dl.facts {
                @for (field, value) in fields {
                    @let (label, value) = describe_field(field, value);
                    dt { (visible(label)) }
                    dd { (visible(&truncate(&value, MAX_VALUE_CHARS))) }
                }
            }
        }
    }
}

/// Describes the benign values: the 5th to 95th percentile, or the frequency of a category.
fn baseline_text(contribution: &Contribution) -> String {
    match contribution.baseline {
        Some([low, _, high]) if low < high => describe_baseline(contribution),
        Some([_, middle, _]) => format!("always {}", value(middle)),
        None => visible(&describe_baseline(contribution)),
    }
}

fn observed_text(contribution: &Contribution) -> String {
    describe_observed(contribution, MAX_VALUE_CHARS)
}

/// Renders a value against its baseline: a band from the 5th to the 95th percentile, with the
/// median.
fn range(contribution: &Contribution) -> Html {
    let Some(plot) = BaselinePlot::new(contribution, WIDTH, 5.0) else { return html! {} };
    let class = if plot.is_outside { "odd" } else { "v" };

    html! {
        svg.range viewBox="0 0 104 12" aria-hidden="true" {
            path.t d="M2 6h100" {}
            rect.usual x=(format!("{:.1}", plot.band_start)) y="2.5" height="7"
                width=(format!("{:.1}", plot.band_width)) {}
            path.med d=(format!("M{:.1} 2.5v7", plot.median)) {}
            circle class=(class) cx=(format!("{:.1}", plot.dot)) cy="6" r="3.4" {}
        }
    }
}

/// Renders the features that distinguish an event, most important first.
pub fn features(all: &[Contribution]) -> Html {
    html! {
        @if !all.is_empty() {
            h3 { "Top features" }
            div.scroll { table.features.plain {
                thead { tr {
                    th scope="col" { "Feature" } th.r scope="col" colspan="2" { "Share of score" }
                    th scope="col" { "Observed" } th scope="col" colspan="2" { "Benign baseline" }
                } }
                tbody {
                    @for contribution in all.iter().take(MAX_FEATURES) {
                        tr {
                            th scope="row" { (feature_name(&contribution.feature)) }
                            td.r { (format!("{:.0}%", contribution.share * 100.0)) }
                            td.share { (bar(f64::from(contribution.share), None, "v")) }
                            td { b { (observed_text(contribution)) } }
                            td.range-cell { (range(contribution)) }
                            td.soft { (baseline_text(contribution)) }
                        }
                    }
                }
            } }
        }
    }
}

/// Renders the most convincing reason: the top feature whose value lies outside its baseline.
pub fn main_reason(all: &[Contribution]) -> Option<Html> {
    let found = all.iter().find(|contribution| {
        contribution
            .value
            .zip(contribution.baseline)
            .is_some_and(|(value, [low, _, high])| value > high || value < low)
    })?;
    Some(html! {
        p.reason {
            (feature_name(&found.feature)) ": " strong.high { (observed_text(found)) }
            ", usually " (baseline_text(found))
        }
    })
}

fn describe_change(change: &FeatureChange, columns: &[String]) -> String {
    let feature = feature_name(columns.get(change.column).map_or("?", String::as_str));
    match (&change.from, &change.to) {
        (FeatureValue::Number(from), FeatureValue::Number(to)) => {
            format!("{feature} {} instead of {}", value(*to), value(*from))
        }
        _ => format!("the most common value of {feature}"),
    }
}

/// Renders the changes that would have made the event benign (the counterfactual), each model's
/// decision path and the nearest benign events.
pub fn model_details(explained: &ExplainedVerdict) -> Html {
    let ModelExplanation::Decided { dossier, .. } = &explained.models else {
        let reason = match &explained.models {
            ModelExplanation::Learning => "Detected by rules only: the models were still training.",
            ModelExplanation::Gone => "The models that scored this event are no longer stored.",
            _ => "Detected by rules only: no model covers this event class.",
        };
        return html! { p.note { (reason) } };
    };
    let describe = |change| describe_change(change, &dossier.columns);

    html! {
        @match &dossier.counterfactual {
            Some(changes) if !changes.is_empty() => {
                p.note {
                    "The event would have scored as benign if it had: "
                    (changes.iter().map(describe).collect::<Vec<_>>().join("; ")) "."
                }
            }
            Some(_) => { p.note { "The models alone score this event as benign." } }
            None if explained.example.verdict.pretrained_detector().is_some() => {}
            None => { p.note { "No small change would have made the event score as benign." } }
        }

        details.deeper {
            summary { "Decision paths and nearest benign events" }
            @for path in &dossier.paths {
                h4 { (path.detector.name()) }
                ol { @for step in path.steps.iter().take(12) { li { (visible(step)) } } }
            }
            @for neighbor in &dossier.nearest {
                h4 {
                    "Similar benign event at distance " (format!("{:.2}", neighbor.distance))
                    " (0 is identical)"
                }
                ul {
                    @for (feature, actual, benign) in &neighbor.differences {
                        li {
                            (feature_name(feature)) ": " (value(*benign))
                            " (this event: " (value(*actual)) ")"
                        }
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_need_no_knowledge_of_other_fields() {
        for (name, _) in WINDOW_FIELDS {
            let field = format!("{WINDOW_PREFIX}{name}");
            let (label, _) = describe_field(&field, "1");
            assert!(!label.contains('`') && !label.contains("; else 0"), "{name}: {label}");
        }
    }

    #[test]
    fn counts_are_rounded_but_ratios_are_not() {
        let (_, count) = describe_field("window.src.hosts_1m", "19.6");
        assert_eq!(count, "about 20");
        let (_, ratio) = describe_field("window.dns.subdomains_ratio_10m", "0.85");
        assert_eq!(ratio, "0.85");
    }
}
