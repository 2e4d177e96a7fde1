//! `Idempotency-Key` support: a retried request gets the original response and is not executed
//! again. Each node caches its own responses in memory; when the cache is full, those older than a
//! day are evicted first.

use super::limits::{
    MAX_CACHE_BYTES, MAX_CACHED_RESPONSE_BYTES, MAX_CACHED_RESPONSES, SECS_PER_DAY,
};
use super::problem::Problem;
use axum::body::{Body, Bytes, HttpBody as _, to_bytes};
use axum::http::HeaderMap;
use axum::http::response::Parts;
use axum::response::{IntoResponse as _, Response};
use domain::{Text, lock};
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::Duration;

/// The caller's name and the hash of the `Idempotency-Key` value.
type CacheKey = (Text, Fingerprint);

/// The hash of a request.
pub type Fingerprint = [u8; 32];

/// A request that has been seen, with its response once it has completed.
struct CacheEntry {
    fingerprint: Fingerprint,
    created_at: Duration,
    state: RequestState,
}

enum RequestState {
    Running,
    Cached(Box<CachedResponse>),
    /// The request succeeded, but there is no room for its response.
    Done,
}

/// Cached responses by caller and idempotency key.
#[derive(Default)]
pub struct IdempotencyCache(Mutex<BTreeMap<CacheKey, CacheEntry>>);

/// The result of looking up a request.
pub enum CacheLookup {
    /// The request is new. Execute it, then [store](IdempotencyCache::store) the response under
    /// this key, which is `None` if the request has no `Idempotency-Key`.
    New(Option<CacheKey>),
    /// The request has already completed with this response.
    Completed(Response),
}

struct CachedResponse {
    parts: Parts,
    body: Bytes,
}

impl CachedResponse {
    fn replay(&self) -> Response {
        let mut response = Response::new(Body::from(self.body.clone()));
        *response.status_mut() = self.parts.status;
        *response.headers_mut() = self.parts.headers.clone();
        response
    }
}

impl IdempotencyCache {
    /// Looks up a request, and reserves its key if it is new.
    ///
    /// # Errors
    /// Returns 422 if the key was used for a different request, 409 if the same request is still in
    /// flight, and 503 if the cache is full of in-flight requests.
    pub fn reserve(
        &self,
        caller: &Text,
        headers: &HeaderMap,
        fingerprint: Fingerprint,
        now: Duration,
    ) -> Result<CacheLookup, Problem> {
        let Some(key) = headers.get("idempotency-key") else { return Ok(CacheLookup::New(None)) };
        let cache_key = (caller.clone(), *blake3::hash(key.as_bytes()).as_bytes());

        let mut entries = lock(&self.0);
        if let Some(entry) = entries.get(&cache_key) {
            return match &entry.state {
                _ if entry.fingerprint != fingerprint => Err(Problem::invalid(
                    "the Idempotency-Key was used for a different request; use a new key",
                )),
                RequestState::Done => Err(Problem::conflict(
                    "this request has already succeeded, but its response is no longer kept; \
                     use a new Idempotency-Key to run it again",
                )),
                RequestState::Cached(cached) => Ok(CacheLookup::Completed(cached.replay())),
                RequestState::Running => {
                    Err(Problem::conflict("this request is already running; retry later"))
                }
            };
        }

        make_room(&mut entries, now)?;
        entries.insert(
            cache_key.clone(),
            CacheEntry { fingerprint, created_at: now, state: RequestState::Running },
        );
        Ok(CacheLookup::New(Some(cache_key)))
    }

    /// Drops the responses, which may hold erased data. Their requests still run only once.
    pub fn forget_responses(&self) {
        for entry in lock(&self.0).values_mut() {
            if let RequestState::Cached(_) = entry.state {
                entry.state = RequestState::Done;
            }
        }
    }

    /// Caches a successful response. A failure releases the key so that the request can be retried.
    pub async fn store(&self, cache_key: Option<CacheKey>, response: Response) -> Response {
        let Some(cache_key) = cache_key else { return response };
        if !response.status().is_success() {
            lock(&self.0).remove(&cache_key);
            return response;
        }

        let (state, response) = buffer(response).await;
        let mut entries = lock(&self.0);
        entries.entry(cache_key).and_modify(|entry| entry.state = state);
        drop_oldest_responses(entries.values_mut().collect());
        response
    }
}

/// Frees a place in a full cache: evicts the expired entries, or else the oldest completed one.
fn make_room(entries: &mut BTreeMap<CacheKey, CacheEntry>, now: Duration) -> Result<(), Problem> {
    if entries.len() >= MAX_CACHED_RESPONSES {
        entries
            .retain(|_, entry| now.saturating_sub(entry.created_at).as_secs_f64() < SECS_PER_DAY);
    }
    if entries.len() < MAX_CACHED_RESPONSES {
        return Ok(());
    }

    let completed =
        entries.iter().filter(|(_, entry)| !matches!(entry.state, RequestState::Running));
    let oldest = completed.min_by_key(|(_, entry)| entry.created_at).map(|(key, _)| key.clone());
    let Some(oldest) = oldest else {
        let detail = "too many requests with an Idempotency-Key are in progress; retry later";
        return Err(Problem::unavailable(detail));
    };
    entries.remove(&oldest);
    Ok(())
}

/// Copies a response, unless it is too large or a stream.
async fn buffer(response: Response) -> (RequestState, Response) {
    let size = response.body().size_hint().upper();
    if size.is_none_or(|size| size > MAX_CACHED_RESPONSE_BYTES as u64) {
        return (RequestState::Done, response);
    }

    let (parts, body) = response.into_parts();
    match to_bytes(body, MAX_CACHED_RESPONSE_BYTES).await {
        Ok(body) => {
            let cached = Box::new(CachedResponse { parts, body });
            let response = cached.replay();
            (RequestState::Cached(cached), response)
        }
        Err(error) => (RequestState::Done, Problem::internal(error.to_string()).into_response()),
    }
}

/// Keeps the newest responses that fit. The other keys stay, so that nothing runs twice.
fn drop_oldest_responses(mut entries: Vec<&mut CacheEntry>) {
    entries.sort_by_key(|entry| std::cmp::Reverse(entry.created_at));
    let mut room = MAX_CACHE_BYTES;
    for entry in entries {
        let RequestState::Cached(cached) = &entry.state else { continue };
        match room.checked_sub(cached.body.len()) {
            Some(left) => room = left,
            None => entry.state = RequestState::Done,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn look_up(cache: &IdempotencyCache, number: u64) -> Result<CacheLookup, Problem> {
        let mut headers = HeaderMap::new();
        headers.insert("idempotency-key", number.into());
        cache.reserve(&"ann".into(), &headers, [0; 32], Duration::from_secs(number))
    }

    #[tokio::test]
    async fn large_responses_arrive_whole_and_only_the_newest_are_kept() {
        let cache = IdempotencyCache::default();
        for number in 0..=20 {
            let Ok(CacheLookup::New(key)) = look_up(&cache, number) else { panic!("{number}") };
            let size = MAX_CACHED_RESPONSE_BYTES + usize::from(number == 20);
            let response = cache.store(key, Response::new(vec![0; size].into())).await;
            assert_eq!(to_bytes(response.into_body(), size).await.unwrap().len(), size);
        }

        assert!(matches!(look_up(&cache, 19), Ok(CacheLookup::Completed(_))));
        assert!(look_up(&cache, 0).is_err() && look_up(&cache, 20).is_err());
    }
}
