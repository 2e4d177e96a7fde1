//! Regression tests for failures found by simulation.

#![allow(clippy::unwrap_used, clippy::expect_used, reason = "a test binary")]

mod mutants;
mod regressions;

testkit::install_content!();

/// Checks the items on all cores. The few tests of this binary would otherwise leave some idle.
fn for_each_in_parallel<T: Sync>(items: &[T], check: impl Fn(&T) + Sync) {
    let pending = std::sync::Mutex::new(items.iter());
    let next = || domain::lock(&pending).next();
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(|| std::iter::from_fn(next).for_each(&check));
        }
    });
}
