//! The case report: one self-contained page that closes an incident, for a client or an auditor.

use crate::IncidentEvidence;
use crate::document::{head, style_only_policy};
use crate::graphics::badge;
use crate::story::{answers_html, incompleteness, story_html};
use formatting::{list, party_names, time, visible};
use incidents::investigation::EvidenceFile;
use incidents::{Activity, Change, HistoryItem, IncidentRecord};
use maud::{DOCTYPE, Html, html};

/// The lines of the story. A reader of this page has no other place to look.
const MAX_STORY_LINES: usize = 300;

const PAGE_STYLE: &str = ".comment{white-space:pre-wrap;overflow-wrap:anywhere}\
    td{vertical-align:top}td code{overflow-wrap:anywhere}td time{white-space:nowrap}";

/// All that is known about one incident.
pub struct Case {
    pub incident: IncidentRecord,
    pub evidence: IncidentEvidence,
    pub history: Vec<HistoryItem>,
    /// The exported timeline, and the logs that `detect` has found evidence in.
    pub files: Vec<EvidenceFile>,
    /// The reason why the timeline lacks events.
    pub timeline_gap: Option<String>,
}

impl Case {
    /// Returns the reasons why the report may lack steps.
    pub fn warnings(&self) -> Vec<String> {
        let nodes = &self.evidence.missing_nodes;
        let silence = (!nodes.is_empty()).then(|| format!("No response from {}.", list(nodes)));
        let timeline = self.timeline_gap.as_ref().map(|gap| format!("Incomplete: {gap}."));
        [incompleteness(self.evidence.gaps()), silence, timeline].into_iter().flatten().collect()
    }

    /// Renders the page. The output is deterministic.
    pub fn page(&self) -> String {
        let body = self.body().into_string();
        // A hash of the content is a reproducible nonce, which injected text cannot predict.
        let hash = blake3::hash(body.as_bytes()).to_hex();
        let nonce = &hash[..32];
        let title = format!("case {}", self.incident.id);

        html! {
            (DOCTYPE)
            html lang="en" {
                (head(&title, &style_only_policy(nonce), nonce, PAGE_STYLE))
                body { (Html::from_already_escaped(body)) }
            }
        }
        .into_string()
    }

    fn body(&self) -> Html {
        let summary = &self.incident.summary;
        let is_response = |item: &HistoryItem| {
            matches!(
                item.activity,
                Activity::Change(Change::Response { .. } | Change::Contained(_))
            )
        };
        let is_note = |item: &HistoryItem| {
            matches!(item.activity, Activity::Comment { .. } | Activity::Pinned { .. })
        };

        html! {
            header { div.hero {
                h1 { (visible(&summary.title)) }
                p.lede {
                    (badge(summary.severity)) " " (summary.id) " · "
                    (time(summary.first_seen)) " to " (time(summary.last_seen))
                }
                @for warning in self.warnings() { p.banner { (warning) } }
            } }
            main {
                section #conclusion { h2 { "Conclusion" } (self.conclusion()) }
                (self.attack())
                section #comments { h2 { "Comments and pinned events" } (self.entries(is_note)) }
                section #responses { h2 { "Responses" } (self.entries(is_response)) }
                section #evidence { h2 { "Evidence" } (self.hashes()) }
            }
        }
    }

    fn conclusion(&self) -> Html {
        let IncidentRecord { closing_reason, closed_at, contained_at, assignees, .. } =
            &self.incident;
        let reason = closing_reason.map(|own| format!(" as {}", own.name().replace('_', " ")));
        html! {
            p {
                @if let Some(at) = closed_at {
                    "Closed" (reason.unwrap_or_default()) " at " (time(*at)) "."
                } @else {
                    "The incident is still open."
                }
                @if let Some(at) = contained_at { " Contained at " (time(*at)) "." }
                @if !assignees.is_empty() { " Assigned to " (visible(&assignees.join(", "))) "." }
            }
            @for (role, parties) in domain::party::by_role(&self.incident.summary.parties) {
                p { b { (role.heading()) ": " } (party_names(parties)) }
            }
        }
    }

    /// Renders the answers and the story or, without one, the matches and the advice.
    fn attack(&self) -> Html {
        let evidence = &self.evidence;
        html! {
            @if let Some(story) = evidence.story(MAX_STORY_LINES) {
                section #answers {
                    h2 { "In short" }
                    (answers_html(&evidence.answers(), &|_| None))
                }
                section #story { h2 { "What happened" } (story_html(&story, &|_| None)) }
            } @else {
                section #story {
                    h2 { "What happened" }
                    @for step in crate::timeline::steps(evidence.examples.iter()) {
                        p { (time(step.time)) " " code { (visible(step.summary)) } }
                    }
                }
                section #answers {
                    h2 { "What to do" }
                    ol.advice { @for step in evidence.incident.steps() { li { (step) } } }
                }
            }
        }
    }

    fn entries(&self, is_wanted: impl Fn(&HistoryItem) -> bool) -> Html {
        let items: Vec<&HistoryItem> = self.history.iter().filter(|item| is_wanted(item)).collect();
        html! {
            @if items.is_empty() {
                p.soft { "None." }
            } @else {
                table { tbody { @for item in items { (entry(item)) } } }
            }
        }
    }

    fn hashes(&self) -> Html {
        html! {
            p.sub {
                "The timeline has every matching event. "
                code { "watchfire incidents timeline " (self.incident.summary.id) } " prints it."
            }
            table {
                thead { tr { th scope="col" { "File" } th scope="col" { "SHA-256" } } }
                tbody {
                    @for EvidenceFile { name, sha256 } in &self.files {
                        tr { td { code { (visible(name)) } } td { code { (sha256) } } }
                    }
                }
            }
        }
    }
}

fn entry(item: &HistoryItem) -> Html {
    let author = item.author.as_deref().unwrap_or("Watchfire");
    html! {
        tr {
            td { time { (time(item.at)) } }
            td {
                (visible(&format!("{author} {}", item.description())))
                @match &item.activity {
                    Activity::Comment { text: Some(text), .. } => {
                        @for line in text.lines() { p.comment { (visible(line)) } }
                    }
                    Activity::Pinned { event: Some(event), .. } => {
                        p { (time(event.time)) " " code { (visible(&event.summary)) } }
                    }
                    _ => {}
                }
            }
        }
    }
}
