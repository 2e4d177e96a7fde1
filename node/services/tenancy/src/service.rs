//! The RPC service that lists tenants, and its client.

use crate::meter::{DailyUsage, UsageMeter};
use cluster::member::ControlLogReader;
use cluster::transport::{Caller, Permission, Transport};
use cluster::{BoxFuture, rpc};
use coordination::control_log::ControlLog;
use coordination::control_log::tenants::{GUEST_SUFFIX, TenantSettings};
use coordination::roles::Role;
use domain::{Text, lock};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;
use utoipa::ToSchema;

const TIMEOUT: Duration = Duration::from_secs(2);

/// Tenants per response. With a logo and a year of usage, each takes up to 150 KiB.
const PAGE_SIZE: usize = 20;

/// The meters of the tenants that a node runs.
pub type Meters = Arc<Mutex<BTreeMap<Text, Weak<UsageMeter>>>>;

/// A tenant's usage, summed over the nodes.
#[derive(Clone, Debug, Default, Serialize, Deserialize, ToSchema)]
pub struct Usage {
    /// The size of the archive, including copies.
    pub archive_bytes: u64,
    /// The usage by UTC date, for up to 400 days.
    pub days: BTreeMap<String, DailyUsage>,
}

impl Usage {
    /// Returns the sum over the days whose date starts with `prefix`, such as `2026-12`.
    pub fn total(&self, prefix: &str) -> DailyUsage {
        let mut total = DailyUsage::default();
        for (date, usage) in &self.days {
            if date.starts_with(prefix) {
                total += *usage;
            }
        }
        total
    }
}

/// A tenant with its usage.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TenantStatus {
    pub settings: TenantSettings,
    /// The provider's users who have a role in it.
    pub guests: BTreeMap<String, Role>,
    pub usage: Usage,
}

/// Requests the tenants whose names follow this one.
#[derive(Serialize, Deserialize)]
pub struct TenantsAfter(Text);

/// Some tenants, by name.
#[derive(Serialize, Deserialize)]
pub struct TenantPage(BTreeMap<Text, TenantStatus>);

impl rpc::JsonMessage for TenantsAfter {}
impl rpc::JsonMessage for TenantPage {}

/// Lists all other tenants to the default tenant, and only itself to each of those.
pub struct TenantService {
    pub log: ControlLogReader,
    pub meters: Meters,
}

fn status(settings: &TenantSettings, log: &ControlLog) -> TenantStatus {
    let users = log.access().users().iter();
    let guests =
        users.filter_map(|(name, user)| Some((name.strip_suffix(GUEST_SUFFIX)?.into(), user.role)));
    TenantStatus { settings: settings.clone(), guests: guests.collect(), usage: Usage::default() }
}

impl TenantService {
    /// Returns the tenants that follow `after`, or `None` during shutdown.
    fn page(&self, after: &Text) -> Option<BTreeMap<Text, TenantStatus>> {
        // Only the default tenant, which is the provider's own, has no name.
        let Some(name) = self.log.tenant() else {
            return self.log.read(|log| {
                let rest = log.tenants().all().iter().filter(|(name, _)| *name > after);
                rest.take(PAGE_SIZE)
                    .map(|(name, tenant)| (name.clone(), status(&tenant.settings, &tenant.log)))
                    .collect()
            });
        };
        let settings = self.log.tenant_settings(Clone::clone)?;
        self.log.read(|log| [(name, status(&settings, log))].into())
    }
}

impl rpc::Service for TenantService {
    const NAME: &'static str = "tenants";
    type Request = TenantsAfter;
    type Response = TenantPage;

    fn permission(_: &Self::Request) -> Permission {
        Permission::Read
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        _: &Caller,
        TenantsAfter(after): TenantsAfter,
    ) -> BoxFuture<'_, Result<TenantPage, rpc::Error>> {
        Box::pin(async move {
            let mut page = self
                .page(&after)
                .ok_or("the node is shutting down".to_owned())
                .map_err(rpc::Error::Rejected)?;

            for (name, status) in &mut page {
                let meter = lock(&self.meters).get(name).and_then(Weak::upgrade);
                let Some(meter) = meter else { continue };
                let days = meter.days(host::clock::wall());
                status.usage = Usage { archive_bytes: meter.archive_bytes(), days };
            }
            Ok(TenantPage(page))
        })
    }
}

/// Returns the tenants with their usage of the node at `address`.
pub async fn fetch_tenants(
    transport: &Transport,
    address: &str,
) -> Result<BTreeMap<Text, TenantStatus>, rpc::Error> {
    let mut tenants: BTreeMap<Text, TenantStatus> = BTreeMap::new();
    loop {
        let after = TenantsAfter(tenants.keys().next_back().cloned().unwrap_or_default());
        let call = rpc::call::<TenantService>(transport, address, &after, TIMEOUT);
        let TenantPage(page) = call.await?;
        let is_last = page.len() < PAGE_SIZE;
        tenants.extend(page);
        if is_last {
            return Ok(tenants);
        }
    }
}
