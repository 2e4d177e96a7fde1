//! The forms of a single name.

use crate::arn::principal_name;
use domain::Text;

/// Accounts that exist separately on every host.
const BUILT_IN_ACCOUNTS: [&str; 6] =
    ["system", "local service", "network service", "anonymous logon", "root", "-"];

/// Returns a host's name in lower case, without the dot that may end it.
pub(crate) fn fold_host(name: &str) -> Text {
    Text::from(name.trim_end_matches('.')).to_lowercase()
}

/// Returns the first label of a host's or domain's name, in lower case.
pub fn short_name(name: &str) -> Text {
    Text::from(name.split('.').next().unwrap_or(name)).to_lowercase()
}

/// Returns whether two host names are equal, or one is the short form of the other. Only a
/// [`Directory`](crate::Directory) knows whether that short form is ambiguous.
pub fn may_be_same_host(one: &str, other: &str) -> bool {
    let one = fold_host(one);
    let other = fold_host(other);
    one == other || one == short_name(&other) || other == short_name(&one)
}

/// Returns an account's name without its domain or AWS account, in lower case. A session counts as
/// its role, because whoever assumes a role chooses the session's name.
pub fn local_name(name: &str) -> Text {
    let name = principal_name(name.trim()).unwrap_or(name);
    let without_domain = name.rsplit('\\').next().unwrap_or(name);
    let without_realm = without_domain.split('@').next().unwrap_or(without_domain);
    Text::from(without_realm.trim()).to_lowercase()
}

/// Returns the name under which an account logs on to a host or service. An ARN has none.
pub fn logon_name(name: &str) -> Option<&str> {
    name.rsplit('\\').next().filter(|_| !name.starts_with("arn:"))
}

/// Returns whether an account's name includes its domain or AWS account.
pub fn is_qualified_account(name: &str) -> bool {
    name.contains(['\\', '@']) || name.starts_with("arn:")
}

/// Returns whether an account may belong to a person. Names that end in `$` are machines.
pub fn is_personal_account(name: &str) -> bool {
    // The root user of an AWS account is a person, unlike that of a host.
    let local = local_name(name);
    name.starts_with("arn:") || !(local.ends_with('$') || BUILT_IN_ACCOUNTS.contains(&&*local))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_of_an_account_has_its_local_name() {
        for name in [
            "Ann",
            r"CORP\ann",
            "ann@corp.example",
            "arn:aws:iam::111122223333:user/staff/ann",
            "arn:aws:sts::111122223333:assumed-role/ann/session",
        ] {
            assert_eq!(local_name(name), "ann", "{name}");
        }
    }

    #[test]
    fn hosts_of_different_domains_are_not_the_same() {
        assert!(may_be_same_host("DC01", "dc01.east.example."));
        assert!(!may_be_same_host("dc01.west.example", "dc01.east.example"));
    }
}
