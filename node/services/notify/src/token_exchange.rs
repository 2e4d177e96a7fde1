//! The request and response with which an OAuth 2.0 client obtains an access token.

use crate::oauth::OAuthClient;
use crate::protocol::{ChannelResponse, HttpRequest};
use crate::secret::Secret;
use serde_json::Value;
use std::time::Duration;

/// The lifetime that is assumed if the server states none.
const DEFAULT_LIFETIME_SECS: u64 = 300;

const MAX_LIFETIME_SECS: u64 = 24 * 3_600;

pub fn token_request(client: &OAuthClient) -> HttpRequest {
    let refresh_token = client.refresh_token.as_ref().map(Secret::expose);
    let grant = refresh_token.map_or("client_credentials", |_| "refresh_token");
    let form = form_urlencoded::Serializer::new(String::new())
        .append_pair("grant_type", grant)
        .append_pair("client_id", &client.client_id)
        .append_pair("client_secret", client.client_secret.expose())
        .extend_pairs(client.scope.as_ref().map(|scope| ("scope", scope)))
        .extend_pairs(refresh_token.map(|token| ("refresh_token", token)))
        .finish();
    HttpRequest::post(client.token_url.clone(), form)
        .with_header("content-type", "application/x-www-form-urlencoded".into())
}

/// Returns the access token in a response, and the time after which to request a new one: half its
/// lifetime, so that it does not expire while in use.
pub fn parse_token(response: &ChannelResponse) -> Result<(Secret, Duration), String> {
    let body: Value = serde_json::from_slice(&response.body).unwrap_or_default();
    let Some(token) = body["access_token"].as_str().filter(|_| response.status == 200) else {
        return Err(format!("cannot obtain an OAuth token: {}", response.error_text()));
    };
    let lifetime =
        body["expires_in"].as_u64().unwrap_or(DEFAULT_LIFETIME_SECS).min(MAX_LIFETIME_SECS);
    Ok((Secret::new(token.into()), Duration::from_secs(lifetime / 2)))
}
