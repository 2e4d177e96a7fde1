//! Renders a run report as a self-contained HTML page that makes no network requests.

mod svg;

use super::{ReportEntry, RunReport, format_measure};
use crate::experiment::WorldKind;
use crate::plan::{Micros, PlannedFault};
use crate::run::{Run, RunVerdict};
use maud::{DOCTYPE, Html, html};

const STYLE: &str = include_str!("html/style.css");
const SCRIPT: &str = include_str!("html/script.js");

/// Renders the page. The same run always produces the same bytes.
pub fn page(run: &Run, file: &RunReport) -> String {
    // The nonce derives from the run, because a random one would change the page's bytes.
    let nonce = format!("{}{:x}", file.trace_hash, file.seed);
    let policy = format!(
        "default-src 'none'; script-src 'nonce-{nonce}'; style-src 'nonce-{nonce}'; \
         base-uri 'none'; form-action 'none'"
    );

    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content=(policy);
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title {
                    (file.plan.experiment) " seed " (file.seed) ": " (verdict_label(file.verdict))
                }
                style nonce=(nonce) { (Html::from_already_escaped_const(STYLE)) }
            }
            body {
                (head(file))
                main {
                    h2 { "Timeline" }
                    div.scroll { (svg::timeline(run)) }
                    (legend())
                    (invariants(file))
                    (faults(file))
                    (numbers(file))
                    (violation_context(run, file))
                }
                script nonce=(nonce) { (Html::from_already_escaped_const(SCRIPT)) }
            }
        }
    }
    .into_string()
}

const fn verdict_label(verdict: RunVerdict) -> &'static str {
    match verdict {
        RunVerdict::Pass => "pass",
        RunVerdict::Inconclusive => "inconclusive",
        RunVerdict::Fail => "fail",
    }
}

fn seconds(at: Micros) -> String {
    format!("{:.3} s", at as f64 / 1e6)
}

fn head(file: &RunReport) -> Html {
    let replay = format!("watchfire simulate replay {}-{}.json", file.plan.experiment, file.seed);
    let verdict = verdict_label(file.verdict);

    html! {
        header {
            h1 {
                (file.plan.experiment) ", seed " (file.seed) " "
                span.verdict.(verdict) { (verdict) }
            }
            p.soft { (file.experiment.about) }
            @for found in file.invariants.iter().filter(|found| found.message.is_some()) {
                p.broken {
                    (found.id) " violated at " (seconds(found.at.unwrap_or_default())) ": "
                    (found.message.as_deref().unwrap_or_default())
                }
            }
            @for doubt in &file.inconclusive_reasons { p { "Inconclusive: " (doubt) } }
            p {
                code { (replay) }
                button type="button" data-copy=(replay) { "Copy" }
                span.soft { " Run it in the directory of this report." }
            }
            p.soft {
                (pluralize(file.plan.nodes.len(), "node")) " in "
                (pluralize(file.plan.regions.len(), "region")) ", "
                (seconds(file.plan.duration)) " with faults and " (seconds(file.plan.heal))
                " of fault-free recovery; " (file.events) " simulation events, "
                // Runs on real processes are not deterministic, so they have no trace hash.
                @if file.plan.world != WorldKind::Processes { "trace hash " (file.trace_hash) ", " }
                "version " (file.version)
            }
        }
    }
}

fn legend() -> Html {
    html! {
        p.soft {
            "Each row is a node: green is up, amber paused, grey down. The blue stripe marks the \
             Raft leader, and the green stripe shows the node's share of leased workloads. Bands \
             are faults, the dashed line is the end of all faults, and red pins are invariant \
             violations. Hover for details."
        }
    }
}

fn invariants(file: &RunReport) -> Html {
    html! {
        h2 { "Invariants" }
        table {
            tr { th { "" } th { "Invariant" } th { "Result" } th.n { "Cases checked" } }
            @for found in &file.invariants {
                tr {
                    td { (found.id) }
                    td {
                        (found.description)
                        @if let Some(message) = &found.message { br; span.broken { (message) } }
                    }
                    td {
                        @if found.not_checked { span.soft { "not checked in this world" } }
                        @else if !found.held { span.broken { "violated" } }
                        @else if found.checked == 0 { span.soft { "not exercised" } }
                        @else { "held" }
                    }
                    td.n { (found.checked) }
                }
            }
        }
        @for found in file.invariants.iter().filter(|found| !found.evidence.is_empty()) {
            h2 { "Evidence for " (found.id) }
            (log(&found.evidence))
        }
    }
}

fn faults(file: &RunReport) -> Html {
    let label =
        |id: &str| file.plan.faults.iter().find(|own| own.id == id).map(PlannedFault::label);

    html! {
        h2 { "Faults" }
        @if file.recovery.is_empty() { p.soft { "No faults were injected." } }
        @else {
            table {
                tr { th { "Fault" } th.n { "Start" } th.n { "Time to reassign workloads" } }
                @for fault in &file.recovery {
                    tr {
                        td { (label(&fault.fault).unwrap_or_default()) }
                        td.n { (seconds(fault.at)) }
                        td.n {
                            @match fault.disturbed_ms {
                                Some(ms) => { (ms) " ms" }
                                None => { span.soft { "not needed, or never completed" } }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// Compares the run with its *control*, the same run without faults.
fn numbers(file: &RunReport) -> Html {
    let operations = &file.operations;
    let control = file.control.as_ref();
    let rows = [
        ("Successful operations", operations.ok, control.map(|run| run.operations.ok)),
        ("Refused operations", operations.refused, control.map(|run| run.operations.refused)),
        ("Failed operations", operations.failed, control.map(|run| run.operations.failed)),
        ("Outcome unknown", operations.unknown, control.map(|run| run.operations.unknown)),
    ];

    html! {
        h2 { "Comparison with the fault-free run" }
        table {
            tr { th { "" } th.n { "This run" } th.n { "Without faults" } }
            @for (label, here, there) in rows {
                tr {
                    td { (label) }
                    td.n { (here) }
                    td.n { @if let Some(there) = there { (there) } }
                }
            }
            @for (name, value) in &file.measures {
                tr {
                    td { (name) }
                    td.n { (format_measure(name, *value)) }
                    td.n {
                        @if let Some(there) = control.and_then(|run| run.measures.get(name)) {
                            (format_measure(name, *there))
                        }
                    }
                }
            }
        }
        h2 { "Coverage goals reached" }
        p { (file.sometimes.join(", ")) }
    }
}

fn violation_context(run: &Run, file: &RunReport) -> Html {
    if run.first_violation().is_none() {
        return html! {};
    }
    let from = file.timeline.len().saturating_sub(super::CONTEXT_ENTRIES);
    html! {
        h2 { "Events before the violation" }
        (log(&file.timeline[from..]))
    }
}

fn log(lines: &[ReportEntry]) -> Html {
    html! {
        div.scroll {
            table.log {
                @for line in lines {
                    tr {
                        td.n { (format!("{:.6}", line.at as f64 / 1e6)) }
                        td { (line.subject.as_deref().unwrap_or_default()) }
                        td { (line.event.to_string()) }
                    }
                }
            }
        }
    }
}

fn pluralize(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
