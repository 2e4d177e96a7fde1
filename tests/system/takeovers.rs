//! Measures leader election and region failover times over many kills, and checks them against the
//! documented bounds. Run these tests on an otherwise idle machine.

use crate::support::command::output;
use crate::support::conn::HEADER;
use crate::support::logs::START;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{leader, site_owner};
use crate::support::scenarios::regions::{wait_until_home, workloads};
use crate::support::wait::until;
use crate::support::write_load::WriteLoad;
use std::net::Ipv4Addr;
use std::thread::sleep;
use std::time::{Duration, Instant};

const LAN: Layout = Layout { profile: "lan", ..Layout::THREE_REGIONS };

const WAN: Layout = Layout { profile: "wan80", wan_ms: 80, ..Layout::THREE_REGIONS };

const ONE_REGION: Layout = Layout { profile: "lan", ..Layout::one_region(3) };

/// Number of leader kills.
const LEADER_KILLS: usize = 30;

/// Number of region kills.
const REGION_KILLS: usize = 12;

#[test]
#[ignore = "it measures: three minutes alone"]
fn a_killed_leader_is_replaced_within_a_second() {
    measure_leader_failover(LAN, Duration::from_secs(1));
}

#[test]
#[ignore = "it measures: six minutes alone"]
fn a_killed_leader_is_replaced_within_3500_ms_over_wan() {
    measure_leader_failover(WAN, Duration::from_millis(3_500));
}

#[test]
#[ignore = "it measures: six minutes alone"]
fn all_workloads_fail_over_within_five_seconds() {
    measure_region_failover(LAN, Duration::from_secs(5));
}

#[test]
#[ignore = "it measures: six minutes alone"]
fn all_workloads_fail_over_within_ten_seconds_over_wan() {
    measure_region_failover(WAN, Duration::from_secs(10));
}

#[test]
#[ignore = "it measures: three minutes alone"]
fn site_moves_within_five_seconds() {
    for layout in [LAN, ONE_REGION] {
        measure_site_takeover(layout, 1_000, Duration::from_secs(5));
    }
}

#[test]
#[ignore = "it measures: ten minutes alone, in a release build"]
fn site_with_a_million_entities_moves_within_thirty_seconds() {
    for layout in [LAN, ONE_REGION] {
        measure_site_takeover(layout, 1_000_000, Duration::from_secs(30));
    }
}

/// Kills the owner of a site with this many hosts, and measures the time until the site's next
/// event is acknowledged.
fn measure_site_takeover(layout: Layout, hosts: u32, limit: Duration) {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), layout);
    let flow = |n: u32| {
        let (time, host) = (START + i64::from(n / 1_000), Ipv4Addr::from_bits((10 << 24) + n));
        let server = 1 + n % 200;
        format!(
            "{time}.0\tC{n}\t{host}\t50000\t192.168.0.{server}\t443\ttcp\tssl\t\
             1.0\t900\t9000\tSF\t8\t1220\t12\t9480\n"
        )
    };
    let write = |name: &str, hosts: std::ops::Range<u32>| {
        std::fs::write(dir.join(name), HEADER.to_owned() + &hosts.map(flow).collect::<String>())
            .unwrap();
    };
    write("hosts.log", 0..hosts);
    output(dir, &["send", "hosts.log", "--site", "eu"]);
    let mut times = Vec::new();
    for round in 0..3 {
        // Long enough for a checkpoint to reach its replicas.
        sleep(Duration::from_secs(25));
        let owner = &site_owner(dir, "eu");
        let probe = format!("{round}.log");
        write(&probe, hosts + round..hosts + round + 1);
        nodes.kill(owner);
        let since = Instant::now();
        output(dir, &["send", &probe, "--site", "eu"]);
        times.push(since.elapsed());
        nodes.start(owner);
    }
    let longest = p95(&format!("{hosts} hosts, {layout:?}"), times);
    assert!(longest <= limit, "{longest:?}");
}

/// Prints the distribution of `times` and returns its p95: the second longest of thirty, or the
/// longest of twelve.
fn p95(label: &str, mut times: Vec<Duration>) -> Duration {
    times.sort();
    let quantile = |share: f64| times[(times.len() as f64 * share).ceil() as usize - 1];
    let (p50, p95, last) = (quantile(0.5), quantile(0.95), times[times.len() - 1]);
    println!("{label}: {} kills, p50 {p50:.2?}, p95 {p95:.2?}, longest {last:.2?}", times.len());
    p95
}

/// Repeatedly kills the leader under load from eight clients, and measures the time until a command
/// issued after the kill is acknowledged.
fn measure_leader_failover(layout: Layout, limit: Duration) {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), layout);
    let load = WriteLoad::start(dir);
    let mut times = Vec::new();
    for _ in 0..LEADER_KILLS {
        sleep(Duration::from_secs(3));
        let killed = until("there is a leader", || leader(dir));
        nodes.kill(&killed);
        let since = Instant::now();
        while !load.has_written_since(since) {
            load.assert_running();
            sleep(Duration::from_millis(1));
        }
        times.push(since.elapsed());
        nodes.start(&killed);
    }
    load.finish(&nodes);
    let p95 = p95("leaders", times);
    assert!(p95 <= limit, "{p95:?}");
}

/// Repeatedly kills a single-node region, which holds the leader in every second round. Measures
/// the time until each of its workloads has a new owner with a higher epoch, and until all are
/// served.
fn measure_region_failover(layout: Layout, limit: Duration) {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), layout);
    let (mut owned, mut served) = (Vec::new(), Vec::new());
    for round in 0..REGION_KILLS {
        let before = wait_until_home(dir);
        let leads = until("there is a leader", || leader(dir));
        let mut others = nodes.names().iter().filter(|n| **n != leads);
        let killed = if round % 2 == 0 { leads.clone() } else { others.next().unwrap().clone() };
        nodes.kill(&killed);
        let since = Instant::now();
        let moved = |require_served: bool| {
            let all = workloads(dir)?;
            let is_moved = |(number, previous): (&String, &serde_json::Value)| {
                let current = &all[number];
                let later = current["epoch"].as_u64() > previous["epoch"].as_u64();
                previous["owner"] != *killed
                    || current["owner"] != *killed
                        && later
                        && (!require_served || current["served"] == true)
            };
            before.iter().all(is_moved).then_some(())
        };
        until("all workloads have new owners", || moved(false));
        owned.push(since.elapsed());
        until("all workloads are served", || moved(true));
        served.push(since.elapsed());
        nodes.start(&killed);
    }
    p95("new owners", owned);
    let p95 = p95("workloads served", served);
    assert!(p95 <= limit, "{p95:?}");
}
