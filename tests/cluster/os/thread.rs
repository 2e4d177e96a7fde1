//! Threads of the test that take turns with the simulation.

pub use platform::task::sleep;
pub use std::thread::panicking;

use platform::task::{self, block_on, spawn_waiting};
use simulations::simulator::SimThread;
use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use tokio::sync::oneshot;
use tokio::task::JoinError;

pub struct JoinHandle<T>(task::JoinHandle<T>);

impl<T: 'static> JoinHandle<T> {
    pub fn is_finished(&self) -> bool {
        self.0.is_finished()
    }

    pub fn join(self) -> Result<T, JoinError> {
        block_on(self.0)
    }
}

pub fn spawn<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> JoinHandle<T> {
    JoinHandle(spawn_waiting(work))
}

pub struct Scope<'scope, 'env> {
    threads: &'scope std::thread::Scope<'scope, 'env>,
    tasks: RefCell<Vec<tokio::task::JoinHandle<()>>>,
}

impl<'scope> Scope<'scope, '_> {
    pub fn spawn<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'scope,
    ) -> JoinHandle<T> {
        let (thread, task) = SimThread::reserve();
        let (done, result) = oneshot::channel();
        self.tasks.borrow_mut().push(task);
        self.threads.spawn(|| {
            thread.occupy();
            let _unwanted = done.send(work());
        });
        JoinHandle(task::spawn(async { result.await.expect("the thread panicked") }))
    }
}

pub fn scope<'env, T>(work: impl for<'scope> FnOnce(&Scope<'scope, 'env>) -> T) -> T {
    std::thread::scope(|threads| {
        let scope = Scope { threads, tasks: RefCell::default() };
        let result = catch_unwind(AssertUnwindSafe(|| work(&scope)));
        // The real scope would wait for its threads without letting the simulation run.
        for task in scope.tasks.take() {
            block_on(task).unwrap();
        }
        result.unwrap_or_else(|panic| resume_unwind(panic))
    })
}
