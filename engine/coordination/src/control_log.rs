//! The control log: the deterministic state machine that Raft replicates. The same requests in the
//! same order produce the same state and replies on every node. It has no clock and no I/O;
//! commands that need the time carry it.
//!
//! Playbooks and bundles appear only as content hashes. Epochs are fencing tokens. One counter
//! serves all workload assignments and bundle activations, so no epoch is issued twice.

pub mod access;
pub mod audit;
mod barred;
mod bundles;
mod clients;
mod command;
pub(crate) mod description;
mod documents;
mod exceptions;
pub mod features;
pub mod limits;
mod nodes;
mod playbooks;
mod preferences;
mod privacy;
mod reply;
mod runs;
mod scopes;
pub mod second_factors;
mod settings;
pub mod sites;
mod snapshot;
pub mod tenants;
mod workloads;

pub use access::AccessControl;
pub use audit::AuditLog;
pub use barred::{BarredNames, Revocations};
pub use bundles::{BundleRecord, BundleStage, Bundles, StageChange};
pub use command::{Client, Command, CommandRequest, Hash};
pub use documents::{Document, Documents};
pub use exceptions::Exceptions;
pub use nodes::{Node, Nodes};
pub use playbooks::{PlaybookVersions, Playbooks};
pub use preferences::Preferences;
pub use privacy::{Privacy, PrivacyChange};
pub use reply::{CommandReply, ObjectKind, Rejection};
pub use runs::{RESPONSES_STOPPED_FLAG, RunRecord, Runs};
pub use scopes::RegionScopes;
pub(crate) use settings::{AUTO_FLAG_PREFIX, overflow_flag};
pub use settings::{
    BACKGROUND_QUIET_FLAG, BACKGROUND_SEVERITY_FLAG, CHANNEL_FLAG_PREFIX, COLLECTOR_PREFIX,
    ClusterSettings, GcFloor, HIGH_PRIORITY_FLAG, INTERNAL_NETWORKS_FLAG, LEARNING_FLAG_PREFIX,
    PACKS_DOCUMENT, PARSERS_DOCUMENT, REGION_FLAG_PREFIX, RETENTION_FLAG, SOURCE_URLS_DOCUMENT,
    SUBSCRIPTION_PREFIX, is_key_flag, signature_flag,
};
pub use sites::Sites;
pub use snapshot::Error;
pub use tenants::Tenants;
pub use workloads::{Workload, Workloads};

use crate::roles::Role;
use access::{AuthenticatedCaller, TokenId, TokenKind};
use clients::ReplyCache;
use domain::codec::Retired;
use domain::{Text, Timestamp};
use erasure::Erasures;
use features::{Feature, FeatureLevel};
use reply::{ApplyResult, in_use};
use second_factors::SecondFactors;
use serde::{Deserialize, Serialize};
use sites::NewSite;

/// The replicated state as of one log index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ControlLog {
    /// The index of the last applied log entry.
    applied: u64,
    /// The most recently issued epoch.
    epoch: u64,
    nodes: Nodes,
    workloads: Workloads,
    bundles: Bundles,
    playbooks: Playbooks,
    settings: ClusterSettings,
    /// Always empty. Every snapshot format has a list in this place.
    retired: Vec<Retired>,
    clients: ReplyCache,
    barred: BarredNames,
    exceptions: Exceptions,
    access: AccessControl,
    audit: AuditLog,
    documents: Documents,
    // Later snapshot formats append the fields from here on; see `snapshot.rs`.
    /// The regions to which users and tokens are restricted.
    #[serde(skip)]
    reach: RegionScopes,
    #[serde(skip)]
    runs: Runs,
    /// None until the first leader has asked all members for theirs.
    #[serde(skip)]
    level: Option<FeatureLevel>,
    #[serde(skip)]
    sites: Sites,
    #[serde(skip)]
    privacy: Privacy,
    #[serde(skip)]
    revocations: Revocations,
    #[serde(skip)]
    preferences: Preferences,
    #[serde(skip)]
    second_factors: SecondFactors,
    #[serde(skip)]
    tenants: Tenants,
}

