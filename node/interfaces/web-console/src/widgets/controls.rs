//! The page of audit evidence.

use crate::widgets::{icon, url_encode};
use maud::{Html, html};
use report::controls::{ControlEvidence, DISCLAIMER, EvidenceSection, Framework};

/// The rows of a table that the page shows.
const MAX_ROWS: usize = 50;

/// Renders the heading with the form that selects the evidence.
pub fn head(
    framework: Framework,
    from: &str,
    to: &str,
    evidence: Option<&ControlEvidence>,
) -> Html {
    let query =
        format!("controls={}&from={}&to={}", framework.key(), url_encode(from), url_encode(to));

    html! {
        div #head {
            div.head {
                div {
                    h1 { "Evidence for " (framework.title()) }
                    @if let Some(evidence) = evidence { p.lede { (evidence.period()) } }
                    p.lede { (DISCLAIMER) }
                    @for problem in evidence.iter().flat_map(|evidence| &evidence.incomplete) {
                        p.say { (icon("warn", "warn")) span { "Incomplete: " (problem) } }
                    }
                }
                nav.acts aria-label="Download" {
                    @for format in ["pdf", "csv"] {
                        a.btn href={ "/api/v1/evidence?format=" (format) "&" (query) } download {
                            (format.to_uppercase())
                        }
                    }
                }
            }

            form.filter action="/evidence" {
                label {
                    "Framework "
                    select name="controls" {
                        @for choice in Framework::ALL {
                            option value=(choice.key()) selected[choice == framework] {
                                (choice.title())
                            }
                        }
                    }
                }
                label { "From " input type="date" name="from" value=(from); }
                label { "To " input type="date" name="to" value=(to); }
                button.btn { "Show" }
            }
        }
    }
}

pub fn section(section: &EvidenceSection) -> Html {
    let id = format!("evidence-{}", section.id);
    html! {
        section.panel id=(id) aria-labelledby={ (id) "-title" } {
            header { h2 id={ (id) "-title" } { (section.title) } span.soft { (section.controls) } }
            @if section.rows.is_empty() {
                p.none { "None." }
            } @else {
                div.scroll { table {
                    thead { tr { @for name in &section.columns { th scope="col" { (name) } } } }
                    tbody {
                        @for row in section.rows.iter().take(MAX_ROWS) {
                            tr { @for cell in row { td { (cell) } } }
                        }
                    }
                } }
            }
            p.foot {
                (section.note)
                @if section.rows.len() > MAX_ROWS {
                    " The downloads have all " (section.rows.len()) " rows."
                }
            }
        }
    }
}
