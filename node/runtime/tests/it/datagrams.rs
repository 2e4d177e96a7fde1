//! Syslog over UDP through the whole pipeline: every accepted datagram gets a verdict.

use detect::{Progress, Request, run};
use detection::rules::RuleSet;
use host::{Datagrams, Place};
use std::io::Write as _;
use std::net::UdpSocket;
use std::sync::Arc;
use std::time::{Duration, Instant};
use threat::ThreatClass;
use tokio::sync::{oneshot, watch};

const LOOPBACK: &str = "127.0.0.1:0";

async fn judged(progress: &Progress, events: u64) {
    let begun = Instant::now();
    while progress.judged().is_none_or(|v| v.events < events) {
        assert!(begun.elapsed() < Duration::from_secs(20), "{:?}", progress.judged());
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// Files that are read once can queue for a slot, but followed files never finish.
#[tokio::test(flavor = "multi_thread")]
async fn any_number_of_files_is_followed_beside_a_socket() {
    const FILES: u64 = 70;
    let folder = tempfile::tempdir().unwrap();
    let place = |n: u64| {
        let path = folder.path().join(format!("{n}.log"));
        let line = format!("<38>1 2026-01-05T10:00:00Z web{n} sshd {n} - - hello\n");
        std::fs::write(&path, line).unwrap();
        (Place::File(path), None)
    };
    let listening = Datagrams::bind(LOOPBACK.parse().unwrap()).unwrap();
    let address = listening.address();
    let rules = Arc::new(RuleSet::load(true, &[]).0);
    let request = Request {
        listeners: vec![listening],
        follow: true,
        ..Request::new((0..FILES).map(place).collect(), rules, "10/million".parse().unwrap())
    };
    let (stop, stopped) = watch::channel(false);
    let (told, watched) = oneshot::channel();
    let running = tokio::spawn(run(request, stopped, move |p| drop(told.send(p))));
    let progress = watched.await.unwrap();
    judged(&progress, FILES).await;
    let line = b"<38>1 2026-01-05T10:00:01Z web1 sshd 1 - - hello";
    UdpSocket::bind(LOOPBACK).unwrap().send_to(line, address).unwrap();
    judged(&progress, FILES + 1).await;
    // The writer of a rotated log may keep appending to the old file. Polling the socket every few
    // milliseconds must not make that file appear idle so soon.
    let (log, rotated) = (folder.path().join("0.log"), folder.path().join("0.log.1"));
    std::fs::rename(&log, &rotated).unwrap();
    std::fs::write(&log, "<38>1 2026-01-05T10:00:03Z web0 sshd 0 - - new\n").unwrap();
    tokio::time::sleep(Duration::from_millis(150)).await;
    let mut late = std::fs::File::options().append(true).open(&rotated).unwrap();
    late.write_all(b"<38>1 2026-01-05T10:00:02Z web0 sshd 0 - - late\n").unwrap();
    judged(&progress, FILES + 3).await;
    stop.send(true).unwrap();
    running.await.unwrap().unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn every_datagram_that_was_accepted_has_a_verdict() {
    let listening = Datagrams::bind(LOOPBACK.parse().unwrap()).unwrap();
    let address = listening.address();
    let rules = Arc::new(RuleSet::load(true, &[]).0);
    let request = Request {
        listeners: vec![listening],
        follow: true,
        ..Request::new(Vec::new(), rules, "10/million".parse().unwrap())
    };
    let (stop, stopped) = watch::channel(false);
    let (told, watched) = oneshot::channel();
    let running = tokio::spawn(run(request, stopped, move |p| drop(told.send(p))));
    let progress = watched.await.unwrap();

    let sender = UdpSocket::bind(LOOPBACK).unwrap();
    for i in 0..500 {
        let (minute, second) = (i / 60, i % 60);
        let line = format!(
            "<38>1 2026-01-05T10:{minute:02}:{second:02}Z web1 sshd {i} - - Failed password for \
             root from 203.0.113.7 port {} ssh2",
            40_000 + i
        );
        sender.send_to(line.as_bytes(), address).unwrap();
        if i % 50 == 0 {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }
    judged(&progress, 500).await;
    stop.send(true).unwrap();
    let report = running.await.unwrap().unwrap();
    let source = &report.sources[0];
    assert_eq!(source.name, format!("udp:{address}"));
    assert!(source.received.balanced());
    assert_eq!((source.received.offered, source.received.accepted), (500, 500));
    assert_eq!((source.counts.events, report.verdicts.total), (500, 500));
    assert!(report.threats.iter().any(|t| t.class == ThreatClass::BruteForce));
}
