//! Delivers to Elasticsearch and compatible services through `_bulk`. Each document uses its
//! message ID, so retries are idempotent.

use super::change::Change;
use super::config::Secret;
use super::ecs;
use super::sending::{Answer, Around, Feeds, Http, Judged, Piece, Step, judged};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use host::address::{Allowed, place};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use utoipa::ToSchema;

/// Findings per request.
const MOST: usize = 500;

/// Error types that concern the content of one document. All others concern the index or the key.
const DOCUMENT_ERRORS: [&str; 4] = [
    "mapper_parsing_exception",
    "document_parsing_exception",
    "strict_dynamic_mapping_exception",
    "illegal_argument_exception",
];

/// An Elasticsearch index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Elastic {
    /// URL of the cluster.
    #[schema(example = "https://elastic.example.com:9200")]
    url: String,
    /// The index or data stream.
    #[schema(example = "logs-watchfire.finding-default")]
    index: String,
    /// An API key as shown by Kibana, or `NAME:PASSWORD`.
    #[schema(value_type = String)]
    key: Secret,
}

impl Elastic {
    pub const fn new(url: String, index: String, key: Secret) -> Self {
        Self { url, index, key }
    }

    /// Validates the settings.
    ///
    /// # Errors
    /// Returns a description of the invalid value.
    pub fn check(&self, allowed: Allowed) -> Result<(), String> {
        let fits = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b"-_.".contains(&b);
        if self.index.is_empty() || !self.index.bytes().all(fits) || self.index.starts_with('.') {
            return Err("index: lower-case letters, digits, and - _ . in between".into());
        }
        allowed.check_url(&self.url)
    }

    /// Returns the destination, for display.
    pub fn place(&self) -> String {
        format!("{}, index {}", place(&self.url), self.index)
    }

    fn authorization(&self) -> String {
        match self.key.show() {
            account if account.contains(':') => format!("Basic {}", STANDARD.encode(account)),
            key => format!("ApiKey {key}"),
        }
    }
}

/// Evaluates the result of each document. A conflict means that it was already delivered.
fn each(answer: &Answer, sent: usize) -> Judged {
    let said: Value = serde_json::from_slice(&answer.body).unwrap_or_default();
    let Some(items) = said["items"].as_array().filter(|items| items.len() == sent) else {
        return Judged::Again("its answer is not that of Elasticsearch".into(), None);
    };
    let mut refused = Vec::new();
    for (place, item) in items.iter().enumerate() {
        let done = &item["create"];
        let status = done["status"].as_u64().unwrap_or_default();
        if matches!(status, 200..300 | 409) {
            continue;
        }
        let [kind, reason] =
            ["type", "reason"].map(|key| done["error"][key].as_str().unwrap_or_default());
        let why = format!("status {status} for a document: {kind}: {reason}");
        if status != 400 || !DOCUMENT_ERRORS.contains(&kind) {
            return Judged::Again(why, None);
        }
        refused.push((place, why));
    }
    if refused.is_empty() { Judged::Taken } else { Judged::Partly(refused) }
}

impl Feeds for Elastic {
    fn most(&self) -> usize {
        MOST
    }

    fn step(&self, changes: &[Change], _: Around<'_>, answers: &[Answer]) -> Step {
        if let Some(answer) = answers.first() {
            return Step::Over(match judged(answer) {
                Judged::Taken => each(answer, changes.len()),
                other => other,
            });
        }
        let mut body = String::new();
        for change in changes {
            let action = json!({ "create": { "_id": change.id() } });
            body += &format!("{action}\n{}\n", ecs::document(change));
        }
        let url = format!("{}/{}/_bulk", self.url.trim_end_matches('/'), self.index);
        let headers = vec![
            ("authorization", self.authorization()),
            ("content-type", "application/x-ndjson".into()),
        ];
        Step::Send(Piece::Http(Http { method: "POST", url, headers, body: body.into() }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_there_already_was_sent_before_and_what_is_wrong_holds_up_nothing() {
        let told = |statuses: &[u16]| {
            let error = json!({ "type": DOCUMENT_ERRORS[0] });
            let item = |status: &u16| json!({ "create": { "status": status, "error": error } });
            let items: Vec<Value> = statuses.iter().map(item).collect();
            let body = json!({ "errors": true, "items": items }).to_string().into();
            each(&Answer { status: 200, retry_after: None, body }, statuses.len())
        };
        assert_eq!(told(&[201, 409]), Judged::Taken);
        assert!(matches!(told(&[201, 400]), Judged::Partly(some) if some[0].0 == 1));
        assert!(matches!(told(&[201, 429]), Judged::Again(..)));
        assert!(matches!(told(&[403]), Judged::Again(..)), "a key can be mended");
    }
}
