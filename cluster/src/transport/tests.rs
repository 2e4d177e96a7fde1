//! In-process transport tests: members can communicate, and other peers cannot.

use super::*;
use crate::BoxFuture;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::{Instant, sleep, timeout};

const TIMEOUT: Duration = Duration::from_secs(3);

/// A certificate authority for tests.
struct Cluster {
    name: &'static str,
    authority: authority::CertifiedKeyPem,
}

impl Cluster {
    fn new(name: &'static str) -> Self {
        Self { name, authority: authority::create(name, SystemTime::now()).unwrap() }
    }

    fn credentials(&self, identity: &Identity, at: SystemTime, lifetime: Duration) -> Credentials {
        let issued = authority::issue(&self.authority.key, identity, at, lifetime).unwrap();
        Credentials::from_pem(&self.authority.certificate, &issued.certificate, &issued.key)
            .unwrap()
    }

    fn node(&self, name: &str) -> Credentials {
        let identity = Identity::node(self.name, "eu", name).unwrap();
        self.credentials(&identity, SystemTime::now(), authority::CERTIFICATE_LIFETIME)
    }

    fn operator(&self) -> Credentials {
        let identity = Identity::operator(self.name, "laptop").unwrap();
        self.credentials(&identity, SystemTime::now(), authority::CERTIFICATE_LIFETIME)
    }
}

/// Echoes the caller and the request length. It is slow for `s` and `long`, and hangs for `never`.
#[derive(Default)]
struct Echo(AtomicUsize);

impl RequestHandler for Echo {
    fn handle_request<'a>(
        &'a self,
        caller: &'a Caller,
        request: Vec<u8>,
    ) -> BoxFuture<'a, Vec<u8>> {
        self.0.fetch_add(1, Ordering::SeqCst);
        Box::pin(async move {
            match &request[..] {
                b"never" => std::future::pending().await,
                b"long" => sleep(3 * limits::SILENCE_TIMEOUT).await,
                b"s" => sleep(Duration::from_millis(200)).await,
                _ => {}
            }
            let reply = format!("{} {} {}", caller.identity, caller.node, request.len());
            reply.into_bytes()
        })
    }
}

struct Node {
    transport: Transport,
    server: TransportServer,
    echo: Arc<Echo>,
}

fn node(net: &MemoryConnector, credentials: Credentials, id: u64, address: &str) -> Node {
    let transport = Transport::new(credentials, Arc::new(net.clone()), None, id);
    transport.set_node_id(id);
    let echo = Arc::new(Echo::default());
    let server = TransportServer::start(&transport, Box::new(net.listen(address)), echo.clone());
    Node { transport, server, echo }
}

async fn call(
    transport: &Transport,
    expected: u64,
    lane: Lane,
    body: &[u8],
) -> Result<String, Error> {
    let response = transport.call("b", expected, lane, body.to_vec(), TIMEOUT).await?;
    Ok(String::from_utf8(response).unwrap())
}

#[test]
fn certificate_requires_own_authority_and_valid_time() {
    let (ours, theirs) = (Cluster::new("acme"), Cluster::new("acme"));
    let (now, lifetime) = (SystemTime::now(), Duration::from_secs(3_600));
    let identity = Identity::node("acme", "eu", "eu-1").unwrap();
    let issued = authority::issue(&ours.authority.key, &identity, now, lifetime).unwrap();
    let verify = |issuer: &Cluster, at| {
        let accepted = verify_certificate(&issuer.authority.certificate, &issued.certificate, at);
        accepted.map_err(|error| error.to_string())
    };
    assert_eq!(verify(&ours, now), Ok(()));
    assert!(verify(&ours, now + 2 * lifetime).unwrap_err().contains("expired"));
    assert!(verify(&theirs, now).unwrap_err().contains("another authority"));
}

