//! Serves the requests of the data lane.
//!
//! Senders *append* the bytes of logs. Nodes forward *shares*, the events of one source for one
//! owner, and exchange verdicts and *checkpoints* of entity state. Operators read results.
//!
//! Each `DataRequest` variant documents its own request.

use crate::analytics::triage_time;
use crate::limits::{
    MAX_HIT_LISTS_PER_PAGE, MAX_HOUR_DIGESTS, MAX_QUERY_BYTES, MIN_EVENTS_FOR_COST, NO_ROOM_DELAY,
};
use crate::protocol::lane::respond;
use crate::protocol::message::{
    self, CopiedLog, DataRequest, DataResponse, Share, SiteChoice, SiteTarget,
};
use crate::protocol::priority::Priority;
use crate::receiver::budget::SenderBudget;
use crate::receiver::ingest::{self, AppendRequest};
use crate::recovery::checkpoints::{CheckpointStore, CheckpointVersion};
use crate::recovery::ledger;
use crate::{DataPath, DataPathUnavailable, RunningState};
use actors::response::forecaster::{ForecasterMessage, OutlookQuery};
use cluster::BoxFuture;
use cluster::transport::{Caller, Permission, Principal, RequestHandler, Resource};
use coordination::control_log::limits::MAX_WORKLOADS;
use domain::{FindingId, Text};
use pipeline::explanation::{ExplainOptions, explain};
use std::ops::Bound;
use std::sync::Arc;
use tokio::sync::oneshot;
use tokio::time::sleep;

/// A request without the envelopes around it.
struct UnwrappedRequest<'a> {
    /// The site that it is directed to.
    site: Option<SiteChoice>,
    request: DataRequest,
    payload: &'a [u8],
}

/// Unwraps the optional envelopes `InConfiguredZone` and `ForSite`, in that order. The payload of
/// each is the next request.
fn decode(bytes: &[u8]) -> Result<UnwrappedRequest<'_>, message::Error> {
    let (mut request, mut payload) = message::decode(bytes)?;

    let is_zone_configured = matches!(request, DataRequest::InConfiguredZone);
    if is_zone_configured {
        (request, payload) = message::decode(payload)?;
    }

    let mut site = None;
    if let DataRequest::ForSite(choice) = request {
        site = Some(choice);
        (request, payload) = message::decode(payload)?;
    }

    for options in request.options_mut() {
        options.is_zone_configured = is_zone_configured;
    }
    Ok(UnwrappedRequest { site, request, payload })
}

impl DataPath {
    async fn handle_request(&self, caller: &Caller, bytes: Vec<u8>) -> DataResponse {
        let running = match self.running() {
            Ok(running) => running,
            Err(DataPathUnavailable(reason)) => return DataResponse::Retry(reason),
        };
        let UnwrappedRequest { site, request, payload } = match decode(&bytes) {
            Ok(decoded) => decoded,
            Err(error) => return DataResponse::Refused(format!("malformed message: {error}")),
        };
        if let Err(reason) = authorize(caller, &request) {
            return DataResponse::Refused(reason);
        }

        let sender = source_name(caller);
        match request {
            DataRequest::Append { .. }
            | DataRequest::MultiAppend { .. }
            | DataRequest::SortedAppend { .. }
            | DataRequest::OpenStream(_)
            | DataRequest::ContinueStream(_) => {
                let budget = match self.budget_of(&sender, site.as_ref().map(|own| &*own.site)) {
                    Ok(budget) => budget,
                    Err(DataPathUnavailable(reason)) => return DataResponse::Retry(reason),
                };
                let Some(_waiting) = budget.try_enqueue(bytes.len()) else {
                    drop(bytes);
                    // Senders retry almost at once, so the node sets the pace.
                    sleep(NO_ROOM_DELAY).await;
                    return DataResponse::Retry("too many requests are waiting at the node".into());
                };

                let request = UnwrappedRequest { site, request, payload };
                self.ingest_records(running, sender, &budget, request).await
            }
            DataRequest::MarkAnalyzed { durability, range } => {
                running.ingest.mark(site, durability, &range).await
            }
            _ => running.serve(request, payload).await,
        }
    }

