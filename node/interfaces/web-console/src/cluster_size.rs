//! Decides whether pages mention nodes, regions and sites, which mean nothing on a single server.

use super::Console;
use coordination::control_log::ControlLog;
use coordination::control_log::sites::IDENTITY_SITE;

/// The parts of which a cluster has more than one.
#[derive(Clone, Copy, Debug, Default)]
pub struct ClusterSize {
    pub has_several_nodes: bool,
    pub has_several_regions: bool,
    pub has_several_sites: bool,
}

impl ClusterSize {
    pub fn of(log: &ControlLog) -> Self {
        let sites = log.sites().all().values().filter(|site| site.name != IDENTITY_SITE);
        Self {
            has_several_nodes: log.nodes().members().len() > 1,
            has_several_regions: log.nodes().regions().len() > 1,
            has_several_sites: sites.count() > 1,
        }
    }

    /// Returns the page on which to look into a problem of the system.
    pub const fn health_page(self) -> &'static str {
        if self.has_several_nodes { "/cluster" } else { "/actors" }
    }
}

impl Console {
    pub(crate) fn cluster_size(&self) -> ClusterSize {
        self.control.read(ClusterSize::of).unwrap_or_default()
    }
}
