//! The work queue: pending approvals, then open incidents by severity, then system problems.
//!
//! An approval is a question at which a run waits for a user, until a deadline.

use super::actors::NodeActor;
use super::cluster_cache::{Cached, NodeStall, PendingApprovals};
use super::cluster_size::ClusterSize;
use super::incident::{overdue_mark, status_label};
use super::widgets::{
    TimeNote, coarse_duration, empty_state, icon, incident_url, severity_tag, short_time,
    waiting_time,
};
use actor_admin::message::{HealthView, NodeActors};
use admin::{ClusterSurvey, NodeResults, RegionStatus};
use domain::{Severity, Timestamp};
use flow_control::tree::LifecycleStatus;
use formatting::{list, number, plural, visible};
use incidents::targets::ResponseTargets;
use incidents::{IncidentList, IncidentRecord};
use maud::{Html, html};
use node_health::checker::WarningKind;
use node_health::stalls::StallCause;
use response_service::message::RunDetail;
use std::collections::BTreeMap;
use std::time::Duration;

/// The number of incidents in the queue. A link leads to the rest.
const MAX_INCIDENTS: usize = 25;

/// Everything that needs a user's action.
pub struct WorkQueue<'a> {
    pub approvals: &'a PendingApprovals,
    pub incidents: &'a IncidentList,
    pub targets: ResponseTargets,
    pub problems: Vec<SystemProblem>,
}

/// The gravity of a [`SystemProblem`], gravest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Level {
    Failure,
    #[default]
    Warning,
}

impl Level {
    fn icon(self) -> Html {
        match self {
            Self::Failure => icon("bad", "bad"),
            Self::Warning => icon("warn", "warn"),
        }
    }
}

fn time_left(at: Timestamp, now: Timestamp) -> TimeNote {
    let left = Duration::from_secs_f64(at.since(now).max(0.0));
    TimeNote {
        length: format!("{} left", coarse_duration(left)),
        bound: format!("until {}", short_time(at, now)),
    }
}

/// The part of the system that a [`SystemProblem`] is in, which decides who can resolve it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Subject {
    /// The nodes, their regions and their components.
    Nodes,
    /// A service that the nodes run for a tenant, such as its archive or its notifications.
    #[default]
    Services,
    Logs,
}

/// A fault of Watchfire itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SystemProblem {
    /// A DOM ID that is stable for as long as the problem exists.
    pub id: String,
    pub subject: Subject,
    level: Level,
    title: String,
    text: String,
    /// The duration and the start time, if they are known.
    age: TimeNote,
    /// The page on which to act.
    link: String,
    verb: &'static str,
}

impl SystemProblem {
    /// Reports that part of the queue is missing, so that an empty queue is not taken for calm.
    pub fn load_failure(section: &str, error: &str) -> Self {
        Self {
            id: format!("need-{section}"),
            level: Level::Failure,
            title: format!("Failed to load {section}"),
            text: visible(error),
            link: format!("/{section}"),
            verb: "Retry",
            ..Self::default()
        }
    }
}

impl WorkQueue<'_> {
    pub fn total(&self) -> usize {
        self.approvals.total + self.incidents.queue().count() + self.problems.len()
    }

    pub fn render(&self, now: Timestamp) -> Html {
        let mut runs: Vec<&RunDetail> = self.approvals.oldest.iter().collect();
        runs.sort_by_cached_key(|run| deadline(run));
        let more_runs = self.approvals.total.saturating_sub(runs.len());
        let more_incidents = self.incidents.queue().count().saturating_sub(MAX_INCIDENTS);
        // An open incident is left out of the queue if it resembles known false positives.
        let folded = self.incidents.open().count() - self.incidents.queue().count();

        let more = |section: &str, count: usize| {
            html! {
                @if count > 0 {
                    li.rest id={ "more-" (section) } {
                        a href={ "/" (section) } { (number(count as u64)) " more in " (section) }
                    }
                }
            }
        };

        html! {
            section.panel #needs aria-labelledby="needs-title" {
                header {
                    h2 #needs-title { "Work queue" }
                    @if self.total() > 0 {
                        span.more {
                            kbd { "j" } " " kbd { "k" } " to move, " kbd { "Enter" } " to open"
                        }
                    }
                }
                @if self.total() == 0 {
                    (empty_state(
                        "ok",
                        "ok",
                        "All clear",
                        &html! { "Approvals, open incidents and system problems appear here." },
                    ))
                }

                ol.queue #queue data-hold {
                    @for run in runs { (approval_row(run, now)) }
                    (more("responses", more_runs))
                    @for incident in self.incidents.queue().take(MAX_INCIDENTS) {
                        (incident_row(incident, &self.targets, now))
                    }
                    (more("incidents", more_incidents))
                    @if folded > 0 {
                        li.rest #folded {
                            a href="/incidents?view=folded" { (folded) " folded as noise" }
                        }
                    }
                    @for problem in &self.problems { (problem_row(problem)) }
                }
            }
        }
    }
}

