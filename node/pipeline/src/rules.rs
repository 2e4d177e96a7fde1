//! The rules of a node, which change when all nodes get others.

use actors::detection::current::Current;
use detection::rules::RuleSet;
use std::sync::{Arc, Mutex};
use threat::lock;

/// Reads the rules and indicators that a node uses from where they are.
pub type Load = Box<dyn Fn() -> Result<Arc<RuleSet>, String> + Send + Sync>;

/// What was read last, and how to read it again.
pub struct Rules {
    load: Load,
    now: Mutex<Arc<RuleSet>>,
}

impl Rules {
    /// Reads them.
    ///
    /// # Errors
    /// Why they cannot be read.
    pub fn read(load: Load) -> Result<Self, String> {
        let now = Mutex::new(load()?);
        Ok(Self { load, now })
    }

    /// These, whatever happens.
    pub fn fixed(rules: Arc<RuleSet>) -> Self {
        let now = Mutex::new(Arc::clone(&rules));
        Self { load: Box::new(move || Ok(Arc::clone(&rules))), now }
    }

    /// Whether they could be read now.
    ///
    /// # Errors
    /// Why not.
    pub fn check(&self) -> Result<(), String> {
        (self.load)().map(drop)
    }

    /// Reads them again, for the events that come from now on. If that fails, the former ones stay.
    ///
    /// # Errors
    /// Why they cannot be read.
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
