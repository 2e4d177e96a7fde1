//! Gathers an incident's story, and all that its case report shows.

use super::{Error, FindingSource};
use host::files::Sha256;
use incidents::investigation::EvidenceFile;
use incidents::{IncidentId, IncidentRecord};
use report::IncidentEvidence;
use report::case::Case;
use report::story_views::StoryView;
use report::timeline_file::TimelineFormat;

impl FindingSource {
    /// Returns the answers about an incident, and its main steps.
    pub async fn story(&self, incident: &IncidentRecord) -> Result<StoryView, Error> {
        let attack = self.attack_steps(incident.id, &incident.summary.findings).await?;
        Ok(StoryView::from(&IncidentEvidence {
            incident: incident.summary.clone(),
            examples: Vec::new(),
            steps: attack.steps,
            investigation: attack.investigation,
            missing_nodes: attack.missing,
        }))
    }

    pub async fn case(&self, id: IncidentId) -> Result<Case, Error> {
        let incident = self.incident(id).await?;
        let history = self.incident_history(incident.id).await?;
        let evidence = self.with_evidence(incident.summary.clone()).await?;

        let mut timeline = self.export_timeline(incident.id, TimelineFormat::Csv).await?;
        let mut hash = Sha256::default();
        while let Some(part) = timeline.next_part(self).await? {
            hash.update(&part);
        }

        let name = format!("{}-timeline.csv", incident.id);
        let mut files = vec![EvidenceFile { name, sha256: hash.finish() }];
        files.extend(evidence.investigation.iter().flat_map(|own| own.files.iter().cloned()));
        Ok(Case { incident, evidence, history, files, timeline_gap: timeline.gap() })
    }
}
