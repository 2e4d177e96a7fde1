//! The control log: the deterministic state machine that Raft replicates. The same requests in the
//! same order produce the same state and replies on every node. It has no clock and no I/O;
//! commands that need the time carry it.
//!
//! Playbooks and bundles appear only as content hashes. Epochs are fencing tokens. One counter
//! serves all workload assignments and bundle activations, so no epoch is issued twice.

pub mod access;
mod approvals;
pub mod audit;
mod barred;
mod bundles;
mod clients;
mod command;
mod documents;
mod exceptions;
pub mod limits;
mod nodes;
mod playbooks;
mod reach;
mod reply;
mod runs;
mod settings;
mod workloads;

pub use access::Access;
pub use approvals::{Approval, ApprovalId, ApprovalState, Approvals};
pub use audit::Audit;
pub use barred::Barred;
pub use bundles::{Bundle, Bundles, Stage};
pub use command::{Client, Command, Hash, Request};
pub use documents::{Document, Documents};
pub use exceptions::Exceptions;
pub use nodes::{Node, Nodes};
pub use playbooks::{Playbook, Playbooks};
pub use reach::Reach;
pub use reply::{Noun, Refusal, Reply};
pub use runs::{Run, Runs, STOPPED};
pub use settings::Settings;
pub use workloads::{Workload, Workloads};

use crate::features::{Feature, Level};
use access::{Caller, Kind, PassId};
use clients::Clients;
use reply::Answer;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use threat::mutants::{Mutant, is_live};
use threat::{Timestamp, codec};

/// Snapshot format with a recorded feature level.
const VERSION: u8 = 7;

/// Snapshot format with playbook runs.
const WITH_RUNS: u8 = 6;

/// Snapshot format with region scopes.
const LIMITED: u8 = 5;

/// Snapshot format for all other states. Older releases can read it.
const USUAL: u8 = 4;

/// Older formats that are still readable. Format 1 lacks barred names, 2 lacks exceptions, and 3
/// lacks users and documents.
const FORMER: [u8; 3] = [1, 2, 3];

/// The fields of format 1, in order.
type Former = (u64, u64, Nodes, Workloads, Bundles, (Playbooks, Settings, Approvals, Clients));

/// A failure to encode or decode a snapshot.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The snapshot is too large, corrupt or of an unsupported version.
    #[error("a snapshot of the control log: {0}")]
    Codec(#[from] codec::Error),
}

/// The replicated state as of one log index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ControlLog {
    applied: u64,
    /// The most recently issued epoch.
    epoch: u64,
    nodes: Nodes,
    workloads: Workloads,
    bundles: Bundles,
    playbooks: Playbooks,
    settings: Settings,
    approvals: Approvals,
    clients: Clients,
    barred: Barred,
    exceptions: Exceptions,
    access: Access,
    audit: Audit,
    documents: Documents,
    /// Appended to the snapshot only when needed; see `encode_snapshot`.
    #[serde(skip)]
    reach: Reach,
    /// Appended to the snapshot like `reach`.
    #[serde(skip)]
    runs: Runs,
    /// The recorded feature level; none until all members negotiate features.
    #[serde(skip)]
    level: Option<Level>,
}

impl ControlLog {
    /// Applies a request at log position `index`, which several requests may share. Idempotent: a
    /// repeated request only advances `applied` and gets its original reply.
    pub fn apply(&mut self, index: u64, request: &Request) -> Reply {
        self.applied = self.applied.max(index);
        let (client, sequence) = (request.client, request.sequence);
        if let Some(reply) = self.clients.recall(index, client, sequence) {
            return reply;
        }
        let reply = self.perform(index, &request.command).unwrap_or_else(Reply::Refused);
        self.clients.remember(index, client, sequence, reply.clone());
        reply
    }

    /// Returns the last applied log index.
    pub const fn applied(&self) -> u64 {
        self.applied
    }

