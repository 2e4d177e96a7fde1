use super::*;
use domain::Timestamp;
use domain::entropy::Rng;

fn address(text: &str) -> AffectedResource {
    AffectedResource::Address(text.parse().unwrap())
}

fn network(text: &str) -> AffectedResource {
    AffectedResource::Network(text.parse().unwrap())
}

fn site() -> SafetyPolicy {
    let text = r#"{
        "operators": ["198.51.100.0/28", "2001:db8:1::/64"],
        "nodes": ["10.0.0.1", "10.0.0.2"],
        "gateways": ["192.168.1.1", "gw.corp.example"],
        "proxies": ["203.0.113.9"],
        "resolvers": ["9.9.9.9"],
        "others": ["dc1"],
        "accounts": ["svc-backup", "CORP\\deploy"],
        "lockable": ["admin"]
    }"#;
    serde_json::from_str(text).unwrap()
}

#[test]
fn protected_resource_is_rejected_with_matching_entry() {
    for (resource, list, entry) in [
        (address("198.51.100.3"), "operators", "198.51.100.0/28"),
        (address("2001:db8:1::7"), "operators", "2001:db8:1::/64"),
        (address("10.0.0.2"), "nodes", "10.0.0.2"),
        (address("::ffff:10.0.0.2"), "nodes", "10.0.0.2"),
        (address("64:ff9b::10.0.0.2"), "nodes", "10.0.0.2"),
        (address("192.168.1.1"), "gateways", "192.168.1.1"),
        (AffectedResource::Host("GW.corp.example.".into()), "gateways", "gw.corp.example"),
        (AffectedResource::Host("gw".into()), "gateways", "gw.corp.example"),
        (address("203.0.113.9"), "proxies", "203.0.113.9"),
        (AffectedResource::Url("http://a@203.0.113.9:80/x".into()), "proxies", "203.0.113.9"),
        (address("9.9.9.9"), "resolvers", "9.9.9.9"),
        (AffectedResource::Host("dc1.corp.example".into()), "others", "dc1"),
        (AffectedResource::Account("CORP\\DC1$".into()), "others", "dc1"),
        (AffectedResource::Account("svc-backup@corp.example".into()), "accounts", "svc-backup"),
        (AffectedResource::Account("Deploy".into()), "accounts", "CORP\\deploy"),
    ] {
        let violation = site().check(&resource).unwrap_err();
        let PolicyViolation::Protected { list: l, entry: e, .. } = &violation else {
            panic!("{resource}: {violation}")
        };
        assert_eq!((l.as_str(), e.as_str()), (list, entry), "{resource}");
    }
    let message = site().check(&address("198.51.100.3")).unwrap_err().to_string();
    assert_eq!(
        message,
        "198.51.100.3 is protected: the safety policy lists 198.51.100.0/28 in `operators`"
    );
}

#[test]
fn reserved_address_is_rejected_by_default() {
    for text in [
        "0.0.0.0",
        "127.0.0.1",
        "169.254.169.254",
        "224.0.0.1",
        "255.255.255.255",
        "168.63.129.16",
        "::",
        "::1",
        "fe80::1",
        "ff02::1",
        "::ffff:127.0.0.1",
        "64:ff9b::127.0.0.1",
        "2002:7f00:1::1",
    ] {
        let violation = SafetyPolicy::default().check(&address(text));
        assert!(matches!(violation, Err(PolicyViolation::Never { .. })), "{text}: {violation:?}");
    }
    for name in ["localhost", "127.0.0.1", "[::1]"] {
        let violation = SafetyPolicy::default().check(&AffectedResource::Host(name.into()));
        assert!(matches!(violation, Err(PolicyViolation::Never { .. })), "{name}: {violation:?}");
    }
}

#[test]
fn unprotected_resource_is_allowed() {
    let site = site();
    for resource in [
        address("203.0.113.7"),
        address("10.0.0.3"),
        address("2001:db8:2::7"),
        network("203.0.113.7/32"),
        network("2001:db8:2::/64"),
        AffectedResource::Account("anna".into()),
        AffectedResource::Account("$(touch x)".into()),
        AffectedResource::Host("laptop-7.corp.example".into()),
        AffectedResource::Url("https://bad.example/gw.corp.example".into()),
    ] {
        assert_eq!(site.check(&resource), Ok(()), "{resource}");
    }
}

#[test]
fn oversized_network_is_rejected() {
    for text in ["10.0.0.0/8", "0.0.0.0/0", "203.0.113.0/31", "2001:db8:2::/63", "64:ff9b::/96"] {
        let violation = site().check(&network(text));
        assert!(
            matches!(violation, Err(PolicyViolation::TooLarge { .. })),
            "{text}: {violation:?}"
        );
    }
    let wider = SafetyPolicy { ipv4_prefix: 24, ..site() };
    assert_eq!(wider.check(&network("203.0.114.0/24")), Ok(()));
    // A network that contains a protected address is rejected for that reason.
    let violation = wider.check(&network("203.0.113.0/24")).unwrap_err().to_string();
    assert!(violation.ends_with("the safety policy lists 203.0.113.9 in `proxies`"), "{violation}");
}

#[test]
fn system_account_is_rejected_unless_lockable() {
    for name in [
        "root",
        " Administrator ",
        "CORP\\administrator",
        "krbtgt@corp.example",
        "NT AUTHORITY\\SYSTEM",
        "S-1-5-21-1-2-3-500",
    ] {
        let violation = site().check(&AffectedResource::Account(name.into()));
        assert!(matches!(violation, Err(PolicyViolation::Never { .. })), "{name}: {violation:?}");
    }
    assert_eq!(site().check(&AffectedResource::Account("admin".into())), Ok(()));
    assert!(SafetyPolicy::default().check(&AffectedResource::Account("admin".into())).is_err());
}

