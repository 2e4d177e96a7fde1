//! Benchmarks finding replication: merging, pushing, anti-entropy repair, and startup with a
//! million findings. Three members run in one process, with mutual TLS and separate files.
//!
//! `cargo run --release -p cluster --features sim --example shared_threats -- DIR [FINDINGS]`

use cluster::consensus::{ConsensusStorage, FatalHandler, TimingProfile};
use cluster::coordinator::TokioClock;
use cluster::member::{LocalNode, Member, MemberDeps, reserve_node_id};
use cluster::replication::{self, ReplicatedFinding, Replication};
use cluster::transport::{
    Credentials, Identity, MemoryConnector, NoopHandler, Transport, authority,
};
use coordination::clock::Replica;
use coordination::findings::SourceCount;
use domain::entity::Entity;
use domain::entropy::Rng;
use domain::findings::Indicators;
use domain::{Finding, FindingClass, FindingId, Host, Severity, Timestamp};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant, SystemTime};

type Fallible<T> = Result<T, Box<dyn std::error::Error + Send + Sync>>;

const TIMEOUT: Duration = Duration::from_secs(30);

#[tokio::main]
async fn main() -> Fallible<()> {
    let mut arguments = std::env::args().skip(1);
    let dir = PathBuf::from(arguments.next().ok_or("specify a data directory")?);
    let count: u32 = arguments.next().map_or(Ok(1_000_000), |n| n.parse())?;
    let world = World::new(&dir)?;
    let eu = world.node("eu-1", 1, 1, true).await?;
    let us = world.join("us-1").await?;
    let ap = world.join("ap-1").await?;
    wait_converged(&[&eu, &us, &ap]).await?;
    let next = Arc::new(AtomicU32::new(0));
    for callers in [1, 16, 64] {
        bench_writes(&eu, &next, callers, 0).await?;
        bench_writes(&eu, &next, callers, 1).await?;
    }
    bench_propagation(&eu, &[&us, &ap], &next).await?;
    wait_converged(&[&eu, &us, &ap]).await?;
    // Simulate a member that returns from an outage with differences on both sides.
    for differences in [1_000, 10_000] {
        bench_repair(&world, &[&eu, &us], differences, &next).await?;
    }
    for member in [eu, us, ap] {
        member.shutdown().await?;
    }
    bench_startup(&world, count).await
}

/// Measures concurrent callers that each write one finding at a time, durably here and on `need`
/// peers.
async fn bench_writes(
    own: &Member,
    next: &Arc<AtomicU32>,
    callers: u32,
    need: usize,
) -> Fallible<()> {
    let until = Instant::now() + Duration::from_secs(3);
    let mut tasks = tokio::task::JoinSet::new();
    for _ in 0..callers {
        let (own, next) = (Arc::clone(own.replication()), Arc::clone(next));
        tasks.spawn(async move {
            let mut elapsed = Vec::new();
            while Instant::now() < until {
                let one = vec![record(next.fetch_add(1, Ordering::Relaxed))];
                let since = Instant::now();
                let done = match need {
                    0 => own.merge(one).await,
                    _ => own.merge_replicated(one, &[2, 3], need, TIMEOUT).await.map(|_| ()),
                };
                done.map(|()| elapsed.push(since.elapsed()))?;
            }
            Ok::<_, replication::Error>(elapsed)
        });
    }
    let mut elapsed = Vec::new();
    while let Some(one) = tasks.join_next().await {
        elapsed.extend(one??);
    }
    elapsed.sort_unstable();
    let at = |part: usize| elapsed[(elapsed.len() - 1) * part / 100].as_secs_f64() * 1e3;
    let (rate, p50, p99) = (elapsed.len() / 3, at(50), at(99));
    println!("{callers} callers, {need} peers: {rate} merges/s, {p50:.2} / {p99:.2} ms");
    Ok(())
}

