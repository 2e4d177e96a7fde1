use super::*;
use domain::findings::Indicators;
use domain::targets::target_host;
use domain::{FindingId, Timestamp};
use proptest::prelude::*;

fn entity(text: &str) -> Entity {
    text.strip_prefix("user:")
        .map_or_else(|| Entity::Host(Host::parse(text)), |u| Entity::User(u.into()))
}

fn finding(actor: &str, class: FindingClass, targets: &[&str], count: u64) -> Finding {
    let entity = entity(actor);
    let mut indicators = Indicators::default();
    for t in targets {
        indicators.add(t, count.div_ceil(targets.len() as u64));
    }
    Finding {
        id: FindingId::new(&entity, class, 7),
        entity,
        class,
        technique: class.technique().map(Into::into),
        severity: Severity::Medium,
        score: 3.0,
        first_seen: Timestamp::from_micros(1),
        last_seen: Timestamp::from_micros(2),
        count,
        targets: indicators,
        rules: Indicators::default(),
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    }
}

#[test]
fn target_host_parses_all_forms() {
    let ip = |s: &str| Host::parse(s);
    let read = |s| target_host(s);
    assert_eq!(read("192.168.1.4:22/tcp"), Some((ip("192.168.1.4"), Some(22))));
    assert_eq!(read("192.168.1.4"), Some((ip("192.168.1.4"), None)));
    assert_eq!(read("10.0.0.1/icmp"), Some((ip("10.0.0.1"), None)));
    assert_eq!(read("fe80::1:53/udp"), Some((ip("fe80::1"), Some(53))));
    assert_eq!(read("[fe80::1]:53/udp"), Some((ip("fe80::1"), Some(53))));
    assert_eq!(read("fe80::1"), Some((ip("fe80::1"), None)));
    assert_eq!(read("LabSZ:22/tcp"), Some((ip("LabSZ"), Some(22))));
    assert_eq!(read("root"), None);
    assert_eq!(read("a.example.org"), None);
    assert_eq!(read("10.0.0.1:99999/tcp"), None);
}

#[test]
fn many_scanners_of_one_host_are_one_incident() {
    let findings: Vec<_> = (0..1_600u32)
        .map(|i| {
            let actor = format!("203.{}.{}.9", i / 250, i % 250);
            finding(
                &actor,
                FindingClass::Scan,
                &["192.168.1.194:23/tcp"],
                5 + u64::from(i == 7) * 100,
            )
        })
        .collect();
    let incidents = group(&findings, &Filings::new());
    assert_eq!(incidents.len(), 1);
    assert_eq!(incidents[0].actor_count, 1_600);
    assert_eq!(incidents[0].actors[0], ("203.0.7.9".into(), 105));
    assert_eq!(incidents[0].title, "1,600 hosts scan 192.168.1.194");
}

#[test]
fn infected_host_is_one_incident_with_raised_severity() {
    let host = "192.168.1.116";
    let findings = [
        finding(host, FindingClass::DomainGeneration, &["xkqjz.example.org"], 900),
        finding(host, FindingClass::CommandAndControl, &["198.51.100.7:6667/tcp"], 60),
        finding(host, FindingClass::Anomaly, &["198.51.100.7:6667/tcp"], 10),
        // The C2 server was flagged too and belongs to the same incident.
        finding("198.51.100.7", FindingClass::CommandAndControl, &["192.168.1.116:4000/tcp"], 3),
    ];
    let incidents = group(&findings, &Filings::new());
    assert_eq!(incidents.len(), 1);
    let i = &incidents[0];
    assert_eq!(i.title, "Host 192.168.1.116 is likely compromised: Domain Generation");
    assert_eq!(i.severity, Severity::High);
    assert_eq!((i.count, i.findings.len()), (973, 4));
    assert!(i.advice.starts_with("Isolate the host"));
}

/// Builds a self-reported finding for a host whose name is not recognizably internal.
fn self_reported(actor: &str, class: FindingClass, severity: Severity) -> Finding {
    Finding { severity, ..finding(actor, class, &[actor], 1) }
}

#[test]
fn spellings_of_a_host_are_one_incident_unless_their_domains_differ() {
    let count = |hosts: &[&str]| {
        let alert = |host: &&str| self_reported(host, FindingClass::Signature, Severity::High);
        group(&hosts.iter().map(alert).collect::<Vec<_>>(), &Filings::new()).len()
    };

    assert_eq!(count(&["WS1", "ws1.corp.example", "WS1.corp.example"]), 1);
    assert_eq!(count(&["ws1.corp.example", "ws1.lab.example"]), 2);
}

