//! The page that documents the API.

use super::with_code_spans;
use maud::{Html, html};
use serde_json::Value;

/// One operation of an OpenAPI document.
struct Route<'a> {
    method: String,
    path: &'a str,
    operation: &'a Value,
}

fn routes_with_tag<'a>(spec: &'a Value, tag: &str) -> Vec<Route<'a>> {
    let mut routes = Vec::new();
    for (path, item) in spec["paths"].as_object().into_iter().flatten() {
        for (method, operation) in item.as_object().into_iter().flatten() {
            if operation["tags"][0] == tag {
                routes.push(Route { method: method.to_uppercase(), path, operation });
            }
        }
    }
    routes
}

/// Renders the body of the page from an OpenAPI document, with a section for each tag and its
/// description.
pub fn render_docs(spec: &Value, tags: &[(&str, &str)]) -> Html {
    html! {
        main.docs {
            p.path { a href="/" { "Console" } " /" }
            h1 { "Watchfire API" }
            p {
                "API clients send " code { "Authorization: Bearer KEY" } " with an API key from "
                code { "watchfire access key NAME" } ". Browser users "
                a href="/sign-in" { "sign in" } ". Also available as "
                a href="/openapi.json" { "OpenAPI 3.1" } "."
            }
            pre {
                "curl -H \"Authorization: Bearer $KEY\" \\\n  "
                "'http://127.0.0.1:8300/api/v1/findings?severity=high&open=true'"
            }
            @for (tag, about) in tags {
                @let routes = routes_with_tag(spec, tag);
                @if !routes.is_empty() {
                    h2 id=(tag) { (tag) }
                    p.soft { (about) }
                    @for route in routes { (render_route(route, spec)) }
                }
            }
        }
    }
}

fn render_description(item: &Value) -> Html {
    with_code_spans(text(&item["description"]))
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn render_route(route: Route<'_>, spec: &Value) -> Html {
    let Route { method, path, operation } = route;
    let parameters = operation["parameters"].as_array().map(Vec::as_slice).unwrap_or_default();
    let body_schema = &operation["requestBody"]["content"]["application/json"]["schema"];
    let responses = operation["responses"].as_object().into_iter().flatten();

    html! {
        details {
            summary {
                span.method { (method) } " " code { (path) } " "
                span.soft { (text(&operation["summary"])) }
            }

            div {
                @if operation["description"].is_string() { p { (render_description(operation)) } }
                p.soft { "Permission: " code { (text(&operation["x-permission"])) } }

                @if !parameters.is_empty() {
                    table {
                        @for parameter in parameters {
                            tr {
                                td { code { (text(&parameter["name"])) } }
                                td { (render_description(parameter)) }
                            }
                        }
                    }
                }

                @if !body_schema.is_null() { h3 { "Body" } (render_fields(body_schema, spec)) }
                h3 { "Responses" }
                @for (status, response) in responses {
                    p { code { (status) } " " (render_description(response)) }
                    @if let Some(json) = response["content"].get("application/json") {
                        (render_fields(&json["schema"], spec))
                    }
                }
            }
        }
    }
}

/// Returns the name of the schema that a `$ref` points to, which is empty without one.
fn referenced_name(schema: &Value) -> &str {
    text(&schema["$ref"]).rsplit('/').next().unwrap_or_default()
}

/// Renders the properties of a schema as a table. An array shows those of its items, and a union
/// gets one table per variant.
fn render_fields(schema: &Value, spec: &Value) -> Html {
    let resolve = |schema: &Value| {
        spec["components"]["schemas"].get(referenced_name(schema)).unwrap_or(schema).clone()
    };
    let items = schema.get("items").unwrap_or(schema);
    let schema = resolve(items);
    let variants = schema["oneOf"].as_array().cloned().unwrap_or_else(|| vec![schema]);

    html! {
        @for variant in variants {
            @if let Some(properties) = resolve(&variant)["properties"].as_object() {
                table {
                    @for (name, field) in properties {
                        tr {
                            td { code { (name) } }
                            td.soft { (type_name(field)) }
                            td { (render_description(field)) }
                        }
                    }
                }
            }
        }
    }
}

fn type_name(field: &Value) -> String {
    match &field["type"] {
        Value::String(name) => name.clone(),
        Value::Array(types) => types.iter().map(text).collect::<Vec<_>>().join(" or "),
        _ => referenced_name(field).to_owned(),
    }
}
