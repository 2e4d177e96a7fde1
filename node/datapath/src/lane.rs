//! Calls to other nodes on the data lane. Their errors are only shown, so they are text.

use crate::message::{DataRequest, DataResponse, decode_response, encode};
use cluster::topology::Peer;
use cluster::transport::{Lane, Transport};
use std::time::Duration;

pub async fn call(
    transport: &Transport,
    peer: &Peer,
    request: &DataRequest,
    timeout: Duration,
) -> Result<DataResponse, String> {
    let body = encode(request, &[]).map_err(|e| e.to_string())?;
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
    decode_response(&response.map_err(|e| e.to_string())?).map_err(|e| e.to_string())
}
