use super::*;

fn version(epoch: u64, sequence: u64) -> CheckpointVersion {
    CheckpointVersion { epoch, sequence }
}

fn state(key: u64, (epoch, sequence): (u64, u64)) -> EntityState {
    let bytes = vec![epoch as u8, sequence as u8];
    EntityState { workload: 7, kind: 1, key, epoch, sequence, owner: key, bytes }
}

fn part(epoch: u64, after: u64, sequence: u64, last: bool, keys: &[u64]) -> CheckpointPart {
    let states = keys.iter().map(|key| state(*key, (epoch, sequence))).collect();
    CheckpointPart { workload: 7, epoch, after, sequence, last, states }
}

fn open(dir: &tempfile::TempDir) -> CheckpointStore {
    let store = Store::open(&dir.path().join("events.redb")).unwrap();
    CheckpointStore::open(Arc::new(store), ThreadMode::default(), Default::default()).unwrap()
}

fn stamps(checkpoints: &CheckpointStore) -> Vec<(u64, (u64, u64))> {
    let all = checkpoints.all_states(7).unwrap();
    all.iter().map(|s| (s.key, s.stamp())).collect()
}

#[test]
fn version_advances_only_on_complete_contiguous_checkpoint() {
    let dir = tempfile::tempdir().unwrap();
    let checkpoints = open(&dir);
    // Its predecessor is missing.
    assert_eq!(checkpoints.apply_remote(&part(4, 1, 2, true, &[1])).unwrap(), version(0, 0));
    assert_eq!(stamps(&checkpoints), []);
    // A full checkpoint in two parts.
    assert_eq!(checkpoints.apply_remote(&part(4, 0, 2, false, &[1, 2])).unwrap(), version(4, 0));
    assert_eq!(checkpoints.apply_remote(&part(4, 0, 2, true, &[3])).unwrap(), version(4, 2));
    // After a lost checkpoint, the sender learns the local version.
    assert_eq!(checkpoints.apply_remote(&part(4, 3, 4, true, &[1])).unwrap(), version(4, 2));
    assert_eq!(checkpoints.apply_remote(&part(4, 2, 4, true, &[1])).unwrap(), version(4, 4));
    assert_eq!(stamps(&checkpoints), [(1, (4, 4)), (2, (4, 2)), (3, (4, 2))]);
    // Duplicate and late parts.
    assert_eq!(checkpoints.apply_remote(&part(4, 2, 4, true, &[1])).unwrap(), version(4, 4));
    assert_eq!(checkpoints.apply_remote(&part(4, 0, 2, true, &[1])).unwrap(), version(4, 4));
    assert_eq!(stamps(&checkpoints)[0], (1, (4, 4)));
    let after = checkpoints.read_part(7, None, Some(version(4, 2))).unwrap().states;
    assert_eq!(after.iter().map(|s| s.key).collect::<Vec<_>>(), [1]);
    drop(checkpoints);
    assert_eq!(open(&dir).versions(), BTreeMap::from([(7, version(4, 4))]));
}

#[test]
fn oversized_state_is_counted_and_left_out() {
    let dir = tempfile::tempdir().unwrap();
    let checkpoints = open(&dir);
    checkpoints.claim(7, 4, None).unwrap();
    let sized = |key, length| EntityState { bytes: vec![1; length], ..state(key, (0, 0)) };
    let mut states = vec![sized(1, MAX_ENTITY_BYTES), sized(2, MAX_ENTITY_BYTES + 1)];

    checkpoints.remove_oversized(&mut states);
    checkpoints.append(7, 4, &mut states).unwrap();
    assert_eq!(stamps(&checkpoints), [(1, (4, 2))]);
    assert_eq!(checkpoints.losses.total(Loss::EntityCheckpointEvicted), 1);
}

