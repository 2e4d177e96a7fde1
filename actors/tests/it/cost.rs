//! Benchmarks of per-message overhead. Run them with:
//! `cargo test --release -p actors --test it cost -- --ignored --nocapture`

use crate::common::{Command, PuppetHandle, context, eventually, policy};
use actors::supervise::spawn_root;
use flow_control::supervision::Strategy;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use std::sync::atomic::Ordering::SeqCst;
use std::time::Instant;
use tokio::sync::oneshot;

const ROUNDS: u32 = 200_000;

struct Plain;

struct Count(Option<oneshot::Sender<u64>>);

impl ractor::Message for Count {}

impl Actor for Plain {
    type Msg = Count;
    type State = u64;
    type Arguments = ();

    async fn pre_start(&self, _: ActorRef<Self::Msg>, (): ()) -> Result<u64, ActorProcessingErr> {
        Ok(0)
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        Count(reply): Self::Msg,
        state: &mut u64,
    ) -> Result<(), ActorProcessingErr> {
        *state += 1;
        if let Some(reply) = reply {
            let _ = reply.send(*state);
        }
        Ok(())
    }
}

async fn bench<F: Future<Output = ()>>(label: &str, mut round: impl FnMut() -> F) {
    for _ in 0..ROUNDS / 10 {
        round().await;
    }
    let mut times = Vec::new();
    for _ in 0..5 {
        let started = Instant::now();
        for _ in 0..ROUNDS / 5 {
            round().await;
        }
        times.push(started.elapsed() / (ROUNDS / 5));
    }
    times.sort();
    println!("{label}: median {:?}, best {:?}", times[2], times[0]);
}

async fn measure(runtime: &str) {
    let (plain, _) = Actor::spawn(None, Plain, ()).await.unwrap();
    bench(&format!("{runtime}: plain ractor round trip"), || async {
        let (reply, response) = oneshot::channel();
        plain.send_message(Count(Some(reply))).unwrap();
        response.await.unwrap();
    })
    .await;
    bench(&format!("{runtime}: plain ractor cast"), || async {
        plain.send_message(Count(None)).unwrap();
    })
    .await;

    let puppet = PuppetHandle::new();
    let children = vec![puppet.child("c0")];
    let (node, _) =
        spawn_root("node", policy(Strategy::OneForOne, 3), children, context()).await.unwrap();
    let target = puppet.inbox.credited(domain::limits::SHARD_CREDITS);
    bench(&format!("{runtime}: supervised credited round trip"), || async {
        let (reply, response) = oneshot::channel();
        target.send(Command::Ping(reply)).await;
        response.await.unwrap();
    })
    .await;
    bench(&format!("{runtime}: supervised credited cast"), || target.send(Command::Count)).await;
    eventually("all credits are returned", || target.available() == domain::limits::SHARD_CREDITS)
        .await;
    assert!(puppet.stats.counted.load(SeqCst) >= u64::from(ROUNDS));
    node.stop(None);
    plain.stop(None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "measures speed"]
async fn messages_on_two_threads() {
    measure("two threads").await;
}

#[tokio::test(flavor = "current_thread")]
#[ignore = "measures speed"]
async fn messages_on_one_thread() {
    measure("one thread").await;
}
