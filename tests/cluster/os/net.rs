//! Blocking sockets on the simulated network.

use platform::net::{self, BoxStream, Listener};
use platform::task::block_on;
use std::cell::{Cell, RefCell};
use std::io::{self, Read, Write};
use std::net::{SocketAddr, ToSocketAddrs};
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

/// Ends a wait that would hang forever.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(600);

fn address_text(address: impl ToSocketAddrs) -> String {
    address.to_socket_addrs().unwrap().next().unwrap().to_string()
}

pub struct TcpStream {
    stream: RefCell<BoxStream>,
    read_timeout: Cell<Option<Duration>>,
}

impl TcpStream {
    fn new(stream: BoxStream) -> Self {
        Self { stream: stream.into(), read_timeout: Cell::default() }
    }

    pub fn connect(address: impl ToSocketAddrs) -> io::Result<Self> {
        block_on(net::connect(&address_text(address))).map(Self::new)
    }

    pub fn set_read_timeout(&self, timeout: Option<Duration>) -> io::Result<()> {
        self.read_timeout.set(timeout);
        Ok(())
    }
}

impl Read for &TcpStream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let timeout = self.read_timeout.get().unwrap_or(DEFAULT_TIMEOUT);
        block_on(tokio::time::timeout(timeout, self.stream.borrow_mut().read(buffer)))?
    }
}

impl Write for &TcpStream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        block_on(self.stream.borrow_mut().write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Read for TcpStream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        (&*self).read(buffer)
    }
}

impl Write for TcpStream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        (&*self).write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

pub struct TcpListener(Listener);

impl TcpListener {
    pub fn bind(address: impl ToSocketAddrs) -> io::Result<Self> {
        super::ensure_entered();
        block_on(Listener::bind(&address_text(address))).map(Self)
    }

    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        self.0.address()
    }

    pub fn accept(&self) -> io::Result<TcpStream> {
        let (stream, _) = block_on(tokio::time::timeout(DEFAULT_TIMEOUT, self.0.accept()))??;
        Ok(TcpStream::new(stream))
    }

    pub fn incoming(&self) -> impl Iterator<Item = io::Result<TcpStream>> {
        std::iter::repeat_with(|| self.accept())
    }
}
