//! Connection logs of floods. The floods exist only as log records.

use crate::os::tempdir;
use crate::support::command::json;
use crate::support::logs::START;
use crate::support::queries::items;
use serde_json::{Value, json};
use std::net::Ipv4Addr;
use std::path::Path;

pub const VICTIM: &str = "10.0.0.80";

/// Returns the `n`th external address.
pub fn outsider(n: u32) -> String {
    Ipv4Addr::from_bits((60 << 24) + n * 256 + 9).to_string()
}

/// Zeek connection records.
#[derive(Default)]
pub struct Log(Vec<Value>);

impl Log {
    /// Adds `per_second` records in each of the `seconds`. By default, each is a SYN from another
    /// source to the victim, without a count of replies.
    pub fn with(
        mut self,
        seconds: std::ops::Range<u32>,
        per_second: u32,
        fields: impl Fn(u32) -> Value,
    ) -> Self {
        for n in seconds.start * per_second..seconds.end * per_second {
            let mut record = json!({
                "ts": START as f64 + f64::from(n) / f64::from(per_second),
                "uid": format!("C{}", self.0.len()), "id.orig_h": outsider(n),
                "id.orig_p": 40_000 + n % 9_000, "id.resp_h": VICTIM, "id.resp_p": 443,
                "proto": "tcp", "conn_state": "S0", "orig_pkts": 1,
            });
            record.as_object_mut().unwrap().extend(fields(n).as_object().unwrap().clone());
            self.0.push(record);
        }
        self
    }

    /// Returns a SYN flood of 300 packets per second on 10.0.0.80.
    pub fn syn_flood() -> Self {
        Self::default().with(0..12, 300, |_| json!({ "resp_pkts": 0 }))
    }

    /// Writes the records to `conn.log`, in the order of time.
    pub fn write(mut self, dir: &Path) {
        let time = |record: &Value| record["ts"].as_f64().unwrap();
        self.0.sort_by(|a, b| time(a).total_cmp(&time(b)));
        let lines: String = self.0.iter().map(|record| format!("{record}\n")).collect();
        std::fs::write(dir.join("conn.log"), lines).unwrap();
    }

    /// Returns the number of findings and the titles of the incidents.
    pub fn detect(self) -> (u64, Vec<String>) {
        let temp = tempdir();
        self.write(temp.path());
        let report = json(temp.path(), &["detect", "conn.log", "--no-state", "--output=json"]);
        (report["findings"].as_u64().unwrap(), titles(&report["incidents"]))
    }
}

pub fn titles(incidents: &Value) -> Vec<String> {
    let mut all: Vec<_> = items(incidents).map(|it| it["title"].as_str().unwrap().into()).collect();
    all.sort_unstable();
    all
}

/// Returns the fields of a one-way record of `packets` datagrams of 1,000 bytes.
pub fn datagrams(port: u32, packets: u32) -> Value {
    json!({
        "proto": "udp", "conn_state": "OTH", "id.orig_p": port, "orig_pkts": packets,
        "orig_ip_bytes": packets * 1_000,
    })
}

/// Returns a log in which the victim receives 1,000 datagrams per second for three minutes.
pub fn busy_server() -> Log {
    Log::default().with(0..180, 5, |_| datagrams(4_000, 200))
}
