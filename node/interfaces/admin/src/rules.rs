//! The cluster's rules. The `rulebook` crate has their store and catalog.

mod cache;

pub use cache::RuleCache;
pub use rulebook::*;
