//! Serves requests from operators and peers.
//!
//! Operators inspect and test channels, and peers exchange delivery state.
//!
//! A channel's configuration is a document, and `DocumentOwner::prepare` runs before a new version
//! is committed.

use super::config::ChannelConfig;
use super::delivery::incident_notices::NotifiedSeverities;
use super::delivery_state::{DeliveryEntry, DeliveryUpdate};
use super::limits::{MAX_CHANNELS, MAX_LOG_ENTRIES, PAGE_SIZE, TEST_TIMEOUT};
use super::mailbox::NotifierMessage;
use super::message::{ChannelView, NotifyRequest, NotifyResponse};
use super::notifier::{CommittedChannel, Notifier};
use crate::adapters::delivery_store::Error;
use crate::config::ChannelSpec;
use actors::losses::Loss;
use actors::mailbox::CallError;
use cluster::replication::ReplicatedFinding;
use cluster::transport::{Caller, Permission, Principal, Resource};
use cluster::{BoxFuture, rpc};
use domain::lock;
use pipeline::adapters::documents::{
    DocumentOwner, DocumentRejection, channel_of_document, is_private_name,
};
use std::sync::Arc;

impl Notifier {
    /// Refuses settings that some member cannot read or would misread, or that this tenant may not
    /// use.
    pub fn check_channel(&self, config: &ChannelConfig) -> Result<(), DocumentRejection> {
        config.spec.filter.check_meaning().map_err(DocumentRejection::invalid)?;
        if !config.spec.required_features().all(|feature| self.deps.view.supports(feature)) {
            return Err(DocumentRejection::ChannelNeedsUpgrade);
        }
        config
            .spec
            .check_host_access(self.deps.view.has_host_access())
            .map_err(DocumentRejection::invalid)
    }

    /// Prepares a channel before it is committed, by marking existing findings as delivered. A
    /// reconfigured channel keeps its pending notifications.
    pub(crate) async fn prepare_channel(
        self: &Arc<Self>,
        name: &str,
        spec: &ChannelSpec,
    ) -> Result<(), String> {
        let channels = self.committed_channels();
        let known = channels.get(name).map(|committed| self.config(name, &committed.hash));
        if known.is_none() && channels.len() >= MAX_CHANNELS {
            self.deps.losses.record(Loss::CommandOverLimit, 1);
            return Err(format!(
                "the limit of {MAX_CHANNELS} channels is reached: remove one first"
            ));
        }
        let old = match known {
            None => None,
            Some(Some(config)) => Some(config.spec),
            // The previous filter is unknown on this node.
            Some(None) => return Ok(()),
        };

        // A switch between findings and incidents starts afresh.
        let old = old.filter(|old| old.filter.incidents == spec.filter.incidents);

        let snapshot = self.deps.incidents.snapshot().await.map_err(|error| error.to_string())?;
        if spec.filter.incidents {
            let channel = name.to_owned();
            let state = self.with_store(move |store| store.load(&channel)).await;
            let state = state.map_err(|error| error.to_string())?;
            let findings = self.incident_baseline(spec, old.as_ref(), &state, &snapshot.list).await;
            let update = DeliveryUpdate { findings, gone: None };
            return self.store_and_replicate(name, update).await.map_err(|error| error.to_string());
        }

        // People are told the escalated severity, which must not count as a change later.
        let severities = spec.target.is_human().then(|| NotifiedSeverities::new(&snapshot));

        let now = self.now();
        let mut findings = Vec::new();
        let matched = old.as_ref().map(|old| self.matcher(old));
        let visit = |record: &ReplicatedFinding| {
            let notified = severities.as_ref().map(|severities| severities.apply(record, None));
            let record = notified.as_deref().unwrap_or(record);
            // Findings that the old filter matches keep their state. The others are marked as
            // delivered, with 0 as the time of a message that was never sent.
            if matched.as_ref().is_none_or(|matched| !matched(record)) {
                findings.push((record.id, DeliveryEntry::new(record, now, 0)));
            }
        };
        self.deps.findings.for_each(visit).await;

        let update = DeliveryUpdate { findings, gone: None };
        self.store_and_replicate(name, update).await.map_err(|error| error.to_string())
    }

    /// Stores an update of any size, and sends it to the peers in the background.
    async fn store_and_replicate(
        self: &Arc<Self>,
        name: &str,
        update: DeliveryUpdate,
    ) -> Result<(), Error> {
        let channel = name.to_owned();
        let stored =
            self.with_store(move |store| store.append(&channel, &update).map(|()| update.findings));
        let findings = stored.await?;

        let notifier = Arc::clone(self);
        let name = name.to_owned();
        // No need to wait: the delivering node first merges the state of all nodes.
        platform::task::spawn(async move {
            for page in findings.chunks(PAGE_SIZE) {
                let update = DeliveryUpdate { findings: page.to_vec(), gone: None };
                notifier.replicate(&name, update).await;
            }
        });
        Ok(())
    }

