//! Operations on notification channels and their delivery log.

use super::asking::NODE_TIME;
use super::{Cluster, Error};
use cluster::fabric::Fabric;
use cluster::rpc;
use host::clock::wall;
use host::entropy::secret;
use notify::Sinks;
use notify::config::{Config, Wanted};
use notify::message::{Ask, Noted, Said, View};
use pipeline::adapters::documents::channel_document;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// The time allowed for a node to report the result of a test notification.
const TEST_TIME: Duration = Duration::from_secs(6);

/// The number of polls while waiting for a channel to reach its sending node, followed by their
/// interval.
const TRIES: usize = 15;
const PAUSE: Duration = Duration::from_millis(300);

/// Unreachable nodes, each with its error.
pub type Missing = BTreeMap<String, String>;

async fn ask(
    fabric: Arc<Fabric>,
    address: String,
    ask: Ask,
    within: Duration,
) -> Result<Said, Error> {
    Ok(rpc::call::<Sinks>(&fabric, &address, &ask, within).await?)
}

impl Cluster {
    /// Returns all channels with their status and without secrets.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn targets(&self) -> Result<(Vec<View>, Missing), Error> {
        let (mut all, mut missing) = (BTreeMap::<String, View>::new(), Missing::new());
        let list = |fabric, address| ask(fabric, address, Ask::List, NODE_TIME);
        for (node, answer) in self.each(list).await? {
            match answer {
                Ok(Said::Targets(targets)) => {
                    for view in targets {
                        let known = all.entry(view.name.clone()).or_insert_with(|| view.clone());
                        // Prefer the best-informed view: only the sending node has the status, and
                        // some nodes may not have the channel yet.
                        if view.knows() > known.knows() {
                            *known = view;
                        }
                    }
                }
                Ok(other) => drop(missing.insert(node, format!("{other:?}"))),
                Err(error) => drop(missing.insert(node, error.to_string())),
            }
        }
        Ok((all.into_values().collect(), missing))
    }

    /// Adds or updates a channel on behalf of the user `by`.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the configuration is invalid, or [`Error::Unreachable`].
    pub async fn add_target(&self, name: &str, wanted: Wanted, by: &str) -> Result<(), Error> {
        let config = Config::new(name, wanted, by, wall(), secret()).map_err(Error::Declined)?;
        let name = channel_document(name);
        let known = self.documents().await?.get(&name).map(|view| view.version);
        self.give(&name, known, &config.text()).await?;
        for _ in 0..TRIES {
            let all = self.documents().await?;
            if all.get(&name).is_none_or(|view| view.problem.is_none()) {
                break;
            }
            sleep(PAUSE / 10).await;
        }
        Ok(())
    }

    /// Removes a channel.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`] or [`Error::Unreachable`].
    pub async fn remove_target(&self, name: &str) -> Result<(), Error> {
        let all = self.documents().await?;
        match all.get(&channel_document(name)) {
            Some(view) => self.take_away(&channel_document(name), view.version).await.map(drop),
            None => Err(self.no_target(name).await?),
        }
    }

    /// Sends a test notification from the node responsible for the channel.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] with the delivery error, or [`Error::Unknown`].
    pub async fn test_target(&self, name: &str) -> Result<(), Error> {
        let test = |fabric, address| ask(fabric, address, Ask::Test(name.into()), TEST_TIME);
        for _ in 0..TRIES {
            for answer in self.each(test).await?.into_values().flatten() {
                match answer {
                    Said::Done => return Ok(()),
                    Said::Failed(reason) => return Err(Error::Declined(reason)),
                    _ => {}
                }
            }
            if !self.documents().await?.contains_key(&channel_document(name)) {
                break;
            }
            // A new channel takes a moment to reach all nodes.
            sleep(PAUSE).await;
        }
        Err(self.no_target(name).await?)
    }

    async fn no_target(&self, name: &str) -> Result<Error, Error> {
        let known: Vec<String> = self.targets().await?.0.into_iter().map(|t| t.name).collect();
        if known.iter().any(|known| known == name) {
            let reason = "no node sends to it at this moment: try again in some seconds";
            return Ok(Error::Declined(reason.into()));
        }
        Ok(Error::Unknown { what: "target", name: name.into(), known })
    }

    /// Returns the recent deliveries of all nodes, oldest first.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn messages(&self) -> Result<(Vec<Noted>, Missing), Error> {
        let (mut all, mut missing) = (Vec::new(), Missing::new());
        let log = |fabric, address| ask(fabric, address, Ask::Log, NODE_TIME);
        for (node, answer) in self.each(log).await? {
            match answer {
                Ok(Said::Log(noted)) => all.extend(noted),
                Ok(other) => drop(missing.insert(node, format!("{other:?}"))),
                Err(error) => drop(missing.insert(node, error.to_string())),
            }
        }
        all.sort_by(|a, b| a.at.cmp(&b.at));
        Ok((all, missing))
    }
}
