//! The report's tables: top entities, ground truth, sources and run details.
//!
//! *Ground truth* is the labels that a test data set gives its records.

use super::Column::{Left, Right};
use super::{plots, table_head};
use crate::accounts::{advice, factors};
use crate::digest;
use crate::model::{RunReport, SourceReport};
use crate::words::{absence, drift, shed_reason};
use formatting::{
    bytes, duration, number, percent, plural, time, truncate, visible, visible_record,
};
use maud::{Html, html};

/// Maximum rows in the entity tables, enough to show the top offenders.
const MAX_ENTITIES: usize = 15;

/// Quarantined records shown for a source in an unknown format. One is enough to identify the file.
const MAX_UNKNOWN_FORMAT_EXAMPLES: usize = 1;

/// Maximum quarantined records shown per source.
const MAX_QUARANTINE_EXAMPLES: usize = 5;

pub(super) fn entities(report: &RunReport) -> Html {
    let shown = &report.top_entities[..report.top_entities.len().min(MAX_ENTITIES)];
    let max_flagged = shown.iter().map(|entity| entity.flagged).max().unwrap_or(0).max(1) as f32;

    html! {
        section #entities aria-labelledby="entities-h" {
            h2 #entities-h { "Most flagged entities" }

            @if shown.is_empty() {
                p.empty { "None." }
            } @else {
                div.scroll { table.entities {
                    (table_head(&[
                        Left("Entity"),
                        Left("Kind"),
                        Right("Events"),
                        Right("Flagged"),
                        Left(""),
                        Right("% flagged"),
                        Right("Max score"),
                    ]))

                    tbody {
                        @for entity in shown {
                            tr {
                                th scope="row" { code { (visible(&entity.entity)) } }
                                td { (visible(&entity.kind)) }
                                td.r { (number(entity.events)) }
                                td.r { (number(entity.flagged)) }
                                td { (plots::share(entity.flagged as f32 / max_flagged)) }
                                td.r { (percent(entity.flagged, entity.events)) }
                                td.r {
                                    // Rule verdicts have no score.
                                    @if entity.max_score > 0.0 {
                                        (format!("{:.2}", entity.max_score))
                                    } @else {
                                        "–"
                                    }
                                }
                            }
                        }
                    }
                } }
            }
        }
    }
}

/// Renders the accounts whose logons put them at risk, if any.
pub(super) fn accounts(report: &RunReport) -> Html {
    let shown = &report.accounts[..report.accounts.len().min(MAX_ENTITIES)];
    if shown.is_empty() {
        return html! {};
    }

    html! {
        section #accounts aria-labelledby="accounts-h" {
            h2 #accounts-h { "Accounts at risk" }
            p.sub {
                "Risk measures how far an account's logons deviate from its own history, "
                "as log odds (3 is about 20 to 1), and halves every day. Thresholds: 3 medium, "
                "6 high, 12 critical."
            }

            div.scroll { table {
                (table_head(&[
                    Left("Account"),
                    Left("Level"),
                    Right("Risk"),
                    Left("Time"),
                    Left("Risk factors"),
                    Left("Recommended action"),
                ]))

                tbody {
                    @for account in shown {
                        tr {
                            th.n scope="row" { code { (visible(&account.account)) } }
                            td { span class=(format!("badge {}", account.level.name())) {
                                (account.level.name())
                            } }
                            td.r { (format!("{:.1}", account.risk)) }
                            td.n { (time(account.at)) }
                            td { (factors(account)) }
                            td { (advice(account)) }
                        }
                    }
                }
            } }
        }
    }
}

/// Renders new devices with their most unusual events, if any.
pub(super) fn new_devices(report: &RunReport) -> Html {
    if report.new_devices.is_empty() {
        return html! {};
    }

    html! {
        section #new-devices aria-labelledby="new-devices-h" {
            h2 #new-devices-h { "New devices" }
            p.sub {
                "These devices are absent from the training data, so the thresholds may not "
                "fit them. These events are not findings."
            }

            @for new in report.new_devices.iter().take(MAX_ENTITIES) {
                p { (digest::sentence(new)) }
                @if !new.unusual.is_empty() {
                    div.scroll { table {
                        (table_head(&[Left("Time"), Right("Score"), Left("Event")]))
                        tbody {
                            @for event in &new.unusual {
                                tr {
                                    td.n { (time(event.time)) }
                                    td.r { (format!("{:.2}", event.score)) }
                                    td { code { (visible(&event.summary)) } }
                                }
                            }
                        }
                    } }
                }
            }

            @if let Some(more) = digest::overflow_note(&report.new_devices, MAX_ENTITIES) {
                p { (more) }
            }
        }
    }
}