    /// Returns the most recently issued epoch of any kind.
    pub const fn epoch(&self) -> u64 {
        self.epoch
    }

    pub const fn nodes(&self) -> &Nodes {
        &self.nodes
    }

    pub const fn workloads(&self) -> &Workloads {
        &self.workloads
    }

    pub const fn bundles(&self) -> &Bundles {
        &self.bundles
    }

    pub const fn playbooks(&self) -> &Playbooks {
        &self.playbooks
    }

    pub const fn settings(&self) -> &Settings {
        &self.settings
    }

    pub const fn approvals(&self) -> &Approvals {
        &self.approvals
    }

    pub const fn barred(&self) -> &Barred {
        &self.barred
    }

    pub const fn exceptions(&self) -> &Exceptions {
        &self.exceptions
    }

    pub const fn access(&self) -> &Access {
        &self.access
    }

    pub const fn reach(&self) -> &Reach {
        &self.reach
    }

    /// Authenticates a session or API key. Returns `None` if it is unknown or expired, or if the
    /// user is locked.
    pub fn caller(&self, id: &PassId, now: Timestamp) -> Option<Caller> {
        let caller = self.access.caller(id, now)?;
        let regions = match caller.kind {
            Some(Kind::Session) => self.reach.of_person(&caller.name),
            _ => self.reach.of_pass(id),
        };
        Some(Caller { regions, ..caller })
    }

    pub const fn audit(&self) -> &Audit {
        &self.audit
    }

    pub const fn documents(&self) -> &Documents {
        &self.documents
    }

    pub const fn runs(&self) -> &Runs {
        &self.runs
    }

    /// Returns the feature level that every member is known to support. Older releases record no
    /// level, so theirs is inferred from the features that the log already uses.
    pub fn level(&self) -> Level {
        let is_legacy = || self.needs_format_4() || self.exceptions != Exceptions::default();
        self.level.unwrap_or_else(|| if is_legacy() { Level::LEGACY } else { Level::BASE })
    }

    /// Returns whether every member is known to support `feature`.
    pub fn supports(&self, feature: Feature) -> bool {
        self.level() >= feature.level()
    }

    fn needs_format_4(&self) -> bool {
        self.documents != Documents::default()
            || self.access != Access::default()
            || self.audit != Audit::default()
            || self.runs != Runs::default()
    }

    /// Returns the number of clients with cached replies.
    pub fn clients(&self) -> usize {
        self.clients.len()
    }

    /// Encodes the state as a snapshot.
    ///
    /// # Errors
    /// Returns [`Error::Codec`] if the state is too large, which the limits prevent.
    pub fn encode(&self) -> Result<Vec<u8>, Error> {
        if is_live(Mutant::SnapshotForgetsReplies) {
            let without = Self { clients: Clients::default(), ..self.clone() };
            return without.written();
        }
        if is_live(Mutant::SnapshotForgetsIndex) {
            let earlier = Self { applied: self.applied.saturating_sub(1), ..self.clone() };
            return earlier.written();
        }
        self.written()
    }

    fn written(&self) -> Result<Vec<u8>, Error> {
        Ok(if self.level.is_some() {
            codec::encode(VERSION, &(self, &self.reach, &self.runs, self.level))?
        } else if self.runs != Runs::default() {
            codec::encode(WITH_RUNS, &(self, &self.reach, &self.runs))?
        } else if self.reach != Reach::default() {
            codec::encode(LIMITED, &(self, &self.reach))?
        } else {
            codec::encode(USUAL, self)?
        })
    }

