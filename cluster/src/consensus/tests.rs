//! Raft tests under partitions, power loss and leader failure.

mod network;
mod world;

use super::*;
use coordination::control_log::{Command, CommandReply, CommandRequest};
use domain::entropy::Rng;
use network::MemoryNet;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;
use store::sim::SimDisk;
use tokio::time::{Instant, sleep};
use world::{TIMEOUT, World, client, flag, simulate};

#[test]
fn cluster_survives_leader_crash_and_partition() {
    simulate(1, async {
        let world = World::new(1, 3, 5_000).await;
        assert_eq!(world.propose(client(1), 1, flag(1)).await, CommandReply::Done);
        let first = world.leader().await.status().leader.unwrap();
        world.kill(first).await;
        assert_eq!(world.propose(client(1), 2, flag(2)).await, CommandReply::Done);
        // Retry on the new leader a request that the old one applied.
        assert_eq!(world.propose(client(1), 1, flag(1)).await, CommandReply::Done);
        world.start(first).await;
        let second = world.leader().await.status().leader.unwrap();
        assert_ne!(first, second);
        world.net.set_partitioned(second, &[1, 2, 3], true);
        let cut = world.node(second).await.unwrap();
        assert_eq!(world.propose(client(1), 3, flag(3)).await, CommandReply::Done);
        let alone = cut.read_linearizable(TIMEOUT, |_| ()).await;
        assert!(alone.is_err(), "a leader without a majority must not read");
        world.net.set_partitioned(second, &[1, 2, 3], false);
        let log = world.settle().await;
        assert_eq!(log.settings().flags()["x"].as_str(), "3");
    });
}

/// Returns the time at which the condition holds, to the millisecond.
async fn poll_until(condition: impl Fn() -> bool) -> Instant {
    let deadline = Instant::now() + Duration::from_secs(10);
    while !condition() {
        assert!(Instant::now() < deadline, "the condition did not hold in time");
        sleep(Duration::from_millis(1)).await;
    }
    Instant::now()
}

#[test]
fn new_leader_finds_the_end_of_a_voters_log_without_a_search() {
    simulate(5, async {
        let world = World::new(5, 3, 5_000).await;
        world.net.set_faults(0.0, Duration::ZERO);
        for sequence in 1..=500 {
            world.propose(client(1), sequence, flag(sequence)).await;
        }
        world.settle().await;

        // The leader fails before its last entry has reached one of the followers.
        let failed = world.leader().await.status().leader.unwrap();
        let behind = if failed == 3 { 2 } else { 3 };
        world.net.set_partitioned(behind, &[failed], true);
        world.propose(client(1), 501, flag(501)).await;
        world.kill(failed).await;
        let round_trip = Duration::from_millis(24);
        world.net.set_latency(round_trip / 2);

        // Only the third node has a log that can win the election.
        let successor = (1..=3).find(|id| ![failed, behind].contains(id)).unwrap();
        let successor = world.node(successor).await.unwrap();
        let elected_at = poll_until(|| successor.leader_term().is_some()).await;
        let committed_at =
            poll_until(|| successor.leader_term() == Some(successor.applied_term())).await;

        // One append is rejected, and the next is accepted.
        let took = committed_at - elected_at;
        assert!(took < round_trip * 3, "{took:?}");
    });
}

#[test]
fn consecutive_commands_take_one_round_trip_each() {
    simulate(5, async {
        let world = World::new(5, 3, 5_000).await;
        let round_trip = Duration::from_millis(24);
        world.net.set_faults(0.0, Duration::ZERO);
        world.net.set_latency(round_trip / 2);
        let leader = world.leader().await;
        let mut times = Vec::new();
        for sequence in 1..=60 {
            let request = CommandRequest { client: client(1), sequence, command: flag(sequence) };
            let since = Instant::now();
            assert_eq!(leader.propose(request, TIMEOUT).await.unwrap(), CommandReply::Done);
            times.push(since.elapsed());
        }
        // Skip the first few, which establish the followers' positions.
        let slow: Vec<_> = times.iter().skip(4).filter(|t| **t > round_trip * 5 / 4).collect();
        assert!(slow.is_empty(), "{slow:?}");
        // Unreachable followers must not look alive.
        let (id, others) = (leader.status().leader.unwrap(), [1, 2, 3]);
        world.net.set_partitioned(id, &others, true);
        sleep(Duration::from_secs(2)).await;
        assert!(leader.status().quorum_ack_age_ms.is_none_or(|ms| ms > 1_500));
    });
}

