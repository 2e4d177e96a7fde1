//! The writes and syncs of files that must survive a crash.
//!
//! Simulated processes use real files too, so reading and renaming need no replacement. A simulator
//! only has to learn of each change, so that it can fail it or undo it in a power cut.

pub use crate::simulation::FileChange;

use crate::simulation;
use std::fs::File;
use std::io;

/// Announces a change. The caller must not make it if this fails.
pub fn before_change(file: &File, change: FileChange) -> io::Result<()> {
    simulation::current().map_or(Ok(()), |simulation| simulation.before_change(file, change))
}

/// Like [`File::sync_all`].
pub fn sync_all(file: &File) -> io::Result<()> {
    simulation::current().map_or_else(|| file.sync_all(), |simulation| simulation.sync(file))
}

/// Like [`File::sync_data`].
pub fn sync_data(file: &File) -> io::Result<()> {
    simulation::current().map_or_else(|| file.sync_data(), |simulation| simulation.sync(file))
}