/// Measures the time until a finding reaches the peers.
async fn bench_propagation(own: &Member, others: &[&Member], next: &AtomicU32) -> Fallible<()> {
    let mut elapsed = Vec::new();
    for _ in 0..50 {
        let one = record(next.fetch_add(1, Ordering::Relaxed));
        let id = one.id;
        let since = Instant::now();
        own.replication().merge(vec![one]).await?;
        while !others.iter().all(|other| other.replication().get(id).is_some()) {
            tokio::time::sleep(Duration::from_micros(500)).await;
        }
        elapsed.push(since.elapsed().as_secs_f64() * 1e3);
    }
    elapsed.sort_unstable_by(f64::total_cmp);
    println!(
        "replicated to all nodes after {:.1} ms (median), {:.1} ms (maximum of 50)",
        elapsed[25], elapsed[49]
    );
    Ok(())
}

/// Measures the repair of a new member whose findings differ from the cluster's.
async fn bench_repair(
    world: &World,
    members: &[&Member],
    differences: u32,
    next: &AtomicU32,
) -> Fallible<()> {
    let name = format!("sa-{differences}");
    let from = next.fetch_add(differences, Ordering::Relaxed);
    let own = world.standalone(&name)?;
    let common = members[0].replication();
    let known = common.list(&replication::FindingQuery::default()).await.known;
    own.merge((from..from + differences).map(record).collect()).await?;
    // Give it all existing findings except the most recent ones.
    let lacked = from.saturating_sub(differences);
    for part in (0..lacked).collect::<Vec<_>>().chunks(4_096) {
        own.merge(part.iter().map(|n| record(*n)).collect()).await?;
    }
    own.close().await?;
    drop(own);
    let member = world.join(&name).await?;
    let since = Instant::now();
    let mut all = members.to_vec();
    all.push(&member);
    wait_converged(&all).await?;
    let status = member.status().threats;
    println!(
        "{differences} differences on each side of {known}: converged {:.0} ms after admission; \
         {} bytes sent",
        since.elapsed().as_secs_f64() * 1e3,
        status.sent_bytes
    );
    member.shutdown().await?;
    Ok(())
}

/// Measures bulk writing, and startup with that many findings.
async fn bench_startup(world: &World, count: u32) -> Fallible<()> {
    let own = world.standalone("alone")?;
    let since = Instant::now();
    for part in (0..count).collect::<Vec<_>>().chunks(4_096) {
        own.merge(part.iter().map(|n| record(*n)).collect()).await?;
    }
    let elapsed = since.elapsed().as_secs_f64();
    println!(
        "{count} findings merged in batches of 4,096: {:.0} per second",
        f64::from(count) / elapsed
    );
    let since = Instant::now();
    let page = own.list(&replication::FindingQuery { open: true, ..Default::default() }).await;
    println!("a page of {}: {:.0} ms", page.matching, since.elapsed().as_secs_f64() * 1e3);
    own.close().await?;
    drop(own);
    let file = std::fs::metadata(world.path("alone").join(replication::FILE_NAME))?.len();
    let since = Instant::now();
    let own = world.standalone("alone")?;
    let elapsed = since.elapsed().as_secs_f64();
    println!("opened with {} findings in {elapsed:.2} s, {file} bytes", own.status().records);
    own.close().await?;
    Ok(())
}

