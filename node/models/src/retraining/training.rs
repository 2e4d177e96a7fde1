//! Runs the training cycles that are due while this node is the trainer.

use super::Retraining;
use super::agreed::{Agreed, Ended, Mode, is_learnt, telling};
use super::message::Ask;
use crate::rollout::asking::{self, ASK_TIME};
use cluster::replication::Record;
use cluster::rpc;
use detection::bundle::Bundle;
use host::usage;
use learning::cycle::{self, Cycle, Tried};
use learning::preparing::{Finding, Suspects};
use learning::recent::{Recent, Shelf};
use learning::schedule::{Cause, REST};
use ractor::ActorProcessingErr as Error;
use regions::control_log::limits::BUNDLES;
use regions::control_log::{Command, ControlLog, Stage};
use regions::rollout::auto_flag;
use regions::threats::Status;
use std::sync::Arc;
use std::thread;
use std::time::Duration;
use text::cut;
use threat::lock;
use tokio::sync::oneshot;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

/// The interval between checks for a requested cycle.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// Ticks between label counts, which scan all findings. A state change triggers a count
/// immediately.
const COUNT_EVERY: u64 = 60;

const HOUR: Duration = Duration::from_secs(3_600);

/// The length to which an error is truncated, so that it always fits into a flag.
const PROBLEM: usize = 120;

type Outcome = Result<(Vec<Tried>, Option<Bundle>), cycle::Error>;

impl Retraining {
    pub(super) async fn train(self: Arc<Self>) -> Result<(), Error> {
        let mut before = None;
        for look in 0u64.. {
            *lock(&self.doing) = None;
            sleep(LOOK_EVERY).await;
            let Some(agreed) = self.agreed().filter(|_| self.acts()) else { continue };
            if let Some(command) = self.needs.view.read(|log| tidying(log, agreed.mode)).flatten() {
                // A failed proposal is retried on the next tick.
                let _unknown = self.needs.view.propose(command).await;
            }
            let changed = before.replace(agreed.clone()).as_ref() != Some(&agreed);
            let counts = changed || look % COUNT_EVERY == 0;
            let cause = match agreed.mode {
                _ if agreed.rolling_out.is_some() => None,
                _ if agreed.asked => Some(Cause::Asked),
                Mode::On | Mode::Pinned if counts => self.due(&agreed).await?,
                _ => None,
            };
            if let Some(cause) = cause {
                self.cycle(&agreed, cause).await?;
            }
        }
        Ok(())
    }

    /// Returns the retraining state if this node is the trainer.
    fn agreed(&self) -> Option<Agreed> {
        self.needs.cluster.owner(0).filter(|owner| owner.node == self.needs.me.id)?;
        self.needs.view.read(Agreed::of)
    }

    /// Returns whether this node holds the trainer's lease.
    fn acts(&self) -> bool {
        self.needs.cluster.owner(0).is_some_and(|owner| self.needs.cluster.acts(owner.workload))
    }

    async fn due(&self, agreed: &Agreed) -> Result<Option<Cause>, Error> {
        let Some(last) = agreed.cycles.first() else {
            return Ok((self.needs.clock.now() > HOUR).then_some(Cause::Schedule));
        };
        let hours = self.needs.clock.wall().since(last.began) / HOUR.as_secs_f64();
        if hours < REST {
            return Ok(None);
        }
        let status = self.status().await?;
        let drifts = self.insights(HOUR).await?.classes.iter().any(|class| class.drifted);
        Ok(agreed.schedule.due(hours, status.false_positives + status.true_positives, drifts))
    }

    /// Returns the current state if a cycle that started under `initial` should continue.
    fn still(&self, then: &Agreed) -> Option<Agreed> {
        let is_same = |now: &Agreed| (now.next(), now.active) == (then.next(), then.active);
        self.agreed().filter(|now| is_same(now) && (now.asked || now.mode != Mode::Paused))
    }

    async fn cycle(self: &Arc<Self>, agreed: &Agreed, cause: Cause) -> Result<(), Error> {
        let (number, began) = (agreed.next(), self.needs.clock.wall());
        tracing::info!(target: "learning", "learning cycle {number} begins {}", cause.words());
        self.does("gathering rows");
        self.save.notify_one();
        let (mut recent, mut missing) = (self.rows().await, 0);
        for peer in self.needs.cluster.peers() {
            match self.gather(recent.clone(), &peer.address).await {
                Ok(more) => recent = more,
                Err(error) => {
                    tracing::warn!(
                        "learning goes on without the rows of {}: {error}",
                        peer.address
                    );
                    missing += 1;
                }
            }
        }
        let outcome = self.learn(agreed.clone(), recent).await;
        let Some(now) = self.still(agreed).filter(|_| self.acts()) else { return Ok(()) };
        let (tried, made) = match outcome {
            Ok(Ok((tried, Some(bundle)))) => {
                // The first bundle replaces each node's own models, so it must cover every class.
                let is_whole = tried.iter().all(|it| bundle.classes.contains_key(&it.class));
                let auto = now.mode == Mode::On && (is_whole || now.active.is_some());
                (tried, self.register(&bundle, auto).await.map(Some))
            }
            Ok(Ok((tried, None))) => (tried, Ok(None)),
            Ok(Err(cycle::Error::CalledOff)) => return Ok(()),
            Ok(Err(error)) => (Vec::new(), Err(error.into())),
            Err(error) => (Vec::new(), Err(error)),
        };
        let problem = made.as_ref().err().map(|error| cut(&error.to_string(), PROBLEM));
        let (classes, bundle) = (tried.iter().map(|it| it.class).collect(), made.ok().flatten());
        let ended = Ended { number, began, cause, classes, missing, bundle, problem };
        for command in telling(&ended, &tried) {
            if let Some(refusal) = self.needs.view.propose(command).await?.refusal() {
                return Err(refusal.to_string().into());
            }
        }
        Ok(())
    }

