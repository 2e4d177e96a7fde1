//! Tenants: customers that share a cluster but no data.
//!
//! Each tenant has a complete [`ControlLog`] of its own, so code that reads one cannot reach
//! another tenant's state. The outer log is that of the default tenant. It alone describes the
//! cluster, and the others hold a copy of that part. The default tenant is the *provider*, and its
//! users can be *guests* with a role in other tenants.

use super::access::{AuthenticatedCaller, TokenId, TokenKind};
use super::limits::{MAX_LOGO_BYTES, MAX_NAME_BYTES, MAX_REMOVED_TENANTS, MAX_TENANTS};
use super::reply::{
    ApplyResult, CommandReply, ObjectKind, Rejection, check_capacity, truncate_name, unknown,
};
use super::settings::{OVERFLOW_FLAG_PREFIX, REGION_FLAG_PREFIX, VAULT_FLAG_PREFIX};
use super::sites::{IDENTITY_SITE, default_site};
use super::{Command, ControlLog};
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::collections::{BTreeMap, BTreeSet};
use utoipa::ToSchema;

/// The name of the tenant that owns the cluster, and all data from before there were others.
pub const DEFAULT_TENANT: &str = "default";

/// The suffix under which a user of the default tenant appears among another tenant's users.
pub const GUEST_SUFFIX: &str = "@provider";

/// The hex digits of an SSO user's 16-digit ID that remain when [`guest_name`] shortens the longest
/// SSO name.
const MIN_GUEST_ID_DIGITS: usize = 14;

/// Returns the name of a user of the default tenant in the other tenants. A long name is shortened
/// to make room for the suffix, so several users can have the same guest name.
pub fn guest_name(user: &str) -> Text {
    format!("{}{GUEST_SUFFIX}", guest_prefix(user)).into()
}

fn guest_prefix(user: &str) -> &str {
    &user[..user.floor_char_boundary(MAX_NAME_BYTES - GUEST_SUFFIX.len())]
}

/// Returns whether `other` is a different user with the same [`guest_name`].
pub fn has_guest_name_of(user: &str, other: &str) -> bool {
    user != other && guest_prefix(user) == guest_prefix(other)
}

/// Returns whether an account's name has an SSO user's `id`, of which a guest may lack the end.
/// Such a name has the form `name~id`, or `name~id@provider` for a guest.
fn has_sso_id(account: &str, id: &str) -> bool {
    let Some((_, own)) = account.rsplit_once('~') else { return false };
    match own.strip_suffix(GUEST_SUFFIX) {
        Some(own) => own == id || (own.len() >= MIN_GUEST_ID_DIGITS && id.starts_with(own)),
        None => own == id,
    }
}

/// A tenant's limits on each node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema, SmartDefault)]
pub struct Quotas {
    /// The average rate of received records. Faster senders have to wait.
    #[default(5_000)]
    pub records_per_second: u64,
    /// The size of the archive, above which its oldest segments are deleted.
    #[default(1_000_000_000)]
    pub archive_bytes: u64,
    /// The searches and backtests in any hour.
    #[default(600)]
    pub searches_per_hour: u64,
}

/// A tenant's appearance in the console and in reports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Brand {
    pub title: Option<Text>,
    /// Red, green and blue.
    pub colour: Option<[u8; 3]>,
    /// A PNG image.
    pub logo: Option<Vec<u8>>,
}

/// The settings that the provider chooses for a tenant.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TenantSettings {
    pub quotas: Quotas,
    pub brand: Brand,
    /// The site of all its logs. By default, that of the receiving node's region.
    pub site: Option<Text>,
    /// Whether its channels and playbooks may use the nodes' files, programs and private networks.
    pub has_host_access: bool,
}

/// A tenant other than the default one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tenant {
    pub settings: TenantSettings,
    pub log: ControlLog,
}

/// The tenants other than the default one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tenants {
    pub(super) all: BTreeMap<Text, Tenant>,
    /// These names are never reused, because certificates and lagging nodes still refer to them.
    pub(super) removed: BTreeSet<Text>,
}

impl Tenants {
    pub const fn all(&self) -> &BTreeMap<Text, Tenant> {
        &self.all
    }

