//! Notification channels that fail on demand.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::http::value;
use crate::support::mock::MockService;
use crate::support::wait::until;
use std::fs;

/// Echoes the request line, which holds the secret path, and rejects one host permanently.
pub fn webhook(service: &MockService, head: &str, body: &str) -> (u16, String) {
    if service.is_broken() {
        return (400, format!("WorkflowTriggerIsNotEnabled\x1b\n{}", head.lines().next().unwrap()));
    }
    if body.contains("poison.example") {
        return (400, "cannot parse this one".into());
    }
    service.accept(body);
    (200, String::new())
}

impl Cluster {
    /// Runs `notify` with space-separated arguments and returns all of its output.
    pub fn notify(&self, arguments: &str) -> String {
        let arguments: Vec<&str> = ["notify"].into_iter().chain(arguments.split(' ')).collect();
        let output = run(self.dir(), &arguments);
        text(&output.stdout) + &text(&output.stderr)
    }

    pub fn add(&self, arguments: &str) {
        let output = self.notify(&format!("add {arguments} --internal"));
        assert!(output.contains("notify test"), "{output}");
    }

    /// Waits until `is_expected` accepts the file of alerts on every node.
    pub fn wait_for_stored_alerts(&self, is_expected: impl Fn(&str) -> bool) {
        for name in self.nodes.names() {
            let path = self.nodes.data(name).join("notify/alerts.v1.json");
            let read = || fs::read_to_string(&path).ok().filter(|alerts| is_expected(alerts));
            until(&format!("{name} has stored its alerts"), read);
        }
    }

    pub fn failing(&self, channel: &str) -> f64 {
        let series = format!("watchfire_notification_channel_failing{{channel=\"{channel}\"}}");
        self.sum(|metrics| value(metrics, &series))
    }
}
