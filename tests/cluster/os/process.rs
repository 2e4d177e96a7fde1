//! Runs the program's commands as simulated processes.

use super::hangs;
use simulations::simulator::sandbox::{self, Program, Signal};
use simulations::simulator::{Environment, Exit, Sink};
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io;
use std::os::unix::process::ExitStatusExt as _;
use std::path::{Path, PathBuf};
use std::process::{ExitCode, ExitStatus, Output};
use std::sync::{Arc, Mutex};

const SIGKILL: i32 = 9;

type Captured = Arc<Mutex<Vec<u8>>>;

/// The destination of an output stream. It is captured unless it goes to a file.
#[derive(Debug, Default)]
pub struct Stdio(Option<Arc<Mutex<File>>>);

impl Stdio {
    pub const fn null() -> Self {
        Self(None)
    }

    pub const fn piped() -> Self {
        Self(None)
    }

    fn sink(&self, captured: &Captured) -> Sink {
        match &self.0 {
            Some(file) => Some(file.clone()),
            None => Some(captured.clone()),
        }
    }
}

impl From<File> for Stdio {
    fn from(file: File) -> Self {
        Self(Some(Arc::new(file.into())))
    }
}

#[derive(Debug, Default)]
pub struct Command {
    arguments: Vec<OsString>,
    dir: PathBuf,
    variables: BTreeMap<String, OsString>,
    stdout: Stdio,
    stderr: Stdio,
}

pub fn program() -> Command {
    super::ensure_entered();
    Command { arguments: vec!["watchfire".into()], ..Command::default() }
}

impl Command {
    pub fn arg(&mut self, argument: impl AsRef<OsStr>) -> &mut Self {
        self.args([argument])
    }

    pub fn args(&mut self, arguments: impl IntoIterator<Item: AsRef<OsStr>>) -> &mut Self {
        self.arguments.extend(arguments.into_iter().map(|argument| argument.as_ref().to_owned()));
        self
    }

    pub fn env(&mut self, name: impl AsRef<str>, value: impl AsRef<OsStr>) -> &mut Self {
        self.variables.insert(name.as_ref().to_owned(), value.as_ref().to_owned());
        self
    }

    pub fn envs(
        &mut self,
        variables: impl IntoIterator<Item = (impl AsRef<str>, impl AsRef<OsStr>)>,
    ) -> &mut Self {
        for (name, value) in variables {
            self.env(name, value);
        }
        self
    }

    pub fn current_dir(&mut self, dir: &Path) -> &mut Self {
        self.dir = dir.to_owned();
        self
    }

    /// Does nothing, because simulated programs have no input.
    pub fn stdin(&mut self, _: Stdio) -> &mut Self {
        self
    }

    pub fn stdout(&mut self, destination: impl Into<Stdio>) -> &mut Self {
        self.stdout = destination.into();
        self
    }

    pub fn stderr(&mut self, destination: impl Into<Stdio>) -> &mut Self {
        self.stderr = destination.into();
        self
    }

    pub fn spawn(&mut self) -> io::Result<Child> {
        let mut arguments = self.arguments.clone();
        let mut hang_file = None;
        // Vaults are found by the path of their data, which must therefore differ between tests.
        if let Some(option) = arguments.iter().position(|argument| argument == "--config") {
            arguments[option + 1] = self.dir.join(&arguments[option + 1]).into();
            hang_file = Some(Path::new(&arguments[option + 1]).with_extension("hang"));
        }
        let hang_file = hang_file.filter(|_| self.variables.contains_key(hangs::VARIABLE));
        let main = Box::new(|| {
            if let Some(path) = hang_file {
                hangs::install(path);
            }
            let code = watchfire::execute(arguments);
            (0..=u8::MAX).find(|number| ExitCode::from(*number) == code).unwrap()
        });

        let stdout = Captured::default();
        let stderr = Captured::default();
        let environment = Environment {
            variables: self.variables.clone(),
            stdout: self.stdout.sink(&stdout),
            stderr: self.stderr.sink(&stderr),
        };
        let process = sandbox::Child::spawn(Program { dir: self.dir.clone(), environment, main });
        Ok(Child { process, stdout, stderr })
    }

    pub fn output(&mut self) -> io::Result<Output> {
        self.spawn()?.wait_with_output()
    }
}

pub struct Child {
    process: sandbox::Child,
    stdout: Captured,
    stderr: Captured,
}

impl Child {
    pub fn kill(&mut self) -> io::Result<()> {
        self.process.signal(Signal::Kill);
        Ok(())
    }

    pub fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        Ok(self.process.exit_status().map(wait_status))
    }

    pub fn wait(&mut self) -> io::Result<ExitStatus> {
        Ok(wait_status(self.process.wait()))
    }

    pub fn wait_with_output(mut self) -> io::Result<Output> {
        let status = self.wait()?;
        let take = |captured: Captured| std::mem::take(&mut *captured.lock().unwrap());
        Ok(Output { status, stdout: take(self.stdout), stderr: take(self.stderr) })
    }
}

fn wait_status(exit: Exit) -> ExitStatus {
    ExitStatus::from_raw(match exit {
        Exit::Code(code) => i32::from(code) << 8,
        Exit::Killed => SIGKILL,
    })
}

/// Sends the named signal to `child`.
pub fn signal(child: &Child, name: &str) {
    child.process.signal(match name {
        "TERM" => Signal::Terminate,
        "STOP" => Signal::Pause,
        "CONT" => Signal::Resume,
        _ => panic!("SIG{name} is not simulated"),
    });
}
