//! Connects events by their cause, into [activities](domain::activity).
//!
//! [`Activities::place`] finds the activity of an event. It follows a process to its parent, to the
//! process that injected into it, or to the step that planted its program or created its service.
//! It follows an identity through logon IDs, `su`, assumed roles and impersonation. A tree starts
//! below a *launcher*, such as `explorer.exe`, which starts programs for everyone and so links
//! nothing.
//!
//! The caller then reports the event as a match or as a plain step. Each activity remembers its
//! latest plain steps, which join the timeline of a finding once the activity is confirmed.
//! [`Routines`] tells which matches are usual.
//!
//! Start reading at `placement.rs`. An activity continues on another host only if that runs a file
//! which it named. All other links between hosts are derived in `incidents`.

mod activity;
mod checkpoint;
mod commands;
mod evidence;
mod key;
mod lineage;
mod news;
mod placement;
mod programs;
mod record;
mod routines;
mod table;

pub use activity::Evidence;
pub use checkpoint::SavedEntry;
pub use commands::url_hosts;
pub use news::{FiledTerm, News};
pub use placement::Placement;
pub use programs::is_system_path;
pub use routines::Routines;
pub use table::Activities;

#[cfg(test)]
mod tests;
