//! Connects the archive to the control log and to the data path.

use super::RunningNode;
use ::archive::{AnalysisError, Analyzer, Archive, ArchiveDeps, Member, PositionedBatch};
use cluster::BoxFuture;
use cluster::topology::ClusterView;
use coordination::control_log::{ControlLog, Node};
use datapath::DataPath;
use datapath::protocol::message::Durability;
use datapath::protocol::priority::Priority;
use domain::Text;
use node_config::NodeConfig;
use pipeline::supervision_tree::PipelineDeps;
use std::borrow::Cow;
use std::path::Path;
use std::sync::{Arc, Weak};
use store::{Commit, Store};

/// The checkpoint that shows that a node has had an archive, even if its directory is lost later.
const HAS_STARTED: &str = "archive/started";

/// Creates the archive and serves it.
pub(super) fn open(
    config: &NodeConfig,
    running: &RunningNode,
    view: &Arc<dyn ClusterView>,
    pipeline: &PipelineDeps,
) -> store::Result<Arc<Archive>> {
    let log = running.member.reader();
    let has_left = {
        let log = log.clone();
        move |id| log.read(|log| log.nodes().has_left(id)).unwrap_or(false)
    };
    let committed_erasures = {
        let log = log.clone();
        move || -> BoxFuture<'static, Option<u64>> {
            let log = log.clone();
            Box::pin(async move {
                let privacy = log.read_committed(|log| log.privacy().clone()).await?;
                Some(privacy.filter().digest())
            })
        }
    };

    let mut settings = config.archive.clone();
    let max_seal_mb = config.memory_budget().scale(::archive::MAX_SEAL_MB as usize);
    if settings.seal_mb > max_seal_mb as u64 {
        settings.seal_mb = max_seal_mb as u64;
        tracing::info!(settings.seal_mb, "lowered `archive.seal_mb` to fit `memory_mb`");
    }

    let archive = Archive::new(ArchiveDeps {
        config: settings,
        dir: config.archive_dir(),
        name: config.name.clone(),
        members: Box::new(move || log.read(members).unwrap_or_default()),
        has_left: Box::new(has_left),
        committed_erasures: Box::new(committed_erasures),
        transport: Arc::clone(&running.transport),
        view: Arc::clone(view),
        rules: Arc::clone(&pipeline.rules),
        losses: pipeline.losses.clone(),
        clock: Arc::clone(&pipeline.clock),
    });
    check_first_start(&archive, &config.archive_dir(), &running.events)?;

    running.monitor.register_weak(&archive);
    running.registry.register(&archive);
    Ok(archive)
}

/// Records a late start if the node analyzed records before it had an archive, as after an upgrade
/// or a change of its configuration. Searches then report that those records are missing.
fn check_first_start(archive: &Archive, dir: &Path, store: &Store) -> store::Result<()> {
    let view = store.view()?;
    if !archive.is_enabled() || view.checkpoint(HAS_STARTED)?.is_some() {
        return Ok(());
    }

    // The ledger lists the sources that this node has analyzed.
    let is_late = !dir.exists() && !view.ledger_sources()?.is_empty();
    if is_late && let Err(error) = archive.record_late_start() {
        // A failure of the archive never stops a node.
        tracing::warn!(error = error.to_string(), "cannot record when the archive started");
        return Ok(());
    }

    let checkpoints = vec![(HAS_STARTED.to_owned(), Vec::new())];
    store.commit(&Commit { checkpoints, durable: true, ..Commit::default() }).map(drop)
}

fn members(log: &ControlLog) -> Vec<Member> {
    let member = |node: &Node| Member {
        incarnation: node.incarnation,
        name: node.name.to_string(),
        region: node.region.to_string(),
        address: node.address.to_string(),
    };
    log.nodes().members().values().map(member).collect()
}

/// Analyzes the records that were archived without analysis under overload. The reference is weak,
/// because the data path owns the archive's actors, which hold this value.
pub(super) struct DeferredAnalysis {
    pub data: Weak<DataPath>,
    /// Whether some records may be from an untrusted listener. The archive does not say which.
    pub may_be_untrusted: bool,
}

impl Analyzer for DeferredAnalysis {
    fn analyze<'a>(
        &'a self,
        site: &'a str,
        stream: &'a Text,
        batches: &'a [PositionedBatch],
    ) -> BoxFuture<'a, Result<(), AnalysisError>> {
        Box::pin(async move {
            let data = self.data.upgrade().ok_or(AnalysisError::Stopped)?;
            let mut batches = Cow::Borrowed(batches);
            if self.may_be_untrusted {
                for positioned in batches.to_mut() {
                    positioned.batch.mark_untrusted();
                }
            }

            // An empty name means that the records were sent without a site.
            let site = Some(site).filter(|site| !site.is_empty());
            data.analyze(site, Priority::Normal, Durability::Region, &[(stream, &batches)])
                .await
                .map_err(|error| AnalysisError::Unavailable { reason: error.to_string() })
        })
    }
}
