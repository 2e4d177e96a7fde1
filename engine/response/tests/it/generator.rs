//! Generates arbitrary playbooks, with steps of every kind that lead only to later steps.

use proptest::prelude::*;
use response::document::EXTENSION;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The random parameters of a step: its kind, its successors and its option flags.
#[derive(Clone, Debug)]
pub struct StepSpec {
    kind: u8,
    edges: [u8; 4],
    flags: u8,
}

pub fn specs() -> impl Strategy<Value = Vec<StepSpec>> {
    let spec = (0..8_u8, any::<[u8; 4]>(), any::<u8>());
    prop::collection::vec(
        spec.prop_map(|(kind, edges, flags)| StepSpec { kind, edges, flags }),
        1..8,
    )
}

fn id(kind: &str, n: usize) -> String {
    format!("{kind}--00000000-0000-4000-8000-{n:012}")
}

const KINDS: [&str; 8] = [
    "action",
    "action",
    "action",
    "parallel",
    "if-condition",
    "while-condition",
    "switch-condition",
    "playbook-action",
];

fn end() -> String {
    id("end", 1)
}

fn action(command: &str, text: &str, next: &str) -> Value {
    let commands = [json!({ "type": command, "command": text })];
    json!({ "type": "action", "agent": id("ssh", 1), "commands": commands, "on_completion": next })
}

fn wrap_steps(steps: Value, n: usize, start: &str) -> Value {
    let mut playbook = json!({
        "type": "playbook", "spec_version": "cacao-2.0", "id": id("playbook", n), "name": "p",
        "created_by": id("identity", 1), "created": "2026-01-01T00:00:00.000Z",
        "modified": "2026-01-01T00:00:00.000Z", "workflow_start": id("start", 1),
        "playbook_variables": { "__shared__": { "type": "integer", "value": "0" } },
        "workflow": steps,
        "agent_definitions": {
            id("ssh", 1): { "type": "ssh", "name": "a", "address": { "ipv4": ["192.0.2.1"] } },
        },
    });
    playbook["workflow"][id("start", 1)] = json!({ "type": "start", "on_completion": start });
    playbook["workflow"][end()] = json!({ "type": "end" });
    playbook
}

/// Returns the playbook that the steps of [`playbook`] call.
pub fn called() -> Value {
    let step = id("action", 99);
    wrap_steps(json!({ &step: action("ssh", "called", &end()) }), 2, &step)
}

/// Builds a playbook. If `shared` is set, loops use a shared variable and arbitrary bodies.
/// Otherwise each loop has its own variable and body.
pub fn playbook(specs: &[StepSpec], shared: bool) -> Value {
    let name =
        |n: usize| specs.get(n).map_or_else(end, |spec| id(KINDS[usize::from(spec.kind)], n + 1));
    let mut steps = json!({});
    for (n, spec) in specs.iter().enumerate() {
        let edge = |w: usize| name(n + 1 + usize::from(spec.edges[w]) % (specs.len() - n));
        let mut step = match KINDS[usize::from(spec.kind)] {
            "action" if spec.kind == 0 => action("manual", &format!("look {n}"), ""),
            "action" => action("ssh", &format!("do {n}"), ""),
            "parallel" => json!({ "next_steps": [edge(0), edge(1)] }),
            "if-condition" => {
                let condition = "__shared__:value = 0";
                json!({ "condition": condition, "on_true": edge(0), "on_false": edge(1) })
            }
            "while-condition" if shared => {
                json!({ "condition": "__shared__:value < 2", "on_true": edge(0) })
            }
            "while-condition" => {
                let body = id("action", 100 + n);
                steps[&body] = action("ssh", &format!("poll {n}"), &end());
                steps[&body]["out_args"] = json!(["__own__"]);
                json!({ "condition": "__own__:value < 2", "on_true": body,
                        "step_variables": { "__own__": { "type": "integer", "value": "0" } } })
            }
            "switch-condition" => {
                json!({
                    "switch": "__shared__:value", "cases": { "0": edge(0), "default": edge(1) }
                })
            }
            _ => json!({ "playbook_id": id("playbook", 2) }),
        };
        step["type"] = json!(KINDS[usize::from(spec.kind)]);
        step.as_object_mut().unwrap().remove("on_completion");
        match spec.flags % 4 {
            0 => {
                step["on_success"] = json!(edge(2));
                step["on_failure"] = json!(edge(3));
            }
            1 => step["on_success"] = json!(edge(2)),
            _ => step["on_completion"] = json!(edge(2)),
        }
        if spec.flags & 4 > 0 {
            step["delay"] = json!(1000 * (n + 1));
        }
        if spec.flags & 8 > 0 {
            step["timeout"] = json!(90_000);
        }
        if spec.flags & 0x70 == 0x70 {
            step["step_extensions"] = json!({ EXTENSION: { "approval": {} } });
        }
        if shared && spec.kind == 1 {
            step["out_args"] = json!(["__shared__"]);
        }
        steps[name(n)] = step;
    }
    let mut playbook = wrap_steps(steps, 1, &name(0));
    if specs[0].flags & 0x80 > 0 {
        playbook["workflow_exception"] = json!(name(specs.len() - 1));
    }
    remove_unreachable(playbook)
}

fn remove_unreachable(mut playbook: Value) -> Value {
    let mut open = vec![playbook["workflow_start"].clone(), playbook["workflow_exception"].clone()];
    let mut reached = BTreeSet::new();
    while let Some(found) = open.pop() {
        match found {
            Value::String(id) => {
                if let Some(step) = playbook["workflow"].get(&id).filter(|_| !reached.contains(&id))
                {
                    open.push(step.clone());
                    reached.insert(id);
                }
            }
            Value::Object(all) => open.extend(all.into_iter().map(|(_, value)| value)),
            Value::Array(all) => open.extend(all),
            _ => {}
        }
    }
    playbook["workflow"].as_object_mut().unwrap().retain(|id, _| reached.contains(id));
    playbook
}
