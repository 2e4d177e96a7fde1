//! The page that documents the API.

use super::frame::outside;
use api::openapi::TAGS;
use axum::http::HeaderMap;
use maud::{Markup, PreEscaped, html};
use serde_json::Value;

/// The pre-rendered body of the API documentation page.
#[derive(Clone)]
pub struct Docs(PreEscaped<String>);

impl Docs {
    /// Renders the page in the user's chosen theme.
    pub fn page(&self, headers: &HeaderMap) -> String {
        outside("API", headers, &self.0).into_string()
    }
}

/// Renders the documentation from an OpenAPI document.
pub fn docs(all: &Value) -> Docs {
    let routes = |part: &str| -> Vec<(String, &str, &Value)> {
        let paths = all["paths"].as_object().into_iter().flatten();
        let operations = paths.flat_map(|(path, item)| {
            item.as_object().into_iter().flatten().map(move |(method, it)| (method, &**path, it))
        });
        operations
            .filter(|(.., it)| it["tags"][0] == part)
            .map(|(method, path, it)| (method.to_uppercase(), path, it))
            .collect()
    };
    Docs(html! {
        main.docs {
            p.path { a href="/" { "Console" } " /" }
            h1 { "The API of Watchfire" }
            p {
                "Programs send " code { "Authorization: Bearer KEY" } " with a key that "
                code { "watchfire access key NAME" } " makes. Browsers "
                a href="/sign-in" { "sign in" } ". The same as "
                a href="/openapi.json" { "OpenAPI 3.1" } "."
            }
            pre {
                "curl -H \"Authorization: Bearer $KEY\" \\\n  "
                "'http://127.0.0.1:8300/api/v1/findings?severity=high&open=true'"
            }
            @for (part, about) in TAGS.iter().filter(|(part, _)| !routes(part).is_empty()) {
                h2 id=(part) { (part) }
                p.soft { (about) }
                @for (method, path, it) in routes(part) { (route(&method, path, it, all)) }
            }
        }
    })
}

/// Renders a description, formatting text between backticks as code.
fn words(value: &Value) -> Markup {
    html! {
        @for (at, part) in text(value).split('`').enumerate() {
            @if at % 2 == 1 { code { (part) } } @else { (part) }
        }
    }
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn route(method: &str, path: &str, it: &Value, all: &Value) -> Markup {
    let parameters = it["parameters"].as_array().map(Vec::as_slice).unwrap_or_default();
    let sent = &it["requestBody"]["content"]["application/json"]["schema"];
    let answers = it["responses"].as_object().into_iter().flatten();
    html! {
        details {
            summary {
                span.method { (method) } " " code { (path) } " "
                span.soft { (text(&it["summary"])) }
            }
            div {
                @if it["description"].is_string() { p { (words(&it["description"])) } }
                p.soft { "Permission: " code { (text(&it["x-permission"])) } }
                @if !parameters.is_empty() {
                    table {
                        @for one in parameters {
                            tr {
                                td { code { (text(&one["name"])) } }
                                td { (words(&one["description"])) }
                            }
                        }
                    }
                }
                @if !sent.is_null() { h3 { "Body" } (fields(sent, all)) }
                h3 { "Answers" }
                @for (status, answer) in answers {
                    p { code { (status) } " " (words(&answer["description"])) }
                    @if let Some(json) = answer["content"].get("application/json") {
                        (fields(&json["schema"], all))
                    }
                }
            }
        }
    }
}

/// Renders a schema's properties, if it has any.
fn fields(schema: &Value, all: &Value) -> Markup {
    let found = |schema: &Value| {
        let name = text(&schema["$ref"]).rsplit('/').next().unwrap_or_default().to_owned();
        all["components"]["schemas"].get(&name).cloned().unwrap_or_else(|| schema.clone())
    };
    let items = schema.get("items").unwrap_or(schema);
    let schema = found(items);
    let forms = schema["oneOf"].as_array().cloned().unwrap_or_else(|| vec![schema]);
    html! {
        @for form in forms {
            @if let Some(all) = found(&form)["properties"].as_object() {
                table {
                    @for (name, field) in all {
                        tr {
                            td { code { (name) } }
                            td.soft { (kind(field)) }
                            td { (words(&field["description"])) }
                        }
                    }
                }
            }
        }
    }
}

fn kind(field: &Value) -> String {
    match &field["type"] {
        Value::String(one) => one.clone(),
        Value::Array(all) => all.iter().map(text).collect::<Vec<_>>().join(" or "),
        _ => text(&field["$ref"]).rsplit('/').next().unwrap_or_default().to_owned(),
    }
}
