//! The administration actor: the only actor of a node to which other nodes hold a reference.

use super::ActorAdmin;
use super::message::{ActorAdminResponse, NodeRequest, decode, encode};
use cluster::rpc::Error;
use cluster::trace::{self, TraceContext};
use cluster::transport::{Caller, Lane};
use ractor::message::{BoxedDowncastErr, SerializedMessage};
use ractor::rpc::CallResult;
use ractor::{Actor, ActorProcessingErr, ActorRef, RpcReplyPort};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tracing::{Instrument as _, Span, info_span};

/// The calls that may be in progress. `ractor_cluster` has no backpressure, so others are refused.
const MAX_CONCURRENT_CALLS: usize = 64;

/// A request together with its origin, which `ractor_cluster` does not supply.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct AdminCall {
    /// The certified identity of the operator or node that made the request.
    pub caller: String,
    /// The user for whom a node's API made it.
    pub user: Option<String>,
    pub trace: Option<TraceContext>,
    pub request: NodeRequest,
}

impl AdminCall {
    pub(super) fn new(caller: &Caller, user: Option<String>, request: NodeRequest) -> Self {
        // Only a node may speak for a user.
        let user = user.filter(|_| caller.operator().is_none());
        Self { caller: caller.identity.to_string(), user, trace: None, request }
    }
}

/// An encoded [`AdminCall`]. `ractor::Message` is implemented by hand, because the derived code
/// would drop a call that it cannot decode, and leave its caller waiting.
#[derive(Debug)]
pub(super) struct RemoteMessage {
    call: Vec<u8>,
    reply: RpcReplyPort<Vec<u8>>,
}

impl ractor::Message for RemoteMessage {
    fn serializable() -> bool {
        true
    }

    fn serialize(self) -> Result<SerializedMessage, BoxedDowncastErr> {
        let Self { call, reply } = self;
        Ok(SerializedMessage::Call { variant: String::new(), args: call, reply, metadata: None })
    }

    fn deserialize(message: SerializedMessage) -> Result<Self, BoxedDowncastErr> {
        match message {
            SerializedMessage::Call { args, reply, .. } => Ok(Self { call: args, reply }),
            _ => Err(BoxedDowncastErr),
        }
    }
}

/// Calls the administration actor of another node.
pub(super) async fn call(
    remote: &ActorRef<RemoteMessage>,
    call: &AdminCall,
    timeout: Duration,
) -> Result<ActorAdminResponse, Error> {
    let call = encode(call).map_err(Error::malformed)?;
    match remote.call(|reply| RemoteMessage { call, reply }, Some(timeout)).await {
        Ok(CallResult::Success(response)) => match decode(&response)? {
            ActorAdminResponse::Refused(reason) => Err(Error::from_reason(reason)),
            response => Ok(response),
        },
        Ok(CallResult::Timeout) => Err(Error::outcome_unknown("request timed out")),
        Ok(CallResult::SenderError) => {
            Err(Error::outcome_unknown("connection closed before a response arrived"))
        }
        Err(_) => Err(Error::rejected("the connection to the node has just closed; retry")),
    }
}

/// The administration actor. It is never suspended, so that any other actor can always be resumed.
pub(super) struct Endpoint(pub Arc<ActorAdmin>);

impl Actor for Endpoint {
    type Msg = RemoteMessage;
    /// The calls in progress.
    type State = JoinSet<()>;
    type Arguments = ();

    async fn pre_start(
        &self,
        _: ActorRef<RemoteMessage>,
        (): (),
    ) -> Result<JoinSet<()>, ActorProcessingErr> {
        Ok(JoinSet::new())
    }

    async fn handle(
        &self,
        _: ActorRef<RemoteMessage>,
        RemoteMessage { call, reply }: RemoteMessage,
        calls: &mut JoinSet<()>,
    ) -> Result<(), ActorProcessingErr> {
        // Remove the finished calls, so that only those in progress count towards the limit.
        while calls.try_join_next().is_some() {}

        let respond = |result: Result<ActorAdminResponse, Error>| {
            let response =
                result.unwrap_or_else(|error| ActorAdminResponse::Refused(error.to_string()));
            let _gone = reply.send(encode(&response).unwrap_or_default());
        };

        if calls.len() >= MAX_CONCURRENT_CALLS {
            respond(Err(Error::rejected("the node has too many administration requests; retry")));
        } else {
            let admin = Arc::clone(&self.0);
            calls.spawn(async move { respond(serve(&admin, &call).await) });
        }
        Ok(())
    }
}

/// Checks the original caller's role and the deny list, as every other route does.
/// `rejection_reason` looks a caller up in that list.
fn authorize(
    call: &AdminCall,
    rejection_reason: impl FnOnce(&Caller) -> Result<Option<String>, Error>,
) -> Result<(), Error> {
    let identity = call.caller.parse().map_err(Error::rejected)?;
    // The call carries only the caller's identity. The relaying node has seen the certificate and
    // checked that it is not revoked, so it counts here as newer than any revocation.
    let issued = domain::Timestamp::from_micros(i64::MAX);
    let caller = Caller { identity, issued, node: 0, lane: Lane::Control, tenant: None };
    caller.authorize(call.request.permission()).map_err(Error::rejected)?;
    rejection_reason(&caller)?.map_or(Ok(()), |reason| Err(Error::Rejected(reason)))
}

/// Executes a call from another node, if its original caller may make it.
async fn serve(admin: &ActorAdmin, call: &[u8]) -> Result<ActorAdminResponse, Error> {
    let call: AdminCall = decode(call)?;
    authorize(&call, |caller| Ok(admin.deps()?.transport.rejection_reason(caller)))?;

    let span = call.trace.map_or_else(Span::none, |parent| {
        parent.adopt(info_span!(
            target: trace::TARGET, "rpc", otel.kind = "server", lane = "Actors",
            caller = call.caller,
        ))
    });
    admin.execute(call).instrument(span).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::ActorCommand;

    #[tokio::test]
    async fn command_from_a_viewer_is_refused_by_the_receiver() {
        let request = NodeRequest::Command { path: "node".into(), command: ActorCommand::Kill };
        let caller = "spiffe://acme/operator/ann/viewer".into();
        let call = encode(&AdminCall { caller, user: None, trace: None, request }).unwrap();
        let error = serve(&ActorAdmin::default(), &call).await.unwrap_err().to_string();
        assert!(error.contains("ann has role viewer"), "{error}");
    }

    #[test]
    fn deny_list_applies_to_the_original_caller() {
        let call_by = |name: &str| AdminCall {
            caller: format!("spiffe://acme/operator/{name}"),
            user: None,
            trace: None,
            request: NodeRequest::Command { path: "node".into(), command: ActorCommand::Kill },
        };
        let deny_ann =
            |caller: &Caller| Ok((caller.operator() == Some("ann")).then(|| "barred".into()));

        assert!(authorize(&call_by("bob"), deny_ann).is_ok());
        assert!(authorize(&call_by("ann"), deny_ann).is_err());
        assert!(authorize(&call_by("bob"), |_| Err(Error::rejected("unreadable"))).is_err());
    }
}
