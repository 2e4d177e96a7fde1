//! Delivers to Slack through an incoming webhook.

use super::config::Secret;
use super::sending::{Answer, Around, Http, Step, Tells, once};
use super::stories::Story;
use host::address::{Allowed, place};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

/// A Slack channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Slack {
    /// URL of the incoming webhook.
    #[schema(value_type = String, example = "https://hooks.slack.com/services/T0/B0/x")]
    url: Secret,
}

impl Slack {
    pub const fn new(url: Secret) -> Self {
        Self { url }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        allowed.check_url(self.url.show())
    }

    /// Returns the destination, for display.
    pub fn place(&self) -> String {
        place(self.url.show())
    }
}

/// Escapes text so that it cannot form a mention or link.
fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// Builds the message as rich text, which is never parsed as markup.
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
