//! Request dispatch and the control lane's handlers, including the leader's membership operations.
//!
//! A new node first reserves an id and then asks to join, which it repeats after each start with a
//! higher incarnation. Its feature level must reach the cluster's.

use super::authorization::{PeerKind, classify, is_join_request};
use super::{COMMIT_TIMEOUT, Inner, LocalNode, RETRY_DELAY, permissions, tenant};
use crate::BoxFuture;
use crate::consensus;
use crate::control::{self, ControlRequest, ControlResponse, NO_MEMBER, UNDECODABLE};
use crate::replication::{self, FindingPage, TriageUpdate};
use crate::trace;
use crate::transport::{BoxStream, Caller, Lane, Permission, Principal, RequestHandler, Resource};
use coordination::control_log::audit::NumberedAuditEntry;
use coordination::control_log::{
    Command, CommandReply, CommandRequest, ControlLog, Nodes, Rejection,
};
use coordination::features::FeatureLevel;
use domain::mutants::{Mutant, is_live};
use domain::{FindingId, Text};
use std::collections::{BTreeMap, BTreeSet};
use tokio::time::{Instant, sleep, timeout};
use tracing::{Instrument as _, info_span};

impl RequestHandler for Inner {
    fn handle_request<'a>(
        &'a self,
        caller: &'a Caller,
        request: Vec<u8>,
    ) -> BoxFuture<'a, Vec<u8>> {
        Box::pin(async move {
            // The default tenant's member receives all requests, and passes on those of the others.
            if caller.tenant != self.tenant && !is_live(Mutant::TenantIgnored) {
                // The authorizer has just found the tenant, so this fails only upon its removal.
                let member = caller.tenant.as_ref().and_then(|name| self.tenant_member(name));
                let Some(member) = member else { return Vec::new() };
                return member.handle_request(caller, request).await;
            }

            match caller.lane {
                // The peer cannot decode an empty response, and treats this node as unreachable.
                Lane::Raft if self.links.is_paused() => Vec::new(),
                Lane::Raft => self.raft_handler.handle_request(caller.node, &request).await,
                Lane::Control => {
                    let response = match control::decode(&request) {
                        Ok(decoded) => self.control_in_time(caller, decoded).await,
                        Err(error) => ControlResponse::Refused(format!("{UNDECODABLE}: {error}")),
                    };
                    control::encode(&response).unwrap_or_default()
                }
                Lane::Data => self.data.handle_request(caller, request).await,
                Lane::Gossip => self.replication.handle_request(caller, &request).await,
                Lane::Bulk => self.bulk.handle_request(caller, request).await,
                // This lane carries no requests.
                Lane::Actors => Vec::new(),
            }
        })
    }

    fn needs_keepalives(&self, caller: &Caller, request: &[u8]) -> bool {
        match caller.lane {
            Lane::Control => true,
            Lane::Data => self.data.needs_keepalives(caller, request),
            Lane::Raft | Lane::Gossip | Lane::Bulk | Lane::Actors => false,
        }
    }

    fn handle_stream(&self, caller: Caller, stream: BoxStream) {
        self.services.accept_stream(caller, stream);
    }
}

/// The incarnation of a node that has reserved an id but never joined. Real ones start at 1.
pub(super) const RESERVED_INCARNATION: u64 = 0;

/// The failure of a control request.
#[derive(derive_more::From)]
pub(super) enum HandlerError {
    Refused(String),
    #[from]
    Consensus(consensus::Error),
    /// Only the next leader can complete the request.
    HandingOver,
}

impl From<Rejection> for HandlerError {
    fn from(rejection: Rejection) -> Self {
        Self::Refused(rejection.to_string())
    }
}

fn flags(log: &ControlLog) -> BTreeMap<String, String> {
    let flags = log.settings().flags().iter();
    flags.map(|(name, value)| (name.to_string(), value.to_string())).collect()
}

/// Returns the lowest id above those of all members that no node has ever had.
fn next_node_id(nodes: &Nodes) -> u64 {
    let mut id = nodes.members().keys().next_back().map_or(1, |last| last + 1);
    while nodes.has_left(id) {
        id += 1;
    }
    id
}

/// The id for a node that asks for one.
enum Reservation {
    /// The node has reserved it before, but never joined.
    Existing(u64),
    New(u64),
}

