//! The actor that investigates incidents, by searching the archives of all nodes.
//!
//! It runs on the node that files the incidents, so each side of a partition has one, and the next
//! node takes over when that one fails. The results are replicated with the incidents. It runs one
//! search at a time, at a low priority, and pauses for several times as long as each took.
//!
//! The questions are in the crate `investigator`, and `schedule` decides when they are asked.

mod schedule;
mod searching;

use actors::ports::Clock;
use actors::service::{Service, observe_state};
use archive::Archive;
use cluster::member::ControlLogReader;
use cluster::replication::Replication;
use cluster::rpc;
use coordination::features::Feature;
use domain::Text;
use formatting::time;
use incident_service::IncidentService;
use incidents::investigation::{Investigation, Visit, leads};
use incidents::{Action, IncidentList, IncidentRecord, TriageStatus, Update};
use investigator::Guessers;
use observability::{Backlog, Reporter};
use schedule::{Due, Schedule, Urgency};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// The interval at which the actor looks for work.
const TICK: Duration = Duration::from_millis(250);

/// The incidents at the head of the queue for which `cluster wait` waits.
const MAX_AWAITED: usize = 20;

/// The earlier incidents that are investigated together with a new one, since they may explain it.
const MAX_ACQUAINTED: usize = 3;

/// The name under which an incident's history shows that the intruder's return has reopened it.
const AUTHOR: &str = "investigator";

#[derive(Debug, thiserror::Error)]
enum Error {
    #[error(transparent)]
    Incidents(#[from] rpc::Error),
    #[error("cannot search the archive: {0}")]
    Search(String),
}

/// The investigations of one tenant.
pub struct Investigator {
    pub incidents: Arc<IncidentService>,
    pub findings: Arc<Replication>,
    pub archive: Arc<Archive>,
    pub control_log: ControlLogReader,
    pub clock: Arc<dyn Clock>,
}

impl Investigator {
    pub fn service(self: &Arc<Self>) -> Service {
        let weak = Arc::downgrade(self);
        let count = move || Some(BTreeMap::from([("waiting", weak.upgrade()?.waiting())]));

        let this = Arc::clone(self);
        Service::new("investigator", move |_| {
            let this = Arc::clone(&this);
            Box::pin(async move { Err(this.run().await.into()) })
        })
        .with_observer(observe_state(count))
    }

    /// Returns the number of incidents at the head of the queue that await an investigation.
    fn waiting(&self) -> usize {
        let snapshot = self.incidents.last_snapshot().filter(|_| self.is_enabled());
        let head = snapshot.iter().flat_map(|snapshot| snapshot.list.queue().take(MAX_AWAITED));
        head.filter(|incident| incident.awaits_investigation()).count()
    }

    /// Returns whether every node can store an investigation.
    fn is_enabled(&self) -> bool {
        self.control_log.supports(Feature::Investigations)
    }

    /// Investigates until that fails.
    async fn run(&self) -> Error {
        let mut schedule = Schedule::default();
        loop {
            let pause = if self.is_enabled() && self.incidents.is_filer() {
                self.investigate_next(&mut schedule).await
            } else {
                Ok(TICK)
            };
            match pause {
                Ok(pause) => tokio::time::sleep(pause).await,
                Err(error) => return error,
            }
        }
    }

    /// Investigates the most urgent incident that is due, and returns the pause that must follow.
    async fn investigate_next(&self, schedule: &mut Schedule) -> Result<Duration, Error> {
        let snapshot = self.incidents.background_snapshot().await?;
        let Some(Due { incident, urgency }) = schedule.next(&snapshot.list, self.clock.wall())
        else {
            return Ok(TICK);
        };

        let started = self.clock.now();
        let all = schedule::candidates(&snapshot.list);
        let guessers = Guessers::among(all.map(|incident| &incident.summary));
        let mut results = Vec::new();
        if let Some((result, names)) = self.search(incident, &guessers).await? {
            results.push((incident, result));
            let names = if urgency == Urgency::Change { names } else { BTreeSet::new() };
            for earlier in acquainted(&snapshot.list, incident, &names) {
                let found = self.search(earlier, &guessers).await?;
                results.extend(found.map(|(result, _)| (earlier, result)));
            }
        }
        let elapsed = self.clock.now() - started;

        schedule.note_done(incident, results.len(), self.clock.wall());
        self.store(results).await?;
        Ok(urgency.pause_after(elapsed))
    }

    /// Stores the results that differ from the known ones, and reopens the incidents whose
    /// intruder has returned.
    async fn store(&self, mut results: Vec<(&IncidentRecord, Investigation)>) -> Result<(), Error> {
        results.retain_mut(|(incident, result)| {
            let Some(known) = &incident.investigation else { return true };
            result.build_on(&known.result);
            *result != *known.result
        });

        for (incident, result) in &results {
            if let Some(visit) = schedule::return_after_closing(incident, result) {
                self.reopen(incident, visit).await?;
            }
        }
        Ok(self.incidents.note_investigations(results).await?)
    }

    async fn reopen(&self, incident: &IncidentRecord, visit: &Visit) -> Result<(), Error> {
        let Visit { source, account, from, .. } = visit;
        let reason = format!("{source} was back as {account} at {}.", time(*from));
        let update = Update { status: Some(TriageStatus::Open), ..Update::default() };

        for action in [Action::Update(update), Action::Comment(reason)] {
            if let Err(error) = self.incidents.act(incident.id, &action, &AUTHOR.into()).await? {
                tracing::warn!(incident = %incident.id, %error, "cannot reopen an incident");
            }
        }
        Ok(())
    }
}

/// Returns the other open incidents whose attacker or account is among `names`.
fn acquainted<'a>(
    list: &'a IncidentList,
    incident: &IncidentRecord,
    names: &BTreeSet<Text>,
) -> Vec<&'a IncidentRecord> {
    let is_acquainted = move |other: &&IncidentRecord| {
        let mut parties = leads(&other.summary);
        other.id != incident.id
            && other.summary.first_seen <= incident.summary.first_seen
            && parties.any(|party| names.contains(&identity::local_name(&party.name)))
    };
    let open = schedule::candidates(list).filter(|own| !own.is_closed());
    open.filter(is_acquainted).take(MAX_ACQUAINTED).collect()
}

impl Reporter for Investigator {
    fn backlog(&self, out: &mut Backlog) {
        out.add_queue("incidents to investigate", self.waiting());
    }
}
