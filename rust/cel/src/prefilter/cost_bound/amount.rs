//! Arithmetic on numbers that depend on the sizes of values in a record.

use std::hash::Hash;

use foldhash::HashMap;

/// The index of a [`Term`].
pub(super) type TermId = u32;

/// The index of a [`Path`].
pub(super) type PathId = u32;

/// A step of a formula. Its operands come before it. Results saturate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Term {
    /// The most elements or entries of a value at a path.
    Len(PathId),
    /// As `Len`, but also the most bytes of a string.
    Size(PathId),
    Binary(Operator, Amount, Amount),
}

impl Term {
    /// The term with other indexes, which are listed by the present ones.
    pub(super) fn renumbered(self, terms: &[TermId], paths: &[PathId]) -> Term {
        match self {
            Term::Len(path) => Term::Len(renumber(path, paths)),
            Term::Size(path) => Term::Size(renumber(path, paths)),
            Term::Binary(operator, a, b) => Term::Binary(operator, a.renumbered(terms), b.renumbered(terms)),
        }
    }
}

fn renumber(index: u32, indexes: &[u32]) -> u32 {
    indexes.get(index as usize).copied().unwrap_or(u32::MAX)
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Operator {
    Sum,
    Product,
    Quotient,
    Min,
    Max,
}

impl Operator {
    pub(super) fn apply(self, a: u64, b: u64) -> u64 {
        match self {
            Operator::Sum => a.saturating_add(b),
            Operator::Product => a.saturating_mul(b),
            Operator::Quotient => a.checked_div(b).filter(|_| a < u64::MAX).unwrap_or(u64::MAX),
            Operator::Min => a.min(b),
            Operator::Max => a.max(b),
        }
    }
}

/// A set of values in the records. Its parent comes before it.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) enum Path {
    /// Any value in them, or a short one that the caller has beside them.
    Any,
    Root(u32),
    ParamRoot,
    Field(PathId, Box<str>),
    /// The elements of lists, and the keys and values of maps.
    Element(PathId),
}

impl Path {
    /// As [`Term::renumbered`].
    pub(super) fn renumbered(self, paths: &[PathId]) -> Path {
        match self {
            Path::Field(parent, name) => Path::Field(renumber(parent, paths), name),
            Path::Element(parent) => Path::Element(renumber(parent, paths)),
            other => other,
        }
    }
}

/// An upper bound: a constant plus a term.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Amount {
    pub(super) constant: u64,
    pub(super) term: Option<TermId>,
}

impl Amount {
    pub(super) const UNBOUNDED: Amount = Amount::of(u64::MAX);

    pub(super) const fn of(constant: u64) -> Amount {
        Amount { constant, term: None }
    }

    pub(super) fn is_unbounded(self) -> bool {
        self.constant == u64::MAX
    }

    /// As [`Term::renumbered`].
    pub(super) fn renumbered(self, terms: &[TermId]) -> Amount {
        Amount { term: self.term.map(|term| renumber(term, terms)), ..self }
    }

    #[inline]
    pub(super) fn compute(self, term: impl FnOnce(TermId) -> Option<u64>) -> Option<u64> {
        Some(self.constant.saturating_add(self.term.map_or(Some(0), term)?))
    }

    pub(super) fn plus(self, constant: u64) -> Amount {
        Amount { constant: self.constant.saturating_add(constant), ..self }
    }
}

/// A list in which equal items are stored once.
pub(super) struct Interned<T> {
    pub(super) items: Vec<T>,
    indexes: HashMap<T, u32>,
}

impl<T> Default for Interned<T> {
    fn default() -> Self {
        Interned { items: Vec::new(), indexes: HashMap::default() }
    }
}

impl<T: Clone + Eq + Hash> Interned<T> {
    pub(super) fn add(&mut self, item: T) -> u32 {
        *self.indexes.entry(item).or_insert_with_key(|item| {
            self.items.push(item.clone());
            self.items.len() as u32 - 1
        })
    }
}

/// The terms and paths of amounts. No result is less than the exact one.
#[derive(Default)]
pub(super) struct Amounts {
    pub(super) terms: Interned<Term>,
    pub(super) paths: Interned<Path>,
}

impl Amounts {
    pub(super) fn of_term(&mut self, term: Term) -> Amount {
        Amount { constant: 0, term: Some(self.terms.add(term)) }
    }

    pub(super) fn sum(&mut self, a: Amount, b: Amount) -> Amount {
        self.by_parts(Operator::Sum, a, b)
    }

    pub(super) fn max(&mut self, a: Amount, b: Amount) -> Amount {
        self.by_parts(Operator::Max, a, b)
    }

    /// Combines the constants and the terms separately, which keeps constants out of the formula.
    fn by_parts(&mut self, operator: Operator, a: Amount, b: Amount) -> Amount {
        let term = match (a.term, b.term) {
            (Some(_), Some(_)) if a.term != b.term || operator == Operator::Sum => {
                Some(self.terms.add(Term::Binary(operator, Amount { constant: 0, ..a }, Amount { constant: 0, ..b })))
            }
            (a, b) => a.or(b),
        };
        Amount { constant: operator.apply(a.constant, b.constant), term }
    }

    pub(super) fn product(&mut self, a: Amount, b: Amount) -> Amount {
        match (a.term, b.term) {
            _ if a.is_unbounded() || b.is_unbounded() => Amount::UNBOUNDED,
            (None, None) => Amount::of(a.constant.saturating_mul(b.constant)),
            _ if b == Amount::of(0) => b,
            _ if b == Amount::of(1) => a,
            _ => self.of_term(Term::Binary(Operator::Product, a, b)),
        }
    }

    pub(super) fn min(&mut self, a: Amount, b: Amount) -> Amount {
        match (a.term, b.term) {
            _ if a.is_unbounded() => b,
            _ if b.is_unbounded() => a,
            (None, None) => Amount::of(a.constant.min(b.constant)),
            // Constants are short, and need no measuring.
            (None, Some(_)) => a,
            (Some(_), None) => b,
            (Some(_), Some(_)) => self.of_term(Term::Binary(Operator::Min, a, b)),
        }
    }

    /// `⌈size / divisor⌉` as Go computes it: in floating point, where `0.1 · 30` is more than 3.
    pub(super) fn fraction(&mut self, size: Amount, divisor: u64) -> Amount {
        match size.term {
            _ if size.is_unbounded() => size,
            None => Amount::of(size.constant / divisor + 1),
            Some(_) => self.of_term(Term::Binary(Operator::Quotient, size, Amount::of(divisor))).plus(1),
        }
    }
}
