//! Checks the credentials and rights of the integrations before an incident needs them.
//!
//! Any node may come to own a run, and each has its own network, SSH keys and programs. Every node
//! therefore checks for itself: when it starts, when the configuration changes, on request, and
//! daily, which also keeps an unused token from expiring.

use super::config::ResponseConfig;
use super::message::IntegrationReport;
use super::{POLL_INTERVAL, ResponseService};
use domain::lock;
use formatting::visible;
use futures_util::future::join_all;
use response::actions::{Actuator, Error, IoReply, IoRequest, Progress, redact_urls};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

const CHECK_INTERVAL: Duration = Duration::from_secs(86_400);

/// The interval while there is a problem. More frequent attempts with a wrong password could lock
/// the account.
const RECHECK_INTERVAL: Duration = Duration::from_secs(3_600);

#[derive(Default)]
pub(super) struct IntegrationChecks {
    /// The configuration that `problems` is about. Without one, a check is due.
    checked: Option<Arc<ResponseConfig>>,
    is_running: bool,
    due_at: Duration,
    /// The problems by integration, with an empty list for one that passed.
    problems: BTreeMap<String, Vec<String>>,
}

impl ResponseService {
    /// Checks the integrations whenever that is due.
    pub(super) async fn watch_integrations(self: Arc<Self>) {
        // The check of a previous incarnation has been cancelled.
        self.request_integration_check();
        loop {
            if let Some(config) = self.begin_due_check() {
                let actuators = config.site.actuators.iter();
                let checks = actuators.map(|(name, actuator)| self.probe(name, actuator));
                let problems = join_all(checks).await;
                self.finish_check(config.site.actuators.keys().cloned().zip(problems).collect());
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    fn begin_due_check(&self) -> Option<Arc<ResponseConfig>> {
        let config = self.config()?;
        let mut checks = lock(&self.integration_checks);
        if checks.is_about(&config) && self.deps.clock.now() < checks.due_at {
            return None;
        }

        checks.checked = Some(Arc::clone(&config));
        checks.is_running = true;
        Some(config)
    }

    fn finish_check(&self, problems: BTreeMap<String, Vec<String>>) {
        let has_passed = problems.values().all(Vec::is_empty);
        let interval = if has_passed { CHECK_INTERVAL } else { RECHECK_INTERVAL };

        let mut checks = lock(&self.integration_checks);
        checks.is_running = false;
        checks.due_at = self.deps.clock.now() + interval;
        checks.problems = problems;
    }

    async fn probe(&self, name: &str, actuator: &Actuator) -> Vec<String> {
        if self.site().is_some_and(|site| site.unplaced_actuators().any(|other| other == name)) {
            return vec![Error::Unplaced(name.into()).to_string()];
        }

        let mut replies = Vec::new();
        loop {
            match actuator.probe(&replies) {
                Progress::Request(IoRequest::Pause { seconds }) => {
                    sleep(Duration::from_secs(seconds.into())).await;
                    replies.push(IoReply::Resumed);
                }
                Progress::Request(request) => {
                    replies.push(self.perform_request(request, Some(name)).await);
                }
                Progress::Done(problems) => return problems,
                Progress::Failed(reason) | Progress::Unknown(reason) => {
                    return vec![visible(&redact_urls(&reason))];
                }
            }
        }
    }

    pub(super) fn request_integration_check(&self) {
        lock(&self.integration_checks).checked = None;
    }

    /// Returns the result of the last check, and whether a newer one is due or running.
    pub fn integration_report(&self) -> IntegrationReport {
        let config = self.config();
        let checks = lock(&self.integration_checks);
        let is_current = config.is_some_and(|config| checks.is_about(&config));
        IntegrationReport {
            is_complete: is_current && !checks.is_running,
            problems: checks.problems.clone(),
        }
    }

    pub(super) fn integration_warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        for (name, problems) in self.integration_report().problems {
            warnings.extend(problems.iter().map(|problem| {
                format!(
                    "integration {name} failed its check: {problem}; see `watchfire respond check`"
                )
            }));
        }
        warnings
    }
}

impl IntegrationChecks {
    fn is_about(&self, config: &Arc<ResponseConfig>) -> bool {
        self.checked.as_ref().is_some_and(|checked| Arc::ptr_eq(checked, config))
    }
}
