//! The `datagrams` workload, and M2: a node counts every datagram, even those that it sheds.

use super::{InProcessWorld, ScheduledEvent};
use crate::experiment::WorkloadKind;
use crate::plan::{Micros, SECOND};
use domain::lock;

const FIRST_PORT: u16 = 9_000;

/// The time after healing within which a node has analyzed all that it had queued.
const DRAIN_BOUND: Micros = 10 * SECOND;

const MESSAGE: &str = "<38>gate sshd[1]: Accepted publickey for ann from 10.0.0.1 port 1 ssh2";

/// Returns the `[[syslog]]` section of a node's configuration.
pub(super) fn listener(node: usize) -> String {
    format!("listen = '127.0.0.1:{}'\nprotocol = 'udp'\nsenders = ['127.0.0.1']", port(node))
}

const fn port(node: usize) -> u16 {
    FIRST_PORT + node as u16
}

impl InProcessWorld {
    pub(super) fn schedule_datagrams(&mut self) {
        let mut workloads = self.env.plan.workloads.iter();
        if let Some(planned) = workloads.find(|planned| planned.kind == WorkloadKind::Datagrams) {
            let interval = planned.every / Micros::from(planned.clients);
            self.push(interval, ScheduledEvent::Datagrams(interval));
        }
    }

    pub(super) fn send_datagrams(&mut self, interval: Micros) {
        for host in &mut self.hosts {
            let is_delivered = lock(&self.env.net).send_datagram(port(host.index), MESSAGE.into());
            host.datagrams += u64::from(is_delivered);
        }
        if self.now + interval < self.env.plan.duration {
            self.push(self.now + interval, ScheduledEvent::Datagrams(interval));
        }
    }

    pub(super) fn check_datagram_counts(&self) {
        if self.env.plan.heal < DRAIN_BOUND || !lock(&self.env.observer).are_all_nodes_up {
            return;
        }

        for host in self.hosts.iter().filter(|host| host.datagrams > 0) {
            let Some(report) = host.with_node(|node| node.gateway.stats().activity()) else {
                continue;
            };
            let listener = report.sources.iter().find(|source| source.name.starts_with("syslog:"));
            let counted = listener.map_or(0, |source| source.counts.received);

            let result = if counted == host.datagrams {
                Ok(())
            } else {
                Err(format!("{} datagrams arrived, but {counted} were counted", host.datagrams))
            };
            lock(&self.env.observer).record_check(host.index, "M2", result);
        }
    }
}
