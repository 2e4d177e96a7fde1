//! Logs to send, and the verdicts that nodes have stored for them.

use crate::support::files::master_keys;
use crate::support::wait::until;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use store::Store;
use vault::Vault;

/// Number of events in the log.
pub const EVENTS: u64 = 40_000;

/// Returns a log of failed logons from many hosts.
pub fn log(run: u64) -> String {
    let mut text = String::new();
    for n in 0..EVENTS {
        let (minute, second) = (n / 600 % 60, n / 10 % 60);
        let (host, id, port) = (n * 31 % 250, n + run, 1_024 + n % 60_000);
        writeln!(
            text,
            "Jan 10 10:{minute:02}:{second:02} gate sshd[{id}]: Failed password for root from \
             10.1.{}.{host} port {port} ssh2",
            n % 7
        )
        .unwrap();
    }
    text
}

/// Counts the distinct events of the matching sources that have a verdict on the disks of `nodes`.
pub fn scored_events(dir: &Path, nodes: &[&str], matches_source: impl Fn(&str) -> bool) -> u64 {
    let mut entries: BTreeMap<(String, u64), u64> = BTreeMap::new();
    for node in nodes {
        let data = dir.join("watchfire-cluster").join(node);
        let path = data.join("events.redb");
        let _vault = Vault::mount(std::slice::from_ref(&path), master_keys(&data));
        // A process that another test has forked may still hold a copy of the lock.
        let store = until("the node releases its store", || match Store::open(&path) {
            Err(store::Error::InUse { .. }) => None,
            opened => Some(opened.unwrap()),
        });
        let view = store.view().unwrap();
        for name in view.ledger_sources().unwrap() {
            if !name.split_once('/').is_some_and(|(_, source)| matches_source(source)) {
                continue;
            }
            let ledger = view.ledger(&name).unwrap();
            assert!(ledger.folded.is_none(), "the test's log is short enough");
            for entry in ledger.entries {
                let known = entries.entry((name.clone(), entry.end)).or_insert(entry.events);
                assert_eq!(*known, entry.events, "nodes disagree on the count of {name}");
            }
        }
    }
    entries.values().sum()
}
