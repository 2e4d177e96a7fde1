//! Lists the committed subscriptions, validates new ones, and reports their problems.

mod actor;
mod look_back;
mod url_guard;

use crate::config::SubscriptionConfig;
use crate::content::{Change, Committed, Documents};
use crate::error::{RefreshError, SettingsError};
use crate::message::{SubscriptionList, SubscriptionRequest, SubscriptionView};
use crate::progress::Progress;
use crate::source_urls::SourceUrls;
use actor::Refresher;
use actors::mailbox::Inbox;
use actors::service::Service;
use archive::Archive;
use cluster::member::ControlLogReader;
use cluster::topology::ClusterView;
use cluster::transport::{Caller, Permission, Resource};
use cluster::{BoxFuture, rpc};
use domain::lock;
use formatting::hex;
use ingest::gateway::{self, Gateway};
use model_service::rollout::Rollout;
use observability::Reporter;
use pipeline::adapters::documents::{
    DocumentOwner, DocumentRejection, DocumentStore, SOURCE_URLS, SUBSCRIPTIONS,
};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

const MAX_SUBSCRIPTIONS: usize = 64;

/// The dependencies of [`Subscriptions`].
pub struct SubscriptionsDeps {
    pub log: ControlLogReader,
    pub cluster: Arc<dyn ClusterView>,
    pub gateway: Arc<Gateway>,
    pub rollout: Arc<Rollout>,
    pub archive: Arc<Archive>,
    /// This node's data directory.
    pub data: PathBuf,
    /// Whether this is an edge node, whose rules and packs must stay copies of its cluster's.
    pub is_edge: bool,
}

/// A committed subscription.
pub(crate) struct Entry {
    pub name: String,
    /// The hash of its document.
    pub hash: String,
    /// The settings, or `None` until the document has arrived.
    pub config: Option<Result<SubscriptionConfig, SettingsError>>,
}

/// The subscriptions of one tenant at one node.
pub struct Subscriptions {
    pub(crate) deps: SubscriptionsDeps,
    /// The warnings as of the last listing.
    warnings: Mutex<Vec<String>>,
}

/// Returns the name of each committed subscription, with the hash of its document.
fn committed(log: &ControlLogReader) -> Vec<(String, String)> {
    let all = log.read(|log| {
        let all = log.documents().all().iter();
        all.filter_map(|(name, own)| Some((SUBSCRIPTIONS.item(name)?.to_owned(), hex(&own.hash))))
            .collect()
    });
    all.unwrap_or_default()
}

impl Subscriptions {
    pub fn new(deps: SubscriptionsDeps) -> Arc<Self> {
        let this = Arc::new(Self { deps, warnings: Mutex::default() });
        this.deps.archive.set_match_sink(Arc::<Self>::downgrade(&this));
        this
    }

    pub fn service(self: &Arc<Self>) -> Service {
        let subscriptions = Arc::clone(self);
        Service::actor("subscriptions", &Inbox::new(), move |_| {
            Refresher::new(Arc::clone(&subscriptions))
        })
    }

    pub(crate) fn entries(&self) -> Vec<Entry> {
        let read = |(name, hash): (String, String)| {
            let text =
                DocumentStore::open(&self.deps.data).text(&SUBSCRIPTIONS.document(&name), &hash);
            let config = text.map(|text| SubscriptionConfig::read(&name, &text));
            Entry { name, hash, config }
        };
        committed(&self.deps.log).into_iter().map(read).collect()
    }

    /// Returns the committed documents, or `None` after shutdown.
    pub(crate) fn documents(&self) -> Option<Documents> {
        let committed = self.deps.log.read(|log| {
            let all = log.documents().all().iter();
            all.map(|(name, own)| {
                (name.to_string(), Committed { version: own.version, hash: hex(&own.hash) })
            })
            .collect()
        })?;
        Some(Documents { committed, store: DocumentStore::open(&self.deps.data) })
    }

    /// Makes the changes in order, until one fails.
    pub(crate) async fn commit(&self, changes: Vec<Change>, by: &str) -> Result<(), RefreshError> {
        for Change { document, expected, text } in changes {
            let put = self.deps.rollout.put_document(document.clone(), expected, &text, by).await;
            put.map_err(|error| RefreshError::document(&document, error))?;
        }
        Ok(())
    }

