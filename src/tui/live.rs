//! The cluster that is shown: looked at again and again, and asked, beside the terminal.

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

/// What the cluster is asked for.
pub enum Asked {
    /// Why a finding was reported.
    Reasons(ThreatId),
    /// To store what an analyst says of findings.
    Say(Vec<ThreatId>, Said, &'static str),
    /// To add the exceptions for findings or to remove them, and then to go on.
    Expect(Vec<ThreatId>, bool, Box<Asked>),
}

/// What it answers.
pub enum Told {
    /// Why a finding was reported, in words.
    Reasons(ThreatId, String),
    /// What became of a change.
    Done(String),
}

/// A cluster that is looked at.
pub struct Live {
    seen: Receiver<Seen>,
    told: Receiver<Told>,
    asks: UnboundedSender<Asked>,
    // Ends what runs in it.
    _runtime: Runtime,
}

impl Live {
    /// Looks at a cluster as often as that, until it is dropped.
    pub fn start(config: &Path, every: Duration) -> Result<Self> {
        // What is wrong with the file is told at once; nodes may come and go.
        let cluster = Cluster::open(config)?;
        let runtime = crate::runtime()?;
        let (seeing, seen) = mpsc::channel();
        let (telling, told) = mpsc::channel();
        let (asks, asked) = unbounded_channel();
        let ends = Ends { seeing, telling, asked };
        runtime.spawn(follow(cluster, config.to_owned(), every, ends));
        Ok(Self { seen, told, asks, _runtime: runtime })
    }

    /// The next look, if there was one.
    pub fn seen(&self) -> Option<Seen> {
        self.seen.try_recv().ok()
    }

    /// The next answer, if one came.
    pub fn told(&self) -> Option<Told> {
        self.told.try_recv().ok()
    }

    /// Asks for something: the answer comes later.
    pub fn ask(&self, asked: Asked) {
        // It is only closed when the terminal is.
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
        // Whichever node answers: the one before may be gone.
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
