//! Narrows a proposed exception to the actors and objects of its finding.
//!
//! A finding about a domain controller covers every administrator there. Without a filter, calling
//! one change expected would hide the same change by an intruder.

use domain::{Body, Event, Example, Text};
use pipeline::stored_record;
use search::quote;
use std::collections::BTreeSet;

/// The fields of host and cloud logs that name the acting account or program.
const ACTOR_FIELDS: [&str; 6] =
    ["SubjectUserName", "User", "SourceImage", "ParentImage", "ParentProcessName", "auid"];

/// The fields that name what was acted on. Those that differ each time, such as IDs, are left out.
const OBJECT_FIELDS: [&str; 13] = [
    "TargetUserName",
    "MemberSid",
    "Image",
    "NewProcessName",
    "TargetImage",
    "TargetObject",
    "ObjectName",
    "ObjectDN",
    "ServiceName",
    "TaskName",
    "ShareName",
    "exe",
    "eventName",
];

/// The activities in one filter. Further ones stay reported, and can be suppressed later.
const MAX_ACTIVITIES: usize = 4;

const MAX_VALUE_BYTES: usize = 200;

/// Returns the filter that matches the actors and objects of `examples`. Connections and logons get
/// none, because the exception's host and address already name their parties.
pub fn activity_filter<'a>(examples: impl IntoIterator<Item = &'a Example>) -> Option<Text> {
    let events = examples.into_iter().filter_map(|example| stored_record::decode(&example.raw));
    let activities: BTreeSet<String> = events.filter_map(|event| conditions(&event)).collect();

    let alternatives: Vec<String> = match activities.len() {
        0 => return None,
        1 => activities.into_iter().collect(),
        _ => activities.iter().take(MAX_ACTIVITIES).map(|all| format!("({all})")).collect(),
    };
    Some(alternatives.join(" OR ").into())
}

fn conditions(event: &Event) -> Option<String> {
    if event.body != Body::Generic {
        return None;
    }

    let untyped = |name: &'static str| Some((name, event.extra(name)?.as_str()?));
    let mut fields: Vec<_> =
        ACTOR_FIELDS.into_iter().chain(OBJECT_FIELDS).filter_map(untyped).collect();
    if let Some(user) = event.user.as_deref()
        && !fields.iter().any(|(_, value)| value.eq_ignore_ascii_case(user))
    {
        fields.insert(0, ("user", user));
    }
    fields.retain(|(_, value)| !matches!(*value, "" | "-") && value.len() <= MAX_VALUE_BYTES);

    let terms: Vec<String> =
        fields.iter().map(|(name, value)| format!("{name}:{}", quote(value))).collect();
    (!terms.is_empty()).then(|| terms.join(" "))
}
