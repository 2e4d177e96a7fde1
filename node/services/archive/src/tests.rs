//! Tests of the storage formats.

mod columns;
mod tallies;
mod upload;

use crate::catalog::Catalog;
use crate::frame::{self, Frame, JournalKind, PositionedBatch, Received, Version};
use crate::segment::read::Group;
use domain::{Event, SourceId, Timestamp};
use parsers::{Decoder, DecoderOptions};
use search::{Restorer, StoredRow};
use std::path::Path;

const NOW: Timestamp = Timestamp::from_micros(1_767_600_000_000_000);

/// Returns the frames of a log, and its events.
fn encode(log: &[u8], is_pushed: bool) -> (Vec<Frame>, Vec<Event>) {
    encode_as(Version::V2, log, is_pushed)
}

fn encode_as(version: Version, log: &[u8], is_pushed: bool) -> (Vec<Frame>, Vec<Event>) {
    let options =
        DecoderOptions { reference_year: 2019, utc_offset_seconds: 7_200, ..Default::default() };
    let mut decoder = match is_pushed {
        true => Decoder::for_sender(options, Default::default()),
        false => Decoder::new(SourceId(0), options),
    };
    decoder.note_records();
    decoder.push(log);
    decoder.finish();
    let (mut frames, mut events, mut start) = (Vec::new(), Vec::new(), 0);
    while let Some(batch) = decoder.flush_batch() {
        events.extend(batch.events.clone());
        let start = std::mem::replace(&mut start, batch.end_offset);
        let batches = &[PositionedBatch { batch, start }];
        let notes = &decoder.take_notes();
        frames.extend(frame::encode(
            "eu",
            Received { source: "log", batches, notes },
            NOW,
            version,
        ));
    }
    (frames, events)
}

fn open(dir: &Path) -> Catalog {
    let catalog = Catalog::new(dir.to_owned(), "eu-1".into(), 32 << 20, Default::default());
    catalog.load().unwrap();
    catalog
}

/// Returns the rows of all journals and segments, in the order of their log.
fn rows(catalog: &Catalog) -> Vec<StoredRow> {
    let mut rows = Vec::new();
    for info in catalog.select("", usize::MAX, |entry| Some(entry.info.clone())) {
        let file = catalog.open(&info.id).unwrap();
        for index in 0..file.num_row_groups() {
            let group = Group::open(&*file, index).unwrap();
            rows.extend((0..group.len()).map(|at| group.row(at).unwrap()));
        }
    }
    rows.sort_by_key(|row| row.offset);
    rows
}

fn assert_restores(rows: &[StoredRow], events: Vec<Event>, name: &str) {
    let mut restorer = Restorer::default();
    let restored = rows.iter().map(|row| restorer.restore_row(row));
    let plain =
        |event: Event| Event { position: Default::default(), raw: Default::default(), ..event };
    let restored = restored.filter(|it| it.origin.product != search::UNPARSED).map(plain);
    assert_eq!(Vec::from_iter(restored), Vec::from_iter(events.into_iter().map(plain)), "{name}");
}

/// Returns a log of every format, with its name.
fn sample_logs() -> Vec<(String, Vec<u8>)> {
    let engine = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../engine");
    let dirs =
        ["parsers", "traffic"].map(|it| std::fs::read_dir(engine.join(it).join("tests/golden")));
    let paths = dirs.into_iter().flat_map(Result::unwrap).map(|entry| entry.unwrap().path());
    let paths = paths.filter(|path| !path.to_string_lossy().contains("expected"));
    let mut logs: Vec<_> =
        paths.map(|it| (it.display().to_string(), std::fs::read(it).unwrap())).collect();
    for (name, yaml) in built_in::parsers() {
        let parser = parsers::Parser::from_yaml(yaml).unwrap();
        let line =
            |it: &serde_json::Value| it.as_str().map_or_else(|| it.to_string(), Into::into) + "\n";
        let log: String = parser.tests().iter().map(|test| line(&test.record)).collect();
        logs.push(((*name).to_owned(), log.into()));
    }
    logs
}

