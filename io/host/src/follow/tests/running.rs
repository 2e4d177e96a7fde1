//! Tests changes to a log while it is being followed.

use super::*;

#[test]
fn waits_for_missing_log_then_follows_it() {
    let mut w = Fixture::new();
    let mut f = w.follower();
    assert!(matches!(f.poll(&mut w.received).unwrap(), Step::Waiting(_)));
    for lines in [1, 3, 5_000, 1] {
        w.write(lines);
        w.drain(&mut f);
        w.check();
    }
    assert_eq!(f.segment().unwrap().number(), 0);
}

#[test]
fn stale_handle_is_reopened() {
    let mut w = Fixture::new();
    let mut f = w.follower();
    w.write(10);
    w.drain(&mut f);
    w.rotate();
    w.write_to("conn.log.1", 5);
    let current = f.current.as_mut().unwrap();
    let Segment { path, number, id, modified, head, .. } = &*current.segment;
    let (path, head) = (path.clone(), Mutex::new(head.lock().unwrap().clone()));
    // Simulate a stale network file handle.
    let file = File::options().write(true).open(w.path("conn.log.1")).ok();
    let (number, id, modified) = (*number, *id, *modified);
    current.segment = Arc::new(Segment { path, number, id, modified, file, head });
    assert!(f.poll(&mut w.received).is_err());
    w.drain(&mut f);
    w.check();
    assert_eq!(f.segment().unwrap().number(), 0);
}

#[test]
fn partial_line_is_returned_immediately() {
    let mut w = Fixture::new();
    let mut f = w.follower();
    fs::write(w.log(), "half a li").unwrap();
    w.drain(&mut f);
    assert_eq!(w.received, b"half a li");
    let mut f = w.restart(f);
    File::options().append(true).open(w.log()).unwrap().write_all(b"ne\n").unwrap();
    w.drain(&mut f);
    assert_eq!(w.received, b"half a line\n");
}

#[test]
fn late_writes_to_renamed_file_are_read() {
    let mut w = Fixture::new();
    let mut f = w.follower();
    w.write(10);
    w.drain(&mut f);
    w.rotate();
    // The writer has not reopened its log yet.
    w.write_to("conn.log.1", 5);
    w.drain(&mut f);
    w.check();
    fs::write(w.log(), "").unwrap();
    assert_eq!(f.poll(&mut w.received).unwrap(), Step::Idle);
    w.write_to("conn.log.1", 2);
    w.drain(&mut f);
    w.write(7);
    w.drain(&mut f);
    w.check();
    assert_eq!(f.segment().unwrap().number(), 1);
}

#[test]
fn rotated_several_times_between_two_polls() {
    let mut w = Fixture::new();
    let mut f = w.follower();
    w.write(10);
    w.drain(&mut f);
    for _ in 0..3 {
        w.write(4);
        w.rotate();
        w.write(6);
    }
    w.drain(&mut f);
    w.check();
    assert_eq!(f.segment().unwrap().number(), 3);
}

#[test]
fn copied_and_truncated_while_running() {
    let mut w = Fixture::new();
    let mut f = w.follower();
    w.write(100);
    w.drain(&mut f);
    // These lines are still unread when the file is truncated.
    w.write(20);
    w.copy_truncate();
    w.write(3);
    w.drain(&mut f);
    w.check();
    // The file also grows past the old position before the next poll.
    w.write(5);
    w.copy_truncate();
    w.write(500);
    w.drain(&mut f);
    w.check();
    assert_eq!(f.segment().unwrap().number(), 2);
}

#[test]
fn truncation_without_copy_reports_gap() {
    let mut w = Fixture::new();
    let mut f = w.follower();
    w.write(100);
    w.drain(&mut f);
    w.check();
    File::create(w.log()).unwrap();
    w.write(3);
    w.drain(&mut f);
    assert_eq!(w.received, w.written);
    assert!(w.gaps.len() == 1 && w.gaps[0].contains("truncated"), "{:?}", w.gaps);
}

#[test]
fn follows_recreated_file() {
    let mut w = Fixture::new();
    let mut f = w.follower();
    w.write(10);
    w.drain(&mut f);
    w.write(2);
    fs::remove_file(w.log()).unwrap();
    w.drain(&mut f);
    w.write(8);
    w.drain(&mut f);
    w.check();
}

#[test]
fn rotation_between_two_segments_skips_no_file() {
    let mut log = Fixture::new();
    log.write(3);
    let mut follower = log.follower();
    log.drain(&mut follower);
    log.rotate();
    log.write(3);
    // A shipper waits here until the finished segment is acknowledged.
    while follower.poll(&mut log.received).unwrap() != (Step::NextSegment { gap: None }) {}
    log.rotate();
    log.write(3);
    log.drain(&mut follower);
    assert_eq!(log.received, log.written);
}

