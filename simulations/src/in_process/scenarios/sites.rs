//! Adds, moves and divides sites while logs are being sent and retried. The invariants of the
//! `ingest` and `searches` workloads check that each event still counts once.

use super::context::{Context, Scenario, pick};
use crate::in_process::environment::SetupError;
use admin::NewSite;
use coordination::control_log::sites::default_site;
use ipnet::IpNet;
use std::net::IpAddr;

/// An operator who rearranges the sites at random.
pub struct Sites {
    /// The names of the divisions, which are child sites that take over some of their parent's
    /// networks. Failed requests count too, since they can still take effect.
    divisions: Vec<String>,
}

/// Returns a network with one, two or four of the first servers of the `ingest` workload.
fn any_network() -> IpNet {
    let host = IpAddr::from([192, 168, 100, 100 + pick(8) as u8]);
    IpNet::new_assert(host, 30 + pick(3) as u8).trunc()
}

impl Scenario for Sites {
    const OUTCOME: Option<&'static str> = None;

    async fn set_up(_: &Context) -> Result<Self, SetupError> {
        Ok(Self { divisions: Vec::new() })
    }

    /// Makes one random change. Without a division to change or remove, it adds one.
    async fn operate(&mut self, cx: &Context, number: u32) -> Result<(), String> {
        let any_region = || &cx.plan.regions[cx.plan.nodes[cx.any_node()].region];
        let mut site = NewSite {
            name: format!("added-{number}"),
            home: Some(any_region().clone()),
            failover: None,
            parent: None,
            networks: Vec::new(),
        };

        let changed = match (pick(8), self.divisions.last().cloned()) {
            (0, _) => cx.cluster.add_site(site).await,
            (1 | 2, _) => {
                let node = &cx.plan.nodes[cx.any_node()].name;
                cx.cluster.move_site(default_site(any_region()), node).await.map(drop)
            }
            (3..=5, Some(division)) => {
                cx.cluster.update_site(&division, None, Some(&[any_network()])).await
            }
            (6, Some(division)) => {
                self.divisions.pop();
                cx.cluster.remove_site(&division).await
            }
            _ => {
                site.parent = Some(default_site(any_region()).into());
                site.networks.push(any_network());
                self.divisions.push(site.name.clone());
                cx.cluster.add_site(site).await
            }
        };
        changed.map_err(|error| error.to_string())
    }
}
