//! The syntax tree of a query, and its translation to Sigma.

mod canonical;
mod commands;
mod comparison;
mod fields;
pub(crate) mod filter;
mod parser;
mod steps;

pub(crate) use canonical::split_list_operator;
pub use canonical::{quote, quote_parts};
pub use fields::is_plain_field;

use crate::error::QueryError;
use crate::row::UNPARSED;
use crate::stats::Stats;
use crate::value::Direction;
use serde_json::Value;
use std::fmt::Write as _;
use steps::Step;

/// A parsed query.
#[derive(Debug)]
pub struct Query {
    pub(crate) terms: Vec<Term>,
    pub(crate) condition: Condition,
    pub(crate) pipeline: Pipeline,
    /// The names in terms such as `id=7`, which may be text rather than a comparison.
    pub(crate) optional_fields: Vec<String>,
    /// The part of `text` before the first bar.
    filter: String,
    /// The query in its canonical spelling.
    text: String,
}

/// The commands after the filter.
#[derive(Debug, Default)]
pub(crate) struct Pipeline {
    /// The order and the number of events, if there is no aggregation.
    pub order: Vec<(String, Direction)>,
    pub head: Option<usize>,
    pub stage: Option<Stage>,
    /// The commands after the aggregation.
    pub steps: Vec<Step>,
    /// The columns of the result. A plain list of events has none.
    pub columns: Vec<Column>,
}

/// A column of a query's result.
#[derive(Clone, Debug)]
pub struct Column {
    pub name: String,
    /// The field whose values it shows, unless it is computed.
    pub field: Option<String>,
}

/// A test of one field: an entry of a Sigma selection.
#[derive(Clone, Debug)]
pub(crate) struct Term {
    pub(crate) field: String,
    /// Empty, or a Sigma modifier such as `|contains`.
    pub(crate) modifier: &'static str,
    /// Alternatives. Strings have Sigma's wildcards and escapes.
    pub(crate) values: Vec<Value>,
}

/// A combination of terms, which are given by their indices.
pub(crate) type Condition = domain::boolean::Expression<usize>;

/// The aggregation after the bar.
#[derive(Clone, Debug)]
pub(crate) enum Stage {
    Count,
    Groups {
        fields: Vec<String>,
        limit: Option<usize>,
        is_rare: bool,
    },
    /// With the interval in seconds, if one was given.
    Timeline(Option<i64>),
    Stats(Stats),
}

impl Query {
    pub fn parse(text: &str) -> Result<Self, QueryError> {
        parser::parse(text)
    }

    /// Parses a query that was stored, or that another node has sent. Both happens only in the
    /// canonical spelling, so any other text comes from a release that read it differently.
    pub fn parse_stored(text: &str) -> Result<Self, QueryError> {
        const MISREAD: &str = "an earlier release misread it";

        let query = Self::parse(text).map_err(|error| QueryError(format!("{MISREAD}: {error}")))?;
        if query.text != text {
            return Err(QueryError(format!("{MISREAD}, and it now means `{}`", query.text)));
        }
        Ok(query)
    }

    /// Returns the query in the canonical spelling, which every release reads in the same way.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the canonical text of the filter, without the commands.
    pub fn filter(&self) -> &str {
        &self.filter
    }

    pub fn columns(&self) -> &[Column] {
        &self.pipeline.columns
    }

    pub const fn is_aggregation(&self) -> bool {
        self.pipeline.stage.is_some()
    }

    /// Returns the number of events that `head` asks for.
    pub const fn head(&self) -> Option<usize> {
        self.pipeline.head
    }

    /// Returns how many of the matching events the complete result lists, or 0 if their number
    /// does not tell.
    pub fn selected(&self, matched: u64) -> u64 {
        match self.head() {
            _ if self.is_aggregation() || self.pipeline.drops_duplicates() => 0,
            Some(head) => matched.min(head as u64),
            None => matched,
        }
    }

