//! Receives syslog over UDP. There is no backpressure, so messages that find no room are counted.

use super::framing::push_line;
use super::{CHUNK_BYTES, Listener, RETRY_DELAY, SyslogMessage, ZoneIndex};
use crate::adapters::udp::DatagramSocket;
use crate::gateway::QueuedRecords;
use crate::senders::parse_network;
use datapath::receiver::accounting::RejectReason;
use domain::mutants::{Mutant, is_live};
use ipnet::IpNet;
use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout_at};

/// The time for which messages are collected. At a low rate, the queue then covers the minute that
/// a failover can take.
const BATCH_INTERVAL: Duration = Duration::from_millis(250);

const MAX_DATAGRAM_BYTES: usize = 64 << 10;

/// A socket, or a test's stand-in that can fail.
trait DatagramSource {
    async fn next(&mut self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)>;
}

impl DatagramSource for DatagramSocket {
    async fn next(&mut self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.receive(buffer).await
    }
}

/// The messages of one interval.
struct Batch<'a> {
    senders: &'a [IpNet],
    zone_of: &'a (dyn Fn(IpAddr) -> ZoneIndex + Sync),
    records: BTreeMap<ZoneIndex, Vec<u8>>,
    /// The latest sender that is not among `senders`.
    refused: Option<IpAddr>,
}

impl Batch<'_> {
    fn add(&mut self, datagram: &[u8], sender: IpAddr) {
        if self.senders.iter().any(|network| network.contains(&sender)) {
            push_line(datagram, self.records.entry((self.zone_of)(sender)).or_default());
        } else {
            self.refused = Some(sender);
        }
    }

    /// Adds datagrams until the batch is full or due. After an error, it keeps those that it has.
    async fn fill(
        &mut self,
        source: &mut impl DatagramSource,
        buffer: &mut [u8],
    ) -> io::Result<()> {
        let deadline = Instant::now() + BATCH_INTERVAL;
        while self.records.values().all(|records| records.len() < CHUNK_BYTES)
            && Instant::now() < deadline
        {
            let Ok(received) = timeout_at(deadline, source.next(buffer)).await else { break };
            let (length, sender) = received?;
            self.add(&buffer[..length], sender.ip());
        }
        Ok(())
    }
}

impl Listener {
    /// Receives datagrams until the node stops, and reopens the socket after a failure.
    pub(super) async fn receive_datagrams(self: Arc<Self>) {
        while let Err(error) = self.read_socket().await {
            let error = format!("cannot listen: {error}");
            self.gateway.stats().record_disconnected(&self.source, &error);
            sleep(RETRY_DELAY).await;
        }
    }

    async fn read_socket(&self) -> io::Result<()> {
        let stats = self.gateway.stats();
        let source = &self.source;
        let senders: Vec<_> =
            self.settings.senders.iter().flat_map(|sender| parse_network(sender)).collect();
        let mut socket = DatagramSocket::bind(&self.settings.listen).await?;
        stats.record_connected(source);
        tracing::info!(target: "logs", address = self.settings.listen, "listening for UDP syslog");

        let mut buffer = vec![0; MAX_DATAGRAM_BYTES];
        let mut drain = self.gateway.drain_guard();
        // A batch starts with its first datagram, so an idle listener has no timer.
        while let Some(received) = drain.unless_draining(socket.receive(&mut buffer)).await {
            let (length, sender) = received?;
            // The batch counts as unfinished work while it is filled, too.
            let _filling = self.gateway.queue_guard();

            let zone_of = &|sender| self.settings.zone_of(sender);
            let mut batch =
                Batch { senders: &senders, zone_of, records: BTreeMap::new(), refused: None };
            batch.add(&buffer[..length], sender.ip());
            let filled = batch.fill(&mut socket, &mut buffer).await;
            if let Some(address) = batch.refused {
                self.report(&format!("refused syslog from {address}, which is not in `senders`"));
            }

            let chunks = batch.records.into_iter();
            let unqueued: u64 = chunks.map(|(zone, records)| self.enqueue(zone, records)).sum();
            let example = "messages arrive faster than they are analyzed; send them over TCP";
            stats.reject(source, RejectReason::Overload, unqueued + socket.take_drops(), example);
            // Wake the actor that drains the queue. With a full mailbox, it is already due to run.
            let _full = self.mailbox.try_send(SyslogMessage::Received);

            // A failed socket is given up only once its messages are queued or counted.
            filled?;
        }
        Ok(())
    }

    /// Queues a batch without waiting. Returns the number of its messages if there is no room.
    fn enqueue(&self, zone: ZoneIndex, records: Vec<u8>) -> u64 {
        let count = memchr::memchr_iter(b'\n', &records).count() as u64;
        let chunk = QueuedRecords { records, _guard: self.gateway.queue_guard() };
        let is_shed = count > 0 && self.queue.try_send((zone, chunk)).is_err();
        if is_shed && !is_live(Mutant::SheddingNotCounted) { count } else { 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Yields its datagram, and then fails.
    struct FailingSource(Option<&'static [u8]>);

    impl DatagramSource for FailingSource {
        async fn next(&mut self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
            let datagram = self.0.take().ok_or(io::ErrorKind::OutOfMemory)?;
            buffer[..datagram.len()].copy_from_slice(datagram);
            Ok((datagram.len(), ([192, 0, 2, 1], 514).into()))
        }
    }

    #[tokio::test]
    async fn receive_error_keeps_the_earlier_messages() {
        let senders = ["192.0.2.0/24".parse().unwrap()];
        let mut batch = Batch {
            senders: &senders,
            zone_of: &|_| None,
            records: BTreeMap::new(),
            refused: None,
        };

        assert!(batch.fill(&mut FailingSource(Some(b"one")), &mut [0; 8]).await.is_err());
        assert_eq!(batch.records[&None], b"one\n");
    }
}