#[test]
fn rows_of_every_format_restore_the_events_that_were_analyzed() {
    let logs = sample_logs();
    for ((name, log), is_pushed) in logs.iter().flat_map(|it| [(it, false), (it, true)]) {
        let (temp, (frames, events)) = (tempfile::tempdir().unwrap(), encode(log, is_pushed));
        let catalog = open(temp.path());
        catalog.append(&frames, JournalKind::Analyzed, NOW).unwrap();
        let rows = rows(&catalog);
        if name.ends_with("conn.log") || name.ends_with("eve.json") {
            assert!(rows.iter().all(|row| row.event.is_empty()), "{name} is stored twice");
        }
        assert_restores(&rows, events, name);
    }
}

const LOG: &[u8] =
    b"Jan  5 08:00:00 web1 sshd[1]: Failed password for ann from 192.0.2.1 port 22 ssh2
#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tconn_state
1767600000.5\t10.0.0.1\t4000\t10.0.0.2\t53\tudp\tSF
{\"cut
{\"time\":\"2026-01-06T08:00:00Z\",\"user\":[\"ann\",\"ben\"]}
";

#[test]
fn journal_survives_a_cut_at_any_byte_and_reports_damage() {
    let (frames, _) = encode(LOG, false);
    let journal: Vec<u8> = frames.iter().flat_map(|frame| frame.bytes.clone()).collect();
    for length in 0..=journal.len() {
        let ends =
            (1..=frames.len()).map(|n| frames[..n].iter().map(|it| it.bytes.len()).sum::<usize>());
        let contents = frame::decode(&journal[..length]);
        assert_eq!(
            (contents.frames.len(), contents.damaged),
            (ends.filter(|end| *end <= length).count(), 0)
        );
    }
    let (temp, mut damaged) = (tempfile::tempdir().unwrap(), journal.repeat(2));
    damaged[journal.len() + 20] ^= 1;
    std::fs::write(temp.path().join("1.journal"), damaged).unwrap();
    let catalog = open(temp.path());
    assert_eq!(catalog.seal_next(), Ok(true));
    assert_eq!((rows(&catalog).len(), catalog.gaps().len()), (4, 1));
}

#[test]
fn added_parser_reads_table_rows_in_segments_without_their_header() {
    // Only the first name is known as that of a time column, so the second table is rejected.
    for time_column in ["time", "rung_up"] {
        let header = format!("{time_column};app;who\n");
        let row = "2026-01-05T08:00:00Z;till;bea\n";
        let temp = tempfile::tempdir().unwrap();
        let catalog = open(temp.path());
        let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
        decoder.note_records();
        let mut start = 0;
        for part in [header + &row.repeat(20), row.repeat(20)] {
            decoder.push(part.as_bytes());
            while let Some(batch) = decoder.flush_batch() {
                let start = std::mem::replace(&mut start, batch.end_offset);
                let notes = &decoder.take_notes();
                let received =
                    Received { source: "log", batches: &[PositionedBatch { batch, start }], notes };
                catalog
                    .append(
                        &frame::encode("eu", received, NOW, Version::V2),
                        JournalKind::Analyzed,
                        NOW,
                    )
                    .unwrap();
            }
            catalog.close_journals();
            assert_eq!(catalog.seal_next(), Ok(true));
        }

        let till = format!(
            "name: till\ndescription: A till.\nlogsource: {{product: till, service: app}}\n\
             reader: json\nmatch: {{app: till}}\nmap: {{time: {time_column}, user: who}}\n\
             events: [{{class: generic}}]\n"
        );
        let parsers = parsers::Parsers::new(vec![parsers::Parser::from_yaml(&till).unwrap()]);
        while catalog.reparse_next(&parsers).unwrap() {}

        let mut restorer = Restorer::default();
        let events = rows(&catalog).into_iter().map(|row| restorer.restore_row(&row));
        let parsed = events.filter(|event| event.origin.product == "till").count();
        assert_eq!(parsed, 40, "{time_column}");
    }
}

#[test]
fn append_after_a_restart_does_not_wait_for_the_segments() {
    let temp = tempfile::tempdir().unwrap();
    let (frames, _) = encode(LOG, false);
    let earlier = open(temp.path());
    earlier.append(&frames, JournalKind::Analyzed, NOW).unwrap();
    earlier.close_journal(JournalKind::Analyzed, NOW);
    assert_eq!(earlier.seal_next(), Ok(true));
    let rows_per_append = earlier.totals().rows;

    let catalog = Catalog::new(temp.path().into(), "eu-1".into(), 32 << 20, Default::default());
    catalog.append(&frames, JournalKind::Analyzed, NOW).unwrap();
    assert_eq!(catalog.totals().segments, 0, "no segment may have been read");

    catalog.load().unwrap();
    catalog.append(&frames, JournalKind::Analyzed, NOW).unwrap();
    assert_eq!(catalog.totals().rows, 3 * rows_per_append);
    assert_eq!(catalog.select_all(|entry| Some(entry.is_open)).len(), 2);
}

#[test]
fn ages_mean_the_same_on_every_page() {
    let since = Some("1h".into());
    let request = search::SearchRequest { since, limit: Some(1), ..Default::default() };
    let (first, mut found) =
        (search::Search::new(&request, NOW).unwrap(), search::Collector::default());
    for offset in 0..2 {
        let rank = search::Rank { time: 0, source: 0, offset };
        found.add_event(&first.goal, rank, StoredRow::default());
    }
    let request =
        search::SearchRequest { after: first.respond(found, vec![], &|_| ()).next, ..request };
    let second = search::Search::new(&request, NOW.plus_secs(60.0)).unwrap();
    assert_eq!(
        (second.goal.range, second.goal.after),
        (first.goal.range, Some(search::Rank::default()))
    );
}

/// The fixtures were written by the first release with an archive, and must stay readable.
#[test]
fn files_of_format_1_are_readable() {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures");
    for name in ["1.journal", "1.parquet"] {
        let temp = tempfile::tempdir().unwrap();
        std::fs::copy(fixtures.join(name), temp.path().join(name)).unwrap();
        assert_restores(&rows(&open(temp.path())), encode(LOG, false).1, name);
    }
}

#[test]
fn search_converts_only_the_end_of_a_growing_journal() {
    let line = |number| {
        format!("Jan  5 08:00:00 web1 sshd[{number}]: Invalid user ann from 192.0.2.1 port 22\n")
    };
    let temp = tempfile::tempdir().unwrap();
    let catalog = open(temp.path());

    let mut oldest_pieces = Vec::new();
    for lines in [5_000, 5_001, 8_000] {
        // Each request repeats the earlier ones, as a retry does.
        let log: String = (0..lines).map(line).collect();
        catalog.append(&encode(log.as_bytes(), false).0, JournalKind::Analyzed, NOW).unwrap();

        let journal = catalog.first(|_| true).unwrap();
        let mut pieces = catalog.open_for_search(&journal.id, journal.rows).unwrap();
        let rows = pieces.iter().map(|piece| piece.metadata().file_metadata().num_rows());
        assert_eq!(rows.sum::<i64>(), lines);
        oldest_pieces.extend(pieces.pop());
    }
    assert!(std::sync::Arc::ptr_eq(&oldest_pieces[0], &oldest_pieces[2]));
}

#[test]
fn unreadable_history_of_gaps_is_a_gap_itself() {
    let dir = tempfile::tempdir().unwrap();
    assert!(open(dir.path()).gaps().is_empty());

    std::fs::write(dir.path().join("gaps.json"), "{").unwrap();
    assert_eq!(open(dir.path()).gaps().len(), 1);
}
