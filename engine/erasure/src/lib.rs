//! Decides which stored data an erasure covers.
//!
//! An erasure is a permanent filter and not a deletion: every node applies it to what it has stored
//! and to whatever it receives, so a replica that missed it cannot bring the data back. It covers
//! events up to a point in time. Later ones are new data, because a name that detection ignored for
//! good would be a gift to an attacker. A record that mentions a name under legal hold is kept.
//!
//! Names appear only as digests. Start with [`Subject`] and [`Erasures`].

mod records;
mod subject;

pub use subject::{LEGACY_PROFILE_KEYS, MAX_PROFILE_KEYS, NameError, Subject, SubjectId};

use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;
use subject::{fold, hint, is_word_end, is_word_start, key_digest};

/// Replaces a name in text that is kept. No name is shorter, so masking never lengthens a text.
const MASK: &str = "***";

/// The most seconds by which an erasure's `until` may follow its `at`. It allows for a log in the
/// wrong time zone.
pub const MAX_LEAD_SECS: f64 = 86_400.0;

/// An order to erase a subject's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Erasure {
    pub subject: Subject,
    /// The time of the order.
    pub at: Timestamp,
    /// The last event time that is covered. It is later than `at` if a log's clock was ahead.
    pub until: Timestamp,
}

/// An order to keep a subject's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hold {
    pub subject: Subject,
    pub at: Timestamp,
    pub reason: Text,
}

#[derive(Clone, Copy, Debug)]
enum Rule {
    EraseUntil(Timestamp),
    Keep,
}

impl Rule {
    fn erases(self, time: Timestamp) -> bool {
        matches!(self, Self::EraseUntil(until) if time <= until)
    }
}

/// All erasures and holds, indexed for matching.
#[derive(Clone, Debug, Default)]
pub struct Erasures {
    names: BTreeMap<SubjectId, Rule>,
    /// The rules by the digest of a key under which detection stores a subject's state.
    profiles: BTreeMap<u64, Rule>,
    /// For each length of a name in bytes, which hints occur. A hint is a one-byte hash of a name,
    /// so the costly digest is computed only for words whose length and hint both fit.
    lengths: BTreeMap<usize, [bool; 256]>,
    /// The greatest `until`, or `None` if nothing is erased.
    latest: Option<Timestamp>,
    digest: u64,
}

impl Erasures {
    pub fn new<'a>(
        erasures: impl IntoIterator<Item = &'a Erasure>,
        holds: impl IntoIterator<Item = &'a Hold>,
    ) -> Self {
        let erased = erasures.into_iter().map(|erasure| (&erasure.subject, Some(erasure.until)));
        let held = holds.into_iter().map(|hold| (&hold.subject, None));

        let mut all = Self::default();
        let mut hasher = blake3::Hasher::new();
        // Holds come last, and replace the erasure of the same subject.
        for (subject, until) in erased.chain(held) {
            all.insert(subject, until.map_or(Rule::Keep, Rule::EraseUntil));
            all.latest = all.latest.max(until);
            // The encoding, with 1 as its version byte, is only hashed and never read.
            hasher.update(&domain::codec::encode(1, &(subject, until)).unwrap_or_default());
        }

        if all.latest.is_some() {
            all.digest = subject::prefix(hasher.finalize());
        }
        all
    }

    fn insert(&mut self, subject: &Subject, rule: Rule) {
        self.names.insert(subject.id, rule);
        self.profiles.extend(subject.profiles.iter().map(|key| (*key, rule)));

        let hints = self.lengths.entry(subject.length.into()).or_insert([false; 256]);
        hints[usize::from(subject.hint)] = true;
    }

    /// Returns a filter that covers all data of one subject, for finding it.
    pub fn only(subject: &Subject) -> Self {
        let end = Timestamp::from_micros(i64::MAX);
        Self::new([&Erasure { subject: subject.clone(), at: end, until: end }], [])
    }

    /// Returns a value that changes with the filter. It is 0 if nothing is erased.
    pub const fn digest(&self) -> u64 {
        self.digest
    }

    /// Returns whether any data of this time or later can be covered.
    pub fn reaches(&self, time: Timestamp) -> bool {
        Some(time) <= self.latest
    }

    /// Calls `found` with each name that occurs in `text` as whole words, in any case.
    fn find(&self, text: &str, mut found: impl FnMut(Range<usize>, Rule)) {
        let text = fold(text);
        for start in (0..text.len()).filter(|at| is_word_start(&text, *at)) {
            for (length, hints) in self.lengths.range(..=text.len() - start) {
                let word = &text.as_bytes()[start..start + length];
                if hints[usize::from(hint(word))]
                    && is_word_end(&text, start + length)
                    && let Some(rule) = self.names.get(&SubjectId::of(word))
                {
                    found(start..start + length, *rule);
                }
            }
        }
    }

    /// Returns whether a record of this time with these texts must be deleted.
    pub fn covers(
        &self,
        texts: impl IntoIterator<Item = impl AsRef<str>>,
        time: Timestamp,
    ) -> bool {
        if !self.reaches(time) {
            return false;
        }

        let mut is_erased = false;
        let mut is_held = false;
        for text in texts {
            self.find(text.as_ref(), |_, rule| match rule {
                Rule::EraseUntil(until) => is_erased |= time <= until,
                Rule::Keep => is_held = true,
            });
        }
        is_erased && !is_held
    }

    /// Returns whether a text mentions a name under legal hold.
    pub fn is_held(&self, text: &str) -> bool {
        let mut is_held = false;
        self.find(text, |_, rule| is_held |= matches!(rule, Rule::Keep));
        is_held
    }

    /// Returns whether detection state under this key, or a sample of this time, must be deleted.
    pub fn covers_profile(&self, key: u64, time: Timestamp) -> bool {
        self.reaches(time)
            && self.profiles.get(&key_digest(key)).is_some_and(|rule| rule.erases(time))
    }

    /// Returns `text` with the erased names masked, if it is covered.
    pub fn redact(&self, text: &str, time: Timestamp) -> Option<String> {
        if !self.covers([text], time) {
            return None;
        }

        let mut redacted = String::new();
        let mut end = 0;
        self.find(text, |range, rule| {
            if !rule.erases(time) {
                return;
            }
            // A name that overlaps the previous one shares its mask.
            if let Some(kept) = text.get(end..range.start) {
                redacted.push_str(kept);
                redacted.push_str(MASK);
            }
            end = end.max(range.end);
        });
        Some(redacted + &text[end..])
    }
}

