//! The owner: the node that analyzes a site's events. A message enters at `site_owner`, and the
//! `engine` dispatches its events to the shards.

pub(crate) mod engine;
pub(crate) mod identity;
mod merge;
mod ordering;
pub(crate) mod site_owner;
