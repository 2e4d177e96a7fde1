//! Checks that dependencies point only downward, and restricts the external crates that the engine
//! may use.

use crate::workspace::{DependencyGraph, root};
use cargo_metadata::DependencyKind;
use std::collections::BTreeSet;
use std::process::Command;

/// The workspace's crates from the bottom to the top. A crate may only use those of lower layers.
const LAYERS: &[&[&str]] = &[
    &["built-in"],
    &["testkit"],
    &["allocator"],
    &["domain"],
    &["packets", "platform"],
    &["netflow", "unpacking", "fitting", "budgets"],
    &["enrichment", "erasure", "formatting", "identity"],
    &["traffic", "flow-control", "indicators", "coordination", "forecast", "response"],
    &["parsers", "vault", "models", "activities"],
    &["features"],
    &["rules"],
    // A test of the detection pipeline groups its findings into incidents.
    &["incidents"],
    &["detection"],
    &["data-quality"],
    &["learning", "entities", "pretrained", "host"],
    &["search"],
    &["store", "investigator"],
    &["actors", "cluster"],
    &["observability", "pipeline", "incident-service"],
    &["archive", "experiment-runner", "encryption", "audit-log", "report"],
    // A test of the data path compares its findings with those of a standalone run.
    &["standalone"],
    &["datapath", "notify", "response-service", "model-service", "investigation-service"],
    &["ingest", "rulebook", "privacy", "capacity"],
    &["node-config", "tenancy", "collectors", "packs"],
    &["uplink", "node-health", "subscriptions"],
    &["actor-admin"],
    &["admin", "export", "mcp"],
    &["http-server", "compliance", "policy"],
    &["shipper", "api"],
    &["web-console"],
    &["bootstrap"],
    &["simulations", "content"],
    &["watchfire", "workspace-checks", "fuzz"],
    &["shared-build"],
];

/// Dependencies that the layers would allow, but the design does not.
const FORBIDDEN: &[(&str, &[&str])] = &[
    ("traffic", &["unpacking"]),
    ("store", &["host", "coordination"]),
    ("actors", &["host", "coordination"]),
    ("cluster", &["host", "detection", "features", "models", "rules", "parsers"]),
    ("detection", &["incidents"]),
    ("watchfire", &["actors"]),
];

/// The engine crates, which contain the decision logic and perform no I/O.
const ENGINE: [&str; 26] = [
    "activities",
    "investigator",
    "pretrained",
    "built-in",
    "models",
    "features",
    "rules",
    "budgets",
    "erasure",
    "data-quality",
    "search",
    "enrichment",
    "domain",
    "identity",
    "incidents",
    "fitting",
    "entities",
    "formatting",
    "flow-control",
    "parsers",
    "indicators",
    "detection",
    "learning",
    "coordination",
    "forecast",
    "response",
];

/// Crates that would let engine code block, connect or write. They must not appear even
/// transitively.
const FOREIGN: &[&str] = &[
    "tokio",
    "ractor",
    "openraft",
    "redb",
    "mio",
    "async-std",
    "smol",
    "hyper",
    "reqwest",
    "socket2",
    "rayon",
    "rand",
];

