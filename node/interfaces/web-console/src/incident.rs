//! The incident page: the attack and its evidence, what it involves, and its triage.
//!
//! `/threats/{id}` shows the same page, but leads with that finding and acts only on its row: the
//! findings of the same entity and class, one per hour.
//!
//! The *evidence* is the findings' examples, and the *lead* is the one that is shown first.

mod annotations;
mod context;
mod loading;
mod parties;
mod picture;
mod story;
mod triage;

pub use loading::IncidentCache;
pub use triage::assignable_users;

use super::finding_actions::proposed_exceptions;
use super::finding_cache::FindingSnapshot;
use super::widgets::{badge, error_panel, incident_url, time_tag};
use super::{Console, PageContent, PageRequest, responses};
use admin::incident_timeline::AttackSteps;
use cluster::replication::ReplicatedFinding;
use domain::exception::Exception;
use domain::{Example, FindingId, Timestamp};
use formatting::{duration, list, plural, visible};
use futures_util::future::join_all;
use incident_service::SettledKey;
use incidents::targets::ResponseTargets;
use incidents::{ClosingReason, HistoryItem, IncidentRecord, TriageStatus};
use loading::{Examples, Loaded};
use maud::{Html, html};
use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// The number of an incident's findings whose examples are loaded.
const MAX_DETAILED_FINDINGS: usize = 12;

/// The number of findings whose steps the picture and the story choose from.
const MAX_PICTURED_FINDINGS: usize = 64;

/// The findings that a page describes and that one form can change, most severe first.
pub const MAX_FINDINGS: usize = 5_000;

/// The wait for the recommended playbooks. A region that is cut off from the quorum cannot load
/// them, but its analysts must still see the page.
const PLAYBOOKS_TIMEOUT: Duration = Duration::from_secs(1);

/// An incident as one page shows it.
struct Case<'a> {
    request: &'a PageRequest,
    snapshot: &'a FindingSnapshot,
    incident: &'a IncidentRecord,
    /// The finding that the URL names.
    opened: Option<&'a ReplicatedFinding>,
    /// The open findings and then the closed ones.
    findings: Vec<&'a ReplicatedFinding>,
    /// The findings that the buttons change, which are all open or all closed.
    selected: Vec<&'a ReplicatedFinding>,
    is_selection_closed: bool,
    /// The exceptions that would suppress the selected findings.
    exceptions: Result<Vec<Exception>, String>,
    /// A standalone run has no pages for its rules.
    has_rule_pages: bool,
    can_search: bool,
    now: Timestamp,
}

impl<'a> Case<'a> {
    /// Finds the incident that the URL names, directly or by one of its findings. Returns `None` if
    /// there is none, or if a prefix fits several findings.
    fn new(api: &Console, request: &'a PageRequest, snapshot: &'a FindingSnapshot) -> Option<Self> {
        let (incident, opened) = if request.page == "/incidents/{id}" {
            (snapshot.records.resolve(request.id.parse().ok()?)?, None)
        } else {
            let [id] = snapshot.with_prefix(&request.id)[..] else { return None };
            (snapshot.incident_of(id)?, snapshot.record(id))
        };

        // An open incident lists its closed findings apart from the others. The buttons act on the
        // part that holds the finding in the URL.
        let is_closed_part =
            opened.is_some_and(|opened| incident.closed_findings.contains(&opened.id));
        let part =
            if is_closed_part { &incident.closed_findings } else { &incident.summary.findings };
        let is_in_row = |record: &&ReplicatedFinding| {
            opened
                .is_none_or(|opened| opened.class == record.class && opened.entity == record.entity)
        };
        let selected = part.iter().filter_map(|id| snapshot.record(*id)).filter(is_in_row);
        let findings = incident.findings().filter_map(|id| snapshot.record(id));

        Some(Self {
            request,
            snapshot,
            incident,
            opened,
            findings: findings.take(MAX_FINDINGS).collect(),
            selected: selected.take(MAX_FINDINGS).collect(),
            is_selection_closed: is_closed_part || incident.is_closed(),
            exceptions: Ok(Vec::new()),
            has_rule_pages: api.findings().cluster().is_some(),
            can_search: request.role.allows(coordination::roles::Permission::Search),
            now: api.wall(),
        })
    }

