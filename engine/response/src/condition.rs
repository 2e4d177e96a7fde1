//! Conditions of if and while steps. Accepts STIX patterns and the looser syntax common in
//! playbooks, which omits brackets and allows variables on both sides.
//!
//! ```text
//! [__status__:value = 'open' AND __score__:value > 50] OR __address__:value ISSUBSET '10.0.0.0/8'
//! ```
//!
//! An unset variable is not equal to, less than or greater than any value. Temporal operators
//! (`FOLLOWEDBY`, `WITHIN`, `REPEATS`) are not supported.

mod compare;
mod parse;

use crate::values::{self, Segment, VariableScope, names, segments};
use compare::ResolvedOperand;

/// Maximum length of a condition. Real ones are a line or two.
pub const MAX_CONDITION_BYTES: usize = 4 << 10;

/// Maximum nesting of parentheses, brackets and `NOT`, far above any readable condition.
pub const MAX_DEPTH: usize = 32;

/// An error from parsing or evaluating a condition.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    #[error("at character {at}: {expected}")]
    Syntax {
        /// One-based character position.
        at: usize,
        expected: &'static str,
    },
    #[error("the condition is longer than {MAX_CONDITION_BYTES} bytes")]
    TooLong,
    #[error("the condition is nested more than {MAX_DEPTH} levels deep")]
    TooDeep,
    #[error(transparent)]
    Value(#[from] values::Error),
    #[error("pattern {0:?} is invalid or too complex")]
    Expression(String),
    /// An operand of `ISSUBSET` or `ISSUPERSET` is not a network.
    #[error("invalid network {0:?}: use a form such as 10.0.0.0/8")]
    Network(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operator {
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    In,
    Like,
    Matches,
    Subset,
    Superset,
}

/// An operand: text that may contain variable references.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Operand {
    text: String,
    quoted: bool,
}

/// A parsed condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition(Expression);

type Expression = domain::boolean::Expression<Test>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Test {
    Exists(Operand),
    /// A bare operand, which holds if its value is `true`.
    Truthy(Operand),
    /// The right side has several operands only for `IN`.
    Compare(Operand, Operator, Vec<Operand>),
}

impl Condition {
    pub fn parse(text: &str) -> Result<Self, Error> {
        parse::condition(text).map(Self)
    }

    pub fn evaluate(&self, scope: &VariableScope<'_>) -> Result<bool, Error> {
        self.0.try_holds(&|test| test.evaluate(scope))
    }

    pub fn variables(&self) -> Vec<&str> {
        let operands = self.0.terms().into_iter().flat_map(Test::operands);
        operands.flat_map(|operand| names(&operand.text)).collect()
    }
}

impl Test {
    fn operands(&self) -> Vec<&Operand> {
        match self {
            Self::Exists(operand) | Self::Truthy(operand) => vec![operand],
            Self::Compare(left, _, right) => std::iter::once(left).chain(right).collect(),
        }
    }

    fn evaluate(&self, scope: &VariableScope<'_>) -> Result<bool, Error> {
        match self {
            Self::Exists(operand) => Ok(operand.resolve(scope)?.is_some()),
            Self::Truthy(operand) => {
                let resolved = operand.resolve(scope)?;
                Ok(resolved.is_some_and(|value| value.text.eq_ignore_ascii_case("true")))
            }
            Self::Compare(left, operator, right) => {
                let left = left.resolve(scope)?;
                let right: Result<Vec<_>, _> =
                    right.iter().map(|operand| operand.resolve(scope)).collect();
                compare::evaluate(left.as_ref(), *operator, &right?)
            }
        }
    }
}

impl Operand {
    /// Substitutes the variables. Returns `None` if one of them is unset.
    fn resolve(&self, scope: &VariableScope<'_>) -> Result<Option<ResolvedOperand>, Error> {
        let mut resolved =
            ResolvedOperand { text: String::new(), kind: String::new(), quoted: self.quoted };
        let pieces = segments(&self.text);
        for piece in &pieces {
            match piece {
                Segment::Text(text) => resolved.text.push_str(text),
                Segment::Value(name) => {
                    let variable = scope.get(name);
                    let variable =
                        variable.ok_or_else(|| values::Error::Undeclared((*name).to_owned()))?;
                    let Some(value) = &variable.value else { return Ok(None) };
                    resolved.text.push_str(value);
                    // Only an operand that is just one variable has that variable's type.
                    if pieces.len() == 1 {
                        resolved.kind.clone_from(&variable.kind);
                    }
                }
            }
        }
        Ok(Some(resolved))
    }
}

#[cfg(test)]
mod tests;
