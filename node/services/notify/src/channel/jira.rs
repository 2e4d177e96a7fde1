//! Delivers to Jira Cloud (REST API 3) or Data Center (REST API 2). Each incident is one issue.
//! Updates are comments, and a higher severity also replaces the summary.
//!
//! Nothing here performs I/O. The sender calls `step`, makes the request that it returns, and calls
//! it again with all responses so far, until it returns `Done`.

use crate::notices::{IncidentNotice, NoticeReason};
use crate::protocol::{
    ChannelDriver, ChannelResponse, DeliveryContext, DeliveryStep, HttpRequest, HumanChannel,
    NotificationChannel, Payload, SendOutcome, classify_response,
};
use crate::secret::Secret;
use crate::settings_error::SettingsError;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use domain::Severity;
use formatting::truncate;
use host::address::{EgressPolicy, url_host};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use utoipa::ToSchema;

const MAX_SUMMARY_CHARS: usize = 255;

/// One request lists an issue's transitions, and another applies one of them.
const REQUESTS_PER_MOVE: usize = 2;

/// A Jira project.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct JiraChannel {
    /// URL of the site.
    #[schema(example = "https://example.atlassian.net")]
    url: String,
    /// The project key.
    #[schema(example = "SOC")]
    project: String,
    /// Email address of the account. Omit it for a personal access token of Data Center.
    #[serde(default)]
    user: String,
    /// The account's API token.
    #[schema(value_type = String)]
    token: Secret,
    /// The issue type.
    #[serde(default = "default_issue_type")]
    #[schema(default = "Task")]
    issue: String,
    /// Whether the site runs Jira Data Center.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub data_center: bool,
    /// Further fields of new issues by ID, with their values as Jira's API takes them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(example = json!({ "customfield_10010": { "value": "Security" } }))]
    pub fields: BTreeMap<String, Value>,
    /// The transition to apply when an incident is closed, such as `Done`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transition: Option<String>,
}

/// The fields by which issues are created and found again.
const OWN_FIELDS: [&str; 4] = ["project", "issuetype", "summary", "description"];

fn default_issue_type() -> String {
    "Task".into()
}

impl JiraChannel {
    pub fn new(
        url: String,
        project: String,
        user: String,
        token: Secret,
        issue: Option<String>,
    ) -> Self {
        let issue = issue.unwrap_or_else(default_issue_type);
        let fields = BTreeMap::new();
        Self { url, project, user, token, issue, data_center: false, fields, transition: None }
    }

    /// Returns a POST request, or a GET request if there is no body.
    fn request(&self, path: &str, body: &Value) -> DeliveryStep {
        self.request_with(if body.is_null() { "GET" } else { "POST" }, path, body)
    }

    fn request_with(&self, method: &'static str, path: &str, body: &Value) -> DeliveryStep {
        let version = if self.data_center { 2 } else { 3 };
        let url = format!("{}/rest/api/{version}/{path}", self.url.trim_end_matches('/'));
        let account = match (&*self.user, self.token.expose()) {
            ("", token) => format!("Bearer {token}"),
            (user, token) => format!("Basic {}", STANDARD.encode(format!("{user}:{token}"))),
        };

        let request = match body {
            Value::Null => HttpRequest { method, url, headers: Vec::new(), body: Vec::new() },
            body => HttpRequest { method, ..HttpRequest::json(&url, body) },
        };
        DeliveryStep::Send(Payload::Http(request.with_header("authorization", account)))
    }

