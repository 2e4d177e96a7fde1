//! The private items that the tests in `tests/it` need. Other crates must not use them.

pub use crate::oidc::issuer::check_endpoints;
pub use crate::oidc::signatures::install as install_crypto_provider;
pub use crate::precision::{LabelsByName, MAX_SERIES};
pub use crate::region_scope::is_in_scope;
pub use crate::responses::audit_detail;
pub use crate::routes::api_routes;
pub use crate::tenant_routing::referring_tenant;
pub use crate::trends::{Granularity, category, parse_measure, parse_time};

pub const POLL_INTERVAL: std::time::Duration = crate::POLL_INTERVAL;

pub fn state(api: &crate::Api) -> &crate::ApiState {
    &api.state
}
