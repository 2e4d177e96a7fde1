//! Creates and verifies the codes of [second factors](coordination::control_log::second_factors).
//!
//! The parameters are those that every authenticator app supports: SHA-1, six digits and steps of
//! 30 seconds. A code is also accepted one step early or late.

use coordination::control_log::access::TokenId;
use coordination::control_log::limits::MAX_RECOVERY_CODES;
use coordination::control_log::second_factors::{SecondFactor, TotpKey, VerifiedCode};
use domain::Timestamp;
use host::entropy::{random_bytes, secret};
use totp_rs::{Builder, Secret};

/// A recovery code has 80 bits, which are too many to guess from its hash.
const RECOVERY_GROUPS: usize = 4;
const GROUP_DIGITS: usize = 5;

/// Returns a new key in Base32, as authenticator apps take it.
pub fn new_key() -> String {
    Secret::from(&random_bytes()[..size_of::<TotpKey>()]).to_base32()
}

/// Parses a key from [`new_key`].
pub fn parse_key(text: &str) -> Option<TotpKey> {
    Secret::try_from_base32(text).ok()?.as_bytes().try_into().ok().map(TotpKey)
}

/// Returns new recovery codes, such as `3f9a1-07c4e-b2d85-6e013`.
pub fn new_recovery_codes() -> Vec<String> {
    let new_code = |_| {
        let digits = secret();
        let group = |index: usize| &digits[index * GROUP_DIGITS..][..GROUP_DIGITS];
        (0..RECOVERY_GROUPS).map(group).collect::<Vec<_>>().join("-")
    };
    (0..MAX_RECOVERY_CODES).map(new_code).collect()
}

pub fn recovery_hash(code: &str) -> TokenId {
    TokenId::from_secret(normalize(code).as_bytes())
}

/// Returns the time step for which `code` is correct, if that is near `now`.
pub fn matching_step(key: TotpKey, code: &str, now: Timestamp) -> Option<u64> {
    let totp = Builder::new().with_secret(key.0.as_slice()).build().ok()?;
    totp.check(&normalize(code), now.secs().try_into().ok()?)
}

/// Checks a code from the authenticator app or a recovery code. It may have been used before.
pub fn verify(factor: &SecondFactor, code: &str, now: Timestamp) -> Option<VerifiedCode> {
    if let Some(step) = matching_step(factor.key, code, now) {
        return Some(VerifiedCode::Totp { step });
    }
    let hash = recovery_hash(code);
    factor.recovery_codes.contains(&hash).then_some(VerifiedCode::Recovery(hash))
}

/// Removes the spaces and hyphens with which codes are displayed.
fn normalize(code: &str) -> String {
    code.chars()
        .filter(|own| !own.is_whitespace() && *own != '-')
        .collect::<String>()
        .to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The last six digits of a test vector in RFC 6238, appendix B.
    #[test]
    fn code_is_valid_for_one_step_on_either_side_of_its_own() {
        let key = TotpKey(*b"12345678901234567890");
        let step_at =
            |secs: i64| matching_step(key, "081 804", Timestamp::from_micros(secs * 1_000_000));

        let own = Some(37_037_036);
        let steps = [-60, -30, 0, 30, 60].map(|offset| step_at(1_111_111_109 + offset));
        assert_eq!(steps, [None, own, own, own, None]);
    }
}
