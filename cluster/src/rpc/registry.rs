//! Routes calls to the services of one node.

use super::{Error, Message as _, Service};
use crate::BoxFuture;
use crate::transport::{BoxStream, Caller};
use domain::lock;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

/// The services of a node, by name. A node joins its cluster before its services exist, so they
/// are added while the registry is in use.
#[derive(Default)]
pub struct Registry {
    services: Mutex<BTreeMap<&'static str, Arc<dyn Handler>>>,
    streams: OnceLock<Box<dyn Fn(Caller, BoxStream) + Send + Sync>>,
}

impl Registry {
    /// Adds a service, in place of any earlier one with its name.
    pub fn register<S: Service>(&self, service: &Arc<S>) {
        lock(&self.services).insert(S::NAME, Arc::<S>::clone(service));
    }

    /// Sets the receiver of the connections that peers open for remote actor references. Only the
    /// first call has an effect.
    pub fn register_streams(&self, accept: impl Fn(Caller, BoxStream) + Send + Sync + 'static) {
        let _ = self.streams.set(Box::new(accept));
    }

    pub(crate) fn accept_stream(&self, peer: Caller, stream: BoxStream) {
        if let Some(accept) = self.streams.get() {
            accept(peer, stream);
        }
    }

    pub(crate) fn time_limit(&self, service: &str) -> Option<Duration> {
        lock(&self.services).get(service)?.time_limit()
    }

    pub(crate) async fn dispatch(&self, service: &str, caller: &Caller, body: &[u8]) -> Handled {
        let handler = lock(&self.services).get(service).cloned();
        let Some(handler) = handler else {
            let reason = format!("service {service} is unavailable or still starting; retry");
            return Handled {
                change: None,
                is_export: false,
                result: Err(Error::Rejected(reason)),
            };
        };
        handler.call(caller, body).await
    }
}

/// The result of a call, and its text for the audit log if it is a change.
pub(crate) struct Handled {
    pub change: Option<String>,
    /// Whether the response must be withheld unless its audit entry is committed.
    pub is_export: bool,
    pub result: Result<Vec<u8>, Error>,
}

/// A [`Service`] without its types.
trait Handler: Send + Sync {
    fn time_limit(&self) -> Option<Duration>;

    fn call<'a>(self: Arc<Self>, caller: &'a Caller, body: &'a [u8]) -> BoxFuture<'a, Handled>;
}

impl<S: Service> Handler for S {
    fn time_limit(&self) -> Option<Duration> {
        S::TIME_LIMIT
    }

    fn call<'a>(self: Arc<Self>, caller: &'a Caller, body: &'a [u8]) -> BoxFuture<'a, Handled> {
        Box::pin(async move {
            let request = S::Request::decode(body);
            // Describe the request before authorizing it, so that denied changes are audited too.
            let change = request.as_ref().ok().and_then(S::audit);
            let is_export = request.as_ref().is_ok_and(S::is_export);

            let result = async {
                let request = request?;
                caller.authorize(S::permission(&request)).map_err(Error::rejected)?;
                self.handle(caller, request).await?.encode()
            };
            Handled { change, is_export, result: result.await }
        })
    }
}