    /// Serves a request that carries or names the records of logs.
    async fn ingest_records(
        &self,
        running: &RunningState,
        sender: String,
        budget: &SenderBudget,
        request: UnwrappedRequest<'_>,
    ) -> DataResponse {
        let UnwrappedRequest { site, request, payload } = request;
        let priority = Priority::of_sender(&sender, &*running.ingest.view);
        let site = running.ingest.choose_site(site, priority);
        if let Err(reason) = running.ingest.wait_for_owners(&site.site).await {
            return DataResponse::Retry(reason);
        }

        // A stream reserves its memory when it opens.
        let _parsing = match request {
            DataRequest::OpenStream(_) | DataRequest::ContinueStream(_) => None,
            _ => Some(self.admit(budget, payload.len()).await),
        };
        let _permit = self.appends.acquire(priority).await;

        match request {
            DataRequest::Append { source, durability, options, at, last } => {
                let append = AppendRequest { site, source, durability, options, at, last };
                running.ingest.append(&sender, append, payload).await
            }
            DataRequest::MultiAppend { durability, pieces } => {
                let pieces = pieces.into_iter().map(|section| (section, false)).collect();
                running.ingest.append_many(&sender, site, durability, pieces, payload).await
            }
            DataRequest::SortedAppend { durability, pieces } => {
                running.ingest.append_many(&sender, site, durability, pieces, payload).await
            }
            DataRequest::OpenStream(start) => {
                running.ingest.open_stream(sender, budget, site, start).await
            }
            DataRequest::ContinueStream(chunk) => {
                running.ingest.continue_stream(&sender, chunk, payload).await
            }
            _ => DataResponse::Refused("the request appends no records".into()),
        }
    }
}

impl RunningState {
    /// Serves a request that does not come from a sender of logs.
    async fn serve(&self, request: DataRequest, payload: &[u8]) -> DataResponse {
        let local = &self.ingest.local;
        match request {
            DataRequest::SiteParts { target, durability, sources } => {
                self.analyze_shares(target, durability, sources, payload).await
            }
            DataRequest::HighPriorityParts { target, durability, sources } => {
                let target = SiteTarget { priority: Priority::High, ..target };
                self.analyze_shares(target, durability, sources, payload).await
            }
            DataRequest::WithCopies(copies) => self.analyze_with_copies(copies, payload).await,
            DataRequest::SiteMark { target, durability, range } => {
                local.mark(target, durability, range).await
            }
            DataRequest::LedgerEnds { sources, .. } => local.peer_ledgers.serve(sources).await,
            DataRequest::LedgerEndsInLayout { site, layout, sources } => {
                local.peer_ledgers.serve_in_layout(site, layout, sources).await
            }
            DataRequest::Verdicts { source, from } => {
                local.peer_ledgers.copies.read(source, from).await
            }
            DataRequest::HitLists { finding, source, from } => {
                self.hit_lists(finding, source, from).await
            }
            DataRequest::Logons { site, logons } => local.identity.serve(site, &logons),
            DataRequest::CompareFilings(digests) => self.filings.compare(&digests),
            DataRequest::StoreFilings(filings) => self.filings.merge(filings).await,
            DataRequest::Filings { after } => DataResponse::Filings(self.filings.page(after)),
            DataRequest::Ledger { source } => self.ledger_summary(source).await,
            DataRequest::ReadRegisters { prefix } => self.registers.serve_read(&prefix).await,
            DataRequest::WriteRegister(register) => self.registers.serve_write(register).await,
            DataRequest::Replicate(copies) => local.peer_ledgers.copies.store(copies).await,
            DataRequest::Checkpoint(part) => self.store_checkpoint(part).await,
            DataRequest::CheckpointVersions => self.checkpoint_versions(),
            DataRequest::Fetch { workload, after } => self.read_part(workload, after, None).await,
            DataRequest::FetchChanges { workload, after, since } => {
                self.read_part(workload, after, Some(since.into())).await
            }
            DataRequest::HourHeads { after } => self.hour_heads(after).await,
            DataRequest::Hours(keys) => {
                self.read(move |view| view.hours(&keys), DataResponse::Hours).await
            }
            DataRequest::Forecasts(query) => self.forecasts(query).await,
            DataRequest::Explain { id, budget, verify } => {
                self.explain(id, Some(&budget), verify).await
            }
            DataRequest::ExplainAsConfigured { id, verify } => self.explain(id, None, verify).await,
            DataRequest::Examples(id) => {
                self.read(move |view| view.examples(id), DataResponse::Examples).await
            }
            DataRequest::Hidden => self.read(|view| view.suppressed(), DataResponse::Hidden).await,
            // The caller has handled the senders' requests, so only a surplus envelope gets here.
            _ => DataResponse::Refused("a request has one site".into()),
        }
    }
}