    pub const fn removed(&self) -> &BTreeSet<Text> {
        &self.removed
    }

    /// Returns the tenant that has issued a key, session or sign-in link.
    pub fn issuer_of(&self, id: &TokenId) -> Option<&Text> {
        let (name, _) =
            self.all.iter().find(|(_, tenant)| tenant.log.access.tokens().contains_key(id))?;
        Some(name)
    }

    /// Returns a tenant whose logs are assigned to `site`, if there is one.
    pub(super) fn using_site(&self, site: &Text) -> Option<&Text> {
        let (name, _) =
            self.all.iter().find(|(_, tenant)| tenant.settings.site.as_ref() == Some(site))?;
        Some(name)
    }
}

fn invalid(reason: impl Into<Text>) -> Rejection {
    Rejection::InvalidTenant(reason.into())
}

/// Checks that a name can serve as a directory, a URL segment and part of a certificate.
pub fn check_tenant_name(name: &str) -> Result<(), Rejection> {
    let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let has_outer_hyphen = name.starts_with('-') || name.ends_with('-');
    if name == DEFAULT_TENANT {
        Err(invalid("the name `default` is reserved for the provider's own tenant"))
    } else if !(1..=40).contains(&name.len()) || !name.bytes().all(is_allowed) || has_outer_hyphen {
        Err(invalid("a tenant's name has 1 to 40 lowercase letters, digits and inner hyphens"))
    } else {
        Ok(())
    }
}

impl TenantSettings {
    fn check(&self) -> Result<(), Rejection> {
        let Brand { title, logo, .. } = &self.brand;
        let is_invalid =
            |title: &Text| title.len() > MAX_NAME_BYTES || title.contains(char::is_control);
        if title.as_ref().is_some_and(is_invalid) {
            Err(invalid(format!("a title is one line of at most {MAX_NAME_BYTES} bytes")))
        } else if logo.as_ref().is_some_and(|logo| logo.len() > MAX_LOGO_BYTES) {
            Err(invalid(format!("a logo has at most {MAX_LOGO_BYTES} bytes")))
        } else if self.quotas.records_per_second == 0 || self.quotas.archive_bytes == 0 {
            Err(invalid("the quotas for ingest and storage must be positive"))
        } else {
            Ok(())
        }
    }
}

/// Returns whether a flag applies to the whole cluster. Tenants get a copy of it.
pub(super) fn is_cluster_flag(name: &str) -> bool {
    name.starts_with(REGION_FLAG_PREFIX)
        || name.starts_with(OVERFLOW_FLAG_PREFIX)
        || name.starts_with(VAULT_FLAG_PREFIX)
}

/// A command for a tenant, in encoded form: a recursive type could exhaust a decoder's stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NestedCommand(Vec<u8>);

impl NestedCommand {
    const FORMAT: u8 = 1;

    /// Returns `None` if the bytes are not a command.
    pub fn decode(&self) -> Option<Command> {
        domain::codec::decode(Self::FORMAT, &self.0).ok()
    }

    /// Returns the command if a tenant may apply it, which rules out further nesting.
    pub fn decode_permitted(&self) -> Option<Command> {
        self.decode().filter(|command| !command.is_cluster_wide())
    }
}

impl Command {
    /// Returns a command that applies this one to a tenant's log.
    pub fn in_tenant(&self, tenant: &str) -> Self {
        // Only an oversized command fails to encode, and the empty result is then rejected.
        let encoded = domain::codec::encode(NestedCommand::FORMAT, self).unwrap_or_default();
        Self::InTenant { tenant: tenant.into(), command: NestedCommand(encoded) }
    }
}

impl ControlLog {
    pub const fn tenants(&self) -> &Tenants {
        &self.tenants
    }

    /// Returns the log of a tenant, which is this one for `None`.
    pub fn of_tenant(&self, tenant: Option<&str>) -> Option<&Self> {
        match tenant {
            Some(name) => self.tenants.all.get(name).map(|tenant| &tenant.log),
            None => Some(self),
        }
    }

