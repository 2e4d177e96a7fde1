//! The names and tactics of MITRE ATT&CK techniques.

use crate::FindingClass;
use std::collections::BTreeMap;
use std::sync::LazyLock;

static NAMES: LazyLock<BTreeMap<&str, &str>> = LazyLock::new(|| {
    let lines = include_str!("techniques.txt").lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split_once(' ')).collect()
});

/// The tactics in the order of an attack, with the finding classes that belong to each.
pub const TACTICS: [(&str, &[FindingClass]); 15] = {
    use FindingClass as Class;
    [
        ("Reconnaissance", &[]),
        ("Resource Development", &[]),
        ("Initial Access", &[Class::InitialAccess, Class::InsiderMisuse]),
        ("Execution", &[Class::Execution]),
        ("Persistence", &[Class::Persistence]),
        ("Privilege Escalation", &[Class::PrivilegeEscalation]),
        ("Defense Evasion", &[Class::DefenceEvasion]),
        ("Credential Access", &[Class::CredentialTheft, Class::BruteForce]),
        ("Discovery", &[Class::Discovery, Class::Scan]),
        ("Lateral Movement", &[Class::LateralMovement]),
        ("Collection", &[Class::Collection]),
        (
            "Command and Control",
            &[Class::CommandAndControl, Class::DomainGeneration, Class::DnsTunnel],
        ),
        ("Exfiltration", &[Class::Exfiltration]),
        ("Impact", &[Class::Impact]),
        ("Other", &[]),
    ]
};

/// Returns the position in [`TACTICS`] of a technique's main tactic.
pub fn tactic(id: &str) -> usize {
    const RECONNAISSANCE: usize = 0;
    const RESOURCE_DEVELOPMENT: usize = 1;
    const OTHER: usize = TACTICS.len() - 1;

    // The first two tactics have no finding classes of their own.
    match id.get(1..5).and_then(|number| number.parse::<u16>().ok()) {
        Some(1589..=1598 | 1681) => return RECONNAISSANCE,
        Some(1583..=1588 | 1608 | 1650) => return RESOURCE_DEVELOPMENT,
        _ => {}
    }

    let Some(class) = FindingClass::from_technique(id) else { return OTHER };
    TACTICS.iter().position(|(_, classes)| classes.contains(&class)).unwrap_or(OTHER)
}

/// Returns the name of the tactic that a class belongs to. Signatures and anomalies have none.
pub fn class_tactic(class: FindingClass) -> Option<&'static str> {
    TACTICS.iter().find(|(_, classes)| classes.contains(&class)).map(|(name, _)| *name)
}

/// Returns the name of a technique, or that of a sub-technique without its parent's.
pub fn name(id: &str) -> Option<&'static str> {
    NAMES.get(id).copied()
}

/// Returns the ID followed by the full name, such as `T1053.003 Scheduled Task/Job: Cron`. An
/// unknown ID comes from a custom rule and is returned as it is, so it may need escaping.
pub fn label(id: &str) -> String {
    let parent = id.split_once('.').and_then(|(parent_id, _)| name(parent_id));
    match (parent, name(id)) {
        (Some(parent), Some(own)) => format!("{id} {parent}: {own}"),
        (Some(name), None) | (None, Some(name)) => format!("{id} {name}"),
        (None, None) => id.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_technique_has_a_class() {
        for id in NAMES.keys() {
            assert!(FindingClass::from_technique(id).is_some(), "{id}");
        }
    }

    #[test]
    fn label_has_all_known_names() {
        assert_eq!(label("T1110"), "T1110 Brute Force");
        assert_eq!(label("T1003.006"), "T1003.006 OS Credential Dumping: DCSync");
        assert_eq!(label("T1003.999"), "T1003.999 OS Credential Dumping");
        assert_eq!(label("T9999"), "T9999");
    }
}
