//! The port for configuration that can change at runtime, such as rules and exceptions.

use std::sync::Arc;

/// A provider of the latest version of a value.
pub trait ValueProvider<T>: Send + Sync {
    /// Returns the latest value. It is called once per batch, so a value that is costly to apply,
    /// such as the rules, must be the same `Arc` until it changes.
    fn current(&self) -> Arc<T>;
}

/// A provider whose value never changes.
#[derive(Debug, Default)]
pub struct FixedValue<T>(pub Arc<T>);

impl<T: Send + Sync> ValueProvider<T> for FixedValue<T> {
    fn current(&self) -> Arc<T> {
        Arc::clone(&self.0)
    }
}
