//! Measures the CPU time per event, on both sides, of forwarding events to another node. One
//! process holds both ends of a real TLS connection.
//!
//! ```text
//! cargo run --release -p bootstrap --example forwarding -- LOG [ROUNDS]
//! ```

use archive::PositionedBatch;
use cluster::BoxFuture;
use cluster::tcp::{PeerListener, TcpConnector};
use cluster::transport::{
    Caller, Credentials, Identity, Lane, RequestHandler, Transport, TransportServer, authority,
};
use datapath::limits::CHUNK_BYTES;
use datapath::protocol::message::{
    DataResponse, Durability, SiteTarget, decode, encode_parts, encode_response,
};
use datapath::{Portion, group_by_part, parts, read_events};
use domain::SourceId;
use parsers::{Decoder, DecoderOptions};
use std::error::Error;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

/// Decodes forwarded batches as their owner would, without scoring them.
#[derive(Default)]
struct Owner {
    events: AtomicU64,
}

impl RequestHandler for Owner {
    fn handle_request<'a>(&'a self, _: &'a Caller, request: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        Box::pin(async move {
            let decoded = decode(&request).map(|(_, payload)| read_events(payload));
            if let Ok(Ok(batches)) = decoded {
                let events: usize = batches.into_iter().map(|b| b.into_batch().events.len()).sum();
                self.events.fetch_add(events as u64, Ordering::Relaxed);
            }
            encode_response(&DataResponse::Analyzed)
        })
    }
}

fn new_transport(
    authority: &authority::CertifiedKeyPem,
    name: &str,
) -> Result<Transport, Box<dyn Error>> {
    let (now, lifetime) = (SystemTime::now(), authority::CERTIFICATE_LIFETIME);
    let identity = Identity::node("demo", "eu", name)?;
    let issued = authority::issue(&authority.key, &identity, now, lifetime)?;
    let credentials =
        Credentials::from_pem(&authority.certificate, &issued.certificate, &issued.key)?;
    Ok(Transport::new(credentials, Arc::new(TcpConnector), None, 1))
}

#[tokio::main(flavor = "multi_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    testkit::content::install();

    let mut arguments = std::env::args().skip(1);
    let path = arguments.next().ok_or("missing log path")?;
    let rounds: u32 = arguments.next().map_or(Ok(5), |n| n.parse())?;
    let log = std::fs::read(&path)?;
    let authority = authority::create("demo", SystemTime::now())?;
    let (sender, receiver) = (new_transport(&authority, "a")?, new_transport(&authority, "b")?);
    let listener = PeerListener::bind("127.0.0.1:0").await?;
    let address = listener.address()?.to_string();
    let owner = Arc::new(Owner::default());
    let _gate = TransportServer::start(&receiver, Box::new(listener), owner.clone());
    for round in 0..rounds {
        let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
        let (mut cost, mut start) = (Cost::default(), 0);
        for chunk in log.chunks(CHUNK_BYTES) {
            // Like a node, decode one chunk and forward its batches immediately.
            decoder.push(chunk);
            let mut batches = Vec::new();
            while let Some(batch) = decoder.next_full_batch() {
                let end = batch.end_offset;
                batches.push(PositionedBatch { batch, start });
                start = end;
            }
            cost.forward(&batches, &sender, &address).await?;
        }
        println!("round {round}: {cost}");
    }
    println!("{} events arrived", owner.events.load(Ordering::Relaxed));
    Ok(())
}

/// Accumulated cost of one round.
#[derive(Default)]
struct Cost {
    events: usize,
    bytes: usize,
    split_time: Duration,
    forward_time: Duration,
}

impl Cost {
    async fn forward(
        &mut self,
        batches: &[PositionedBatch],
        sender: &Transport,
        address: &str,
    ) -> Result<(), Box<dyn Error>> {
        let before = cpu_time()?;
        let mut portions = Vec::new();
        for PositionedBatch { batch, start } in batches {
            portions.extend(Portion::whole(batch, *start));
            self.events += batch.events.len();
        }
        let after_split = cpu_time()?;
        let target =
            SiteTarget { workload: 0, slice: 0, is_replay: false, priority: Default::default() };
        for message in group_by_part(portions, &parts(batches)) {
            let body = encode_parts(target, Durability::Local, &[(&"log".into(), message)])?;
            self.bytes += body.len();
            sender.call(address, 0, Lane::Data, body, Duration::from_secs(5)).await?;
        }
        self.split_time += after_split - before;
        self.forward_time += cpu_time()? - after_split;
        Ok(())
    }
}

impl fmt::Display for Cost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let events = self.events.max(1);
        let per_event = |time: Duration| time.as_secs_f64() * 1e6 / events as f64;
        let (total, bytes) = (per_event(self.split_time + self.forward_time), self.bytes / events);
        let (cut, rest) = (per_event(self.split_time), per_event(self.forward_time));
        write!(
            f,
            "{total:.2} us per event of {bytes} bytes: {cut:.2} to split batches, {rest:.2} "
        )?;
        write!(f, "to forward them")
    }
}

/// Returns the CPU time of all threads from the scheduler's nanosecond statistics. The usual
/// process clock ticks every 10 ms, which is the cost of thousands of events.
fn cpu_time() -> std::io::Result<Duration> {
    // A running thread is only accounted at the next tick or when it blocks. Sleep so that earlier
    // work is not attributed to the next interval.
    std::thread::sleep(Duration::from_micros(1));
    let mut total = Duration::ZERO;
    for thread in std::fs::read_dir("/proc/self/task")? {
        let schedstat = std::fs::read_to_string(thread?.path().join("schedstat"))?;
        let run_nanos = schedstat.split(' ').next().and_then(|n| n.parse().ok());
        total += Duration::from_nanos(run_nanos.unwrap_or_default());
    }
    Ok(total)
}