    /// Authenticates a tenant's own session or key, or the session of a user of the default tenant
    /// who has a role in it. An API key never works outside of its tenant.
    pub fn authenticate_in(
        &self,
        tenant: Option<&str>,
        id: &TokenId,
        now: Timestamp,
    ) -> Option<AuthenticatedCaller> {
        let log = self.of_tenant(tenant)?;
        let caller = log.authenticate(id, now);
        if caller.is_some() || tenant.is_none() {
            return caller.filter(|_| !self.is_suspended_in(tenant, id));
        }

        // The token is not the tenant's own, so it may be the session of a guest.
        let provider_user =
            self.authenticate(id, now).filter(|caller| caller.kind == Some(TokenKind::Session))?;
        let is_required = self.second_factors.is_required() || log.second_factors.is_required();
        if is_required && self.has_only_password(&provider_user.name) {
            return None;
        }
        let name = guest_name(&provider_user.name);
        let guest = log.access.users().get(&name).filter(|user| !user.locked)?;
        if self.is_grant_ambiguous(&provider_user.name, guest.since) {
            return None;
        }

        let role = guest.role;
        let regions = log.reach.for_user(&name);
        Some(AuthenticatedCaller { name, role, kind: None, regions, site: None })
    }

    /// Returns whether the creator of a tenant's key or link is locked, there or at the provider.
    pub fn is_suspended_in(&self, tenant: Option<&str>, id: &TokenId) -> bool {
        let Some(log) = self.of_tenant(tenant) else { return false };
        let Some(token) = log.access.tokens().get(id).filter(|token| token.follows_creator())
        else {
            return false;
        };

        let is_locked_elsewhere =
            |tenant| self.is_locked_guest(&token.by) || self.is_disabled_in(tenant, &token.by);
        log.access.is_suspended(token) || tenant.is_some_and(is_locked_elsewhere)
    }

    /// Returns whether `name` is the [`guest_name`] of a locked user.
    fn is_locked_guest(&self, name: &str) -> bool {
        name.strip_suffix(GUEST_SUFFIX).is_some_and(|prefix| {
            let mut users = self.access.users().iter();
            users.any(|(user, account)| account.locked && guest_prefix(user) == prefix)
        })
    }

    /// Returns whether a guest account may have been meant for another user with the same guest
    /// name. That rules out only users who were added after both the account and `user`.
    fn is_grant_ambiguous(&self, user: &str, granted_at: Timestamp) -> bool {
        let users = self.access.users();
        let cutoff = users.get(user).map_or(granted_at, |account| account.since.max(granted_at));
        users
            .iter()
            .any(|(other, account)| account.since <= cutoff && has_guest_name_of(user, other))
    }

    /// Returns whether an SSO user who signs in to `tenant` directly has a locked account, either
    /// at the provider or in the tenant, where it may be a guest's. All SSO accounts of one person
    /// have the same ID after the `~` in their names.
    pub fn is_disabled_in(&self, tenant: &str, user: &str) -> bool {
        let Some((_, id)) = user.rsplit_once('~') else { return false };
        let logs = [Some(self), self.of_tenant(Some(tenant))].into_iter().flatten();
        let mut locked = logs.flat_map(|log| log.access.users()).filter(|(_, user)| user.locked);
        locked.any(|(name, _)| has_sso_id(name, id))
    }

    /// Creates a tenant with an empty log, or replaces the settings of an existing one.
    pub(super) fn put_tenant(&mut self, name: &Text, settings: &TenantSettings) -> ApplyResult {
        check_tenant_name(name)?;
        settings.check()?;
        if let Some(site) = &settings.site {
            let number = self.sites.log_site(site)?;
            if self.sites.all().get(&number).is_some_and(|site| site.parent.is_some()) {
                return Err(invalid("a tenant's site cannot be a division of another site"));
            }
        }
        if self.tenants.removed.contains(name) {
            return Err(invalid(format!("tenant {name} was removed; its name cannot be reused")));
        }

        if let Some(tenant) = self.tenants.all.get_mut(name) {
            let before = std::mem::replace(&mut tenant.settings, settings.clone());
            return Ok(CommandReply::done_if(before != *settings));
        }

        check_capacity(ObjectKind::Tenant, self.tenants.all.len(), MAX_TENANTS)?;
        // This is checked here, so that a removal never fails for lack of room for the name.
        check_capacity(ObjectKind::Tenant, self.tenants.removed.len(), MAX_REMOVED_TENANTS)?;
        let tenant = Tenant { settings: settings.clone(), log: Self::default() };
        self.tenants.all.insert(name.clone(), tenant);
        Ok(CommandReply::Done)
    }

