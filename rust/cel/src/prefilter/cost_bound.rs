//! An upper bound of what expressions can cost, so that a prefilter need not count it.
//!
//! The bound is a [formula](CostFormula) over the sizes of values in the record. For most records, the largest list and
//! the largest value are enough to see that it is within the limit: see [`CostBound`]. For the others, the values that
//! the formula names are measured.

mod amount;
mod estimator;
mod formula;
mod measure;
mod size;

pub use formula::CostFormula;
pub(super) use measure::{FormulaPool, Formulas, Measurements};

use super::{Input, Inputs};
use crate::plan::Program;
use crate::record::Record;
use amount::{Path, Term};

/// Maximum size of an input that is not in a record, such as the name of a request's resource.
const MAX_SIZE_BESIDE_RECORD: u64 = 512;

/// Maximum entries of a map that is not in a record, and that the caller adds to one: those of `request.kind`.
const MAX_LEN_BESIDE_RECORD: u64 = 3;

/// The size of a record up to which the cost of some expressions certainly stays within their limit.
#[derive(Debug, Clone, Copy)]
pub struct CostBound {
    /// Maximum elements or entries of each value that a loop can be over.
    max_len: u32,
    /// Maximum bytes, elements or entries of each value.
    max_size: u32,
}

/// The bounds to choose from, the widest first.
const CANDIDATES: [CostBound; 13] = [
    CostBound { max_len: 4096, max_size: 1 << 20 },
    CostBound { max_len: 1024, max_size: 64 << 10 },
    CostBound { max_len: 256, max_size: 32 << 10 },
    CostBound { max_len: 64, max_size: 32 << 10 },
    CostBound { max_len: 64, max_size: 8 << 10 },
    CostBound { max_len: 64, max_size: 2 << 10 },
    CostBound { max_len: 32, max_size: 2 << 10 },
    CostBound { max_len: 32, max_size: 512 },
    CostBound { max_len: 16, max_size: 512 },
    CostBound { max_len: 8, max_size: 128 },
    CostBound { max_len: 4, max_size: 32 },
    CostBound { max_len: 2, max_size: 16 },
    CostBound::EMPTY,
];

/// Programs whose values expressions read as the fields of one variable, as in Kubernetes' `variables.name`.
#[derive(Clone, Copy)]
pub struct ComputedVariables<'c, 'p> {
    /// The slot of the variable with these fields.
    pub slot: u32,
    /// Names and programs. A program can read only those before it.
    pub programs: &'c [(&'p str, &'p Program)],
    /// Maximum evaluations of each program.
    pub times: u64,
}

/// All other variables can be any value of the record.
impl<'p> Inputs<'p> for ComputedVariables<'_, 'p> {
    fn variable(&self, _: u32) -> Input<'p> {
        Input::Unknown
    }

    fn field(&self, _: u32, name: &str) -> Input<'p> {
        self.programs.iter().find(|(known, _)| *known == name).map_or(Input::Unknown, |it| Input::Program(it.1))
    }
}

impl CostBound {
    /// Admits every record. For predicates that are no expressions.
    pub(super) const UNLIMITED: CostBound = CostBound { max_len: u32::MAX, max_size: u32::MAX };

    /// Admits only records in which everything is empty.
    const EMPTY: CostBound = CostBound { max_len: 0, max_size: 0 };

    /// The widest bound within which all `expressions` together, with the variables that they read, cost at most
    /// `limit`. `None` if there is none.
    pub fn new<'p>(
        variables: ComputedVariables<'_, 'p>,
        expressions: impl Iterator<Item = &'p Program> + Clone,
        limit: u64,
    ) -> Option<CostBound> {
        CostBound::of(&CostFormula::new(variables, expressions, &variables)?, limit)
    }

    /// The widest bound within which a formula gives at most `limit`.
    pub(super) fn of(formula: &CostFormula, limit: u64) -> Option<CostBound> {
        CANDIDATES.into_iter().find(|bound| formula.within(*bound) <= limit)
    }

    /// The most that a [`Term::Len`] or [`Term::Size`] can be in the records that it admits.
    fn most(self, term: Term, path: Option<&Path>) -> u64 {
        let (len, size) = (u64::from(self.max_len), u64::from(self.max_size));
        match (term, path) {
            (Term::Len(_), Some(Path::Any)) => len + MAX_LEN_BESIDE_RECORD,
            (_, Some(Path::Any)) => size.max(len + MAX_LEN_BESIDE_RECORD).max(MAX_SIZE_BESIDE_RECORD),
            (Term::Len(_), _) => len,
            _ => size,
        }
    }

    /// Whether it admits nearly every record, so that measuring the others does not pay for keeping a formula.
    pub(super) fn is_wide(self) -> bool {
        self.max_len >= 1024
    }

    #[inline]
    pub(super) fn admits(self, record: &Record<'_>) -> bool {
        record.longest() <= self.max_len && record.largest() <= self.max_size
    }
}
