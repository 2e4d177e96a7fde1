//! The reference page of the configuration files, from the doc comments of their structs.

use crate::support::scenarios::reference::{cell, check_page, read};
use std::fmt::Write as _;

/// The files that define configuration structs.
const SOURCES: [&str; 14] = [
    "node/services/encryption/src/config.rs",
    "node/services/privacy/src/retention.rs",
    "engine/incidents/src/targets.rs",
    "io/host/src/http/proxy.rs",
    "node/services/ingest/src/adapters/kafka.rs",
    "node/services/ingest/src/s3.rs",
    "node/config/src/lib.rs",
    "node/config/src/api.rs",
    "node/config/src/tenants.rs",
    "node/observability/src/export.rs",
    "node/services/ingest/src/adapters/nats.rs",
    "node/services/ingest/src/netflow.rs",
    "node/services/archive/src/config.rs",
    "node/services/ingest/src/syslog.rs",
];

struct Key {
    name: String,
    rust_type: String,
    description: String,
    has_default: bool,
}

/// Returns the keys of the struct `name`, or `None` if there is no such struct.
fn keys(source: &str, name: &str) -> Option<Vec<Key>> {
    let (before, rest) = source.split_once(&format!("\npub struct {name} {{\n"))?;
    let all_have_defaults = before.lines().next_back()?.contains("default");
    let (mut keys, mut description, mut attributes) = (Vec::new(), String::new(), String::new());
    for line in rest.lines().map(str::trim).take_while(|line| *line != "}") {
        if let Some(comment) = line.strip_prefix("///") {
            description += comment;
        } else if let Some(field) = line.strip_prefix("pub ") {
            let (field, rust_type) = field.trim_end_matches(',').split_once(": ").unwrap();
            assert!(!description.is_empty(), "{name}::{field} needs a doc comment");
            let renamed =
                attributes.split_once("rename = \"").and_then(|it| it.1.split('"').next());
            keys.push(Key {
                name: renamed.unwrap_or(field).to_owned(),
                rust_type: rust_type.to_owned(),
                description: std::mem::take(&mut description),
                has_default: all_have_defaults || attributes.contains("default"),
            });
            attributes.clear();
        } else {
            attributes += line;
        }
    }
    Some(keys)
}

/// Appends the table of a struct's keys, followed by those of its nested structs.
fn describe(source: &str, prefix: &str, all: Vec<Key>, page: &mut String) {
    *page += "\n| Key | Type | Required | Description |\n|---|---|---|---|\n";
    let mut sections = Vec::new();
    for Key { name, rust_type, description, has_default } in all {
        let inner = rust_type.trim_end_matches('>').rsplit(['<', ':', ' ']).next().unwrap();
        let is_list = rust_type.trim_start_matches("Option<").starts_with("Vec<");
        let nested = keys(source, inner);
        let kind = match inner {
            _ if nested.is_some() || rust_type.starts_with("BTreeMap") => "table",
            "String" | "Budget" | "Role" | "Timezone" => "string",
            "SaslMechanism" | "Scope" | "StartOffset" | "SyslogProtocol" => "string",
            "PathBuf" => "path",
            "bool" => "boolean",
            "u32" | "u64" | "NonZeroU64" | "usize" | "FeatureLevel" => "integer",
            "f64" | "IncidentBudget" => "number",
            _ => panic!("add {inner} to this match, or its file to SOURCES"),
        };
        let kind = if is_list { format!("list of {kind}s") } else { kind.to_owned() };
        let required = if has_default || rust_type.starts_with("Option<") { "no" } else { "yes" };
        writeln!(page, "| `{name}` | {kind} | {required} | {} |", cell(&description)).unwrap();
        let suffix = if rust_type.starts_with("BTreeMap") { ".NAME" } else { "" };
        // A tenant's inputs have the keys of the node's own.
        let nested = nested.filter(|_| !prefix.starts_with("tenants."));
        sections.extend(nested.map(|nested| (format!("{prefix}{name}{suffix}"), is_list, nested)));
    }
    for (path, is_list, nested) in sections {
        let heading = if is_list { format!("[[{path}]]") } else { format!("[{path}]") };
        writeln!(page, "\n### `{heading}`").unwrap();
        describe(source, &format!("{path}."), nested, page);
    }
}

#[test]
fn configuration_page_is_current() {
    let source = SOURCES.map(read).concat();
    let mut page = "# Configuration\n\nConfiguration files are TOML, and unknown keys are errors. \
                    `watchfire config check FILE` validates a node's file.\nFor `response.toml`, \
                    see [the response guide](../guides/respond.md).\n"
        .to_owned();
    for (heading, name) in
        [("Nodes", "NodeConfig"), ("The operator's file (`--cluster`)", "OperatorConfig")]
    {
        writeln!(page, "\n## {heading}").unwrap();
        describe(&source, "", keys(&source, name).unwrap(), &mut page);
    }
    check_page("reference/configuration", &page);
}
