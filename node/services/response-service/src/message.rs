//! Request and response types of the response service. They are sent as JSON after the control
//! lane's message header.

use cluster::rpc::JsonMessage;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use strum::IntoStaticStr;
use utoipa::ToSchema;

/// A request to the response service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum PlaybookRequest {
    List,
    Show(String),
    /// Proposes playbooks for a finding, or for the parties of an incident, by its ID.
    Propose(String),
    Plan(StartRunRequest),
    Replay(ReplayRequest),
    Compare([String; 2]),
    /// Orders the proposed responses for this many analyst hours.
    Queue(f64),
    /// Starts a playbook. The user name is trusted only if a node forwards the request.
    #[serde(rename = "Begin")]
    Start(StartRunRequest, String),
    Answer {
        run: String,
        reply: AnswerRequest,
        /// The user's name, if a node forwards the request.
        by: String,
    },
    /// Stops a run and undoes its effects. Also applies to a finished run.
    Stop {
        run: String,
        /// The user's name, if a node forwards the request.
        by: String,
    },
    /// Describes the steps of the active version of a playbook.
    Outline(String),
    /// Makes the receiving node check its integrations again.
    CheckIntegrations,
    /// Asks for the result of the receiving node's last check.
    IntegrationReport,
}

/// A response from the response service.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum PlaybookResponse {
    Runs(Vec<RunSummary>),
    Run(Box<RunDetail>),
    /// Playbooks, best first.
    Proposals(Vec<PlaybookProposal>),
    Plan(PlaybookPlan),
    Replayed(ReplayReport),
    Compared([ComparisonArm; 2]),
    Queue(ResponseQueue),
    /// The ID of the started run.
    #[serde(rename = "Begun")]
    Started(String),
    Done,
    Failed(String),
    Outline(PlaybookOutline),
    IntegrationReport(IntegrationReport),
}

/// The result of one node's check of the integrations.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IntegrationReport {
    /// Whether the result is for the current configuration, and no newer check is running.
    pub is_complete: bool,
    /// The problems by integration, with an empty list for one that passed.
    pub problems: BTreeMap<String, Vec<String>>,
}

/// The steps of one version of a playbook.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlaybookOutline {
    pub version: u64,
    pub description: String,
    pub steps: Vec<OutlineStep>,
}

/// A step in a [`PlaybookOutline`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OutlineStep {
    pub name: String,
    pub description: String,
    pub actions: Vec<String>,
    /// The indices of the steps that follow, each after its condition, which may be empty.
    pub next: Vec<(String, usize)>,
}

/// A request to run a playbook.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub struct StartRunRequest {
    /// Run ID. Generated if omitted. A run whose ID already exists is not started again.
    pub id: Option<String>,
    /// Name of the playbook. Its active version is run.
    pub playbook: String,
    /// ID of the finding to respond to.
    pub finding: Option<String>,
    /// Values for the playbook's external variables, in addition to those from the finding.
    pub values: BTreeMap<String, String>,
    /// Whether every action step requires approval.
    pub approval: bool,
}

domain::status_enum! {
    /// The state of a playbook run.
    pub enum RunState {
        Waiting = "waiting",
        Running = "running",
        Succeeded = "succeeded",
        Failed = "failed",
        Stopped = "stopped",
    }
}

/// A summary of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RunSummary {
    /// Run ID.
    pub id: String,
    /// Name of the playbook.
    pub playbook: String,
    /// Version of the playbook.
    pub version: u64,
    /// ID of the finding that the run responds to.
    pub finding: Option<String>,
    /// The finding's entity or, without a finding, the value of `__address__`, if any.
    pub entity: String,
    /// The user that started the run, or `watchfire` for an automatic run.
    pub by: String,
    /// Start time.
    #[serde(rename = "begun")]
    pub started: String,
    /// One of `waiting` (for a user), `running`, `succeeded`, `failed` or `stopped`.
    #[schema(value_type = String)]
    pub status: RunState,
    /// The pending question, or details of the outcome.
    #[serde(rename = "says")]
    pub detail: String,
    /// Whether the run was stopped and some effects could not be undone.
    #[serde(rename = "stays")]
    pub has_remaining_effects: bool,
    /// The latest answer of a user.
    pub last_decision: Option<RunDecision>,
    /// Present once a user has stopped or undone the run.
    pub undo: Option<RunUndo>,
    /// Whether the run has anything left to stop or undo.
    #[serde(default)]
    pub can_undo: bool,
    /// The region that started the run on its own, while it was cut off from the quorum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detached_region: Option<String>,
}

/// A user's answer to one of a run's questions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RunDecision {
    /// The answer.
    pub answer: AnswerKind,
    /// The user that answered.
    pub by: String,
    /// Time of the answer.
    pub at: String,
    /// The user's reason, shortened to 200 characters.
    pub reason: String,
}

