//! Members that run in one process, for the tests of other crates.

#![expect(clippy::unwrap_used, reason = "a failure here is a failed test")]

use crate::consensus::{Fatal, Profile, Storage};
use crate::coordinator::TokioClock;
use crate::fabric::{Answer, Credentials, Fabric, Identity, MemoryTransport, Silent, authority};
use crate::member::{Me, Member, Parts, ask_for_id};
use crate::replication;
use crate::rpc::Registry;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use tokio::task::JoinSet;

/// The name of the cluster.
pub const CLUSTER: &str = "acme";

const TIMEOUT: Duration = Duration::from_secs(60);

/// An in-memory network with a certificate authority.
pub struct TestNetwork {
    transport: MemoryTransport,
    authority: authority::Made,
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
    pub fabric: Arc<Fabric>,
    pub services: Arc<Registry>,
    _tasks: JoinSet<()>,
}

impl Default for TestNetwork {
    fn default() -> Self {
        let authority = authority::found(CLUSTER, SystemTime::now()).unwrap();
        Self { transport: MemoryTransport::default(), authority }
    }
}

impl TestNetwork {
    /// Returns a client with a certificate for `identity`.
    pub fn connect(&self, identity: &Identity) -> Arc<Fabric> {
        let (now, life) = (SystemTime::now(), authority::CERTIFICATE_LIFE);
        let made = authority::issue(&self.authority.key, identity, now, life).unwrap();
        let authorities = &self.authority.certificate;
        let credentials = Credentials::of_pem(authorities, &made.certificate, &made.key).unwrap();
        Arc::new(Fabric::new(credentials, Arc::new(self.transport.clone()), None, 1))
    }

    /// Starts a member with its state in the existing directory `dir`.
    pub async fn start(
        &self,
        spec: MemberSpec<'_>,
        dir: &Path,
        bulk: Arc<dyn Answer>,
    ) -> TestMember {
        let MemberSpec { name, id, incarnation, seed } = spec;
        let region = name.split('-').next().unwrap().to_owned();
        let fabric = self.connect(&Identity::node(CLUSTER, &region, name).unwrap());
        let votes = seed.is_empty();
        let seeds = if votes { Vec::new() } else { vec![seed.to_owned()] };
        let id = match id {
            Some(id) => id,
            None => ask_for_id(&fabric, &seeds, name, TIMEOUT).await.unwrap(),
        };
        let me = Me { id, name: name.into(), region, address: name.into(), incarnation, votes };
        let (fatal, services) = (Fatal::new(|error| panic!("{error}")), Arc::default());
        let parts = Parts {
            fabric: Arc::clone(&fabric),
            listener: Box::new(self.transport.listen(name)),
            storage: Storage::open(dir, fatal.clone()).unwrap(),
            threats: replication::Storage::open(dir, CLUSTER, fatal).unwrap(),
            wall: Arc::new(|| threat::Timestamp::from_micros(1_000_000)),
            profile: Profile::LAN,
            seeds,
            data: Arc::new(Silent),
            bulk,
            services: Arc::clone(&services),
            nonce: id * 1_000 + incarnation,
            clock: Arc::new(TokioClock::start()),
        };
        let member = Member::start(me, parts, votes && incarnation == 1).await.unwrap();
        let _tasks = member.attend();
        tokio::time::timeout(TIMEOUT, member.admitted()).await.unwrap();
        TestMember { member, fabric, services, _tasks }
    }
}
