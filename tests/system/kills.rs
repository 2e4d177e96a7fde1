//! Repeatedly kills followers, the leader or all nodes while clients write to the control log. No
//! acknowledged write may be lost or applied twice, and all logs must be equal at the end.

use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::leader;
use crate::support::write_load::WriteLoad;
use domain::entropy::Rng;
use std::collections::BTreeSet;
use std::thread::sleep;
use std::time::{Duration, Instant};

#[test]
fn node_kills_lose_no_acknowledged_write() {
    run_kill_cycles(Layout::THREE_REGIONS, 6);
}

#[test]
#[ignore = "takes six minutes or more: nine nodes, two hundred kills"]
fn two_hundred_kills_lose_nothing_acknowledged() {
    run_kill_cycles(Layout { nodes_per_region: 3, ..Layout::THREE_REGIONS }, 200);
}

/// Picks the nodes to kill: all of them, the leader (any node if there is none), or up to three at
/// random.
fn pick_victims(nodes: &NodeProcesses, rng: &mut Rng) -> BTreeSet<String> {
    let names = nodes.names();
    let any = |rng: &mut Rng| names[rng.below(names.len())].clone();
    match rng.below(6) {
        0 => names.iter().cloned().collect(),
        1 | 2 => BTreeSet::from([leader(nodes.dir()).unwrap_or_else(|| any(rng))]),
        _ => (0..=rng.below(3)).map(|_| any(rng)).collect(),
    }
}

fn run_kill_cycles(layout: Layout, cycles: usize) {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), layout);
    let load = WriteLoad::start(dir);
    let mut rng = Rng::fork(20, "kills");
    for cycle in 0..cycles {
        sleep(Duration::from_millis(rng.below(700) as u64));
        let victims = pick_victims(&nodes, &mut rng);
        for name in &victims {
            nodes.kill(name);
        }
        sleep(Duration::from_millis(rng.below(1_500) as u64));
        for name in &victims {
            nodes.start(name);
        }
        let since = Instant::now();
        load.wait_for_progress();
        println!(
            "cycle {cycle}: {} killed, {:?} until writes resume",
            victims.len(),
            since.elapsed()
        );
    }
    println!("{} commands acknowledged", load.finish(&nodes));
}
