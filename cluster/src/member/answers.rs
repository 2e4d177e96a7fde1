//! Request dispatch and the control lane's handlers, including the leader's membership operations.

use super::standing::{Standing, is_for_strangers, standing};
use super::{AGREE_TIME, Inner, Me, RETRY, permissions};
use crate::BoxFuture;
use crate::consensus;
use crate::control::{self, ControlRequest, ControlResponse, UNDECODABLE};
use crate::fabric::{Answer, Caller, Lane, Permission, Resource, Who};
use crate::replication::{self, Page, Said};
use crate::rpc::legacy;
use regions::control_log::{Command, ControlLog, Refusal, Reply, Request};
use regions::features::Level;
use std::collections::{BTreeMap, BTreeSet};
use threat::mutants::{Mutant, is_live};
use threat::{Text, ThreatId};
use tokio::time::{Instant, sleep, timeout};

impl Answer for Inner {
    fn answer<'a>(&'a self, caller: &'a Caller, request: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        Box::pin(async move {
            match caller.lane {
                Lane::Raft => self.responder.answer(caller.node, &request).await,
                Lane::Control => {
                    let told = match control::decode(&request) {
                        // Respond before the client's silence timeout drops the connection.
                        Ok(ask) => {
                            timeout(AGREE_TIME, self.control(caller, ask)).await.unwrap_or_else(
                                |_| ControlResponse::Unknown("it took too long".into()),
                            )
                        }
                        Err(error) => ControlResponse::Refused(format!("{UNDECODABLE}: {error}")),
                    };
                    control::encode(&told).unwrap_or_default()
                }
                Lane::Data => self.data.answer(caller, request).await,
                Lane::Gossip => self.replication.answer(caller, &request).await,
                Lane::Bulk => self.bulk.answer(caller, request).await,
            }
        })
    }
}

/// The incarnation of a node that has reserved an id but never joined. Real incarnations start at
/// 1.
pub(super) const RESERVED: u64 = 0;

/// The failure of a control request.
pub(super) enum Failure {
    Refused(String),
    Consensus(consensus::Error),
}

impl From<consensus::Error> for Failure {
    fn from(error: consensus::Error) -> Self {
        Self::Consensus(error)
    }
}

impl From<Refusal> for Failure {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(refusal.to_string())
    }
}

fn flags(log: &ControlLog) -> BTreeMap<String, String> {
    let flags = log.settings().flags().iter();
    flags.map(|(name, value)| (name.to_string(), value.to_string())).collect()
}

const fn done((): ()) -> ControlResponse {
    ControlResponse::Done
}

/// Describes a response for the audit log.
fn outcome(response: &ControlResponse) -> String {
    match response {
        ControlResponse::Refused(reason) => format!("refused, {reason}"),
        ControlResponse::Unknown(reason) => format!("outcome unknown, {reason}"),
        ControlResponse::Reply(Reply::Refused(refusal)) => format!("refused, {refusal}"),
        ControlResponse::Reply(Reply::Unchanged) => "it was so already".into(),
        _ => "done".into(),
    }
}

fn threats(page: Page) -> ControlResponse {
    ControlResponse::Threats(Box::new(page))
}

/// Builds a joining node's identity from its certificate. A node may join only under its own id.
fn arriving(
    caller: &Caller,
    (id, address, incarnation, votes): (u64, String, u64, bool),
) -> Result<Me, Failure> {
    if id != caller.node {
        return Err(Failure::Refused(format!("node {} cannot arrive as {id}", caller.node)));
    }
    match caller.identity.who.clone() {
        Who::Operator { .. } => Err(Failure::Refused("an operator is no node".into())),
        Who::Node { region, name } => Ok(Me { id, name, region, address, incarnation, votes }),
    }
}

impl Inner {
    async fn control(&self, caller: &Caller, request: ControlRequest) -> ControlResponse {
        let needed = permissions::needed(&request);
        let changes = caller.operator().filter(|_| needed != Permission::Read);
        let change = changes.map(|name| match &request {
            ControlRequest::Propose(request) => (name, format!("{:?}", request.command)),
            request => (name, format!("{request:?}")),
        });
        let done = match self.admit(caller, &request, needed) {
            Ok(()) => self.answered(caller, request).await,
            Err(reason) => Err(Failure::Refused(reason)),
        };
        let response = done.unwrap_or_else(|failure| match failure {
            Failure::Refused(reason) => ControlResponse::Refused(reason),
            Failure::Consensus(consensus::Error::NotLeader { .. }) => self.elsewhere(),
            Failure::Consensus(consensus::Error::Members(reason)) => {
                ControlResponse::Refused(reason)
            }
            Failure::Consensus(error) => ControlResponse::Unknown(error.to_string()),
        });
        // A redirected request is audited when it reaches the leader.
        if let Some((name, what)) = change
            && !matches!(response, ControlResponse::Elsewhere { .. })
        {
            self.note(name, &what, &outcome(&response)).await;
        }
        response
    }

