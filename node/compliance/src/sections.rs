//! The topics of the evidence, and the controls that each supports.

use report::controls::{EvidenceSection, Framework};

/// In the order of the report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Topic {
    Sources,
    Gaps,
    Retention,
    Encryption,
    Access,
    AccessChanges,
    RuleChanges,
    ResponseTimes,
    Incidents,
    DataRequests,
    AuditChain,
}

impl Topic {
    /// Returns the ID, the title, and the controls in the order of [`Framework::ALL`].
    const fn describe(self) -> (&'static str, &'static str, [&'static str; 3]) {
        match self {
            Self::Sources => {
                ("sources", "Log sources", ["CC7.2", "10.2.1, 10.4.1.1", "Art. 32(1)(b)"])
            }
            Self::Gaps => ("gaps", "Coverage and gaps", ["CC7.2", "10.7.2", "Art. 32(1)(b), (d)"]),
            Self::Retention => ("retention", "Retention", ["C1.1, C1.2", "10.5.1", "Art. 5(1)(e)"]),
            Self::Encryption => {
                ("encryption", "Encryption at rest", ["CC6.1", "10.3.1", "Art. 32(1)(a)"])
            }
            Self::Access => {
                ("access", "Access", ["CC6.1, CC6.3", "7.2.4, 10.3.1", "Art. 25(2), 32(4)"])
            }
            Self::AccessChanges => {
                ("access_changes", "Changes of access", ["CC6.2, CC6.3", "10.2.1.5", "Art. 32(4)"])
            }
            Self::RuleChanges => (
                "rule_changes",
                "Changes of rules and settings",
                ["CC8.1", "6.5.1, 10.2.1.2", "Art. 24(1)"],
            ),
            Self::ResponseTimes => (
                "response_times",
                "Incident response times",
                ["CC7.3, CC7.4", "10.4.3, 12.10.5", "Art. 33(1)"],
            ),
            Self::Incidents => (
                "incidents",
                "High and critical incidents",
                ["CC7.3, CC7.4", "10.4.3, 12.10.5", "Art. 33(5)"],
            ),
            Self::DataRequests => (
                "data_requests",
                "Searches, exports, erasures and legal holds",
                ["CC6.7, C1.2", "10.2.1.3", "Art. 15, 17"],
            ),
            Self::AuditChain => (
                "audit_chain",
                "Integrity of the audit log",
                ["CC2.1, CC7.2", "10.3.2, 10.3.4", "Art. 5(2)"],
            ),
        }
    }
}

pub(crate) struct Table {
    pub topic: Topic,
    pub note: String,
    pub columns: &'static [&'static str],
    pub rows: Vec<Vec<String>>,
}

impl Table {
    pub fn into_section(self, framework: Framework) -> EvidenceSection {
        let (id, title, controls) = self.topic.describe();
        let printable = |row: Vec<String>| row.iter().map(|cell| text::visible(cell)).collect();
        let (columns, rows) =
            (self.columns.to_vec(), self.rows.into_iter().map(printable).collect());
        EvidenceSection {
            id,
            title,
            controls: controls[framework as usize],
            note: self.note,
            columns,
            rows,
        }
    }
}