    /// Returns the findings to load evidence of. Repetitions in other hours come last, so that they
    /// cannot crowd out a step of the attack.
    fn detailed(&self) -> Vec<&'a ReplicatedFinding> {
        let opened_id = self.opened.map(|opened| opened.id);
        let others = self.findings.iter().filter(|finding| Some(finding.id) != opened_id);
        let mut all: Vec<_> = self.opened.into_iter().chain(others.copied()).collect();

        let mut classes = HashSet::new();
        let mut rows = HashSet::new();
        all.sort_by_cached_key(|&finding| {
            let repeats_class = !classes.insert(finding.class);
            let repeats_row = !rows.insert((&finding.entity, finding.class));
            (repeats_class, repeats_row)
        });
        all.truncate(MAX_PICTURED_FINDINGS);
        all
    }

    fn url(&self) -> String {
        self.opened
            .map_or_else(|| incident_url(&self.incident.summary), |opened| finding_url(opened.id))
    }
}

/// A stored event, with the finding that it belongs to.
#[derive(Clone, Copy)]
struct Evidence<'a> {
    finding: &'a ReplicatedFinding,
    example: &'a Example,
}

/// Another incident, and what connects it to this one.
struct Related<'a> {
    other: &'a IncidentRecord,
    connection: String,
}

/// Pairs the loaded examples with their findings. Also returns the reasons why some are missing.
fn collect_evidence<'a>(
    findings: &[&'a ReplicatedFinding],
    loaded: &'a [Loaded<Examples>],
) -> (Vec<Evidence<'a>>, BTreeSet<String>) {
    let mut evidence = Vec::new();
    let mut problems = BTreeSet::new();
    for (&finding, loaded) in findings.iter().zip(loaded) {
        match loaded.as_deref() {
            Ok(Examples { found: all, missing }) => {
                evidence.extend(all.iter().map(|example| Evidence { finding, example }));
                if !missing.is_empty() {
                    problems.insert(format!("No response from {}.", list(missing)));
                }
            }
            Err(error) => {
                problems.insert(error.clone());
            }
        }
    }
    (evidence, problems)
}

/// Returns a snapshot of the settled incident that the URL names, if it names one.
async fn settled_snapshot(
    api: &Console,
    request: &PageRequest,
    snapshot: &FindingSnapshot,
) -> Option<Arc<FindingSnapshot>> {
    if Case::new(api, request, snapshot).is_some_and(|case| !case.incident.details.is_settled) {
        return None;
    }

    let key = if request.page == "/incidents/{id}" {
        SettledKey::Incident(request.id.parse().ok()?)
    } else {
        let reference = pipeline::findings::parse_finding_id(&request.id).ok()?;
        SettledKey::Finding(api.findings().get(&reference).await.ok()?.record.id)
    };
    api.settled_incident(key).await.ok().filter(|settled| settled.total > 0)
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let snapshot = match api.finding_snapshot().await {
        Ok(snapshot) => snapshot,
        Err(error) => {
            let panel = error_panel("why", Some(&error.to_string()));
            return PageContent::unavailable("Incident", "incident", "Incident", panel);
        }
    };
    let snapshot = settled_snapshot(api, request, &snapshot).await.unwrap_or(snapshot);
    let Some(mut case) = Case::new(api, request, &snapshot) else {
        return not_found(request, &snapshot);
    };
    if !case.is_selection_closed {
        case.exceptions = proposed_exceptions(api, &case.selected).await;
    }

    let detailed = case.detailed();
    let (loaded, steps, history, respond) = tokio::join!(
        join_all(detailed.iter().take(MAX_DETAILED_FINDINGS).map(|record| api.examples(record))),
        api.attack_steps(case.incident.id, &detailed, snapshot.records.version),
        api.incident_history(case.incident.id, snapshot.records.version),
        respond_panel(api, &case, detailed.first().copied()),
    );

    let (mut evidence, problems) = collect_evidence(&detailed, &loaded);
    story::sort(&mut evidence, case.opened);
    // Explanations describe the models' scores, so they are not fetched if only rules matched.
    let explained =
        match evidence.first().filter(|lead| lead.example.verdict.is_supported_by_models()) {
            Some(lead) => api.explanations(lead.finding).await.ok(),
            None => None,
        };

    let related = context::related_incidents(&case);
    let lead = story::explanation(&case, evidence.first(), explained.as_deref(), &problems);
    let left = main_column(&case, &steps, &history, &evidence, lead);

    let mut right = vec![triage::actions(api, &case, &related)];
    right.extend(parties::render(&case));
    right.push(triage::next_steps(&case));
    right.extend(respond);
    right.extend(context::first_seen(&evidence));
    right.extend([
        context::involved(&case),
        context::techniques(&case, &evidence),
        context::related(&case, &related),
        context::details(&case),
    ]);

    let title = visible(&case.incident.summary.title);
    PageContent {
        title,
        class: "incident case",
        head: head(&case, &api.response_targets),
        left,
        right,
    }
}

