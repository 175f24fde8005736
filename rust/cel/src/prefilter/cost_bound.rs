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
use amount::Term;

/// Maximum size of an input that is not in a record, such as the name of a request's resource.
const MAX_SIZE_BESIDE_RECORD: u32 = 512;

/// The size of a record up to which the cost of some expressions certainly stays within their limit.
#[derive(Debug, Clone, Copy)]
pub struct CostBound {
    /// Maximum elements or entries of each list and map. Structs do not count, as a prefilter cannot loop over them.
    max_len: u32,
    /// Maximum bytes, elements or entries of each value.
    max_size: u32,
}

/// The bounds to choose from, the widest first.
const CANDIDATES: [CostBound; 10] = [
    CostBound { max_len: 4096, max_size: 1 << 20 },
    CostBound { max_len: 1024, max_size: 64 << 10 },
    CostBound { max_len: 256, max_size: 32 << 10 },
    CostBound { max_len: 64, max_size: 32 << 10 },
    CostBound { max_len: 64, max_size: 8 << 10 },
    CostBound { max_len: 64, max_size: 2 << 10 },
    CostBound { max_len: 32, max_size: 2 << 10 },
    CostBound { max_len: 32, max_size: 512 },
    CostBound { max_len: 16, max_size: 512 },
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

/// Variables that can be any value of the record.
struct UnknownInputs;

impl<'p> Inputs<'p> for UnknownInputs {
    fn variable(&self, _: u32) -> Input<'p> {
        Input::Unknown
    }

    fn field(&self, _: u32, _: &str) -> Input<'p> {
        Input::Unknown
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
        CostBound::of(&CostFormula::new(variables, expressions, &UnknownInputs)?, limit)
    }

    /// The widest bound within which a formula gives at most `limit`.
    pub(super) fn of(formula: &CostFormula, limit: u64) -> Option<CostBound> {
        CANDIDATES.into_iter().find(|bound| formula.within(*bound) <= limit)
    }

    /// The most that a [`Term::Len`] or [`Term::Size`] can be in the records that it admits.
    fn most(self, term: Term) -> u64 {
        let size = self.max_size.max(self.max_len).max(MAX_SIZE_BESIDE_RECORD);
        if let Term::Len(_) = term { self.max_len.into() } else { size.into() }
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
