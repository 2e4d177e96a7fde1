//! A node's reloadable rule set.

use actors::detection::current::Current;
use detection::rules::RuleSet;
use std::sync::{Arc, Mutex};
use threat::lock;

/// Loads a node's rules and indicators.
pub type Load = Box<dyn Fn() -> Result<Arc<RuleSet>, String> + Send + Sync>;

/// The current rule set, with the function that reloads it.
pub struct Rules {
    load: Load,
    now: Mutex<Arc<RuleSet>>,
}

impl Rules {
    /// Loads the initial rules.
    ///
    /// # Errors
    /// Returns the loader's error.
    pub fn read(load: Load) -> Result<Self, String> {
        let now = Mutex::new(load()?);
        Ok(Self { load, now })
    }

    /// Returns rules that never change.
    pub fn fixed(rules: Arc<RuleSet>) -> Self {
        let now = Mutex::new(Arc::clone(&rules));
        Self { load: Box::new(move || Ok(Arc::clone(&rules))), now }
    }

    /// Checks that the rules can be loaded, without applying them.
    ///
    /// # Errors
    /// Returns the loader's error.
    pub fn check(&self) -> Result<(), String> {
        (self.load)().map(drop)
    }

    /// Reloads the rules for subsequent events.
    ///
    /// # Errors
    /// Returns the loader's error, and keeps the previous rules.
    pub fn read_again(&self) -> Result<(), String> {
        let new = (self.load)()?;
        *lock(&self.now) = new;
        Ok(())
    }
}

impl Current<RuleSet> for Rules {
    fn now(&self) -> Arc<RuleSet> {
        Arc::clone(&lock(&self.now))
    }
}
