//! Parses indicators from STIX 2.1 bundles.

use crate::read::{Reading, joined, why};
use crate::value::Value;
use crate::{Says, Together, pattern, time};
use serde::Deserialize;
use threat::entity::hash_bytes;

/// A bundle object. Other object types lack these fields or use the names for other purposes.
#[derive(Deserialize)]
pub(crate) struct Object {
    #[serde(rename = "type", default)]
    kind: String,
    #[serde(default)]
    id: String,
    pattern: Option<String>,
    pattern_type: Option<String>,
    #[serde(default)]
    revoked: bool,
    confidence: Option<u8>,
    valid_from: Option<String>,
    valid_until: Option<String>,
    #[serde(default)]
    name: String,
    #[serde(default)]
    description: String,
}

pub(crate) fn read(objects: &[Object], reading: &mut Reading<'_>) {
    for object in objects.iter().filter(|object| object.kind == "indicator") {
        let pattern = object.pattern.as_deref().unwrap_or_default();
        if object.revoked {
            reading.leave(why::WITHDRAWN, &object.id, pattern);
            continue;
        }
        if object.pattern_type.as_deref().is_some_and(|of| of != "stix") {
            reading.leave(why::OTHER_TYPE, &object.id, pattern);
            continue;
        }
        let says = Says {
            confidence: object.confidence,
            from: object.valid_from.as_deref().and_then(time::parse),
            until: object.valid_until.as_deref().and_then(time::parse),
            ..Says::new(&joined([object.name.as_str(), object.description.as_str()]))
        };
        match pattern::parse(pattern) {
            Err(why) => reading.leave(why::PATTERN, &object.id, &why),
            Ok(ways) => {
                for (number, way) in ways.into_iter().enumerate() {
                    // The group ID must differ from that of every other pattern in any file.
                    let group = hash_bytes(format!("{}/{number}", object.id).as_bytes()) as u32;
                    take(&object.id, way, &says, group, reading);
                }
            }
        }
    }
}

/// Accepts one alternative, whose values must all occur in the same event.
fn take(id: &str, way: Result<Vec<Value>, String>, says: &Says, group: u32, to: &mut Reading<'_>) {
    let values = match way {
        Ok(values) => values,
        Err(why) => return to.leave(why::PATTERN, id, &why),
    };
    // Any one hash identifies a file.
    let files = values.iter().all(|value| matches!(value, Value::File(_)));
    let of = u8::try_from(values.len()).unwrap_or(u8::MAX);
    let together = (of > 1 && !files).then_some(Together { group, of });
    if together.is_some()
        && let Some(refused) = values.iter().find_map(Value::refusal)
    {
        // The group could never be complete without the rejected value.
        return to.leave(refused.words(), id, &values[0].to_string());
    }
    for value in values {
        to.take(id, value, Says { together, ..says.clone() });
    }
}