    /// Returns whether the query counts the records of failed logons.
    pub(crate) fn counts_failed_logons(&self) -> bool {
        let counts_records = match &self.pipeline.stage {
            Some(Stage::Stats(stats)) => stats.aggregates.iter().any(|own| own.field.is_none()),
            stage => stage.is_some(),
        };
        let has_term = |field: &str| self.terms.iter().find(|term| term.field == field);
        counts_records
            && has_term("status").is_some_and(|term| term.values == ["failure"])
            && has_term("failed_attempts").is_none()
    }

    pub const fn matches_all(&self) -> bool {
        self.terms.is_empty()
    }

    /// Returns a Sigma rule that matches the same events as the filter.
    pub fn to_rule(&self, title: &str, level: &str) -> Result<String, QueryError> {
        if self.matches_all() {
            return Err(QueryError("a rule needs a filter; this query matches everything".into()));
        }
        if self.is_aggregation() {
            return Err(QueryError(
                "a rule would alert on every matching event and ignore this aggregation; remove \
                 everything from the first `|`, or write a correlation rule for a threshold"
                    .into(),
            ));
        }

        if self.needs_unparsed_records() {
            return Err(QueryError(
                "rules do not see unparsed records, so this one would never fire; add a parser \
                 for them, and write the rule for its fields"
                    .into(),
            ));
        }

        let id = domain::entity::hash_bytes(title.as_bytes());
        let description = Value::from(format!("{SAVED_FROM}{}", self.filter));
        let mut rule = format!(
            "title: {}\nid: search-{id:016x}\ndescription: {description}\n\
             level: {level}\n{LOG_SOURCE}",
            Value::from(title)
        );
        for (index, term) in self.terms.iter().enumerate() {
            rule += &term.to_sigma(index);
        }
        let _ = writeln!(rule, "  condition: {}", sigma_condition(&self.condition));
        Ok(rule)
    }

    /// Returns whether no event that was parsed can match.
    fn needs_unparsed_records(&self) -> bool {
        let is_unparsed =
            |value: &Value| value.as_str().is_some_and(|text| text.eq_ignore_ascii_case(UNPARSED));
        let mut result_if_parsed = |index: usize| {
            let Term { field, values, .. } = &self.terms[index];
            let is_origin = matches!(field.as_str(), "product" | "log");
            (is_origin && values.iter().all(is_unparsed)).then_some(false)
        };
        filter::evaluate(&self.condition, &mut result_if_parsed) == Some(false)
    }
}

/// The start of the description of a rule that was saved from a search.
const SAVED_FROM: &str = "Saved from the search ";

/// Checks that a rule with this description does what the search from which it was saved means.
pub fn check_saved_rule(description: &str) -> Result<(), QueryError> {
    let Some(filter) = description.strip_prefix(SAVED_FROM) else { return Ok(()) };
    Query::parse_stored(filter)?.to_rule("", "").map(drop)
}

const LOG_SOURCE: &str = "logsource: {product: watchfire, category: any}\ndetection:\n";

impl Term {
    /// Writes the term as a Sigma selection. Its values are in JSON, which is valid YAML.
    fn to_sigma(&self, index: usize) -> String {
        let key = Value::from(format!("{}{}", self.field, self.modifier));
        let values = match &self.values[..] {
            [one] => one.clone(),
            all => all.into(),
        };
        format!("  term{}:\n    {key}: {values}\n", index + 1)
    }

    /// Returns a Sigma rule with only this term, so that the rule engine can evaluate it alone.
    pub(crate) fn to_rule(&self) -> String {
        format!("title: term\n{LOG_SOURCE}{}  condition: term1\n", self.to_sigma(0))
    }
}

fn sigma_condition(condition: &Condition) -> String {
    let (parts, operator) = match condition {
        Condition::Term(index) => return format!("term{}", index + 1),
        Condition::Not(inner) => return format!("not ({})", sigma_condition(inner)),
        Condition::All(parts) => (parts, " and "),
        Condition::Any(parts) => (parts, " or "),
    };
    parts.iter().map(sigma_operand).collect::<Vec<_>>().join(operator)
}

