//! Receives NetFlow v5, v9 and IPFIX over UDP from routers, firewalls and probes.
//!
//! UDP has no backpressure. Each listener therefore decodes all the time, so that it misses no
//! template, and counts the flows for which its queue has no room.

use crate::adapters::udp::DatagramSocket;
use crate::config_error::InputConfigError;
use crate::gateway::{Gateway, IngestPosition, PushRequest, QueuedRecords};
use crate::senders::{check_senders, parse_network};
use ::netflow::Collector;
use actors::service::Service;
use actors::supervise::member_names;
use datapath::protocol::message::Durability;
use datapath::receiver::accounting::RejectReason;
use host::timezone::Timezone;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use std::io;
use std::net::SocketAddr;
use std::num::NonZeroU64;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Mutex, mpsc};
use tokio::time::sleep;

const MAX_DATAGRAM_BYTES: usize = 64 << 10;

/// The time for which flows are collected, so that both directions of a connection can be joined.
const BATCH_INTERVAL: Duration = Duration::from_secs(1);

/// The flows at which a batch ends early: about 1 MiB of text.
const BATCH_FLOWS: usize = 4_096;

/// The queue covers a minute of outage at a low rate, such as a site's failover.
const MAX_QUEUED_BATCHES: usize = 64;

const RETRY_DELAY: Duration = Duration::from_secs(1);

/// A `[[netflow]]` entry of a node's configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NetflowConfig {
    /// An address and a UDP port, such as `0.0.0.0:2055`.
    pub listen: String,
    /// The addresses or networks of the exporters, such as `192.0.2.0/24`. Others are refused.
    pub senders: Vec<String>,
    /// Whether responses may act on these records without approval. Defaults to false.
    #[serde(default)]
    pub trusted: bool,
    /// The N of sampling one packet in N. It replaces the rates that the exporters announce.
    pub sampling_rate: Option<NonZeroU64>,
    /// The site of the flows. By default, the site of this node's region.
    pub site: Option<String>,
}

impl NetflowConfig {
    /// Validates the settings without opening sockets.
    pub fn check(&self) -> Result<(), InputConfigError> {
        if self.listen.parse::<SocketAddr>().is_err() {
            return Err(InputConfigError::ListenAddress { address: self.listen.clone() });
        }
        check_senders(&self.senders)
    }
}

/// The service that ingests NetFlow and IPFIX.
pub struct NetflowIngest {
    pub gateway: Arc<Gateway>,
    pub listeners: Vec<NetflowConfig>,
}

impl NetflowIngest {
    /// Returns one service per listener.
    pub fn services(self) -> Vec<Service> {
        let names =
            member_names("source", self.listeners.iter().map(|config| config.listen.clone()));
        let service = |(name, settings): (String, NetflowConfig)| {
            let listener = Arc::new(Listener::new(settings, Arc::clone(&self.gateway)));
            Service::new(name, move |_| {
                let listener = Arc::clone(&listener);
                Box::pin(async move {
                    tokio::join!(listener.listen(), listener.analyze());
                    Ok(())
                })
            })
        };
        names.into_iter().zip(self.listeners.clone()).map(service).collect()
    }
}

/// The flows that were decoded but not yet analyzed.
struct Backlog {
    batches: mpsc::Receiver<QueuedRecords>,
    /// The batch in progress. Only these records may be sent at `position` again.
    batch: Option<QueuedRecords>,
    position: IngestPosition,
}

/// The state of a listener. It survives a restart of the service, because exporters cannot be asked
/// to resend their templates and flows.
struct Listener {
    /// The source name in metrics and warnings.
    source: String,
    settings: NetflowConfig,
    senders: Vec<IpNet>,
    gateway: Arc<Gateway>,
    collector: Mutex<Collector>,
    queue: mpsc::Sender<QueuedRecords>,
    backlog: Mutex<Backlog>,
}

impl Listener {
    fn new(settings: NetflowConfig, gateway: Arc<Gateway>) -> Self {
        let (queue, batches) = mpsc::channel(MAX_QUEUED_BATCHES);
        let position = IngestPosition::new("netflow");
        Self {
            source: format!("netflow:{}", settings.listen),
            senders: settings.senders.iter().filter_map(|sender| parse_network(sender)).collect(),
            gateway,
            collector: Mutex::new(Collector::new(settings.sampling_rate)),
            queue,
            backlog: Mutex::new(Backlog { batches, batch: None, position }),
            settings,
        }
    }

