//! Renders the run report as a self-contained HTML page that makes no network requests.
//!
//! All text from logs is untrusted and passes through [`formatting::visible`] and maud's escaping.
//! As defense in depth, a Content Security Policy with a nonce derived from the report's hash
//! blocks every other script and style; the page therefore uses no `style` attributes. Incident
//! cards, findings, charts and tables have their own submodules.

mod charts;
mod findings;
mod incidents;
mod plots;
mod tables;

use super::document::head;
use super::forecasts;
use super::model::{RunReport, RunState};
use crate::graphics::FLAME;
use formatting::{duration, number, percent, span, time, visible};
use maud::{DOCTYPE, Html, html};
use std::io::BufWriter;

/// Maximum number of findings shown with a full explanation, including the most severe finding of
/// each incident. Each takes about 10 kB, and more would not be read.
pub const FULL_FINDINGS: usize = 120;

/// Maximum number of further findings in the compact table, at about 300 bytes each. The rest
/// appear only in the output file.
pub const COMPACT_FINDINGS: usize = 10_000;

const SCRIPT: &str = include_str!("html/script.js");

/// Renders the page. The output is deterministic.
pub fn page(report: &RunReport) -> String {
    let nonce = nonce(report);
    let policy = format!(
        "default-src 'none'; script-src 'nonce-{nonce}'; style-src 'nonce-{nonce}'; \
         base-uri 'none'; form-action 'none'"
    );

    html! {
        (DOCTYPE)

        html lang="en" {
            (head(&report.headline(), &policy, &nonce, forecasts::style(&report.forecasts)))

            body {
                a.skip href="#incidents" { "Skip to incidents" }
                (header(report))
                main {
                    (incidents::section(report))
                    (charts::timeline(report))
                    (forecasts::section(&report.forecasts))
                    (tables::accounts(report))
                    (tables::new_devices(report))
                    (tables::entities(report))
                    (charts::scores(report))
                    (findings::section(report))
                    (tables::suppressed(report))
                    (tables::labelled(report))
                    (tables::sources(report))
                    (tables::run(report))
                }
                (footer(report))
                script nonce=(nonce) { (Html::from_already_escaped_const(SCRIPT)) }
            }
        }
    }
    .into_string()
}

/// Returns a nonce that no record in the report can predict, because it depends on all of them.
/// Equal reports have equal nonces, which is safe because nothing can be replayed into a static
/// file.
fn nonce(report: &RunReport) -> String {
    let mut hasher = blake3::Hasher::new();
    // If the report cannot be serialized, derive the nonce from its headline and render anyway.
    if serde_json::to_writer(BufWriter::new(&mut hasher), report).is_err() {
        hasher.update(report.headline().as_bytes());
    }
    hasher.finalize().to_hex()[..32].to_owned()
}

/// Formats an SVG coordinate or length, with one decimal.
fn coordinate(value: impl std::fmt::Display) -> String {
    format!("{value:.1}")
}

/// The title of a table column, by alignment.
enum Column {
    Left(&'static str),
    Right(&'static str),
}

fn table_head(columns: &[Column]) -> Html {
    html! {
        thead { tr {
            @for column in columns {
                @match column {
                    Column::Left(title) => th scope="col" { (title) },
                    Column::Right(title) => th.r scope="col" { (title) },
                }
            }
        } }
    }
}

fn logo() -> Html {
    html! {
        svg.mark viewBox="0 0 24 24" width="22" height="22" aria-hidden="true" {
            path d=(FLAME) {}
            path.base d="M4 22h16" {}
        }
    }
}

fn header(report: &RunReport) -> Html {
    html! {
        header {
            div.bar {
                span.brand { (logo()) "Watchfire" }
                nav aria-label="Sections" {
                    a href="#incidents" { "Incidents" }
                    a href="#timeline" { "Timeline" }
                    a href="#entities" { "Entities" }
                    a href="#scores" { "Scores" }
                    a href="#findings" { "Findings" }
                    a href="#sources" { "Sources" }
                    a href="#run" { "Run" }
                }
            }
            div.hero {
                h1 { (report.headline()) }
                p.lede { (lede(report)) }
                (tiles(report))
                (banner(report))
            }
        }
    }
}

/// Returns the subheading: the time range of the events, the number of sources and the time of the
/// run.
fn lede(report: &RunReport) -> String {
    let mut out = String::new();
    if let (Some(first), Some(last)) = (report.first_event, report.last_event) {
        out = format!("Events from {}. ", span(first, last));
    }
    out.push_str(&format!(
        "Read {} in {}, on {}.",
        formatting::plural(report.sources.len() as u64, "source", "sources"),
        duration(report.elapsed_secs),
        time(report.started)
    ));
    out
}

fn tile(label: &str, value: &str, note: &str) -> Html {
    html! {
        div.tile {
            dt { (label) }
            dd { span.figure { (value) } span.note { (note) } }
        }
    }
}

fn tiles(report: &RunReport) -> Html {
    let verdicts = &report.verdicts;
    let counts = report.total_counts();
    let speed = format!("{} per second", number(report.events_per_second.max(0.0).round() as u64));
    let flagged_share = format!("{} of events", percent(verdicts.flagged, verdicts.total));
    let findings = number(report.findings.len() as u64);
    let by_detectors = format!("{} more by detectors", number(verdicts.by_voters));

    html! {
        dl.tiles {
            (tile("Events", &number(verdicts.total), &speed))
            (tile("Flagged", &number(verdicts.flagged), &flagged_share))
            (tile("Findings", &findings, "one per entity, attack and hour"))
            (tile("Events decided by rules", &number(verdicts.by_rules), &by_detectors))
            (tile("Quarantined", &number(counts.quarantined), "malformed or repeated records"))
        }
    }
}

fn banner(report: &RunReport) -> Html {
    let RunState::Learning { rows, needed } = report.state else { return html! {} };
    let share = if needed == 0 { 1.0 } else { (rows as f64 / needed as f64).min(1.0) };

    html! {
        div.banner role="status" {
            strong { "Still learning. " }
            "The models have seen " (number(rows)) " of the " (number(needed))
            " benign rows they need. Until then only rules and the pretrained models apply."
            svg.progress viewBox="0 0 100 4" preserveAspectRatio="none" aria-hidden="true" {
                rect.track width="100" height="4" {}
                rect.fill width=(format!("{:.1}", share * 100.0)) height="4" {}
            }
        }
    }
}

fn footer(report: &RunReport) -> Html {
    let id = report
        .ranked()
        .first()
        .map_or("FINDING".to_owned(), |finding| finding.id.to_string()[..12].to_owned());

    html! {
        footer {
            h2 { "Next steps" }

            ul {
                @if !report.outputs.is_stateless {
                    li {
                        code { (report.outputs.explain_command(&id)) }
                        " shows why a finding was reported; with --verify it also reproduces the "
                        "score."
                    }
                }
                @if let Some(path) = &report.outputs.findings {
                    li {
                        code { (visible(path)) }
                        " contains all findings as OCSF, one JSON object per line."
                    }
                } @else {
                    li {
                        code { "--out FILE.jsonl" }
                        " writes all findings as OCSF, one JSON object per line."
                    }
                }
            }

            p.soft {
                "Watchfire " (report.version)
                ". A score of 3 means that one benign event in 1,000 "
                "scores as high."
            }
        }
    }
}