    /// Decodes a snapshot written by [`Self::encode`], in the current or any older format.
    ///
    /// # Errors
    /// Returns [`Error::Codec`] if the bytes are not a valid snapshot.
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let current = |(log, reach, runs, level)| Self { reach, runs, level, ..log };
        match codec::decode(VERSION, bytes).map(current) {
            Err(codec::Error::Version { found: WITH_RUNS, .. }) => {
                let (log, reach, runs): (Self, Reach, Runs) = codec::decode(WITH_RUNS, bytes)?;
                Ok(Self { reach, runs, ..log })
            }
            Err(codec::Error::Version { found: LIMITED, .. }) => {
                let (log, reach): (Self, Reach) = codec::decode(LIMITED, bytes)?;
                Ok(Self { reach, ..log })
            }
            Err(codec::Error::Version { found: USUAL, .. }) => Ok(codec::decode(USUAL, bytes)?),
            Err(codec::Error::Version { found, .. }) if FORMER.contains(&found) => {
                let (former, barred, exceptions) = match found {
                    1 => (codec::decode(found, bytes)?, Barred::default(), Exceptions::default()),
                    2 => {
                        let (former, barred) = codec::decode(found, bytes)?;
                        (former, barred, Exceptions::default())
                    }
                    _ => codec::decode(found, bytes)?,
                };
                Ok(Self::of_former(former, barred, exceptions))
            }
            decoded => Ok(decoded?),
        }
    }

    fn of_former(former: Former, barred: Barred, exceptions: Exceptions) -> Self {
        let (applied, epoch, nodes, workloads, bundles, rest) = former;
        let (playbooks, settings, approvals, clients) = rest;
        Self {
            applied,
            epoch,
            nodes,
            workloads,
            bundles,
            playbooks,
            settings,
            approvals,
            clients,
            barred,
            exceptions,
            access: Access::default(),
            audit: Audit::default(),
            documents: Documents::default(),
            reach: Reach::default(),
            runs: Runs::default(),
            level: None,
        }
    }

    /// Returns the BLAKE3 hash of the state, which is equal on nodes that applied the same entries.
    /// It hashes the oldest format that can represent the state, so different releases agree until
    /// a newer feature is used.
    ///
    /// # Errors
    /// See [`Self::encode`].
    pub fn digest(&self) -> Result<[u8; 32], Error> {
        let is_new = self.level.is_some() || self.needs_format_4();
        let former = (
            (self.applied, self.epoch, &self.nodes, &self.workloads, &self.bundles),
            (&self.playbooks, &self.settings, &self.approvals, &self.clients, &self.barred),
        );
        let bytes = if is_new {
            self.written()?
        } else if self.exceptions != Exceptions::default() {
            codec::encode(3, &(former, &self.exceptions))?
        } else {
            codec::encode(2, &former)?
        };
        Ok(*blake3::hash(&bytes).as_bytes())
    }

    fn perform(&mut self, index: u64, command: &Command) -> Answer {
        match command {
            Command::AddRegion { region } => self.nodes.add_region(region),
            Command::RemoveRegion { region } => self.remove_region(region),
            Command::JoinNode { name, .. } if self.barred.nodes().contains(name) => {
                Err(Refusal::Barred(name.clone()))
            }
            Command::JoinNode { node, name, region, address, incarnation } => self.nodes.join(
                *node,
                Node {
                    name: name.clone(),
                    region: region.clone(),
                    address: address.clone(),
                    incarnation: *incarnation,
                    admitted: false,
                },
            ),
            Command::AdmitNode { node } => self.nodes.admit(*node),
            Command::LeaveNode { node } => self.leave(*node),
            Command::DefineWorkload { .. }
            | Command::PlaceWorkload { .. }
            | Command::RehomeWorkload { .. }
            | Command::AssignWorkload { .. }
            | Command::RemoveWorkload { .. } => self.on_workload(command),
            Command::PublishPlaybook { name, version, hash } => {
                self.playbooks.publish(name, *version, *hash)
            }
            Command::ActivatePlaybook { name, version } => self.playbooks.activate(name, *version),
            Command::WithdrawPlaybook { name } => self.playbooks.withdraw(name),
            Command::SetFlag { name, value } => self.settings.set_flag(name, value.as_ref()),
            Command::RaiseFloor { expected, floor } => self.settings.raise_floor(*expected, floor),
            Command::WrapKey { key, node, wrapped } => {
                self.settings.wrap_key(key, *node, wrapped, &self.nodes)
            }
            Command::DropKey { key } => self.settings.drop_key(key),
            Command::Bar { name, operator } => self.barred.bar(name, *operator),
            Command::Unbar { name, operator } => self.barred.lift(name, *operator),
            Command::AddException(exception) => self.exceptions.add(index, exception),
            Command::RemoveException(id) => self.exceptions.remove(index, *id),
            Command::PutPerson { .. }
            | Command::RemovePerson(_)
            | Command::SetPassword { .. }
            | Command::AddPass { .. }
            | Command::EndPass(_)
            | Command::UseLink { .. }
            | Command::PutPersonIn { .. }
            | Command::AddPassIn { .. } => {
                let answer = self.on_access(command);
                self.reach.follow(&self.access);
                answer
            }
            Command::Note(entry) => self.audit.add(entry),
            Command::PutDocument { name, expected, hash, by } => {
                self.documents.put(index, name, *expected, *hash, by)
            }
            Command::PutRun { id, expected, state, outcome, lasts } => {
                let run = Run { version: index, state: state.clone(), ended: None };
                self.runs.put(id, *expected, run, outcome.as_ref().map(|one| (one, *lasts)))
            }
            Command::RaiseLevel(level) => Ok(self.raise_level(*level)),
            Command::RequestApproval { .. }
            | Command::Decide { .. }
            | Command::ExpireApproval { .. } => self.on_approval(index, command),
            Command::RegisterBundle { .. }
            | Command::ShadowBundle { .. }
            | Command::ReadyBundle { .. }
            | Command::CanaryBundle { .. }
            | Command::ActivateBundle { .. }
            | Command::RollbackBundle { .. }
            | Command::RetireBundle { .. } => self.on_bundle(index, command),
        }
    }

    fn raise_level(&mut self, level: Level) -> Reply {
        if level <= self.level() {
            return Reply::Unchanged;
        }
        self.level = Some(level);
        Reply::Done
    }

    fn on_workload(&mut self, command: &Command) -> Answer {
        let (workloads, nodes) = (&mut self.workloads, &self.nodes);
        match command {
            Command::DefineWorkload { workload, shards, home, failover } => {
                let (shards, home, failover) = (shards.clone(), home.clone(), failover.clone());
                let new = Workload { shards, home, failover, owner: None, epoch: 0 };
                workloads.define(*workload, new, nodes)
            }
            Command::PlaceWorkload { workload, home, failover } => {
                workloads.place(*workload, home, failover, nodes)
            }
            Command::RehomeWorkload {
                workload,
                home,
                failover,
                expected_home,
                expected_failover,
                expected_epoch,
            } => {
                workloads.check(*workload, expected_home, expected_failover, *expected_epoch)?;
                workloads.place(*workload, home, failover, nodes)
            }
            Command::AssignWorkload { workload, owner, expected_epoch } => {
                workloads.assign(*workload, *owner, *expected_epoch, nodes, &mut self.epoch)
            }
            Command::RemoveWorkload { workload, expected_epoch } => {
                workloads.remove(*workload, *expected_epoch)
            }
            _ => Ok(Reply::Unchanged),
        }
    }

    fn on_access(&mut self, command: &Command) -> Answer {
        let (access, reach) = (&mut self.access, &mut self.reach);
        match command {
            Command::PutPerson { name, role, locked, now } => {
                access.put(name, *role, *locked, *now)
            }
            Command::RemovePerson(name) => access.remove(name),
            Command::SetPassword { name, hash, keep } => access.password(name, hash, *keep),
            Command::AddPass { id, pass } => access.add(*id, pass),
            Command::EndPass(id) => access.end(*id),
            Command::UseLink { link, session, now, until } => {
                let regions = reach.of_pass(link);
                let name = access.passes().get(link).map(|pass| pass.name.clone());
                let new = name.filter(|name| !access.people().contains_key(name));
                let answer = access.exchange(*link, *session, *now, *until)?;
                // An existing user keeps their region scope, like their role.
                new.map(|name| reach.person(&name, &regions));
                Ok(answer)
            }
            Command::PutPersonIn { name, role, regions, locked, now } => {
                Reach::check(regions, &self.nodes)?;
                let is_locked = access.people().get(name).is_some_and(|person| person.locked);
                let answer = access.put(name, *role, locked.unwrap_or(is_locked), *now)?;
                Ok(if reach.person(name, regions) { Reply::Done } else { answer })
            }
            Command::AddPassIn { id, pass, regions } => {
                Reach::check(regions, &self.nodes)?;
                let answer = access.add(*id, pass)?;
                reach.pass(*id, regions);
                Ok(answer)
            }
            _ => Ok(Reply::Unchanged),
        }
    }

    fn on_bundle(&mut self, index: u64, command: &Command) -> Answer {
        let (bundles, epoch) = (&mut self.bundles, &mut self.epoch);
        match command {
            Command::RegisterBundle { hash, evidence } => bundles.register(index, *hash, evidence),
            Command::ShadowBundle { version, evidence } => {
                bundles.shadow(index, *version, evidence)
            }
            Command::ReadyBundle { version, node, evidence } => {
                bundles.ready(*version, *node, evidence, &self.nodes)
            }
            Command::CanaryBundle { version, region, evidence } => {
                bundles.canary(index, *version, region, evidence, &self.nodes)
            }
            Command::ActivateBundle { version, expected_epoch, evidence } => {
                bundles.activate(index, *version, *expected_epoch, evidence, epoch)
            }
            Command::RollbackBundle { version, expected_epoch, evidence } => {
                bundles.rollback(index, *version, *expected_epoch, evidence, epoch)
            }
            Command::RetireBundle { version } => bundles.retire(*version),
            _ => Ok(Reply::Unchanged),
        }
    }

    fn on_approval(&mut self, index: u64, command: &Command) -> Answer {
        match command {
            Command::RequestApproval { id, subject, requester, quorum, expires, now } => {
                let new = Approval {
                    subject: subject.clone(),
                    requester: requester.clone(),
                    quorum: *quorum,
                    expires: *expires,
                    approvers: BTreeSet::new(),
                    state: ApprovalState::Open { missing: *quorum },
                    asked: index,
                };
                self.approvals.request(*id, new, *now)
            }
            Command::Decide { id, person, approve, now } => {
                self.approvals.decide(*id, person, *approve, *now)
            }
            Command::ExpireApproval { id, now } => self.approvals.expire(*id, *now),
            _ => Ok(Reply::Unchanged),
        }
    }

    fn remove_region(&mut self, region: &threat::Text) -> Answer {
        let workload = self.workloads.placed_in(region).map(|w| (Noun::Workload, u64::from(w)));
        let bundle = self.bundles.canary_in(region).map(|b| (Noun::Bundle, b));
        if let Some((noun, number)) = workload.or(bundle) {
            let number = number.to_string().into();
            return Err(Refusal::InUse(Noun::Region, region.clone(), noun, number));
        }
        self.nodes.remove_region(region)
    }

    fn leave(&mut self, node: u64) -> Answer {
        if let Some(workload) = self.workloads.owned_by(node) {
            let (node, workload) = (node.to_string().into(), workload.to_string().into());
            return Err(Refusal::InUse(Noun::Node, node, Noun::Workload, workload));
        }
        let reply = self.nodes.leave(node)?;
        self.bundles.node_left(node);
        self.settings.node_left(node);
        Ok(reply)
    }
}

#[cfg(test)]
mod access_tests;
#[cfg(test)]
mod identity_tests;
#[cfg(test)]
mod law_tests;
#[cfg(test)]
mod tests;