#[test]
fn leader_killed_mid_write_is_replaced_quickly() {
    for seed in 100..140 {
        simulate(seed, async {
            let world = World::new(seed, 3, 5_000).await;
            let leader = world.leader().await;
            // The last of these writes may reach only one of the followers.
            let write = |n| {
                let request = CommandRequest { client: client(n), sequence: 1, command: flag(n) };
                tokio::spawn(leader.propose(request, TIMEOUT))
            };
            let _writes: Vec<_> = (1..50).map(write).collect();
            sleep(Duration::from_millis(2 + seed % 9)).await;
            let id = leader.status().leader.unwrap();
            world.kill(id).await;
            let since = Instant::now();
            assert_eq!(world.propose(client(99), 1, flag(1)).await, CommandReply::Done);
            let took = since.elapsed();
            assert!(took < Duration::from_millis(850), "seed {seed}: {took:?}");
        });
    }
}

#[test]
fn follower_redirects_to_leader() {
    simulate(2, async {
        let world = World::new(2, 3, 5_000).await;
        let leader = world.leader().await.status().leader.unwrap();
        let other = world.node(1 + leader % 3).await.unwrap();
        let request = CommandRequest { client: client(1), sequence: 1, command: flag(1) };
        match other.propose(request, TIMEOUT).await {
            Err(Error::NotLeader { leader: Some(l), address: Some(a) }) => {
                assert_eq!((l, a), (leader, format!("n{leader}")));
            }
            reply => panic!("{reply:?}"),
        }
        let long = Command::SetFlag { name: "y".into(), value: Some("y".repeat(1 << 17).into()) };
        let long = CommandRequest { client: client(1), sequence: 2, command: long };
        assert!(matches!(other.propose(long, TIMEOUT).await, Err(Error::TooLarge { .. })));
    });
}

#[test]
fn new_learner_installs_snapshot_and_becomes_voter() {
    simulate(3, async {
        let world = World::new(3, 3, 20).await;
        let mut changes = world.leader().await.changes();
        for n in 1..=100 {
            world.propose(client(1), n, flag(n)).await;
        }
        changes.changed().await.unwrap();
        assert!(*changes.borrow() > 50);
        let leader = world.leader().await;
        let purged = leader.status().purged;
        assert!(purged > Some(20), "the log is purged: {purged:?}");
        world.add(4, 3).await;
        leader.add_learner(4, "n4".into()).await.unwrap();
        let new = world.node(4).await.unwrap();
        assert!(new.status().snapshot.is_some(), "the node received no snapshot");
        assert_eq!(new.status().role, RaftRole::Learner);
        leader.change_voters(BTreeSet::from([1, 2, 3, 4])).await.unwrap();
        let log = world.settle().await;
        assert_eq!(log.settings().flags()["x"].as_str(), "100");
        assert_eq!(new.status().voters.len(), 4);
        // The node restarts from the installed snapshot.
        drop((new, leader));
        world.kill(4).await;
        world.start(4).await;
        assert_eq!(world.settle().await, log);
    });
}

