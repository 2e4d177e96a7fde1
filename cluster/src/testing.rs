//! Members that run in one process, for the tests of other crates.

#![expect(clippy::unwrap_used, reason = "a panic here fails the test")]

use crate::consensus::{ConsensusStorage, FatalHandler, TimingProfile};
use crate::coordinator::TokioClock;
use crate::member::{LocalNode, Member, MemberDeps, reserve_node_id};
use crate::replication;
use crate::rpc::Registry;
use crate::transport::{
    Credentials, Identity, MemoryConnector, NoopHandler, RequestHandler, Transport, authority,
};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::task::JoinSet;

pub const CLUSTER: &str = "acme";

const TIMEOUT: Duration = Duration::from_secs(60);

/// An in-memory network with a certificate authority.
pub struct TestNetwork {
    transport: MemoryConnector,
    authority: authority::CertifiedKeyPem,
}

/// The identity of a member to start. Its name is also its address, and starts with its region.
pub struct MemberSpec<'a> {
    pub name: &'a str,
    /// Without one, the member requests an id from its seed.
    pub id: Option<u64>,
    pub incarnation: u64,
    /// Empty for the only voter, which founds the cluster.
    pub seed: &'a str,
}

/// A running member that has been admitted.
pub struct TestMember {
    pub member: Member,
    pub transport: Arc<Transport>,
    pub services: Arc<Registry>,
    _tasks: JoinSet<()>,
}

impl Default for TestNetwork {
    fn default() -> Self {
        let authority = authority::create(CLUSTER, SystemTime::now()).unwrap();
        Self { transport: MemoryConnector::default(), authority }
    }
}

impl TestNetwork {
    /// Returns a client with a certificate for `identity`.
    pub fn connect(&self, identity: &Identity) -> Arc<Transport> {
        let lifetime = authority::CERTIFICATE_LIFETIME;
        let issued =
            authority::issue(&self.authority.key, identity, SystemTime::now(), lifetime).unwrap();

        let authorities = &self.authority.certificate;
        let credentials =
            Credentials::from_pem(authorities, &issued.certificate, &issued.key).unwrap();
        // There is no emulated delay between regions, and 1 seeds the reconnect jitter.
        Arc::new(Transport::new(credentials, Arc::new(self.transport.clone()), None, 1))
    }

    /// Starts a member with its state in the existing directory `dir`.
    /// `bulk` answers the requests for large blobs, such as model bundles.
    pub async fn start(
        &self,
        spec: MemberSpec<'_>,
        dir: &Path,
        bulk: Arc<dyn RequestHandler>,
    ) -> TestMember {
        let MemberSpec { name, id, incarnation, seed } = spec;
        let region = name.split('-').next().unwrap().to_owned();
        let transport = self.connect(&Identity::node(CLUSTER, &region, name).unwrap());
        let is_voter = seed.is_empty();
        let seeds = if is_voter { Vec::new() } else { vec![seed.to_owned()] };

        let id = match id {
            Some(id) => id,
            None => reserve_node_id(&transport, &seeds, name, TIMEOUT).await.unwrap(),
        };
        let me = LocalNode {
            id,
            name: name.into(),
            region,
            address: name.into(),
            incarnation,
            is_voter,
        };

        let fatal = FatalHandler::new(|error| panic!("{error}"));
        let services = Arc::default();
        let deps = MemberDeps {
            transport: Arc::clone(&transport),
            listener: Box::new(self.transport.listen(name)),
            storage: ConsensusStorage::open(dir, fatal.clone()).unwrap(),
            findings: replication::ReplicaStorage::open(dir, CLUSTER, fatal).unwrap(),
            wall: Arc::new(|| domain::Timestamp::from_micros(1_000_000)),
            profile: TimingProfile::LAN,
            snapshot_every: crate::consensus::limits::ENTRIES_PER_SNAPSHOT,
            seeds,
            data: Arc::new(NoopHandler),
            bulk,
            services: Arc::clone(&services),
            nonce: id * 1_000 + incarnation,
            clock: Arc::new(TokioClock::start()),
        };

        let member = Member::start(me, deps, is_voter && incarnation == 1).await.unwrap();
        let _tasks = member.spawn_services();
        tokio::time::timeout(TIMEOUT, member.wait_admitted()).await.unwrap();
        TestMember { member, transport, services, _tasks }
    }
}
