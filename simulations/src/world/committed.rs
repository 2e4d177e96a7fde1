//! Records committed control log changes in the journal.

use super::VirtualWorld;
use super::node::RunningNode;
use coordination::control_log::{CommandReply, CommandRequest};

impl VirtualWorld<'_> {
    /// Records a request that is applied for the first time.
    pub(super) fn record_committed(
        &mut self,
        run: &RunningNode,
        index: u64,
        request: &CommandRequest,
        reply: &CommandReply,
    ) {
        let mut committed = std::mem::take(&mut self.committed);
        let mut events = Vec::new();
        let index_of = |id| self.index_of(id);
        let entry = (index, request, reply);
        committed.record_applied(entry, &run.log, &self.plan.regions, index_of, |event| {
            events.push(event)
        });
        self.committed = committed;
        events.into_iter().for_each(|event| self.record(None, event));
    }
}