    /// Returns `outcome` unless the token is invalid. Jira treats a caller with an expired token as
    /// anonymous: searches are empty and writes get 400. Only the route `myself` answers 401, so it
    /// is requested here if its response is still missing.
    fn unless_anonymous(
        &self,
        myself: Option<&ChannelResponse>,
        outcome: SendOutcome,
    ) -> DeliveryStep {
        let Some(response) = myself else { return self.request("myself", &Value::Null) };

        // A valid token that lacks the scope for this route gets 401, too.
        if response.status == 401 && !response.error_text().contains("scope") {
            let reason = format!("the API token is invalid or expired: {}", response.error_text());
            return DeliveryStep::Done(SendOutcome::Retry { reason, after_secs: None });
        }
        // While the token cannot be checked, a missing issue proves nothing.
        let is_final = matches!(outcome, SendOutcome::Partial(_));
        if is_final && matches!(response.status, 429 | 500..) {
            return DeliveryStep::Done(classify_response(response));
        }
        DeliveryStep::Done(outcome)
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
                self.unless_anonymous(myself, SendOutcome::Retry { reason, after_secs: None })
            }
            other => DeliveryStep::Done(other),
        }
    }

    fn text(&self, notice: &IncidentNotice) -> Value {
        if self.data_center { wiki_text(notice).into() } else { document(notice) }
    }

    fn issue(&self, notice: &IncidentNotice) -> Value {
        let mut fields = self.fields.clone();
        let labels = fields.get("labels").and_then(Value::as_array).into_iter().flatten();
        let labels = labels.cloned().chain([label(notice).into()]).collect();
        let own = [
            ("project", json!({ "key": self.project })),
            ("issuetype", json!({ "name": self.issue })),
            ("summary", summary(notice).into()),
            ("labels", labels),
            ("description", self.text(notice)),
        ];
        fields.extend(own.map(|(name, value)| (name.to_owned(), value)));
        json!({ "fields": fields })
    }

    /// Updates the status and the summary of the issue that the search has `found`. `responses` are
    /// those since the comment. A failure counts as a partial success and is only logged, because a
    /// retry would repeat the comment.
    fn update_issue(
        &self,
        key: &str,
        notice: &IncidentNotice,
        found: &ChannelResponse,
        mut responses: &[ChannelResponse],
    ) -> DeliveryStep {
        // The status comes first, because a workflow may forbid edits to a closed issue.
        if let Some(target) = self.target(notice, found) {
            let (own, later) = responses.split_at(responses.len().min(REQUESTS_PER_MOVE));
            match self.move_issue(key, target, own) {
                DeliveryStep::Done(SendOutcome::Accepted) => responses = later,
                step => return step,
            }
        }

        if !has_outdated_summary(found, notice) {
            return DeliveryStep::Done(SendOutcome::Accepted);
        }
        match responses.first() {
            None => {
                let edit = json!({ "fields": { "summary": summary(notice) } });
                self.request_with("PUT", &format!("issue/{key}"), &edit)
            }
            Some(edited) if (200..300).contains(&edited.status) => {
                DeliveryStep::Done(SendOutcome::Accepted)
            }
            Some(failed) => {
                let reason = format!("the summary of {key} is unchanged: {}", failed.error_text());
                DeliveryStep::Done(SendOutcome::Partial(vec![(0, reason)]))
            }
        }
    }

    /// Lists the issue's transitions, then applies the one to `target`. `responses` are those to
    /// these two requests.
    fn move_issue(
        &self,
        key: &str,
        target: Target<'_>,
        responses: &[ChannelResponse],
    ) -> DeliveryStep {
        let path = format!("issue/{key}/transitions");
        let skipped = |reason: &str| {
            let reason = match target {
                Target::Closed(name) => {
                    format!("{key} was not moved with the transition {name:?}: {reason}")
                }
                Target::Open => format!("{key} was not reopened: {reason}"),
            };
            DeliveryStep::Done(SendOutcome::Partial(vec![(0, reason)]))
        };

        match responses {
            [] => self.request(&path, &Value::Null),
            [.., last] if !(200..300).contains(&last.status) => skipped(&last.error_text()),
            [listed] => {
                let listed: Value = serde_json::from_slice(&listed.body).unwrap_or_default();
                match listed["transitions"].as_array().and_then(|all| target.choose(all)) {
                    Some(found) => {
                        self.request(&path, &json!({ "transition": { "id": found["id"] } }))
                    }
                    None => skipped("its status has no such transition"),
                }
            }
            _ => DeliveryStep::Done(SendOutcome::Accepted),
        }
    }

    /// Returns where a notice moves the issue that the search has `found`. Issues are moved only if
    /// the channel has a closing transition.
    fn target(&self, notice: &IncidentNotice, found: &ChannelResponse) -> Option<Target<'_>> {
        let closing = self.transition.as_deref()?;
        match notice.reason {
            NoticeReason::Closed => Some(Target::Closed(closing)),
            // A person may have reopened the issue already, and chosen its status.
            NoticeReason::Reopened if is_done(found) => Some(Target::Open),
            _ => None,
        }
    }
}

/// The status to which an issue is moved.
#[derive(Clone, Copy)]
enum Target<'a> {
    /// The status to which the transition of this name leads.
    Closed(&'a str),
    /// A status of the category "To Do", or else of "In Progress". All workflows share these.
    Open,
}

impl Target<'_> {
    fn choose(self, transitions: &[Value]) -> Option<&Value> {
        match self {
            Self::Closed(name) => transitions.iter().find(|transition| {
                transition["name"].as_str().is_some_and(|own| own.eq_ignore_ascii_case(name))
            }),
            Self::Open => ["new", "indeterminate"].into_iter().find_map(|category| {
                transitions.iter().find(|own| own["to"]["statusCategory"]["key"] == category)
            }),
        }
    }
}

/// Returns whether the issue that a search has found has a status of the category "Done".
fn is_done(found: &ChannelResponse) -> bool {
    let body: Value = serde_json::from_slice(&found.body).unwrap_or_default();
    body["issues"][0]["fields"]["status"]["statusCategory"]["key"] == "done"
}

