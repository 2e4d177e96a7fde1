//! A member's background loops. The caller runs them; in a node, the supervision tree does and
//! restarts them on failure. Their state lives in the member, so a restart loses nothing.

use super::{Inner, Member, arriving, coordination, gossip};
use crate::BoxFuture;
use std::future::pending;
use std::sync::Arc;
use tokio::task::JoinSet;

/// A named, restartable background loop.
pub struct Service {
    /// Unique within a member.
    pub name: &'static str,
    begin: Begin,
}

/// Starts a loop that returns only when it cannot continue.
type Begin = Arc<dyn Fn() -> BoxFuture<'static, ()> + Send + Sync>;

impl Service {
    /// Starts the loop. Any previous run must have ended.
    pub fn begin(&self) -> BoxFuture<'static, ()> {
        (self.begin)()
    }
}

impl Member {
    /// Returns the background loops, without which the member only serves requests:
    ///
    /// - `membership` joins the cluster and tracks peer addresses;
    /// - `replication` replicates findings;
    /// - `coordinator` detects failures, renews leases and, on the leader, moves workloads.
    pub fn services(&self) -> [Service; 3] {
        [
            self.service("membership", |inner| Box::pin(arriving::run(inner))),
            self.service("replication", |inner| Box::pin(gossip::run(inner))),
            self.service("coordinator", |inner| Box::pin(coordination::run(inner))),
        ]
    }

    fn service(
        &self,
        name: &'static str,
        run: fn(Arc<Inner>) -> BoxFuture<'static, ()>,
    ) -> Service {
        let (inner, open) = (Arc::downgrade(&self.inner), self.open.subscribe());
        let begin: Begin = Arc::new(move || {
            let (inner, mut open) = (inner.clone(), open.clone());
            Box::pin(async move {
                if let Some(inner) = inner.upgrade() {
                    tokio::select! {
                        biased;
                        _closed = open.changed() => {}
                        () = run(inner) => return,
                    }
                }
                // The member is shutting down and has been released. Wait for the supervisor to
                // stop too.
                pending().await
            })
        });
        Service { name, begin }
    }

    /// Runs all services without supervision until the returned set is dropped. Failed ones are not
    /// restarted.
    pub fn attend(&self) -> JoinSet<()> {
        self.services().iter().map(Service::begin).collect()
    }
}
