//! A simulated operating system with the interface of `std`, so that one set of fixtures serves
//! both real and simulated clusters. A test enters the simulation when it first uses any of it.

pub mod hangs;
mod net;
mod process;
pub mod thread;

pub use net::{TcpListener, TcpStream};
pub use process::{Child, Command, Stdio, program, signal};
pub use std::process::Output;

use domain::Timestamp;
use observability::logging::LineFormat;
use simulations::simulator::sandbox;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// 2026-12-30T12:00:00Z, after the dates in the tests' logs.
const START: Timestamp = Timestamp::from_micros(1_798_632_000_000_000);

/// The filter of `watchfire node`. All simulated programs share one.
const LOG_FILTER: &str = "warn,audit=info,logs=info,learning=info,ractor=off,openraft=off";

/// Moves the test's thread into a new simulation.
pub fn enter(seed: u64) {
    static LOGGING: std::sync::Once = std::sync::Once::new();
    LOGGING.call_once(|| observability::logging::init(LOG_FILTER, LineFormat::Json));

    // The test harness shows this only after a failure.
    println!("replay: WATCHFIRE_SEED={seed} cargo test --workspace --test cluster {}", test_name());
    sandbox::enter(seed, START).unwrap();
}

fn ensure_entered() {
    if !platform::is_simulated() {
        let seed = std::env::var("WATCHFIRE_SEED").map_or(Ok(1), |seed| seed.parse());
        enter(seed.expect("WATCHFIRE_SEED must be a number"));
    }
}

fn test_name() -> String {
    std::thread::current().name().unwrap_or("unnamed").to_owned()
}

/// Creates a directory whose name depends on the seed, because paths become names of sources.
pub fn tempdir() -> TempDir {
    ensure_entered();
    let parent = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let test = domain::entity::hash_bytes(test_name().as_bytes());
    let name = format!("{:016x}", test ^ platform::entropy::random());

    // An interrupted run may have left it behind.
    let _absent = std::fs::remove_dir_all(parent.join(&name));
    tempfile::Builder::new().prefix(&name).rand_bytes(0).tempdir_in(parent).unwrap()
}

pub fn is_port_free(port: u16) -> bool {
    TcpListener::bind(("127.0.0.1", port)).is_ok()
}

/// Simulated nodes cannot preload a library.
pub const fn compile_shim(_dir: &Path) -> Option<PathBuf> {
    None
}
