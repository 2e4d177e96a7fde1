//! Supplies a node's detection with the cluster's committed exceptions.

use actors::detection::current::Current;
use cluster::member::View;
use detection::exceptions::Exceptions;
use std::sync::{Arc, Mutex};
use threat::lock;

/// Reads exceptions from the control log and compiles them once per change.
pub struct Agreed {
    view: View,
    held: Mutex<(u64, Arc<Exceptions>)>,
}

impl Agreed {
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
        // During shutdown the log is gone, so keep the cached value.
        if let Some(Some((at, exceptions))) = changed {
            *held = (at, Arc::new(exceptions));
        }
        Arc::clone(&held.1)
    }
}
