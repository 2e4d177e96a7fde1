//! What several nodes do together: they reach one another, and agree on the control log.

pub mod consensus;
pub mod control;
pub mod coordinator;
pub mod fabric;
pub mod framing;
pub mod member;
pub mod replication;
pub mod rpc;
mod seldom;
pub mod tcp;
#[cfg(feature = "sim")]
pub mod testing;
pub mod topology;

/// A future whose code is in the crate that makes it. That of an `async fn` is compiled anew in
/// each crate that awaits it, with all that it awaits itself: what others call and what is large,
/// as consensus is, returns one of these.
pub type BoxFuture<'a, T> = std::pin::Pin<Box<dyn Future<Output = T> + Send + 'a>>;