/// Renders an incident's status above its assignees.
pub fn triage_state(incident: &IncidentRecord) -> Html {
    let names: Vec<String> = incident.assignees.iter().map(|name| visible(name)).collect();
    let is_urgent = incident.summary.severity >= Severity::High && !incident.is_closed();
    html! {
        p.triage-state {
            b { (status_label(incident)) } " "
            @if names.is_empty() {
                span.high[is_urgent] { "Unassigned" }
            } @else {
                span { (names.join(", ")) }
            }
        }
    }
}

/// Returns the time at which a run's first question expires.
fn deadline(run: &RunDetail) -> Option<Timestamp> {
    let deadlines = run
        .questions
        .iter()
        .filter_map(|question| question.deadline.parse::<jiff::Timestamp>().ok());
    deadlines.min().map(|at| Timestamp::from_micros(at.as_microsecond()))
}

fn due(note: &TimeNote) -> Html {
    html! { p.due { b { (note.length) } span { (note.bound) } } }
}

fn approval_row(run: &RunDetail, now: Timestamp) -> Html {
    let countdown = deadline(run).map(|at| time_left(at, now));
    let summary = &run.summary;
    let link = format!("/responses?run={}", run.summary.id);

    html! {
        li id={ "need-run-" (summary.id) } tabindex="-1" data-row {
            span.kind { (icon("ask", "high")) "Approval" }
            div {
                h3 { a.name href=(link) { (visible(&summary.detail)) } }
                p {
                    "Playbook “" (visible(&summary.playbook)) "”, started by "
                    (visible(&summary.by))
                }
            }
            a.btn.main href=(link) { "Review" }
            (due(&countdown.unwrap_or_default()))
        }
    }
}

fn incident_row(incident: &IncidentRecord, targets: &ResponseTargets, now: Timestamp) -> Html {
    let summary = &incident.summary;
    html! {
        li id=(incident.id) tabindex="-1" data-row {
            (severity_tag(summary.severity))
            div {
                h3 { a.name href=(incident_url(summary)) { (visible(&summary.title)) } }
                p {
                    (plural(summary.count, "matching event", "matching events"))
                    ", last seen " (short_time(summary.last_seen, now))
                    @if let Some(mark) = overdue_mark(targets, incident, now) { " · " (mark) }
                    @if incident.comments > 0 {
                        " · " (plural(incident.comments, "comment", "comments"))
                    }
                }
            }
            (triage_state(incident))
            (due(&waiting_time(incident.opened_at, now)))
        }
    }
}

fn problem_row(problem: &SystemProblem) -> Html {
    html! {
        li id=(problem.id) tabindex="-1" data-row {
            span.kind { (problem.level.icon()) "System" }
            div { h3 { (problem.title) } p { (problem.text) } }
            a.btn href=(problem.link) { (problem.verb) }
            (due(&problem.age))
        }
    }
}

/// Returns the cluster's problems, most severe first.
pub fn system_problems(
    survey: &Cached<ClusterSurvey>,
    actors: &Cached<Vec<NodeActors>>,
    health: &Cached<NodeResults<HealthView>>,
    stalls: &[NodeStall],
    size: ClusterSize,
    now: Timestamp,
) -> Vec<SystemProblem> {
    let stalls = stalls.iter().enumerate();
    let mut problems: Vec<_> = stalls.map(|(index, own)| stall_problem(index, own, now)).collect();
    if let Some(survey) = &survey.value {
        let regions = survey.regions.regions.iter();
        problems.extend(regions.filter_map(|(name, own)| region_problem(name, own, size, now)));
    }
    if let Some(actors) = &actors.value {
        problems.extend(down_actors(actors));
    }
    if let Some(health) = &health.value {
        problems.extend(warnings(health, size));
    }

    problems.sort_by_key(|problem| problem.level);
    problems
}

fn stall_problem(index: usize, own: &NodeStall, now: Timestamp) -> SystemProblem {
    let NodeStall { node, stall } = own;
    let link = match stall.cause {
        StallCause::Suspended | StallCause::Hung => "/actors",
        StallCause::NoOwner => "/cluster",
    };

    SystemProblem {
        id: format!("need-stall-{index}"),
        subject: Subject::Services,
        level: if stall.has_waiting_sites() { Level::Failure } else { Level::Warning },
        title: format!("Analysis has stalled {}", stall.place(node)),
        text: format!("{}, and {}; {}", stall.reason(), stall.impact(), stall.advice(node)),
        age: waiting_time(now.plus_secs(-(stall.seconds as f64)), now),
        link: link.into(),
        verb: "Inspect",
    }
}

