//! Power loss tests: after a cut at any write, every acknowledged operation is recovered exactly
//! once.

use super::*;
use crate::consensus::types::{Batch, Entry, LogId, SnapshotMeta, Vote, log_id};
use coordination::control_log::{
    Client, Command, CommandRequest, ControlLog, RESPONSES_STOPPED_FLAG,
};
use domain::entropy::Rng;
use openraft::storage::{RaftLogStorage, RaftLogStorageExt, RaftStateMachine, StorageHelper};
use openraft::{EntryPayload, RaftLogReader, RaftSnapshotBuilder};
use store::sim::SimDisk;

/// The expected state after recovery.
#[derive(Default)]
struct Model {
    /// The acknowledged entries by index. The first `applied` of them are applied.
    log: Vec<Entry>,
    applied: usize,
    vote: Option<Vote>,
    /// Entries in flight at the power loss, which may or may not survive.
    in_flight: Vec<Entry>,
    in_flight_vote: Option<Vote>,
    /// The target length of a truncation in flight.
    truncating_to: Option<usize>,
    term: u64,
}

struct World {
    rng: Rng,
    /// The disks of the log, the journal and the state.
    disks: [SimDisk; 3],
    model: Model,
    sequence: u64,
}

fn id(term: u64, index: usize) -> LogId {
    log_id(term, 1, index as u64)
}

async fn apply_entries(state: &mut StateMachine, entries: Vec<Entry>) -> io::Result<()> {
    let entries = entries.into_iter().map(|entry| Ok((entry, None)));
    state.apply(futures_util::stream::iter(entries)).await
}

impl World {
    fn new(seed: u64) -> Self {
        let disks = [seed, seed ^ 0xd15c, seed ^ 0x109].map(SimDisk::new);
        let rng = Rng::fork(seed, "world");
        Self { rng, disks, model: Model { term: 1, ..Model::default() }, sequence: 0 }
    }

    fn open(&self) -> store::Result<ConsensusStorage> {
        let disks = self.disks.each_ref().map(SimDisk::backend);
        ConsensusStorage::with_backends(
            disks,
            SimulatedLatency::default(),
            FatalHandler::new(|_| {}),
        )
    }

    fn entry(&mut self, index: usize) -> Entry {
        let requests = (0..self.rng.below(4)).map(|_| {
            self.sequence += 1;
            let name = format!("f{}", self.rng.below(5)).into();
            let value = Some("x".repeat(self.rng.below(600)).into());
            let client = Client { opened: 0, nonce: self.sequence % 3 };
            CommandRequest {
                client,
                sequence: self.sequence,
                command: Command::SetFlag { name, value },
            }
        });
        let payload = EntryPayload::Normal(Batch(requests.collect()));
        Entry { log_id: id(self.model.term, index), payload }
    }

    /// Performs one random operation. An error means that the power was lost.
    async fn step(&mut self, s: &mut ConsensusStorage) -> io::Result<()> {
        let m = &mut self.model;
        match self.rng.below(10) {
            0 => {
                m.term += 1;
                let vote = Vote::new(m.term, 1);
                m.in_flight_vote = Some(vote);
                s.log.save_vote(&vote).await?;
                m.vote = m.in_flight_vote.take();
            }
            1 if m.log.len() > m.applied => {
                let keep = m.applied + self.rng.below(m.log.len() - m.applied);
                m.truncating_to = Some(keep);
                s.log.truncate_after(m.log[..keep].last().map(|entry| entry.log_id)).await?;
                m.log.truncate(keep);
                m.truncating_to = None;
            }
            2..=4 if m.log.len() > m.applied => {
                let to = m.applied + 1 + self.rng.below(m.log.len() - m.applied);
                let new = m.log[m.applied..to].to_vec();
                s.log.save_committed(new.last().map(|e| e.log_id)).await?;
                apply_entries(&mut s.state, new).await?;
                m.applied = to;
            }
            5 => s.state.checkpoint().await?,
            6 if m.applied > 0 => {
                let snapshot = s.state.build_snapshot().await?;
                let purged = snapshot.meta.last_log_id.expect("something is applied");
                let less = self.rng.below(purged.index as usize + 1);
                s.log.purge(m.log[less].log_id).await?;
            }
            7 => self.install(s).await?,
            _ => {
                let first = m.log.len();
                let count = 1 + self.rng.below(5);
                let new: Vec<Entry> = (first..first + count).map(|i| self.entry(i)).collect();
                self.model.in_flight.clone_from(&new);
                s.log.blocking_append(new).await.map_err(io::Error::other)?;
                self.model.log.append(&mut self.model.in_flight);
            }
        }
        Ok(())
    }

