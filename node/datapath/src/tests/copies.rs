//! Tests the encoding of verdict copies.

use super::super::copies::frames;
use super::super::message::Copies;
use super::accounts::misuse;
use cluster::fabric::limits::FRAME_BYTES;
use regions::threats::{Count, Record};

/// An attacker must not be able to block replication with many long target names.
#[test]
fn threats_with_long_targets_fit_into_frames() {
    let mut threat = misuse();
    (0..16).for_each(|n| threat.targets.add(&format!("{n}{}", "x".repeat(1_000)), 1));
    let count = Count { source: 1, segment: 1, offset: 1, verdicts: 1 };
    let record = Record::of(&threat, count);
    let threats = vec![record; 1_000];
    let frames = frames(Copies { threats, ..Copies::default() }).unwrap();
    assert!(frames.iter().map(Vec::len).sum::<usize>() > 3 * FRAME_BYTES);
    assert!(frames.iter().all(|frame| frame.len() < FRAME_BYTES));
}
