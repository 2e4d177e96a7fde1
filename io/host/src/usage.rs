//! Resource usage and limits of processes, as reported by Linux.

pub use platform::simulation::DiskSpace;

use std::fs;
use std::path::Path;
use std::time::Duration;

/// Returns the name of this machine.
pub fn hostname() -> String {
    let name = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let name = name.trim();
    if name.is_empty() { "host".to_owned() } else { name.to_owned() }
}

/// Raises the open file limit to the hard limit. Shells default to 1,024, and a node may follow
/// more logs than that.
pub fn raise_file_limit() {
    use rustix::process::{Resource, getrlimit, setrlimit};
    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    // On failure, files that cannot be opened are reported individually.
    let _denied = setrlimit(Resource::Nofile, limit);
}

/// The memory limit of a background process: many times the needs of a simulated cluster.
const BACKGROUND_MEMORY_LIMIT: u64 = 2 << 30;

/// Makes this a background process: lowest CPU priority, limited memory, first for the OOM killer.
pub fn deprioritize_process() {
    use rustix::process::{Resource, Rlimit, nice, setrlimit};
    // Each setting is best effort.
    let limit = Some(BACKGROUND_MEMORY_LIMIT);
    let _denied = setrlimit(Resource::Data, Rlimit { current: limit, maximum: limit });
    let _denied = nice(19);
    let _denied = fs::write("/proc/self/oom_score_adj", "1000");
}

/// Gives this thread and its future children the lowest priority. Linux sets priorities per thread.
pub fn deprioritize_thread() {
    if cfg!(target_os = "linux") && !platform::is_simulated() {
        let _denied = rustix::process::nice(19);
    }
}

/// Gives this thread a quarter of the share of a normal one, so that it yields but does not starve.
pub fn lower_thread_priority() {
    if cfg!(target_os = "linux") && !platform::is_simulated() {
        let _denied = rustix::process::nice(6);
    }
}

/// Returns the bytes available to unprivileged users on the file system of `dir`, if known.
pub fn free_bytes(dir: &Path) -> Option<u64> {
    disk_space(dir).map(|space| space.free)
}

/// Returns the [`free_bytes`] and the size of the file system of `dir`.
pub fn disk_space(dir: &Path) -> Option<DiskSpace> {
    if let Some(simulation) = platform::simulation::current() {
        return Some(simulation.disk_space());
    }
    let disk = rustix::fs::statvfs(dir).ok()?;
    let bytes = |blocks: u64| blocks.saturating_mul(disk.f_frsize);
    Some(DiskSpace { free: bytes(disk.f_bavail), total: bytes(disk.f_blocks) })
}

/// Clock ticks per second in `/proc/self/stat`. The kernel ABI fixes this at 100.
const TICKS_PER_SEC: u64 = 100;

/// Returns the CPU time of all threads, or zero if it is unavailable.
pub fn cpu_time() -> Duration {
    ticks_to_duration(&stat("self"), UTIME_FIELD)
}

/// Returns the CPU time of the child processes that have been reaped.
pub fn children_cpu_time() -> Duration {
    ticks_to_duration(&stat("self"), CUTIME_FIELD)
}

/// Returns the CPU time of another running process.
pub fn process_cpu_time(process: u32) -> Option<Duration> {
    let stat = stat(&process.to_string());
    let is_zombie = stat.first()? == "Z";
    (!is_zombie).then(|| ticks_to_duration(&stat, UTIME_FIELD))
}

pub fn children(parent: u32) -> Vec<u32> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let ids = entries.filter_map(|entry| entry.file_name().to_str()?.parse::<u32>().ok());
    ids.filter(|id| stat(&id.to_string()).get(1) == Some(&parent.to_string())).collect()
}

/// The index in [`stat`] of the user-mode ticks. The kernel-mode ticks follow.
const UTIME_FIELD: usize = 11;
/// Like `UTIME_FIELD`, for the children that have been reaped.
const CUTIME_FIELD: usize = 13;

/// Returns the fields of `/proc/PID/stat`, starting with the state and the parent ID.
fn stat(process: &str) -> Vec<String> {
    let stat = read_proc(&format!("{process}/stat"));
    // The command name may contain spaces, so split after its closing parenthesis.
    stat.rsplit(')').next().unwrap_or_default().split_whitespace().map(Into::into).collect()
}

/// Reads a file below `/proc`. Returns nothing in a simulation, where the file would describe the
/// whole simulator instead of the simulated process.
fn read_proc(name: &str) -> String {
    if platform::is_simulated() {
        return String::new();
    }
    fs::read_to_string(format!("/proc/{name}")).unwrap_or_default()
}

/// Sums the user-mode ticks at index `at` and the kernel-mode ticks after them.
fn ticks_to_duration(stat: &[String], at: usize) -> Duration {
    let ticks: u64 =
        stat.iter().skip(at).take(2).filter_map(|field| field.parse::<u64>().ok()).sum();
    Duration::from_millis(ticks * 1_000 / TICKS_PER_SEC)
}

/// Returns the peak resident memory in MiB, or 0 if it is unavailable.
pub fn peak_memory_mib() -> f64 {
    status_mib("VmHWM:")
}

/// Returns the current resident memory in MiB, or 0 if it is unavailable.
pub fn memory_mib() -> f64 {
    status_mib("VmRSS:")
}

/// Reads a line such as `VmRSS: 20480 kB` from the status of this process.
fn status_mib(key: &str) -> f64 {
    let status = read_proc("self/status");
    let line = status.lines().find_map(|line| line.strip_prefix(key)).unwrap_or_default();
    let kib = line.split_whitespace().next().and_then(|number| number.parse::<f64>().ok());
    kib.unwrap_or(0.0) / 1_024.0
}

#[cfg(test)]
mod tests {
    use std::hint::black_box;

    use super::*;

    #[test]
    fn free_space_is_known_only_for_an_existing_directory() {
        assert!(free_bytes(Path::new(".")).is_some());
        assert!(free_bytes(Path::new("nowhere")).is_none());
    }

    /// Other tests allocate and free memory meanwhile, so only lower bounds hold.
    #[test]
    fn memory_includes_a_block_and_the_peak_remembers_it() {
        let block = black_box(vec![1u8; 64 << 20]);
        let current = memory_mib();
        drop(block);
        let peak = peak_memory_mib();

        // The kernel's counters are approximate.
        assert!(current > 48.0, "{current} MiB");
        assert!(peak > 48.0, "{peak} MiB");
    }

    #[test]
    fn cpu_time_advances() {
        let before = cpu_time();
        // Reading the time is itself work. A million readings take many clock ticks.
        assert!((0..1_000_000).any(|_| cpu_time() > before));
    }
}