impl ControlLog {
    /// Applies a request at log position `index`, which several requests may share. Idempotent: a
    /// repeated request only advances `applied` and gets its original reply.
    pub fn apply(&mut self, index: u64, request: &CommandRequest) -> CommandReply {
        self.applied = self.applied.max(index);
        let CommandRequest { client, sequence, .. } = *request;
        if let Some(reply) = self.clients.lookup(index, client, sequence) {
            return reply;
        }

        let reply = self.execute(index, &request.command).unwrap_or_else(CommandReply::Rejected);
        self.update_tenants(&request.command);
        self.clients.insert(index, client, sequence, reply.clone());
        reply
    }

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

    pub const fn sites(&self) -> &Sites {
        &self.sites
    }

    /// Returns the workloads that belong to no site. They divide effects, such as responses and
    /// notifications, among the nodes.
    pub fn shared_workloads(&self) -> impl Iterator<Item = (&u32, &Workload)> + Clone {
        self.workloads.all().iter().filter(|(number, _)| !self.sites.all().contains_key(number))
    }

    pub const fn bundles(&self) -> &Bundles {
        &self.bundles
    }

    pub const fn playbooks(&self) -> &Playbooks {
        &self.playbooks
    }

    pub const fn settings(&self) -> &ClusterSettings {
        &self.settings
    }

    pub const fn barred(&self) -> &BarredNames {
        &self.barred
    }

    pub const fn revocations(&self) -> &Revocations {
        &self.revocations
    }

    pub const fn exceptions(&self) -> &Exceptions {
        &self.exceptions
    }

    pub const fn access(&self) -> &AccessControl {
        &self.access
    }

    pub const fn region_scopes(&self) -> &RegionScopes {
        &self.reach
    }

    /// Returns the administrators who are neither locked nor limited to regions.
    pub fn unrestricted_admins(&self) -> impl Iterator<Item = &str> {
        let users = self.access.users().iter();
        users
            .filter(|(_, user)| user.role == Role::Admin && !user.locked)
            .map(|(name, _)| name.as_str())
            .filter(|name| self.reach.for_user(name).is_empty())
    }

    /// Authenticates a session or API key, unless it has expired or its user or creator is locked.
    pub fn authenticate(&self, id: &TokenId, now: Timestamp) -> Option<AuthenticatedCaller> {
        let caller = self.access.authenticate(id, now)?;
        let regions = match caller.kind {
            Some(TokenKind::Session) => self.reach.for_user(&caller.name),
            _ => self.reach.for_token(id),
        };
        let site = self.sites.for_key(id).map(|site| site.name.clone());
        Some(AuthenticatedCaller { regions, site, ..caller })
    }

    pub const fn audit(&self) -> &AuditLog {
        &self.audit
    }

    pub const fn documents(&self) -> &Documents {
        &self.documents
    }

    pub const fn privacy(&self) -> &Privacy {
        &self.privacy
    }

    pub const fn preferences(&self) -> &Preferences {
        &self.preferences
    }

    pub const fn second_factors(&self) -> &SecondFactors {
        &self.second_factors
    }

    /// Returns whether a password alone signs this user in.
    pub fn has_only_password(&self, name: &str) -> bool {
        let has_password = self.access.users().get(name).is_some_and(|own| own.password.is_some());
        has_password && self.second_factors.of(name).is_none()
    }

    /// Returns whether a caller must add a second factor before doing anything else.
    pub fn needs_second_factor(&self, caller: &AuthenticatedCaller) -> bool {
        self.second_factors.is_required()
            && caller.kind == Some(TokenKind::Session)
            && self.has_only_password(&caller.name)
    }

    pub const fn runs(&self) -> &Runs {
        &self.runs
    }

    /// Returns the feature level that every member is known to support.
    pub fn level(&self) -> FeatureLevel {
        self.level.unwrap_or(FeatureLevel::UNRECORDED)
    }

    /// Returns whether every member is known to support `feature`.
    pub fn supports(&self, feature: Feature) -> bool {
        self.level() >= feature.level()
    }

    /// Returns the number of proposers whose replies are cached for retries.
    pub fn client_count(&self) -> usize {
        self.clients.len()
    }