/// Renders the verdicts suppressed by exceptions, if any.
pub(super) fn suppressed(report: &RunReport) -> Html {
    if report.hidden.by.is_empty() {
        return html! {};
    }

    html! {
        section #hidden aria-labelledby="hidden-h" {
            h2 #hidden-h { "Suppressed by exceptions" }
            p.sub {
                (plural(report.hidden.verdicts, "event", "events")) " would have been reported. "
                "The Partial column counts events that an exception matched but that were still \
                 reported for another reason."
            }

            div.scroll { table {
                (table_head(&[
                    Left("Exception"),
                    Left("Scope"),
                    Left("Reason"),
                    Left("Added by"),
                    Left("Expires"),
                    Right("Events"),
                    Right("Partial"),
                ]))

                tbody {
                    @for entry in &report.hidden.by {
                        tr {
                            th.n scope="row" { code { (visible(&entry.exception)) } }
                            td { (visible(&entry.scope)) }
                            td { (visible(&entry.reason)) }
                            td { (visible(&entry.added_by)) }
                            td.n { (time(entry.until)) }
                            td.r { (number(entry.verdicts)) }
                            td.r { (number(entry.partly)) }
                        }
                    }
                }
            } }
        }
    }
}

pub(super) fn labelled(report: &RunReport) -> Html {
    let Some(labels) = &report.labelled else { return html! {} };
    html! {
        section #labels aria-labelledby="labels-h" {
            h2 #labels-h { "Ground truth" }
            p.sub {
                "The records carry ground-truth labels, which the detectors do not see. "
                "The table shows how many rows of each label were flagged."
            }

            div.scroll { table {
                (table_head(&[
                    Left("Label"),
                    Right("Rows"),
                    Right("Flagged"),
                    Left(""),
                    Right("% flagged"),
                ]))
                tbody {
                    @for (label, counts) in labels {
                        tr {
                            th scope="row" { (visible(label)) }
                            td.r { (number(counts.rows)) }
                            td.r { (number(counts.found)) }
                            td { (plots::share(counts.found as f32 / counts.rows.max(1) as f32)) }
                            td.r { (percent(counts.found, counts.rows)) }
                        }
                    }
                }
            } }
        }
    }
}

pub(super) fn sources(report: &RunReport) -> Html {
    html! {
        section #sources aria-labelledby="sources-h" {
            h2 #sources-h { "Sources" }
            p.sub {
                "Every record is accounted for: read = events + quarantined + skipped. "
                "Comments, headers and repeated records are skipped."
            }

            div.scroll { table {
                (table_head(&[
                    Left("Source"),
                    Left("Format"),
                    Right("Size"),
                    Right("Read"),
                    Right("Events"),
                    Right("Quarantined"),
                    Right("Skipped"),
                ]))

                tbody {
                    @for source in &report.sources {
                        tr {
                            th scope="row" { code { (visible(&source.name)) } }
                            td { (visible(source.format.name())) }
                            td.r { (bytes(source.counts.bytes)) }
                            td.r { (number(source.counts.read)) }
                            td.r { (number(source.counts.events)) }
                            td.r { (number(source.counts.quarantined)) }
                            td.r { (number(source.counts.comments)) }
                        }
                    }
                }
            } }

            @for source in &report.sources {
                (quality_changes(source)) (missing_fields(source)) (problems(source))
            }
        }
    }
}

/// Renders the changes in a source's data quality since its baseline period.
fn quality_changes(source: &SourceReport) -> Html {
    html! {
        @if !source.quality.is_empty() {
            h3 { "Data quality changes in " code { (visible(&source.name)) } }
            ul.troubles {
                @for note in &source.quality { li { (data_quality::describe_issue(note)) } }
                @if source.quality_dropped > 0 {
                    li.soft {
                        (plural(source.quality_dropped, "more change", "more changes"))
                        " not listed"
                    }
                }
            }
        }
    }
}