#[tokio::test]
async fn responses_may_arrive_out_of_order() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let a = node(&net, cluster.node("one"), 1, "a");
    let b = node(&net, cluster.node("two"), 2, "b");
    let slow = call(&a.transport, 2, Lane::Raft, b"s");
    let quick = async {
        let reply = call(&a.transport, 2, Lane::Raft, &[0; 3_000_000]).await.unwrap();
        (reply, Instant::now())
    };
    let (slow, (quick, at)) = tokio::join!(async { (slow.await.unwrap(), Instant::now()) }, quick);
    assert_eq!(slow.0, "spiffe://acme/node/eu/one 1 1");
    assert_eq!(quick, "spiffe://acme/node/eu/one 1 3000000");
    assert!(at < slow.1, "the fast request was blocked");
    // Each lane has its own connection, and an unexpected node id is an error.
    call(&a.transport, 0, Lane::Bulk, b"x").await.unwrap();
    let other = call(&a.transport, 3, Lane::Raft, b"x").await;
    assert!(matches!(other, Err(Error::OtherNode { found: 2, expected: 3 })), "{other:?}");
    let long =
        a.transport.call("b", 2, Lane::Raft, vec![0; limits::MAX_FRAME_BYTES], TIMEOUT).await;
    assert!(matches!(long, Err(Error::TooLarge { .. })));
    assert_eq!((b.server.stats().established, b.echo.0.load(Ordering::SeqCst)), (2, 3));
}

#[tokio::test]
async fn new_node_id_is_announced_by_reconnecting() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let a = Transport::new(cluster.node("one"), Arc::new(net.clone()), None, 1);
    let _b = node(&net, cluster.node("two"), 2, "b");
    let reply = |id: u64| format!("spiffe://acme/node/eu/one {id} 1");
    assert_eq!(call(&a, 0, Lane::Control, b"x").await.unwrap(), reply(0));
    a.set_node_id(7);
    assert_eq!(call(&a, 0, Lane::Control, b"x").await.unwrap(), reply(7));
}

#[tokio::test]
async fn untrusted_peers_never_reach_handler() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let b = node(&net, cluster.node("two"), 2, "b");
    let (imposter, other) = (Cluster::new("acme"), Cluster::new("other"));
    let mut outsiders = vec![imposter.node("one"), other.node("one")];
    // The right authority, but another cluster's name or an expired certificate.
    let foreign = Identity::node("other", "eu", "one").unwrap();
    let now = SystemTime::now();
    outsiders.push(cluster.credentials(&foreign, now, TIMEOUT));
    let expired = Identity::node("acme", "eu", "one").unwrap();
    let day = Duration::from_secs(86_400);
    outsiders.push(cluster.credentials(&expired, now - 3 * day, day));
    for outsider in outsiders {
        let transport = Transport::new(outsider, Arc::new(net.clone()), None, 9);
        let reply = call(&transport, 0, Lane::Control, b"x").await;
        assert!(reply.is_err(), "{reply:?}");
    }
    // An operator may use the control lane but not the Raft lane.
    let operator = Transport::new(cluster.operator(), Arc::new(net.clone()), None, 9);
    assert!(call(&operator, 0, Lane::Raft, b"x").await.is_err());
    assert_eq!(b.echo.0.load(Ordering::SeqCst), 0);
    call(&operator, 0, Lane::Control, b"x").await.unwrap();
    assert_eq!(b.server.stats().established, 1);
}

/// TLS 1.2 is enabled in rustls for shippers, so only the configuration excludes it.
#[tokio::test]
async fn tls_1_2_is_refused() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let _b = node(&net, cluster.node("two"), 2, "b");
    let provider = super::tls::provider();
    let builder = rustls::ClientConfig::builder_with_provider(provider);
    let builder = builder.with_protocol_versions(&[&rustls::version::TLS12]).unwrap();
    let config =
        builder.with_root_certificates(rustls::RootCertStore::empty()).with_no_client_auth();
    let (name, stream) =
        ("acme.watchfire.internal".try_into().unwrap(), net.connect("b").await.unwrap());
    let refused = tokio_rustls::TlsConnector::from(Arc::new(config)).connect(name, stream).await;
    let error = refused.map(drop).unwrap_err().to_string();
    assert!(error.contains("ProtocolVersion"), "{error}");
}

