//! The JSON form of an intrusion's answers and steps, which the CLI and the API share.

use crate::IncidentEvidence;
use crate::story::MAX_PAGE_LINES;
use domain::timeline::Cause;
use incidents::story::{Answer, Line, Story};
use serde::Serialize;
use utoipa::ToSchema;

/// One step of an intrusion.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct StepView {
    /// In RFC 3339.
    pub time: String,
    /// The host on which it happened, or else its account.
    pub place: String,
    /// A summary of the event.
    pub what: String,
    /// The most severe rule that matched.
    pub rule: Option<String>,
    /// Remarks, such as how often it was repeated.
    pub notes: Vec<String>,
}

impl From<&Line<'_>> for StepView {
    fn from(line: &Line<'_>) -> Self {
        Self {
            time: formatting::time(line.time),
            place: line.place.to_owned(),
            what: line.step.summary.clone(),
            rule: line.cause.and_then(Cause::rule).map(str::to_owned),
            notes: line.notes.clone(),
        }
    }
}

/// The answer to one question about an intrusion.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct AnswerView {
    /// `way_in`, `reached`, `taken`, `last_seen`, `left_behind` or `actions`.
    pub question: String,
    /// The answer, or the log that would be needed for one. It is empty if the steps say it all.
    pub text: String,
    pub steps: Vec<StepView>,
}

impl From<&Answer<'_>> for AnswerView {
    fn from(Answer { question, text, lines }: &Answer<'_>) -> Self {
        let steps = lines.iter().map(Into::into).collect();
        Self { question: question.name().into(), text: text.clone(), steps }
    }
}

/// The answers and steps of an intrusion. They are empty for an incident without a story.
#[derive(Clone, Debug, Serialize)]
pub struct StoryView {
    pub answers: Vec<AnswerView>,
    /// The most significant steps, by place and then by time.
    pub story: Vec<StepView>,
    /// The reasons why steps may be missing.
    pub search_gaps: Vec<String>,
}

impl From<&IncidentEvidence> for StoryView {
    fn from(evidence: &IncidentEvidence) -> Self {
        let story = evidence.story(MAX_PAGE_LINES);
        let silent = evidence.missing_nodes.iter().map(|node| format!("{node} did not respond"));
        Self {
            answers: evidence.answers().iter().map(Into::into).collect(),
            story: story.iter().flat_map(Story::lines).map(Into::into).collect(),
            search_gaps: evidence.gaps().iter().cloned().chain(silent).collect(),
        }
    }
}
