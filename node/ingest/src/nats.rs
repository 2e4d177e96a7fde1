//! Ingests records from NATS JetStream streams.
//!
//! A message is acknowledged only once its verdicts would survive the loss of a node, so NATS
//! redelivers it after any earlier failure. Nodes that use the same consumer share its messages.

mod reader;

use crate::gateway::Gateway;
use actors::service::{Service, observe_state};
use host::timezone::Timezone;
use reader::Reader;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use tokio::task::JoinSet;

/// A `[[nats]]` entry of a node's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NatsConfig {
    /// A server, such as `nats://bus.example.net:4222`, or `tls://` for TLS.
    pub server: String,
    /// The name of an existing stream.
    pub stream: String,
    /// The durable consumer. It is created if missing, and shared by all nodes that name it.
    #[serde(default = "default_consumer")]
    pub consumer: String,
    /// An optional subject filter, such as `logs.>`. It only applies when the consumer is created.
    pub subject: Option<String>,
    /// A NATS credentials file (`.creds`).
    pub credentials: Option<PathBuf>,
    /// CA certificates in PEM, in addition to the host's.
    pub authorities: Option<PathBuf>,
    /// The time zone of timestamps that have none; UTC by default.
    #[serde(default)]
    pub timezone: Timezone,
}

fn default_consumer() -> String {
    "watchfire".into()
}

impl NatsConfig {
    /// Returns the server's address without any credentials.
    fn display_address(&self) -> &str {
        self.server.rsplit(['@', '/']).next().unwrap_or_default()
    }

    /// Validates the settings without contacting the server.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self) -> Result<(), String> {
        let rest = ["nats://", "tls://"].iter().find_map(|scheme| self.server.strip_prefix(scheme));
        if rest.is_none_or(str::is_empty) {
            return Err(format!("{:?} is no server such as nats://HOST:4222", self.server));
        }
        let names = [("stream", &self.stream), ("consumer", &self.consumer)];
        let is_invalid = |name: &str| name.is_empty() || name.contains(['.', '*', '>', ' ', '/']);
        match names.into_iter().find(|(_, name)| is_invalid(name)) {
            Some((kind, name)) => Err(format!("{name:?} is no name of a {kind}")),
            None => Ok(()),
        }
    }
}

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
