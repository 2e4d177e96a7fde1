//! Runs pre-approved playbooks in a detached region.
//!
//! The region has no leases and cannot commit to the control log. One node, its *delegate*, applies
//! the automatic rules that are marked `detached`, and saves their runs to a spool on its own disk.
//! Otherwise these are ordinary runs: the same actor drives them, under the safety policy, limits
//! and emergency stop that the node last knew. Their actions must be local and expire.
//!
//! When the quorum is back, the node moves the runs to the control log, where their new owners
//! resume any that are unfinished. The cluster also learns of the attack and starts its own run,
//! which reaches the actuators of the other regions. Both runs have the same action keys, so the
//! second finds the region's blocks in place and does not repeat them. If it fails elsewhere, it
//! leaves those blocks alone. A user's undo of either run applies to both.

mod spool;

pub(super) use spool::RunSpool;

use super::automatic::AUTOMATIC_INITIATOR;
use super::config::{self, Regions, ResponseConfig};
use super::message::StartRunRequest;
use super::stored::{Detachment, Error, RunMetadata, StoredRun};
use super::{RETRY_DELAY, ResponseService};
use cluster::rpc;
use coordination::control_log::ControlLog;
use domain::{Text, lock};
use pipeline::adapters::documents::DocumentRejection;
use response::actions::confinement::{LocalActuators, check_playbook};
use response::run::{Run, RunInput};
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio::time::sleep;

/// Takes the place of a lease's epoch in a detached region. No lease reaches it.
const SPOOL_EPOCH: u64 = u64::MAX;

impl ResponseService {
    /// Returns the epoch under which this node may drive a run. The end of a cut is like the loss
    /// of a lease for a spooled run: it halts until an owner resumes it from the control log.
    pub(super) fn run_epoch(&self, id: &str) -> Option<u64> {
        match self.spool.version(id) {
            Some(_) => self.deps.cluster.is_detached().then_some(SPOOL_EPOCH),
            None => self.deps.cluster.lease_for(id),
        }
    }

    /// Returns the epoch under which this node applies the automatic rules for a named duty.
    pub(super) fn duty_epoch(&self, name: &str) -> Option<u64> {
        self.deps.cluster.lease_for(name).or_else(|| self.detachment().map(|_| SPOOL_EPOCH))
    }

    /// Returns the confines of new runs, if this node responds for a detached region.
    pub(super) fn detachment(&self) -> Option<Detachment> {
        if !self.deps.cluster.is_delegate() {
            return None;
        }
        let region = self.deps.cluster.region();
        let actuators = self.config()?.local_actuators(&region)?.clone();
        Some(Detachment { region, actuators })
    }

    /// Returns the ID of this node's stand-in for the cluster's run `id`. It names the node, so
    /// that the records of two delegates cannot displace each other.
    pub(super) fn detached_id(&self, id: &str) -> String {
        format!("{id}-d{}", self.deps.cluster.node_id())
    }

    /// Returns the IDs of the cluster's runs for which the spool has a stand-in.
    pub(super) fn stood_in_for(&self) -> Vec<Text> {
        let suffix = self.detached_id("");
        self.spool.ids().iter().filter_map(|id| id.strip_suffix(&suffix)).map(Text::from).collect()
    }

    /// Returns the other runs that have the action keys of run `id`: the cluster's run and its
    /// stand-ins.
    pub(super) fn runs_sharing_actions(&self, id: &str) -> Vec<Text> {
        let Some((_, Ok(stored))) = self.load(id) else { return Vec::new() };
        let runs = self.run_and_stand_ins(stored.run.original_id());
        runs.iter().map(Run::id).filter(|other| *other != id).map(Text::from).collect()
    }

    /// Returns the cluster's run `id` and its stand-ins, as far as they exist.
    pub(super) fn run_and_stand_ins(&self, id: &str) -> Vec<Run> {
        // The prefix saves decoding every run, but proves nothing, because users can choose IDs.
        self.runs()
            .into_iter()
            .filter(|(other, _)| other.starts_with(id))
            .filter_map(|(_, record)| StoredRun::decode(&record.state).ok())
            .map(|stored| stored.run)
            .filter(|run| run.original_id() == id)
            .collect()
    }

    /// Extends each undo to the runs that were out of its sight, such as a stand-in that was still
    /// in the spool. Every node does this for its own stand-ins.
    async fn share_undos(&self) -> Result<(), rpc::Error> {
        let suffix = self.detached_id("");
        for id in self.committed_runs().into_keys() {
            let Some(original) = id.strip_suffix(&suffix) else { continue };
            let runs = self.run_and_stand_ins(original);
            let Some(by) = runs.iter().find_map(Run::stopped_by) else { continue };

            let input = RunInput::Stopped { by: by.clone() };
            for run in &runs {
                if run.stopped_by().is_none() {
                    self.deliver(run.id(), None, |_| Ok(input.clone())).await?;
                }
            }
        }
        Ok(())
    }

