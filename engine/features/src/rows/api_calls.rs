//! Features of an API call: its operation, region and client, and how they compare with the
//! principal's history.

use crate::rows::FeatureRow;
use crate::window_fields::{WindowField, WindowValues};
use domain::Event;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::ApiCall;

/// User agent bytes inspected. The client names itself first, and attackers control the length.
const MAX_AGENT_BYTES: usize = 256;

/// The numeric columns, in schema order.
const COLUMNS: [WindowField; 8] = [
    WindowField::ApiCalls10m,
    WindowField::ApiOperations10m,
    WindowField::ApiDenied10m,
    WindowField::ApiNewOperations10m,
    WindowField::ApiNewOperation,
    WindowField::ApiNewRegion,
    WindowField::ApiNewNetwork,
    WindowField::ApiNewUserAgent,
];

/// Appends a call's features to `row`, in the order of its schema.
pub(crate) fn fill(event: &Event, window: &WindowValues, row: &mut FeatureRow) {
    let call = event.api_call().unwrap_or_default();
    for field in COLUMNS {
        row.number(window.get(field));
    }

    row.category(Some(call.operation));
    row.category(call.service.or(Some(&event.origin.service)));
    row.category(call.region);
    row.category(call.status);
    row.category(call.user_agent.map(client_name).as_deref());
}

/// Returns a hash that identifies the operation. Services reuse names such as `ListTags`.
pub(crate) fn operation_hash(call: &ApiCall<'_>) -> u64 {
    let service = hash_bytes(call.service.unwrap_or_default().as_bytes());
    mix64(service) ^ hash_bytes(call.operation.as_bytes())
}

/// Returns a hash that is equal for the repeats of a call, or 0 if the event is not an API call. It
/// includes the principal, because many principals share one source address.
///
/// It is part of the key under which a source's similar events are counted.
pub(crate) fn repeat_hash(event: &Event) -> u64 {
    let Some(call) = event.api_call() else { return 0 };

    let mut hash = operation_hash(&call);
    for part in [event.user.as_deref(), call.region, call.status] {
        hash = mix64(hash ^ hash_bytes(part.unwrap_or_default().as_bytes()));
    }
    hash
}

/// Returns the client software in a user agent, without versions and IDs. That is the first
/// product, except for browsers, which all start with the same one. For example,
/// `aws-cli/2.15.0 Python/3.11` gives `aws cli`.
pub(crate) fn client_name(agent: &str) -> String {
    let mut agent = &agent[..agent.floor_char_boundary(MAX_AGENT_BYTES)];
    if !agent.contains("Mozilla/") {
        agent = agent.split(['/', ' ']).find(|part| !part.is_empty()).unwrap_or(agent);
    }

    // A name may have one digit, as `Boto3` does, unless it looks like a hexadecimal ID.
    let is_name = |word: &&str| {
        let digits = word.bytes().filter(u8::is_ascii_digit).count();
        let is_id = digits > 0 && word.bytes().all(|byte| byte.is_ascii_hexdigit());
        word.starts_with(char::is_alphabetic) && digits <= 1 && !is_id
    };
    agent.split(|c: char| !c.is_alphanumeric()).filter(is_name).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_name_omits_versions_and_ids() {
        for (agent, name) in [
            ("[aws-cli/2.15.0 Python/3.11.6 command/s3.ls]", "aws cli"),
            ("Boto3/1.34.2 Python/3.12", "Boto3"),
            ("deployer_0b1c2d3e-ab1c-4f00", "deployer"),
            ("Mozilla/5.0 (X11; Linux x86_64) Firefox/128.0", "Mozilla Linux Firefox"),
            ("", ""),
        ] {
            assert_eq!(client_name(agent), name, "{agent}");
        }
    }
}
