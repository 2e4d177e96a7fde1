//! Supplies a node's detection with the cluster's committed exceptions.

use actors::detection::provider::ValueProvider;
use cluster::member::ControlLogReader;
use detection::exceptions::Exceptions;
use domain::lock;
use std::sync::{Arc, Mutex};

/// Reads exceptions from the control log and compiles them once per change.
pub struct ClusterExceptions {
    view: ControlLogReader,
    cached: Mutex<CompiledExceptions>,
}

#[derive(Default)]
struct CompiledExceptions {
    version: u64,
    exceptions: Arc<Exceptions>,
}

impl ClusterExceptions {
    pub fn new(view: ControlLogReader) -> Self {
        Self { view, cached: Mutex::default() }
    }
}

impl ValueProvider<Exceptions> for ClusterExceptions {
    fn current(&self) -> Arc<Exceptions> {
        let mut cached = lock(&self.cached);
        let changed = self.view.read(|log| {
            let committed = log.exceptions();
            let copy = || committed.all().values().cloned().collect::<Vec<_>>();
            (committed.changed() != cached.version).then(|| (committed.changed(), copy()))
        });

        // During shutdown the log is gone, so keep the cached value.
        if let Some(Some((version, exceptions))) = changed {
            let exceptions = Arc::new(search::compile_exceptions(exceptions));
            *cached = CompiledExceptions { version, exceptions };
        }
        Arc::clone(&cached.exceptions)
    }
}