#[test]
fn host_and_network_findings_join_by_name() {
    use FindingClass::{CommandAndControl, CredentialTheft, Discovery, Execution, Persistence};
    let host = "ws1.corp.example.com";
    let mut findings = vec![
        self_reported(host, CredentialTheft, Severity::High),
        self_reported(host, Discovery, Severity::Low),
        finding("10.1.2.3", CommandAndControl, &["198.51.100.7:443/tcp"], 60),
    ];
    let mut names = Filings::new();
    let separate = group(&findings, &names);
    assert_eq!(separate.len(), 2);
    assert_eq!(separate[0].title, format!("Host {host}: Credential Access"));
    assert_eq!(separate[0].severity, Severity::High, "one clear tactic, and a faint one");
    let host_name = Some((findings[2].first_seen, "ws1".into()));
    names.insert(findings[2].id, domain::Filing { host_name, ..Default::default() });
    let joined = group(&findings, &names);
    assert_eq!(joined.len(), 1);
    assert_eq!((joined[0].severity, joined[0].findings.len()), (Severity::Critical, 3));

    // Later, the address belongs to another host.
    let next = finding("10.1.2.3", FindingClass::Scan, &["10.9.9.9:22/tcp"], 60);
    let host_name = Some((next.first_seen.plus_secs(3_600.0), "ws2".into()));
    names.insert(next.id, domain::Filing { host_name, ..Default::default() });
    findings.push(next);
    let sizes: Vec<_> = group(&findings, &names).iter().map(|it| it.findings.len()).collect();
    assert_eq!(sizes, [3, 1]);

    // An administrator may trigger a few tactics, but rarely this many.
    findings =
        [Discovery, Execution, Persistence].map(|c| self_reported(host, c, Severity::Low)).to_vec();
    assert_eq!(group(&findings, &names)[0].severity, Severity::Low);
    findings.push(self_reported(host, CredentialTheft, Severity::Low));
    assert_eq!(group(&findings, &names)[0].severity, Severity::Medium);
}

#[test]
fn external_finding_alone_does_not_imply_infection() {
    let class = FindingClass::CommandAndControl;
    let only = [finding("198.51.100.7", class, &["192.168.1.116:4000/tcp"], 30)];
    let incidents = group(&only, &Filings::new());
    assert_eq!(incidents.len(), 1);
    assert_eq!(incidents[0].title, "Command and Control from 198.51.100.7 against 192.168.1.116");
}

#[test]
fn infected_host_with_public_address_is_one_incident() {
    let class = FindingClass::CommandAndControl;
    let far = ["203.0.113.5:443/tcp", "203.0.113.6:443/tcp", "203.0.113.7:443/tcp"];
    let findings = far.map(|end| finding("198.51.100.7", class, &[end], 30));
    let incidents = group(&findings, &Filings::new());
    assert_eq!(incidents.len(), 1);
    assert_eq!(incidents[0].title, "Host 198.51.100.7: Command and Control");
}

#[test]
fn capped_targets_are_a_lower_bound() {
    let mut t =
        finding("192.168.1.77", FindingClass::Scan, &["10.0.0.1:1/tcp", "10.0.0.2:1/tcp"], 50);
    t.targets.overflow = 400;
    let title = |t: &Finding| group(std::slice::from_ref(t), &Filings::new())[0].title.clone();
    assert_eq!(title(&t), "Host 192.168.1.77 scans at least 2 hosts");
    t.targets.counts.retain(|target, _| target.starts_with("10.0.0.1"));
    assert_eq!(title(&t), "Host 192.168.1.77 scans ports on 10.0.0.1");
}

#[test]
fn grouping_scales_to_100k_findings() {
    let findings: Vec<_> = (0..100_000u32)
        .map(|i| {
            let actor = Host::Ip(std::net::Ipv4Addr::from_bits(0x0a00_0000 + i).into()).to_string();
            let mut t =
                finding(&actor, FindingClass::ALL[i as usize % 10], &["192.0.2.1:80/tcp"], 30);
            t.severity = Severity::High;
            t
        })
        .collect();
    let incidents = group(&findings, &Filings::new());
    assert_eq!(incidents.len(), findings.len());
    assert_eq!(incidents.iter().map(|i| i.findings.len()).sum::<usize>(), findings.len());
}

