//! Tests unsorted files that are larger than the sort buffer.

use crate::inputs::{Input, InputPoll};
use domain::entropy::Rng;
use domain::{Event, SourceId};
use host::InputLocation;
use parsers::DecoderOptions;
use std::io::Write as _;

/// Enough for a few hundred records.
const BUFFER_BYTES: usize = 256 << 10;

/// The number of records, seven seconds apart.
const LINES: u32 = 30_000;

fn line(number: u32) -> String {
    let (day, secs) = (number * 7 / 86_400, number * 7 % 86_400);
    let (hour, minute, second) = (secs / 3_600, secs / 60 % 60, secs % 60);
    format!("Jan  {} {hour:02}:{minute:02}:{second:02} gate app[{number}]: hello\n", day + 1)
}

/// Returns all events in analysis order, and the exhausted input.
async fn read(name: &str, bytes: &[u8]) -> (Vec<Event>, Input) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(name);
    std::fs::write(&path, bytes).unwrap();
    let mut input =
        Input::open(SourceId::default(), &InputLocation::File(path), &DecoderOptions::default())
            .unwrap();
    let mut events = Vec::new();
    loop {
        input.set_buffer_limit(BUFFER_BYTES);
        match input.advance(false).await.unwrap() {
            InputPoll::Ready => events.extend(input.take_batch().unwrap().events),
            InputPoll::Idle => panic!("a file is never idle"),
            InputPoll::Ended => return (events, input),
        }
        assert!(input.buffered_bytes() <= 8 << 20, "{} bytes are buffered", input.buffered_bytes());
    }
}

#[tokio::test]
async fn reversed_file_is_read_from_its_end() {
    let log: String = (0..LINES).rev().map(line).collect();
    let (events, input) = read("auth.log", log.as_bytes()).await;
    // The earliest record is on the last line.
    let lines: Vec<u64> = events.iter().map(|event| event.position.line).collect();
    assert!(lines.into_iter().eq((1..=u64::from(LINES)).rev()));
    assert!(events.is_sorted_by_key(|event| event.time));
    let counts = input.counts();
    assert!(counts.is_balanced() && counts.events == u64::from(LINES));
    assert_eq!((counts.bytes, input.problems.len()), (log.len() as u64, 0));
}

#[tokio::test]
async fn reversed_gzip_loses_nothing_and_warns() {
    let log: String = (0..LINES).rev().map(line).collect();
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(log.as_bytes()).unwrap();
    let (events, input) = read("auth.log.gz", &gzip.finish().unwrap()).await;
    assert_eq!(events.len(), LINES as usize, "no event may be lost");
    let problem = input.sorter.as_ref().unwrap().problem(29_000, 30_000).unwrap();
    assert!(
        problem.contains("reverse time order") && problem.contains("29000 of 30000"),
        "{problem}"
    );
    assert!(input.sorter.unwrap().problem(100, 30_000).is_none());
}

#[tokio::test]
async fn shuffled_file_loses_nothing_and_warns() {
    let mut log: Vec<u32> = (0..LINES).collect();
    Rng::new(4).shuffle(&mut log);
    let log: String = log.into_iter().map(line).collect();
    let (events, input) = read("auth.log", log.as_bytes()).await;
    assert_eq!(events.len(), LINES as usize);
    let problem = input.sorter.unwrap().problem(29_000, 30_000).unwrap();
    assert!(problem.contains("not sorted by time") && problem.contains("sort it"), "{problem}");
}