impl fmt::Display for RunDecision {
    /// Writes the answer and its author, such as "Approved by ann".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verb = match self.answer {
            AnswerKind::Approve => "Approved",
            AnswerKind::Reject => "Rejected",
            AnswerKind::Done => "Marked as done",
            AnswerKind::Again => "Retried",
        };
        write!(f, "{verb} by {}", self.by)
    }
}

/// The progress of a run's rollback.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum UndoStatus {
    /// The actions are being undone.
    InProgress,
    /// All actions were undone.
    Undone,
    /// Some actions could not be undone.
    Incomplete,
    /// The run was stopped with nothing to undo.
    Cancelled,
}

/// The rollback of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RunUndo {
    /// The progress of the rollback.
    pub status: UndoStatus,
    /// The user that requested it, once it has ended.
    pub by: Option<String>,
    /// The time at which it ended, if it changed anything.
    pub at: Option<String>,
}

impl fmt::Display for RunUndo {
    /// Writes the status and the user, such as "Undone by ann".
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let by = self.by.as_deref().unwrap_or_default();
        match self.status {
            UndoStatus::InProgress => f.write_str("Undo in progress"),
            UndoStatus::Undone => write!(f, "Undone by {by}"),
            UndoStatus::Incomplete => write!(f, "Incomplete undo by {by}"),
            UndoStatus::Cancelled => write!(f, "Stopped by {by}"),
        }
    }
}

/// The full details of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RunDetail {
    /// The run's summary.
    #[serde(flatten)]
    pub summary: RunSummary,
    /// The steps of the run.
    pub steps: Vec<RunStep>,
    /// The run's playbooks as a graph, ordered so that edges point to later entries.
    pub graph: Vec<RunGraphNode>,
    /// Console URL for answering the run, if a console address is configured.
    pub link: Option<String>,
    /// The pending questions.
    pub questions: Vec<RunQuestion>,
    /// The effects that the run applied.
    pub effects: Vec<RunEffectSummary>,
    /// The latest 20 answers of users, oldest first.
    #[serde(default)]
    pub decisions: Vec<RunDecision>,
    /// The playbook's potential business impact, from 1 to 100, if its author rated it.
    pub impact: Option<u8>,
    /// The highest criticality among the finding's entity and targets: `low`, `medium`, `high` or
    /// `critical`.
    pub criticality: Option<String>,
}

domain::status_enum! {
    /// The state of one step of a run.
    pub enum StepState {
        Waiting = "waiting",
        Running = "running",
        Done = "done",
        Failed = "failed",
        Unknown = "unknown",
        Skipped = "skipped",
        Undone = "undone",
    }
}

/// A step of a run. A repeated step appears once per execution.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RunStep {
    /// Name of the step.
    pub name: String,
    /// One of `waiting`, `running`, `done`, `failed`, `unknown`, `skipped` or `undone`.
    #[schema(value_type = String)]
    pub status: StepState,
    /// Time of the last status change.
    pub since: Option<String>,
    /// The step's result, or its reason for waiting.
    pub result: String,
    /// Nesting depth.
    pub depth: usize,
}

/// A question that awaits a user's answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RunQuestion {
    /// The ID to pass in the answer.
    pub key: String,
    /// Text of the question.
    #[serde(rename = "says")]
    pub text: String,
    /// The actions that approval would trigger.
    pub plan: Vec<String>,
    /// What an undo would do about those actions.
    #[serde(default)]
    pub undo: Vec<String>,
    /// The valid answers.
    pub answers: Vec<AnswerKind>,
    /// The question counts as rejected if it is not answered by this time.
    pub deadline: String,
}

/// An effect that a run applied.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RunEffectSummary {
    /// Description of the effect.
    #[serde(rename = "says")]
    pub description: String,
    /// Expiry time, if the effect expires on its own.
    pub until: Option<String>,
    /// The time at which the effect was undone. `until` then no longer applies.
    pub undone_at: Option<String>,
}

/// An answer to a run's question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema, IntoStaticStr)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum AnswerKind {
    /// Approve the step.
    Approve,
    /// Reject the step, or report that an action is not done and will not be.
    Reject,
    /// Report that an action is done.
    Done,
    /// Retry an action.
    Again,
}

impl AnswerKind {
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A request to answer a run's question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct AnswerRequest {
    /// ID of the question. Optional if the run has only one.
    #[serde(default)]
    pub question: Option<String>,
    /// The answer.
    pub answer: AnswerKind,
    /// Reason for the answer.
    #[serde(default)]
    pub reason: String,
    /// Values for the variables that the question requests.
    #[serde(default)]
    pub values: BTreeMap<String, String>,
}

