//! The table of tools, and their translation to API requests.

use serde_json::{Map, Value, json};

/// A request to the API.
pub(crate) struct Call {
    pub method: &'static str,
    pub path: String,
    /// JSON, or empty.
    pub body: String,
}

/// The name, JSON type and description of an argument. A name that ends in `!` is required.
type Argument = (&'static str, &'static str, &'static str);

pub(crate) struct Tool {
    pub name: &'static str,
    pub description: &'static str,
    /// The method and the path, in which `{id}` is the argument of that name. The other arguments
    /// go into the query of a `GET` request, and into the body of a `POST` request.
    route: (&'static str, &'static str),
    arguments: &'static [Argument],
    pub is_write: bool,
}

const fn tool(
    name: &'static str,
    route: (&'static str, &'static str),
    description: &'static str,
    arguments: &'static [Argument],
) -> Tool {
    Tool { name, description, route, arguments, is_write: false }
}

const INCIDENT: Argument = ("id!", "string", "The incident's ID.");
const FINDING: Argument = ("id!", "string", "The finding's ID.");
const RULE: Argument = ("id!", "string", "The rule's ID or title.");
const LIMIT: Argument = ("limit", "integer", "The number of results.");
const SINCE: Argument = ("since", "string", "An RFC 3339 time, or an age such as 24h or 7d.");
const UNTIL: Argument = ("until", "string", "Like `since`.");

pub(crate) const TOOLS: &[Tool] = &[
    tool(
        "list_incidents",
        ("GET", "/api/v1/incidents"),
        "Lists the incidents, which are groups of related findings.",
        &[
            ("status", "string", "Such as `open` or `closed`."),
            ("assignee", "string", "A user."),
            LIMIT,
        ],
    ),
    tool(
        "get_incident",
        ("GET", "/api/v1/incidents/{id}"),
        "Returns an incident with its findings, comments and history.",
        &[INCIDENT],
    ),
    tool(
        "search_findings",
        ("GET", "/api/v1/findings"),
        "Searches the findings: attacks of one kind by or on one host or account.",
        &[("q", "string", "Such as `user:ann`, `ip:10.0.0.0/24` or `technique:T1110`."), LIMIT],
    ),
    tool(
        "explain_finding",
        ("GET", "/api/v1/findings/{id}/explanation"),
        "Returns the evidence of a finding: matching rules, model votes and example records.",
        &[FINDING],
    ),
    tool(
        "search_events",
        ("POST", "/api/v1/search"),
        "Searches the archived log records. `missing` lists the nodes and times that were not \
         searched, so an empty result proves nothing unless `missing` is empty too.",
        &[
            (
                "query!",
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
            ("summary", "boolean", "Adds a timeline and the most frequent values of key fields."),
            ("after", "string", "The `next` of the previous page."),
        ],
    ),
    tool("get_rule", ("GET", "/api/v1/rules/{id}"), "Returns a Sigma rule.", &[RULE]),
    tool(
        "test_rule",
        ("POST", "/api/v1/rules/{id}/tests"),
        "Tests a rule against log records, and explains a mismatch. Nothing is stored.",
        &[RULE, ("records!", "string", "Log records, one per line.")],
    ),
    tool(
        "backtest_rule",
        ("POST", "/api/v1/rules/{id}/backtests"),
        "Counts a rule's hits in the archive by day and entity, without raising findings.",
        &[RULE, SINCE, UNTIL, ("yaml", "string", "A changed version of the rule to try instead.")],
    ),
    tool(
        "propose_responses",
        ("GET", "/api/v1/responses/proposals"),
        "Lists the playbooks that fit a finding. It runs none of them.",
        &[("finding!", "string", "The finding's ID.")],
    ),
    tool(
        "list_sources",
        ("GET", "/api/v1/sources"),
        "Lists the log sources with their last event, rate and parse failures.",
        &[],
    ),
    Tool {
        is_write: true,
        ..tool(
            "comment_on_incident",
            ("POST", "/api/v1/incidents/{id}/comments"),
            "Adds a comment to an incident, in the name of the API key.",
            &[INCIDENT, ("text!", "string", "Plain text.")],
        )
    },
];

impl Tool {
    /// Returns the JSON Schema of the arguments.
    pub fn schema(&self) -> Map<String, Value> {
        let property = |(name, kind, description): &Argument| {
            (name.replace('!', ""), json!({ "type": kind, "description": description }))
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
        self.arguments.iter().filter_map(|(name, ..)| name.strip_suffix('!'))
    }

    pub fn call(&self, mut arguments: Map<String, Value>) -> Result<Call, String> {
        arguments.retain(|_, value| !value.is_null());
        let is_known =
            |name: &str| self.arguments.iter().any(|it| it.0.trim_end_matches('!') == name);
        if let Some(name) = arguments.keys().find(|name| !is_known(name)) {
            return Err(format!("{} has no argument {name:?}", self.name));
        }
        if let Some(name) = self.required().find(|name| !arguments.contains_key(*name)) {
            return Err(format!("{} needs the argument {name:?}", self.name));
        }
        let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), Into::into);
        // Every other byte is escaped, so that an ID cannot lead to another route.
        let escape = |byte: u8| match byte.is_ascii_alphanumeric() || byte == b'-' {
            true => char::from(byte).to_string(),
            false => format!("%{byte:02X}"),
        };
        let id = arguments.remove("id").map(|id| text(&id)).unwrap_or_default();
        let (method, path) = self.route;
        let path = path.replace("{id}", &id.bytes().map(escape).collect::<String>());
        if method == "POST" {
            return Ok(Call { method, path, body: Value::Object(arguments).to_string() });
        }
        let mut query = form_urlencoded::Serializer::new(String::new());
        query.extend_pairs(arguments.iter().map(|(name, value)| (name, text(value))));
        Ok(Call { method, path: format!("{path}?{}", query.finish()), body: String::new() })
    }
}
