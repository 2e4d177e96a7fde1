//! A common view of the logs that show causes: the acting process, its session and the operation.

mod cloud;
mod linux;
mod windows;

use crate::key::{Key, Scope};
use domain::event::Value;
use domain::{Event, Host};
use serde::{Deserialize, Serialize};

/// The part of an event that tells its cause.
pub(crate) struct Record<'e> {
    pub scope: Scope,
    /// The ID of the host or cloud account, by which memory is shared and state is erased.
    pub owner: u64,
    /// The process that acted or was started.
    pub process: Option<Process<'e>>,
    pub session: Option<Session>,
    /// The access key that was used, which another session may have obtained.
    pub credential: Option<Key>,
    pub operation: Operation<'e>,
}

/// A process as one log names it.
#[derive(Clone, Copy)]
pub(crate) struct Process<'e> {
    pub guid: Option<Key>,
    /// The system's process ID, which is reused.
    pub number: Option<Key>,
    /// Empty if the log does not have it.
    pub program: &'e str,
}

impl Process<'_> {
    fn if_identified(self) -> Option<Self> {
        (self.guid.is_some() || self.number.is_some()).then_some(self)
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Session {
    pub key: Key,
    /// The kind that the session has if nothing else is known about it.
    pub kind: SessionKind,
}

/// Decides which events of a session are one activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum SessionKind {
    /// A day's work at the console, whose process trees have nothing to do with each other.
    Console,
    /// Remote Desktop. Its trees join the session once that is confirmed.
    Desktop,
    /// A remote shell, a cron job or a cloud session, all of which is one activity.
    Shell,
}

/// The operation that an event records.
pub(crate) enum Operation<'e> {
    Start(Start<'e>),
    /// Opened the record's session. `caller` is the session that asked for it.
    Logon {
        origin: Option<&'e Host>,
        caller: Option<Key>,
    },
    /// Took on another identity, whose session has this key.
    Switch(Key),
    Connection {
        host: Host,
        port: u16,
    },
    Lookup(&'e str),
    /// Wrote a file.
    Write(&'e str),
    /// Created a service or task with this command.
    Installation(String),
    /// Opened another process, or started a thread in it.
    Access {
        target: Process<'e>,
        is_thread: bool,
    },
    /// Called an API, or ran a command through `sudo`.
    Call,
    /// Changed a setting or an account.
    Change,
    Other,
}

pub(crate) struct Start<'e> {
    pub command: &'e str,
    pub parent: Option<Process<'e>>,
    pub parent_command: &'e str,
    /// The host's name, if its log has it.
    pub host: Option<&'e str>,
}

impl<'e> Record<'e> {
    /// Returns `None` if the event shows no cause. An event that is neither a step nor a match
    /// needs none.
    pub fn read(event: &'e Event, is_match: bool) -> Option<Self> {
        let record = match event.origin.product.as_str() {
            "windows" => windows::read(event, is_match),
            "linux" if event.extra("EventID").is_some() => windows::read(event, is_match),
            "linux" => linux::read(event),
            _ => cloud::read(event),
        }?;
        (is_match || !matches!(record.operation, Operation::Other)).then_some(record)
    }
}

/// Returns a text, unless it is empty or the dash that stands for a missing value.
fn text(value: Option<&Value>) -> Option<&str> {
    match value? {
        Value::List(values) => text(values.first()),
        value => value.as_str().filter(|text| !matches!(*text, "" | "-")),
    }
}

/// Returns a number that a log writes as such, in decimal or in hexadecimal.
fn number(value: Option<&Value>) -> Option<u64> {
    if let Value::Int(number) = value? {
        return u64::try_from(*number).ok();
    }
    let digits = text(value)?;
    match digits.strip_prefix("0x") {
        Some(digits) => u64::from_str_radix(digits, 16).ok(),
        None => digits.parse().ok(),
    }
}

/// Defines a struct with the values of some fields, which it finds in one pass over an event. The
/// first field with one of a member's names wins.
macro_rules! logged_fields {
    ($($member:ident: $names:pat,)*) => {
        #[derive(Default)]
        struct Fields<'e> {
            $($member: Option<&'e domain::event::Value>,)*
        }

        impl<'e> Fields<'e> {
            fn of(event: &'e domain::Event) -> Self {
                let mut fields = Self::default();
                for (name, value) in event.extra.iter().rev() {
                    match name.as_str() {
                        $($names => fields.$member = Some(value),)*
                        _ => {}
                    }
                }
                fields
            }
        }
    };
}
use logged_fields;
