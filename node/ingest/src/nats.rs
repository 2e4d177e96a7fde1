//! Records from streams of NATS JetStream: what sites already put on their bus.
//!
//! A message is acknowledged once its records have verdicts that survive a node, so that NATS hands
//! it over again whatever fails in between. Nodes that name the same consumer share its messages.

mod reader;

use crate::gateway::Gateway;
use actors::service::{Service, state};
use host::timezone::Timezone;
use reader::Reader;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use tokio::task::JoinSet;

/// `[[nats]]` of a node's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// A server, such as `nats://bus.example.net:4222`, or `tls://` for TLS.
    pub server: String,
    /// The stream, which is there.
    pub stream: String,
    /// The durable consumer: made where it is missing, and shared by all who name it.
    #[serde(default = "watchfire")]
    pub consumer: String,
    /// Only messages of these subjects, such as `logs.>`; all without it. It counts when the
    /// consumer is made.
    pub subject: Option<String>,
    /// A file of credentials (`.creds`), as NATS makes them.
    pub credentials: Option<PathBuf>,
    /// Authorities, PEM, beside those that this machine trusts.
    pub authorities: Option<PathBuf>,
    /// The zone of timestamps that name none; UTC by default.
    #[serde(default)]
    pub timezone: Timezone,
}

fn watchfire() -> String {
    "watchfire".into()
}

impl Settings {
    /// The server without a password that may stand in its address.
    fn place(&self) -> &str {
        self.server.rsplit(['@', '/']).next().unwrap_or_default()
    }

    /// Checks what can be checked without asking anybody.
    ///
    /// # Errors
    /// What is wrong.
    pub fn check(&self) -> Result<(), String> {
        let rest = ["nats://", "tls://"].iter().find_map(|way| self.server.strip_prefix(way));
        if rest.is_none_or(str::is_empty) {
            return Err(format!("{:?} is no server such as nats://HOST:4222", self.server));
        }
        let names = [("stream", &self.stream), ("consumer", &self.consumer)];
        let wrong = |name: &str| name.is_empty() || name.contains(['.', '*', '>', ' ', '/']);
        match names.into_iter().find(|(_, name)| wrong(name)) {
            Some((what, name)) => Err(format!("{name:?} is no name of a {what}")),
            None => Ok(()),
        }
    }
}

/// What came, for whoever looks.
#[derive(Debug, Default, Serialize)]
struct Counts {
    messages: AtomicU64,
    events: AtomicU64,
    set_aside: AtomicU64,
}

/// Takes records from streams for the cluster.
pub struct Nats {
    /// Where records are judged.
    pub gateway: Arc<Gateway>,
    /// The streams.
    pub streams: Vec<Settings>,
}

impl Nats {
    /// Reads for as long as the node runs.
    pub fn service(self) -> Service {
        let (all, counts) = (Arc::new(self), Arc::<Counts>::default());
        let shown = Arc::clone(&counts);
        let service = Service::new("nats", move |_| {
            let (all, counts) = (Arc::clone(&all), Arc::clone(&counts));
            Box::pin(async move {
                let mut reading = JoinSet::new();
                for settings in all.streams.clone() {
                    let (gateway, counts) = (Arc::clone(&all.gateway), Arc::clone(&counts));
                    reading.spawn(Reader::new(settings, gateway, counts).run());
                }
                // A reader ends only by panicking. The supervisor then restarts all of them.
                match reading.join_next().await {
                    Some(ended) => Ok(ended?),
                    None => std::future::pending().await,
                }
            })
        });
        service.showing(state(move || Arc::clone(&shown)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrong_settings_are_told() {
        let check = |server: &str, stream: &str| {
            let text = format!("server = {server:?}\nstream = {stream:?}");
            toml::from_str::<Settings>(&text).unwrap().check()
        };
        assert_eq!(check("nats://127.0.0.1:4222", "logs"), Ok(()));
        for (server, stream) in
            [("127.0.0.1", "logs"), ("nats://", "logs"), ("nats://a", "a.b"), ("nats://a", "")]
        {
            assert!(check(server, stream).is_err(), "{server} {stream}");
        }
    }
}
