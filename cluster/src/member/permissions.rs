//! The permission that each control request requires, and the attribution of commands to operators.

use crate::control::ControlRequest;
use crate::transport::{Permission, Resource};
use coordination::control_log::Command;
use coordination::control_log::limits::MAX_EVIDENCE_BYTES;

pub(super) fn required(request: &ControlRequest) -> Permission {
    Permission::Write(match request {
        ControlRequest::Propose(request) => request.command.resource(),
        ControlRequest::Promote(_)
        | ControlRequest::Demote(_)
        | ControlRequest::Remove(_)
        | ControlRequest::Snapshot => Resource::Members,
        ControlRequest::Triage { .. } => Resource::Threats,
        ControlRequest::Status { .. }
        | ControlRequest::Flags { .. }
        | ControlRequest::ListFindings(_)
        | ControlRequest::ListUnsettledFindings(_)
        | ControlRequest::ListLabelledFindings(_)
        | ControlRequest::ListFindingsFromSource { .. }
        | ControlRequest::PlacementStatus
        | ControlRequest::LeaderPlacementStatus
        | ControlRequest::PreviewMoves { .. }
        | ControlRequest::Barred
        | ControlRequest::Exceptions
        | ControlRequest::Access
        | ControlRequest::Audit { .. }
        | ControlRequest::RegionScopes
        | ControlRequest::Capabilities
        | ControlRequest::Sites
        | ControlRequest::Revocations
        | ControlRequest::Retention
        | ControlRequest::CompareTimingProfile(_) => return Permission::Read,
        // No role permits these: their handlers accept only nodes.
        ControlRequest::ReserveNodeId { .. }
        | ControlRequest::Join { .. }
        | ControlRequest::Heartbeat(_)
        | ControlRequest::RenewLeases(_)
        | ControlRequest::ReleaseLeases(_)
        | ControlRequest::LoadReport(_)
        | ControlRequest::TriageIfUnchanged { .. } => return Permission::Read,
        // The registry checks the permissions of calls to services.
        ControlRequest::Call { .. } => return Permission::Read,
        ControlRequest::Retired1(never) | ControlRequest::Retired2(never) => match *never {},
    })
}

/// Overrides any name that a command claims with that of the authenticated operator.
pub(super) fn attribute(command: &mut Command, name: &str) {
    match command {
        Command::AddException(exception) => exception.by = name.into(),
        Command::AddToken { pass, .. }
        | Command::AddScopedToken { pass, .. }
        | Command::ReplaceToken { pass, .. } => pass.by = name.into(),
        Command::AppendAuditEntry(entry) => entry.actor = name.into(),
        Command::PutDocument { by, .. } => *by = name.into(),
        Command::RegisterBundle { evidence, .. }
        | Command::ShadowBundle { evidence, .. }
        | Command::CanaryBundle { evidence, .. }
        | Command::ActivateBundle { evidence, .. }
        | Command::RollbackBundle { evidence, .. } => {
            // The evidence of a rollout step has no field for its author, so the name precedes it.
            let attributed = format!("{name}: {evidence}");
            *evidence = attributed[..attributed.floor_char_boundary(MAX_EVIDENCE_BYTES)].into();
        }
        Command::InTenant { tenant, command: nested } => {
            // The nested command is encoded, so it is decoded, attributed and wrapped again. One
            // that a tenant may not apply is left as it is.
            if let Some(mut inner) = nested.decode_permitted() {
                attribute(&mut inner, name);
                *command = inner.in_tenant(tenant);
            }
        }
        _ => {}
    }
}