    pub(super) fn remove_tenant(&mut self, name: &Text) -> ApplyResult {
        if self.of_tenant(Some(name)).is_some_and(|log| log.privacy().holds().len() > 0) {
            return Err(invalid(format!("tenant {name} has legal holds; release them first")));
        }
        self.tenants.all.remove(name).ok_or_else(|| unknown(ObjectKind::Tenant, name))?;
        self.tenants.removed.insert(name.clone());
        Ok(CommandReply::Done)
    }

    /// Applies the command at Raft log position `index` to a tenant's log, unless it could affect
    /// the cluster or another tenant.
    pub(super) fn execute_in(
        &mut self,
        tenant: &Text,
        index: u64,
        command: &NestedCommand,
    ) -> ApplyResult {
        let command = command.decode().ok_or_else(|| invalid("the command is malformed"))?;

        // A request goes to the tenant that issued its token. A tenant that registered the ID of
        // another's token could divert those requests.
        if let Command::AddToken { id, .. }
        | Command::AddScopedToken { id, .. }
        | Command::ReplaceToken { id, .. }
        | Command::RedeemSignInLink { session: id, .. } = &command
            && (self.access.tokens().contains_key(id)
                || self.tenants.issuer_of(id).is_some_and(|issuer| issuer != tenant))
        {
            return Err(invalid("the token's ID is already in use"));
        }

        let found = self.tenants.all.get_mut(tenant);
        let log = &mut found.ok_or_else(|| unknown(ObjectKind::Tenant, tenant))?.log;
        match &command {
            _ if command.is_cluster_wide() => {
                Err(invalid("this change affects the whole cluster; only the provider can make it"))
            }
            // Otherwise a tenant could act under the name of the provider's analyst.
            Command::AddToken { pass, .. }
            | Command::AddScopedToken { pass, .. }
            | Command::ReplaceToken { pass, .. }
                if pass.name.ends_with(GUEST_SUFFIX) =>
            {
                let name = truncate_name(&pass.name);
                Err(invalid(format!("{name} is a user of the provider, and signs in there")))
            }
            _ => log.execute(index, &command),
        }
    }

    /// Passes the effects of an applied command on to the tenants.
    pub(super) fn update_tenants(&mut self, command: &Command) {
        let Self { tenants, nodes, workloads, sites, settings, .. } = self;
        // `InTenant` counts as cluster-wide, but changes nothing that the tenants copy.
        let is_shared = command.is_cluster_wide() && !matches!(command, Command::InTenant { .. });

        for Tenant { settings: tenant_settings, log } in tenants.all.values_mut() {
            log.applied = self.applied;
            match command {
                Command::RemoveNode { node } if nodes.has_left(*node) => {
                    log.bundles.node_left(*node)
                }
                // A later user with the same name must not inherit the role.
                Command::RemoveUser(name) => {
                    _ = log.on_access(&Command::RemoveUser(guest_name(name)));
                }
                _ => {}
            }
            if !is_shared {
                continue;
            }

            // Copying equal values for every tenant would fragment the heap.
            if log.nodes != *nodes || log.workloads != *workloads {
                log.nodes = nodes.clone();
                log.workloads = workloads.clone();
            }
            log.level = self.level;
            log.settings.copy_flags(settings, is_cluster_flag);
            // The names of other sites may reveal the provider's other customers.
            log.sites.copy_from(sites, |name| match &tenant_settings.site {
                _ if name == IDENTITY_SITE => true,
                Some(site) => site == name,
                None => nodes.regions().iter().any(|region| default_site(region) == name),
            });
        }
    }
}

#[cfg(test)]
mod tests;
