//! Password hashing with Argon2id at its default cost. Only hashes are stored.

use super::problem::Problem;
use actors::ports::Threads;
use argon2::Argon2;
use argon2::password_hash::{PasswordHasher as _, PasswordVerifier as _};
use axum::http::StatusCode;
use host::entropy::random_bytes;
use std::ops::RangeInclusive;
use std::sync::Arc;
use threat::Text;
use tokio::sync::Semaphore;

/// Each hash takes 19 MiB and briefly occupies a CPU.
const AT_ONCE: usize = 2;

/// The permitted password lengths in characters. Shorter ones are guessable.
pub const LENGTH: RangeInclusive<usize> = 12..=128;

/// Verified in place of a missing hash, so that timing does not reveal whether a user has a
/// password.
const NOBODY: &str = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA\
                      $AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// Hashes and verifies passwords on blocking threads, with bounded concurrency.
pub struct Passwords {
    room: Arc<Semaphore>,
    threads: Threads,
}

impl Default for Passwords {
    fn default() -> Self {
        Self { room: Arc::new(Semaphore::new(AT_ONCE)), threads: Threads::default() }
    }
}

impl Passwords {
    /// Hashes a new password.
    ///
    /// # Errors
    /// Returns 422 if the password is too short or too long.
    pub async fn hash(&self, password: String) -> Result<Text, Problem> {
        if !LENGTH.contains(&password.chars().count()) {
            let (least, most) = (LENGTH.start(), LENGTH.end());
            let detail = format!("a password has {least} to {most} characters");
            return Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail));
        }
        let hash = self.look(move || {
            let salt = random_bytes();
            let hash = Argon2::default().hash_password_with_salt(password.as_bytes(), &salt[..16]);
            hash.map(|hash| Text::from(hash.to_string())).map_err(|error| error.to_string())
        });
        hash.await?.map_err(|error| Problem::new(StatusCode::INTERNAL_SERVER_ERROR, error))
    }

    /// Returns whether `password` matches `hash`.
    ///
    /// # Errors
    /// Returns 503 if the node is shutting down.
    pub async fn fits(&self, password: String, hash: Option<Text>) -> Result<bool, Problem> {
        self.look(move || {
            let known = hash.as_deref().unwrap_or(NOBODY);
            Argon2::default().verify_password(password.as_bytes(), known).is_ok() && hash.is_some()
        })
        .await
    }

    async fn look<T: Send + 'static>(
        &self,
        look: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Problem> {
        let ending = |_| Problem::new(StatusCode::SERVICE_UNAVAILABLE, "this node is about to end");
        let room = Arc::clone(&self.room)
            .acquire_owned()
            .await
            .map_err(|error| ending(error.to_string()))?;
        // The job outlives a cancelled caller, so it holds the permit itself.
        let looked = self.threads.wait(move || (look(), room).0).await;
        looked.map_err(|error| ending(error.to_string()))
    }
}
