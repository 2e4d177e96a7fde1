//! Delivers to Slack through an incoming webhook.

use crate::notices::IncidentNotice;
use crate::protocol::{
    ChannelDriver, DeliveryContext, DeliveryStep, HttpRequest, HumanChannel, NotificationChannel,
    single_request,
};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use host::address::{EgressPolicy, url_host};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

/// A Slack channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SlackChannel {
    /// URL of the incoming webhook.
    #[schema(value_type = String, example = "https://hooks.slack.com/services/T0/B0/x")]
    url: Secret,
}

impl SlackChannel {
    pub const fn new(url: Secret) -> Self {
        Self { url }
    }
}

/// Escapes text so that it cannot form a mention or link.
fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// Builds the message as rich text, which is never parsed as markup.
fn body(notice: &IncidentNotice) -> Value {
    let bold = |text: String| json!({ "type": "text", "text": text, "style": { "bold": true } });
    let plain = |text: String| json!({ "type": "text", "text": text });
    let mut elements = vec![bold(notice.title())];
    for (name, value) in notice.facts() {
        let value =
            if name == "Link" { json!({ "type": "link", "url": value }) } else { plain(value) };
        elements.extend([bold(format!("\n{name}: ")), value]);
    }

    json!({
        "text": escape(&notice.title()),
        "unfurl_links": false,
        "blocks": [{
            "type": "rich_text",
            "elements": [{ "type": "rich_text_section", "elements": elements }],
        }],
    })
}

impl NotificationChannel for SlackChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Human(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        Ok(policy.check_url(self.url.expose())?)
    }

    fn destination(&self) -> String {
        url_host(self.url.expose())
    }
}

impl HumanChannel for SlackChannel {
    /// Returns the request on the first call. The caller sends it and calls again with the response
    /// in `ctx`, which yields the outcome.
    fn step(&self, notice: &IncidentNotice, ctx: DeliveryContext<'_>) -> DeliveryStep {
        single_request(ctx, || HttpRequest::json(self.url.expose(), &body(notice)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{golden, hostile_notice};

    #[test]
    fn hostile_text_stays_text() {
        let body = body(&hostile_notice());
        assert!(!body["text"].as_str().unwrap().contains('<'), "{body}");
        golden("slack.json", &format!("{body:#}\n"));
    }
}
