//! Reads the account that acted in an event, together with its issuer.

use crate::{PrincipalArn, PrincipalKind};
use domain::event::{AuthOutcome, Value, path_after};
use domain::{Body, Event, Text};

/// The start of the SIDs that domains and machines issue, as opposed to those of system services.
const ACCOUNT_SID_PREFIX: &str = "S-1-5-21-";

/// The SID that a process start has in place of its user's.
const NULL_SID: &str = "S-1-0-0";

/// The start of the names of the roles that IAM Identity Center manages.
const FEDERATED_ROLE_PREFIX: &str = "AWSReservedSSO_";

/// The fields outside the Security log that hold the acting user as `DOMAIN\name`.
const WINDOWS_NAME_FIELDS: [&str; 3] = ["User", "SourceUser", "Detection User"];

/// The fields that hold the acting user's SID, the most specific first.
const WINDOWS_SID_FIELDS: [&str; 2] = ["ModifyingUser", "Security_UserID"];

/// The account that acted in one event.
pub struct Actor<'a> {
    /// The account's name with its issuer, such as `CORP\anna`, a SID or an ARN.
    pub principal: String,
    /// The SID, if `principal` is a name. Other events may have only the SID.
    pub sid: Option<&'a str>,
}

impl<'a> Actor<'a> {
    fn new(principal: impl Into<String>) -> Self {
        Self { principal: principal.into(), sid: None }
    }

    /// Returns the Windows or AWS account that acted in `event`, unless that is a service.
    pub fn of(event: &'a Event) -> Option<Self> {
        let outcome = match &event.body {
            Body::Authentication(logon) => Some(logon.outcome),
            _ => None,
        };
        match (event.origin.product.as_str(), outcome) {
            // Anyone can fail to log on under any name.
            (_, Some(AuthOutcome::Failure)) => None,
            ("windows", Some(AuthOutcome::Success)) => windows_actor(event, "Target"),
            // A service starts the processes of a remote logon for its user.
            ("windows", _) => windows_actor(event, "Subject")
                .or_else(|| event.process().and_then(|_| windows_actor(event, "Target"))),
            ("aws", _) => aws_caller(event).map(Self::new),
            _ => None,
        }
    }

    pub fn is_same_as(&self, other: &Self) -> bool {
        self.principal.eq_ignore_ascii_case(&other.principal)
            || self.sid.is_some_and(|sid| sid == other.sid.unwrap_or(&other.principal))
    }

    /// Returns whether this is a role of IAM Identity Center, which many people share.
    pub fn is_federated(&self) -> bool {
        PrincipalArn::parse(&self.principal).is_some_and(|arn| {
            arn.kind == PrincipalKind::Role && arn.name.starts_with(FEDERATED_ROLE_PREFIX)
        })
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
    let sid = part("UserSid").filter(|sid| sid.starts_with("S-1-") && *sid != NULL_SID);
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

/// Returns the text at a dotted path, which leads through the first element of a list. Windows
/// writes a dash for a missing value.
pub fn field<'a>(event: &'a Event, path: &str) -> Option<&'a str> {
    text_at(&event.extra, path).filter(|text| !matches!(*text, "" | "-"))
}

fn text_at<'a>(fields: &'a [(Text, Value)], path: &str) -> Option<&'a str> {
    fields.iter().find_map(|(name, value)| match (path_after(path, name)?, value) {
        ("", value) => value.as_str(),
        (rest, Value::Map(inner)) => text_at(inner, rest),
        (rest, Value::List(items)) => match items.first()? {
            Value::Map(inner) => text_at(inner, rest),
            _ => None,
        },
        _ => None,
    })
}
