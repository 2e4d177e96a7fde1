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
        "description": "Analyzes security logs and reports attacks involving hosts and accounts.",
        "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
    });
    spec["components"]["securitySchemes"] = json!({
        "key": { "type": "http", "scheme": "bearer", "description": "An API key." },
        "session": {
            "type": "apiKey",
            "in": "cookie",
            "name": "watchfire-CLUSTER",
            "description": "The session cookie set by `POST /api/v1/sessions`.",
        },
    });
    let problem = json!({
        "description": "The request failed. The body describes the error.",
        "content": { PROBLEM_MEDIA_TYPE: { "schema": { "$ref": "#/components/schemas/Problem" } } },
    });
    let mut rate_limited = problem.clone();
    rate_limited["description"] =
        json!("Too many requests. `Retry-After` gives the seconds to wait.");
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
    ("findings", "Findings, incidents, explanations, triage and exceptions."),
    ("logs", "Log ingest and analysis."),
    ("events", "Live change streams."),
    ("notify", "Notification channels and deliveries."),
    ("cluster", "Nodes, regions, models, actors and forecasts."),
    ("responses", "Playbook runs and approvals."),
    ("learning", "Model status, drift and retraining."),
    ("chaos", "Chaos experiments on simulated clusters."),
    ("access", "Users, sessions, API keys and the audit log."),
    ("node", "Health and metrics of the responding node."),
];
