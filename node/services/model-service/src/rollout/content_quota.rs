//! Limits the memory that all rules, parsers, indicator lists and context tables of a tenant take.

use pipeline::adapters::documents::DocumentStore;

/// A tenant's quota for content. It applies to changes, so content that is stored always loads.
#[derive(Clone, Copy)]
pub struct ContentQuota {
    pub max_bytes: usize,
    /// Estimates the memory of a document from its name and text.
    pub measure: fn(&str, &[u8]) -> usize,
}

impl ContentQuota {
    /// Checks a new version of a document. A tenant that is over its quota may still shrink one.
    pub(super) fn check(
        &self,
        stored: &DocumentStore,
        name: &str,
        text: &[u8],
    ) -> Result<(), String> {
        let new_size = (self.measure)(name, text);

        let mut total = new_size;
        for document in stored.public_texts() {
            let (stored_name, text) = document.map_err(|error| error.to_string())?;
            let size = (self.measure)(stored_name, &text);
            if stored_name != name {
                total = total.saturating_add(size);
            } else if new_size <= size {
                return Ok(());
            }
        }

        if total <= self.max_bytes {
            return Ok(());
        }
        Err(format!(
            "the tenant's rules, parsers, lists and tables would take {} MiB, and its quota is {} \
             MiB; remove some, or ask the provider to raise `content_mb`",
            total.div_ceil(1 << 20),
            self.max_bytes >> 20
        ))
    }
}