    /// Calls a service of this node, and audits an operator's change.
    async fn call(&self, service: &str, caller: &Caller, body: &[u8]) -> Result<Vec<u8>, Failure> {
        let handled = self.services.dispatch(service, caller, body).await;
        // An unknown outcome keeps its prefix, by which the client recognizes it.
        let result = handled.result.map_err(|error| error.to_string());
        if let Some((operator, change)) = caller.operator().zip(handled.change) {
            self.note(operator, &change, result.as_ref().err().map_or("done", |it| it)).await;
        }
        result.map_err(Failure::Refused)
    }

    /// Checks that the caller may make this request.
    fn admit(
        &self,
        caller: &Caller,
        request: &ControlRequest,
        needed: Permission,
    ) -> Result<(), String> {
        let standing = self.consensus.read(|log| standing(log, caller)).1?;
        if standing == Standing::Stranger && !is_for_strangers(request) {
            return Err(format!("{} is no member here", caller.identity));
        }
        // It carries a whole finding, which is merged into the replicated state.
        if standing == Standing::Operator && matches!(request, ControlRequest::HandleIf { .. }) {
            return Err("only nodes send conditional triage; use the API".into());
        }
        // Log shippers lack read access but must be able to discover the nodes.
        let is_status = matches!(request, ControlRequest::Status { .. });
        if is_status && caller.may(Permission::Write(Resource::Events)).is_ok() {
            return Ok(());
        }
        caller.may(needed)
    }

    async fn answered(
        &self,
        caller: &Caller,
        request: ControlRequest,
    ) -> Result<ControlResponse, Failure> {
        Ok(match request {
            ControlRequest::Status { digest } => {
                ControlResponse::Status(Box::new(self.status(digest)))
            }
            ControlRequest::Propose(request) => {
                ControlResponse::Reply(self.proposed(caller, *request).await?)
            }
            ControlRequest::Flags { linearizable }
                if !linearizable || is_live(Mutant::StaleReadServed) =>
            {
                let (applied, flags) = self.consensus.read(flags);
                ControlResponse::Flags(applied, flags)
            }
            ControlRequest::Threats(query) => threats(self.replication.list(&query).await),
            ControlRequest::Labelled(query) => threats(self.replication.labelled(&query).await),
            ControlRequest::FoundIn { source, start, query } => {
                threats(self.replication.found_in(source, start, &query).await)
            }
            ControlRequest::Handle { id, said } => self.handle(id, &said).await,
            ControlRequest::HandleIf { seen, said } => self.triage_if_unchanged(seen, said).await?,
            ControlRequest::Call { service, body } => {
                ControlResponse::Return(self.call(&service, caller, &body).await?)
            }
            ControlRequest::Models(body) => {
                let (service, body) = legacy::unnest(&body);
                let body = self.call(service, caller, body).await?;
                ControlResponse::Models(legacy::nest(service, &body).unwrap_or(body))
            }
            ControlRequest::Actors(body) => {
                ControlResponse::Actors(self.call("actors", caller, &body).await?)
            }
            ControlRequest::Profile(theirs) => {
                let ours = self.profile.name();
                if theirs != ours {
                    let other = &caller.identity;
                    tracing::warn!("{other} has profile {theirs:?}, this node {ours:?}");
                }
                ControlResponse::Profile(ours.to_owned())
            }
            ControlRequest::Capabilities => ControlResponse::Capabilities(self.capabilities()),
            ControlRequest::Snapshot => done(self.consensus.snapshot().await?),
            ControlRequest::Beat(beat) => self.heard(caller, *beat),
            ControlRequest::Regions => ControlResponse::Regions(Box::new(self.regions())),
            _ if self.consensus.leads_in().is_none() => self.elsewhere(),
            ControlRequest::Flags { .. } => {
                let read = self.consensus.read_linearizable(AGREE_TIME, flags).await?;
                ControlResponse::Flags(read.0, read.1)
            }
            ControlRequest::Exceptions
            | ControlRequest::Access
            | ControlRequest::Reach
            | ControlRequest::Audit { .. } => self.agreed(&request).await?,
            ControlRequest::Id { address } => {
                ControlResponse::Id(self.reserve(caller, address).await?)
            }
            ControlRequest::Arrive { id, address, incarnation, votes } => {
                let node = arriving(caller, (id, address, incarnation, votes))?;
                let level = self.probe_arriving(&node).await?;
                done(self.take_in(node, level).await?)
            }
            ControlRequest::Promote(name) => done(self.votes(&name, true).await?),
            ControlRequest::Demote(name) => done(self.votes(&name, false).await?),
            ControlRequest::Remove(name) => done(self.remove(&name).await?),
            ControlRequest::Barred => self.barred(),
            ControlRequest::LeaderRegions => ControlResponse::Regions(Box::new(self.regions())),
            ControlRequest::WouldMove { region, order } => self.would_move(&region, order),
            ControlRequest::Release(given_up) => self.released(caller, &given_up),
            ControlRequest::Renew(renewals) => {
                let (index, answers) = self.renewed(caller, renewals).await?;
                ControlResponse::Renewed(index, answers)
            }
        })
    }

