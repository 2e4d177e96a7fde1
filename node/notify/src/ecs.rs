//! ECS, the Elastic Common Schema.

use super::change::Change;
use super::parties::{Parties, activity, of_ten};
use jiff::Timestamp as Instant;
use pipeline::findings::view::{level, status};
use serde_json::{Map, Value, json};
use threat::Timestamp;

/// The ECS version of the documents.
const VERSION: &str = "8.17.0";

fn time(at: Timestamp) -> Value {
    Instant::from_millisecond(at.millis()).map_or(Value::Null, |at| at.to_string().into())
}

/// Formats a finding as an ECS document.
pub fn document(change: &Change) -> Value {
    let record = &change.record;
    let parties = Parties::of(record);
    let (class, rules) =
        (record.class, record.rules.iter().map(|rule| &**rule).collect::<Vec<_>>());
    let mut all = json!({
        "@timestamp": time(record.last_seen),
        "ecs": { "version": VERSION },
        "message": format!("{}: {}", class.title(), record.entity),
        "event": {
            "kind": "alert", "category": ["intrusion_detection"], "type": ["info"],
            "module": "watchfire", "dataset": "watchfire.finding", "provider": "watchfire",
            "id": change.id(), "action": class.name(), "severity": of_ten(record.gravity()),
            "start": time(record.first_seen), "end": time(record.last_seen),
        },
        "observer": { "vendor": "Watchfire", "product": "Watchfire", "version": host::VERSION },
        "watchfire": {
            "finding": record.id.to_string(), "change": activity(change.activity),
            "severity": level(record.gravity()), "status": status(record.status()),
            "verdicts": record.verdicts(), "score": record.score,
            "targets": record.targets.iter().map(|target| &**target).collect::<Vec<_>>(),
        },
    });
    if !rules.is_empty() {
        all["rule"] = json!({ "name": rules });
    }
    if let Some(technique) = &record.technique {
        all["threat"] = json!({ "framework": "MITRE ATT&CK", "technique": { "id": [technique] } });
    }
    let party = |ip: Option<std::net::IpAddr>, host: &Option<String>, port: Option<u16>| {
        let mut party = Map::new();
        if let Some(address) = ip.map(|ip| ip.to_string()).or_else(|| host.clone()) {
            party.insert("address".into(), address.into());
        }
        party.extend(ip.map(|ip| ("ip".into(), ip.to_string().into())));
        party.extend(host.as_ref().map(|host| ("domain".into(), host.clone().into())));
        party.extend(port.map(|port| ("port".into(), port.into())));
        (!party.is_empty()).then_some(Value::Object(party))
    };
    let parties = [
        ("source", party(parties.source_ip, &parties.source_host, None)),
        ("destination", party(parties.target_ip, &parties.target_host, parties.port)),
        ("user", parties.user.map(|name| json!({ "name": name }))),
    ];
    for (name, party) in parties {
        if let Some(party) = party {
            all[name] = party;
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{golden, hostile, record};
    use threat::Severity;

    #[test]
    fn documents_are_as_the_schema_has_them() {
        let ordinary = document(&Change::since(None, record("10.0.0.5", Severity::High)));
        let hostile = document(&Change::since(None, hostile()));
        golden("ecs.jsonl", &format!("{ordinary:#}\n{hostile:#}\n"));
    }
}
