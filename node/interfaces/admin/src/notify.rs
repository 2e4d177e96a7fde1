//! Operations on notification channels and their delivery log.
//!
//! A channel's configuration is a document. One node at a time sends the channel's notifications.

use super::client::NODE_TIMEOUT;
use super::{ClusterClient, Error, Gathered, NodeClient, NodeErrors};
use cluster::rpc;
use domain::Timestamp;
use host::clock::wall;
use host::entropy::secret;
use notify::Notifier;
use notify::config::{ChannelConfig, ChannelSpec};
use notify::controls::{Replay, pause_flag, replay_flag};
use notify::message::{ChannelView, DeliveryLogEntry, NotifyRequest, NotifyResponse};
use pipeline::adapters::documents::channel_document;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::sleep;

/// The time allowed for a node to report the result of a test notification.
const TEST_TIMEOUT: Duration = Duration::from_secs(6);

/// The number of polls while waiting for a channel to reach its sending node, followed by their
/// interval.
const MAX_POLLS: usize = 15;
const POLL_INTERVAL: Duration = Duration::from_millis(300);

async fn call(
    node: NodeClient,
    request: NotifyRequest,
    timeout: Duration,
) -> Result<NotifyResponse, Error> {
    Ok(rpc::call::<Notifier>(&node.transport, &node.address, &request, timeout).await?)
}

impl ClusterClient {
    /// Returns all channels with their status and without secrets.
    pub async fn channels(&self) -> Result<Gathered<Vec<ChannelView>>, Error> {
        let mut all = BTreeMap::<String, ChannelView>::new();
        let mut missing = NodeErrors::new();
        let list = |node| call(node, NotifyRequest::List, NODE_TIMEOUT);

        for (node, response) in self.broadcast(list).await? {
            match response {
                Ok(NotifyResponse::Channels(channels)) => {
                    for view in channels {
                        let known = all.entry(view.name.clone()).or_insert_with(|| view.clone());
                        // Prefer the best-informed view: only the sending node has the status, and
                        // some nodes may not have the channel yet.
                        if view.completeness() > known.completeness() {
                            *known = view;
                        }
                    }
                }
                Ok(other) => {
                    missing.insert(node, format!("{other:?}"));
                }
                Err(error) => {
                    missing.insert(node, error.to_string());
                }
            }
        }
        Ok(Gathered { found: all.into_values().collect(), missing })
    }

    pub async fn channel(&self, name: &str) -> Result<Option<ChannelView>, Error> {
        if !self.documents().await?.contains_key(&channel_document(name)) {
            return Ok(None);
        }
        Ok(self.channels().await?.found.into_iter().find(|channel| channel.name == name))
    }

    /// Adds or updates a channel on behalf of the user `by`.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the configuration is invalid, or [`Error::Unreachable`].
    pub async fn put_channel(&self, name: &str, spec: ChannelSpec, by: &str) -> Result<(), Error> {
        let config = ChannelConfig::new(name, spec, by, wall(), secret())
            .map_err(|error| Error::Declined(error.to_string()))?;
        let name = channel_document(name);
        let current_version = self.documents().await?.get(&name).map(|view| view.version);
        self.put_document(&name, current_version, &config.text()).await?;

        // Give the contacted node a moment to load the channel.
        for _ in 0..MAX_POLLS {
            let all = self.documents().await?;
            if all.get(&name).is_none_or(|view| view.problem.is_none()) {
                break;
            }
            sleep(POLL_INTERVAL / 10).await;
        }
        Ok(())
    }

    pub async fn remove_channel(&self, name: &str) -> Result<(), Error> {
        let document = channel_document(name);
        match self.documents().await?.get(&document) {
            Some(view) => drop(self.remove_document(&document, view.version).await?),
            None => return Err(self.missing_channel_error(name).await?),
        }

        // A later channel of the same name must not inherit these.
        let flags = self.flags().await?.values;
        for flag in [pause_flag(name), replay_flag(name).name().to_owned()] {
            if flags.contains_key(&flag) {
                self.set_flag(&flag, None).await?;
            }
        }
        Ok(())
    }

    /// Holds a channel's deliveries. It is paused while its flag is set.
    pub async fn pause_channel(&self, name: &str) -> Result<(), Error> {
        self.require_channel(name).await?;
        self.set_flag(&pause_flag(name), Some(name)).await.map(drop)
    }

    /// Resumes a channel, which then receives what it has missed.
    pub async fn resume_channel(&self, name: &str) -> Result<(), Error> {
        self.require_channel(name).await?;
        self.set_flag(&pause_flag(name), None).await.map(drop)
    }

    /// Delivers the findings again that were active or delivered since `since`.
    pub async fn replay_channel(&self, name: &str, since: Timestamp) -> Result<(), Error> {
        self.require_channel(name).await?;
        let replay = Replay { since: since.millis(), requested_at: wall().millis() };
        self.propose(replay_flag(name).set(&replay)).await.map(drop)
    }

    /// Fails with [`Error::Unknown`] unless the channel exists.
    pub async fn require_channel(&self, name: &str) -> Result<(), Error> {
        if self.documents().await?.contains_key(&channel_document(name)) {
            Ok(())
        } else {
            Err(self.missing_channel_error(name).await?)
        }
    }

    /// Sends a test notification from the node responsible for the channel.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] with the delivery error, or [`Error::Unknown`].
    pub async fn test_channel(&self, name: &str) -> Result<(), Error> {
        let test = |node| call(node, NotifyRequest::Test(name.into()), TEST_TIMEOUT);
        for _ in 0..MAX_POLLS {
            for response in self.broadcast(test).await?.into_values().flatten() {
                match response {
                    NotifyResponse::Done => return Ok(()),
                    NotifyResponse::Failed(reason) => return Err(Error::Declined(reason)),
                    _ => {}
                }
            }

            if !self.documents().await?.contains_key(&channel_document(name)) {
                break;
            }
            // A new channel takes a moment to reach all nodes.
            sleep(POLL_INTERVAL).await;
        }
        Err(self.missing_channel_error(name).await?)
    }

    /// Returns the error for a channel that is unknown or not served yet. The outer error is a
    /// failure to list the channels.
    async fn missing_channel_error(&self, name: &str) -> Result<Error, Error> {
        let channels = self.channels().await?.found;
        let known: Vec<String> = channels.into_iter().map(|channel| channel.name).collect();
        if known.iter().any(|known| known == name) {
            let reason = "no node is serving this channel yet; retry in a few seconds";
            return Ok(Error::Declined(reason.into()));
        }
        Ok(Error::unknown("notification channel", name, known))
    }

    /// Returns the recent deliveries of all nodes, oldest first.
    pub async fn deliveries(&self) -> Result<Gathered<Vec<DeliveryLogEntry>>, Error> {
        let mut all = Vec::new();
        let mut missing = NodeErrors::new();
        let log = |node| call(node, NotifyRequest::Log, NODE_TIMEOUT);
        for (node, response) in self.broadcast(log).await? {
            match response {
                Ok(NotifyResponse::Log(entries)) => all.extend(entries),
                Ok(other) => {
                    missing.insert(node, format!("{other:?}"));
                }
                Err(error) => {
                    missing.insert(node, error.to_string());
                }
            }
        }

        all.sort_by(|a, b| a.at.cmp(&b.at));
        Ok(Gathered { found: all, missing })
    }
}
