//! The report's tables: top entities, ground truth, sources and run details.

use super::Column::{Left, Right};
use super::{plots, t, table_head};
use crate::accounts::{advice, factors};
use crate::digest;
use crate::model::{RunReport, SourceReport};
use crate::words::{absence, drift, quality, shed_reason};
use maud::{Markup, html};
use text::{bytes, duration, number, percent, plural, time, truncate, visible_record};

/// Maximum rows in the entity tables, enough to show the top offenders.
const MAX_ENTITIES: usize = 15;

/// Quarantined records shown for a source in an unknown format. One is enough to identify the file.
const MAX_UNKNOWN_FORMAT_EXAMPLES: usize = 1;

/// Maximum quarantined records shown per source.
const MAX_QUARANTINE_EXAMPLES: usize = 5;

pub(super) fn entities(r: &RunReport) -> Markup {
    let shown = &r.top_entities[..r.top_entities.len().min(MAX_ENTITIES)];
    let max_flagged = shown.iter().map(|e| e.flagged).max().unwrap_or(0).max(1) as f32;
    html! {
        section #entities aria-labelledby="entities-h" {
            h2 #entities-h { "Most flagged entities" }
            @if shown.is_empty() {
                p.empty { "None." }
            } @else {
                div.scroll { table.entities {
                    (table_head(&[Left("Entity"), Left("Kind"), Right("Events"), Right("Flagged"),
                        Left(""), Right("% flagged"), Right("Max score")]))
                    tbody { @for e in shown { tr {
                        th scope="row" { code { (t(&e.entity)) } }
                        td { (t(&e.kind)) }
                        td.r { (number(e.events)) }
                        td.r { (number(e.flagged)) }
                        td { (plots::share(e.flagged as f32 / max_flagged)) }
                        td.r { (percent(e.flagged, e.events)) }
                        td.r {
                            // Rule verdicts have no score.
                            @if e.max_score > 0.0 { (format!("{:.2}", e.max_score)) } @else { "–" }
                        }
                    } } }
                } }
            }
        }
    }
}

/// Renders the accounts whose logons put them at risk, if any.
pub(super) fn accounts(r: &RunReport) -> Markup {
    let shown = &r.accounts[..r.accounts.len().min(MAX_ENTITIES)];
    if shown.is_empty() {
        return html! {};
    }
    html! {
        section #accounts aria-labelledby="accounts-h" {
            h2 #accounts-h { "Accounts at risk" }
            p.sub { "Risk measures how far an account's logons deviate from its own history, "
                "as log odds (3 is about 20 to 1), and halves every day. Thresholds: 3 medium, "
                "6 high, 12 critical." }
            div.scroll { table {
                (table_head(&[Left("Account"), Left("Level"), Right("Risk"), Left("Time"),
                    Left("Risk factors"), Left("Recommended action")]))
                tbody { @for a in shown { tr {
                    th.n scope="row" { code { (t(&a.account)) } }
                    td { span class=(format!("badge {}", a.level.name())) { (a.level.name()) } }
                    td.r { (format!("{:.1}", a.risk)) }
                    td.n { (time(a.at)) }
                    td { (factors(a)) }
                    td { (advice(a)) }
                } } }
            } }
        }
    }
}

/// Renders new devices with their most unusual events, if any.
pub(super) fn new_devices(r: &RunReport) -> Markup {
    if r.new_devices.is_empty() {
        return html! {};
    }
    html! {
        section #new-devices aria-labelledby="new-devices-h" {
            h2 #new-devices-h { "New devices" }
            p.sub { "These devices are absent from the training data, so the thresholds may not "
                "fit them. These events are not findings." }
            @for new in r.new_devices.iter().take(MAX_ENTITIES) {
                p { (digest::sentence(new)) }
                @if !new.unusual.is_empty() { div.scroll { table {
                    (table_head(&[Left("Time"), Right("Score"), Left("Event")]))
                    tbody { @for event in &new.unusual { tr {
                        td.n { (time(event.time)) }
                        td.r { (format!("{:.2}", event.score)) }
                        td { code { (t(&event.summary)) } }
                    } } }
                } } }
            }
            @if let Some(more) = digest::overflow_note(&r.new_devices, MAX_ENTITIES) {
                p { (more) }
            }
        }
    }
}

/// Renders the verdicts suppressed by exceptions, if any.
pub(super) fn suppressed(r: &RunReport) -> Markup {
    if r.hidden.by.is_empty() {
        return html! {};
    }
    html! {
        section #hidden aria-labelledby="hidden-h" {
            h2 #hidden-h { "Suppressed by exceptions" }
            p.sub { (plural(r.hidden.verdicts, "event", "events")) " would have been reported. "
                "The Partial column counts events that an exception matched but that were still \
                 reported for another reason." }
            div.scroll { table {
                (table_head(&[Left("Exception"), Left("Scope"), Left("Reason"), Left("Added by"),
                    Left("Expires"), Right("Events"), Right("Partial")]))
                tbody { @for entry in &r.hidden.by { tr {
                    th.n scope="row" { code { (t(&entry.exception)) } }
                    td { (t(&entry.scope)) }
                    td { (t(&entry.reason)) }
                    td { (t(&entry.added_by)) }
                    td.n { (time(entry.until)) }
                    td.r { (number(entry.verdicts)) }
                    td.r { (number(entry.partly)) }
                } } }
            } }
        }
    }
}

