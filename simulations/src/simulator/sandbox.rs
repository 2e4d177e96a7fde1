//! A simulated machine for a test, which starts programs on it and talks to them.
//!
//! After [`enter`], the test's thread belongs to a simulated process. Time passes and the programs
//! run only while that thread waits through [`platform`].

use super::net::{self, MAX_LAG, SimNetwork, TICK};
use super::process::{Environment, Exit, Kernel, Machine, Process};
use super::threads::{self, SimThread};
use super::working_dir;
use crate::plan::Micros;
use domain::{Timestamp, lock};
use platform::process::ProcessLocal;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, mpsc};
use tokio::sync::watch;

const TEST_HOST: usize = 0;

/// The exit code of a Rust program whose main thread panics.
const PANICKED: u8 = 101;

/// The stack on which the tasks of all programs run.
const STACK_BYTES: usize = 16 << 20;

/// The test's requests, which the simulator serves between two ticks.
static REQUESTS: ProcessLocal<Mutex<Requests>> = ProcessLocal::new(Mutex::default);

#[derive(Default)]
struct Requests {
    last_host: usize,
    queue: Vec<(usize, Request)>,
}

enum Request {
    Start(Program, watch::Sender<Option<Exit>>),
    Signal(Signal),
}

/// The equivalents of SIGKILL, SIGTERM, SIGSTOP and SIGCONT.
#[derive(Clone, Copy, Debug)]
pub enum Signal {
    Kill,
    Terminate,
    Pause,
    Resume,
}

pub struct Program {
    pub dir: PathBuf,
    pub environment: Environment,
    /// Returns the exit code.
    pub main: Box<dyn FnOnce() -> u8 + Send>,
}

/// A program that was started.
pub struct Child {
    host: usize,
    exit: watch::Receiver<Option<Exit>>,
}

impl Child {
    pub fn spawn(program: Program) -> Self {
        let (on_exit, exit) = watch::channel(None);
        let requests = REQUESTS.get();
        let mut requests = lock(&requests);
        requests.last_host += 1;
        let host = requests.last_host;
        requests.queue.push((host, Request::Start(program, on_exit)));
        Self { host, exit }
    }

    pub fn signal(&self, signal: Signal) {
        lock(&REQUESTS.get()).queue.push((self.host, Request::Signal(signal)));
    }

    pub fn exit_status(&self) -> Option<Exit> {
        *self.exit.borrow()
    }

    pub fn wait(&mut self) -> Exit {
        platform::task::block_on(async { drop(self.exit.wait_for(Option::is_some).await) });
        self.exit_status().unwrap_or(Exit::Killed)
    }
}

/// Moves the calling thread into a new simulation, which ends when the thread does.
pub fn enter(seed: u64, start: Timestamp) -> std::io::Result<()> {
    // The simulator runs on a new thread, and hands the caller a place in the test's process. From
    // then on, the two threads take turns.
    let (offer, place) = mpsc::channel();
    let simulate = move || {
        let net = Arc::new(Mutex::new(SimNetwork::new(seed)));
        let epoch = Arc::new(start.micros().into());
        let machine = Machine { host: TEST_HOST, net, disk: None, epoch };
        let test = Process::new(Kernel::new(machine, Environment::default(), seed));
        let requests = test.enter(|| REQUESTS.get());
        let (thread, task) = test.enter(SimThread::reserve);
        let _gone = offer.send(thread);

        let mut sandbox = Sandbox { test, programs: BTreeMap::new(), now: 0 };
        while !task.is_finished() {
            let queue = std::mem::take(&mut lock(&requests).queue);
            for (host, request) in queue {
                sandbox.serve(host, request);
            }
            sandbox.tick();
        }
    };
    std::thread::Builder::new().name("simulator".into()).stack_size(STACK_BYTES).spawn(simulate)?;
    place.recv().map_err(std::io::Error::other)?.occupy();
    Ok(())
}

struct Sandbox {
    test: Process,
    /// By host. Each program has its own, so that the network knows whose sockets to close.
    programs: BTreeMap<usize, Running>,
    now: Micros,
}

struct Running {
    process: Process,
    dir: PathBuf,
    is_paused: bool,
    on_exit: watch::Sender<Option<Exit>>,
}

impl Running {
    fn step(&mut self, to: Micros) {
        if !self.is_paused {
            working_dir::within(&self.dir, || self.process.step(to, 1.0));
        }
    }

    fn signal(&mut self, signal: Signal) {
        match signal {
            Signal::Kill => self.process.kernel.end(Exit::Killed),
            Signal::Terminate => self.process.kernel.stop_requests.notify_one(),
            Signal::Pause => self.is_paused = true,
            Signal::Resume => {
                self.is_paused = false;
                working_dir::within(&self.dir, || self.process.resume());
            }
        }
    }
}

impl Sandbox {
    fn serve(&mut self, host: usize, request: Request) {
        match request {
            Request::Start(Program { dir, environment, main }, on_exit) => {
                let machine = Machine { host, ..self.test.kernel.machine.clone() };
                let seed = self.test.enter(platform::entropy::random);
                let process = Process::new(Kernel::new(machine, environment, seed));
                let run = || {
                    let code = catch_unwind(AssertUnwindSafe(main)).unwrap_or(PANICKED);
                    platform::process::exit(code);
                };
                // A task runs within the program's directory, which the new thread then shares.
                process.spawn(async { threads::spawn(Box::new(run)) });
                self.programs.insert(host, Running { process, dir, is_paused: false, on_exit });
            }
            Request::Signal(signal) => {
                if let Some(program) = self.programs.get_mut(&host) {
                    program.signal(signal);
                }
            }
        }
    }

    fn tick(&mut self) {
        self.now += TICK;
        // Idle processes run only at intervals. `advance` runs those that receive something.
        if self.now.is_multiple_of(MAX_LAG) {
            for program in self.programs.values_mut() {
                program.step(self.now);
            }
            self.test.step(self.now, 1.0);
        }

        let net = Arc::clone(&self.test.kernel.machine.net);
        net::advance(&net, self.now, |host, to| match self.programs.get_mut(&host) {
            Some(program) => program.step(to),
            None if host == TEST_HOST => self.test.step(to, 1.0),
            None => {}
        });

        self.programs.retain(|_, program| {
            let exit = program.process.kernel.exit_status();
            if exit.is_some() {
                program.on_exit.send_replace(exit);
            }
            exit.is_none()
        });
    }
}
