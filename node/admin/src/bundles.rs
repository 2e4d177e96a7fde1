//! Staged rollout of model bundles, from a file to all nodes.

use super::{Answers, Cluster, Error, Outcome};
use cluster::fabric::Fabric;
use cluster::{BoxFuture, rpc};
use detection::bundle::Bundle;
use models::rollout::asking::{self, hash_of};
use models::rollout::message::{BundleView, Standing};
use regions::control_log::Command;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A step in a bundle's rollout.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BundleStep {
    /// Nodes score a sample of events with the bundle, without acting on the results.
    Shadow,
    /// One region uses the bundle.
    Canary(String),
    /// All regions use the bundle.
    Activate,
    /// The bundle is withdrawn.
    Rollback,
}

/// The state of bundles and playbooks on every member.
pub struct Rollouts {
    /// Each member's status, by name.
    pub nodes: Answers<Standing>,
    /// The status of the member with the highest applied index.
    pub known: Standing,
}

impl Rollouts {
    fn bundle(&self, version: u64) -> Result<&BundleView, Error> {
        self.known.bundles.get(&version).ok_or_else(|| Error::Unknown {
            what: "bundle",
            name: version.to_string(),
            known: self.known.bundles.keys().map(u64::to_string).collect(),
        })
    }

    /// Describes the effect of a rollout step.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`] if the bundle or the canary region does not exist.
    pub fn plan(&self, version: u64, step: &BundleStep) -> Result<String, Error> {
        let bundle = self.bundle(version)?;
        let there = || self.nodes.values().flatten();
        let has = |s: &&Standing| s.held.get(&version).is_some_and(|h| h == "ready");
        let (all, active) = (self.nodes.len(), named(self.known.active));
        Ok(match step {
            BundleStep::Shadow => format!(
                "the {all} nodes judge a sample of their events with bundle {version}, without \
                 effect"
            ),
            BundleStep::Canary(region) => {
                let nodes = there().filter(|s| s.region == *region);
                // An unreachable node might belong to that region.
                if nodes.clone().next().is_none() && self.nodes.values().all(Result::is_ok) {
                    let known: BTreeSet<String> = there().map(|s| s.region.clone()).collect();
                    let (name, known) = (region.clone(), known.into_iter().collect());
                    return Err(Error::Unknown { what: "region", name, known });
                }
                let ready = nodes.clone().filter(has).count();
                format!(
                    "the {} nodes of {region} use bundle {version}, which {ready} of them have \
                     ready; other regions keep {active}",
                    nodes.count()
                )
            }
            BundleStep::Activate => format!(
                "all nodes use bundle {version} instead of {active}; {} of {all} have it ready, \
                 the others follow later",
                there().filter(has).count()
            ),
            BundleStep::Rollback if bundle.stage == "active" => format!(
                "bundle {version} is rolled back; all nodes use the former one, or the models that \
                 they learned themselves if there is none"
            ),
            BundleStep::Rollback => {
                format!("bundle {version} is rolled back; its nodes use {active}")
            }
        })
    }
}

fn named(version: Option<u64>) -> String {
    version.map_or_else(|| "the models that they learned".into(), |v| format!("bundle {v}"))
}

impl Cluster {
    /// Returns the state of bundles and playbooks on every member.
    ///
    /// # Errors
    /// Returns [`Error::Unreachable`] if no node responds.
    pub async fn rollouts(&self) -> Result<Rollouts, Error> {
        let ask = |fabric: Arc<Fabric>, address: String| async move {
            Ok(asking::standing(&fabric, &address).await?)
        };
        let nodes = self.each(ask).await?;
        let known = nodes.values().flatten().max_by_key(|s| s.applied).cloned();
        let why = |(name, said): (&String, &Result<_, Error>)| {
            Some((name.clone(), said.as_ref().err()?.to_string()))
        };
        match known {
            Some(known) => Ok(Rollouts { nodes, known }),
            None => Err(Error::NoAnswer(nodes.iter().filter_map(why).collect())),
        }
    }

