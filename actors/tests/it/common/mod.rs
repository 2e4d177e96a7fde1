//! Test helpers: a real clock, and an actor that can be made to exit in every possible way.

use actors::mailbox::{Envelope, Inbox};
use actors::observe::Directory;
use actors::ports::Clock;
use actors::supervise::{ActorContext, Child, ChildContext};
use domain::Timestamp;
use flow_control::supervision::{Backoff, RestartIntensity, Strategy, SupervisorPolicy};
use flow_control::tree::{TreeSpec, diff};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering::SeqCst};
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// Ends a test that hangs. No test may depend on the speed of the machine.
pub const HANG_TIMEOUT: Duration = Duration::from_secs(120);

pub const MS: Duration = Duration::from_millis(1);

#[derive(Debug)]
pub struct RealClock(Instant);

impl Clock for RealClock {
    fn now(&self) -> Duration {
        self.0.elapsed()
    }

    fn wall(&self) -> Timestamp {
        Timestamp::from_micros(self.0.elapsed().as_micros() as i64)
    }
}

pub fn clock() -> Arc<dyn Clock> {
    Arc::new(RealClock(Instant::now()))
}

pub fn context() -> ActorContext {
    ActorContext { clock: clock(), directory: Directory::new(), seed: 7 }
}

/// Returns a policy with a backoff of a few milliseconds, so that tests run quickly.
pub fn policy(strategy: Strategy, restarts: u32) -> SupervisorPolicy {
    SupervisorPolicy {
        strategy,
        intensity: RestartIntensity { restarts, window: Duration::from_secs(60) },
        backoff: Backoff {
            first: 2 * MS,
            factor: 1.5,
            max: 10 * MS,
            jitter: 0.5,
            healthy: Duration::from_secs(60),
        },
    }
}

#[derive(Debug)]
pub enum Command {
    Ping(oneshot::Sender<u64>),
    Count,
    Sleep(Duration),
    /// Blocks the thread, so that a kill has no effect until it returns.
    Block(Duration),
    Panic,
    Fail,
    Stop,
    Hang,
}

/// Counters shared by all incarnations of a [`Puppet`].
#[derive(Debug, Default)]
pub struct PuppetStats {
    /// Incarnations started.
    pub starts: AtomicU64,
    /// The number of live incarnations. `max_alive` is its peak.
    pub alive: AtomicI64,
    pub max_alive: AtomicI64,
    /// The number of upcoming starts that must fail.
    pub failing_starts: AtomicI64,
    pub counted: AtomicU64,
    /// The position of this actor's last exit among the exits of all puppets.
    pub exit_order: AtomicU64,
}

static EXIT_COUNTER: AtomicU64 = AtomicU64::new(0);

pub struct AliveGuard(Arc<PuppetStats>);

impl Drop for AliveGuard {
    fn drop(&mut self) {
        self.0.exit_order.store(EXIT_COUNTER.fetch_add(1, SeqCst), SeqCst);
        self.0.alive.fetch_sub(1, SeqCst);
    }
}

pub struct Puppet;

impl Actor for Puppet {
    type Msg = Envelope<Command>;
    type State = AliveGuard;
    type Arguments = Arc<PuppetStats>;

    async fn pre_start(
        &self,
        _: ActorRef<Self::Msg>,
        stats: Arc<PuppetStats>,
    ) -> Result<AliveGuard, ActorProcessingErr> {
        stats.starts.fetch_add(1, SeqCst);
        if stats.failing_starts.fetch_sub(1, SeqCst) > 0 {
            return Err("will not start".into());
        }
        let now = stats.alive.fetch_add(1, SeqCst) + 1;
        stats.max_alive.fetch_max(now, SeqCst);
        Ok(AliveGuard(stats))
    }

    async fn handle(
        &self,
        myself: ActorRef<Self::Msg>,
        envelope: Envelope<Command>,
        state: &mut AliveGuard,
    ) -> Result<(), ActorProcessingErr> {
        let (command, _guard) = envelope.open();
        match command {
            Command::Ping(reply) => drop(reply.send(state.0.starts.load(SeqCst))),
            Command::Count => drop(state.0.counted.fetch_add(1, SeqCst)),
            Command::Sleep(time) => tokio::time::sleep(time).await,
            Command::Block(time) => std::thread::sleep(time),
            Command::Panic => panic!("a panic"),
            Command::Fail => return Err("an error".into()),
            Command::Stop => myself.stop(None),
            Command::Hang => std::future::pending().await,
        }
        Ok(())
    }
}

/// A handle for controlling and inspecting a [`Puppet`].
#[derive(Clone, Debug)]
pub struct PuppetHandle {
    pub inbox: Inbox<Command>,
    pub stats: Arc<PuppetStats>,
}

impl PuppetHandle {
    pub fn new() -> Self {
        Self { inbox: Inbox::new(), stats: Arc::default() }
    }

    pub fn child(&self, name: &str) -> Child {
        let stats = Arc::clone(&self.stats);
        Child::worker(name, &self.inbox, move |_: &ChildContext| (Puppet, Arc::clone(&stats)))
    }

    pub fn starts(&self) -> u64 {
        self.stats.starts.load(SeqCst)
    }
}

/// Waits until the live tree matches `declared`. Panics with the differences if it never does.
pub async fn wait_for_tree(directory: &Directory, declared: &TreeSpec) {
    let started = Instant::now();
    loop {
        let live = directory.tree(&declared.name).expect("the root is registered");
        let differences = diff(declared, &live);
        if differences.is_empty() {
            return;
        }
        assert!(started.elapsed() < HANG_TIMEOUT, "{differences:?}\n{live}");
        tokio::time::sleep(MS).await;
    }
}

pub async fn eventually(description: &str, mut condition: impl FnMut() -> bool) {
    let started = Instant::now();
    while !condition() {
        assert!(started.elapsed() < HANG_TIMEOUT, "never: {description}");
        tokio::time::sleep(MS).await;
    }
}
