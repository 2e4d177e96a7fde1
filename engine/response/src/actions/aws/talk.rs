//! A sequence of EC2 calls in which each change is verified before the next one.
//!
//! The sequence is replayed from the start after every reply, and stops at the first call that has
//! no reply yet.

use super::Aws;
use crate::actions::{Next, Reply, Request};
use crate::order::Key;
use serde_json::{Value, json};

/// Number of changes after which another party is assumed to be reverting them. One interface needs
/// three.
const CHANGES: usize = 240;

/// Backoff in seconds while a change is not yet visible. EC2 is eventually consistent.
const PAUSES: [&str; 4] = ["1", "2", "4", "8"];

/// The reason that a session cannot continue.
pub(super) enum Stop {
    /// A reply to this request is needed.
    Ask(Box<Request>),
    /// The last operation failed and will not take effect.
    Failed(String),
    /// The last operation may have taken effect.
    Unknown(String),
}

impl Stop {
    /// Converts a failure to an unknown outcome, for reads that leave the state undetermined.
    pub(super) fn unsure(self) -> Self {
        match self {
            Self::Failed(why) => Self::Unknown(format!("it cannot be read back: {why}")),
            other => other,
        }
    }
}

impl From<String> for Stop {
    fn from(why: String) -> Self {
        Self::Failed(why)
    }
}

pub(super) fn next<T>(result: Result<T, Stop>) -> Next<T> {
    match result {
        Ok(done) => Next::Done(done),
        Err(Stop::Ask(request)) => Next::Ask(*request),
        Err(Stop::Failed(why)) => Next::Failed(why),
        Err(Stop::Unknown(why)) => Next::Unknown(why),
    }
}

/// An EC2 operation and its parameters.
#[derive(PartialEq)]
pub(super) struct Call(pub &'static str, pub Value);

/// A describe operation and the response field that holds its results.
#[derive(Clone, Copy)]
pub(super) struct Listing(pub &'static str, pub &'static str);

pub(super) struct Talk<'a> {
    aws: &'a Aws,
    pub key: &'a Key,
    replies: &'a [Reply],
    has_changed: bool,
}

impl<'a> Talk<'a> {
    pub(super) const fn new(aws: &'a Aws, key: &'a Key, replies: &'a [Reply]) -> Self {
        Self { aws, key, replies, has_changed: false }
    }

    /// Returns whether a mutating request was sent.
    pub(super) const fn has_changed(&self) -> bool {
        self.has_changed
    }

    /// Returns the replies that have not been consumed.
    pub(super) const fn rest(&self) -> &'a [Reply] {
        self.replies
    }

    fn run(&mut self, argv: Vec<String>, changes: bool) -> Result<&'a Reply, Stop> {
        let request = Request::Program { argv, input: String::new(), changes };
        self.replies.split_off_first().ok_or_else(|| Stop::Ask(request.into()))
    }

    fn call(&mut self, Call(operation, values): &Call, changes: bool) -> Result<&'a Reply, Stop> {
        let mut argv = self.aws.program.clone();
        argv.push(format!("--region={}", self.aws.region));
        argv.extend(self.aws.endpoint.iter().map(|url| format!("--endpoint-url={url}")));
        // Passing values as JSON stops the CLI from reading them as options, shorthand or `file://`
        // references.
        argv.extend(["--output=json", "ec2", operation, "--cli-input-json"].map(String::from));
        argv.push(values.to_string());
        self.run(argv, changes)
    }

    /// Returns the resources that match `params`.
    pub(super) fn list(
        &mut self,
        Listing(operation, field): Listing,
        which: &Value,
    ) -> Result<Vec<Value>, Stop> {
        let call = Call(operation, which.clone());
        let reply = self.call(&call, false)?;
        if let Some(why) = reply.refusal() {
            return Err(why.into());
        }
        let answer: Value = serde_json::from_str(reply.text()).unwrap_or_default();
        let found = answer[field].as_array().cloned();
        found.ok_or_else(|| format!("the answer to {operation} has no {field}").into())
    }

    /// Alternates between reading and changing until `next_change` returns `None`.
    pub(super) fn settle(
        &mut self,
        listing: Listing,
        which: &Value,
        wanted: impl Fn(&[Value]) -> Result<Option<Call>, String>,
    ) -> Result<(), Stop> {
        let mut next = wanted(&self.list(listing, which)?)?;
        for _ in 0..CHANGES {
            let Some(change) = next else { return Ok(()) };
            let reply = self.call(&change, true)?;
            if let Reply::Unsent(why) = reply {
                return Err(why.clone().into());
            }
            self.has_changed = true;
            let mut pauses = PAUSES.into_iter();
            loop {
                // Read back even after an error, because the CLI retries requests and other parties
                // also make changes.
                next = wanted(&self.list(listing, which).map_err(Stop::unsure)?)?;
                if next.as_ref() != Some(&change) {
                    break;
                }
                match (reply.refusal(), pauses.next()) {
                    (Some(why), _) if is_final(&why) => return Err(why.into()),
                    (_, Some(pause)) => self.run(vec!["sleep".into(), pause.into()], false)?,
                    (why, None) => {
                        let why = why.as_deref().unwrap_or("AWS says that it is done");
                        return Err(Stop::Unknown(format!("{} does not show: {why}", change.0)));
                    }
                };
            }
        }
        Err(Stop::Unknown("somebody else keeps changing it".to_owned()))
    }
}

/// Returns the parameters that select resources matching all `filters`.
pub(super) fn passing(filters: &[(&str, &str)]) -> Value {
    let filters = filters.iter().map(|(name, is)| json!({ "Name": name, "Values": [is] }));
    json!({ "Filters": filters.collect::<Value>() })
}

/// Returns whether AWS definitively rejected the request. After a connection or server error, it
/// may still take effect.
fn is_final(why: &str) -> bool {
    let faults = ["Internal", "Server", "ServiceUnavailable", "Unavailable", "5"];
    let code = why.split_once("An error occurred (").map(|(_, code)| code);
    code.is_some_and(|code| !faults.iter().any(|fault| code.starts_with(fault)))
}

/// Iterates over a JSON array, treating a missing one as empty.
pub(super) fn each(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Returns a JSON string, treating a missing one as empty.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
