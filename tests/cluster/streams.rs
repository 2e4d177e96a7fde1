//! Tests that a client of the findings event stream misses nothing when its node is killed and it
//! reconnects to another.

use crate::os::TcpStream;
use crate::os::tempdir;
use crate::os::thread::{sleep, spawn};
use crate::support::http::{API_PORT_OFFSET, http_request};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::key;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead as _, BufReader, Write as _};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

#[test]
fn client_misses_nothing_when_switching_nodes() {
    follow_with_kills(reserve_ports(), 4);
}

#[test]
#[ignore = "takes five minutes: fifty kills"]
fn client_misses_nothing_across_fifty_kills() {
    follow_with_kills(reserve_ports(), 50);
}

/// An event stream client and the findings that it has received.
#[derive(Default)]
struct StreamClient {
    /// Index of the node that the client is connected to.
    node_index: AtomicUsize,
    /// The hosts for which it has received a finding.
    hosts: Mutex<BTreeSet<String>>,
    /// The received findings, by ID and verdict count.
    received: Mutex<BTreeMap<(String, u64), Value>>,
    resyncs: AtomicUsize,
    stop: AtomicBool,
}

impl StreamClient {
    fn host_count(&self) -> usize {
        self.hosts.lock().unwrap().len()
    }

    fn record(&self, finding: &Value) {
        let id = finding["id"].as_str().unwrap().to_owned();
        let key = (id, finding["verdicts"].as_u64().unwrap());
        let before = self.received.lock().unwrap().insert(key, finding.clone());
        assert!(before.is_none_or(|before| before == *finding), "nodes disagree on a finding");
        let host = finding["entity"]["name"].as_str().unwrap().to_owned();
        self.hosts.lock().unwrap().insert(host);
    }

    /// Follows the stream, moving to the next node whenever the current one fails.
    fn follow(&self, first: u16, key: &str) {
        let mut last = String::new();
        while !self.stop.load(Ordering::SeqCst) {
            let node = first + self.node_index.load(Ordering::SeqCst) as u16;
            if self.listen(node, key, &mut last).is_err() {
                self.node_index
                    .store((self.node_index.load(Ordering::SeqCst) + 1) % 3, Ordering::SeqCst);
                sleep(Duration::from_millis(50));
            }
        }
    }

    fn listen(&self, node: u16, key: &str, last: &mut String) -> std::io::Result<()> {
        let mut stream = TcpStream::connect(("127.0.0.1", node + API_PORT_OFFSET))?;
        stream.set_read_timeout(Some(Duration::from_secs(15)))?;
        let mut head = format!("GET /api/v1/events?unfold=true HTTP/1.1\r\nHost: n\r\n{key}\r\n");
        if !last.is_empty() {
            head += &format!("Last-Event-ID: {last}\r\n");
        }
        stream.write_all(format!("{head}\r\n").as_bytes())?;
        let (mut id, mut event, mut data) = (String::new(), String::new(), String::new());
        for line in BufReader::new(stream).lines() {
            let line = line?;
            match line.split_once(": ") {
                Some(("id", value)) => id = value.to_owned(),
                Some(("event", value)) => event = value.to_owned(),
                Some(("data", value)) => data = value.to_owned(),
                _ if line.is_empty() && !data.is_empty() => {
                    match &*event {
                        "finding" => self.record(&serde_json::from_str(&data).unwrap()),
                        "resync" | "lagged" => self.resync(node, key)?,
                        _ => {}
                    }
                    // Advance the ID only after processing, so that an unprocessed event is
                    // redelivered.
                    id.clone_into(last);
                    data.clear();
                }
                _ => {}
            }
            if self.stop.load(Ordering::SeqCst) {
                return Ok(());
            }
        }
        Err(std::io::ErrorKind::UnexpectedEof.into())
    }

    /// Resynchronizes by reading all findings.
    fn resync(&self, node: u16, key: &str) -> std::io::Result<()> {
        self.resyncs.fetch_add(1, Ordering::SeqCst);
        let mut cursor = String::new();
        loop {
            let request_line = format!("GET /api/v1/findings?limit=1000{cursor}");
            let page = http_request(node, &request_line, key, &Value::Null)
                .filter(|(status, ..)| *status == 200);
            let page = page.ok_or(std::io::ErrorKind::UnexpectedEof)?.2;
            page["threats"].as_array().unwrap().iter().for_each(|one| self.record(one));
            match page["next_cursor"].as_str() {
                Some(next) => cursor = format!("&cursor={next}"),
                None => return Ok(()),
            }
        }
    }
}

/// Sends records that each cause a separate finding until `stop` is set. Returns the number
/// acknowledged.
fn send_records(first: u16, key: &str, stop: &AtomicBool) -> usize {
    let mut sent = 0;
    while !stop.load(Ordering::SeqCst) {
        let cleared = json!({
            "EventTime": "2026-12-22T05:00:00Z", "Hostname": format!("ws{sent}.corp.example"),
            "EventID": 1102, "Channel": "Security", "SubjectUserName": "ann",
            "SourceName": "Microsoft-Windows-Eventlog",
        });
        until("a node accepts the record", || {
            (0..3).find(|node| {
                let response = http_request(first + node, "POST /api/v1/logs", key, &cleared);
                response.is_some_and(|(status, ..)| status == 200)
            })
        });
        sent += 1;
        sleep(Duration::from_millis(100));
    }
    sent
}

fn follow_with_kills(first: u16, kills: usize) {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, first, Layout::THREE_REGIONS);
    let key = key(dir, "admin");
    let client = Arc::new(StreamClient::default());
    let follower = {
        let (client, key) = (Arc::clone(&client), key.clone());
        spawn(move || client.follow(first, &key))
    };
    let stop = Arc::new(AtomicBool::default());
    let sender = {
        let stop = Arc::clone(&stop);
        spawn(move || send_records(first, &key, &stop))
    };
    let names = ["eu-1", "us-1", "ap-1"];
    for _ in 0..kills {
        let before = client.host_count();
        until("the client receives more findings", || {
            (client.host_count() > before + 5).then_some(())
        });
        let name = names[client.node_index.load(Ordering::SeqCst)];
        nodes.kill(name);
        sleep(Duration::from_secs(1));
        nodes.start(name);
    }
    stop.store(true, Ordering::SeqCst);
    let sent = sender.join().unwrap();
    until("the client has all acknowledged findings", || {
        assert!(!follower.is_finished(), "the client exited");
        (client.host_count() >= sent).then_some(())
    });
    client.stop.store(true, Ordering::SeqCst);
    drop(nodes);
    follower.join().unwrap();
    let resyncs = client.resyncs.load(Ordering::SeqCst);
    println!("{sent} findings, {kills} kills, {resyncs} full resyncs");
}
