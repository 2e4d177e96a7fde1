//! Adds the logs that appear while a run follows a directory.

use crate::{RunInput, RunRequest};
use actors::ports::Clock;
use domain::SourceNames;
use host::InputLocation;
use pipeline::inputs::{Error, Input, follow_position};
use pipeline::reader::{InputOpener, InputScanner};
use std::sync::Arc;
use std::time::Duration;
use store::Store;

/// Looks for new logs.
pub struct LogFinder {
    pub interval: Duration,
    /// Returns the logs that it has not returned before.
    pub scan: Box<dyn FnMut() -> Vec<RunInput> + Send + Sync>,
}

/// Takes the request's finder, and returns a scanner that opens what it finds.
pub(crate) fn scanner(
    request: &mut RunRequest,
    store: Option<Arc<Store>>,
    names: &SourceNames,
    clock: &Arc<dyn Clock>,
) -> Option<InputScanner> {
    let LogFinder { interval, mut scan } = request.new_logs.take()?;
    let options = request.options.clone();
    let names = names.clone();
    let clock = Arc::clone(clock);
    let mut due_at = clock.now() + interval;

    Some(Box::new(move || {
        let mut openers: Vec<InputOpener> = Vec::new();
        if clock.now() < due_at {
            return openers;
        }
        due_at = clock.now() + interval;

        for RunInput { location, .. } in scan() {
            let name = location.to_string();
            let InputLocation::File(path) = location else { continue };
            let id = names.add(name.as_str().into());
            let options = options.clone();
            let store = store.clone();

            openers.push(Box::new(move || {
                let open = || {
                    let stored = store.map(|store| follow_position(&store, &path)).transpose();
                    let stored = stored.map_err(|error| Error::Position(error.to_string()))?;
                    Input::follow(id, &path, &options, stored.flatten().as_deref())
                };
                open().map_err(|error| (name, error))
            }));
        }
        openers
    }))
}
