//! Measures whether a large blob transfer delays heartbeats.
//!
//! Sends a small message on the Raft lane every 50 ms, first alone and then while a blob moves in
//! chunks on the bulk lane between the same two peers. Uses real TCP and TLS. Both peers run in one
//! process, so they share its CPUs.
//!
//! ```text
//! cargo run --release -p bootstrap --example bulk_beside_beats -- [MEGABYTES]
//! ```

use cluster::BoxFuture;
use cluster::tcp::{PeerListener, TcpConnector};
use cluster::transport::{
    Caller, Credentials, Identity, Lane, RequestHandler, Transport, TransportServer, authority,
};
use std::error::Error;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

/// The chunk size that nodes use to fetch bundles.
const CHUNK_BYTES: usize = 1 << 20;

/// The heartbeat interval on a LAN.
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(50);

/// Replies with a chunk on the bulk lane and with an empty message on all other lanes.
struct BlobServer(Vec<u8>);

impl RequestHandler for BlobServer {
    fn handle_request<'a>(&'a self, caller: &'a Caller, _: Vec<u8>) -> BoxFuture<'a, Vec<u8>> {
        let bulk = caller.lane == Lane::Bulk;
        Box::pin(async move { if bulk { self.0.clone() } else { Vec::new() } })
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

/// Sends heartbeats until `is_done` returns true. Returns the sorted round-trip times and the
/// longest gap between two replies, in milliseconds.
async fn send_heartbeats(
    transport: &Transport,
    to: &str,
    is_done: impl Fn() -> bool,
) -> (Vec<f64>, f64) {
    let mut times = Vec::new();
    let mut ticks = tokio::time::interval(HEARTBEAT_INTERVAL);
    let (mut last, mut longest) = (Instant::now(), 0.0);
    while !is_done() {
        ticks.tick().await;
        let sent_at = Instant::now();
        if let Err(error) =
            transport.call(to, 0, Lane::Raft, vec![0; 200], HEARTBEAT_INTERVAL).await
        {
            println!("a heartbeat failed after {:?}: {error}", sent_at.elapsed());
        }
        times.push(sent_at.elapsed().as_secs_f64() * 1_000.0);
        longest = f64::max(longest, last.elapsed().as_secs_f64() * 1_000.0);
        last = Instant::now();
    }
    times.sort_by(f64::total_cmp);
    (times, longest)
}

fn report(label: &str, times: &[f64], longest: f64) {
    let percentile = |quantile: f64| times.get((times.len() as f64 * quantile) as usize).copied();
    let [median, p99] = [0.5, 0.99].map(|quantile| percentile(quantile).unwrap_or_default());
    let max = times.last().copied().unwrap_or_default();
    println!(
        "{label}: {} heartbeats, round trip p50 {median:.2}, p99 {p99:.2}, max {max:.2} ms; \
         longest gap {longest:.0} ms",
        times.len()
    );
}

#[tokio::main(flavor = "multi_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let megabytes: usize = std::env::args().nth(1).map_or(Ok(1_000), |n| n.parse())?;
    let authority = authority::create("demo", SystemTime::now())?;
    let (client, server) =
        (Arc::new(new_transport(&authority, "a")?), new_transport(&authority, "b")?);
    let listener = PeerListener::bind("127.0.0.1:0").await?;
    let address = listener.address()?.to_string();
    let _gate = TransportServer::start(
        &server,
        Box::new(listener),
        Arc::new(BlobServer(vec![7; CHUNK_BYTES])),
    );
    let start = Instant::now();
    let (times, longest) =
        send_heartbeats(&client, &address, || start.elapsed().as_secs() >= 5).await;
    report("alone", &times, longest);
    let start = Instant::now();
    let transfer = {
        let (client, address) = (Arc::clone(&client), address.clone());
        tokio::spawn(async move {
            for _ in 0..megabytes {
                let response = client
                    .call(&address, 0, Lane::Bulk, vec![0; 64], 100 * HEARTBEAT_INTERVAL)
                    .await;
                if response.map_or(0, |chunk| chunk.len()) != CHUNK_BYTES {
                    println!("a chunk failed");
                }
            }
        })
    };
    let (times, longest) = send_heartbeats(&client, &address, || transfer.is_finished()).await;
    report("during the transfer", &times, longest);
    let rate = megabytes as f64 / start.elapsed().as_secs_f64();
    println!("{megabytes} MB transferred, {rate:.0} MB/s");
    Ok(())
}
