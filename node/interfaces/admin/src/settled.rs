//! Reads the incidents that have closed by themselves, which only a cluster has.

use super::incident_output::IncidentSelection;
use super::{Error, FindingSource};
use host::clock::wall;
use incident_service::{SettledKey, SettledSearch};
use incidents::settled::SettledFinding;
use incidents::{IncidentList, IncidentRecord};
use std::collections::BTreeSet;
use std::sync::Arc;

impl FindingSource {
    pub async fn settled_incident(&self, key: SettledKey) -> Result<Option<IncidentRecord>, Error> {
        let Self::Cluster { node, .. } = self else { return Ok(None) };
        Ok(node.incidents().settled(key).await?)
    }

    /// Returns `list` together with all settled incidents.
    pub async fn with_settled(&self, list: Arc<IncidentList>) -> Result<Arc<IncidentList>, Error> {
        let Self::Cluster { node, .. } = self else { return Ok(list) };
        let listed: BTreeSet<_> = list.incidents.iter().map(|incident| incident.id).collect();
        let mut settled = node.incidents().settled_list().await?;
        settled.retain(|incident| !listed.contains(&incident.id));
        if settled.is_empty() {
            return Ok(list);
        }

        let mut all = Arc::unwrap_or_clone(list);
        all.incidents.append(&mut settled);
        all.arrange(wall());
        Ok(Arc::new(all))
    }

    /// Returns every incident, whether it is open, closed or settled.
    pub async fn all_incidents(&self) -> Result<Arc<IncidentList>, Error> {
        self.with_settled(self.incident_list(None).await?).await
    }

    /// Completes a selection with its search, and `list` with the incidents that it may select.
    pub async fn prepare_selection(
        &self,
        selection: &mut IncidentSelection,
        search: &search::findings::Query,
        list: Arc<IncidentList>,
    ) -> Result<Arc<IncidentList>, Error> {
        let includes_settled = selection.includes_closed();
        let mut search = search.clone();
        search.inherit_severities(&list);
        selection.findings = self.matching_ids(&search, includes_settled).await?;
        if includes_settled { self.with_settled(list).await } else { Ok(list) }
    }

    /// Passes the matching settled findings to `visit`, one page at a time, while it returns true.
    pub async fn search_settled(
        &self,
        mut search: SettledSearch,
        mut visit: impl FnMut(Vec<SettledFinding>) -> bool + Send,
    ) -> Result<(), Error> {
        let Self::Cluster { node, .. } = self else { return Ok(()) };
        loop {
            let page = node.incidents().search_settled(search.clone()).await?;
            search.from = page.next;
            if !visit(page.findings) || search.from.is_none() {
                return Ok(());
            }
        }
    }
}
