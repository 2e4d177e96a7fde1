//! Feature negotiation: refuses commands that some member could not decode, records the cluster's
//! feature level when it rises, and keeps older nodes from joining. See [`coordination::features`].
//!
//! In a *survey*, a node asks every member for its level.

use super::handlers::{HandlerError, RESERVED_INCARNATION};
use super::{COMMIT_TIMEOUT, Inner, LocalNode};
use crate::consensus::Error;
use crate::control::{self, Capabilities, UNSUPPORTED};
use coordination::control_log::{Command, ControlLog, Node, Rejection};
use coordination::features::{Feature, FeatureLevel};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::timeout;

/// Time for a member to report its level: a handshake and two requests over the widest link. It
/// leaves time to answer the refused command.
const PROBE_TIMEOUT: Duration = Duration::from_millis(1_500);

/// Pause between the leader's surveys while some member is older or unreachable.
const SURVEY_INTERVAL: Duration = Duration::from_secs(1);

/// The feature level of each member, by id.
struct Survey {
    members: BTreeMap<u64, SurveyedMember>,
}

struct SurveyedMember {
    node: Node,
    /// `None` if the member did not respond.
    level: Option<FeatureLevel>,
}

impl Survey {
    /// Returns the lowest level, if all members answered.
    fn lowest(&self) -> Option<FeatureLevel> {
        // `None` sorts first, so a single missing answer makes it the minimum.
        self.members.values().map(|member| member.level).min().flatten()
    }

    /// Returns whether no member has joined or restarted since the survey.
    fn is_current(&self, log: &ControlLog) -> bool {
        members(log).iter().all(|(id, node)| {
            self.members.get(id).is_some_and(|seen| seen.node.incarnation == node.incarnation)
        })
    }

    /// Returns a rejection that lists the members not known to support `feature`, if there are any.
    fn rejection(&self, feature: Feature) -> Option<Rejection> {
        let needed = feature.level();
        let describe = |SurveyedMember { node, level }: &SurveyedMember| match level {
            Some(level) if *level >= needed => None,
            Some(level) => Some(format!("{} has level {level}", node.name)),
            None => Some(format!("{} is unreachable and its level is unknown", node.name)),
        };
        let lagging: Vec<String> = self.members.values().filter_map(describe).collect();
        if lagging.is_empty() {
            return None;
        }

        let reason = format!(
            "{UNSUPPORTED} {feature} (feature level {needed}): {}. Upgrade, start or remove these \
             members, then retry",
            lagging.join(", ")
        );
        Some(Rejection::Unsupported(reason.into()))
    }
}

/// Returns the nodes that receive the log. One that only reserved an id is checked when it arrives.
fn members(log: &ControlLog) -> BTreeMap<u64, Node> {
    let arrived =
        log.nodes().members().iter().filter(|(_, node)| node.incarnation != RESERVED_INCARNATION);
    arrived.map(|(id, node)| (*id, node.clone())).collect()
}

/// Raises the cluster's level whenever this node leads and all members allow it.
pub(super) async fn run(inner: &Inner) {
    let mut changes = inner.consensus.watched_changes();
    loop {
        let is_pending = inner.cluster_level() < inner.consensus.level();
        if is_pending && inner.consensus.leader_term().is_some() {
            // A failed attempt is repeated below.
            let _ = inner.raise_level(&inner.survey().await).await;
        }

        // An upgraded node changes the log when it arrives, which ends this wait at once.
        if let Ok(Err(_closed)) = timeout(SURVEY_INTERVAL, changes.changed()).await {
            return;
        }
    }
}

impl Inner {
    pub(super) fn capabilities(&self) -> Capabilities {
        let release = Some(env!("CARGO_PKG_VERSION").to_owned());
        Capabilities { release, level: self.consensus.level() }
    }

    fn cluster_level(&self) -> FeatureLevel {
        self.consensus.with_log(ControlLog::level)
    }

    pub(super) fn supports(&self, feature: Feature) -> bool {
        self.consensus.with_log(|log| log.supports(feature))
    }

    /// Asks all members for their feature level, concurrently.
    async fn survey(&self) -> Survey {
        let mut probes = JoinSet::new();
        for (id, node) in self.consensus.with_log(members) {
            let transport = Arc::clone(&self.cluster_transport);
            let own_level = (id == self.me.id).then(|| self.consensus.level());
            probes.spawn(async move {
                if own_level.is_some() {
                    return (id, SurveyedMember { node, level: own_level });
                }
                let response =
                    control::capabilities(&transport, &node.address, id, PROBE_TIMEOUT).await;
                let level = response.ok().map(|capabilities| capabilities.level);
                (id, SurveyedMember { node, level })
            });
        }

        Survey { members: probes.join_all().await.into_iter().collect() }
    }

    /// Records the lowest level of a survey if it is higher than the cluster's. On the leader only.
    async fn raise_level(&self, survey: &Survey) -> Result<(), Error> {
        let recorded = self.cluster_level();
        let Some(level) = survey.lowest().filter(|level| *level > recorded) else { return Ok(()) };

        // The lock keeps nodes from being admitted between the check and the entry.
        let _guard = self.membership_lock.lock().await;
        let check = |log: &ControlLog| survey.is_current(log) && log.level() < level;
        let (_, is_due) = self.consensus.read_linearizable(COMMIT_TIMEOUT, check).await?;
        if !is_due {
            return Ok(());
        }

        // Never forwarded: another leader may have admitted an older node.
        let request = self.new_request(Command::RaiseFeatureLevel(level));
        let reply = self.consensus.propose(request, COMMIT_TIMEOUT).await?;
        // The control log refuses a client that it has evicted from its cache of replies. This node
        // then takes a new client ID, and a later attempt raises the level.
        if !self.renew_if_evicted(&reply) {
            tracing::info!(target: "audit", feature_level = %level, "cluster feature level raised");
        }
        Ok(())
    }

    /// Returns why a command that needs `feature` must not be proposed, if there is a reason. Fails
    /// with [`Error::NotLeader`] when the command has to be forwarded or retried.
    pub(super) async fn check_feature(&self, feature: Feature) -> Result<Option<Rejection>, Error> {
        if self.supports(feature) {
            return Ok(None);
        }

        // A new leader may not have applied the recorded level yet.
        let read = self.consensus.read_linearizable(COMMIT_TIMEOUT, |log| log.supports(feature));
        if let (_, true) = read.await? {
            return Ok(None);
        }

        let survey = self.survey().await;
        if let Some(rejection) = survey.rejection(feature) {
            return Ok(Some(rejection));
        }

        self.raise_level(&survey).await?;
        if self.supports(feature) {
            return Ok(None);
        }
        // The members changed during the survey. This error makes the caller retry.
        Err(Error::NotLeader { leader: None, address: None })
    }

    /// Refuses a node whose level is below the cluster's, or that has skipped a release.
    pub(super) fn check_level(
        &self,
        node: &LocalNode,
        level: FeatureLevel,
    ) -> Result<(), HandlerError> {
        let needed = self.cluster_level().max(FeatureLevel::OLDEST);
        if level >= needed {
            return Ok(());
        }
        Err(HandlerError::Refused(format!(
            "{} has feature level {level}, but the cluster needs level {needed}. Upgrade \
             it to the release of the other nodes",
            node.name
        )))
    }
}
