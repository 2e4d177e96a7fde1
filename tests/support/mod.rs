//! The fixtures that all tests of the program share. They reach the operating system through
//! `crate::os`, which is the host or a simulation.

#![allow(dead_code, reason = "each tier uses only some of the fixtures")]

pub mod cluster;
pub mod command;
pub mod conn;
pub mod files;
pub mod http;
pub mod logs;
pub mod mock;
pub mod nodes;
pub mod ports;
pub mod queries;
pub mod scenarios;
pub mod session;
pub mod three_nodes;
pub mod wait;
pub mod wiretap;
pub mod write_load;