/// Checks the permission that a request needs beyond access to the lane. Requests that bypass
/// decoding or touch replicated state are for nodes only. There is no wildcard arm, so that a new
/// request has to be classified.
fn authorize(caller: &Caller, request: &DataRequest) -> Result<(), String> {
    match request {
        DataRequest::Append { .. }
        | DataRequest::MultiAppend { .. }
        | DataRequest::SortedAppend { .. }
        | DataRequest::OpenStream(_)
        | DataRequest::ContinueStream(_)
        | DataRequest::MarkAnalyzed { .. } => {
            caller.authorize(Permission::Write(Resource::Events)).map_err(|error| error.to_string())
        }
        DataRequest::SiteParts { .. }
        | DataRequest::HighPriorityParts { .. }
        | DataRequest::WithCopies(_)
        | DataRequest::SiteMark { .. }
        | DataRequest::LedgerEnds { .. }
        | DataRequest::LedgerEndsInLayout { .. }
        | DataRequest::Verdicts { .. }
        | DataRequest::HitLists { .. }
        | DataRequest::Logons { .. }
        | DataRequest::CompareFilings(_)
        | DataRequest::StoreFilings(_)
        | DataRequest::Replicate(_)
        | DataRequest::Checkpoint(_)
        | DataRequest::CheckpointVersions
        | DataRequest::Fetch { .. }
        | DataRequest::FetchChanges { .. }
        | DataRequest::ReadRegisters { .. }
        | DataRequest::WriteRegister(_) => match caller.identity.principal {
            Principal::Node { .. } => Ok(()),
            Principal::Operator { .. } => Err("only nodes may send this request".into()),
        },
        DataRequest::Filings { .. }
        | DataRequest::HourHeads { .. }
        | DataRequest::Hours(_)
        | DataRequest::Forecasts(_)
        | DataRequest::Explain { .. }
        | DataRequest::ExplainAsConfigured { .. }
        | DataRequest::Examples(_)
        | DataRequest::Hidden => {
            caller.authorize(Permission::Read).map_err(|error| error.to_string())
        }
        // Shippers resume from the ledger, and a surplus envelope is refused later.
        DataRequest::Ledger { .. } | DataRequest::ForSite(_) | DataRequest::InConfiguredZone => {
            Ok(())
        }
        DataRequest::Retired1(never)
        | DataRequest::Retired2(never)
        | DataRequest::Retired3(never)
        | DataRequest::Retired4(never)
        | DataRequest::Retired5(never)
        | DataRequest::Retired6(never)
        | DataRequest::Retired7(never) => match *never {},
    }
}

/// Decodes forwarded events, or returns the reason to refuse them.
fn decode_shares(sources: Vec<(Text, u32)>, events: &[u8]) -> Result<Vec<Share>, String> {
    ingest::check_names(sources.iter().map(|(name, _)| name))?;
    message::decode_shares(sources, events).map_err(|error| format!("malformed message: {error}"))
}

/// Returns the name under which a caller's records are counted. A node sends those of `[[logs]]`.
fn source_name(caller: &Caller) -> String {
    match &caller.identity.principal {
        Principal::Node { name, .. } => format!("logs:{name}"),
        Principal::Operator { name, .. } => format!("send:{name}"),
    }
}

impl RunningState {
    async fn ledger_summary(&self, source: Text) -> DataResponse {
        self.read(move |view| ledger::summarize(&view, &source), DataResponse::Ledger).await
    }

    async fn hit_lists(&self, finding: FindingId, source: u64, from: u64) -> DataResponse {
        let page = move |view: store::StoreView| {
            view.hit_lists(finding, source, from, MAX_HIT_LISTS_PER_PAGE)
        };
        self.read(page, DataResponse::HitLists).await
    }

