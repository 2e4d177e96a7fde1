//! A node's reloadable rule set.

use actors::detection::provider::ValueProvider;
use detection::rules::RuleSet;
use domain::lock;
use std::sync::{Arc, Mutex};

/// Loads a node's rules and indicators.
pub type RuleLoader = Box<dyn Fn() -> Result<Arc<RuleSet>, String> + Send + Sync>;

/// The current rule set, with the function that reloads it.
pub struct ReloadableRules {
    load: RuleLoader,
    current: Mutex<Arc<RuleSet>>,
}

impl ReloadableRules {
    pub fn new(load: RuleLoader) -> Result<Self, String> {
        let current = Mutex::new(load()?);
        Ok(Self { load, current })
    }

    /// Checks that the rules can be loaded, without applying them.
    pub fn check(&self) -> Result<(), String> {
        (self.load)().map(drop)
    }

    /// Reloads the rules for subsequent events. If that fails, the previous rules stay in use.
    pub fn reload(&self) -> Result<(), String> {
        let new = (self.load)()?;
        *lock(&self.current) = new;
        Ok(())
    }
}

impl ValueProvider<RuleSet> for ReloadableRules {
    fn current(&self) -> Arc<RuleSet> {
        Arc::clone(&lock(&self.current))
    }
}
