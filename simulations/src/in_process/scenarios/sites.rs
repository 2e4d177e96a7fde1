//! Adds and moves sites while logs are being sent and retried. The invariants of the `ingest` and
//! `searches` workloads check that each event still counts once.

use super::context::{Context, Scenario, pick};
use crate::in_process::environment::SetupError;
use admin::NewSite;
use coordination::control_log::sites::default_site;

/// An operator who rearranges the sites at random.
pub struct Sites;

impl Scenario for Sites {
    const OUTCOME: Option<&'static str> = None;

    async fn set_up(_: &Context) -> Result<Self, SetupError> {
        Ok(Self)
    }

    async fn operate(&mut self, cx: &Context, number: u32) -> Result<(), String> {
        let region = &cx.plan.regions[pick(cx.plan.regions.len())];
        let changed = if pick(4) == 0 {
            let site = NewSite {
                name: format!("added-{number}"),
                home: Some(region.clone()),
                failover: None,
                parent: None,
                networks: Vec::new(),
            };
            cx.cluster.add_site(site).await
        } else {
            let node = &cx.plan.nodes[cx.any_node()].name;
            cx.cluster.move_site(default_site(region), node).await.map(drop)
        };
        changed.map_err(|error| error.to_string())
    }
}
