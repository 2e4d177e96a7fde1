//! Waits for conditions.

use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::queries::items;
use serde_json::Value;
use std::path::Path;
use std::time::Duration;
use tokio::time::Instant;

/// Ends a test that hangs. It is generous, because no test may depend on the speed of the machine.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(180);

/// Polls for a condition that [`settle`] does not cover: one that a timer or another program brings
/// about, or one that holds while the cluster is busy.
#[track_caller]
pub fn until<T>(description: &str, mut poll: impl FnMut() -> Option<T>) -> T {
    let since = Instant::now();
    let mut pause = Duration::from_millis(10);
    loop {
        if let Some(found) = poll() {
            return found;
        }
        assert!(since.elapsed() < WAIT_TIMEOUT, "timed out waiting until: {description}");
        // Many polls start a process, and would otherwise slow down what they wait for.
        sleep(pause);
        pause = (pause * 2).min(Duration::from_millis(250));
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

/// Runs `watchfire cluster wait`. Afterwards, the reachable nodes agree and have nothing left to
/// do, so a test can assert at once, also that something has not happened.
#[track_caller]
pub fn settle(dir: &Path) {
    cluster_wait(dir, &[]);
}

/// Like [`settle`], but also waits for the nodes that are down, as after a restart.
#[track_caller]
pub fn settle_all(dir: &Path) {
    cluster_wait(dir, &["--all"]);
}

#[track_caller]
pub fn cluster_wait(dir: &Path, options: &[&str]) {
    let timeout = format!("{}s", WAIT_TIMEOUT.as_secs());
    let output = run(dir, &[&["cluster", "wait", "--timeout", &timeout], options].concat());
    assert!(output.status.success(), "{}", text(&output.stderr));
}
