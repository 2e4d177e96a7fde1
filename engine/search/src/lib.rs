//! Searches over events: the query language, the rows of the archive, results and backtests.
//!
//! A [`Query`] is a filter and a pipeline of commands. Each term of the filter becomes a Sigma
//! selection, which the rule engine evaluates, so a search and the rule saved from it agree. A
//! [`Collector`] accumulates the matches of one thread or node, and collectors merge.
//!
//! Files, Parquet and the fan-out to other nodes are in the `archive` crate. Start with [`Query`].

mod backtest;
mod collector;
mod coverage;
mod csv;
mod error;
mod event;
mod exceptions;
pub mod findings;
mod hints;
mod json_only;
mod message_size;
mod plan;
mod query;
mod replay;
mod response;
mod row;
mod shape;
mod stats;
mod time;
mod value;

pub use backtest::{
    Backtest, BacktestReport, BacktestRequest, BacktestSubject, HitCount, PastMatch,
};
pub use collector::extension::{CollectorExtension, GoalExtension, Match};
pub use collector::{Collector, Goal, Rank};
pub use coverage::{Coverage, source_key};
pub use error::QueryError;
pub use event::FoundEvent;
pub use exceptions::{canonical_filter, compile_exceptions, why_inactive};
pub use hints::FieldCensus;
pub use plan::Search;
pub use query::filter::{Filter, Operand, Predicate};
pub use query::{Column, Query, check_saved_rule, is_plain_field, quote, quote_parts};
pub use replay::Replay;
pub use response::{DEFAULT_EVENTS, Gap, MAX_EVENTS, SearchRequest, SearchResponse, Table};
pub use row::{
    IRREGULAR, KEYS, Key, Restorer, Row, StoredRow, TABLE_HEADER, UNDATED, UNPARSED, field_text,
    is_undated, rejected_event, unparsed_event, value_text,
};
pub use shape::{FieldEncoder, FieldValues, Location, Shape, Slot, ValueKind};
pub use time::{TimeRange, format_time, parse_duration};
pub use value::{SUMMARY, TIME, cell_text, cell_value, column_value, field_value};

#[cfg(test)]
testkit::install_content!();
