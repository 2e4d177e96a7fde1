//! A subset of the matrix in `examples/quiet_days.rs`. On networks of any size, the rules must stay
//! quiet on attack-free days and find attacks among normal traffic.

use crate::support::days::{tell, tell_logs};
use crate::support::{data, files_under};
use detection::rules::RuleSet;
use std::sync::Arc;
use threat::{Severity, ThreatClass};
use traffic::Scenario;

fn scenario(settings: &[(&str, &str)]) -> Scenario {
    let morning = [("start", "2026-01-05T08:30:00Z"), ("hours", "1.5")];
    Scenario::parse(morning.into_iter().chain(settings.iter().copied())).unwrap()
}

fn shipped() -> Arc<RuleSet> {
    Arc::new(RuleSet::load(true, &[]).0)
}

#[test]
fn ordinary_days_are_quiet_on_networks_of_any_size() {
    let rules = shipped();
    for (seed, hosts, rate) in [("31", "30", "0.2"), ("32", "60", "30"), ("33", "400", "20")] {
        let day = scenario(&[("seed", seed), ("hosts", hosts), ("rate", rate)]);
        let told = tell(&rules, &day);
        let loud = told.incidents.iter().filter(|incident| incident.severity >= Severity::Medium);
        let loud: Vec<&str> = loud.map(|incident| incident.title.as_str()).collect();
        assert!(loud.is_empty(), "{hosts} hosts, {rate} flows a second: {loud:?}");
        assert!(told.events > 5_000);
    }
}

#[test]
fn a_tunnel_and_a_beacon_are_found_beside_busy_hosts() {
    let rules = shipped();
    for (seed, hosts, rate) in [("41", "60", "3.4"), ("42", "60", "30"), ("43", "400", "20")] {
        let attacks = [("campaign", "dns-tunnel:start=10m"), ("campaign", "beacon:start=10m")];
        let size = [("seed", seed), ("hosts", hosts), ("rate", rate)];
        let told = tell(&rules, &scenario(&[&size[..], &attacks[..]].concat()));
        for label in &told.labels {
            assert!(told.finds(label), "{hosts} hosts, {rate} flows a second: {}", label.id);
        }
    }
}

#[test]
fn attackers_of_public_captures_are_named() {
    let Some(captures) = data("zeek") else {
        eprintln!("left out: there are no public captures beside the project");
        return;
    };
    let rules = shipped();
    for (capture, who, class) in [
        ("portscan-002", "172.16.1.11", ThreatClass::Scan),
        ("malicious-005", "192.168.1.116", ThreatClass::CommandAndControl),
        ("ssh-007", "218.92.0.202", ThreatClass::BruteForce),
    ] {
        let told = tell_logs(&rules, &files_under(&captures.join(capture), "log"));
        let named = |t: &threat::Threat| t.class == class && t.entity.to_string() == who;
        assert!(told.threats.iter().any(named), "{capture}: {who}");
    }
}
