//! The fixtures that the three tiers of process tests share.

#![allow(dead_code, reason = "each tier uses only some of the fixtures")]

pub mod cluster;
pub mod command;
pub mod conn;
pub mod http;
pub mod logs;
pub mod mock;
pub mod nodes;
pub mod ports;
pub mod queries;
pub mod scenarios;
pub mod session;
pub mod three_nodes;
pub mod up;
pub mod wait;
pub mod wiretap;
