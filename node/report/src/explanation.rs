//! Renders the explanation of a finding for the terminal.

use super::evidence::rule_name;
use super::words::{absence, abstention};
use crate::terminal::lines::wrap;
use detection::counterfactual::{Change, Value};
use detection::dossier::{Dossier, Verified};
use detection::features::words;
use pipeline::explanation::{Explained, Models};
use std::fmt::{self, Write as _};
use text::{number, time, value, visible};
use threat::evidence::matched_rules;
use threat::{Ballot, Contribution, Example, Threat, VerdictSource, Vote};

/// Line width in characters, excluding the indent.
const WIDTH: usize = 94;

/// Maximum number of steps shown from a detector's decision path.
const STEPS: usize = 12;

/// Renders a finding's heading, followed by each of its example verdicts.
///
/// # Errors
/// Never fails in practice, because writing to a `String` cannot fail.
pub fn text(threat: &Threat, explained: &[Explained]) -> Result<String, fmt::Error> {
    let mut out = String::new();
    heading(&mut out, threat, explained)?;
    for (n, one) in explained.iter().enumerate() {
        let (all, what) = (number(threat.count), visible(&one.example.summary));
        writeln!(out, "\nExample {} of {all}: {what}", n + 1)?;
        example(&mut out, &one.example)?;
        match &one.models {
            Models::Learning => writeln!(out, "  no models voted: still learning")?,
            Models::Gone => {
                writeln!(out, "  bundle {:016x} is no longer kept", one.example.verdict.bundle)?;
            }
            Models::OtherClass => {
                let class = one.example.class.name();
                writeln!(out, "  the bundle has no models for {class} events")?;
            }
            Models::Decided { dossier, verified } => {
                decided(&mut out, dossier)?;
                verified.iter().try_for_each(|verified| verification(&mut out, verified))?;
            }
        }
    }
    Ok(out)
}

fn heading(out: &mut String, threat: &Threat, explained: &[Explained]) -> fmt::Result {
    let technique = threat.technique.as_deref().unwrap_or("no technique");
    let (class, entity) = (threat.class.title(), visible(&threat.entity.to_string()));
    writeln!(out, "{class} by {entity} ({technique})")?;
    writeln!(
        out,
        "  {} severity, {} verdicts, {} to {}",
        threat.severity.name(),
        number(threat.count),
        time(threat.first_seen),
        time(threat.last_seen)
    )?;
    let matched = matched_rules(explained.iter().map(|one| &one.example));
    let named = matched.iter().map(|rule| (&rule.hit.title, rule_name(rule)));
    // Findings stored by older releases lack examples for some rules.
    let titles = threat.rules.kept.keys();
    let others = titles.filter(|title| matched.iter().all(|rule| rule.hit.title != **title));
    for (title, name) in named.chain(others.map(|title| (title, visible(title)))) {
        // Findings from a cluster have no per-rule counts.
        let count = threat.rules.kept.get(title).filter(|count| **count > 1);
        let times = count.map_or(String::new(), |count| format!(", {} events", number(*count)));
        writeln!(out, "  rule: {name}{times}")?;
    }
    Ok(())
}

