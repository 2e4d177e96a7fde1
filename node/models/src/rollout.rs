//! Rolls out model bundles to the cluster.
//!
//! An operator uploads a bundle to any node, and its hash is committed to the control log. All
//! nodes then pull and self-test it. It runs in shadow mode, then as a canary in one region, then
//! everywhere, and is rolled back automatically if it performs worse. Playbooks are distributed the
//! same way.
//!
//! ```text
//! operator ─Upload, Register─> any node ─> control log ─> every node: pull, self-test, shadow
//! leader <─Report─ every node                                └─ applies the committed stage
//!   └─ RollbackBundle, or the next stage of an automatic rollout ─> control log
//! ```
//!
//! The only code on the event path counts and samples verdicts, and it drops samples when its queue
//! is full.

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

/// The dependencies of a [`Rollout`].
pub struct Needs {
    /// Holds blobs and bundles.
    pub store: Arc<Store>,
    pub fabric: Arc<Fabric>,
    /// The control log.
    pub view: View,
    pub me: Me,
    /// The models that detection uses.
    pub host: ModelHost,
    /// The accepted false positive rate.
    pub budget: Budget,
    /// The cluster-wide rules and indicators.
    pub given: Arc<Mutex<Given>>,
    /// The subsystems that own documents other than rules and indicators.
    pub document_owners: Vec<Arc<dyn DocumentOwner>>,
    pub clock: Arc<dyn Clock>,
    /// Counts refused uploads.
    pub losses: Losses,
}

/// The reason the rollout service stopped.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The store failed, so the node must exit.
    #[error(transparent)]
    Store(#[from] store::Error),
    /// The node is shutting down.
    #[error("the node's part in the cluster has ended")]
    Ended,
}

/// A node's rollout service. It handles requests once it is initialized.
#[derive(Default)]
pub struct Rollout {
    core: OnceLock<Core>,
    uploads: Uploads,
}

/// The local state of a bundle.
#[derive(Clone, Debug)]
enum Held {
    /// Stored and tested, but not needed in memory.
    Stored,
    /// Loaded and ready for use.
    Ready(Arc<Bundle>),
    /// Not fetched yet, for this reason.
    Missing(String),
    /// Failed its self-test on this node.
    Refused(String),
}

struct Core {
    needs: Needs,
    blobs: Blobs,
    held: Mutex<BTreeMap<u64, Held>>,
    /// The cluster bundle that this node uses.
    using: Mutex<Option<(u64, Arc<Bundle>)>>,
    shadowing: Arc<Shadowing>,
    heard: Mutex<Heard>,
    /// Signalled after each fetch.
    fetched: Notify,
}

impl Reporter for Rollout {
    fn warnings(&self) -> Vec<String> {
        let Some(core) = self.core.get() else { return Vec::new() };
        // Do not wait: loading rules holds the lock for seconds, and may resolve the problems.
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
    /// Initializes the service and returns the observer that must receive the node's verdicts.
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
        // This is called only once.
        let _ = self.core.set(core);
        shadowing
    }

    /// Follows the control log, and drives rollouts while this node is the leader.
    ///
    /// # Errors
    /// Fails if the store fails or the node shuts down.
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

    /// Wraps [`Self::run`] in a service whose state survives restarts. A store failure is fatal to
    /// the node.
    pub fn service(self: &Arc<Self>) -> Service {
        let (rollout, shown) = (Arc::clone(self), Arc::clone(self));
        let run = move || {
            let rollout = Arc::clone(&rollout);
            Box::pin(async move {
                match rollout.run().await {
                    Err(Error::Store(error)) => Err(Fatal(error.to_string()).into()),
                    // Shutdown is not a failure of this service.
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

    /// Executes an authorized request.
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

/// Returns whether the control log has a document with this hash. Documents with secrets are only
/// visible to nodes.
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
