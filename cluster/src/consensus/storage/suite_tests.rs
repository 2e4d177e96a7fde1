use super::worker::Worker;
use super::*;
use crate::consensus::types::Types;
use openraft::StorageError;
use openraft::testing::log::{StoreBuilder, Suite};
use store::sim::SimDisk;

/// Storage in a temporary directory, with writer threads.
struct Files;

/// Storage on simulated disks.
struct Simulated;

fn fatal() -> FatalHandler {
    FatalHandler::new(|error| panic!("{error}"))
}

impl StoreBuilder<Types, LogStore, StateMachine, tempfile::TempDir> for Files {
    async fn build(
        &self,
    ) -> Result<(tempfile::TempDir, LogStore, StateMachine), StorageError<Types>> {
        let dir = tempfile::tempdir().unwrap();
        let (alive, _) = mpsc::channel(1);
        let log = log_disk::LogDisk::open(&dir.path().join("raft.redb"), alive.clone()).unwrap();
        let state = state_disk::StateDisk::open(&dir.path().join("state.redb"), alive).unwrap();
        // No purge limit: the suite purges unapplied entries.
        let path = dir.path().join("raft.journal");
        let journal = Journal::open(&path, JOURNAL_AREA_BYTES).unwrap();
        let log = LogStore::load(log, journal, WriterMode::Thread, fatal()).unwrap();
        Ok((dir, log, StateMachine::load(Worker::thread(state), None, fatal()).unwrap()))
    }
}

impl StoreBuilder<Types, LogStore, StateMachine, ()> for Simulated {
    async fn build(&self) -> Result<((), LogStore, StateMachine), StorageError<Types>> {
        let (alive, _) = mpsc::channel(1);
        let [log, journal, state] = [1, 2, 3].map(|seed| SimDisk::new(seed).backend());
        let journal = Journal::with_backend(journal, SIM_JOURNAL_AREA_BYTES).unwrap();
        let mode = WriterMode::Task { latency: SimulatedLatency::default() };
        let log = log_disk::LogDisk::with_backend(log, alive.clone()).unwrap();
        let state = state_disk::StateDisk::with_backend(state, alive).unwrap();
        let log = LogStore::load(log, journal, mode, fatal()).unwrap();
        Ok(((), log, StateMachine::load(Worker::inline(state), None, fatal()).unwrap()))
    }
}

#[tokio::test]
async fn openraft_suite_passes_on_files() {
    Suite::test_all(Files).await.unwrap();
}

#[tokio::test]
async fn openraft_suite_passes_on_simulated_disks() {
    Suite::test_all(Simulated).await.unwrap();
}
