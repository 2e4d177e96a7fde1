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

use actors::detection::models::ModelHost;
use actors::detection::watch::Watch;
use actors::losses::{Loss, Losses};
use actors::ports::Clock;
use actors::service::{Service, state};
use actors::supervise::Fatal;
use blobs::Blobs;
use cluster::BoxFuture;
use cluster::fabric::{Answer, Caller, Fabric, Permission, Resource, Who};
use cluster::member::{Me, View};
use cluster::rpc::{self, Message as _};
use detection::bundle::Bundle;
use detection::calibration::Budget;
use leading::Heard;
use message::{Framed, ModelRequest, ModelResponse};
use monitor::Reporter;
use monitor::control_log::Usage;
use pipeline::adapters::documents::{DocumentOwner, is_private};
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
    /// The subsystems that own documents other than rules and indicators.
    pub document_owners: Vec<Arc<dyn DocumentOwner>>,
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

    fn metrics(&self, out: &mut monitor::Metrics) {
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
        let core = Core {
            blobs: Blobs::new(Arc::clone(&needs.store)),
            held: Mutex::default(),
            using: Mutex::default(),
            shadowing: Arc::clone(&shadowing),
            heard: Mutex::default(),
            fetched: Notify::new(),
            needs,
        };
        // It begins once.
        let _ = self.core.set(core);
        shadowing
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

    fn core(&self) -> Result<&Core, rpc::Error> {
        self.core.get().ok_or_else(|| rpc::Error::rejected("this node is starting; retry"))
    }

    /// What an operator or a node asked for, who may.
    async fn done(
        &self,
        core: &Core,
        caller: &Caller,
        ask: ModelRequest,
        behind: &[u8],
    ) -> Result<ModelResponse, rpc::Error> {
        let by = caller.operator().unwrap_or_default();
        let whole = |upload, hash| {
            let taken = self.uploads.take(upload, hash);
            taken.ok_or_else(|| rpc::Error::rejected("the upload is incomplete; start it again"))
        };
        match ask {
            ModelRequest::Hand { upload, offset } => {
                let now = core.needs.clock.now();
                // An upload fails here if it is too large or was displaced by newer ones.
                let taken = self.uploads.hand(upload, offset, behind, now);
                core.needs.losses.record(Loss::CommandOverLimit, u64::from(taken.is_err()));
                taken.map(|()| ModelResponse::Taken).map_err(rpc::Error::Rejected)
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
            ModelRequest::Documents => core.documents().map_err(rpc::Error::Rejected),
            ModelRequest::Standing => core
                .standing()
                .map(Box::new)
                .map(ModelResponse::Standing)
                .ok_or_else(|| rpc::Error::rejected("this node is shutting down")),
            ModelRequest::Report(reports) => match &caller.identity.who {
                Who::Node { name, .. } => core
                    .hear(name, reports)
                    .map(|()| ModelResponse::Taken)
                    .map_err(rpc::Error::Rejected),
                Who::Operator { .. } => Err(rpc::Error::rejected("only nodes send reports")),
            },
            ModelRequest::Has(_) | ModelRequest::Piece { .. } => Ok(ModelResponse::NotHere),
        }
    }
}

impl rpc::Service for Rollout {
    const NAME: &'static str = "models";
    type Request = Framed<ModelRequest>;
    type Response = Framed<ModelResponse>;

    fn permission(request: &Self::Request) -> Permission {
        match request.head {
            ModelRequest::Register { .. } => Permission::Write(Resource::Bundles),
            ModelRequest::Publish { .. } | ModelRequest::Give { .. } => {
                Permission::Write(Resource::Playbooks)
            }
            _ => Permission::Read,
        }
    }

    fn audit(request: &Self::Request) -> Option<String> {
        match &request.head {
            ModelRequest::Register { .. } => Some("RegisterBundle".to_owned()),
            ModelRequest::Publish { .. } => Some("PublishPlaybook".to_owned()),
            ModelRequest::Give { name, .. } => Some(format!("GiveDocument {name}")),
            _ => None,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        Framed { head: request, body }: Self::Request,
    ) -> BoxFuture<'_, Result<Self::Response, rpc::Error>> {
        Box::pin(async move {
            let core = self.core()?;
            let may = |resource| caller.may(Permission::Write(resource));
            match &request {
                ModelRequest::Has(hash) | ModelRequest::Piece { hash, .. } => {
                    let is_readable = |log: &ControlLog| {
                        is_document(log, hash, false)
                            || may(Resource::Bundles).is_ok() && is_bundle(log, hash)
                    };
                    if core.needs.view.read(is_readable) != Some(true) {
                        let reason = "playbooks are for nodes, models also for who may change them";
                        return Err(rpc::Error::rejected(reason));
                    }
                    return core.blobs.answer(request).await;
                }
                // An upload displaces others, and may become a bundle or a playbook.
                ModelRequest::Hand { .. } => {
                    let allowed = may(Resource::Playbooks).or_else(|_| may(Resource::Bundles));
                    allowed.map_err(rpc::Error::Rejected)?;
                }
                _ => {}
            }
            self.done(core, caller, request, &body).await.map(Framed::from)
        })
    }
}

/// Serves blobs to other nodes on the bulk lane.
impl Answer for Rollout {
    fn answer<'a>(&'a self, _: &'a Caller, request: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        let serve = async move {
            let (core, request) = (self.core()?, Framed::decode(&request)?.head);
            let (ModelRequest::Has(hash) | ModelRequest::Piece { hash, .. }) = &request else {
                return Err(rpc::Error::rejected("the bulk lane only serves blobs"));
            };
            let is_known = |log: &ControlLog| {
                is_document(log, hash, true) || is_playbook(log, hash) || is_bundle(log, hash)
            };
            match core.needs.view.read(is_known) {
                Some(true) => core.blobs.answer(request).await,
                _ => Ok(ModelResponse::NotHere.into()),
            }
        };
        Box::pin(async move {
            let refusal = |error: rpc::Error| ModelResponse::Refused(error.to_string()).into();
            serve.await.unwrap_or_else(refusal).encode().unwrap_or_default()
        })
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
