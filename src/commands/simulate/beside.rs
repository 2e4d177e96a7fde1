//! Support for simulations that a node starts on behalf of a user. They run at low priority, report
//! progress to the node, and stop on its request.

use simulations::run::Verdict;
use std::io::Read as _;
use std::process::exit;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// Lowers this process's priority and returns a stop flag, which any byte on standard input sets.
/// No new seeds should start after that, but reports are still written. The process exits when
/// standard input closes, since the node has then exited.
pub fn stand_back() -> Arc<AtomicBool> {
    host::usage::stand_back();
    let stop = Arc::new(AtomicBool::new(false));
    let told = Arc::clone(&stop);
    std::thread::spawn(move || {
        let mut stdin = std::io::stdin().lock();
        while matches!(stdin.read(&mut [0]), Ok(1..)) {
            told.store(true, Ordering::Relaxed);
        }
        exit(i32::from(crate::exit::INTERRUPTED));
    });
    stop
}

/// Lowers this process's priority, and exits as soon as standard input yields a byte or closes. For
/// commands that have nothing to finish.
pub fn stand_back_and_obey() {
    host::usage::stand_back();
    std::thread::spawn(|| {
        // A byte, end of input and an error all mean that the result is not needed.
        let _told = std::io::stdin().lock().read(&mut [0]).is_ok();
        exit(i32::from(crate::exit::INTERRUPTED));
    });
}

/// Seed counts by verdict.
#[derive(Default)]
pub struct Tally([AtomicU64; 3]);

impl Tally {
    /// Counts a seed's verdict and prints the running totals as a JSON line.
    pub fn tell(&self, verdict: Verdict) {
        self.0[verdict as usize].fetch_add(1, Ordering::Relaxed);
        let count = |verdict: Verdict| self.0[verdict as usize].load(Ordering::Relaxed);
        let far = serde_json::json!({
            "passed": count(Verdict::Pass),
            "inconclusive": count(Verdict::Inconclusive),
            "failed": count(Verdict::Fail),
        });
        println!("{far}");
    }
}
