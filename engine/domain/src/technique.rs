//! The names of MITRE ATT&CK techniques.

use std::collections::BTreeMap;
use std::sync::LazyLock;

static NAMES: LazyLock<BTreeMap<&str, &str>> = LazyLock::new(|| {
    let lines = include_str!("techniques.txt").lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(' ')).collect()
});

/// Returns the name of a technique, or that of a sub-technique without its parent's.
pub fn name(id: &str) -> Option<&'static str> {
    NAMES.get(id).copied()
}

/// Returns the ID followed by the full name, such as `T1053.003 Scheduled Task/Job: Cron`. An
/// unknown ID comes from a custom rule and is returned as it is, so it may need escaping.
pub fn label(id: &str) -> String {
    match (id.split_once('.').and_then(|(parent, _)| name(parent)), name(id)) {
        (Some(parent), Some(own)) => format!("{id} {parent}: {own}"),
        (Some(name), None) | (None, Some(name)) => format!("{id} {name}"),
        (None, None) => id.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn label_has_all_known_names() {
        assert_eq!(label("T1110"), "T1110 Brute Force");
        assert_eq!(label("T1003.006"), "T1003.006 OS Credential Dumping: DCSync");
        assert_eq!(label("T1003.999"), "T1003.999 OS Credential Dumping");
        assert_eq!(label("T9999"), "T9999");
    }
}
