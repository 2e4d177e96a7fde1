//! Polls every node's status four times a second and records the changes.

use super::seen::Shared;
use crate::experiment::{Moment, kibibytes};
use crate::journal::What;
use cluster::control::{ControlRequest, ControlResponse, NodeStatus, ask};
use cluster::fabric::Fabric;
use cluster::replication::Query;
use std::sync::Arc;
use std::time::Duration;

const EVERY: Duration = Duration::from_millis(250);

const PATIENCE: Duration = Duration::from_millis(1_500);

/// Maximum number of findings offered to analysts.
const KNOWN: u32 = 64;

/// Polls the node with this plan index until the task is cancelled.
pub async fn watch(shared: Arc<Shared>, fabric: Arc<Fabric>, place: usize, address: String) {
    let mut looks = 0u32;
    loop {
        tokio::time::sleep(EVERY).await;
        memory(&shared, place);
        let told =
            ask(&fabric, &address, &ControlRequest::Status { digest: false }, PATIENCE).await;
        let Ok(ControlResponse::Status(status)) = told else { continue };
        stands(&shared, place, &status);
        let told = ask(&fabric, &address, &ControlRequest::Regions, PATIENCE).await;
        if let Ok(ControlResponse::Regions(view)) = told {
            let acts = view.leases.values().filter(|held| held.left_ms > 0).count() as u32;
            let owners = view.workloads.iter().filter_map(|(n, w)| Some((*n, w.owner?)));
            let mut seen = shared.seen();
            // The leader has the most recent view.
            if view.leads {
                seen.owners = owners.collect();
            }
            // A node that was killed in the meantime owns nothing.
            if seen.nodes[place].process.is_some() && seen.nodes[place].acts != acts {
                if acts > seen.nodes[place].acts {
                    seen.moments.push((Moment::Owner, place));
                }
                seen.nodes[place].acts = acts;
                shared.record.note(place, What::Acts { workloads: acts });
            }
        }
        looks += 1;
        if looks % 4 == 1 {
            let query = Query { most: KNOWN, ..Query::default() };
            let told =
                ask(&fabric, &address, &ControlRequest::Threats(Box::new(query)), PATIENCE).await;
            if let Ok(ControlResponse::Threats(page)) = told
                && !page.records.is_empty()
            {
                shared.seen().threats = page.records.iter().map(|record| record.id).collect();
            }
        }
    }
}

fn stands(shared: &Shared, place: usize, status: &NodeStatus) {
    let mut seen = shared.seen();
    if seen.nodes[place].process.is_none() {
        return;
    }
    (seen.nodes[place].id, seen.nodes[place].applied) = (status.id, status.applied);
    if status.role == "leader" && seen.nodes[place].led < status.term {
        seen.nodes[place].led = status.term;
        if seen.leader.is_none_or(|(term, _)| term < status.term) {
            seen.leader = Some((status.term, place));
            seen.moments.push((Moment::Leader, place));
        }
        shared.record.note(place, What::Leads { term: status.term });
    }
}

/// Updates a node's peak resident memory from `/proc`.
fn memory(shared: &Shared, place: usize) {
    let Some(process) = shared.seen().nodes[place].process else { return };
    let text = std::fs::read_to_string(format!("/proc/{process}/status")).unwrap_or_default();
    let most = kibibytes(&text, "VmHWM:").unwrap_or_default();
    let known = &mut shared.seen().nodes[place].memory;
    *known = most.max(*known);
}
