//! Tests of credits and mailbox metrics with concurrent senders and a target that exits repeatedly.
//!
//! With paused time, a sleep ends only when no other task can make progress.

use crate::common::{Command, MS, PuppetHandle, context, eventually, policy};
use actors::mailbox::{CallError, SendError};
use actors::supervise::spawn_root;
use domain::entropy::Rng;
use flow_control::supervision::Strategy;
use flow_control::tree::LifecycleStatus;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::time::Duration;

const LIMIT: usize = 8;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn credits_and_messages_balance_across_crashes() {
    let puppet = PuppetHandle::new();
    let target = puppet.inbox.credited(LIMIT);
    let children = vec![puppet.child("c0")];
    let policy = policy(Strategy::OneForOne, 100_000);
    let (node, _) = spawn_root("node", policy, children, context()).await.unwrap();
    let [sent, refused] = std::array::from_fn(|_| Arc::new(AtomicU64::new(0)));
    let senders: Vec<_> = (0..8u64)
        .map(|seed| {
            let target = target.clone();
            let (sent, refused) = (Arc::clone(&sent), Arc::clone(&refused));
            tokio::spawn(async move {
                let mut rng = Rng::new(seed);
                for _ in 0..2_000 {
                    let command = match rng.below(400) {
                        0 => Command::Panic,
                        1 => Command::Fail,
                        2..10 => Command::Sleep(rng.below(2_000) as u32 * Duration::from_micros(1)),
                        _ => Command::Count,
                    };
                    match rng.below(4) {
                        0 => match target.try_send(command) {
                            Ok(()) => drop(sent.fetch_add(1, SeqCst)),
                            Err(SendError::NoCredit(_)) => drop(refused.fetch_add(1, SeqCst)),
                            Err(SendError::Down(_)) => {}
                        },
                        1 => {
                            // Cancel the send at a random point while it waits.
                            let timeout = rng.below(300) as u32 * Duration::from_micros(1);
                            let sending = target.send(command);
                            if tokio::time::timeout(timeout, sending).await.is_ok() {
                                sent.fetch_add(1, SeqCst);
                            }
                        }
                        2 => drop(target.acquire().await),
                        _ => {
                            target.send(command).await;
                            sent.fetch_add(1, SeqCst);
                        }
                    }
                }
            })
        })
        .collect();
    for sender in senders {
        tokio::time::timeout(Duration::from_secs(60), sender).await.expect("no stall").unwrap();
    }
    eventually("all credits are returned", || target.available() == LIMIT).await;
    let mailbox = puppet.inbox.metrics();
    assert!(puppet.starts() > 10, "the actor exited: {}", puppet.starts());
    assert_eq!(mailbox.depth, 0);
    assert!(mailbox.high_water <= LIMIT);
    assert_eq!(mailbox.sent, sent.load(SeqCst));
    assert!(mailbox.lost > 0 && refused.load(SeqCst) > 0);
    node.stop(None);
}

#[tokio::test(start_paused = true)]
async fn blocked_sender_resumes_when_target_restarts() {
    let puppet = PuppetHandle::new();
    let target = puppet.inbox.credited(2);
    assert!(matches!(target.try_send(Command::Count), Err(SendError::Down(Command::Count))));
    let waiting = tokio::spawn({
        let target = target.clone();
        async move { target.send(Command::Count).await }
    });
    tokio::time::sleep(20 * MS).await;
    assert!(!waiting.is_finished());
    let children = vec![puppet.child("c0")];
    let (node, _) =
        spawn_root("node", policy(Strategy::OneForOne, 3), children, context()).await.unwrap();
    waiting.await.unwrap();
    eventually("handled", || puppet.stats.counted.load(SeqCst) == 1).await;
    // With no credits left, a sender waits until the in-flight messages are lost with the actor.
    target.send(Command::Hang).await;
    target.send(Command::Hang).await;
    assert!(matches!(target.try_send(Command::Count), Err(SendError::NoCredit(_))));
    let credit = tokio::spawn({
        let target = target.clone();
        async move { target.acquire().await }
    });
    tokio::time::sleep(20 * MS).await;
    assert!(!credit.is_finished());
    node.get_children()[0].kill();
    credit.await.unwrap().send_when_up(Command::Count).await;
    eventually("handled", || puppet.stats.counted.load(SeqCst) == 2).await;
    assert_eq!(puppet.inbox.metrics().lost, 1, "one was being handled, one waited");
    node.stop(None);
}

