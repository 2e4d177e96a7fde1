//! Identifies the account that acted in a finding, for playbooks that contain it.
//!
//! A finding's entity is often a host, or a name such as `anna`, which may belong to different
//! people on a Linux machine, in a domain and in each AWS account. A *principal* is an account's
//! name together with its issuer, such as `CORP\anna`, a SID or an ARN. Only the events have that.

use domain::entity::Entity;
use domain::event::AuthOutcome;
use domain::{Body, Event, FindingClass};
use identity::Actor;

/// The reason that a finding has no principal.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("the finding shows no domain or cloud account that acted: set `principal` yourself")]
    Unnamed,
    #[error("both {0:?} and {1:?} acted in the finding: set `principal` to one of them")]
    Ambiguous(String, String),
    #[error("no reachable node has the finding's events: try again, or set `principal` yourself")]
    NoEvents,
    #[error("{0:?} acted, but some of the finding's events cannot be checked: set `principal`")]
    Unconfirmed(String),
}

/// Returns the principal of the only account that acted in the `events` of a finding.
pub fn identify(entity: &Entity, class: FindingClass, events: &[Event]) -> Result<String, Error> {
    // The user of a federated role can only be contained at their identity provider.
    let mut actors: Vec<_> =
        events.iter().filter_map(Actor::of).filter(|actor| !actor.is_federated()).collect();
    // An actor with both a name and a SID can be compared with all others.
    actors.sort_by_key(|actor| actor.sid.is_none());
    if let Some(first) = actors.first() {
        return match actors.iter().find(|other| !first.is_same_as(other)) {
            Some(other) => Err(Error::Ambiguous(first.principal.clone(), other.principal.clone())),
            None => Ok(first.principal.clone()),
        };
    }

    // An account whose password is being guessed has done nothing.
    let is_reliable = class != FindingClass::BruteForce
        && events.iter().all(has_verified_name)
        && events.iter().any(shows_access);
    match entity {
        Entity::User(name) if is_reliable && name.contains('@') => Ok(name.to_string()),
        _ => Err(Error::Unnamed),
    }
}

/// Returns whether an identity provider vouches for the event's user name. A host logs whatever was
/// typed, and an application may let anyone register under any mail address.
fn has_verified_name(event: &Event) -> bool {
    match event.origin.product.as_str() {
        "azure" | "gcp" | "m365" | "okta" => true,
        "aws" => Actor::of(event).is_some_and(|actor| actor.is_federated()),
        _ => false,
    }
}

/// Returns whether an event shows that someone had access to its account.
fn shows_access(event: &Event) -> bool {
    if let Body::Authentication(logon) = &event.body {
        return logon.outcome == AuthOutcome::Success;
    }

    // Identity providers log parts of a failed sign-in as calls. In AWS, even a denied call has
    // valid credentials.
    let status = event.api_call().and_then(|call| call.status);
    event.origin.product == "aws" || status.is_none_or(|status| status == "success")
}