    /// Executes a command. Each `on_*` method gets only the commands that are listed for it here,
    /// so its wildcard arm is never reached.
    fn execute(&mut self, index: u64, command: &Command) -> ApplyResult {
        match command {
            Command::AddRegion { .. }
            | Command::JoinNode { .. }
            | Command::AdmitNode { .. }
            | Command::RemoveNode { .. }
            | Command::BarName { .. }
            | Command::UnbarName { .. }
            | Command::SetBarred { .. } => self.on_membership(command),
            Command::DefineWorkload { .. }
            | Command::PlaceWorkload { .. }
            | Command::RehomeWorkload { .. }
            | Command::AssignWorkload { .. }
            | Command::RemoveWorkload { .. }
            | Command::AddSite { .. }
            | Command::UpdateSite { .. }
            | Command::RemoveSite { .. } => self.on_workload(command),
            Command::BindApiKey { key, site } => self.sites.bind_key(*key, site, &self.access),
            Command::PublishPlaybook { name, version, hash } => {
                self.playbooks.publish(name, *version, *hash)
            }
            Command::ActivatePlaybook { name, version } => self.playbooks.activate(name, *version),
            Command::WithdrawPlaybook { name } => self.playbooks.withdraw(name),
            Command::SetFlag { name, value } => self.settings.set_flag(name, value.as_ref()),
            Command::RaiseGcFloor { expected, floor } => {
                self.settings.raise_floor(*expected, floor)
            }
            Command::AddException(exception) => self.exceptions.add(index, exception),
            Command::RemoveException(id) => self.exceptions.remove(index, *id),
            Command::PutUser { .. }
            | Command::RemoveUser(_)
            | Command::SetPassword { .. }
            | Command::AddToken { .. }
            | Command::RevokeToken(_)
            | Command::ReplaceToken { .. }
            | Command::RedeemSignInLink { .. }
            | Command::PutScopedUser { .. }
            | Command::SetDefaultFilter { .. }
            | Command::ChangeSecondFactor(_)
            | Command::AddScopedToken { .. } => self.on_access(command),
            Command::AppendAuditEntry(entry) => self.audit.append(entry),
            Command::PutDocument { name, expected, hash, by } => {
                self.documents.put(index, name, *expected, *hash, by)
            }
            Command::PutRun { id, expected, state, outcome, lasts } => {
                let ended = outcome.is_some().then_some(*lasts);
                let run = RunRecord { version: index, state: state.clone(), ended };
                self.runs.put(id, *expected, run, outcome.as_ref(), self.eviction_time(*lasts))
            }
            Command::PutTenant { name, settings } => self.put_tenant(name, settings),
            Command::RemoveTenant { name } => self.remove_tenant(name),
            Command::InTenant { tenant, command } => self.execute_in(tenant, index, command),
            Command::ChangePrivacy(change) => self.change_privacy(change),
            Command::RaiseFeatureLevel(level) => Ok(self.raise_level(*level)),
            Command::RegisterBundle { .. }
            | Command::ShadowBundle { .. }
            | Command::MarkBundleReady { .. }
            | Command::CanaryBundle { .. }
            | Command::ActivateBundle { .. }
            | Command::RollbackBundle { .. }
            | Command::RetireBundle { .. } => self.on_bundle(index, command),
            Command::Retired1(never)
            | Command::Retired2(never)
            | Command::Retired3(never)
            | Command::Retired4(never)
            | Command::Retired5(never)
            | Command::Retired6(never) => match *never {},
        }
    }

    /// Returns the time by which a stored playbook run must have expired to be evicted for a new
    /// one. `lasts` is the time at which the new run's effects expire. It has none yet, so that is
    /// its proposer's current time, which stands in for the clock that the log lacks. Older nodes
    /// evict any ended run, and while one is a member, all nodes must do the same.
    fn eviction_time(&self, lasts: Timestamp) -> Timestamp {
        if self.supports(Feature::LastingRuns) { lasts } else { Timestamp::from_micros(i64::MAX) }
    }

    fn change_privacy(&mut self, change: &PrivacyChange) -> ApplyResult {
        let reply = self.privacy.apply(change)?;
        // Earlier erasures do not apply again, because a filter that was saved since is new data.
        if let (PrivacyChange::Erase(erasure), CommandReply::Done) = (change, &reply) {
            self.preferences.erase(&Erasures::new([erasure], self.privacy.holds()));
        }
        Ok(reply)
    }

    fn raise_level(&mut self, level: FeatureLevel) -> CommandReply {
        if level <= self.level() {
            return CommandReply::Unchanged;
        }

        let is_migrated = self.supports(Feature::RemovalRevokesKeys);
        self.level = Some(level);
        if !is_migrated && self.supports(Feature::RemovalRevokesKeys) {
            self.migrate_creators();
        }
        CommandReply::Done
    }

