//! The description of each command: its name, feature, permission, scope and audit text.

mod audit_text;

use super::features::Feature;
use super::settings::{
    AUTO_FLAG_PREFIX, CHANNEL_FLAG_PREFIX, LEARNING_FLAG_PREFIX, OVERFLOW_FLAG_PREFIX,
    REGION_FLAG_PREFIX, is_key_flag,
};
use super::tenants::is_cluster_flag;
use super::{Command, RESPONSES_STOPPED_FLAG, RETENTION_FLAG, SOURCE_URLS_DOCUMENT};
use crate::model_switch::ModelScope;
use crate::roles::Resource::{
    self, Approvals, Bundles, Flags, Keys, Members, People, Playbooks, Regions, Threats,
};

/// The properties of a command. The methods of [`Command`] with the same names explain them.
struct Description {
    name: &'static str,
    resource: Resource,
    is_cluster_wide: bool,
    is_watched: bool,
}

impl Description {
    const fn watched(self) -> Self {
        Self { is_watched: true, ..self }
    }
}

/// Describes a command that changes the cluster itself.
const fn cluster(name: &'static str, resource: Resource) -> Description {
    Description { name, resource, is_cluster_wide: true, is_watched: false }
}

/// Describes a command that any tenant may apply to its own log.
const fn tenant(name: &'static str, resource: Resource) -> Description {
    Description { name, resource, is_cluster_wide: false, is_watched: false }
}

impl Command {
    /// Returns the name of the command. Scripts filter audit entries
    /// and spans on it, so it stays the same when a variant is renamed.
    pub fn name(&self) -> &'static str {
        self.describe().name
    }

    /// Returns the feature that a node needs to decode and apply this command.
    pub fn feature(&self) -> Feature {
        match self {
            Self::PutDocument { name, .. } if name == SOURCE_URLS_DOCUMENT => Feature::SourceUrls,
            _ => self.nested().map_or(Feature::Base, |nested| nested.feature()),
        }
    }

    /// Returns the resource to which an operator needs write access to propose this command.
    pub fn resource(&self) -> Resource {
        self.describe().resource
    }

    /// Returns whether the command changes the cluster itself, which only the default tenant may.
    pub fn is_cluster_wide(&self) -> bool {
        self.describe().is_cluster_wide
    }

    /// Returns whether the command should wake watchers, as changes to members, owners, active
    /// models and playbooks do. Flags, runs, exceptions, users and the audit log
    /// are read on demand instead: they can change thousands of times per second, and each wake-up
    /// makes every node recheck everything it watches.
    pub fn is_watched(&self) -> bool {
        self.describe().is_watched || self.nested().is_some_and(|nested| nested.is_watched())
    }

    /// Returns whether the command stops all responses, in any tenant.
    pub fn is_emergency_stop(&self) -> bool {
        match self {
            Self::SetFlag { name, value } => {
                name.as_str() == RESPONSES_STOPPED_FLAG && value.is_some()
            }
            _ => self.nested().is_some_and(|nested| nested.is_emergency_stop()),
        }
    }

    /// Returns an imperative phrase for the audit log, such as `remove site lab`.
    pub fn audit_text(&self) -> String {
        audit_text::describe_command(self)
    }

    fn nested(&self) -> Option<Self> {
        let Self::InTenant { command, .. } = self else { return None };
        command.decode_permitted()
    }

    /// Classifies the command. There is no wildcard arm, so that a new command has to be added.
    /// The resource `Keys` also stands for state that the nodes manage themselves.
    fn describe(&self) -> Description {
        match self {
            Self::AddRegion { .. } => cluster("AddRegion", Regions).watched(),
            Self::JoinNode { .. } => cluster("JoinNode", Members).watched(),
            Self::AdmitNode { .. } => cluster("AdmitNode", Members).watched(),
            Self::RemoveNode { .. } => cluster("LeaveNode", Members).watched(),
            Self::DefineWorkload { .. } => cluster("DefineWorkload", Regions).watched(),
            Self::PlaceWorkload { .. } => cluster("PlaceWorkload", Regions).watched(),
            Self::AssignWorkload { .. } => cluster("AssignWorkload", Regions).watched(),
            Self::RemoveWorkload { .. } => cluster("RemoveWorkload", Regions).watched(),
            Self::RegisterBundle { .. } => tenant("RegisterBundle", Bundles).watched(),
            Self::ShadowBundle { .. } => tenant("ShadowBundle", Bundles).watched(),
            Self::MarkBundleReady { .. } => tenant("ReadyBundle", Bundles).watched(),
            Self::CanaryBundle { .. } => tenant("CanaryBundle", Bundles).watched(),
            Self::ActivateBundle { .. } => tenant("ActivateBundle", Bundles).watched(),
            Self::RollbackBundle { .. } => tenant("RollbackBundle", Bundles).watched(),
            Self::RetireBundle { .. } => tenant("RetireBundle", Bundles).watched(),
            Self::PublishPlaybook { .. } => tenant("PublishPlaybook", Playbooks).watched(),
            Self::ActivatePlaybook { .. } => tenant("ActivatePlaybook", Playbooks).watched(),
            Self::WithdrawPlaybook { .. } => tenant("WithdrawPlaybook", Playbooks).watched(),
            Self::SetFlag { name, .. } => describe_flag(name),
            Self::Retired1(never)
            | Self::Retired2(never)
            | Self::Retired3(never)
            | Self::Retired4(never)
            | Self::Retired5(never)
            | Self::Retired6(never) => match *never {},
            Self::RehomeWorkload { .. } => cluster("RehomeWorkload", Regions).watched(),
            Self::BarName { .. } => cluster("Bar", Members).watched(),
            Self::UnbarName { .. } => cluster("Unbar", Members).watched(),
            Self::RaiseGcFloor { .. } => tenant("RaiseFloor", Keys).watched(),
            Self::AddException(_) => tenant("AddException", Threats),
            Self::RemoveException(_) => tenant("RemoveException", Threats),
            Self::PutUser { .. } => tenant("PutPerson", People),
            Self::RemoveUser(_) => tenant("RemovePerson", People),
            Self::SetPassword { .. } => tenant("SetPassword", People),
            Self::AddToken { .. } => tenant("AddPass", People),
            Self::RevokeToken(_) => tenant("EndPass", People),
            Self::RedeemSignInLink { .. } => tenant("UseLink", People),
            Self::AppendAuditEntry(_) => tenant("Note", People),
            Self::PutDocument { .. } => tenant("PutDocument", Playbooks).watched(),
            Self::PutScopedUser { .. } => tenant("PutPersonIn", People),
            Self::AddScopedToken { .. } => tenant("AddPassIn", People),
            // A run's state determines its external effects, so only nodes should write it.
            Self::PutRun { .. } => tenant("PutRun", Keys),
            Self::RaiseFeatureLevel(_) => cluster("RaiseLevel", Keys).watched(),
            // Sites decide where raw events may go, which the right to drain a region does not
            // cover.
            Self::AddSite { .. } => cluster("AddSite", Members).watched(),
            Self::UpdateSite { .. } => cluster("UpdateSite", Members).watched(),
            Self::RemoveSite { .. } => cluster("RemoveSite", Members).watched(),
            Self::BindApiKey { .. } => tenant("BindKey", People).watched(),
            Self::ChangePrivacy(_) => tenant("Privacy", People).watched(),
            Self::PutTenant { .. } => cluster("PutTenant", People).watched(),
            Self::RemoveTenant { .. } => cluster("RemoveTenant", People).watched(),
            // The nested command is not decoded here, because deep nesting would exhaust the stack.
            Self::InTenant { .. } => cluster("InTenant", People),
            Self::SetBarred { .. } => cluster("Revoke", Members).watched(),
            Self::ReplaceToken { .. } => tenant("ReplacePass", People),
            Self::SetDefaultFilter { .. } => tenant("SetDefaultFilter", People),
            Self::ChangeSecondFactor(_) => tenant("SecondFactor", People),
        }
    }
}

