//! A sequence of EC2 calls in which each change is verified before the next one.
//!
//! The sequence is replayed from the start after every reply, and stops at the first call that has
//! no reply yet.

use super::Aws;
use crate::action_request::ActionKey;
use crate::actions::aws_cli::is_final;
use crate::actions::replay::Interrupt;
use crate::actions::{ExecutionHost, IoReply, IoRequest};
use serde_json::{Value, json};

/// Changes after which another party is assumed to be reverting them. One interface needs three.
const MAX_CHANGES: usize = 240;

/// Backoff in seconds while a change is not yet visible. EC2 is eventually consistent.
const BACKOFF_SECS: [&str; 4] = ["1", "2", "4", "8"];

/// An EC2 operation and its parameters.
#[derive(PartialEq)]
pub(super) struct Ec2Call {
    pub operation: &'static str,
    pub params: Value,
}

/// A describe operation and the response field that holds its results.
#[derive(Clone, Copy)]
pub(super) struct Listing {
    pub operation: &'static str,
    pub field: &'static str,
}

pub(super) struct Ec2Session<'a> {
    aws: &'a Aws,
    pub key: &'a ActionKey,
    /// The recorded replies that this replay has not consumed yet.
    replies: &'a [IoReply],
    /// Whether a mutating call was sent, whatever its result.
    has_changed: bool,
}

impl<'a> Ec2Session<'a> {
    pub(super) const fn new(aws: &'a Aws, key: &'a ActionKey, replies: &'a [IoReply]) -> Self {
        Self { aws, key, replies, has_changed: false }
    }

    pub(super) const fn has_changed(&self) -> bool {
        self.has_changed
    }

    pub(super) const fn remaining_replies(&self) -> &'a [IoReply] {
        self.replies
    }

    /// Takes the recorded reply to a program, or interrupts the replay to have the program run.
    fn run(&mut self, request: IoRequest) -> Result<&'a IoReply, Interrupt> {
        self.replies.split_off_first().ok_or_else(|| Interrupt::Request(request.into()))
    }

    fn call(&mut self, call: &Ec2Call, mutates: bool) -> Result<&'a IoReply, Interrupt> {
        self.run(self.aws.cli().request("ec2", call.operation, &call.params, mutates))
    }

    /// Runs a describe operation, which changes nothing, and returns the resources that it lists.
    pub fn list(&mut self, listing: Listing, params: &Value) -> Result<Vec<Value>, Interrupt> {
        let Listing { operation, field } = listing;
        let reply = self.call(&Ec2Call { operation, params: params.clone() }, false)?;
        let body: Value = serde_json::from_str(reply.output()?).unwrap_or_default();
        let found = body[field].as_array().cloned();
        found.ok_or_else(|| format!("the {operation} response has no {field}").into())
    }

    /// Alternates between reading and changing until `next_change` returns `None`.
    pub fn reconcile(
        &mut self,
        listing: Listing,
        params: &Value,
        next_change: impl Fn(&[Value]) -> Result<Option<Ec2Call>, String>,
    ) -> Result<(), Interrupt> {
        let mut next = next_change(&self.list(listing, params)?)?;
        for _ in 0..MAX_CHANGES {
            let Some(change) = next else { return Ok(()) };
            let reply = self.call(&change, true)?;
            if let IoReply::Unsent(reason) = reply {
                return Err(reason.clone().into());
            }
            self.has_changed = true;

            let mut pauses = BACKOFF_SECS.into_iter();
            loop {
                // Read back even after an error: the CLI retries, and others also make changes.
                let observed = self.list(listing, params).map_err(Interrupt::into_unknown)?;
                next = next_change(&observed)?;
                // As long as the same change is called for, it has not become visible.
                if next.as_ref() != Some(&change) {
                    break;
                }
                self.back_off(change.operation, reply, pauses.next())?;
            }
        }
        Err(Interrupt::Unknown("another client keeps modifying the AWS resource".to_owned()))
    }

    /// Sleeps while the change of `operation` is not visible. Fails if its `reply` is a final
    /// rejection, or if no pause is left.
    fn back_off(
        &mut self,
        operation: &str,
        reply: &IoReply,
        pause_secs: Option<&str>,
    ) -> Result<(), Interrupt> {
        match (reply.error(), pause_secs) {
            (Some(reason), _) if is_final(&reason) => Err(reason.into()),
            (_, Some(pause)) => {
                let argv = vec!["sleep".into(), pause.into()];
                self.run(ExecutionHost::Here.run(argv, String::new(), false))?;
                Ok(())
            }
            (reason, None) => {
                let reason = reason.as_deref().unwrap_or("the call itself succeeded");
                Err(Interrupt::Unknown(format!("EC2 shows no change after {operation}: {reason}")))
            }
        }
    }
}

/// Returns the parameters that select resources matching all `filters`.
pub(super) fn filter_params(filters: &[(&str, &str)]) -> Value {
    let filters = filters.iter().map(|(name, value)| json!({ "Name": name, "Values": [value] }));
    json!({ "Filters": filters.collect::<Value>() })
}

/// Iterates over a JSON array, treating a missing one as empty.
pub(super) fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Returns a JSON string, treating a missing one as empty.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
