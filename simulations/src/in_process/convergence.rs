//! Measures how long after healing the nodes take to merge each other's findings.

use super::InProcessWorld;
use super::host::Host;
use crate::journal::JournalEvent;
use coordination::findings::ReplicatedFinding;

impl InProcessWorld {
    pub(super) fn running_hosts(&self) -> impl Iterator<Item = &Host> {
        self.hosts.iter().filter(|host| host.is_up() && host.paused.is_none())
    }

    pub(super) fn start_convergence(&mut self) {
        self.unconverged = Some(self.running_hosts().flat_map(Host::findings).collect());
    }

    /// Records convergence once no record from the time of healing would change any node's copy.
    pub(super) fn poll_convergence(&mut self) {
        let Some(mut records) = self.unconverged.take() else { return };
        let has_merged = |host: &Host, record: &ReplicatedFinding| {
            let own = host.with_node(|node| node.member.replication().get(record.id)).flatten();
            own.is_some_and(|mut own| own.join(record).is_ok_and(|is_changed| !is_changed))
        };
        while let Some(record) = records.last()
            && self.running_hosts().all(|host| has_merged(host, record))
        {
            records.pop();
        }

        if records.is_empty() {
            self.record(None, JournalEvent::Converged);
        } else {
            self.unconverged = Some(records);
        }
    }
}