#[tokio::test]
async fn garbage_or_missing_certificate_gets_no_response() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let b = node(&net, cluster.node("two"), 2, "b");
    let mut bytes = [7; 300];
    let mut streams = vec![];
    for first in [b'G', 0x16, 0, 0xff] {
        bytes[0] = first;
        let mut stream = net.connect("b").await.unwrap();
        stream.write_all(&bytes).await.unwrap();
        streams.push(stream);
    }
    // A TLS client that trusts the authority but presents no certificate.
    let mut roots = rustls::RootCertStore::empty();
    let pem = cluster.authority.certificate.as_bytes();
    use rustls::pki_types::pem::PemObject;
    roots.add(rustls::pki_types::CertificateDer::from_pem_slice(pem).unwrap()).unwrap();
    let provider = super::tls::provider();
    let mut bare = rustls::ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    bare.alpn_protocols = vec![b"watchfire/1".to_vec()];
    let name = "acme.watchfire.internal".try_into().unwrap();
    let stream = net.connect("b").await.unwrap();
    let connector = tokio_rustls::TlsConnector::from(Arc::new(bare));
    let mut stream = connector.connect(name, stream).await.unwrap();
    // In TLS 1.3 the client finishes first, so it sees the rejection on its next read.
    let _ = hello::send(&mut stream, Lane::Raft, 1, None).await;
    assert!(stream.read(&mut bytes).await.is_err());
    for mut stream in streams {
        let mut rest = vec![];
        // At most a TLS alert comes back.
        let _ = timeout(TIMEOUT, stream.read_to_end(&mut rest))
            .await
            .expect("the connection stays open");
        assert!(rest.len() < 16, "{rest:?}");
    }
    let stats = b.server.stats();
    assert_eq!((stats.accepted, stats.handshake_failed, stats.established), (5, 5, 0));
}

#[tokio::test]
async fn half_open_flood_does_not_block_members() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let a = node(&net, cluster.node("one"), 1, "a");
    let b = node(&net, cluster.node("two"), 2, "b");
    let mut held = vec![];
    for n in 0..10_000 {
        held.push(net.connect("b").await.unwrap());
        if n % 1_000 == 999 {
            let lane = [Lane::Raft, Lane::Control][n / 1_000 % 2];
            call(&a.transport, 2, lane, b"x").await.unwrap();
        }
    }
    let stats = b.server.stats();
    assert!(stats.evicted > 9_000, "{stats:?}");
    assert_eq!(stats.established, 2);
}

