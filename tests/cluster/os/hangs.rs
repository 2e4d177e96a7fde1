//! Makes an actor of a simulated node hang, without an operator's order.

use actors::detection::ensemble::HANG_FAULT_POINT;
use actors::ports::Buggify;
use bootstrap::{Instrumentation, PROCESS_INSTRUMENTATION};
use std::path::PathBuf;
use std::sync::Arc;

/// With this environment variable, a node's `ensemble` actors hang on their next batch while the
/// file `NAME.hang` exists beside its configuration.
pub const VARIABLE: &str = "HANG_ON_REQUEST";

#[derive(Clone)]
struct HangFile(PathBuf);

impl Buggify for HangFile {
    fn fires(&self, point: &'static str) -> bool {
        point == HANG_FAULT_POINT && self.0.exists()
    }
}

impl Instrumentation for HangFile {
    fn fault_points(&self) -> Arc<dyn Buggify> {
        Arc::new(self.clone())
    }
}

/// Makes the calling process obey the file at `path`.
pub fn install(path: PathBuf) {
    assert!(PROCESS_INSTRUMENTATION.get().set(Arc::new(HangFile(path))).is_ok());
}
