//! The permission that each control request requires, and the attribution of commands to operators.

use crate::control::ControlRequest;
use crate::transport::{Permission, Resource};
use coordination::control_log::Command;
use coordination::control_log::limits::MAX_EVIDENCE_BYTES;
use coordination::flags::flag_resource;

pub(super) fn required(request: &ControlRequest) -> Permission {
    Permission::Write(match request {
        ControlRequest::Propose(request) => resource(&request.command),
        ControlRequest::Promote(_)
        | ControlRequest::Demote(_)
        | ControlRequest::Remove(_)
        | ControlRequest::Snapshot => Resource::Members,
        ControlRequest::Handle { .. } => Resource::Threats,
        // The registry checks the permissions of calls to services.
        _ => return Permission::Read,
    })
}

fn resource(command: &Command) -> Resource {
    match command {
        Command::AddRegion { .. }
        | Command::RemoveRegion { .. }
        | Command::DefineWorkload { .. }
        | Command::PlaceWorkload { .. }
        | Command::AssignWorkload { .. }
        | Command::RemoveWorkload { .. }
        | Command::RehomeWorkload { .. } => Resource::Regions,
        // These decide where raw events may go, which the right to drain a region does not cover.
        Command::AddSite { .. } | Command::UpdateSite { .. } | Command::RemoveSite { .. } => {
            Resource::Members
        }
        Command::JoinNode { .. }
        | Command::AdmitNode { .. }
        | Command::LeaveNode { .. }
        | Command::Bar { .. }
        | Command::Unbar { .. }
        | Command::Revoke { .. } => Resource::Members,
        Command::RegisterBundle { .. }
        | Command::ShadowBundle { .. }
        | Command::ReadyBundle { .. }
        | Command::CanaryBundle { .. }
        | Command::ActivateBundle { .. }
        | Command::RollbackBundle { .. }
        | Command::RetireBundle { .. } => Resource::Bundles,
        Command::PublishPlaybook { .. }
        | Command::ActivatePlaybook { .. }
        | Command::WithdrawPlaybook { .. }
        | Command::PutDocument { .. } => Resource::Playbooks,
        Command::SetFlag { name, .. } => flag_resource(name),
        Command::AddException(_) | Command::RemoveException(_) => Resource::Threats,
        Command::PutPerson { .. }
        | Command::PutPersonIn { .. }
        | Command::AddPassIn { .. }
        | Command::RemovePerson(_)
        | Command::SetPassword { .. }
        | Command::AddPass { .. }
        | Command::EndPass(_)
        | Command::BindKey { .. }
        | Command::UseLink { .. }
        | Command::Privacy(_)
        | Command::PutTenant { .. }
        | Command::RemoveTenant { .. }
        | Command::InTenant { .. }
        | Command::Note(_) => Resource::People,
        Command::RequestApproval { .. }
        | Command::Decide { .. }
        | Command::ExpireApproval { .. } => Resource::Approvals,
        // A run's state determines its external effects, so only nodes should write it.
        Command::WrapKey { .. }
        | Command::DropKey { .. }
        | Command::RaiseFloor { .. }
        | Command::RaiseLevel(_)
        | Command::PutRun { .. } => Resource::Keys,
    }
}

/// Overrides any name that a command claims with that of the authenticated operator.
pub(super) fn attribute(command: &mut Command, name: &str) {
    match command {
        Command::RequestApproval { requester, .. } => *requester = name.into(),
        Command::Decide { person: user, .. } => *user = name.into(),
        Command::AddException(exception) => exception.by = name.into(),
        Command::AddPass { pass, .. } | Command::AddPassIn { pass, .. } => pass.by = name.into(),
        Command::Note(entry) => entry.actor = name.into(),
        Command::PutDocument { by, .. } => *by = name.into(),
        Command::RegisterBundle { evidence, .. }
        | Command::ShadowBundle { evidence, .. }
        | Command::CanaryBundle { evidence, .. }
        | Command::ActivateBundle { evidence, .. }
        | Command::RollbackBundle { evidence, .. } => {
            let attributed = format!("{name}: {evidence}");
            *evidence = attributed[..attributed.floor_char_boundary(MAX_EVIDENCE_BYTES)].into();
        }
        Command::InTenant { tenant, command: nested } => {
            if let Some(mut inner) = nested.decode().filter(|inner| !inner.is_cluster_wide()) {
                attribute(&mut inner, name);
                *command = inner.in_tenant(tenant);
            }
        }
        _ => {}
    }
}