/// Formats an operand of `and` or `or`, in parentheses if it has operands of its own.
fn sigma_operand(condition: &Condition) -> String {
    let text = sigma_condition(condition);
    match condition {
        Condition::Term(_) | Condition::Not(_) => text,
        Condition::All(_) | Condition::Any(_) => format!("({text})"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Filter, unparsed_event};
    use domain::event::Value as Field;
    use proptest::prelude::*;
    use rules::{EventView, WindowValues};

    fn matches(query: &str, value: Field) -> bool {
        let mut event = unparsed_event(Default::default(), "");
        event.extra.push(("f".into(), value));
        let filter = Filter::compile(&Query::parse(query).unwrap()).unwrap();
        filter.matches(&EventView::new(&event, &WindowValues::default(), b"GET /a b"))
    }

    #[test]
    fn operators_have_their_usual_meaning() {
        for (query, expected) in [
            ("f:5 OR f:6 AND f:7", true),
            ("(f:5 OR f:6) f:7", false),
            ("not f:(1 or 5)", false),
            ("f:[5 TO 9] f:{4 TO *] f:<=5", true),
            ("f:[1 TO 5}", false),
            ("f:* NOT g:* NOT g:1", true),
            ("\"/A B\" g*a", true),
            ("http://a", false),
            ("f=5 f==5 f = 5 f!=6 f>4 f <= 5 f=(4 OR 5)", true),
            ("f!=5 OR g!=5 OR f>5", false),
            (r#"f=~"^[4-6]$" raw_record=~"^get /(a|z)\s""#, true),
        ] {
            assert_eq!(matches(query, Field::Int(5)), expected, "{query}");
        }
        let address = || Field::Text("2001:db8::1".into());
        assert!(matches("f:(2001:0DB8:0::1)", address()) && matches("f:2001:db8::/32", address()));
    }

    #[test]
    fn line_break_in_a_quoted_value_matches() {
        let script = "a\r\nb *";
        assert!(matches(&format!("f:{}", quote(script)), Field::Text(script.into())));
    }

    #[test]
    fn rule_needs_records_that_were_parsed() {
        let is_rule = |query| Query::parse(query).unwrap().to_rule("t", "low").is_ok();
        assert!(!is_rule("product:unparsed") && !is_rule("a log=Unparsed"));
        assert!(is_rule("a NOT product:unparsed") && is_rule("a OR product:unparsed"));
    }

    #[test]
    fn mistakes_are_named() {
        for (query, reason) in [
            ("a OR", "ends where"),
            ("a)", "no opening"),
            ("\"a", "not closed"),
            ("f:[1 2]", "write a range"),
            ("f:>x", "needs numbers"),
            ("f:10.0.0.0/33", "invalid network"),
            ("window.src.age:1", "backtest"),
            ("dst_port>x", "needs numbers"),
            ("port:ssh", "is a number"),
            ("f:[9 TO 1]", "is empty"),
            ("f:/a.c/", r#"f=~"a.c""#),
            ("a | sum f", "unknown command"),
            ("a | stats median(f)", "unknown function"),
            ("a | stats sum", "needs a field"),
            ("a | stats count by f | where n > 1", "the columns are f, count"),
            ("a | stats count, dc(f) as count", "two columns"),
            ("a | top f | count", "at most one aggregation"),
            ("a | head 5 | count", "directly after the filter"),
            ("a | head 5 | sort f", "before `head`"),
            ("a | head 10001", "at most 10000"),
            ("a | where f > 1", "in the filter"),
            ("a | top port", "one of src_port, dst_port"),
            (&"(".repeat(100), "nested"),
        ] {
            let error = Query::parse(query).unwrap_err().0;
            assert!(error.contains(reason), "{query}: {error}");
        }
    }

    proptest! {
        #[test]
        fn quoted_value_matches_only_itself(value in r#"[a-c*?\\" (|:<\[é]{1,8}"#) {
            let query = format!("f:{}", quote(&value));
            prop_assert!(matches(&query, Field::Text(value.as_str().into())), "{query}");
            let longer = format!("{value}a");
            prop_assert!(!matches(&query, Field::Text(longer.into())), "{query}");
        }

        #[test]
        fn any_text_is_a_query_or_an_error(text in r#"(f:|NOT | OR |[a1=!*()|"\\\[\] >é]){0,12}"#) {
            if let Ok(query) = Query::parse(&text) {
                prop_assert!(Filter::compile(&query).is_ok(), "{text}");
            }
        }
    }
}
