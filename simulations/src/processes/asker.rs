//! The harness's own network endpoint: a thread in a separate namespace that runs the clients and
//! the node pollers.

use super::space::Space;
use super::{Error, sys};
use std::future::Future;
use std::net::Ipv4Addr;
use std::os::fd::OwnedFd;
use std::sync::mpsc;
use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;

/// A tokio runtime in the clients' namespace. Dropping it cancels all its tasks.
pub struct Asker {
    handle: Handle,
    stop: Option<oneshot::Sender<()>>,
    _space: Space,
}

impl Asker {
    /// Starts the runtime at `address` and returns it with its TUN device.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if the namespace, device or runtime cannot be created.
    pub fn open(address: Ipv4Addr) -> Result<(Self, OwnedFd), Error> {
        let space = Space::open("clients", false)?;
        let device = space.run(move || sys::tun(address)).get()?;
        let device = device.map_err(|e| Error::host("a TUN device", e))?;
        let runtime = Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|e| Error::host("a runtime", e))?;
        let handle = runtime.handle().clone();
        let (stop, stopped) = oneshot::channel::<()>();
        space.run(move || {
            let _dropped = runtime.block_on(stopped);
            runtime.shutdown_background();
        });
        Ok((Self { handle, stop: Some(stop), _space: space }, device))
    }

    pub fn start<T: Send + 'static>(
        &self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T> {
        self.handle.spawn(task)
    }

    /// Runs `task` on the runtime and blocks until it completes.
    ///
    /// # Errors
    /// Returns [`Error::ThreadExited`] if the runtime has stopped.
    pub fn ask<T: Send + 'static>(
        &self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> Result<T, Error> {
        let (tell, told) = mpsc::sync_channel(1);
        self.start(async move { drop(tell.send(task.await)) });
        told.recv().map_err(|_| Error::Gone)
    }
}

impl Drop for Asker {
    fn drop(&mut self) {
        // The namespace is dropped after this and joins the thread.
        drop(self.stop.take());
    }
}
