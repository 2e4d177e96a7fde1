//! Threads that take turns with the simulator, so that blocking code stays deterministic.
//!
//! A task of its process stands in for each thread. Polling the task lets the thread run, and
//! blocks the simulator until the thread waits for a future or ends.

use platform::Platform;
use std::cell::RefCell;
use std::pin::Pin;
use std::sync::mpsc::{Receiver, Sender, channel};
use std::task::{Context, Poll, Waker};
use tokio::runtime::Handle;

/// Twice the stack of a main thread, because unoptimized commands run on these threads.
const STACK_BYTES: usize = 16 << 20;

thread_local! {
    static TURNS: RefCell<Option<Turns>> = const { RefCell::new(None) };
}

/// A thread's end of the handover. Dropping it tells the simulator that the thread has ended.
struct Turns {
    granted: Receiver<Waker>,
    returned: Sender<()>,
    /// Wakes the thread's task.
    waker: Waker,
}

impl Turns {
    /// Waits for the next turn, or unwinds the thread if its process has ended.
    fn wait(&mut self) {
        match self.granted.recv() {
            Ok(waker) => self.waker = waker,
            // Unlike a panic, this prints nothing.
            Err(_) => std::panic::resume_unwind(Box::new("the simulated process has ended")),
        }
    }
}

/// The task that stands in for a thread.
struct StandIn {
    granted: Option<Sender<Waker>>,
    returned: Receiver<()>,
}

impl Future for StandIn {
    type Output = ();

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        if let Some(granted) = &self.granted {
            let _ended = granted.send(cx.waker().clone());
        }
        // A message means that the thread now waits, and a closed channel that it has ended.
        self.returned.recv().map_or(Poll::Ready(()), |()| Poll::Pending)
    }
}

impl Drop for StandIn {
    /// Waits until the thread has unwound, so that it never runs beside the simulator.
    fn drop(&mut self) {
        self.granted = None;
        while self.returned.recv().is_ok() {}
    }
}

/// A place for a thread in a simulated process.
pub struct SimThread {
    platform: Platform,
    runtime: Handle,
    turns: Turns,
}

impl SimThread {
    /// Reserves a place in the caller's process. The task ends when the thread does.
    pub fn reserve() -> (Self, tokio::task::JoinHandle<()>) {
        let (grant, granted) = channel();
        let (returned, on_return) = channel();
        let task = tokio::spawn(StandIn { granted: Some(grant), returned: on_return });
        let turns = Turns { granted, returned, waker: Waker::noop().clone() };
        (Self { platform: Platform::current(), runtime: Handle::current(), turns }, task)
    }

    /// Makes the calling thread a part of the process until it exits, and waits for its first turn.
    pub fn occupy(self) {
        // The guards would restore thread-local values, which end with the thread anyway.
        std::mem::forget(self.platform.enter());
        std::mem::forget(self.runtime.enter());
        TURNS.with_borrow_mut(|turns| turns.insert(self.turns).wait());
    }
}

/// Starts a thread in the caller's process.
#[expect(clippy::expect_used, reason = "a run that lacks a thread would differ from its seed's")]
pub fn spawn(work: Box<dyn FnOnce() + Send>) {
    let (thread, _task) = SimThread::reserve();
    let run = move || {
        thread.occupy();
        work();
    };
    std::thread::Builder::new().stack_size(STACK_BYTES).spawn(run).expect("cannot start a thread");
}

/// Polls `future` on the calling thread, and returns the turn whenever it is pending.
#[expect(clippy::expect_used, reason = "tokio also panics if a task blocks")]
pub fn block_on(mut future: Pin<&mut dyn Future<Output = ()>>) {
    TURNS.with_borrow_mut(|turns| {
        let turns = turns.as_mut().expect("a simulated task must not block; use `spawn_waiting`");
        let take_turns = async {
            while future.as_mut().poll(&mut Context::from_waker(&turns.waker)).is_pending() {
                let _ended = turns.returned.send(());
                turns.wait();
            }
        };
        // Running inside the runtime gives `select!` its seeded randomness. The loop never yields
        // to tokio, so it must be exempt from the cooperative budget, which would never be
        // refilled.
        Handle::current().block_on(tokio::task::unconstrained(take_turns));
    });
}