    fn migrate_creators(&mut self) {
        self.access.migrate_creators(&self.audit);
        self.prune_access();
        for tenant in self.tenants.all.values_mut() {
            tenant.log.migrate_creators();
        }
    }

    fn on_membership(&mut self, command: &Command) -> ApplyResult {
        match command {
            Command::AddRegion { region } => self.nodes.add_region(region),
            Command::JoinNode { name, .. } if self.barred.nodes().contains(name) => {
                Err(Rejection::Barred(name.clone()))
            }
            Command::JoinNode { node, name, region, address, incarnation } => {
                let member = Node {
                    name: name.clone(),
                    region: region.clone(),
                    address: address.clone(),
                    incarnation: *incarnation,
                    admitted: false,
                };
                self.nodes.join(*node, member)
            }
            Command::AdmitNode { node } => self.nodes.admit(*node),
            Command::RemoveNode { node } => self.leave(*node),
            Command::BarName { name, operator } => self.barred.bar(name, *operator),
            Command::UnbarName { name, operator } => self.barred.unbar(name, *operator),
            Command::SetBarred { name, operator, is_barred, now } => {
                self.revocations.apply(&mut self.barred, name, *operator, *is_barred, *now)
            }
            _ => Ok(CommandReply::Unchanged),
        }
    }

    /// Changes workloads or sites, then withdraws any failover region that a site now forbids.
    fn on_workload(&mut self, command: &Command) -> ApplyResult {
        let reply = self.change_workloads(command);
        self.sites.enforce_residency(&mut self.workloads);
        reply
    }

    fn change_workloads(&mut self, command: &Command) -> ApplyResult {
        let Self { workloads, nodes, .. } = self;
        match command {
            Command::DefineWorkload { workload, shards, home, failover } => {
                let new = Workload::unowned(shards.clone(), home, failover);
                workloads.define(*workload, new, nodes)
            }
            Command::PlaceWorkload { workload, home, failover } => {
                self.sites.check_move(*workload, home, workloads)?;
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
                self.sites.check_move(*workload, home, workloads)?;
                workloads.place(*workload, home, failover, nodes)
            }
            Command::AssignWorkload { workload, owner, expected_epoch } => {
                workloads.assign(*workload, *owner, *expected_epoch, nodes, &mut self.epoch)
            }
            Command::RemoveWorkload { workload, expected_epoch } => {
                let Some(site) = self.sites.all().get(workload) else {
                    return workloads.remove(*workload, *expected_epoch);
                };
                Err(in_use(ObjectKind::Workload, workload, ObjectKind::Site, &site.name))
            }
            Command::AddSite { name, home, parent, settings } => {
                let site = NewSite { name, home, parent: parent.as_ref(), settings };
                self.sites.add(site, workloads, nodes)
            }
            Command::UpdateSite { name, settings } => {
                self.sites.update(name, settings, workloads, nodes)
            }
            Command::RemoveSite { name } => match self.tenants.using_site(name) {
                Some(tenant) => Err(in_use(ObjectKind::Site, name, ObjectKind::Tenant, tenant)),
                None => self.remove_site(name),
            },
            _ => Ok(CommandReply::Unchanged),
        }
    }

    /// Removes a site with its flag, which would otherwise pass to a site that reuses the workload.
    fn remove_site(&mut self, name: &Text) -> ApplyResult {
        let workload = self.sites.find(name).map(|(workload, _)| workload);
        let reply = self.sites.remove(name, &mut self.workloads, &self.nodes, &self.access)?;
        if let Some(workload) = workload {
            self.settings.set_flag(&overflow_flag(workload).into(), None)?;
        }
        Ok(reply)
    }

    /// Changes users or tokens, then drops what belonged to the removed ones.
    fn on_access(&mut self, command: &Command) -> ApplyResult {
        let user = match command {
            Command::PutUser { name, .. } | Command::PutScopedUser { name, .. } => Some(name),
            _ => None,
        };
        let was_locked = user.is_some_and(|name| self.access.is_locked(name));

        let reply = self.change_access(command);

        // An unlock counts too, because a user whom an earlier release locked still has sessions.
        if let Some(name) = user
            && self.access.is_locked(name) != was_locked
            && self.supports(Feature::LocksEndSessions)
        {
            self.access.revoke_other_sessions(name, None);
        }
        if let (Command::RemoveUser(name), Ok(_)) = (command, &reply)
            && self.supports(Feature::RemovalRevokesKeys)
        {
            self.access.revoke_created_by(name);
        }

        self.prune_access();
        reply
    }

