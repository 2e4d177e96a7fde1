//! Lets concurrent requests share a value that is slow to fetch.

use domain::lock;
use std::sync::Mutex;
use std::time::Duration;
use tokio::sync::Semaphore;

/// The maximum age of a shared value.
const MAX_AGE: Duration = Duration::from_secs(1);

/// The latest result of a read. While one request fetches a newer one, the others get this one.
pub struct SharedRead<T> {
    state: Mutex<State<T>>,
    /// Held by one of the requests that are fetching. Nobody waits for it: a request that finds it
    /// taken uses the shared value if that is recent, and otherwise fetches too.
    fetching: Semaphore,
}

struct State<T> {
    value: Option<T>,
    /// When the fetch of `value` started.
    requested: Duration,
    /// The time of the latest write. A value that was requested before it is not shared.
    invalidated: Duration,
}

impl<T> Default for SharedRead<T> {
    fn default() -> Self {
        let state = State { value: None, requested: Duration::ZERO, invalidated: Duration::ZERO };
        Self { state: Mutex::new(state), fetching: Semaphore::new(1) }
    }
}

impl<T: Clone> SharedRead<T> {
    /// Returns the result of `fetch`, which receives the previous value, unless another request is
    /// already fetching and that value is recent.
    pub async fn get<E, F: Future<Output = Result<T, E>>>(
        &self,
        now: Duration,
        fetch: impl FnOnce(Option<T>) -> F,
    ) -> Result<T, E> {
        let permit = self.fetching.try_acquire();
        let (known, is_recent) = {
            let State { value, requested, invalidated } = &*lock(&self.state);
            (value.clone(), requested > invalidated && now < *requested + MAX_AGE)
        };

        let value = match known {
            Some(known) if permit.is_err() && is_recent => return Ok(known),
            known => fetch(known).await?,
        };

        // A fetch that started later may have finished first.
        let mut state = lock(&self.state);
        if now >= state.requested {
            state.value = Some(value.clone());
            state.requested = now;
        }
        Ok(value)
    }

    /// Stops sharing values that were requested before `now`, so that a writer sees its write.
    pub fn invalidate(&self, now: Duration) {
        let mut state = lock(&self.state);
        state.invalidated = state.invalidated.max(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::future::{pending, ready};
    use std::pin::pin;
    use std::task::{Context, Poll, Waker};

    fn poll<F: Future>(future: F) -> Poll<F::Output> {
        pin!(future).poll(&mut Context::from_waker(Waker::noop()))
    }

    #[test]
    fn value_is_shared_only_during_a_fetch_while_recent_and_valid() {
        let (shared, at) = (SharedRead::default(), Duration::from_millis);
        let read = |now, value| poll(shared.get(at(now), |_| ready(Ok::<u8, ()>(value))));
        assert_eq!(read(1, 1), Poll::Ready(Ok(1)));
        assert_eq!(read(2, 2), Poll::Ready(Ok(2)));

        let mut slow = pin!(shared.get(at(3), |_| pending::<Result<u8, ()>>()));
        assert!(poll(&mut slow).is_pending());
        assert_eq!(read(4, 3), Poll::Ready(Ok(2)));
        shared.invalidate(at(5));
        assert_eq!(read(6, 4), Poll::Ready(Ok(4)));
        assert_eq!(read(7, 5), Poll::Ready(Ok(4)));
        assert_eq!(read(1_006, 6), Poll::Ready(Ok(6)));
    }
}