fn find_reservation(nodes: &Nodes, name: &str) -> Result<Reservation, HandlerError> {
    match nodes.members().iter().find(|(_, node)| node.name == name) {
        None => Ok(Reservation::New(next_node_id(nodes))),
        Some((id, node)) if node.incarnation == RESERVED_INCARNATION => {
            Ok(Reservation::Existing(*id))
        }
        Some((id, _)) => Err(HandlerError::Refused(format!(
            "{name} is already a member with id {id}; if its data is lost, run `watchfire cluster \
             remove {name}` so that it can join as a new node"
        ))),
    }
}

/// Refuses to bar the voter `name` if the unbarred voters would no longer be a majority.
fn check_quorum_without(
    log: &ControlLog,
    voters: &BTreeSet<u64>,
    name: &Text,
) -> Result<(), HandlerError> {
    let name_of = |id: &u64| log.nodes().members().get(id).map(|node| &node.name);
    let is_voter = voters.iter().any(|id| name_of(id) == Some(name));
    let stays = |other: &Text| other != name && !log.barred().nodes().contains(other);
    let left = voters.iter().filter(|id| name_of(id).is_none_or(stays)).count();

    if is_voter && left <= voters.len() / 2 {
        return Err(HandlerError::Refused(format!(
            "adding {name} to the deny list would leave {left} of {} voters, which is not a \
             quorum; run `watchfire cluster demote {name}` first",
            voters.len()
        )));
    }
    Ok(())
}

/// Turns the result of an operation without output into its response.
const fn done((): ()) -> ControlResponse {
    ControlResponse::Done
}

/// Describes a response for the audit log.
fn outcome(response: &ControlResponse) -> String {
    match response {
        ControlResponse::Refused(reason) => format!("refused, {reason}"),
        ControlResponse::Unknown(reason) => format!("outcome unknown, {reason}"),
        ControlResponse::Reply(CommandReply::Rejected(rejection)) => {
            format!("refused, {rejection}")
        }
        ControlResponse::Reply(CommandReply::Unchanged) => "unchanged".into(),
        _ => "done".into(),
    }
}

fn findings_response(page: FindingPage) -> ControlResponse {
    ControlResponse::Findings(Box::new(page))
}

/// Builds a joining node's identity from its certificate. A node may join only under its own id.
fn joining_node(
    caller: &Caller,
    id: u64,
    address: String,
    incarnation: u64,
    is_voter: bool,
) -> Result<LocalNode, HandlerError> {
    if id != caller.node {
        return Err(HandlerError::Refused(format!(
            "node {} cannot join as node {id}",
            caller.node
        )));
    }

    match caller.identity.principal.clone() {
        Principal::Operator { .. } => {
            Err(HandlerError::Refused("joining requires a node certificate".into()))
        }
        Principal::Node { region, name } => {
            Ok(LocalNode { id, name, region, address, incarnation, is_voter })
        }
    }
}

impl Inner {
    /// Responds within the time of a commit, or within the limit of the service that is called.
    /// That limit applies to nodes too, because the API makes its users' requests as its node.
    async fn control_in_time(&self, caller: &Caller, request: ControlRequest) -> ControlResponse {
        let limit = match &request {
            ControlRequest::Call { service, .. } => self.services.time_limit(service),
            _ => None,
        };

        let response =
            timeout(limit.unwrap_or(COMMIT_TIMEOUT), self.control(caller, request)).await;
        response.unwrap_or_else(|_| ControlResponse::Unknown("request timed out".into()))
    }

    /// Authorizes and serves a request, and audits it if it is an operator's change.
    async fn control(&self, caller: &Caller, request: ControlRequest) -> ControlResponse {
        let needed = permissions::required(&request);
        let changing_operator = caller.operator().filter(|_| needed != Permission::Read);
        let change = changing_operator.map(|name| (name, super::audit::describe(&request)));

        let result = match self.authorize(caller, &request, needed) {
            Ok(()) => self.dispatch(caller, request).await,
            Err(reason) => Err(HandlerError::Refused(reason)),
        };
        let response = result.unwrap_or_else(|error| self.error_response(error));

        // A redirected request is audited when it reaches the leader.
        if let Some((name, description)) = change
            && !matches!(response, ControlResponse::Elsewhere { .. })
        {
            self.audit(name, &description, &outcome(&response)).await;
        }
        response
    }

