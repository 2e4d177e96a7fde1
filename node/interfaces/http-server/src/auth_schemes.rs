//! The `Authorization` schemes with which log shippers send an API key.

use axum::http::header::{AUTHORIZATION, HeaderMap, HeaderValue};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// Rewrites the `Authorization` schemes that shippers use to `Bearer KEY`. Accepts `Splunk KEY`,
/// `ApiKey KEY`, and `Basic` or `ApiKey` with any name and the key in Base64.
pub fn normalize_authorization(headers: &mut HeaderMap) {
    if let Some(key) = headers.get(AUTHORIZATION).and_then(extract_key)
        && let Ok(bearer) = HeaderValue::try_from(format!("Bearer {key}"))
    {
        headers.insert(AUTHORIZATION, bearer);
    }
}

fn extract_key(header: &HeaderValue) -> Option<String> {
    let (scheme, credentials) = header.to_str().ok()?.split_once(' ')?;
    let credentials = credentials.trim();

    match scheme.to_ascii_lowercase().as_str() {
        "bearer" | "splunk" => Some(credentials.to_owned()),
        "apikey" => decode_key(credentials).or_else(|| Some(credentials.to_owned())),
        "basic" => decode_key(credentials),
        _ => None,
    }
}

/// Returns the key from `NAME:KEY` in Base64.
fn decode_key(encoded: &str) -> Option<String> {
    let text = String::from_utf8(STANDARD.decode(encoded).ok()?).ok()?;
    text.split_once(':').map(|(_, key)| key.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shipper_auth_schemes_normalize_to_bearer() {
        for (header, expected) in [
            ("Splunk wfk_1", "Bearer wfk_1"),
            ("ApiKey wfk_1", "Bearer wfk_1"),
            ("ApiKey YW55OndmazE=", "Bearer wfk1"),
            ("Basic YW55OndmazE=", "Bearer wfk1"),
            ("Bearer wfk_1", "Bearer wfk_1"),
            ("Basic ?", "Basic ?"),
        ] {
            let mut headers = HeaderMap::new();
            headers.insert(AUTHORIZATION, header.parse().unwrap());
            normalize_authorization(&mut headers);
            assert_eq!(headers[AUTHORIZATION], expected);
        }
    }
}