    /// Analyzes events that another node has forwarded. `sources` gives each share's source and its
    /// length in `events`.
    async fn analyze_shares(
        &self,
        target: SiteTarget,
        durability: message::Durability,
        sources: Vec<(Text, u32)>,
        events: &[u8],
    ) -> DataResponse {
        match decode_shares(sources, events) {
            Ok(shares) => self.ingest.local.analyze(target, durability, shares).await,
            Err(reason) => DataResponse::Refused(reason),
        }
    }

    /// Analyzes the events in the `inner` request, and counts the copies from the site's other
    /// parts.
    async fn analyze_with_copies(&self, copies: Vec<CopiedLog>, inner: &[u8]) -> DataResponse {
        let (target, durability, sources, events) = match message::decode(inner) {
            Ok((DataRequest::SiteParts { target, durability, sources }, events)) => {
                (target, durability, sources, events)
            }
            Ok((DataRequest::HighPriorityParts { target, durability, sources }, events)) => {
                (SiteTarget { priority: Priority::High, ..target }, durability, sources, events)
            }
            Ok(_) => return DataResponse::Refused("copies must accompany a site's events".into()),
            Err(error) => return DataResponse::Refused(format!("malformed message: {error}")),
        };

        let checked = ingest::check_names(copies.iter().map(|log| &log.source));
        match checked.and_then(|()| decode_shares(sources, events)) {
            Ok(shares) => {
                self.ingest.local.analyze_with_copies(target, durability, shares, copies).await
            }
            Err(reason) => DataResponse::Refused(reason),
        }
    }

    fn checkpoint_versions(&self) -> DataResponse {
        let versions = self.checkpoints.versions().into_iter();
        let pairs = versions.map(|(workload, version)| (workload, version.into()));
        DataResponse::CheckpointVersions(pairs.collect())
    }

    /// Stores part of another node's checkpoint. The response has this node's resulting version,
    /// from which the sender learns what is missing.
    async fn store_checkpoint(&self, part: Box<message::CheckpointPart>) -> DataResponse {
        if part.workload as usize >= MAX_WORKLOADS {
            return DataResponse::Refused(format!("unknown workload {}", part.workload));
        }

        let final_version =
            part.last.then_some(CheckpointVersion { epoch: part.epoch, sequence: part.sequence });
        let stored = self.checkpoints.run_blocking(move |store| store.apply_remote(&part)).await;
        respond(stored, |version| {
            if final_version == Some(version) {
                self.ingest.view.report_checkpoint_received();
            }
            DataResponse::CheckpointVersion(version.epoch, version.sequence)
        })
    }

    /// Returns the next page of a workload's checkpoint, after the entry with this kind and key.
    /// With `since`, it has only the entries that changed after that version.
    async fn read_part(
        &self,
        workload: u32,
        after: Option<(u8, u64)>,
        since: Option<CheckpointVersion>,
    ) -> DataResponse {
        let read = move |store: &CheckpointStore| store.read_part(workload, after, since);
        respond(self.checkpoints.run_blocking(read).await, |part| {
            DataResponse::Part(Box::new(part))
        })
    }

    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(store::StoreView) -> store::Result<T> + Send + 'static,
        to_response: impl FnOnce(T) -> DataResponse,
    ) -> DataResponse {
        let store = Arc::clone(&self.store);
        respond(self.threads.run_blocking(move || read(store.view()?)).await, to_response)
    }

    /// Returns the process's total CPU time per analyzed event, in microseconds.
    fn cpu_micros_per_event(&self) -> Option<f64> {
        let events = self.writer.analyzed_events();
        let used = (self.cpu_time)().as_secs_f64();
        (events >= MIN_EVENTS_FOR_COST && used > 0.0).then(|| used * 1e6 / events as f64)
    }

    async fn forecasts(&self, query: OutlookQuery) -> DataResponse {
        let Ok(_permit) = self.forecasts.try_acquire() else {
            return DataResponse::Refused("too many concurrent forecast requests; retry".into());
        };

        let (reply, response) = oneshot::channel();
        if self.forecaster.send(ForecasterMessage::Query { query, reply }).is_err() {
            return DataResponse::Retry("the forecaster is still starting on this node".into());
        }
        let Ok(outlooks) = response.await else {
            return DataResponse::Refused("the forecaster failed; see the node's log".into());
        };

        let core_micros = self.cpu_micros_per_event();
        let minutes_per_finding = triage_time::median_minutes(&self.findings).await;
        DataResponse::Forecasts { outlooks, core_micros, minutes_per_finding }
    }

    /// Returns digests of the hourly counts after this hour and node.
    async fn hour_heads(&self, after: Option<(i64, u64)>) -> DataResponse {
        let from = after.map_or(Bound::Unbounded, Bound::Excluded);
        let heads = move |view: store::StoreView| view.hour_digests(from, MAX_HOUR_DIGESTS);
        self.read(heads, DataResponse::HourHeads).await
    }

    /// Explains a finding's stored verdicts. `budget` overrides the configured false positive rate.
    async fn explain(&self, id: FindingId, budget: Option<&str>, verify: bool) -> DataResponse {
        let Ok(permit) = Arc::clone(&self.explanations).acquire_owned().await else {
            return DataResponse::Refused("this node is shutting down".into());
        };
        let budget = match budget.map_or(Ok(self.pipeline.budget), str::parse) {
            Ok(budget) => budget,
            Err(error) => return DataResponse::Refused(format!("{error}")),
        };

        let store = Arc::clone(&self.store);
        let options = ExplainOptions { budget: Some(budget), verify };
        // The work continues if the caller goes away, so it owns the permit.
        let work = move || {
            let _permit = permit;
            explain(&store, id, &options)
        };
        respond(self.threads.run_blocking(work).await, DataResponse::Explained)
    }
}