/// The external crates that engine crates may use, each with its users and the reason.
const ALLOWED: &[(&str, &[&str], &str)] = &[
    (
        "derive_more",
        &[
            "coordination",
            "domain",
            "features",
            "flow-control",
            "incidents",
            "indicators",
            "models",
            "response",
            "search",
        ],
        "derives `Display`, `Debug` and `From`",
    ),
    (
        "smart-default",
        &[
            "coordination",
            "data-quality",
            "detection",
            "domain",
            "entities",
            "features",
            "incidents",
            "parsers",
            "pretrained",
            "response",
        ],
        "derives `Default`",
    ),
    (
        "strum",
        &[
            "coordination",
            "domain",
            "features",
            "flow-control",
            "incidents",
            "parsers",
            "pretrained",
            "response",
        ],
        "derives the names and lists of variants",
    ),
    (
        "serde",
        &[
            "activities",
            "data-quality",
            "erasure",
            "search",
            "domain",
            "enrichment",
            "fitting",
            "entities",
            "pretrained",
            "flow-control",
            "parsers",
            "indicators",
            "learning",
            "coordination",
            "forecast",
            "response",
            "models",
            "features",
            "rules",
            "detection",
            "incidents",
        ],
        "nouns are stored and sent",
    ),
    (
        "thiserror",
        &[
            "budgets",
            "erasure",
            "search",
            "domain",
            "enrichment",
            "entities",
            "pretrained",
            "parsers",
            "indicators",
            "learning",
            "coordination",
            "forecast",
            "response",
            "models",
            "features",
            "rules",
            "detection",
            "incidents",
        ],
        "error enums without boilerplate",
    ),
    (
        "utoipa",
        &[
            "domain",
            "flow-control",
            "coordination",
            "forecast",
            "learning",
            "pretrained",
            "search",
            "models",
            "features",
            "rules",
            "detection",
        ],
        "schemas of the types that the API returns",
    ),
    ("bincode", &["domain"], "the codec of everything stored; used in one file"),
    (
        "blake3",
        &["domain", "coordination", "response", "erasure", "models", "rules", "incidents"],
        "ids of threats, bundles and orders are hashes, digests keyed ones",
    ),
    ("crdts", &["coordination", "incidents"], "registers; its maps and sets hold hash maps"),
    ("compact_str", &["domain"], "short texts of events without an allocation each"),
    ("encoding_rs", &["domain"], "text that is not UTF-8"),
    ("serde_bytes", &["search"], "copies the encoded fields of a row at once"),
    (
        "serde_json",
        &["coordination", "search", "domain", "parsers", "indicators", "response", "rules"],
        "JSON records and lists in, fields of rules, playbooks, flags",
    ),
    ("base64", &["activities", "response", "rules"], "encoded commands, and values in URIs"),
    ("csv", &["indicators", "enrichment"], "quoted cells of tables"),
    ("psl", &["features"], "registered domains, from a list that is compiled in"),
    ("maxminddb", &["enrichment"], "GeoIP databases, read from bytes"),
    (
        "ipnet",
        &[
            "rules",
            "search",
            "coordination",
            "indicators",
            "response",
            "enrichment",
            "features",
            "detection",
            "incidents",
        ],
        "networks of sites, indicators, exceptions and protected addresses",
    ),
    ("memchr", &["parsers", "rules"], "finds line ends and strings at memory speed"),
    ("quick-xml", &["parsers"], "Windows events in XML, read without a document tree"),
    ("aho-corasick", &["parsers", "rules"], "finds the texts of many rules in one pass"),
    ("yaml_serde", &["parsers", "rules"], "parsers and rules are written in YAML"),
    (
        "jiff",
        &["search", "formatting", "parsers", "indicators", "response", "incidents"],
        "calendar dates and durations; its clock and time zone files are off",
    ),
    (
        "ndarray",
        &["learning", "entities", "fitting", "models", "features", "detection", "incidents"],
        "matrices of features",
    ),
    ("linfa", &["fitting"], "seeded training; never on the scoring path"),
    ("linfa-clustering", &["fitting"], "k-means; its threads only map rows, so results repeat"),
    ("linfa-logistic", &["fitting"], "logistic regression"),
    ("linfa-reduction", &["fitting"], "PCA, with a fixed seed"),
    ("rand_xoshiro", &["domain", "fitting"], "the seeded generator"),
    ("percent-encoding", &["parsers", "rules", "coordination", "response"], "the URIs of requests"),
    (
        "regex",
        &["search", "parsers", "response"],
        "patterns of parsers and playbooks, in linear time",
    ),
    (
        "jsonschema",
        &["response"],
        "the schema of CACAO; hashing alone calls the getrandom in its graph",
    ),
    ("strsim", &["response", "search"], "names that may be misspelled"),
    ("rsigma-parser", &["rules"], "Sigma's YAML"),
    ("libyaml-rs", &["budgets"], "measures YAML before it is loaded"),
    ("regex-automata", &["parsers"], "the automaton from which a faster matcher is derived"),
    (
        "regex-syntax",
        &["budgets", "parsers", "rules"],
        "what a regular expression needs, to ask it less",
    ),
    (
        "rsigma-eval",
        &["rules"],
        "Sigma's conditions and correlations; matching never calls the getrandom in its graph",
    ),
];

