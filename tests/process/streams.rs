//! Tests that a client of the findings event stream misses nothing when its node is killed and it
//! reconnects to another.

use crate::api::{API, ask};
use crate::cluster::{Up, ports, run, text, until};
use crate::kills::Nodes;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpStream;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::{sleep, spawn};
use std::time::Duration;

#[test]
fn a_client_that_comes_back_to_another_node_misses_nothing() {
    follows(ports(10), 4);
}

#[test]
#[ignore = "takes five minutes: fifty kills"]
fn a_client_misses_nothing_through_fifty_kills() {
    follows(ports(33), 50);
}

/// An event stream client and the findings that it has received.
#[derive(Default)]
struct Client {
    /// Index of the node that the client is connected to.
    at: AtomicUsize,
    /// The hosts for which it has received a finding.
    hosts: Mutex<BTreeSet<String>>,
    /// The received findings, by ID and verdict count.
    told: Mutex<BTreeMap<(String, u64), Value>>,
    resyncs: AtomicUsize,
    over: AtomicBool,
}

impl Client {
    fn knows(&self) -> usize {
        self.hosts.lock().unwrap().len()
    }

    fn finding(&self, finding: &Value) {
        let id = finding["id"].as_str().unwrap().to_owned();
        let key = (id, finding["verdicts"].as_u64().unwrap());
        let before = self.told.lock().unwrap().insert(key, finding.clone());
        assert!(before.is_none_or(|before| before == *finding), "the same is told otherwise");
        let host = finding["entity"]["name"].as_str().unwrap().to_owned();
        self.hosts.lock().unwrap().insert(host);
    }

    /// Follows the stream, moving to the next node whenever the current one fails.
    fn follow(&self, first: u16, key: &str) {
        let mut last = String::new();
        while !self.over.load(Ordering::SeqCst) {
            let node = first + self.at.load(Ordering::SeqCst) as u16;
            if self.listen(node, key, &mut last).is_err() {
                self.at.store((self.at.load(Ordering::SeqCst) + 1) % 3, Ordering::SeqCst);
                sleep(Duration::from_millis(50));
            }
        }
    }

    fn listen(&self, node: u16, key: &str, last: &mut String) -> std::io::Result<()> {
        let mut stream = TcpStream::connect(("127.0.0.1", node + API))?;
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
                        "finding" => self.finding(&serde_json::from_str(&data).unwrap()),
                        "resync" | "lagged" => self.look(node, key)?,
                        _ => {}
                    }
                    // Advance the ID only after processing, so that an unprocessed event is
                    // redelivered.
                    id.clone_into(last);
                    data.clear();
                }
                _ => {}
            }
            if self.over.load(Ordering::SeqCst) {
                return Ok(());
            }
        }
        Err(std::io::ErrorKind::UnexpectedEof.into())
    }

    /// Resynchronizes by reading all findings.
    fn look(&self, node: u16, key: &str) -> std::io::Result<()> {
        self.resyncs.fetch_add(1, Ordering::SeqCst);
        let mut cursor = String::new();
        loop {
            let what = format!("GET /api/v1/findings?limit=1000{cursor}");
            let page = ask(node, &what, key, &Value::Null).filter(|(status, ..)| *status == 200);
            let page = page.ok_or(std::io::ErrorKind::UnexpectedEof)?.2;
            page["threats"].as_array().unwrap().iter().for_each(|one| self.finding(one));
            match page["next_cursor"].as_str() {
                Some(next) => cursor = format!("&cursor={next}"),
                None => return Ok(()),
            }
        }
    }
}

/// Sends records that each cause a separate finding until `stop` is set. Returns the number
/// acknowledged.
fn tell(first: u16, key: &str, enough: &AtomicBool) -> usize {
    let mut sent = 0;
    while !enough.load(Ordering::SeqCst) {
        let cleared = json!({
            "EventTime": "2026-12-22T05:00:00Z", "Hostname": format!("ws{sent}.corp.example"),
            "EventID": 1102, "Channel": "Security", "SubjectUserName": "ann",
            "SourceName": "Microsoft-Windows-Eventlog",
        });
        until("a node takes it", || {
            (0..3).find(|node| {
                let told = ask(first + node, "POST /api/v1/logs", key, &cleared);
                told.is_some_and(|(status, ..)| status == 200)
            })
        });
        sent += 1;
        sleep(Duration::from_millis(100));
    }
    sent
}

fn follows(first: u16, kills: usize) {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let mut nodes = Nodes::take_over(Up::start(at, first, &[]), at);
    let made = run(at, &["access", "key", "follower", "--role", "admin"]);
    let key = format!("Authorization: Bearer {}", text(&made.stdout).lines().next().unwrap());
    let client = Arc::new(Client::default());
    let following = {
        let (client, key) = (Arc::clone(&client), key.clone());
        spawn(move || client.follow(first, &key))
    };
    let enough = Arc::new(AtomicBool::default());
    let telling = {
        let enough = Arc::clone(&enough);
        spawn(move || tell(first, &key, &enough))
    };
    let names = ["eu-1", "us-1", "ap-1"];
    for _ in 0..kills {
        let known = client.knows();
        until("the client hears of more", || (client.knows() > known + 5).then_some(()));
        let name = names[client.at.load(Ordering::SeqCst)];
        nodes.kill(name);
        sleep(Duration::from_secs(1));
        nodes.start(name);
    }
    enough.store(true, Ordering::SeqCst);
    let sent = telling.join().unwrap();
    until("the client knows all that was acknowledged", || {
        assert!(!following.is_finished(), "it gave up");
        (client.knows() >= sent).then_some(())
    });
    client.over.store(true, Ordering::SeqCst);
    drop(nodes);
    following.join().unwrap();
    let resyncs = client.resyncs.load(Ordering::SeqCst);
    println!("{sent} findings, {kills} kills, {resyncs} times all was read anew");
}
