//! Warns about configurations under which a response would not start or act as its rule says.

use super::cache::ActivePlaybook;
use super::config::ResponseConfig;
use super::start::with_callees;
use super::{RETRY_DELAY, ResponseService};
use domain::lock;
use formatting::visible;
use response::check::shell_text_steps;
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio::time::sleep;

impl ResponseService {
    /// Keeps the warnings current, as playbooks and the configuration change.
    pub(super) async fn watch_advisories(self: Arc<Self>) {
        let mut examined = None;
        loop {
            let playbooks = self.active_playbooks().await;
            let versions: Vec<_> =
                playbooks.iter().map(|active| (active.name.clone(), active.version)).collect();
            let inputs = self.config().map(|config| (config, versions));

            if inputs != examined
                && let Some((config, _)) = &inputs
            {
                self.advise(config, &playbooks);
                examined = inputs;
            }
            sleep(RETRY_DELAY).await;
        }
    }

    fn advise(&self, config: &ResponseConfig, playbooks: &[ActivePlaybook]) {
        // Whoever starts or approves a run sees it wait, so the log is enough for those playbooks.
        for advice in shell_text_warnings(config, playbooks.iter()) {
            tracing::info!(advice, "a playbook may wait for approval");
        }

        let is_unattended = |active: &&ActivePlaybook| {
            config.unattended_rules().any(|rule| rule.names(&active.name) || rule.names_best())
        };
        let unattended = playbooks
            .iter()
            .filter(is_unattended)
            .flat_map(|active| with_callees(&active.playbook, playbooks));
        let mut warnings = shell_text_warnings(config, unattended);
        warnings
            .extend(config.check_queries().err().map(|error| format!("response.toml: {error}")));
        *lock(&self.advisories) = warnings;
    }
}

/// Returns a warning for each step that may wait for approval because of its values.
fn shell_text_warnings<'a>(
    config: &ResponseConfig,
    playbooks: impl Iterator<Item = &'a ActivePlaybook>,
) -> Vec<String> {
    let mut warnings = BTreeSet::new();
    for active in playbooks {
        for id in shell_text_steps(&active.playbook) {
            if config.is_safe_for_text(active, id) {
                continue;
            }
            let name = &active.playbook.workflow[id].name;
            warnings.insert(format!(
                "step \"{}\" of playbook \"{}\" passes values to a shell, so it waits for approval \
                 unless they are addresses, numbers or plain names; use a `program` command, or \
                 list the step under [[safe_for_text]]",
                visible(if name.is_empty() { id } else { name }),
                visible(&active.name),
            ));
        }
    }
    warnings.into_iter().collect()
}
