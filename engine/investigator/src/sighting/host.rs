//! Reads the logons, commands and changes in the logs of Linux and Windows.

use super::{Action, Layer, clip};
use crate::case::{Case, is_internal};
use domain::event::{AuthActivity, AuthOutcome, Authentication};
use domain::party::PartyKind;
use domain::timeline::Parties;
use domain::{Body, Text};
use incidents::investigation::StepKind;
use rules::EventView;
use search::field_text;

/// The Linux programs whose messages report a change of an account or a job.
pub(crate) const CHANGING_PROGRAMS: [&str; 7] =
    ["useradd", "usermod", "userdel", "gpasswd", "passwd", "chpasswd", "crontab"];

/// The Windows events of process starts, logons and logoffs.
pub(crate) const WINDOWS_SESSIONS: [i64; 5] = [1, 4_688, 4_624, 4_634, 4_647];

const ACCOUNT_CREATED: i64 = 4_720;

/// The events of a new service, a new task, a reset password and a new member of a group.
const WINDOWS_ADDITIONS: [i64; 7] = [4_697, 7_045, 4_698, 4_724, 4_728, 4_732, 4_756];

/// The above, and those of an enabled or deleted account and a cleared log.
pub(crate) const WINDOWS_CHANGES: [i64; 11] =
    [ACCOUNT_CREATED, 4_697, 7_045, 4_698, 4_724, 4_728, 4_732, 4_756, 4_722, 4_726, 1_102];

/// The values of `LogonType` at the console and over Remote Desktop.
const DESKTOP_LOGONS: [&str; 4] = ["2", "7", "10", "11"];

/// The starts of the PAM services with which people log on at the machine itself.
const CONSOLE_SERVICES: [&str; 4] = ["login", "gdm", "lightdm", "sddm"];

pub(super) fn read(view: &EventView<'_>, parties: Parties, case: &Case) -> Option<Action> {
    let event = view.event();
    let mut action = match &event.body {
        Body::Authentication(logon) if logon.activity == AuthActivity::Switch => {
            read_switch(view, logon, parties)?
        }
        Body::Authentication(logon) => return read_session(view, logon, parties, case),
        _ if let Some(process) = event.process() => {
            let command = Some(process.command_line).filter(|line| !line.is_empty());
            Action::new(Layer::Host, StepKind::Command, parties, command.unwrap_or(process.program))
        }
        _ if event.origin.product == "windows" => read_windows_change(view, parties)?,
        _ => read_linux_change(view, parties)?,
    };
    action.session = first_of(view, &["SubjectLogonId", "LogonId", "ses"]);
    Some(action)
}

fn first_of(view: &EventView<'_>, fields: &[&str]) -> Text {
    let mut values = fields.iter().map(|name| field_text(view, name));
    clip(&values.find(|value| !value.is_empty()).unwrap_or_default()).to_lowercase()
}

/// Reads the use of `sudo` or `su`.
fn read_switch(view: &EventView<'_>, switch: &Authentication, parties: Parties) -> Option<Action> {
    let command = field_text(view, "COMMAND");
    let kind = match switch.outcome {
        AuthOutcome::Failure => StepKind::Attempt,
        // PAM repeats each use of `sudo`, without the command.
        _ if command.is_empty() => return None,
        _ => StepKind::Command,
    };
    Some(Action::new(Layer::Host, kind, parties, &command))
}

/// Reads a logon or a logoff.
fn read_session(
    view: &EventView<'_>,
    logon: &Authentication,
    parties: Parties,
    case: &Case,
) -> Option<Action> {
    if logon.outcome == AuthOutcome::Failure || logon.is_scheduled() {
        return None;
    }
    let is_logoff = logon.activity == AuthActivity::Logoff;
    let is_remote = !parties.source.is_empty() && parties.source != parties.host;

    let is_interactive = if view.event().origin.product == "windows" {
        let logon_type = field_text(view, "LogonType");
        DESKTOP_LOGONS.contains(&logon_type.as_str()) || (is_logoff && logon_type.is_empty())
    } else {
        let service = logon.service.as_deref().unwrap_or_default();
        // PAM repeats each logon of sshd, without the source.
        is_remote || is_logoff || CONSOLE_SERVICES.iter().any(|name| service.starts_with(name))
    };
    // Within a domain, every account has a steady stream of network logons.
    let is_inside_attack = case.attackers.contains(&parties.source)
        && case.is_attacked(&parties.host)
        && !parties.account.ends_with('$');
    let is_hostile = !is_internal(&parties.source) || is_inside_attack;
    let is_foreign = is_remote && is_hostile;
    if !is_interactive && !is_foreign {
        return None;
    }

    let kind = if is_logoff { StepKind::Logoff } else { StepKind::Logon };
    let method = logon.method.as_deref().filter(|_| view.event().origin.product != "windows");
    let message = field_text(view, "message");
    let key = message.split(' ').next_back().filter(|word| word.starts_with("SHA256:"));
    Some(Action {
        session: first_of(view, &["TargetLogonId", "ses", "pid"]),
        is_interactive,
        creation: key.map(|key| (PartyKind::Credential, clip(&format!("SSH key {key}")))),
        ..Action::new(Layer::Host, kind, parties, method.unwrap_or_default())
    })
}

fn read_windows_change(view: &EventView<'_>, mut parties: Parties) -> Option<Action> {
    let id = field_text(view, "EventID").parse().ok().filter(|id| WINDOWS_CHANGES.contains(id))?;
    let is_addition = id == ACCOUNT_CREATED || WINDOWS_ADDITIONS.contains(&id);
    let kind = if is_addition { StepKind::Addition } else { StepKind::Change };

    // The event's user may be the one to whom it was done.
    parties.account = clip(&field_text(view, "SubjectUserName"));
    let target = field_text(view, "TargetUserName");
    let name = first_of(view, &["ServiceName", "TaskName", "MemberSid"]);
    let account = || clip(&format!("{}\\{target}", field_text(view, "TargetDomainName")));
    Some(Action {
        creation: (id == ACCOUNT_CREATED).then(|| (PartyKind::Account, account())),
        ..Action::new(Layer::Host, kind, parties, &format!("{id} {name} {target}"))
    })
}

/// Reads a message of one of the [`CHANGING_PROGRAMS`], which does not name the acting user.
fn read_linux_change(view: &EventView<'_>, mut parties: Parties) -> Option<Action> {
    let program = view.event().origin.service.as_str();
    if !CHANGING_PROGRAMS.contains(&program) {
        return None;
    }

    let message = field_text(view, "message");
    let after = |prefix: &str| Some(message.split_once(prefix)?.1);
    parties.account = Text::default();

    let (kind, creation) = match program {
        "useradd" => {
            let name = after("new user: name=")?.split(',').next()?;
            (StepKind::Addition, Some((PartyKind::Account, clip(name))))
        }
        "passwd" | "chpasswd" => {
            let name = format!("password of {}", after("password changed for ")?);
            (StepKind::Addition, Some((PartyKind::Credential, clip(&name))))
        }
        "crontab" if message.contains(" REPLACE ") => (StepKind::Addition, None),
        "usermod" | "userdel" | "gpasswd" if !message.contains("shadow group") => {
            (StepKind::Change, None)
        }
        _ => return None,
    };
    Some(Action { creation, ..Action::new(Layer::Host, kind, parties, &message) })
}