    /// Installs a snapshot from a leader that is ahead. Like openraft, it purges the log
    /// concurrently.
    async fn install(&mut self, s: &mut ConsensusStorage) -> io::Result<()> {
        let upto = self.model.log.len() + self.rng.below(4);
        let mut ahead = self.model.log.clone();
        for index in self.model.log.len()..=upto {
            ahead.push(self.entry(index));
        }
        let mut log = ControlLog::default();
        for entry in &ahead {
            apply(&mut log, entry);
        }
        let meta =
            SnapshotMeta { last_log_id: Some(ahead[upto].log_id), ..SnapshotMeta::default() };
        let bytes = log.encode().expect("the entry is small");
        self.model.in_flight = ahead[self.model.log.len()..].to_vec();
        let (purged, installed) =
            tokio::join!(s.log.purge(ahead[upto].log_id), s.state.install_snapshot(&meta, bytes),);
        installed.and(purged)?;
        self.model.in_flight.clear();
        self.model.applied = ahead.len();
        self.model.log = ahead;
        Ok(())
    }

    /// Checks the recovered state against the model, then adopts it as the new model.
    async fn check(&mut self, s: &mut ConsensusStorage) {
        let m = &mut self.model;
        let vote = s.log.read_vote().await.unwrap();
        assert!(vote == m.vote || vote == m.in_flight_vote, "the vote was lost");
        let state = s.log.get_log_state().await.unwrap();
        let durable = s.state.durable().borrow().expect("the disk has not failed");
        let purged = state.last_purged_log_id.map_or(0, |p| p.index + 1);
        assert!(durable >= purged, "purged up to {purged}, applied only {durable}");
        // Apply the committed entries, as openraft does at startup.
        let mut startup = StorageHelper::new(&mut s.log, &mut s.state).with_id(1);
        startup.get_initial_state().await.unwrap();
        let state = s.log.get_log_state().await.unwrap();
        let end = state.last_log_id.map_or(0, |l| l.index as usize + 1);
        let mut all = m.log.clone();
        all.append(&mut m.in_flight);
        let min_len = m.truncating_to.unwrap_or(m.log.len());
        assert!((min_len..=all.len()).contains(&end), "{end} is not in {min_len}..={}", all.len());
        all.truncate(end);
        let first = state.last_purged_log_id.map_or(0, |p| p.index as usize + 1);
        let found = s.log.try_get_log_entries(first as u64..).await.unwrap();
        assert_eq!(found, all[first.min(end)..]);
        let (last, _) = s.state.applied_state().await.unwrap();
        let count = last.map_or(0, |l| l.index as usize + 1);
        let mut log = ControlLog::default();
        all[..count].iter().for_each(|e| apply(&mut log, e));
        assert_eq!(s.state.read().log, log, "the applied state differs from the log up to {count}");
        if let Some(snapshot) = s.state.get_current_snapshot().await.unwrap() {
            assert!(snapshot.meta.last_log_id <= last);
        } else {
            assert_eq!(state.last_purged_log_id, None);
        }
        // Later truncations never go below the applied entries.
        m.applied = count;
        m.log = all;
        (m.vote, m.in_flight_vote, m.truncating_to) = (vote, None, None);
    }
}

fn apply(log: &mut ControlLog, entry: &Entry) {
    if let EntryPayload::Normal(batch) = &entry.payload {
        for request in &batch.0 {
            log.apply(entry.log_id.index, request);
        }
    }
}

/// Runs one seed through `cuts` power losses and returns the number of acknowledged operations.
fn run(seed: u64, cuts: usize) -> usize {
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    runtime.block_on(async {
        let mut world = World::new(seed);
        let mut steps = 0;
        let mut storage = world.open().unwrap();
        for _ in 0..cuts {
            let which = world.rng.below(3);
            let after = world.rng.below(120) as u64;
            world.disks[which].cut_after(after);
            while world.step(&mut storage).await.is_ok() {
                steps += 1;
                if steps % 200 == 0 {
                    break;
                }
            }
            for disk in &world.disks {
                disk.power_cut();
            }
            drop(storage);
            // The power may fail again during recovery.
            if world.rng.chance(0.3) {
                world.disks[which].cut_after(world.rng.below(20) as u64);
                let _ = world.open();
                for disk in &world.disks {
                    disk.power_cut();
                }
            }
            storage = world.open().unwrap();
            world.check(&mut storage).await;
        }
        steps
    })
}

#[test]
fn acknowledged_writes_survive_power_loss_exactly_once() {
    let seeds = u64::from(testkit::cases(20));
    let steps: usize = (0..seeds).map(|seed| run(seed, 15)).sum();
    assert!(steps as u64 > 100 * seeds, "only {steps} steps were acknowledged");
}

