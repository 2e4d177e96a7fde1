//! What people ask of responses, and what a node says. It lies as JSON behind the messages of the
//! control lane.

use cluster::rpc::JsonMessage;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// What is asked.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Ask {
    /// All runs that are known, the latest first.
    List,
    /// One with its steps and questions.
    Show(String),
    /// Which playbook to run for a finding, and why.
    Propose(String),
    /// What a playbook would do.
    Plan(Begin),
    /// What a playbook would have done about past findings.
    Replay(Replay),
    /// Which of two active playbooks succeeds more often.
    Compare([String; 2]),
    /// Run it. The person is believed if a node asks for them.
    Begin(Begin, String),
    /// Answer a question of a run.
    Answer {
        /// The run.
        run: String,
        /// The answer.
        reply: Reply,
        /// The person, if a node asks for them.
        by: String,
    },
    /// Stop a run and undo what it did; also one that has ended.
    Stop {
        /// The run.
        run: String,
        /// The person, if a node asks for them.
        by: String,
    },
}

/// What a node says.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Said {
    /// The runs.
    Runs(Vec<Brief>),
    /// A run.
    Run(Box<Detail>),
    /// Playbooks, the best first.
    Proposals(Vec<Proposal>),
    /// What would be done.
    Plan(Plan),
    /// What would have been done.
    Replayed(Replayed),
    /// How each of the two did.
    Compared([Arm; 2]),
    /// The run that began.
    Begun(String),
    /// It is done.
    Done,
    /// It is not, for this reason.
    Failed(String),
}

/// A playbook that is to be run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub struct Begin {
    /// What the run is called; drawn without it. One that is there already is not begun again.
    pub id: Option<String>,
    /// The name of the playbook. Its active version is run.
    pub playbook: String,
    /// The finding that it is for.
    pub finding: Option<String>,
    /// Values of its external variables, beside those that the finding gives.
    pub values: BTreeMap<String, String>,
    /// Whether a person has to agree to each step that acts.
    pub approval: bool,
}

/// A run in a list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Brief {
    /// Its id.
    pub id: String,
    /// The playbook.
    pub playbook: String,
    /// Its version.
    pub version: u64,
    /// The finding that it is for.
    pub finding: Option<String>,
    /// Whom the finding is about.
    pub entity: String,
    /// Who began it.
    pub by: String,
    /// When.
    pub begun: String,
    /// `waiting` for a person, `running`, `succeeded`, `failed` or `stopped`.
    pub status: String,
    /// What it waits for, or how it ended.
    pub says: String,
    /// It was stopped, and not all could be undone.
    pub stays: bool,
}

/// A run with all that is known of it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Detail {
    /// As in a list.
    #[serde(flatten)]
    pub brief: Brief,
    /// Its steps.
    pub steps: Vec<Step>,
    /// Its playbooks as a graph, in an order in which ways lead down.
    pub graph: Vec<Vertex>,
    /// Where people answer it, if the site has said where its console is.
    pub link: Option<String>,
    /// What people are asked.
    pub questions: Vec<Asked>,
    /// What it did.
    pub effects: Vec<Effect>,
}

/// A step of a run. One that is repeated is here once for each time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Step {
    /// Its name.
    pub name: String,
    /// `waiting`, `running`, `done`, `failed`, `unknown`, `skipped` or `undone`.
    pub status: String,
    /// Since when.
    pub since: Option<String>,
    /// What came of it, or what it waits for.
    pub result: String,
    /// How many steps are around it.
    pub depth: usize,
}

/// What people are asked.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Asked {
    /// What names the question in an answer.
    pub key: String,
    /// In words.
    pub says: String,
    /// What would be done if they agree.
    pub plan: Vec<String>,
    /// The answers that fit.
    pub answers: Vec<Word>,
    /// No answer until then is a no.
    pub deadline: String,
}

/// What a run did.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Effect {
    /// What.
    pub says: String,
    /// When it ends by itself.
    pub until: Option<String>,
}

/// What a person says to a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Word {
    /// It may go on.
    Approve,
    /// It may not, or something is not done and will not be.
    Reject,
    /// Something is done.
    Done,
    /// Something is to be tried once more.
    Again,
}

impl Word {
    /// As it is written.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Approve => "approve",
            Self::Reject => "reject",
            Self::Done => "done",
            Self::Again => "again",
        }
    }
}

/// An answer to a question of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Reply {
    /// Which question; not needed if the run asks one alone.
    #[serde(default)]
    pub question: Option<String>,
    /// The answer.
    pub answer: Word,
    /// Why.
    #[serde(default)]
    pub reason: String,
    /// Values of variables that the question asks for.
    #[serde(default)]
    pub values: BTreeMap<String, String>,
}

/// A playbook that might be run for a finding.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Proposal {
    /// Its name.
    pub playbook: String,
    /// Its active version.
    pub version: u64,
    /// What it is for.
    pub says: String,
    /// How likely it succeeds, as `0.86 ± 0.05, 41 runs in such cases`; or why it is not for this.
    pub why: String,
    /// Whether it can be run for this finding.
    pub fits: bool,
    /// Minutes that it takes.
    pub minutes: Option<f64>,
    /// What it may do to the organisation, from 0 to 100.
    pub impact: u8,
    /// What it would do.
    pub plan: Plan,
}

/// What a playbook would do, if all goes well.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Plan {
    /// Step by step.
    pub steps: Vec<String>,
    /// What keeps it from being done.
    pub problems: Vec<String>,
}

/// A step of a playbook in the graph of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Vertex {
    /// The step as it was the last time.
    #[serde(flatten)]
    pub step: Step,
    /// When it comes, such as `if it fails`; empty if always.
    pub when: String,
    /// The steps that it leads to, by their place in the graph.
    pub next: Vec<usize>,
}

/// A playbook that is to be tried on past findings.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[schema(as = PlaybookReplay)]
pub struct Replay {
    /// The name of an active playbook.
    pub playbook: String,
    /// In its place, the text of one that need not be published.
    pub document: Option<String>,
    /// How many days back; 30 without it.
    pub days: Option<u32>,
    /// Values of its external variables, beside those that findings give.
    pub values: BTreeMap<String, String>,
}

/// What a playbook would have done.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Replayed {
    /// Findings of these days.
    pub findings: u64,
    /// Those of them that it is for.
    pub met: u64,
    /// Those of them that it is for and that analysts called false.
    pub false_positives: u64,
    /// The latest of those that it is for, with what it would have done.
    pub latest: Vec<Met>,
}

/// A finding that a playbook is for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct Met {
    /// Its id.
    pub finding: String,
    /// When it was last seen.
    pub time: String,
    /// Whom it is about.
    pub entity: String,
    /// Its class.
    pub class: String,
    /// Analysts called it false.
    pub false_positive: bool,
    /// The playbook would have begun by itself.
    pub automatic: bool,
    /// What it would have done.
    pub plan: Plan,
}

/// How one of two playbooks did.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Arm {
    /// Its runs for findings that have ended and are remembered.
    pub runs: usize,
    /// Those that succeeded.
    pub succeeded: usize,
    /// It is proven to succeed more often than the other.
    pub better: bool,
}

impl JsonMessage for Ask {}
impl JsonMessage for Said {}