#[test]
fn snapshot_of_several_chunks_arrives_whole() {
    simulate(6, async {
        let world = World::new(6, 3, 512).await;
        for n in 1..=1_024 {
            let name = format!("f{n}").into();
            let command = Command::SetFlag { name, value: Some("x".repeat(1_015).into()) };
            assert_eq!(world.propose(client(1), n, command).await, CommandReply::Done);
        }

        let leader = world.leader().await;
        let (applied, encoded) = leader.read(|log| log.encode().unwrap());
        assert!(encoded.len() > limits::SNAPSHOT_CHUNK_BYTES, "{} bytes", encoded.len());
        leader.snapshot().await.unwrap();
        leader
            .raft
            .wait(Some(TIMEOUT))
            .metrics(
                |metrics| metrics.snapshot.is_some_and(|id| id.index >= applied),
                "the snapshot has every flag",
            )
            .await
            .unwrap();

        world.add(4, 6).await;
        let added = tokio::time::timeout(TIMEOUT, leader.add_learner(4, "n4".into())).await;
        added.expect("the learner has not caught up").unwrap();
        let new = world.node(4).await.unwrap();
        assert!(new.status().snapshot >= Some(applied), "{:?}", new.status());
        assert_eq!(world.settle().await.settings().flags().len(), 1_024);
    });
}

#[test]
fn single_node_restarts_from_its_files() {
    let dir = tempfile::tempdir().unwrap();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_time().build().unwrap();
    let digests: Vec<[u8; 32]> = (0..3u64)
        .map(|round| {
            runtime.block_on(async {
                let storage =
                    ConsensusStorage::open(dir.path(), FatalHandler::new(|e| panic!("{e}")))
                        .unwrap();
                let (net, options) =
                    (MemoryNet::new(1), ConsensusConfig::new(1, TimingProfile::LAN));
                let node = Consensus::start(options, storage, net.transport(1)).await.unwrap();
                node.bootstrap(BTreeMap::from([(1, "n1".into())])).await.unwrap();
                while node.status().role != RaftRole::Leader {
                    sleep(Duration::from_millis(10)).await;
                }
                for n in 1..=20u64 {
                    // Each round retries half of the previous round's requests.
                    let sequence = round * 10 + n;
                    let request =
                        CommandRequest { client: client(1), sequence, command: flag(sequence) };
                    assert_eq!(node.propose(request, TIMEOUT).await.unwrap(), CommandReply::Done);
                }
                let (_, digest) = node.read(|log| log.digest().unwrap());
                node.shutdown().await.unwrap();
                digest
            })
        })
        .collect();
    assert_ne!(digests[0], digests[2]);
}

#[test]
fn every_profile_is_valid_for_openraft() {
    for name in ["lan", "wan80", "wan150"] {
        let profile = TimingProfile::from_name(name).unwrap();
        assert!(profile.heartbeat * 3 <= profile.election_min);
        ConsensusConfig::new(1, profile).to_openraft().unwrap();
    }
    assert_eq!(TimingProfile::from_name("moon"), None);
    let inverted = TimingProfile { heartbeat: Duration::from_secs(1), ..TimingProfile::LAN };
    assert!(matches!(ConsensusConfig::new(1, inverted).to_openraft(), Err(Error::Profile(_))));
}

async fn on_files(net: &MemoryNet, dir: &std::path::Path, id: NodeId) -> Arc<Consensus> {
    let fatal = FatalHandler::new(|e| panic!("{e}"));
    let storage = ConsensusStorage::open(&dir.join(id.to_string()), fatal).unwrap();
    let options = ConsensusConfig {
        snapshot_every: 40,
        retained_entries: 5,
        ..ConsensusConfig::new(id, TimingProfile::LAN)
    };
    let node = Consensus::start(options, storage, net.transport(id)).await.unwrap();
    net.connect(id, node.handler());
    Arc::new(node)
}

