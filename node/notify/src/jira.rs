//! Delivers to Jira Cloud through its REST API v3. Each incident is one issue, and updates are
//! comments.

use super::config::Secret;
use super::sending::{Answer, Around, Http, Judged, Piece, Step, Tells, judged};
use super::stories::{News, Story};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use host::address::{Allowed, place};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use text::cut;
use utoipa::ToSchema;

/// The length of a summary, in characters.
const SUMMARY: usize = 255;

/// A Jira Cloud project.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Jira {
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
    #[serde(default = "task")]
    #[schema(default = "Task")]
    issue: String,
}

fn task() -> String {
    "Task".into()
}

impl Jira {
    pub fn new(
        url: String,
        project: String,
        account: (String, Secret),
        issue: Option<String>,
    ) -> Self {
        let (user, token) = account;
        Self { url, project, user, token, issue: issue.unwrap_or_else(task) }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        let fits = |c: char| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_';
        if self.project.is_empty() || !self.project.chars().all(fits) {
            return Err("project: the key of a project, such as SOC".into());
        }
        if self.user.is_empty() || self.token.show().is_empty() {
            return Err("user, token: a mail address and an API token of it".into());
        }
        allowed.check_url(&self.url)
    }

    /// Returns the destination, for display.
    pub fn place(&self) -> String {
        format!("{}, project {}", place(&self.url), self.project)
    }

    /// Returns a POST request, or a GET request if there is no body.
    fn request(&self, path: &str, body: &Value) -> Step {
        let url = format!("{}/rest/api/3/{path}", self.url.trim_end_matches('/'));
        let account = format!("{}:{}", self.user, self.token.show());
        let account = format!("Basic {}", STANDARD.encode(account));
        let request = match body {
            Value::Null => Http { method: "GET", url, headers: Vec::new(), body: Vec::new() },
            body => Http::json(&url, body),
        };
        Step::Send(Piece::Http(request.with("authorization", account)))
    }

    /// Returns `outcome` unless the token is invalid. Jira treats a caller with an expired token
    /// as anonymous: searches are empty and writes get 400. Only `myself` answers 401.
    fn unless_anonymous(&self, myself: Option<&Answer>, outcome: Judged) -> Step {
        match myself {
            None => self.request("myself", &Value::Null),
            // A valid token that lacks the scope for this route gets 401, too.
            Some(answer) if answer.status == 401 && !answer.error_text().contains("scope") => {
                let why = format!("the API token is invalid or expired: {}", answer.error_text());
                Step::Over(Judged::Again(why, None))
            }
            Some(answer) if outcome == Judged::Taken && matches!(answer.status, 429 | 500..) => {
                Step::Over(judged(answer))
            }
            Some(_) => Step::Over(outcome),
        }
    }

    /// Handles a failed request. Watchfire bounds every field that it sends, so a rejection means
    /// a wrong project, issue type, required field or permission, all of which can be repaired.
    fn failure(&self, answer: &Answer, myself: Option<&Answer>) -> Step {
        match judged(answer) {
            Judged::Refused(why) => {
                let why = format!("check the project and the account: {why}");
                self.unless_anonymous(myself, Judged::Again(why, None))
            }
            other => Step::Over(other),
        }
    }

    fn issue(&self, story: &Story) -> Value {
        json!({ "fields": {
            "project": { "key": self.project },
            "issuetype": { "name": self.issue },
            "summary": cut(&story.title(), SUMMARY),
            "labels": [label(story)],
            "description": document(story),
        } })
    }
}

/// Returns the label that identifies an incident's issue.
fn label(story: &Story) -> String {
    format!("watchfire-{}", story.lead)
}

