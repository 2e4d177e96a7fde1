//! Slack, by the address of an incoming webhook.

use super::config::Secret;
use super::sending::{Answer, Around, Http, Step, Tells, once};
use super::stories::Story;
use host::address::{Allowed, place};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

/// A channel of Slack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Slack {
    /// The address of its incoming webhook.
    #[schema(value_type = String, example = "https://hooks.slack.com/services/T0/B0/x")]
    url: Secret,
}

impl Slack {
    /// One at an address.
    pub const fn new(url: Secret) -> Self {
        Self { url }
    }

    /// Refuses what cannot be.
    ///
    /// # Errors
    /// What is wrong.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        allowed.check_url(self.url.show())
    }

    /// Where it is.
    pub fn place(&self) -> String {
        place(self.url.show())
    }
}

/// The text of a notification: what would be a mention or a link is none.
fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// Rich text has its marks beside the text: whatever the text says is shown as it is.
fn body(story: &Story) -> Value {
    let text = |text: String, bold: bool| match bold {
        true => json!({ "type": "text", "text": text, "style": { "bold": true } }),
        false => json!({ "type": "text", "text": text }),
    };
    let mut elements = vec![text(story.title(), true)];
    for (name, value) in story.facts() {
        elements.extend([text(format!("\n{name}: "), true), text(value, false)]);
    }
    json!({
        "text": escaped(&story.title()),
        "unfurl_links": false,
        "blocks": [{
            "type": "rich_text",
            "elements": [{ "type": "rich_text_section", "elements": elements }],
        }],
    })
}

impl Tells for Slack {
    fn step(&self, story: &Story, _: Around<'_>, answers: &[Answer]) -> Step {
        once(answers, || Http::json(self.url.show(), &body(story)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{golden, hostile_story};

    #[test]
    fn hostile_text_stays_text() {
        let body = body(&hostile_story());
        assert!(!body["text"].as_str().unwrap().contains('<'), "{body}");
        golden("slack.json", &format!("{body:#}\n"));
    }
}