fn example(out: &mut String, example: &Example) -> fmt::Result {
    writeln!(out, "  read at {} line {}", visible(&example.source), example.position.line)?;
    writeln!(out, "  {}", visible(&example.raw))?;
    let verdict = &example.verdict;
    let threats = |v: &&Vote| matches!(v.ballot, Ballot::Voted { threat: true, .. });
    let by = match verdict.source {
        VerdictSource::Rules => "its rules alone",
        VerdictSource::Ml if verdict.votes.iter().filter(threats).count() < 2 => "its rules",
        VerdictSource::Ml => "the voters",
    };
    writeln!(out, "  decided by {by}, score {:.2}, bundle {:016x}", verdict.score, verdict.bundle)?;
    for vote in &verdict.votes {
        let said = match vote.ballot {
            Ballot::Voted { score, tail, threat } => {
                let p = 10f64.powf(-f64::from(tail));
                let side = if threat { "threat" } else { "benign" };
                format!("{side}: score {score:.3}, as rare as {p:.1e} of benign events")
            }
            Ballot::Abstained(why) => format!("abstains: {}", abstention(why)),
            Ballot::Missing(why) => format!("missing: {}", absence(why)),
        };
        writeln!(out, "    {:10} {said}", vote.detector.name())?;
    }
    for hit in &verdict.rules {
        let fields: Vec<String> =
            hit.fields.iter().map(|(k, v)| format!("{k}={}", visible(v))).collect();
        writeln!(out, "    rule       {} [{}]", hit.title, fields.join(", "))?;
    }
    example.contributions.iter().try_for_each(|c| contribution(out, c))
}

fn contribution(out: &mut String, c: &Contribution) -> fmt::Result {
    let seen = c.value.map_or_else(|| visible(&c.observed), value);
    let usual = match c.baseline {
        Some([low, middle, high]) => {
            format!("usually {} to {}, mostly {}", value(low), value(high), value(middle))
        }
        None => visible(&c.frequency_words().unwrap_or_default()),
    };
    writeln!(out, "    {:>4.0}% {} = {seen}: {usual}", c.share * 100.0, column(&c.feature))
}

/// Returns the description of a feature, or the bare name of a column from a user-supplied table.
fn column(name: &str) -> &str {
    words::column(name).unwrap_or(name)
}

/// Writes `text` under its heading, wrapped to the terminal width.
fn step_lines(out: &mut String, text: &str) -> fmt::Result {
    let mut lines = wrap(text, WIDTH).into_iter();
    writeln!(out, "    {}", lines.next().unwrap_or_default())?;
    lines.try_for_each(|line| writeln!(out, "      {line}"))
}

fn decided(out: &mut String, dossier: &Dossier) -> fmt::Result {
    for path in &dossier.paths {
        writeln!(out, "  how {} decided:", path.detector.name())?;
        for step in path.steps.iter().take(STEPS) {
            step_lines(out, &visible(step))?;
        }
    }
    for near in &dossier.nearest {
        let difference = |(name, here, there): &(String, f32, f32)| {
            format!("{} {} (here {})", column(name), value(*there), value(*here))
        };
        let all: Vec<String> = near.differences.iter().map(difference).collect();
        writeln!(out, "  a benign event at distance {:.2}:", near.distance)?;
        step_lines(out, &all.join(", "))?;
    }
    match &dossier.counterfactual {
        None => writeln!(out, "  no small change was found that makes it benign"),
        Some(changes) if changes.is_empty() => {
            writeln!(out, "  the voters alone judge it benign")
        }
        Some(changes) => {
            writeln!(out, "  it would be benign with:")?;
            let mut lines = changes.iter().map(|c| change(c, &dossier.columns));
            lines.try_for_each(|line| writeln!(out, "    {line}"))
        }
    }
}

/// Describes a counterfactual change that would make an event benign.
pub fn change(change: &Change, columns: &[String]) -> String {
    let name = columns.get(change.column).map_or("?", |name| column(name));
    match (&change.from, &change.to) {
        (Value::Number(from), Value::Number(to)) => {
            format!("{name} = {} instead of {}", value(*to), value(*from))
        }
        _ => format!("{name} = its most frequent benign value"),
    }
}

fn verification(out: &mut String, verified: &Verified) -> fmt::Result {
    for (detector, stored, now, same) in &verified.scores {
        let now = now.map_or("nothing".to_owned(), |s| s.to_string());
        let word = if *same { "identical" } else { "DIFFERENT" };
        writeln!(out, "  verify {:10} stored {stored}, now {now}: {word}", detector.name())?;
    }
    let word = if verified.inputs { "identical" } else { "DIFFERENT" };
    writeln!(out, "  verify inputs: {word}")
}
