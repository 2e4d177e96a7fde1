//! The parts of the HTTP server that do not depend on its routes: connections, limits, errors,
//! idempotency, password hashing, access to the control log and the buffer of stream events.
//!
//! Routes and access control are left to `api`. Start with [`server`].

pub mod assets;
pub mod auth_schemes;
pub mod body;
pub mod client;
pub mod control;
pub mod cursor;
pub mod hub;
pub mod idempotency;
pub mod limits;
pub mod one_time_codes;
pub mod openapi;
pub mod passwords;
pub mod problem;
pub mod rate_limit;
pub mod server;
pub mod shared_read;
pub mod stream_filter;