/// Waits until all replicas have the same digest.
async fn wait_converged(members: &[&Member]) -> Fallible<()> {
    let until = Instant::now() + TIMEOUT;
    loop {
        let all: Vec<String> = members.iter().map(|m| m.status().threats.digest).collect();
        if all.iter().all(|digest| *digest == all[0]) {
            return Ok(());
        }
        if Instant::now() > until {
            return Err(format!("the replicas still differ: {all:?}").into());
        }
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
}

struct World {
    net: MemoryConnector,
    authority: authority::CertifiedKeyPem,
    dir: PathBuf,
}

impl World {
    fn new(dir: &Path) -> Fallible<Self> {
        let authority = authority::create("acme", SystemTime::now())?;
        Ok(Self { net: MemoryConnector::default(), authority, dir: dir.into() })
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.join(name)
    }

    fn transport(&self, name: &str) -> Fallible<Arc<Transport>> {
        let identity = Identity::node("acme", "eu", name)?;
        let (now, lifetime) = (SystemTime::now(), authority::CERTIFICATE_LIFETIME);
        let issued = authority::issue(&self.authority.key, &identity, now, lifetime)?;
        let authorities = &self.authority.certificate;
        let credentials = Credentials::from_pem(authorities, &issued.certificate, &issued.key)?;
        Ok(Arc::new(Transport::new(credentials, Arc::new(self.net.clone()), None, 1)))
    }

    fn storage(&self, name: &str) -> Fallible<replication::ReplicaStorage> {
        Ok(replication::ReplicaStorage::open(&self.path(name), "acme", fatal())?)
    }

    /// Opens a replica outside the cluster.
    fn standalone(&self, name: &str) -> Fallible<Arc<Replication>> {
        let replica = Replica { node: 99, incarnation: 1 };
        let storage = self.storage(name)?;
        Ok(Replication::new(name.into(), replica, storage, wall(), self.transport(name)?))
    }

    async fn node(
        &self,
        name: &str,
        id: u64,
        incarnation: u64,
        bootstrap: bool,
    ) -> Fallible<Member> {
        let me = LocalNode {
            id,
            name: name.into(),
            region: "eu".into(),
            address: name.into(),
            incarnation,
            is_voter: id <= 3,
        };
        let deps = MemberDeps {
            transport: self.transport(name)?,
            listener: Box::new(self.net.listen(name)),
            storage: ConsensusStorage::open(&self.path(name), fatal())?,
            findings: self.storage(name)?,
            wall: wall(),
            profile: TimingProfile::LAN,
            snapshot_every: cluster::consensus::limits::ENTRIES_PER_SNAPSHOT,
            seeds: if bootstrap { vec![] } else { vec!["eu-1".into()] },
            data: Arc::new(NoopHandler),
            bulk: Arc::new(NoopHandler),
            services: Arc::default(),
            nonce: id,
            clock: Arc::new(TokioClock::start()),
        };
        let member = Member::start(me, deps, bootstrap).await?;
        for service in member.services() {
            tokio::spawn(service.start());
        }
        tokio::time::timeout(TIMEOUT, member.wait_admitted()).await?;
        Ok(member)
    }

    async fn join(&self, name: &str) -> Fallible<Member> {
        let id = reserve_node_id(&*self.transport(name)?, &["eu-1".into()], name, TIMEOUT).await?;
        self.node(name, id, 1, false).await
    }
}

fn fatal() -> FatalHandler {
    FatalHandler::new(|error| panic!("the disk failed: {error}"))
}

fn wall() -> replication::WallClock {
    Arc::new(|| Timestamp::from_micros(1))
}

/// Returns a typical finding with a few targets and one rule.
fn record(n: u32) -> ReplicatedFinding {
    let mut rng = Rng::new(u64::from(n));
    let entity = Entity::Host(Host::parse(&format!("10.{}.{}.{}", n >> 16, n >> 8 & 255, n & 255)));
    let class = FindingClass::ALL[rng.below(FindingClass::ALL.len())];
    let (mut targets, mut rules) = (Indicators::default(), Indicators::default());
    for _ in 0..rng.below(6) {
        targets.add(&format!("198.51.{}.{}:443", rng.below(256), rng.below(256)), 1);
    }
    rules.add("Many failed logons from one source", 1);
    let finding = Finding {
        id: FindingId::new(&entity, class, 0),
        entity,
        class,
        technique: class.technique().map(Into::into),
        severity: Severity::Medium,
        score: rng.unit() as f32 * 9.0,
        first_seen: Timestamp::from_micros(1),
        last_seen: Timestamp::from_micros(2),
        count: 3,
        targets,
        rules,
        voters: Default::default(),
        missing: Default::default(),
        labels: Default::default(),
    };
    ReplicatedFinding::from_finding(
        &finding,
        SourceCount { source: 1, segment: 0, offset: 1, verdicts: 3 },
    )
}
