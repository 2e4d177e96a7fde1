//! Models from a file to the whole cluster: bundles that operators hand to any node are agreed on
//! by their hash, pulled by all nodes, tested, judged in shadow, used in one region, then in all;
//! and taken back without a person when they do worse. Playbooks travel in the same way.
//!
//! ```text
//! operator ─Hand, Register─> any node ─> control log ─> every node: pull, self-test, shadow
//! leader <─Report─ every node                              └─ uses what the log says
//!   └─ RollbackBundle, or a step forward where an operator said so ─> control log
//! ```
//! Nothing here is on the way of an event but what counts verdicts and takes samples of them, which
//! leaves out what has no room.

pub mod asking;
mod blobs;
mod cacao;
mod documents;
mod fetching;
mod following;
mod handing;
mod leading;
pub mod limits;
pub mod message;
mod shadowing;
mod standing;
mod uploads;

pub use cacao::playbook_name;
pub use documents::Given;

use crate::host::documents::is_private;
use crate::monitor::control_log::Usage;
use crate::monitor::{Loss, Losses, Reporter};
use crate::responding::{self, Responses};
use crate::retraining::Retraining;
use crate::sinks::Sinks;
use actors::detection::models::ModelHost;
use actors::detection::watch::Watch;
use actors::ports::Clock;
use actors::service::{Service, state};
use actors::supervise::Fatal;
use blobs::{Blobs, told};
use cluster::BoxFuture;
use cluster::fabric::{Answer, Caller, Fabric, Lane, Permission, Resource, Who};
use cluster::member::{Me, View};
use detection::bundle::Bundle;
use detection::calibration::Budget;
use leading::Heard;
use message::{ModelRequest, ModelResponse};
use regions::control_log::{ControlLog, Hash};
use shadowing::Shadowing;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, OnceLock};
use store::Store;
use threat::lock;
use tokio::sync::Notify;
use uploads::Uploads;

/// What a rollout needs of its node.
pub struct Needs {
    /// Where blobs and bundles are kept.
    pub store: Arc<Store>,
    /// The way to other nodes.
    pub fabric: Arc<Fabric>,
    /// What is agreed on.
    pub view: View,
    /// Who this node is.
    pub me: Me,
    /// What its detection uses.
    pub host: ModelHost,
    /// How many false verdicts are accepted.
    pub budget: Budget,
    /// Rules and indicators that all nodes got.
    pub given: Arc<Mutex<Given>>,
    /// Answers about the targets that are told of findings.
    pub sinks: Arc<Sinks>,
    /// Answers about runs of playbooks.
    pub responses: Arc<Responses>,
    /// Keeps rows, and answers about learning.
    pub retraining: Arc<Retraining>,
    /// The clocks.
    pub clock: Arc<dyn Clock>,
    /// Counts refused uploads.
    pub losses: Losses,
}

/// Why a rollout ended.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The disk failed: the node has to end.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// Its node has ended.
    #[error("the node's part in the cluster has ended")]
    Ended,
}

/// A node's part in rollouts: it answers once it has begun.
#[derive(Default)]
pub struct Rollout {
    core: OnceLock<Core>,
    uploads: Uploads,
}

/// What this node has of a bundle.
#[derive(Clone, Debug)]
enum Held {
    /// Its bytes are here and passed their test; it is not needed in memory.
    Stored,
    /// It can be used.
    Ready(Arc<Bundle>),
    /// It is not here yet, for this reason.
    Missing(String),
    /// It does not pass its test here.
    Refused(String),
}

struct Core {
    needs: Needs,
    blobs: Blobs,
    held: Mutex<BTreeMap<u64, Held>>,
    /// The bundle of the cluster that is used here.
    using: Mutex<Option<(u64, Arc<Bundle>)>>,
    shadowing: Arc<Shadowing>,
    heard: Mutex<Heard>,
    /// Something was fetched.
    fetched: Notify,
}

impl Reporter for Rollout {
    fn warnings(&self) -> Vec<String> {
        let Some(core) = self.core.get() else { return Vec::new() };
        // The lock is held for seconds while rules are loaded, which may also end the problems.
        let mut all = core.needs.given.try_lock().map(|given| given.warnings()).unwrap_or_default();
        for (version, held) in lock(&core.held).iter() {
            if let Held::Refused(reason) = held {
                all.push(format!(
                    "this node cannot use model bundle {version}: {reason}; upgrade the node or \
                     roll the bundle back"
                ));
            }
        }
        all.extend(core.usage().iter().flat_map(Usage::warnings));
        all
    }

    fn metrics(&self, out: &mut crate::monitor::Metrics) {
        if let Some(usage) = self.core.get().and_then(Core::usage) {
            usage.metrics(out);
        }
    }
}

