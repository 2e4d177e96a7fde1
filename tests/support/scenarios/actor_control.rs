//! Inspects and controls actors through another node.

use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::items;
use crate::support::wait::until;
use pipeline::supervision_tree::is_restartable;
use serde_json::{Value, json};
use std::time::Duration;

/// An actor, as seen through the API of the next node.
pub struct RemoteActor<'a> {
    pub cluster: &'a Cluster,
    pub node: u16,
    pub path: &'a str,
}

impl RemoteActor<'_> {
    pub fn name(&self) -> &'static str {
        NODE_NAMES[usize::from(self.node)]
    }

    pub fn via(&self) -> u16 {
        (self.node + 1) % 3
    }

    pub fn wait_for(&self, description: &str, is_met: impl Fn(&Value) -> bool) -> Value {
        until(&format!("{} on {} {description}", self.path, self.name()), || {
            let all = actors(self.cluster, self.via(), self.name());
            all.into_iter().find(|it| it["path"] == self.path && is_met(it))
        })
    }

    pub fn send(&self, command: &str) {
        let body = json!({ "node": self.name(), "path": self.path, "act": command });
        // During an election, the API cannot audit a command and so does not execute it.
        let (status, error) = until("the command is audited", || {
            let response = self.cluster.request(self.via(), "POST /api/v1/actors/acts", &body);
            Some(response).filter(|(_, error)| !error.to_string().contains("quorum"))
        });
        assert_eq!(status, 204, "{body}: {error}");
    }

    pub fn assert_shown_in_console(&self) {
        let path = self.path.replace('[', "%5B").replace(']', "%5D");
        let url = format!("/actors?on={}/{path}", self.name());
        until(&format!("{url} shows a mailbox and a state"), || {
            let (_, page) = self.cluster.get_text(self.via(), &url)?;
            let panel = page.split_once(&format!("data-of=\"{}/{}\"", self.name(), self.path))?.1;
            (panel.contains("<dt>Queued</dt>") && panel.contains("<h3>State")).then_some(())
        });
    }

    pub fn suspend_and_resume(&self) {
        self.send("suspend");
        self.wait_for("is suspended", |it| it["status"] == "suspended");
        sleep(Duration::from_millis(100));
        self.send("resume");
        self.wait_for("is resumed", |it| it["status"] == "up");
    }

    pub fn kill(&self) {
        let nodes = &self.cluster.nodes;
        let before = self.wait_for("is up", |it| it["status"] == "up")["restarts"].as_u64();
        self.send("kill");
        if is_restartable(self.path) {
            self.wait_for("has restarted", |it| {
                it["status"] == "up" && it["restarts"].as_u64() > before
            });
        } else {
            assert_eq!(nodes.wait_for_exit(self.name()), Some(1), "{}", self.path);
            nodes.start(self.name());
        }
        self.cluster.wait_ready(self.node);
    }
}

/// Returns the actors of a node, as the API of `via` lists them.
pub fn actors(cluster: &Cluster, via: u16, node: &str) -> Vec<Value> {
    let listed = cluster.get(via, "/api/v1/actors");
    items(&listed)
        .filter(|it| it["node"] == node)
        .flat_map(|it| items(&it["actors"]))
        .cloned()
        .collect()
}
