//! What people ask of responses, at any node.

use super::kept::{About, Error, Kept};
use super::message::{Ask, Begin, Brief, Detail, Effect, Reply, Said, Step};
use super::{AGAIN, Responses, asking};
use crate::host::web::secret;
use crate::report::words::time;
use cluster::fabric::{Caller, Permission, Resource, Who};
use cluster::replication::Record;
use response::document::Playbook;
use response::run::{self, Answer, Input, Outcome, Question, Run, Start, Status};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use threat::entity::Entity;
use threat::{Text, ThreatId, Timestamp};
use tokio::time::sleep;

/// How often a change is tried while others change the same run.
const TRIES: usize = 10;

/// Digits of a finding that have to be given.
const SHORTEST: usize = 6;

impl Responses {
    /// Answers about runs, and changes them for who may.
    pub async fn answer(&self, caller: &Caller, ask: Ask) -> Said {
        let changes = matches!(ask, Ask::Begin(..) | Ask::Answer { .. } | Ask::Stop { .. });
        if changes && let Err(reason) = caller.may(Permission::Write(Resource::Approvals)) {
            return Said::Failed(reason);
        }
        let is_node = matches!(caller.identity.who, Who::Node { .. });
        let name = |told: String| match caller.operator() {
            Some(name) if !is_node => name.to_owned(),
            _ => told,
        };
        let said = match ask {
            Ask::List => Ok(Said::Runs(self.list())),
            Ask::Show(id) => self.show(&id).map(|detail| Said::Run(Box::new(detail))),
            Ask::Propose(finding) => self.propose(&finding).await.map(Said::Proposals),
            Ask::Plan(begin) => self.plan(begin).await.map(Said::Plan),
            Ask::Begin(begin, by) => self.begin(begin, &name(by)).await.map(Said::Begun),
            Ask::Answer { run, reply, by } => {
                let by = name(by);
                self.tell(&run, |kept| self.answered(kept, &reply, &by)).await.map(|()| Said::Done)
            }
            Ask::Stop { run, by } => {
                let input = Input::Stopped { by: name(by).as_str().into() };
                self.tell(&run, |_| Ok(input.clone())).await.map(|()| Said::Done)
            }
        };
        said.unwrap_or_else(Said::Failed)
    }

    /// What an answer means to a run as it is.
    fn answered(&self, kept: &Kept, reply: &Reply, by: &str) -> Result<Input, String> {
        let questions = self.questions(kept);
        let question = match &reply.question {
            Some(name) => questions.iter().find(|question| asking::name(kept, question) == *name),
            None if questions.len() > 1 => return Err("it asks several things: name one".into()),
            None => questions.first(),
        };
        let question =
            question.ok_or_else(|| format!("run {} does not ask that any more", kept.run.id()))?;
        let (key, answer) = (question.key.clone(), asking::answer(question, reply)?);
        Ok(Input::Answered { key, by: by.into(), answer })
    }

    /// Tells a run something. The node that performs it sees it there.
    async fn tell(
        &self,
        id: &str,
        input: impl Fn(&Kept) -> Result<Input, String>,
    ) -> Result<(), String> {
        for _ in 0..TRIES {
            let (version, kept) = self.load(id).ok_or_else(|| unknown(id))?;
            let mut kept = kept?;
            let input = &input(&kept)?;
            let before = kept.clone();
            let effects = kept.run.step(self.needs.clock.wall(), input.clone());
            let notes = effects.into_iter().filter_map(|effect| match effect {
                run::Effect::Ask(question) => question.note,
                _ => None,
            });
            if let Some(note) = notes.into_iter().next() {
                return Err(note);
            }
            if let Input::Answered { key, answer: Answer::Again, .. } = input {
                // The person knows that it was not done: it is sent as if for the first time.
                kept.begun.remove(key);
            }
            kept.drop_unsent(self.needs.clock.wall());
            if kept == before {
                return match input {
                    Input::Answered { .. } => {
                        Err("that was said already, or changes nothing".into())
                    }
                    _ => Ok(()),
                };
            }
            match self.save(Some(version), &kept).await {
                Ok(_) => return Ok(()),
                Err(Error::Refused(reason)) => return Err(reason),
                Err(Error::Overtaken) => sleep(AGAIN / 20).await,
                Err(Error::NoAnswer(_)) => sleep(AGAIN).await,
            }
        }
        Err("the cluster does not agree on it at the moment: try again".into())
    }

