//! Carries the HTTP client's requests over a simulated network.
//!
//! The client, ureq, is blocking, so each operation waits for the simulation's asynchronous I/O.
//! The client's `NextTimeout` arguments are ignored in favour of a deadline in simulated time.

use domain::lock;
use platform::net::{self, BoxStream};
use platform::task::block_on;
use std::io;
use std::sync::Mutex;
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::{Instant, timeout_at};
use ureq::config::Config;
use ureq::http::Uri;
use ureq::unversioned::resolver::{ResolvedSocketAddrs, Resolver};
use ureq::unversioned::transport::{
    Buffers, ConnectionDetails, Connector, Either, LazyBuffers, NextTimeout, Transport,
};
use ureq::{Error, Timeout};

#[derive(Clone, Copy, Debug)]
pub(super) struct Network {
    /// The time for a whole request.
    pub timeout: Duration,
}

impl Resolver for Network {
    fn resolve(&self, uri: &Uri, _: &Config, _: NextTimeout) -> Result<ResolvedSocketAddrs, Error> {
        let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let default_port = if uri.scheme_str() == Some("https") { 443 } else { 80 };

        let mut addresses = self.empty();
        for ip in net::resolve(host).map_err(|_| Error::HostNotFound)? {
            addresses.push((ip, uri.port_u16().unwrap_or(default_port)).into());
        }
        Ok(addresses)
    }
}

impl<In: Transport> Connector<In> for Network {
    type Out = Either<In, Connection>;

    fn connect(
        &self,
        details: &ConnectionDetails<'_>,
        through_proxy: Option<In>,
    ) -> Result<Option<Self::Out>, Error> {
        // ureq chains its connectors, and an earlier one may already have connected to a proxy.
        if let Some(transport) = through_proxy {
            return Ok(Some(Either::A(transport)));
        }

        let address = details.addrs.first().ok_or(Error::HostNotFound)?.to_string();
        // A request may have timeouts of its own.
        let timeouts = details.config.timeouts();
        let deadline = Instant::now() + timeouts.global.unwrap_or(self.timeout);
        let connect_by = timeouts.connect.map_or(deadline, |limit| Instant::now() + limit);
        let stream = Mutex::new(wait(connect_by, net::connect(&address))?);
        let config = details.config;
        let buffers = LazyBuffers::new(config.input_buffer_size(), config.output_buffer_size());
        Ok(Some(Either::B(Connection { stream, buffers, deadline })))
    }
}

fn wait<T>(deadline: Instant, io: impl Future<Output = io::Result<T>>) -> Result<T, Error> {
    Ok(block_on(timeout_at(deadline, io)).map_err(|_| Error::Timeout(Timeout::Global))??)
}

/// The connection of one request.
#[derive(derive_more::Debug)]
#[debug("Connection")]
pub(super) struct Connection {
    /// ureq requires `Sync`.
    stream: Mutex<BoxStream>,
    buffers: LazyBuffers,
    deadline: Instant,
}

impl Transport for Connection {
    fn buffers(&mut self) -> &mut dyn Buffers {
        &mut self.buffers
    }

    fn transmit_output(&mut self, amount: usize, _: NextTimeout) -> Result<(), Error> {
        wait(self.deadline, lock(&self.stream).write_all(&self.buffers.output()[..amount]))
    }

    fn await_input(&mut self, _: NextTimeout) -> Result<bool, Error> {
        let count = wait(self.deadline, lock(&self.stream).read(self.buffers.input_append_buf()))?;
        self.buffers.input_appended(count);
        Ok(count > 0)
    }

    /// Prevents reuse, because the pool expires connections by the host's clock.
    fn is_open(&mut self) -> bool {
        false
    }
}
