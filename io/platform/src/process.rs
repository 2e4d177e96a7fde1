//! The environment, output, signals and statics of a process.

use crate::simulation::{self, OutputStream};
use domain::lock;
use std::ffi::OsString;
use std::io::{self, IsTerminal as _, Write};
use std::sync::{Arc, OnceLock};
use tokio::signal::unix::{Signal, SignalKind, signal};

/// Returns an environment variable. A simulated process inherits none.
pub fn variable_os(name: &str) -> Option<OsString> {
    match simulation::current() {
        Some(simulation) => simulation.variable(name),
        None => std::env::var_os(name),
    }
}

/// Like [`variable_os`], for a value that must be UTF-8.
pub fn variable(name: &str) -> Option<String> {
    variable_os(name)?.into_string().ok()
}

pub const fn stdout() -> Output {
    Output(OutputStream::Stdout)
}

pub const fn stderr() -> Output {
    Output(OutputStream::Stderr)
}

/// Standard output or standard error. Each write is complete, and not mixed with another thread's.
pub struct Output(OutputStream);

impl Output {
    pub fn is_terminal(&self) -> bool {
        match self.0 {
            _ if simulation::is_simulated() => false,
            OutputStream::Stdout => io::stdout().is_terminal(),
            OutputStream::Stderr => io::stderr().is_terminal(),
        }
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match (simulation::current(), self.0) {
            (Some(simulation), stream) => simulation.print(stream, bytes),
            (None, OutputStream::Stdout) => io::stdout().write_all(bytes)?,
            (None, OutputStream::Stderr) => io::stderr().write_all(bytes)?,
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        match self.0 {
            OutputStream::Stdout => io::stdout().flush(),
            OutputStream::Stderr => Ok(()),
        }
    }
}

/// Ends the process at once. It returns only in a simulation, where nothing has an effect any more.
pub fn exit(code: u8) {
    match simulation::current() {
        Some(simulation) => simulation.exit(code),
        None => std::process::exit(code.into()),
    }
}

/// Waits for SIGINT or SIGTERM.
pub async fn stop_signal() -> io::Result<()> {
    if let Some(simulation) = simulation::current() {
        simulation.stop_signal().await;
        return Ok(());
    }
    let mut terminate = signal(SignalKind::terminate())?;
    tokio::select! {
        interrupted = tokio::signal::ctrl_c() => interrupted,
        _ = terminate.recv() => Ok(()),
    }
}

/// Receives SIGHUP, which no simulation sends.
pub struct Hangups(Option<Signal>);

impl Hangups {
    pub fn listen() -> io::Result<Self> {
        if simulation::is_simulated() {
            return Ok(Self(None));
        }
        Ok(Self(Some(signal(SignalKind::hangup())?)))
    }

    pub async fn next(&mut self) {
        match &mut self.0 {
            Some(signal) => _ = signal.recv().await,
            None => std::future::pending().await,
        }
    }
}

/// A lazy static of which each simulated process has its own.
pub struct ProcessLocal<T> {
    create: fn() -> T,
    on_host: OnceLock<Arc<T>>,
}

impl<T: Send + Sync> ProcessLocal<T> {
    pub const fn new(create: fn() -> T) -> Self {
        Self { create, on_host: OnceLock::new() }
    }

    pub fn get(&'static self) -> Arc<T> {
        let create = || Arc::new((self.create)());
        let Some(simulation) = simulation::current() else {
            return Arc::clone(self.on_host.get_or_init(create));
        };

        let mut statics = lock(simulation.statics());
        // The address of a static identifies it.
        let value = statics.entry(std::ptr::from_ref(self).addr()).or_insert_with(|| create());
        Arc::clone(value).downcast().unwrap_or_else(|_| unreachable!("a static has one type"))
    }
}
