//! Tasks, blocking work and threads. In a simulation, computation takes no time, and only one
//! thread runs at once.

#![expect(clippy::disallowed_methods, reason = "this module is their replacement")]

mod handle;

pub use handle::JoinHandle;

use crate::simulation;
use handle::AnyResult;
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::{Pin, pin};
use std::time::Duration;
use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;

type BoxedFuture = Pin<Box<dyn Future<Output = AnyResult> + Send>>;
type BoxedWork = Box<dyn FnOnce() -> AnyResult + Send>;

/// The time after which an idle thread for blocking work ends. These threads take turns, so with
/// tokio's ten seconds, steady work keeps all of those that the largest burst has started. Each
/// holds almost 2 MB of the allocator's pages.
const THREAD_KEEP_ALIVE: Duration = Duration::from_millis(100);

/// Returns the number of threads that can run at once.
pub fn cores() -> usize {
    if simulation::is_simulated() {
        return 1;
    }
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// Starts a task as [`tokio::spawn`] does, but adds far less code to the binary.
pub fn spawn<T: Send + 'static>(future: impl Future<Output = T> + Send + 'static) -> JoinHandle<T> {
    // Without a box of its own, the future would be stored twice in the block below.
    let future = Box::pin(future);
    JoinHandle::new(spawn_boxed(Box::pin(async { Box::new(future.await) as AnyResult })))
}

fn spawn_boxed(future: BoxedFuture) -> tokio::task::JoinHandle<AnyResult> {
    tokio::spawn(future)
}

/// Runs work that computes or uses the disk, and waits for nothing else.
pub fn spawn_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> JoinHandle<T> {
    JoinHandle::new(spawn_blocking_boxed(Box::new(|| Box::new(work()))))
}

fn spawn_blocking_boxed(work: BoxedWork) -> tokio::task::JoinHandle<AnyResult> {
    if simulation::is_simulated() {
        tokio::spawn(async { work() })
    } else {
        tokio::task::spawn_blocking(work)
    }
}

/// Runs a computation on each of `count` new threads, and returns their results or panics.
pub fn on_threads<T: Send>(
    count: usize,
    work: impl Fn() -> T + Sync,
) -> Vec<std::thread::Result<T>> {
    if simulation::is_simulated() {
        return (0..count).map(|_| catch_unwind(AssertUnwindSafe(&work))).collect();
    }
    std::thread::scope(|scope| {
        let threads: Vec<_> = (0..count).map(|_| scope.spawn(&work)).collect();
        threads.into_iter().map(|thread| thread.join()).collect()
    })
}

/// Runs blocking work that waits for the network or for a task.
pub fn spawn_waiting<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> JoinHandle<T> {
    JoinHandle::new(spawn_waiting_boxed(Box::new(|| Box::new(work()))))
}

fn spawn_waiting_boxed(work: BoxedWork) -> tokio::task::JoinHandle<AnyResult> {
    let Some(simulation) = simulation::current() else { return tokio::task::spawn_blocking(work) };

    // Run as a task, the work would block the simulation's only worker, and with it whatever it
    // waits for. It gets a thread, and a task relays its result or panic to the `JoinHandle`.
    let (sender, outcome) = oneshot::channel();
    simulation.spawn_thread(Box::new(|| _ = sender.send(catch_unwind(AssertUnwindSafe(work)))));
    tokio::spawn(async {
        let outcome = outcome.await.unwrap_or_else(|error| Err(Box::new(error)));
        outcome.unwrap_or_else(|panic| resume_unwind(panic))
    })
}

/// Starts a thread for which the runtime does not wait when it shuts down.
pub fn spawn_thread(name: &str, work: impl FnOnce() + Send + 'static) -> io::Result<()> {
    match simulation::current() {
        Some(simulation) => simulation.spawn_thread(Box::new(work)),
        None => drop(std::thread::Builder::new().name(name.into()).spawn(work)?),
    }
    Ok(())
}

/// Runs blocking work on a [thread](spawn_thread), so that a slow server cannot delay a shutdown.
pub async fn spawn_detached<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> io::Result<T> {
    let (sender, receiver) = tokio::sync::oneshot::channel();
    // The caller may have stopped waiting.
    spawn_thread("request", move || _ = sender.send(work()))?;
    receiver.await.map_err(|_| io::Error::other("the thread of the request has panicked"))
}

/// Waits for a future in [`spawn_waiting`], or in a [thread](spawn_thread) that entered a runtime.
pub fn block_on<T>(future: impl Future<Output = T>) -> T {
    let mut output = None;
    // The box keeps a large future from being copied on the stack.
    let future = Box::pin(future);
    block_on_dyn(pin!(async { output = Some(future.await) }));
    output.unwrap_or_else(|| unreachable!("the future has completed"))
}

fn block_on_dyn(future: Pin<&mut dyn Future<Output = ()>>) {
    match simulation::current() {
        Some(simulation) => simulation.block_on(future),
        None => Handle::current().block_on(future),
    }
}

/// Blocks the thread, which must not be one of the runtime's workers.
pub fn sleep(time: Duration) {
    if simulation::is_simulated() {
        block_on(tokio::time::sleep(time));
    } else {
        std::thread::sleep(time);
    }
}

/// The runtime of a process's main thread. A simulated process already has one.
pub struct Runtime(Option<tokio::runtime::Runtime>);

impl Runtime {
    /// Starts one worker thread per CPU.
    pub fn new() -> io::Result<Self> {
        if simulation::is_simulated() {
            return Ok(Self(None));
        }
        let mut builder = Builder::new_multi_thread();
        Ok(Self(Some(builder.enable_all().thread_keep_alive(THREAD_KEEP_ALIVE).build()?)))
    }

    pub fn handle(&self) -> Handle {
        self.0.as_ref().map_or_else(Handle::current, |runtime| runtime.handle().clone())
    }

    pub fn block_on<T>(&self, future: impl Future<Output = T>) -> T {
        // While the guard lives, `block_on` finds this runtime as the thread's current one.
        let _entered = self.0.as_ref().map(tokio::runtime::Runtime::enter);
        block_on(future)
    }

    /// Shuts down without waiting for blocking work.
    pub fn shutdown_background(self) {
        if let Some(runtime) = self.0 {
            runtime.shutdown_background();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::OnceCell;
    use std::sync::{Arc, Barrier};

    const BURST: usize = 64;

    #[test]
    fn threads_of_a_burst_end_although_work_continues() {
        thread_local!(static HELD: OnceCell<Arc<Barrier>> = const { OnceCell::new() });
        let barrier = Arc::new(Barrier::new(BURST));

        Runtime::new().unwrap().block_on(async {
            // Each thread of the burst holds the barrier until it ends.
            for _ in 0..BURST {
                let barrier = Arc::clone(&barrier);
                spawn_waiting(move || HELD.with(|held| _ = held.get_or_init(|| barrier).wait()));
            }

            for _ in 0..1_500 {
                spawn_blocking(|| ()).await.unwrap();
                tokio::time::sleep(Duration::from_millis(10)).await;
                if Arc::strong_count(&barrier) < BURST / 2 {
                    return;
                }
            }
            panic!("{} threads remain", Arc::strong_count(&barrier) - 1);
        });
    }
}
