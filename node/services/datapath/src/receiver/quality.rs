//! Runs the data quality checks of `detect` on the records that a node receives.
//!
//! A source is compared with the first records that this node received from it since it started.
//! Missing fields are counted over the same time.

use archive::PositionedBatch;
use data_quality::{QualityChange, QualityIssue, QualityMonitor};
use domain::{IntakeCounts, lock};
use formatting::visible;
use host::clock::{Clock as _, SystemClock};
use observability::health::{DataQualityIssue, HealthDetails, MissingSourceField};
use observability::{Metrics, Reporter, gauge};
use pipeline::missing_fields::{FieldCounts, MissingField};
use smart_default::SmartDefault;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The sources that are checked at once. A further one waits until another is idle,
/// because replacing active ones would let none complete its baseline.
const MAX_SOURCES: usize = 256;

/// The issues of a source that has been idle for this long are no longer reported.
const IDLE_TIME: Duration = Duration::from_secs(3_600);

/// The warnings in `cluster status`. The health endpoint lists all issues.
const MAX_WARNINGS: usize = 10;

/// A sender, and the log if it sends each one separately.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct SourceKey {
    sender: String,
    log: Option<String>,
}

impl SourceKey {
    fn name(&self) -> String {
        match &self.log {
            Some(log) => visible(&format!("{} {log}", self.sender)),
            None => visible(&self.sender),
        }
    }
}

#[derive(Default)]
struct Monitor {
    quality: QualityMonitor,
    fields: FieldCounts,
    /// The offset up to which streams have delivered the log.
    streamed_until: u64,
}

impl Monitor {
    fn observe_log(&mut self, batches: &[PositionedBatch]) {
        for PositionedBatch { batch, start } in batches {
            if *start >= self.streamed_until {
                self.quality.observe(batch);
                self.fields.observe(batch);
            }
        }
    }
}

#[derive(Clone, Default)]
struct MonitoredSource {
    monitor: Arc<Mutex<Monitor>>,
    used_at: Duration,
}

impl MonitoredSource {
    fn is_active(&self, now: Duration) -> bool {
        now < self.used_at + IDLE_TIME
    }
}

/// The quality monitors of a node's sources.
#[derive(SmartDefault)]
pub struct SourceQuality {
    #[default(SystemClock::start())]
    clock: SystemClock,
    monitors: Mutex<BTreeMap<SourceKey, MonitoredSource>>,
}

/// Returns whether a change concerns the order and spacing of records.
const fn is_about_time(change: &QualityChange) -> bool {
    use QualityChange::{Ahead, Backwards, Gap, Silent, Stuck};
    matches!(change, Gap { .. } | Silent { .. } | Backwards { .. } | Ahead { .. } | Stuck)
}

impl SourceQuality {
    /// Passes a source's monitor to `observe`, unless the source is new and there is no room.
    fn update(&self, sender: &str, log: Option<&str>, observe: impl FnOnce(&mut Monitor)) {
        let key = SourceKey { sender: sender.into(), log: log.map(Into::into) };
        let now = self.clock.now();

        let mut monitors = lock(&self.monitors);
        if monitors.len() >= MAX_SOURCES && !monitors.contains_key(&key) {
            monitors.retain(|_, source| source.is_active(now));
            if monitors.len() >= MAX_SOURCES {
                return;
            }
        }

        let source = monitors.entry(key).or_default();
        source.used_at = now;
        let monitor = Arc::clone(&source.monitor);
        drop(monitors);
        observe(&mut lock(&monitor));
    }

    /// Checks the next batches of one log.
    pub fn observe_log(&self, sender: &str, log: &str, batches: &[PositionedBatch]) {
        if !batches.is_empty() {
            self.update(sender, Some(log), |monitor| monitor.observe_log(batches));
        }
    }

    /// Checks batches of a stream. They are not acknowledged yet, and are skipped if they return.
    pub fn observe_streamed(&self, sender: &str, log: &str, batches: &[PositionedBatch]) {
        let Some(last) = batches.last() else { return };
        self.update(sender, Some(log), |monitor| {
            monitor.observe_log(batches);
            monitor.streamed_until = monitor.streamed_until.max(last.batch.end_offset);
        });
    }