fn missing_fields(source: &SourceReport) -> Html {
    html! {
        @if !source.missing_fields.is_empty() {
            h3 { "Missing fields in " code { (visible(&source.name)) } }
            ul.troubles {
                @for count in &source.missing_fields {
                    li {
                        code { (count.field) } ": " (number(count.missing)) " of "
                        (number(count.events)) " " (count.class.name()) " events"
                    }
                }
            }
        }
    }
}

/// Renders a source's problems, and examples of its quarantined records, which were malformed.
fn problems(source: &SourceReport) -> Html {
    let has_problems = !source.problems.is_empty()
        || !source.quarantined.is_empty()
        || !source.counts.is_balanced();
    let shown = if source.is_unknown_format() {
        MAX_UNKNOWN_FORMAT_EXAMPLES
    } else {
        MAX_QUARANTINE_EXAMPLES
    };

    html! {
        @if has_problems {
            h3 { "Problems in " code { (visible(&source.name)) } }

            ul.troubles {
                @if !source.counts.is_balanced() {
                    li { "The record counts do not add up. Please report this as a bug." }
                }
                @for problem in &source.problems { li { (visible(problem)) } }
                @for record in source.quarantined.iter().take(shown) {
                    li {
                        "Line " (number(record.line)) ": " (visible(&record.reason))
                        pre.raw tabindex="0" aria-label="Quarantined record" {
                            (visible_record(&truncate(&record.excerpt, 200)))
                        }
                    }
                }
                @if source.counts.quarantined > shown as u64 {
                    li.soft {
                        (number(source.counts.quarantined)) " records were quarantined in total."
                    }
                }
            }
        }
    }
}

pub(super) fn run(report: &RunReport) -> Html {
    html! {
        section #run aria-labelledby="run-h" {
            h2 #run-h { "Run" }

            dl.facts.wide {
                dt { "Command" } dd { code { (visible(&report.command.join(" "))) } }
                dt { "Version" } dd { "Watchfire " (visible(&report.version)) }
                dt { "Started" } dd { (time(report.started)) }
                dt { "Finished" }
                dd { (time(report.finished)) ", after " (duration(report.elapsed_secs)) }
                dt { "False positive budget" } dd { (visible(&report.budget)) }
                @if let Some(bundle) = &report.bundle {
                    dt { "Bundle" }
                    dd {
                        (visible(&bundle.version)) " " code { (visible(&bundle.id)) }
                        ", trained on " (plural(bundle.rows, "benign row", "benign rows"))
                    }
                }
                @for missing in &report.verdicts.missing {
                    dt { "Missing detector" }
                    dd {
                        (missing.detector.name()) " in "
                        (plural(missing.verdicts, "event", "events")) ": " (absence(missing.reason))
                    }
                }
                @for status in &report.drift {
                    dt { "Drift" } dd { (drift(status)) }
                }
                (overload(report))
            }

            (bundle(report))
        }
    }
}

fn overload(report: &RunReport) -> Html {
    let overload = &report.overload;
    html! {
        @for (reason, count) in overload.shed.iter().filter(|(_, count)| **count > 0) {
            dt { "Shed" }
            dd { (plural(*count, "event", "events")) ": " (visible(shed_reason(reason))) }
        }
        @for (kind, count) in report.lost() {
            dt { "Limit" } dd { (kind.description()) ": " (number(count)) "; " (kind.advice()) }
        }
        @if overload.backpressure_stalls > 0 {
            dt { "Backpressure" }
            dd {
                (plural(overload.backpressure_stalls, "pause", "pauses"))
                " in reading while detection caught up"
            }
        }
    }
}

fn bundle(report: &RunReport) -> Html {
    let Some(bundle) = &report.bundle else { return html! {} };
    html! {
        div.scroll { table {
            caption { "Detectors by event class" }
            (table_head(&[
                Left("Class"),
                Left("Detectors"),
                Right("Benign rows"),
                Right("Threshold"),
            ]))

            tbody {
                @for (class, models) in &bundle.classes {
                    tr {
                        th scope="row" { (class.name()) }
                        td {
                            (models
                                .voters
                                .iter()
                                .map(|voter| voter.name())
                                .collect::<Vec<_>>()
                                .join(", "))
                        }
                        td.r { (number(models.rows)) }
                        td.r { (format!("{:.2}", models.threshold)) }
                    }
                }
            }
        } }
    }
}
