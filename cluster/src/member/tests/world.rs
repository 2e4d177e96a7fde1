//! A harness for in-process members on a network that can be partitioned.

use super::cuts::{CutTransport, Cuts};
use super::*;
use crate::consensus::{Fatal, Others};
use crate::coordinator::TokioClock;
use crate::fabric::{
    Credentials, Identity, MemoryListener, MemoryTransport, Silent, Who, authority,
};
use ::threat::Timestamp;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicI64;
use std::time::SystemTime;
use tokio::task::AbortHandle;

pub const LONG: Duration = Duration::from_secs(20);

pub struct World {
    net: MemoryTransport,
    pub cuts: Cuts,
    authority: authority::Made,
    folder: tempfile::TempDir,
    /// The shared wall clock, in microseconds.
    pub wall: Arc<AtomicI64>,
    /// The retention of closed findings.
    pub retention: Duration,
    /// The range of the anti-entropy interval.
    pub compare_every: (Duration, Duration),
    /// The running services, by member and service name.
    running: std::sync::Mutex<BTreeMap<(String, &'static str), AbortHandle>>,
}

impl World {
    pub fn new() -> Self {
        Self {
            net: MemoryTransport::default(),
            cuts: Cuts::default(),
            authority: authority::found("acme", SystemTime::now()).unwrap(),
            folder: tempfile::tempdir().unwrap(),
            wall: Arc::new(AtomicI64::new(1_000_000)),
            retention: crate::replication::limits::RETENTION,
            compare_every: crate::replication::limits::COMPARE_EVERY,
            running: Default::default(),
        }
    }

    pub fn fabric(&self, identity: &Identity) -> Arc<Fabric> {
        let (now, life) = (SystemTime::now(), authority::CERTIFICATE_LIFE);
        let made = authority::issue(&self.authority.key, identity, now, life).unwrap();
        let authorities = &self.authority.certificate;
        let shown = Credentials::of_pem(authorities, &made.certificate, &made.key).unwrap();
        let (Who::Node { name, .. } | Who::Operator { name, .. }) = &identity.who;
        let transport = CutTransport::new(self.net.clone(), name, self.cuts.clone());
        Arc::new(Fabric::new(shown, Arc::new(transport), None, 1))
    }

    pub fn listen(&self, address: &str) -> MemoryListener {
        self.net.listen(address)
    }

    pub fn operator(&self) -> Arc<Fabric> {
        self.fabric(&Identity::operator("acme", "me").unwrap())
    }

    pub fn path(&self, name: &str) -> PathBuf {
        let path = self.folder.path().join(name);
        std::fs::create_dir_all(&path).unwrap();
        path
    }

    /// Starts a node. Its region is the prefix of its name.
    pub async fn node(&self, name: &str, id: u64, incarnation: u64, seeds: &[&str]) -> Member {
        let storage = storage(&self.path(name));
        self.with(storage, name, id, incarnation, seeds).await
    }

    /// Starts a node whose files were restored from a backup.
    pub async fn restored(&self, name: &str, id: u64, incarnation: u64) -> Member {
        let storage = storage(&self.path(name)).restored(Others::Awaited);
        self.with(storage, name, id, incarnation, &[]).await
    }

    async fn with(
        &self,
        storage: Storage,
        name: &str,
        id: u64,
        incarnation: u64,
        seeds: &[&str],
    ) -> Member {
        let member = self.start(storage, name, id, incarnation, seeds).await;
        member.services().into_iter().for_each(|service| self.begin(&member, service));
        member
    }

    /// Bootstraps the first node without starting its services.
    pub async fn found(&self, name: &str) -> Member {
        self.start(storage(&self.path(name)), name, 1, 1, &[]).await
    }

    async fn start(
        &self,
        storage: Storage,
        name: &str,
        id: u64,
        incarnation: u64,
        seeds: &[&str],
    ) -> Member {
        let region = name.split('-').next().unwrap();
        let fabric = self.fabric(&Identity::node("acme", region, name).unwrap());
        let me = Me {
            id,
            name: name.into(),
            region: region.into(),
            address: name.into(),
            incarnation,
            votes: true,
        };
        let wall = Arc::clone(&self.wall);
        let (least, greatest) = self.compare_every;
        let threats = super::threats::storage(&self.path(name)).retaining(self.retention);
        let parts = Parts {
            fabric,
            listener: Box::new(self.net.listen(name)),
            storage,
            threats: threats.comparing_every(least, greatest),
            wall: Arc::new(move || Timestamp::from_micros(wall.load(Ordering::SeqCst))),
            data: Arc::new(Silent),
            bulk: Arc::new(Silent),
            services: Arc::default(),
            profile: Profile::LAN,
            seeds: seeds.iter().map(|s| (*s).to_owned()).collect(),
            nonce: id * 1_000 + incarnation,
            clock: Arc::new(TokioClock::start()),
        };
        let founds = seeds.is_empty() && incarnation == 1;
        Member::start(me, parts, founds).await.unwrap()
    }

    /// Starts a service, aborting any previous run as if it had crashed.
    pub fn begin(&self, member: &Member, service: Service) {
        let key = (member.me().name.clone(), service.name);
        let task = tokio::spawn(service.begin()).abort_handle();
        if let Some(before) = self.running.lock().unwrap().insert(key, task) {
            before.abort();
        }
    }

    /// Reserves an id, starts a new node and waits for its admission.
    pub async fn join(&self, name: &str, seed: &str) -> Member {
        let region = name.split('-').next().unwrap();
        let fabric = self.fabric(&Identity::node("acme", region, name).unwrap());
        let id = ask_for_id(&fabric, &[seed.to_owned()], name, LONG).await.unwrap();
        let member = self.node(name, id, 1, &[seed]).await;
        timeout(LONG, member.admitted()).await.expect("it is not taken in");
        member
    }

    pub async fn ask(&self, to: &[&str], ask: ControlRequest) -> ControlResponse {
        let to: Vec<String> = to.iter().map(|s| (*s).to_owned()).collect();
        control::ask_leader(&self.operator(), &to, &ask, LONG).await.unwrap()
    }
}

fn storage(path: &Path) -> Storage {
    Storage::open(path, Fatal::new(|e| panic!("{e}"))).unwrap()
}

pub async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let since = Instant::now();
    while !holds() {
        assert!(since.elapsed() < LONG, "not within {LONG:?}: {what}");
        sleep(Duration::from_millis(10)).await;
    }
}