#[test]
fn brute_force_sweeps_and_insiders_are_separate() {
    let mut findings: Vec<_> = (0..240)
        .map(|i| {
            finding(&format!("203.0.113.{i}"), FindingClass::BruteForce, &["192.168.1.5:22/tcp"], 9)
        })
        .collect();
    findings.push(finding(
        "198.51.100.1",
        FindingClass::Scan,
        &["10.0.0.1:80/tcp", "10.0.0.2:80/tcp", "10.0.0.3:80/tcp", "10.0.0.4:80/tcp"],
        400,
    ));
    findings.push(finding(
        "192.168.1.77",
        FindingClass::Scan,
        &["10.0.0.1:1/tcp", "10.0.0.2:1/tcp"],
        50,
    ));
    findings.push(finding("user:eve", FindingClass::InsiderMisuse, &[], 30));
    for finding in &mut findings {
        // A custom rule keeps the finding out of the background.
        finding.rules.add(finding.class.title(), 1);
    }
    let titles: Vec<_> = group(&findings, &Filings::new()).into_iter().map(|i| i.title).collect();
    let has = |t: &str| assert!(titles.iter().any(|x| x.starts_with(t)), "{t}: {titles:?}");
    assert_eq!(titles.len(), 4);
    has("SSH brute force from 240 hosts against 192.168.1.5");
    has("198.51.100.1 targets 4 internal hosts: Network Scan");
    has("Host 192.168.1.77 scans 2 hosts");
    has("Account eve: Insider Misuse");
}

#[test]
fn guessed_accounts_without_addresses_are_one_incident() {
    let findings: Vec<_> = (0..500)
        .map(|i| finding(&format!("user:u{i}"), FindingClass::BruteForce, &[], 2))
        .collect();
    let incidents = group(&findings, &Filings::new());
    assert_eq!(incidents.len(), 1);
    assert!(incidents[0].title.starts_with("Brute force against 500 accounts"));
}

#[test]
fn unrelated_hosts_keep_their_own_incidents_and_severities() {
    for severity in Severity::ALL {
        let host =
            |i| finding(&format!("10.0.0.{i}"), FindingClass::Anomaly, &["192.0.2.1:80/tcp"], 3);
        let findings: Vec<_> = (0..60).map(|i| Finding { severity, ..host(i) }).collect();
        let incidents = group(&findings, &Filings::new());
        assert_eq!(incidents.len(), 60);
        assert!(incidents.iter().all(|incident| incident.severity == severity));
    }
}

#[test]
fn flood_joins_named_attackers_of_its_target() {
    let named = finding("203.0.113.7", FindingClass::Scan, &["10.0.0.80:443/tcp"], 30);
    let entity = Entity::crowd(Some(&Host::parse("10.0.0.80")));
    let flood = Finding { id: FindingId::new(&entity, named.class, 7), entity, ..named.clone() };
    let incidents = group(&[named, flood], &Filings::new());
    let found: Vec<_> =
        incidents.iter().map(|i| (i.title.as_str(), i.entity.to_string())).collect();
    assert_eq!(found, [("Many sources scan 10.0.0.80", "10.0.0.80".to_owned())]);
}

#[test]
fn title_names_the_most_severe_rule_and_fits_a_line() {
    let mut misuse = finding("user:eve", FindingClass::InsiderMisuse, &[], 30);
    misuse.rules.add("First logon from a country", 29);
    misuse.rules.add("Impossible travel", 1);
    let title =
        |finding: &Finding| group(std::slice::from_ref(finding), &Filings::new()).remove(0).title;
    assert_eq!(title(&misuse), "Account eve: Impossible travel");

    misuse.entity = entity(&format!("user:{}/eve", "ü".repeat(200)));
    assert!(title(&misuse).ends_with("ü/eve: Impossible travel"), "{}", title(&misuse));

    misuse.severity = Severity::Critical;
    misuse.rules.add(&"A custom rule ".repeat(20), 1);
    assert_eq!(title(&misuse).chars().count(), 80);
}

fn any_findings() -> impl Strategy<Value = Vec<Finding>> {
    let one = (0u8..40, 0usize..10, 0u8..6, 1u64..80, 0usize..5, any::<bool>());
    prop::collection::vec(one, 0..120).prop_map(|rows| {
        let mut by_id = BTreeMap::new();
        for (actor, class, target, count, severity, inside) in rows {
            let actor = match (inside, actor % 5) {
                (true, 0) => format!("user:u{actor}"),
                (true, _) => format!("10.1.0.{actor}"),
                _ => format!("203.0.113.{actor}"),
            };
            let targets = [format!("192.168.0.{target}:22/tcp"), format!("u{target}")];
            let refs: Vec<&str> = targets[usize::from(target % 2)..].iter().map(|s| &**s).collect();
            let mut t = finding(&actor, FindingClass::ALL[class], &refs, count);
            t.severity = Severity::ALL[severity];
            by_id.insert(t.id, t);
        }
        by_id.into_values().collect()
    })
}

