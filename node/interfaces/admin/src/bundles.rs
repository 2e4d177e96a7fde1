//! Staged rollout of model bundles, from a file to all nodes.
//!
//! A bundle is first *registered*: it gets a version, and every node fetches and tests it. It then
//! takes the steps of [`BundleStep`]. The *epoch* here counts the changes of the active bundle.

use super::client::node_errors;
use super::{ClusterClient, CommitOutcome, Error, NodeClient, NodeResults};
use coordination::control_log::Command;
use formatting::plural;
use model_service::rollout::client::{self, Promotion, hex_hash};
use model_service::rollout::message::{BundleView, LocalBundleState, RolloutStage, RolloutStatus};
use model_service::rollout::signatures::Provenance;
use models::bundle::Bundle;
use std::collections::BTreeSet;
use vault::signing::Signature;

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
    pub nodes: NodeResults<RolloutStatus>,
    /// The status of the member with the highest applied index.
    pub latest: RolloutStatus,
}

impl Rollouts {
    fn bundle(&self, version: u64) -> Result<&BundleView, Error> {
        let all = &self.latest.bundles;
        all.get(&version).ok_or_else(|| Error::unknown("bundle", version, all.keys()))
    }

    /// Describes the effect of a step. Fails if the bundle or the canary region is unknown.
    pub fn plan(&self, version: u64, step: &BundleStep) -> Result<String, Error> {
        let bundle = self.bundle(version)?;
        let reachable = || self.nodes.values().flatten();
        let is_ready = |status: &&RolloutStatus| {
            status.local_state.get(&version) == Some(&LocalBundleState::Ready)
        };
        let all = self.nodes.len();
        let active = describe_version(self.latest.active);

        Ok(match step {
            BundleStep::Shadow => format!(
                "{} a sample of events with bundle {version} in shadow mode",
                plural(all as u64, "node scores", "nodes score")
            ),
            BundleStep::Canary(region) => {
                let nodes = reachable().filter(|status| status.region == *region);
                // The region counts as unknown only if all nodes responded, because an unreachable
                // one might belong to it.
                if nodes.clone().next().is_none() && self.nodes.values().all(Result::is_ok) {
                    let known: BTreeSet<&String> =
                        reachable().map(|status| &status.region).collect();
                    return Err(Error::unknown("region", region, known));
                }
                let ready = nodes.clone().filter(is_ready).count();
                format!(
                    "{} in {region} will switch to bundle {version} (fetched and tested on \
                     {ready}); other regions keep {active}",
                    plural(nodes.count() as u64, "node", "nodes")
                )
            }
            BundleStep::Activate => format!(
                "all nodes switch from {active} to bundle {version}; {} of {all} have fetched \
                 and tested it, and the others switch once they have",
                reachable().filter(is_ready).count()
            ),
            BundleStep::Rollback if bundle.stage == RolloutStage::Active => format!(
                "bundle {version} is rolled back; all nodes use the previous bundle, or their \
                 locally trained models if there is none"
            ),
            BundleStep::Rollback => {
                format!("bundle {version} is rolled back; nodes that ran it use {active}")
            }
        })
    }
}

fn describe_version(version: Option<u64>) -> String {
    version.map_or_else(|| "locally trained models".into(), |version| format!("bundle {version}"))
}

impl ClusterClient {
    pub async fn rollouts(&self) -> Result<Rollouts, Error> {
        let request = |node: NodeClient| async move {
            Ok(client::status(&node.transport, &node.address).await?)
        };
        let nodes = self.broadcast(request).await?;
        let latest = nodes.values().flatten().max_by_key(|status| status.applied).cloned();
        let latest = latest.ok_or_else(|| Error::Unreachable(node_errors(&nodes).collect()))?;
        Ok(Rollouts { nodes, latest })
    }

    /// Describes the effect of registering a bundle, after running its self-test locally as a node
    /// would.
    ///
    /// # Errors
    /// Returns [`Error::Declined`] if the self-test fails, or [`Error::Unreachable`].
    pub async fn plan_bundle(&self, bytes: &[u8], promotion: Promotion) -> Result<String, Error> {
        let tested = Bundle::decode(bytes).and_then(|bundle| bundle.self_test());
        tested.map_err(|error| Error::Declined(format!("bundle self-test failed: {error}")))?;

        let hash = hex_hash(bytes);
        let all = self.rollouts().await?;
        let known = all.latest.bundles.iter().find(|(_, bundle)| bundle.hash == hash);
        let nodes = plural(all.nodes.len() as u64, "node", "nodes");
        Ok(match known {
            Some((version, _)) => format!("no change: already registered as bundle {version}"),
            None if promotion == Promotion::Automatic => format!(
                "{nodes} will fetch and test the bundle; it is then promoted to shadow, canary \
                 and active as long as its checks pass"
            ),
            None => format!("{nodes} will fetch and test the bundle; it is not activated"),
        })
    }

    /// Uploads a bundle to the first node that accepts it, which tests and registers it, and
    /// returns its version.
    pub async fn register_bundle(
        &self,
        bytes: &[u8],
        signature: Option<Signature>,
        promotion: Promotion,
    ) -> Result<u64, Error> {
        let provenance = signature.map_or(Provenance::Unsigned, Provenance::Signed);
        self.try_nodes(|address| {
            Box::pin(async move {
                client::register(&self.transport, &address, bytes, provenance, promotion).await
            })
        })
        .await
    }

    /// Downloads a bundle. Requires permission to change bundles.
    pub async fn bundle(&self, version: u64) -> Result<Vec<u8>, Error> {
        let hash = blake3::Hash::from_hex(&self.rollouts().await?.bundle(version)?.hash);
        let hash = hash.map_err(|error| Error::Declined(error.to_string()))?.into();
        self.submit(|address| {
            Box::pin(async move { client::download(&self.transport, &address, hash).await })
        })
        .await
    }

    /// Promotes or rolls back a bundle. Activation and rollback succeed only if the active bundle
    /// has not changed since `observed`. `reason` is stored in the bundle's history.
    pub async fn step_bundle(
        &self,
        version: u64,
        step: BundleStep,
        reason: &str,
        observed: &RolloutStatus,
    ) -> Result<CommitOutcome, Error> {
        let expected_epoch = observed.epoch;
        let evidence = reason.into();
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
    pub async fn retire_bundle(&self, version: u64) -> Result<CommitOutcome, Error> {
        self.propose(Command::RetireBundle { version }).await
    }
}
