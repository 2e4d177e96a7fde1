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
//! The only code on the event path counts and samples verdicts. A full queue drops samples.
//!
//! Bundles, playbooks and documents are all stored and transferred as blobs.

mod blobs;
mod cacao;
pub mod client;
mod content_quota;
mod documents;
mod evidence;
mod fetcher;
mod follower;
mod leader;
pub mod limits;
mod local;
pub mod message;
pub mod parsers;
mod registration;
mod shadow;
pub mod signatures;
mod status;
mod uploads;

pub use cacao::{PlaybookError, playbook_name};
pub use content_quota::ContentQuota;
pub use documents::ClusterDocuments;
pub use evidence::describe_evidence;

use actors::detection::models::ModelHost;
use actors::detection::observer::VerdictObserver;
use actors::losses::{Loss, Losses};
use actors::mailbox::{CreditedRef, Inbox};
use actors::ports::Clock;
use actors::service::{Service, observe_state};
use blobs::BlobStore;
use cluster::BoxFuture;
use cluster::member::{ControlLogReader, LocalNode};
use cluster::rpc::{self, Message as _};
use cluster::transport::{Caller, Permission, Principal, RequestHandler, Resource, Transport};
use coordination::control_log::{ControlLog, Hash};
use domain::lock;
use leader::{RolloutActor, RolloutMessage};
use message::{Framed, ModelRequest, ModelResponse};
use models::bundle::Bundle;
use models::calibration::Budget;
use observability::control_log::ControlLogUsage;
use observability::{Backlog, Reporter};
use pipeline::adapters::documents::{DocumentOwner, SOURCE_URLS, is_private};
use shadow::Shadowing;
use signatures::Provenance;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, OnceLock};
use store::Store;
use tokio::sync::Notify;
use uploads::UploadBuffers;

pub struct RolloutDeps {
    /// Holds blobs and bundles.
    pub store: Arc<Store>,
    /// The data directory, for the node's signing key.
    pub data: std::path::PathBuf,
    pub transport: Arc<Transport>,
    pub view: ControlLogReader,
    pub me: LocalNode,
    pub host: ModelHost,
    pub budget: Budget,
    /// The cluster-wide rules and indicators.
    pub documents: Arc<Mutex<ClusterDocuments>>,
    /// The subsystems that own documents other than rules and indicators.
    pub document_owners: Vec<Arc<dyn DocumentOwner>>,
    /// Limits the memory of a tenant's rules and lists. The default tenant has no limit.
    pub content_quota: Option<ContentQuota>,
    pub clock: Arc<dyn Clock>,
    pub losses: Losses,
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The store failed, so the node must exit.
    #[error(transparent)]
    Store(#[from] store::Error),
    #[error("this node is shutting down")]
    Shutdown,
    #[error("cannot write to the store: {reason}")]
    WritePanicked { reason: String },
}

/// A node's rollout service. It handles requests once it is initialized.
#[derive(Default)]
pub struct Rollout {
    core: OnceLock<RolloutCore>,
    uploads: UploadBuffers,
    inbox: Inbox<RolloutMessage>,
}

#[derive(Clone, Debug)]
enum BundleState {
    /// Stored and tested, but not needed in memory.
    Stored,
    Ready(Arc<Bundle>),
    /// Not fetched yet, for this reason.
    Missing(String),
    /// Failed its self-test on this node.
    Rejected(String),
    /// Lacks a valid signature of a trusted signer.
    Untrusted(String),
}

#[derive(Clone)]
struct ActiveBundle {
    version: u64,
    bundle: Arc<Bundle>,
}

struct RolloutCore {
    deps: RolloutDeps,
    blobs: BlobStore,
    bundles: Mutex<BTreeMap<u64, BundleState>>,
    /// The cluster bundle that this node uses.
    active: Mutex<Option<ActiveBundle>>,
    shadow: Arc<Shadowing>,
    /// The mailbox of the rollout controller.
    controller: CreditedRef<RolloutMessage>,
    /// Signalled after each fetch.
    fetched: Notify,
    /// The last change of the control log for which all files are fetched and loaded.
    fetched_change: Mutex<Option<u64>>,
    /// Held from the check of the content quota until the document is committed.
    quota_lock: tokio::sync::Mutex<()>,
}

impl Reporter for Rollout {
    fn warnings(&self) -> Vec<String> {
        let Some(core) = self.core.get() else { return Vec::new() };
        // Do not wait: loading rules holds the lock for seconds, and may resolve the problems.
        let documents = core.deps.documents.try_lock().map(|documents| documents.warnings());
        let mut warnings = documents.unwrap_or_default();

        for (version, state) in lock(&core.bundles).iter() {
            if let BundleState::Untrusted(reason) = state {
                warnings
                    .push(format!("this node refuses model bundle {version}, because {reason}"));
            }
            if let BundleState::Rejected(reason) = state {
                warnings.push(format!(
                    "this node cannot use model bundle {version}: {reason}; upgrade the node or \
                     roll the bundle back"
                ));
            }
        }

        warnings.extend(core.usage().iter().flat_map(ControlLogUsage::warnings));
        warnings
    }

