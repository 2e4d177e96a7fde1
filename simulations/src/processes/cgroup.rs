//! CPU limits through cgroups v1 or v2.
//!
//! Unlike the other resources here, a cgroup outlives a killed harness. It is empty by then, and
//! the next run removes it.

use super::Error;
use crate::run_dir::{DIR_PREFIX, sweep};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

const CGROUP_ROOT: &str = "/sys/fs/cgroup";

/// The kernel's default CFS period, in microseconds.
const PERIOD: f64 = 100_000.0;

/// Number of attempts to remove a cgroup whose last process has just exited.
const MAX_REMOVE_ATTEMPTS: u32 = 50;

/// A cgroup that limits the CPU time of its processes.
pub struct CpuCgroup {
    group: PathBuf,
    /// Whether it belongs to cgroup v2.
    unified: bool,
}

impl CpuCgroup {
    /// Creates a cgroup without a limit.
    pub fn new(name: &str) -> Result<Self, Error> {
        let (parent, unified) = own_parent();
        let group = parent.join(format!("{DIR_PREFIX}{}-{name}", std::process::id()));
        std::fs::create_dir(&group).map_err(|error| Error::host("create a cgroup", error))?;

        let cgroup = Self { group, unified };
        cgroup.limit(None)?;
        Ok(cgroup)
    }

    /// Adds a process and its future children to the cgroup.
    pub fn add_process(&self, process: u32) -> Result<(), Error> {
        self.write("cgroup.procs", &process.to_string())
    }

    /// Limits the whole cgroup to `share` of one core, or lifts the limit.
    pub fn limit(&self, share: Option<f64>) -> Result<(), Error> {
        let (file, unlimited) =
            if self.unified { ("cpu.max", "max") } else { ("cpu.cfs_quota_us", "-1") };
        let time = share.map(|share| ((share * PERIOD) as u64).to_string());
        self.write(file, time.as_deref().unwrap_or(unlimited))
    }

    pub fn throttled_periods(&self) -> u64 {
        let text = std::fs::read_to_string(self.group.join("cpu.stat")).unwrap_or_default();
        let periods = text.lines().find_map(|line| line.strip_prefix("nr_throttled "));
        periods.and_then(|number| number.parse().ok()).unwrap_or_default()
    }

    fn write(&self, file: &str, text: &str) -> Result<(), Error> {
        let written = std::fs::write(self.group.join(file), text);
        written.map_err(|error| Error::host("configure a cgroup", error))
    }
}

impl Drop for CpuCgroup {
    fn drop(&mut self) {
        for _ in 0..MAX_REMOVE_ATTEMPTS {
            match std::fs::remove_dir(&self.group) {
                Err(error) if error.kind() == io::ErrorKind::ResourceBusy => {
                    std::thread::sleep(Duration::from_millis(20));
                }
                _gone => break,
            }
        }
    }
}

/// Removes the cgroups of killed harnesses.
pub fn remove_stale() {
    let (parent, _) = own_parent();
    sweep(&parent, |group| std::fs::remove_dir(group));
}

fn own_parent() -> (PathBuf, bool) {
    let membership = std::fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    parent(Path::new(CGROUP_ROOT), &membership)
}

/// Returns the directory in which to create cgroups, and whether it belongs to cgroup v2.
/// `membership` is the content of `/proc/self/cgroup`.
///
/// With v1 this is the process's own cgroup, so that its limits still apply. With v2 it is the
/// root, because a cgroup that has processes cannot have limited children.
fn parent(root: &Path, membership: &str) -> (PathBuf, bool) {
    let cpu = root.join("cpu");
    if !cpu.exists() {
        return (root.to_owned(), true);
    }

    // A line looks like `4:cpu,cpuacct:/user.slice`.
    let own = membership.lines().find_map(|line| {
        let (_hierarchy, rest) = line.split_once(':')?;
        let (kinds, path) = rest.split_once(':')?;
        kinds.split(',').any(|kind| kind == "cpu").then(|| path.trim_start_matches('/'))
    });
    // In a container, the reported path may not be visible.
    let own = own.map(|path| cpu.join(path)).filter(|path| path.exists());
    (own.unwrap_or(cpu), false)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parent_is_own_cgroup_when_possible() {
        let root = std::env::temp_dir().join(format!("cores-{}", std::process::id()));
        std::fs::create_dir_all(&root).unwrap();
        let membership = "9:name=systemd:/\n4:cpu,cpuacct:/user/one\n3:cpuset:/user\n0::/user\n";
        assert_eq!(parent(&root, membership), (root.clone(), true));
        let cpu = root.join("cpu");
        std::fs::create_dir_all(cpu.join("user/one")).unwrap();
        assert_eq!(parent(&root, membership), (cpu.join("user/one"), false));
        assert_eq!(parent(&root, "1:cpu:/\n"), (cpu.clone(), false));
        assert_eq!(parent(&root, "1:cpu:/docker/unseen\n"), (cpu.clone(), false));
        assert_eq!(parent(&root, ""), (cpu, false));
        std::fs::remove_dir_all(&root).unwrap();
    }
}