/// Formats the text as Atlassian Document Format, which keeps markup separate from text.
fn document(story: &Story) -> Value {
    let text = |text: String, marks: Value| json!({ "type": "text", "text": text, "marks": marks });
    let line = |name: &str, value: String| {
        let name = text(format!("{name}: "), json!([{ "type": "strong" }]));
        json!({ "type": "paragraph", "content": [name, text(value, json!([]))] })
    };
    let facts = story.facts().into_iter().filter(|(_, value)| !value.is_empty());
    let lines = std::iter::once(line("Watchfire", story.title()))
        .chain(facts.map(|(name, value)| line(name, value)));
    json!({ "type": "doc", "version": 1, "content": lines.collect::<Vec<_>>() })
}

impl Tells for Jira {
    /// Searches for an existing issue first, since an earlier response may have been lost.
    fn step(&self, story: &Story, _: Around<'_>, answers: &[Answer]) -> Step {
        let [found, rest @ ..] = answers else {
            let jql = format!("project = \"{}\" AND labels = \"{}\"", self.project, label(story));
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
            (None, _) if story.news == News::Over => {
                self.unless_anonymous(rest.first(), Judged::Taken)
            }
            (Some(_), _) if story.news == News::New && story.since == 0 => {
                Step::Over(Judged::Taken)
            }
            (None, []) => self.request("issue", &self.issue(story)),
            (Some(key), []) => {
                self.request(&format!("issue/{key}/comment"), &json!({ "body": document(story) }))
            }
            (_, [written, ..]) if (200..300).contains(&written.status) => Step::Over(Judged::Taken),
            (_, [written, myself @ ..]) => self.failure(written, myself.first()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{around, golden, hostile_story};

    fn sent(step: Step) -> (String, Value) {
        let Step::Send(Piece::Http(http)) = step else { panic!("nothing is sent") };
        let path = http.url.split("/rest/api/3/").nth(1).unwrap().to_owned();
        (path, serde_json::from_slice(&http.body).unwrap())
    }

    #[test]
    fn an_attack_is_one_issue_and_what_follows_are_comments() {
        let account = ("ann@example.com".into(), Secret::new("t".into()));
        let jira = Jira::new("https://a.atlassian.net/".into(), "SOC".into(), account, None);
        jira.check(Allowed::default()).unwrap();
        let mut story = hostile_story();
        let (path, query) = sent(jira.step(&story, around(), &[]));
        assert_eq!(path, "search/jql");
        assert!(
            query["jql"].as_str().unwrap().starts_with("project = \"SOC\" AND labels = \"watch")
        );
        let answer =
            |body: Value| Answer { status: 200, retry_after: None, body: body.to_string().into() };
        let (none, one) =
            (answer(json!({ "issues": [] })), answer(json!({ "issues": [{ "key": "SOC-7" }] })));
        let (path, issue) = sent(jira.step(&story, around(), std::slice::from_ref(&none)));
        assert_eq!(path, "issue");
        golden("jira.json", &format!("{issue:#}\n"));
        let created = Answer { status: 201, ..Answer::default() };
        assert!(matches!(jira.step(&story, around(), &[none, created]), Step::Over(Judged::Taken)));
        // The response to the first message was lost, so the issue already exists.
        assert!(matches!(
            jira.step(&story, around(), std::slice::from_ref(&one)),
            Step::Over(Judged::Taken)
        ));
        story.news = News::Graver(threat::Severity::Low);
        assert_eq!(sent(jira.step(&story, around(), &[one])).0, "issue/SOC-7/comment");
    }

    #[test]
    fn empty_search_with_expired_token_does_not_discard_the_closing_comment() {
        let account = ("ann@example.com".into(), Secret::new("t".into()));
        let jira = Jira::new("https://a.atlassian.net/".into(), "SOC".into(), account, None);
        let story = Story { news: News::Over, ..hostile_story() };
        let after = |myself: u16| {
            let answers = [200, myself].map(|status| Answer { status, ..Answer::default() });
            jira.step(&story, around(), &answers)
        };
        assert!(matches!(after(401), Step::Over(Judged::Again(..))));
        assert!(matches!(after(200), Step::Over(Judged::Taken)));
    }
}
