//! Maps cluster flags to the resources that they control, for authorization.

pub use crate::control_log::description::flag_resource;