    fn prune_access(&mut self) {
        self.reach.prune(&self.access);
        self.sites.prune(&self.access);
        self.preferences.prune(&self.access);
        self.second_factors.prune(&self.access);
    }

    fn change_access(&mut self, command: &Command) -> ApplyResult {
        let max_users = if self.supports(Feature::ManyUsers) {
            limits::MAX_USERS
        } else {
            limits::LEGACY_MAX_USERS
        };
        let Self { access, reach: scopes, .. } = self;

        match command {
            Command::PutUser { name, role, locked, now } => {
                access.put_user(name, *role, *locked, *now, max_users)
            }
            Command::RemoveUser(name) => access.remove_user(name),
            Command::SetPassword { name, hash, keep } => access.set_password(name, hash, *keep),
            Command::SetDefaultFilter { user, filter } => {
                self.preferences.set_default_filter(user, filter.as_ref(), access)
            }
            Command::ChangeSecondFactor(change) => self.second_factors.apply(change, access),
            Command::AddToken { id, pass } => access.add_token(*id, pass),
            Command::RevokeToken(id) => access.revoke(*id),
            Command::ReplaceToken { old, id, pass } => access.replace_token(*old, *id, pass),
            Command::RedeemSignInLink { link, session, now, until } => {
                // Read the link first, because redeeming it removes it.
                let regions = scopes.for_token(link);
                let name = access.tokens().get(link).map(|pass| pass.name.clone());
                let new_user = name.filter(|name| !access.users().contains_key(name));
                let reply = access.redeem_link(*link, *session, *now, *until, max_users)?;
                // An existing user keeps their region scope, like their role.
                if let Some(name) = new_user {
                    scopes.set_user(&name, &regions);
                }
                Ok(reply)
            }
            Command::PutScopedUser { name, role, regions, locked, now } => {
                RegionScopes::check(regions, &self.nodes)?;
                let is_locked = access.is_locked(name);
                let reply =
                    access.put_user(name, *role, locked.unwrap_or(is_locked), *now, max_users)?;
                Ok(if scopes.set_user(name, regions) { CommandReply::Done } else { reply })
            }
            Command::AddScopedToken { id, pass, regions } => {
                RegionScopes::check(regions, &self.nodes)?;
                let reply = access.add_token(*id, pass)?;
                scopes.set_token(*id, regions);
                Ok(reply)
            }
            _ => Ok(CommandReply::Unchanged),
        }
    }

    fn on_bundle(&mut self, index: u64, command: &Command) -> ApplyResult {
        let Self { bundles, epoch, .. } = self;
        match command {
            Command::RegisterBundle { hash, evidence } => bundles.register(index, *hash, evidence),
            Command::ShadowBundle { version, evidence } => {
                bundles.shadow(index, *version, evidence)
            }
            Command::MarkBundleReady { version, node, evidence } => {
                bundles.mark_ready(*version, *node, evidence, &self.nodes)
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
            Command::RetireBundle { version } => {
                let flag = bundles.all().get(version).map(|bundle| signature_flag(&bundle.hash));
                let reply = bundles.retire(*version)?;
                if let Some(flag) = flag {
                    _ = self.settings.set_flag(&flag, None);
                }
                Ok(reply)
            }
            _ => Ok(CommandReply::Unchanged),
        }
    }

    /// Removes a node that owns no workloads, with its bundle test results.
    fn leave(&mut self, node: u64) -> ApplyResult {
        if let Some(workload) = self.workloads.owned_by(node) {
            return Err(in_use(ObjectKind::Node, node, ObjectKind::Workload, workload));
        }

        let reply = self.nodes.leave(node)?;
        self.bundles.node_left(node);
        Ok(reply)
    }
}

#[cfg(test)]
mod access_tests;
#[cfg(test)]
mod identity_tests;
#[cfg(test)]
mod property_tests;
#[cfg(test)]
mod tests;
