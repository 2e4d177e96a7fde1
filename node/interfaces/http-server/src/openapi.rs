//! Completes the generated OpenAPI document.

use super::problem::PROBLEM_MEDIA_TYPE;
use serde_json::{Map, Value, json};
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

    for (path, item) in spec["paths"].as_object_mut().into_iter().flatten() {
        // Splunk's HTTP Event Collector (HEC) sends its errors as plain JSON.
        let is_hec = path.starts_with("/services/collector");
        let media_type = if is_hec { "application/json" } else { PROBLEM_MEDIA_TYPE };
        let operations = item.as_object_mut().into_iter().flat_map(Map::values_mut);
        for operation in operations.filter(|operation| operation.get("responses").is_some()) {
            complete_operation(operation, media_type);
        }
    }

    if let Some(schemas) = spec["components"]["schemas"].as_object_mut() {
        name_union_variants(schemas);
    }
    adapt_for_generators(&mut spec);
    Ok(spec)
}

/// Adds an operation's ID, error responses and security schemes.
fn complete_operation(operation: &mut Value, error_type: &str) {
    let content = json!({ error_type: { "schema": { "$ref": "#/components/schemas/Problem" } } });
    for (status, description) in [
        ("default", "The request failed. The body describes the error."),
        ("429", "Too many requests. `Retry-After` gives the seconds to wait."),
    ] {
        operation["responses"][status] = json!({ "description": description, "content": content });
    }

    operation["operationId"] = operation_id(operation["summary"].as_str().unwrap_or("")).into();
    if operation["x-permission"] != "none" {
        operation["security"] = json!([{ "key": [] }, { "session": [] }]);
    }
}

/// Derives an ID such as `show_finding` from a summary. Generated clients use it as a name, so a
/// test pins all IDs.
fn operation_id(summary: &str) -> String {
    let summary = summary.to_lowercase().replace("'s ", " ");
    let words = summary.split(|c: char| !c.is_ascii_alphanumeric());
    words.filter(|word| !["", "a", "an", "the"].contains(word)).collect::<Vec<_>>().join("_")
}

/// Gives each object in a union a schema of its own, such as `Channel_slack`. Client generators
/// cannot name the inline ones.
fn name_union_variants(schemas: &mut Map<String, Value>) {
    let original = schemas.clone();
    let mut named = Map::new();
    for (union, schema) in schemas.iter_mut() {
        let variants = schema.get_mut("oneOf").and_then(Value::as_array_mut).into_iter().flatten();
        for (index, variant) in variants.enumerate() {
            merge_parts(variant, &original);
            let Some(properties) = variant["properties"].as_object() else { continue };

            // A variant is named after its serde tag, as in `{"kind":"slack",…}`, or after its only
            // key, as in `{"slack":{…}}`, or else by its position.
            let tag = properties.values().find_map(|property| property["enum"][0].as_str());
            let key = properties.keys().next().filter(|_| properties.len() == 1);
            let label = tag.map(str::to_owned).or(key.cloned()).unwrap_or(index.to_string());

            let name = format!("{union}_{label}");
            let reference = json!({ "$ref": format!("#/components/schemas/{name}") });
            named.insert(name, std::mem::replace(variant, reference));
        }
    }
    schemas.append(&mut named);
}

/// Replaces an `allOf` of objects with one object. utoipa adds the tag of an enum as a second part,
/// which a first part that denies unknown fields would reject.
fn merge_parts(schema: &mut Value, schemas: &Map<String, Value>) {
    let Some(parts) = schema["allOf"].as_array() else { return };
    let mut properties = Map::new();
    let mut required = Vec::new();
    for part in parts {
        let target = part["$ref"].as_str().and_then(|path| schemas.get(path.rsplit('/').next()?));
        let part = target.unwrap_or(part);
        let Some(own) = part["properties"].as_object() else { return };
        properties.extend(own.clone());
        required.extend(part["required"].as_array().into_iter().flatten().cloned());
    }

    let description = schema["description"].as_str().unwrap_or_default();
    *schema = json!({
        "type": "object", "description": description, "properties": properties,
        "required": required,
    });
}

/// Rewrites the constructs of utoipa that validators or client generators misread.
fn adapt_for_generators(value: &mut Value) {
    match value {
        Value::Array(items) => {
            for item in items {
                adapt_for_generators(item);
            }
        }
        Value::Object(members) => {
            adapt_object(members);
            for member in members.values_mut() {
                adapt_for_generators(member);
            }
        }
        _ => {}
    }
}

fn adapt_object(members: &mut Map<String, Value>) {
    // The keys of a JSON object are strings, even if they are numbers in a map.
    members.remove("propertyNames");

    // A tuple has `prefixItems`. State its fixed length in numbers, not through `items: false`.
    if let Some(length) = members.get("prefixItems").and_then(Value::as_array).map(Vec::len) {
        members.remove("items");
        members.extend(["minItems", "maxItems"].map(|key| (key.to_owned(), length.into())));
    }

    // The routes declare binary bodies as strings, which clients would decode as text.
    for kind in ["application/octet-stream", "application/pdf"] {
        if let Some(content) = members.get_mut(kind) {
            content["schema"] = json!({ "type": "string", "format": "binary" });
        }
    }
}

/// The sections of the page `/api/docs` in order, as (OpenAPI tag, description).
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
