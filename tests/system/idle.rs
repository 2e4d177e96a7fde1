//! Measures the cost of idle nodes: CPU time per node, and traffic within and between regions. Uses
//! `ss`, and needs an otherwise idle machine.

use crate::os::up::{TestCluster, processes};
use crate::support::command::run;
use crate::support::ports::{MAX_NODES, reserve_ports};
use crate::support::wait::until;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};

const REGIONS: [&str; 3] = ["eu", "us", "ap"];

/// Time for workloads to reach their home regions and for the nodes to discover each other.
const SETTLE_TIME: Duration = Duration::from_secs(20);

const MEASUREMENT_TIME: Duration = Duration::from_secs(20);

/// More unoptimized nodes than this starve each other, and are then no longer idle.
const MAX_NODES_PER_CORE: usize = 8;

/// CPU clock ticks per second.
const TICKS_PER_SECOND: f64 = 100.0;

#[test]
#[ignore = "it measures: four minutes alone"]
fn idle_nodes_cost_from_3_to_24_nodes() {
    let cores = std::thread::available_parallelism().unwrap().get();
    for per_region in [1, 2, 4, 8] {
        let nodes = per_region * REGIONS.len();
        if nodes <= MAX_NODES_PER_CORE * cores {
            measure(per_region);
        } else {
            println!("{nodes} nodes: not measured, because they would saturate {cores} cores");
        }
    }
}

fn measure(per_region: usize) {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let count = per_region * REGIONS.len();
    assert!(count <= usize::from(MAX_NODES));
    let started = Instant::now();
    let _up = TestCluster::start(
        dir,
        reserve_ports(),
        &["--nodes", &per_region.to_string(), "--wan", "0ms"],
    );
    let ready = started.elapsed();
    let names = || REGIONS.iter().flat_map(|r| (1..=per_region).map(move |n| (*r, n)));
    let mut regions: BTreeMap<u32, &str> = BTreeMap::new();
    for (region, n) in names() {
        let [process] = processes(dir, &format!("{region}-{n}"))[..] else {
            panic!("{region}-{n}")
        };
        regions.insert(process, region);
    }
    let current_terms = || {
        until("all nodes respond", || {
            let output = run(dir, &["cluster", "status", "--output", "json"]);
            let all: Value = serde_json::from_slice(&output.stdout).ok()?;
            let all = all.as_object()?;
            let terms: BTreeSet<u64> = all.values().filter_map(|n| n["term"].as_u64()).collect();
            (all.len() == count && terms.len() == 1).then_some(terms)
        })
    };
    sleep(SETTLE_TIME);
    let before = current_terms();
    let (ticks, bytes) = (all_ticks(&regions), bytes_sent(&regions));
    sleep(MEASUREMENT_TIME);
    let (ticks_after, bytes_after) = (all_ticks(&regions), bytes_sent(&regions));
    assert_eq!(current_terms(), before, "there was an election");
    let seconds = MEASUREMENT_TIME.as_secs_f64();
    let share = (ticks_after - ticks) as f64 / TICKS_PER_SECOND / seconds / count as f64;
    let rate = |between: bool| {
        let delta = |(key, after): (&(u64, bool), &u64)| {
            let before = bytes.get(key).copied().unwrap_or_default();
            if key.1 == between { after.saturating_sub(before) } else { 0 }
        };
        bytes_after.iter().map(delta).sum::<u64>() as f64 / seconds / 1e3
    };
    println!(
        "{count} nodes: ready after {ready:.1?}, {:.2}% of a core each, {:.1} kB/s between \
         regions, {:.1} kB/s within",
        share * 100.0,
        rate(true),
        rate(false)
    );
}

/// Returns the total CPU time of the processes, in ticks.
fn all_ticks(processes: &BTreeMap<u32, &str>) -> u64 {
    let ticks = |process: &u32| {
        let stat = std::fs::read_to_string(format!("/proc/{process}/stat")).unwrap();
        let fields: Vec<&str> = stat.rsplit(')').next().unwrap().split_whitespace().collect();
        fields[11].parse::<u64>().unwrap() + fields[12].parse::<u64>().unwrap()
    };
    processes.keys().map(ticks).sum()
}

/// Returns the bytes sent on each socket of the processes, keyed by socket and by whether it leads
/// to another region.
fn bytes_sent(regions: &BTreeMap<u32, &str>) -> BTreeMap<(u64, bool), u64> {
    let output = Command::new("ss").args(["-tinpOH"]).output().expect("ss of iproute2");
    let all = String::from_utf8_lossy(&output.stdout).into_owned();
    let mut sockets = Vec::new();
    for line in all.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let port = |word: &str| word.rsplit(':').next().and_then(|p| p.parse::<u16>().ok());
        let number = |key: &str| {
            let from = line.split(key).nth(1)?;
            from.split(|c: char| !c.is_ascii_digit()).next()?.parse::<u64>().ok()
        };
        let ends = (words.get(3).and_then(|w| port(w)), words.get(4).and_then(|w| port(w)));
        let (Some(here), Some(there), Some(process)) = (ends.0, ends.1, number("pid=")) else {
            continue;
        };
        if let Some(region) = regions.get(&(process as u32)) {
            sockets.push((here, there, *region, number("bytes_sent:").unwrap_or_default()));
        }
    }
    let region_by_socket: BTreeMap<(u16, u16), &str> =
        sockets.iter().map(|s| ((s.0, s.1), s.2)).collect();
    let key = |here: u16, there: u16| u64::from(here) << 16 | u64::from(there);
    let classify = |(here, there, region, bytes): (u16, u16, &str, u64)| {
        let other = region_by_socket.get(&(there, here))?;
        Some(((key(here, there), *other != region), bytes))
    };
    sockets.into_iter().filter_map(classify).collect()
}
