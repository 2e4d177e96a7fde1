//! What this process has used of the machine, as Linux tells it.

use std::fs;
use std::path::Path;
use std::time::Duration;

/// Lets this process have as many files open as the system permits: shells give 1,024, and a node
/// may follow more logs than that.
pub fn allow_files() {
    use rustix::process::{Resource, getrlimit, setrlimit};
    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    // Without it files that cannot be opened are told one by one.
    let _denied = setrlimit(Resource::Nofile, limit);
}

/// The most memory of a process that stands back: many times what a simulated cluster takes.
const BEHIND_BYTES: u64 = 2 << 30;

/// Puts this process behind all others of the machine: it gets what they leave of the processors,
/// little memory, and is the first to end when there is none left.
pub fn stand_back() {
    use rustix::process::{Resource, Rlimit, nice, setrlimit};
    // Where one of these is not to be had, the others hold.
    let most = Some(BEHIND_BYTES);
    let _denied = setrlimit(Resource::Data, Rlimit { current: most, maximum: most });
    let _denied = nice(19);
    let _denied = fs::write("/proc/self/oom_score_adj", "1000");
}

/// Puts this thread, and those that it starts, behind all others: on Linux each has a priority of
/// its own.
pub fn give_way() {
    if cfg!(target_os = "linux") {
        let _denied = rustix::process::nice(19);
    }
}

/// Leaves the processor to others, on a thread that is no runtime's.
pub fn rest(time: Duration) {
    std::thread::sleep(time);
}

/// Free bytes on the disk with a folder, for who is not root; nothing where the host does not tell.
pub fn room(folder: &Path) -> Option<u64> {
    let disk = rustix::fs::statvfs(folder).ok()?;
    Some(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// Clock ticks a second of `/proc/self/stat`: fixed at 100 in the kernel's interface to programs.
const TICKS: u64 = 100;

/// Processor time of all threads so far; zero where the host does not tell.
pub fn processor_time() -> Duration {
    time(&stat("self"), OWN)
}

/// That of the processes that this one started and has waited for.
pub fn time_of_children() -> Duration {
    time(&stat("self"), WAITED_FOR)
}

/// That of another process, while it runs.
pub fn time_of(process: u32) -> Option<Duration> {
    let stat = stat(&process.to_string());
    stat.first().filter(|state| *state != "Z").map(|_| time(&stat, OWN))
}

/// The processes that another has started.
pub fn children(of: u32) -> Vec<u32> {
    let all = fs::read_dir("/proc").into_iter().flatten().flatten();
    let ids = all.filter_map(|entry| entry.file_name().to_str()?.parse::<u32>().ok());
    ids.filter(|id| stat(&id.to_string()).get(1) == Some(&of.to_string())).collect()
}

/// Where the ticks in user and in kernel mode stand in [`stat`].
const OWN: usize = 11;
const WAITED_FOR: usize = 13;

/// What Linux tells of a process, from its state and its parent on.
fn stat(process: &str) -> Vec<String> {
    let stat = fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    // The command name may hold blanks: count fields after its closing bracket.
    stat.rsplit(')').next().unwrap_or_default().split_whitespace().map(Into::into).collect()
}

fn time(stat: &[String], at: usize) -> Duration {
    let ticks: u64 = stat.iter().skip(at).take(2).filter_map(|f| f.parse::<u64>().ok()).sum();
    Duration::from_millis(ticks * 1_000 / TICKS)
}

/// The most memory that was resident at once, in MiB; 0 where the host does not tell.
pub fn peak_memory_mib() -> f64 {
    status_mib("VmHWM:")
}

/// The memory that is resident now, in MiB; 0 where the host does not tell.
pub fn memory_mib() -> f64 {
    status_mib("VmRSS:")
}

fn status_mib(key: &str) -> f64 {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find_map(|l| l.strip_prefix(key)).unwrap_or_default();
    let kib = line.split_whitespace().next().and_then(|n| n.parse::<f64>().ok());
    kib.unwrap_or(0.0) / 1_024.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_host_tells() {
        assert!(room(Path::new(".")).is_some() && room(Path::new("nowhere")).is_none());
        assert!(memory_mib() > 1.0 && peak_memory_mib() >= memory_mib());
        let before = processor_time();
        let mut x = 1u64;
        for i in 0..200_000_000u64 {
            x = std::hint::black_box(x.wrapping_mul(i | 1));
        }
        assert!(processor_time() > before, "{x}");
    }
}