impl Core {
    fn usage(&self) -> Option<Usage> {
        self.needs.view.read(|log| Usage::new(log, self.needs.clock.wall()))
    }
}

impl Rollout {
    /// Begins with what a node has. What is given back is to see its verdicts.
    pub fn begin(&self, needs: Needs) -> Arc<dyn Watch> {
        let (clock, host) = (Arc::clone(&needs.clock), needs.host.clone());
        let shadowing = Arc::new(Shadowing::new(needs.budget, clock, host));
        let watches: [Arc<dyn Watch>; 2] = [shadowing.clone(), needs.retraining.clone()];
        let core = Core {
            blobs: Blobs::new(Arc::clone(&needs.store)),
            held: Mutex::default(),
            using: Mutex::default(),
            shadowing,
            heard: Mutex::default(),
            fetched: Notify::new(),
            needs,
        };
        // It begins once.
        let _ = self.core.set(core);
        Arc::new(watches)
    }

    /// Follows what is agreed on, and leads rollouts while this node does, for as long as it is
    /// polled.
    ///
    /// # Errors
    /// When the disk fails or the node has ended.
    pub fn run(&self) -> BoxFuture<'_, Result<Infallible, Error>> {
        Box::pin(async move {
            let Some(core) = self.core.get() else { return std::future::pending().await };
            tokio::select! {
                ended = core.fetch() => ended,
                ended = core.follow() => ended,
                ended = core.say_ready() => ended,
                ended = core.report() => ended,
                ended = core.lead() => ended,
                () = core.shadowing.run() => Err(Error::Ended),
            }
        })
    }

    /// The same as an actor, which goes on with what is held and was heard. When the disk fails,
    /// the node has to end.
    pub fn service(self: &Arc<Self>) -> Service {
        let (rollout, shown) = (Arc::clone(self), Arc::clone(self));
        let run = move || {
            let rollout = Arc::clone(&rollout);
            Box::pin(async move {
                match rollout.run().await {
                    Err(Error::Store(error)) => Err(Fatal(error.to_string()).into()),
                    // So will whoever runs this: that is no failure.
                    Err(Error::Ended) => std::future::pending().await,
                }
            })
        };
        Service::new("rollout", move |_| run())
            .showing(state(move || shown.core.get().and_then(Core::standing)))
    }

    async fn answer_to(&self, caller: &Caller, request: &[u8]) -> Vec<u8> {
        let refused = |reason: String| told(&ModelResponse::Refused(reason), &[]);
        let Some(core) = self.core.get() else {
            return refused("this node's detection is starting; ask again".into());
        };
        let (ask, behind) = match message::decode(request) {
            Ok(decoded) => decoded,
            Err(error) => return refused(format!("not a message: {error}")),
        };
        let may = |resource| caller.may(Permission::Write(resource));
        let needed = match ask {
            ModelRequest::Register { .. } => Permission::Write(Resource::Bundles),
            ModelRequest::Publish { .. } | ModelRequest::Give { .. } => {
                Permission::Write(Resource::Playbooks)
            }
            // What is handed over takes room from others, and may be either.
            ModelRequest::Hand { .. } if may(Resource::Playbooks).is_err() => {
                Permission::Write(Resource::Bundles)
            }
            _ => Permission::Read,
        };
        if let Err(reason) = caller.may(needed) {
            return refused(reason);
        }
        let by = caller.operator().unwrap_or_default();
        let change = match &ask {
            ModelRequest::Register { .. } => Some("RegisterBundle".to_owned()),
            ModelRequest::Publish { .. } => Some("PublishPlaybook".to_owned()),
            ModelRequest::Give { name, .. } => Some(format!("GiveDocument {name}")),
            _ => None,
        };
        if let ModelRequest::Has(hash) | ModelRequest::Piece { hash, .. } = ask {
            let for_nodes = caller.lane == Lane::Bulk;
            let is_known = |log: &ControlLog| {
                is_document(log, &hash, for_nodes)
                    || for_nodes && is_playbook(log, &hash)
                    || (for_nodes || may(Resource::Bundles).is_ok()) && is_bundle(log, &hash)
            };
            return match core.needs.view.read(is_known) {
                Some(true) => core.blobs.answer(ask).await,
                _ if for_nodes => told(&ModelResponse::NotHere, &[]),
                _ => refused("playbooks are for nodes, models also for who may change them".into()),
            };
        }
        if caller.lane != Lane::Control {
            return refused("that is not asked here".into());
        }
        match ask {
            ModelRequest::Sinks => return about_sinks(core, caller, behind).await,
            ModelRequest::Responses => return about_responses(core, caller, behind).await,
            ModelRequest::Learning => return about_learning(core, caller, behind).await,
            _ => {}
        }
        let said = self.done(core, caller, ask, behind).await;
        let said = said.unwrap_or_else(ModelResponse::Refused);
        // What nodes hand over was asked for through their API, which has noted it.
        if let Some(change) = change.filter(|_| !by.is_empty()) {
            core.needs.view.note(by, &change, &format!("{said:?}")).await;
        }
        told(&said, &[])
    }

    /// What an operator or a node asked for, who may.
    async fn done(
        &self,
        core: &Core,
        caller: &Caller,
        ask: ModelRequest,
        behind: &[u8],
    ) -> Result<ModelResponse, String> {
        let by = caller.operator().unwrap_or_default();
        let whole = |upload, hash| {
            let taken = self.uploads.take(upload, hash);
            taken.ok_or("it did not come whole: hand it over again")
        };
        match ask {
            ModelRequest::Hand { upload, offset } => {
                let now = core.needs.clock.now();
                // An upload fails here if it is too large or was displaced by newer ones.
                let taken = self.uploads.hand(upload, offset, behind, now);
                core.needs.losses.record(Loss::CommandOverLimit, u64::from(taken.is_err()));
                taken.map(|()| ModelResponse::Taken)
            }
            ModelRequest::Register { upload, hash, auto } => {
                core.register(hash, whole(upload, hash)?, auto, by).await
            }
            ModelRequest::Publish { upload, hash } => {
                core.publish(hash, whole(upload, hash)?).await
            }
            ModelRequest::Give { upload, hash, name, expected } => {
                core.give(name, expected, (hash, whole(upload, hash)?), by).await
            }
            ModelRequest::Documents => core.documents(),
            ModelRequest::Standing => core
                .standing()
                .map(Box::new)
                .map(ModelResponse::Standing)
                .ok_or("it is about to end".into()),
            ModelRequest::Report(reports) => match &caller.identity.who {
                Who::Node { name, .. } => core.hear(name, reports).map(|()| ModelResponse::Taken),
                Who::Operator { .. } => Err("an operator is no node".into()),
            },
            // These are answered before.
            ModelRequest::Has(_)
            | ModelRequest::Piece { .. }
            | ModelRequest::Sinks
            | ModelRequest::Learning
            | ModelRequest::Responses => Ok(ModelResponse::NotHere),
        }
    }
}

