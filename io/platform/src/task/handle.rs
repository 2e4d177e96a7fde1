//! The handle of a task whose result type is hidden from tokio.
//!
//! Tokio's task machinery is generic, and adds about 20 kB of code for each type of future or
//! result. With both in boxes, the whole program shares one copy.

use std::any::Any;
use std::marker::PhantomData;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::task::{AbortHandle, JoinError};

pub(super) type AnyResult = Box<dyn Any + Send>;

/// The equivalent of [`tokio::task::JoinHandle`]. Dropping it detaches the task.
#[derive(Debug)]
pub struct JoinHandle<T> {
    task: tokio::task::JoinHandle<AnyResult>,
    result: PhantomData<fn() -> T>,
}

impl<T> JoinHandle<T> {
    /// Wraps a task that returns a boxed `T`.
    pub(super) const fn new(task: tokio::task::JoinHandle<AnyResult>) -> Self {
        Self { task, result: PhantomData }
    }

    pub fn abort(&self) {
        self.task.abort();
    }

    pub fn abort_handle(&self) -> AbortHandle {
        self.task.abort_handle()
    }

    pub fn is_finished(&self) -> bool {
        self.task.is_finished()
    }
}

impl<T: 'static> Future for JoinHandle<T> {
    type Output = Result<T, JoinError>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        Pin::new(&mut self.task).poll(context).map_ok(|result| match result.downcast() {
            Ok(result) => *result,
            Err(_) => unreachable!("a task returns the type of its handle"),
        })
    }
}
