//! Boolean expressions, and the precedence parser that searches, playbook conditions and STIX
//! patterns share. `OR` has the lowest precedence, then `AND`, then `NOT`.

/// Terms of type `T`, combined with `AND`, `OR` and `NOT`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expression<T> {
    Term(T),
    Not(Box<Self>),
    /// Holds if it is empty.
    All(Vec<Self>),
    Any(Vec<Self>),
}

impl<T> Expression<T> {
    /// Joins `parts` with `AND`. A single part stands for itself.
    pub fn all(mut parts: Vec<Self>) -> Self {
        if parts.len() == 1 { parts.remove(0) } else { Self::All(parts) }
    }

    /// Joins `parts` with `OR`. A single part stands for itself.
    pub fn any(mut parts: Vec<Self>) -> Self {
        if parts.len() == 1 { parts.remove(0) } else { Self::Any(parts) }
    }

    /// Tests terms from left to right until the result is known or a test returns an error.
    pub fn try_holds<E>(&self, test: &impl Fn(&T) -> Result<bool, E>) -> Result<bool, E> {
        match self {
            Self::Term(term) => test(term),
            Self::Not(inner) => Ok(!inner.try_holds(test)?),
            Self::All(parts) => {
                parts.iter().try_fold(true, |holds, part| Ok(holds && part.try_holds(test)?))
            }
            Self::Any(parts) => {
                parts.iter().try_fold(false, |holds, part| Ok(holds || part.try_holds(test)?))
            }
        }
    }

    /// Tests terms from left to right until the result is known.
    pub fn holds(&self, test: impl Fn(&T) -> bool) -> bool {
        let Ok(holds) = self.try_holds::<std::convert::Infallible>(&|term| Ok(test(term)));
        holds
    }

    /// Returns the terms from left to right.
    pub fn terms(&self) -> Vec<&T> {
        match self {
            Self::Term(term) => vec![term],
            Self::Not(inner) => inner.terms(),
            Self::All(parts) | Self::Any(parts) => parts.iter().flat_map(Self::terms).collect(),
        }
    }
}

/// A Boolean operator, however a language spells it.
#[derive(Clone, Copy, Debug)]
pub enum Connective {
    Or,
    And,
    Not,
}

/// The context that an expression inherits from those around it. The default is the top level.
#[derive(Clone, Copy, Debug, Default)]
pub struct Scope<'a> {
    pub depth: usize,
    /// The field of an enclosing `field:(…)`, in the languages that have this form.
    pub field: Option<&'a str>,
}

impl<'a> Scope<'a> {
    /// Returns the scope one level further in.
    pub const fn nested(self) -> Self {
        Self { depth: self.depth + 1, ..self }
    }

    /// Returns the scope one level further in, where values belong to `field`.
    pub const fn nested_in(self, field: &'a str) -> Self {
        Self { field: Some(field), ..self.nested() }
    }
}

/// The result of parsing an expression in the language `G`.
pub type Parsed<G> = Result<Expression<<G as Grammar>::Term>, <G as Grammar>::Error>;

/// The tokens, terms and errors of a language. Start parsing with [`Self::disjunction`].
pub trait Grammar {
    type Term;
    type Error;

    /// The greatest [`Scope::depth`] of an operand, which bounds the recursion.
    const MAX_DEPTH: usize;

    /// Returns the error for an operand beyond [`Self::MAX_DEPTH`].
    fn too_deep() -> Self::Error;

    /// Returns whether `connective` comes next, written or implied, and consumes it if so.
    fn accept_connective(&mut self, connective: Connective) -> bool;

    /// Parses a term or a group. It must pass a nested scope when it recurses.
    fn primary(&mut self, scope: Scope<'_>) -> Parsed<Self>;

    /// Parses conjunctions joined by `OR`, and leaves the input that follows them.
    fn disjunction(&mut self, scope: Scope<'_>) -> Parsed<Self> {
        let mut parts = vec![self.conjunction(scope)?];
        while self.accept_connective(Connective::Or) {
            parts.push(self.conjunction(scope)?);
        }
        Ok(Expression::any(parts))
    }

    /// Parses operands joined by `AND`.
    fn conjunction(&mut self, scope: Scope<'_>) -> Parsed<Self> {
        let mut parts = vec![self.unary(scope)?];
        while self.accept_connective(Connective::And) {
            parts.push(self.unary(scope)?);
        }
        Ok(Expression::all(parts))
    }

    /// Parses one operand, with any `NOT` before it.
    fn unary(&mut self, scope: Scope<'_>) -> Parsed<Self> {
        if scope.depth > Self::MAX_DEPTH {
            return Err(Self::too_deep());
        }
        if self.accept_connective(Connective::Not) {
            return Ok(Expression::Not(Box::new(self.unary(scope.nested())?)));
        }
        self.primary(scope)
    }
}
