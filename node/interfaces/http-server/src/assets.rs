//! Caching of the files that anyone may fetch, such as stylesheets and logos.
//!
//! A file's URL ends in a hash of its content, so browsers and CDNs can keep it indefinitely.

use axum::http::Uri;

fn version(content: &[u8]) -> String {
    blake3::hash(content).to_hex()[..32].to_owned()
}

/// Returns the URL of a file with this content.
pub fn versioned_url(path: &str, content: impl AsRef<[u8]>) -> String {
    format!("{path}?{}", version(content.as_ref()))
}

/// Returns the `Cache-Control` of a response with this content. Only a request for exactly this
/// version may be cached: during an upgrade or after a change of brand, a node can be asked for a
/// version that it does not have, and a shared cache would give its answer to everyone.
pub fn cache_control(uri: &Uri, content: impl AsRef<[u8]>) -> &'static str {
    if uri.query().is_some_and(|query| query == version(content.as_ref())) {
        "public, max-age=31536000, immutable"
    } else {
        "no-store"
    }
}
