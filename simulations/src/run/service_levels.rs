//! The measures of the `availability` workload. Without observations, they are infinite.
//!
//! A *probe* is one attempt of a client to use a service, with its duration and any error. Shares
//! are in percent.

use crate::journal::{JournalEntry, JournalEvent, Probe, Resources, Service};

/// Returns `None` if `name` is another workload's measure.
pub fn measure<'a>(name: &str, entries: impl Iterator<Item = &'a JournalEntry>) -> Option<f64> {
    let events = entries.map(|entry| &entry.event);
    let value = match name {
        "ingest_failed_share" => failed_share(&probes(events, Service::Ingest)),
        "search_failed_share" => failed_share(&probes(events, Service::Search)),
        "api_failed_share" => failed_share(&probes(events, Service::Api)),
        "notification_missed_share" => failed_share(&probes(events, Service::Notification)),
        "notification_delay_p50" => percentile(probes(events, Service::Notification), 50),
        "notification_delay_p99" => percentile(probes(events, Service::Notification), 99),
        "memory_growth_share" => growth(events, |used| used.memory_bytes),
        "disk_growth_share" => growth(events, |used| used.disk_bytes),
        "thread_growth_share" => growth(events, |used| used.threads),
        _ => return None,
    };
    Some(value.unwrap_or(f64::INFINITY))
}

fn probes<'a>(events: impl Iterator<Item = &'a JournalEvent>, service: Service) -> Vec<&'a Probe> {
    let selected = events.filter_map(|event| match event {
        JournalEvent::Probed(probe) if probe.service == service => Some(probe),
        _ => None,
    });
    selected.collect()
}

fn failed_share(probes: &[&Probe]) -> Option<f64> {
    let failed = probes.iter().filter(|probe| probe.error.is_some()).count();
    (!probes.is_empty()).then(|| failed as f64 * 100.0 / probes.len() as f64)
}

fn percentile(mut probes: Vec<&Probe>, percent: usize) -> Option<f64> {
    probes.sort_by_key(|probe| probe.took);
    Some(probes.get(probes.len() * percent / 100)?.took as f64)
}

/// Compares the peak of the last quarter of the run with that of the second, in percent. The first
/// quarter is the warm-up.
fn growth<'a>(
    events: impl Iterator<Item = &'a JournalEvent>,
    value: fn(&Resources) -> u64,
) -> Option<f64> {
    let samples = events.filter_map(|event| match event {
        JournalEvent::Used(resources) => Some(value(resources)),
        _ => None,
    });
    let samples: Vec<u64> = samples.collect();
    let quarter = samples.len() / 4;
    let early = samples[quarter..2 * quarter].iter().max()?;
    let late = samples[3 * quarter..].iter().max()?;
    Some((*late as f64 / *early as f64 - 1.0) * 100.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::journal::Journal;

    #[test]
    fn measures_count_their_own_service_and_skip_the_warm_up() {
        let mut journal = Journal::default();
        for (took, threads) in [(1, 90), (2, 10), (3, 11), (60, 15)] {
            let error = (took == 60).then(String::new);
            let probe = Probe { service: Service::Notification, took, error };
            journal.record(0, None, JournalEvent::Probed(probe));
            journal.record(
                0,
                None,
                JournalEvent::Used(Resources { threads, ..Default::default() }),
            );
        }
        let value = |name| measure(name, journal.entries.iter()).unwrap();

        assert_eq!(value("notification_missed_share"), 25.0);
        assert_eq!(value("notification_delay_p50"), 3.0);
        assert_eq!(value("notification_delay_p99"), 60.0);
        assert_eq!(value("thread_growth_share"), 50.0);
        assert_eq!(value("ingest_failed_share"), f64::INFINITY);
    }
}