    /// Serves a linearizable read of the control log.
    async fn agreed(&self, request: &ControlRequest) -> Result<ControlResponse, Failure> {
        let read = |log: &ControlLog| match request {
            ControlRequest::Access => {
                ControlResponse::Access(Box::new(log.access().without_passwords()))
            }
            ControlRequest::Reach => ControlResponse::Reach(Box::new(log.reach().clone())),
            ControlRequest::Audit { after } => {
                let (before, entries) = log.audit().after(*after);
                let entries = entries.map(|(n, entry, link)| (n, entry.clone(), *link));
                ControlResponse::Audit(before, entries.collect())
            }
            _ => ControlResponse::Exceptions(log.exceptions().all().values().cloned().collect()),
        };
        Ok(self.consensus.read_linearizable(AGREE_TIME, read).await?.1)
    }

    pub(super) async fn handle(&self, id: ThreatId, said: &Said) -> ControlResponse {
        match self.replication.handle(id, said).await {
            Ok(record) => ControlResponse::Threat(Box::new(record)),
            Err(replication::Error::Stopped) => {
                ControlResponse::Unknown("this node is about to end".into())
            }
            Err(error) => ControlResponse::Refused(error.to_string()),
        }
    }

    /// Proposes a caller's command, unless it is reserved for the leader or barring a voter would
    /// destroy the quorum.
    async fn proposed(&self, caller: &Caller, mut request: Request) -> Result<Reply, Failure> {
        if let Some(name) = caller.operator() {
            permissions::sign(&mut request.command, name);
        }
        if let Command::RaiseLevel(_) = request.command {
            return Err(Failure::Refused("the leader sets the feature level itself".into()));
        }
        if let Command::Bar { name, operator: false } = &request.command {
            let voters = self.consensus.status().voters;
            let (_, (votes, left)) = self.consensus.read(|log| {
                let (present, barred) = (log.nodes().present(), log.barred().nodes());
                let name_of = |id: &u64| present.get(id).map(|n| &n.name);
                let votes = voters.iter().any(|id| name_of(id) == Some(name));
                let is_left = |n: &Text| n != name && !barred.contains(n);
                (votes, voters.iter().filter(|id| name_of(id).is_none_or(is_left)).count())
            });
            if votes && left <= voters.len() / 2 {
                return Err(Failure::Refused(format!(
                    "without {name}, {left} of {} voters are left, which agree on nothing; demote \
                     it first (`watchfire cluster demote {name}`)",
                    voters.len()
                )));
            }
        }
        match self.propose(request).await? {
            // As text, which older nodes and command lines can decode.
            Reply::Refused(refusal @ Refusal::Unsupported(_)) => Err(refusal.into()),
            reply => Ok(reply),
        }
    }

    fn barred(&self) -> ControlResponse {
        let (_, (nodes, operators)) = self.consensus.read(|log| {
            let names = |of: &BTreeSet<Text>| of.iter().map(Text::to_string).collect();
            (names(log.barred().nodes()), names(log.barred().operators()))
        });
        ControlResponse::Barred(nodes, operators)
    }

    /// Returns a redirect to the leader.
    fn elsewhere(&self) -> ControlResponse {
        let status = self.consensus.status();
        let id = status.leader.filter(|l| *l != self.me.id);
        let (_, known) = self.consensus.read(|log| {
            let present = log.nodes().present();
            id.and_then(|id| present.get(&id)).map(|n| n.address.to_string())
        });
        let leader = known.or_else(|| id.and_then(|id| status.members.get(&id).cloned()));
        ControlResponse::Elsewhere { leader }
    }

