//! Typed access to the flags that hold structured state.
//!
//! Flags are text in the control log, so that nodes of every release can apply and retain them.

pub use crate::control_log::description::flag_resource;

use crate::control_log::{
    BACKGROUND_QUIET_FLAG, BACKGROUND_SEVERITY_FLAG, Command, ControlLog, HIGH_PRIORITY_FLAG,
    INTERNAL_NETWORKS_FLAG,
};
use crate::roles::Resource;
use domain::Text;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;

/// The flags that operators set by name. Commands manage the others.
pub const SETTINGS: [&str; 4] =
    [BACKGROUND_QUIET_FLAG, BACKGROUND_SEVERITY_FLAG, HIGH_PRIORITY_FLAG, INTERNAL_NETWORKS_FLAG];

/// Returns whether a flag is a setting, or steers another resource such as a region or a rollout.
pub fn is_known(name: &str) -> bool {
    SETTINGS.contains(&name) || flag_resource(name) != Resource::Flags
}

/// The flags of a cluster, in a node's control log or in a client's copy.
pub trait Flags {
    fn flag_text(&self, name: &str) -> Option<&str>;
}

impl Flags for ControlLog {
    fn flag_text(&self, name: &str) -> Option<&str> {
        self.settings().flags().get(name).map(Text::as_str)
    }
}

impl Flags for BTreeMap<String, String> {
    fn flag_text(&self, name: &str) -> Option<&str> {
        self.get(name).map(String::as_str)
    }
}

/// The name of a flag that holds a `T` as JSON.
pub struct Flag<T> {
    name: Cow<'static, str>,
    value: PhantomData<fn() -> T>,
}

impl<T: Serialize + DeserializeOwned> Flag<T> {
    pub const fn from_static(name: &'static str) -> Self {
        Self { name: Cow::Borrowed(name), value: PhantomData }
    }

    pub const fn new(name: String) -> Self {
        Self { name: Cow::Owned(name), value: PhantomData }
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the value. Operators can set a flag to any text, so an invalid one counts as unset.
    pub fn get(&self, flags: &impl Flags) -> Option<T> {
        serde_json::from_str(flags.flag_text(&self.name)?).ok()
    }

    /// Returns the command that stores `value`. JSON must be able to represent every `T`.
    pub fn set(&self, value: &T) -> Command {
        let value = serde_json::to_string(value).ok().map(Text::from);
        Command::SetFlag { name: self.name().into(), value }
    }

    /// Returns the command that removes the flag.
    pub fn clear(&self) -> Command {
        Command::SetFlag { name: self.name().into(), value: None }
    }
}
