//! Reads from an event who acted, from where, on which host, and under which other names.

use crate::actor::{Actor, field};
use crate::names::is_personal_account;
use domain::event::{AuthOutcome, Value};
use domain::terms::TermKind;
use domain::timeline::Parties;
use domain::{Body, Event};

/// The fields of CloudTrail with the key that made a call, and with a key that the call created.
const KEY_FIELDS: [&str; 2] =
    ["userIdentity.accessKeyId", "responseElements.accessKey.accessKeyId"];

/// The start of AWS's temporary keys, which belong to a session and cannot be deactivated.
const TEMPORARY_KEY_PREFIX: &str = "ASIA";

/// The fields of auditd with a UID, each with the field that holds its name in an enriched log.
const UID_FIELDS: [(&str, &str); 2] = [("auid", "AUID"), ("uid", "UID")];

/// Returns the text of a [`TermKind::Synonym`]. An `identifier` has no space, but a name may.
pub fn synonym(identifier: impl std::fmt::Display, name: &str) -> String {
    format!("{identifier} {name}")
}

/// Returns the identifier and the name in the text of a [`TermKind::Synonym`].
pub fn split_synonym(text: &str) -> Option<(&str, &str)> {
    text.split_once(' ')
}

/// Passes each of an event's observations to `add`.
pub fn observe(event: &Event, mut add: impl FnMut(TermKind, &str)) {
    let is_logon = match &event.body {
        Body::Authentication(logon) if logon.outcome == AuthOutcome::Success => true,
        // Anyone can fail to log on, from anywhere and under any name.
        Body::Authentication(_) => return,
        _ => false,
    };

    let is_remote_desktop = event.origin.service.starts_with("terminalservices-");
    if is_logon || is_remote_desktop {
        observe_session(event, is_logon, &mut add);
    }
    if is_logon || event.is_from_host_log() || event.is_api_call() {
        observe_account(event, &mut add);
    }
    if event.origin.product == "aws" {
        let keys = KEY_FIELDS.into_iter().filter_map(|path| field(event, path));
        for key in keys.filter(|key| !key.starts_with(TEMPORARY_KEY_PREFIX)) {
            add(TermKind::Key, key);
        }
    }
}

/// Observes the two ends of a logon or of a Remote Desktop session.
fn observe_session(event: &Event, is_logon: bool, add: &mut impl FnMut(TermKind, &str)) {
    let Parties { host, source, destination, .. } = Parties::of(event);
    if !source.is_empty() && source != host {
        add(TermKind::Origin, &source);
    }
    if !destination.is_empty() && (is_logon || destination != host) {
        add(TermKind::Destination, &destination);
    }
}

fn observe_account(event: &Event, add: &mut impl FnMut(TermKind, &str)) {
    match Actor::of(event) {
        Some(actor) if actor.is_federated() => {}
        Some(Actor { principal, sid }) => {
            add(TermKind::Principal, &principal);
            if let Some(sid) = sid {
                add(TermKind::Synonym, &synonym(sid, &principal));
            }
        }
        // The user of a Windows event may be the one to whom something was done.
        None if event.origin.product == "windows" => {}
        None => {
            if let Some(user) = event.user.as_deref().filter(|user| is_personal_account(user)) {
                add(TermKind::Principal, user);
            }
        }
    }

    if event.origin.service == "auditd" {
        for (number, name) in UID_FIELDS {
            if let Some(uid) = event.extra(number).and_then(to_uid)
                && let Some(name) = event.extra(name).and_then(Value::as_str)
                && name != "unset"
            {
                add(TermKind::Synonym, &synonym(uid, name));
            }
        }
    }
}

fn to_uid(value: &Value) -> Option<u32> {
    match value {
        Value::Int(number) => u32::try_from(*number).ok(),
        other => other.as_str()?.parse().ok(),
    }
}
