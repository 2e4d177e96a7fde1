//! The receiver: the node that decodes a source's bytes, accounts for its records, and forwards
//! the events to the owner of their site. Start reading at `ingest`.

pub mod accounting;
pub mod budget;
pub(crate) mod ingest;
pub mod quality;
mod quota;
pub mod semaphores;
