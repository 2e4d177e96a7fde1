//! Incidents as a role sees them that is limited to pseudonyms.
//!
//! They are built from fixed vocabulary, numbers and pseudonyms only. Titles, comments and events
//! are free text, and IDs are hashes of names that could be guessed, so all of them are left out.

use cluster::replication::ReplicatedFinding;
use domain::entity::Entity;
use domain::{FindingId, Severity};
use formatting::time;
use incidents::IncidentRecord;
use serde::Serialize;
use utoipa::ToSchema;

pub const PAGE_SIZE: usize = 100;
/// The findings that are listed per incident.
const MAX_FINDINGS: usize = 20;

const PSEUDONYM_DIGITS: usize = 10;

/// Derives pseudonyms from a cluster's secret.
#[derive(Clone, Copy)]
pub struct Pseudonyms(pub [u8; 32]);

/// An incident without names.
#[derive(Serialize, ToSchema)]
pub struct PseudonymousIncident {
    /// The pseudonym of the host or account that it is about.
    pub entity: String,
    /// The severity.
    pub severity: Severity,
    /// `open`, `in_progress` or `closed`.
    #[schema(value_type = String)]
    pub status: coordination::findings::TriageStatus,
    /// The time of its opening.
    pub opened: String,
    /// The number of its findings.
    pub finding_count: usize,
    /// Up to 20 of them.
    pub findings: Vec<PseudonymousFinding>,
}

/// A finding without names.
#[derive(Serialize, ToSchema)]
pub struct PseudonymousFinding {
    /// The pseudonym of the host or account that it is about.
    pub entity: String,
    /// The kind of attack.
    pub activity: &'static str,
    /// The ATT&CK technique.
    pub technique: Option<String>,
    /// The time of its first event.
    pub first_seen: String,
    /// The number of its events.
    pub events: u64,
    /// The pseudonyms of the other parties.
    pub targets: Vec<String>,
}

impl Pseudonyms {
    /// Returns the pseudonym of a name, which is the same wherever and in whichever case it
    /// appears.
    pub fn of(self, name: &str) -> String {
        let hash = blake3::keyed_hash(&self.0, name.to_lowercase().as_bytes());
        format!("p-{}", &hash.to_hex()[..PSEUDONYM_DIGITS])
    }

    fn of_entity(self, entity: &Entity) -> String {
        entity.with_text(|name| self.of(name))
    }

    fn finding(self, finding: &ReplicatedFinding) -> PseudonymousFinding {
        PseudonymousFinding {
            entity: self.of_entity(&finding.entity),
            activity: finding.name(),
            technique: finding.technique.as_ref().map(ToString::to_string),
            first_seen: time(finding.first_seen),
            events: finding.verdicts(),
            targets: finding.targets.iter().map(|name| self.of(name)).collect(),
        }
    }

    pub fn incident(
        self,
        incident: &IncidentRecord,
        finding: impl Fn(FindingId) -> Option<ReplicatedFinding>,
    ) -> PseudonymousIncident {
        let listed = incident.findings().filter_map(finding).take(MAX_FINDINGS);
        PseudonymousIncident {
            entity: self.of_entity(&incident.summary.entity),
            severity: incident.summary.severity,
            status: incident.status,
            opened: time(incident.opened_at),
            finding_count: incident.findings().count(),
            findings: listed.map(|finding| self.finding(&finding)).collect(),
        }
    }

    /// Returns the name in a finding that has this pseudonym.
    pub fn reveal(self, pseudonym: &str, finding: &ReplicatedFinding) -> Option<String> {
        let targets = finding.targets.iter().map(ToString::to_string);
        [finding.entity.to_string()]
            .into_iter()
            .chain(targets)
            .find(|name| self.of(name) == pseudonym)
    }
}
