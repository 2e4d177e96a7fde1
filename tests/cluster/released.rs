//! Tests that the names which the previous release's manual shows still exist.

use crate::support::cluster::Cluster;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

#[test]
fn groups_of_sources_have_their_counters() {
    let actors = Cluster::start().run("actors --output json");

    for key in ["set_aside", "too_long", "messages"] {
        assert!(actors.contains(&format!("\"{key}\": 0")), "{key}");
    }
}

/// Collects the paths of all keys below `value`, and of the schemas that they refer to.
fn collect_keys(value: &Value, prefix: &str, keys: &mut BTreeSet<String>) {
    for element in value.as_array().into_iter().flatten() {
        collect_keys(element, prefix, keys);
    }
    for (name, child) in value.as_object().into_iter().flatten() {
        match (name.as_str(), child) {
            ("properties", Value::Object(properties)) => {
                for (key, schema) in properties {
                    keys.insert(format!("{prefix}{key}"));
                    collect_keys(schema, &format!("{prefix}{key}."), keys);
                }
            }
            ("$ref", Value::String(target)) => {
                keys.insert(format!("{prefix}#{}", target.rsplit('/').next().unwrap()));
            }
            _ => collect_keys(child, prefix, keys),
        }
    }
}

/// Each line of the golden file has a schema or operation of 0.2.0, and then its keys. Only a
/// release adds to it, so `UPDATE_GOLDEN` does not apply.
#[test]
fn openapi_keeps_released_operations_schemas_and_keys() {
    let spec = Cluster::start().get(0, "/openapi.json");
    let mut current = BTreeMap::<&str, BTreeSet<String>>::new();
    for (name, schema) in spec["components"]["schemas"].as_object().unwrap() {
        collect_keys(schema, "", current.entry(name).or_default());
    }
    for path in spec["paths"].as_object().unwrap().values() {
        for operation in path.as_object().unwrap().values() {
            let id = operation["operationId"].as_str().unwrap();
            collect_keys(&operation["responses"], "", current.entry(id).or_default());
        }
    }

    for line in include_str!("../golden/released_api.txt").lines() {
        let mut words = line.split(' ');
        let name = words.next().unwrap();
        let keys = current.get(name).unwrap_or_else(|| panic!("{name} has disappeared"));
        for key in words {
            assert!(keys.contains(key), "{name} has lost {key}");
        }
    }
}
