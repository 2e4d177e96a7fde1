//! Databases and journals under a vault.

use crate::journal::Journal;
use crate::{Commit, Error, Store};
use std::fs;
use std::path::Path;
use vault::{MasterKeys, Policy, Scope, Vault, generate_key};

fn policy(keys: &str, scope: Scope, generation: u64) -> Policy {
    Policy { keys: MasterKeys::parse(keys).unwrap(), scope, generation }
}

fn contains(path: &Path, text: &[u8]) -> bool {
    fs::read(path).unwrap().windows(text.len()).any(|it| it == text)
}

fn rewrite_all(vault: &Vault) {
    vault.open_files().iter().for_each(|file| file.upgrade().unwrap().rewrite().unwrap());
}

#[test]
fn rewrites_lose_no_commit_and_spare_open_snapshots() {
    let (dir, key) = (tempfile::tempdir().unwrap(), generate_key());
    let (vault, path) =
        (Vault::mount(&[dir.path().into()], Policy::default()), dir.path().join("a"));
    let store = Store::open(&path).unwrap();
    let put = |number: usize| {
        let checkpoints = vec![(format!("alice/{number}"), b"alice".repeat(number * 9))];
        store.commit(&Commit { checkpoints, ..Commit::default() }).unwrap();
    };
    put(0);
    let early = store.view().unwrap();
    std::thread::scope(|scope| {
        scope.spawn(|| (1..300).for_each(put));
        for generation in 0..5 {
            vault.set_policy(policy(&key, Scope::All, generation));
            rewrite_all(&vault);
        }
    });
    assert_eq!(early.checkpoint_names("").unwrap(), ["alice/0"]);
    store.close().unwrap();
    assert!(!contains(&path, b"alice"));
    let store = Store::open(&path).unwrap();
    assert_eq!(store.view().unwrap().checkpoint_names("").unwrap().len(), 300);
    drop(store);

    let intact = fs::read(&path).unwrap();
    vault.set_policy(policy(&generate_key(), Scope::All, 4));
    assert!(matches!(Store::open(&path), Err(Error::Files { .. })));
    assert!(fs::read(&path).unwrap() == intact);
    vault.set_policy(policy(&key, Scope::All, 4));
    let mut damaged = intact;
    damaged.iter_mut().skip(9_000).step_by(4_000).for_each(|byte| *byte ^= 1);
    fs::write(&path, damaged).unwrap();
    assert!(matches!(Store::open(&path), Err(Error::Corrupt { .. })));
}

#[test]
fn a_secret_blob_leaves_no_trace_in_a_plain_store() {
    let dir = tempfile::tempdir().unwrap();
    let (vault, path) =
        (Vault::mount(&[dir.path().into()], Policy::default()), dir.path().join("a"));
    let store = Store::open(&path).unwrap();
    let hash = store.put_blob(b"hunter2").unwrap();
    vault.set_policy(policy(&generate_key(), Scope::Secrets, 0));
    store.reseal_secret_blob(hash).unwrap();
    rewrite_all(&vault);
    assert!(!contains(&path, b"hunter2") && contains(&path, b"checkpoints"));
    assert_eq!(store.view().unwrap().blob(hash).unwrap().unwrap(), b"hunter2");
}

#[test]
fn a_sealed_journal_replays_up_to_a_torn_frame() {
    let dir = tempfile::tempdir().unwrap();
    let (vault, path) =
        (Vault::mount(&[dir.path().into()], Policy::default()), dir.path().join("a"));
    let mut journal = Journal::open(&path, 8_192).unwrap();
    assert!(journal.append(b"alice").unwrap());
    vault.set_policy(policy(&generate_key(), Scope::All, 0));
    rewrite_all(&vault);
    assert!(journal.append(b"bob").unwrap());
    let before = fs::read(&path).unwrap();
    assert!(journal.append(&[7; 900]).unwrap());
    let mut torn = fs::read(&path).unwrap();
    let middle = before.iter().zip(&torn).position(|(a, b)| a != b).unwrap() + 700;
    torn[middle..].copy_from_slice(&before[middle..]);
    fs::write(&path, torn).unwrap();
    assert!(!contains(&path, b"alice"));
    assert_eq!(Journal::open(&path, 8_192).unwrap().replay(0).unwrap(), [&b"alice"[..], b"bob"]);
}
