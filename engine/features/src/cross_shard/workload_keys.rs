//! The temporary access keys that AWS issues to workloads. Such a key stays on one machine, so its
//! use by a person or from a second network suggests that it was stolen.

use super::CrossShardState;
use super::principals::network_hash;
use crate::state::{Checkpointed, StateKind};
use crate::window_fields::{WindowField, WindowValues};
use domain::entity::hash_bytes;
use domain::event::ApiCall;
use domain::{Event, Host};
use identity::field;
use serde::{Deserialize, Serialize};

/// The services that assume a role in order to pass its key to a customer's code.
const ISSUERS: [&str; 5] = [
    "codebuild.amazonaws.com",
    "ec2.amazonaws.com",
    "ecs-tasks.amazonaws.com",
    "lambda.amazonaws.com",
    "pods.eks.amazonaws.com",
];

/// The network from which a key was first used, in IPv4 and in IPv6.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct WorkloadKey([Option<u64>; 2]);

impl Checkpointed for WorkloadKey {
    const KIND: StateKind = StateKind::WorkloadKey;
}

/// Returns whether a call's address is that of whoever holds its key. It is not if Lambda itself
/// writes the function's logs, or if a client sends a presigned request.
fn shows_holder(event: &Event, call: &ApiCall<'_>) -> bool {
    !event.is_src_internal()
        && !call.user_agent.is_some_and(|agent| agent.starts_with("awslambda-worker"))
        && field(event, "additionalEventData.AuthenticationMethod") != Some("QueryString")
}

impl CrossShardState {
    /// Records the key that a call issues, and sets the fields about the key that it uses.
    pub(super) fn update_workload_key(
        &mut self,
        event: &Event,
        call: &ApiCall<'_>,
        owner: u64,
        window: &mut WindowValues,
    ) {
        if event.origin.product != "aws" {
            return;
        }
        let key_at = |path| field(event, path).map(|key| hash_bytes(key.as_bytes()));

        if call.operation == "AssumeRole"
            && field(event, "userIdentity.invokedBy").is_some_and(|by| ISSUERS.contains(&by))
            && let Some(issued) = key_at("responseElements.credentials.accessKeyId")
        {
            self.workload_keys.touch_by(issued, owner);
        }

        let used = key_at("userIdentity.accessKeyId");
        let Some(used) = used.filter(|key| self.workload_keys.contains(*key)) else { return };
        window.set(WindowField::ApiWorkloadKey, 1.0);

        let Some(network) = network_hash(event).filter(|_| shows_holder(event, call)) else {
            return;
        };
        let is_ipv6 = |host: &Host| matches!(host, Host::Ip(address) if address.is_ipv6());
        let family = usize::from(event.src.as_ref().is_some_and(|src| is_ipv6(&src.host)));
        let WorkloadKey(first_networks) = self.workload_keys.touch_by(used, owner);
        if *first_networks[family].get_or_insert(network) != network {
            window.set(WindowField::ApiWorkloadKeyMoved, 1.0);
        }
    }
}
