use super::*;
use threat::Timestamp;
use threat::entropy::Rng;

fn address(text: &str) -> Touch {
    Touch::Address(text.parse().unwrap())
}

fn network(text: &str) -> Touch {
    Touch::Network(text.parse().unwrap())
}

fn site() -> Policy {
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
fn who_runs_the_site_and_what_it_needs_is_refused_with_the_entry() {
    for (touch, list, entry) in [
        (address("198.51.100.3"), "operators", "198.51.100.0/28"),
        (address("2001:db8:1::7"), "operators", "2001:db8:1::/64"),
        (address("10.0.0.2"), "nodes", "10.0.0.2"),
        (address("::ffff:10.0.0.2"), "nodes", "10.0.0.2"),
        (address("64:ff9b::10.0.0.2"), "nodes", "10.0.0.2"),
        (address("192.168.1.1"), "gateways", "192.168.1.1"),
        (Touch::Host("GW.corp.example.".into()), "gateways", "gw.corp.example"),
        (Touch::Host("gw".into()), "gateways", "gw.corp.example"),
        (address("203.0.113.9"), "proxies", "203.0.113.9"),
        (Touch::Url("http://a@203.0.113.9:80/x".into()), "proxies", "203.0.113.9"),
        (address("9.9.9.9"), "resolvers", "9.9.9.9"),
        (Touch::Host("dc1.corp.example".into()), "others", "dc1"),
        (Touch::Account("CORP\\DC1$".into()), "others", "dc1"),
        (Touch::Account("svc-backup@corp.example".into()), "accounts", "svc-backup"),
        (Touch::Account("Deploy".into()), "accounts", "CORP\\deploy"),
    ] {
        let refusal = site().check(&touch).unwrap_err();
        let Refusal::Protected { list: l, entry: e, .. } = &refusal else {
            panic!("{touch}: {refusal}")
        };
        assert_eq!((l.as_str(), e.as_str()), (list, entry), "{touch}");
    }
    let words = site().check(&address("198.51.100.3")).unwrap_err().to_string();
    assert_eq!(
        words,
        "198.51.100.3 is protected: `operators` of the safety policy has 198.51.100.0/28"
    );
}

#[test]
fn what_nobody_may_block_is_refused_without_any_list() {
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
        let refusal = Policy::default().check(&address(text));
        assert!(matches!(refusal, Err(Refusal::Never { .. })), "{text}: {refusal:?}");
    }
    for name in ["localhost", "127.0.0.1", "[::1]"] {
        let refusal = Policy::default().check(&Touch::Host(name.into()));
        assert!(matches!(refusal, Err(Refusal::Never { .. })), "{name}: {refusal:?}");
    }
}

#[test]
fn attackers_are_touched() {
    let site = site();
    for touch in [
        address("203.0.113.7"),
        address("10.0.0.3"),
        address("2001:db8:2::7"),
        network("203.0.113.7/32"),
        network("2001:db8:2::/64"),
        Touch::Account("anna".into()),
        Touch::Account("$(touch x)".into()),
        Touch::Host("laptop-7.corp.example".into()),
        Touch::Url("https://bad.example/gw.corp.example".into()),
    ] {
        assert_eq!(site.check(&touch), Ok(()), "{touch}");
    }
}

#[test]
fn networks_are_limited_in_size() {
    for text in ["10.0.0.0/8", "0.0.0.0/0", "203.0.113.0/31", "2001:db8:2::/63", "64:ff9b::/96"] {
        let refusal = site().check(&network(text));
        assert!(matches!(refusal, Err(Refusal::TooLarge { .. })), "{text}: {refusal:?}");
    }
    let wider = Policy { ipv4_prefix: 24, ..site() };
    assert_eq!(wider.check(&network("203.0.114.0/24")), Ok(()));
    // A network that contains a protected address is rejected for that reason.
    let refusal = wider.check(&network("203.0.113.0/24")).unwrap_err().to_string();
    assert!(refusal.ends_with("`proxies` of the safety policy has 203.0.113.9"), "{refusal}");
}

#[test]
fn accounts_that_every_system_needs_are_locked_where_allowed_alone() {
    for name in [
        "root",
        " Administrator ",
        "CORP\\administrator",
        "krbtgt@corp.example",
        "NT AUTHORITY\\SYSTEM",
        "S-1-5-21-1-2-3-500",
    ] {
        let refusal = site().check(&Touch::Account(name.into()));
        assert!(matches!(refusal, Err(Refusal::Never { .. })), "{name}: {refusal:?}");
    }
    assert_eq!(site().check(&Touch::Account("admin".into())), Ok(()));
    assert!(Policy::default().check(&Touch::Account("admin".into())).is_err());
}

#[test]
fn what_cannot_be_told_is_refused() {
    for touch in [
        Touch::Host("127.1".into()),
        Touch::Host("0x7f000001".into()),
        Touch::Host("2130706433".into()),
        Touch::Host("a b".into()),
        Touch::Host("".into()),
        Touch::Url("https:///x".into()),
        Touch::Account(" ".into()),
        Touch::Account("CORP\\".into()),
    ] {
        assert!(matches!(site().check(&touch), Err(Refusal::Unclear(_))), "{touch}");
    }
}

#[test]
fn ten_thousand_alerts_stop_at_the_budget() {
    let policy = Policy { effects_per_hour: 50, effects_per_playbook: 30, ..Policy::default() };
    let mut budget = Budget::default();
    let start = Timestamp::from_micros(0);
    let mut take = |i: u32, playbook: &str, key: &str| {
        budget.take(&policy, playbook, key, start.plus_secs(f64::from(i) * 0.1)).is_ok()
    };
    let count = |done: Vec<bool>| done.into_iter().filter(|done| *done).count();
    assert_eq!(count((0..10_000).map(|i| take(i, "a", &format!("a{i}"))).collect()), 30);
    assert_eq!(count((10_000..20_000).map(|i| take(i, "b", &format!("b{i}"))).collect()), 20);
    // A retry counts once, and the budget recovers after an hour.
    assert!(take(20_000, "a", "a3") && !take(20_000, "a", "new"));
    assert!(take(36_001, "a", "new"));
}

#[test]
fn no_hour_has_more_effects_than_the_policy_allows() {
    let mut rng = Rng::new(3);
    let policy = Policy { effects_per_hour: 9, effects_per_playbook: 5, ..Policy::default() };
    let (mut budget, mut now, mut taken) = (Budget::default(), 0.0, Vec::new());
    for key in 0..2_000 {
        now += rng.exponential(200.0);
        let playbook = ["a", "b", "c"][rng.below(3)];
        let at = Timestamp::from_secs_f64(now).unwrap();
        if budget.take(&policy, playbook, &key.to_string(), at).is_ok() {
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
fn a_policy_with_a_misspelt_field_or_entry_is_no_policy() {
    for text in [r#"{"operator": []}"#, r#"{"nodes": ["10.0.0.1/33"]}"#, r#"{"nodes": ["1.2"]}"#] {
        assert!(serde_json::from_str::<Policy>(text).is_err(), "{text}");
    }
    let again: Policy = serde_json::from_str(&serde_json::to_string(&site()).unwrap()).unwrap();
    assert_eq!(again, site());
}