    /// Returns the version of the committed run that changed last.
    fn newest_run_version(&self) -> Option<u64> {
        self.deps.control_log.read(|log| log.runs().all().values().map(|run| run.version).max())?
    }

    /// Returns the actuators that a run may share with a stand-in. The configuration decides,
    /// because the cluster can start its run before the stand-in has been handed over.
    pub(super) fn shared_actuators(&self, run: &RunMetadata) -> BTreeSet<String> {
        let Some(config) = self.config() else { return BTreeSet::new() };
        if run.by.as_str() != AUTOMATIC_INITIATOR || !is_approved(&config, &run.playbook) {
            return BTreeSet::new();
        }

        let regions = config.regions.iter().flat_map(Regions::values);
        regions.flat_map(|LocalActuators(names)| names).cloned().collect()
    }

    /// Starts an automatic run in the spool, unless its playbook has a step that may not run here.
    pub(super) async fn start_detached(
        &self,
        request: StartRunRequest,
        detachment: Detachment,
    ) -> Result<String, rpc::Error> {
        let prepared = self.prepare_run(&request, AUTOMATIC_INITIATOR).await;
        let (metadata, mut run) = prepared.map_err(rpc::Error::Rejected)?;
        // Without a configuration there is no actuator, so the check fails.
        let site = detachment.actuators.confine(self.site().unwrap_or_default());
        for playbook in run.playbooks() {
            check_playbook(playbook, &site)
                .map_err(|error| rpc::Error::Rejected(error.to_string()))?;
        }

        let id = self.detached_id(run.id());
        run.rename(id.as_str().into());
        let mut stored = StoredRun::new(metadata, run);
        stored.detachment = Some(detachment);

        match self.spool.save(None, &stored).await {
            Ok(_) | Err(Error::Conflict) => Ok(id),
            Err(Error::Refused(reason) | Error::Unavailable(reason)) => {
                Err(rpc::Error::Rejected(reason))
            }
        }
    }

    /// Takes up the responses when the region is cut off, and hands its runs over afterwards.
    pub(super) async fn follow_detachment(self: Arc<Self>) {
        let mut was_delegate = false;
        let mut checked_version = None;
        loop {
            let is_delegate = self.detachment().is_some();
            if is_delegate && !was_delegate {
                // Nobody has responded to the findings that arrived since the link failed.
                self.rescan().await;
            }
            was_delegate = is_delegate;

            self.hand_over_runs().await;
            let version = self.newest_run_version();
            if version != checked_version && !self.deps.cluster.is_detached() {
                match self.share_undos().await {
                    Ok(()) => checked_version = version,
                    Err(error) => tracing::warn!(%error, "cannot undo a related run; retrying"),
                }
            }

            let warnings = self.check_detached_rules().await;
            *lock(&self.detached_warnings) = warnings;
            sleep(RETRY_DELAY).await;
        }
    }

    /// Moves the spooled runs to the control log, if this node reaches the quorum.
    async fn hand_over_runs(&self) {
        for id in self.spool.ids() {
            // A node that restarts during a cut takes a moment to notice that it is detached.
            if self.deps.cluster.is_detached() || !self.deps.control_log.has_caught_up() {
                return;
            }

            let commit = |stored: StoredRun| async move { self.commit(None, &stored).await };
            if let Err(error) = self.spool.hand_over(&id, commit).await {
                tracing::warn!(run = %id, ?error, "cannot commit a detached run; retrying");
                return;
            }
        }
    }

    /// Checks the `[regions]` of a new configuration against the cluster. A misspelled region
    /// would otherwise show only when it fails to act.
    pub(super) fn check_regions(&self, regions: &Regions) -> Result<(), DocumentRejection> {
        for region in regions.keys() {
            let has_node = |log: &ControlLog| {
                log.nodes().members().values().any(|node| node.region.as_str() == region)
            };
            if self.deps.control_log.read(has_node) != Some(true) {
                let error = config::Error::UnknownRegion(region.clone());
                return Err(DocumentRejection::invalid(error));
            }
        }
        Ok(())
    }

    /// Returns a warning for each pre-approved playbook that this region could not run, so that
    /// operators learn of it before a cut.
    async fn check_detached_rules(&self) -> Vec<String> {
        let region = self.deps.cluster.region();
        let Some(config) = self.config() else { return Vec::new() };
        let Some(actuators) = config.local_actuators(&region) else { return Vec::new() };
        let site = actuators.confine(config.site.clone());

        let mut warnings = Vec::new();
        for active in self.active_playbooks().await {
            let name = &active.name;
            if is_approved(&config, name)
                && let Err(error) = check_playbook(&active.playbook, &site)
            {
                warnings.push(format!(
                    "playbook \"{name}\" will not start while region {region} is cut off, because \
                     {error}; change the playbook, or remove `detached` from its rule"
                ));
            }
        }
        warnings
    }
}

/// Returns whether a rule lets detached regions run a playbook.
fn is_approved(config: &ResponseConfig, playbook: &str) -> bool {
    config.automatic.iter().any(|rule| rule.runs_detached() && rule.names(playbook))
}