/// Uses real threads, files and time.
#[test]
fn cluster_on_files_converges_across_restart() {
    let dir = tempfile::tempdir().unwrap();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_time().build().unwrap();
    let mut digests = BTreeSet::new();
    for round in 0..2u64 {
        runtime.block_on(async {
            let net = MemoryNet::new(round);
            let mut nodes = Vec::new();
            for id in 1..=3 {
                nodes.push(on_files(&net, dir.path(), id).await);
            }
            let voters = (1..=3).map(|id| (id, format!("n{id}"))).collect();
            nodes[0].bootstrap(voters).await.unwrap();
            let is_leader = |n: &&Arc<Consensus>| n.status().role == RaftRole::Leader;
            while nodes.iter().find(is_leader).is_none() {
                sleep(Duration::from_millis(10)).await;
            }
            let clients: Vec<_> = (0..8u64)
                .map(|nonce| {
                    let nodes = nodes.clone();
                    tokio::spawn(async move {
                        for n in 1..=40 {
                            // The second round starts with retries of the first.
                            let sequence = round * 20 + n;
                            let name = format!("x{nonce}").into();
                            let value = Some(sequence.to_string().into());
                            let command = Command::SetFlag { name, value };
                            let request =
                                CommandRequest { client: client(nonce), sequence, command };
                            for node in nodes.iter().cycle() {
                                match node.propose(request.clone(), TIMEOUT).await {
                                    Ok(reply) => {
                                        assert_eq!(reply, CommandReply::Done);
                                        break;
                                    }
                                    Err(_) => sleep(Duration::from_millis(5)).await,
                                }
                            }
                        }
                    })
                })
                .collect();
            for one in clients {
                one.await.unwrap();
            }
            let end = nodes.iter().map(|n| n.status().last_log).max().unwrap();
            for node in &nodes {
                node.changes().wait_for(|index| *index >= end).await.unwrap();
                digests.insert((round, node.read(|log| log.digest().unwrap()).1));
            }
            for (node, id) in nodes.into_iter().zip(1..) {
                net.disconnect(id);
                Arc::try_unwrap(node).unwrap().shutdown().await.unwrap();
            }
        });
    }
    assert_eq!(digests.len(), 2, "one state per round on all nodes");
}

#[test]
fn disk_failure_stops_node_but_garbage_rpcs_do_not() {
    simulate(4, async {
        let disks = [1, 2, 3].map(SimDisk::new);
        let fatal_calls = Arc::new(AtomicUsize::new(0));
        let open = || {
            let fatal_calls = Arc::clone(&fatal_calls);
            let fatal = FatalHandler::new(move |_| {
                fatal_calls.fetch_add(1, Ordering::Relaxed);
            });
            let (all, latency) = (disks.each_ref(), Duration::from_millis(2));
            ConsensusStorage::with_backends(all.map(SimDisk::backend), latency, fatal).unwrap()
        };
        let net = MemoryNet::new(1);
        let options = ConsensusConfig::new(1, TimingProfile::LAN);
        let node = Consensus::start(options, open(), net.transport(1)).await.unwrap();
        node.bootstrap(BTreeMap::from([(1, "n1".into())])).await.unwrap();
        for bytes in [&b""[..], b"hello", &[1; 40], &[1, 0, 0, 0, 0, 255, 255, 255, 255]] {
            node.handler().handle_request(2, bytes).await;
        }
        let request =
            |sequence| CommandRequest { client: client(1), sequence, command: flag(sequence) };
        assert_eq!(node.propose(request(1), TIMEOUT).await.unwrap(), CommandReply::Done);
        assert_eq!(fatal_calls.load(Ordering::Relaxed), 0);
        disks[1].fail_next_sync();
        let failed = node.propose(request(2), TIMEOUT).await;
        assert!(matches!(failed, Err(Error::Stopped | Error::Timeout)), "{failed:?}");
        assert!(fatal_calls.load(Ordering::Relaxed) > 0, "the fatal handler was not called");
        assert_eq!(node.status().role, RaftRole::Stopped);
        // Another node cannot use these files.
        node.crash().await;
        disks.iter().for_each(SimDisk::power_cut);
        let other =
            Consensus::start(ConsensusConfig::new(2, TimingProfile::LAN), open(), net.transport(2))
                .await;
        assert!(matches!(other, Err(Error::OtherNode { owner: 1, id: 2 })));
    });
}

