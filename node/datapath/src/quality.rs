//! Runs the data quality checks of `detect` on the records that a node receives.
//!
//! A source is compared with the first records that this node received from it since it started.

use domain::{EventBatch, IntakeCounts, lock};
use host::clock::{Clock as _, SystemClock};
use monitor::health::{DataQualityIssue, HealthDetails};
use monitor::{Metrics, Reporter};
use quality::{QualityChange, QualityIssue, QualityMonitor};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use text::visible;

/// The sources that are checked at once. A further one waits until another is idle,
/// because replacing active ones would let none complete its baseline.
const MAX_SOURCES: usize = 256;

/// The issues of a source that has been idle for this long are no longer reported.
const IDLE_TIME: Duration = Duration::from_secs(3_600);

/// The warnings in `cluster status`. The health endpoint lists all issues.
const MAX_WARNINGS: usize = 10;

/// A sender, and the log if it sends each one separately.
type SourceKey = (String, Option<String>);

/// The quality monitors of a node's sources.
pub struct SourceQuality {
    clock: SystemClock,
    /// Each monitor with the time of its last use.
    monitors: Mutex<BTreeMap<SourceKey, (Arc<Mutex<QualityMonitor>>, Duration)>>,
}

impl Default for SourceQuality {
    fn default() -> Self {
        Self { clock: SystemClock::start(), monitors: Mutex::default() }
    }
}

/// Returns whether a change concerns the order and spacing of records.
const fn is_about_time(change: &QualityChange) -> bool {
    use QualityChange::{Ahead, Backwards, Gap, Silent, Stuck};
    matches!(change, Gap { .. } | Silent { .. } | Backwards { .. } | Ahead { .. } | Stuck)
}

impl SourceQuality {
    fn update(&self, sender: &str, log: Option<&str>, observe: impl FnOnce(&mut QualityMonitor)) {
        let (key, now) = ((sender.into(), log.map(Into::into)), self.clock.now());
        let mut monitors = lock(&self.monitors);
        if monitors.len() >= MAX_SOURCES && !monitors.contains_key(&key) {
            monitors.retain(|_, (_, at)| now < *at + IDLE_TIME);
            if monitors.len() >= MAX_SOURCES {
                return;
            }
        }
        let (monitor, used) = monitors.entry(key).or_default();
        *used = now;
        let monitor = Arc::clone(monitor);
        drop(monitors);
        observe(&mut lock(&monitor));
    }

    /// Checks the next batches of one log.
    pub fn observe_log(&self, sender: &str, log: &str, batches: &[(EventBatch, u64)]) {
        if !batches.is_empty() {
            self.update(sender, Some(log), |it| {
                batches.iter().for_each(|(batch, _)| it.observe(batch))
            });
        }
    }

    /// Checks batches of a pushed request, which may mix the logs of many hosts.
    pub fn observe_pushed(&self, sender: &str, batches: &[(EventBatch, u64)]) {
        self.update(sender, None, |it| {
            batches.iter().for_each(|(batch, _)| it.observe_events(batch))
        });
    }

    /// Checks the share of malformed records, once per pushed request.
    pub fn observe_request(&self, sender: &str, counts: IntakeCounts) {
        self.update(sender, None, |it| it.observe_request(counts));
    }

    fn issues(&self) -> Vec<DataQualityIssue> {
        let (now, monitors) = (self.clock.now(), lock(&self.monitors).clone());
        let active = monitors.into_iter().filter(|(_, (_, at))| now < *at + IDLE_TIME);
        let mut all = Vec::new();
        for ((sender, log), (monitor, _)) in active {
            // The logs in pushed requests are interleaved, so their times say nothing.
            let is_ongoing = |it: &QualityIssue| {
                it.until.is_none() && (log.is_some() || !is_about_time(&it.change))
            };
            let source =
                visible(&log.as_ref().map_or(sender.clone(), |log| format!("{sender} {log}")));
            all.extend(lock(&monitor).issues().into_iter().filter(is_ongoing).map(|issue| {
                DataQualityIssue {
                    source: source.clone(),
                    description: report::words::quality(&issue),
                }
            }));
        }
        all
    }
}

impl Reporter for SourceQuality {
    fn warnings(&self) -> Vec<String> {
        let issues = self.issues();
        let warning = |DataQualityIssue { source, description }: &DataQualityIssue| {
            format!("source {source}: {description}; check whether its configuration has changed")
        };
        let more = issues.len().checked_sub(MAX_WARNINGS).filter(|more| *more > 0);
        let more = more.map(|more| format!("{more} more data quality issues; see /api/v1/health"));
        issues.iter().take(MAX_WARNINGS).map(warning).chain(more).collect()
    }

    fn metrics(&self, out: &mut Metrics) {
        let help = "Ongoing changes in the quality of received records.";
        out.one(("data_quality_issues", "gauge", help), self.issues().len() as f64);
    }

    fn health(&self, out: &mut HealthDetails) {
        out.data_quality.extend(self.issues());
    }
}
