//! The kinds of output, and how an earlier output of each is recognized.

use models::bundle::Bundle;
use packs::archive::Pack;
use packs::index::Index;
use serde_json::Value;
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read as _};
use vault::signing::Signature;

/// The bytes that hold the header of each kind that has one.
const HEAD_BYTES: u64 = 4 << 10;

/// The bytes that are read to decode a file or its first finding. Outputs are far smaller, and the
/// limit keeps a huge log out of memory.
const MAX_DECODED_BYTES: u64 = 256 << 20;

/// The content of an output file.
#[derive(Clone, Copy)]
pub enum Kind {
    Findings,
    Report,
    Timeline,
    Bundle,
    Signature,
    ProcessWeights,
    Scores,
    Labels,
    Forecast,
    TestResults,
    Pack,
    PackIndex,
    EvidenceDocument,
    EvidenceTable,
    Segment,
    #[cfg(feature = "simulate")]
    Simulation,
}

impl Kind {
    pub(super) const fn description(self) -> &'static str {
        match self {
            Self::Findings => "a list of findings",
            Self::Report => "an HTML report",
            Self::Timeline => "a timeline",
            Self::Bundle => "a model bundle",
            Self::Signature => "a signature",
            Self::ProcessWeights => "a list of weights",
            Self::Scores => "a table of scores",
            Self::Labels => "a table of campaigns",
            Self::Forecast => "a table of forecasts",
            Self::TestResults => "a JUnit report",
            Self::Pack => "a pack",
            Self::PackIndex => "an index of packs",
            Self::EvidenceDocument | Self::EvidenceTable => "audit evidence",
            Self::Segment => "a Parquet file",
            #[cfg(feature = "simulate")]
            Self::Simulation => "a result of a simulation",
        }
    }

    /// Returns whether `-` may name standard output.
    pub(super) const fn can_be_printed(self) -> bool {
        matches!(self, Self::Findings | Self::Scores | Self::Forecast)
    }

    /// Returns whether only the owner may read the file, because the cluster restricts its content.
    pub(super) const fn is_private(self) -> bool {
        matches!(self, Self::EvidenceDocument | Self::EvidenceTable | Self::Segment)
    }

    /// Returns whether `file` is an output of this kind.
    pub(super) fn is_content_of(self, file: File) -> io::Result<bool> {
        let mut file = BufReader::new(file.take(MAX_DECODED_BYTES));
        let mut bytes = Vec::new();
        match self {
            Self::Findings => file.read_until(b'\n', &mut bytes)?,
            Self::Bundle | Self::Pack | Self::PackIndex => file.read_to_end(&mut bytes)?,
            _ => file.take(HEAD_BYTES).read_to_end(&mut bytes)?,
        };

        let text = || String::from_utf8_lossy(&bytes);
        Ok(match self {
            Self::Findings => is_finding(&text()),
            Self::Report => is_report(&text()),
            Self::Timeline => is_timeline(&text()),
            Self::Bundle => Bundle::decode(&bytes).is_ok(),
            Self::Signature => text().parse::<Signature>().is_ok(),
            Self::ProcessWeights => bytes.starts_with(b"[intercept]\t"),
            Self::Scores => bytes.starts_with(b"row,label,score,verdict"),
            Self::Labels => bytes.starts_with(b"campaign,kind,technique,actors,targets,"),
            Self::Forecast => bytes.starts_with(b"series,origin,t,mean"),
            Self::TestResults => text().contains("<testsuite name=\"watchfire rules\""),
            Self::Pack => Pack::decode(&bytes).is_ok(),
            Self::PackIndex => Index::parse(&bytes).is_ok(),
            Self::EvidenceDocument => bytes.starts_with(b"%PDF-"),
            Self::EvidenceTable => bytes.starts_with(b"framework,controls,section,"),
            Self::Segment => bytes.starts_with(b"PAR1"),
            #[cfg(feature = "simulate")]
            Self::Simulation => is_simulation_result(&text()),
        })
    }
}

/// Other products write OCSF findings too, and those are evidence.
fn is_finding(line: &str) -> bool {
    // Rotation by copy and truncate can leave zeros at the start.
    let line = line.trim_start_matches('\0');
    match serde_json::from_str::<Value>(line) {
        Ok(finding) => finding["metadata"]["product"]["name"] == "Watchfire",
        // A crash can cut the only line short, and `--follow` must still resume.
        Err(error) => error.is_eof() && !line.ends_with('\n') && line.starts_with("{\"activity_"),
    }
}

fn is_report(head: &str) -> bool {
    head.starts_with("<!DOCTYPE html>") && head.contains("<title>Watchfire")
}

fn is_timeline(head: &str) -> bool {
    let is_json = head.starts_with("{\"datetime\":") && head.contains("\",\"rule\":\"");
    is_json || head.starts_with("datetime,host,account,rule,severity,technique,")
}

/// Recognizes a run's report, a shrunk experiment, a trace, and the hashes of traces.
#[cfg(feature = "simulate")]
fn is_simulation_result(head: &str) -> bool {
    let is_json = head.starts_with("{\"format\":") && head.contains(",\"verdict\":");
    let is_html = head.starts_with("<!DOCTYPE html>") && head.contains(" seed ");
    let is_shrunk = head.lines().any(|line| line.starts_with("about = \"Violated "));

    let first_line: Vec<&str> = head.lines().next().unwrap_or("").split_whitespace().collect();
    let is_trace = match first_line[..] {
        [time, "s", ..] => time.parse::<f64>().is_ok(),
        [seed, hash] => seed.parse::<u64>().is_ok() && u64::from_str_radix(hash, 16).is_ok(),
        _ => false,
    };
    is_json || is_html || is_shrunk || is_trace
}
