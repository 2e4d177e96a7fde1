//! The points at which a chaos experiment observes and tunes a node.

use actors::detection::observer::{NoopObserver, VerdictObserver};
use actors::ports::{Buggify, NoFaults};
use cluster::member::MemberDeps;
use cluster::topology::ClusterView;
use domain::SourceNames;
use platform::process::ProcessLocal;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

/// Hooks into the default tenant. They add observers and change timings, and replace no part.
pub trait Instrumentation: Send + Sync {
    /// Changes the settings from which the node's cluster member is started.
    fn adjust_member(&self, deps: MemberDeps) -> MemberDeps {
        deps
    }

    /// Returns the observer that is shown each verdict of the pipeline.
    fn verdict_observer(
        &self,
        _sources: &SourceNames,
        _view: &Arc<dyn ClusterView>,
    ) -> Arc<dyn VerdictObserver> {
        Arc::new(NoopObserver)
    }

    /// Returns the switches through which faults are injected inside the actors.
    fn fault_points(&self) -> Arc<dyn Buggify> {
        Arc::new(NoFaults)
    }

    fn checkpoint_interval(&self) -> Duration {
        datapath::limits::CHECKPOINT_INTERVAL
    }
}

/// Leaves the node as it runs in production.
pub struct NoInstrumentation;

impl Instrumentation for NoInstrumentation {}

/// The hooks for all tenants of a node that a test starts through the command line.
pub static PROCESS_INSTRUMENTATION: ProcessLocal<OnceLock<Arc<dyn Instrumentation>>> =
    ProcessLocal::new(OnceLock::new);

/// Returns [`PROCESS_INSTRUMENTATION`], which production leaves unset.
pub fn process_instrumentation() -> Arc<dyn Instrumentation> {
    let installed = PROCESS_INSTRUMENTATION.get();
    Arc::clone(installed.get_or_init(|| Arc::new(NoInstrumentation)))
}
