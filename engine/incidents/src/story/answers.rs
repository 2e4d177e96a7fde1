//! The answers that a client wants from an incident, each with the steps that show it.

use super::{Line, Story};
use crate::investigation::StepKind;
use domain::party::{PartyKind, Role};
use domain::{FindingClass, Incident, Timestamp};
use formatting::{list, time};
use std::collections::BTreeSet;
use strum::IntoStaticStr;

/// The steps that one answer lists.
const MAX_LINES: usize = 3;

/// The time by which a way in may follow the first thing that the intruder did inside, because
/// several logs record one logon.
const ENTRY_SLACK_SECS: f64 = 60.0;

/// ATT&CK's Multi-Factor Authentication Request Generation.
const MFA_FATIGUE_TECHNIQUE: &str = "T1621";

/// A client's question about an intrusion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Question {
    WayIn,
    Reached,
    Taken,
    LastSeen,
    LeftBehind,
    Actions,
}

impl Question {
    /// Returns the name in JSON.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub const fn heading(self) -> &'static str {
        match self {
            Self::WayIn => "How they got in",
            Self::Reached => "What they reached",
            Self::Taken => "What they took",
            Self::LastSeen => "When they were last seen",
            Self::LeftBehind => "What they left behind",
            Self::Actions => "What to do",
        }
    }
}

/// The answer to one question.
#[derive(Clone, Debug)]
pub struct Answer<'a> {
    pub question: Question,
    /// Names the missing log if the answer is unknown. It may be empty, or need escaping.
    pub text: String,
    /// The steps that show it, in order of time.
    pub lines: Vec<Line<'a>>,
}

/// The kind of log in which an intrusion shows, which decides what is missing.
#[derive(Clone, Copy)]
enum Setting {
    Host,
    Cloud,
    Network,
}

impl Setting {
    fn of(lines: &[&Line<'_>]) -> Self {
        let all = lines.iter().map(|line| &line.step.parties);
        let mut with_account = all.filter(|parties| !parties.account.is_empty()).peekable();
        if with_account.peek().is_none() {
            Self::Network
        } else if with_account.clone().any(|parties| !parties.host.is_empty()) {
            Self::Host
        } else if with_account.any(|parties| !parties.source.is_empty()) {
            Self::Cloud
        } else {
            // The audit log of Linux may not name its host.
            Self::Host
        }
    }

    const fn unknown_entry(self) -> &'static str {
        match self {
            Self::Host => "Unknown. Mail, proxy or logon logs would show what preceded this:",
            Self::Cloud => "With a valid credential. Its owner's devices would show how it leaked.",
            Self::Network => "Unknown. The host's own logs would show what preceded this:",
        }
    }

    const fn unknown_loss(self) -> &'static str {
        match self {
            Self::Host => "Unknown. File auditing or flow logs would show it.",
            Self::Cloud => "Unknown. The service's logs of data access would show it.",
            Self::Network => "Unknown. The hosts' own logs or a full capture would show it.",
        }
    }

    const fn unknown_leftovers(self) -> &'static str {
        match self {
            Self::Host => "No account, key or service is logged. File auditing would show more.",
            Self::Cloud => "No new account, key or permission is logged.",
            Self::Network => "Unknown. The hosts' own logs would show it.",
        }
    }
}

fn kind(line: &Line<'_>) -> Option<StepKind> {
    Some(line.found?.kind)
}

fn class(line: &Line<'_>) -> Option<FindingClass> {
    FindingClass::from_technique(line.cause?.technique.as_deref()?)
}

fn is_mfa_fatigue(line: &Line<'_>) -> bool {
    line.cause.is_some_and(|cause| cause.technique.as_deref() == Some(MFA_FATIGUE_TECHNIQUE))
}

fn is_probe(line: &Line<'_>) -> bool {
    matches!(class(line), Some(FindingClass::Scan | FindingClass::BruteForce))
        && line.found.is_none()
}

/// Returns whether a line is only an attempt or a look, or may be the host's ordinary traffic.
fn is_prelude(line: &Line<'_>) -> bool {
    let is_harmless = matches!(kind(line), Some(StepKind::Look | StepKind::Attempt));
    is_probe(line)
        || is_mfa_fatigue(line)
        || (is_harmless && line.cause.is_none())
        || is_doubtful_contact(line)
}

fn is_doubtful(line: &Line<'_>) -> bool {
    line.cause.is_none() && line.found.is_some_and(|found| !found.is_certain)
}

fn may_be_owners(line: &Line<'_>) -> bool {
    is_doubtful(line) && !line.step.parties.account.is_empty()
}

fn is_doubtful_contact(line: &Line<'_>) -> bool {
    is_doubtful(line) && line.step.parties.account.is_empty()
}

/// Returns the first line of each rule or, without one, of each text.
fn distinct<'a>(lines: &[&Line<'a>], is_wanted: impl Fn(&Line<'_>) -> bool) -> Vec<Line<'a>> {
    let mut told = BTreeSet::new();
    let is_new = |line: &&&Line<'a>| {
        let rule = line.cause.filter(|_| line.found.is_none()).map(|cause| cause.title.as_str());
        is_wanted(line) && told.insert(rule.unwrap_or(&line.text).to_owned())
    };
    lines.iter().filter(is_new).take(MAX_LINES).map(|&line| line.clone()).collect()
}

