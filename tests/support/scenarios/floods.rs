//! Logs of a scan by many sources, followed by password guessing.

use crate::support::logs::{START, failure};
use std::fmt::Write as _;
use std::net::Ipv4Addr;
use std::path::Path;

const CONN_HEADER: &str = "#separator \\x09\n#path\tconn\n\
    #fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tconn_state\n";

pub const EXPECTED: [&str; 2] = ["45.2.0.3", "many sources against 10.0.0.80"];

pub fn address(n: u32) -> String {
    Ipv4Addr::from_bits((60 << 24) + n * 256 + 9).to_string()
}

/// Writes unanswered connections from 2,000 addresses, followed by a password-guessing attack.
pub fn write_logs(dir: &Path) {
    let mut flood = CONN_HEADER.to_owned();
    for n in 0..2_000 {
        let (time, source) = (START + i64::from(n / 10), address(n));
        writeln!(flood, "{time}.0\t{source}\t4000\t10.0.0.80\t443\ttcp\tS0").unwrap();
    }
    std::fs::write(dir.join("conn.log"), flood).unwrap();
    let guesses: String = (260..290).map(|secs| failure(secs, "45.2.0.3")).collect();
    std::fs::write(dir.join("auth.log"), guesses).unwrap();
}