    fn metrics(&self, out: &mut observability::Metrics) {
        if let Some(usage) = self.core.get().and_then(RolloutCore::usage) {
            usage.metrics(out);
        }
    }

    /// Lists the unfinished work, for callers that wait until a change has taken effect.
    fn backlog(&self, out: &mut Backlog) {
        let Some(core) = self.core.get() else { return };
        let latest_change = core.deps.view.changes().map(|changes| *changes.borrow());
        if *lock(&core.fetched_change) != latest_change {
            out.queued.push("loading the cluster's rules, models and other files".into());
        }
        if let Some(version) = core.bundle_to_switch_to() {
            out.queued.push(format!("switching to model bundle {version}"));
        }
    }
}

impl RolloutCore {
    /// Returns the version of the cluster bundle that this node uses.
    fn active_version(&self) -> Option<u64> {
        lock(&self.active).as_ref().map(|active| active.version)
    }

    /// Returns how close the control log is to its limits.
    fn usage(&self) -> Option<ControlLogUsage> {
        self.deps.view.read(|log| ControlLogUsage::new(log, self.deps.clock.wall()))
    }
}

impl Rollout {
    /// Initializes the service and returns the observer that must receive the node's verdicts.
    pub fn init(&self, deps: RolloutDeps) -> Arc<dyn VerdictObserver> {
        let clock = Arc::clone(&deps.clock);
        let shadow = Arc::new(Shadowing::new(deps.budget, clock, deps.host.clone()));
        let core = RolloutCore {
            blobs: BlobStore::new(Arc::clone(&deps.store)),
            bundles: Mutex::default(),
            active: Mutex::default(),
            shadow: Arc::clone(&shadow),
            controller: self.inbox.credited(limits::MAX_QUEUED_REPORTS),
            fetched: Notify::new(),
            fetched_change: Mutex::default(),
            quota_lock: tokio::sync::Mutex::default(),
            deps,
        };

        // This is called only once.
        let _ = self.core.set(core);
        shadow
    }

    /// Follows the control log: fetches, tests and measures bundles, and reports to the leader.
    fn run(&self) -> BoxFuture<'_, Result<Infallible, Error>> {
        Box::pin(async move {
            let Some(core) = self.core.get() else { return std::future::pending().await };
            tokio::select! {
                result = core.fetch() => result,
                result = core.follow() => result,
                result = core.announce_readiness() => result,
                result = core.report() => result,
                () = core.shadow.run() => Err(Error::Shutdown),
            }
        })
    }

    /// Returns the rollout actor. Its bundles survive restarts, and a store failure is fatal.
    pub fn service(self: &Arc<Self>) -> Service {
        let rollout = Arc::clone(self);
        let published = Arc::clone(self);
        Service::actor("rollout", &self.inbox, move |_| RolloutActor::new(Arc::clone(&rollout)))
            .with_observer(observe_state(move || {
                published.core.get().and_then(RolloutCore::status)
            }))
    }

    fn core(&self) -> Result<&RolloutCore, rpc::Error> {
        self.core.get().ok_or_else(|| rpc::Error::rejected("this node is starting; retry"))
    }

    async fn execute(
        &self,
        core: &RolloutCore,
        caller: &Caller,
        request: ModelRequest,
        payload: &[u8],
    ) -> Result<ModelResponse, rpc::Error> {
        let by = caller.operator().unwrap_or_default();
        let take_upload = |upload, hash| {
            let result = self.uploads.take(upload, hash);
            result.ok_or_else(|| rpc::Error::rejected("the upload is incomplete; retry it"))
        };

        match request {
            ModelRequest::Upload { upload, offset } => {
                let now = core.deps.clock.now();
                // An upload fails here if it is too large or was displaced by newer ones.
                let result = self.uploads.append(upload, offset, payload, now);
                core.deps.losses.record(Loss::CommandOverLimit, u64::from(result.is_err()));
                result.map(|()| ModelResponse::Accepted).map_err(rpc::Error::Rejected)
            }
            ModelRequest::Register { upload, hash, auto } => {
                // A caller that is no operator is a node, which may claim to have trained it.
                let provenance = Provenance::decode(payload, caller.operator().is_none())?;
                core.register(hash, take_upload(upload, hash)?, provenance, auto, by).await
            }
            ModelRequest::Publish { upload, hash } => {
                core.publish(hash, take_upload(upload, hash)?).await
            }
            ModelRequest::PutDocument { upload, hash, name, expected } => {
                core.put_document(name, expected, hash, take_upload(upload, hash)?, by).await
            }
            ModelRequest::Documents => core.list_documents().await.map_err(rpc::Error::Rejected),
            ModelRequest::Status => {
                let status = core.status().map(|status| ModelResponse::Status(Box::new(status)));
                status.ok_or_else(|| rpc::Error::rejected("this node is shutting down"))
            }
            ModelRequest::Report(reports) => match &caller.identity.principal {
                Principal::Node { name, .. } => {
                    core.record_reports(name, reports).map_err(rpc::Error::Rejected)?;
                    Ok(ModelResponse::Accepted)
                }
                Principal::Operator { .. } => {
                    Err(rpc::Error::rejected("only nodes may send rollout reports"))
                }
            },
            // `handle` serves downloads itself, so they never get here.
            ModelRequest::Has(_) | ModelRequest::Chunk { .. } => Ok(ModelResponse::NotFound),
        }
    }
}

