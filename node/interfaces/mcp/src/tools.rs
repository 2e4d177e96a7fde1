//! The table of tools, and their translation to API requests.

use serde_json::{Map, Value, json};

/// A request to the API.
pub(crate) struct Call {
    pub method: &'static str,
    pub path: String,
    /// JSON, or empty.
    pub body: String,
}

/// An argument of a tool.
struct Argument {
    name: &'static str,
    json_type: &'static str,
    description: &'static str,
    is_required: bool,
}

const fn optional(
    name: &'static str,
    json_type: &'static str,
    description: &'static str,
) -> Argument {
    Argument { name, json_type, description, is_required: false }
}

const fn required(
    name: &'static str,
    json_type: &'static str,
    description: &'static str,
) -> Argument {
    Argument { name, json_type, description, is_required: true }
}

/// A path of the API, in which `{id}` is the argument of that name.
enum Route {
    /// The other arguments go into the query.
    Get(&'static str),
    /// The other arguments go into the body.
    Post(&'static str),
}

pub(crate) struct Tool {
    pub name: &'static str,
    pub description: &'static str,
    route: Route,
    arguments: &'static [Argument],
    pub is_write: bool,
}

const fn tool(
    name: &'static str,
    route: Route,
    description: &'static str,
    arguments: &'static [Argument],
) -> Tool {
    Tool { name, description, route, arguments, is_write: false }
}

const INCIDENT: Argument = required("id", "string", "The incident's ID.");
const FINDING: Argument = required("id", "string", "The finding's ID.");
const RULE: Argument = required("id", "string", "The rule's ID or title.");
const LIMIT: Argument = optional("limit", "integer", "The number of results.");
const SINCE: Argument =
    optional("since", "string", "An RFC 3339 time, or an age such as 24h or 7d.");
const UNTIL: Argument = optional("until", "string", "Like `since`.");

pub(crate) const TOOLS: &[Tool] = &[
    tool(
        "list_incidents",
        Route::Get("/api/v1/incidents"),
        "Lists the incidents, which are groups of related findings.",
        &[
            optional("status", "string", "Such as `open` or `closed`."),
            optional("assignee", "string", "A user."),
            LIMIT,
        ],
    ),
    tool(
        "get_incident",
        Route::Get("/api/v1/incidents/{id}"),
        "Returns an incident with its findings, comments and history. `answers` says how the \
         intruder got in, and what they reached, took and left behind. `story` has their steps.",
        &[INCIDENT],
    ),
    tool(
        "search_findings",
        Route::Get("/api/v1/findings"),
        "Searches the findings: attacks of one kind by or on one host or account.",
        &[
            optional("q", "string", "Such as `user:ann`, `ip:10.0.0.0/24` or `technique:T1110`."),
            LIMIT,
        ],
    ),
    tool(
        "explain_finding",
        Route::Get("/api/v1/findings/{id}/explanation"),
        "Returns the evidence of a finding: matching rules, model votes and example records.",
        &[FINDING],
    ),
    tool(
        "search_events",
        Route::Post("/api/v1/search"),
        "Searches the archived log records. `missing` lists the nodes and times that were not \
         searched, so an empty result proves nothing unless `missing` is empty too.",
        &[
            required(
                "query",
                "string",
                "A Lucene-style filter with wildcards, networks and ranges, optionally followed by \
                 `| count by FIELD`, `| top 10 FIELD`, `| rare FIELD`, `| timeline 1h`, or \
                 `stats`, `where`, `sort`, `head` and `table` as in SPL. Fields \
                 include host, user, domain, src_ip, dst_ip, dst_port, class and the log's own. \
                 Example: host:10.0.0.5 AND NOT dst_port:(53 OR 123) | count by dst_ip",
            ),
            SINCE,
            UNTIL,
            LIMIT,
            optional(
                "summary",
                "boolean",
                "Adds a timeline and the most frequent values of key fields.",
            ),
            optional("after", "string", "The `next` of the previous page."),
        ],
    ),
    tool("get_rule", Route::Get("/api/v1/rules/{id}"), "Returns a Sigma rule.", &[RULE]),
    tool(
        "test_rule",
        Route::Post("/api/v1/rules/{id}/tests"),
        "Tests a rule against log records, and explains a mismatch. Nothing is stored.",
        &[RULE, required("records", "string", "Log records, one per line.")],
    ),
    tool(
        "backtest_rule",
        Route::Post("/api/v1/rules/{id}/backtests"),
        "Counts a rule's hits in the archive by day and entity, without raising findings.",
        &[
            RULE,
            SINCE,
            UNTIL,
            optional("yaml", "string", "A changed version of the rule to try instead."),
        ],
    ),
    tool(
        "propose_responses",
        Route::Get("/api/v1/responses/proposals"),
        "Lists the playbooks that fit a finding. It runs none of them.",
        &[required("finding", "string", "The finding's ID.")],
    ),
    tool(
        "list_sources",
        Route::Get("/api/v1/sources"),
        "Lists the log sources with their last event, rate and parse failures.",
        &[],
    ),
    Tool {
        is_write: true,
        ..tool(
            "comment_on_incident",
            Route::Post("/api/v1/incidents/{id}/comments"),
            "Adds a comment to an incident, in the name of the API key.",
            &[INCIDENT, required("text", "string", "Plain text.")],
        )
    },
];

impl Tool {
    /// Returns the JSON Schema of the arguments.
    pub fn schema(&self) -> Map<String, Value> {
        let property = |Argument { name, json_type, description, .. }: &Argument| {
            (name.to_string(), json!({ "type": json_type, "description": description }))
        };
        let properties: Map<_, _> = self.arguments.iter().map(property).collect();
        let required: Vec<_> = self.required().collect();

        let members = [
            ("type", json!("object")),
            ("properties", json!(properties)),
            ("required", json!(required)),
            ("additionalProperties", json!(false)),
        ];
        members.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
    }

    fn required(&self) -> impl Iterator<Item = &'static str> {
        self.arguments.iter().filter(|argument| argument.is_required).map(|argument| argument.name)
    }

    /// Translates the arguments to an API request. Fails if one is unknown or missing.
    pub fn call(&self, mut arguments: Map<String, Value>) -> Result<Call, String> {
        arguments.retain(|_, value| !value.is_null());
        let is_known = |name: &str| self.arguments.iter().any(|argument| argument.name == name);
        if let Some(name) = arguments.keys().find(|name| !is_known(name)) {
            return Err(format!("{} has no argument {name:?}", self.name));
        }
        if let Some(name) = self.required().find(|name| !arguments.contains_key(*name)) {
            return Err(format!("{} needs the argument {name:?}", self.name));
        }

        let id = arguments.remove("id").map(|id| escape_id(&plain_text(&id))).unwrap_or_default();
        match self.route {
            Route::Post(path) => {
                let body = Value::Object(arguments).to_string();
                Ok(Call { method: "POST", path: path.replace("{id}", &id), body })
            }
            Route::Get(path) => {
                let mut query = form_urlencoded::Serializer::new(String::new());
                query.extend_pairs(arguments.iter().map(|(name, value)| (name, plain_text(value))));
                let path = format!("{}?{}", path.replace("{id}", &id), query.finish());
                Ok(Call { method: "GET", path, body: String::new() })
            }
        }
    }
}

/// Returns a string without its quotes, and any other value as JSON.
fn plain_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), Into::into)
}

/// Escapes all but letters, digits and `-`, so that an ID cannot lead to another route.
fn escape_id(id: &str) -> String {
    let escape = |byte: u8| {
        if byte.is_ascii_alphanumeric() || byte == b'-' {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    };
    id.bytes().map(escape).collect()
}