    /// Receives datagrams until the node stops, and reopens the socket after a failure.
    async fn listen(&self) {
        while let Err(error) = self.receive().await {
            let error = format!("cannot listen: {error}");
            self.gateway.stats().record_disconnected(&self.source, &error);
            sleep(RETRY_DELAY).await;
        }
    }

    /// Binds the socket, and queues its flows in batches until it fails. Each batch carries a
    /// guard, by which the gateway knows that records still await analysis.
    async fn receive(&self) -> io::Result<()> {
        let collector = &mut *self.collector.lock().await;
        let mut socket = DatagramSocket::bind(&self.settings.listen).await?;
        self.gateway.stats().record_connected(&self.source);
        tracing::info!(target: "logs", address = self.settings.listen, "listening for NetFlow");

        let mut buffer = vec![0; MAX_DATAGRAM_BYTES];
        let mut drain = self.gateway.drain_guard();
        // A batch starts with its first datagram, so an idle listener has no timer.
        while let Some(received) = drain.unless_draining(socket.receive(&mut buffer)).await {
            let (length, sender) = received?;
            let guard = self.gateway.queue_guard();
            self.decode(collector, sender, &buffer[..length]);

            let mut timer = pin!(sleep(BATCH_INTERVAL));
            while collector.pending() < BATCH_FLOWS {
                let (length, sender) = tokio::select! {
                    received = socket.receive(&mut buffer) => received?,
                    () = &mut timer => break,
                };
                self.decode(collector, sender, &buffer[..length]);
            }

            self.enqueue(QueuedRecords { records: collector.take_lines(), _guard: guard });
            let example = "datagrams dropped by the kernel; raise net.core.rmem_max";
            self.reject(RejectReason::Overload, socket.take_drops(), example);
        }
        Ok(())
    }

    fn decode(&self, collector: &mut Collector, sender: SocketAddr, datagram: &[u8]) {
        let address = sender.ip();
        if !self.senders.iter().any(|network| network.contains(&address)) {
            let error = format!("refused a datagram from {address}, which is not in `senders`");
            return self.gateway.stats().record_error(&self.source, &error);
        }

        let losses = collector.receive(sender, datagram);
        for (reason, count, problem) in [
            (RejectReason::Malformed, losses.malformed, "invalid NetFlow or IPFIX"),
            (RejectReason::Malformed, losses.without_addresses, "a flow without addresses"),
            (RejectReason::MissingTemplate, losses.missing_template, "a set of flows"),
        ] {
            if count > 0 {
                self.reject(reason, count, &format!("{problem} from {address}"));
            }
        }
    }

    fn reject(&self, reason: RejectReason, count: u64, example: &str) {
        self.gateway.stats().reject(&self.source, reason, count, example);
    }

    fn enqueue(&self, batch: QueuedRecords) {
        if !batch.records.is_empty()
            && let Err(full) = self.queue.try_send(batch)
        {
            let flows = memchr::memchr_iter(b'\n', &full.into_inner().records).count() as u64;
            self.reject(
                RejectReason::Overload,
                flows,
                "flows arrive faster than they are analyzed",
            );
        }
    }

    /// Analyzes the queued batches. The queue cannot close, because `self` owns both ends.
    async fn analyze(&self) {
        let Backlog { batches, batch, position } = &mut *self.backlog.lock().await;
        let source = &*self.source;
        let timezone = &Timezone::default();

        loop {
            if batch.is_none() {
                *batch = batches.recv().await;
            }
            let Some(QueuedRecords { records, .. }) = &*batch else { return };

            let request = PushRequest {
                source,
                site: self.settings.site.as_deref(),
                records,
                timezone,
                is_live: false,
                is_trusted: self.settings.trusted,
                can_retry: false,
                durability: Durability::Local,
                wants_scores: false,
            };
            let outcome = self.gateway.append(request, position, &mut |_, _| ()).await;
            match outcome {
                Ok(outcome) => {
                    *batch = None;
                    *position = outcome.end;
                }
                Err(error) => {
                    tracing::warn!(source, %error, "ingest delayed");
                    sleep(RETRY_DELAY).await;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_settings_are_rejected() {
        let check = |listen: &str, senders: &str| {
            let text = format!("listen = \"{listen}\"\nsenders = [{senders}]");
            toml::from_str::<NetflowConfig>(&text).unwrap().check()
        };
        assert_eq!(check("[::]:2055", "'192.0.2.1', 'fd00::/8'"), Ok(()));
        for (listen, senders) in [("2055", "'::1'"), ("[::]:2055", ""), ("[::]:2055", "'router'")] {
            assert!(check(listen, senders).is_err(), "{listen} {senders}");
        }
    }
}
