//! Compiles the filters of exceptions, which therefore cover exactly what a search finds.

use crate::error::QueryError;
use crate::query::Query;
use crate::query::filter::Filter;
use detection::exceptions::{EventFilter, Exceptions};
use domain::Event;
use domain::exception::Exception;
use rules::{EventView, WindowValues};
use std::sync::Arc;

/// Checks the filter of a new exception, and returns the text to store.
pub fn canonical_filter(text: &str) -> Result<String, QueryError> {
    let query = Query::parse(text)?;
    compile(&query)?;
    Ok(query.filter().to_owned())
}

/// Compiles the filter of an exception, which has no commands and must select something.
fn compile(query: &Query) -> Result<Filter, QueryError> {
    if query.filter() != query.text().trim() {
        return Err(QueryError("the filter of an exception cannot have commands after `|`".into()));
    }
    if query.matches_all() {
        return Err(QueryError("the filter matches every event; leave it out or narrow it".into()));
    }
    Filter::compile(query)
}

/// Prepares stored exceptions for matching. One whose filter was misread when it was stored
/// suppresses nothing, because its corrected meaning has not been reviewed.
pub fn compile_exceptions(all: impl IntoIterator<Item = Exception>) -> Exceptions {
    Exceptions::new(all, |text| Some(Arc::new(compile(&Query::parse_stored(text).ok()?).ok()?)))
}

/// Explains why a stored exception suppresses nothing, if its filter is the cause.
pub fn why_inactive(exception: &Exception) -> Option<String> {
    let error = Query::parse_stored(exception.filter.as_deref()?).err()?;
    Some(format!("check its filter, add it again and remove this one: {error}"))
}

impl EventFilter for Filter {
    fn matches_event(&self, event: &Event, raw: &[u8]) -> bool {
        // As in a search, the event has no counts of recent activity.
        self.matches(&EventView::new(event, &WindowValues::default(), raw))
    }
}
