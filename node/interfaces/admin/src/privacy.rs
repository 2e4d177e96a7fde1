//! Operations on personal data: export, erasure, legal holds and pseudonyms.
//!
//! A subject is identified by the spellings of a name.

use super::client::{node_errors, unexpected};
use super::{ClusterClient, CommitOutcome, Error, NodeClient, NodeResults};
use cluster::rpc;
use coordination::control_log::{Command, PrivacyChange};
use erasure::Subject;
use privacy::{
    ErasureList, Preview, PrivacyRequest, PrivacyResponse, PrivacyService, PrivacyStatus,
    REQUEST_TIMEOUT,
};

/// A person whose data may be exported or erased, with a preview of that data.
pub struct FoundSubject {
    pub subject: Subject,
    pub preview: Preview,
}

impl NodeClient {
    async fn privacy(&self, request: &PrivacyRequest) -> Result<PrivacyResponse, Error> {
        Ok(rpc::call::<PrivacyService>(&self.transport, &self.address, request, REQUEST_TIMEOUT)
            .await?)
    }

    /// Passes each record of a subject on this node to `write`, as a line of JSON. It is audited.
    pub async fn export_subject<E: From<Error>>(
        &self,
        subject: &Subject,
        mut write: impl FnMut(String) -> Result<(), E>,
    ) -> Result<(), E> {
        let request = match self.privacy(&PrivacyRequest::Export(subject.clone())).await? {
            PrivacyResponse::Started(id) => PrivacyRequest::Read(id),
            other => unexpected(&other)?,
        };

        loop {
            let (lines, is_last) = match self.privacy(&request).await? {
                PrivacyResponse::Lines { lines, is_last } => (lines, is_last),
                other => unexpected(&other)?,
            };
            for line in lines {
                write(line)?;
            }
            if is_last {
                return Ok(());
            }
        }
    }
}

impl ClusterClient {
    pub async fn privacy_status(&self) -> Result<NodeResults<PrivacyStatus>, Error> {
        self.broadcast(|node| async move {
            match node.privacy(&PrivacyRequest::Status).await? {
                PrivacyResponse::Status(status) => Ok(status),
                other => unexpected(&other),
            }
        })
        .await
    }

    /// Returns the erasures and holds, from the reachable node that knows the most.
    pub async fn erasure_list(&self) -> Result<ErasureList, Error> {
        let statuses = self.privacy_status().await?;
        let versions = statuses
            .iter()
            .filter_map(|(name, status)| Some((status.as_ref().ok()?.version, name)));
        let (_, name) =
            versions.max().ok_or_else(|| Error::Unreachable(node_errors(&statuses).collect()))?;

        let node = self.node(Some(name)).await?;
        let mut all = ErasureList::default();
        loop {
            let after = all.erasures.last().map(|erasure| erasure.subject.id);
            let page = match node.privacy(&PrivacyRequest::List { after }).await? {
                PrivacyResponse::List(page) => page,
                other => return unexpected(&other),
            };
            all.holds.extend(page.holds);
            if page.erasures.is_empty() {
                return Ok(all);
            }
            all.erasures.extend(page.erasures);
        }
    }

    /// Returns the subject with this name, and the findings that concern it.
    pub async fn find_subject(&self, name: &str) -> Result<FoundSubject, Error> {
        let subject = |known: &_| {
            privacy::subject(name, known).map_err(|error| Error::Declined(error.to_string()))
        };
        let node = self.node(None).await?;

        // The first subject has only the bare name. The preview returns the spellings in which it
        // occurs, such as with a domain, and the final subject includes them.
        let request = PrivacyRequest::Preview(subject(&Default::default())?);
        match node.privacy(&request).await? {
            PrivacyResponse::Preview(preview) => {
                Ok(FoundSubject { subject: subject(&preview.spellings)?, preview })
            }
            other => unexpected(&other),
        }
    }

    pub async fn change_privacy(&self, change: PrivacyChange) -> Result<CommitOutcome, Error> {
        self.propose(Command::ChangePrivacy(change.into())).await
    }
}