#[test]
fn ambiguous_resource_is_rejected() {
    for resource in [
        AffectedResource::Host("127.1".into()),
        AffectedResource::Host("0x7f000001".into()),
        AffectedResource::Host("2130706433".into()),
        AffectedResource::Host("a b".into()),
        AffectedResource::Host("".into()),
        AffectedResource::Url("https:///x".into()),
        AffectedResource::Account(" ".into()),
        AffectedResource::Account("CORP\\".into()),
    ] {
        assert!(matches!(site().check(&resource), Err(PolicyViolation::Unclear(_))), "{resource}");
    }
}

#[test]
fn budget_caps_alert_flood() {
    let policy =
        SafetyPolicy { effects_per_hour: 50, effects_per_playbook: 30, ..SafetyPolicy::default() };
    let mut budget = EffectBudget::default();
    let start = Timestamp::from_micros(0);
    let mut take = |i: u32, playbook: &str, key: &str| {
        budget.try_charge(&policy, playbook, key, start.plus_secs(f64::from(i) * 0.1)).is_ok()
    };
    let count = |done: Vec<bool>| done.into_iter().filter(|done| *done).count();
    assert_eq!(count((0..10_000).map(|i| take(i, "a", &format!("a{i}"))).collect()), 30);
    assert_eq!(count((10_000..20_000).map(|i| take(i, "b", &format!("b{i}"))).collect()), 20);
    // A retry counts once, and the budget recovers after an hour.
    assert!(take(20_000, "a", "a3") && !take(20_000, "a", "new"));
    assert!(take(36_001, "a", "new"));
}

#[test]
fn budget_holds_in_every_sliding_hour() {
    let mut rng = Rng::new(3);
    let policy =
        SafetyPolicy { effects_per_hour: 9, effects_per_playbook: 5, ..SafetyPolicy::default() };
    let (mut budget, mut now, mut taken) = (EffectBudget::default(), 0.0, Vec::new());
    for key in 0..2_000 {
        now += rng.exponential(200.0);
        let playbook = ["a", "b", "c"][rng.below(3)];
        let at = Timestamp::from_secs_f64(now).unwrap();
        if budget.try_charge(&policy, playbook, &key.to_string(), at).is_ok() {
            taken.push((now, playbook));
        }
    }
    for (start, playbook) in &taken {
        let hour = || taken.iter().filter(|(at, _)| (*start..start + 3_600.0).contains(at));
        assert!(hour().count() <= 9 && hour().filter(|(_, p)| p == playbook).count() <= 5);
    }
    assert!(taken.len() > 800, "{}", taken.len());
}

#[test]
fn unknown_field_or_invalid_entry_fails_to_parse() {
    for text in [r#"{"operator": []}"#, r#"{"nodes": ["10.0.0.1/33"]}"#, r#"{"nodes": ["1.2"]}"#] {
        assert!(serde_json::from_str::<SafetyPolicy>(text).is_err(), "{text}");
    }
    let again: SafetyPolicy =
        serde_json::from_str(&serde_json::to_string(&site()).unwrap()).unwrap();
    assert_eq!(again, site());
}

#[test]
fn role_session_is_protected_only_by_its_role() {
    let policy = SafetyPolicy { accounts: vec!["backup".into()], ..SafetyPolicy::default() };
    let check = |session: &str| {
        policy.check_account(&format!("arn:aws:sts::123456789012:assumed-role/{session}"), &[])
    };

    assert_eq!(check("Ops/backup"), Ok(()));
    assert!(check("backup/anna").is_err());
}

#[test]
fn unresolved_name_protects_every_address_but_no_account() {
    let policy = SafetyPolicy { unresolved: Some("dc1".into()), ..site() };
    for result in [
        policy.check(&address("203.0.113.7")),
        policy.check(&network("2001:db8:2::/64")),
        policy.check(&AffectedResource::Url("https://203.0.113.7/".into())),
        policy.check_listed("192.0.2.0/28".parse().unwrap()),
    ] {
        assert!(matches!(result, Err(PolicyViolation::Unresolved { .. })), "{result:?}");
    }
    assert_eq!(policy.check_account("anna", &[]), Ok(()));
}

#[test]
fn system_account_is_recognized_by_arn_or_sid() {
    for id in ["arn:aws:iam::123456789012:root", "S-1-5-18", "S-1-5-21-1-2-3-502"] {
        let result = site().check_account(id, &[]);
        assert!(matches!(result, Err(PolicyViolation::Never { .. })), "{id}");
    }
    assert_eq!(site().check_account("S-1-5-21-1-2-3-1502", &[]), Ok(()));
}

#[test]
fn listed_account_is_protected_even_if_lockable() {
    let policy = SafetyPolicy { lockable: vec!["svc-backup".into()], ..site() };
    let result = policy.check_account("svc-backup", &[]);
    assert!(matches!(result, Err(PolicyViolation::Protected { .. })), "{result:?}");
}

#[test]
fn iam_name_is_protected_only_if_listed() {
    let listing = SafetyPolicy { accounts: vec!["admin".into()], ..site() };
    let arn = |resource: &str| format!("arn:aws:iam::123456789012:{resource}");

    for resource in ["user/admin", "user/root", "role/System", "user/S-1-5-18", "user/@x"] {
        assert_eq!(site().check_account(&arn(resource), &[]), Ok(()), "{resource}");
        assert_eq!(site().check_account("AKIA1", &[&arn(resource)]), Ok(()), "{resource}");
    }
    assert!(listing.check_account("AKIA1", &[&arn("user/admin")]).is_err());
}
