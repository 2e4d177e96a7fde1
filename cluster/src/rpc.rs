//! Typed remote procedure calls to the subsystems of a node, on the control lane.
//!
//! A subsystem implements [`Service`] and adds itself to the node's [`Registry`]. Clients use
//! [`call`]. The registry decodes each request, checks the caller's permission and encodes the
//! result.

mod registry;

pub use registry::Registry;

use crate::BoxFuture;
use crate::control::{self, ControlRequest, ControlResponse, UNDECODABLE};
use crate::transport::{Caller, Permission, Transport};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

/// A subsystem that handles requests from operators and other nodes.
pub trait Service: Send + Sync + 'static {
    /// The name on the wire. A released name never changes.
    const NAME: &'static str;
    /// The time that a request may take, if it needs more than a commit does. The node ends the
    /// request then, however long its caller is willing to wait.
    const TIME_LIMIT: Option<Duration> = None;
    type Request: Message;
    type Response: Message;

    /// Returns the permission that an operator needs for `request`.
    fn permission(request: &Self::Request) -> Permission;

    /// Returns the audit log's text for a request that changes something. Only an operator's
    /// requests are audited here: those of a node came through its API, which has audited them.
    fn audit(request: &Self::Request) -> Option<String>;

    /// Returns whether an audited request's response is withheld unless its entry is committed.
    fn is_export(_request: &Self::Request) -> bool {
        false
    }

    /// Handles a request whose caller has the required permission.
    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: Self::Request,
    ) -> BoxFuture<'_, Result<Self::Response, Error>>;
}

/// The encoding of a request or response.
pub trait Message: Sized + Send + Sync {
    fn encode(&self) -> Result<Vec<u8>, Error>;
    fn decode(bytes: &[u8]) -> Result<Self, Error>;
}

/// Implements [`Message`] for types that are encoded by two functions of [`domain::codec`].
#[macro_export]
macro_rules! binary_messages {
    ($($name:ty),+; $version:expr, $encode:path, $decode:path) => {$(
        impl $crate::rpc::Message for $name {
            fn encode(&self) -> Result<Vec<u8>, $crate::rpc::Error> {
                $encode($version, self).map_err($crate::rpc::Error::malformed)
            }

            fn decode(bytes: &[u8]) -> Result<Self, $crate::rpc::Error> {
                $decode($version, bytes).map_err($crate::rpc::Error::malformed)
            }
        }
    )+};
}

/// Marks a [`Message`] that is encoded as JSON, because it shares its types with the HTTP API.
pub trait JsonMessage: Serialize + DeserializeOwned + Send + Sync {}

impl<T: JsonMessage> Message for T {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        serde_json::to_vec(self).map_err(Error::malformed)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        serde_json::from_slice(bytes).map_err(Error::malformed)
    }
}

impl Message for Vec<u8> {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        Ok(self.clone())
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        Ok(bytes.to_vec())
    }
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// No response arrived; see [`control::Error::may_have_arrived`].
    #[error(transparent)]
    Transport(#[from] control::Error),
    #[error("{UNDECODABLE}: {0}")]
    Malformed(String),
    /// The node at this address could not decode the request, and so changed nothing.
    #[error("the node at {0} does not support this request; upgrade it first")]
    Unsupported(String),
    /// The service changed nothing.
    #[error("{0}")]
    Rejected(String),
    /// The change may have been applied.
    #[error("{OUTCOME_UNKNOWN}{0}")]
    OutcomeUnknown(String),
}

/// The prefix that marks an unknown outcome where a failure travels as text.
const OUTCOME_UNKNOWN: &str = "outcome unknown; it may have been applied: ";

impl Error {
    pub fn malformed(error: impl Display) -> Self {
        Self::Malformed(error.to_string())
    }

    pub fn rejected(reason: impl Display) -> Self {
        Self::Rejected(reason.to_string())
    }

    pub fn outcome_unknown(cause: impl Display) -> Self {
        Self::OutcomeUnknown(cause.to_string())
    }

    pub fn unexpected(response: &impl std::fmt::Debug) -> Self {
        Self::Malformed(format!("unexpected response {response:?}"))
    }

    /// Parses the text of a failure that traveled inside a response.
    pub fn from_reason(reason: String) -> Self {
        match reason.strip_prefix(OUTCOME_UNKNOWN) {
            Some(cause) => Self::outcome_unknown(cause),
            None => Self::Rejected(reason),
        }
    }
}

/// Calls the service `S` of the node at `address`, and waits at most `timeout`.
pub fn call<'a, S: Service>(
    transport: &'a Transport,
    address: &'a str,
    request: &'a S::Request,
    timeout: Duration,
) -> BoxFuture<'a, Result<S::Response, Error>> {
    Box::pin(async move {
        let response = call_raw(transport, address, S::NAME, request.encode()?, timeout).await?;
        S::Response::decode(&response)
    })
}

/// Sends an encoded request.
fn call_raw<'a>(
    transport: &'a Transport,
    address: &'a str,
    service: &'a str,
    body: Vec<u8>,
    timeout: Duration,
) -> BoxFuture<'a, Result<Vec<u8>, Error>> {
    Box::pin(async move {
        let request = ControlRequest::Call { service: service.to_owned(), body };
        match control::call(transport, address, &request, timeout).await? {
            ControlResponse::CallResult(body) => Ok(body),
            refusal if refusal.is_undecodable() => Err(Error::Unsupported(address.to_owned())),
            ControlResponse::Refused(reason) => Err(Error::from_reason(reason)),
            ControlResponse::Unknown(cause) => Err(Error::OutcomeUnknown(cause)),
            other => Err(Error::unexpected(&other)),
        }
    })
}

#[cfg(test)]
mod tests;
