//! Serves the added parsers to senders. A sender parses unsorted logs itself, so it must apply the
//! same masks as the nodes, although its role may read nothing else.

use super::Rollout;
use cluster::BoxFuture;
use cluster::rpc::{self, Error};
use cluster::transport::{Caller, Permission, Resource};
use coordination::control_log::PARSERS_DOCUMENT;
use std::sync::Arc;

/// Responds to an empty request with the compressed document, or with nothing if there is none.
pub struct ParserService(pub Arc<Rollout>);

impl rpc::Service for ParserService {
    const NAME: &'static str = "parsers";
    type Request = Vec<u8>;
    type Response = Vec<u8>;

    fn permission(_: &Self::Request) -> Permission {
        Permission::Write(Resource::Events)
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(self: Arc<Self>, _: &Caller, _: Vec<u8>) -> BoxFuture<'_, Result<Vec<u8>, Error>> {
        Box::pin(async move {
            let core = self.0.core()?;
            let hash = core.deps.view.read(|log| {
                log.documents().all().get(PARSERS_DOCUMENT).map(|document| document.hash)
            });
            let hash = hash.ok_or_else(|| Error::rejected("this node is shutting down"))?;
            let Some(hash) = hash else { return Ok(Vec::new()) };

            let blob =
                core.blobs.get(hash).await.map_err(|error| Error::Rejected(error.to_string()))?;
            blob.map(|bytes| bytes.to_vec())
                .ok_or_else(|| Error::rejected("this node has not downloaded the parsers yet"))
        })
    }
}