/// The time of data that has none. Every erasure covers it, however late it arose.
pub const UNDATED: Timestamp = Timestamp::from_micros(i64::MIN);

#[cfg(test)]
mod tests {
    use super::*;

    const NOON: Timestamp = Timestamp::from_micros(1_000_000_000);

    fn erasure(name: &str) -> Erasure {
        Erasure { subject: Subject::new(name).unwrap().with_profiles([7]), at: NOON, until: NOON }
    }

    #[test]
    fn a_name_matches_as_whole_words_in_any_case_and_after_escapes() {
        let erasures = Erasures::new(&["Alice", "10.0.0.1", "Zoë Ünal"].map(erasure), []);
        for text in [
            "alice",
            "for ALICE from",
            "alice@example.com",
            r"CORP\\alice",
            r"C:\Users\alice\x",
            r"Name:\t\talice\r\n",
            "Name:#011alice#012",
            "CORP%5Calice",
            "It was alice.",
            "«alice»",
            "10.0.0.1:22",
            "ZOË ÜNAL left",
        ] {
            assert!(erasures.covers([text], NOON), "{text}");
        }
        for text in [
            "",
            "malice",
            "alice2",
            "alice.smith",
            "svc_alice",
            "alice-admin",
            "éalice",
            "10.0.0.10",
            "10.0.0.1.5",
        ] {
            assert!(!erasures.covers([text], NOON), "{text}");
        }
    }

    #[test]
    fn later_events_and_held_records_are_kept() {
        let hold =
            |name| Hold { subject: Subject::new(name).unwrap(), at: NOON, reason: "".into() };
        let erasures = Erasures::new(&["alice", "carol"].map(erasure), &["bob", "carol"].map(hold));
        assert!(
            erasures.covers(["alice"], NOON) && !erasures.covers(["alice"], NOON.plus_secs(1.0))
        );
        assert!(!erasures.covers(["alice", "and bob"], NOON) && !erasures.covers(["carol"], NOON));
        assert!(erasures.covers_profile(7, UNDATED) && !erasures.covers_profile(8, UNDATED));
    }

    #[test]
    fn redaction_masks_overlapping_names_once() {
        let erasures = Erasures::new(&["ann", "ann lee", "lee"].map(erasure), []);
        assert_eq!(erasures.redact("É: Ann Lee, ann!", NOON).unwrap(), "É: ***, ***!");
        assert_eq!(erasures.redact("anna", NOON), None);
    }
}
