//! A bounded, mergeable set that retains the texts with the smallest hashes.
//!
//! Retaining the first or the most frequent texts would depend on the insertion order, while the
//! smallest hashes are the same in any merge order (Cohen, Kaplan: "Summarizing data using bottom-k
//! sketches", PODC 2007). The sketch also estimates the number of distinct texts.

use super::limits::MAX_TEXT_BYTES;
use domain::Text;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub const SAMPLE_SIZE: usize = domain::limits::REPLICATED_INDICATORS;

/// A bottom-k sketch of up to [`SAMPLE_SIZE`] texts, sorted by hash.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct TextSample {
    #[schema(value_type = Vec<String>)]
    kept: Vec<Text>,
}

fn hash(text: &str) -> u64 {
    domain::entity::hash_bytes(text.as_bytes())
}

/// Truncates a text to the size limit, identically on every node.
pub(super) fn truncate(text: &Text) -> Text {
    text[..text.floor_char_boundary(MAX_TEXT_BYTES)].into()
}

/// Returns the sort key. The text breaks ties between equal hashes.
fn key(text: &Text) -> (u64, &str) {
    (hash(text), text)
}

impl TextSample {
    /// Adds a text and returns whether the sample changed.
    pub fn add(&mut self, text: &Text) -> bool {
        let Some(at) = self.insertion_point(text) else { return false };

        self.kept.truncate(SAMPLE_SIZE - 1);
        // Avoid spare capacity: a node holds a million samples.
        self.kept.reserve_exact(1);
        self.kept.insert(at, text.clone());
        true
    }

    /// Returns whether adding `text` would change the sample.
    pub(super) fn accepts(&self, text: &Text) -> bool {
        self.insertion_point(text).is_some()
    }

    /// Returns the position for `text`, unless it is present or ranks after a full sample.
    fn insertion_point(&self, text: &Text) -> Option<usize> {
        let at = self.kept.binary_search_by(|kept| key(kept).cmp(&key(text))).err()?;
        (at < SAMPLE_SIZE).then_some(at)
    }

    /// Merges another sample and returns whether this one changed.
    pub fn join(&mut self, other: &Self) -> bool {
        let mut changed = false;
        for text in &other.kept {
            changed |= self.add(text);
        }
        changed
    }

    pub(super) fn retain(&mut self, keep: impl FnMut(&Text) -> bool) {
        self.kept.retain(keep);
    }

    pub fn iter(&self) -> impl Iterator<Item = &Text> {
        self.kept.iter()
    }

    /// Estimates the number of distinct texts added. The result is exact until the sample is full.
    pub fn distinct(&self) -> u64 {
        match self.kept.get(SAMPLE_SIZE - 1) {
            None => self.kept.len() as u64,
            Some(last) => {
                // The sample covers this share of the hash space. Hashes are uniform, so it holds
                // about the same share of all texts. Subtracting one makes the estimate unbiased.
                let share = (hash(last) as f64 + 1.0) / 2f64.powi(64);
                ((SAMPLE_SIZE - 1) as f64 / share) as u64
            }
        }
    }

    /// Returns whether the sample is sorted and within its limits.
    pub(super) fn is_valid(&self) -> bool {
        self.kept.len() <= SAMPLE_SIZE
            && self.kept.iter().all(|text| text.len() <= MAX_TEXT_BYTES)
            && self.kept.is_sorted_by(|a, b| key(a) < key(b))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn sample_from(numbers: &[u16]) -> TextSample {
        let mut sample = TextSample::default();
        for n in numbers {
            sample.add(&n.to_string().into());
        }
        sample
    }

    proptest! {
        #[test]
        fn sample_is_independent_of_merge_order(
            a in prop::collection::vec(0u16..60, 0..40),
            b in prop::collection::vec(0u16..60, 0..40),
        ) {
            let (mut ab, mut ba) = (sample_from(&a), sample_from(&b));
            ab.join(&sample_from(&b));
            ba.join(&sample_from(&a));
            prop_assert_eq!(&ab, &ba);
            prop_assert_eq!(&ab, &sample_from(&[a, b].concat()));
            prop_assert!(ab.is_valid());
            prop_assert!(!ab.clone().join(&ba), "joining again changes nothing");
        }
    }

    #[test]
    fn distinct_count_is_estimated() {
        assert_eq!(sample_from(&[1, 2, 2, 3]).distinct(), 3);
        let many: Vec<u16> = (0..10_000).collect();
        // The standard error is 25% for sixteen texts.
        let estimate = sample_from(&many).distinct();
        assert!((4_000..25_000).contains(&estimate), "{estimate}");
    }
}