/// Returns the panels that describe the attack. `lead` is that of its most severe evidence.
fn main_column(
    case: &Case<'_>,
    steps: &Loaded<AttackSteps>,
    history: &Loaded<Vec<HistoryItem>>,
    evidence: &[Evidence<'_>],
    lead: Html,
) -> Vec<Html> {
    let pins = annotations::pins(case, history);
    let history = triage::history(case, history);
    // An incident that an analyst opened has no detections to show.
    if case.findings.iter().all(|finding| finding.verdicts() == 0) {
        return vec![pins, history];
    }

    let mut panels =
        story::intrusion(case, steps).unwrap_or_else(|| vec![picture::render(case, steps)]);
    panels.extend([pins, lead, history]);
    // A finding's page lists every rule, whereas each step of the attack shows only one.
    panels.extend(case.opened.map(|_| story::rules(case, evidence)));
    panels.extend([story::raw(case, evidence), context::findings(case)]);
    panels
}

/// Renders the playbooks that apply to the incident's parties. A standalone run has none.
async fn respond_panel(
    api: &Console,
    case: &Case<'_>,
    lead: Option<&ReplicatedFinding>,
) -> Option<Html> {
    let (cluster, lead) = api.findings().cluster().zip(lead)?;
    let id = lead.id.to_string();
    let entity = lead.entity.to_string();
    let incident = case.incident.id.to_string();
    let load = async { tokio::try_join!(cluster.proposals(&incident), cluster.runs()) };
    Some(match timeout(PLAYBOOKS_TIMEOUT, load).await {
        Ok(Ok((proposals, mut runs))) => {
            let own: std::collections::BTreeSet<_> = case.incident.findings().collect();
            let is_own = |id: &String| id.parse().is_ok_and(|id| own.contains(&id));
            runs.retain(|run| run.entity == entity || run.finding.as_ref().is_some_and(is_own));
            responses::proposals(case.request, &id, &proposals, &runs)
        }
        Ok(Err(error)) => error_panel("respond", Some(&format!("Playbooks: {error}"))),
        Err(_) => error_panel("respond", Some("The node that runs playbooks did not respond.")),
    })
}

fn not_found(request: &PageRequest, snapshot: &FindingSnapshot) -> PageContent {
    let is_incident = request.page == "/incidents/{id}";
    let matches = if is_incident { Vec::new() } else { snapshot.with_prefix(&request.id) };
    let heading = match matches.len() {
        _ if is_incident => "Incident not found",
        0 => "Finding not found",
        1 => "This finding is not part of an incident yet",
        _ => "Several findings have this ID prefix",
    };

    let head = html! {
        div.head #head { div {
            p.path { a href="/incidents" { "Incidents" } " / " span.mono { (request.id) } }
            h1 { (heading) }
            p.lede {
                @if matches.is_empty() {
                    "The ID is unknown or has expired."
                } @else if matches.len() == 1 {
                    "Open it again in a few seconds: "
                }
                @for id in &matches { a.mono href=(finding_url(*id)) { (id) } " " }
            }
        } }
    };
    PageContent::single_column("Not found", head, Vec::new())
}

