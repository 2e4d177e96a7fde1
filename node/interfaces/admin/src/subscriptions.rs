//! Operations on subscriptions, which keep indicator lists, rules and GeoIP files current.

use super::client::NODE_TIMEOUT;
use super::{ClusterClient, Error};
use cluster::{BoxFuture, rpc};
use host::entropy::secret;
use pipeline::adapters::documents::SUBSCRIPTIONS;
use platform::clock::instant;
use std::time::Duration;
use subscriptions::Subscriptions;
use subscriptions::config::{SubscriptionConfig, SubscriptionSpec};
use subscriptions::message::{SubscriptionRequest, SubscriptionView};
use tokio::time::sleep;

/// Longer than a download may take.
const MAX_WAIT: Duration = Duration::from_secs(360);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

impl ClusterClient {
    /// Returns all subscriptions with their status and without secrets.
    pub async fn subscriptions(&self) -> Result<Vec<SubscriptionView>, Error> {
        self.call_subscriptions(&SubscriptionRequest::List).await
    }

    /// Adds or updates a subscription. Fails with [`Error::Declined`] if its settings are invalid.
    pub async fn put_subscription(&self, name: &str, spec: SubscriptionSpec) -> Result<(), Error> {
        let config = SubscriptionConfig::new(name, spec, secret());
        let config = config.map_err(|error| Error::Declined(error.to_string()))?;

        let document = SUBSCRIPTIONS.document(name);
        let version = self.documents().await?.get(&document).map(|view| view.version);
        self.put_document(&document, version, &config.text()).await?;
        // Otherwise a node could still report on the earlier settings.
        self.wait_for_documents().await.map(drop)
    }

    /// Makes a subscription due at once.
    pub async fn refresh_subscription(&self, name: &str) -> Result<(), Error> {
        self.call_subscriptions(&SubscriptionRequest::Refresh(name.to_owned())).await.map(drop)
    }

    /// Like [`Self::refresh_subscription`], and accepts that download even if it is much smaller.
    pub async fn force_subscription_refresh(&self, name: &str) -> Result<(), Error> {
        self.call_subscriptions(&SubscriptionRequest::ForceRefresh(name.to_owned())).await.map(drop)
    }

    /// Returns a subscription once its pending refresh has finished, or after six minutes.
    pub async fn wait_for_subscription(&self, name: &str) -> Result<SubscriptionView, Error> {
        let deadline = instant() + MAX_WAIT;
        loop {
            let all = self.subscriptions().await?;
            let known = || all.iter().map(|view| view.name.as_str());
            let view = all.iter().find(|view| view.name == name);
            let view = view.ok_or_else(|| Error::unknown("subscription", name, known()))?;
            if !view.is_pending || instant() >= deadline {
                return Ok(view.clone());
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Removes a subscription. Its content stays.
    pub async fn remove_subscription(&self, name: &str) -> Result<(), Error> {
        let all = self.documents().await?;
        let known = || all.keys().filter_map(|document| SUBSCRIPTIONS.item(document));
        let document = SUBSCRIPTIONS.document(name);
        let view =
            all.get(&document).ok_or_else(|| Error::unknown("subscription", name, known()))?;
        self.remove_document(&document, view.version).await.map(drop)
    }

    async fn call_subscriptions(
        &self,
        request: &SubscriptionRequest,
    ) -> Result<Vec<SubscriptionView>, Error> {
        let call = |address: String| -> BoxFuture<'_, _> {
            Box::pin(async move {
                rpc::call::<Subscriptions>(&self.transport, &address, request, NODE_TIMEOUT).await
            })
        };
        Ok(self.try_nodes(call).await?.subscriptions)
    }
}
