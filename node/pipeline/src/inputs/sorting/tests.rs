//! Tests unsorted files that are larger than the sort buffer.

use crate::inputs::{Input, Next};
use host::Place;
use intake::Options;
use std::io::Write as _;
use threat::entropy::Rng;
use threat::{Event, SourceId};

/// Enough for a few hundred records.
const ROOM: usize = 256 << 10;

/// The number of records, seven seconds apart.
const LINES: u32 = 30_000;

fn line(number: u32) -> String {
    let (day, secs) = (number * 7 / 86_400, number * 7 % 86_400);
    let (hour, minute, second) = (secs / 3_600, secs / 60 % 60, secs % 60);
    format!("Jan  {} {hour:02}:{minute:02}:{second:02} gate app[{number}]: hello\n", day + 1)
}

/// Returns all events in analysis order, and the exhausted input.
async fn read(name: &str, bytes: &[u8]) -> (Vec<Event>, Input) {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join(name);
    std::fs::write(&path, bytes).unwrap();
    let mut input =
        Input::once(SourceId::default(), &Place::File(path), &Options::default()).unwrap();
    let mut events = Vec::new();
    loop {
        input.hold(ROOM);
        match input.advance(false).await.unwrap() {
            Next::Ready => events.extend(input.deal().unwrap().events),
            Next::Idle => panic!("a file is never idle"),
            Next::Ended => return (events, input),
        }
        assert!(input.held() <= 8 << 20, "{} bytes are held", input.held());
    }
}

#[tokio::test]
async fn a_file_that_runs_backwards_is_read_from_its_end_however_long_it_is() {
    let log: String = (0..LINES).rev().map(line).collect();
    let (events, input) = read("auth.log", log.as_bytes()).await;
    // The earliest record is on the last line.
    let lines: Vec<u64> = events.iter().map(|event| event.position.line).collect();
    assert!(lines.into_iter().eq((1..=u64::from(LINES)).rev()));
    assert!(events.is_sorted_by_key(|event| event.time));
    let counts = input.counts();
    assert!(counts.balanced() && counts.events == u64::from(LINES));
    assert_eq!((counts.bytes, input.problems.len()), (log.len() as u64, 0));
}

#[tokio::test]
async fn what_cannot_be_read_again_is_held_as_far_as_there_is_room() {
    let log: String = (0..LINES).rev().map(line).collect();
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(log.as_bytes()).unwrap();
    let (events, input) = read("auth.log.gz", &gzip.finish().unwrap()).await;
    assert_eq!(events.len(), LINES as usize, "none is lost");
    let problem = input.sorting.as_ref().unwrap().problem(29_000, 30_000).unwrap();
    assert!(problem.contains("runs backwards") && problem.contains("29000 of 30000"), "{problem}");
    assert!(input.sorting.unwrap().problem(100, 30_000).is_none());
}

#[tokio::test]
async fn a_file_in_no_order_loses_nothing_and_is_told_as_such() {
    let mut log: Vec<u32> = (0..LINES).collect();
    Rng::new(4).shuffle(&mut log);
    let log: String = log.into_iter().map(line).collect();
    let (events, input) = read("auth.log", log.as_bytes()).await;
    assert_eq!(events.len(), LINES as usize);
    let problem = input.sorting.unwrap().problem(29_000, 30_000).unwrap();
    assert!(problem.contains("in no order") && problem.contains("sort it"), "{problem}");
}