fn way_in<'a>(
    incident: &Incident,
    lines: &[&Line<'a>],
    setting: Setting,
) -> (String, Vec<Line<'a>>) {
    // What may be the owner's work is the way in only if nothing else is known.
    let mut lines = lines.to_vec();
    if !lines.iter().all(|line| may_be_owners(line)) {
        lines.retain(|line| !may_be_owners(line));
    }

    let first_inside = lines.iter().find(|line| !is_prelude(line));
    let is_early = |line: &Line<'_>| {
        first_inside.is_none_or(|first| line.time.since(first.time) <= ENTRY_SLACK_SECS)
    };
    let early = || lines.iter().copied().take_while(|line| is_early(line));

    let logon = early().find(|line| kind(line) == Some(StepKind::Logon));
    let download = early().find(|line| kind(line) == Some(StepKind::Download));
    let exploit = early().find(|line| class(line) == Some(FindingClass::InitialAccess));
    // A sensor may see the guesses only as a scan.
    let mut classes = incident.techniques.iter().filter_map(|id| FindingClass::from_technique(id));
    let has_guessed = early().any(|line| class(line) == Some(FindingClass::BruteForce))
        || (early().any(is_probe) && classes.any(|class| class == FindingClass::BruteForce));
    let (text, line) = match (logon, download, exploit) {
        (Some(logon), ..) if early().any(is_mfa_fatigue) => {
            ("By sending MFA prompts until one was accepted.", Some(logon))
        }
        (Some(logon), ..) if has_guessed => ("By guessing a password.", Some(logon)),
        (Some(logon), ..) => ("With a valid password or key.", Some(logon)),
        (_, Some(download), _) => ("Probably through this download.", Some(download)),
        (.., Some(exploit)) => ("", Some(exploit)),
        // Even a denied call shows that the credential is valid.
        _ if matches!(setting, Setting::Cloud) && !has_guessed => {
            let actor = first_inside.map(|line| &line.step.parties);
            let is_by_actor = |line: &&Line<'_>| actor.is_none_or(|own| *own == line.step.parties);
            (setting.unknown_entry(), lines.iter().copied().find(is_by_actor))
        }
        _ if first_inside.is_none() => ("No attempt is known to have succeeded.", None),
        _ => (setting.unknown_entry(), first_inside.copied()),
    };
    (text.to_owned(), line.into_iter().cloned().collect())
}

fn reached(incident: &Incident) -> String {
    let names = |role: Role, kinds: &[PartyKind]| {
        let own =
            incident.parties.iter().filter(|own| own.role == role && kinds.contains(&own.kind));
        own.map(|party| party.name.to_string()).collect::<Vec<_>>()
    };
    let parts = [
        ("Hosts", names(Role::Victim, &[PartyKind::Host])),
        ("Accounts", names(Role::Compromised, &[PartyKind::Account, PartyKind::Key])),
        ("Probably also", names(Role::Suspect, &[PartyKind::Host, PartyKind::Account])),
    ];

    let known = parts.iter().filter(|(_, names)| !names.is_empty());
    let sentences: Vec<_> =
        known.map(|(label, names)| format!("{label}: {}.", list(names))).collect();
    if sentences.is_empty() {
        return "No host or account is known to have been reached.".to_owned();
    }
    sentences.join(" ")
}

fn added(incident: &Incident) -> Option<String> {
    let parties = incident.parties.iter().filter(|party| party.role == Role::Added);
    let names: Vec<String> = parties.map(|party| party.name.to_string()).collect();
    (!names.is_empty()).then(|| format!("Added: {}.", list(&names)))
}

fn last_time(line: &Line<'_>) -> Timestamp {
    line.found.map_or(line.time, |found| found.last)
}

fn last_seen<'a>(lines: &[&Line<'a>]) -> (String, Vec<Line<'a>>) {
    let credible = lines.iter().copied().filter(|line| !is_doubtful_contact(line));
    let Some(last) = credible.max_by_key(|line| last_time(line)) else { return Default::default() };

    let text = if last_time(last) > last.time {
        format!("{}, repeating this:", time(last_time(last)))
    } else {
        String::new()
    };
    (text, vec![last.clone()])
}

impl<'a> Story<'a> {
    /// Answers the questions about `incident`. The story must not have been cut.
    pub fn answers(&self, incident: &Incident) -> Vec<Answer<'a>> {
        use FindingClass::{Collection, CredentialTheft, Exfiltration, Persistence};

        let mut lines: Vec<&Line<'a>> = self.threads.iter().flat_map(|own| &own.lines).collect();
        lines.sort_by_key(|line| line.time);
        let setting = Setting::of(&lines);
        let or_else = |lines: Vec<Line<'a>>, unknown: &str| {
            (if lines.is_empty() { unknown.to_owned() } else { String::new() }, lines)
        };

        let logons = distinct(&lines, |line| kind(line) == Some(StepKind::Logon));
        let taken = distinct(&lines, |line| {
            let is_theft = matches!(class(line), Some(Exfiltration | Collection | CredentialTheft));
            kind(line) == Some(StepKind::Transfer) || (is_theft && !is_mfa_fatigue(line))
        });
        let (entry, entry_lines) = way_in(incident, &lines, setting);
        let left = distinct(&lines, |line| {
            let is_lasting = matches!(kind(line), Some(StepKind::Addition | StepKind::Download))
                || class(line) == Some(Persistence);
            is_lasting && entry_lines.iter().all(|entry| entry.step != line.step)
        });
        let left = match added(incident) {
            Some(added) => (added, left),
            None => or_else(left, setting.unknown_leftovers()),
        };

        [
            (Question::WayIn, (entry, entry_lines)),
            (Question::Reached, (reached(incident), logons)),
            (Question::Taken, or_else(taken, setting.unknown_loss())),
            (Question::LastSeen, last_seen(&lines)),
            (Question::LeftBehind, left),
            (Question::Actions, (incident.advice.clone(), Vec::new())),
        ]
        .map(|(question, (text, lines))| Answer { question, text, lines })
        .into()
    }
}
