//! Calls and responses on the data lane. Their errors are only shown, so they are text.

use crate::protocol::message::{DataRequest, DataResponse, decode_response, encode};
use cluster::topology::Peer;
use cluster::transport::{Lane, Transport};
use std::time::Duration;
use tokio::task::JoinError;

pub async fn call(
    transport: &Transport,
    peer: &Peer,
    request: &DataRequest,
    timeout: Duration,
) -> Result<DataResponse, String> {
    let body = encode(request, &[]).map_err(|error| error.to_string())?;
    call_encoded(transport, &peer.address, peer.node, body, timeout).await
}

/// Sends an encoded request to the node at `address`. A `node` of 0 accepts any node there.
pub async fn call_encoded(
    transport: &Transport,
    address: &str,
    node: u64,
    body: Vec<u8>,
    timeout: Duration,
) -> Result<DataResponse, String> {
    let response = transport.call(address, node, Lane::Data, body, timeout).await;
    let bytes = response.map_err(|error| error.to_string())?;
    decode_response(&bytes).map_err(|error| error.to_string())
}

/// Converts the result of blocking work into a response. A failure or a panic refuses the request.
pub(crate) fn respond<T>(
    result: Result<Result<T, impl ToString>, JoinError>,
    to_response: impl FnOnce(T) -> DataResponse,
) -> DataResponse {
    match result {
        Ok(Ok(value)) => to_response(value),
        Ok(Err(error)) => DataResponse::Refused(error.to_string()),
        Err(error) => DataResponse::Refused(error.to_string()),
    }
}