    fn error_response(&self, error: HandlerError) -> ControlResponse {
        match error {
            HandlerError::Refused(reason)
            | HandlerError::Consensus(consensus::Error::Members(reason)) => {
                ControlResponse::Refused(reason)
            }
            HandlerError::Consensus(consensus::Error::NotLeader { .. })
            | HandlerError::HandingOver => self.redirect(),
            HandlerError::Consensus(error) => ControlResponse::Unknown(error.to_string()),
        }
    }

    /// Calls a service of this node, and audits an operator's change.
    async fn call(
        &self,
        service: &str,
        caller: &Caller,
        body: &[u8],
    ) -> Result<Vec<u8>, HandlerError> {
        // Nodes poll each other constantly, so only an operator's call starts a trace.
        let make = || info_span!(target: trace::TARGET, "call", service, caller = %caller.identity);
        let span = if caller.operator().is_some() { make() } else { trace::child_span(make) };
        let handled = self.services.dispatch(service, caller, body).instrument(span.clone()).await;
        if let Err(error) = &handled.result {
            trace::record_error(&span, error);
        }

        // An unknown outcome keeps its prefix, by which the client recognizes it.
        let result = handled.result.map_err(|error| error.to_string());
        if let Some((operator, change)) = caller.operator().zip(handled.change) {
            let outcome = result.as_ref().err().map_or("done", String::as_str);
            let is_audited = self.audit(operator, &change, outcome).await;
            // A change has already happened, but an export that cannot be audited can be withheld.
            if !is_audited && handled.is_export {
                return Err(HandlerError::Refused("exports need a quorum, to be audited".into()));
            }
        }
        result.map_err(HandlerError::Refused)
    }

    /// Checks that the caller may make this request.
    fn authorize(
        &self,
        caller: &Caller,
        request: &ControlRequest,
        needed: Permission,
    ) -> Result<(), String> {
        let peer_kind = self.consensus.with_log(|log| classify(log, caller))?;
        if self.tenant.is_some() && !tenant::is_open_to_tenants(request) {
            return Err(
                "this request affects the whole cluster; only the provider can make it".into()
            );
        }
        if peer_kind == PeerKind::UnknownNode && !is_join_request(request) {
            return Err(format!("{} is not a cluster member", caller.identity));
        }
        // This request carries a whole finding, which is merged into the replicated state.
        if peer_kind == PeerKind::Operator
            && matches!(request, ControlRequest::TriageIfUnchanged { .. })
        {
            return Err("only nodes may send this triage request; use the HTTP API".into());
        }

        // Log shippers lack read access but must be able to discover the nodes and sites. A call
        // to a service is authorized by the registry.
        let is_open = matches!(
            request,
            ControlRequest::Status { .. } | ControlRequest::Sites | ControlRequest::Call { .. }
        );
        if is_open && caller.authorize(Permission::Write(Resource::Events)).is_ok() {
            return Ok(());
        }
        caller.authorize(needed).map_err(|error| error.to_string())
    }

