//! Reads and changes incidents, whether they are in a local store or in a cluster.
//!
//! Where a result is nested, the outer error is a failure of the store or the connection, and the
//! inner one a refusal of the request, such as for an unknown incident.

use super::{Error, FindingSource, NodeClient};
use coordination::clock::Stamp;
use domain::{Incident, Severity, Text};
use host::clock::wall;
use incident_service::client::IncidentClient;
use incident_service::{Outcome, RiskQuery, SettledKey, local};
use incidents::risk::EntityRisk;
use incidents::{
    Action, Derivation, HistoryItem, IncidentId, IncidentList, IncidentRecord, Records,
};
use std::sync::Arc;

impl NodeClient {
    pub(super) fn incidents(&self) -> IncidentClient<'_> {
        IncidentClient { transport: &self.transport, address: &self.address }
    }
}

impl FindingSource {
    /// Returns the incidents that have not settled, and those that just have. A `known` list is
    /// returned again if it is still current.
    pub async fn incident_list(
        &self,
        known: Option<&Arc<IncidentList>>,
    ) -> Result<Arc<IncidentList>, Error> {
        let version = known.map(|list| list.version);
        let list = match self {
            Self::Local(store) => Some(local::snapshot(store, wall())?.list),
            Self::Cluster { node, .. } => {
                match node.incidents().list(version).await.map_err(Error::from) {
                    // A starting node has not loaded its records.
                    Err(Error::Declined(_) | Error::Unexpected(_)) => {
                        return Ok(Arc::new(self.unfiled_incidents().await?));
                    }
                    list => list?,
                }
            }
        };

        // No list, or one with the known version, means that `known` is still current.
        let list = list.filter(|list| Some(list.version) != version).map(Arc::new);
        Ok(list.or_else(|| known.cloned()).unwrap_or_default())
    }

    /// Groups the findings on the client, without the stored merges, comments and other records.
    async fn unfiled_incidents(&self) -> Result<IncidentList, Error> {
        let findings = self.list_all().await?;
        let filings = self.filings().await?;
        let stamp = Stamp { wall: wall(), ..Stamp::default() };
        Ok(Derivation::new(&findings, &filings, Records::default(), stamp).list)
    }

    /// Returns the summaries of the incidents that are not closed, in queue order.
    pub async fn incidents(&self) -> Result<Vec<Incident>, Error> {
        Ok(self
            .incident_list(None)
            .await?
            .open()
            .map(|incident| incident.summary.clone())
            .collect())
    }

    /// Looks up an incident by any ID that it was shown with.
    pub async fn incident(&self, id: IncidentId) -> Result<IncidentRecord, Error> {
        self.resolve_incident(&*self.incident_list(None).await?, id).await
    }

    /// Like [`Self::incident`], with a list that the caller already has.
    pub async fn resolve_incident(
        &self,
        list: &IncidentList,
        id: IncidentId,
    ) -> Result<IncidentRecord, Error> {
        let incident = match list.resolve(id) {
            Some(incident) => Some(incident.clone()),
            None => self.settled_incident(SettledKey::Incident(id)).await?,
        };
        Ok(incident.ok_or(incidents::Error::UnknownIncident(id))?)
    }

    /// Returns an incident's changes and comments, oldest first.
    pub async fn incident_history(&self, id: IncidentId) -> Result<Vec<HistoryItem>, Error> {
        match self {
            Self::Local(store) => {
                let snapshot = local::snapshot(store, wall())?;
                let incident =
                    snapshot.list.resolve(id).ok_or(incidents::Error::UnknownIncident(id))?;
                Ok(snapshot.history(incident.id))
            }
            Self::Cluster { node, .. } => Ok(node.incidents().history(id).await??),
        }
    }

    pub async fn risk(&self, query: RiskQuery) -> Result<Vec<EntityRisk>, Error> {
        Ok(match self {
            Self::Local(store) => query.run(&local::snapshot(store, wall())?.assessment.risk),
            Self::Cluster { node, .. } => node.incidents().risk(query).await?,
        })
    }

    /// Opens an incident that no detection has raised.
    pub async fn open_incident(
        &self,
        title: String,
        severity: Severity,
    ) -> Result<IncidentId, Error> {
        match self {
            Self::Local(_) => Err(Error::Declined("opening an incident needs a cluster".into())),
            Self::Cluster { node, .. } => Ok(node.incidents().open(title, severity).await?),
        }
    }

    /// Carries out an action of `author`. A cluster records an operator under the name in their
    /// certificate instead.
    pub async fn act_on_incident(
        &self,
        id: IncidentId,
        action: Action,
        author: &Text,
    ) -> Result<Outcome, Error> {
        Ok(match self {
            Self::Local(store) => local::act(store, id, &action, author, wall())??,
            Self::Cluster { node, .. } => {
                node.incidents().act(id, action, Some(author.clone())).await??
            }
        })
    }
}