#[test]
fn compression_between_two_segments_skips_no_file() {
    let mut log = Fixture::new();
    log.write(3);
    let mut follower = log.follower();
    log.drain(&mut follower);
    log.rotate();
    log.write(3);
    while follower.poll(&mut log.received).unwrap() != (Step::NextSegment { gap: None }) {}
    log.rotate();
    log.compress("conn.log.2");
    log.compress("conn.log.1");
    log.write(3);
    log.drain(&mut follower);
    log.check();
}

#[test]
fn rotated_file_deleted_unread_reports_gap() {
    for stalls_between_files in [false, true] {
        let mut log = Fixture::new();
        log.write(3);
        // Files that are written in quick succession can have the same time.
        File::open(log.log()).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
        let mut follower = log.follower();
        log.drain(&mut follower);
        log.rotate();
        fs::write(log.log(), "never read\n").unwrap();
        if stalls_between_files {
            while follower.poll(&mut log.received).unwrap() == Step::Idle {}
        }

        for _ in 0..2 {
            log.rotate();
            log.write(3);
        }
        fs::remove_file(log.path("conn.log.3")).unwrap();
        fs::remove_file(log.path("conn.log.2")).unwrap();
        log.drain(&mut follower);

        assert_eq!(log.received, log.written);
        assert!(log.gaps.len() == 1 && log.gaps[0].contains("deleted"), "{:?}", log.gaps);
    }
}

#[test]
fn deletion_of_every_rotated_file_reports_gap() {
    for stalls_between_files in [false, true] {
        let mut log = Fixture::new();
        log.write(3);
        let mut follower = log.follower();
        follower.poll(&mut log.received).unwrap();
        log.rotate();
        fs::write(log.log(), "never read\n").unwrap();
        if stalls_between_files {
            while follower.poll(&mut log.received).unwrap() == Step::Idle {}
        } else {
            let first = File::open(log.path("conn.log.1")).unwrap();
            first.set_modified(std::time::UNIX_EPOCH).unwrap();
        }

        log.rotate();
        log.write(3);
        fs::remove_file(log.path("conn.log.2")).unwrap();
        fs::remove_file(log.path("conn.log.1")).unwrap();
        log.drain(&mut follower);

        assert_eq!(log.received, log.written);
        assert_eq!(log.gaps.len(), 1, "{stalls_between_files}");
    }
}

#[test]
fn recreation_of_a_quiet_log_reports_no_gap() {
    let mut log = Fixture::new();
    log.write(3);
    File::open(log.log()).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
    let mut follower = log.follower();
    log.drain(&mut follower);

    fs::remove_file(log.log()).unwrap();
    log.write(3);
    log.drain(&mut follower);
    log.check();
}

#[test]
fn deletion_after_an_empty_file_reports_gap() {
    let mut log = Fixture::new();
    File::create(log.log()).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
    let mut follower = log.follower();
    log.drain(&mut follower);
    log.rotate();
    fs::write(log.log(), "never read\n").unwrap();

    for _ in 0..2 {
        log.rotate();
        log.compress("conn.log.1");
        log.write(3);
    }
    fs::remove_file(log.path("conn.log.3")).unwrap();
    fs::remove_file(log.path("conn.log.2.gz")).unwrap();
    log.drain(&mut follower);

    assert_eq!(log.received, log.written);
    assert_eq!(log.gaps.len(), 1);
}

#[test]
fn compressed_rotations_report_no_gap() {
    for lines in [0, 3] {
        let mut log = Fixture::new();
        log.write(lines);
        File::open(log.log()).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
        let mut follower = log.follower();
        log.drain(&mut follower);

        for _ in 0..2 {
            log.rotate();
            log.compress("conn.log.1");
            log.write(3);
        }
        log.drain(&mut follower);
        log.check();
    }
}

#[test]
fn read_by_path_is_discarded_after_a_concurrent_rotation() {
    let mut log = Fixture::new();
    log.write(3);
    let mut follower = log.follower();
    log.drain(&mut follower);
    let (segment, content) = (follower.segment().unwrap(), log.written.clone());
    let read = |path: Option<&Path>| fs::read(path.unwrap()).unwrap();
    let raced = segment.with_current_path(|path| {
        log.rotate();
        log.write(3);
        read(path)
    });
    assert_eq!(raced, None);
    assert_eq!(segment.with_current_path(read), Some(content));
}

#[test]
fn rotated_file_is_read_until_its_writer_reopens_the_log() {
    let mut fixture = Fixture::new();
    let mut follower = fixture.follower();
    let mut poll_for_five_seconds = |fixture: &mut Fixture| {
        for _ in 0..25 {
            follower.poll(&mut fixture.received).unwrap();
        }
    };

    fixture.write(1);
    poll_for_five_seconds(&mut fixture);
    fixture.rotate();
    fixture.write(0);
    poll_for_five_seconds(&mut fixture);
    fixture.write_to("conn.log.1", 1);
    fixture.write(1);
    poll_for_five_seconds(&mut fixture);

    assert_eq!(fixture.received, fixture.written);
}
