//! Delivers to Jira Cloud (REST API v3). Each incident is one issue, and updates are comments.

use crate::notices::{IncidentNotice, NoticeReason};
use crate::protocol::{
    ChannelDriver, ChannelResponse, DeliveryContext, DeliveryStep, HttpRequest, HumanChannel,
    NotificationChannel, Payload, SendOutcome, classify_response,
};
use crate::secret::Secret;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use host::address::{EgressPolicy, url_host};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use text::truncate;
use utoipa::ToSchema;

const MAX_SUMMARY_CHARS: usize = 255;

/// A Jira Cloud project.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = Jira)]
pub struct JiraChannel {
    /// URL of the site.
    #[schema(example = "https://example.atlassian.net")]
    url: String,
    /// The project key.
    #[schema(example = "SOC")]
    project: String,
    /// Email address of the account.
    user: String,
    /// The account's API token.
    #[schema(value_type = String)]
    token: Secret,
    /// The issue type.
    #[serde(default = "default_issue_type")]
    #[schema(default = "Task")]
    issue: String,
}

fn default_issue_type() -> String {
    "Task".into()
}

impl JiraChannel {
    pub fn new(
        url: String,
        project: String,
        account: (String, Secret),
        issue: Option<String>,
    ) -> Self {
        let (user, token) = account;
        Self { url, project, user, token, issue: issue.unwrap_or_else(default_issue_type) }
    }

    /// Returns a POST request, or a GET request if there is no body.
    fn request(&self, path: &str, body: &Value) -> DeliveryStep {
        let url = format!("{}/rest/api/3/{path}", self.url.trim_end_matches('/'));
        let account = format!("{}:{}", self.user, self.token.expose());
        let account = format!("Basic {}", STANDARD.encode(account));
        let request = match body {
            Value::Null => {
                HttpRequest { method: "GET", url, headers: Vec::new(), body: Vec::new() }
            }
            body => HttpRequest::json(&url, body),
        };
        DeliveryStep::Send(Payload::Http(request.with_header("authorization", account)))
    }

    /// Returns `outcome` unless the token is invalid. Jira treats a caller with an expired token
    /// as anonymous: searches are empty and writes get 400. Only `myself` answers 401.
    fn unless_anonymous(
        &self,
        myself: Option<&ChannelResponse>,
        outcome: SendOutcome,
    ) -> DeliveryStep {
        match myself {
            None => self.request("myself", &Value::Null),
            // A valid token that lacks the scope for this route gets 401, too.
            Some(response)
                if response.status == 401 && !response.error_text().contains("scope") =>
            {
                let reason =
                    format!("the API token is invalid or expired: {}", response.error_text());
                DeliveryStep::Done(SendOutcome::Retry(reason, None))
            }
            Some(response)
                if outcome == SendOutcome::Accepted && matches!(response.status, 429 | 500..) =>
            {
                DeliveryStep::Done(classify_response(response))
            }
            Some(_) => DeliveryStep::Done(outcome),
        }
    }

    /// Handles a failed request. Watchfire bounds every field that it sends, so a rejection means
    /// a wrong project, issue type, required field or permission, all of which can be repaired.
    fn failure(
        &self,
        response: &ChannelResponse,
        myself: Option<&ChannelResponse>,
    ) -> DeliveryStep {
        match classify_response(response) {
            SendOutcome::Refused(reason) => {
                let reason = format!("check the project and the account: {reason}");
                self.unless_anonymous(myself, SendOutcome::Retry(reason, None))
            }
            other => DeliveryStep::Done(other),
        }
    }

    fn issue(&self, notice: &IncidentNotice) -> Value {
        json!({ "fields": {
            "project": { "key": self.project },
            "issuetype": { "name": self.issue },
            "summary": truncate(&notice.title(), MAX_SUMMARY_CHARS),
            "labels": [label(notice)],
            "description": document(notice),
        } })
    }
}

/// Returns the label that identifies an incident's issue.
fn label(notice: &IncidentNotice) -> String {
    format!("watchfire-{}", notice.lead)
}

/// Formats the text as Atlassian Document Format, which keeps markup separate from text.
fn document(notice: &IncidentNotice) -> Value {
    let text = |text: String, marks: Value| json!({ "type": "text", "text": text, "marks": marks });
    let line = |name: &str, value: String| {
        let name = text(format!("{name}: "), json!([{ "type": "strong" }]));
        json!({ "type": "paragraph", "content": [name, text(value, json!([]))] })
    };
    let facts = notice.facts().into_iter().filter(|(_, value)| !value.is_empty());
    let lines = std::iter::once(line("Watchfire", notice.title()))
        .chain(facts.map(|(name, value)| line(name, value)));
    json!({ "type": "doc", "version": 1, "content": lines.collect::<Vec<_>>() })
}