/// Injects partitions and power losses while `on` is set. Returns the number of power losses.
async fn inject_faults(world: World, mut rng: Rng, on: Arc<AtomicBool>) -> usize {
    let all = [1, 2, 3];
    let mut cuts = 0;
    while on.load(Ordering::Relaxed) {
        let id = 1 + rng.below(3) as u64;
        let pause = Duration::from_millis(200 + rng.below(900) as u64);
        if rng.chance(0.5) {
            world.net.set_partitioned(id, &all, true);
            sleep(pause).await;
            world.net.set_partitioned(id, &all, false);
        } else {
            world.kill(id).await;
            // Occasionally a second node fails too, which loses the quorum.
            let both = rng.chance(0.2);
            if both {
                world.kill(1 + id % 3).await;
            }
            sleep(pause).await;
            world.start(id).await;
            if both {
                world.start(1 + id % 3).await;
            }
            cuts += 1 + usize::from(both);
        }
        sleep(Duration::from_millis(300 + rng.below(1_500) as u64)).await;
    }
    cuts
}

/// Reassigns one workload repeatedly. Each assignment consumes one epoch, so the final epoch
/// reveals duplicated and lost ones.
async fn assign(world: World, number: u32, times: u64) {
    let mut expected_epoch = 0;
    for sequence in 1..=times {
        let command = Command::AssignWorkload { workload: number, owner: Some(1), expected_epoch };
        match world.propose(client(number.into()), sequence, command).await {
            CommandReply::Epoch(epoch) => {
                assert!(epoch > expected_epoch);
                expected_epoch = epoch;
            }
            other => panic!("{other:?}"),
        }
        sleep(Duration::from_millis(50)).await;
    }
}

#[test]
fn acknowledged_commands_apply_once_under_faults() {
    const CLIENTS: u32 = 4;
    const TIMES: u64 = 150;
    let cuts = AtomicUsize::new(0);
    let one = |seed| {
        simulate(seed, async {
            let sync = Duration::from_millis(seed % 3 * 8);
            let world = World::with_disks(seed, 3, 25, sync).await;
            world.populate(CLIENTS).await;
            world.net.set_faults(0.02, Duration::from_millis(8));
            let on = Arc::new(AtomicBool::new(true));
            let rng = Rng::fork(seed, "trouble");
            let faults = tokio::spawn(inject_faults(world.clone(), rng, Arc::clone(&on)));
            let clients: Vec<_> =
                (0..CLIENTS).map(|n| tokio::spawn(assign(world.clone(), n, TIMES))).collect();
            for one in clients {
                one.await.unwrap();
            }
            on.store(false, Ordering::Relaxed);
            cuts.fetch_add(faults.await.unwrap(), Ordering::Relaxed);
            let log = world.settle().await;
            assert_eq!(log.epoch(), u64::from(CLIENTS) * TIMES, "seed {seed}");
        });
    };
    let seeds = u64::from(testkit::cases(50));
    (10..10 + seeds).for_each(one);

    let cuts = cuts.into_inner() as u64;
    assert!(cuts > 4 * seeds, "power was lost only {cuts} times");
}

#[test]
fn same_seed_produces_identical_disks() {
    let run = |seed| {
        let mut digests = Vec::new();
        simulate(seed, async {
            let world = World::new(seed, 3, 25).await;
            world.populate(2).await;
            world.net.set_faults(0.02, Duration::from_millis(8));
            let on = Arc::new(AtomicBool::new(true));
            let rng = Rng::fork(seed, "trouble");
            let faults = tokio::spawn(inject_faults(world.clone(), rng, Arc::clone(&on)));
            assign(world.clone(), 0, 60).await;
            on.store(false, Ordering::Relaxed);
            faults.await.unwrap();
            world.settle().await;
            for host in world.hosts.lock().await.values() {
                digests.extend(host.disks.iter().map(SimDisk::digest));
            }
        });
        digests
    };
    for seed in 0..4 {
        assert_eq!(run(seed), run(seed), "seed {seed}");
    }
    assert_ne!(run(0), run(1));
}
