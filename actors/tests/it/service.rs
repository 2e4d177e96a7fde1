//! Tests that a service restarts with its captured state after any exit, or that its supervisor
//! escalates.

use crate::common::{context, eventually, policy, wait_for_tree};
use actors::ports::BoxFuture;
use actors::service::Service;
use actors::supervise::{DRAIN_TIMEOUT, Fatal, spawn_root};
use flow_control::supervision::{ExitReason, Strategy};
use flow_control::tree::TreeSpec;
use ractor::ActorProcessingErr;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::SeqCst;
use tokio::sync::{Notify, oneshot};

/// A way for the first incarnation to exit.
type ExitFn = fn() -> BoxFuture<'static, Result<(), ActorProcessingErr>>;

const EXITS: [ExitFn; 4] = [
    || Box::pin(async { panic!("a panic") }),
    || Box::pin(async { Err("an error".into()) }),
    || Box::pin(async { Ok(()) }),
    || Box::pin(std::future::pending()),
];

fn declared() -> TreeSpec {
    TreeSpec::supervisor("node", policy(Strategy::OneForOne, 3), [TreeSpec::worker("loop")])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_restarts_with_captured_state_after_any_exit() {
    for (case, end) in EXITS.into_iter().enumerate() {
        let (starts, go) = (Arc::new(AtomicU64::new(0)), Arc::new(Notify::new()));
        let (captured, ends) = (Arc::clone(&starts), Arc::clone(&go));
        let service = Service::new("loop", move |_| {
            let (first, ends) = (captured.fetch_add(1, SeqCst) == 0, Arc::clone(&ends));
            Box::pin(async move {
                ends.notified().await;
                if first { end().await } else { std::future::pending().await }
            })
        });
        let context = context();
        let directory = context.directory.clone();
        let children = vec![service.child()];
        let (node, ended) =
            spawn_root("node", policy(Strategy::OneForOne, 3), children, context).await.unwrap();
        eventually("the service starts", || starts.load(SeqCst) == 1).await;
        go.notify_one();
        if case == 3 {
            directory.actor("node/loop").unwrap().kill();
        }
        eventually("the service restarts", || starts.load(SeqCst) == 2).await;
        wait_for_tree(&directory, &declared()).await;
        let listed = directory.list().into_iter().find(|l| l.path == "node/loop").unwrap();
        let reasons = [
            "failed: a panic",
            "failed: an error",
            "failed: service exited unexpectedly",
            "killed",
        ];
        assert_eq!(listed.failures[0].reason.to_string(), reasons[case]);
        // A service has no mailbox to drain, so it stops without waiting for the drain timeout.
        node.stop(None);
        tokio::time::timeout(DRAIN_TIMEOUT * 9 / 10, ended).await.expect("no drain").unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn fatal_error_stops_tree_without_restart() {
    let starts = Arc::new(AtomicU64::new(0));
    let count = Arc::clone(&starts);
    let service = Service::new("loop", move |_| {
        count.fetch_add(1, SeqCst);
        Box::pin(async { Err(Fatal("the disk failed".into()).into()) })
    });
    let context = context();
    let directory = context.directory.clone();
    let policy = policy(Strategy::OneForOne, 1_000);
    let (_, ended) = spawn_root("node", policy, vec![service.child()], context).await.unwrap();
    ended.await.unwrap();
    assert_eq!(starts.load(SeqCst), 1);
    let listed = directory.list().into_iter().find(|l| l.path == "node/loop").unwrap();
    assert_eq!(listed.failures[0].reason, ExitReason::Fatal("the disk failed".into()));
}

#[tokio::test]
async fn one_shot_service_cannot_restart() {
    let (end, ends) = oneshot::channel::<()>();
    let future = async {
        let _ended = ends.await;
        Ok(())
    };
    let service = Service::once("loop", Box::pin(future));
    let context = context();
    let directory = context.directory.clone();
    let policy = policy(Strategy::OneForOne, 2);
    let (_, ended) = spawn_root("node", policy, vec![service.child()], context).await.unwrap();
    wait_for_tree(&directory, &declared()).await;
    drop(end);
    ended.await.unwrap();
    let listed = directory.list().into_iter().find(|l| l.path == "node/loop").unwrap();
    assert!(listed.failures[1].reason.to_string().contains("service state was lost"), "{listed:?}");
}
