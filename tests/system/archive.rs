//! Tests of the archive that need a real machine.

mod replay;
mod storage;