#[test]
fn members_depend_only_on_lower_layers() {
    let graph = DependencyGraph::read();
    let members = graph.members();
    let layer = |name: &str| LAYERS.iter().position(|layer| layer.contains(&name));
    let known: BTreeSet<&str> = LAYERS.concat().into_iter().collect();
    assert_eq!(known, members.keys().copied().collect(), "each member needs a layer");
    for (name, package) in &members {
        let forbidden = FORBIDDEN.iter().find(|(user, _)| user == name).map_or(&[][..], |it| it.1);
        for dependency in &package.dependencies {
            let other = dependency.name.as_str();
            // Tests also use only lower layers, which keeps cycles out of them.
            let is_below = layer(other) < layer(name);
            let is_test = dependency.kind == DependencyKind::Development;
            let leaves_engine =
                ENGINE.contains(name) && layer(other).is_some() && !ENGINE.contains(&other);
            let is_forbidden =
                !is_test && (forbidden.contains(&other) || leaves_engine || other == "testkit");
            assert!(is_below && !is_forbidden, "{name} must not use {other}");
        }
    }
}

#[test]
fn services_do_not_depend_on_interfaces() {
    let graph = DependencyGraph::read();
    let members = graph.members();
    let members_in = |directory: &str| -> Vec<&str> {
        let inside = members
            .iter()
            .filter(|(_, package)| package.manifest_path.as_str().contains(directory));
        inside.map(|(name, _)| *name).collect()
    };
    let services = members_in("node/services/");
    let interfaces = members_in("node/interfaces/");
    assert!(services.contains(&"datapath") && interfaces.contains(&"report"));

    for service in services {
        let reached = graph.transitive_dependencies(service);
        for interface in &interfaces {
            assert!(!reached.contains(*interface), "{service} must not use {interface}");
        }
    }
}

#[test]
fn engine_has_no_runtime_or_storage_dependency() {
    let graph = DependencyGraph::read();
    for name in ENGINE {
        let reached = graph.transitive_dependencies(name);
        // linfa needs both. `ALLOWED` still keeps engine crates from using them directly.
        let is_for_linfa = |it: &str| matches!(it, "rand" | "rayon") && reached.contains("linfa");
        for foreign in FOREIGN.iter().filter(|it| !is_for_linfa(it)) {
            assert!(!reached.contains(foreign), "{name} has {foreign} in its graph");
        }
    }
    // Sanity check: the traversal does find these crates where they are used.
    assert!(
        graph.transitive_dependencies("bootstrap").contains("tokio")
            && graph.transitive_dependencies("store").contains("redb")
    );
}

#[test]
fn production_build_excludes_simulation_code() {
    let tree = |features: &[&str]| {
        let arguments = ["tree", "--locked", "--package=watchfire", "--edges=normal,features"];
        let mut cargo = Command::new(env!("CARGO"));
        let output = cargo.current_dir(root()).args(arguments).args(features).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    let (all, production) = (tree(&[]), tree(&["--no-default-features"]));
    assert!(production.contains("openraft"));
    for marker in ["simulations v", "feature \"sim\"", "tokio feature \"test-util\""] {
        assert!(all.contains(marker) && !production.contains(marker), "{marker}");
    }
}

#[test]
fn engine_dependencies_match_the_allowlist() {
    let graph = DependencyGraph::read();
    let members = graph.members();
    let mut used = BTreeSet::new();
    for name in ENGINE {
        for dependency in &members[name].dependencies {
            let other = dependency.name.as_str();
            if dependency.kind == DependencyKind::Development || members.contains_key(other) {
                continue;
            }
            let listed = ALLOWED.iter().any(|(a, users, _)| *a == other && users.contains(&name));
            assert!(listed, "{name} uses {other}, which is not listed with a reason");
            used.insert((other, name));
        }
    }
    for (name, users, reason) in ALLOWED {
        assert!(!reason.is_empty());
        for member in *users {
            assert!(used.contains(&(*name, *member)), "{member} no longer uses {name}: unlist it");
        }
    }
}