    /// Returns a predicate for the findings that a channel receives.
    pub(crate) fn matcher<'a>(
        &self,
        spec: &'a ChannelSpec,
    ) -> impl Fn(&ReplicatedFinding) -> bool + use<'a> {
        let findings = Arc::clone(&self.deps.findings);
        let passes = spec.filter.matcher(spec.default_severity(), findings.filings().all());
        // The search was validated with the configuration.
        let search = spec.filter.search(self.deps.clock.wall()).unwrap_or_default();
        move |record| {
            passes(record)
                && (search.is_empty()
                    || search.matches(record, findings.filings().all().get(&record.id)))
        }
    }

    /// Returns a digest that changes whenever the findings for a channel may have changed.
    pub(crate) fn digest(&self, spec: &ChannelSpec) -> u64 {
        let mut digest = self.deps.findings.digest();
        if spec.filter.uses_context() {
            // A finding's context may arrive after the finding.
            for bucket in self.deps.findings.filings().digests() {
                digest ^= bucket;
            }
        }
        if spec.filter.incidents {
            // Deletions become pending when the last peer returns.
            digest ^= u64::from(self.sees_all_peers());
        }
        digest
    }

    async fn process(self: &Arc<Self>, caller: &Caller, request: NotifyRequest) -> NotifyResponse {
        let is_node = matches!(caller.identity.principal, Principal::Node { .. });
        let failed = |error: Error| NotifyResponse::Failed(error.to_string());
        match request {
            NotifyRequest::List => NotifyResponse::Channels(self.list()),
            NotifyRequest::Log => NotifyResponse::Log(self.store.recent_log(MAX_LOG_ENTRIES)),
            NotifyRequest::Test(name) => self.test(&name).await,
            // A peer starts from the first page, once a day or on takeover.
            NotifyRequest::GetState(name, after) if is_node => {
                self.page(name, after).await.map_or_else(failed, NotifyResponse::State)
            }
            NotifyRequest::UpdateState(name, update) if is_node && is_private_name(&name) => {
                let stored = self.with_store(move |store| store.append(&name, &update));
                stored.await.map_or_else(failed, |()| NotifyResponse::Done)
            }
            NotifyRequest::GetState(..) | NotifyRequest::UpdateState(..) => {
                NotifyResponse::Failed("only cluster nodes may send this request".into())
            }
        }
    }

    fn list(&self) -> Vec<ChannelView> {
        let channels = self.committed_channels().into_iter();
        channels.map(|(name, committed)| self.channel_view(name, committed)).collect()
    }

    fn channel_view(&self, name: String, committed: CommittedChannel) -> ChannelView {
        let config = self.config(&name, &committed.hash);
        let status = lock(&self.statuses).get(&name).cloned();
        let Some(config) = config else {
            return ChannelView::unreadable(name, committed.author, status);
        };

        let paused = self.is_paused(&name);
        // The channel may have just moved to another node.
        let status = status.filter(|_| self.is_sender(&name));
        ChannelView { paused, ..ChannelView::new(&config, &committed.author, status) }
    }

    async fn test(self: &Arc<Self>, name: &str) -> NotifyResponse {
        if !self.is_sender(name) {
            return NotifyResponse::NotSender;
        }

        let test = |reply| NotifierMessage::Test(name.to_owned(), reply);
        match self.inbox.call(TEST_TIMEOUT, test).await {
            Ok(response) => response,
            Err(CallError::Timeout) => NotifyResponse::Failed(
                "no response yet: check `watchfire notify log` for the result".into(),
            ),
            Err(error) => NotifyResponse::Failed(error.to_string()),
        }
    }
}

impl rpc::Service for Notifier {
    const NAME: &'static str = "notify";
    type Request = NotifyRequest;
    type Response = NotifyResponse;

    fn permission(request: &NotifyRequest) -> Permission {
        match request {
            NotifyRequest::Test(_) => Permission::Write(Resource::Playbooks),
            NotifyRequest::List
            | NotifyRequest::Log
            | NotifyRequest::GetState(..)
            | NotifyRequest::UpdateState(..) => Permission::Read,
        }
    }

    fn audit(request: &NotifyRequest) -> Option<String> {
        match request {
            NotifyRequest::Test(_)
            | NotifyRequest::List
            | NotifyRequest::Log
            | NotifyRequest::GetState(..)
            | NotifyRequest::UpdateState(..) => None,
        }
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: NotifyRequest,
    ) -> BoxFuture<'_, Result<NotifyResponse, rpc::Error>> {
        Box::pin(async move { Ok(self.process(caller, request).await) })
    }
}

impl DocumentOwner for Notifier {
    fn owns(&self, name: &str) -> bool {
        channel_of_document(name).is_some()
    }

    fn prepare<'a>(
        self: Arc<Self>,
        name: &'a str,
        text: &'a [u8],
    ) -> BoxFuture<'a, Result<(), DocumentRejection>> {
        Box::pin(async move {
            let channel = channel_of_document(name).unwrap_or(name);
            let config = ChannelConfig::read(channel, text).map_err(DocumentRejection::invalid)?;
            self.check_channel(&config)?;

            let prepared = self.prepare_channel(channel, &config.spec).await;
            prepared.map_err(|reason| DocumentRejection::Unprepared { reason })
        })
    }
}
