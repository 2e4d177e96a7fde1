//! Extracts the commands that sudo and cron log, under Sysmon's field names so that process rules
//! match them.

use crate::json::Json;
use crate::record::Draft;

/// Adds the command fields of `message` to `draft`. `ran` is whether sudo allowed the command.
pub(crate) fn keep(draft: &mut Draft, program: &str, message: &str, ran: bool) {
    match program {
        "sudo" => sudo(draft, message, ran),
        "cron" | "crond" => cron(draft, message),
        _ => {}
    }
}

fn text(draft: &mut Draft, name: &str, value: &str) {
    draft.keep(name, Json::cell(value));
}

/// Parses `alice : TTY=pts/0 ; PWD=/srv ; USER=root ; COMMAND=/usr/bin/id -u`. The command is
/// always the last field.
fn sudo(draft: &mut Draft, message: &str, ran: bool) {
    let (fields, command) = message.split_once("COMMAND=").unwrap_or((message, ""));
    if command.is_empty() {
        return;
    }
    for part in fields.split(" ; ") {
        let Some((before, value)) = part.split_once('=') else { continue };
        let name = before.rsplit(' ').next().unwrap_or(before);
        text(draft, name, value);
        match name {
            "USER" => text(draft, "User", value),
            "PWD" => text(draft, "CurrentDirectory", value),
            _ => {}
        }
    }
    text(draft, "COMMAND", command);
    if ran {
        text(draft, "Image", command.split(' ').next().unwrap_or(command));
        text(draft, "CommandLine", command);
    }
}

/// Parses `(root) CMD (   cd / && run-parts --report /etc/cron.hourly)`. cron runs the command in a
/// shell.
fn cron(draft: &mut Draft, message: &str) {
    let told = || {
        let (user, rest) = message.strip_prefix('(')?.split_once(") CMD (")?;
        Some((user, rest.trim_end().strip_suffix(')')?.trim()))
    };
    let Some((user, command)) = told() else { return };
    text(draft, "User", user);
    text(draft, "Image", "/bin/sh");
    text(draft, "CommandLine", &format!("/bin/sh -c {command}"));
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::event::{Body, Value};

    fn told(program: &str, message: &str, ran: bool) -> String {
        let mut draft = Draft::new(Body::Generic);
        keep(&mut draft, program, message, ran);
        let shown = |(name, value): &(threat::Text, Value)| {
            format!("{name}={}", value.as_str().unwrap_or_default())
        };
        draft.extra.iter().map(shown).collect::<Vec<_>>().join("|")
    }

    #[test]
    fn commands_are_told_by_the_names_that_rules_use() {
        let message = "eve : TTY=pts/0 ; PWD=/srv/eve ; USER=#-1 ; COMMAND=/usr/bin/id -u a=b ; c";
        let fields = "TTY=pts/0|PWD=/srv/eve|CurrentDirectory=/srv/eve|USER=#-1|User=#-1";
        let command = "/usr/bin/id -u a=b ; c";
        assert_eq!(
            told("sudo", message, true),
            format!("{fields}|COMMAND={command}|Image=/usr/bin/id|CommandLine={command}")
        );
        assert_eq!(told("sudo", message, false), format!("{fields}|COMMAND={command}"));
        assert_eq!(
            told("cron", "(root) CMD (   cd / && run-parts (x))", true),
            "User=root|Image=/bin/sh|CommandLine=/bin/sh -c cd / && run-parts (x)"
        );
        assert_eq!(told("cron", "(root) RELOAD (crontabs/root)", true), "");
        assert_eq!(told("sudo", "pam_unix(sudo:session): session closed for user root", true), "");
    }
}
