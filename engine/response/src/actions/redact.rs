//! Hides the parts of URLs that are often secret, such as the path of a webhook.

/// Returns `text` with each URL reduced to its scheme, host and port.
pub fn redact_urls(text: &str) -> String {
    let mut redacted = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once("://") {
        // Quotes do not end a URL: a shell line may quote a variable in the middle of one.
        let (url, tail) = after.split_at(after.find(char::is_whitespace).unwrap_or(after.len()));
        let (authority, path) = url.split_at(url.find(['/', '\\', '?', '#']).unwrap_or(url.len()));
        let server = authority.rsplit('@').next().unwrap_or_default();
        // A lone `/` hides nothing, so it stays.
        let path = if path.len() > 1 { "/…" } else { path };
        redacted.extend([before, "://", server, path]);
        rest = tail;
    }
    redacted + rest
}

#[cfg(test)]
mod tests {
    use super::redact_urls;

    #[test]
    fn only_scheme_host_and_port_remain() {
        for (text, expected) in [
            ("POST https://a.example/T0/SECRET", "POST https://a.example/…"),
            ("http://ann:SECRET@a.example:81?k=SECRET x", "http://a.example:81/… x"),
            ("curl https://a.example/'SECRET' http://b/", "curl https://a.example/… http://b/"),
            ("no URL", "no URL"),
        ] {
            assert_eq!(redact_urls(text), expected);
            assert_eq!(redact_urls(expected), expected);
        }
    }
}