impl rpc::Service for Rollout {
    const NAME: &'static str = "models";
    const TIME_LIMIT: Option<std::time::Duration> = Some(limits::PUT_DOCUMENT_TIMEOUT);
    type Request = Framed<ModelRequest>;
    type Response = Framed<ModelResponse>;

    fn permission(request: &Self::Request) -> Permission {
        match request.header {
            ModelRequest::Register { .. } => Permission::Write(Resource::Bundles),
            ModelRequest::Publish { .. } | ModelRequest::PutDocument { .. } => {
                Permission::Write(Resource::Playbooks)
            }
            ModelRequest::Has(_)
            | ModelRequest::Chunk { .. }
            | ModelRequest::Upload { .. }
            | ModelRequest::Status
            | ModelRequest::Report(_)
            | ModelRequest::Documents => Permission::Read,
        }
    }

    /// Returns a stable action name, followed by a phrase for readers.
    fn audit(request: &Self::Request) -> Option<String> {
        match &request.header {
            ModelRequest::Register { .. } => Some("RegisterBundle register a bundle".to_owned()),
            ModelRequest::Publish { .. } => Some("PublishPlaybook publish a playbook".to_owned()),
            ModelRequest::PutDocument { name, .. } => Some(format!("GiveDocument update {name}")),
            _ => None,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        Framed { header: request, body }: Self::Request,
    ) -> BoxFuture<'_, Result<Self::Response, rpc::Error>> {
        Box::pin(async move {
            let core = self.core()?;
            let can_write = |resource| caller.authorize(Permission::Write(resource));
            match &request {
                ModelRequest::Has(hash) | ModelRequest::Chunk { hash, .. } => {
                    // Private documents hold secrets, so only nodes get them, on the bulk lane.
                    // Those who update rules and packs download them, and so need their URLs.
                    let can_update = can_write(Resource::Playbooks).is_ok();
                    let is_readable = |log: &ControlLog| {
                        document_names(log, hash)
                            .any(|name| !is_private(name) || (can_update && name == SOURCE_URLS))
                            || (can_write(Resource::Bundles).is_ok() && is_bundle(log, hash))
                    };
                    if core.deps.view.read(is_readable) != Some(true) {
                        let reason = "download denied: bundles need write access to bundles, and \
                                      playbooks are only for nodes";
                        return Err(rpc::Error::rejected(reason));
                    }
                    return core.blobs.serve(request).await;
                }
                // An upload can evict others, so it needs write access. Either kind will do, since
                // it is not yet known whether it is a bundle or a playbook.
                ModelRequest::Upload { .. } => {
                    can_write(Resource::Playbooks)
                        .or_else(|_| can_write(Resource::Bundles))
                        .map_err(rpc::Error::rejected)?;
                }
                _ => {}
            }

            self.execute(core, caller, request, &body).await.map(Framed::from)
        })
    }
}

/// Serves blobs to other nodes on the bulk lane.
impl RequestHandler for Rollout {
    fn handle_request<'a>(&'a self, _: &'a Caller, request: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        let serve = async move {
            let core = self.core()?;
            let request = Framed::decode(&request)?.header;
            let (ModelRequest::Has(hash) | ModelRequest::Chunk { hash, .. }) = &request else {
                return Err(rpc::Error::rejected("this connection only serves downloads"));
            };

            let is_known = |log: &ControlLog| {
                document_names(log, hash).next().is_some()
                    || is_playbook(log, hash)
                    || is_bundle(log, hash)
            };
            match core.deps.view.read(is_known) {
                Some(true) => core.blobs.serve(request).await,
                _ => Ok(ModelResponse::NotFound.into()),
            }
        };

        Box::pin(async move {
            let refusal = |error: rpc::Error| ModelResponse::Refused(error.to_string()).into();
            serve.await.unwrap_or_else(refusal).encode().unwrap_or_default()
        })
    }
}

/// Returns the names of the documents that have this content.
fn document_names<'a>(log: &'a ControlLog, hash: &'a Hash) -> impl Iterator<Item = &'a str> {
    let documents = log.documents().all().iter();
    documents.filter(move |(_, document)| document.hash == *hash).map(|(name, _)| name.as_str())
}

fn is_bundle(log: &ControlLog, hash: &Hash) -> bool {
    log.bundles().all().values().any(|bundle| bundle.hash == *hash)
}

fn is_playbook(log: &ControlLog, hash: &Hash) -> bool {
    log.playbooks()
        .all()
        .values()
        .flat_map(|playbook| playbook.versions.values())
        .any(|known| known == hash)
}

#[cfg(test)]
pub(crate) mod tests;
