//! The only page of roles that are limited to pseudonyms.

use crate::widgets::{icon, reason_field, severity_tag};
use formatting::{number, visible};
use maud::{Html, html};
use privacy::pseudonyms::{PAGE_SIZE, PseudonymousIncident};

pub struct PseudonymPage {
    pub incidents: Vec<PseudonymousIncident>,
    /// Whether closed incidents are included.
    pub closed: bool,
    pub offset: usize,
    pub may_reveal: bool,
    /// The result of a request to reveal a name.
    pub revealed: Option<Result<String, String>>,
}

impl PseudonymPage {
    pub fn render(&self) -> Html {
        let Self { incidents, closed, offset, .. } = self;
        let url =
            |closed: bool, offset: usize| format!("/pseudonyms?closed={closed}&offset={offset}");

        html! {
            main.docs {
                div.head {
                    div {
                        h1 { @if *closed { "All incidents" } @else { "Open incidents" } }
                        p.lede { "Each host, address and account always has the same pseudonym." }
                    }
                    form.acts method="post" action="/do/sign-out" {
                        a.btn href=(url(!closed, 0)) {
                            @if *closed { "Only open" } @else { "Include closed" }
                        }
                        button.btn { "Sign out" }
                    }
                }

                @match &self.revealed {
                    Some(Ok(text)) => p.say role="status" { (visible(text)) },
                    Some(Err(error)) => p.say.bad role="alert" {
                        (icon("bad", "bad")) span { (visible(error)) }
                    },
                    None => {}
                }
                @if self.may_reveal { (reveal_form(&url(*closed, *offset))) }
                @if incidents.is_empty() { p.none { "None." } }
                @for incident in incidents { (panel(incident)) }
                nav.acts aria-label="Pages" {
                    @if *offset > 0 {
                        a href=(url(*closed, offset.saturating_sub(PAGE_SIZE))) { "Previous" }
                    }
                    @if incidents.len() == PAGE_SIZE {
                        a href=(url(*closed, offset + PAGE_SIZE)) { "Next" }
                    }
                }
            }
        }
    }
}

fn reveal_form(action: &str) -> Html {
    html! {
        form.panel method="post" action=(action) {
            header { h2 { "Reveal a name" } }
            div.body.stack {
                label.field {
                    span { "Pseudonym" }
                    input name="pseudonym" required pattern="p-[0-9a-f]+";
                }
                (reason_field("the owner must be contacted"))
                div.acts { button.btn { "Reveal" } }
            }
        }
    }
}

fn panel(incident: &PseudonymousIncident) -> Html {
    let findings = formatting::plural(incident.finding_count as u64, "finding", "findings");

    html! {
        section.panel {
            header {
                (severity_tag(incident.severity)) b.mono { (incident.entity) }
                span.soft { "opened " (incident.opened) ", " (findings) }
            }

            div.scroll { table {
                thead { tr {
                    @for name in ["Activity", "By", "First seen", "Events", "Targets"] {
                        th scope="col" { (name) }
                    }
                } }

                tbody {
                    @for finding in &incident.findings {
                        tr {
                            th scope="row" {
                                (finding.activity) " "
                                span.soft {
                                    (finding.technique.as_deref().map(visible).unwrap_or_default())
                                }
                            }
                            td.mono { (finding.entity) } td { (finding.first_seen) }
                            td { (number(finding.events)) }
                            td.mono { (finding.targets.join(" ")) }
                        }
                    }
                }
            } }
        }
    }
}
