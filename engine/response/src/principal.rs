//! Identifies the account that acted in a finding, for playbooks that contain it.
//!
//! A finding's entity is often a host, or a name such as `anna`, which may belong to different
//! people on a Linux machine, in a domain and in each AWS account. A *principal* is an account's
//! name together with its issuer, such as `CORP\anna`, a SID or an ARN. Only the events have that.

use crate::safety::{PrincipalArn, PrincipalKind};
use domain::entity::Entity;
use domain::event::{AuthOutcome, PathTable, Value};
use domain::{Body, Event, FindingClass};

/// The start of the SIDs that domains and machines issue, as opposed to those of system services.
const ACCOUNT_SID_PREFIX: &str = "S-1-5-21-";

/// The start of the names of the roles that IAM Identity Center manages.
const FEDERATED_ROLE_PREFIX: &str = "AWSReservedSSO_";

/// The fields outside the Security log that hold the acting user as `DOMAIN\name`.
const WINDOWS_NAME_FIELDS: [&str; 3] = ["User", "SourceUser", "Detection User"];

/// The fields that hold the acting user's SID, the most specific first.
const WINDOWS_SID_FIELDS: [&str; 2] = ["ModifyingUser", "Security_UserID"];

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

/// The account that acted in one event.
struct Actor<'a> {
    principal: String,
    /// The SID, if `principal` is a name. Other events may have only the SID.
    sid: Option<&'a str>,
}

impl Actor<'_> {
    fn new(principal: impl Into<String>) -> Self {
        Self { principal: principal.into(), sid: None }
    }

    fn is_same_as(&self, other: &Self) -> bool {
        self.principal.eq_ignore_ascii_case(&other.principal)
            || self.sid.is_some_and(|sid| sid == other.sid.unwrap_or(&other.principal))
    }
}

/// Returns the principal of the only account that acted in the `events` of a finding.
pub fn identify(entity: &Entity, class: FindingClass, events: &[Event]) -> Result<String, Error> {
    let mut actors: Vec<_> = events.iter().filter_map(actor).collect();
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
        "aws" => aws_caller(event).is_some_and(|arn| is_federated(&arn)),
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

fn actor(event: &Event) -> Option<Actor<'_>> {
    let outcome = match &event.body {
        Body::Authentication(logon) => Some(logon.outcome),
        _ => None,
    };
    match (event.origin.product.as_str(), outcome) {
        // Anyone can fail to log on under any name.
        (_, Some(AuthOutcome::Failure)) => None,
        ("windows", Some(AuthOutcome::Success)) => windows_actor(event, "Target"),
        ("windows", _) => windows_actor(event, "Subject"),
        ("aws", _) => aws_caller(event).filter(|arn| !is_federated(arn)).map(Actor::new),
        _ => None,
    }
}

/// Returns the user in a Windows event. The Security log names its fields after the user's `role`.
fn windows_actor<'a>(event: &'a Event, role: &str) -> Option<Actor<'a>> {
    let part = |suffix: &str| field(event, &format!("{role}{suffix}"));
    let first_of = |names: &[&str]| names.iter().find_map(|name| field(event, name));
    let named = part("DomainName")
        .zip(part("UserName"))
        .or_else(|| first_of(&WINDOWS_NAME_FIELDS)?.split_once('\\'));
    let Some((domain, name)) = named else {
        let sid = first_of(&WINDOWS_SID_FIELDS)?;
        return sid.starts_with(ACCOUNT_SID_PREFIX).then(|| Actor::new(sid));
    };

    // Services act as `NT AUTHORITY\SYSTEM` or as their machine, which must stay in its domain.
    let sid = part("UserSid").filter(|sid| sid.starts_with("S-1-"));
    let is_service = domain.contains(' ')
        || name.ends_with('$')
        || sid.is_some_and(|sid| !sid.starts_with(ACCOUNT_SID_PREFIX));
    (!is_service).then(|| Actor { principal: format!("{domain}\\{name}"), sid })
}

/// Returns the ARN of the user or role, without the session's name, which an attacker can vary.
fn aws_caller(event: &Event) -> Option<String> {
    if event.origin.service == "guardduty" {
        return guardduty_caller(event);
    }

    let arn = field(event, "userIdentity.arn")?;
    let Some((issuer, _)) = arn.split_once(":assumed-role/") else { return Some(arn.into()) };
    let role = PrincipalArn::parse(arn)?.name;
    Some(format!("{}:role/{role}", issuer.replace(":sts:", ":iam:")))
}

/// Builds the ARN of an API's caller, of whom GuardDuty reports only the name and type.
fn guardduty_caller(event: &Event) -> Option<String> {
    let account = field(event, "accountId")?;
    // A caller from another AWS account may have a namesake in this one.
    let remote = field(event, "service.action.awsApiCallAction.remoteAccountDetails.accountId");
    let is_foreign = remote.is_some_and(|remote| remote != account);
    if is_foreign || field(event, "service.action.actionType")? != "AWS_API_CALL" {
        return None;
    }

    let name = field(event, "resource.accessKeyDetails.userName");
    let resource = match field(event, "resource.accessKeyDetails.userType")? {
        "IAMUser" => format!("user/{}", name?),
        "AssumedRole" => format!("role/{}", name?),
        "Root" => "root".to_owned(),
        _ => return None,
    };
    Some(format!("arn:{}:iam::{account}:{resource}", field(event, "partition")?))
}

/// Returns whether this is an Identity Center role, whose user only their provider can contain.
fn is_federated(arn: &str) -> bool {
    PrincipalArn::parse(arn).is_some_and(|arn| {
        arn.kind == PrincipalKind::Role && arn.name.starts_with(FEDERATED_ROLE_PREFIX)
    })
}

/// Returns the text at a dotted path. Windows writes a dash for a missing value.
fn field<'a>(event: &'a Event, path: &str) -> Option<&'a str> {
    let mut paths = PathTable::default();
    let id = paths.insert(path);
    let text = paths.resolve(&event.extra).get(id).find_map(Value::as_str)?;
    (!matches!(text, "" | "-")).then_some(text)
}
