//! Tests that, for each source, received records equal analyzed plus rejected records under
//! concurrent senders.

use super::nats::NatsServer;
use super::{HEC, LOGS, Site, failure};
use crate::cluster::until;
use crate::kills::NodeProcesses;
use crate::limits::{key, metrics, value, warnings};
use crate::ports::reserve_ports;
use serde_json::json;
use std::io::Write as _;
use std::net::TcpStream;

const BATCHES: u64 = 6;

/// The expected outcomes for the records of one [`batch`].
const EXPECTED: [(&str, u64); 5] =
    [("received", 56), ("analyzed", 50), ("malformed", 3), ("oversized", 1), ("unsupported", 2)];

/// Returns 40 current and 10 late logons, 3 malformed lines, an oversized line, and 2 lines from a
/// program that has no parser.
fn batch(sender: u8, number: u64) -> Vec<String> {
    let address = format!("198.51.100.{sender}");
    let logon = |second: u64| failure(&address, second as u32).trim_end().to_owned();
    let current = (0..40).map(|n| logon(1_800 + number * 40 + n));
    let late = (0..10).map(logon);
    let malformed = (0..3).map(|n| format!("unreadable line {n}"));
    let mail = "Jan  5 10:30:00 mx1 postfix/smtpd[9]: connect from unknown[192.0.2.5]".to_owned();
    let other = [mail.clone(), format!("{} {}", logon(1_800), "x".repeat(600_000)), mail];
    current.chain(malformed).chain(other).chain(late).collect()
}

/// Returns the number of a source's records with the given outcome, summed over all nodes.
fn count(all: &[String], source: &str, outcome: &str) -> u64 {
    let series = match outcome {
        "received" | "analyzed" => {
            format!("watchfire_ingest_{outcome}_total{{source=\"{source}\"}}")
        }
        _ => format!("watchfire_ingest_rejected_total{{source=\"{source}\",reason=\"{outcome}\"}}"),
    };
    all.iter().filter_map(|metrics| value(metrics, &series)).sum::<f64>() as u64
}

#[test]
fn received_equals_analyzed_plus_rejected_for_each_source() {
    let (site, up) = Site::start();
    let (syslog, splunk) = (reserve_ports(), key(&site.dir, "platform-operator"));
    site.configure(&format!("[[syslog]]\nlisten = \"127.0.0.1:{syslog}\"\n"));
    let bus = NatsServer::start(&site, "", 60);
    let _nodes = NodeProcesses::take_over(up, &site.dir);
    let (site, bus, splunk) = (&site, &bus, &format!("{splunk}\r\n"));
    std::thread::scope(|scope| {
        for number in 0..BATCHES {
            let node = number as u16 % 3;
            scope.spawn(move || {
                let (status, _) = site.post(node, LOGS, "", batch(1, number).join("\n").as_bytes());
                assert_eq!(status, 200);
            });
            scope.spawn(move || {
                let events = batch(2, number).into_iter().map(|it| json!({ "event": it }));
                let body: String = events.map(|event| event.to_string()).collect();
                until("HEC accepts the batch", || {
                    super::post(site.port + node, HEC, splunk, body.as_bytes())
                        .filter(|r| r.0 == 200)
                });
            });
            scope.spawn(move || {
                let mut stream = until("the syslog port is open", || {
                    TcpStream::connect(("127.0.0.1", syslog)).ok()
                });
                stream.write_all(batch(3, number).join("\n").as_bytes()).unwrap();
            });
            scope.spawn(move || bus.as_ref().map(|bus| bus.publish(batch(4, number).into_iter())));
        }
    });

    let syslog = format!("syslog:127.0.0.1:{syslog}");
    let mut sources = vec!["http:shipper", "http:platform-operator", &syslog];
    sources.extend(bus.as_ref().map(|_| "nats:logs"));
    let all = until("all records are counted", || {
        let all: Vec<_> = (0..3).map(|node| metrics(site.port + node, &site.viewer)).collect();
        sources.iter().all(|it| count(&all, it, "received") >= 56 * BATCHES).then_some(all)
    });
    let warnings = warnings(&site.dir);
    for source in &sources {
        for (outcome, expected) in EXPECTED {
            assert_eq!(count(&all, source, outcome), expected * BATCHES, "{source}: {outcome}");
        }
        let has_warning =
            |text| warnings.lines().any(|it| it.contains(source) && it.contains(text));
        assert!(
            ["malformed", "oversized", "linux smtpd"].into_iter().all(has_warning),
            "{warnings}"
        );
    }
    // The pipeline's own count confirms the accounting. It includes the unsupported records.
    site.expect_events(52 * BATCHES * sources.len() as u64);
}