    async fn dispatch(
        &self,
        caller: &Caller,
        request: ControlRequest,
    ) -> Result<ControlResponse, HandlerError> {
        Ok(match request {
            ControlRequest::Status { digest } => {
                ControlResponse::Status(Box::new(self.status(digest)))
            }
            ControlRequest::Propose(request) => {
                ControlResponse::Reply(self.propose_for(caller, *request).await?)
            }
            ControlRequest::Flags { linearizable }
                if !linearizable || is_live(Mutant::StaleReadServed) =>
            {
                let (applied, flags) = self.read(flags);
                ControlResponse::Flags { applied, flags }
            }
            ControlRequest::ListFindings(query) => {
                findings_response(self.replication.list(&query).await)
            }
            ControlRequest::ListUnsettledFindings(query) => {
                findings_response(self.replication.unsettled(&query).await)
            }
            ControlRequest::ListLabelledFindings(query) => {
                findings_response(self.replication.labelled(&query).await)
            }
            ControlRequest::ListFindingsFromSource { source, start, query } => {
                findings_response(self.replication.found_in(source, start, &query).await)
            }
            ControlRequest::Triage { id, update } => self.apply_triage(id, &update).await,
            ControlRequest::TriageIfUnchanged { seen, update } => {
                self.triage_if(seen, update).await?
            }
            ControlRequest::Call { service, body } => {
                ControlResponse::CallResult(self.call(&service, caller, &body).await?)
            }
            ControlRequest::Retired1(never) | ControlRequest::Retired2(never) => match never {},
            ControlRequest::CompareTimingProfile(theirs) => self.compare_profile(caller, &theirs),
            ControlRequest::Capabilities => ControlResponse::Capabilities(self.capabilities()),
            ControlRequest::Retention => ControlResponse::Retention(self.replication.retention()),
            ControlRequest::Snapshot => done(self.consensus.snapshot().await?),
            ControlRequest::Heartbeat(beat) => self.on_heartbeat(caller, *beat),
            ControlRequest::LoadReport(report) => self.on_load_report(caller, *report),
            ControlRequest::PlacementStatus => self.placement_response(),
            ControlRequest::Sites => ControlResponse::Sites(Box::new(self.sites_view())),
            ControlRequest::Join { id, address, incarnation, votes: is_voter } => {
                let node = joining_node(caller, id, address, incarnation, is_voter)?;
                self.on_join_request(node).await?
            }

            // Only the leader serves the remaining requests.
            _ if self.consensus.leader_term().is_none() => self.redirect(),
            ControlRequest::Flags { .. } => self.committed_flags().await?,
            ControlRequest::Exceptions
            | ControlRequest::Access
            | ControlRequest::RegionScopes
            | ControlRequest::Audit { .. } => self.read_committed(&request).await?,
            ControlRequest::ReserveNodeId { address } => {
                ControlResponse::Id(self.reserve_id(caller, address).await?)
            }
            ControlRequest::Promote(name) => done(self.set_voter(&name, true).await?),
            ControlRequest::Demote(name) => done(self.set_voter(&name, false).await?),
            ControlRequest::Remove(name) => done(self.remove(&name).await?),
            ControlRequest::Revocations => self.revocations(),
            ControlRequest::Barred => self.barred(),
            ControlRequest::LeaderPlacementStatus => self.placement_response(),
            ControlRequest::PreviewMoves { region, order } => {
                self.preview_moves(region, order).await?
            }
            ControlRequest::ReleaseLeases(released) => self.on_release(caller, released),
            ControlRequest::RenewLeases(renewals) => self.on_renew(caller, renewals).await?,
        })
    }

    async fn committed_flags(&self) -> Result<ControlResponse, HandlerError> {
        let read = |log: &ControlLog| flags(self.tenant_log(log));
        let (applied, flags) = self.consensus.read_linearizable(COMMIT_TIMEOUT, read).await?;
        Ok(ControlResponse::Flags { applied, flags })
    }

    fn placement_response(&self) -> ControlResponse {
        ControlResponse::PlacementStatus(Box::new(self.placement_status()))
    }

    /// Returns this node's timing profile and logs a warning if the caller's differs.
    fn compare_profile(&self, caller: &Caller, theirs: &str) -> ControlResponse {
        let ours = self.profile.name();
        if theirs != ours {
            tracing::warn!(peer = %caller.identity, theirs, ours, "peer has a different `profile`");
        }
        ControlResponse::Profile(ours.to_owned())
    }

    /// Serves a linearizable read of the control log.
    async fn read_committed(
        &self,
        request: &ControlRequest,
    ) -> Result<ControlResponse, HandlerError> {
        let read = |log: &ControlLog| match request {
            ControlRequest::Access => {
                ControlResponse::Access(Box::new(log.access().without_passwords()))
            }
            ControlRequest::RegionScopes => {
                ControlResponse::RegionScopes(Box::new(log.region_scopes().clone()))
            }
            ControlRequest::Audit { after } => {
                let (before, entries) = log.audit().after(*after);
                let entries = entries.map(|(number, entry, hash)| NumberedAuditEntry {
                    number,
                    entry: entry.clone(),
                    hash: *hash,
                });
                ControlResponse::Audit { before, entries: entries.collect() }
            }
            // `Exceptions` is the only other request that `dispatch` passes here.
            _ => ControlResponse::Exceptions(log.exceptions().all().values().cloned().collect()),
        };

        let read_tenant = |log: &ControlLog| read(self.tenant_log(log));
        let (_, response) = self.consensus.read_linearizable(COMMIT_TIMEOUT, read_tenant).await?;
        Ok(response)
    }