    /// Runs a playbook; gives the run's id.
    pub(super) async fn begin(&self, begin: Begin, by: &str) -> Result<String, String> {
        let (about, run) = self.started(&begin, by).await?;
        let id = run.id().to_owned();
        match self.save(None, &Kept::new(about, run)).await {
            // Somebody began it a moment ago.
            Ok(_) | Err(Error::Overtaken) => Ok(id),
            Err(Error::Refused(reason) | Error::NoAnswer(reason)) => Err(reason),
        }
    }

    /// A run as it begins. What it asks for is done once it is agreed on.
    pub(super) async fn started(&self, begin: &Begin, by: &str) -> Result<(About, Run), String> {
        if self.config().is_none() {
            return Err("nothing may respond yet: `watchfire respond setup --example` prints a \
                        configuration to begin with"
                .into());
        }
        let is_id = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if begin.id.as_ref().is_some_and(|id| id.is_empty() || !id.chars().all(is_id)) {
            return Err("the id of a run has lower-case letters, digits and -".into());
        }
        let playbooks = self.playbooks().await;
        let active =
            playbooks.iter().find(|one| *one.name == *begin.playbook).ok_or_else(|| {
                let all: Vec<&str> = playbooks.iter().map(|one| &*one.name).collect();
                let known = if all.is_empty() { "none has".into() } else { all.join(", ") };
                format!("no playbook {:?} has an active version; {known}", begin.playbook)
            })?;
        let record = match &begin.finding {
            Some(id) => Some(self.finding(id).await?),
            None => None,
        };
        let mut values = record.as_ref().map_or_else(BTreeMap::new, given);
        let playbook = Playbook::clone(&active.playbook);
        let external = |name: &str| {
            playbook.playbook_variables.get(name).is_some_and(|variable| variable.external)
        };
        values.retain(|name, _| external(name));
        values.extend(begin.values.clone());
        let approve: BTreeSet<String> = match begin.approval {
            // Also of those that it calls.
            true => {
                playbooks.iter().flat_map(|one| one.playbook.workflow.keys().cloned()).collect()
            }
            false => BTreeSet::new(),
        };
        let lookup = |id: &str, version: Option<&str>| {
            let all = playbooks.iter().map(|one| &one.playbook);
            let mut found = all.filter(|one| {
                one.id == id && version.is_none_or(|version| is_time(version, one.modified))
            });
            found.next().map(|one| Playbook::clone(one))
        };
        let id = begin.id.clone().unwrap_or_else(|| secret()[..12].to_owned());
        let now = self.needs.clock.wall();
        let start = Start { id: id.as_str().into(), playbook, values, approve, lookup: &lookup };
        let (run, _) = Run::start(now, start).map_err(|error| error.to_string())?;
        let about = About {
            finding: record.as_ref().map(|record| record.id),
            entity: record.as_ref().map_or_else(String::new, |record| record.entity.to_string()),
            case: record.as_ref().map(|record| self.case(record)),
            playbook: active.name.to_string(),
            playbook_id: active.playbook.id.clone(),
            version: active.version,
            by: by.into(),
            begun: now,
        };
        Ok((about, run))
    }

    /// A finding by its id, or by the beginning of it that lists show.
    pub(super) async fn finding(&self, id: &str) -> Result<Record, String> {
        if let Some(record) = id.parse().ok().and_then(|id: ThreatId| self.needs.threats.get(id)) {
            return Ok(record);
        }
        let mut found = Vec::new();
        let look = |record: &Record| {
            if id.len() >= SHORTEST && found.len() < 2 && record.id.to_string().starts_with(id) {
                found.push(record.clone());
            }
        };
        self.needs.threats.each(look).await;
        match (found.pop(), found.is_empty()) {
            (Some(record), true) => Ok(record),
            (Some(_), false) => Err(format!("several findings begin with {id}: give more digits")),
            (None, _) => Err(format!("there is no finding {id}")),
        }
    }

