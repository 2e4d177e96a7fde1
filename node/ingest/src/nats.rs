//! Ingests records from NATS JetStream streams.
//!
//! A message is acknowledged only once its verdicts would survive the loss of a node, so NATS
//! redelivers it after any earlier failure. Nodes that use the same consumer share its messages.

mod reader;

pub use crate::adapters::nats::NatsConfig;

use crate::gateway::Gateway;
use actors::service::{Service, observe_state};
use reader::Reader;
use serde::Serialize;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use tokio::task::JoinSet;

/// The counters shown as the actor's state.
#[derive(Debug, Default, Serialize)]
struct NatsCounters {
    messages: AtomicU64,
    events: AtomicU64,
    set_aside: AtomicU64,
}

/// The service that ingests NATS streams.
pub struct NatsIngest {
    pub gateway: Arc<Gateway>,
    pub streams: Vec<NatsConfig>,
}

impl NatsIngest {
    /// Returns a service that reads the streams for the life of the node.
    pub fn service(self) -> Service {
        let (all, counts) = (Arc::new(self), Arc::<NatsCounters>::default());
        let published = Arc::clone(&counts);
        let service = Service::new("nats", move |_| {
            let (all, counts) = (Arc::clone(&all), Arc::clone(&counts));
            Box::pin(async move {
                let mut readers = JoinSet::new();
                for settings in all.streams.clone() {
                    let (gateway, counts) = (Arc::clone(&all.gateway), Arc::clone(&counts));
                    readers.spawn(Reader::new(settings, gateway, counts).run());
                }
                // A reader ends only by panicking. The supervisor then restarts all of them.
                match readers.join_next().await {
                    Some(ended) => Ok(ended?),
                    None => std::future::pending().await,
                }
            })
        });
        service.with_observer(observe_state(move || Arc::clone(&published)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_settings_are_rejected() {
        let check = |server: &str, stream: &str| {
            let text = format!("server = {server:?}\nstream = {stream:?}");
            toml::from_str::<NatsConfig>(&text).unwrap().check()
        };
        assert_eq!(check("nats://127.0.0.1:4222", "logs"), Ok(()));
        for (server, stream) in
            [("127.0.0.1", "logs"), ("nats://", "logs"), ("nats://a", "a.b"), ("nats://a", "")]
        {
            assert!(check(server, stream).is_err(), "{server} {stream}");
        }
    }
}
