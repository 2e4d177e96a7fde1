//! Evidence of the log sources, and of the hours without events.

use crate::Period;
use crate::sections::{Table, Topic};
use admin::source_monitor::SourceList;
use admin::{Error, FindingSource};
use datapath::accounting::dated_series;
use domain::Timestamp;
use domain::hours::CounterKind;
use std::collections::BTreeMap;
use std::ops::Range;
use text::time;

/// The gaps that are listed per source, longest first.
const MAX_GAPS: usize = 3;

pub(crate) fn sources(list: &SourceList) -> Table {
    let rows = list.sources.iter().map(|it| {
        let state = format!("{:?}", it.state).to_lowercase();
        vec![
            it.name.clone(),
            state,
            it.last_received.clone(),
            it.received.to_string(),
            it.unanalyzed.to_string(),
        ]
    });
    Table {
        topic: Topic::Sources,
        note: "Senders, files and hosts at the time of collection, with their records of the \
               last hour. Compare them with your asset inventory: a system that never sent logs \
               is not listed."
            .into(),
        columns: &["Source", "State", "Last received", "Records", "Not analyzed"],
        rows: rows.collect(),
    }
}

/// Returns the runs of `hours` that are not in `active`, which must be sorted and within them.
fn missing(active: impl Iterator<Item = i64>, hours: &Range<i64>) -> Vec<Range<i64>> {
    let mut next = hours.start;
    let gaps = active.chain([hours.end]).map(|hour| std::mem::replace(&mut next, hour + 1)..hour);
    gaps.filter(|gap| !gap.is_empty()).collect()
}

/// Returns the source of a stream. Rotations, restarts, partitions and objects all begin new
/// streams, whose ends are not gaps.
fn stream_source(stream: &str) -> &str {
    let has_parts = stream.starts_with("s3:") || stream.starts_with("kafka:");
    stream.split(|c| c == '#' || has_parts && c == '/').next().unwrap_or(stream)
}

pub(crate) async fn gaps(source: &FindingSource, period: Period) -> Result<Table, Error> {
    let hours = period.from.hour()..period.to.plus_secs(-1e-6).hour() + 1;
    let mut events: BTreeMap<String, BTreeMap<i64, u64>> = BTreeMap::new();
    events.insert("(all sources)".into(), BTreeMap::new());
    source
        .for_each_hour(hours.clone(), |counts| {
            for ((source, kind), count) in counts.counts.iter().filter(|(_, count)| **count > 0) {
                let source = if source.is_empty() {
                    "(other sources)"
                } else {
                    dated_series(stream_source(source))
                };
                if matches!(kind, CounterKind::Events(_)) {
                    for name in ["(all sources)", source] {
                        *events
                            .entry(name.to_owned())
                            .or_default()
                            .entry(counts.hour)
                            .or_default() += count;
                    }
                }
            }
        })
        .await?;
    let row = |(name, counts): (String, BTreeMap<i64, u64>)| {
        let mut gaps = missing(counts.keys().copied(), &hours);
        gaps.sort_by_key(|gap| gap.start - gap.end);
        let describe = |gap: &Range<i64>| {
            let start = Timestamp::from_micros(gap.start * 3_600_000_000);
            format!("{} h from {}", gap.end - gap.start, time(start))
        };
        let longest: Vec<String> = gaps.iter().take(MAX_GAPS).map(describe).collect();
        let covered = format!("{} of {}", counts.len(), hours.end - hours.start);
        vec![
            name,
            counts.values().sum::<u64>().to_string(),
            covered,
            gaps.len().to_string(),
            longest.join("; "),
        ]
    };
    Ok(Table {
        topic: Topic::Gaps,
        note:
            "Analyzed events by the hour of their own time stamp. A gap is a run of hours without \
               events, whether the source was down, quiet or not yet connected."
                .into(),
        columns: &["Source", "Events", "Hours with events", "Gaps", "Longest gaps"],
        rows: events.into_iter().map(row).collect(),
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn streams_are_grouped_by_source() {
        let streams =
            ["http:a#7461", "web1:/log/auth#0a1b2c3d", "s3:trail/2026/a.gz#01", "kafka:b/3#1"];
        let sources = ["http:a", "web1:/log/auth", "s3:trail", "kafka:b"];
        assert_eq!(streams.map(super::stream_source), sources);
    }

    #[test]
    fn gaps_include_both_ends_of_the_period() {
        assert_eq!(super::missing([2, 3, 6].into_iter(), &(0..9)), [0..2, 4..6, 7..9]);
        assert_eq!(super::missing([0, 1].into_iter(), &(0..2)), []);
    }
}