#[tokio::test(start_paused = true)]
async fn client_reconnects_to_restarted_node() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let a = node(&net, cluster.node("one"), 1, "a");
    assert!(call(&a.transport, 2, Lane::Raft, b"x").await.is_err());
    for _ in 0..3 {
        let b = node(&net, cluster.node("two"), 2, "b");
        let since = Instant::now();
        while call(&a.transport, 2, Lane::Raft, b"x").await.is_err() {
            assert!(since.elapsed() < 2 * limits::MAX_RECONNECT_DELAY);
            sleep(Duration::from_millis(10)).await;
        }
        drop(b);
        // The caller fails immediately instead of waiting for its timeout.
        let since = Instant::now();
        assert!(call(&a.transport, 2, Lane::Raft, b"x").await.is_err());
        assert!(since.elapsed() < Duration::from_millis(100));
        sleep(Duration::from_secs(20)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn silent_connection_is_replaced() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let a = node(&net, cluster.node("one"), 1, "a");
    let b = node(&net, cluster.node("two"), 2, "b");
    let short = Duration::from_millis(100);
    let never = a.transport.call("b", 2, Lane::Data, b"never".to_vec(), short).await;
    assert!(matches!(never, Err(Error::Timeout)), "{never:?}");
    sleep(limits::SILENCE_TIMEOUT + Duration::from_secs(1)).await;
    call(&a.transport, 2, Lane::Data, b"x").await.unwrap();
    assert_eq!(b.server.stats().established, 2, "the client did not reconnect");
}

#[tokio::test(start_paused = true)]
async fn request_of_an_operator_may_outlast_the_silence_timeout() {
    let net = MemoryConnector::default();
    let cluster = Cluster::new("acme");
    let _b = node(&net, cluster.node("two"), 2, "b");
    let operator = Transport::new(cluster.operator(), Arc::new(net), None, 1);

    let within = 4 * limits::SILENCE_TIMEOUT;
    let response = operator.call("b", 2, Lane::Control, b"long".to_vec(), within).await.unwrap();
    assert!(response.ends_with(b" 0 4"), "{response:?}");
}

#[tokio::test(start_paused = true)]
async fn control_request_of_a_node_may_outlast_the_silence_timeout() {
    let net = MemoryConnector::default();
    let cluster = Cluster::new("acme");
    let a = node(&net, cluster.node("one"), 1, "a");
    let b = node(&net, cluster.node("two"), 2, "b");
    let within = 4 * limits::SILENCE_TIMEOUT;

    // A node's API calls that node itself, and its peers.
    for caller in [&b, &a] {
        let response = caller.transport.call("b", 2, Lane::Control, b"long".to_vec(), within).await;
        assert!(response.as_ref().is_ok_and(|body| body.ends_with(b" 4")), "{response:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn control_connection_that_is_full_of_hung_requests_is_replaced() {
    let net = MemoryConnector::default();
    let cluster = Cluster::new("acme");
    let a = node(&net, cluster.node("one"), 1, "a");
    let b = node(&net, cluster.node("two"), 2, "b");
    let short = Duration::from_millis(10);
    for _ in 0..limits::MAX_IN_FLIGHT {
        let never = a.transport.call("b", 2, Lane::Control, b"never".to_vec(), short).await;
        assert!(matches!(never, Err(Error::Timeout)), "{never:?}");
    }

    sleep(limits::SILENCE_TIMEOUT + Duration::from_secs(1)).await;

    call(&a.transport, 2, Lane::Control, b"x").await.unwrap();
    assert_eq!(b.server.stats().established, 2, "the client did not reconnect");
}

#[tokio::test(start_paused = true)]
async fn server_closes_abandoned_connection() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let _b = node(&net, cluster.node("two"), 2, "b");
    let operator = cluster.operator();
    let stream = net.connect("b").await.unwrap();
    let (mut stream, ..) = operator.client_handshake(stream).await.unwrap();
    hello::send(&mut stream, Lane::Control, 0, None).await.unwrap();
    hello::receive(&mut stream).await.unwrap();
    // The connection stays open but idle.
    let since = Instant::now();
    let end = timeout(2 * limits::SERVER_IDLE_TIMEOUT, stream.read(&mut [0]))
        .await
        .expect("the connection stays open");
    assert!(matches!(end, Ok(0) | Err(_)), "{end:?}");
    assert!(since.elapsed() >= limits::SERVER_IDLE_TIMEOUT);
}

struct WanDelay;

impl RegionDelay for WanDelay {
    fn delay_to(&self, region: &str) -> Duration {
        Duration::from_millis(if region == "eu" { 40 } else { 0 })
    }
}

#[tokio::test(start_paused = true)]
async fn region_delay_applies_in_both_directions() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let wide: Arc<dyn RegionDelay> = Arc::new(WanDelay);
    let wide = |credentials, id| {
        Transport::new(credentials, Arc::new(net.clone()), Some(Arc::clone(&wide)), id)
    };
    let (a, b) = (wide(cluster.node("one"), 1), wide(cluster.node("two"), 2));
    let _server = TransportServer::start(&b, Box::new(net.listen("b")), Arc::new(Echo::default()));
    call(&a, 0, Lane::Raft, b"x").await.unwrap();
    let since = Instant::now();
    let many = (0..50).map(|_| call(&a, 0, Lane::Raft, b"x"));
    for result in many {
        result.await.unwrap();
    }
    let each = since.elapsed() / 50;
    assert!((80..=84).contains(&each.as_millis()), "{each:?}");
}

#[tokio::test]
async fn authority_rotates_without_downtime() {
    let net = MemoryConnector::default();
    let (old, new) = (Cluster::new("acme"), Cluster::new("acme"));
    let both = format!("{}{}", old.authority.certificate, new.authority.certificate);
    let issue = |cluster: &Cluster, name: &str, trusted: &str| {
        let identity = Identity::node("acme", "eu", name).unwrap();
        let now = SystemTime::now();
        let key = &cluster.authority.key;
        let issued =
            authority::issue(key, &identity, now, authority::CERTIFICATE_LIFETIME).unwrap();
        Credentials::from_pem(trusted, &issued.certificate, &issued.key).unwrap()
    };
    let a = node(&net, issue(&old, "one", &old.authority.certificate), 1, "a");
    let b = node(&net, issue(&old, "two", &old.authority.certificate), 2, "b");
    // Rotation: trust both authorities, switch the certificates, then trust only the new one.
    let lanes = [Lane::Control, Lane::Raft, Lane::Gossip, Lane::Data];
    call(&a.transport, 2, lanes[0], b"x").await.unwrap();
    a.transport.rotate(issue(&old, "one", &both));
    b.transport.rotate(issue(&old, "two", &both));
    call(&a.transport, 2, lanes[1], b"x").await.unwrap();
    b.transport.rotate(issue(&new, "two", &both));
    call(&a.transport, 2, lanes[2], b"x").await.unwrap();
    a.transport.rotate(issue(&new, "one", &new.authority.certificate));
    b.transport.rotate(issue(&new, "two", &new.authority.certificate));
    call(&a.transport, 2, lanes[3], b"x").await.unwrap();
    // Existing connections survived the rotation.
    call(&a.transport, 2, lanes[0], b"x").await.unwrap();
    assert_eq!(b.server.stats().established, 4);
    a.transport.rotate(issue(&old, "one", &old.authority.certificate));
    assert!(call(&a.transport, 2, Lane::Bulk, b"x").await.is_err());
}

#[tokio::test]
async fn oversized_frame_is_rejected_before_allocation() {
    for (length, limit) in [(u32::MAX, limits::MAX_FRAME_BYTES), (513, limits::MAX_HELLO_BYTES)] {
        let bytes = length.to_le_bytes();
        let read = frame::read_bytes(&mut &bytes[..], limit).await;
        let found = length as usize;
        assert!(matches!(read, Err(Error::TooLarge { found: f, .. }) if f == found), "{read:?}");
    }
    // The stream may end between frames but not within one.
    assert!(frame::read_bytes(&mut &[][..], 9).await.unwrap().is_none());
    assert!(frame::read_bytes(&mut &[2, 0, 0, 0, 1][..], 9).await.is_err());
    assert!(frame::read_bytes(&mut &[2, 0][..], 9).await.is_err());
    assert!(frame::read(&mut &[2, 0, 0, 0, 1, 1][..], 9).await.is_err(), "no number");
}

#[tokio::test(start_paused = true)]
async fn idle_links_are_evicted_at_limit() {
    let (net, cluster) = (MemoryConnector::default(), Cluster::new("acme"));
    let transport = Transport::new(cluster.node("one"), Arc::new(net), None, 1);
    let is_full = async |n: usize| {
        let result = transport.call(&format!("gone-{n}"), 0, Lane::Control, vec![], TIMEOUT).await;
        matches!(result, Err(Error::Full(_)))
    };
    for n in 0..limits::MAX_LINKS {
        assert!(!is_full(n).await, "{n}");
    }
    assert!(is_full(limits::MAX_LINKS).await);
    tokio::time::sleep(limits::IDLE_TIMEOUT).await;
    assert!(!is_full(limits::MAX_LINKS).await);
}
