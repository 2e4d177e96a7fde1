//! The line formats of machine channels.

use super::change::Change;
use super::{cef, ecs, leef};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

/// An output format for findings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Format {
    /// OCSF 1.8 as JSON.
    #[default]
    Ocsf,
    /// The Elastic Common Schema as JSON.
    Ecs,
    /// ArcSight Common Event Format.
    Cef,
    /// QRadar Log Event Extended Format.
    Leef,
}

impl Format {
    /// Formats a finding as one line, without a newline.
    pub fn line(self, change: &Change) -> String {
        match self {
            Self::Ocsf => ocsf(change).to_string(),
            Self::Ecs => ecs::document(change).to_string(),
            Self::Cef => cef::line(change),
            Self::Leef => leef::line(change),
        }
    }
}

/// Formats a finding as OCSF. A retried message keeps its ID even if the counts have grown.
pub fn ocsf(change: &Change) -> Value {
    let threat = change.record.threat();
    let mut told = pipeline::findings::finding(&threat, &[], host::VERSION, change.activity);
    told["metadata"]["uid"] = change.id().into();
    told
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::hostile;
    use cluster::replication::Record;
    use regions::threats::Count;
    use threat::Threat;

    #[test]
    fn a_finding_is_one_line_in_each_form() {
        let change = Change::since(None, hostile());
        for format in [Format::Ocsf, Format::Ecs, Format::Cef, Format::Leef] {
            assert!(!format.line(&change).contains(['\r', '\n']), "{format:?}");
        }
    }

    #[test]
    fn a_message_keeps_its_id_while_events_are_counted() {
        let first = hostile();
        let threat = Threat { count: 99, ..first.threat() };
        let count = Count { source: 1, segment: 1, offset: 200, verdicts: 99 };
        let uid = |record| ocsf(&Change::since(None, record))["metadata"]["uid"].clone();
        assert_eq!(uid(first), uid(Record::of(&threat, count)));
    }
}
