//! Edits the text of a query when an analyst selects a value or a column.

use search::{Query, SUMMARY, TIME, quote};

/// The columns of events whose query has no `table`.
pub(super) const DEFAULT_COLUMNS: [&str; 2] = [TIME, SUMMARY];

/// A query that lists events, such as `user:ann | sort time | table time, host`. Its `table` is
/// held in `columns`, apart from the other commands.
struct Listing {
    filter: String,
    commands: Vec<String>,
    columns: Vec<String>,
}

impl Listing {
    /// Splits a query. Of an aggregation such as `class:dns | top domain`, only the filter is kept,
    /// so that the edited query lists the events that were counted.
    fn parse(text: &str) -> Option<Self> {
        let query = Query::parse(text).ok()?;
        let mut listing =
            Self { filter: query.filter().to_owned(), commands: Vec::new(), columns: Vec::new() };
        if !query.is_aggregation() {
            // Commands on events have no quoted text, so every bar separates two of them.
            let commands =
                query.text().trim_start().strip_prefix(query.filter())?.split('|').skip(1);
            listing.commands.extend(commands.map(|command| command.trim().to_owned()));
            listing.columns.extend(query.columns().iter().map(|column| column.name.clone()));
            listing.remove_command("table");
        }
        Some(listing)
    }

    fn remove_command(&mut self, name: &str) {
        self.commands.retain(|command| !command.to_lowercase().starts_with(name));
    }

    fn into_text(self) -> String {
        let mut parts = vec![if self.filter.is_empty() { "*".to_owned() } else { self.filter }];
        parts.extend(self.commands);
        if !self.columns.is_empty() && self.columns != DEFAULT_COLUMNS {
            parts.push(format!("table {}", self.columns.join(", ")));
        }
        parts.join(" | ")
    }
}

/// Applies `change` to a query. An invalid one stays as it is, so that the search reports its
/// error.
fn edit(query: &str, change: impl FnOnce(&mut Listing)) -> String {
    let Some(mut listing) = Listing::parse(query) else { return query.to_owned() };
    change(&mut listing);
    listing.into_text()
}

/// Returns the term that matches a field's value. An empty value matches events without the field.
pub(super) fn term(field: &str, value: &str) -> String {
    match value {
        "" => format!("NOT {field}:*"),
        _ => format!("{field}:{}", quote(value)),
    }
}

/// Narrows the filter by `term`. A filter with `OR` gets parentheses, because `AND` binds tighter.
pub fn add_term(query: &str, term: &str) -> String {
    edit(query, |listing| {
        let is_separator = |c: char| c.is_whitespace() || matches!(c, '(' | ')' | '"');
        let has_or = listing.filter.split(is_separator).any(|word| word.eq_ignore_ascii_case("or"));
        listing.filter = match listing.filter.as_str() {
            "" | "*" => term.to_owned(),
            filter if has_or => format!("({filter}) AND {term}"),
            filter => format!("{filter} AND {term}"),
        };
    })
}

/// Adds a column before the summary, or removes it if it is already shown.
pub fn toggle_column(query: &str, field: &str) -> String {
    edit(query, |Listing { columns, .. }| {
        if columns.is_empty() {
            columns.extend(DEFAULT_COLUMNS.map(String::from));
        }
        if let Some(index) = columns.iter().position(|name| name == field) {
            columns.remove(index);
        } else {
            let summary = columns.iter().position(|name| name == SUMMARY);
            columns.insert(summary.unwrap_or(columns.len()), field.to_owned());
        }
    })
}

/// Sorts by a field, or reverses the order if it is already ascending.
pub(super) fn toggle_sort(query: &str, field: &str) -> String {
    edit(query, |listing| {
        let ascending = format!("sort {field}");
        let is_ascending = listing.commands.contains(&ascending);
        listing.remove_command("sort");
        // Newest first is the default order, so descending time needs no command.
        if !is_ascending {
            listing.commands.insert(0, ascending);
        } else if field != TIME {
            listing.commands.insert(0, format!("sort -{field}"));
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn term_keeps_the_columns_but_not_an_aggregation() {
        assert_eq!(add_term("(a)OR\"|\" |table f", "g:1"), "((a)OR\"|\") AND g:1 | table f");
        assert_eq!(add_term("* | stats count by g | head 1", "g:1"), "g:1");
    }

    #[test]
    fn columns_and_order_toggle() {
        let added = toggle_column("a | head 5", "f");
        assert_eq!(added, "a | head 5 | table time, f, summary");
        assert_eq!(toggle_column(&added, "f"), "a | head 5");
        assert_eq!(toggle_sort(&toggle_sort("a | head 5", "f"), "f"), "a | sort -f | head 5");
    }
}
