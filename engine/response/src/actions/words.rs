//! Human-readable task descriptions for approvers.

use super::Task;
use super::aws::Measure;
use super::task::Deed;
use super::traffic::net;
use std::fmt;

impl fmt::Display for Task {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.actuator();
        let minutes = |seconds: u32| seconds.div_ceil(60);
        match self.deed() {
            Deed::Rule(_, ruling, seconds) => {
                write!(f, "{name}: {ruling} for {} minutes", minutes(*seconds))
            }
            Deed::Release(_, ruling) => write!(f, "{name}: no longer {ruling}"),
            Deed::Decide(_, network, seconds) => {
                write!(f, "{name}: deny {} for {} minutes", net(*network), minutes(*seconds))
            }
            Deed::Pardon(_, network) => write!(f, "{name}: no longer deny {}", net(*network)),
            Deed::Lock(_, account) => write!(f, "{name}: lock account {account:?}"),
            Deed::Aws(_, Measure::Quarantine { host, .. }) => write!(
                f,
                "{name}: quarantine instance {host:?} until it is undone; open connections go on"
            ),
            Deed::Aws(_, Measure::Deny { network, acl }) => {
                write!(f, "{name}: deny {} in {acl} until it is undone", net(*network))
            }
            Deed::Call(call) | Deed::OpenC2(call, _) => write!(f, "{call}"),
            Deed::Line(line) => write!(f, "{line}"),
        }
    }
}