    /// Checks batches of a pushed request, which may mix the logs of many hosts.
    pub fn observe_pushed(&self, sender: &str, batches: &[PositionedBatch]) {
        self.update(sender, None, |monitor| {
            for PositionedBatch { batch, .. } in batches {
                monitor.quality.observe_events(batch);
                monitor.fields.observe(batch);
            }
        });
    }

    /// Checks the share of malformed records, once per pushed request.
    pub fn observe_request(&self, sender: &str, counts: IntakeCounts) {
        self.update(sender, None, |monitor| monitor.quality.observe_request(counts));
    }

    fn active_sources(&self) -> BTreeMap<SourceKey, MonitoredSource> {
        let now = self.clock.now();
        let mut monitors = lock(&self.monitors).clone();
        monitors.retain(|_, source| source.is_active(now));
        monitors
    }

    fn missing_fields(&self) -> Vec<MissingSourceField> {
        let mut all = Vec::new();
        for (key, MonitoredSource { monitor, .. }) in self.active_sources() {
            for MissingField { class, field, missing, events } in lock(&monitor).fields.missing() {
                let source = key.name();
                all.push(MissingSourceField {
                    source,
                    class: class.name().to_owned(),
                    field,
                    missing,
                    events,
                });
            }
        }
        all
    }

    /// Returns the selected ongoing issues of the active sources.
    fn issues(&self, is_selected: impl Fn(&QualityIssue) -> bool) -> Vec<DataQualityIssue> {
        let mut ongoing = Vec::new();
        for (key, MonitoredSource { monitor, .. }) in self.active_sources() {
            for issue in lock(&monitor).quality.issues() {
                // The logs in pushed requests are interleaved, so their times say nothing.
                let is_meaningful = key.log.is_some() || !is_about_time(&issue.change);
                if issue.until.is_none() && is_meaningful && is_selected(&issue) {
                    let description = data_quality::describe_issue(&issue);
                    ongoing.push(DataQualityIssue { source: key.name(), description });
                }
            }
        }
        ongoing
    }
}

impl Reporter for SourceQuality {
    fn warnings(&self) -> Vec<String> {
        let issues = self.issues(QualityIssue::is_fault);
        let warning = |DataQualityIssue { source, description }: &DataQualityIssue| {
            format!("source {source}: {description}; check whether its configuration has changed")
        };

        let mut warnings: Vec<String> = issues.iter().take(MAX_WARNINGS).map(warning).collect();
        if issues.len() > MAX_WARNINGS {
            let more = issues.len() - MAX_WARNINGS;
            warnings.push(format!("{more} more data quality issues; see /api/v1/health"));
        }
        warnings
    }

    fn metrics(&self, out: &mut Metrics) {
        let help = "Ongoing changes in the quality of received records.";
        out.one(gauge("data_quality_issues", help), self.issues(|_| true).len() as f64);
    }

    fn health(&self, out: &mut HealthDetails) {
        out.data_quality.extend(self.issues(|_| true));
        out.missing_fields.extend(self.missing_fields());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sender::decoder;

    #[test]
    fn resent_part_of_a_stream_is_checked_once() {
        let line = "Jan 10 10:00:00 gate sshd[1]: Failed password for root from 10.1.0.7 port 22\n";
        let mut decoder = decoder(&parsers::DecoderOptions::default(), None);
        decoder.push(line.repeat(200).as_bytes());
        let mut batch = decoder.flush_batch().unwrap();
        for event in &mut batch.events {
            event.user = None;
        }
        let batches = [PositionedBatch { batch, start: 0 }];

        let quality = SourceQuality::default();
        quality.observe_streamed("ann", "auth", &batches);
        quality.observe_log("ann", "auth", &batches);
        assert_eq!(quality.missing_fields()[0].events, 200);
    }
}
