//! Operations that turn learned models off and on.
//!
//! A *scope* selects one model or all, in one region or all.

use super::{ClusterClient, Error};
use coordination::model_switch::ModelScope;
use std::collections::BTreeSet;

impl ClusterClient {
    /// Returns the scopes in which models are off.
    pub async fn disabled_models(&self) -> Result<Vec<ModelScope>, Error> {
        let flags = self.flags().await?.values;
        Ok(flags.keys().filter_map(|name| ModelScope::from_flag(name)).collect())
    }

    async fn check_region(&self, scope: &ModelScope) -> Result<(), Error> {
        let status = self.first_reachable().await?.status;
        let regions: BTreeSet<_> = status.members.values().map(|member| &member.region).collect();
        if let Some(region) = scope.region.as_ref().filter(|region| !regions.contains(region)) {
            return Err(Error::unknown("region", region, regions));
        }
        Ok(())
    }

    /// Turns the models in `scope` off. Fails if it names an unknown region.
    pub async fn disable_models(&self, scope: &ModelScope) -> Result<(), Error> {
        self.check_region(scope).await?;
        // A scope is off while its flag exists, whatever the value.
        self.set_flag(&scope.flag(), Some("1")).await.map(drop)
    }

    /// Turns the models in `scope` on. Refuses to turn on only a part of a scope that is off.
    pub async fn enable_models(&self, scope: &ModelScope) -> Result<(), Error> {
        let mut disabled = self.disabled_models().await?;
        disabled.retain(|other| scope.overlaps(other));
        // A region that has lost its last node may still have a switch to clear.
        if disabled.is_empty() {
            return self.check_region(scope).await;
        }
        if let Some(wider) = disabled.iter().find(|other| !scope.contains(other)) {
            return Err(Error::Declined(format!(
                "cannot turn on only {scope}, because a wider switch has turned off {wider}: \
                 turn that on, then turn off what should stay off"
            )));
        }

        for other in disabled {
            self.set_flag(&other.flag(), None).await?;
        }
        Ok(())
    }
}
