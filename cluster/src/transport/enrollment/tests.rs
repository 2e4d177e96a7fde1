//! In-process enrollment tests.

use super::super::memory::MemoryConnector;
use super::super::tls::Credentials;
use super::*;
use tokio::task::JoinHandle;

const TIMEOUT: Duration = Duration::from_secs(10);

struct World {
    net: MemoryConnector,
    authority: authority::CertifiedKeyPem,
    inviter: Arc<Inviter>,
    token: JoinToken,
    run: JoinHandle<Result<(), Error>>,
}

fn identity() -> Identity {
    Identity::node("acme", "eu", "eu-4").unwrap()
}

fn inviter(issued: &authority::CertifiedKeyPem, secret: u8) -> Inviter {
    let invitation = Invitation {
        authorities: issued.certificate.clone(),
        authority_key: issued.key.clone(),
        identity: identity(),
        lifetime: authority::CERTIFICATE_LIFETIME,
        settings: JoinSettings {
            seeds: vec!["eu-1:7800".into()],
            votes: true,
            profile: "wan80".into(),
        },
    };
    Inviter::new(invitation, JoinSecret([secret; 16]), SystemTime::now()).unwrap()
}

impl World {
    fn new() -> Self {
        let net = MemoryConnector::default();
        let authority = authority::create("acme", SystemTime::now()).unwrap();
        let inviter = Arc::new(inviter(&authority, 1));
        let token = inviter.token("ca", SystemTime::now() + TIMEOUT);
        // Round-trip the token through its text form, as an operator would.
        let token = token.to_string().parse().unwrap();
        let listener = Box::new(net.listen("ca"));
        let run = tokio::spawn(Arc::clone(&inviter).run(listener, SystemTime::now));
        Self { net, authority, inviter, token, run }
    }

    async fn enroll(
        &self,
        token: &JoinToken,
        pair: &authority::GeneratedKey,
    ) -> Result<(Enrollment, PendingEnrollment), Error> {
        enroll(&self.net, token, &pair.public_key).await
    }

    async fn finish(self) -> Result<(), Error> {
        timeout(TIMEOUT, self.run).await.expect("the inviter is still running").unwrap()
    }
}

#[tokio::test]
async fn token_enrolls_exactly_one_key() {
    let world = World::new();
    let (pair, other) = (authority::generate_key().unwrap(), authority::generate_key().unwrap());
    let (enrollment, _lost) = world.enroll(&world.token, &pair).await.unwrap();
    let credentials =
        Credentials::from_pem(&enrollment.authorities, &enrollment.certificate, &pair.key).unwrap();
    assert_eq!(*credentials.identity(), identity());
    assert_eq!(enrollment.settings, world.inviter.invitation.settings);
    // The certificate is bound to this key.
    assert!(
        Credentials::from_pem(&enrollment.authorities, &enrollment.certificate, &other.key)
            .is_err()
    );
    let again = world.enroll(&world.token, &other).await.map(|_| ());
    assert!(matches!(again, Err(Error::Refused(TokenRejection::Used))), "{again:?}");
    // The same key may retry after a lost response.
    let (_, pending) = world.enroll(&world.token, &pair).await.unwrap();
    pending.confirm().await;
    world.finish().await.unwrap();
}

#[tokio::test]
async fn repeated_wrong_secrets_end_invitation() {
    let world = World::new();
    let pair = authority::generate_key().unwrap();
    let mut wrong = world.token.clone();
    wrong.secret.0[15] ^= 1;
    for _ in 0..MAX_WRONG_SECRETS {
        let refused = world.enroll(&wrong, &pair).await.map(|_| ());
        assert!(matches!(refused, Err(Error::Refused(TokenRejection::Wrong))), "{refused:?}");
    }
    // The correct secret now fails too, whether or not the inviter has exited yet.
    assert!(world.enroll(&world.token, &pair).await.is_err());
    assert!(matches!(world.finish().await, Err(Error::Guessed)));
}