    /// Publishes and logs the cycle's current step.
    fn does(&self, step: &str) {
        if lock(&self.doing).replace(step.to_owned()).as_deref() != Some(step) {
            tracing::info!(target: "learning", "the learning cycle is {step}");
        }
    }

    /// Merges a peer's samples into `recent`.
    async fn gather(&self, mut recent: Recent, address: &str) -> Result<Recent, Error> {
        let fabric = &self.needs.fabric;
        let shelves = rpc::call::<Self>(fabric, address, &Ask::Shelves, ASK_TIME).await?;
        for shelf in serde_json::from_slice::<Vec<Shelf>>(&shelves)? {
            let bytes = rpc::call::<Self>(fabric, address, &Ask::Rows(shelf), ASK_TIME).await?;
            recent = spawn_blocking(move || recent.join(&bytes).map(|()| recent)).await??;
        }
        Ok(recent)
    }

    /// Trains on a dedicated low-priority thread that pauses between steps.
    async fn learn(self: &Arc<Self>, agreed: Agreed, recent: Recent) -> Result<Outcome, Error> {
        let mut suspects = Suspects::default();
        self.needs.threats.each(|record| suspects.add(finding(record))).await;
        let store = Arc::clone(&self.needs.store);
        let labels = spawn_blocking(move || store.view()?.labels()).await??;
        let old = match agreed.active {
            Some(version) => Some(self.bundle(version).await?),
            None => self.needs.host.own(),
        };
        let pause = agreed.schedule.pause(thread::available_parallelism().map_or(1, usize::from));
        let (all, (tell, told)) = (Arc::clone(self), oneshot::channel());
        thread::Builder::new().name("trainer".into()).spawn(move || {
            usage::give_way();
            let clock = &all.needs.clock;
            let mut since = clock.now();
            let mut go_on = |doing: &str| {
                let is_wanted = || !tell.is_closed() && all.still(&agreed).is_some();
                let until = clock.now() + (clock.now() - since).mul_f64(pause);
                while is_wanted() && clock.now() < until {
                    usage::rest(until.saturating_sub(clock.now()).min(LOOK_EVERY));
                }
                since = clock.now();
                all.does(doing);
                is_wanted()
            };
            let cycle = Cycle {
                number: agreed.next(),
                recent: &recent,
                suspects: &suspects,
                labels: &labels,
                old: old.as_deref(),
                budget: all.needs.budget,
                trials: agreed.schedule.trials as usize,
            };
            let outcome = cycle.run(&mut go_on);
            let _gone = tell.send(outcome);
        })?;
        told.await.map_err(|_| "training panicked".into())
    }

    async fn register(&self, bundle: &Bundle, auto: bool) -> Result<u64, Error> {
        self.does("registering its bundle");
        let (fabric, here) = (&self.needs.fabric, &self.needs.me.address);
        Ok(asking::register(fabric, here, &bundle.encode()?, auto).await?)
    }
}

fn finding(record: &Record) -> Finding {
    let changed = record.handling().and_then(|handling| handling.status.stamp());
    Finding {
        entity: record.entity.id(),
        seen: (record.first_seen, record.last_seen),
        severity: record.gravity(),
        closed: changed.filter(|_| record.status() == Status::Closed).map(|stamp| stamp.wall),
        label: record.classification(),
    }
}

/// Returns the next cleanup command for bundles from cycles. An automatic rollout is rolled back if
/// learning is paused or pinned, and old bundles are retired so that half of the slots stay free
/// for users' own.
fn tidying(log: &ControlLog, mode: Mode) -> Option<Command> {
    let bundles = log.bundles();
    let learnt = || bundles.all().iter().filter(|(_, bundle)| is_learnt(bundle));
    let mut on_trial =
        learnt().filter(|(_, it)| matches!(it.stage, Stage::Shadow | Stage::Canary(_)));
    let going =
        on_trial.find(|(version, _)| log.settings().flags().contains_key(&auto_flag(**version)));
    if let Some((&version, _)) = going.filter(|_| mode != Mode::On) {
        let evidence = "learning was paused or pinned".into();
        return Some(Command::RollbackBundle {
            version,
            expected_epoch: bundles.epoch(),
            evidence,
        });
    }
    let (&version, _) = learnt().find(|(version, _)| bundles.is_spare(**version))?;
    (learnt().count() > BUNDLES / 2).then_some(Command::RetireBundle { version })
}
