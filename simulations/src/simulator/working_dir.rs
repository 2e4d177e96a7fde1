//! Gives each simulated process a working directory, although a real process has only one.

use domain::lock;
use std::path::Path;
use std::sync::Mutex;

/// Held by the simulator that uses the real process's working directory.
static SHARED: Mutex<()> = Mutex::new(());

thread_local! {
    static IS_PRIVATE: bool = make_private();
}

/// Runs `work` in `dir`, together with the threads that this one has started. Nothing runs if the
/// directory is gone.
pub fn within(dir: &Path, work: impl FnOnce()) {
    // Without a directory of its own, the thread locks out other simulators until `work` ends.
    let _exclusive = (!IS_PRIVATE.with(|is_private| *is_private)).then(|| lock(&SHARED));
    if std::env::set_current_dir(dir).is_ok() {
        work();
    }
}

/// Gives this thread its own working directory. Some containers forbid that.
#[cfg(target_os = "linux")]
#[expect(unsafe_code, reason = "rustix has no safe form of this call")]
fn make_private() -> bool {
    use rustix::thread::{UnshareFlags, unshare_unsafe};
    // SAFETY: only unsharing the file descriptor table is unsafe, and it stays shared.
    unsafe { unshare_unsafe(UnshareFlags::FS) }.is_ok()
}

#[cfg(not(target_os = "linux"))]
const fn make_private() -> bool {
    false
}