proptest! {
    #[test]
    fn every_finding_is_in_exactly_one_incident(findings in any_findings()) {
        let incidents = group(&findings, &Filings::new());
        let mut seen: Vec<_> = incidents.iter().flat_map(|i| i.findings.clone()).collect();
        seen.sort_unstable();
        let mut all: Vec<_> = findings.iter().map(|t| t.id).collect();
        all.sort_unstable();
        prop_assert_eq!(seen, all);
        let total: u64 = incidents.iter().map(|i| i.count).sum();
        prop_assert_eq!(total, findings.iter().map(|t| t.count).sum::<u64>());
        let ids: BTreeSet<_> = incidents.iter().map(|i| &i.id).collect();
        prop_assert_eq!(ids.len(), incidents.len());
        prop_assert!(incidents.windows(2).all(|w| w[0].severity >= w[1].severity));
    }

    #[test]
    fn grouping_is_order_independent(findings in any_findings(), seed: u64) {
        let mut shuffled = findings.clone();
        domain::entropy::Rng::new(seed).shuffle(&mut shuffled);
        let names = Filings::new();
        prop_assert_eq!(group(&findings, &names), group(&shuffled, &names));
    }

    #[test]
    fn adding_finding_never_lowers_severity(findings in any_findings(), class in 0usize..10) {
        let host = "10.9.9.9";
        let at = |ts: &[Finding]| {
            let refs: Vec<&Finding> = ts.iter().collect();
            severity(&IncidentKey::Internal(entity(host)), &refs, |_| false)
        };
        let before = at(&findings);
        let mut more = findings.clone();
        more.push(finding(host, FindingClass::ALL[class], &[], 1));
        prop_assert!(at(&more) >= before);
        let max = findings.iter().map(|t| t.severity).max().unwrap_or_default();
        prop_assert!(before.id() <= max.id() + 1);
    }
}

#[test]
fn break_in_from_inside_precedes_a_larger_one_from_outside() {
    let break_in = |source, account, count| Finding {
        severity: Severity::Critical,
        ..finding(source, FindingClass::BruteForce, &["10.0.0.9:22/tcp", account], count)
    };
    let findings =
        [break_in("203.0.113.9", "account kim", 900), break_in("10.0.0.5", "account bob", 30)];

    assert_eq!(group(&findings, &Filings::new())[0].entity, entity("10.0.0.5"));
}

#[test]
fn attacks_without_a_target_share_an_incident_only_through_an_entity() {
    let findings = [
        finding("203.0.113.1", FindingClass::InitialAccess, &[], 5),
        finding("203.0.113.1", FindingClass::Execution, &[], 5),
        finding("203.0.113.2", FindingClass::InitialAccess, &[], 5),
    ];

    let incidents = group(&findings, &Filings::new());

    assert_eq!(incidents.iter().map(|incident| incident.actor_count).collect::<Vec<_>>(), [1, 1]);
}

#[test]
fn chain_with_several_last_steps_is_one_reason() {
    let theft = finding("10.0.0.5", FindingClass::CredentialTheft, &[], 1);
    let mut findings = vec![Finding { severity: Severity::High, ..theft }];
    for hour in 1..=3 {
        let mut step = finding("10.0.0.5", FindingClass::LateralMovement, &["10.0.0.9:22/tcp"], 1);
        step.id = FindingId::new(&step.entity, step.class, hour);
        step.first_seen = Timestamp::from_micros(hour * 3_600_000_000);
        step.last_seen = step.first_seen;
        findings.push(step);
    }

    let reasons = group(&findings, &Filings::new()).remove(0).escalations;

    assert_eq!(reasons.len(), 1, "{reasons:?}");
    assert!(reasons[0].ends_with("at +3600.0 s."), "{reasons:?}");
}

#[test]
fn advice_searches_for_a_logon_only_if_none_is_known() {
    let advice = |targets: &[&str]| {
        let guessing = finding("10.0.0.5", FindingClass::BruteForce, targets, 30);
        group(&[guessing], &Filings::new()).remove(0).advice
    };

    assert!(advice(&["10.0.0.9:22/tcp"]).starts_with("Search for successful logons"));
    assert!(advice(&["10.0.0.9:22/tcp", "account kim"]).contains("account that logged on"));
    assert!(advice(&["account kim"]).contains("account that signed in"));
}