#[tokio::test]
async fn secret_is_sent_only_to_pinned_authority() {
    let world = World::new();
    let pair = authority::generate_key().unwrap();
    let mut flipped = world.token.clone();
    flipped.pin[0] ^= 1;
    // A different authority with the same name.
    let imposter = authority::create("acme", SystemTime::now()).unwrap();
    let imposter = Arc::new(inviter(&imposter, 1));
    let imposter_task =
        tokio::spawn(imposter.run(Box::new(world.net.listen("imposter")), SystemTime::now));
    let elsewhere = JoinToken { address: "imposter".into(), ..world.token.clone() };
    for token in [&flipped, &elsewhere] {
        let refused = world.enroll(token, &pair).await.map(|_| ());
        assert!(matches!(refused, Err(Error::NotTheAuthority { .. })), "{refused:?}");
    }
    assert!(!imposter_task.is_finished());
    // A cluster node, whose certificate comes from the right authority.
    let now = SystemTime::now();
    let issued = authority::issue(&world.authority.key, &identity(), now, TIMEOUT).unwrap();
    let (acceptor, name) = (node_acceptor(&world.authority, &issued), "a-node");
    let mut listener = world.net.listen(name);
    let node = tokio::spawn(async move {
        let stream = listener.accept().await.unwrap();
        acceptor.accept(stream).await.map(|_| ())
    });
    let token = JoinToken { address: name.into(), ..world.token.clone() };
    let refused = world.enroll(&token, &pair).await.map(|_| ());
    assert!(matches!(refused, Err(Error::NotTheAuthority { .. })), "{refused:?}");
    assert!(node.await.unwrap().is_err());
    // An address without a listener.
    let nowhere = JoinToken { address: "nowhere".into(), ..world.token.clone() };
    let refused = world.enroll(&nowhere, &pair).await.map(|_| ());
    assert!(matches!(refused, Err(Error::Unreachable { .. })), "{refused:?}");
}

/// Builds a compromised node's acceptor: a chain to the pinned authority, but with the node's own
/// name.
fn node_acceptor(
    authority: &authority::CertifiedKeyPem,
    issued: &authority::CertifiedKeyPem,
) -> TlsAcceptor {
    use rustls::pki_types::pem::PemObject;
    use rustls::pki_types::{CertificateDer, PrivateKeyDer};
    let certificate = |pem: &authority::CertifiedKeyPem| {
        CertificateDer::from_pem_slice(pem.certificate.as_bytes()).unwrap()
    };
    let provider = crate::transport::tls::provider();
    let key = PrivateKeyDer::from_pem_slice(issued.key.as_bytes()).unwrap();
    let mut config = rustls::ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![certificate(issued), certificate(authority)], key)
        .unwrap();
    config.alpn_protocols = vec![b"watchfire-join/1".to_vec()];
    TlsAcceptor::from(Arc::new(config))
}

#[tokio::test]
async fn garbage_and_idle_connections_do_not_block_enrollment() {
    let world = World::new();
    let pair = authority::generate_key().unwrap();
    let mut held = Vec::new();
    for n in 0..3 * MAX_CONNECTIONS {
        let mut stream = world.net.connect("ca").await.unwrap();
        if n % 2 == 0 {
            stream.write_all(&[n as u8; 300]).await.unwrap();
        }
        held.push(stream);
    }
    // Garbage inside TLS: an invalid message, a malformed key and an empty frame.
    for request in [vec![9; 40], request(&world.token, vec![4; 64]), vec![0; 0]] {
        let (connector, name) = tls::client(world.token.pin).unwrap();
        let stream = world.net.connect("ca").await.unwrap();
        let mut stream = connector.connect(name, stream).await.unwrap();
        frame::write_bytes(&mut stream, &request, MAX_REQUEST_BYTES).await.unwrap();
        stream.flush().await.unwrap();
        let answer =
            timeout(TIMEOUT, frame::read_bytes(&mut stream, MAX_RESPONSE_BYTES)).await.unwrap();
        assert!(!matches!(answer, Ok(Some(_))), "{answer:?}");
    }
    let (_, pending) = world.enroll(&world.token, &pair).await.unwrap();
    pending.confirm().await;
    world.finish().await.unwrap();
}

fn request(token: &JoinToken, public_key: Vec<u8>) -> Vec<u8> {
    codec::encode(FORMAT, &EnrollRequest { secret: token.secret, public_key }).unwrap()
}

#[test]
fn inviter_rejects_operator_identity_and_mismatched_key() {
    let [one, other] = [(); 2].map(|()| authority::create("acme", SystemTime::now()).unwrap());
    let make = |identity, key: &str| {
        let settings = JoinSettings { seeds: vec![], votes: false, profile: "lan".into() };
        let invitation = Invitation {
            authorities: one.certificate.clone(),
            authority_key: key.into(),
            identity,
            lifetime: TIMEOUT,
            settings,
        };
        Inviter::new(invitation, JoinSecret([0; 16]), SystemTime::now()).map(|_| ())
    };
    assert!(make(identity(), &one.key).is_ok());
    let differ = make(identity(), &other.key).unwrap_err();
    assert!(differ.to_string().contains("does not match the CA certificate"), "{differ}");
    assert!(make(Identity::operator("acme", "me").unwrap(), &one.key).is_err());
}
