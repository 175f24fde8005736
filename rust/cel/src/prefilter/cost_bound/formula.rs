//! The maximum cost of expressions as a function of the sizes of the values that they read.

use super::amount::{Amount, Amounts, Path, Term};
use super::estimator::Estimator;
use super::{ComputedVariables, CostBound};
use crate::plan::Program;
use crate::prefilter::Inputs;

/// The maximum cost of some expressions, for any record.
#[derive(Debug, Clone)]
pub struct CostFormula {
    pub(super) cost: Amount,
    pub(super) terms: Box<[Term]>,
    pub(super) paths: Box<[Path]>,
}

impl CostFormula {
    /// The cost of all `expressions` together, with the variables that they read. `inputs` says which of these a name
    /// stands for. `None` if the cost has no bound.
    pub fn new<'p>(
        variables: ComputedVariables<'_, 'p>,
        expressions: impl IntoIterator<Item = &'p Program>,
        inputs: &dyn Inputs<'p>,
    ) -> Option<CostFormula> {
        let mut estimator = Estimator::new(inputs, variables.slot);
        for (_, program) in variables.programs {
            estimator.add_variable(program, variables.times);
        }
        expressions.into_iter().for_each(|program| estimator.add_expression(program));
        let (amounts, cost) = estimator.finish()?;
        CostFormula::of_amount(amounts, cost)
    }

    /// Keeps only the terms and paths that `cost` depends on.
    fn of_amount(Amounts { terms, paths }: Amounts, cost: Amount) -> Option<CostFormula> {
        let (terms, paths) = (terms.items, paths.items);
        let (mut used_terms, mut used_paths) = (vec![false; terms.len()], vec![false; paths.len()]);
        let mark = |used: &mut [bool], amounts: &[Amount]| {
            amounts.iter().filter_map(|amount| amount.term).try_for_each(|term| {
                *used.get_mut(term as usize)? = true;
                Some(())
            })
        };
        mark(&mut used_terms, &[cost])?;
        for (index, term) in terms.iter().enumerate().rev() {
            match *term {
                _ if !*used_terms.get(index)? => {}
                Term::Len(path) | Term::Size(path) => *used_paths.get_mut(path as usize)? = true,
                Term::Binary(_, a, b) => mark(&mut used_terms, &[a, b])?,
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
            cost: cost.renumbered(&term_ids),
            terms: terms.map(|(term, _)| term.renumbered(&term_ids, &path_ids)).collect(),
            paths: paths.map(|(path, _)| path.renumbered(&path_ids)).collect(),
        })
    }

    /// The maximum cost for the records that a bound admits.
    pub(super) fn within(&self, bound: CostBound) -> u64 {
        let mut results = Vec::with_capacity(self.terms.len());
        let of = |amount: Amount, results: &[u64]| {
            amount.compute(|term| results.get(term as usize).copied()).unwrap_or(u64::MAX)
        };
        for term in &self.terms {
            results.push(match *term {
                Term::Len(path) | Term::Size(path) => bound.most(*term, self.paths.get(path as usize)),
                Term::Binary(operator, a, b) => operator.apply(of(a, &results), of(b, &results)),
            });
        }
        of(self.cost, &results)
    }
}

fn indexes_among_used(used: &[bool]) -> Vec<u32> {
    used.iter().scan(0, |count, used| Some(std::mem::replace(count, *count + u32::from(*used)))).collect()
}
