//! Runs that a node starts for people: they leave the machine to the node, tell it how far they
//! are, and last no longer than it wants.

use simulations::run::Verdict;
use std::io::Read as _;
use std::process::exit;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// Puts this process behind all others. A byte on standard input sets what is returned: no more
/// seeds are begun, and reports are written. At its end this process ends, as the node has.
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

/// The same for what has nothing to finish: it ends as soon as it is told to.
pub fn stand_back_and_obey() {
    host::usage::stand_back();
    std::thread::spawn(|| {
        // Either way nobody waits for it any more.
        let _told = std::io::stdin().lock().read(&mut [0]).is_ok();
        exit(i32::from(crate::exit::INTERRUPTED));
    });
}

/// How many seeds ended how.
#[derive(Default)]
pub struct Tally([AtomicU64; 3]);

impl Tally {
    /// Counts a seed, and tells all so far as a line of JSON.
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
