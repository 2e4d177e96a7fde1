//! Tests of the archive in a cluster: storage, search and replay.

mod counts;
mod full;
mod pages;
mod queries;
mod repair;
mod replay;
mod storage;
