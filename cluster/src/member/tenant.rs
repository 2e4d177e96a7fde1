//! The members of tenants. Each has its own findings, services and connections, and sees only its
//! tenant's part of the control log. Consensus and leases are those of the default tenant's member.

use super::gossip::{cluster_view, new_replication};
use super::{ControlLogReader, Inner, Member};
use crate::control::ControlRequest;
use crate::replication::{ReplicaStorage, WallClock};
use crate::rpc::Registry;
use crate::transport::{RequestHandler, Transport};
use coordination::control_log::access::TokenId;
use coordination::control_log::tenants::TenantSettings;
use coordination::control_log::{Command, ControlLog};
use domain::{Text, lock};
use std::sync::{Arc, LazyLock, Weak};
use tokio::sync::watch;

/// The parts that each tenant has its own of.
pub struct TenantDeps {
    pub findings: ReplicaStorage,
    pub wall: WallClock,
    pub data: Arc<dyn RequestHandler>,
    pub bulk: Arc<dyn RequestHandler>,
    pub services: Arc<Registry>,
}

impl ControlLogReader {
    /// Starts serving a tenant's requests. Returns `None` after shutdown.
    pub fn start_tenant(&self, name: &str, deps: TenantDeps) -> Option<Member> {
        let core = Arc::clone(&self.0.upgrade()?.core);
        let transport = Arc::new(core.cluster_transport.for_tenant(name));
        let inner = Arc::new(Inner {
            tenant: Some(name.into()),
            replication: new_replication(&core.me, deps.findings, deps.wall, &transport),
            transport,
            triage_lock: Default::default(),
            failed_audit_entries: Default::default(),
            over_limit: Default::default(),
            server: Default::default(),
            data: deps.data,
            bulk: deps.bulk,
            services: deps.services,
            core,
        });

        inner.replication.set_cluster_view(cluster_view(Arc::downgrade(&inner)));
        lock(&inner.tenants).insert(name.into(), Arc::downgrade(&inner));
        Some(Member { inner, server: None, open: watch::Sender::new(()) })
    }

    /// Returns the name of the tenant, unless it is the default one.
    pub fn tenant(&self) -> Option<Text> {
        self.0.upgrade()?.tenant.clone()
    }

    /// Reads the tenant's settings. The default tenant has none.
    pub fn tenant_settings<R>(&self, f: impl FnOnce(&TenantSettings) -> R) -> Option<R> {
        let inner = self.0.upgrade()?;
        let name = inner.tenant.as_ref()?;
        inner.consensus.with_log(|log| Some(f(&log.tenants().all().get(name)?.settings)))
    }

    /// Returns whether an SSO user is locked out of this tenant; see
    /// [`ControlLog::is_disabled_in`]. It is `false` in the default tenant, and fails closed after
    /// shutdown.
    pub fn is_disabled_for_tenant(&self, user: &str) -> bool {
        let Some(inner) = self.0.upgrade() else { return true };
        let is_disabled = |tenant| inner.consensus.with_log(|log| log.is_disabled_in(tenant, user));
        inner.tenant.as_deref().is_some_and(is_disabled)
    }

    /// Returns whether a key or link of this tenant is suspended; see
    /// [`ControlLog::is_suspended_in`]. It fails closed after shutdown.
    pub fn is_suspended(&self, id: &TokenId) -> bool {
        let Some(inner) = self.0.upgrade() else { return true };
        inner.consensus.with_log(|log| log.is_suspended_in(inner.tenant.as_deref(), id))
    }

    /// Returns whether channels and playbooks may use this node's files, programs and private
    /// networks.
    pub fn has_host_access(&self) -> bool {
        self.0.upgrade().is_some_and(|inner| inner.tenant.is_none())
            || self.tenant_settings(|settings| settings.has_host_access).unwrap_or(false)
    }
}

impl Member {
    /// Returns the transport, which reaches only this member's tenant.
    pub fn transport(&self) -> &Arc<Transport> {
        &self.inner.transport
    }

    /// Returns the name of the tenant, unless it is the default one.
    pub fn tenant(&self) -> Option<&str> {
        self.inner.tenant.as_deref()
    }
}

impl Inner {
    /// Selects the tenant's part of the whole log. That of a removed tenant is empty.
    pub(super) fn tenant_log<'a>(&self, whole: &'a ControlLog) -> &'a ControlLog {
        static EMPTY: LazyLock<ControlLog> = LazyLock::new(ControlLog::default);
        whole.of_tenant(self.tenant.as_deref()).unwrap_or(&EMPTY)
    }

    /// Reads the tenant's part of the applied state, and returns the applied index.
    pub(super) fn read<R>(&self, f: impl FnOnce(&ControlLog) -> R) -> (u64, R) {
        self.consensus.read(|whole| f(self.tenant_log(whole)))
    }

    /// Like [`Self::read`], without the applied index.
    pub(super) fn with_tenant_log<R>(&self, f: impl FnOnce(&ControlLog) -> R) -> R {
        self.consensus.with_log(|whole| f(self.tenant_log(whole)))
    }

    /// Confines a command to the tenant.
    pub(super) fn confine(&self, command: Command) -> Command {
        match &self.tenant {
            Some(tenant) => command.in_tenant(tenant),
            None => command,
        }
    }

    pub(super) fn tenant_member(&self, name: &str) -> Option<Arc<Self>> {
        lock(&self.tenants).get(name).and_then(Weak::upgrade)
    }
}

/// Returns whether a tenant may make this request. There is no wildcard arm, so that a new request
/// has to be classified.
pub(super) const fn is_open_to_tenants(request: &ControlRequest) -> bool {
    use ControlRequest as Request;
    match request {
        Request::Status { .. }
        | Request::Propose(_)
        | Request::Flags { .. }
        | Request::ListFindings(_)
        | Request::ListUnsettledFindings(_)
        | Request::Triage { .. }
        | Request::PlacementStatus
        | Request::LeaderPlacementStatus
        | Request::Barred
        | Request::Revocations
        | Request::Retention
        | Request::ListLabelledFindings(_)
        | Request::Exceptions
        | Request::Access
        | Request::Audit { .. }
        | Request::ListFindingsFromSource { .. }
        | Request::RegionScopes
        | Request::Capabilities
        | Request::TriageIfUnchanged { .. }
        | Request::Call { .. }
        | Request::Sites => true,
        Request::Retired1(never) | Request::Retired2(never) => match *never {},
        Request::ReserveNodeId { .. }
        | Request::Join { .. }
        | Request::Promote(_)
        | Request::Demote(_)
        | Request::Remove(_)
        | Request::Snapshot
        | Request::Heartbeat(_)
        | Request::RenewLeases(_)
        | Request::ReleaseLeases(_)
        | Request::PreviewMoves { .. }
        | Request::CompareTimingProfile(_)
        | Request::LoadReport(_) => false,
    }
}
