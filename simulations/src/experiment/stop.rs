//! Limits that abort an experiment before it uses too much of the host's time or memory.

use super::units;
use derive_more::Display;
use serde::{Deserialize, Serialize};
use std::str::FromStr;
use std::time::{Duration, Instant};

/// Memory units, longest suffix first.
const UNITS: [(&str, u64); 4] = [("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10), ("B", 1)];

/// Conditions that abort an experiment. An aborted experiment never counts as a pass.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StopConditions {
    /// Exceeding any of these limits aborts the experiment.
    #[serde(default)]
    pub when: Vec<Limit>,
}

impl StopConditions {
    pub const fn is_never(&self) -> bool {
        self.when.is_empty()
    }

    /// Returns the first exceeded limit.
    ///
    /// `node` is the peak memory of any node process. If it is `None`, as in single-process worlds,
    /// this process's memory is used.
    pub fn reached(&self, started: Instant, node: Option<u64>) -> Option<&Limit> {
        self.when.iter().find(|limit| match limit {
            Limit::Wall(max) => started.elapsed() > *max,
            Limit::HostFree(min) => host_available_memory().is_some_and(|free| free < *min),
            Limit::Node(max) => node.or_else(own_rss).is_some_and(|rss| rss > *max),
        })
    }
}

/// A resource limit, such as `wall > 10m`, `host_free_mem < 2GiB` or `rss_node > 1GiB`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display)]
pub enum Limit {
    #[display("wall > {}", units::format(*_0))]
    Wall(Duration),
    /// Minimum available host memory, in bytes.
    #[display("host_free_mem < {}", format_bytes(*_0))]
    HostFree(u64),
    /// Maximum resident memory of a node, in bytes.
    #[display("rss_node > {}", format_bytes(*_0))]
    Node(u64),
}

impl FromStr for Limit {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let invalid = || {
            format!(
                "`{text}` is not a limit such as wall > 10m, host_free_mem < 2GiB or rss_node > \
                 1GiB"
            )
        };
        let (name, value) = text.split_once(['<', '>']).ok_or_else(invalid)?;
        match (name.trim(), text.contains('>')) {
            ("wall", true) => Ok(Self::Wall(units::parse(value)?)),
            ("host_free_mem", false) => Ok(Self::HostFree(parse_bytes(value)?)),
            ("rss_node", true) => Ok(Self::Node(parse_bytes(value)?)),
            _ => Err(invalid()),
        }
    }
}

units::serde_as_text!(Limit);

fn parse_bytes(text: &str) -> Result<u64, String> {
    let invalid = || format!("`{}` is not a size such as 512MiB or 2GiB", text.trim());
    let split_unit = |(name, scale): &(&str, u64)| Some((text.trim().strip_suffix(name)?, *scale));
    let (number, scale) = UNITS.iter().find_map(split_unit).ok_or_else(invalid)?;
    let number: u64 = number.trim().parse().map_err(|_| invalid())?;
    number.checked_mul(scale).ok_or_else(invalid)
}

fn format_bytes(bytes: u64) -> String {
    let (name, scale) =
        UNITS.into_iter().find(|(_, scale)| bytes.is_multiple_of(*scale)).unwrap_or(UNITS[3]);
    format!("{}{name}", bytes / scale)
}

/// Returns the host's available memory in bytes, if the OS reports it.
pub(crate) fn host_available_memory() -> Option<u64> {
    parse_proc_bytes(&std::fs::read_to_string("/proc/meminfo").ok()?, "MemAvailable:")
}

fn own_rss() -> Option<u64> {
    parse_proc_bytes(&std::fs::read_to_string("/proc/self/status").ok()?, "VmRSS:")
}

/// Parses a `/proc` line such as `VmHWM:  51234 kB` and returns its value in bytes.
pub(crate) fn parse_proc_bytes(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    Some(line.trim().strip_suffix("kB")?.trim().parse::<u64>().ok()? << 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_round_trip() {
        for text in ["wall > 10m", "host_free_mem < 2GiB", "rss_node > 512MiB", "rss_node > 77B"] {
            let limit: Limit = text.parse().unwrap();
            assert_eq!(limit.to_string().parse(), Ok(limit), "{text}");
        }
        for text in ["wall < 10m", "wall", "rss_node > 1", "rss_node > -1GiB", "cpu > 3s"] {
            assert!(text.parse::<Limit>().is_err(), "{text}");
        }
        assert!("rss_node > 99999999999999GiB".parse::<Limit>().is_err());
    }

    #[test]
    fn parses_peak_rss() {
        let status = "Name:\twatchfire\nVmPeak:\t  999 kB\nVmHWM:\t   51234 kB\nVmRSS:\t 1 kB\n";
        assert_eq!(parse_proc_bytes(status, "VmHWM:"), Some(51_234 << 10));
        assert_eq!(parse_proc_bytes("Name:\tx\n", "VmHWM:"), None);
    }

    #[test]
    fn reached_returns_first_exceeded_limit() {
        let started = Instant::now();
        let stop = |text: &str| StopConditions { when: vec![text.parse().unwrap()] };
        assert_eq!(stop("wall > 1h").reached(started, None), None);
        assert_eq!(stop("rss_node > 1GiB").reached(started, Some(1 << 29)), None);
        let over = stop("rss_node > 1GiB");
        assert_eq!(over.reached(started, Some(1 << 31)), over.when.first());
        let over = stop("wall > 0s");
        std::thread::sleep(Duration::from_millis(1));
        assert_eq!(over.reached(started, None), over.when.first());
    }
}
