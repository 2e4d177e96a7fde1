//! The steps that this client adds to ureq's connection setup: SSRF checks and TLS.
//!
//! ureq runs a chain of *connectors*, each of which gets the connection that the earlier ones have
//! made, if any. The chain here is the address guard, the proxy, TCP and then TLS.

use crate::address::EgressPolicy;
use crate::tls::TlsOptions;
use rustls::{ClientConfig, ClientConnection, StreamOwned};
use std::io::{self, Read as _, Write as _};
use std::sync::Arc;
use ureq::Error;
use ureq::unversioned::transport::{
    Buffers, ConnectionDetails, Connector, Either, LazyBuffers, NextTimeout, Transport,
    TransportAdapter,
};

/// Returns an error of the kind `Other`, which tells callers that no request was sent.
fn refused(reason: impl ToString) -> Error {
    Error::Io(io::Error::other(reason.to_string()))
}

/// Returns whether this connection leads to the proxy, for which ureq reruns the connectors with a
/// configuration that has none.
fn is_to_proxy(has_proxy: bool, details: &ConnectionDetails<'_>) -> bool {
    has_proxy && details.config.proxy().is_none()
}

/// Rejects disallowed addresses, and otherwise returns `None` so that the next connector connects.
/// A direct connection uses the addresses that were checked, which prevents DNS rebinding.
#[derive(Debug)]
pub(super) struct AddressGuard {
    pub policy: Option<EgressPolicy>,
    pub has_proxy: bool,
}

impl Connector<()> for AddressGuard {
    type Out = ();

    fn connect(&self, details: &ConnectionDetails<'_>, _: Option<()>) -> Result<Option<()>, Error> {
        let Some(policy) = self.policy.filter(|_| !is_to_proxy(self.has_proxy, details)) else {
            return Ok(None);
        };

        // ureq does not resolve a destination behind a proxy, so resolve it here for the check. In
        // such networks, public names often do not resolve. The proxy's own rules then decide.
        let resolve = || details.resolver.resolve(details.uri, details.config, details.timeout);
        let proxied = details.addrs.is_empty().then(resolve).and_then(Result::ok);
        for address in proxied.as_ref().unwrap_or(&details.addrs).iter() {
            policy.check(address.ip()).map_err(|error| Error::Io(io::Error::other(error)))?;
        }
        Ok(None)
    }
}

/// Adds TLS. Unlike ureq's own connector, it supports pinned certificates.
#[derive(Debug)]
pub(super) struct TlsConnector {
    pub options: TlsOptions,
    pub has_proxy: bool,
}

impl<In: Transport> Connector<In> for TlsConnector {
    type Out = Either<In, TlsTransport>;

    fn connect(
        &self,
        details: &ConnectionDetails<'_>,
        chained: Option<In>,
    ) -> Result<Option<Self::Out>, Error> {
        let Some(transport) = chained else { return Ok(None) };
        if !details.needs_tls() {
            return Ok(Some(Either::A(transport)));
        }

        // The system's CAs are loaded for each connection, since they change while a node runs. The
        // pin and the client certificate are meant for the destination, not for the proxy.
        let config: Result<ClientConfig, _> = if is_to_proxy(self.has_proxy, details) {
            self.options.authorities_only().client_config()
        } else {
            self.options.client_config()
        };

        let host = details.uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let name = host.to_owned().try_into().map_err(refused)?;
        let session = ClientConnection::new(Arc::new(config.map_err(refused)?), name);
        let socket = TransportAdapter::new(transport.boxed(), details.current_time.clone());
        let mut stream = StreamOwned::new(session.map_err(refused)?, socket);
        stream.sock.set_timeout(details.timeout);
        stream.conn.complete_io(&mut stream.sock).map_err(refused)?;

        let buffers = LazyBuffers::new(
            details.config.input_buffer_size(),
            details.config.output_buffer_size(),
        );
        Ok(Some(Either::B(TlsTransport { buffers, stream })))
    }
}

#[derive(derive_more::Debug)]
#[debug("TlsTransport")]
pub(super) struct TlsTransport {
    buffers: LazyBuffers,
    stream: StreamOwned<ClientConnection, TransportAdapter>,
}

impl Transport for TlsTransport {
    fn buffers(&mut self) -> &mut dyn Buffers {
        &mut self.buffers
    }

    fn transmit_output(&mut self, amount: usize, timeout: NextTimeout) -> Result<(), Error> {
        self.stream.sock.set_timeout(timeout);
        Ok(self.stream.write_all(&self.buffers.output()[..amount])?)
    }

    fn await_input(&mut self, timeout: NextTimeout) -> Result<bool, Error> {
        self.stream.sock.set_timeout(timeout);
        let count = self.stream.read(self.buffers.input_append_buf())?;
        self.buffers.input_appended(count);
        Ok(count > 0)
    }

    fn is_open(&mut self) -> bool {
        self.stream.sock.get_mut().is_open()
    }

    fn is_tls(&self) -> bool {
        true
    }
}
