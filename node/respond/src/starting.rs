//! Creates a run from a playbook and a finding.

use super::Responses;
use super::automatic::BY;
use super::kept::{About, Error, Kept};
use super::known::Active;
use super::message::Begin;
use actors::losses::Loss;
use cluster::replication::Record;
use cluster::rpc;
use host::entropy::secret;
use monitor::control_log::CROWDED_RUNS;
use regions::control_log::ControlLog;
use regions::control_log::limits::RUNS;
use response::document::Playbook;
use response::run::{Run, Start};
use std::collections::BTreeMap;
use std::net::IpAddr;
use threat::entity::Entity;
use threat::{ThreatId, Timestamp};

/// Minimum length of a finding ID prefix.
const SHORTEST: usize = 6;

/// The error returned until the site has configured responses.
pub const NOT_SET_UP: &str = "nothing may respond yet: `watchfire respond setup --example` prints \
                              a configuration to begin with";

/// Returns how many runs may be unfinished when one of this kind starts. Approvals wait for up to a
/// day, so each more urgent kind has room that the others cannot take.
const fn max_unfinished(is_automatic: bool, awaits_person: bool) -> usize {
    match (is_automatic, awaits_person) {
        (true, true) => CROWDED_RUNS,
        (false, true) => RUNS * 3 / 4,
        (true, false) => RUNS * 7 / 8,
        // The control log enforces its own limit.
        (false, false) => usize::MAX,
    }
}

impl Responses {
    /// Starts a playbook and returns the run ID.
    pub(super) async fn begin(&self, begin: Begin, by: &str) -> Result<String, String> {
        let (about, run) = self.started(&begin, by).await?;
        let id = run.id().to_owned();
        let kept = Kept::new(about, run);
        let awaits_person = begin.approval || !self.questions(&kept).is_empty();
        self.check_room(&id, by == BY, awaits_person)?;
        match self.save(None, &kept).await {
            // A conflict means that the same run was just started elsewhere.
            Ok(_) | Err(Error::Overtaken) => Ok(id),
            Err(Error::Refused(reason)) => Err(reason),
            Err(Error::NoAnswer(reason)) => Err(rpc::Error::outcome_unknown(reason).to_string()),
        }
    }

    /// Refuses a new run if the remaining room is reserved for more urgent ones. The check is made
    /// before proposing, so that all releases keep applying the control log identically.
    fn check_room(&self, id: &str, is_automatic: bool, awaits_person: bool) -> Result<(), String> {
        let count = |log: &ControlLog| {
            let runs = log.runs().all();
            let unfinished = runs.values().filter(|run| run.ended.is_none()).count();
            (!runs.contains_key(id)).then_some(unfinished)
        };
        match self.needs.view.read(count).flatten() {
            Some(unfinished) if unfinished >= max_unfinished(is_automatic, awaits_person) => {
                self.needs.losses.record(Loss::CommandOverLimit, 1);
                Err(format!(
                    "{unfinished} runs are unfinished, and the remaining room is reserved for more \
                     urgent ones, such as runs that a person starts without approval. Answer or \
                     stop some; `watchfire respond list` shows them"
                ))
            }
            _ => Ok(()),
        }
    }

    /// Builds a new run without storing it. Its effects are performed only after it is committed.
    pub(super) async fn started(&self, begin: &Begin, by: &str) -> Result<(About, Run), String> {
        self.config().ok_or(NOT_SET_UP)?;
        let is_id = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if begin.id.as_ref().is_some_and(|id| id.is_empty() || !id.chars().all(is_id)) {
            return Err("the id of a run has lower-case letters, digits and -".into());
        }
        let playbooks = self.playbooks().await;
        let active = named(&playbooks, &begin.playbook)?;
        let record = match &begin.finding {
            Some(id) => Some(self.finding(id).await?),
            None => None,
        };
        let run = self.start(&active.playbook, &playbooks, record.as_ref(), begin)?;
        let about = About {
            finding: record.as_ref().map(|record| record.id),
            entity: record.as_ref().map_or_else(String::new, |record| record.entity.to_string()),
            case: record.as_ref().map(|record| self.case(record)),
            playbook: active.name.to_string(),
            playbook_id: active.playbook.id.clone(),
            version: active.version,
            by: by.into(),
            begun: self.needs.clock.wall(),
        };
        Ok((about, run))
    }

    /// Creates the state machine for `playbook`, which may call `others`.
    pub(super) fn start(
        &self,
        playbook: &Playbook,
        others: &[Active],
        record: Option<&Record>,
        begin: &Begin,
    ) -> Result<Run, String> {
        let id = begin.id.clone().unwrap_or_else(|| secret()[..12].to_owned());
        let mut values = record.map_or_else(BTreeMap::new, given);
        let link = self.config().and_then(|config| config.link(&id));
        values.extend(link.map(|link| ("__link__".into(), link)));
        values
            .retain(|name, _| playbook.playbook_variables.get(name).is_some_and(|it| it.external));
        values.extend(begin.values.clone());
        let others = || others.iter().map(|one| &*one.playbook);
        let approved = others().chain([playbook]).filter(|_| begin.approval);
        let approve = approved.flat_map(|one| one.workflow.keys().cloned()).collect();
        let lookup = |id: &str, version: Option<&str>| {
            let is_meant = |one: &&Playbook| {
                one.id == id && version.is_none_or(|version| is_time(version, one.modified))
            };
            others().find(is_meant).cloned()
        };
        let (id, playbook) = (id.as_str().into(), playbook.clone());
        let start = Start { id, playbook, values, approve, lookup: &lookup };
        Ok(Run::start(self.needs.clock.wall(), start).map_err(|error| error.to_string())?.0)
    }

    /// Finds a finding by its ID, or by a unique prefix as shown in lists.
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
}

/// Returns the active playbook called `name`.
pub fn named<'a>(playbooks: &'a [Active], name: &str) -> Result<&'a Active, String> {
    playbooks.iter().find(|one| *one.name == *name).ok_or_else(|| {
        let all: Vec<&str> = playbooks.iter().map(|one| &*one.name).collect();
        let known = if all.is_empty() { "none has".into() } else { all.join(", ") };
        format!("no playbook {name:?} has an active version; {known}")
    })
}

/// Returns whether the version string `text` denotes `at`. Playbook versions are identified by
/// modification time.
fn is_time(text: &str, at: Timestamp) -> bool {
    text.parse::<jiff::Timestamp>().is_ok_and(|time| time.as_millisecond() == at.millis())
}

/// Returns the playbook variables derived from a finding.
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
