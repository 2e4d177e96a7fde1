//! The invariants that the in-process world checks during the run, because they depend on responses
//! and files that would not fit into a journal.

use super::{CheckContext, CheckResult, Invariant};
use crate::journal::JournalEvent;

pub(super) const NO_RESURRECTION: Invariant = Invariant {
    id: "C6",
    description: "no finding is garbage-collected before peers have it, and none is resurrected",
    bound: None,
    check: |case| inline_checks(case, "C6"),
};

pub(super) const SHEDDING_COUNTED: Invariant = Invariant {
    id: "M2",
    description: "every datagram that reaches a node is counted as analyzed or as shed",
    bound: None,
    check: |case| inline_checks(case, "M2"),
};

pub(super) const DETACHED_RESPONSE: Invariant = Invariant {
    id: "P4",
    description: "a cut-off region reports attacks, blocks them locally, and loses no run",
    bound: None,
    check: |case| inline_checks(case, "P4"),
};

pub(super) const COMPLETE_SEARCH: Invariant = Invariant {
    id: "S1",
    description: "a search returns each acknowledged record once, or names the gap",
    bound: None,
    check: |case| inline_checks(case, "S1"),
};

pub(super) const ARCHIVE_REPAIR: Invariant = Invariant {
    id: "S2",
    description: "a segment that has lost a copy gets a new one",
    bound: None,
    check: |case| inline_checks(case, "S2"),
};

pub(super) const BREAK_IN_REPORTED: Invariant = Invariant {
    id: "N1",
    description: "a break-in ends in an open incident and a notification",
    bound: None,
    check: |case| inline_checks(case, "N1"),
};

pub(super) const BREAK_IN_AMID_NOISE: Invariant = Invariant {
    id: "N2",
    description: "under any amount of noise, a break-in is reported, notified and contained",
    bound: None,
    check: |case| inline_checks(case, "N2"),
};

pub(super) const TENANT_ISOLATION: Invariant = Invariant {
    id: "Q1",
    description: "no tenant reads another's records",
    bound: None,
    check: |case| inline_checks(case, "Q1"),
};

pub(super) const TENANT_FAIRNESS: Invariant = Invariant {
    id: "Q2",
    description: "a tenant is held to its quota, and does not starve another",
    bound: None,
    check: |case| inline_checks(case, "Q2"),
};

pub(super) const LASTING_ERASURE: Invariant = Invariant {
    id: "V1",
    description: "an erased name never returns",
    bound: None,
    check: |case| inline_checks(case, "V1"),
};

pub(super) const SEALED_DISK: Invariant = Invariant {
    id: "V2",
    description: "no record is readable on an encrypted disk, and rotations complete",
    bound: None,
    check: |case| inline_checks(case, "V2"),
};

pub(super) const EDGE_DELIVERY: Invariant = Invariant {
    id: "G1",
    description: "an edge node delivers every finding after an outage",
    bound: None,
    check: |case| inline_checks(case, "G1"),
};

/// Collects the passes and violations that were recorded for the invariant `id`.
fn inline_checks(case: &CheckContext<'_>, id: &str) -> CheckResult {
    case.check_entries(|entry| match &entry.event {
        JournalEvent::Checked(invariant) if *invariant == id => Some(Ok(())),
        JournalEvent::Broken { invariant, message } if *invariant == id => {
            Some(Err(message.clone()))
        }
        _ => None,
    })
}