impl NotificationChannel for JiraChannel {
    fn driver(&self) -> ChannelDriver<'_> {
        ChannelDriver::Human(self)
    }

    fn check(&self, policy: EgressPolicy) -> Result<(), String> {
        let fits = |c: char| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_';
        if self.project.is_empty() || !self.project.chars().all(fits) {
            return Err("invalid project: expected a Jira project key, such as SOC".into());
        }
        if self.user.is_empty() || self.token.expose().is_empty() {
            return Err("Jira requires a user (email address) and its API token".into());
        }
        policy.check_url(&self.url)
    }

    fn destination(&self) -> String {
        format!("{}, project {}", url_host(&self.url), self.project)
    }
}

impl HumanChannel for JiraChannel {
    /// Searches for an existing issue first, since an earlier response may have been lost.
    fn step(&self, notice: &IncidentNotice, ctx: DeliveryContext<'_>) -> DeliveryStep {
        let [found, rest @ ..] = ctx.responses else {
            let jql = format!("project = \"{}\" AND labels = \"{}\"", self.project, label(notice));
            let query = json!({ "jql": jql, "fields": ["summary"], "maxResults": 1 });
            return self.request("search/jql", &query);
        };
        if found.status != 200 {
            return self.failure(found, rest.first());
        }
        let found: Value = serde_json::from_slice(&found.body).unwrap_or_default();
        let key = found["issues"][0]["key"].as_str();
        // The key is untrusted and becomes part of a path.
        let key =
            key.filter(|key| key.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_".contains(&b)));
        match (key, rest) {
            (None, _) if notice.reason == NoticeReason::Closed => {
                self.unless_anonymous(rest.first(), SendOutcome::Accepted)
            }
            (Some(_), _) if notice.reason == NoticeReason::New && notice.since == 0 => {
                DeliveryStep::Done(SendOutcome::Accepted)
            }
            (None, []) => self.request("issue", &self.issue(notice)),
            (Some(key), []) => {
                self.request(&format!("issue/{key}/comment"), &json!({ "body": document(notice) }))
            }
            (_, [written, ..]) if (200..300).contains(&written.status) => {
                DeliveryStep::Done(SendOutcome::Accepted)
            }
            (_, [written, myself @ ..]) => self.failure(written, myself.first()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{context, golden, hostile_notice};

    fn sent(step: DeliveryStep) -> (String, Value) {
        let DeliveryStep::Send(Payload::Http(http)) = step else { panic!("expected a request") };
        let path = http.url.split("/rest/api/3/").nth(1).unwrap().to_owned();
        (path, serde_json::from_slice(&http.body).unwrap())
    }

    #[test]
    fn incident_creates_one_issue_then_comments() {
        let account = ("ann@example.com".into(), Secret::new("t".into()));
        let jira = JiraChannel::new("https://a.atlassian.net/".into(), "SOC".into(), account, None);
        jira.check(EgressPolicy::default()).unwrap();
        let mut notice = hostile_notice();
        let (path, query) = sent(jira.step(&notice, context(&[])));
        assert_eq!(path, "search/jql");
        assert!(
            query["jql"].as_str().unwrap().starts_with("project = \"SOC\" AND labels = \"watch")
        );
        let response = |body: Value| ChannelResponse {
            status: 200,
            retry_after: None,
            body: body.to_string().into(),
        };
        let (none, one) = (
            response(json!({ "issues": [] })),
            response(json!({ "issues": [{ "key": "SOC-7" }] })),
        );
        let (path, issue) = sent(jira.step(&notice, context(std::slice::from_ref(&none))));
        assert_eq!(path, "issue");
        golden("jira.json", &format!("{issue:#}\n"));
        let created = ChannelResponse { status: 201, ..ChannelResponse::default() };
        assert!(matches!(
            jira.step(&notice, context(&[none, created])),
            DeliveryStep::Done(SendOutcome::Accepted)
        ));
        // The response to the first message was lost, so the issue already exists.
        assert!(matches!(
            jira.step(&notice, context(std::slice::from_ref(&one))),
            DeliveryStep::Done(SendOutcome::Accepted)
        ));
        notice.reason = NoticeReason::Escalated(domain::Severity::Low);
        assert_eq!(sent(jira.step(&notice, context(&[one]))).0, "issue/SOC-7/comment");
    }

    #[test]
    fn empty_search_with_expired_token_does_not_discard_the_closing_comment() {
        let account = ("ann@example.com".into(), Secret::new("t".into()));
        let jira = JiraChannel::new("https://a.atlassian.net/".into(), "SOC".into(), account, None);
        let notice = IncidentNotice { reason: NoticeReason::Closed, ..hostile_notice() };
        let after = |myself: u16| {
            let responses = [200, myself]
                .map(|status| ChannelResponse { status, ..ChannelResponse::default() });
            jira.step(&notice, context(&responses))
        };
        assert!(matches!(after(401), DeliveryStep::Done(SendOutcome::Retry(..))));
        assert!(matches!(after(200), DeliveryStep::Done(SendOutcome::Accepted)));
    }
}
