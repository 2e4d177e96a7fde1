//! Delivers to Microsoft Teams by posting an Adaptive Card to a workflow.

use super::config::Secret;
use super::sending::{Answer, Around, Http, Step, Tells, once};
use super::stories::Story;
use host::address::{Allowed, place};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

/// A Microsoft Teams channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Teams {
    /// URL of the workflow.
    #[schema(value_type = String)]
    url: Secret,
}

impl Teams {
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

/// Builds the card from rich text runs, because text blocks would parse Markdown.
fn body(story: &Story) -> Value {
    let run = |text: String, bold: bool| {
        let weight = if bold { "Bolder" } else { "Default" };
        json!({ "type": "TextRun", "text": text, "weight": weight })
    };
    let block = |inlines: Vec<Value>| json!({ "type": "RichTextBlock", "inlines": inlines });
    let mut blocks = vec![block(vec![run(story.title(), true)])];
    let facts = story.facts().into_iter();
    blocks.extend(
        facts.map(|(name, value)| block(vec![run(format!("{name}: "), true), run(value, false)])),
    );
    json!({
        "type": "message",
        "attachments": [{
            "contentType": "application/vnd.microsoft.card.adaptive",
            "content": {
                "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
                "type": "AdaptiveCard",
                "version": "1.2",
                "body": blocks,
            },
        }],
    })
}

impl Tells for Teams {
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
        assert!(!body.to_string().contains("TextBlock\",\"text"), "{body}");
        golden("teams.json", &format!("{body:#}\n"));
    }
}
