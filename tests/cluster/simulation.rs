//! Tests of the simulation on which the other tests rely.

use crate::os;
use crate::support::cluster::Cluster;
use crate::support::mock::MockService;

/// Returns all that a user sees of an attack and a failover, with its IDs, secrets and times.
fn observe(seed: u64) -> Vec<String> {
    os::enter(seed);
    let cluster = Cluster::start();
    let hook = MockService::recorder();
    cluster.run(&format!("notify add hook webhook http://{} --internal", hook.address));
    cluster.attack("ws1");
    cluster.nodes.restart("eu-1");
    cluster.settle_all();

    let mut seen = vec![cluster.auth.clone(), cluster.run("incidents list --output json")];
    seen.extend(hook.accepted());
    seen.extend((0..3).map(|node| cluster.log(node)));
    seen.push(format!("{:?}", platform::clock::wall()));
    seen
}

#[test]
#[cfg_attr(not(tokio_unstable), ignore = "tokio's RNG is not seeded in this build")]
fn run_depends_only_on_its_seed() {
    let run = |seed| std::thread::spawn(move || observe(seed)).join().unwrap();

    let first = run(7);

    assert_eq!(first, run(7));
    assert_ne!(first, run(8));
}
