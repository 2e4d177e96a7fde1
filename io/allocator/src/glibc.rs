//! Settings of glibc's allocator. They have no effect with another C library.

/// The number of cores that share a heap. By default each thread has its own, which retains that
/// thread's peak. A single heap for all would be contended on a large machine.
const CORES_PER_ARENA: usize = 4;

/// Lets threads share their heaps, and returns very large blocks to the system when they are freed.
/// Call this before starting any thread.
pub fn configure() {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    Setting::Arenas.set(cores.div_ceil(CORES_PER_ARENA));
    Setting::MmapThreshold.set(512 << 10);
    Setting::TrimThreshold.set(4 << 20);
}

/// Like [`configure`], but saves more memory at the cost of about a tenth more CPU time.
pub fn minimize_memory() {
    Setting::Arenas.set(1);
    Setting::MmapThreshold.set(128 << 10);
    Setting::TrimThreshold.set(128 << 10);
}

#[derive(Clone, Copy)]
enum Setting {
    Arenas,
    /// The size from which a block gets a mapping of its own.
    MmapThreshold,
    /// The amount of free memory at the end of a heap that is kept for reuse.
    TrimThreshold,
}

impl Setting {
    /// Applies a value, unless the user has set one in the environment.
    #[cfg(target_env = "gnu")]
    #[expect(unsafe_code, reason = "glibc has no other interface for this")]
    fn set(self, value: usize) {
        let (parameter, variable) = match self {
            Self::Arenas => (libc::M_ARENA_MAX, "MALLOC_ARENA_MAX"),
            Self::MmapThreshold => (libc::M_MMAP_THRESHOLD, "MALLOC_MMAP_THRESHOLD_"),
            Self::TrimThreshold => (libc::M_TRIM_THRESHOLD, "MALLOC_TRIM_THRESHOLD_"),
        };
        if std::env::var_os(variable).is_none()
            && let Ok(value) = value.try_into()
        {
            // SAFETY: `mallopt` takes two integers and validates them. These parameters affect
            // only later blocks and free memory, so any value leaves existing blocks valid.
            unsafe { libc::mallopt(parameter, value) };
        }
    }

    #[cfg(not(target_env = "gnu"))]
    fn set(self, _: usize) {}
}

#[cfg(test)]
#[cfg(target_env = "gnu")]
mod tests {
    use std::hint::black_box;

    /// Returns the size of the process's writable memory in KiB.
    fn data_size() -> usize {
        let status = std::fs::read_to_string("/proc/self/status").unwrap();
        let line = status.lines().find_map(|line| line.strip_prefix("VmData:")).unwrap();
        line.trim().trim_end_matches(" kB").parse().unwrap()
    }

    #[test]
    fn very_large_blocks_return_to_the_system_at_once() {
        super::configure();
        let block = |mebibytes: usize| black_box(Vec::<u8>::with_capacity(mebibytes << 20));
        // By default, this would make glibc keep all smaller blocks on its heap.
        drop(block(31));
        let released = || {
            let block = block(20);
            let before = data_size();
            drop(block);
            before.saturating_sub(data_size())
        };
        // Other tests allocate at the same time.
        assert!((0..5).any(|_| released() >= 20 << 10));
    }
}