fn summary(notice: &IncidentNotice) -> String {
    truncate(&notice.title(), MAX_SUMMARY_CHARS)
}

/// Returns whether the summary of the issue that a search has found starts with a lower severity
/// than the incident has now. A summary that a person has written anew starts with none.
fn has_outdated_summary(found: &ChannelResponse, notice: &IncidentNotice) -> bool {
    if notice.alert.is_some() || notice.reason == NoticeReason::Closed {
        return false;
    }

    let body: Value = serde_json::from_slice(&found.body).unwrap_or_default();
    let summary = body["issues"][0]["fields"]["summary"].as_str().unwrap_or_default();
    // These are the forms of `IncidentNotice::title`, such as `[eu detached] High (was low): ...`.
    let heading = summary.split([':', '(']).next().unwrap_or_default();
    let name = heading.rsplit(']').next().unwrap_or_default().trim();
    Severity::ALL.into_iter().any(|lower| lower < notice.incident.severity && lower.name() == name)
}

/// Returns the label of an incident's issue. `lead` is the finding that identifies the incident.
fn label(notice: &IncidentNotice) -> String {
    format!("watchfire-{}", notice.lead)
}

/// Returns the issue key at `pointer` in a response. It is untrusted, and becomes part of a path.
fn issue_key(response: &ChannelResponse, pointer: &str) -> Option<String> {
    let body: Value = serde_json::from_slice(&response.body).ok()?;
    let key = body.pointer(pointer)?.as_str()?;
    let is_plain = key.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    is_plain.then(|| key.to_owned())
}

/// Formats the text as wiki markup, in a block whose content is not interpreted.
fn wiki_text(notice: &IncidentNotice) -> String {
    let facts = notice.facts().into_iter().filter(|(_, value)| !value.is_empty());
    let facts: String = facts.map(|(name, value)| format!("\n{name}: {value}")).collect();
    // Only a macro, which starts with a brace, can end the block.
    let text = (notice.title() + &facts).replace('{', "(").replace('}', ")");
    let link = notice.link.iter().map(|link| format!("\n[Open the incident|{link}]"));
    format!("{{noformat}}\n{text}\n{{noformat}}{}", link.collect::<String>())
}

