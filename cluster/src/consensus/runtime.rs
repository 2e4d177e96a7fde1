//! A tokio runtime adapter with seedable randomness. openraft draws its election timeouts from the
//! runtime, and simulations must be reproducible.

use domain::entropy::mix64;
use openraft::AsyncRuntime;
use openraft_rt_tokio::TokioRuntime;
use rand::SeedableRng;
use rand::rngs::SmallRng;
use std::cell::Cell;
use std::time::Duration;

/// The increment of the SplitMix64 generator.
const GOLDEN_GAMMA: u64 = 0x9e37_79b9_7f4a_7c15;

thread_local! {
    static THREAD_SEED: Cell<Option<u64>> = const { Cell::new(None) };
}

/// Makes this thread's randomness depend only on `seed`, for tests without a simulator.
#[cfg(test)]
pub fn seed_thread(seed: u64) {
    THREAD_SEED.set(Some(seed));
}

/// The tokio runtime with a seedable RNG.
#[derive(Debug)]
pub struct Runtime(TokioRuntime);

impl AsyncRuntime for Runtime {
    type JoinError = <TokioRuntime as AsyncRuntime>::JoinError;
    type JoinHandle<T: openraft::OptionalSend + 'static> =
        <TokioRuntime as AsyncRuntime>::JoinHandle<T>;
    type Sleep = <TokioRuntime as AsyncRuntime>::Sleep;
    type Instant = <TokioRuntime as AsyncRuntime>::Instant;
    type TimeoutError = <TokioRuntime as AsyncRuntime>::TimeoutError;
    type Timeout<R, T: Future<Output = R> + openraft::OptionalSend> =
        <TokioRuntime as AsyncRuntime>::Timeout<R, T>;
    type ThreadLocalRng = SmallRng;
    type Mpsc = <TokioRuntime as AsyncRuntime>::Mpsc;
    type Watch = <TokioRuntime as AsyncRuntime>::Watch;
    type Oneshot = <TokioRuntime as AsyncRuntime>::Oneshot;
    type Mutex<T: openraft::OptionalSend + 'static> = <TokioRuntime as AsyncRuntime>::Mutex<T>;

    fn new(threads: usize) -> Self {
        Self(TokioRuntime::new(threads))
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, future: F) -> T {
        self.0.block_on(future)
    }

    fn spawn<T>(future: T) -> Self::JoinHandle<T::Output>
    where
        T: Future + Send + 'static,
        T::Output: Send + 'static,
    {
        TokioRuntime::spawn(future)
    }

    fn sleep(duration: Duration) -> Self::Sleep {
        TokioRuntime::sleep(duration)
    }

    fn sleep_until(deadline: Self::Instant) -> Self::Sleep {
        TokioRuntime::sleep_until(deadline)
    }

    fn timeout<R, F: Future<Output = R> + Send>(
        duration: Duration,
        future: F,
    ) -> Self::Timeout<R, F> {
        TokioRuntime::timeout(duration, future)
    }

    fn timeout_at<R, F: Future<Output = R> + Send>(
        deadline: Self::Instant,
        future: F,
    ) -> Self::Timeout<R, F> {
        TokioRuntime::timeout_at(deadline, future)
    }

    fn is_panic(error: &Self::JoinError) -> bool {
        TokioRuntime::is_panic(error)
    }

    /// Returns a new generator. On a seeded thread, each call takes the next seed of a fixed
    /// series.
    fn thread_rng() -> SmallRng {
        let seed = THREAD_SEED.get().map(|seed| {
            let next = seed.wrapping_add(GOLDEN_GAMMA);
            THREAD_SEED.set(Some(next));
            mix64(next)
        });
        // Real nodes need different timeouts, or they start elections together and split the vote.
        SmallRng::seed_from_u64(seed.unwrap_or_else(platform::entropy::random))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::Rng as _;

    #[test]
    fn unseeded_processes_draw_different_numbers() {
        if std::env::var_os("PRINT_DRAW").is_some() {
            return println!("draw {}", Runtime::thread_rng().next_u64());
        }
        let draw = || {
            let mut this_test = std::process::Command::new(std::env::current_exe().unwrap());
            this_test.args(["unseeded_processes", "--nocapture"]).env("PRINT_DRAW", "1");
            let printed = String::from_utf8(this_test.output().unwrap().stdout).unwrap();
            printed.split_once("draw ").unwrap().1.lines().next().unwrap().to_owned()
        };
        assert_ne!(draw(), draw());
    }

    #[test]
    fn seeded_thread_is_reproducible() {
        let draw = || (0..4).map(|_| Runtime::thread_rng().next_u64()).collect::<Vec<_>>();
        seed_thread(7);
        let first = draw();
        seed_thread(7);
        assert_eq!(draw(), first);
        seed_thread(8);
        assert_ne!(draw(), first);
        let unique: std::collections::BTreeSet<u64> = first.iter().copied().collect();
        assert_eq!(unique.len(), 4);
    }
}
