//! Waits for conditions.

use crate::support::cluster::Cluster;
use crate::support::queries::items;
use serde_json::Value;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Ends a test that hangs. It is generous, because no test may depend on the speed of the machine.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(180);

pub fn until<T>(description: &str, mut poll: impl FnMut() -> Option<T>) -> T {
    let since = Instant::now();
    loop {
        if let Some(found) = poll() {
            return found;
        }
        assert!(since.elapsed() < WAIT_TIMEOUT, "timed out waiting until: {description}");
        sleep(Duration::from_millis(50));
    }
}

pub fn wait_for_health(
    cluster: &Cluster,
    node: u16,
    what: &str,
    is_met: impl Fn(&Value) -> bool,
) -> Value {
    until(what, || Some(cluster.get(node, "/api/v1/health")).filter(&is_met))
}

pub fn wait_for_model(cluster: &Cluster, node: u16, name: &str, status: &str) {
    wait_for_health(cluster, node, &format!("{name} is {status}"), |health| {
        items(&health["models"]).any(|it| it["name"] == name && it["status"] == status)
    });
}

/// Waits until every site in the output of `site list` is active in its home region.
pub fn wait_for_sites(list: impl Fn() -> Value) -> Value {
    until("all sites are active at home", || {
        let all = list();
        let region = |site: &Value| &all["nodes"][site["owner"].as_str().unwrap_or("")]["region"];
        let is_ready = |site: &Value| site["served"] == true && *region(site) == site["home"];
        let sites = all["sites"].as_object()?;
        let has_site = |node: &Value| sites.contains_key(node["region"].as_str().unwrap());
        let is_complete = all["nodes"].as_object()?.values().all(has_site);
        (is_complete && sites.values().all(is_ready)).then(|| all.clone())
    })
}
