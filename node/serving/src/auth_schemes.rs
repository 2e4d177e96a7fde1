//! The `Authorization` schemes with which log shippers send an API key.

use axum::http::header::{AUTHORIZATION, HeaderMap, HeaderValue};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// Rewrites the `Authorization` schemes that shippers use to `Bearer KEY`. Accepts `Splunk KEY`,
/// `ApiKey KEY`, and `Basic` or `ApiKey` with any name and the key in Base64.
pub fn normalize_authorization(headers: &mut HeaderMap) {
    let decode = |encoded: &str| {
        let text = String::from_utf8(STANDARD.decode(encoded).ok()?).ok()?;
        text.split_once(':').map(|(_, key)| key.to_owned())
    };
    let key = |header: &str| -> Option<String> {
        let (scheme, rest) = header.split_once(' ').map(|(scheme, rest)| (scheme, rest.trim()))?;
        match scheme.to_ascii_lowercase().as_str() {
            "bearer" | "splunk" => Some(rest.to_owned()),
            "apikey" => decode(rest).or_else(|| Some(rest.to_owned())),
            "basic" => decode(rest),
            _ => None,
        }
    };
    let header = headers.get(AUTHORIZATION).and_then(|header| key(header.to_str().ok()?));
    if let Some(bearer) = header.and_then(|key| HeaderValue::try_from(format!("Bearer {key}")).ok())
    {
        headers.insert(AUTHORIZATION, bearer);
    }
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
