//! The line formats of machine channels.

use super::change::FindingUpdate;
use super::{cef, ecs, leef};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

/// An output format for findings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum OutputFormat {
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

impl OutputFormat {
    pub(crate) const fn has_confidence(self) -> bool {
        matches!(self, Self::Ocsf)
    }

    /// Formats a finding as one line, without a newline.
    pub fn line(self, change: &FindingUpdate) -> String {
        match self.value(change) {
            Value::String(line) => line,
            object => object.to_string(),
        }
    }

    /// Formats a finding as a JSON object, or as a string if the format is not JSON.
    pub fn value(self, change: &FindingUpdate) -> Value {
        match self {
            Self::Ocsf => ocsf(change),
            Self::Ecs => ecs::document(change),
            Self::Cef => cef::line(change).into(),
            Self::Leef => leef::line(change).into(),
        }
    }
}

/// Formats a finding as OCSF. A retried message keeps its ID even if the counts have grown.
pub fn ocsf(change: &FindingUpdate) -> Value {
    let mut json = if let Some(incident) = change.incident() {
        incident.to_ocsf(change.activity)
    } else {
        let finding = change.record.to_finding();
        let mut json = pipeline::findings::to_ocsf(&finding, &[], host::VERSION, change.activity);
        pipeline::findings::set_confidence(&mut json, change.confidence);
        json
    };
    json["metadata"]["uid"] = change.id().into();
    if let Some(region) = &change.detached_region {
        json["unmapped"]["watchfire"]["detached_region"] = region.as_str().into();
    }
    json
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::hostile;
    use cluster::replication::ReplicatedFinding;
    use coordination::findings::SourceCount;
    use domain::Finding;

    #[test]
    fn every_format_yields_one_line() {
        let change = FindingUpdate::since(None, hostile());
        for format in [OutputFormat::Ocsf, OutputFormat::Ecs, OutputFormat::Cef, OutputFormat::Leef]
        {
            assert!(!format.line(&change).contains(['\r', '\n']), "{format:?}");
        }
    }

    #[test]
    fn every_format_marks_only_the_messages_of_a_detached_region() {
        let plain = FindingUpdate::since(None, hostile());
        let mut marked = plain.clone();
        marked.detached_region = Some("antarctica".into());

        for format in [OutputFormat::Ocsf, OutputFormat::Ecs, OutputFormat::Cef, OutputFormat::Leef]
        {
            assert!(format.line(&marked).contains("antarctica"), "{format:?}");
            assert!(!format.line(&plain).contains("detached"), "{format:?}");
        }
        assert_eq!(marked.id(), plain.id());
    }

    #[test]
    fn message_id_is_stable_as_counts_grow() {
        let first = hostile();
        let finding = Finding { count: 99, ..first.to_finding() };
        let count = SourceCount { source: 1, segment: 1, offset: 200, verdicts: 99 };
        let uid = |record| ocsf(&FindingUpdate::since(None, record))["metadata"]["uid"].clone();
        assert_eq!(uid(first), uid(ReplicatedFinding::from_finding(&finding, count)));
    }
}