/// A playbook that is proposed for a finding.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlaybookProposal {
    /// Name of the playbook.
    pub playbook: String,
    /// The active version.
    pub version: u64,
    /// Description of the playbook.
    #[serde(rename = "says")]
    pub description: String,
    /// The estimated success rate and the number of runs behind it, or the reason that the playbook
    /// is ineligible.
    #[serde(rename = "why")]
    pub rationale: String,
    /// Whether the playbook can run for this finding.
    #[serde(rename = "fits")]
    pub is_eligible: bool,
    /// Estimated median duration in minutes.
    pub minutes: Option<f64>,
    /// Potential business impact, from 0 to 100.
    pub impact: u8,
    /// The actions that the playbook would take.
    pub plan: PlaybookPlan,
    /// The ID of the finding with which to start the run.
    #[serde(default)]
    pub finding: String,
    /// The values with which to start the run, which name the party.
    #[serde(default)]
    pub values: BTreeMap<String, String>,
    /// The party of an incident on which the playbook would act.
    #[serde(default)]
    pub party: Option<ProposalParty>,
}

/// The party of an incident for which a playbook is proposed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ProposalParty {
    /// The role, such as `attacker` or `victim`.
    pub role: String,
    /// The kind, such as `address` or `key`.
    pub kind: String,
    /// The party's fullest name in the logs.
    pub name: String,
}

/// The actions that a playbook would take if every step succeeds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct PlaybookPlan {
    /// The actions, in order.
    pub steps: Vec<String>,
    /// Problems that would prevent the run.
    pub problems: Vec<String>,
}

/// A step in the graph of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct RunGraphNode {
    /// The step's latest execution.
    #[serde(flatten)]
    pub step: RunStep,
    /// The condition that leads to the step, such as `on failure`. Empty if unconditional.
    pub when: String,
    /// Indices of the successor steps in the graph.
    pub next: Vec<usize>,
}

/// A request to simulate a playbook on past findings.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub struct ReplayRequest {
    /// Name of an active playbook.
    pub playbook: String,
    /// The text of a playbook to use instead. It does not need to be published.
    pub document: Option<String>,
    /// Number of days to replay. Defaults to 30.
    pub days: Option<u32>,
    /// Values for the playbook's external variables, in addition to those from the findings.
    pub values: BTreeMap<String, String>,
}

/// The result of simulating a playbook on past findings.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReplayReport {
    /// Number of findings in the period.
    pub findings: u64,
    /// Number of findings that the playbook applies to.
    #[serde(rename = "met")]
    pub matched: u64,
    /// Number of those matches that analysts labelled as false positives.
    pub false_positives: u64,
    /// The most recent matches, each with its planned actions.
    pub latest: Vec<ReplayMatch>,
}

/// A past finding that a playbook applies to.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReplayMatch {
    /// Finding ID.
    pub finding: String,
    /// Time at which the finding was last seen.
    pub time: String,
    /// The finding's entity.
    pub entity: String,
    /// Finding class.
    pub class: String,
    /// Whether analysts labelled the finding as a false positive.
    pub false_positive: bool,
    /// Whether the playbook would have started automatically.
    pub automatic: bool,
    /// ID of the incident for which it would have started, if its rule is on incidents.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub incident: Option<String>,
    /// The actions that the playbook would have taken.
    pub plan: PlaybookPlan,
}

/// The results of one playbook in an A/B comparison.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct ComparisonArm {
    /// Number of finished runs for findings in the retained history.
    pub runs: usize,
    pub succeeded: usize,
    /// Whether it succeeds significantly more often than the other playbook.
    pub better: bool,
}

/// The proposed responses to the open findings, ordered for the available analyst hours.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ResponseQueue {
    /// The available analyst hours.
    pub hours: f64,
    /// The responses that together achieve the most within those hours, most valuable first.
    pub scheduled: Vec<QueuedResponse>,
    /// The best response to each finding for which no hours remain, most urgent first.
    pub deferred: Vec<QueuedResponse>,
    /// Number of findings for which no playbook can run or is worth its cost.
    pub without_playbook: usize,
    /// Number of findings beyond the 100 most urgent, which were not considered.
    pub omitted: usize,
}

impl ResponseQueue {
    pub fn allocated_hours(&self) -> f64 {
        self.scheduled.iter().fold(0.0, |sum, response| sum + response.hours)
    }
}

/// A playbook that is proposed for an open finding.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct QueuedResponse {
    /// Finding ID.
    pub finding: String,
    /// The finding's entity.
    pub entity: String,
    /// The finding's severity.
    pub severity: String,
    /// Name of the playbook.
    pub playbook: String,
    /// Estimated success probability, from 0 to 1.
    pub success: f64,
    /// Analyst hours that a run needs.
    pub hours: f64,
}

impl JsonMessage for PlaybookRequest {}
impl JsonMessage for PlaybookResponse {}
