//! Tests that a service restarts with its captured state after any exit, or that its supervisor
//! escalates.

use crate::common::{context, eventually, policy, settled};
use actors::ports::BoxFuture;
use actors::service::Service;
use actors::supervise::{Fatal, root};
use flow::supervision::{Exit, Strategy};
use flow::tree::Spec;
use ractor::ActorProcessingErr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::time::{Duration, Instant};
use tokio::sync::{Notify, oneshot};

/// A way for the first incarnation to exit.
type How = fn() -> BoxFuture<'static, Result<(), ActorProcessingErr>>;

const HOW: [How; 4] = [
    || Box::pin(async { panic!("a panic") }),
    || Box::pin(async { Err("an error".into()) }),
    || Box::pin(async { Ok(()) }),
    || Box::pin(std::future::pending()),
];

fn declared() -> Spec {
    Spec::supervisor("node", policy(Strategy::OneForOne, 3), [Spec::worker("loop")])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_loop_is_begun_again_with_what_it_knew_whatever_ends_it() {
    for (how, end) in HOW.into_iter().enumerate() {
        let (begun, go) = (Arc::new(AtomicU64::new(0)), Arc::new(Notify::new()));
        let (known, ends) = (Arc::clone(&begun), Arc::clone(&go));
        let service = Service::new("loop", move |_| {
            let (first, ends) = (known.fetch_add(1, SeqCst) == 0, Arc::clone(&ends));
            Box::pin(async move {
                ends.notified().await;
                if first { end().await } else { std::future::pending().await }
            })
        });
        let context = context();
        let directory = context.directory.clone();
        let children = vec![service.child()];
        let (node, ended) =
            root("node", policy(Strategy::OneForOne, 3), children, context).await.unwrap();
        eventually("it is begun", || begun.load(SeqCst) == 1).await;
        go.notify_one();
        if how == 3 {
            directory.actor("node/loop").unwrap().kill();
        }
        eventually("it is begun again", || begun.load(SeqCst) == 2).await;
        settled(&directory, &declared()).await;
        let listed = directory.list().into_iter().find(|l| l.path == "node/loop").unwrap();
        let why = ["failed: a panic", "failed: an error", "failed: it ended by itself", "killed"];
        assert_eq!(listed.failures[0].reason.to_string(), why[how]);
        // A service has no mailbox to drain, so it stops immediately.
        let stopped = Instant::now();
        node.stop(None);
        ended.await.unwrap();
        assert!(stopped.elapsed() < Duration::from_secs(1), "{:?}", stopped.elapsed());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_failure_that_no_new_start_mends_ends_the_tree_at_once() {
    let begun = Arc::new(AtomicU64::new(0));
    let count = Arc::clone(&begun);
    let service = Service::new("loop", move |_| {
        count.fetch_add(1, SeqCst);
        Box::pin(async { Err(Fatal("the disk failed".into()).into()) })
    });
    let context = context();
    let directory = context.directory.clone();
    let policy = policy(Strategy::OneForOne, 1_000);
    let (_, ended) = root("node", policy, vec![service.child()], context).await.unwrap();
    ended.await.unwrap();
    assert_eq!(begun.load(SeqCst), 1);
    let listed = directory.list().into_iter().find(|l| l.path == "node/loop").unwrap();
    assert_eq!(listed.failures[0].reason, Exit::Fatal("the disk failed".into()));
}

#[tokio::test]
async fn a_loop_that_loses_its_state_is_begun_once() {
    let (end, ends) = oneshot::channel::<()>();
    let all = async {
        let _ended = ends.await;
        Ok(())
    };
    let service = Service::once("loop", Box::pin(all));
    let context = context();
    let directory = context.directory.clone();
    let policy = policy(Strategy::OneForOne, 2);
    let (_, ended) = root("node", policy, vec![service.child()], context).await.unwrap();
    settled(&directory, &declared()).await;
    drop(end);
    ended.await.unwrap();
    let listed = directory.list().into_iter().find(|l| l.path == "node/loop").unwrap();
    assert!(listed.failures[1].reason.to_string().contains("its state was lost"), "{listed:?}");
}
