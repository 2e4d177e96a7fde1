//! A background client that polls the cluster for snapshots and executes the UI's requests.

use super::seen::Seen;
use admin::{Cluster, Error, Findings};
use anyhow::Result;
use detection::calibration::Budget;
use host::clock::{Clock as _, SystemClock};
use node::bootstrap::Said;
use pipeline::explanation::Depth;
use pipeline::findings::FindingRef;
use report::explanation;
use std::path::Path;
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::Duration;
use threat::ThreatId;
use tokio::runtime::Runtime;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::sleep;

/// A request from the UI to the cluster.
pub enum Asked {
    /// Explain a finding.
    Reasons(ThreatId),
    /// Apply a triage update to findings. The string describes the update for the status line.
    Say(Vec<ThreatId>, Said, &'static str),
    /// Add (`true`) or remove the exceptions for findings, then execute the nested request.
    Expect(Vec<ThreatId>, bool, Box<Asked>),
}

/// The response to a [`ConsoleRequest`].
pub enum Told {
    /// The rendered explanation of a finding.
    Reasons(ThreatId, String),
    /// The outcome of a change.
    Done(String),
}

/// A handle to the background task that polls the cluster.
pub struct Live {
    seen: Receiver<Seen>,
    told: Receiver<Told>,
    asks: UnboundedSender<Asked>,
    // Dropping the runtime stops the task.
    _runtime: Runtime,
}

impl Live {
    /// Polls the cluster at the given interval until the handle is dropped.
    pub fn start(config: &Path, every: Duration) -> Result<Self> {
        // Report configuration errors immediately. Unreachable nodes are tolerated, since they may
        // come back.
        let cluster = Cluster::open(config)?;
        let runtime = crate::runtime()?;
        let (seeing, seen) = mpsc::channel();
        let (telling, told) = mpsc::channel();
        let (asks, asked) = unbounded_channel();
        let ends = Ends { seeing, telling, asked };
        runtime.spawn(follow(cluster, config.to_owned(), every, ends));
        Ok(Self { seen, told, asks, _runtime: runtime })
    }

    /// Returns the next snapshot, if one has arrived.
    pub fn seen(&self) -> Option<Seen> {
        self.seen.try_recv().ok()
    }

    /// Returns the next response, if one has arrived.
    pub fn told(&self) -> Option<Told> {
        self.told.try_recv().ok()
    }

    /// Queues a request. The response arrives asynchronously.
    pub fn ask(&self, asked: Asked) {
        // The channel closes only when the console exits.
        let _closed = self.asks.send(asked).is_err();
    }
}

struct Ends {
    seeing: Sender<Seen>,
    telling: Sender<Told>,
    asked: UnboundedReceiver<Asked>,
}

async fn follow(
    cluster: Cluster,
    config: std::path::PathBuf,
    every: Duration,
    Ends { seeing, telling, mut asked }: Ends,
) {
    let clock = SystemClock::start();
    loop {
        // Reconnect every time, because the previous node may be down.
        let findings = Findings::in_cluster(&config, None).await;
        let seen = match &findings {
            Ok(findings) => Seen::look(findings, &cluster, clock.wall()).await,
            Err(why) => Seen::nothing(clock.wall(), why),
        };
        if seeing.send(seen).is_err() {
            return;
        }
        let next = tokio::select! {
            () = sleep(every) => continue,
            next = asked.recv() => next,
        };
        let Some(next) = next else { return };
        let told = match findings {
            Ok(findings) => answer(&findings, next).await,
            Err(why) => Err(why),
        };
        let told = told.unwrap_or_else(|why| Told::Done(format!("not done: {why}")));
        if telling.send(told).is_err() {
            return;
        }
    }
}

async fn answer(findings: &Findings, asked: Asked) -> Result<Told, Error> {
    match asked {
        Asked::Reasons(id) => {
            let (_, record) = findings.threat(&FindingRef::Id(id)).await?;
            let depth = Depth { budget: Budget::PerMillion(10.0), verify: false };
            let (explained, missing) = findings.explain(id, &depth).await?;
            let mut text = explanation::text(&record.threat(), &explained).unwrap_or_default();
            for (node, why) in missing {
                text += &format!("\n{node} may know more, and does not answer: {why}\n");
            }
            Ok(Told::Reasons(id, text))
        }
        Asked::Expect(ids, expected, then) => {
            findings.expect(&ids, expected).await?;
            Box::pin(answer(findings, *then)).await
        }
        Asked::Say(ids, said, words) => {
            let count = ids.len();
            let failed = findings.handle_all(ids, &said).await;
            Ok(Told::Done(match failed.first() {
                None => format!("{words}: done"),
                Some((_, why)) => format!("{words}: {} of {count} not done, {why}", failed.len()),
            }))
        }
    }
}
