//! Shared helpers for actuator tests, including a network namespace for tests that run real
//! programs.

use super::{IoReply, IoRequest, Progress};
use crate::action_request::ActionKey;
use std::io::Write;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};

/// Number of requests after which an operation is assumed to loop forever.
const MAX_REQUESTS: usize = 50;

/// Drives an operation to completion.
pub fn run_to_end<T>(
    next: impl Fn(&[IoReply]) -> Progress<T>,
    mut perform: impl FnMut(&IoRequest) -> IoReply,
) -> Progress<T> {
    let mut replies = Vec::new();
    while replies.len() < MAX_REQUESTS {
        match next(&replies) {
            Progress::Request(request) => replies.push(perform(&request)),
            end => return end,
        }
    }
    panic!("not finished after {MAX_REQUESTS} requests")
}

/// Returns an action key derived from `word`.
pub fn key(word: &str) -> ActionKey {
    ActionKey::from_parts(&[word])
}

/// Returns the reply of a successful program.
pub fn succeeded(output: &str) -> IoReply {
    IoReply::Exit { code: 0, output: output.into(), errors: String::new() }
}

/// Returns the reply of a failed program.
pub fn failed(errors: &str) -> IoReply {
    IoReply::Exit { code: 1, output: String::new(), errors: errors.into() }
}

pub fn run(argv: &[String], input: &str) -> IoReply {
    let mut command = Command::new(&argv[0]);
    command.args(&argv[1..]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = match command.spawn() {
        Ok(child) => child,
        Err(error) => return IoReply::Unsent(error.to_string()),
    };
    // The program may exit without reading its input.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let output = child.wait_with_output().unwrap();
    IoReply::Exit {
        code: output.status.code().unwrap_or(-1),
        output: String::from_utf8_lossy(&output.stdout).into(),
        errors: String::from_utf8_lossy(&output.stderr).into(),
    }
}

/// A temporary directory that is removed on drop.
pub struct TempDir(String);

impl TempDir {
    pub fn new() -> Self {
        let created = run(&["mktemp".into(), "-d".into()], "");
        assert_eq!(created.error(), None);
        Self(created.text().trim().to_owned())
    }

    pub fn root(&self) -> &str {
        &self.0
    }

    /// Returns the path of `name` inside the directory.
    pub fn path(&self, name: &str) -> String {
        format!("{}/{name}", self.0)
    }
}

impl Drop for TempDir {
    fn drop(&mut self) {
        run(&["rm".into(), "-r".into(), self.0.clone()], "");
    }
}

/// A network namespace that is removed on drop.
pub struct Namespace(String);

impl Namespace {
    /// Creates a namespace in which `program` can run.
    pub fn with(program: &str) -> Self {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let name = format!("response-{}-{number}", std::process::id());
        let namespace = Self(name.clone());
        let words = |words: &[&str]| words.iter().map(|w| (*w).to_owned()).collect::<Vec<_>>();
        let created = run(&words(&["ip", "netns", "add", &name]), "");
        let found = run(&words(&["sh", "-c", "command -v \"$0\"", program]), "");
        let error = created.error().or_else(|| found.error());
        assert_eq!(error, None, "cannot run {program} in a network namespace");
        namespace
    }

    /// Prefixes `argv` so that it runs in the namespace.
    pub fn argv(&self, argv: &[&str]) -> Vec<String> {
        ["ip", "netns", "exec", &self.0].iter().chain(argv).map(|w| (*w).to_owned()).collect()
    }

    /// Performs a program request.
    pub fn perform(&self, request: &IoRequest) -> IoReply {
        let IoRequest::Program { argv, input, .. } = request else {
            panic!("unexpected request: {request}")
        };
        // Never run anything outside the namespace.
        assert_eq!(argv[..4], self.argv(&[]));
        run(argv, input)
    }
}

impl Drop for Namespace {
    fn drop(&mut self) {
        let _ = Command::new("ip").args(["netns", "del", &self.0]).stderr(Stdio::null()).status();
    }
}

#[test]
fn one_minute_is_singular() {
    assert_eq!([1u64, 60, 61].map(super::format_minutes), ["1 minute", "1 minute", "2 minutes"]);
}
