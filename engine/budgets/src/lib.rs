//! Measures untrusted content before it is loaded, so that a small file cannot take large
//! resources.
//!
//! [`yaml::check`] bounds nesting and aliases, and [`patterns::compiled_size`] estimates the memory
//! of a regular expression. Both take time in proportion to the text.

pub mod patterns;
pub mod yaml;
