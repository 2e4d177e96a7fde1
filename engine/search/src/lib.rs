//! Searches over events: the query language, the rows of the archive, results and backtests.
//!
//! A [`Query`] is a filter and an optional aggregation. Each term of the filter becomes a Sigma
//! selection, which the rule engine evaluates, so a search and the rule saved from it agree. A
//! [`Collector`] accumulates the matches of one thread or node, and collectors merge.
//!
//! Files, Parquet and the fan-out to other nodes are in the `archive` crate. Start with [`Query`].

mod backtest;
mod collector;
mod coverage;
mod error;
mod event;
mod filter;
mod json_only;
mod query;
mod replay;
mod response;
mod row;
mod time;

pub use backtest::{Backtest, BacktestReport, BacktestRequest, BacktestSubject, HitCount};
pub use collector::{Collector, Goal, Rank};
pub use coverage::{Coverage, source_key};
pub use error::QueryError;
pub use event::FoundEvent;
pub use filter::{Filter, Operand, Predicate};
pub use query::{Query, quote};
pub use replay::Replay;
pub use response::{Gap, Search, SearchRequest, SearchResponse, Table};
pub use row::{
    IRREGULAR, KEYS, Key, Restorer, Row, StoredRow, UNPARSED, field_text, unparsed_event,
};
pub use time::{TimeRange, format_time, parse_duration};