#[test]
fn tombstone_deletes_only_an_older_entry() {
    let dir = tempfile::tempdir().unwrap();
    let checkpoints = open(&dir);
    checkpoints.apply_remote(&part(4, 0, 2, true, &[1, 2])).unwrap();
    checkpoints.apply_remote(&part(4, 2, 4, true, &[2])).unwrap();

    let mut late = part(4, 2, 3, true, &[1, 2, 3]);
    late.states.iter_mut().for_each(|state| state.bytes.clear());
    checkpoints.apply_remote(&late).unwrap();
    assert_eq!(stamps(&checkpoints), [(2, (4, 4))]);
}

#[test]
fn stale_epoch_is_fenced() {
    let dir = tempfile::tempdir().unwrap();
    let checkpoints = open(&dir);
    checkpoints.apply_remote(&part(4, 0, 3, true, &[1, 2])).unwrap();
    assert_eq!(checkpoints.claim(7, 5, None).unwrap().len(), 2);
    assert_eq!(checkpoints.apply_remote(&part(4, 3, 4, true, &[9])).unwrap(), version(5, 1));
    assert_eq!(checkpoints.append(7, 4, &mut [state(9, (0, 0))]).unwrap(), None);
    assert_eq!(checkpoints.append(7, 5, &mut [state(1, (0, 0))]).unwrap(), Some(version(5, 2)));
    assert_eq!(checkpoints.append(7, 5, &mut []).unwrap(), Some(version(5, 2)), "nothing changed");
    assert_eq!(stamps(&checkpoints), [(1, (5, 2)), (2, (4, 3))]);
    // A node that lost checkpoints continues after its replicas' sequence numbers.
    checkpoints.advance_to(7, version(4, 90));
    checkpoints.advance_to(7, version(5, 9));
    assert_eq!(checkpoints.append(7, 5, &mut [state(1, (0, 0))]).unwrap(), Some(version(5, 10)));
}

#[test]
fn claim_skips_state_already_in_memory() {
    let dir = tempfile::tempdir().unwrap();
    let checkpoints = open(&dir);
    assert!(checkpoints.claim(7, 4, None).unwrap().is_empty());
    checkpoints.append(7, 4, &mut [state(1, (0, 0)), state(2, (0, 0))]).unwrap();
    // Ownership moves to another node and back.
    checkpoints.apply_remote(&part(5, 0, 2, true, &[2, 3])).unwrap();
    let new = checkpoints.claim(7, 6, Some(4)).unwrap();
    assert_eq!(new.iter().map(|s| s.key).collect::<Vec<_>>(), [2, 3]);
    // A new process has nothing in memory.
    drop(checkpoints);
    assert_eq!(open(&dir).claim(7, 6, None).unwrap().len(), 3);
}

#[test]
fn prune_evicts_least_recently_changed() {
    let dir = tempfile::tempdir().unwrap();
    let checkpoints = open(&dir);
    checkpoints.claim(7, 4, None).unwrap();
    let many = |from: u64, count: u64| -> Vec<EntityState> {
        (from..from + count).map(|key| state(key, (0, 0))).collect()
    };
    let max = MAX_STATES_PER_WORKLOAD as u64;
    checkpoints.append(7, 4, &mut many(0, max)).unwrap();
    checkpoints.append(7, 4, &mut many(max, max / 2)).unwrap();
    let left = stamps(&checkpoints);
    assert_eq!(left.len(), MAX_STATES_PER_WORKLOAD);
    let newest = |key: u64| left.binary_search_by_key(&key, |(key, _)| *key).is_ok();
    assert!((max..max + max / 2).all(newest));
}

#[test]
fn paged_fetch_copies_full_state() {
    let (there, here) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (there, here) = (open(&there), open(&here));
    let keys: Vec<u64> = (0..5_000).collect();
    there.apply_remote(&part(4, 0, 3, true, &keys)).unwrap();
    let (mut after, mut parts) = (None, 0);
    loop {
        let part = there.read_part(7, after, None).unwrap();
        after = part.states.last().map(|s| (s.kind, s.key));
        here.apply_remote(&part).unwrap();
        parts += 1;
        if part.last {
            break;
        }
    }
    assert!(parts > 1);
    assert_eq!((stamps(&here), here.versions()), (stamps(&there), there.versions()));
    assert!(there.read_part(8, None, None).unwrap().last, "other workloads must be unknown");
}
