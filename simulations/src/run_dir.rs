//! Temporary directories that a later run removes if their own was killed.

use std::fmt::Display;
use std::io;
use std::path::{Path, PathBuf};

/// Name prefix of directories and cgroups. It is followed by the harness's PID, and then the seed
/// or node name.
pub const DIR_PREFIX: &str = "watchfire-simulate-";

/// The temporary directory of a run or a probe. It is removed on drop unless `keep` is set.
pub struct RunDir {
    pub path: PathBuf,
    pub keep: bool,
}

impl RunDir {
    /// Creates a directory whose name ends in `suffix`.
    pub fn create(suffix: impl Display) -> io::Result<Self> {
        let path =
            std::env::temp_dir().join(format!("{DIR_PREFIX}{}-{suffix}", std::process::id()));
        std::fs::create_dir_all(&path).map(|()| Self { path, keep: false })
    }
}

impl Drop for RunDir {
    fn drop(&mut self) {
        if !self.keep {
            let _gone = std::fs::remove_dir_all(&self.path);
        }
    }
}

/// Removes the directories under `root` whose harness has exited. Its namespaces, mounts and
/// processes are already gone.
pub fn sweep(root: &Path, remove: fn(&Path) -> io::Result<()>) {
    // Without `/proc`, every process would seem to have exited.
    if !Path::new("/proc/self").exists() {
        return;
    }

    for entry in std::fs::read_dir(root).into_iter().flatten().flatten() {
        let name = entry.file_name();
        let owner = name.to_str().and_then(|name| name.strip_prefix(DIR_PREFIX)?.split('-').next());
        if owner.is_some_and(|process| !Path::new("/proc").join(process).exists()) {
            let _gone = remove(&entry.path());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sweep_removes_only_stale_directories() {
        let root = std::env::temp_dir().join(format!("sweep-{}", std::process::id()));
        // This is above the maximum PID.
        let (stale, own) =
            (format!("{DIR_PREFIX}4194999-1"), format!("{DIR_PREFIX}{}-1", std::process::id()));
        for name in [&stale, &own, &"other".to_owned()] {
            std::fs::create_dir_all(root.join(name)).unwrap();
        }
        sweep(&root, |dir| std::fs::remove_dir_all(dir));
        let exists = |name: &str| root.join(name).exists();
        assert!(!exists(&stale) && exists(&own) && exists("other"));
        std::fs::remove_dir_all(&root).unwrap();
    }
}