fn describe_flag(name: &str) -> Description {
    Description {
        name: "SetFlag",
        resource: flag_resource(name),
        is_cluster_wide: is_cluster_flag(name),
        is_watched: false,
    }
}

/// Returns the resource that a flag controls. Some flags steer regions, models or responses.
pub fn flag_resource(name: &str) -> Resource {
    match name {
        _ if name.starts_with(REGION_FLAG_PREFIX) => Regions,
        _ if name.starts_with(OVERFLOW_FLAG_PREFIX) => Members,
        _ if name.starts_with(AUTO_FLAG_PREFIX) => Bundles,
        _ if name.starts_with(LEARNING_FLAG_PREFIX) => Bundles,
        _ if ModelScope::from_flag(name).is_some() => Bundles,
        _ if name.starts_with(CHANNEL_FLAG_PREFIX) => Playbooks,
        _ if is_key_flag(name) => Keys,
        RESPONSES_STOPPED_FLAG => Approvals,
        // A short period deletes data, so it needs the same permission as an erasure.
        RETENTION_FLAG => People,
        _ => Flags,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::features::FeatureLevel;

    /// The names of the commands, in the order of their encoding. A dash is a retired one.
    const RELEASED_NAMES: &str = "\
        AddRegion - JoinNode AdmitNode LeaveNode DefineWorkload PlaceWorkload \
        AssignWorkload RemoveWorkload RegisterBundle ShadowBundle ReadyBundle CanaryBundle \
        ActivateBundle RollbackBundle RetireBundle PublishPlaybook ActivatePlaybook \
        WithdrawPlaybook SetFlag - - - - - \
        RehomeWorkload Bar Unbar RaiseFloor AddException RemoveException PutPerson RemovePerson \
        SetPassword AddPass EndPass UseLink Note PutDocument PutPersonIn AddPassIn PutRun \
        RaiseLevel AddSite UpdateSite RemoveSite BindKey Privacy PutTenant RemoveTenant InTenant \
        Revoke ReplacePass SetDefaultFilter SecondFactor";

    /// Decodes the variant at `position`, with fields that are all zero or empty.
    fn command_at(position: u32) -> Option<Command> {
        let mut bytes = domain::codec::encode(1, &position).unwrap();
        for _ in 0..512 {
            if let Ok(command) = domain::codec::decode(1, &bytes) {
                return Some(command);
            }
            bytes.push(0);
        }
        None
    }

    #[test]
    fn commands_keep_their_released_names_and_positions() {
        let name_at = |position| command_at(position).map_or("-", |command| command.name());
        let names = Vec::from_iter((0..128).map(name_at)).join(" ");
        assert_eq!(names.trim_end_matches(" -"), RELEASED_NAMES);
    }

    /// The change of a second factor is the last command that the previous release can decode.
    #[test]
    fn later_commands_need_a_later_level() {
        let commands = (0..128).filter_map(command_at);
        for command in commands.skip_while(|command| command.name() != "SecondFactor").skip(1) {
            assert!(command.feature().level() > FeatureLevel::OLDEST, "{}", command.name());
        }
    }
}
