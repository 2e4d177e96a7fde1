//! Records where an action is applied, so that its undo goes there after a change of settings.

use super::routing::built_in_actuators;
use super::{Error, SiteConfig};
use crate::action_request::ActionRequest;
use crate::document::Command;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::mem::discriminant;

/// The built-in actuators of an action by name, with the locations of those that have one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Placement(BTreeMap<String, Option<String>>);

impl Placement {
    /// Returns where `action` would be applied by a node on `machine`, unless no built-in actuator
    /// takes it.
    pub fn of(action: &ActionRequest, site: &SiteConfig, machine: &str) -> Option<Self> {
        let Command::Openc2Http(_) = action.command else { return None };
        let actuators = built_in_actuators(&action.agent, site).ok()?;
        let located = actuators
            .iter()
            .map(|(name, actuator)| ((*name).to_owned(), actuator.driver().location(machine)));
        (!actuators.is_empty()).then(|| Self(located.collect()))
    }

    /// Returns the part that concerns one actuator.
    #[must_use]
    pub fn only(&self, actuator: &str) -> Self {
        let mut part = self.clone();
        part.0.retain(|name, _| name == actuator);
        part
    }

    /// Returns a configuration in which the action has its earlier actuators, with the current
    /// credentials. One that now points elsewhere is replaced by another that points there.
    pub fn restore(&self, site: &SiteConfig, machine: &str) -> Result<SiteConfig, Error> {
        let mut restored = site.clone();
        for (name, location) in &self.0 {
            let named = site.actuators.get(name);
            let named = named.ok_or_else(|| Error::RemovedActuator(name.clone()))?;
            let Some(location) = location else { continue };

            // Another type may have the same location, so only the named actuator's type will do.
            let mut candidates = [named].into_iter().chain(site.actuators.values());
            let found = candidates.find(|actuator| {
                discriminant(*actuator) == discriminant(named)
                    && actuator.driver().location(machine).as_ref() == Some(location)
            });
            let moved = || Error::MovedActuator { name: name.clone(), location: location.clone() };
            restored.actuators.insert(name.clone(), found.ok_or_else(moved)?.clone());
        }

        for members in restored.categories.values_mut() {
            *members = self.0.keys().cloned().collect();
        }
        Ok(restored)
    }
}