    pub(super) fn list(&self) -> Vec<Brief> {
        let all = self.runs().into_iter().filter_map(|(id, run)| {
            let kept = Kept::read(&run.state).ok()?;
            Some((kept.about.begun, self.brief(&id, &kept)))
        });
        let mut all: Vec<_> = all.collect();
        all.sort_by_key(|(begun, _)| std::cmp::Reverse(*begun));
        all.into_iter().map(|(_, brief)| brief).collect()
    }

    fn brief(&self, id: &Text, kept: &Kept) -> Brief {
        let about = &kept.about;
        let waits = self.questions(kept).first().map(|question| self.asked(kept, question).says);
        let stays =
            matches!(kept.run.outcome(), Some(Outcome::Stopped { left, .. }) if !left.is_empty());
        let (status, says) = match (kept.run.outcome(), waits) {
            (Some(Outcome::Succeeded), _) => ("succeeded", String::new()),
            (Some(Outcome::Failed { reason }), _) => ("failed", reason.clone()),
            (Some(Outcome::Stopped { by, .. }), _) => {
                let stays = if stays { ", and not all could be undone" } else { "" };
                ("stopped", format!("by {by}{stays}"))
            }
            (None, Some(asked)) => ("waiting", asked),
            (None, None) => ("running", String::new()),
        };
        Brief {
            id: id.to_string(),
            playbook: about.playbook.clone(),
            version: about.version,
            finding: about.finding.map(|id| id.to_string()),
            entity: about.entity.clone(),
            by: about.by.to_string(),
            begun: time(about.begun),
            status: status.into(),
            says,
            stays,
        }
    }

    /// What people are asked now.
    fn questions(&self, kept: &Kept) -> Vec<Question> {
        if kept.run.outcome().is_some() {
            return Vec::new();
        }
        let effects = kept.run.clone().step(self.needs.clock.wall(), Input::Restarted);
        let questions = effects.into_iter().filter_map(|effect| match effect {
            run::Effect::Ask(question) => Some(question),
            _ => None,
        });
        questions.collect()
    }

    fn show(&self, id: &str) -> Result<Detail, String> {
        let (_, kept) = self.load(id).ok_or_else(|| unknown(id))?;
        let kept = kept?;
        let steps = kept.run.steps().into_iter().map(|shown| {
            let step = kept.run.step_of_playbook(&shown.playbook, &shown.step);
            let name = step.map(|step| step.name.clone()).filter(|name| !name.is_empty());
            let kind = shown.step.split("--").next().unwrap_or_default();
            Step {
                name: name.unwrap_or_else(|| kind.to_owned()),
                status: status(shown.status).into(),
                since: shown.since.map(time),
                result: shown.result,
                depth: shown.path.len() / 2,
            }
        });
        let did = kept.effects.values().flatten();
        Ok(Detail {
            brief: self.brief(&id.into(), &kept),
            steps: steps.collect(),
            questions: self.questions(&kept).iter().map(|one| self.asked(&kept, one)).collect(),
            effects: did
                .map(|did| Effect { says: did.says.clone(), until: did.lapses.map(time) })
                .collect(),
        })
    }
}

const fn status(status: Status) -> &'static str {
    match status {
        Status::Waiting => "waiting",
        Status::Running => "running",
        Status::Done => "done",
        Status::Failed => "failed",
        Status::Unknown => "unknown",
        Status::Skipped => "skipped",
        Status::Undone => "undone",
    }
}

/// Versions of a playbook are told apart by when they were made.
fn is_time(text: &str, at: Timestamp) -> bool {
    text.parse::<jiff::Timestamp>().is_ok_and(|time| time.as_millisecond() == at.millis())
}

fn unknown(id: &str) -> String {
    format!("there is no run {id}: `watchfire respond list` lists them")
}

/// What a finding gives the variables of a playbook.
fn given(record: &Record) -> BTreeMap<String, String> {
    let entity = record.entity.to_string();
    let mut values = BTreeMap::from([
        ("__finding__".to_owned(), record.id.to_string()),
        ("__class__".into(), record.class.name().into()),
        ("__severity__".into(), record.gravity().name().into()),
    ]);
    let name = match &record.entity {
        Entity::Host(_) if entity.parse::<IpAddr>().is_ok() => "__address__",
        Entity::Host(_) => "__host__",
        Entity::User(_) => "__account__",
        Entity::Source(_) => return values,
    };
    values.insert(name.into(), entity);
    values
}
