//! The exceptions page: the current list, and a form that previews which findings a new exception
//! would suppress.
//!
//! An exception's *scope* is the conditions that the activity must meet. The *draft* is the
//! exception in the form, which is not saved yet.

use super::finding_actions::proposed_exceptions;
use super::widgets::{empty_state, error_panel, events, not_allowed, time_tag};
use super::{Console, PageContent, PageRequest};
use admin::{DEFAULT_EXCEPTION_DAYS, Error, ExceptionStatus, Gathered, check_conditions};
use cluster::replication::ReplicatedFinding;
use coordination::roles::Resource;
use detection::exceptions::suppresses;
use domain::exception::{Exception, MODELS};
use domain::{FindingId, Text, Timestamp};
use formatting::{number, plural, visible};
use maud::{Html, html};

/// The number of findings that the preview scans, followed by the number that it lists.
const MAX_SCANNED: usize = 10_000;
const MAX_LISTED: usize = 5;

/// The selectable lifetimes in days.
const LIFETIMES: [(u16, &str); 5] =
    [(1, "1 day"), (7, "7 days"), (30, "30 days"), (90, "90 days"), (365, "1 year")];

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let now = api.wall();
    let listed = api.findings().exceptions().await;
    let snapshot = api.finding_snapshot().await;
    // Without the findings, the preview would claim that an exception hides none.
    let failure = snapshot.as_ref().err().map(|error| error_panel("add", Some(&error.to_string())));
    let snapshot = snapshot.unwrap_or_default();

    let finding =
        request.param("finding").parse::<FindingId>().ok().and_then(|id| snapshot.record(id));
    // Preview the exception with the default lifetime.
    let until = now.plus_secs(f64::from(DEFAULT_EXCEPTION_DAYS) * 86_400.0);
    let (draft, refusal) = checked_draft(api, request, finding).await;
    let draft = draft.map(|draft| Exception { until, ..draft });

    let records = || snapshot.rows.iter().flat_map(|row| row.records()).take(MAX_SCANNED);
    let hidden: Vec<&ReplicatedFinding> = match &draft {
        Some(draft) => records().filter(|record| suppresses(draft, &record.to_finding())).collect(),
        None => Vec::new(),
    };
    let scanned = records().count();
    let outcome = draft.as_ref().map(|draft| preview(draft, &hidden, scanned));
    let outcome = refusal.map(Err).or(outcome.map(Ok));

    PageContent {
        title: "Exceptions".into(),
        class: "incident",
        head: head(listed.as_ref().map_or(0, |listed| listed.found.len())),
        left: vec![list(request, listed, now)],
        right: vec![failure.unwrap_or_else(|| add_form(request, finding, draft, outcome))],
    }
}

/// Returns the exception described by the form, or initially the one proposed for `finding`, and
/// the reason why it cannot be added.
async fn checked_draft(
    api: &Console,
    request: &PageRequest,
    finding: Option<&ReplicatedFinding>,
) -> (Option<Exception>, Option<String>) {
    // A submitted form always has `host`, even if it is empty.
    if !request.query.contains_key("host") {
        return match proposed_exceptions(api, finding.as_slice()).await {
            Ok(proposed) => (proposed.into_iter().next(), None),
            Err(reason) => (None, Some(reason)),
        };
    }

    let Some(draft) = submitted_exception(request) else { return (None, None) };
    let refusal = match check_conditions(draft.clone()) {
        Ok(_) => api.check_exception_rules(&draft).await.err().map(|own| own.detail().to_owned()),
        Err(error) => Some(error.to_string()),
    };
    (Some(draft), refusal)
}

fn submitted_exception(request: &PageRequest) -> Option<Exception> {
    let field = |name: &str| Some(request.param(name).trim()).filter(|text| !text.is_empty());
    let text = |name: &str| field(name).map(Text::from);
    let exception = Exception {
        host: text("host"),
        account: text("account"),
        address: text("address"),
        filter: text("filter"),
        rules: parse_rules(request.param("rules")).map(Text::from).collect(),
        ..Exception::default()
    };
    (!exception.scope().is_empty()).then_some(exception)
}

pub fn parse_rules(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
}

fn head(count: usize) -> Html {
    let headline = match count as u64 {
        0 => "No exceptions".to_owned(),
        count => plural(count, "exception", "exceptions"),
    };
    html! {
        div.head #head { div {
            h1 { (headline) }
            p.lede {
                "Exceptions suppress known activity. Matching events are counted, but neither \
                 reported nor used for training."
            }
        } }
    }
}

type ExceptionListing = Result<Gathered<Vec<ExceptionStatus>>, Error>;

fn list(request: &PageRequest, listed: ExceptionListing, now: Timestamp) -> Html {
    let can_write = request.can_write(Resource::Threats);
    let Gathered { found: mut all, missing } = match listed {
        Ok(listed) => listed,
        Err(error) => return error_panel("exceptions", Some(&error.to_string())),
    };
    all.sort_by_key(|status| (status.is_over, status.exception.until));

    html! {
        section.panel #exceptions aria-label="Exceptions" {
            @if all.is_empty() {
                (empty_state("ask", "", "No activity is suppressed", &html! {
                    "Add an exception for an internal scanner, a backup or a planned test." }))
            } @else {
                div.scroll { table.cards.labelled {
                    thead { tr {
                        th scope="col" { "Scope" } th scope="col" { "Reason" }
                        th.r scope="col" { "Suppressed" } th scope="col" { "Expires" } th {}
                    } }
                    tbody #exception-rows data-hold {
                        @for status in &all {
                            (exception_row(status, can_write, now))
                        }
                    }
                } }
            }

            @if !missing.is_empty() {
                p.none {
                    "Suppression counts are unavailable from "
                    (missing.keys().cloned().collect::<Vec<_>>().join(", ")) "."
                }
            }
        }
    }
}