#[tokio::test]
async fn emergency_stop_stays_committed_after_power_loss() {
    let stop = Command::SetFlag { name: RESPONSES_STOPPED_FLAG.into(), value: Some("1".into()) };
    for command in [stop.in_tenant("acme"), stop] {
        let mut world = World::new(1);
        let mut storage = world.open().unwrap();
        let client = Client { opened: 0, nonce: 9 };
        let batch = Batch(vec![CommandRequest { client, sequence: 1, command }]);
        let entry = Entry { log_id: id(1, 0), payload: EntryPayload::Normal(batch) };
        storage.log.blocking_append([entry, world.entry(1)]).await.unwrap();
        storage.log.save_committed(Some(id(1, 1))).await.unwrap();

        for disk in &world.disks {
            disk.power_cut();
        }
        drop(storage);

        let mut storage = world.open().unwrap();
        assert_eq!(storage.log.read_committed().await.unwrap(), Some(id(1, 1)));
    }
}

/// The harness itself detects a disk that ignores fsync.
#[test]
fn disk_that_ignores_fsync_is_detected() {
    let is_detected = |seed| {
        std::panic::catch_unwind(|| {
            let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
            runtime.block_on(async {
                let mut world = World::new(seed);
                let mut storage = world.open().unwrap();
                world.disks.iter().for_each(|d| d.ignore_sync(true));
                for _ in 0..40 {
                    world.step(&mut storage).await.unwrap();
                }
                world.disks.iter().for_each(SimDisk::power_cut);
                drop(storage);
                let mut storage = world.open().unwrap();
                world.check(&mut storage).await;
            });
        })
        .is_err()
    };
    assert!((0..5).any(is_detected));
}

#[test]
fn purge_waits_for_checkpoint() {
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    runtime.block_on(async {
        let mut world = World::new(1);
        let mut s = world.open().unwrap();
        let entries: Vec<Entry> = (0..3).map(|i| world.entry(i)).collect();
        s.log.blocking_append(entries.clone()).await.unwrap();
        apply_entries(&mut s.state, entries).await.unwrap();
        let mut log = s.log.clone();
        let purge = tokio::spawn(async move { log.purge(id(1, 2)).await });
        tokio::task::yield_now().await;
        assert_eq!(s.log.try_get_log_entries(0..3).await.unwrap().len(), 3);
        assert!(!purge.is_finished());
        s.state.checkpoint().await.unwrap();
        purge.await.unwrap().unwrap();
        assert_eq!(s.log.get_log_state().await.unwrap().last_purged_log_id, Some(id(1, 2)));
    });
}

#[test]
fn writes_after_failed_fsync_are_rejected() {
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    runtime.block_on(async {
        let mut world = World::new(3);
        let mut s = world.open().unwrap();
        let entries: Vec<Entry> = (0..3).map(|i| world.entry(i)).collect();
        s.log.blocking_append([entries[0].clone()]).await.unwrap();
        world.disks[1].fail_next_sync();
        assert!(s.log.blocking_append([entries[1].clone()]).await.is_err());
        // The disk itself would accept this write.
        assert!(s.log.blocking_append([entries[2].clone()]).await.is_err());
        assert!(s.log.save_vote(&Vote::new(9, 1)).await.is_err());
        world.disks.iter().for_each(SimDisk::power_cut);
        drop(s);
        let mut s = world.open().unwrap();
        let last = s.log.get_log_state().await.unwrap().last_log_id.unwrap();
        assert!(last.index <= 1, "{last}");
        assert_eq!(s.log.read_vote().await.unwrap(), None);
    });
}

#[tokio::test]
async fn zeroed_journal_is_reported_as_corrupt() {
    let dir = tempfile::tempdir().unwrap();
    let open = || ConsensusStorage::open(dir.path(), FatalHandler::new(|e| panic!("{e}")));
    let close = async |storage: ConsensusStorage| {
        let ConsensusStorage { log, state, closed, .. } = storage;
        drop((log, state));
        closed.wait().await;
    };
    // A blank journal is valid if the storage was never used.
    close(open().unwrap()).await;
    let mut storage = open().unwrap();
    storage.log.save_vote(&Vote::new(3, 1)).await.unwrap();
    close(storage).await;
    close(open().unwrap()).await;
    let path = dir.path().join("raft.journal");
    let length = std::fs::metadata(&path).unwrap().len();
    std::fs::write(&path, vec![0; length as usize]).unwrap();
    assert!(matches!(open(), Err(store::Error::Corrupt { .. })));
}
