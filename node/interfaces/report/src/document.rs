//! The head and stylesheet that all HTML pages share.

use maud::{Html, html};

const STYLE: &str = concat!(include_str!("look.css"), include_str!("html/style.css"));

/// Renders the `<head>` element with the given Content Security Policy, the shared stylesheet and
/// the page's own styles. `nonce` must be the one by which `policy` allows inline styles.
pub(super) fn head(title: &str, policy: &str, nonce: &str, page_style: &'static str) -> Html {
    html! {
        head {
            meta charset="utf-8";
            meta http-equiv="Content-Security-Policy" content=(policy);
            meta name="viewport" content="width=device-width, initial-scale=1";
            meta name="color-scheme" content="light dark";
            meta name="referrer" content="no-referrer";
            title { "Watchfire: " (title) }
            style nonce=(nonce) {
                (Html::from_already_escaped_const(STYLE))
                (Html::from_already_escaped_const(page_style))
            }
        }
    }
}

/// Returns a Content Security Policy that allows only the page's stylesheet.
pub(super) fn style_only_policy(nonce: &str) -> String {
    format!("default-src 'none'; style-src 'nonce-{nonce}'; base-uri 'none'; form-action 'none'")
}
