//! Q1 and Q2: a tenant that sends far more than its quota neither reads nor starves the default
//! tenant.

use super::context::{Context, PAGE, Scenario};
use super::log::{Log, Logon};
use crate::in_process::environment::SetupError;
use crate::journal::JournalEvent;
use crate::plan::SECOND;
use coordination::control_log::Command;
use coordination::control_log::tenants::TenantSettings;
use search::{SearchRequest, SearchResponse};
use std::time::Duration;
use tokio::time::timeout;

const TENANT: &str = "noisy";

/// The tenant's quota on each node.
const RECORDS_PER_SECOND: u64 = 1;

const RECORDS_PER_REQUEST: u64 = 50;

/// The records beyond the rate that a node may accept after each start: a burst of ten seconds, and
/// one request that overdraws the quota.
const ALLOWANCE: u64 = 10 * RECORDS_PER_SECOND + RECORDS_PER_REQUEST;

const START_TIMEOUT: Duration = Duration::from_secs(30);
const SHIP_TIMEOUT: Duration = Duration::from_secs(1);

pub struct Tenants {
    /// The context whose client belongs to the noisy tenant.
    as_tenant: Context,
    noisy: Log,
    quiet: Log,
}

impl Scenario for Tenants {
    const OUTCOME: Option<&'static str> = Some("Q2");

    async fn set_up(cx: &Context) -> Result<Self, SetupError> {
        let mut settings = TenantSettings::default();
        settings.quotas.records_per_second = RECORDS_PER_SECOND;
        let add = Command::PutTenant { name: TENANT.into(), settings: settings.into() };
        cx.cluster.propose(add).await?;
        cx.cluster.wait_for_tenant(TENANT, START_TIMEOUT).await;

        let as_tenant = Context { cluster: cx.cluster.for_tenant(TENANT), ..cx.clone() };
        // Both logs have the same name, to reveal it if tenants shared their read positions.
        Ok(Self { as_tenant, noisy: Log::new(cx, "auth.log"), quiet: Log::new(cx, "auth.log") })
    }

    async fn operate(&mut self, cx: &Context, _: u32) -> Result<(), String> {
        if self.noisy.acknowledged().lines().count() == self.noisy.lines() {
            for _ in 0..RECORDS_PER_REQUEST {
                self.noisy.succeed(&Logon::new(TENANT, 3, 0));
            }
        }
        self.quiet.succeed(&Logon::new("quiet", 3, 1));
        let both = async { tokio::join!(self.noisy.ship(&self.as_tenant), self.quiet.ship(cx)) };
        let _pending = timeout(SHIP_TIMEOUT, both).await;

        self.check_isolation(cx).await?;
        cx.check("Q2", self.check_quota(cx));
        Ok(())
    }

    async fn outcome(&mut self, cx: &Context) -> Result<(), String> {
        // The noisy tenant keeps pushing, and the other must get through regardless.
        let push = async {
            let _accepted = self.noisy.ship(&self.as_tenant).await;
            std::future::pending().await
        };
        tokio::select! {
            shipped = self.quiet.ship(cx) => shipped,
            never = push => never,
        }
    }
}

impl Tenants {
    async fn check_isolation(&self, cx: &Context) -> Result<(), String> {
        let is_empty = |reader: &str, found: SearchResponse| match found.events.first() {
            Some(event) => Err(format!("tenant {reader} has read `{}`", event.raw)),
            None => Ok(()),
        };
        let own_records = format!("user:{TENANT}*");
        cx.check("Q1", is_empty("default", cx.search(&own_records).await?));

        let query = format!("NOT {own_records}");
        let request = SearchRequest { query, limit: Some(PAGE), ..SearchRequest::default() };
        let found = self.as_tenant.cluster.search(&request).await;
        cx.check("Q1", is_empty(TENANT, found.map_err(|error| error.to_string())?));
        Ok(())
    }

    /// Checks that the noisy tenant's accepted records are within the sum of all nodes' quotas so
    /// far.
    fn check_quota(&self, cx: &Context) -> Result<(), String> {
        let node_seconds = cx.plan.nodes.len() as u64 * cx.now().div_ceil(SECOND);
        let processes = cx.count_events(&JournalEvent::Up) as u64;
        let allowed = node_seconds * RECORDS_PER_SECOND + processes * ALLOWANCE;

        let accepted = self.noisy.acknowledged().lines().count() as u64;
        if accepted > allowed {
            return Err(format!(
                "a tenant sent {accepted} records, but its quota allows {allowed}"
            ));
        }
        Ok(())
    }
}
