//! Repeatedly kills followers, the leader or all nodes while clients write to the control log. No
//! acknowledged write may be lost or applied twice, and all logs must be equal at the end.

use crate::support::command::json;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{all_status, leader};
use crate::support::wait::{settle_all, until};
use admin::operator;
use domain::entropy::Rng;
use host::entropy::random;
use node::bootstrap::{
    Client, Command, CommandReply, CommandRequest, ControlRequest, ControlResponse, call,
    call_leader,
};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Number of clients. Each writes increasing numbers to its own flag.
const CLIENTS: usize = 8;

/// A client reads its flag back after this many writes.
const READ_EVERY: u64 = 20;

/// Time that a client waits for a response before retrying on another node.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

#[test]
fn node_kills_lose_no_acknowledged_write() {
    run_kill_cycles(Layout::THREE_REGIONS, 6);
}

#[test]
#[ignore = "takes six minutes or more: nine nodes, two hundred kills"]
fn two_hundred_kills_lose_nothing_acknowledged() {
    run_kill_cycles(Layout { nodes_per_region: 3, ..Layout::THREE_REGIONS }, 200);
}

/// State shared with the clients: their acknowledged writes and the stop flag.
#[derive(Default)]
struct WriteProgress {
    acknowledged: [AtomicU64; CLIENTS],
    /// The latest time at which a request was sent that has since been acknowledged.
    latest_sent: Mutex<Option<Instant>>,
    stop: AtomicBool,
}

impl WriteProgress {
    fn all(&self) -> [u64; CLIENTS] {
        std::array::from_fn(|n| self.acknowledged[n].load(Ordering::SeqCst))
    }
}

/// Clients that write to the control log until they are stopped.
pub struct WriteLoad {
    progress: Arc<WriteProgress>,
    clients: std::thread::JoinHandle<()>,
}

impl WriteLoad {
    pub fn start(dir: &Path) -> Self {
        let progress = Arc::new(WriteProgress::default());
        let (shared, config) = (Arc::clone(&progress), dir.join("watchfire-cluster/operator.toml"));
        Self { progress, clients: std::thread::spawn(move || write_all(&config, &shared)) }
    }

    /// Returns each client's number of acknowledged writes.
    pub fn acknowledged(&self) -> [u64; CLIENTS] {
        self.progress.all()
    }

    /// Returns whether a request that was sent after `time` has been acknowledged.
    pub fn has_written_since(&self, time: Instant) -> bool {
        *self.progress.latest_sent.lock().unwrap() > Some(time)
    }

    pub fn assert_running(&self) {
        assert!(!self.clients.is_finished(), "a client exited");
    }

    /// Waits until every client has had a new write acknowledged.
    pub fn wait_for_progress(&self) {
        let before = self.acknowledged();
        until("writes resume", || {
            self.assert_running();
            before.iter().zip(self.acknowledged()).all(|(before, now)| now > *before).then_some(())
        });
    }

    /// Stops the clients and asserts that all logs are equal and contain every acknowledged write.
    /// Returns the number of writes.
    pub fn finish(self, nodes: &NodeProcesses) -> u64 {
        self.progress.stop.store(true, Ordering::SeqCst);
        self.clients.join().unwrap();

        settle_all(nodes.dir());
        let statuses = all_status(nodes.dir());
        let digests: BTreeSet<&str> =
            nodes.names().iter().map(|name| statuses[name]["digest"].as_str().unwrap()).collect();
        assert_eq!(digests.len(), 1, "{statuses}");

        let flags = &json(nodes.dir(), &["cluster", "flag", "--output", "json"])["flags"];
        for (n, acknowledged) in self.progress.all().into_iter().enumerate() {
            assert_eq!(flags[&format!("client-{n}")], acknowledged.to_string());
        }
        self.progress.all().iter().sum()
    }
}

/// Picks the nodes to kill: all of them, the leader (any node if there is none), or up to three at
/// random.
fn pick_victims(nodes: &NodeProcesses, rng: &mut Rng) -> BTreeSet<String> {
    let names = nodes.names();
    let any = |rng: &mut Rng| names[rng.below(names.len())].clone();
    match rng.below(6) {
        0 => names.iter().cloned().collect(),
        1 | 2 => BTreeSet::from([leader(nodes.dir()).unwrap_or_else(|| any(rng))]),
        _ => (0..=rng.below(3)).map(|_| any(rng)).collect(),
    }
}

fn run_kill_cycles(layout: Layout, cycles: usize) {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), layout);
    let load = WriteLoad::start(dir);
    let mut rng = Rng::fork(20, "kills");
    for cycle in 0..cycles {
        sleep(Duration::from_millis(rng.below(700) as u64));
        let victims = pick_victims(&nodes, &mut rng);
        for name in &victims {
            nodes.kill(name);
        }
        sleep(Duration::from_millis(rng.below(1_500) as u64));
        for name in &victims {
            nodes.start(name);
        }
        let since = Instant::now();
        load.wait_for_progress();
        println!(
            "cycle {cycle}: {} killed, {:?} until writes resume",
            victims.len(),
            since.elapsed()
        );
    }
    println!("{} commands acknowledged", load.finish(&nodes));
}

fn write_all(config: &Path, progress: &Arc<WriteProgress>) {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    runtime.block_on(async {
        let links = operator(config).unwrap();
        let links = Arc::new(links);
        let clients = (0..CLIENTS).map(|n| {
            let (links, progress) = (Arc::clone(&links), Arc::clone(progress));
            tokio::spawn(async move { write(&links.0, &links.1, n, &progress).await })
        });
        for client in clients.collect::<Vec<_>>() {
            client.await.unwrap();
        }
    });
}

async fn write(
    links: &node::bootstrap::Links,
    nodes: &[String],
    n: usize,
    progress: &WriteProgress,
) {
    let name = format!("client-{n}");
    let id = Client { opened: 0, nonce: random() };
    let mut sequence = 0;
    while !progress.stop.load(Ordering::SeqCst) {
        sequence += 1;
        let value = Some(sequence.to_string().into());
        let command = Command::SetFlag { name: (&*name).into(), value };
        let request = CommandRequest { client: id, sequence, command };
        let proposal = ControlRequest::Propose(Box::new(request));
        for turn in n.. {
            let sent = Instant::now();
            match call(links, &nodes[turn % nodes.len()], &proposal, REQUEST_TIMEOUT).await {
                Ok(ControlResponse::Reply(CommandReply::Done)) => {
                    let mut latest_sent = progress.latest_sent.lock().unwrap();
                    *latest_sent = latest_sent.max(Some(sent));
                    break;
                }
                Ok(ControlResponse::Reply(other)) => panic!("{name}: {other:?}"),
                _ => tokio::time::sleep(Duration::from_millis(20)).await,
            }
        }
        progress.acknowledged[n].store(sequence, Ordering::SeqCst);
        if sequence % READ_EVERY == 0 {
            let stored = read(links, nodes, &name).await;
            assert_eq!(stored, sequence.to_string(), "{name}: a write was lost or replayed");
        }
    }
}

/// Reads a flag with a linearizable read.
async fn read(links: &node::bootstrap::Links, nodes: &[String], name: &str) -> String {
    loop {
        let request = ControlRequest::Flags { linearizable: true };
        if let Ok(ControlResponse::Flags(_, flags)) =
            call_leader(links, nodes, &request, REQUEST_TIMEOUT).await
        {
            return flags.get(name).cloned().unwrap_or_default();
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}
