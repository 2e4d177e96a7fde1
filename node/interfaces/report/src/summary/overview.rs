//! The part of the manager's report that names the incidents, and what was found where.

use super::{DAY_SECS, SummaryInputs, Table};
use domain::{Classification, Severity, Timestamp};
use formatting::{number, plural, visible};
use incidents::{IncidentList, IncidentRecord};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The numbers of incidents and entities listed, chosen to fit on two printed pages.
const MAX_INCIDENTS: usize = 12;
const MAX_ENTITIES: usize = 8;

/// The opening of the report, which the console and the PDF share word for word.
pub struct Overview {
    pub headline: String,
    /// One sentence each about the incidents and the findings.
    pub incidents: String,
    pub findings: String,
    /// The open incidents in the order of the queue, and then those closed in the period.
    pub top_incidents: Vec<IncidentRecord>,
    pub unlisted_incidents: u64,
    pub(super) tables: [Table; 2],
}

/// Describes the open incidents, such as "3 open incidents (1 critical, 2 low)".
pub fn describe_open(incidents: &IncidentList) -> String {
    let counts = Severity::ALL.into_iter().rev().filter_map(|severity| {
        let count =
            incidents.open().filter(|incident| incident.summary.severity == severity).count()
                as u64;
        (count > 0).then(|| format!("{} {}", number(count), severity.name().to_lowercase()))
    });
    let counts = counts.collect::<Vec<_>>().join(", ");
    match incidents.open().count() as u64 {
        0 => "no open incidents".into(),
        total => format!("{} ({counts})", plural(total, "open incident", "open incidents")),
    }
}

impl Overview {
    pub(super) fn new(inputs: &SummaryInputs<'_>, days: u16, now: Timestamp) -> Self {
        let length = f64::from(days) * DAY_SECS;
        let from = now.plus_secs(-length);
        let period = if days == 1 { "24 hours".to_owned() } else { format!("{days} days") };

        let was_open = |incident: &&IncidentRecord| {
            !incident.is_closed() || incident.closed_at.unwrap_or(incident.summary.last_seen) > from
        };
        let active: Vec<_> = inputs.incidents.incidents.iter().filter(was_open).collect();
        let closed = active.iter().filter(|incident| incident.is_closed()).count() as u64;

        // The arrays are the columns of the tables: the findings of this and the previous period
        // for a class, and the events of this period for an entity.
        let mut by_class = BTreeMap::<String, [u64; 2]>::new();
        let mut by_entity = BTreeMap::<String, [u64; 1]>::new();
        let mut labels = Vec::new();
        for finding in &inputs.findings {
            let periods_ago = (now.since(finding.last_seen) / length) as usize;
            if periods_ago < 2 {
                by_class.entry(finding.class.title().into()).or_default()[periods_ago] += 1;
            }
            if periods_ago == 0 {
                by_entity.entry(finding.entity.to_string()).or_default()[0] += finding.verdicts();
                labels.push(finding.classification());
            }
        }

        let labelled =
            |label| number(labels.iter().filter(|own| **own == Some(label)).count() as u64);
        let findings = format!(
            "{} events in this period ({} in the previous one): {} true positive, {} false \
             positive.",
            plural(labels.len() as u64, "finding has", "findings have"),
            number(by_class.values().map(|[_, previous]| previous).sum()),
            labelled(Classification::TruePositive),
            labelled(Classification::FalsePositive),
        );
        let count = plural(active.len() as u64, "incident", "incidents");
        Self {
            headline: format!("{count} in the last {period}"),
            incidents: format!("{} closed, {}.", number(closed), describe_open(inputs.incidents)),
            findings,
            unlisted_incidents: active.len().saturating_sub(MAX_INCIDENTS) as u64,
            top_incidents: active.into_iter().take(MAX_INCIDENTS).cloned().collect(),
            tables: [class_table(by_class), entity_table(by_entity)],
        }
    }
}

fn class_table(counts: BTreeMap<String, [u64; 2]>) -> Table {
    Table {
        id: "kinds",
        title: "Findings by class",
        columns: &["Class", "This period", "Previous"],
        rows: largest_first(counts).collect(),
        empty: "No findings.",
    }
}

fn entity_table(counts: BTreeMap<String, [u64; 1]>) -> Table {
    Table {
        id: "busiest",
        title: "Top hosts and accounts by matching events",
        columns: &["Host or account", "Events"],
        rows: largest_first(counts).take(MAX_ENTITIES).collect(),
        empty: "None.",
    }
}

fn largest_first<const N: usize>(
    counts: BTreeMap<String, [u64; N]>,
) -> impl Iterator<Item = Vec<String>> {
    let mut rows = Vec::from_iter(counts);
    rows.sort_by_key(|(_, counts)| Reverse(*counts));
    rows.into_iter()
        .map(|(name, counts)| [visible(&name)].into_iter().chain(counts.map(number)).collect())
}
