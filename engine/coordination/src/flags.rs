//! Maps cluster flags to the resources that they control, for authorization.

use crate::control_log::{CHANNEL_FLAG_PREFIX, RESPONSES_STOPPED_FLAG, is_key_flag};
use crate::directives;
use crate::model_switch::ModelScope;
use crate::roles::Resource;
use crate::rollout::{LEARNING_FLAG_PREFIX, is_auto_flag};

/// Returns the resource that a flag controls. Some flags steer regions, models or responses.
pub fn flag_resource(name: &str) -> Resource {
    match name {
        _ if directives::flag_region(name).is_some() => Resource::Regions,
        _ if is_auto_flag(name) || name.starts_with(LEARNING_FLAG_PREFIX) => Resource::Bundles,
        _ if ModelScope::from_flag(name).is_some() => Resource::Bundles,
        _ if name.starts_with(CHANNEL_FLAG_PREFIX) => Resource::Playbooks,
        _ if is_key_flag(name) => Resource::Keys,
        RESPONSES_STOPPED_FLAG => Resource::Approvals,
        _ => Resource::Flags,
    }
}