fn head(case: &Case<'_>, targets: &ResponseTargets) -> Html {
    let summary = &case.incident.summary;
    let now = case.now;
    let length = summary.last_seen.since(summary.first_seen);

    html! {
        div.head #head { div {
            p.path {
                a href="/incidents" { "Incidents" } " / "
                a.mono href=(incident_url(summary)) { (case.incident.id) }
                @if let Some(opened) = case.opened {
                    " / finding " span.mono { (short_id(opened.id)) }
                }
            }
            h1 { (badge(summary.severity)) " " (visible(&summary.title)) }

            p.lede {
                b { (status_label(case.incident)) } ". "
                @if summary.count == 0 {
                    "Opened from a search."
                } @else {
                    (plural(summary.count, "matching event", "matching events")) " in "
                    (plural(summary.findings.len() as u64, "finding", "findings")) " since "
                    (time_tag(summary.first_seen, now))
                    @if length >= 1.0 { ", over " (duration(length)) }
                    ". Last seen " (time_tag(summary.last_seen, now)) "."
                }
                @if !case.incident.details.tickets.is_empty() {
                    " · Ticket " b #ticket { (visible(&case.incident.ticket_list())) }
                }
            }

            (severity_reasons(case.incident))
            (priority_notes(case, targets))
        } }
    }
}

/// Renders the reasons for the incident's severity, and the figures that order equal ones.
fn severity_reasons(incident: &IncidentRecord) -> Html {
    let summary = &incident.summary;
    html! {
        details.lede #severity-reasons {
            summary { "Why " (summary.severity.name()) "?" }
            @if let Some(detected) = incident.annotations.detected_severity {
                p { "An analyst chose this severity. The detected one is " (detected.name()) "." }
            } @else if summary.count == 0 {
                p { "An analyst chose this severity." }
            } @else if incident.is_minor_background() {
                p { "It is background: attempts from outside, none of which has succeeded." }
            } @else if summary.escalations.is_empty() {
                p { "It is the severity of the findings below. Nothing has raised it." }
            }
            @for reason in &summary.escalations { p { (visible(reason)) } }

            @if let Some(relevance) = incident.relevance {
                p {
                    "Compared with the findings that analysts have labelled, its relevance is "
                    (format!("{:.0}%.", relevance * 100.0))
                }
            }
            @if summary.count > 0 {
                p { a href=(crate::widgets::risk::risk_url(&summary.entity)) {
                    "Risk of " (visible(&summary.entity.to_string()))
                } }
            }
        }
    }
}

/// Says whether the incident is folded, and names its next response target.
fn priority_notes(case: &Case<'_>, targets: &ResponseTargets) -> Html {
    let now = case.now;

    html! {
        @if case.incident.is_folded() {
            p.lede {
                "Folded as noise: its findings resemble labelled false positives."
            }
        }
        @if let Some(next) = targets.deadlines(case.incident).next() {
            p.lede {
                @if now > next.due_at { b { "Overdue: " } } @else { "Due: " }
                (next.milestone.name()) " by " (time_tag(next.due_at, now)) " UTC."
            }
        }
    }
}

fn finding_url(id: FindingId) -> String {
    format!("/threats/{id}")
}

fn short_id(id: FindingId) -> String {
    id.to_string()[..12].to_owned()
}

/// Returns whether `text` is a finding's ID, or at least the 12 digits of it that pages show.
pub fn is_finding_prefix(text: &str) -> bool {
    (12..=32).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

pub fn reason_label(reason: ClosingReason) -> String {
    reason.name().replace('_', " ")
}

pub fn status_label(incident: &IncidentRecord) -> String {
    let contained = if incident.contained_at.is_some() { ", contained" } else { "" };
    match (incident.status, incident.closing_reason) {
        (TriageStatus::Open, _) => format!("New{contained}"),
        (TriageStatus::InProgress, _) => format!("In progress{contained}"),
        (TriageStatus::Closed, Some(reason)) => format!("Closed as {}", reason_label(reason)),
        (TriageStatus::Closed, None) if incident.details.is_settled => "Closed by itself".into(),
        (TriageStatus::Closed, None) => "Closed".into(),
    }
}

/// Renders the mark of an incident that has missed a response target.
pub fn overdue_mark(
    targets: &ResponseTargets,
    incident: &IncidentRecord,
    now: Timestamp,
) -> Option<Html> {
    let missed = targets.missed(incident, now)?;
    Some(html! {
        b.bad.overdue title={ "Due at " (formatting::time(missed.due_at)) } {
            "Overdue: " (missed.milestone.name())
        }
    })
}

/// Renders a panel with a heading, and a remark beside it.
fn panel(id: &str, title: &str, remark: &str, body: &Html) -> Html {
    html! {
        section.panel id=(id) aria-labelledby={ (id) "-title" } {
            header { h2 id={ (id) "-title" } { (title) } span.more { (remark) } }
            (body)
        }
    }
}
