//! Moves whole URLs out of the cluster's lists of rules and packs. Commands store them redacted,
//! but only once all members support that.

use super::{Subscriptions, committed};
use crate::content::{Change, Documents};
use crate::error::RefreshError;
use crate::source_urls::{SourceList, SourceUrls};
use coordination::features::Feature;
use domain::Timestamp;
use host::clock::wall;
use pipeline::adapters::documents::{PACKS, RULES, SOURCE_URLS};
use std::collections::BTreeMap;

const AUTHOR: &str = "watchfire";

/// The pause after a failure, because each attempt may compile all rules.
const RETRY_SECS: f64 = 30.0;

/// The progress of one node's checks.
#[derive(Default)]
pub struct UrlGuard {
    /// The version of each list that was last checked.
    checked: BTreeMap<&'static str, u64>,
    not_before: Timestamp,
}

impl UrlGuard {
    /// Checks the lists that have changed.
    pub async fn check(&mut self, subscriptions: &Subscriptions) {
        let deps = &subscriptions.deps;
        if deps.is_edge || !deps.log.supports(Feature::SourceUrls) || wall() < self.not_before {
            return;
        }

        for document in [RULES, PACKS] {
            let version = deps.log.read(|log| Some(log.documents().all().get(document)?.version));
            let Some(version) = version.flatten() else { continue };
            if self.checked.get(document) == Some(&version) {
                continue;
            }

            match move_urls(subscriptions, document).await {
                // The private document has to arrive before the other list can change it.
                Ok(true) => return,
                Ok(false) => _ = self.checked.insert(document, version),
                Err(error) => {
                    tracing::info!(document, %error, "cannot check for URLs yet; retrying");
                    self.not_before = wall().plus_secs(RETRY_SECS);
                }
            }
        }
    }
}

/// Returns whether `document` had any whole URLs.
async fn move_urls(
    subscriptions: &Subscriptions,
    document: &'static str,
) -> Result<bool, RefreshError> {
    let deps = &subscriptions.deps;
    let documents = subscriptions.documents().ok_or(RefreshError::Interrupted)?;
    let subscribed: Vec<String> = committed(&deps.log).into_iter().map(|(name, _)| name).collect();
    let changes = platform::task::spawn_blocking(move || plan(&documents, document, &subscribed));
    let changes = changes.await.map_err(|_| RefreshError::Interrupted)??;

    let had_urls = !changes.is_empty();
    subscriptions.commit(changes, AUTHOR).await?;
    Ok(had_urls)
}

/// Returns the changes that move the URLs, in an order in which an interruption loses none.
fn plan(
    documents: &Documents,
    document: &str,
    subscribed: &[String],
) -> Result<Vec<Change>, RefreshError> {
    let list = documents.text(document)?.and_then(|text| SourceList::parse(document, &text));
    let Some(mut list) = list else { return Ok(Vec::new()) };
    let mut taken = list.take_urls();
    if taken.is_empty() {
        return Ok(Vec::new());
    }

    // A subscription has its own copy of the URL, which only nodes may read.
    taken.retain(|name, _| document != PACKS || !subscribed.contains(name));
    let mut urls = documents.parse(SOURCE_URLS, SourceUrls::from_json)?;
    urls.extend(&list, taken);

    let private = documents.change(SOURCE_URLS, urls.into_json())?;
    let public = documents.change(document, list.into_json())?;
    Ok(private.into_iter().chain(public).collect())
}