pub(super) fn labelled(r: &RunReport) -> Markup {
    let Some(labels) = &r.labelled else { return html! {} };
    html! {
        section #labels aria-labelledby="labels-h" {
            h2 #labels-h { "Ground truth" }
            p.sub { "The records carry ground-truth labels, which the detectors do not see. "
                "The table shows how many rows of each label were flagged." }
            div.scroll { table {
                (table_head(&[Left("Label"), Right("Rows"), Right("Flagged"), Left(""),
                    Right("% flagged")]))
                tbody { @for (label, l) in labels { tr {
                    th scope="row" { (t(label)) }
                    td.r { (number(l.rows)) }
                    td.r { (number(l.found)) }
                    td { (plots::share(l.found as f32 / l.rows.max(1) as f32)) }
                    td.r { (percent(l.found, l.rows)) }
                } } }
            } }
        }
    }
}

pub(super) fn sources(r: &RunReport) -> Markup {
    html! {
        section #sources aria-labelledby="sources-h" {
            h2 #sources-h { "Sources" }
            p.sub { "Every record is accounted for: read = events + quarantined + skipped. "
                "Comments, headers and repeated records are skipped." }
            div.scroll { table {
                (table_head(&[Left("Source"), Left("Format"), Right("Size"), Right("Read"),
                    Right("Events"), Right("Quarantined"), Right("Skipped")]))
                tbody { @for s in &r.sources { tr {
                    th scope="row" { code { (t(&s.name)) } }
                    td { (t(&s.format)) }
                    td.r { (bytes(s.counts.bytes)) }
                    td.r { (number(s.counts.read)) }
                    td.r { (number(s.counts.events)) }
                    td.r { (number(s.counts.quarantined)) }
                    td.r { (number(s.counts.comments)) }
                } } }
            } }
            @for s in &r.sources { (quality_changes(s)) (problems(s)) }
        }
    }
}

/// Renders the changes in a source's data quality since its baseline period.
fn quality_changes(s: &SourceReport) -> Markup {
    html! {
        @if !s.quality.is_empty() {
            h3 { "Data quality changes in " code { (t(&s.name)) } }
            ul.troubles {
                @for note in &s.quality { li { (quality(note)) } }
                @if s.quality_dropped > 0 {
                    li.soft { (plural(s.quality_dropped, "more change", "more changes"))
                        " not listed" }
                }
            }
        }
    }
}

fn problems(s: &SourceReport) -> Markup {
    let has_problems =
        !s.problems.is_empty() || !s.quarantined.is_empty() || !s.counts.is_balanced();
    let shown =
        if s.is_unknown_format() { MAX_UNKNOWN_FORMAT_EXAMPLES } else { MAX_QUARANTINE_EXAMPLES };
    html! {
        @if has_problems {
            h3 { "Problems in " code { (t(&s.name)) } }
            ul.troubles {
                @if !s.counts.is_balanced() {
                    li { "The record counts do not add up. Please report this as a bug." }
                }
                @for p in &s.problems { li { (t(p)) } }
                @for q in s.quarantined.iter().take(shown) {
                    li { "Line " (number(q.line)) ": " (t(&q.reason))
                        pre.raw tabindex="0" aria-label="Quarantined record" {
                            (visible_record(&truncate(&q.excerpt, 200))) } }
                }
                @if s.counts.quarantined > shown as u64 {
                    li.soft { (number(s.counts.quarantined)) " records were quarantined in total." }
                }
            }
        }
    }
}

pub(super) fn run(r: &RunReport) -> Markup {
    html! {
        section #run aria-labelledby="run-h" {
            h2 #run-h { "Run" }
            dl.facts.wide {
                dt { "Command" } dd { code { (t(&r.command.join(" "))) } }
                dt { "Version" } dd { "Watchfire " (t(&r.version)) }
                dt { "Started" } dd { (time(r.started)) }
                dt { "Finished" } dd { (time(r.finished)) ", after " (duration(r.elapsed_secs)) }
                dt { "False positive budget" } dd { (t(&r.budget)) }
                @if let Some(b) = &r.bundle {
                    dt { "Bundle" }
                    dd { (t(&b.version)) " " code { (t(&b.id)) } ", trained on "
                        (plural(b.rows, "benign row", "benign rows")) }
                }
                @for m in &r.verdicts.missing {
                    dt { "Missing detector" }
                    dd { (m.detector.name()) " in " (plural(m.verdicts, "event", "events"))
                        ": " (absence(m.reason)) }
                }
                @for d in &r.drift {
                    dt { "Drift" } dd { (drift(d)) }
                }
                (overload(r))
            }
            (bundle(r))
        }
    }
}

fn overload(r: &RunReport) -> Markup {
    let o = &r.overload;
    html! {
        @for (reason, n) in o.shed.iter().filter(|(_, n)| **n > 0) {
            dt { "Shed" } dd { (plural(*n, "event", "events")) ": " (t(shed_reason(reason))) }
        }
        @for (kind, count) in r.lost() {
            dt { "Limit" } dd { (kind.description()) ": " (number(count)) "; " (kind.advice()) }
        }
        @if o.backpressure_stalls > 0 {
            dt { "Backpressure" } dd { (plural(o.backpressure_stalls, "pause", "pauses"))
                " in reading while detection caught up" }
        }
    }
}

fn bundle(r: &RunReport) -> Markup {
    let Some(b) = &r.bundle else { return html! {} };
    html! {
        div.scroll { table {
            caption { "Detectors by event class" }
            (table_head(&[Left("Class"), Left("Detectors"), Right("Benign rows"),
                Right("Threshold")]))
            tbody { @for (class, c) in &b.classes { tr {
                th scope="row" { (class.name()) }
                td { (c.voters.iter().map(|v| v.name()).collect::<Vec<_>>().join(", ")) }
                td.r { (number(c.rows)) }
                td.r { (format!("{:.2}", c.threshold)) }
            } } }
        } }
    }
}
