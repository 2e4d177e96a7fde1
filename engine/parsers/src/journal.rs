//! Checks a journal entry against the fields that journald sets itself.
//!
//! Any user can write an entry under any program's name, as with `logger -t sshd`. The fields that
//! start with an underscore come from the kernel, and identify the real writer. `_EXE` is not
//! enough, because a user can start the real program with a library of their own.

use crate::json::{self, Fields};
use crate::value::ValueExt;

/// The lowest ID that Linux distributions give to a person.
const FIRST_PERSONAL_UID: u64 = 1_000;

/// Returns whether `fields` are a journal entry whose writer need not be the program that it names.
pub(crate) fn may_be_forged(fields: &Fields) -> bool {
    let Some(uid) = json::get(fields, "_UID") else { return false };
    match uid.count() {
        Ok(Some(0)) => false,
        Ok(Some(1..FIRST_PERSONAL_UID)) => !is_from_own_service(fields),
        _ => true,
    }
}

/// Returns whether the entry's service has the name of its program, as `postfix@-.service` has that
/// of `postfix/smtpd`.
fn is_from_own_service(fields: &Fields) -> bool {
    let text = |name| json::get(fields, name).and_then(ValueExt::text);
    let Some(unit) = text("_SYSTEMD_UNIT") else { return false };
    let Some(identifier) = text("SYSLOG_IDENTIFIER").or_else(|| text("_COMM")) else {
        return false;
    };

    let program = identifier.split('/').next().unwrap_or_default();
    unit.ends_with(".service") && !program.is_empty() && unit.starts_with(program)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_root_and_a_service_in_its_own_name_are_believed() {
        for (uid, identifier, unit, expected) in [
            (0, "sshd", "ssh.service", false),
            (104, "postfix/smtpd", "postfix@-.service", false),
            (33, "sshd", "apache2.service", true),
            (1_001, "sshd", "session-3.scope", true),
            (1_001, "user", "user@1001.service", true),
        ] {
            let entry = format!(
                r#"{{"_UID":"{uid}","SYSLOG_IDENTIFIER":"{identifier}","_SYSTEMD_UNIT":"{unit}"}}"#
            );
            assert_eq!(may_be_forged(&json::parse(&entry).unwrap()), expected, "{entry}");
        }
    }
}