impl RequestHandler for DataPath {
    fn handle_request<'a>(
        &'a self,
        caller: &'a Caller,
        request: Vec<u8>,
    ) -> BoxFuture<'a, Vec<u8>> {
        #[cfg(test)]
        assert_eq!(caller.lane, cluster::transport::Lane::Data);
        let response = self.handle_request(caller, request);
        Box::pin(async move { message::encode_response(&response.await) })
    }

    /// Only forecasts and explanations may be slow. A sender repeats any other request that stalls,
    /// so the stalled one should be cancelled.
    fn needs_keepalives(&self, _: &Caller, request: &[u8]) -> bool {
        if request.len() > MAX_QUERY_BYTES {
            return false;
        }
        matches!(
            decode(request).map(|unwrapped| unwrapped.request),
            Ok(DataRequest::Forecasts(_)
                | DataRequest::Explain { .. }
                | DataRequest::ExplainAsConfigured { .. })
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::transport::{Identity, Lane, Role};

    fn caller(role: Role) -> Caller {
        Caller {
            identity: Identity::operator_as("dev", "ann", role).unwrap(),
            issued: domain::Timestamp::from_micros(0),
            node: 0,
            lane: Lane::Data,
            tenant: None,
        }
    }

    #[test]
    fn only_forecasts_and_explanations_get_keepalives() {
        let needs_keepalives = |request| {
            let request = message::encode(&request, &[]).unwrap();
            DataPath::default().needs_keepalives(&caller(Role::Viewer), &request)
        };
        let id = FindingId(1);

        assert!(needs_keepalives(DataRequest::Forecasts(OutlookQuery::default())));
        assert!(needs_keepalives(DataRequest::Explain { id, budget: String::new(), verify: true }));
        assert!(needs_keepalives(DataRequest::ExplainAsConfigured { id, verify: true }));
        assert!(!needs_keepalives(DataRequest::Ledger { source: "a".into() }));
        assert!(!needs_keepalives(DataRequest::CheckpointVersions));
    }

    #[test]
    fn shipper_reads_only_the_ledger() {
        let id = FindingId(1);
        let query = OutlookQuery { region: None, source: None, class: None, until: None };

        for request in [
            DataRequest::Forecasts(query),
            DataRequest::Explain { id, budget: String::new(), verify: false },
            DataRequest::ExplainAsConfigured { id, verify: false },
            DataRequest::Examples(id),
            DataRequest::Hidden,
        ] {
            authorize(&caller(Role::Viewer), &request).unwrap();
            let reason = authorize(&caller(Role::Shipper), &request).unwrap_err();
            assert!(reason.contains("*:read"), "{reason}");
        }
        authorize(&caller(Role::Shipper), &DataRequest::Ledger { source: "a".into() }).unwrap();
    }
}
