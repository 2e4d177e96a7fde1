//! Wires up encryption at rest, erasure and retention, the policy, and the audit file's evidence.

use super::SharedServices;
use crate::RunningNode;
use actors::ports::Clock;
use actors::service::Service;
use archive::Archive;
use audit_log::adapters::log_file::AuditFile;
use compliance::AuditService;
use encryption::VaultService;
use node_config::NodeConfig;
use pipeline::supervision_tree::idle;
use policy::PolicyService;
use privacy::{NodeData, PrivacyService};
use std::sync::Arc;

pub(super) struct ProtectionServices {
    pub vault: Service,
    pub privacy: Service,
}

/// Returns the actors `vault` and `privacy`, and registers their services.
pub(super) fn services(
    config: &NodeConfig,
    running: &RunningNode,
    shared: &SharedServices,
    archive: &Arc<Archive>,
    clock: &Arc<dyn Clock>,
) -> ProtectionServices {
    let SharedServices { incidents, retraining, notifier, .. } = shared;
    let data = NodeData {
        findings: Arc::clone(running.member.replication()),
        store: Arc::clone(&running.events),
        incidents: Arc::clone(incidents),
        retraining: Arc::clone(retraining),
        notifier: Arc::clone(notifier),
        archive: Arc::clone(archive),
        vault: Arc::clone(&running.vault),
        dir: config.data.clone(),
        output: config.detection.output.clone(),
    };
    let log = running.member.reader();
    let vault = VaultService::new(Arc::clone(&data.vault), log.clone());
    let privacy = PrivacyService::new(
        data,
        log.clone(),
        running.member.me().clone(),
        config.retention,
        Arc::clone(clock),
    );

    running.registry.register(&Arc::new(PolicyService {
        log: log.clone(),
        rollout: Arc::clone(&running.rollout),
        notifier: Arc::clone(notifier),
        collectors: Arc::clone(&shared.collectors),
        responses: Arc::clone(&shared.responses),
        retention: config.retention.periods(),
    }));

    let file = AuditFile::in_dir(&config.data);
    let targets = config.response_targets;
    running.registry.register(&Arc::new(AuditService { file, log, targets }));
    // The monitor collects health and metrics, and the registry routes RPC requests.
    running.monitor.register_weak(&vault);
    running.monitor.register_weak(&privacy);
    running.registry.register(&vault);
    running.registry.register(&privacy);

    // The default tenant's actor encrypts the files of all tenants, so the others get an idle one.
    let is_default = running.member.tenant().is_none();
    ProtectionServices {
        vault: if is_default { vault.service() } else { idle("vault") },
        privacy: privacy.service(),
    }
}