#[tokio::test(start_paused = true)]
async fn call_returns_response_or_specific_error() {
    let puppet = PuppetHandle::new();
    let call = |timeout| puppet.inbox.call(timeout, Command::Ping);
    assert_eq!(call(MS).await, Err(CallError::Down));
    let children = vec![puppet.child("c0")];
    let (node, _) =
        spawn_root("node", policy(Strategy::OneForOne, 3), children, context()).await.unwrap();
    assert_eq!(call(Duration::from_secs(5)).await, Ok(1));
    puppet.inbox.send(Command::Hang).unwrap();
    assert_eq!(call(20 * MS).await, Err(CallError::Timeout));
    let (dropped, ()) = tokio::join!(call(Duration::from_secs(5)), async {
        tokio::time::sleep(20 * MS).await;
        node.get_children()[0].kill();
    });
    assert_eq!(dropped, Err(CallError::Dropped));
    node.stop(None);
}

#[tokio::test(start_paused = true)]
async fn suspended_actor_receives_all_messages_on_resume() {
    let (puppet, context) = (PuppetHandle::new(), context());
    let directory = context.directory.clone();
    let children = vec![puppet.child("c0")];
    let (node, _) =
        spawn_root("node", policy(Strategy::OneForOne, 1), children, context).await.unwrap();
    let counted = || puppet.stats.counted.load(SeqCst);
    assert!(directory.suspend("node/c0") && !directory.suspend("node/c1"));
    for _ in 0..5 {
        puppet.inbox.send(Command::Count).unwrap();
    }
    tokio::time::sleep(20 * MS).await;
    assert_eq!((counted(), puppet.inbox.metrics().depth), (0, 5));
    assert!(directory.resume("node/c0"));
    eventually("all are handled", || counted() == 5).await;
    assert_eq!(puppet.inbox.metrics().lost, 0);
    node.stop(None);
}

#[tokio::test(start_paused = true)]
async fn ticks_do_not_pile_up_or_outlive_their_incarnation() {
    let (puppet, context) = (PuppetHandle::new(), context());
    let directory = context.directory.clone();
    let children = vec![puppet.child("c0")];
    let (node, _) =
        spawn_root("node", policy(Strategy::OneForOne, 1), children, context).await.unwrap();
    let counted = || puppet.stats.counted.load(SeqCst);
    directory.suspend("node/c0");
    puppet.inbox.tick(MS, || Command::Count);
    tokio::time::sleep(50 * MS).await;
    assert_eq!(puppet.inbox.metrics().depth, 1);
    directory.resume("node/c0");
    eventually("the ticks resume", || counted() > 1).await;

    directory.actor("node/c0").unwrap().kill();
    eventually("the actor has restarted", || directory.list()[1].restarts == 1).await;
    tokio::time::sleep(20 * MS).await;
    let before = counted();
    tokio::time::sleep(50 * MS).await;
    assert_eq!(counted(), before);
    node.stop(None);
}

#[tokio::test(start_paused = true)]
async fn stopped_actor_stays_down_until_started() {
    let (puppet, context) = (PuppetHandle::new(), context());
    let directory = context.directory.clone();
    let children = vec![puppet.child("c0"), PuppetHandle::new().child("c1")];
    let (node, _) =
        spawn_root("node", policy(Strategy::OneForOne, 1), children, context).await.unwrap();
    let status = |index: usize| directory.list()[index + 1].status.clone();
    assert!(directory.stop("node/c0") && !directory.stop("node/c2"));
    eventually("the actor has stopped", || status(0) == LifecycleStatus::Stopped).await;
    tokio::time::sleep(Duration::from_millis(700)).await;
    assert_eq!((status(0), status(1)), (LifecycleStatus::Stopped, LifecycleStatus::Up));
    assert!(puppet.inbox.send(Command::Count).is_err(), "senders fail immediately");
    assert!(directory.allow_restart("node/c0"));
    eventually("the actor has restarted", || status(0) == LifecycleStatus::Up).await;
    puppet.inbox.send(Command::Count).unwrap();
    eventually("messages are handled", || puppet.stats.counted.load(SeqCst) == 1).await;
    node.stop(None);
}