    /// Describes the effect of registering a bundle, after running its self-test locally as a node
    /// would.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the self-test fails, or [`Error::Unreachable`].
    pub async fn plan_bundle(&self, bytes: &[u8], auto: bool) -> Result<String, Error> {
        let tested = Bundle::decode(bytes).and_then(|bundle| bundle.self_test());
        tested.map_err(|error| Error::Declined(format!("it does not pass its test: {error}")))?;
        let hash = hash_of(bytes);
        let all = self.rollouts().await?;
        let known = all.known.bundles.iter().find(|(_, bundle)| bundle.hash == hash);
        let nodes = all.nodes.len();
        Ok(match known {
            Some((version, _)) => format!("nothing: it is bundle {version} already"),
            None if auto => format!(
                "{nodes} nodes get the bundle and test it; then it continues to shadow, a canary \
                 region and all regions, as far as the evidence allows"
            ),
            None => format!("{nodes} nodes get the bundle and test it; none uses it yet"),
        })
    }

    /// Uploads a bundle to the first node that accepts it, which tests and registers it, and
    /// returns its version. With `auto`, the rollout continues automatically as far as the evidence
    /// allows.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] or [`Error::Unreachable`].
    pub async fn register_bundle(&self, bytes: &[u8], auto: bool) -> Result<u64, Error> {
        self.hand(|address| {
            Box::pin(async move { asking::register(&self.fabric, &address, bytes, auto).await })
        })
        .await
    }

    /// Downloads a bundle. Requires permission to change bundles.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`], [`Error::Declined`] or [`Error::Unreachable`].
    pub async fn bundle(&self, version: u64) -> Result<Vec<u8>, Error> {
        let hash = blake3::Hash::from_hex(&self.rollouts().await?.bundle(version)?.hash);
        let hash = hash.map_err(|error| Error::Declined(error.to_string()))?.into();
        self.submit(|address| {
            Box::pin(async move { asking::pull(&self.fabric, &address, hash).await })
        })
        .await
    }

    /// Runs `request` against each seed node in turn until one responds.
    pub(super) async fn hand<'a, T>(
        &'a self,
        hand: impl Fn(String) -> BoxFuture<'a, Result<T, rpc::Error>>,
    ) -> Result<T, Error> {
        let mut why = Vec::new();
        for address in &self.nodes {
            match hand(address.clone()).await {
                Err(rpc::Error::Transport(error)) => why.push((address.clone(), error.to_string())),
                done => return Ok(done?),
            }
        }
        Err(Error::NoAnswer(why))
    }

    /// Sends a change as [`Self::try_nodes`] does. Once a response is lost, any later failure is an
    /// unknown outcome: the next node may refuse the change because the first one applied it.
    pub(super) async fn submit<'a, T>(
        &'a self,
        change: impl Fn(String) -> BoxFuture<'a, Result<T, rpc::Error>>,
    ) -> Result<T, Error> {
        let (mut unreachable, mut lost) = (Vec::new(), None);
        for address in &self.nodes {
            match change(address.clone()).await {
                Err(rpc::Error::Transport(error)) if error.may_have_arrived() => {
                    lost = Some(format!("{address}: {error}"));
                }
                Err(rpc::Error::Transport(error)) => {
                    unreachable.push((address.clone(), error.to_string()));
                }
                Err(rpc::Error::Rejected(reason)) => {
                    return Err(match lost {
                        Some(lost) => Error::OutcomeUnknown(format!("{lost}; on retry: {reason}")),
                        None => Error::Declined(reason),
                    });
                }
                done => return Ok(done?),
            }
        }
        Err(lost.map_or(Error::NoAnswer(unreachable), Error::OutcomeUnknown))
    }

    /// Promotes or rolls back a bundle. Activation and rollback succeed only if the active bundle
    /// has not changed since `observed`. `reason` is stored in the bundle's history.
    ///
    /// # Errors
    /// See [`Cluster::propose`].
    pub async fn step_bundle(
        &self,
        version: u64,
        step: BundleStep,
        why: &str,
        known: &Standing,
    ) -> Result<Outcome, Error> {
        let expected_epoch = known.epoch;
        let evidence = why.into();
        self.propose(match step {
            BundleStep::Shadow => Command::ShadowBundle { version, evidence },
            BundleStep::Canary(region) => {
                Command::CanaryBundle { version, region: region.into(), evidence }
            }
            BundleStep::Activate => Command::ActivateBundle { version, expected_epoch, evidence },
            BundleStep::Rollback => Command::RollbackBundle { version, expected_epoch, evidence },
        })
        .await
    }

    /// Deletes a bundle that is not in use.
    ///
    /// # Errors
    /// See [`Cluster::propose`].
    pub async fn retire_bundle(&self, version: u64) -> Result<Outcome, Error> {
        self.propose(Command::RetireBundle { version }).await
    }
}