    pub(super) async fn apply_triage(
        &self,
        id: FindingId,
        update: &TriageUpdate,
    ) -> ControlResponse {
        match self.replication.apply_triage(id, update).await {
            Ok(record) => ControlResponse::Finding(Box::new(record)),
            Err(replication::Error::Stopped) => {
                ControlResponse::Unknown("this node is shutting down".into())
            }
            Err(error) => ControlResponse::Refused(error.to_string()),
        }
    }

    /// Proposes a command, unless it is reserved for the leader or would bar the quorum.
    async fn propose_for(
        &self,
        caller: &Caller,
        mut request: CommandRequest,
    ) -> Result<CommandReply, HandlerError> {
        // The command records the authenticated operator, whatever name it claims.
        if let Some(name) = caller.operator() {
            permissions::attribute(&mut request.command, name);
        }
        // A tenant's command may change only that tenant's log.
        request.command = self.confine(request.command);

        if let Command::RaiseFeatureLevel(_) = request.command {
            return Err(HandlerError::Refused("only the leader can set the feature level".into()));
        }
        if let Command::BarName { name, operator: false }
        | Command::SetBarred { name, operator: false, is_barred: true, .. } = &request.command
        {
            let voters = self.consensus.status().voters;
            self.consensus.with_log(|log| check_quorum_without(log, &voters, name))?;
        }

        request.command = self.with_revocation(request.command);
        match self.propose(request).await? {
            // Clients recognize this rejection by its text; see `RefusalKind`.
            CommandReply::Rejected(rejection @ Rejection::Unsupported(_)) => Err(rejection.into()),
            reply => Ok(reply),
        }
    }

    /// Adds the time to a change of the deny list. Certificates
    /// from before that time then stay invalid when the bar is lifted.
    fn with_revocation(&self, command: Command) -> Command {
        let is_barred = matches!(command, Command::BarName { .. });
        match command {
            Command::BarName { name, operator } | Command::UnbarName { name, operator } => {
                Command::SetBarred { name, operator, is_barred, now: self.replication.time() }
            }
            other => other,
        }
    }

    fn revocations(&self) -> ControlResponse {
        ControlResponse::Revocations(self.with_tenant_log(|log| log.revocations().clone()))
    }

    fn barred(&self) -> ControlResponse {
        let names = |set: &BTreeSet<Text>| set.iter().map(Text::to_string).collect();
        self.with_tenant_log(|log| ControlResponse::Barred {
            nodes: names(log.barred().nodes()),
            operators: names(log.barred().operators()),
        })
    }

    /// Points the caller to the leader. The control log has its current address, and Raft only its
    /// first.
    fn redirect(&self) -> ControlResponse {
        let status = self.consensus.status();
        let id = status.leader.filter(|leader| *leader != self.me.id);
        let address = |id| self.address_of(id).or_else(|| status.members.get(&id).cloned());
        ControlResponse::Elsewhere { leader: id.and_then(address) }
    }

    /// Reserves a never-used id for the name in a node's certificate. An unused reservation is
    /// returned again, because the first response may have been lost.
    async fn reserve_id(&self, caller: &Caller, address: String) -> Result<u64, HandlerError> {
        let Principal::Node { name, region } = &caller.identity.principal else {
            return Err(HandlerError::Refused("joining requires a node certificate".into()));
        };

        let _guard = self.membership_lock.lock().await;
        let find = |log: &ControlLog| find_reservation(log.nodes(), name);
        let (_, reservation) = self.consensus.read_linearizable(COMMIT_TIMEOUT, find).await?;
        let id = match reservation? {
            Reservation::Existing(id) => return Ok(id),
            Reservation::New(id) => id,
        };

        self.commit(Command::AddRegion { region: region.into() }).await?;
        let join = Command::JoinNode {
            node: id,
            name: name.into(),
            region: region.into(),
            address: address.into(),
            incarnation: RESERVED_INCARNATION,
        };
        self.commit(join).await?;
        Ok(id)
    }

    /// Returns the feature level of a joining node. Rejects a node that is unreachable at its
    /// advertised address, because as a voter it would weaken every quorum.
    async fn probe_joining(&self, node: &LocalNode) -> Result<FeatureLevel, HandlerError> {
        let deadline = Instant::now() + COMMIT_TIMEOUT / 2;
        let error = loop {
            let left = deadline.saturating_duration_since(Instant::now());
            let probe = control::capabilities(&self.transport, &node.address, node.id, left);
            let error = match probe.await {
                Ok(capabilities) => return Ok(capabilities.level),
                Err(error) => error,
            };
            // The link to a node that just returned may still be in its reconnect backoff.
            if Instant::now() + RETRY_DELAY > deadline {
                break error;
            }
            sleep(RETRY_DELAY).await;
        };

        let reason = format!(
            "{} is unreachable at its advertised address {}: {error}; check `advertise` in its \
             configuration and that the port is open",
            node.name, node.address
        );
        if self.unreachable_log.due().is_some() {
            tracing::warn!(%reason, "failed to admit node");
        }
        Err(HandlerError::Refused(reason))
    }

