//! The topics of the evidence, and the controls that each supports.
//!
//! The *evidence* is a report for auditors, with one table per topic. A *control* is a requirement
//! of SOC 2, PCI DSS or the GDPR, given by its number.

use report::controls::{EvidenceSection, Framework};
use strum::IntoStaticStr;

/// In the order of the report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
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
    const fn id(self) -> &'static str {
        self.into_str()
    }

    const fn title(self) -> &'static str {
        match self {
            Self::Sources => "Log sources",
            Self::Gaps => "Coverage and gaps",
            Self::Retention => "Retention",
            Self::Encryption => "Encryption at rest",
            Self::Access => "Access",
            Self::AccessChanges => "Changes of access",
            Self::RuleChanges => "Changes of rules and settings",
            Self::ResponseTimes => "Incident response times",
            Self::Incidents => "High and critical incidents",
            Self::DataRequests => "Searches, exports, erasures and legal holds",
            Self::AuditChain => "Integrity of the audit log",
        }
    }

    /// Returns the controls of `framework` that the topic supports.
    const fn controls(self, framework: Framework) -> &'static str {
        let (soc2, pci, gdpr) = match self {
            Self::Sources => ("CC7.2", "10.2.1, 10.4.1.1", "Art. 32(1)(b)"),
            Self::Gaps => ("CC7.2", "10.7.2", "Art. 32(1)(b), (d)"),
            Self::Retention => ("C1.1, C1.2", "10.5.1", "Art. 5(1)(e)"),
            Self::Encryption => ("CC6.1", "10.3.1", "Art. 32(1)(a)"),
            Self::Access => ("CC6.1, CC6.3", "7.2.4, 10.3.1", "Art. 25(2), 32(4)"),
            Self::AccessChanges => ("CC6.2, CC6.3", "10.2.1.5", "Art. 32(4)"),
            Self::RuleChanges => ("CC8.1", "6.5.1, 10.2.1.2", "Art. 24(1)"),
            Self::ResponseTimes => ("CC7.3, CC7.4", "10.4.3, 12.10.5", "Art. 33(1)"),
            Self::Incidents => ("CC7.3, CC7.4", "10.4.3, 12.10.5", "Art. 33(5)"),
            Self::DataRequests => ("CC6.7, C1.2", "10.2.1.3", "Art. 15, 17"),
            Self::AuditChain => ("CC2.1, CC7.2", "10.3.2, 10.3.4", "Art. 5(2)"),
        };

        match framework {
            Framework::Soc2 => soc2,
            Framework::Pci => pci,
            Framework::Gdpr => gdpr,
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
    /// Adds the topic's title and controls, and makes control characters in the cells visible.
    pub fn into_section(self, framework: Framework) -> EvidenceSection {
        let printable =
            |row: Vec<String>| row.iter().map(|cell| formatting::visible(cell)).collect();
        EvidenceSection {
            id: self.topic.id(),
            title: self.topic.title(),
            controls: self.topic.controls(framework),
            note: self.note,
            columns: self.columns.to_vec(),
            rows: self.rows.into_iter().map(printable).collect(),
        }
    }
}
