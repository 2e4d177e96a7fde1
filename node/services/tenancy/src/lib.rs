//! Meters what each tenant uses of a node, and lists the tenants with their settings and usage.
//!
//! Isolation is not enforced here, but by construction: `coordination` gives each tenant its own
//! control log, `cluster` its own member, and `node` its own actors and files. The quotas are
//! enforced by `datapath`, `archive` and `model-service`. Start with [`fetch_tenants`].

mod content;
mod meter;
mod service;

pub use content::content_size;
pub use meter::{DailyUsage, UsageMeter};
pub use service::{Meters, TenantService, TenantStatus, Usage, fetch_tenants};
