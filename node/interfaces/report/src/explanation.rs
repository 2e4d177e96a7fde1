//! Renders the explanation of a finding for the terminal.
//!
//! A *contribution* is one feature's share of the score.

use super::evidence::{is_superseded, rule_name};
use crate::terminal::lines::wrap;
use crate::words::{absence, abstention, describe_baseline, line_in_log, odds};
use detection::dossier::{Dossier, Verification};
use domain::evidence::matched_rules;
use domain::technique;
use domain::{Ballot, Contribution, EventClass, Example, Finding, VerdictSource, Vote};
use formatting::{field_label, number, plural, time, value, visible};
use models::counterfactual::{FeatureChange, FeatureValue};
use models::descriptions;
use pipeline::explanation::{ExplainedVerdict, ModelExplanation};
use std::fmt::{self, Write as _};

/// Line width in characters, excluding the indent.
const WIDTH: usize = 94;

const MAX_STEPS: usize = 12;

/// Renders a finding's heading, followed by each of its example verdicts.
pub fn text(finding: &Finding, explained: &[ExplainedVerdict]) -> Result<String, fmt::Error> {
    let mut out = String::new();
    write_heading(&mut out, finding, explained)?;

    for (index, item) in explained.iter().enumerate() {
        let total = number(finding.count);
        let summary = visible(&item.example.summary);
        writeln!(out, "\nExample {} of {total}: {summary}", index + 1)?;
        write_example(&mut out, &item.example)?;

        match &item.models {
            ModelExplanation::Learning => writeln!(out, "  no score: models were still learning")?,
            ModelExplanation::Gone => {
                writeln!(out, "  bundle {:016x} is no longer stored", item.example.verdict.bundle)?;
            }
            ModelExplanation::OtherClass => {
                let class = item.example.class.name();
                writeln!(out, "  the model bundle has no models for {class} events")?;
            }
            ModelExplanation::Decided { dossier, verified } => {
                let verdict = &item.example.verdict;
                if verdict.pretrained_detector().is_some() {
                    // The other steps repeat the contributions.
                    for conclusion in dossier.paths.iter().filter_map(|path| path.steps.last()) {
                        writeln!(out, "  {conclusion}")?;
                    }
                } else if verdict.is_supported_by_models() {
                    write_dossier(&mut out, dossier)?;
                }
                if let Some(verification) = verified {
                    write_verification(&mut out, verification)?;
                }
            }
        }
    }
    Ok(out)
}

fn write_heading(
    out: &mut String,
    finding: &Finding,
    explained: &[ExplainedVerdict],
) -> fmt::Result {
    let technique = finding.technique.as_deref().map_or("no technique".into(), technique::label);
    writeln!(out, "{} ({technique})", visible(&finding.headline()))?;
    let severity = finding.severity.name();
    let events = plural(finding.count, "matching event", "matching events");
    let first = time(finding.first_seen);
    let last = time(finding.last_seen);
    writeln!(out, "  {severity} severity, {events}, {first} to {last}")?;

    let matched = matched_rules(explained.iter().map(|item| &item.example));
    let named = matched
        .iter()
        .filter(|rule| !is_superseded(rule.hit, rule.example))
        .map(|rule| (&rule.hit.title, rule_name(rule)));
    // Findings stored by older releases lack examples for some rules.
    let titles = finding.rules.counts.keys();
    let others = titles.filter(|title| matched.iter().all(|rule| rule.hit.title != **title));
    for (title, name) in named.chain(others.map(|title| (title, visible(title)))) {
        // Findings from a cluster have no real per-rule counts, so only those above 1 are shown.
        let count = finding.rules.counts.get(title).filter(|count| **count > 1);
        let times = count.map_or(String::new(), |count| format!(", {} events", number(*count)));
        writeln!(out, "  rule: {name}{times}")?;
    }
    Ok(())
}

fn write_example(out: &mut String, example: &Example) -> fmt::Result {
    let line = line_in_log(example).map_or_else(String::new, |line| format!(" line {line}"));
    writeln!(out, "  source: {}{line}", visible(&example.source))?;
    writeln!(out, "  {}", visible(&example.raw))?;
    for (name, value) in &example.context {
        writeln!(out, "  context: {} = {}", visible(name), visible(value))?;
    }

    let verdict = &example.verdict;
    let is_positive = |vote: &&Vote| matches!(vote.ballot, Ballot::Voted { flagged: true, .. });
    let decider = match verdict.source {
        VerdictSource::Rules => "rules alone",
        VerdictSource::Ml if verdict.pretrained_detector().is_some() => "a pretrained model",
        // The detectors need two of three votes. With fewer, a rule flagged the event.
        VerdictSource::Ml if verdict.votes.iter().filter(is_positive).count() < 2 => "rules",
        VerdictSource::Ml => "the detectors",
    };
    if verdict.pretrained_detector().is_some() {
        writeln!(out, "  decided by {decider}, bundle {:016x}", verdict.bundle)?;
    } else if verdict.is_supported_by_models() {
        writeln!(
            out,
            "  decided by {decider}, score {:.2}, bundle {:016x}",
            verdict.score, verdict.bundle
        )?;
    } else {
        writeln!(out, "  decided by {decider}")?;
    }

    for vote in verdict.relevant_votes() {
        writeln!(out, "    {:10} {}", vote.detector.name(), describe_vote(vote, example.class))?;
    }
    for hit in &verdict.rules {
        let fields: Vec<String> = hit
            .fields
            .iter()
            .map(|(name, value)| format!("{}={}", field_label(name), visible(value)))
            .collect();
        writeln!(out, "    rule       {} [{}]", hit.title, fields.join(", "))?;
    }
    for contribution in example.relevant_contributions() {
        match verdict.votes[0] {
            Vote { detector, ballot: Ballot::Voted { score, .. } } if detector.is_pretrained() => {
                let addend = contribution.share * score;
                writeln!(out, "    {addend:>+5.1} {}", visible(&contribution.observed))?;
            }
            _ => write_contribution(out, contribution)?,
        }
    }
    Ok(())
}

