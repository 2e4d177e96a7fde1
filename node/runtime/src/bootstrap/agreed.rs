//! What the cluster agreed not to report, for the detection of a node.

use actors::detection::current::Current;
use cluster::member::View;
use detection::exceptions::Exceptions;
use std::sync::{Arc, Mutex};
use threat::lock;

/// Reads exceptions from the control log, and makes them ready once for each change.
pub struct Agreed {
    view: View,
    held: Mutex<(u64, Arc<Exceptions>)>,
}

impl Agreed {
    /// Those of the cluster that this view is of.
    pub fn new(view: View) -> Self {
        Self { view, held: Mutex::default() }
    }
}

impl Current<Exceptions> for Agreed {
    fn now(&self) -> Arc<Exceptions> {
        let mut held = lock(&self.held);
        let changed = self.view.read(|log| {
            let agreed = log.exceptions();
            let is_new = agreed.changed() != held.0;
            is_new.then(|| (agreed.changed(), Exceptions::new(agreed.all().values().cloned())))
        });
        // A node that ends has no log any more, and goes on with what it had.
        if let Some(Some((at, exceptions))) = changed {
            *held = (at, Arc::new(exceptions));
        }
        Arc::clone(&held.1)
    }
}
