//! Databases and journals under a vault.

use crate::database::Database;
use crate::journal::Journal;
use crate::migrate::SCHEMA;
use crate::tables::blobs;
use crate::{Commit, Error, Store, record};
use std::fs;
use std::path::Path;
use vault::{Content, MasterKeys, Policy, Scope, Vault, generate_key};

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
fn plain_store_is_encrypted_when_opened_and_keeps_its_sealed_blobs() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("a");
    let old_key = generate_key();
    let new_key = generate_key();
    let hash = *blake3::hash(b"a token").as_bytes();
    let sealed = policy(&old_key, Scope::Secrets, 0).seal(Content::Secret, b"a token").unwrap();

    let plain = Database::open(&path, &SCHEMA, 1 << 20).unwrap();
    let fill = |txn: &redb::WriteTransaction| {
        let stored = record::seal_bytes(2, &hash, &sealed);
        txn.open_table(blobs::TABLE)?.insert(hash, stored.as_slice())?;
        blobs::write(txn, b"hunter2")
    };
    let deleted = plain.write(fill).unwrap();
    plain.write(|txn| blobs::remove(txn, deleted)).unwrap();
    drop(plain);

    let vault = Vault::mount(&[dir.path().into()], policy(&old_key, Scope::Secrets, 0));
    let store = Store::open(&path).unwrap();
    assert!(!contains(&path, b"hunter2") && !contains(&path, b"checkpoints"));

    vault.set_policy(policy(&new_key, Scope::Secrets, 1));
    rewrite_all(&vault);
    drop(store);
    let store = Store::open(&path).unwrap();
    assert_eq!(store.view().unwrap().blob(hash).unwrap().unwrap(), b"a token");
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