    /// Reserves a never-used id for the name in a node's certificate. An unused reservation is
    /// returned again, because the first response may have been lost.
    async fn reserve(&self, caller: &Caller, address: String) -> Result<u64, Failure> {
        let Who::Node { name, region } = &caller.identity.who else {
            return Err(Failure::Refused("an operator is no node".into()));
        };
        let _one = self.changing.lock().await;
        let (name, region) = (Text::from(&**name), Text::from(&**region));
        let free = self.consensus.read_linearizable(AGREE_TIME, |log| {
            let nodes = log.nodes();
            match nodes.present().iter().find(|(_, n)| n.name == name) {
                Some((id, n)) if n.incarnation == RESERVED => Ok((*id, false)),
                Some((id, _)) => Err(Failure::Refused(format!(
                    "{name} is a member already, with id {id}. If its files are lost, remove it \
                     first (`watchfire cluster remove {name}`); it then joins as a new node"
                ))),
                None => {
                    let last = nodes.present().keys().next_back().copied().unwrap_or_default();
                    let free = (last + 1..).find(|id| !nodes.has_left(*id));
                    Ok((free.unwrap_or(last + 1), true))
                }
            }
        });
        let (id, new) = free.await?.1?;
        if new {
            self.done(Command::AddRegion { region: region.clone() }).await?;
            let (address, incarnation) = (Text::from(address), RESERVED);
            self.done(Command::JoinNode { node: id, name, region, address, incarnation }).await?;
        }
        Ok(id)
    }

    /// Returns the feature level of a joining node. Rejects a node that is unreachable at its
    /// advertised address, because as a voter it would weaken every quorum.
    async fn probe_arriving(&self, node: &Me) -> Result<Level, Failure> {
        let until = Instant::now() + AGREE_TIME / 2;
        let error = loop {
            let left = until.saturating_duration_since(Instant::now());
            let error =
                match control::capabilities(&self.fabric, &node.address, node.id, left).await {
                    Ok(capabilities) => return Ok(capabilities.level),
                    Err(error) => error,
                };
            // The link to a node that just returned may still be in its reconnect backoff.
            if Instant::now() + RETRY > until {
                break error;
            }
            sleep(RETRY).await;
        };
        let reason = format!(
            "{} does not answer at {}, where others have to reach it: {error}. Is `advertise` in \
             its configuration right, and the port open?",
            node.name, node.address
        );
        if self.unreached.due().is_some() {
            tracing::warn!("a node is not taken in: {reason}");
        }
        Err(Failure::Refused(reason))
    }

    /// Admits a new or restarted node. Every step is idempotent.
    pub(super) async fn take_in(&self, node: Me, level: Level) -> Result<(), Failure> {
        let _one = self.changing.lock().await;
        let (id, region) = (node.id, Text::from(&*node.region));
        // Also before the first command, so that an old node's retries do not fill the log.
        self.check_level(&node, level)?;
        self.done(Command::AddRegion { region: region.clone() }).await?;
        // A raise of the level that was still in flight is applied by now.
        self.check_level(&node, level)?;
        let (name, address) = (Text::from(&*node.name), Text::from(&*node.address));
        let incarnation = node.incarnation;
        self.done(Command::JoinNode { node: id, name, region, address, incarnation }).await?;
        let members = self.consensus.status().members;
        if !members.contains_key(&id) {
            self.consensus.add_learner(id, node.address).await?;
        }
        let mut voters = self.consensus.status().voters;
        let changed = voters.insert(id) || self.consensus.is_between_voters();
        if node.votes && changed {
            self.consensus.change_voters(voters).await?;
        }
        self.done(Command::AdmitNode { node: id }).await
    }

    async fn done(&self, command: Command) -> Result<(), Failure> {
        match self.command(command).await? {
            Reply::Refused(refusal) => Err(refusal.into()),
            _ => Ok(()),
        }
    }

    fn by_name(&self, name: &str) -> Result<u64, Failure> {
        let (_, (id, names)) = self.consensus.read(|log| {
            let present = log.nodes().present();
            let id = present.iter().find(|(_, n)| *n.name == *name).map(|(id, _)| *id);
            let names: Vec<String> = present.values().map(|n| n.name.to_string()).collect();
            (id, names.join(", "))
        });
        id.ok_or_else(|| Failure::Refused(format!("no member is named {name}; there are {names}")))
    }

    async fn votes(&self, name: &str, votes: bool) -> Result<(), Failure> {
        let _one = self.changing.lock().await;
        let id = self.by_name(name)?;
        let mut voters: BTreeSet<u64> = self.consensus.status().voters;
        let changed = if votes { voters.insert(id) } else { voters.remove(&id) };
        if voters.is_empty() {
            return Err(Failure::Refused(format!("{name} is the only voter")));
        }
        if changed || self.consensus.is_between_voters() {
            self.consensus.change_voters(voters).await?;
        }
        Ok(())
    }

    async fn remove(&self, name: &str) -> Result<(), Failure> {
        let id = self.by_name(name)?;
        if id == self.me.id {
            let reason = format!("{name} leads; demote it first, then another node does");
            return Err(Failure::Refused(reason));
        }
        if self.consensus.status().voters.contains(&id) {
            self.votes(name, false).await?;
        }
        let _empty = self.emptied(id).await;
        let _one = self.changing.lock().await;
        self.done(Command::LeaveNode { node: id }).await?;
        if self.consensus.status().members.contains_key(&id) {
            self.consensus.remove_learners(BTreeSet::from([id])).await?;
        }
        Ok(())
    }
}
