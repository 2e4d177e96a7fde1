//! Tests the sorted pass without a node.

use super::*;
use crate::adapters::positions::{PinnedPath, PositionStore};
use crate::retained_text::TextBudget;
use flate2::write::GzEncoder;
use host::InputLocation;
use std::io::Write as _;

async fn probe(file: &PinnedPath, position: &LogPosition) -> Result<FileOrder, Error> {
    let options = DecoderOptions::default();
    let budget = TextBudget::default();
    let reader = PlannedReader::open(file, position, 1 << 20, &budget).await?;
    FileOrder::decide(reader.unwrap(), position, &options, &mut 0).await
}

/// Returns the text that the second pass gets for a compressed log, without its last `cut`
/// bytes, unless that pass has to read the file again.
async fn second_pass(text: &str, cut: usize) -> Option<String> {
    let mut encoder = GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    let packed = encoder.finish().unwrap();
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(&packed[..packed.len() - cut]).unwrap();

    let path = file.path();
    let position = PositionStore::load(path.join("none")).for_file(path, path, None).unwrap();
    let pinned = PinnedPath::new(&InputLocation::File(path.into())).unwrap();
    let probed = probe(&pinned, &position).await;
    let mut input = match probed.unwrap() {
        FileOrder::InOrder { unpacked, .. } => unpacked?,
        FileOrder::Unsorted(mut pass) => {
            while pass.reader.next_chunk().await.unwrap().end.is_none() {}
            pass.take_unpacked()?
        }
    };

    let mut bytes: Vec<u8> = std::iter::from_fn(|| input.text.pop()).flatten().collect();
    while input.rest.read_chunk(&mut bytes).unwrap() > 0 {}
    String::from_utf8(bytes).ok()
}

fn log(second: fn(u32) -> u32) -> String {
    (0..12_000).map(|n| format!("{{\"ts\":{}.0,\"a\":1}}\n", 1_767_600_000 + second(n))).collect()
}

#[tokio::test]
async fn packed_file_in_any_order_is_unpacked_once() {
    for text in [log(|n| n), log(|n| n * 7_919 % 12_000), log(|n| 12_000 - n)] {
        assert!(second_pass(&text, 0).await == Some(text));
    }
}

#[tokio::test]
async fn rotated_file_is_not_taken_for_the_opened_one() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("auth.log");
    std::fs::write(&path, log(|n| n)).unwrap();
    let pinned = PinnedPath::new(&InputLocation::File(path.clone())).unwrap();
    let position = PositionStore::load(path.join("none")).for_file(&path, &path, None).unwrap();

    std::fs::rename(&path, dir.path().join("auth.log.1")).unwrap();
    std::fs::write(&path, log(|n| n + 12_000)).unwrap();
    let probed = probe(&pinned, &position).await;
    assert!(matches!(probed, Err(Error::Rotated)));
}

#[tokio::test]
async fn truncated_file_is_read_again() {
    assert!(second_pass(&log(|n| n * 7_919 % 12_000), 100).await.is_none());
}

#[tokio::test]
async fn truncation_is_not_taken_for_the_end_of_the_plan() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let path = file.path();
    std::fs::write(path, log(|n| n)).unwrap();
    let pinned = PinnedPath::new(&InputLocation::File(path.into())).unwrap();
    let position = PositionStore::load(path.join("none")).for_file(path, path, None).unwrap();
    let reader = PlannedReader::open(&pinned, &position, 0, &TextBudget::default()).await;

    file.as_file().set_len(0).unwrap();
    assert!(matches!(reader.unwrap().unwrap().next_chunk().await, Err(Error::Rotated)));
}