fn describe_vote(vote: &Vote, class: EventClass) -> String {
    match vote.ballot {
        Ballot::Voted { score, .. } if vote.detector.is_pretrained() => {
            format!("suspicious: score {score:.1}")
        }
        Ballot::Voted { score, tail, flagged } => {
            let odds = number(odds(tail).round() as u64);
            let side = if flagged { "anomalous" } else { "benign" };
            let rarity = match class {
                // A window summarizes hours of one host or account, so its rarity counts days.
                EventClass::Window => format!("expected once in {odds} days of one entity"),
                _ => format!("1 in {odds} benign events scores as high"),
            };
            format!("{side}: score {score:.3}; {rarity}")
        }
        Ballot::Abstained(reason) => format!("abstained: {}", abstention(reason)),
        Ballot::Missing(reason) => format!("missing: {}", absence(reason)),
    }
}

fn write_contribution(out: &mut String, contribution: &Contribution) -> fmt::Result {
    let observed = contribution.value.map_or_else(|| visible(&contribution.observed), value);
    let prefix = if contribution.baseline.is_some() { "baseline " } else { "" };
    let usual = visible(&describe_baseline(contribution));
    let share = contribution.share * 100.0;
    let feature = feature_label(&contribution.feature);
    let separator = if usual.is_empty() { "" } else { ": " };
    writeln!(out, "    {share:>4.0}% {feature} = {observed}{separator}{prefix}{usual}")
}

/// Returns the description of a feature, or the bare name of a column from a user-supplied table.
fn feature_label(name: &str) -> &str {
    descriptions::describe_column(name).unwrap_or(name)
}

/// Writes `text` under its heading, wrapped to the terminal width.
fn write_wrapped(out: &mut String, text: &str) -> fmt::Result {
    let mut lines = wrap(text, WIDTH).into_iter();
    writeln!(out, "    {}", lines.next().unwrap_or_default())?;
    for line in lines {
        writeln!(out, "      {line}")?;
    }
    Ok(())
}

/// Writes the models' reasons: each detector's decision path, the most similar benign events, and
/// the changes that would have made the event benign.
fn write_dossier(out: &mut String, dossier: &Dossier) -> fmt::Result {
    for path in &dossier.paths {
        writeln!(out, "  decision path of {}:", path.detector.name())?;
        for step in path.steps.iter().take(MAX_STEPS) {
            write_wrapped(out, &visible(step))?;
        }
    }

    for neighbor in &dossier.nearest {
        let difference = |(name, observed, benign): &(String, f32, f32)| {
            format!("{} {} (observed {})", feature_label(name), value(*benign), value(*observed))
        };
        let all: Vec<String> = neighbor.differences.iter().map(difference).collect();
        let distance = neighbor.distance;
        writeln!(out, "  similar benign event at distance {distance:.2} (0 means identical):")?;
        write_wrapped(out, &all.join(", "))?;
    }

    match &dossier.counterfactual {
        None => writeln!(out, "  no small change would make the event score as benign"),
        Some(changes) if changes.is_empty() => {
            writeln!(out, "  without the rules, the detectors score the event as benign")
        }
        Some(changes) => {
            writeln!(out, "  the event would score as benign with these values:")?;
            for change in changes {
                writeln!(out, "    {}", describe_change(change, &dossier.columns))?;
            }
            Ok(())
        }
    }
}

/// Describes a counterfactual change that would make an event benign.
pub fn describe_change(change: &FeatureChange, columns: &[String]) -> String {
    let name = columns.get(change.column).map_or("?", |name| feature_label(name));
    match (&change.from, &change.to) {
        (FeatureValue::Number(from), FeatureValue::Number(to)) => {
            format!("{name} = {} instead of {}", value(*to), value(*from))
        }
        _ => format!("{name} = its most frequent benign value"),
    }
}

/// Writes whether scoring the event again has reproduced the stored scores and inputs.
fn write_verification(out: &mut String, verified: &Verification) -> fmt::Result {
    for (detector, stored, now, same) in &verified.scores {
        let now = now.map_or("no score".to_owned(), |score| score.to_string());
        let word = if *same { "identical" } else { "DIFFERENT" };
        writeln!(out, "  verify {:10} stored {stored}, now {now}: {word}", detector.name())?;
    }

    let word = if verified.inputs { "identical" } else { "DIFFERENT" };
    writeln!(out, "  verify inputs: {word}")
}
