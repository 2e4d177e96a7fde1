//! Polls every node's status four times a second and records the changes.

use super::state::SharedState;
use crate::experiment::{Trigger, parse_proc_bytes};
use crate::journal::JournalEvent;
use cluster::control::{ControlRequest, ControlResponse, NodeRole, NodeStatus, call};
use cluster::coordinator::PlacementStatus;
use cluster::replication::FindingQuery;
use cluster::transport::Transport;
use coordination::spread::WORKLOADS;
use std::sync::Arc;
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
const REQUEST_TIMEOUT: Duration = Duration::from_millis(1_500);

/// Maximum number of findings offered to analysts.
const MAX_FINDINGS: u32 = 64;

/// Polls the node with this plan index until the task is cancelled.
pub async fn watch(
    shared: Arc<SharedState>,
    transport: Arc<Transport>,
    index: usize,
    address: String,
) {
    let transport = &transport;
    let address = &address;
    let send = |request| async move { call(transport, address, &request, REQUEST_TIMEOUT).await };

    let mut polls = 0u32;
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        record_memory(&shared, index);

        let response = send(ControlRequest::Status { digest: false }).await;
        let Ok(ControlResponse::Status(status)) = response else { continue };
        record_status(&shared, index, &status);
        if let Ok(ControlResponse::PlacementStatus(view)) =
            send(ControlRequest::PlacementStatus).await
        {
            record_placement(&shared, index, &view);
        }

        polls += 1;
        // About once a second, refresh the findings from which the simulated analysts choose.
        if polls % 4 == 1 {
            let query = FindingQuery { limit: MAX_FINDINGS, ..FindingQuery::default() };
            let response = send(ControlRequest::ListFindings(Box::new(query))).await;
            if let Ok(ControlResponse::Findings(page)) = response
                && !page.records.is_empty()
            {
                shared.observed().findings = page.records.iter().map(|record| record.id).collect();
            }
        }
    }
}

/// Returns the number of shared workloads for which a node holds a lease.
pub fn active_workloads(view: &PlacementStatus) -> u32 {
    // Higher numbers belong to sites.
    view.leases.range(..WORKLOADS).filter(|(_, lease)| lease.left_ms > 0).count() as u32
}

fn record_placement(shared: &SharedState, index: usize, view: &PlacementStatus) {
    let mut observed = shared.observed();
    // The leader has the most recent view.
    if view.leads {
        let owners =
            view.workloads.iter().filter_map(|(number, workload)| Some((*number, workload.owner?)));
        observed.owners = owners.collect();
    }

    let acts = active_workloads(view);
    // A node that was killed in the meantime owns nothing.
    if observed.nodes[index].pid.is_some() && observed.nodes[index].acts != acts {
        if acts > observed.nodes[index].acts {
            observed.triggers.push((Trigger::Owner, index));
        }
        observed.nodes[index].acts = acts;
        shared.recorder.record(index, JournalEvent::Acts { workloads: acts });
    }
}

fn record_status(shared: &SharedState, index: usize, status: &NodeStatus) {
    let mut observed = shared.observed();
    // Ignore a response from a node that was killed in the meantime.
    if observed.nodes[index].pid.is_none() {
        return;
    }
    observed.nodes[index].id = status.id;
    observed.nodes[index].applied = status.applied;

    if status.role == NodeRole::Leader && observed.nodes[index].led < status.term {
        observed.nodes[index].led = status.term;
        if observed.leader.is_none_or(|(term, _)| term < status.term) {
            observed.leader = Some((status.term, index));
            observed.triggers.push((Trigger::Leader, index));
        }
        shared.recorder.record(index, JournalEvent::Leads { term: status.term });
    }
}

/// Updates a node's peak resident memory from `/proc`.
fn record_memory(shared: &SharedState, index: usize) {
    let Some(process) = shared.observed().nodes[index].pid else { return };
    let text = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
    let peak = parse_proc_bytes(&text, "VmHWM:").unwrap_or_default();
    let recorded = &mut shared.observed().nodes[index].memory;
    *recorded = peak.max(*recorded);
}