/// Formats the text as Atlassian Document Format, which keeps markup separate from text.
fn document(notice: &IncidentNotice) -> Value {
    let text = |text: String, marks: Value| json!({ "type": "text", "text": text, "marks": marks });
    let line = |name: &str, value: String| {
        let link = json!([{ "type": "link", "attrs": { "href": value } }]);
        let marks = if name == "Link" { link } else { json!([]) };
        let name = text(format!("{name}: "), json!([{ "type": "strong" }]));
        json!({ "type": "paragraph", "content": [name, text(value, marks)] })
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

    fn check(&self, policy: EgressPolicy) -> Result<(), SettingsError> {
        let fits = |c: char| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_';
        if self.project.is_empty() || !self.project.chars().all(fits) {
            let reason = "invalid project: expected a Jira project key, such as SOC";
            return Err(SettingsError::invalid("project", reason));
        }
        if self.token.expose().is_empty() || (self.user.is_empty() && !self.data_center) {
            let reason = "Jira requires a user (email address) and its API token";
            return Err(SettingsError::invalid("account", reason));
        }
        if let Some(field) = OWN_FIELDS.iter().find(|field| self.fields.contains_key(**field)) {
            let reason = format!("the field `{field}` is set by Watchfire");
            return Err(SettingsError::invalid("fields", reason));
        }
        if self.fields.get("labels").is_some_and(|labels| !labels.is_array()) {
            let reason = "the field `labels` must be a JSON array";
            return Err(SettingsError::invalid("fields", reason));
        }
        Ok(policy.check_url(&self.url)?)
    }

    fn destination(&self) -> String {
        format!("{}, project {}", url_host(&self.url), self.project)
    }
}

impl HumanChannel for JiraChannel {
    /// Returns the key that the search has found, or else that of the created issue.
    fn ticket(&self, responses: &[ChannelResponse]) -> Option<String> {
        let created = || issue_key(responses.get(1)?, "/key");
        issue_key(responses.first()?, "/issues/0/key").or_else(created)
    }

    /// Returns the next request, given the responses so far. It searches for the incident's issue
    /// first, since an earlier response may have been lost. Then it creates the issue or comments
    /// on it, and updates its status and summary.
    fn step(&self, notice: &IncidentNotice, ctx: DeliveryContext<'_>) -> DeliveryStep {
        let [found, rest @ ..] = ctx.responses else {
            let jql = format!("project = \"{}\" AND labels = \"{}\"", self.project, label(notice));
            let query = json!({ "jql": jql, "fields": ["status", "summary"], "maxResults": 1 });
            return self.request(if self.data_center { "search" } else { "search/jql" }, &query);
        };
        if found.status != 200 {
            return self.failure(found, rest.first());
        }

        let key = issue_key(found, "/issues/0/key");

        match (key.as_deref(), rest) {
            // There is no issue to close, unless an expired token has hidden it.
            (None, _) if notice.reason == NoticeReason::Closed => {
                let reason =
                    format!("no issue has the label {}, so none was closed", label(notice));
                self.unless_anonymous(rest.first(), SendOutcome::Partial(vec![(0, reason)]))
            }
            // This is the incident's first notice, so an earlier attempt has created the issue.
            (Some(_), _) if notice.reason == NoticeReason::New && notice.since == 0 => {
                DeliveryStep::Done(SendOutcome::Accepted)
            }
            (None, []) => self.request("issue", &self.issue(notice)),
            (Some(key), []) => {
                self.request(&format!("issue/{key}/comment"), &json!({ "body": self.text(notice) }))
            }
            (_, [written, myself @ ..]) if !(200..300).contains(&written.status) => {
                self.failure(written, myself.first())
            }
            (Some(key), [_comment, rest @ ..]) => self.update_issue(key, notice, found, rest),
            (None, [_created, ..]) => DeliveryStep::Done(SendOutcome::Accepted),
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
        let user = "ann@example.com".into();
        let token = Secret::new("t".into());
        let jira =
            JiraChannel::new("https://a.atlassian.net/".into(), "SOC".into(), user, token, None);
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
            cookies: Vec::new(),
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
        notice.reason = NoticeReason::Escalated(Severity::Low);
        assert_eq!(sent(jira.step(&notice, context(&[one]))).0, "issue/SOC-7/comment");
    }

    /// Returns what follows the comment on an issue with this summary, given the later statuses.
    fn step_after_comment(summary: &str, statuses: &[u16]) -> DeliveryStep {
        let user = "ann@example.com".into();
        let token = Secret::new("t".into());
        let jira =
            JiraChannel::new("https://a.atlassian.net/".into(), "SOC".into(), user, token, None);
        let mut notice = hostile_notice();
        notice.incident.severity = Severity::High;
        notice.reason = NoticeReason::Escalated(Severity::Medium);

        let response = |&status| ChannelResponse { status, ..ChannelResponse::default() };
        let found = json!({ "issues": [{ "key": "SOC-7", "fields": { "summary": summary } }] });
        let mut responses: Vec<_> = [200, 201].iter().chain(statuses).map(response).collect();
        responses[0].body = found.to_string().into();
        jira.step(&notice, context(&responses))
    }

    #[test]
    fn only_a_summary_with_a_lower_severity_is_replaced() {
        for outdated in ["Medium: Scan", "Medium (was low): Scan", "[eu detached] Low: Scan"] {
            let (path, edit) = sent(step_after_comment(outdated, &[]));
            assert_eq!(path, "issue/SOC-7");
            assert!(edit["fields"]["summary"].as_str().unwrap().starts_with("High (was medium)"));
        }
        for kept in ["High: Scan", "Critical: Scan", "Low disk space on db1", "Ann's case"] {
            let step = step_after_comment(kept, &[]);
            assert!(matches!(step, DeliveryStep::Done(SendOutcome::Accepted)), "{kept}");
        }
    }

    #[test]
    fn refused_summary_does_not_repeat_the_comment() {
        let after = |status| step_after_comment("Medium: Scan", &[status]);
        assert!(matches!(after(204), DeliveryStep::Done(SendOutcome::Accepted)));
        assert!(matches!(after(403), DeliveryStep::Done(SendOutcome::Partial(_))));
    }

    #[test]
    fn log_text_cannot_leave_the_wiki_block() {
        let mut notice = hostile_notice();
        notice.incident.title = "{noformat}[link|https://example.com]".into();
        assert_eq!(wiki_text(&notice).matches("{noformat}").count(), 2);
    }

    #[test]
    fn empty_search_with_expired_token_does_not_discard_the_closing_comment() {
        let user = "ann@example.com".into();
        let token = Secret::new("t".into());
        let jira =
            JiraChannel::new("https://a.atlassian.net/".into(), "SOC".into(), user, token, None);
        let notice = IncidentNotice { reason: NoticeReason::Closed, ..hostile_notice() };
        let after = |myself: u16| {
            let responses = [200, myself]
                .map(|status| ChannelResponse { status, ..ChannelResponse::default() });
            jira.step(&notice, context(&responses))
        };
        assert!(matches!(after(401), DeliveryStep::Done(SendOutcome::Retry { .. })));
        assert!(matches!(after(200), DeliveryStep::Done(SendOutcome::Partial(_))));
    }
}
