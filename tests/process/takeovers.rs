//! Measures leader election and region failover times over many kills, and checks them against the
//! documented bounds. Run these tests on an otherwise idle machine.

use crate::cluster::{Up, leader, ports, until};
use crate::kills::{Load, Nodes};
use crate::regions::{until_home, workloads};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Number of leader kills.
const LEADERS: usize = 30;

/// Number of region kills.
const REGIONS: usize = 12;

#[test]
#[ignore = "it measures: three minutes alone"]
fn a_killed_leader_is_replaced_within_a_second() {
    leaders_are_replaced(ports(16), &[], Duration::from_secs(1));
}

#[test]
#[ignore = "it measures: six minutes alone"]
fn a_killed_leader_80_ms_away_is_replaced_within_three_and_a_half_seconds() {
    leaders_are_replaced(ports(17), &["--wan", "80ms"], Duration::from_millis(3_500));
}

#[test]
#[ignore = "it measures: four minutes alone"]
fn all_workloads_of_a_killed_region_have_owners_within_five_seconds() {
    regions_are_replaced(ports(18), &[], Duration::from_secs(5));
}

#[test]
#[ignore = "it measures: five minutes alone"]
fn all_workloads_of_a_region_80_ms_away_have_owners_within_ten_seconds() {
    regions_are_replaced(ports(19), &["--wan", "80ms"], Duration::from_secs(10));
}

/// Prints the distribution of `times` and returns its p95: the second longest of thirty, or the
/// longest of twelve.
fn p95(what: &str, mut times: Vec<Duration>) -> Duration {
    times.sort();
    let at = |share: f64| times[(times.len() as f64 * share).ceil() as usize - 1];
    let (p50, p95, last) = (at(0.5), at(0.95), times[times.len() - 1]);
    println!("{what}: {} kills, p50 {p50:.2?}, p95 {p95:.2?}, longest {last:.2?}", times.len());
    p95
}

/// Repeatedly kills the leader under load from eight clients, and measures the time until a command
/// issued after the kill is acknowledged.
fn leaders_are_replaced(port: u16, more: &[&str], bar: Duration) {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let mut nodes = Nodes::take_over(Up::start(at, port, more), at);
    let load = Load::start(at);
    let mut times = Vec::new();
    for _ in 0..LEADERS {
        sleep(Duration::from_secs(3));
        let killed = until("there is a leader", || leader(at));
        nodes.kill(&killed);
        let (since, before) = (Instant::now(), load.acknowledged());
        // A client's next acknowledgement may have been sent before the kill, but the one after it
        // was requested later.
        while !before.iter().zip(load.acknowledged()).any(|(before, now)| now >= before + 2) {
            load.goes_on();
            sleep(Duration::from_millis(1));
        }
        times.push(since.elapsed());
        nodes.start(&killed);
    }
    load.end(&nodes);
    let p95 = p95("leaders", times);
    assert!(p95 <= bar, "{p95:?}");
}

/// Repeatedly kills a single-node region, which holds the leader in every second round. Measures
/// the time until each of its workloads has a new owner with a higher epoch, and until all are
/// served.
fn regions_are_replaced(port: u16, more: &[&str], bar: Duration) {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let mut nodes = Nodes::take_over(Up::start(at, port, more), at);
    let (mut owned, mut acted) = (Vec::new(), Vec::new());
    for round in 0..REGIONS {
        let before = until_home(at);
        let leads = until("there is a leader", || leader(at));
        let mut others = nodes.names().iter().filter(|n| **n != leads);
        let killed = if round % 2 == 0 { leads.clone() } else { others.next().unwrap().clone() };
        nodes.kill(&killed);
        let since = Instant::now();
        let moved = |acts: bool| {
            let all = workloads(at)?;
            let is_moved = |(number, was): (&String, &serde_json::Value)| {
                let is = &all[number];
                let later = is["epoch"].as_u64() > was["epoch"].as_u64();
                was["owner"] != *killed
                    || is["owner"] != *killed && later && (!acts || is["served"] == true)
            };
            before.iter().all(is_moved).then_some(())
        };
        until("all have new owners", || moved(false));
        owned.push(since.elapsed());
        until("all act", || moved(true));
        acted.push(since.elapsed());
        nodes.start(&killed);
    }
    p95("new owners", owned);
    let p95 = p95("they act", acted);
    assert!(p95 <= bar, "{p95:?}");
}
