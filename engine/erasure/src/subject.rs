//! A name in a form that can be searched for but not read, and the boundaries of words.
//!
//! The list of erased names must not itself reveal them. It therefore holds digests, and a text is
//! searched by hashing its words.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt;
use std::sync::LazyLock;

const MIN_NAME_BYTES: usize = 3;
const MAX_NAME_BYTES: usize = 160;
/// Enough for hundreds of spellings of an account on every supported platform.
pub const MAX_PROFILE_KEYS: usize = 4_096;
/// The limit for merging two subjects that are both within it, on which stored logs rely.
pub const LEGACY_PROFILE_KEYS: usize = 96;

/// The key is public, so that an erasure list applies to a rebuilt cluster too. Whoever guesses a
/// name can therefore confirm it.
static KEY: LazyLock<[u8; 32]> =
    LazyLock::new(|| blake3::derive_key("Watchfire 2026 erasure", b""));

/// The digest of a name in lower case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SubjectId([u8; 16]);

impl SubjectId {
    pub(crate) fn of(folded: &[u8]) -> Self {
        let hash = blake3::keyed_hash(&KEY, folded);
        Self(std::array::from_fn(|at| hash.as_bytes()[at]))
    }
}

impl fmt::Display for SubjectId {
    /// Writes the short form that users and the audit log see.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SHOWN_BYTES: usize = 6;

        for byte in &self.0[..SHOWN_BYTES] {
            write!(f, "{byte:02x}")?;
        }
        Ok(())
    }
}

/// The reason why a name cannot identify a subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NameError {
    #[error("a name must have {MIN_NAME_BYTES} to {MAX_NAME_BYTES} bytes")]
    Length,
    #[error("give an account without its domain, since logs write that in several ways")]
    HasDomain,
    #[error("a name must begin with a letter, a digit or an underscore")]
    FirstCharacter,
}

/// The person, account, host or address that a request is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    pub id: SubjectId,
    /// The length of the name in bytes.
    pub(crate) length: u8,
    /// A one-byte hash of the name. With the length, it rules out most words without a digest.
    pub(crate) hint: u8,
    /// The digests of the keys of its detection state. The keys themselves are weak hashes, from
    /// which a name could be recovered.
    pub profiles: BTreeSet<u64>,
}

impl Subject {
    pub fn new(name: &str) -> Result<Self, NameError> {
        let name = fold(name.trim());
        let length = match u8::try_from(name.len()) {
            Ok(length) if (MIN_NAME_BYTES..=MAX_NAME_BYTES).contains(&name.len()) => length,
            _ => return Err(NameError::Length),
        };
        if name.contains('\\') {
            return Err(NameError::HasDomain);
        }
        if !is_word_start(&name, 0) {
            return Err(NameError::FirstCharacter);
        }

        let name = name.as_bytes();
        Ok(Self { id: SubjectId::of(name), length, hint: hint(name), profiles: BTreeSet::new() })
    }

    /// Adds the keys under which detection stores the subject's state, the likeliest first.
    #[must_use]
    pub fn with_profiles(mut self, keys: impl IntoIterator<Item = u64>) -> Self {
        for key in keys {
            if self.profiles.len() < MAX_PROFILE_KEYS {
                self.profiles.insert(key_digest(key));
            }
        }
        self
    }

    /// Returns whether the subject has more profiles than the oldest stored format holds.
    pub fn has_many_profiles(&self) -> bool {
        self.profiles.len() > LEGACY_PROFILE_KEYS
    }

    /// Returns whether profile keys may have been left out.
    pub fn is_full(&self) -> bool {
        self.profiles.len() >= MAX_PROFILE_KEYS
    }

    /// Checks a subject that was decoded, and so has not passed through [`Self::new`].
    pub fn is_valid(&self) -> bool {
        usize::from(self.length) >= MIN_NAME_BYTES && self.profiles.len() <= MAX_PROFILE_KEYS
    }
}

/// Returns 53 bits of a hash, which any JSON tool preserves.
pub(crate) fn prefix(hash: blake3::Hash) -> u64 {
    u64::from_le_bytes(std::array::from_fn(|at| hash.as_bytes()[at])) >> 11
}

pub(crate) fn key_digest(key: u64) -> u64 {
    prefix(blake3::keyed_hash(&KEY, &key.to_le_bytes()))
}

/// Returns a cheap hash of a word that is not empty.
pub(crate) fn hint(word: &[u8]) -> u8 {
    word[0]
        .wrapping_mul(31)
        .wrapping_add(word[word.len() / 2])
        .wrapping_mul(31)
        .wrapping_add(word[word.len() - 1])
}

/// Converts text to lower case, as far as that keeps all byte offsets.
pub(crate) fn fold(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        let has_upper = text.bytes().any(|byte| byte.is_ascii_uppercase());
        return if has_upper { text.to_ascii_lowercase().into() } else { text.into() };
    }
    text.chars().map(fold_char).collect()
}

/// Converts a character to lower case, if that gives one character of the same length.
fn fold_char(original: char) -> char {
    let mut lowercase = original.to_lowercase();
    match (lowercase.next(), lowercase.next()) {
        (Some(lower), None) if lower.len_utf8() == original.len_utf8() => lower,
        _ => original,
    }
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// Returns whether a word goes on with these characters, as `alice` does in `alice.smith`.
fn continues(mut chars: impl Iterator<Item = char>) -> bool {
    match chars.next() {
        Some('.' | '-') => chars.next().is_some_and(is_word),
        next => next.is_some_and(is_word),
    }
}

/// Returns whether a word begins at byte `at`. Names match only as whole words, so that erasing
/// `alice` spares `malice`.
pub(crate) fn is_word_start(text: &str, at: usize) -> bool {
    let Some((before, rest)) = text.split_at_checked(at) else { return false };
    // JSON, URLs and rsyslog escape the separator before a name, as in `\talice`, `%20alice` and
    // `#011alice`. The end of the escape would otherwise look like a part of the word.
    let follows_escape = || match before.as_bytes() {
        [.., b'\\', b't' | b'n' | b'r'] | [.., b'#', b'0', b'0'..=b'7', b'0'..=b'7'] => true,
        [.., b'%', high, low] | [.., b'\\', b'u', b'0', b'0', high, low] => {
            high.is_ascii_hexdigit() && low.is_ascii_hexdigit()
        }
        _ => false,
    };

    rest.starts_with(is_word) && (!continues(before.chars().rev()) || follows_escape())
}

pub(crate) fn is_word_end(text: &str, at: usize) -> bool {
    text.get(at..).is_some_and(|rest| !continues(rest.chars()))
}