    /// Returns all subscriptions, and updates this node's warnings.
    pub(crate) async fn list(&self) -> Result<Vec<SubscriptionView>, gateway::Error> {
        let mut views = Vec::new();
        for Entry { name, hash, config } in self.entries() {
            let blank = SubscriptionView { name: name.clone(), ..SubscriptionView::default() };
            views.push(match config {
                None => SubscriptionView { is_pending: true, ..blank },
                Some(Err(error)) => SubscriptionView { problem: Some(error.to_string()), ..blank },
                Some(Ok(config)) => {
                    let registers = self.deps.gateway.registers()?;
                    let (progress, trigger) = Progress::load(&registers, &name, &hash).await?;
                    SubscriptionView::new(&config, progress, &trigger)
                }
            });
        }

        let warnings = views.iter().flat_map(|view| {
            view.warnings().map(|warning| format!("subscription {}: {warning}", view.name))
        });
        *lock(&self.warnings) = warnings.collect();
        Ok(views)
    }

    async fn serve(
        &self,
        request: SubscriptionRequest,
    ) -> Result<SubscriptionList, gateway::Error> {
        let is_forced = matches!(request, SubscriptionRequest::ForceRefresh(_));
        if let SubscriptionRequest::Refresh(name) | SubscriptionRequest::ForceRefresh(name) =
            request
            && committed(&self.deps.log).iter().any(|(known, _)| *known == name)
        {
            Progress::request_refresh(&*self.deps.gateway.registers()?, &name, is_forced).await?;
        }
        Ok(SubscriptionList { subscriptions: self.list().await? })
    }
}

impl Reporter for Subscriptions {
    fn warnings(&self) -> Vec<String> {
        lock(&self.warnings).clone()
    }
}

impl rpc::Service for Subscriptions {
    const NAME: &'static str = "subscriptions";
    type Request = SubscriptionRequest;
    type Response = SubscriptionList;

    fn permission(request: &SubscriptionRequest) -> Permission {
        match request {
            SubscriptionRequest::List => Permission::Read,
            SubscriptionRequest::Refresh(_) | SubscriptionRequest::ForceRefresh(_) => {
                Permission::Write(Resource::Playbooks)
            }
        }
    }

    fn audit(request: &SubscriptionRequest) -> Option<String> {
        let SubscriptionRequest::ForceRefresh(name) = request else { return None };
        Some(format!("ForceRefresh accept a smaller download for subscription {name}"))
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        request: SubscriptionRequest,
    ) -> BoxFuture<'_, Result<SubscriptionList, rpc::Error>> {
        Box::pin(async move { self.serve(request).await.map_err(rpc::Error::rejected) })
    }
}

/// Validates a subscription's document, or that of the sources' URLs, before it is committed.
pub struct ConfigChecker(pub ControlLogReader);

impl ConfigChecker {
    fn check(&self, name: &str, text: &[u8]) -> Result<(), SettingsError> {
        SubscriptionConfig::read(name, text)?.spec.check_host_access(self.0.has_host_access())?;
        if committed(&self.0).iter().filter(|(other, _)| other != name).count() >= MAX_SUBSCRIPTIONS
        {
            return Err(SettingsError::TooMany(MAX_SUBSCRIPTIONS));
        }
        Ok(())
    }
}

impl DocumentOwner for ConfigChecker {
    fn owns(&self, name: &str) -> bool {
        SUBSCRIPTIONS.item(name).is_some() || name == SOURCE_URLS
    }

    fn prepare<'a>(
        self: Arc<Self>,
        name: &'a str,
        text: &'a [u8],
    ) -> BoxFuture<'a, Result<(), DocumentRejection>> {
        Box::pin(async move {
            match SUBSCRIPTIONS.item(name) {
                Some(name) => self.check(name, text).map_err(DocumentRejection::invalid),
                None => SourceUrls::from_json(text).map(drop).map_err(DocumentRejection::invalid),
            }
        })
    }
}
