//! The maximum cost of expressions as a function of the sizes of the values that they read.

use super::amount::{Amounts, Path, Term, TermId};
use super::estimator::Estimator;
use super::{ComputedVariables, CostBound};
use crate::plan::Program;
use crate::prefilter::Inputs;

/// The maximum cost of some expressions, for any record.
#[derive(Debug)]
pub struct CostFormula {
    /// The last one is the cost.
    pub(super) terms: Box<[Term]>,
    pub(super) paths: Box<[Path]>,
}

impl CostFormula {
    /// The cost of all `expressions` together, with the variables that they read. `None` if it has no bound.
    pub fn new<'p>(
        variables: ComputedVariables<'_, 'p>,
        expressions: impl IntoIterator<Item = &'p Program>,
        inputs: &dyn Inputs<'p>,
    ) -> Option<CostFormula> {
        let mut estimator = Estimator::new(inputs, variables.slot);
        for (name, program) in variables.programs {
            estimator.add_variable(name, program, variables.times);
        }
        expressions.into_iter().for_each(|program| estimator.add_expression(program));
        let (amounts, cost) = estimator.finish()?;
        CostFormula::of_term(amounts, cost)
    }

    /// Keeps only the terms and paths that `cost` depends on.
    fn of_term(Amounts { terms, paths }: Amounts, cost: TermId) -> Option<CostFormula> {
        let (terms, paths) = (terms.items, paths.items);
        let (mut used_terms, mut used_paths) = (vec![false; terms.len()], vec![false; paths.len()]);
        *used_terms.get_mut(cost as usize)? = true;
        for (index, term) in terms.iter().enumerate().rev() {
            match *term {
                _ if !*used_terms.get(index)? => {}
                Term::Constant(_) => {}
                Term::Len(path) | Term::Size(path) => *used_paths.get_mut(path as usize)? = true,
                Term::Tenth(a) => *used_terms.get_mut(a as usize)? = true,
                Term::Binary(_, a, b) => {
                    *used_terms.get_mut(a as usize)? = true;
                    *used_terms.get_mut(b as usize)? = true;
                }
            }
        }
        for (index, path) in paths.iter().enumerate().rev() {
            if let (Path::Field(parent, _) | Path::Element(parent), true) = (path, *used_paths.get(index)?) {
                *used_paths.get_mut(*parent as usize)? = true;
            }
        }
        let (term_ids, path_ids) = (indexes_among_used(&used_terms), indexes_among_used(&used_paths));
        let terms = terms.into_iter().zip(used_terms).filter(|(_, used)| *used);
        let paths = paths.into_iter().zip(used_paths).filter(|(_, used)| *used);
        Some(CostFormula {
            terms: terms.map(|(term, _)| term.renumbered(&term_ids, &path_ids)).collect(),
            paths: paths.map(|(path, _)| path.renumbered(&path_ids)).collect(),
        })
    }

    /// The maximum cost for the records that a bound admits.
    pub(super) fn within(&self, bound: CostBound) -> u64 {
        let mut results = Vec::with_capacity(self.terms.len());
        for term in &self.terms {
            let operand = |term: TermId| results.get(term as usize).copied().unwrap_or(u64::MAX);
            results.push(match *term {
                Term::Constant(constant) => constant,
                Term::Len(_) | Term::Size(_) => bound.most(*term),
                Term::Binary(operator, a, b) => operator.apply(operand(a), operand(b)),
                Term::Tenth(a) => operand(a) / 10,
            });
        }
        results.last().copied().unwrap_or(u64::MAX)
    }
}

fn indexes_among_used(used: &[bool]) -> Vec<u32> {
    used.iter().scan(0, |count, used| Some(std::mem::replace(count, *count + u32::from(*used)))).collect()
}