async fn about_sinks(core: &Core, caller: &Caller, behind: &[u8]) -> Vec<u8> {
    match serde_json::from_slice(behind) {
        Ok(ask) => {
            let said = core.needs.sinks.answer(caller, ask).await;
            told(&ModelResponse::Sinks, &serde_json::to_vec(&said).unwrap_or_default())
        }
        Err(error) => told(&ModelResponse::Refused(format!("not a message: {error}")), &[]),
    }
}

async fn about_learning(core: &Core, caller: &Caller, behind: &[u8]) -> Vec<u8> {
    match core.needs.retraining.answer(caller, behind).await {
        Ok(said) => told(&ModelResponse::Learning, &said),
        Err(error) => told(&ModelResponse::Refused(error.to_string()), &[]),
    }
}

/// Answers about runs of playbooks; what an operator changes is noted.
async fn about_responses(core: &Core, caller: &Caller, behind: &[u8]) -> Vec<u8> {
    let ask = match serde_json::from_slice(behind) {
        Ok(ask) => ask,
        Err(error) => {
            return told(&ModelResponse::Refused(format!("not a message: {error}")), &[]);
        }
    };
    let change = caller.operator().zip(responding::noted(&ask));
    let said = core.needs.responses.answer(caller, ask).await;
    if let Some((by, change)) = change {
        let outcome = match &said {
            responding::message::Said::Failed(reason) => reason,
            _ => "done",
        };
        core.needs.view.note(by, &change, outcome).await;
    }
    told(&ModelResponse::Responses, &serde_json::to_vec(&said).unwrap_or_default())
}

impl Answer for Rollout {
    fn answer<'a>(&'a self, caller: &'a Caller, request: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        Box::pin(async move { self.answer_to(caller, &request).await })
    }
}

/// Whether the control log has a document of this hash. Some have secrets, which are for nodes.
fn is_document(log: &ControlLog, hash: &Hash, for_nodes: bool) -> bool {
    let mut all = log.documents().all().iter();
    all.any(|(name, document)| document.hash == *hash && (for_nodes || !is_private(name)))
}

fn is_bundle(log: &ControlLog, hash: &Hash) -> bool {
    log.bundles().all().values().any(|bundle| bundle.hash == *hash)
}

fn is_playbook(log: &ControlLog, hash: &Hash) -> bool {
    log.playbooks().all().values().flat_map(|it| it.versions.values()).any(|known| known == hash)
}

#[cfg(test)]
pub(crate) mod tests;
