//! Reads the calls and sign-ins of clouds and identity providers, and the logons of appliances.

use super::{Action, Layer, clip};
use domain::Event;
use domain::event::{ApiCall, AuthActivity, Authentication};
use domain::party::PartyKind;
use domain::timeline::Parties;
use identity::field;
use incidents::investigation::StepKind;

/// The field of CloudTrail with the key that made a call.
pub(crate) const ACCESS_KEY_FIELD: &str = "userIdentity.accessKeyId";

/// The operations that create an account or a credential, each with the words before the name of
/// its resource. Those of Google Cloud have a versioned prefix.
const CREATIONS: [(&str, PartyKind, &str); 11] = [
    ("CreateUser", PartyKind::Account, ""),
    ("CREATE_USER", PartyKind::Account, ""),
    ("Add user", PartyKind::Account, ""),
    ("user.lifecycle.create", PartyKind::Account, ""),
    ("user.account.privilege.grant", PartyKind::Account, ""),
    ("CreateLoginProfile", PartyKind::Credential, "console password of "),
    ("CreateServiceAccountKey", PartyKind::Credential, "key of "),
    ("Add service principal credentials", PartyKind::Credential, "secret of "),
    ("system.api_token.create", PartyKind::Credential, "API token "),
    ("user.mfa.factor.activate", PartyKind::Credential, "second factor of "),
    ("User registered security info", PartyKind::Credential, "second factor of "),
];

/// The other operations whose effect is lasting access.
const GRANTS: [&str; 6] = [
    "CreateAccessKey",
    "CreateRole",
    "PutUserPolicy",
    "AttachUserPolicy",
    "AttachRolePolicy",
    "Add member to role",
];

/// The operations that hand out the content of files, mail, repositories or secrets.
const TRANSFERS: [&str; 8] = [
    "GetObject",
    "GetSecretValue",
    "storage.objects.get",
    "FileDownloaded",
    "FileSyncDownloadedFull",
    "MailItemsAccessed",
    "git.clone",
    "repo.download_zip",
];

/// Okta's operations that succeed although the sign-in does not.
const PROMPTS: [&str; 2] =
    ["system.push.send_factor_verify_push", "user.mfa.okta_verify.deny_push"];

/// The verbs of the operations that change nothing.
const READING_VERBS: [&str; 8] =
    ["get", "list", "describe", "lookup", "search", "head", "auth", "evaluate"];

fn is_operation(call: &ApiCall<'_>, name: &str) -> bool {
    let prefix = call.operation.trim_end_matches('.').strip_suffix(name);
    prefix.is_some_and(|prefix| prefix.is_empty() || prefix.ends_with('.'))
}

fn kind(call: &ApiCall<'_>) -> StepKind {
    let verb = call.operation.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
    let mut additions = CREATIONS.iter().map(|(name, ..)| *name).chain(GRANTS);

    if call.status.is_some_and(|status| status != "success") || PROMPTS.contains(&call.operation) {
        StepKind::Attempt
    } else if additions.any(|name| is_operation(call, name)) {
        StepKind::Addition
    } else if TRANSFERS.iter().any(|name| is_operation(call, name)) {
        StepKind::Transfer
    } else if READING_VERBS.iter().any(|reading| verb.starts_with(reading)) {
        StepKind::Look
    } else {
        StepKind::Change
    }
}

/// Returns whether a name stands for all callers without credentials.
pub(crate) fn is_anonymous(account: &str) -> bool {
    account.eq_ignore_ascii_case("anonymous") || account.eq_ignore_ascii_case("ANONYMOUS_PRINCIPAL")
}

pub(super) fn read_call(event: &Event, parties: Parties) -> Option<Action> {
    let call = event.api_call()?;
    // Whoever reads a public bucket has taken nothing that was private.
    let is_anonymous = is_anonymous(&parties.account);
    let kind = match kind(&call) {
        StepKind::Transfer if is_anonymous => StepKind::Look,
        kind => kind,
    };
    let resource = call.resource.unwrap_or(&parties.account).to_owned();

    let new_key = field(event, "responseElements.accessKey.accessKeyId");
    let created = CREATIONS.iter().find(|(name, ..)| is_operation(&call, name));
    let creation = (new_key.map(|key| (PartyKind::Key, clip(key))))
        .or_else(|| created.map(|(_, kind, words)| (*kind, clip(&format!("{words}{resource}")))));

    // An enumeration is one step, however many resources it covers.
    let is_enumeration = matches!(kind, StepKind::Look | StepKind::Attempt);
    let object = format!("{} {}", call.operation, if is_enumeration { "" } else { &resource });
    Some(Action {
        session: field(event, ACCESS_KEY_FIELD).map(clip).unwrap_or_default(),
        creation: creation.filter(|_| kind == StepKind::Addition),
        granted_key: field(event, "responseElements.credentials.accessKeyId").map(clip),
        ..Action::new(Layer::Service, kind, parties, &object)
    })
}

pub(super) fn read_logon(logon: &Authentication, parties: Parties) -> Option<Action> {
    let service = logon.service.as_deref().unwrap_or_default();
    let is_logon = logon.activity == AuthActivity::Logon && !parties.source.is_empty();
    is_logon.then(|| Action::new(Layer::Service, StepKind::Logon, parties, service))
}
