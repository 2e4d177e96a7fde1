//! A harness for in-process members on a network that can be partitioned.

use super::partitions::{PartitionedConnector, Partitions};
use super::*;
use crate::consensus::{FatalHandler, MissingVoters};
use crate::coordinator::TokioClock;
use crate::transport::{
    Credentials, Identity, MemoryConnector, MemoryListener, NoopHandler, Principal, authority,
};
use ::coordination::gossip::SyncInterval;
use ::domain::Timestamp;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicI64;
use std::time::SystemTime;
use tokio::task::AbortHandle;

pub const TIMEOUT: Duration = Duration::from_secs(60);

pub struct World {
    net: MemoryConnector,
    pub partitions: Partitions,
    authority: authority::CertifiedKeyPem,
    dir: tempfile::TempDir,
    /// The shared wall clock, in microseconds.
    pub wall: Arc<AtomicI64>,
    /// The retention of closed findings.
    pub retention: Duration,
    /// The range of the anti-entropy interval.
    pub sync_interval: SyncInterval,
    /// The running services, by member and service name.
    running: std::sync::Mutex<BTreeMap<(String, &'static str), AbortHandle>>,
    /// The addresses of the nodes that do not listen at their names.
    addresses: std::sync::Mutex<BTreeMap<String, String>>,
}

impl World {
    pub fn new() -> Self {
        Self {
            net: MemoryConnector::default(),
            partitions: Partitions::default(),
            authority: authority::create("acme", SystemTime::now()).unwrap(),
            dir: tempfile::tempdir().unwrap(),
            wall: Arc::new(AtomicI64::new(1_000_000)),
            retention: crate::replication::limits::RETENTION,
            sync_interval: crate::replication::limits::SYNC_INTERVAL,
            running: Default::default(),
            addresses: Default::default(),
        }
    }

    pub fn transport(&self, identity: &Identity) -> Arc<Transport> {
        let (now, lifetime) = (SystemTime::now(), authority::CERTIFICATE_LIFETIME);
        let issued = authority::issue(&self.authority.key, identity, now, lifetime).unwrap();
        let authorities = &self.authority.certificate;
        let credentials =
            Credentials::from_pem(authorities, &issued.certificate, &issued.key).unwrap();
        let (Principal::Node { name, .. } | Principal::Operator { name, .. }) = &identity.principal;
        let connector = PartitionedConnector::new(self.net.clone(), name, self.partitions.clone());
        Arc::new(Transport::new(credentials, Arc::new(connector), None, 1))
    }

    pub fn listen(&self, address: &str) -> MemoryListener {
        self.net.listen(address)
    }

    /// Sets the address at which a node listens from its next start.
    pub fn set_address(&self, name: &str, address: &str) {
        self.addresses.lock().unwrap().insert(name.into(), address.into());
    }

    pub fn operator(&self) -> Arc<Transport> {
        self.transport(&Identity::operator("acme", "me").unwrap())
    }

    pub fn path(&self, name: &str) -> PathBuf {
        let path = self.dir.path().join(name);
        std::fs::create_dir_all(&path).unwrap();
        path
    }

    /// Starts a node. Its region is the prefix of its name.
    pub async fn node(&self, name: &str, id: u64, incarnation: u64, seeds: &[&str]) -> Member {
        let storage = storage(&self.path(name));
        self.start_with_services(storage, name, id, incarnation, seeds).await
    }

    /// Starts a node whose files were restored from a backup.
    pub async fn restored(&self, name: &str, id: u64, incarnation: u64) -> Member {
        let storage = storage(&self.path(name)).restored(MissingVoters::Awaited);
        self.start_with_services(storage, name, id, incarnation, &[]).await
    }

    async fn start_with_services(
        &self,
        storage: ConsensusStorage,
        name: &str,
        id: u64,
        incarnation: u64,
        seeds: &[&str],
    ) -> Member {
        let member = self.start(storage, name, id, incarnation, seeds).await;
        member.services().into_iter().for_each(|service| self.start_service(&member, service));
        member
    }

    /// Bootstraps the first node without starting its services.
    pub async fn bootstrap(&self, name: &str) -> Member {
        self.start(storage(&self.path(name)), name, 1, 1, &[]).await
    }

    async fn start(
        &self,
        storage: ConsensusStorage,
        name: &str,
        id: u64,
        incarnation: u64,
        seeds: &[&str],
    ) -> Member {
        let region = name.split('-').next().unwrap();
        let transport = self.transport(&Identity::node("acme", region, name).unwrap());
        let address = self.addresses.lock().unwrap().get(name).cloned();
        let me = LocalNode {
            id,
            name: name.into(),
            region: region.into(),
            address: address.unwrap_or_else(|| name.into()),
            incarnation,
            is_voter: true,
        };
        let wall = Arc::clone(&self.wall);
        let SyncInterval { min, max } = self.sync_interval;
        let findings = super::findings::storage(&self.path(name)).with_retention(self.retention);
        let deps = MemberDeps {
            transport,
            listener: Box::new(self.net.listen(&me.address)),
            storage,
            findings: findings.with_sync_interval(min, max),
            wall: Arc::new(move || Timestamp::from_micros(wall.load(Ordering::SeqCst))),
            data: Arc::new(NoopHandler),
            bulk: Arc::new(NoopHandler),
            services: Arc::default(),
            profile: TimingProfile::LAN,
            snapshot_every: crate::consensus::limits::ENTRIES_PER_SNAPSHOT,
            seeds: seeds.iter().map(|s| (*s).to_owned()).collect(),
            nonce: id * 1_000 + incarnation,
            clock: Arc::new(TokioClock::start()),
        };
        let bootstrap = seeds.is_empty() && incarnation == 1;
        Member::start(me, deps, bootstrap).await.unwrap()
    }

    /// Starts a service, aborting any previous run as if it had crashed.
    pub fn start_service(&self, member: &Member, service: MemberService) {
        let key = (member.me().name.clone(), service.name);
        let task = tokio::spawn(service.start()).abort_handle();
        if let Some(before) = self.running.lock().unwrap().insert(key, task) {
            before.abort();
        }
    }

    /// Reserves an id, starts a new node and waits for its admission.
    pub async fn join(&self, name: &str, seed: &str) -> Member {
        let region = name.split('-').next().unwrap();
        let transport = self.transport(&Identity::node("acme", region, name).unwrap());
        let id = reserve_node_id(&transport, &[seed.to_owned()], name, TIMEOUT).await.unwrap();
        let member = self.node(name, id, 1, &[seed]).await;
        timeout(TIMEOUT, member.wait_admitted()).await.expect("the node is not admitted");
        member
    }

    pub async fn call_leader(&self, to: &[&str], request: ControlRequest) -> ControlResponse {
        let to: Vec<String> = to.iter().map(|s| (*s).to_owned()).collect();
        control::call_leader(&self.operator(), &to, &request, TIMEOUT).await.unwrap()
    }
}

fn storage(path: &Path) -> ConsensusStorage {
    ConsensusStorage::open(path, FatalHandler::new(|e| panic!("{e}"))).unwrap()
}

pub async fn until(description: &str, mut condition: impl FnMut() -> bool) {
    let since = Instant::now();
    while !condition() {
        assert!(since.elapsed() < TIMEOUT, "not within {TIMEOUT:?}: {description}");
        sleep(Duration::from_millis(10)).await;
    }
}