    async fn on_join_request(&self, node: LocalNode) -> Result<ControlResponse, HandlerError> {
        // Followers also note a changed address, because they may need it to elect a leader.
        self.links.follow_move(&node).await;
        if self.consensus.leader_term().is_none() {
            return Ok(self.redirect());
        }

        let level = self.probe_joining(&node).await?;
        self.admit_node(node, level).await?;
        Ok(ControlResponse::Done)
    }

    /// Admits a new or restarted node. Every step is idempotent.
    pub(super) async fn admit_node(
        &self,
        node: LocalNode,
        level: FeatureLevel,
    ) -> Result<(), HandlerError> {
        let _guard = self.membership_lock.lock().await;
        let id = node.id;
        let region = Text::from(&node.region);

        // Check before the first command too, so that an old node's retries do not fill the log.
        self.check_level(&node, level)?;
        self.commit(Command::AddRegion { region: region.clone() }).await?;
        // A raise of the level that was still in flight is applied by now.
        self.check_level(&node, level)?;
        let join = Command::JoinNode {
            node: id,
            name: Text::from(&node.name),
            region,
            address: Text::from(&node.address),
            incarnation: node.incarnation,
        };
        self.commit(join).await?;

        if !self.consensus.status().members.contains_key(&id) {
            self.consensus.add_learner(id, node.address).await?;
        }

        // Joint consensus is left over from an interrupted change, which this completes.
        let mut voters = self.consensus.status().voters;
        let changed = voters.insert(id) || self.consensus.is_in_joint_consensus();
        if node.is_voter && changed {
            self.consensus.change_voters(voters).await?;
        }

        self.commit(Command::AdmitNode { node: id }).await
    }

    async fn commit(&self, command: Command) -> Result<(), HandlerError> {
        match self.command(command).await? {
            CommandReply::Rejected(rejection) => Err(rejection.into()),
            _ => Ok(()),
        }
    }

    fn find_member(&self, name: &str) -> Result<u64, HandlerError> {
        self.consensus.with_log(|log| {
            let members = log.nodes().members();
            if let Some((id, _)) = members.iter().find(|(_, node)| node.name == name) {
                return Ok(*id);
            }

            let names: Vec<&str> = members.values().map(|node| node.name.as_str()).collect();
            let names = names.join(", ");
            Err(HandlerError::Refused(format!("{NO_MEMBER} named {name}; members: {names}")))
        })
    }

    async fn set_voter(&self, name: &str, is_voter: bool) -> Result<(), HandlerError> {
        let _guard = self.membership_lock.lock().await;
        let id = self.find_member(name)?;
        let mut voters: BTreeSet<u64> = self.consensus.status().voters;
        let changed = if is_voter { voters.insert(id) } else { voters.remove(&id) };
        if voters.is_empty() {
            return Err(HandlerError::Refused(format!("cannot demote {name}, the only voter")));
        }

        if changed || self.consensus.is_in_joint_consensus() {
            self.consensus.change_voters(voters).await?;
        }
        Ok(())
    }

    /// Demotes and drains a member, then removes it from the control log and from Raft.
    async fn remove(&self, name: &str) -> Result<(), HandlerError> {
        let id = self.find_member(name)?;
        if self.consensus.status().voters.contains(&id) {
            self.set_voter(name, false).await?;
        }
        if id == self.me.id {
            // The demotion makes this node hand over, and the client asks its successor.
            return Err(HandlerError::HandingOver);
        }

        // The guard keeps workloads from returning to the node until it is removed.
        let _drained = self.drain(id).await;
        let _guard = self.membership_lock.lock().await;
        self.commit(Command::RemoveNode { node: id }).await?;
        if self.consensus.status().members.contains_key(&id) {
            self.consensus.remove_learners(BTreeSet::from([id])).await?;
        }
        Ok(())
    }
}