fn exception_row(status: &ExceptionStatus, can_write: bool, now: Timestamp) -> Html {
    html! {
        tr id={ "exception-" (status.id) } tabindex="-1" data-row {
            th scope="row" {
                (visible(&status.scope))
                @if let Some(advice) = &status.inactive {
                    p.say.warn { span { "It suppresses nothing; " (visible(advice)) } }
                }
            }
            td data-label="Reason" {
                (visible(&status.exception.reason)) " "
                span.soft { (visible(&status.exception.by)) }
            }
            td.r data-label="Suppressed" { (number(status.hidden.verdicts)) }
            td data-label="Expires" {
                @if status.is_over { "expired" } @else { (time_tag(status.exception.until, now)) }
            }
            td { form method="post" action="/do/unexcept" {
                input type="hidden" name="back" value="/exceptions";
                input type="hidden" name="id" value=(status.id);
                button.btn.small disabled[!can_write]
                    aria-label={ "Remove the exception for " (visible(&status.scope)) }
                {
                    "Remove"
                }
            } }
        }
    }
}

/// Renders the fields for an exception's reason and lifetime.
fn justification_fields() -> Html {
    html! {
        label.field {
            span { "Reason" }
            input name="reason" required maxlength="500" placeholder="e.g. internal scanner";
        }
        label.field {
            span { "Duration" }
            select name="days" {
                @for (days, name) in LIFETIMES {
                    option value=(days) selected[days == DEFAULT_EXCEPTION_DAYS] { (name) }
                }
            }
        }
    }
}

/// Renders two forms. The first reloads the page to preview its conditions. The second appears for
/// a valid draft, and repeats the previewed conditions in hidden fields to save them.
///
/// `outcome` is the draft's preview, or the reason why it cannot be added.
fn add_form(
    request: &PageRequest,
    finding: Option<&ReplicatedFinding>,
    draft: Option<Exception>,
    outcome: Option<Result<Html, String>>,
) -> Html {
    let can_write = request.can_write(Resource::Threats);
    let values = draft.unwrap_or_default();
    let text = |part: &Option<Text>| part.as_ref().map_or(String::new(), ToString::to_string);
    let rules = values.rules.iter().map(Text::as_str).collect::<Vec<_>>().join("\n");
    let fields = [
        ("host", "Host (name, address or network)", text(&values.host)),
        ("account", "Account", text(&values.account)),
        ("address", "Source or destination address or network", text(&values.address)),
        ("filter", "Filter on any field, as in a search of events", text(&values.filter)),
    ];

    html! {
        section.panel #add data-of=(finding.map_or(String::new(), |finding| finding.id.to_string()))
            aria-labelledby="add-title"
        {
            header {
                h2 #add-title { "Add an exception" }
                span.more { "All conditions must match" }
            }

            div.body.stack {
                form.stack method="get" action="/exceptions" data-auto {
                    @for (name, title, value) in &fields {
                        label.field {
                            span { (title) }
                            input name=(name) value=(value) autocomplete="off" spellcheck="false";
                        }
                    }
                    label.field {
                        span {
                            "Rules, one per line; enter " code { (MODELS) }
                            " for anomaly detections"
                        }
                        textarea name="rules" rows="3" spellcheck="false" { (rules) }
                    }
                    div.acts { button.btn { "Preview" } }
                }

                @if let Some(Err(reason)) = &outcome {
                    p.say.bad role="alert" { span { (visible(reason)) } }
                } @else if let Some(Ok(preview)) = &outcome {
                    form.stack method="post" action="/do/except" {
                        input type="hidden" name="back" value="/exceptions";
                        @for (name, _, value) in &fields {
                            input type="hidden" name=(name) value=(value);
                        }
                        textarea name="rules" hidden { (rules) }
                        (preview)
                        (justification_fields())
                        div.acts { button.btn.main disabled[!can_write] { "Add exception" } }
                    }
                }

                @if !can_write { (not_allowed(request)) }
            }
        }
    }
}

/// Renders the findings that an exception would have suppressed.
/// `hidden` holds those among the `scanned` findings. A condition on *context* tests an asset or
/// GeoIP attribute, as in `zone=lab`.
fn preview(draft: &Exception, hidden: &[&ReplicatedFinding], scanned: usize) -> Html {
    // A filter tests the fields of events, which findings do not store.
    if let Some(filter) = &draft.filter {
        return html! {
            p { a href=(events::search_url(filter)) { "Search for the matching events" } }
        };
    }
    if draft.uses_context() {
        return html! { p.soft { "Conditions on context have no preview." } };
    }

    html! {
        div.plan {
            h3 {
                "Would have suppressed " (number(hidden.len() as u64)) " of "
                (plural(scanned as u64, "finding", "findings"))
            }

            ul {
                @for record in hidden.iter().take(MAX_LISTED) {
                    li {
                        a href={ "/threats/" (record.id) } {
                            (record.display_name()) " · "
                            (visible(&record.entity.to_string()))
                        }
                    }
                }
                @if hidden.len() > MAX_LISTED {
                    li { (number((hidden.len() - MAX_LISTED) as u64)) " more" }
                }
                @if hidden.is_empty() {
                    li { "No stored finding fully matches " (visible(&draft.scope())) "." }
                }
            }
        }
    }
}
