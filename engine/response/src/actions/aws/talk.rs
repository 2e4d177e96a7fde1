//! A conversation with EC2 that has several changes, each of which is read back before the next.
//!
//! It is led from its beginning whenever a reply has come, and stops at the first call without one.

use super::Aws;
use crate::actions::{Next, Reply, Request};
use crate::order::Key;
use serde_json::{Value, json};

/// Changes after which others are taken to work against it: an interface takes three.
const CHANGES: usize = 240;

/// Seconds between looks for a change that does not show: EC2 is consistent only after a while.
const PAUSES: [&str; 4] = ["1", "2", "4", "8"];

/// Why a conversation does not go on.
pub(super) enum Stop {
    /// It needs a reply.
    Ask(Box<Request>),
    /// What was wanted last is not done, and will not be.
    Failed(String),
    /// What was wanted last may be done.
    Unknown(String),
}

impl Stop {
    /// The same where a failure leaves open how things are.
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

/// An operation of EC2 with its parameters.
#[derive(PartialEq)]
pub(super) struct Call(pub &'static str, pub Value);

/// An operation that lists things, and the field of its answer that has them.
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

    /// Whether a change was sent.
    pub(super) const fn has_changed(&self) -> bool {
        self.has_changed
    }

    /// The replies that came after its end.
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
        // Within JSON no value is an option, a shorthand or a `file://` that the program reads.
        argv.extend(["--output=json", "ec2", operation, "--cli-input-json"].map(String::from));
        argv.push(values.to_string());
        self.run(argv, changes)
    }

    /// What is listed for these parameters.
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

    /// Looks and changes by turns, until no change is `wanted` any more.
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
                // Also after a refusal: the program repeats requests, and others act, too.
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

/// The parameters that list what passes all filters.
pub(super) fn passing(filters: &[(&str, &str)]) -> Value {
    let filters = filters.iter().map(|(name, is)| json!({ "Name": name, "Values": [is] }));
    json!({ "Filters": filters.collect::<Value>() })
}

/// Whether AWS itself said no. After a broken connection or a fault of its own it may yet do it.
fn is_final(why: &str) -> bool {
    let faults = ["Internal", "Server", "ServiceUnavailable", "Unavailable", "5"];
    let code = why.split_once("An error occurred (").map(|(_, code)| code);
    code.is_some_and(|code| !faults.iter().any(|fault| code.starts_with(fault)))
}

/// What a list of an answer has; nothing if it is left out.
pub(super) fn each(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// A text of an answer; an empty one if it is left out.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