/// Returns an item if the region has unreachable nodes, is not serving (a workload has no active
/// owner) or is not durable (too few of its nodes can commit writes).
fn region_problem(
    name: &str,
    region: &RegionStatus,
    size: ClusterSize,
    now: Timestamp,
) -> Option<SystemProblem> {
    let unreachable = || region.nodes.iter().filter(|(_, node)| !node.reachable);
    let names: Vec<String> = unreachable().map(|(node, _)| node.clone()).collect();
    let title = match (region.serving, region.durable) {
        (false, _) if !size.has_several_regions => "Events await analysis".to_owned(),
        (true, false) if !size.has_several_regions => "Results may not be stored safely".to_owned(),
        (false, _) => format!("Region {name} is not serving: events await analysis"),
        (true, false) => format!("Region {name} is not durable: results may not be replicated"),
        (true, true) => match &names[..] {
            [] => return None,
            [one] => format!("{one} is unreachable"),
            names => format!("{} are unreachable", list(names)),
        },
    };

    let silent = unreachable().filter_map(|(_, node)| node.heard_ms).max();
    let silent = silent.map(|ms| now.plus_secs(-(ms as f64) / 1e3));
    let age = silent.map(|from| waiting_time(from, now)).unwrap_or_default();

    let unserved = region.unserved.len() as u64;
    let impact = match unserved {
        0 => "All events are still analyzed.".to_owned(),
        _ if !size.has_several_nodes => "Parts of the server are not running.".to_owned(),
        count => format!("{} not running.", plural(count, "workload is", "workloads are")),
    };
    let text = match names.as_slice() {
        [] => impact,
        // The title already names the unreachable nodes.
        names if title.contains(&names[0]) => impact,
        [one] => format!("{one} is unreachable. {impact}"),
        names => format!("{} are unreachable. {impact}", list(names)),
    };

    let level = if region.serving && region.durable { Level::Warning } else { Level::Failure };
    let (link, verb) = if size.has_several_nodes {
        (format!("/cluster?region={name}"), "Review plan")
    } else {
        (size.health_page().to_owned(), "Inspect")
    };
    Some(SystemProblem {
        id: format!("need-region-{name}"),
        subject: Subject::Nodes,
        level,
        title,
        text,
        age,
        link,
        verb,
    })
}

/// Returns one item per distinct node health warning. Changes in the content of logs are left to
/// the Sources page, because most need no action, and stalls have their own items.
fn warnings(health: &NodeResults<HealthView>, size: ClusterSize) -> Vec<SystemProblem> {
    let mut nodes_by_warning: BTreeMap<&String, Vec<String>> = BTreeMap::new();
    for (name, view) in health {
        for warning in view.iter().flat_map(|view| &view.warnings) {
            nodes_by_warning.entry(warning).or_default().push(name.clone());
        }
    }

    let item = |(index, (warning, names)): (usize, (&String, Vec<String>))| {
        let (subject, title, link) = match WarningKind::from_wire(warning) {
            WarningKind::DataQuality | WarningKind::UncoveredLogs | WarningKind::Stall => {
                return None;
            }
            WarningKind::LogSource => (Subject::Logs, "Log source warning".into(), "/sources"),
            WarningKind::Node => {
                let title = format!("Health warning on {}", list(&names));
                (Subject::Services, title, size.health_page())
            }
        };
        Some(SystemProblem {
            id: format!("need-warning-{index}"),
            subject,
            level: Level::Warning,
            title,
            text: visible(warning),
            link: link.into(),
            verb: "View",
            ..SystemProblem::default()
        })
    };
    nodes_by_warning.into_iter().enumerate().filter_map(item).collect()
}

/// Returns one item for all actors that are down, which names the first. `None` if there are none.
fn down_actors(nodes: &[NodeActors]) -> Option<SystemProblem> {
    let all = nodes.iter().flat_map(NodeActor::all);
    let down = all.filter(|entry| entry.actor.status == LifecycleStatus::Down);
    let all: Vec<String> =
        down.map(|entry| format!("{} {}", entry.node, entry.actor.path)).collect();

    Some(SystemProblem {
        id: "need-actors".into(),
        subject: Subject::Nodes,
        level: Level::Failure,
        title: format!("{} down", plural(all.len() as u64, "component is", "components are")),
        text: all.first()?.clone(),
        link: "/actors".into(),
        verb: "Inspect",
        ..SystemProblem::default()
    })
}
