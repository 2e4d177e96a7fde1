//! Completes the generated OpenAPI document.

use super::problem::PROBLEM_MEDIA_TYPE;
use serde_json::{Value, json};
use utoipa::openapi::OpenApi;

/// Builds the OpenAPI document, adding the security schemes and error responses common to all
/// routes.
pub fn openapi_document(routes: &OpenApi) -> Result<Value, serde_json::Error> {
    let mut spec = serde_json::to_value(routes)?;
    spec["info"] = json!({
        "title": "Watchfire",
        "version": host::VERSION,
        "description": "Reads security logs and says who is attacked, or behaves like an attacker.",
        "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
    });
    spec["components"]["securitySchemes"] = json!({
        "key": { "type": "http", "scheme": "bearer", "description": "A key of a program." },
        "session": {
            "type": "apiKey",
            "in": "cookie",
            "name": "watchfire-CLUSTER",
            "description": "What `POST /api/v1/sessions` sets in a browser.",
        },
    });
    let problem = json!({
        "description": "It was not done: the answer says why.",
        "content": { PROBLEM_MEDIA_TYPE: { "schema": { "$ref": "#/components/schemas/Problem" } } },
    });
    let mut rate_limited = problem.clone();
    rate_limited["description"] =
        json!("Too many requests: `Retry-After` has the seconds to wait.");
    let paths = spec["paths"].as_object_mut().into_iter().flat_map(|paths| paths.values_mut());
    for operation in paths.flat_map(|path| path.as_object_mut()).flat_map(|p| p.values_mut()) {
        if operation.get("responses").is_none() {
            continue;
        }
        operation["responses"]["default"] = problem.clone();
        operation["responses"]["429"] = rate_limited.clone();
        if operation["x-permission"] != "none" {
            operation["security"] = json!([{ "key": [] }, { "session": [] }]);
        }
    }
    Ok(spec)
}

/// The page's sections in order, as (OpenAPI tag, description).
pub const TAGS: [(&str, &str); 10] = [
    ("findings", "What was found, why, and what became of it."),
    ("logs", "What is to be judged."),
    ("events", "What changes, as it changes."),
    ("notify", "Who is told of findings elsewhere."),
    ("cluster", "Nodes, regions, models, actors and forecasts."),
    ("responses", "Playbook runs and approvals."),
    ("learning", "Model status, drift and retraining."),
    ("chaos", "Experiments that break simulated clusters."),
    ("access", "Who may sign in, and what they changed."),
    ("node", "The node that answers."),
];
