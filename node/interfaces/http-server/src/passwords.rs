//! Password hashing with Argon2id at its default cost. Only hashes are stored.

use super::problem::Problem;
use actors::ports::ThreadMode;
use argon2::Argon2;
use argon2::password_hash::{PasswordHasher as _, PasswordVerifier as _};
use domain::Text;
use host::entropy::random_bytes;
use std::ops::RangeInclusive;
use std::sync::Arc;
use tokio::sync::Semaphore;

/// Each hash takes 19 MiB and briefly occupies a CPU.
const MAX_CONCURRENT_HASHES: usize = 2;

/// The permitted password lengths in characters. Shorter ones are guessable.
pub const PASSWORD_LENGTHS: RangeInclusive<usize> = 12..=128;

/// Verified in place of a missing hash, so that timing does not reveal whether a user has a
/// password.
const DUMMY_HASH: &str = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA\
                      $AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

/// Hashes and verifies passwords on blocking threads, with bounded concurrency.
pub struct PasswordService(Arc<Semaphore>);

impl Default for PasswordService {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(MAX_CONCURRENT_HASHES)))
    }
}

impl PasswordService {
    /// Hashes a new password.
    ///
    /// # Errors
    /// Returns 422 if the password is too short or too long.
    pub async fn hash(&self, password: String) -> Result<Text, Problem> {
        if !PASSWORD_LENGTHS.contains(&password.chars().count()) {
            let min = PASSWORD_LENGTHS.start();
            let max = PASSWORD_LENGTHS.end();
            return Err(Problem::invalid(format!("the password needs {min} to {max} characters")));
        }

        let hash = self.run_blocking(move || {
            let salt = random_bytes();
            let hash = Argon2::default().hash_password_with_salt(password.as_bytes(), &salt[..16]);
            hash.map(|hash| Text::from(hash.to_string())).map_err(|error| error.to_string())
        });
        hash.await?.map_err(Problem::internal)
    }

    pub async fn verify(&self, password: String, hash: Option<Text>) -> Result<bool, Problem> {
        self.run_blocking(move || {
            let expected = hash.as_deref().unwrap_or(DUMMY_HASH);
            Argon2::default().verify_password(password.as_bytes(), expected).is_ok()
                && hash.is_some()
        })
        .await
    }

    async fn run_blocking<T: Send + 'static>(
        &self,
        job: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Problem> {
        let shutting_down = || Problem::unavailable("the node is shutting down");
        let permit = Arc::clone(&self.0).acquire_owned().await.map_err(|_| shutting_down())?;

        // The job outlives a cancelled caller, so it holds the permit itself.
        let job_with_permit = move || {
            let _permit = permit;
            job()
        };
        ThreadMode::default().run_blocking(job_with_permit).await.map_err(|_| shutting_down())
    }
}
