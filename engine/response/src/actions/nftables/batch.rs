//! A change of the table as one transaction.

use super::table::{NAME, OWNERS, Owner, TURN, Table, address_of, place};
use crate::actions::traffic::Ruling;
use crate::order::Key;
use serde_json::{Value, json};
use std::sync::LazyLock;

/// Where packets are looked at: as they arrive, also those that are only passed on, and as this
/// machine sends its own. Before connections are tracked, so that open ones are cut, too.
const CHAINS: [(&str, &str); 2] = [("arriving", "prerouting"), ("leaving", "output")];

/// The place in a hook that comes before the tracking of connections.
const PRIORITY: i32 = -300;

/// The sets that rules look up, with the type of their elements, for each verdict.
const SETS: [(&str, &[&str], &[&str]); 5] = [
    ("addresses4", &["ipv4_addr"], &["timeout"]),
    ("addresses6", &["ipv6_addr"], &["timeout"]),
    // An address inside of a listed network would be refused, so these are sets of their own.
    ("networks4", &["ipv4_addr"], &["timeout", "interval"]),
    ("networks6", &["ipv6_addr"], &["timeout", "interval"]),
    (
        "connections",
        &["ipv4_addr", "ipv4_addr", "inet_proto", "inet_service", "inet_service"],
        &["timeout", "interval"],
    ),
];

/// The sets of a verdict, and what becomes of the traffic in them. The first that has it decides.
const VERDICTS: [(&str, &str); 2] = [("allowed", "accept"), ("denied", "drop")];

/// What is to be different.
pub(super) struct Change<'a> {
    /// The ruling that it is about.
    pub ruling: &'a Ruling,
    /// Orders that have it in force no longer.
    pub removed: Vec<&'a Owner>,
    /// An order that has it in force from now on, and for how many seconds.
    pub added: Option<(&'a Key, u32)>,
}

/// The input of `nft -j -f -`, which does all of it or nothing.
pub(super) fn text(seen: &Table, change: &Change<'_>) -> String {
    let mut all = Vec::new();
    for owner in &change.removed {
        all.extend(without(OWNERS, &json!(owner.address)));
    }
    if let Some((key, seconds)) = change.added {
        let value = json!(address_of(key));
        all.push(element(OWNERS, &value, seconds, Some(&change.ruling.to_string())));
    }
    let stay = seen.owners_of(change.ruling, None).into_iter();
    let stay = stay.filter(|owner| !change.removed.contains(owner)).map(|owner| owner.seconds);
    let seconds = stay.chain(change.added.map(|(_, seconds)| seconds)).max();
    let (set, value) = place(change.ruling);
    if seen.seconds_of(change.ruling).is_some() {
        all.extend(without(&set, &value));
    }
    all.extend(seconds.map(|seconds| element(&set, &value, seconds, None)));
    let texts = turn(seen).into_iter().map(|value| value.to_string());
    let texts = texts.chain([FRAME.clone()]).chain(all.iter().map(Value::to_string));
    format!(r#"{{"nftables":[{}]}}"#, texts.collect::<Vec<_>>().join(","))
}

/// Takes the next turn, which fails if another change took it. The first makes the table.
fn turn(seen: &Table) -> Vec<Value> {
    let number = |number: u64| element_of(TURN, json!([number]));
    let Some(turn) = seen.turn else {
        return vec![
            json!({ "create": { "table": { "family": "inet", "name": NAME } } }),
            json!({ "add": { "set": named(TURN, json!({ "type": "mark" })) } }),
            json!({ "add": number(1) }),
        ];
    };
    let next = (turn + 1) % u64::from(u32::MAX);
    vec![json!({ "delete": number(turn) }), json!({ "add": number(next) })]
}

/// The sets, chains and rules as text. Rules are written anew each time: what was changed is right
/// again.
static FRAME: LazyLock<String> =
    LazyLock::new(|| frame().iter().map(Value::to_string).collect::<Vec<_>>().join(","));

/// How many rules there are.
pub(super) static RULES: LazyLock<usize> = LazyLock::new(|| rules().len());

fn frame() -> Vec<Value> {
    let owners = json!({ "type": "ipv6_addr", "flags": ["timeout"] });
    let mut all = vec![json!({ "add": { "set": named(OWNERS, owners) } })];
    for (verdict, _) in VERDICTS {
        for (set, kinds, flags) in SETS {
            let kind = if let [one] = kinds { json!(one) } else { json!(kinds) };
            let set = named(&format!("{verdict}-{set}"), json!({ "type": kind, "flags": flags }));
            all.push(json!({ "add": { "set": set } }));
        }
    }
    for (chain, hook) in CHAINS {
        let hook = json!({ "type": "filter", "hook": hook, "prio": PRIORITY, "policy": "accept" });
        let chain = json!({ "chain": named(chain, hook) });
        all.extend([json!({ "add": chain }), json!({ "flush": chain })]);
    }
    all.extend(rules());
    all
}

/// A field of a packet's header.
fn field(protocol: &str, name: &str) -> Value {
    json!({ "payload": { "protocol": protocol, "field": name } })
}

fn rules() -> Vec<Value> {
    let connection = json!({ "concat": [
        field("ip", "saddr"),
        field("ip", "daddr"),
        // Not `meta l4proto`: nft 1.0.6 swaps the order of its one byte, which Linux 7.3 refuses.
        field("ip", "protocol"),
        field("th", "sport"),
        field("th", "dport"),
    ] });
    let mut looked_up = vec![("connections", connection)];
    for (set, protocol) in
        [("addresses4", "ip"), ("networks4", "ip"), ("addresses6", "ip6"), ("networks6", "ip6")]
    {
        looked_up.extend(["saddr", "daddr"].map(|end| (set, field(protocol, end))));
    }
    let mut all = Vec::new();
    for (chain, _) in CHAINS {
        for (verdict, then) in VERDICTS {
            for (set, left) in &looked_up {
                let right = format!("@{verdict}-{set}");
                let matches = json!({ "match": { "op": "==", "left": left, "right": right } });
                let expr = json!([matches, { then: null }]);
                let rule = json!({ "family": "inet", "table": NAME, "chain": chain, "expr": expr });
                all.push(json!({ "add": { "rule": rule } }));
            }
        }
    }
    all
}

/// An object of our table with its name.
fn named(name: &str, mut object: Value) -> Value {
    object["family"] = json!("inet");
    object["table"] = json!(NAME);
    object["name"] = json!(name);
    object
}

fn element_of(set: &str, elements: Value) -> Value {
    json!({ "element": named(set, json!({ "elem": elements })) })
}

fn element(set: &str, value: &Value, seconds: u32, comment: Option<&str>) -> Value {
    let mut element = json!({ "val": value, "timeout": seconds.max(1) });
    if let Some(comment) = comment {
        element["comment"] = json!(comment);
    }
    json!({ "add": element_of(set, json!([{ "elem": element }])) })
}

/// Takes an element out that may have lapsed by now: to delete what is not there would undo the
/// whole transaction, so it is added before.
fn without(set: &str, value: &Value) -> [Value; 2] {
    let element = element_of(set, json!([value]));
    [json!({ "add": element }), json!({ "delete": element })]
}
