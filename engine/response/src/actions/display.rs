//! Human-readable task descriptions for approvers.

use super::ActuatorTask;
use super::aws::VpcChange;
use super::task::Operation;
use super::traffic::format_net;
use std::fmt;

impl fmt::Display for ActuatorTask {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.actuator();
        let minutes = |seconds: u32| seconds.div_ceil(60);
        match self.operation() {
            Operation::AddRule(_, rule, seconds) => {
                write!(f, "{name}: {rule} for {} minutes", minutes(*seconds))
            }
            Operation::RemoveRule(_, rule) => write!(f, "{name}: no longer {rule}"),
            Operation::Ban(_, network, seconds) => {
                write!(f, "{name}: deny {} for {} minutes", format_net(*network), minutes(*seconds))
            }
            Operation::Unban(_, network) => {
                write!(f, "{name}: no longer deny {}", format_net(*network))
            }
            Operation::Lock(_, account) => write!(f, "{name}: lock account {account:?}"),
            Operation::Aws(_, VpcChange::Quarantine { host, .. }) => write!(
                f,
                "{name}: quarantine instance {host:?} until it is undone; open connections go on"
            ),
            Operation::Aws(_, VpcChange::Deny { network, acl }) => {
                write!(f, "{name}: deny {} in {acl} until it is undone", format_net(*network))
            }
            Operation::Http(call) | Operation::OpenC2(call, _) => write!(f, "{call}"),
            Operation::Shell(line) => write!(f, "{line}"),
        }
    }
}
